/* The visible time: a lane for each client with its operations, and for each store with its role. */

import { drawFaults, spacedViolations } from "./overview.js";
import { AXIS, LANE, Plot } from "./plot.js";
import { clamp, grouped } from "./search.js";
import { NO_CURSOR, NO_FILTER } from "./view.js";
import { clientName, counted, label, moment, roleName } from "./words.js";
/** @import { Box } from "./plot.js" */
/** @import { Scene } from "./scene.js" */

const CLIENT_LANES_MAX = 16;
/** Few lanes are spread over this height, which leaves room for arrows. */
const HEIGHT_MIN = 230;
const BARS_MAX = 1500;
/** @type {Record<string, string>} */
const ROLE_TONES = { leader: "c2", "deposed leader": "bad", candidate: "c4", learner: "c6" };

/** Returns the plot, and a remark on what it leaves out. @param {Scene} scene */
export function drawLanes(scene) {
  const { run, from, to } = scene;
  const { found, stride } = scene.selected.during(from, to, BARS_MAX);
  const wrong = stride > 1 ? spacedViolations(scene, from, to).filter(scene.selected.passes) : [];
  const chosen = scene.op < 0 ? [] : [scene.access, ...scene.related];
  found.sort(
    (a, b) =>
      Math.abs(run.invoke[run.op[a]] - scene.at) - Math.abs(run.invoke[run.op[b]] - scene.at),
  );
  // The clients that matter most get lanes of their own, and the rest share one.
  const once = [...grouped([...chosen, ...wrong, ...found], it => run.op[it]).values()].map(
    it => it[0],
  );
  const clients = [...grouped(once, it => run.client[run.op[it]]).values()];
  const others = clients.splice(CLIENT_LANES_MAX);
  /** @param {number[]} lane */
  const nameOf = lane => run.head.clients[run.client[run.op[lane[0]]]];
  clients.sort((a, b) => +nameOf(a) - +nameOf(b) || (nameOf(a) < nameOf(b) ? -1 : 1));
  const stores = run.cluster.storesFor(scene.region);
  const hasFaults = run.cluster.hasFaults;
  const count = clients.length + Math.sign(others.length) + stores.length + Number(hasFaults);
  const spare = Math.floor(
    clamp((HEIGHT_MIN - count * LANE) / (clients.length || 1), 0, 1.5 * LANE),
  );
  const plot = new Plot("lanes", AXIS + count * LANE + clients.length * spare + 14, from, to);
  plot.axis(run);
  for (const fault of run.head.faults) plot.band(fault.from, fault.to, "fault-wash", 0.6);
  let y = AXIS - LANE / 2;
  if (hasFaults) {
    plot.name("faults", (y += LANE));
    drawFaults(plot, scene, y);
  }
  for (const store of stores) drawStore(plot, scene, store, (y += LANE));
  y += 6;
  plot.band(scene.at, scene.at, "ink", 0.6);
  /** @type {Map<number, Box>} */
  const boxes = new Map();
  for (const lane of clients) {
    const tone = lane.includes(scene.access) ? "ink" : "dim";
    const view = () => only(scene, { client: nameOf(lane) });
    plot.name(clientName(run, run.op[lane[0]]), (y += LANE + spare), tone, view);
    drawClient(plot, scene, lane, y, boxes);
  }
  if (others.length > 0) {
    plot.name(counted(others.length, "other"), (y += LANE));
    drawClient(plot, scene, others.flat(), y, boxes);
  }
  drawRelations(plot, scene, chosen, boxes);
  return {
    plot,
    remark: stride > 1 ? `One operation in ${stride} is drawn; zoom in for all. ` : "",
  };
}

/** @param {Scene} scene @param {import("./view.js").View} filter */
function only(scene, filter) {
  return { ...scene.showing(scene.from, scene.to), ...NO_FILTER, ...NO_CURSOR, ...filter };
}

/** @param {Scene} scene @param {number} access */
function barLabel({ run, anomaly }, access) {
  const place = run.isStep(access) ? anomaly?.operations.indexOf(run.event[run.op[access]]) : -1;
  const text = label(run, access).replace(
    /^txn/,
    (place ?? -1) < 0 ? "txn" : `T${Number(place) + 1}`,
  );
  return (run.isWrong(access) ? "✗ " : "") + (text.length > 44 ? `${text.slice(0, 43)}…` : text);
}

/**
 * @param {Plot} plot @param {Scene} scene @param {number[]} accesses @param {number} y
 * @param {Map<number, Box>} boxes Gets the box of each operation.
 */
