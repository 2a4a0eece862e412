// Compares the module with the command, and checks its limits.

import assert from "node:assert/strict";
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { afterEach, test } from "node:test";
import { setTimeout } from "node:timers/promises";
import { SITE } from "../site.mjs";
import { decode } from "../src/link.mjs";
import { builtIn, directory, instance, models, ofText, run } from "./support.mjs";

/** A variant is small if all its searches together need no more states or zones. */
const SMALL = 3500;

// Lets the reporter print between tests, which are synchronous.
afterEach(() => setTimeout(1));

const module = await instance();
const withoutTimes = (report) => report.replace(/\b\d+\.\d\d\ss(?=\.|<)/g, "TIME");

/** Runs the command that the module names. */
function assertSameAsCommand(input) {
  const reports = module.check(input);
  assert.equal(reports.error, undefined);
  const { status, stdout } = run(`${reports.command} --timeout 600 --format human --format html --out report.html`);
  assert.equal(withoutTimes(reports.text), withoutTimes(stdout));
  assert.equal(withoutTimes(reports.html), withoutTimes(readFileSync(`${directory}/report.html`, "utf8")));
  assert.equal(reports.exitCode, status);
  return reports;
}

const pause = (length) => ({ "adversary.pauses": `{count=1,length="${length}"}` });

for (const [name, input, exitCode] of [
  ["a flag", builtIn("study-guide", null, { "resource.fencing": "off" }), 1],
  ["all variants", builtIn("study-guide"), 0],
  ["any number of clients", builtIn("study-guide", "fenced-reads", { "client.count": "any" }), 0],
  ["further faults", { ...builtIn("study-guide", "fenced-reads"), tryFaults: true }, 0],
  ["one property", { ...builtIn("study-guide", "fenced"), property: ["lost-update"] }, 1],
  ["a quorum", builtIn("redlock", "as-specified"), 1],
  ["a pause of more than 2^32 ns", builtIn("kubernetes-lease", "defaults", pause("8s")), 1],
]) {
  test(`a check with ${name} gets the command's reports`, () => assert.equal(assertSameAsCommand(input).exitCode, exitCode));
}

test("an edited model is checked as its download is", () => {
  const input = ofText(`# edited\n${builtIn("study-guide").text}`, "unfenced");
  writeFileSync(`${directory}/${module.describe(input).fileName}`, input.text);
  assert.equal(assertSameAsCommand(input).command, "fencepost check study-guide.toml --variant unfenced");
});

test("a wrong setting gets the command's error", () => {
  const { error } = module.check(builtIn("study-guide", null, { "lock.tll": "3" }));
  assert.equal(error, run("fencepost check --set lock.tll=3").stderr.trimEnd());
});

test("the place of an error counts UTF-16 code units", () => {
  const text = `# é🔒\n${builtIn("study-guide").text.replace("servers = 5", "severs = 5")}`;
  const [{ from, to }] = module.describe(ofText(text)).errors;
  assert.equal(text.slice(from, to), "severs");
});

for (const [engine, input] of [
  ["ticks", builtIn("zookeeper", "pauses-multi", { "client.count": "8" })],
  ["zones", builtIn("zookeeper", "defaults", { "client.count": "6" })],
]) {
  for (const [limit, seconds, mebibytes] of [["1 s", 1, 1024], ["48 MiB", 600, 48]]) {
    test(`the limit of ${limit} gives unknown in ${engine}`, async () => {
      const { exitCode, reachedLimit, text } = (await instance()).check(input, seconds, mebibytes);
      assert.deepEqual({ exitCode, reachedLimit }, { exitCode: 3, reachedLimit: true });
      assert.ok(text.replace(/\s+/g, " ").includes(`limit of ${limit}`), text);
    });
  }
}

test("each whole model of the manual and the catalogue has a link on the site, and each link loads", async () => {
  const read = (root, extension) =>
    readdirSync(root, { recursive: true }).filter((it) => it.endsWith(extension)).map((it) => readFileSync(`${root}/${it}`, "utf8"));
  const found = (pages, pattern) => pages.flatMap((it) => [...it.matchAll(pattern)].map((match) => match[1]));
  const inputs = await Promise.all(found(read(SITE, ".html"), /playground\/index\.html#([^"]+)/g).map(decode));
  const linked = new Set(inputs.map((it) => it.text));
  const blocks = found(read("../docs", ".md"), /```toml\n(.*?)```/gs);
  const wanted = [...models.map((it) => it.text), ...blocks, ...read("../docs/examples", ".toml")];
  assert.deepEqual(wanted.filter((it) => !linked.has(it)).map((it) => it.slice(0, 80)), []);
  assert.deepEqual([...linked].flatMap((it) => module.describe(ofText(it)).errors), []);
});

test("small variants of the catalogue get the command's reports", async (context) => {
  let [compared, timed] = [0, 0];
  for (const { name, text } of models) {
    for (const { name: variant } of module.describe(ofText(text)).model.variants) {
      const { stdout } = run(`fencepost check ${name} --variant ${variant} --max-states ${SMALL} --format json`);
      if (stdout.includes(`limit of ${SMALL} states`)) continue;
      await context.test(`${name} ${variant}`, () => {
        timed += /\d zones/.test(assertSameAsCommand(ofText(text, variant)).text);
        compared += 1;
      });
    }
  }
  context.diagnostic(`${compared} variants, ${timed} of them timed`);
  assert.ok(compared >= 200 && timed >= 15, "too few variants count as small");
});
