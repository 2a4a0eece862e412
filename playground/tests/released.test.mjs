// Opens what released playgrounds have written. Never edit a file of `released/`.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { assertReportOfCommand, download, jobs, pageTest, report, start, url } from "./browser.mjs";

/** Each entry has the command that the release showed for it. */
const { links, drafts, session } = JSON.parse(readFileSync("tests/released/65483b8d.json", "utf8"));

/** A model that the catalogue has changed since then is checked as a file. */
const assertCommand = async (page, command) => assert.equal((await assertReportOfCommand(page)).replace(".toml", ""), command.replace(".toml", ""));

for (const { fragment, command } of links) {
  pageTest(`a released link opens: ${command}`, async (page) => {
    await page.goto(`${url}#${fragment}`);
    await assertCommand(page, command);
  });
}

pageTest("released drafts open with their text and their settings", async (page) => {
  await start(page);
  await page.evaluate((stored) => localStorage.setItem("fencepost-drafts", stored), drafts.stored);
  await page.reload();
  assert.equal(drafts.commands.length, 3);
  for (const [index, { input }] of JSON.parse(drafts.stored).entries()) {
    await report(page);
    await page.selectOption("#model", { value: input.text });
    await assertCommand(page, drafts.commands[index]);
    assert.ok((await download(page)).text.startsWith(input.text.trimEnd()));
  }
});

pageTest("a tab of a release keeps its job across a reload", async (page) => {
  await start(page);
  await page.evaluate((stored) => sessionStorage.setItem("fencepost-input", stored), session.stored);
  await page.reload();
  await assertCommand(page, session.command);
  assert.equal(await jobs(page), session.typed);
});
