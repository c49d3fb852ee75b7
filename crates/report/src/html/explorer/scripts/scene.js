/* Resolves a view against a run: the selection, the step under the cursor, and the visible time. */

import { around, clamp, partition } from "./search.js";
import { Selected, idOf } from "./selection.js";
import { FILTERS, NO_CURSOR, NO_FILTER, bugOf, timeField, timeOf } from "./view.js";
/** @import { Run } from "./run.js" */
/** @import { View } from "./view.js" */

/** The number of operations that a window shows unless the reader has chosen one. */
const NEIGHBOURS = 15;
/** A window grows by up to this factor to include the cause of its failure. */
const CAUSE_REACH = 3;

export class Scene {
  /** @type {Selected} */
  selected;

  /** @param {Run} run @param {View} asked @param {Scene} [previous] */
  constructor(run, asked, previous) {
    const view = withOpening(run, asked);
    this.run = run;
    this.view = view;
    this.selected = previous?.selected.isFor(run, view)
      ? previous.selected
      : new Selected(run, view);
    const time = timeOf(run, view.at);
    /** The event under the cursor, if it is on one. */
    this.event = eventOf(run, view, time);
    /** The log line under the cursor, if the view names one that is no event. */
    this.line = this.event ? undefined : lineOf(run, view);
    /** The access under the cursor, or -1. */
    this.access = this.event || this.line ? -1 : accessOfView(this.selected, view, time);
    this.op = run.op[this.access] ?? -1;
    this.at = this.event?.at ?? time ?? run.invoke[this.op] ?? timeOf(run, view.from) ?? run.start;
    const { accesses } = this.selected;
    /** The number of selected operations before the cursor. */
    this.position =
      this.op < 0
        ? this.selected.countBefore(this.at)
        : partition(accesses, it => run.op[it] < this.op);
    const near = this.op < 0 ? (accesses[this.position] ?? accesses.at(-1)) : this.access;
    const served = near === undefined ? null : run.serverOf(near).region;
    this.anomaly = run.head.anomalies.find(it => it.operations.includes(run.event[this.op]));
    this.store = (this.op < 0 ? this.event : run.serverOf(this.access))?.store;
    /** The failure whose example or events have the step. */
    this.failure = run.head.failures.find(it =>
      this.op < 0
        ? [it.at, it.since, ...it.events.map(event => event.at)].includes(this.at)
        : it.example.includes(run.event[this.op]) &&
          (this.anomaly || it.key === null || it.key === run.keyOf(this.access)),
    );
    const failed = this.op < 0 ? this.failure?.region : null;
    this.region = this.event?.region ?? this.line?.[4] ?? idOf(view.region) ?? failed ?? served;
    /** The accesses that explain the one under the cursor. */
    this.related = this.op < 0 ? [] : this.findRelated();
    const [from, to] = this.findWindow();
    this.from = from;
    this.to = to;
  }

  /** @returns {number[]} */
  findRelated() {
    const { run, access } = this;
    const wrong = run.wrongs.get(access);
    const cited = [...(this.failure?.example ?? []), ...(this.anomaly?.operations ?? [])];
    const others = [...new Set(cited)].slice(0, NEIGHBOURS).map(it => run.opOf(it));
    const confirming = Math.max(wrong?.lastWrite ?? -1, wrong?.lastCorrect ?? -1);
    const ops = [
      ...others,
      wrong?.lastWrite,
      confirming,
      wrong?.rival,
      wrong?.otherSide?.[0],
      wrong?.assumed,
    ];
    const accesses = ops.map(op => run.accessOn(op ?? -1, run.keyOf(access)));
    return [run.sourceOf(access), ...accesses].filter(it => it >= 0 && run.op[it] !== this.op);
  }

