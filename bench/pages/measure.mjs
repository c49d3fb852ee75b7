// Opens each page in a new browser, in turns, and prints medians and their ratios.
//
// A page is ready at the first frame after it has drawn the history. A step is the time from a key
// press to the finished layout, with all keys selected.

import { statSync } from "node:fs";
import { pathToFileURL } from "node:url";
import puppeteer, { TimeoutError } from "puppeteer-core";

const [executablePath, repetitions, secondsMax] = process.argv.slice(2);
const timeout = secondsMax * 1000;
const pages = [
  ["Porcupine, 100,000", "porcupine.html", "svg rect"],
  ["Explorer, 100,000", "100000.jsonl.report.html", "#step.wrong"],
  ["Explorer, 1,000,000", "1000000.jsonl.report.html", "#step.wrong"],
].map(([name, file, drawn]) => ({ name, file, drawn, ready: [], steps: [], isCut: false }));
const [porcupine, small, large] = pages;

for (let turn = 0; turn < repetitions; turn++) {
  for (const page of pages) if (!page.isCut) await measure(page);
}

const median = all => [...all].sort((a, b) => a - b)[all.length >> 1];
console.log("| Page and operations | Size (MB) | Ready (ms) | Step (ms) |\n|---|---|---|---|");
for (const { name, file, ready, steps, isCut } of pages) {
  const size = (statSync(file).size / 1e6).toFixed(1);
  const time = (isCut ? "at least " : "") + median(ready).toFixed(0);
  console.log(`| ${name} | ${size} | ${time} | ${median(steps)?.toFixed(1) ?? "–"} |`);
}
console.log("\n| Measure | Result | Limit |\n|---|---|---|");
for (const [name, result, limit] of [
  ["Ready, against Porcupine", median(small.ready) / median(porcupine.ready), 0.2],
  ["Size at 100,000 (MB)", statSync(small.file).size / 1e6, 5],
  ["Ready, 1,000,000 against 100,000", median(large.ready) / median(small.ready), 10],
  ["Step, 1,000,000 against 100,000", median(large.steps) / median(small.steps), 2],
]) {
  console.log(`| ${name} | ${result.toPrecision(2)} | ${limit} |`);
  if (result > limit) process.exitCode = 1;
}

async function measure(page) {
  const args = ["--no-sandbox", "--disable-gpu"];
  const browser = await puppeteer.launch({ executablePath, args, pipe: true, protocolTimeout: 0 });
  try {
    const tab = await browser.newPage();
    await tab.setViewport({ width: 1400, height: 900 });
    await tab.goto(pathToFileURL(page.file).href, { timeout });
    await tab.waitForSelector(page.drawn, { timeout });
    page.ready.push(await tab.evaluate(afterFrame));
    if (page !== porcupine) page.steps.push(...(await tab.evaluate(timeSteps)));
  } catch (error) {
    if (page !== porcupine || !(error instanceof TimeoutError)) throw error;
    page.ready.push(timeout);
    page.isCut = true;
  } finally {
    await browser.close();
  }
}

function afterFrame() {
  return new Promise(done => requestAnimationFrame(() => setTimeout(() => done(performance.now()))));
}

async function timeSteps() {
  if (document.getElementById("left-out-operations")) throw new Error("the page is incomplete");
  const press = key => document.dispatchEvent(new KeyboardEvent("keydown", { key }));
  const shown = () => document.getElementById("step").innerText;
  press("k");
  const times = [];
  while (times.length < 50) {
    await new Promise(requestAnimationFrame);
    const [before, begun] = [shown(), performance.now()];
    press("ArrowRight");
    if (shown() === before) throw new Error("the step changed nothing");
    times.push(performance.now() - begun);
  }
  return times;
}
