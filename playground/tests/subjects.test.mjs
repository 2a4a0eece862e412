// Drives the subjects "A job" and "A lock with a storage", and the changes between all three.

import assert from "node:assert/strict";
import {
  PHONE, assertReportOfCommand, browser, button, choose, download, fill, flowTest, jobs, open, pageTest, paste, prepend, report, sees, shows, start, typeJobs, url,
} from "./browser.mjs";
import { builtIn, ofText, run } from "./support.mjs";

const JOB = "on schedule: lock; skip if done; call mail; mark done; unlock";
const MINE = "on message: lock; read balance; write balance; unlock";

/** Fails if the element is cut off at the side, or is outside the window. */
async function assertOnScreen(page, locator) {
  const [{ x, y, width }, window] = [await locator.boundingBox(), page.viewportSize()];
  assert.ok(x >= 0 && x + width <= window.width && y >= 0 && y + 20 < window.height, JSON.stringify({ x, y, width }));
}

flowTest("a typed job is checked and fixed, and the fix can be undone after a reload", async (page) => {
  const typed = "On schedule:  lock; skip if done\ncall report; mark done; unlock\n";
  await start(page, "job");
  await typeJobs(page, typed);
  await button(page, "Check").click();
  assert.equal(await assertReportOfCommand(page), `fencepost check --job '${JOB.replace("mail", "report")}'`);
  await assertOnScreen(page, page.locator("#state"));
  await button(page, "Apply the fix").click();
  assert.match(await report(page), /^job: passed/);
  assert.equal(await jobs(page), "on schedule:  lock; skip if done\ncall report with key; mark done; unlock");
  await page.reload();
  await button(page, "Undo").click();
  assert.match(await report(page), /^job: FAILED/);
  assert.equal(await jobs(page), typed);
  await button(page, "Redo").click();
  assert.match(await report(page), /^job: passed/);
});

flowTest("each subject keeps its input across the others and a reload, without a check", async (page) => {
  await start(page);
  await prepend(page, "# mine\n");
  await choose(page, "storage");
  await page.selectOption("#storage", "api");
  await page.selectOption("#rule", "idempotency-key");
  await fill(page, "[name=work]", "4s");
  await choose(page, "job");
  await typeJobs(page, MINE);
  await page.reload();
  assert.equal(await assertReportOfCommand(page), `fencepost check --job '${MINE}'`);
  await choose(page, "storage");
  assert.equal(await assertReportOfCommand(page), "fencepost check redis-single --storage api --fencing idempotency-key --set 'work=4s'");
  await choose(page, "model");
  assert.equal(await assertReportOfCommand(page), "fencepost check study-guide.toml --variant unfenced");

  const tab = await page.context().newPage();
  await start(tab);
  await tab.selectOption("#model", { index: 0 });
  assert.equal(await assertReportOfCommand(tab), "fencepost check study-guide.toml --variant unfenced");
});

flowTest("a job is shared and downloaded as it is shown, without a check", async (page) => {
  await start(page, "job");
  await page.selectOption("#lock", { label: "lease" });
  await report(page);
  await typeJobs(page, MINE);
  await fill(page, "[name=ttl]", "40s");
  const { name, text } = await download(page);
  assert.equal(text, `name = "job"\njobs = ["${MINE}"]\n\n[lock]\nmodel = "lease"\nset."ttl" = "40s"\n`);
  assert.equal(run(`fencepost check ${name}`).status, 1);
  await button(page, "Share").click();
  const other = await browser.newPage();
  await other.goto(await page.inputValue("#notice input"));
  assert.equal(await assertReportOfCommand(other), `fencepost check lease --job '${MINE}' --set 'ttl=40s'`);
  assert.equal(await jobs(other), MINE);
  await other.close();
});

flowTest("a subject shows only its own controls", async (page) => {
  await start(page);
  for (const [subject, field, controls] of [
    ["job", "only-fault", "share download lock check add-job"],
    ["storage", "work", "share lock storage rule check try-faults"],
    ["model", "lock.ttl", "share download model variant check try-faults"],
  ]) {
    await choose(page, subject);
    await page.waitForSelector(`[name='${field}']`, { state: "attached" });
    const shown = await page.$$eval("#bar :is(button, select):not(#edit, #verdict), #add-job", (all) => all.filter((control) => control.checkVisibility()).map(({ id }) => id));
    assert.equal(shown.join(" "), controls);
    assert.deepEqual([await page.isVisible("#job-editor"), await page.isVisible("#editor")], [subject === "job", subject === "model"]);
    assert.equal(await page.evaluate("document.documentElement.scrollWidth"), page.viewportSize().width);
  }
});

