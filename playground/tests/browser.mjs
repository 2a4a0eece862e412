// Starts Chromium and the site for a file of tests, and acts as a user does. SCREENSHOTS names a directory for pictures.

/** @import { Page } from "playwright-core" */
import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { after, test } from "node:test";
import axe from "axe-core";
import { serve } from "../site.mjs";
import { encode } from "../src/link.mjs";
import { directory, launch, run, withoutTimes } from "./support.mjs";

// If the report has a process of its own, it can get a click that follows a scroll at once, although it has moved away.
const [launched, server] = await Promise.all([launch("--disable-site-isolation-trials"), serve()]);
export const [browser, url] = [launched, server.url];
after(() => Promise.all([browser.close(), server.close()]));

export const [DESKTOP, PHONE] = [{ width: 1366, height: 768 }, { width: 390, height: 844 }];

/** A test in a new profile. It also fails on an error of a script, and on any request but one for the playground's files. */
export function pageTest(name, body, viewport = DESKTOP) {
  test(name, async () => {
    const context = await browser.newContext({ viewport });
    context.setDefaultTimeout(120_000);
    const problems = [];
    context.on("weberror", (it) => problems.push(it.error().stack));
    context.on("request", (it) => (it.method() === "GET" && /^([\w.]*$|blob:)/.test(it.url().replace(url, ""))) || problems.push(it.url()));
    const page = await context.newPage();
    try {
      await body(page);
      assert.deepEqual(problems, []);
    } finally {
      if (process.env.SCREENSHOTS) await page.screenshot({ path: `${process.env.SCREENSHOTS}/${name.replace(/\W+/g, "-")}.png` });
      await context.close();
    }
  });
}

export const shows = (page, selector, hasText) => page.locator(selector, { hasText }).first().waitFor({ state: "attached" });
export const open = async (page, input) => page.goto(`${url}#${await encode(input)}`);

/** @type {(page: Page) => Promise<string>} */
export const focused = (page) => page.evaluate("document.activeElement.id");

/** Waits for the end of the check, and returns its text report. */
export async function report(page) {
  await page.waitForSelector("#result[aria-busy=false]");
  return page.textContent("#text");
}

export async function prepend(page, text) {
  await page.click("#editor .cm-content");
  await page.keyboard.press("Control+Home");
  await page.keyboard.insertText(text);
}

/** @type {(page: Page, text: string) => Promise<void>} */
export async function replaceAll(page, text) {
  await page.click("#editor .cm-content");
  await page.keyboard.press("Control+A");
  await page.keyboard.insertText(text);
}

export async function replaceLine(page, hasText, text) {
  await page.locator("#editor .cm-line", { hasText }).first().click();
  await page.keyboard.press("End");
  await page.keyboard.press("Shift+Home");
  await page.keyboard.insertText(text);
}

/** @type {(page: Page, text: string | RegExp) => Promise<void>} */
export const sees = (page, text) => page.getByText(text).filter({ visible: true }).first().waitFor();

/** Runs a test at both widths. */
export function flowTest(name, body) {
  for (const viewport of [DESKTOP, PHONE]) pageTest(`at ${viewport.width} px, ${name}`, body, viewport);
}

export const SUBJECTS = { job: "A job", storage: "A lock with a storage", model: "A model" };

/** Opens the page, and waits for its first report. */
export async function start(page, subject = "model") {
  await page.goto(url);
  await report(page);
  await choose(page, subject);
}

/** @type {(page: Page, subject: keyof SUBJECTS) => Promise<void>} */
export async function choose(page, subject) {
  await page.getByRole("radio", { name: SUBJECTS[subject], exact: true }).check();
  await report(page);
}

export const button = (page, name) => page.getByRole("button", { name, exact: true });

/** @type {(page: Page) => Promise<string>} */
export const jobs = (page) =>
  page.$$eval("#job-editor .cm-line", (lines) => lines.map((line) => (line.querySelector(".cm-placeholder") ? "" : line.textContent)).join("\n"));

export async function typeJobs(page, text) {
  await page.getByRole("textbox", { name: "Jobs" }).click();
  await page.keyboard.press("Control+A");
  await page.keyboard.press("Delete");
  await page.keyboard.insertText(text);
}

/** Pastes into a field or the job's editor, through the clipboard. */
export async function paste(page, text, field = page.getByRole("textbox", { name: "Jobs" })) {
  await page.context().grantPermissions(["clipboard-write"]);
  await field.click();
  await page.evaluate((copied) => navigator.clipboard.writeText(copied), text);
  await page.keyboard.press("Control+V");
}

/** Types into a field, which a phone may have folded away. */
export async function fill(page, selector, text) {
  if (!(await page.$("#settings[open]"))) await page.click("#settings summary");
  await page.fill(selector, text);
}

/** Presses Download, and saves the file where commands run. */
export async function download(page) {
  const [file] = await Promise.all([page.waitForEvent("download"), button(page, "Download").click()]);
  const [name, text] = [file.suggestedFilename(), readFileSync(await file.path(), "utf8")];
  writeFileSync(`${directory}/${name}`, text);
  return { name, text };
}

/** Runs the command above the report, and returns it. For a page, a check also decides the properties that a terminal leaves out. */
export async function assertReportOfCommand(page) {
  const text = await report(page);
  const command = await page.textContent("#command");
  assert.match(command, /^fencepost check /, text);
  if (/^fencepost check \S+\.toml\b/.test(command)) await download(page);
  assert.equal(withoutTimes(text), withoutTimes(run(`${command} --timeout 60 --format human --format html --out report.html`).stdout), command);
  return command;
}

/** What axe-core finds in a page or a frame. */
export async function violations(frame, options = {}) {
  await frame.evaluate(axe.source);
  const found = await frame.evaluate(`axe.run(${JSON.stringify({ iframes: false, ...options })})`);
  return found.violations.flatMap(({ id, nodes }) => nodes.map(({ target }) => `${id}: ${target}`));
}
