/* A history in columns. An `op` indexes the operations in the order of invocation. An `access` is
   the part of one on a single key; accesses are stored key by key, in the checker's order. */

import { Cluster } from "./cluster.js";
import { partition } from "./search.js";
/** @import { Head } from "./types.js" */
/** @import { Columns } from "./unpack.js" */

export const FLAG = { wrong: 1, negated: 2, expiry: 4, traced: 8, possibleSource: 16 };
const FIXED_STATES = ["", "nothing", "a value"];

export class Run {
  /** @param {{head: Head, columns: Columns}} pack */
  constructor({ head, columns }) {
    this.head = head;
    this.cluster = new Cluster(head);
    this.event = columns.next({ delta: true, wide: true });
    this.client = columns.next();
    this.kind = columns.next();
    this.invoke = columns.next({ delta: true, wide: true });
    /** Negative without a completion. */
    this.length = columns.next({ wide: true });
    this.op = columns.next({ delta: true });
    this.flags = columns.next();
    this.step = columns.next();
    /** Negative where it is the state before. */
    this.found = columns.next();
    /** Negative where it is the state after. */
    this.wrote = columns.next();
    this.before = columns.next({ delta: true });
    this.change = columns.next();
    this.sourceDistance = columns.next();
    this.server = columns.next();

    this.start = Math.min(this.invoke[0] ?? 0, head.events[0]?.at ?? Infinity);
    this.end = Math.max(head.end, this.start + 1, head.events.at(-1)?.at ?? 0);
    this.notes = new Map(head.notes.map(it => [it[0], it]));
    this.wrongs = new Map(head.wrongs.map(it => [it.access, it]));
    const rules = head.failures.flatMap(it => it.rules);
    const mirrored = rules.flatMap(it =>
      it.or === null ? [] : { ...it, event: it.or, or: it.event, key: null },
    );
    /** The rule that each transaction broke, or may have, by its event. */
    this.rules = new Map([...mirrored, ...rules].map(it => [it.event, it]));
    this.key = new Int32Array(this.op.length);
    let first = 0;
    this.firstOfKey = head.keys.map(([, , count], key) => {
      this.key.fill(key, first, (first += count));
      return first - count;
    });
    /** The accesses of each operation, as linked lists that end with -1. */
    this.firstOfOp = new Int32Array(this.event.length).fill(-1);
    this.nextOfOp = new Int32Array(this.op.length);
    /** The wrong accesses in the order of their responses. @type {number[]} */
    this.violations = [];
    this.index();
  }

  index() {
    const transactions = new Set();
    for (let access = this.op.length - 1; access >= 0; access--) {
      const op = this.op[access];
      this.nextOfOp[access] = this.firstOfOp[op];
      this.firstOfOp[op] = access;
      if (!this.isWrong(access) || transactions.has(op)) continue;
      if (this.isStep(access)) transactions.add(op);
      this.violations.push(access);
    }
    this.violations = this.violations.map(it => this.citedStep(this.op[it]) ?? it);
    this.violations.sort((a, b) => this.byResponse(a, b));
    // Times since 1970 are rounded, which can put a response after the end.
    const last = this.violations.at(-1);
    if (last !== undefined) this.end = Math.max(this.end, this.finish(this.op[last]));
  }

  /** Compares accesses; those of a transaction are equal. @param {number} a @param {number} b */
  byResponse(a, b) {
    const [x, y] = [this.op[a], this.op[b]];
    const example = this.head.failures[0]?.wrong;
    const precedence = Number(this.event[y] === example) - Number(this.event[x] === example);
    return this.finish(x) - this.finish(y) || precedence || x - y || (this.isStep(a) ? 0 : a - b);
  }

  /** @param {number} op */
  finish(op) {
    return this.length[op] < 0 ? this.end : this.invoke[op] + this.length[op];
  }

  /** @param {number} op */
  kindOf(op) {
    return this.head.kinds[this.kind[op]];
  }

