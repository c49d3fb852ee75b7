// Writes a history of gets and puts by 16 clients on 10,000 keys. One read in its middle is stale.

import { appendFileSync, writeFileSync } from "node:fs";

const [operations, file] = [Number(process.argv[2]), process.argv[3]];
const [CLIENTS, KEYS] = [16, 10_000];

let seed = 1;
const below = limit => (seed = (seed * 48271) % 2147483647) % limit;

const [open, versions, lines] = [new Map(), new Map(), []];
let [index, time, begun, hasStale] = [0, 0, 0, false];
writeFileSync(file, '{"format":"jepsen-tikv history","version":1}\n');
while (begun < operations || open.size > 0) {
  const client = below(CLIENTS);
  const event = open.has(client) ? complete(client) : begun < operations && invoke(client);
  time += 1 + below(100_000);
  if (event) lines.push(`${JSON.stringify({ index: index++, time, process: client, ...event })}\n`);
  if (lines.length === 10_000) appendFileSync(file, lines.splice(0).join(""));
}
appendFileSync(file, lines.join(""));

function invoke(client) {
  const key = `usertable:user${below(KEYS)}`;
  const value = below(2) ? `${client}-${begun}` : null;
  open.set(client, { f: value ? "put" : "get", key, value });
  begun++;
  return { type: "invoke", ...open.get(client) };
}

function complete(client) {
  const request = open.get(client);
  const all = versions.get(request.key) ?? [];
  open.delete(client);
  if (request.value) versions.set(request.key, [...all.slice(-2), request.value]);
  const isStale = !request.value && !hasStale && begun > operations / 2 && all.length > 2;
  hasStale ||= isStale;
  return { type: "ok", ...request, value: request.value ?? all.at(isStale ? 0 : -1) ?? null };
}
