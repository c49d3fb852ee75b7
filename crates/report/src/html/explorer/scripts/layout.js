/* Fits the lanes, the step and the log into the window. */

import { byId } from "./dom.js";
import { clamp } from "./search.js";

const PANES_MIN = 440;
const PANES_MAX = 760;
const MARGIN = 8;
/** The log's share of the panes' height, and the height of the lanes' frame and legend. */
const LOG_SHARE = 0.27;
const LANES_FRAME = 42;

const roomForPanes = () =>
  innerHeight - MARGIN - scrollY - byId("panes").getBoundingClientRect().top;

/** Closes the verdict's open fold if the panes need its room. */
export function foldVerdict() {
  if (roomForPanes() < PANES_MIN) {
    document.querySelector(".verdict .yielding")?.removeAttribute("open");
  }
}

/** Sizes the panes, and returns the height for the lanes. @param {boolean} hasLog */
export function fitPanes(hasLog) {
  const height = Math.floor(clamp(roomForPanes(), PANES_MIN, PANES_MAX));
  byId("panes").style.setProperty("--height", `${height}px`);
  return Math.floor(height * (hasLog ? 1 - LOG_SHARE : 1)) - LANES_FRAME;
}

/** Scrolls to the explorer, unless its panes are in view. */
export function revealPanes() {
  if (byId("panes").getBoundingClientRect().bottom > innerHeight) byId("explorer").scrollIntoView();
}