  /** The operation that an event invoked, or -1. @param {number} event */
  opOf(event) {
    // Events are recorded almost in the order of their times.
    const near = partition(this.event, it => it < event);
    for (let distance = 0; distance <= this.event.length; distance++) {
      if (this.event[near + distance] === event) return near + distance;
      if (this.event[near - distance] === event) return near - distance;
    }
    return -1;
  }

  /** @param {number} op */
  accessesOf(op) {
    const all = [];
    for (let it = this.firstOfOp[op] ?? -1; it >= 0; it = this.nextOfOp[it]) all.push(it);
    return all.sort((a, b) => this.stepOf(a)[0] - this.stepOf(b)[0]);
  }

  /** An operation's access to a key, or else its first. @param {number} op @param {?string} key */
  accessOn(op, key) {
    const all = this.accessesOf(op);
    return all.find(it => this.keyOf(it) === key) ?? all[0] ?? -1;
  }

  /** The step of a transaction that its anomaly is about, if any. @param {number} op */
  citedStep(op) {
    if (op < 0 || !this.isStep(this.firstOfOp[op])) return undefined;
    const event = this.event[op];
    const failure = this.head.failures.find(it => it.example.includes(event));
    const anomaly = this.head.anomalies.find(it => it.operations.includes(event));
    const edges = anomaly?.edges.filter(it => anomaly.operations[it.from - 1] === event) ?? [];
    const all = this.accessesOf(op);
    return [this.rules.get(event), failure, ...edges]
      .flatMap(cited => all.filter(it => this.keyOf(it) === cited?.key))
      .at(0);
  }

  /** The write that an access saw, or -1. @param {number} access */
  sourceOf(access) {
    if (!this.sourceDistance[access]) return -1;
    const all = this.accessesOf(this.op[access] - this.sourceDistance[access]);
    const onKey = all.filter(it => this.key[it] === this.key[access]);
    const wrote = onKey.map(it => this.states(it).wrote);
    const exact = onKey[wrote.indexOf(this.states(access).found)];
    return exact ?? onKey[wrote.findLastIndex(Boolean)] ?? onKey[0] ?? -1;
  }

  /** The next or previous access in the order, or -1. @param {number} access @param {number} by */
  inOrder(access, by) {
    const next = access + by;
    const isPlaced = this.before[access] && this.before[next];
    return isPlaced && this.key[next] === this.key[access] ? next : -1;
  }

  /** @param {number} access */
  isWrong(access) {
    return (this.flags[access] & FLAG.wrong) !== 0;
  }

  /** The prefix of a response that is wrong, or that may be. @param {number} access */
  markOf(access) {
    const wrong = this.wrongs.get(access);
    if (wrong?.otherSide?.length || wrong?.isUndecided) return "? ";
    const rule = this.rules.get(this.event[this.op[access]]);
    if (typeof rule?.or === "number" && [null, this.keyOf(access)].includes(rule.key)) return "? ";
    return this.isWrong(access) ? "✗ " : "";
  }

  /** @param {number} access */
  stepOf(access) {
    return this.head.steps[this.step[access]];
  }

  /** True for a step of a transaction. @param {number} access */
  isStep(access) {
    return this.stepOf(access)[0] > 0;
  }

  /** @param {number} access */
  keyOf(access) {
    return this.head.keys[this.key[access]][0];
  }

  /** @param {number} access */
  serverOf(access) {
    return this.head.servers[this.server[access]];
  }

  /** A state of the access's key; empty for none. @param {number} access @param {number} code */
  stateName(access, code) {
    const values = this.head.keys[this.key[access]][3];
    return FIXED_STATES[code] ?? (values[code - FIXED_STATES.length] || '""');
  }

  /** @param {number} access */
  states(access) {
    const before = this.stateName(access, this.before[access]);
    const after = this.stateName(access, this.before[access] + this.change[access]);
    const found = this.found[access] < 0 ? before : this.stateName(access, this.found[access]);
    const wrote = this.wrote[access] < 0 ? after : this.stateName(access, this.wrote[access]);
    return { before, after, found, wrote };
  }
}
