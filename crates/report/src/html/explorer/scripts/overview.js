/* The whole run: faults, the leaders of the step's region, the selection and the violations. */

import { FAULT_KINDS } from "./cluster.js";
import { AXIS, LANE, Plot } from "./plot.js";
import { partition } from "./search.js";
import { NO_WINDOW } from "./view.js";
import { faultName, label, moment } from "./words.js";
/** @import { Scene } from "./scene.js" */

const BUCKET_PIXELS = 4;
const LEADER_TONES = ["c0", "c2", "c4", "c6", "c7", "c1"];

/** @param {Scene} scene */
export function drawOverview(scene) {
  const { run } = scene;
  const { replicas, failures } = run.head;
  /** @type {[string, unknown, typeof drawFaults][]} */
  const all = [
    ["faults", run.cluster.hasFaults, drawFaults],
    ["leader", replicas.length, drawLeaders],
    ["selected", true, drawDensity],
    ["violations", run.violations.length + failures.length, drawViolations],
  ];
  const lanes = all.filter(it => it[1]);
  const plot = new Plot("overview", AXIS + lanes.length * LANE + 2, run.start, run.end);
  plot.axis(run);
  plot.band(scene.from, scene.to, "link", 0.14);
  lanes.forEach(([name, , draw], at) => {
    plot.name(name, AXIS + (at + 0.5) * LANE);
    draw(plot, scene, AXIS + (at + 0.5) * LANE);
  });
  for (const edge of [scene.from, scene.to]) plot.band(edge, edge, "link");
  plot.band(scene.at, scene.at, "ink");
  return plot.finish();
}

/** @param {Plot} plot @param {Scene} scene @param {number} y */
export function drawFaults(plot, scene, y) {
  const { faults, events } = scene.run.head;
  for (const fault of faults) {
    const box = plot.box(fault.from, fault.to, y);
    if (!box) continue;
    const text = faultName(fault);
    plot.bar(box, "fault", 0.45);
    plot.write(box, [text, fault.name]);
    plot.targets.push({ ...box, text: () => text });
  }
  for (const event of events) {
    const isOwn = FAULT_KINDS.has(event.kind) && (event.store === null || faults.length === 0);
    const box = isOwn && plot.box(event.at, event.at, y);
    if (!box) continue;
    plot.notch(box, "c3");
    plot.targets.push({ ...box, text: () => event.text, view: () => scene.toEvent(event) });
  }
}

/** @param {Plot} plot @param {Scene} scene @param {number} y */
function drawLeaders(plot, { run, region }, y) {
  for (const { store, roles } of run.cluster.replicas.get(region) ?? []) {
    const tone = LEADER_TONES[run.cluster.stores.indexOf(store) % LEADER_TONES.length];
    roles.forEach(([at, role], next) => {
      const box = role === "leader" && plot.box(at, roles[next + 1]?.[0] ?? run.end, y);
      if (!box) return;
      const text = `store-${store} leads region ${region}`;
      plot.bar({ ...box, right: box.right - 2 }, tone, 0.3);
      plot.write(box, [text, `store-${store}`, String(store)]);
      plot.targets.push({ ...box, text: () => text });
    });
  }
}

/** @param {Plot} plot @param {Scene} scene @param {number} y */
function drawDensity(plot, { selected }, y) {
  const counts = [];
  for (let x = plot.left, before = 0; x < plot.right; x += BUCKET_PIXELS) {
    const until = selected.countBefore(plot.time(x + BUCKET_PIXELS));
    counts.push(until - before);
    before = until;
  }
  const [most, pen] = [Math.max(1, ...counts), plot.use("c0", 0.7)];
  counts.forEach((count, at) => {
    const height = Math.ceil(Math.sqrt(count / most) * (LANE - 4));
    pen.fillRect(plot.left + at * BUCKET_PIXELS, y + LANE / 2 - height, BUCKET_PIXELS - 1, height);
  });
}

/** @param {Plot} plot @param {Scene} scene @param {number} y */
function drawViolations(plot, scene, y) {
  const { run } = scene;
  /** @param {number} at @param {() => string} text @param {() => object} view */
  const mark = (at, text, view) => {
    const box = plot.box(at, at, y);
    if (!box) return;
    plot.bar(box, "bad");
    plot.targets.push({ ...box, text, view: () => ({ ...view(), ...NO_WINDOW }) });
  };
  for (const { at, wrong, headline } of run.head.failures) {
    if (at !== null && wrong === null)
      mark(
        at,
        () => headline,
        () => scene.toTime(at),
      );
  }
  for (const access of spacedViolations(scene, plot.from, plot.to)) {
    const at = run.finish(run.op[access]);
    mark(
      at,
      () => `${run.markOf(access)}${label(run, access)} at ${moment(run, at)}`,
      () => scene.toAccess(access),
    );
  }
}

/**
 * The wrong responses of a span, without those that would be drawn on top of each other.
 * @param {Scene} scene @param {number} from @param {number} to
 */
export function spacedViolations({ run }, from, to) {
  const found = new Set(/** @type {number[]} */ ([]));
  for (let part = 0; part < 500; part++) {
    const at = from + ((to - from) * part) / 500;
    const access = run.violations.at(partition(run.violations, it => run.finish(run.op[it]) < at));
    if (access !== undefined && run.finish(run.op[access]) <= to) found.add(access);
  }
  return [...found];
}
