/* Times, operations and servers as text, in the terms of the terminal's output. */

import { FLAG } from "./run.js";
/** @import { Run } from "./run.js" */
/** @import { Server } from "./types.js" */

const LABEL_STEPS_MAX = 6;
/** The steps of transactions. @type {Record<string, string>} */
const VERBS = { r: "read", "r-locked": "lock", w: "write", "w-unlocked": "write unlocked" };
/** Workloads follow a number with the tag of its write. */
const TAGGED = /^(-?\d+) (\d+-\d+)$/;
const OUTCOMES = { ok: "", fail: " (failed)", info: " (unknown)" };

/** @param {number} number */
export const digits = number => String(number).replace(/\B(?=(\d{3})+$)/g, ",");

/** @param {number} number @param {string} noun */
export const counted = (number, noun) => `${digits(number)} ${noun}${number === 1 ? "" : "s"}`;

/** @param {Run} run @param {number} ns */
export function moment(run, ns, places = 6) {
  return run.head.hasClock ? `${(ns / 1e9).toFixed(places)} s` : `#${Math.round(ns)}`;
}

/** From the request to the response. @param {Run} run @param {number} op */
export function span(run, op) {
  const isOpen = run.length[op] < 0 || run.kindOf(op).outcome === "info";
  const places = run.finish(op) - run.invoke[op] < 1e6 ? 6 : 3;
  const end = moment(run, run.finish(op), places);
  return `${moment(run, run.invoke[op], places).replace(" s", "")}–${isOpen ? end.replace(/\S+/, "?") : end}`;
}

/** @param {number} ns */
export function duration(ns) {
  const [size, unit] = ns < 1e6 ? [ns / 1e3, "µs"] : ns < 1e9 ? [ns / 1e6, "ms"] : [ns / 1e9, "s"];
  return `${Number(size.toPrecision(3))} ${unit}`;
}

/** @param {Run} run @param {number} op */
export function clientName(run, op) {
  const name = run.head.clients[run.client[op]];
  return /^-?\d/.test(name) ? `client ${name}` : name;
}

/** @param {import("./types.js").Fault} fault */
export const faultName = ({ name, stores }) => [name, ...stores].join(" ");

/** Keys tend to differ at their ends. @param {string} key @param {number} room */
export const keyEnd = (key, room) => (key.length > room ? `…${key.slice(1 - room)}` : key);

/** @param {{role: ?string, term: ?number}} replica */
export function roleName({ role, term }) {
  return (role ?? "") + (term === null ? "" : `, term ${term}`);
}

/** @param {Server} server */
export function serverName(server) {
  if (server.store === null) return "";
  const other = server.alternative === null ? "" : `, or store-${server.alternative}`;
  const role = server.role ? `, ${roleName(server)}` : "";
  return `store-${server.store}${role}${server.inferred ? ` (inferred${other})` : ""}`;
}

/** What an operation did to one key. @param {Run} run @param {number} access */
export function effect(run, access, hasTag = true) {
  const { found, wrote } = run.states(access);
  const name = run.stepOf(access)[1] || run.kindOf(run.op[access]).name;
  if (run.isStep(access)) {
    const value = (found || (name === "delete" ? "" : wrote)).replace(
      TAGGED,
      hasTag ? "$1 (tag $2)" : "$1",
    );
    return [VERBS[name] ?? name, found && "→", value].filter(Boolean).join(" ");
  }
  if (run.flags[access] & FLAG.expiry) return `${found} expires`;
  if (run.flags[access] & FLAG.negated) return `${name} → not ${found}`;
  if (found && wrote) return `${name} ${found} → ${wrote}`;
  if (found) return name === "cas" ? `cas found ${found}` : `${name} → ${found}`;
  return wrote && !name.includes("delete") ? `${name} ${wrote}` : name;
}

/**
 * An operation in a few words. A transaction has its number in the anomaly.
 * @param {Run} run @param {number} access @param {import("./types.js").Anomaly} [anomaly]
 */
export function label(run, access, anomaly) {
  const op = run.op[access];
  const outcome = OUTCOMES[run.kindOf(op).outcome];
  const note = run.keyOf(access) === null && run.notes.get(op);
  if (note) return note.slice(1).filter(Boolean).join(" → ") + outcome;
  if (!run.isStep(access)) return effect(run, access) + outcome;
  const all = run.accessesOf(op);
  const onKey = all.filter(it => run.key[it] === run.key[access]).slice(0, LABEL_STEPS_MAX);
  const steps = onKey.map(it => effect(run, it, false)).join(" · ");
  const number = (anomaly?.operations.indexOf(run.event[op]) ?? -1) + 1;
  const name = number ? `T${number}` : "txn";
  return `${name}: ${steps}${onKey.length < all.length ? " …" : ""}${outcome}`;
}

/** The whole request and response. @param {Run} run @param {number} access */
export function exchange(run, access) {
  const { name, outcome, error } = run.kindOf(run.op[access]);
  const note = run.notes.get(run.op[access]);
  const { found } = run.states(access);
  const whole = name === "batch-get" && found ? `${found} for this key` : note?.[2];
  const response = {
    ok: (note ? whole : found) || (name === "step" ? "" : "ok"),
    fail: "reported as failed",
    info: "unknown outcome",
  }[outcome];
  const request = note?.[1] ?? (name === "get" ? name : effect(run, access));
  return { request, response: [response, error].filter(Boolean).join(": ") };
}
