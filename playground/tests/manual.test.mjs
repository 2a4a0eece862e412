// Drives the manual, and the links between it and the playground.

import assert from "node:assert/strict";
import { test } from "node:test";
import { DESKTOP, PHONE, assertReportOfCommand, browser, button, jobs, report, start, typeJobs, url, violations } from "./browser.mjs";

function manualTest(name, body, options = {}) {
  test(name, async () => {
    const page = await browser.newPage(options);
    page.setDefaultTimeout(120_000);
    try {
      await body(page);
    } finally {
      await page.close();
    }
  });
}

async function search(page, word) {
  await page.goto(`${url}../index.html?search=${word}`);
  await page.waitForSelector("#mdbook-searchresults a");
  return page.$$eval("#mdbook-searchresults a", (links) => links.map((link) => link.pathname));
}

manualTest("the search finds the manual for users", async (page) => {
  assert.deepEqual((await search(page, "fencing")).filter((path) => /^\/(repository|internals)\//.test(path)), []);
  assert.ok((await search(page, "cron")).includes("/jobs/scheduled-job.html"));
});

manualTest("Getting started runs its model", async (page) => {
  await page.goto(`${url}../start/start.html`);
  await page.click("pre:has-text('[adversary]') + p a:has-text('Run')");
  assert.match(await report(page), /^lock: passed/);
});

manualTest("links have enough contrast in the dark theme", async (page) => {
  await page.goto(`${url}../start/playground.html`);
  assert.deepEqual(await violations(page, { runOnly: ["color-contrast"] }), []);
}, { colorScheme: "dark" });

for (const viewport of [DESKTOP, PHONE]) {
  manualTest(`at ${viewport.width} px, a job of the manual is shown whole and runs, and its report leads back`, async (page) => {
    await start(page, "job");
    await typeJobs(page, "on request: call mine");
    await page.goto(`${url}../jobs/cache.html`);
    const command = page.locator("pre code", { hasText: "$ fencepost check --job" }).nth(1);
    assert.equal(await command.evaluate((code) => code.scrollWidth - code.clientWidth), 0);
    const written = await command.textContent();
    await page.getByRole("link", { name: "Run" }).filter({ hasText: "▶" }).nth(1).click();
    assert.equal(`$ ${await assertReportOfCommand(page)}\n`, written);

    await page.frameLocator("iframe").getByRole("link", { name: "docs/jobs/cache.md" }).first().click();
    await page.getByRole("heading", { name: "A cache" }).waitFor();
    await page.goBack();
    await button(page, "Undo").click();
    assert.equal(await jobs(page), "on request: call mine");
  }, { viewport });
}
