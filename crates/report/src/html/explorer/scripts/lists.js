/* The tables around the cursor: the selected operations, the replicas, and the log. */

import { byId, fill, link, table, tableRow, tag } from "./dom.js";
import { around, partition } from "./search.js";
import { idOf } from "./selection.js";
import { urlOf } from "./view.js";
import { counted, digits, keyEnd, label, moment, roleName } from "./words.js";
/** @import { Scene } from "./scene.js" */

const OPERATION_ROWS = 9;
const LOG_ROWS = 60;

/** @param {Scene} scene */
export function showOperations(scene) {
  const { run, position } = scene;
  const { accesses } = scene.selected;
  const shown = around(accesses, position, OPERATION_ROWS);
  const hasKeys = shown.some(it => ![null, scene.view.key].includes(run.keyOf(it)));
  /** @type {[string, unknown, (access: number) => import("./dom.js").Child][]} */
  const all = [
    ["Invoked", true, it => link(urlOf(scene.toAccess(it)), moment(run, run.invoke[run.op[it]]))],
    ["Client", true, it => run.head.clients[run.client[run.op[it]]]],
    ["Key", hasKeys, it => keyEnd(run.keyOf(it) ?? "", innerWidth < 600 ? 7 : 40)],
    ["Operation", true, it => run.markOf(it) + label(run, it, scene.anomaly)],
    ["State after", shown.some(it => run.before[it]), it => run.states(it).after],
    ["Store", run.cluster.stores.length, it => String(run.serverOf(it).store ?? "")],
  ];
  const columns = all.filter(it => it[1]);
  const rows = shown.map(it => {
    const access = run.op[it] === scene.op ? scene.access : it;
    const classes = [access === scene.access && "current", run.markOf(access) && "wrong"];
    return tableRow(
      classes.filter(Boolean).join("."),
      columns.map(column => column[2](access)),
    );
  });
  const place = scene.op < 0 ? "" : `; this is number ${digits(position + 1)}`;
  fill(
    byId("operations"),
    tag("h3", counted(accesses.length, "selected operation") + place),
    rows.length > 0 &&
      table(
        columns.map(it => it[0]),
        rows,
      ),
  );
}

/** @param {Scene} scene */
export function showReplicas({ run, region, op, at, store: own }) {
  const times = op < 0 ? [at - 1, at] : [run.invoke[op], run.finish(op)];
  const rows = run.cluster.storesFor(region).flatMap(store => {
    const states = times.map(time => run.cluster.stateAt(store, region, time));
    if (region !== null && states.every(it => !it.role && it.process === "running")) return [];
    const cells = states.map(it =>
      it.process === "running"
        ? roleName(it) || (region === null ? "running" : "no replica")
        : tag("span", `${roleName(it)} `, tag("b.stopped", it.process)),
    );
    return tableRow(store === own ? "current" : "", [`store-${store}`, ...cells]);
  });
  const heads = op < 0 ? ["Just before", "From then on"] : ["At the request", "At the response"];
  const title = region === null ? "Stores" : `Replicas of region ${region}`;
  fill(byId("replicas"), tag("h3", title), table(["Store", ...heads], rows)).hidden = !rows.length;
}

/** @param {Scene} scene */
export function showLog(scene) {
  const { run, region, event, at, op } = scene;
  const server = scene.view.store && `store-${idOf(scene.view.store)}`;
  const isOfStore = (event?.log && event.region === null) || scene.line?.[4] === null;
  const ofRegion = region !== null && !isOfStore;
  const [title, lines = []] = server
    ? [server, run.cluster.logsOfServer.get(server)]
    : ofRegion
      ? [`region ${region}`, run.cluster.logsOfRegion.get(region)]
      : ["all servers", run.head.logs];
  const { file, line } = event?.log ?? { file: scene.line?.[1], line: scene.line?.[2] };
  const cited = file ? lines.findIndex(it => it[1] === file && it[2] === line) : -1;
  const until = op < 0 ? at : run.finish(op);
  const next = cited < 0 ? partition(lines, it => it[0] <= until) : cited;
  const shown = around(lines, next, LOG_ROWS);
  const rows = shown.map(it =>
    tag(
      it === lines[cited] ? "li.current" : "li",
      link(urlOf(scene.toTime(it[0])), moment(run, it[0], 3)),
      tag(
        "span.dim",
        `${it[1].includes(it[3]) ? "" : `${it[3]} `}${it[1].replace("logs/", "")}:${it[2]}`,
      ),
      tag(
        "span",
        it[5] !== "INFO" && tag("b", `${it[5]} `),
        it[6].replace(/^\["(.*?)("\]|$)/, "$1"),
      ),
    ),
  );
  const index = next < lines.length ? shown.indexOf(lines[next]) : shown.length;
  if (cited < 0) {
    const text = op < 0 ? (event?.text ?? "the cursor") : label(run, scene.access, scene.anomaly);
    const cells = [moment(run, until, 3), op < 0 ? "this step" : "this response", text];
    rows.splice(index, 0, tag("li.current", ...cells.map(it => tag("b", it))));
  }
  const list = tag("ol", ...rows);
  const pane = fill(
    byId("log"),
    tag("h3", `Log of ${title}: ${counted(lines.length, "line")}`),
    list,
  );
  pane.hidden = run.head.logs.length === 0;
  if (!pane.hidden) list.scrollTop = rows[index].offsetTop - list.clientHeight * 0.6;
}
