/* The steps that buttons and keys take. Each returns the next view, or null if there is none. */

import { FAULT_KINDS } from "./cluster.js";
import { partition } from "./search.js";
import { idOf } from "./selection.js";
import { NO_FILTER, NO_WINDOW } from "./view.js";
/** @import { Scene } from "./scene.js" */
/** @import { Happening } from "./types.js" */
/** @import { View } from "./view.js" */

/**
 * `by` is 1 for forwards and -1 for back.
 * @type {Record<string, (scene: Scene, by: number) => ?View>}
 */
export const MOVES = {
  operation(scene, by) {
    const isBetween = scene.op < 0 && by > 0;
    return stepTo(scene, scene.selected.accesses[scene.position + (isBetween ? 0 : by)]);
  },
  violation: nextViolation,
  fault: (scene, by) => nextEvent(scene, by, it => FAULT_KINDS.has(it.kind)),
  election: (scene, by) => nextEvent(scene, by, it => it.kind === "elected" && isNear(scene, it)),
  event: (scene, by) => nextEvent(scene, by, it => isNear(scene, it)),
  order: (scene, by) => stepTo(scene, scene.run.inOrder(scene.access, by)),
  source: scene => stepTo(scene, scene.run.sourceOf(scene.access)),
  key(scene) {
    if (scene.op < 0) return null;
    const key = scene.view.key ? "" : (scene.run.keyOf(scene.access) ?? "");
    return { ...scene.toAccess(scene.access), ...NO_FILTER, ...NO_WINDOW, key };
  },
  clear(scene) {
    const here = scene.op < 0 ? scene.showing(scene.from, scene.to) : scene.toAccess(scene.access);
    return { ...here, ...NO_FILTER };
  },
  zoom(scene, by) {
    const { at, from, to } = scene;
    return zoomed(scene, at >= from && at <= to ? at : (from + to) / 2, 2.5 ** -by);
  },
  pan(scene, by) {
    const shift = ((scene.to - scene.from) * by) / 4;
    return scene.showing(scene.from + shift, scene.to + shift);
  },
  whole: scene => scene.showing(scene.run.start, Infinity),
};

/** @param {Scene} scene @param {number} fixed The time that stays. @param {number} factor */
export function zoomed(scene, fixed, factor) {
  return scene.showing(fixed - (fixed - scene.from) * factor, fixed + (scene.to - fixed) * factor);
}

/** @param {Scene} scene */
const stepTo = (scene, access = -1) => (access < 0 ? null : scene.toAccess(access));

/**
 * Goes through the wrong responses of all keys, and the failures without one, such as crashes.
 * @param {Scene} scene @param {number} by
 */
function nextViolation(scene, by) {
  const { run, access, at } = scene;
  const passed = partition(run.violations, it => {
    const order = access < 0 ? run.finish(run.op[it]) - at || 1 : run.byResponse(it, access);
    return by > 0 ? order <= 0 : order < 0;
  });
  const response = run.violations[by > 0 ? passed : passed - 1];

  const now = access >= 0 && run.isWrong(access) ? run.finish(run.op[access]) : at;
  const limit = response === undefined ? by * Infinity : run.finish(run.op[response]);
  const times = run.head.failures
    .filter(failure => failure.wrong === null || run.violations.length === 0)
    .flatMap(failure => failure.at ?? [])
    .filter(time => (time - now) * by > 0 && (limit - time) * by > 0);
  if (times.length > 0) return scene.toTime(by > 0 ? Math.min(...times) : Math.max(...times));

  const view = stepTo(scene, response);
  return view && { ...view, ...NO_WINDOW };
}

/** @param {Scene} scene @param {number} by @param {(event: Happening) => boolean} isWanted */
function nextEvent(scene, by, isWanted) {
  const { events } = scene.run.head;
  const store = idOf(scene.view.store);
  const later = partition(events, it => it.at < scene.at);
  const first = scene.event ? events.indexOf(scene.event) + by : later - (by > 0 ? 0 : 1);
  for (let at = first; events[at]; at += by) {
    const it = events[at];
    if (isWanted(it) && (store ?? it.store) === it.store) return scene.toEvent(it);
  }
  return null;
}

/** False for other regions than the selected one. @param {Scene} scene @param {Happening} event */
function isNear({ view, region }, event) {
  return !(view.key || view.region) || region === null || (event.region ?? region) === region;
}
