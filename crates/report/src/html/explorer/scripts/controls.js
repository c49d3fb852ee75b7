/* The fields, buttons and keys. */

import { byId, fill } from "./dom.js";
import { MOVES } from "./moves.js";
import { Selected } from "./selection.js";
import { FILTERS, NO_CURSOR, NO_WINDOW } from "./view.js";
import { counted } from "./words.js";
/** @import { Explorer } from "./main.js" */
/** @import { Scene } from "./scene.js" */

const FIELDS = /** @type {const} */ ([...FILTERS, "at"]);
const SUGGESTIONS_MAX = 200;
/** The move of each key, and its direction. @type {Record<string, [string, number]>} */
const KEYS = {
  ArrowRight: ["operation", 1],
  ArrowLeft: ["operation", -1],
  v: ["violation", 1],
  V: ["violation", -1],
  f: ["fault", 1],
  F: ["fault", -1],
  e: ["election", 1],
  E: ["election", -1],
  c: ["event", 1],
  C: ["event", -1],
  "]": ["order", 1],
  "[": ["order", -1],
  w: ["source", 1],
  k: ["key", 1],
  "+": ["zoom", 1],
  "=": ["zoom", 1],
  "-": ["zoom", -1],
  0: ["whole", 1],
};

/** @param {string} name */
const field = name => /** @type {HTMLInputElement} */ (byId(`by-${name}`));
const moveButtons = () => byId("explorer").querySelectorAll("button");
/** @param {Scene} scene @param {HTMLElement} button */
const moveOf = (scene, { dataset }) => MOVES[dataset.move ?? ""](scene, Number(dataset.by ?? 1));

/** @param {Explorer} explorer */
export function bindControls(explorer) {
  for (const button of moveButtons()) {
    button.addEventListener("click", () => explorer.go(moveOf(explorer.scene, button)));
  }
  for (const name of FIELDS) {
    const input = field(name);
    const apply = () => {
      if (input.value === (explorer.scene.view[name] ?? "")) return;
      explorer.go(withField(explorer.scene, name, input.value));
    };
    input.addEventListener("change", apply);
    input.addEventListener("search", apply);
    input.addEventListener("focus", () => suggest(explorer.scene, name, ""));
    input.addEventListener("input", () => suggest(explorer.scene, name, input.value));
    input.addEventListener("keydown", event => {
      // This commits the field, and gives the arrow keys back to stepping.
      if (event.key === "Enter") byId("step").focus({ preventScroll: true });
    });
  }
  const episodes = document.querySelector("select");
  episodes?.addEventListener("change", () => explorer.go({ episode: episodes.value }));
  byId("operations").addEventListener("click", ({ target }) => {
    if (!(target instanceof HTMLTableCellElement) || getSelection()?.toString()) return;
    target.parentElement?.querySelector("a")?.click();
  });
  document.addEventListener("keydown", event => onKey(explorer, event));
}

/** @param {Explorer} explorer @param {KeyboardEvent} event */
function onKey(explorer, event) {
  const isTaken =
    event.target instanceof Element && event.target.matches("input, select, pre, .scroll");
  if (isTaken || event.ctrlKey || event.metaKey || event.altKey || byId("tab-explorer").hidden)
    return;
  if (event.key === "/") {
    field("value").focus();
  } else if (event.key in KEYS) {
    const [name, by] = KEYS[event.key];
    const move = name === "operation" && event.shiftKey ? "pan" : name;
    explorer.go(MOVES[move](explorer.scene, by), event.repeat);
  } else {
    return;
  }
  event.preventDefault();
}

/**
 * The cursor stays if the new filter lets it. What the selected key lacks is sought in all keys.
 * @param {Scene} scene @param {typeof FIELDS[number]} name @param {string} text
 */
function withField(scene, name, text) {
  const view = { ...scene.pinned(), part: "", [name]: text };
  const fresh = { ...view, ...NO_CURSOR, ...NO_WINDOW };
  if (name === "at") {
    const [from, to] = text.split("..");
    return to === undefined ? { ...fresh, at: text } : { ...fresh, from, to };
  }
  const selected = new Selected(scene.run, view);
  if (name !== "key" && text && selected.accesses.length === 0) return { ...fresh, key: "" };
  if (scene.op < 0 && view.at && (name === "store" || name === "region")) return view;
  if (scene.op < 0) return text ? fresh : { ...scene.showing(scene.from, scene.to), [name]: "" };
  return selected.accessOf(scene.op) < 0 ? fresh : view;
}

/** Invalid keys come first. @param {Scene} scene @param {string} name @param {string} typed */
function suggest({ run }, name, typed) {
  const { head, cluster } = run;
  const invalid = new Set(run.violations.map(it => run.keyOf(it)));
  const keys = name === "key" ? [...new Set([...invalid, ...head.keys.map(it => it[0])])] : [];
  const all = { key: keys, client: head.clients, store: cluster.stores, region: cluster.regions }[
    name
  ];
  const texts = (all ?? []).map(it => String(it ?? "")).filter(it => it && it.includes(typed));
  const options = texts
    .slice(0, SUGGESTIONS_MAX)
    .map(it => new Option(name === "key" && invalid.has(it) ? "✗ has wrong responses" : "", it));
  fill(byId(`all-${name}`), ...options);
}

/** @param {Scene} scene */
export function showControls(scene) {
  const { view, run } = scene;
  for (const name of FIELDS) field(name).value = view[name] ?? "";
  const keys = run.head.keys.length - Number(run.head.keys.at(-1)?.[0] === null);
  field("key").placeholder = `${counted(keys, "key")}; type a part of one`;
  field("key").disabled = keys === 0;
  field("store").disabled = run.cluster.stores.length === 0;
  field("region").disabled = run.cluster.regions.length === 0;
  for (const button of moveButtons()) button.ariaDisabled = String(!moveOf(scene, button));
  const episodes = document.querySelector("select");
  if (episodes) episodes.value = view.episode || String(DATA.firstPack);
}
