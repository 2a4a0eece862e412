// Makes random edits, changes of subject and reloads. PLAYGROUND_SEED chooses other ones.
//
// After each, the report is that of the command above it, and every subject still shows what was typed into it.

import assert from "node:assert/strict";
import { isDeepStrictEqual } from "node:util";
import {
  DESKTOP, PHONE, SUBJECTS, assertReportOfCommand, button, choose, download, fill, jobs, pageTest, paste, prepend, report, start, typeJobs,
} from "./browser.mjs";
import { run } from "./support.mjs";

const STEPS = 60;
const FIRST_SEED = Number(process.env.PLAYGROUND_SEED ?? 1);

const JOBS = [
  "on schedule: lock; skip if done; call sms; mark done; unlock",
  "\non message:  lock\nread balance\nwrite balance; unlock ",
  "on request: lock; read row; fill cache; unlock\n\non request: write row; delete cache",
  "on request: lock; raed row",
];

/** The fields of each subject, with valid values. */
const FIELDS = {
  job: { "only-fault": ["crash", "none", ""], "client.count": ["2", "3", ""] },
  storage: { work: ["3s", "4s", ""], ttl: ["40s", ""] },
  model: { "lock.ttl": ["9", "11", ""], "lock.servers": ["1", "3"] },
};

/** Returns a function that picks an item of a list. */
function picker(seed) {
  let state = seed;
  return (items) => {
    state = (Math.imul(state, 1664525) + 1013904223) >>> 0;
    return items[Math.floor((state / 2 ** 32) * items.length)];
  };
}

/** The input as the user sees it. The editor of a model draws only some of its lines, so that text is downloaded. */
async function shown(page) {
  const subject = await page.inputValue("#subjects :checked");
  await page.waitForSelector(`[name='${Object.keys(FIELDS[subject])[0]}']:not([placeholder=''])`, { state: "attached" });
  const controls = await page.$$eval("#choices select, #settings input", (all) => all.flatMap((control) => {
    const isMenu = control.tagName === "SELECT";
    if (!control.value || control.id === "model" || (isMenu && !control.checkVisibility())) return [];
    return [[control.name || control.id, control.id === "lock" ? control.selectedOptions[0].text : control.value]];
  }));
  // A download ends with a variant that has the settings of the page.
  const model = async () => (await download(page)).text.split("\n# The settings of the playground.")[0];
  const text = { job: () => jobs(page), storage: () => "", model }[subject];
  return { subject, text: await text(), ...Object.fromEntries(controls) };
}

/** The options that state an input, in the spelling of the command above the report. */
function optionsOf({ subject, text, lock, ...controls }) {
  const flags = { storage: "--storage", rule: "--fencing", "resource.fencing": "--fencing", "client.count": "--clients", variant: "--variant" };
  const lines = subject === "job" ? text.trim().split(/\n+(?=on )/) : [];
  return [
    ...(lock && lock !== "any lock" ? [lock] : []),
    ...lines.map((line) => `--job '${line.replaceAll("\n", "; ").replace(/ +/g, " ")}'`),
    ...Object.entries(controls).map(([key, value]) => (flags[key] ? `${flags[key]} ${value}` : `--set '${key}=${value}'`)),
  ];
}

/** The command has all that is shown and nothing else, and the report is the command's. */
async function assertChecked(page, input) {
  const [text, options] = [await report(page), optionsOf(input)];
  if (text.startsWith("error")) {
    const titleOf = (error) => error.split("\n")[0];
    return assert.equal(titleOf(text), titleOf(run(`fencepost check ${options.join(" ")}`).stderr));
  }
  const command = await assertReportOfCommand(page);
  const words = command.replace(/^fencepost check( study-guide(\.toml)?)?/, "").match(/--\S+ ('.*?'|\S+)|\S+/g) ?? [];
  assert.deepEqual(words.toSorted(), options.toSorted());
}

