/* Places the labels of a plot in the order of their ranks, so that none covers another. */

/** @import { Box, Plot } from "./plot.js" */

/**
 * @typedef {object} Label
 * @property {Box} box What it names.
 * @property {string[]} texts Its wordings, the best first.
 * @property {number} rank
 * @property {string} tone
 * @property {number} [until] How far it may reach beside its box.
 */

/** Labels up to `edge` are callouts, which may cover bars and leave their lanes. */
export const RANK = { wrong: 0, step: 1, cause: 2, related: 3, edge: 4, notable: 5, other: 6 };
export const FONT = "11.5px system-ui, sans-serif";
const TEXT_HEIGHT = 15;
const GAP = 4;

/** @param {Box} a @param {Box} b */
const overlap = (a, b) => a.left < b.right && b.left < a.right && Math.abs(a.y - b.y) < TEXT_HEIGHT;

/** @param {Plot} plot @param {Label[]} labels */
export function drawLabels(plot, labels) {
  /** @type {Box[]} */
  const taken = [];
  const named = labels.filter(it => it.rank <= RANK.related).map(it => it.box);
  for (const label of labels.sort((a, b) => a.rank - b.rank)) {
    const isCallout = label.rank <= RANK.edge;
    plot.pen.font = isCallout ? `bold ${FONT}` : FONT;
    const obstacles = [...taken, ...named.filter(it => it !== label.box)];
    const places = (isCallout ? placesAround : placesWithin)(plot, label, obstacles);
    /** @param {Box[]} others */
    const clearOf = others => places.find(place => !others.some(it => overlap(it, place)));
    const place = clearOf(obstacles) ?? (isCallout && clearOf(taken));
    if (!place) continue;
    taken.push(place);
    const { box, tone } = label;
    if (isCallout && (place.y !== box.y || place.left !== box.left || place.right > box.right)) {
      plot.bar(place, "paper", 0.94);
      if (place.y !== box.y) plot.use(tone).fillRect(box.left, box.y, 1, (place.y - box.y) * 0.7);
    }
    plot.use(tone).fillText(visible("", place.text), place.left + GAP, place.y + 0.5);
  }
}

/**
 * In the box, after what is already there, or else beside it.
 * @param {Plot} plot @param {Label} label @param {Box[]} obstacles
 */
function placesWithin(plot, { box, texts, until = box.right }, obstacles) {
  const starts = [box.left, ...obstacles.filter(it => overlap(it, box)).map(it => it.right)];
  return texts.flatMap(text => {
    const width = plot.width(text);
    const lefts = starts.filter(it => it + width <= Math.min(box.right, until));
    if (box.right + width <= until) lefts.push(box.right);
    return lefts.map(left => ({ text, left, right: left + width, y: box.y }));
  });
}

/** In the box, on either side, or else above or below. @param {Plot} plot @param {Label} label */
function placesAround(plot, { box, texts }) {
  return texts.flatMap(whole => {
    const text = plot.shortened(whole, plot.right - plot.left);
    const width = plot.width(text);
    const inside = box.left + width <= box.right ? [box.left] : [];
    const over = Math.max(plot.left, Math.min(box.left, plot.right - width));
    const corners = [
      ...[...inside, box.right + 2, box.left - 2 - width].map(left => [left, box.y]),
      ...[1, -1, 0].map(side => [over, box.y + side * (TEXT_HEIGHT + 2)]),
    ];
    return corners
      .map(([left, y]) => ({ text, left, right: left + width, y }))
      .filter(it => it.left >= plot.left && it.right <= plot.right + 0.5)
      .filter(it => it.y + TEXT_HEIGHT / 2 <= plot.height);
  });
}
