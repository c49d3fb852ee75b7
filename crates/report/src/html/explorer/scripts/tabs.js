/* Shows one section of the report at a time. The charts are drawn when they are first opened. */

import { byId } from "./dom.js";
import { urlOf } from "./view.js";

/** @type {Charts | undefined} */
let drawnCharts;

/** Returns the name of the open tab. @param {import("./view.js").View} view */
export function showTab(view) {
  const links = [...byId("tabs").querySelectorAll("a")];
  const open = links.some(it => it.dataset.tab === view.tab) ? view.tab : "explorer";
  for (const it of links) {
    const { tab } = it.dataset;
    it.href = urlOf({ ...view, tab });
    it.ariaCurrent = tab === open ? "page" : null;
    byId(`tab-${tab}`).hidden = tab !== open;
  }
  document.querySelector(".verdict")?.classList.toggle("brief", open !== "explorer");
  if (open === "charts") {
    // While they were hidden, the charts could not measure their legends.
    drawnCharts?.redraw();
    window.panels = drawnCharts ??= drawCharts();
  }
  return open;
}

function drawCharts() {
  const hint = byId("cursor").textContent;
  const charts = Panels(byId("panels"), {
    label: "The run over time",
    from: DATA.start,
    to: DATA.end,
    cursor(x, clock, faults) {
      const active = faults.length ? ` · active: ${faults.map(it => it.label).join("; ")}` : "";
      byId("cursor").textContent = x === null ? hint : clock + active;
    },
  });
  zoomBar(byId("zoom"), () => charts);
  charts.show(DATA.panels, DATA.bands, DATA.marks);
  return charts;
}
