/* The mouse and fingers on a plot: a click selects, a drag zooms, and the wheel zooms or pans. */

import { byId, fill, tag } from "./dom.js";
import { zoomed } from "./moves.js";
/** @import { Explorer } from "./main.js" */

const DRAG_PIXELS_MIN = 5;

/** @param {Explorer} explorer @param {"overview" | "lanes"} id */
export function bindPointer(explorer, id) {
  const [canvas, brush] = [byId(id), tag("div.brush")];
  /** @type {?number} */
  let start = null;
  const release = () => {
    start = null;
    brush.remove();
  };
  canvas.addEventListener("pointerdown", event => {
    if (event.button !== 0) return;
    start = event.offsetX;
    canvas.setPointerCapture(event.pointerId);
  });
  canvas.addEventListener("pointermove", ({ offsetX: x, offsetY: y }) => {
    const target = explorer.plots[id]?.targetAt(x, y);
    canvas.style.cursor = target?.view ? "pointer" : "crosshair";
    canvas.title = visible("", target?.text() ?? "");
    fill(byId("hover"), ...(target ? [target.text()] : explorer.legend));
    if (start === null) return;
    canvas.after(brush);
    brush.style.left = `${canvas.offsetLeft + Math.min(start, x)}px`;
    brush.style.top = `${canvas.offsetTop}px`;
    brush.style.width = `${Math.abs(x - start)}px`;
    brush.style.height = `${canvas.offsetHeight}px`;
  });
  canvas.addEventListener("pointerleave", () => fill(byId("hover"), ...explorer.legend));
  canvas.addEventListener("pointercancel", release);
  canvas.addEventListener("pointerup", ({ offsetX: x, offsetY: y }) => {
    const [scene, plot, from] = [explorer.scene, explorer.plots[id], start];
    release();
    if (from === null || !plot) return;
    explorer.go(
      Math.abs(x - from) < DRAG_PIXELS_MIN
        ? (plot.targetAt(x, y)?.view?.() ?? scene.toTime(plot.time(x)))
        : scene.showing(plot.time(Math.min(from, x)), plot.time(Math.max(from, x))),
    );
  });
  canvas.addEventListener("wheel", event => onWheel(explorer, id, event), { passive: false });
}

/** @param {Explorer} explorer @param {"overview" | "lanes"} id @param {WheelEvent} event */
function onWheel(explorer, id, event) {
  const [scene, plot] = [explorer.scene, explorer.plots[id]];
  const { deltaX, deltaY } = event;
  if (plot && (event.ctrlKey || event.metaKey)) {
    explorer.go(zoomed(scene, plot.time(event.offsetX), Math.exp(deltaY / 200)), true);
  } else if (plot && (event.shiftKey || Math.abs(deltaX) > Math.abs(deltaY))) {
    const shift = ((deltaX || deltaY) / plot.right) * (scene.to - scene.from);
    explorer.go(scene.showing(scene.from + shift, scene.to + shift), true);
  } else {
    return;
  }
  event.preventDefault();
}
