/* The visible time: a lane for each client with its operations, and for each store with its role. */

import { RANK } from "./labels.js";
import { drawFaults, spacedViolations } from "./overview.js";
import { AXIS, LANE, Plot } from "./plot.js";
import { clamp, grouped } from "./search.js";
import { drawEvidence, drawStore, evidenceOf, visibleStores } from "./stores.js";
import { clientName, counted, label, moment } from "./words.js";
/** @import { Box } from "./plot.js" */
/** @import { Scene } from "./scene.js" */

/** This many clients get lanes of their own, even if the plot then outgrows its room. */
const CLIENT_LANES_MIN = 4;
const BARS_MAX = 1500;
const PADDING = 8;

/** Returns the plot, and a remark on what it leaves out. @param {Scene} scene @param {number} room */
export function drawLanes(scene, room) {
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
  const clients = lanesOf(scene, once);
  const stores = visibleStores(scene);
  const [hasFaults, hasEvidence] = [run.cluster.hasFaults, evidenceOf(scene).length > 0];
  const fixed = AXIS + PADDING + (stores.length + Number(hasFaults) + Number(hasEvidence)) * LANE;
  const fitting = Math.max(CLIENT_LANES_MIN + 1, Math.floor((room - fixed) / LANE));
  const others = clients.length > fitting ? clients.splice(fitting - 1) : [];
  /** @param {number[]} lane */
  const nameOf = lane => run.head.clients[run.client[run.op[lane[0]]]];
  clients.sort(
    (a, b) =>
      +nameOf(a) - +nameOf(b) || nameOf(a).localeCompare(nameOf(b)) || run.op[a[0]] - run.op[b[0]],
  );
  const needed = fixed + (clients.length + Math.sign(others.length)) * LANE;
  // Few lanes are spread out, which leaves room for arrows.
  const spare = Math.floor(clamp((room - needed) / (clients.length + 1), 0, 1.5 * LANE));
  const plot = new Plot("lanes", Math.max(room, needed), from, to);
  plot.axis(run);
  for (const fault of run.head.faults) plot.band(fault.from, fault.to, "fault-wash", 0.6);
  let y = AXIS - LANE / 2;
  if (hasFaults) {
    plot.name("faults", (y += LANE));
    drawFaults(plot, scene, y);
  }
  for (const store of stores) drawStore(plot, scene, store, (y += LANE));
  if (hasEvidence) {
    plot.name(scene.failure?.feed.length ? "feed" : "events", (y += LANE));
    drawEvidence(plot, scene, y);
  }
  y += PADDING / 2;
  plot.band(scene.at, scene.at, "ink", 0.6);
  /** @type {Map<number, Box>} */
  const boxes = new Map();
  for (const lane of clients) {
    const tone = lane.includes(scene.access) ? "ink" : "dim";
    const view = () => scene.only({ client: nameOf(lane) });
    plot.name(clientName(run, run.op[lane[0]]), (y += LANE + spare), tone, view);
    drawClient(plot, scene, lane, y, boxes);
  }
  if (others.length > 0) {
    plot.name(counted(others.length, "other"), (y += LANE));
    drawClient(plot, scene, others.flat(), y, boxes);
  }
  drawRelations(plot, scene, chosen, boxes);
  return {
    plot: plot.finish(),
    remark: stride > 1 ? `One operation in ${stride} is drawn; zoom in for all. ` : "",
  };
}

/**
 * One lane for each client. Each operation that explains a wrong response begins a lane, which
 * leaves room for its label.
 * @param {Scene} scene @param {number[]} accesses
 */
function lanesOf({ run, access, related }, accesses) {
  const cited = run.markOf(access) ? related.slice(0, CLIENT_LANES_MIN) : [];
  /** @param {number} it */
  const clientOf = it => run.client[run.op[it]];
  const ofClients = grouped(accesses, clientOf);
  /** @param {number} it */
  const isApart = it => cited.includes(it) && ofClients.get(clientOf(it))?.[0] !== it;
  return [...grouped(accesses, it => (isApart(it) ? -1 - it : clientOf(it))).values()];
}

/** The wordings of an operation, the longest first. @param {Scene} scene @param {number} access */
function barLabels({ run, anomaly }, access) {
  const [mark, text] = [run.markOf(access), label(run, access, anomaly)];
  return [text.length > 56 ? `${text.slice(0, 55)}…` : text, text.split(/:? /)[0]].map(
    it => mark + it,
  );
}

/**
 * @param {Plot} plot @param {Scene} scene @param {number[]} accesses @param {number} y
 * @param {Map<number, Box>} boxes Gets the box of each operation.
 */
function drawClient(plot, scene, accesses, y, boxes) {
  const { run } = scene;
  const labelled = accesses.filter(it => it === scene.access || scene.related.includes(it));
  const isShared = new Set(accesses.map(it => run.client[run.op[it]])).size > 1;
  accesses.sort((a, b) => run.op[a] - run.op[b]);
  accesses.forEach((access, at) => {
    const op = run.op[access];
    const box = plot.box(run.invoke[op], run.finish(op), y);
    if (!box) return;
    const { outcome, reads } = run.kindOf(op);
    const tone = run.markOf(access) ? "bad" : outcome !== "ok" ? "dim" : reads ? "c0" : "c4";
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
    if (isShared || next - box.left < 30 || labelled.includes(access)) return;
    const rank = run.markOf(access) ? RANK.notable : RANK.other;
    plot.write(box, barLabels(scene, access), run.markOf(access) ? "bad" : "dim", rank, next);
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
    plot.arrow(source, own, run.markOf(scene.access) ? "bad" : "dim");
  for (const edge of edges) {
    const ends = [edge.from, edge.to].map(end => run.opOf(anomaly?.operations[end - 1] ?? -1));
    const [from, to] = ends.map(op => boxes.get(op));
    if (from && to) plot.arrow(from, to, "bad", edge.label.split(" on ")[0]);
  }
  for (const [box, [access]] of grouped(chosen, it => boxes.get(run.op[it]))) {
    if (!box) continue;
    plot.pen.lineWidth = access === scene.access ? 2 : 1;
    plot.outline(box, "ink", 1);
    const isWrong = !!run.markOf(access);
    const rank = isWrong ? RANK.wrong : access === scene.access ? RANK.step : RANK.related;
    plot.write(box, barLabels(scene, access), isWrong ? "bad" : "ink", rank);
  }
}
