/* The page's loop: a URL gives a view, a view gives a scene, and every pane shows the scene. */

import { bindControls, showControls } from "./controls.js";
import { byId, fill, tag } from "./dom.js";
import { drawLanes } from "./lanes.js";
import { fitPanes, foldVerdict, revealPanes } from "./layout.js";
import { showLog, showOperations, showReplicas } from "./lists.js";
import { drawOverview } from "./overview.js";
import { bindPointer } from "./pointer.js";
import { Run } from "./run.js";
import { Scene } from "./scene.js";
import { showStep } from "./step.js";
import { showTab } from "./tabs.js";
import { unpack } from "./unpack.js";
import { bugOf, forgetPendingUrl, remember, timeOf, viewOfUrl } from "./view.js";
/** @import { Plot } from "./plot.js" */
/** @import { View } from "./view.js" */

export class Explorer {
  /** @param {Run[]} runs The history, and then the episodes. */
  constructor(runs) {
    this.runs = runs;
    /** @type {{overview?: Plot, lanes?: Plot}} */
    this.plots = {};
    /** @type {import("./dom.js").Child[]} */
    this.legend = [];
    this.scene = this.sceneOf(viewOfUrl());
  }

  /** @param {View} view @returns {Scene} */
  sceneOf(view) {
    const run = this.runs[Number(view.episode || DATA.firstPack)] ?? this.runs[0];
    return new Scene(run, view, this.scene);
  }

  /** @param {?View} view */
  go(view, isPassing = false) {
    if (!view) return;
    remember(view, isPassing);
    this.show(view);
  }

  /** @param {View} view */
  show(view) {
    const scene = (this.scene = this.sceneOf(view));
    if (showTab(view) !== "explorer") return;
    const hadFocus = byId("explorer").contains(document.activeElement);
    fill(byId("notice"), noticeOf(scene));
    fill(byId("linked-bug"), linkedBug(view));
    showControls(scene);
    const overview = drawOverview(scene);
    // Only now is the height of everything above the panes known.
    if (!this.plots.lanes && scene.run.event.length > 0) foldVerdict();
    const { plot, remark } = drawLanes(scene, fitPanes(scene.run.head.logs.length > 0));
    this.plots = { lanes: plot, overview };
    const kinds = ["read", "write", "wrong", "failed", "unknown"].map(it =>
      tag(`span.is-${it}`, it),
    );
    this.legend = [
      ...kinds,
      `▾\u00a0event · ${remark || "Click to select, drag or Ctrl+wheel to zoom."}`,
    ];
    fill(byId("hover"), ...this.legend);
    const { gaps } = scene.run.head;
    fill(byId("gaps"), gaps.length > 0 && `Limits: ${gaps.join("; ")}.`);
    for (const pane of [showStep, showOperations, showReplicas, showLog]) pane(scene);
    // The link that was followed no longer exists.
    if (hadFocus && document.activeElement === document.body) {
      byId("step").focus({ preventScroll: true });
    }
  }
}

/** @param {View} view */
function linkedBug(view) {
  const bug = bugOf(view);
  if (bug) return `This link leads to ${view.bug}: ${bug.text}.`;
  return view.bug && `This run has no finding named ${view.bug}.`;
}

/** @param {Scene} scene */
function noticeOf({ run, selected, view, op }) {
  if (run.event.length === 0) return "This history has no operations.";
  if (selected.accesses.length === 0) return "No operation matches all the fields.";
  const isReversed = (timeOf(run, view.from) ?? -Infinity) > (timeOf(run, view.to) ?? Infinity);
  if (isReversed || [view.at, view.from, view.to].some(time => time && timeOf(run, time) === null))
    return "Time takes a number or a range such as 2..5.";
  return view.op && op < 0 && `The selection has no operation at event ${view.op}.`;
}

async function start() {
  showTab(viewOfUrl());
  // The other tabs work even if the history cannot be unpacked.
  window.onpopstate = () => showTab(viewOfUrl());
  const packs = await Promise.all(DATA.packs.map(unpack));
  const explorer = new Explorer(packs.map(it => new Run(it)));
  const redraw = () => explorer.show(explorer.scene.view);
  byId("explorer").hidden = false;
  bindControls(explorer);
  bindPointer(explorer, "overview");
  bindPointer(explorer, "lanes");
  window.onpopstate = () => {
    forgetPendingUrl();
    explorer.show(viewOfUrl());
  };
  // A phone's keyboard changes the height while the reader types.
  addEventListener(
    "resize",
    () =>
      (byId("lanes").clientWidth === explorer.plots.lanes?.right &&
        document.activeElement?.matches("input")) ||
      redraw(),
  );
  matchMedia("(prefers-color-scheme: dark)").addEventListener("change", redraw);
  themeButton(byId("theme"), redraw);
  for (const it of document.querySelectorAll("a.jump")) {
    it.addEventListener("click", () => requestAnimationFrame(revealPanes));
  }
  document.querySelector(".verdict")?.addEventListener("toggle", redraw, true);
  redraw();
  if (location.hash) revealPanes();
}

start().catch(error => {
  fill(byId("notice"), `The explorer cannot start in this browser: ${error}`);
  throw error;
});
