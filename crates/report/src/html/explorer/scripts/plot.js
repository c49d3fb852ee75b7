/* A canvas with a time axis and named lanes. It is cleared and drawn whole for every view. */

import { byId } from "./dom.js";
import { FONT, RANK, drawLabels } from "./labels.js";
import { clamp } from "./search.js";
import { moment } from "./words.js";
/** @import { Run } from "./run.js" */
/** @import { View } from "./view.js" */

/** @typedef {{left: number, right: number, y: number}} Box `y` is its middle. */
/** @typedef {Box & {text: () => string, view?: () => View}} Target What a pointer can pick. */

export const AXIS = 20;
export const LANE = 19;
const NAMES_WIDTH = 70;
const BAR = 15;
const BEND = 26;

export class Plot {
  /** @param {string} id @param {number} height @param {number} from @param {number} to */
  constructor(id, height, from, to) {
    const canvas = /** @type {HTMLCanvasElement} */ (byId(id));
    this.left = NAMES_WIDTH;
    this.right = canvas.clientWidth;
    this.height = height;
    this.from = from;
    this.to = to;
    this.style = getComputedStyle(canvas);
    /** @type {Record<string, string>} */
    this.colours = {};
    /** @type {Target[]} */
    this.targets = [];
    /** @type {import("./labels.js").Label[]} */
    this.labels = [];
    canvas.style.height = `${height}px`;
    canvas.width = this.right * devicePixelRatio;
    canvas.height = height * devicePixelRatio;
    this.pen = /** @type {CanvasRenderingContext2D} */ (canvas.getContext("2d"));
    this.pen.scale(devicePixelRatio, devicePixelRatio);
    this.pen.font = FONT;
    this.pen.textBaseline = "middle";
  }

  /** @param {number} at */
  x(at) {
    return (
      this.left + clamp((at - this.from) / (this.to - this.from), 0, 1) * (this.right - this.left)
    );
  }

  /** @param {number} x */
  time(x) {
    return (
      this.from + clamp((x - this.left) / (this.right - this.left), 0, 1) * (this.to - this.from)
    );
  }

  /** @param {string} tone A colour of the style sheet. */
  use(tone, opacity = 1) {
    this.colours[tone] ??= this.style.getPropertyValue(`--${tone}`);
    this.pen.fillStyle = this.pen.strokeStyle = this.colours[tone];
    this.pen.globalAlpha = opacity;
    return this.pen;
  }

  /** Null outside the window. @param {number} from @param {number} to @param {number} y */
  box(from, to, y) {
    if (to < this.from || from > this.to) return null;
    const left = Math.min(this.x(from), this.right - 3);
    return { left, right: Math.max(left + 3, this.x(to)), y };
  }

  /** @param {Box} box @param {string} tone */
  bar({ left, right, y }, tone, opacity = 1, height = BAR) {
    this.use(tone, opacity).fillRect(left, y - height / 2, right - left, height);
  }

  /** @param {Box} box @param {string} tone */
  outline({ left, right, y }, tone, margin = 0) {
    const [width, height] = [right - left + 2 * margin, BAR + 2 * margin];
    this.use(tone).strokeRect(left - margin, y - height / 2, width, height);
  }

  /** @param {string} text */
  width(text) {
    return this.pen.measureText(visible("", text)).width + 8;
  }

  /** @param {string} text @param {number} room */
  shortened(text, room) {
    let shown = text;
    for (
      let length = Math.min(text.length, room);
      length > 0 && this.width(shown) > room;
      length -= 2
    ) {
      shown = `${text.slice(0, length)}…`;
    }
    return shown;
  }

  /** Asks for a label, which `finish` draws if it finds room. @param {Box} box @param {string[]} texts */
  write(box, texts, tone = "ink", rank = RANK.other, until = box.right) {
    if (rank <= RANK.edge || until - box.left > 10)
      this.labels.push({ box, texts, tone, rank, until });
  }

