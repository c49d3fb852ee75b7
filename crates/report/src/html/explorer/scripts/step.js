/* The step under the cursor: its request and response, the key's state, and links to its causes. */

import { byId, fill, link, table, tableRow, tag } from "./dom.js";
import { FLAG } from "./run.js";
import { around, partition } from "./search.js";
import { NO_FILTER, NO_WINDOW, urlOf } from "./view.js";
import { clientName, digits, duration, effect, exchange, label, moment } from "./words.js";
import { faultName, keyEnd, serverName, span } from "./words.js";
/** @import { Child } from "./dom.js" */
/** @import { Scene } from "./scene.js" */

const PARTS_MAX = 12;
const OTHER_SIDE_MAX = 3;
const OUT_OF_BUDGET = "the search ran out of its budget";

/** @param {Scene} scene */
export function showStep(scene) {
  const pane = fill(byId("step"), ...(scene.op < 0 ? ofMoment(scene) : ofOperation(scene)));
  pane.classList.toggle("wrong", !!scene.run.markOf(scene.access));
}

/** A row of a description list, unless it is empty. @param {string} name @param {Child[]} content */
function fact(name, ...content) {
  const value = tag("dd", ...content);
  value.dataset.fact = name;
  return content.some(Boolean) && tag("div", tag("dt", name), value);
}

/** @param {Scene} scene @param {number} access @param {string} [text] */
function accessLink(scene, access, text) {
  const { run } = scene;
  if (access < 0) return null;
  const op = run.op[access];
  const made = link(urlOf(scene.toAccess(access)), text ?? label(run, access, scene.anomaly));
  const by = ` ${clientName(run, op)}, ${span(run, op)}`;
  return text ? made : tag("span", made, tag("span.dim", by));
}

/** @param {Scene} scene */
function circumstances({ run, at, op, failure }) {
  const until = op < 0 ? at : run.finish(op);
  const active = run.head.faults.filter(it => it.from <= until && at <= it.to).slice(0, PARTS_MAX);
  const failures = run.head.failures.filter(
    it =>
      (it.wrong === null || it.since !== null) &&
      (op < 0 ? [it.at, it.since].includes(at) : it === failure),
  );
  const down = run.cluster.stores.filter(
    it => run.cluster.stateAt(it, null, at).process !== "running",
  );
  return [
    fact("Faults", [...new Set(active.map(faultName))].join("; ")),
    fact("Not running", down.map(it => `store-${it}`).join(", ")),
    fact("Feed", ...(failure?.feed ?? []).map(it => tag("div", it))),
    fact("Failure", failures.flatMap(it => [it.headline, it.note ?? []].flat()).join("; ")),
  ];
}

/** @param {Scene} scene */
function ofMoment(scene) {
  const { run, event, selected, position } = scene;
  const facts = tag(
    "dl",
    fact("Time", moment(run, scene.at), event?.inferred && " (inferred)"),
    fact("Region", String(event?.region ?? "")),
    fact(
      "Log",
      event?.log && tag("code", `${event.log.file}:${event.log.line}: ${event.log.text}`),
    ),
    fact("Line", scene.line && tag("code", scene.line[6])),
    ...circumstances(scene),
    fact("Previous", accessLink(scene, selected.accesses[position - 1] ?? -1)),
    fact("Next", accessLink(scene, selected.accesses[position] ?? -1)),
  );
  const { failure, at } = scene;
  const own = failure?.wrong === null && [failure.since, failure.at].includes(at);
  const title = own ? failure.headline : "No selected operation is running";
  return [
    tag("h3", event?.text ?? (scene.line ? `${scene.line[3]} logged this line` : title)),
    facts,
  ];
}

/** @param {Scene} scene */
function ofOperation(scene) {
  const { run, access, op } = scene;
  const { request, response } = exchange(run, access);
  const [key, server, wrong] = [run.keyOf(access), run.serverOf(access), run.wrongs.get(access)];
  const onlyKey = { ...scene.toAccess(access), ...NO_FILTER, ...NO_WINDOW, key: key ?? "" };
  const took = run.head.hasClock ? ` (${duration(run.length[op])})` : "";
  const end =
    run.length[op] < 0 ? ", never completed" : ` to ${moment(run, run.finish(op))}${took}`;
  const allowed = wrong?.allowed.map(it => run.stateName(access, it)) ?? [];
  if (allowed.length > PARTS_MAX) allowed.push(`${allowed.splice(PARTS_MAX).length} more`);
  const facts = tag(
    "dl",
    fact("Key", key && link(urlOf(onlyKey), key)),
    fact("Request", response && tag("code", request)),
    fact("Response", response && tag("code", ...withTimestampNames(scene, response))),
    fact("Broken rule", run.rules.get(run.event[op])?.text),
    fact(
      "Allowed",
      allowed.length > 0 && tag("code.word-valid", allowed.join(" or ")),
      !!wrong?.otherSide?.length && allowed.length > 0 && " if the other side is right",
      wrong?.mayAllowMore &&
        ` ${allowed.length > 0 ? "and perhaps others" : "unknown"}: ${OUT_OF_BUDGET}`,
    ),
    ...stateFacts(scene),
    ...relationFacts(scene),
    fact("Time", moment(run, run.invoke[op]), run.kindOf(op).name !== "step" && end),
    fact("Store", serverName(server)),
    ...circumstances(scene),
  );
  return [
    run.markOf(access) && tag("p.word-invalid", run.markOf(access), objection(scene)),
    tag("h3", `${clientName(run, op)}: ${label(run, access, scene.anomaly)}`),
    ...anomalyOf(scene),
    facts,
    ...partsOf(scene),
  ];
}

