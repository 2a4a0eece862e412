// Drives the page in Chromium, with a model as its subject.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { deflateSync } from "node:zlib";
import { encode } from "../src/link.mjs";
import {
  DESKTOP, PHONE, assertReportOfCommand, browser, choose, download, flowTest, focused, open, pageTest, prepend, replaceAll, replaceLine, report, sees, shows, start, url, violations,
} from "./browser.mjs";
import { builtIn, ofText, run, starter } from "./support.mjs";

const LONG_SEARCH = builtIn("zookeeper", "defaults", { "client.count": "6" });

pageTest("it opens on the counterexample beside its fix", async (page) => {
  await page.goto(url);
  assert.match(await report(page), /^FAILED +The lock works, but the data is not safe/m);
  const drawings = page.frameLocator("iframe").locator(".strip:visible");
  const [bug, fix] = [await drawings.nth(0).boundingBox(), await drawings.nth(1).boundingBox()];
  assert.ok(bug.x + bug.width <= fix.x && fix.y < DESKTOP.height, JSON.stringify([bug, fix]));
}, { ...DESKTOP, width: 1280 });

pageTest("a link within the report stays in the report", async (page) => {
  await page.goto(url);
  await page.frameLocator("iframe").locator("#others a", { hasText: "lost-update" }).click();
  await page.frameLocator("iframe").locator("h2:visible", { hasText: "counterexample to lost-update" }).waitFor();
  assert.equal(await page.frames()[1].evaluate("origin"), "null");
});

for (const [action, act] of Object.entries({
  "a variant": (page) => page.selectOption("#variant", "fenced"),
  "a pasted model": (page) => replaceAll(page, starter),
  "a link": (page) => open(page, builtIn("no-expiry", "unfenced")),
})) {
  pageTest(`${action} names the settings that it drops`, async (page) => {
    await start(page);
    await page.fill("[name='lock.ttl']", "7");
    await act(page);
    await sees(page, "not applied: lock.ttl=7");
    await page.click("#undo");
    await sees(page, "fencepost check --set 'lock.ttl=7' --variant unfenced");
    assert.ok(await page.isHidden("#dropped"));
  });
}

pageTest("an edited lock takes a storage as a setting, and the values that this replaces are named", async (page) => {
  await open(page, builtIn("redis-single", "as-documented"));
  await page.waitForSelector("[name=ttl][placeholder='8']");
  assert.ok(await page.isHidden("#replaced"));
  await replaceLine(page, "the key's expiry (SET PX)", "ttl = 9");
  await page.selectOption("#variant", "");
  await page.fill("[name='resource.storage']", "sql");
  await page.click("#check");
  await sees(page, "replaces values of the editor: ttl 9 → 30s");
  assert.equal(await assertReportOfCommand(page), "fencepost check redis-single.toml --storage sql");
});

pageTest("the last row of the settings is in view", async (page) => {
  await open(page, builtIn("kubernetes-lease", null, { "resource.storage": "sql" }));
  await page.waitForSelector("[name=speed]");
  const { x, y, height } = await page.locator("#seconds").boundingBox();
  assert.equal(await page.evaluate(`document.elementFromPoint(${x + 9}, ${y + height - 2}).id`), "seconds");
}, { width: 1280, height: 800 });

pageTest("without a connection, a check shows its report as text", async (page) => {
  await page.goto(url);
  await shows(page.frameLocator("iframe"), "body", "Cause");
  await page.context().route(({ protocol }) => protocol === "http:", (route) => route.abort("internetdisconnected"));
  await page.click("#fix");
  await sees(page, /^PASSED/m);
  await sees(page, "The drawn report has not loaded");
  assert.equal(await page.textContent("#errors"), "");
  await page.context().unrouteAll();
  await page.click("#check");
  await page.frameLocator("iframe").locator(".closing:visible", { hasText: "PASSED" }).waitFor();
  assert.ok(await page.isHidden("#undrawn"));
});

test("a worker's script that does not load is named, and the model is not blamed", async () => {
  const page = await browser.newPage();
  await page.route("**/worker.js", (route) => route.fulfill({ status: 404 }));
  await page.goto(url);
  await sees(page, "The checker did not load (worker.js: status 404)");
  assert.equal(await page.textContent("#errors"), "");
  await page.close();
});

