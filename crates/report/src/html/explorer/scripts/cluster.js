/* Looks up the stores, replicas and log lines of a run. */

import { grouped, partition } from "./search.js";
/** @import { Head } from "./types.js" */

const STORES_MAX = 16;

/** The kinds of event that stepping by fault stops at. */
export const FAULT_KINDS = new Set(
  "paused resumed killed restarted crashed disturbed restored requested pd foreign".split(" "),
);

export class Cluster {
  /** @param {Head} head */
  constructor(head) {
    this.hasFaults = head.faults.length > 0 || head.events.some(it => FAULT_KINDS.has(it.kind));
    this.processes = grouped(head.processes, it => it[0]);
    /** @type {Map<?number, Head["replicas"]>} */
    this.replicas = grouped(head.replicas, it => it.region);
    this.logsOfRegion = grouped(head.logs, it => it[4]);
    this.logsOfServer = grouped(head.logs, it => it[3]);
    const all = [...head.servers, ...head.replicas, ...head.events];
    /** @param {"store" | "region"} name */
    const ids = name => [...new Set(all.flatMap(it => it[name] ?? []))].sort((a, b) => a - b);
    this.stores = ids("store");
    this.regions = ids("region");
  }

  /** As many stores as fit, preferring those of a region. @param {?number} region */
  storesFor(region) {
    const own = this.replicas.get(region)?.map(it => it.store) ?? [];
    return [...new Set([...own, ...this.stores])].slice(0, STORES_MAX).sort((a, b) => a - b);
  }

  /** @param {number} store @param {?number} region */
  roles(store, region) {
    return this.replicas.get(region)?.find(it => it.store === store)?.roles ?? [];
  }

  /** @param {number} store @param {?number} region @param {number} at */
  stateAt(store, region, at) {
    const [roles, changes] = [this.roles(store, region), this.processes.get(store) ?? []];
    const [, role, term] = roles[partition(roles, it => it[0] <= at) - 1] ?? [0, null, null];
    const process = changes[partition(changes, it => it[1] <= at) - 1]?.[2] ?? "running";
    return { role, term, process };
  }
}