flowTest("a button adds a job, and the editor grows with its text", async (page) => {
  await start(page, "job");
  const height = async () => (await page.locator("#job-editor").boundingBox()).height;
  const before = await height();
  await typeJobs(page, "on request: lock\nread row\nfill cache\nunlock");
  await button(page, "Add a job").click();
  await page.keyboard.type("write row\ndelete cache");
  await page.keyboard.press("Control+Enter");
  assert.equal(await assertReportOfCommand(page), "fencepost check --job 'on request: lock; read row; fill cache; unlock' --job 'on request: write row; delete cache'");
  assert.ok((await height()) > before);
  assert.deepEqual(await page.$eval("#job-editor .cm-scroller", (box) => [box.scrollWidth - box.clientWidth, box.scrollHeight - box.clientHeight]), [0, 0]);
});

flowTest("an error in the second job is marked on the screen", async (page) => {
  await start(page, "job");
  await typeJobs(page, `${MINE}\n${JOB.replace("unlock", "unlokc")}`);
  await shows(page, "#job-editor .cm-lintRange-error", /^unlokc$/);
  await sees(page, /Line 2: .*did you mean `unlock`/s);
  await button(page, "Check").click();
  assert.equal(await report(page), run(`fencepost check --job '${JOB.replace("unlock", "unlokc")}'`).stderr.trimEnd().replace("--job:1:", "jobs:2:").replace("1 | ", "2 | "));
  assert.equal(await page.textContent("#text mark"), "unlokc");
  await assertOnScreen(page, page.locator("#text mark"));
});

pageTest("a misspelt row is marked, and its report begins with the error and offers no fix", async (page) => {
  await start(page, "job");
  await typeJobs(page, "on message: lock user\nread balanec\ncall pay; write balance; unlock");
  await shows(page, "#job-editor .cm-lintRange-error", /^read balanec$/);
  await button(page, "Check").click();
  assert.doesNotMatch(await report(page), /--job:/);
  const error = page.frameLocator("iframe").locator(".answer .error", { hasText: /no job changes `balanec`.*jobs:2:1/s });
  await assertOnScreen(page, error);
  assert.ok(await page.isHidden("#fix"));
});