pageTest("the meaning of a field is in view among many fields", async (page) => {
  await open(page, builtIn("kubernetes-lease", "as-documented"));
  await page.focus("[name=speed]");
  await shows(page, "#about", "fastest clock");
  const { x, y } = await page.locator("#about").boundingBox();
  assert.equal(await page.evaluate(`document.elementFromPoint(${x + 5}, ${y + 5}).id`), "about");
});

pageTest("it fits a phone", async (page) => {
  await page.goto(url);
  await shows(page.frameLocator("iframe"), "body", "Cause");
  assert.equal(await page.evaluate("document.documentElement.scrollWidth"), 390);
  assert.equal(await page.evaluate("scrollY"), 0);
  const small = await page.$$eval("button, select, #subjects label, #settings input, a", (all) =>
    all.filter((control) => control.checkVisibility() && control.offsetHeight < 40).map((control) => control.outerHTML));
  assert.deepEqual(small, []);
}, PHONE);

pageTest("on a phone, Check stays beside the editor and leads to the result", async (page) => {
  /** @type {(selector: string) => Promise<void>} */
  const assertOnScreen = async (selector) => {
    const { y, height } = await page.locator(selector).boundingBox();
    assert.ok(y > -1 && y + height <= PHONE.height, `${selector} is at ${y}`);
  };
  await page.goto(url);
  await report(page);
  await page.fill("[name='resource.fencing']", "reads");
  await page.evaluate("scrollTo(0, document.body.scrollHeight)");
  await assertOnScreen("#check-edits");
  await page.click("#check-edits");
  assert.match(await report(page), /^PASSED/m);
  await assertOnScreen("#state");
}, PHONE);

for (const viewport of [DESKTOP, PHONE]) {
  pageTest(`at ${viewport.width} px, the editor opens on code and cuts off no line`, async (page) => {
    await open(page, builtIn("kubernetes-lease", "as-documented"));
    await report(page);
    await page.locator("#editor").scrollIntoViewIfNeeded();
    await page.waitForFunction(() => {
      const { x, y } = document.querySelector("#editor").getBoundingClientRect();
      return document.elementFromPoint(x + 100, y + 12).closest(".cm-line")?.textContent.startsWith("format");
    });
    assert.equal(await page.$eval("#editor .cm-scroller", (scroller) => scroller.scrollWidth - scroller.clientWidth), 0);
  }, viewport);
}

flowTest("axe-core finds nothing in the report, or in the page of any subject", async (page) => {
  await page.goto(url);
  await shows(page.frameLocator("iframe"), "body", "Cause");
  for (const frame of page.frames()) assert.deepEqual(await violations(frame), []);
  for (const subject of ["job", "storage"]) {
    await choose(page, subject);
    assert.deepEqual(await violations(page), []);
  }
});

pageTest("the menu begins with a starter, whose edits can be discarded", async (page) => {
  await start(page);
  await page.selectOption("#model", { index: 0 });
  await shows(page, "#state", "download the model and run: fencepost check my-lock.toml --variant fenced");
  assert.match(await report(page), /^PASSED/m);
  await prepend(page, "# mine\n");
  page.on("dialog", (dialog) => dialog.accept());
  await page.click("#discard");
  assert.equal(await focused(page), "model");
  assert.deepEqual(await page.selectOption("#model", { index: 0 }), [starter]);
});

pageTest("an applied fix keeps the focus, and lasts until another model is pasted", async (page) => {
  await page.goto(url);
  await report(page);
  await page.press("#fix", "Enter");
  assert.match(await report(page), /^PASSED/m);
  assert.equal(await focused(page), "state");

  await replaceAll(page, `# mine\n${builtIn("study-guide").text}\n`);
  await page.click("#check");
  await shows(page, "#command", /study-guide.toml --fencing reads/);

  await replaceAll(page, starter);
  await page.click("#check");
  assert.match(await report(page), /^AS EXPECTED/m);
  assert.equal(await page.textContent("#command"), "fencepost check my-lock.toml");
});