/** Names timestamps as the example does. @param {Scene} scene @param {string} text */
function withTimestampNames({ failure }, text) {
  const names = new Map(failure?.timestamps);
  return text
    .split(/(\d+)/)
    .map(it => (names.has(it) ? Object.assign(tag("abbr", names.get(it)), { title: it }) : it));
}

/** @param {Scene} scene */
function objection({ run, access }) {
  const wrong = run.wrongs.get(access);
  // As in the summary, a response that may be correct does not count as a wrong one.
  const alike = run.violations.filter(it => run.markOf(it) === run.markOf(access));
  const number = partition(alike, it => run.byResponse(it, access) <= 0);
  const count = `${digits(number)} of ${digits(alike.length)}`;
  const conflict = run.isWrong(access) ? `Conflict ${count}` : "Conflict";
  if (wrong?.isUndecided) return `${conflict}: this or an earlier read is wrong; ${OUT_OF_BUDGET}`;
  if (run.markOf(access) === "? ") return `${conflict}: this or the other side is wrong`;
  return `Wrong response ${count}`;
}

/** The operations that explain or contradict the step. @param {Scene} scene */
function relationFacts(scene) {
  const { run, access } = scene;
  const wrong = run.wrongs.get(access);
  /** @param {?number} [op] */
  const opLink = op => accessLink(scene, run.accessOn(op ?? -1, run.keyOf(access)));
  const [source, lastWrite] = [accessLink(scene, run.sourceOf(access)), opLink(wrong?.lastWrite)];
  const or = run.rules.get(run.event[scene.op])?.or ?? null;
  const others = wrong?.otherSide ?? (or === null ? [] : [run.opOf(or)]);
  const more = others.length - OTHER_SIDE_MAX;
  return [
    fact(
      "Written by",
      source,
      source && !!(run.flags[access] & FLAG.possibleSource) && ", or another write of this value",
    ),
    fact(
      "Other side",
      ...others.slice(0, OTHER_SIDE_MAX).map(it => tag("div", opLink(it))),
      more > 0 && `and ${digits(more)} more`,
    ),
    fact("Depends on", opLink(wrong?.assumed)),
    fact(
      "Last write",
      lastWrite,
      lastWrite && !wrong?.isLastWriteCertain && ", in one possible order",
    ),
    fact("Last correct", !others.includes(wrong?.lastCorrect ?? -1) && opLink(wrong?.lastCorrect)),
    fact("Rival", opLink(wrong?.rival)),
  ];
}

/** @param {Scene} scene */
function stateFacts(scene) {
  const { run, access } = scene;
  const { before, after } = run.states(access);
  if (!before) return [fact("Order", whyUnplaced(scene))];
  const place = digits(access - run.firstOfKey[run.key[access]] + 1);
  const links = [-1, 1].flatMap(by => {
    const made = accessLink(scene, run.inOrder(access, by), by < 0 ? "previous" : "next");
    return made ? [" · ", made] : [];
  });
  return [
    fact("State before", tag("code", before)),
    fact("State after", tag("code", after)),
    fact("Order", `number ${place} in the checker's order`, ...links),
  ];
}

/** @param {Scene} scene */
function whyUnplaced({ run, access, op }) {
  const [key, status] = run.head.keys[run.key[access]];
  const { outcome } = run.kindOf(op);
  if (key === null || run.isStep(access)) return "";
  if (run.isWrong(access)) return "";
  if (outcome === "fail") return "left out, because a failed operation must have no effect";
  if (status === "unordered") return "the checker found no order of this key within its budget";
  if (outcome === "ok" && !(run.flags[access] & FLAG.traced)) {
    return "unknown, because the page has only a part of this key";
  }
  return "the checker's order does not need this operation";
}

/** @param {Scene} scene */
function anomalyOf(scene) {
  const { run, anomaly } = scene;
  if (!anomaly) return [];
  const own = anomaly.operations.indexOf(run.event[scene.op]) + 1;
  const edges = anomaly.edges.slice(0, 4 * PARTS_MAX).map(it => {
    const text = `T${it.from} → T${it.to}: ${it.label}`;
    const target = run.accessOn(run.opOf(anomaly.operations[it.to - 1]), it.key);
    return tag(it.from === own ? "li.own" : "li", accessLink(scene, target, text) ?? text);
  });
  const title = run.isStep(scene.access) ? `T${own} of ${anomaly.title}` : anomaly.title;
  return [
    tag("p", tag("b", title), !scene.failure && `: ${anomaly.sentence}`),
    edges.length > 0 && tag("ul.edges", ...edges),
  ];
}

/** The reads and writes of a transaction, a batch or a scan. @param {Scene} scene */
function partsOf(scene) {
  const { run, access } = scene;
  const all = run.accessesOf(scene.op);
  if (all.length < 2) return [];
  const rows = around(all, all.indexOf(access), PARTS_MAX).map(it => {
    const source = run.sourceOf(it);
    const mark = run.isStep(it) ? "" : run.markOf(it);
    return tableRow(it === access ? "current" : "", [
      accessLink(scene, it, keyEnd(run.keyOf(it) || '""', 16)),
      mark + effect(run, it),
      source >= 0 && accessLink(scene, source, clientName(run, run.op[source])),
    ]);
  });
  const more = `${rows.length} of ${digits(all.length)}; follow a key for its neighbours`;
  return [
    table(["Key", "Step", "Written by"], rows),
    rows.length < all.length && tag("p.dim", more),
  ];
}
