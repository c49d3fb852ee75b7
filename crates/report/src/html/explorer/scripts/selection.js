/* The operations that pass a view's filters, each represented by one access. */

import { partition } from "./search.js";
import { FILTERS } from "./view.js";
/** @import { Run } from "./run.js" */
/** @import { View } from "./view.js" */

const BLOCK = 256;

/** The number in a field such as `store-4`. @param {string | undefined} field */
export const idOf = field => (field ? Number(/\d+/.exec(field)?.[0]) : null);

export class Selected {
  /** @param {Run} run @param {View} view */
  constructor(run, view) {
    this.run = run;
    this.view = view;
    this.passes = filterOf(run, view);
    const all = new Int32Array(run.event.length);
    /** The latest response in each block, by which long operations are found. */
    this.latest = new Float64Array(Math.ceil(all.length / BLOCK));
    let count = 0;
    for (let op = 0; op < all.length; op++) {
      const access = this.accessOf(op);
      if (access < 0) continue;
      const block = Math.floor(count / BLOCK);
      this.latest[block] = Math.max(this.latest[block], run.finish(op));
      all[count++] = access;
    }
    this.accesses = all.subarray(0, count);
  }

  /** @param {Run} run @param {View} view */
  isFor(run, view) {
    return run === this.run && FILTERS.every(it => (view[it] ?? "") === (this.view[it] ?? ""));
  }

  /** The first access that passes, a wrong one if possible, or -1. @param {number} op */
  accessOf(op) {
    let found = -1;
    for (let it = this.run.firstOfOp[op] ?? -1; it >= 0; it = this.run.nextOfOp[it]) {
      if (!this.passes(it)) continue;
      if (this.run.isWrong(it)) return it;
      if (found < 0) found = it;
    }
    return found;
  }

  /** The number of operations that began earlier. @param {number} at */
  countBefore(at) {
    return partition(this.accesses, it => this.run.invoke[this.run.op[it]] < at);
  }

  /**
   * The operations that overlap a span; of too many, every `stride`-th.
   * @param {number} from @param {number} to @param {number} limit
   */
  during(from, to, limit) {
    const { run, accesses } = this;
    const [first, end] = [this.countBefore(from), this.countBefore(to)];
    const found = [];
    for (let block = Math.floor(first / BLOCK); block >= 0 && found.length < limit; block--) {
      if (this.latest[block] < from) continue;
      const part = accesses.subarray(block * BLOCK, Math.min(first, (block + 1) * BLOCK));
      found.push(...part.filter(it => run.finish(run.op[it]) >= from));
    }
    const stride = Math.ceil((end - first) / limit) || 1;
    for (let at = first; at < end; at += stride) found.push(accesses[at]);
    return { found, stride };
  }
}

/**
 * A key or value matches exactly if the history has it, and otherwise as a part.
 * @param {Run} run @param {View} view @returns {(access: number) => boolean}
 */
function filterOf(run, view) {
  if (FILTERS.every(it => !view[it])) return () => true;
  const { head } = run;
  const { key = "", value = "" } = view;
  const isKey = head.keys.some(it => it[0] === key);
  const keys = head.keys.map(([it]) => !key || (isKey ? it === key : !!it?.includes(key)));
  const named = view.client?.split(/[ ,]+/);
  const clients = head.clients.map(it => !view.client || !!named?.includes(it));
  const [store, region] = [idOf(view.store), idOf(view.region)];
  const servers = head.servers.map(
    it => (store ?? it.store) === it.store && (region ?? it.region) === it.region,
  );
  const isValue = value && head.keys.some((it, at) => keys[at] && it[3].includes(value));
  /** @param {string} text A value, or a list of them in brackets. */
  const matches = text =>
    text.includes(value) && (!isValue || text === value || text.split(/[[\] ]/).includes(value));
  /** @param {number} access */
  const hasValue = access => {
    if (run.keyOf(access) === null)
      return matches(run.notes.get(run.op[access])?.slice(1).join(" ") ?? "");
    const { found, wrote } = run.states(access);
    return matches(found) || matches(wrote);
  };
  return access =>
    keys[run.key[access]] &&
    clients[run.client[run.op[access]]] &&
    servers[run.server[access]] &&
    (!value || hasValue(access));
}
