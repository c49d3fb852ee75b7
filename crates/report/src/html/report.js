"use strict";
/* The report's panels: all data is in DATA, nothing is asked of anybody. */
(() => {
  const byId = id => document.getElementById(id);
  const drawn = [];
  const hint = byId("cursor").textContent;
  const panels = Panels(byId("panels"), { label: "The run over time", from: DATA.start, to: DATA.end,
    cursor: (x, clock, faults) => {
      byId("cursor").textContent = x === null ? hint : clock + (faults.length ? " · active: " + faults.map(f => f.label).join("; ") : "");
    } });
  zoomBar(byId("zoom"), () => panels);
  themeButton(byId("theme"), () => drawn.forEach(each => each.redraw()));
  panels.show(DATA.panels, DATA.bands, DATA.marks);
  drawn.push(panels);

  /* A whole key is drawn when its fold is opened, and shows at first what the picture shows. */
  for (const fold of document.querySelectorAll("details.whole")) {
    const host = fold.querySelector(".key-panels"), key = (DATA.keys || [])[host.dataset.cause], cursor = fold.querySelector("output");
    if (!key) continue;
    fold.addEventListener("toggle", () => {
      if (!fold.open || host.firstChild) return;
      const caption = cursor.textContent;
      const whole = Panels(host, { label: "Every operation on " + key.name, from: 0, to: DATA.end,
        cursor: (x, clock) => { cursor.textContent = x === null ? caption : clock; } });
      zoomBar(fold.querySelector(".zoom"), () => whole);
      whole.show([key.panel], DATA.bands);
      if (key.view) whole.zoomTo(...key.view);
      drawn.push(whole);
      host.panels = whole;
    });
  }

  for (const picture of document.querySelectorAll(".picture")) {
    /* The clash is at the end of the picture, which may be wider than the window. */
    picture.scrollLeft = picture.scrollWidth;
    /* A bar's text appears below on hover and on keyboard focus. */
    const says = picture.nextElementSibling, caption = says.textContent;
    const bar = event => event.target.closest && event.target.closest("[aria-label][data-bar]");
    const show = event => { const found = bar(event); if (found) says.textContent = found.getAttribute("aria-label"); };
    picture.addEventListener("focusin", show);
    picture.addEventListener("mouseover", show);
    picture.addEventListener("focusout", () => { says.textContent = caption; });
  }
  window.panels = panels;
})();