  /** @returns {number[]} */
  findWindow() {
    const { run, view } = this;
    const [from, to] = [timeOf(run, view.from), timeOf(run, view.to)];
    if (from !== null || to !== null) return this.fitted(from ?? run.start, to ?? run.end);
    const isExplained = this.related.length > 0 && (run.markOf(this.access) || this.anomaly);
    const shown = isExplained
      ? this.related
      : around(this.selected.accesses, this.position, NEIGHBOURS);
    if (shown.length === 0) return this.fitted(run.start, run.end);
    const ops = [...shown.map(it => run.op[it]), this.op].filter(op => op >= 0);
    const times = ops.flatMap(op => [run.invoke[op], run.invoke[op] + Math.max(0, run.length[op])]);
    const [begin, last] = [Math.min(this.at, ...times), Math.max(this.at, ...times)];
    const cause = this.failure?.events.find(it => it.isCause)?.at ?? begin;
    const first = begin - cause < (last - begin) * CAUSE_REACH ? Math.min(begin, cause) : begin;
    return this.fitted(first - (last - first) * 0.06, last + (last - first) * 0.14);
  }

  /** A window within the run. @param {number} from @param {number} to @returns {number[]} */
  fitted(from, to) {
    const { start, end } = this.run;
    const width = clamp(to - from, 4, (end - start) * 1.02);
    const first = clamp(from, start, end + width * 0.14 - width);
    return [first, first + width];
  }

  /** The same step in another window. @param {number} from @param {number} to @returns {View} */
  showing(from, to) {
    const [first, last] = this.fitted(from, to).map(it => timeField(this.run, it));
    return { ...this.pinned(), from: first, to: last };
  }

  /** The same window with another selection. @param {View} filter @returns {View} */
  only(filter) {
    return { ...this.showing(this.from, this.to), ...NO_FILTER, ...NO_CURSOR, ...filter };
  }

  /** The view with an explicit cursor. @returns {View} */
  pinned() {
    const { view, run, op } = this;
    return op < 0 || view.op || view.at ? view : { ...view, op: String(run.event[op]) };
  }

  /** The view without a cursor, scrolled to a time. @param {number} at @returns {View} */
  reaching(at) {
    const { from, to } = this;
    const shift = at >= from && at <= to - (to - from) * 0.05 ? 0 : at - (from + to) / 2;
    return { ...this.showing(from + shift, to + shift), ...NO_CURSOR };
  }

  /** Filters that would hide the access give way. @param {number} access @returns {View} */
  toAccess(access) {
    const { run, selected } = this;
    const op = run.op[access];
    const key = this.view.key && (run.keyOf(access) ?? "");
    const filters = selected.passes(access) ? {} : { ...NO_FILTER, key };
    const isOnly = run.nextOfOp[run.firstOfOp[op]] < 0;
    const part = isOnly ? "" : String(run.accessesOf(op).indexOf(access));
    return { ...this.reaching(run.invoke[op]), ...filters, op: String(run.event[op]), part };
  }

  /** @param {import("./types.js").Happening} event @returns {View} */
  toEvent(event) {
    const same = this.run.head.events.filter(it => it.at === event.at);
    return { ...this.toTime(event.at), event: String(same.indexOf(event)) };
  }

  /** @param {number} at @returns {View} */
  toTime(at) {
    return { ...this.reaching(at), at: timeField(this.run, at) };
  }
}

/**
 * A view that asks for nothing opens at its bug, or else at the first failure, fault or operation
 * after the load.
 * @param {Run} run @param {View} view
 */
function withOpening(run, view) {
  const asks = FILTERS.some(it => view[it]) || view.op || view.at || view.from || view.to;
  const own = run.head.failures[bugOf(view)?.failure ?? -1];
  const failure = (own ? [own] : run.head.failures).find(it => it.wrong !== null || it.at !== null);
  if (asks) return view;
  if (!failure) return run.violations.length > 0 ? view : { ...view, ...afterLoad(run) };
  const isOfKey = !run.head.anomalies.some(it => it.operations.includes(failure.wrong ?? -1));
  const key = (isOfKey && failure.key) || "";
  const whole = wholeOf(run, failure);
  if (failure.wrong === null && failure.example.length > 0) {
    return { ...view, ...whole, key, op: String(failure.example.at(-1)) };
  }
  if (failure.wrong === null) {
    const at = failure.until === failure.at ? failure.at : failure.since;
    return { ...view, ...whole, key, at: timeField(run, at ?? failure.at ?? 0) };
  }
  const op = run.opOf(failure.wrong);
  const part = isOfKey ? "" : String(run.accessesOf(op).indexOf(run.accessOn(op, failure.key)));
  return { ...view, ...whole, key, op: String(failure.wrong), part };
}