function drawClient(plot, scene, accesses, y, boxes) {
  const { run } = scene;
  const labelled = accesses.filter(it => it === scene.access || scene.related.includes(it));
  // The label of a short bar goes beside it, where no other may be.
  const reserved = labelled.flatMap(it => {
    const box = plot.box(run.invoke[run.op[it]], run.finish(run.op[it]), y);
    const width = 1.2 * plot.width(barLabel(scene, it));
    return box && box.right - box.left < width ? [[box.left - width, box.right + width]] : [];
  });
  accesses.sort((a, b) => run.op[a] - run.op[b]);
  accesses.forEach((access, at) => {
    const op = run.op[access];
    const box = plot.box(run.invoke[op], run.finish(op), y);
    if (!box) return;
    const { outcome, reads } = run.kindOf(op);
    const tone = run.isWrong(access) ? "bad" : outcome !== "ok" ? "dim" : reads ? "c0" : "c4";
    plot.bar(box, tone, outcome === "info" ? 0.08 : box.right - box.left < 8 ? 0.9 : 0.25);
    plot.pen.setLineDash(outcome === "info" ? [3, 3] : []);
    if (box.right - box.left >= 8) plot.outline(box, tone);
    plot.pen.setLineDash([]);
    boxes.set(op, box);
    const text = () =>
      `${moment(run, run.invoke[op])} ${clientName(run, op)}: ${label(run, access)}` +
      (run.keyOf(access) === null ? "" : ` on ${run.keyOf(access)}`);
    plot.targets.push({ ...box, text, view: () => scene.toAccess(access) });
    const next = plot.x(run.invoke[run.op[accesses[at + 1]]] ?? Infinity);
    if (next - box.left < 30 || labelled.includes(access)) return;
    const words = barLabel(scene, access);
    if (reserved.some(it => box.left < it[1] && it[0] < box.right + plot.width(words))) return;
    const inside = { ...box, right: Math.min(box.right, next) };
    if (plot.write(inside, [words])) return;
    if (!plot.write({ left: box.right, right: next, y }, [words], "dim")) {
      plot.write(inside, [words.split(" ")[0]]);
    }
  });
}

/**
 * Labels the step and what explains it, and draws arrows from its source or along its cycle.
 * @param {Plot} plot @param {Scene} scene @param {number[]} chosen @param {Map<number, Box>} boxes
 */
function drawRelations(plot, scene, chosen, boxes) {
  const { run, anomaly } = scene;
  const edges = anomaly?.edges ?? [];
  const [source, own] = [run.op[run.sourceOf(scene.access)], scene.op].map(op => boxes.get(op));
  if (source && own && !edges.length)
    plot.arrow(source, own, run.isWrong(scene.access) ? "bad" : "dim");
  plot.pen.font = `bold ${plot.pen.font}`;
  for (const edge of edges) {
    const ends = [edge.from, edge.to].map(end => run.opOf(anomaly?.operations[end - 1] ?? -1));
    const [from, to] = ends.map(op => boxes.get(op));
    if (from && to) plot.arrow(from, to, "bad", edge.label.split(" on ")[0]);
  }
  /** @type {Box[]} */
  const taken = chosen.flatMap(it => boxes.get(run.op[it]) ?? []);
  for (const [box, [access]] of grouped(chosen, it => boxes.get(run.op[it]))) {
    if (!box) continue;
    plot.pen.lineWidth = access === scene.access ? 2 : 1;
    plot.outline(box, "ink", 1);
    const words = barLabel(scene, access);
    if (plot.write(box, [words])) continue;
    const width = plot.width(words) + 1;
    const sides = [box.right + 3, box.left - 3 - width].map(left => ({
      ...box,
      left,
      right: left + width,
    }));
    const free = sides.find(
      ({ left, right, y }) =>
        left >= plot.left &&
        right <= plot.right &&
        !taken.some(it => it.y === y && it.left < right && left < it.right),
    );
    if (!free) {
      plot.write(box, [/^(✗ )?\S+/.exec(words)?.[0] ?? ""]);
      continue;
    }
    taken.push(free);
    plot.callout(free, words, run.isWrong(access) ? "bad" : "ink");
  }
}

/** @param {Plot} plot @param {Scene} scene @param {number} store @param {number} y */
function drawStore(plot, scene, store, y) {
  const { run, region } = scene;
  const isOwn = store === (scene.op < 0 ? scene.event : run.serverOf(scene.access))?.store;
  const name = `${isOwn ? "▸ " : ""}store-${store}`;
  plot.name(name, y, isOwn ? "ink" : "dim", () => only(scene, { store: String(store) }));
  const changes = (run.cluster.processes.get(store) ?? []).map(it => it[1]);
  const times = [...run.cluster.roles(store, region).map(it => it[0]), ...changes];
  times.sort((a, b) => a - b);
  times.forEach((at, index) => {
    const box = at !== times[index + 1] && plot.box(at, times[index + 1] ?? run.end, y);
    if (!box) return;
    const state = run.cluster.stateAt(store, region, at);
    const stopped = state.process === "running" ? "" : state.process;
    const text = [stopped, roleName(state)].filter(Boolean).join(" · ");
    if (!text) return;
    const tone = ROLE_TONES[state.role ?? ""];
    plot.bar({ ...box, right: box.right - 1 }, tone ?? "c7", tone ? 0.28 : 0.1);
    if (stopped) plot.bar({ ...box, y: y + 7 }, "c3", 1, 3);
    plot.write({ ...box, left: box.left + 3 }, [text, stopped || (state.role ?? "")]);
    plot.targets.push({ ...box, text: () => `store-${store}: ${text}` });
  });
  for (const event of run.head.events) {
    const isHere = event.store === store && (event.region ?? region) === (region ?? event.region);
    const box = isHere && plot.box(event.at, event.at, y);
    if (!box) continue;
    plot
      .use(event === scene.event ? "link" : "ink")
      .fill(new Path2D(`M${box.left} ${y - 4}l4 4l-4 4l-4 -4z`));
    const text = () => `${moment(run, event.at, 3)} ${event.text}`;
    plot.targets.push({ ...box, text, view: () => scene.toEvent(event) });
  }
}
