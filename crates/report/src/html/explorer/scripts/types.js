/* The data that tables.rs and cluster.rs write. Times are nanoseconds of the run's clock. */

/**
 * @typedef {{name: string, outcome: "ok" | "fail" | "info", error: ?string, reads: boolean}} Kind
 * @typedef {{region: ?number, store: ?number, role: ?string, term: ?number, inferred: boolean,
 *   alternative: ?number}} Server
 * @typedef {{access: number, allowed: number[], mayAllowMore?: boolean, lastWrite?: ?number,
 *   isLastWriteCertain?: boolean, lastCorrect?: ?number, rival?: ?number, otherSide?: number[],
 *   assumed?: ?number, isUndecided?: boolean}} Wrong
 * @typedef {[name: ?string, status: "ordered" | "unordered" | "untraced", accesses: number,
 *   values: string[]]} Key
 * @typedef {{from: number, to: number, name: string, stores: string[]}} Fault The stores are those
 *   that the name lacks.
 * @typedef {{at: number, kind: string, store: ?number, region: ?number, text: string,
 *   inferred: boolean, log: ?{file: string, line: number, text: string}}} Happening
 * @typedef {[at: number, role: ?string, term: ?number]} RoleChange
 * @typedef {{region: number, store: number, roles: RoleChange[]}} Replica
 * @typedef {[store: number, at: number, state: string]} ProcessChange
 * @typedef {[at: number, file: string, line: number, server: string, region: ?number,
 *   level: string, text: string]} LogLine
 */

/**
 * These name an operation by its event in the history. An edge's ends count from 1.
 * @typedef {{headline: string, at: ?number, key: ?string, wrong: ?number,
 *   since: ?number, until: ?number, region: ?number, note: ?string,
 *   example: number[], events: {at: number, id: string, text: string, isCause: boolean}[],
 *   feed: string[], rules: {event: number, or: ?number, key: ?string, text: string}[],
 *   timestamps: [value: string, name: string][]}} Failure
 * @typedef {{title: string, sentence: string, operations: number[],
 *   edges: {from: number, to: number, label: string, key: ?string}[]}} Anomaly
 */

/**
 * @typedef {object} Head
 * @property {number} end
 * @property {?number} [loaded] When the keys were loaded.
 * @property {boolean} hasClock False if times are only positions in the history.
 * @property {string[]} clients
 * @property {Kind[]} kinds
 * @property {[number: number, name: string][]} steps The number is 0 outside transactions.
 * @property {Server[]} servers
 * @property {Key[]} keys
 * @property {[operation: number, request: string, response: string][]} notes
 * @property {Wrong[]} wrongs
 * @property {Failure[]} failures
 * @property {Anomaly[]} anomalies
 * @property {Fault[]} faults
 * @property {Happening[]} events
 * @property {Replica[]} replicas
 * @property {ProcessChange[]} processes
 * @property {LogLine[]} logs
 * @property {string[]} gaps
 */

export {};
