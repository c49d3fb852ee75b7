/* The cluster's lanes: each store's role and events, and the events that explain a failure. */

import { RANK } from "./labels.js";
import { duration, moment, roleName } from "./words.js";
/** @import { Plot } from "./plot.js" */
/** @import { Scene } from "./scene.js" */

/** @type {Record<string, string>} */
const ROLE_TONES = { leader: "c2", "deposed leader": "bad", candidate: "c4", learner: "c6" };

/** The stores with a replica of the region in the visible time, or else all. @param {Scene} scene */
export function visibleStores({ run, region, from, to, store }) {
  const all = run.cluster.storesFor(region);
  const own = all.filter(it =>
    run.cluster
      .roles(it, region)
      .some(
        ([at, role], index, roles) => role && at <= to && (roles[index + 1]?.[0] ?? to) >= from,
      ),
  );
  return own.length > 0 ? all.filter(it => it === store || own.includes(it)) : all;
}

/** @param {Plot} plot @param {Scene} scene @param {number} store @param {number} y */
export function drawStore(plot, scene, store, y) {
  const { run, region } = scene;
  const isOwn = store === scene.store;
  const name = `${isOwn ? "▸ " : ""}store-${store}`;
  plot.name(name, y, isOwn ? "ink" : "dim", () => scene.only({ store: String(store) }));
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
    if (stopped) plot.bar({ ...box, y: y + 7 }, "c3", 1, 2);
    plot.write(box, [text, text.split(",")[0], stopped || (state.role ?? "")]);
    plot.targets.push({ ...box, text: () => `store-${store}: ${text}` });
  });
  for (const event of run.head.events) {
    const isHere = event.store === store && (event.region ?? region) === (region ?? event.region);
    const box = isHere && plot.box(event.at, event.at, y);
    if (!box) continue;
    plot.notch(box, event === scene.event ? "link" : "ink");
    if (event === scene.event) plot.write(box, [event.text], "link", RANK.step);
    const text = () => `${moment(run, event.at, 3)} ${event.text}`;
    plot.targets.push({ ...box, text, view: () => scene.toEvent(event) });
  }
}

/** The events of the step's failure, and the failure itself if no response shows it. @param {Scene} scene */
export function evidenceOf({ failure }) {
  if (!failure || failure.wrong !== null || failure.at === null) return failure?.events ?? [];
  return [...failure.events, { at: failure.at, id: "", text: failure.headline, isCause: true }];
}

/**
 * A cause before the visible time is named at its edge.
 * @param {Plot} plot @param {Scene} scene @param {number} y
 */
export function drawEvidence(plot, scene, y) {
  const events = evidenceOf(scene);
  events.forEach(({ at, text, id, isCause }, index) => {
    const shown = isCause ? Math.max(at, plot.from) : at;
    const box = plot.box(shown, shown, y);
    if (!box) return;
    if (shown === at) plot.bar(box, isCause ? "bad" : "dim");
    if (isCause) {
      plot.band(at, at, "bad", 0.5);
      const earlier = scene.run.head.hasClock ? `← ${duration(shown - at)} earlier: ` : "← ";
      plot.write(box, [shown === at ? text : earlier + text], "bad", RANK.cause);
    } else {
      const [brief] = text.split(/ in term| \(/);
      const texts = [text, brief, brief.replace(" was ", " ")];
      plot.write(box, texts, "ink", RANK.notable, plot.x(events[index + 1]?.at ?? Infinity));
    }
    plot.targets.push({
      ...box,
      text: () => text,
      view: () => ({ ...scene.toTime(at), event: id }),
    });
  });
}
