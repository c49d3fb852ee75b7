/* The state of the page, which is all in the fragment of its URL. */

/** @import { Run } from "./run.js" */

export const FILTERS = /** @type {const} */ (["key", "client", "store", "region", "value"]);
/** `op` is an operation's event in the history, and `part` counts its accesses. */
const CURSOR = /** @type {const} */ (["op", "part", "event", "at"]);
/** `bug` names the finding at which the page opens. */
const PLACE = /** @type {const} */ (["tab", "bug", "episode"]);
const NAMES = /** @type {const} */ ([...PLACE, ...FILTERS, ...CURSOR, "from", "to"]);
/** Browsers limit how often a page may change its URL. */
const SETTLE_MS = 150;

/** @typedef {Partial<Record<typeof NAMES[number], string>>} View An empty field is absent. */

export const NO_FILTER = { key: "", client: "", store: "", region: "", value: "" };
export const NO_CURSOR = { op: "", part: "", event: "", at: "" };
export const NO_WINDOW = { from: "", to: "" };

/** @returns {View} */
export function viewOfUrl() {
  const fields = new URLSearchParams(location.hash.slice(1).replaceAll("+", "%2B"));
  const view = Object.fromEntries(fields);
  const bug = bugOf(view);
  return bug ? { episode: String(bug.episode), ...view } : view;
}

/** The finding that a view names, if the run has it. @param {View} view */
export function bugOf({ bug }) {
  return bug ? DATA.bugs.find(it => it.names.includes(bug)) : undefined;
}

/** @param {View} view */
export function urlOf(view) {
  const given = NAMES.filter(name => view[name]);
  const fields = given.map(name => `${name}=${encodeURIComponent(view[name] ?? "")}`);
  return `#${fields.join("&").replaceAll("%3A", ":")}`;
}

let pendingUrl = 0;

export const forgetPendingUrl = () => clearTimeout(pendingUrl);

/** @param {View} view @param {boolean} isPassing True within a gesture, which makes one entry. */
export function remember(view, isPassing) {
  const push = () => urlOf(view) === location.hash || history.pushState(null, "", urlOf(view));
  forgetPendingUrl();
  if (isPassing) pendingUrl = setTimeout(push, SETTLE_MS);
  else push();
}

/** Seconds, or a position in a history without times. @param {Run} run @param {number} ns */
export function timeField(run, ns) {
  return (run.head.hasClock ? (ns / 1e9).toFixed(9) : ns.toFixed(1)).replace(/\.?0+$/, "");
}

/** @param {Run} run @param {string | undefined} field */
export function timeOf(run, field) {
  const number = parseFloat(field?.replace("#", "") ?? "");
  if (!Number.isFinite(number)) return null;
  return run.head.hasClock ? Math.round(number * 1e9) : number;
}
