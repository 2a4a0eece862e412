// Measures the playground in Chromium against the command on one thread. See BENCHMARKS.md.

import { readdirSync, readFileSync } from "node:fs";
import { gzipSync } from "node:zlib";
import { serve, SITE } from "../site.mjs";
import { encode } from "../src/link.mjs";
import { builtIn, launch, run } from "./support.mjs";

const RUNS = 3;
const median = (values) => values.toSorted((a, b) => a - b)[values.length >> 1].toPrecision(2);
const [browser, { url, close }] = await Promise.all([launch(), serve()]);

/** Opens the page in a new profile, and waits for the report. */
async function visit(address) {
  const page = await browser.newPage();
  // The report is the only message to the frame. Polling for it would slow the page down.
  await page.addInitScript(() => {
    if (window === top) return;
    const afterPaint = (call) => requestAnimationFrame(() => setTimeout(call));
    addEventListener("message", () => setTimeout(() => afterPaint(() => console.info("painted"))));
  });
  await page.waitForTimeout(2000); // The browser is still starting the profile.
  const begin = performance.now();
  await Promise.all([page.waitForEvent("console", { predicate: (it) => it.text() === "painted", timeout: 120_000 }), page.goto(address)]);
  const total = (performance.now() - begin) / 1000;
  // There is no time if a search has reached a limit.
  const check = (await page.textContent("#status")).match(/Checked in ([\d.]+) s/)?.[1];
  const command = await page.textContent("#command");
  await page.close();
  return { total, check: Number(check), command };
}

const sizes = readdirSync(`${SITE}/playground`).map((it) => gzipSync(readFileSync(`${SITE}/playground/${it}`)).length);
console.log(`All files with gzip: ${(sizes.reduce((sum, it) => sum + it) / 1e6).toFixed(2)} MB`);

const totals = [];
for (let count = 0; count < RUNS; count++) totals.push((await visit(url)).total);
console.log(`From opening the page to the first report: ${median(totals)} s`);

for (const input of [
  builtIn("redis-single", null, { "resource.storage": "sql" }),
  builtIn("redlock", "as-specified", { "client.count": "3" }),
  builtIn("lamport-mutex", "as-published", { processes: "3" }),
  builtIn("zookeeper", "defaults", { "client.count": "3" }),
]) {
  console.log(await compare(input));
}
await Promise.all([browser.close(), close()]);

/** Describes the times of one check, in the page and as a command. */
async function compare(input) {
  const rows = [];
  for (let count = 0; count < RUNS; count++) {
    const { total, check, command } = await visit(`${url}#${await encode(input)}`);
    if (Number.isNaN(check)) return `${command}: reached a limit after ${total.toFixed(0)} s in the page`;
    const begin = performance.now();
    run(`${command} --format html`);
    const native = (performance.now() - begin) / 1000;
    rows.push({ command, check, native, ratio: check / native });
  }
  const [check, native, ratio] = ["check", "native", "ratio"].map((key) => median(rows.map((it) => it[key])));
  return `${rows[0].command}: ${check} s in the page, ${native} s as a command, ${ratio}×`;
}