/** Each action returns the input that must be shown after it. */
function actions(page, pick, inputs) {
  /** Undo must return to the input before, and Redo to the one after. */
  const replacing = (act) => async (before) => {
    await act(before);
    await report(page);
    const after = await shown(page);
    if (isDeepStrictEqual(after, before)) return after;
    await button(page, "Undo").click();
    assert.deepEqual(await shown(page), before);
    if (pick([true, false])) return before;
    await button(page, "Redo").click();
    return after;
  };
  const other = (words, current) => pick(words.filter((word) => word !== current));
  const changeSubject = async ({ subject }) => {
    const next = other(Object.keys(SUBJECTS), subject);
    await choose(page, next);
    return inputs[next];
  };
  const reload = async (before) => {
    await page.reload();
    await report(page);
    return before;
  };
  const common = {
    changeSubject,
    reload,
    async changeSubjectAndReload(before) {
      return reload(await changeSubject(before));
    },
    async shareAndReload(before) {
      const address = page.url();
      await button(page, "Share").click();
      if (!address.includes("#")) await page.waitForURL(/#/);
      return reload(before);
    },
    async fillField(before) {
      const [key, values] = pick(Object.entries(FIELDS[before.subject]));
      const after = { ...before, [key]: pick(values) };
      await fill(page, `[name='${key}']`, after[key]);
      if (!after[key]) delete after[key];
      return after;
    },
    fix: replacing(async () => (await button(page, "Apply the fix").isVisible()) && button(page, "Apply the fix").click()),
  };
  const chooseLock = (locks) => replacing(({ lock }) => page.selectOption("#lock", { label: other(locks, lock) }));
  return {
    job: {
      ...common,
      async typeJob(before) {
        const text = pick(JOBS);
        await typeJobs(page, text);
        return { ...before, text };
      },
      pasteCommand: replacing(() => paste(page, `fencepost check --job 'on message: lock; call ${pick(["pay", "ship"])}; unlock'`)),
      chooseLock: chooseLock(["any lock", "lease"]),
    },
    storage: {
      ...common,
      async chooseStorage({ rule: _rule, ...before }) {
        const storage = other(["sql", "s3", "api"], before.storage);
        await page.selectOption("#storage", storage);
        return { ...before, storage };
      },
      chooseLock: chooseLock(["redis-single", "lease"]),
    },
    model: {
      ...common,
      async typeComment(before) {
        const line = `# ${pick(["é🔒", "<b>", "mine"])}\n`;
        await prepend(page, line);
        return { ...before, text: line + before.text };
      },
      chooseVariant: replacing(({ variant }) => page.selectOption("#variant", other(["unfenced", "fenced"], variant))),
    },
  };
}

for (const [seed, viewport] of [[FIRST_SEED, DESKTOP], [FIRST_SEED + 1, PHONE]]) {
  pageTest(`at ${viewport.width} px, the actions of seed ${seed} lose no text and show no other report`, async (page) => {
    const [pick, inputs, done] = [picker(seed), {}, []];
    await start(page);
    for (const subject of Object.keys(SUBJECTS)) {
      await choose(page, subject);
      inputs[subject] = await shown(page);
    }
    const all = actions(page, pick, inputs);
    const result = async () => [await report(page), await page.textContent("#command")];
    let [input, last, compared] = [inputs.model, await result(), 0];
    try {
      for (let step = 0; step < STEPS; step++) {
        const [name, act] = pick(Object.entries(all[input.subject]));
        done.push(`${input.subject} ${name}`);
        input = await act(input);
        inputs[input.subject] = input;
        assert.deepEqual(await shown(page), input);
        if (await page.getByText("The input has changed").isVisible()) {
          assert.deepEqual(await result(), last);
          if (pick([true, false])) continue;
          await button(page, "Check").click();
        }
        await assertChecked(page, input);
        [last, compared] = [await result(), compared + 1];
      }
    } catch (cause) {
      throw new Error(`after ${done.join(", ")}`, { cause });
    }
    assert.ok(compared > STEPS / 2, `only ${compared} reports were compared`);
  }, viewport);
}
