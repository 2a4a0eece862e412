// Compares the module with the command, and checks its limits.

import assert from "node:assert/strict";
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { afterEach, test } from "node:test";
import { setTimeout } from "node:timers/promises";
import { SITE } from "../site.mjs";
import { parseCommand } from "../src/command.mjs";
import { decode } from "../src/link.mjs";
import { jobsText, jobsValue, locksOf } from "../src/subjects.mjs";
import { builtIn, catalogue, directory, instance, models, ofText, run, withoutTimes } from "./support.mjs";

/** A variant is small if all its searches together need no more states or zones. */
const SMALL = 3500;

// Lets the reporter print between tests, which are synchronous.
afterEach(() => setTimeout(1));

const module = await instance();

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

const read = (root, extension) =>
  readdirSync(root, { recursive: true }).filter((it) => it.endsWith(extension)).map((it) => readFileSync(`${root}/${it}`, "utf8"));
const found = (pages, pattern) => pages.flatMap((it) => [...it.matchAll(pattern)].map((match) => match[1]));
const fragments = found(read(SITE, ".html"), /playground\/index\.html#([^"]+)/g);

test("each whole model of the manual and the catalogue has a link on the site, and each link loads", async () => {
  const inputs = await Promise.all(fragments.map((fragment) => decode(fragment, catalogue)));
  const linked = new Set(inputs.map((it) => it.text));
  const blocks = found(read("../docs", ".md"), /```toml\n(.*?)```/gs);
  const wanted = [...models.map((it) => it.text), ...blocks, ...read("../docs/examples", ".toml")];
  assert.deepEqual(wanted.filter((it) => !linked.has(it)).map((it) => it.slice(0, 80)), []);
  assert.deepEqual([...linked].flatMap((it) => module.describe(ofText(it)).errors), []);
});

test("each job of the manual has a link on the site, which gets the report of its command", async () => {
  const commands = new Set(found(read("../docs", ".md"), /^\$ (fencepost .*--job .*)$/gm));
  assert.ok(commands.size >= 20, "too few commands were found");
  for (const command of commands) {
    const fragment = fragments.find((linked) => decodeURIComponent(linked) === `run=$ ${command}`);
    assert.ok(fragment, command);
    const { text } = module.check(await decode(fragment, catalogue));
    const { stdout } = run(`${command} --timeout 600 --format human --format html --out report.html`);
    // In the playground, an error is located in the editor.
    assert.equal(withoutTimes(text), withoutTimes(stdout).replaceAll("--job:", "jobs:"));
  }
});

const JOB = "on schedule: lock; skip if done; call mail; mark done; unlock";

test("a pasted command means what it means to a shell", () => {
  for (const [pasted, options] of [
    [`cargo run --release -- check --job="${JOB}"`, `--job '${JOB}'`],
    [`Fix     --job '${JOB}'\n        --job 'on request: call sms'`, `--job '${JOB}' --job 'on request: call sms'`],
    [`$ fencepost explore \\\r\n --clients 3 --job on\\ request:' call sms' --accept=lost-work`, "--job 'on request: call sms' --clients 3 --accept lost-work"],
  ]) {
    assert.equal(module.check(parseCommand(pasted, catalogue)).command, `fencepost check ${options}`);
  }
});

test("a command is refused if the playground would check something else", () => {
  for (const [options, message] of [
    ["--deny-warnings", /no `--deny-warnings`/],
    ["mine.toml", /`mine.toml` is no built-in lock/],
    ["--job 'call sms'", /one trigger/],
    ["--set jobs=x", /any key but/],
    ["--set ttl", /KEY=VALUE/],
    ["--accept", /no value/],
    ["--job 'on request", /quote/],
  ]) {
    assert.throws(() => parseCommand(`fencepost check --job '${JOB}' ${options}`, catalogue), message);
  }
});

test("the file of a job gets the verdict and the table of its command", () => {
  for (const options of [
    "",
    "--clients 3 --set only-fault=none",
    "--accept duplicate-effect",
    "lease --set ttl=30s --set work=45s --set only-fault=lost-lock,crash",
    `redis-single --variant defaults --set 'adversary.pauses={count=1,length="2s"}'`,
  ]) {
    const command = `fencepost check --job '${JOB}' ${options}`;
    writeFileSync(`${directory}/job.toml`, module.jobFile(parseCommand(command, catalogue)).text);
    const [ofFile, ofCommand] = ["fencepost check job.toml", command].map(run);
    const withoutAdvice = ({ stdout }) => stdout.split(/^(?=\S)/m).filter((field) => !/^(Fix|Or|Next) /.test(field));
    assert.deepEqual(withoutAdvice(ofFile), withoutAdvice(ofCommand));
    assert.equal(ofFile.status, ofCommand.status);
  }
});

test("the fix of a file of jobs is written where the checked jobs are", () => {
  const file = (own, ofVariant) => `name = "mine" # é\njobs = ["${own}"] # kept\n[[variant]]\nname = "other"\nset = { jobs = ["${ofVariant}"] }\n`;
  const fixed = JOB.replace("mail", "mail with key");
  assert.equal(module.check(ofText(file(JOB, JOB), "other")).fixed.text, file(JOB, fixed));
  assert.equal(module.check(ofText(file(JOB, JOB), null, { "client.count": "2" })).fixed.text, file(fixed, JOB));
});

test("the download of a model gets the verdicts of its check", () => {
  for (const input of [
    builtIn("study-guide", "fenced", { "lock.ttl": "7", "client.count": "any" }),
    { ...builtIn("study-guide", "unfenced"), accept: ["lost-update", "stale-overwrite"] },
    { ...builtIn("study-guide", "fenced"), property: ["lost-update"] },
    builtIn("redis-single", "no-pauses", { "adversary.pauses": "any", "sql-fence": "true" }),
    builtIn("redis-single", null, { "resource.fencing": "cas", "resource.storage": "sql", work: "4s" }),
    ofText(`name = "mailer"\njobs = ["${JOB}"]\n`, null, { "only-fault": "none" }),
  ]) {
    const [{ text, variant }, { command, exitCode }] = [module.modelFile(input), module.check(input)];
    writeFileSync(`${directory}/${module.describe(input).fileName}`, text);
    const [ofFile, ofCommand] = [`fencepost check ${module.describe(input).fileName} --variant ${variant}`, command].map((line) => {
      const { status, stdout } = run(`${line} --format json`);
      assert.equal(status, exitCode, line);
      return JSON.parse(stdout).runs[0].properties.map(({ name, verdict }) => `${name} ${verdict}`);
    });
    assert.deepEqual(ofCommand.filter((verdict) => !ofFile.includes(verdict)), []);
  }
});

test("a fix that adds, joins or removes steps keeps the layout of the job", () => {
  const fixed = (text) => jobsText(module.check(ofText(catalogue.idealLock, null, { jobs: jobsValue(text) })).fixed);
  assert.match(
    fixed("on request:\n\tinsert orders # first\n\tpublish created\n# end"),
    /^on request:\n\tinsert orders and insert outbox # first\n\t\n# end\non schedule with retry: .*publish created with key/,
  );
  assert.equal(
    fixed("on request:\n  lock\n  read seats from replica # slow\n  insert seats; unlock"),
    "on request:\n  lock in database\n  read seats # slow\n  insert seats; unlock",
  );
  const file = (job) => `name = "mine"\njobs = [\n  "${job}",\n]\n`;
  assert.equal(module.check(ofText(file(JOB))).fixed.text, file(JOB.replace("mail", "mail with key")));
});

test("a misspelt row in a file of jobs is an error of the editor", () => {
  const text = 'name = "mine"\njobs = ["on request: read balanec; write balance"]\n';
  const [{ from, to }] = module.describe(ofText(text)).errors;
  assert.equal(text.slice(from, to), "read balanec");
});

test("every field of a fault, of time or of a count is explained", () => {
  for (const { name, text } of models) {
    for (const variant of [null, ...module.describe(ofText(text)).model.variants.map((own) => own.name)]) {
      const unexplained = module.describe(ofText(text, variant)).model.settings.filter(({ key, about }) => key.includes(".") && !about);
      assert.deepEqual(unexplained.map(({ key }) => key), [], `${name} ${variant}`);
    }
  }
});

test("the menu of locks has exactly the models that take a storage", () => {
  const locks = models.filter(({ text }) => module.describe(ofText(text)).model.storages.length);
  assert.deepEqual(locksOf(catalogue).map(({ name }) => name), locks.map(({ name }) => name));
});

test("an error for a duration names a storage and a job, if those take it", () => {
  assert.match(module.check(builtIn("redis-single", "as-documented", { ttl: "30s" })).error, /`--storage sql` or `--job`/);
  assert.match(module.check(builtIn("study-guide", null, { "lock.ttl": "30s" })).error, /`--set time.step=10ms`$/);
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