pageTest("errors are worded for the editor", async (page) => {
  await start(page, "job");
  for (const [typed, message] of [
    ["", /there is no job to check yet.*such as `on request:/s],
    ["# nothing yet", /there is no job to check yet/],
    [`${MINE}; on request: call sms`, /start each job on a new line/],
    ["on request: lock with ttl; write row", /choose a lock in the Lock menu/],
  ]) {
    await typeJobs(page, typed);
    await shows(page, "#job-errors", message);
    await button(page, "Check").click();
    assert.match(await report(page), message);
    assert.doesNotMatch(await report(page), /--job/);
  }
});

pageTest("a job can have comments, and its fix keeps them and its lines", async (page) => {
  const text = (call) => `# the nightly report\non schedule:\n  lock // in Redis\n  skip if done\n  ${call}  # é\n  mark done\n  unlock`;
  await start(page, "job");
  await typeJobs(page, text("call mail"));
  await button(page, "Check").click();
  assert.equal(await assertReportOfCommand(page), `fencepost check --job '${JOB}'`);
  await button(page, "Apply the fix").click();
  assert.match(await report(page), /^job: passed/);
  assert.equal(await jobs(page), text("call mail with key"));
});

pageTest("options that a report suggests can be typed or pasted into the settings", async (page) => {
  await start(page, "storage");
  await fill(page, "#other", "--set ttl=90s");
  await page.keyboard.press("Enter");
  await shows(page, "#command", "ttl=90s");
  assert.deepEqual([await page.inputValue("[name=ttl]"), await page.inputValue("#other")], ["90s", ""]);
  await paste(page, "--fencing cas --set 'work=4s'", page.locator("[name=work]"));
  await shows(page, "#command", "work=4s");
  assert.equal(await assertReportOfCommand(page), "fencepost check redis-single --storage sql --set 'ttl=90s' --fencing cas --set 'work=4s'");
  await fill(page, "#other", "--set ttl=5s --verbose");
  await button(page, "Check").click();
  await sees(page, "not applied: the playground takes no `--verbose`");
  assert.equal(await page.inputValue("[name=ttl]"), "90s");
});

pageTest("another storage names the rule that it drops, and can be undone", async (page) => {
  await open(page, builtIn("redis-single", null, { "resource.storage": "sql", "resource.fencing": "cas" }));
  await shows(page, "#storage option", "api");
  await page.selectOption("#storage", "api");
  await sees(page, "not applied: the rule cas.");
  await button(page, "Undo").click();
  assert.equal(await assertReportOfCommand(page), "fencepost check redis-single --storage sql --fencing cas");
  await page.selectOption("#rule", "");
  assert.ok(await page.isHidden("#dropped"));
});

pageTest("a reload keeps the time limit", async (page) => {
  await start(page, "job");
  await page.selectOption("#seconds", "600");
  await page.reload();
  await report(page);
  assert.equal(await page.inputValue("#seconds"), "600");
});

pageTest("after a first visit through a link, there is nothing to undo", async (page) => {
  await page.goto(`${url}#run=${encodeURIComponent(`fencepost check --job '${MINE}'`)}`);
  await report(page);
  assert.equal(await jobs(page), MINE);
  assert.ok(await page.isHidden("#undo"));
});

pageTest("on a phone, the verdict of each subject is on the first screen, and leads to the report", async (page) => {
  await start(page);
  for (const subject of ["model", "storage", "job"]) {
    await choose(page, subject);
    await assertOnScreen(page, button(page, "FAILED ↓"));
  }
  await button(page, "FAILED ↓").click();
  await assertOnScreen(page, page.frameLocator("iframe").locator(".closing dt", { hasText: "FAILED" }));
  await typeJobs(page, MINE);
  assert.ok(await page.isHidden("#verdict"));
}, { ...PHONE, height: 660 }); // The browser's own bars take the rest.

pageTest("every field of Redis is explained", async (page) => {
  await start(page, "storage");
  await page.waitForSelector("[name=ttl]");
  const fields = await page.locator("#fields input").all();
  assert.ok(fields.length >= 10);
  for (const field of fields) {
    await field.focus();
    assert.match(await page.textContent("#about"), /\w+ \w+/, await field.getAttribute("name"));
  }
});

flowTest("a pasted command replaces the job, and its options alone keep the settings", async (page) => {
  await start(page, "job");
  await paste(page, `$ fencepost check lease --set ttl=40s \\\n  --job '${MINE}' --accept lost-update`);
  await sees(page, `fencepost check lease --job '${MINE}' --set 'ttl=40s' --accept lost-update`);
  assert.equal(await jobs(page), MINE);
  await paste(page, `--job "${JOB}"`);
  await shows(page, "#job-editor", JOB);
  assert.equal(await page.inputValue("[name=ttl]"), "40s");
  await button(page, "Undo").click();
  assert.equal(await jobs(page), MINE);
});

pageTest("a refused paste keeps the job, and an option needs no --job", async (page) => {
  await start(page, "job");
  await typeJobs(page, MINE);
  for (const [options, reason] of [
    ["--verbose", "the playground takes no `--verbose`"],
    ["--set only-fault=crash --set only-fault=none", "`only-fault` is set twice"],
    ["--clients 3 --set client.count=2", "`client.count` is set twice"],
  ]) {
    await paste(page, `fencepost check --job '${JOB}' ${options}`);
    await sees(page, `not applied: ${reason}`);
    assert.equal(await jobs(page), MINE);
  }
  await typeJobs(page, JOB);
  assert.ok(await page.isHidden("#notice"));
  await paste(page, "--accept duplicate-effect");
  await sees(page, `fencepost check --job '${JOB}' --accept duplicate-effect`);
  assert.equal(await jobs(page), JOB);
});

pageTest("a typed command is applied by Check, unless it has an option that the page lacks", async (page) => {
  await start(page, "job");
  await typeJobs(page, `fencepost check --job '${MINE}' --deny-warnings`);
  await button(page, "Check").click();
  await sees(page, "not applied: the playground takes no `--deny-warnings`");
  await sees(page, "The input has changed");
  await typeJobs(page, `fencepost check --job '${MINE}'`);
  await button(page, "Check").click();
  assert.equal(await assertReportOfCommand(page), `fencepost check --job '${MINE}'`);
  assert.ok(await page.isHidden("#notice"));
});

pageTest("the list beside the editor is in view, and has every step that the parser names", async (page) => {
  await start(page, "job");
  const steps = run("fencepost check --job 'on request: qqqqq'").stderr.split("the steps are")[1].replace(/\s+/g, " ").match(/(?<=`)\w[^`]*(?=`)/g);
  const listed = await page.locator("#steps dt code").allTextContents();
  assert.ok(steps.length >= 16);
  assert.deepEqual(steps.filter((step) => !listed.includes(step)), []);
  await assertOnScreen(page, page.locator("#steps dt").last());
});

flowTest("another lock keeps the settings that it has, and names the others", async (page) => {
  await start(page, "job");
  await paste(page, `fencepost check lease --job '${JOB}' --set ttl=40s --clients 3`);
  await sees(page, "--clients 3");
  await page.selectOption("#lock", { label: "any lock" });
  assert.equal(await assertReportOfCommand(page), `fencepost check --job '${JOB}' --clients 3`);
  await sees(page, "not applied: ttl=40s.");
});

flowTest("menus choose the lock, the storage and the rule, and keep what is typed", async (page) => {
  await open(page, builtIn("redisson", null, { "resource.storage": "sql" }));
  await fill(page, "[name=work]", "4s");
  await page.selectOption("#storage", "api");
  assert.match(await report(page), /^FAILED +The lock works .* The data is not safe: duplicate effects/m);
  await page.selectOption("#rule", "idempotency-key");
  assert.match(await report(page), /^PASSED +The lock works .* The data is safe whatever the lock/m);
  await page.selectOption("#lock", { label: "redis-single" });
  assert.equal(await assertReportOfCommand(page), "fencepost check redis-single --storage api --set 'work=4s' --fencing idempotency-key");
  assert.ok(await page.isHidden("#dropped"));
  await page.focus("[name=ttl][placeholder='30s']");
  await sees(page, "the key's expiry (SET PX)");
});

pageTest("the fix of a file of jobs changes its text", async (page) => {
  const text = `name = "mailer"\njobs = ["${JOB}"]\n`;
  await open(page, ofText(text));
  await page.waitForSelector("[name=only-fault]");
  assert.ok(await page.isHidden("#try-faults"));
  await button(page, "Apply the fix").click();
  await sees(page, "call mail with key; mark done; unlock\"]");
  assert.equal(await assertReportOfCommand(page), "fencepost check mailer.toml");
  assert.match(await report(page), /^mailer: passed/);
  await button(page, "Undo").click();
  assert.equal((await download(page)).text, text);
});

pageTest("a reload after Share stays with the model, although its link opens as a lock with a storage", async (page) => {
  await open(page, builtIn("lease"));
  await fill(page, "[name='resource.storage']", "s3");
  await button(page, "Share").click();
  await page.waitForSelector("#notice input");
  await page.reload();
  await sees(page, "fencepost check lease --storage s3");
  assert.ok(await page.getByRole("radio", { name: "A model" }).isChecked());
});

pageTest("a page that Back revives shows the job that a later page of the tab has stored", async (page) => {
  await start(page, "job");
  // Playwright turns off the cache that revives pages, so the test plays the later page and the browser.
  await page.evaluate(([older, newer]) => {
    sessionStorage.setItem("fencepost-input", sessionStorage.getItem("fencepost-input").replace(older, newer));
    dispatchEvent(new PageTransitionEvent("pageshow", { persisted: true }));
  }, [JOB, MINE]);
  assert.equal(await jobs(page), MINE);
  assert.equal(await assertReportOfCommand(page), `fencepost check --job '${MINE}'`);
});