  /** Draws the labels on top of all shapes. */
  finish() {
    drawLabels(this, this.labels);
    return this;
  }

  /** Marks a moment at the upper edge of a lane, clear of its text. @param {Box} box @param {string} tone */
  notch({ left, y }, tone) {
    this.use(tone).fill(new Path2D(`M${left} ${y - 5}l-4 -5h8z`));
  }

  /** @param {string} text @param {number} y @param {() => View} [view] */
  name(text, y, tone = "dim", view) {
    this.use(tone).fillText(visible("", text), 4, y, this.left - 8);
    this.use("line", 0.5).fillRect(this.left, y + LANE / 2, this.right, 1);
    if (view)
      this.targets.push({ left: 0, right: this.left - 8, y, view, text: () => `Select ${text}` });
  }

  /** Shades a span in all lanes. @param {number} from @param {number} to @param {string} tone */
  band(from, to, tone, opacity = 1) {
    if (to < this.from || from > this.to) return;
    const width = Math.max(1, this.x(to) - this.x(from));
    this.use(tone, opacity).fillRect(this.x(from), AXIS, width, this.height);
  }

  /** A curve between the ends of two bars. @param {Box} from @param {Box} to @param {string} tone */
  arrow(from, to, tone, text = "") {
    const [x0, y0, y1] = [from.right - 2, from.y, to.y];
    const x1 = to.left > from.right && !text ? to.left : to.right - 2;
    // Opposite edges bend to opposite sides.
    const normal = Math.atan2(y1 - y0, x1 - x0) - Math.PI / 2;
    const [dx, dy] = [BEND * Math.cos(normal), BEND * Math.sin(normal)];
    const [x, y] = [(x0 + x1) / 2 + dx, (y0 + y1) / 2 + dy];
    const angle = Math.atan2(y1 - y, x1 - x);
    const pen = this.use(tone, 0.9);
    pen.lineWidth = 1.5;
    pen.beginPath();
    pen.moveTo(x0, y0);
    pen.quadraticCurveTo(x, y, x1, y1);
    for (const turn of [-0.4, 0.4]) {
      pen.moveTo(x1 - 8 * Math.cos(angle + turn), y1 - 8 * Math.sin(angle + turn));
      pen.lineTo(x1, y1);
    }
    pen.stroke();
    const left = x - dx / 2;
    if (text) this.write({ left, right: left, y: y - dy / 2 }, [text], tone, RANK.edge);
  }

  /** @param {Run} run */
  axis(run) {
    const perPixel = (this.to - this.from) / Math.max(80, this.right - this.left);
    /** @param {number} step */
    const placesFor = step => clamp(9 - Math.floor(Math.log10(step)), 0, 9);
    const widest = this.width(moment(run, this.to, placesFor(80 * perPixel)));
    const least = Math.max(1, Math.max(80, widest + 4) * perPixel);
    const power = 10 ** Math.floor(Math.log10(least));
    const step = power * ([1, 2, 5].find(it => it * power >= least) ?? 10);
    const places = placesFor(step);
    for (let count = 0; count * step <= this.to - this.from; count++) {
      const at = (Math.ceil(this.from / step) + count) * step;
      const left = this.x(at);
      this.use("line", 0.7).fillRect(left, 4, 1, this.height);
      this.write({ left, right: this.x(at + step), y: AXIS / 2 }, [moment(run, at, places)], "dim");
    }
  }

  /** The nearest target, the topmost of equals. @param {number} x @param {number} y */
  targetAt(x, y) {
    /** @param {Target} it */
    const distance = it => Math.max(0, it.left - x - 2, x - it.right - 2);
    const near = this.targets.filter(it => Math.abs(it.y - y) <= LANE / 2 && distance(it) < 6);
    return near
      .reverse()
      .sort((a, b) => distance(a) - distance(b))
      .at(0);
  }
}