pageTest("after the first fix, nothing looks like a failure, and the download has the fix", async (page) => {
  await start(page);
  await page.click("#fix");
  assert.equal(await assertReportOfCommand(page), "fencepost check --fencing reads");
  const drawn = page.frameLocator("iframe").locator("body", { hasText: "PASSED" });
  assert.doesNotMatch(await drawn.innerText(), /counterexample to|unfenced/);
  assert.equal(await page.inputValue("#variant"), "");
  await drawn.locator(".verdicts a").first().click();
  await drawn.locator("h2:visible", { hasText: "counterexample to belief-overlap" }).waitFor();

  await download(page);
  const { status, stdout } = run(await page.textContent("#notice code"));
  assert.equal(status, 0);
  assert.match(stdout, /^PASSED +The lock works, and the data is safe/m);
});

pageTest("the command of a check is hidden once the model is edited", async (page) => {
  await start(page);
  assert.ok(await page.isVisible("#command"));
  await prepend(page, "# mine\n");
  assert.ok(await page.isHidden("#command"));
  await page.click("#check");
  await sees(page, "fencepost check study-guide.toml");
});

pageTest("an error is shown at its line, and its correction passes", async (page) => {
  await start(page);
  const line = builtIn("study-guide").text.split("\n").indexOf('fencing = "off"') + 1;
  await replaceLine(page, 'fencing = "off"', 'fencing = "raeds"');
  await shows(page, "#errors", new RegExp(`Line ${line}: .*reads`, "s"));
  await shows(page, ".cm-lintRange-error", "raeds");
  assert.ok(await page.isVisible("#outdated"));
  await page.click("#check");
  assert.match(await report(page), new RegExp(`^error.*study-guide.toml:${line}:`, "s"));

  await replaceLine(page, "raeds", 'fencing = "reads"');
  await page.keyboard.press("Control+Enter");
  assert.match(await report(page), /^PASSED/m);
  await page.waitForSelector("#errors button", { state: "detached" });
  const { name, text } = await download(page);
  assert.equal(name, "study-guide.toml");
  assert.equal(text.split("\n")[line - 1], 'fencing = "reads"');
});

pageTest("a pasted model is checked without the variant of the previous one", async (page) => {
  await page.goto(url);
  await shows(page, "#variant", "fenced-reads");
  await replaceAll(page, builtIn("study-guide").text.split("[[variant]]")[0].replace('"study-guide"', '"mine"'));
  await page.click("#check");
  assert.match(await report(page), /^mine: FAILED/);
  await page.reload();
  await shows(page, "#model option:checked", /^mine,/);
});

pageTest("menus and fields choose the configuration", async (page) => {
  await start(page);
  await page.selectOption("#model", { label: "redis-single" });
  await shows(page, "#command", "redis-single --variant as-documented");
  await page.selectOption("#variant", "no-pauses");
  await page.fill("[name=ttl]", "9");
  await page.click("#try-faults");
  assert.match(await report(page), /^PASSED/m);
  assert.equal(await page.textContent("#command"), "fencepost check redis-single --set 'ttl=9' --variant no-pauses --try-faults");
  assert.ok((await page.frameLocator("iframe").getByText("breaks").first().boundingBox()).y < DESKTOP.height);
  await page.fill("#other", "adversary.pauses=any");
  assert.ok(await page.isVisible("#outdated"));
  await page.keyboard.press("Enter");
  assert.match(await report(page), /^FAILED/m);
  await page.click("#fix");
  assert.match(await report(page), /^PASSED/m);
  await page.frameLocator("iframe").locator(".closing:visible", { hasText: "PASSED" }).waitFor();
  await shows(page, "#changed", /adversary.pauses=any.*sql-fence=true/);
  await shows(page, ".tok-keyword", "state");
});

pageTest("a long search shows progress, allows edits and can be stopped", async (page) => {
  await open(page, LONG_SEARCH);
  await shows(page, "#progress", /States: [1-9]/);
  await prepend(page, "# mine\n");
  await page.click("#stop");
  assert.equal(await focused(page), "check");
  assert.equal(await report(page), "");
  await shows(page, "#state", /stopped.*unknown.*fencepost check zookeeper --clients 6 --variant defaults/);
  await Promise.all(page.workers().map((it) => new Promise((resolve) => it.on("close", resolve))));
  await page.reload();
  await shows(page, ".cm-line", "# mine");
  await shows(page, "#changed", "client.count=6");
});