/**
 * The region and the time of a failure that lasted, from its cause to its end.
 * @param {Run} run @param {import("./types.js").Failure} failure @returns {View}
 */
function wholeOf(run, { since, until, region, key, events }) {
  if (since === null || until === null) return {};
  const first = Math.min(since, events.find(it => it.isCause)?.at ?? since);
  const margin = Math.max(until - first, 1e9) * 0.08;
  const [from, to] = [first - margin, until + 2 * margin].map(it =>
    timeField(run, Math.max(it, 0)),
  );
  const isServed = run.head.servers.some(it => it.region === region);
  return { from, to, region: key === null && region !== null && isServed ? String(region) : "" };
}

/** @param {Run} run @returns {View} */
function afterLoad(run) {
  const [fault] = run.head.faults;
  const op = partition(run.invoke, it => it < (fault?.from ?? run.head.loaded ?? 0));
  if (op === 0 || op === run.event.length) return {};
  const cursor = { op: String(run.event[op]) };
  if (!fault) return cursor;
  const margin = Math.max(fault.to - fault.from, run.invoke[op] - fault.from, 1e8) / 4;
  const [from, to] = [fault.from - margin, fault.from + 5 * margin].map(it => timeField(run, it));
  return { ...cursor, from, to };
}

/**
 * A view names one of the events at its time: by its number among them, or as an explanation does,
 * by its log line or text. An explanation may add to that text, as in `…; still active`.
 * @param {Run} run @param {View} view @param {?number} time
 */
function eventOf(run, { event }, time) {
  const same = event ? run.head.events.filter(it => it.at === time) : [];
  const exact = same.find((it, number) =>
    [String(number), it.text, `${it.log?.file}:${it.log?.line}`].includes(event ?? ""),
  );
  return exact ?? same.find(it => event?.includes(it.text));
}

/** The log line that a view names by its file and number. @param {Run} run @param {View} view */
function lineOf(run, { event }) {
  return event ? run.head.logs.find(it => `${it[1]}:${it[2]}` === event) : undefined;
}

/** @param {Selected} selected @param {View} view @param {?number} time */
function accessOfView(selected, view, time) {
  const { run, accesses } = selected;
  if (view.op) {
    const op = run.opOf(Number(view.op));
    if (view.part) return run.accessesOf(op)[Number(view.part)] ?? selected.accessOf(op);
    const cited = run.citedStep(op);
    return cited !== undefined && selected.passes(cited) ? cited : selected.accessOf(op);
  }
  // An operation that happens to run at the moment of an event or a failure has no part in it.
  if (view.event) return -1;
  if (
    time !== null &&
    run.head.failures.some(it => it.wrong === null && [it.since, it.at].includes(time))
  )
    return -1;
  if (time !== null) {
    // A time that was copied from a listing is rounded to a microsecond.
    const slack = run.head.hasClock ? 501 : 0.5;
    const { found } = selected.during(time - slack, time + slack, NEIGHBOURS);
    return (
      found.sort((a, b) => +run.isWrong(b) - +run.isWrong(a) || run.op[b] - run.op[a])[0] ?? -1
    );
  }
  const [from, to] = [timeOf(run, view.from) ?? 0, timeOf(run, view.to) ?? Infinity];
  /** @param {number} it */
  const isShown = it => run.finish(run.op[it]) >= from && run.invoke[run.op[it]] <= to;
  const wrong = run.violations.find(it => selected.passes(it) && isShown(it));
  const begun = accesses[selected.countBefore(from)];
  return wrong ?? (isShown(begun) ? begun : accesses.find(isShown)) ?? -1;
}
