/* Builds elements. A string always becomes text, with its invisible characters as escapes. */

/** @typedef {Node | string | false | null | undefined} Child */

/** @param {string} id */
export const byId = id => /** @type {HTMLElement} */ (document.getElementById(id));

/** @param {HTMLElement} parent @param {Child[]} children */
export function fill(parent, ...children) {
  parent.replaceChildren(
    ...children.flatMap(it => (it ? [typeof it === "string" ? visible("", it) : it] : [])),
  );
  return parent;
}

/** @param {string} name A tag with its classes, such as `p.dim`. @param {Child[]} children */
export function tag(name, ...children) {
  const [kind, ...classes] = name.split(".").filter(Boolean);
  const made = document.createElement(kind);
  made.classList.add(...classes);
  return fill(made, ...children);
}

/** @param {string} href @param {Child[]} children */
export function link(href, ...children) {
  return Object.assign(tag("a", ...children), { href });
}

/** @param {string[]} heads @param {HTMLElement[]} rows */
export function table(heads, rows) {
  const head = tag("thead", tag("tr", ...heads.map(it => tag("th", it))));
  return tag("table", head, tag("tbody", ...rows));
}

/** @param {string} classes @param {Child[]} cells */
export const tableRow = (classes, cells) => tag(`tr.${classes}`, ...cells.map(it => tag("td", it)));