pageTest("the time limit gives unknown, and the command", async (page) => {
  await open(page, LONG_SEARCH);
  await page.selectOption("#seconds", "5");
  await page.click("#check");
  await report(page);
  assert.match(await page.textContent("#state"), /limit.*unknown.*fencepost check zookeeper/);
});

pageTest("a crash of the worker gives unknown, and loses no edit", async (page) => {
  await page.route("**/worker.js", async (route) => {
    const crash = `;{ const run = onmessage; onmessage = (event) => {
      if (event.data[2]?.tryFaults) fencepostHost.progress = () => { throw new WebAssembly.RuntimeError("unreachable"); };
      run(event);
    }; }`;
    await route.fulfill({ contentType: "text/javascript", body: (await (await route.fetch()).text()) + crash });
  });
  await start(page);
  await prepend(page, "# mine\n");
  await page.click("#try-faults");
  await shows(page, "#state", /crashed.*unknown.*download the model.*fencepost check study-guide.toml/);
  await page.click("#check");
  assert.match(await report(page), /^FAILED/m);
  await shows(page, ".cm-line", "# mine");
});

pageTest("an edit survives a link, the edit of another model and a new tab", async (page) => {
  await start(page);
  await prepend(page, "# first\n");
  await open(page, builtIn("no-expiry", "unfenced"));
  await shows(page, "#command", "no-expiry");
  await prepend(page, "# second\n");
  const tab = await page.context().newPage();
  await start(tab);
  for (const [index, text] of ["# second", "# first"].entries()) {
    await tab.selectOption("#model", { index });
    await shows(tab, ".cm-line", text);
  }
});

pageTest("an edit that cannot be saved gets a warning", async (page) => {
  await page.addInitScript("Storage.prototype.setItem = () => { throw new Error('full'); }");
  await start(page);
  await prepend(page, "# mine\n");
  await shows(page, "#notice", "not saved");
});

pageTest("a shared link opens in another browser", async (page) => {
  await start(page);
  await prepend(page, "# é🔒\n");
  await page.fill("#other", "resource.fencing=reads");
  await page.click("#share");
  const other = await browser.newPage();
  await other.goto(await page.inputValue("#notice input"));
  assert.match(await report(other), /^PASSED/m);
  await shows(other, ".cm-line", "# é🔒");
  await other.close();
});

pageTest("a link of format 1 opens with all its settings", async (page) => {
  await page.goto(`${url}#${readFileSync("tests/format-1.link", "utf8")}`);
  assert.match(await report(page), /^PASSED/m);
  assert.equal(await page.textContent("#command"), "fencepost check from-a-link.toml --fencing reads --variant paused --accept stuck-lock --try-faults");
});

pageTest("text from a link stays text", async (page) => {
  const markup = "</script><img id=injected>";
  const text = builtIn("study-guide").text.replaceAll('summary = "', `summary = "${markup}`);
  await open(page, ofText(text, "unfenced"));
  await shows(page.frameLocator("iframe"), "body", markup);
  assert.equal(await page.frameLocator("iframe").locator("#injected").count(), 0);
  await open(page, ofText(markup, markup, { [markup]: markup }));
  for (const place of ["#text", "#variant", "#fields"]) await shows(page, place, markup);
  assert.equal(await page.locator("#injected").count(), 0);
});

pageTest("a bad link gets a message and no verdict", async (page) => {
  const good = await encode(builtIn("study-guide"));
  const packed = (data) => `1.${deflateSync(JSON.stringify(data)).toString("base64url")}`;
  for (const [fragment, message] of [
    [good.slice(0, -4), "damaged"],
    [packed(ofText(" ".repeat(1 << 20))), "too large"],
    [`${good.slice(0, 200)}AAAA${good.slice(204)}`, "damaged"],
    [`1.${"A".repeat(40_000)}`, "too large"],
    [packed({ ...ofText(""), set: [1] }), "damaged"],
    [`2${good.slice(1)}`, "newer release"],
    ["%", "damaged"],
    ["run=fencepost%20check%20--job%20'on%20request", "damaged"],
  ]) {
    await page.goto(`${url}#${fragment}`);
    await shows(page, "#notice", message);
    assert.equal(await report(page), "");
  }
});
