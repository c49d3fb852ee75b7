"use strict";
/* Two runs' panels beside each other: the same panels in the same order, on one scale of time and of values, each beside
   its like; zoom and cursor of both go together. */
(async () => {
  const ORDER = ["faults", "throughput", "latency", "processes", "leader", "leaders", "regions", "replicas", "keys"];
  const byId = id => document.getElementById(id);
  const drawn = [];
  const get = async id => {
    const answer = await fetch("/panels/" + id.split("/").map(encodeURIComponent).join("/"));
    if (!answer.ok) throw new Error((await answer.text()).trim());
    const data = await answer.json();
    for (const panel of data.panels) panel.series &&= panel.series.filter(series => !series.detail);
    return data;
  };
  const got = await Promise.all(DATA.map(async (id, index) => {
    try { return await get(id); } catch (error) { byId("wait-" + index).textContent = "cannot be drawn: " + error.message; return null; }
  }));
  const there = got.filter(Boolean);
  const end = Math.max(...there.map(data => data.end));
  const ids = [...new Set(there.flatMap(data => data.panels.map(panel => panel.id)))].sort((a, b) => ORDER.indexOf(a) - ORDER.indexOf(b));
  const natural = new Intl.Collator("en", { numeric: true }).compare;

  /* A panel as both runs show it: with the lanes and the range of both. */
  function shared(id, data) {
    const both = there.map(each => each.panels.find(panel => panel.id === id)).filter(Boolean);
    const own = data.panels.find(panel => panel.id === id);
    const panel = { ...(own || { ...both[0], series: both[0].series && [], segments: both[0].segments && [], note: "not measured in this run, or nothing changed" }) };
    if (panel.lanes) {
      const lanes = [...new Set(both.flatMap(each => each.lanes))].sort(natural);
      panel.segments = (own ? own.segments : []).map(segment => ({ ...segment, lane: lanes.indexOf(own.lanes[segment.lane]) }));
      panel.lanes = lanes;
    } else {
      const ranges = both.map(Panels.range).filter(Boolean);
      if (ranges.length) panel.range = [Math.min(...ranges.map(range => range[0])), Math.max(...ranges.map(range => range[1]))];
    }
    return panel;
  }
  let telling = false;
  got.forEach((data, index) => {
    if (!data) return;
    byId("wait-" + index).remove();
    const options = { label: visible("", DATA[index]) + " over time", from: 0, to: end, marked: there.some(each => each.marks.length),
      cursor: (x, clock) => {
        byId("cursor").textContent = x === null ? "" : clock;
        if (telling || x === null) return;
        telling = true;
        drawn.filter(other => other.panels !== panels).forEach(other => other.panels.point(x));
        telling = false;
      } };
    const panels = Panels(byId("panels-" + index), options);
    drawn.push({ panels, options, shown: ids.map(id => shared(id, data)), data });
  });
  /* The heads of two panels are as high as the higher one, and the charts begin where the later one does. */
  function align() {
    for (const { panels, options, shown, data } of drawn) {
      options.left = undefined;
      shown.forEach(panel => { panel.headHeight = 0; });
      panels.show(shown, data.bands, data.marks);
    }
    const heads = drawn.map(each => each.panels.heads()), left = Math.max(...drawn.map(each => each.panels.left()));
    for (const { panels, options, shown } of drawn) {
      options.left = left;
      shown.forEach((panel, index) => { panel.headHeight = Math.max(...heads.map(each => each[index])); });
      panels.redraw();
    }
  }
  align();
  let waiting = 0;
  addEventListener("resize", () => { clearTimeout(waiting); waiting = setTimeout(align, 100); });
  themeButton(byId("theme"), () => drawn.forEach(each => each.panels.redraw()));
  zoomBar(byId("zoom"), () => ({ zoomBy: f => drawn.forEach(p => p.panels.zoomBy(f)), all: () => drawn.forEach(p => p.panels.all()) }));
  window.drawn = drawn.map(each => each.panels);
})();
