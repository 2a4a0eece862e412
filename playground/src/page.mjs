// Turns the user's actions into changes of the session, and into checks.

/** @import { Input } from "./protocol.mjs" */
/** @import { Subject } from "./subjects.mjs" */
import { catalogue } from "./catalogue.mjs";
import { isCommand, isOptions, parseCommand } from "./command.mjs";
import { byId, messageOf, notify } from "./dom.mjs";
import { decode } from "./link.mjs";
import { nameOf } from "./menus.mjs";
import * as result from "./result.mjs";
import * as session from "./session.mjs";
import { LISTS, typedNames } from "./settings.mjs";
import { downloadJobs, downloadModel, share } from "./sharing.mjs";
import { drafts, rememberTimeLimit, storedTimeLimit } from "./storage.mjs";
import { JOBS, RULE, STORAGE, inputOf, jobsText, jobsValue, settingOf } from "./subjects.mjs";
import { createView } from "./view.mjs";

const TYPING_PAUSE_MS = 300;

/** Counts the checks that were asked for, so that one which waits for the model gives way to a later one. */
let requests = 0;

const view = createView({
  onModelEdit(text, isReplaced) {
    const isAnotherModel = isReplaced && nameOf(text) !== nameOf(session.input().text);
    change(() => (isAnotherModel ? session.replace(inputOf(text), true) : session.edit({ text })));
    void view.describe(TYPING_PAUSE_MS);
  },
  onJobEdit(text) {
    edit(withSetting(JOBS, jobsValue(text)));
    void view.describe(TYPING_PAUSE_MS);
  },
  onJobPaste(text) {
    // A refused command must not replace the job either.
    const isTaken = isCommand(text) || isOptions(text);
    if (isTaken) takeCommand(text);
    return isTaken;
  },
  onVariantGone: () => edit({ variant: null }),
});

/**
 * Every change of the session goes through here, except that of a link.
 * @param {() => void} action
 */
function change(action) {
  const before = session.input();
  action();
  if (session.input() !== before) {
    // Otherwise a reload would open the link again.
    if (location.hash) history.replaceState(null, "", location.pathname);
    notify();
  }
  if (session.isUnsaved) notify("This browser's storage is full or disabled, so your edits are not saved. Share or download them to keep them.");
  result.compareWith(session.other() ? null : session.input());
  view.showNotes();
}

/** @type {(changes: Partial<Input>) => void} */
const edit = (changes) => change(() => session.edit(changes));

/**
 * An empty value restores the model's own.
 * @param {string} key
 * @param {string} value
 * @returns {Partial<Input>}
 */
const withSetting = (key, value) => ({ set: [...new Map(session.input().set).set(key, value)].filter((setting) => setting[1].trim()) });

/** Checks the input as it is shown. */
function check() {
  requests += 1;
  takeOtherSetting();
  view.show();
  void result.check(session.input(), Number(byId("seconds").value), (fixed) => {
    byId("state").focus(); // The button is about to be hidden.
    apply(() => session.replace(fixed, fixed.text !== session.input().text));
  });
}

/**
 * Checks the input once its model has been read.
 * @param {() => Partial<Input>} complete The changes that depend on the model.
 */
async function readAndCheck(complete) {
  const own = ++requests;
  result.prepare();
  view.show();
  await view.describe();
  if (own !== requests) return;
  edit(complete());
  check();
}

/**
 * Changes the session, and checks the new input.
 * @param {() => void} action
 * @param {() => Partial<Input>} [complete] As for `readAndCheck`.
 */
function apply(action, complete) {
  const [subject, { text }] = [session.subject(), session.input()];
  change(action);
  if (subject !== session.subject() || text !== session.input().text) view.forgetModel();
  if (complete) return void readAndCheck(complete);
  check();
  void view.describe();
}

/**
 * Returns false, with a message, if the playground cannot make the command's check.
 * @param {string} command
 * @param {() => void} [clear] Removes the command from its field, once it is known to be valid.
 */
function takeCommand(command, clear) {
  try {
    const parsed = parseCommand(command, catalogue, session.input());
    notify();
    clear?.();
    apply(() => session.replace(parsed));
    return true;
  } catch (error) {
    notify(`This command was not applied: ${messageOf(error)}.`);
    return false;
  }
}

/** Moves the text of `--set` to a field of its own, if it is a setting. */
function takeOtherSetting() {
  if (isOptions(session.other())) return void takeCommand(session.other(), () => session.editOther(""));
  const [, key, value] = session.other().match(/^\s*([^=]*[^=\s])\s*=\s*(.*\S)\s*$/) ?? [];
  if (!key) return;
  change(() => {
    const changes = withSetting(key, value);
    session.editOther("");
    if (settingOf(session.input(), key)) session.replace({ ...session.input(), ...changes });
    else session.edit(changes);
  });
  view.show();
}

/** Takes what is typed but not yet part of the input. Returns false, with a message, if some of it is left. */
function takeTyped() {
  takeOtherSetting();
  if (session.other()) {
    byId("settings").toggleAttribute("open", true);
    if (!isOptions(session.other())) /** @type {HTMLInputElement} */ (byId("other")).reportValidity();
    return false;
  }
  const jobs = session.subject() === "job" ? jobsText(session.input()) : "";
  return !isCommand(jobs) || takeCommand(jobs);
}

/** @param {boolean} tryFaults */
function submit(tryFaults) {
  if (!takeTyped()) return;
  // The last edit may have removed the variant.
  void readAndCheck(() => ({ tryFaults }));
  byId("result").scrollIntoView({ block: "nearest" });
}

/** Returns whether the address has a valid link. */
async function openLink() {
  try {
    session.open(await decode(location.hash.slice(1), catalogue));
  } catch (error) {
    requests += 1;
    result.clear();
    notify(messageOf(error));
    return false;
  }
  notify();
  view.forgetModel();
  check();
  void view.describe();
  return true;
}

byId("subjects").onchange = ({ target }) => apply(() => session.choose(/** @type {Subject} */ (/** @type {HTMLInputElement} */ (target).value)));
byId("model").onchange = () => {
  const text = byId("model").value;
  const draft = drafts().find(({ input }) => input.text === text);
  if (draft) apply(() => session.replace(draft.input));
  else apply(() => session.replace(inputOf(text)), () => ({ variant: view.model().variants[0]?.name ?? null }));
};
byId("lock").onchange = () => {
  const earlier = session.input();
  const set = earlier.set.filter(([key]) => key === JOBS || key === STORAGE);
  // The new lock keeps the settings that it has too.
  apply(() => session.replace({ ...earlier, text: byId("lock").value, variant: null, set, tryFaults: false }), () => {
    const { settings, rules } = view.model();
    const shared = earlier.set.filter(([key, value]) => (key === RULE ? rules.includes(value) : settings.some((setting) => setting.key === key)));
    return { set: [...new Map([...set, ...shared, ...session.input().set])] };
  });
};
byId("variant").onchange = () => {
  const [input, variant] = [session.input(), byId("variant").value || null];
  // The settings of a model would hide those of its variant.
  apply(() => session.replace({ ...(session.subject() === "model" ? inputOf(input.text) : input), variant }));
};
byId("storage").onchange = () => {
  // Each storage has its own rules.
  const kept = session.input().set.filter(([key]) => key !== STORAGE && key !== RULE);
  apply(() => session.replace({ ...session.input(), set: [[STORAGE, byId("storage").value], ...kept], tryFaults: false }));
};
byId("rule").onchange = () => apply(() => session.edit({ ...withSetting(RULE, byId("rule").value), tryFaults: false }));
for (const [id, step] of /** @type {const} */ ([["undo", -1], ["redo", 1]])) {
  byId(id).onclick = () => {
    apply(() => session.move(step));
    if (byId(id).hidden) byId("check").focus();
  };
}
byId("add-job").onclick = view.addJob;

byId("settings").addEventListener("focusin", ({ target }) => {
  byId("about").textContent = target instanceof HTMLInputElement ? target.title : "";
});
byId("fields").oninput = ({ target }) => target instanceof HTMLInputElement && edit(withSetting(target.name, target.value));
for (const option of LISTS) byId(option).oninput = () => edit({ [option]: typedNames(option) });
byId("other").oninput = () => change(() => session.editOther(byId("other").value));
byId("other").onchange = takeOtherSetting;
// Reports suggest settings as options, which can be pasted into any field.
byId("settings").onpaste = (event) => {
  const text = event.clipboardData?.getData("text/plain") ?? "";
  if (!isOptions(text)) return;
  event.preventDefault();
  takeCommand(text);
};
byId("seconds").onchange = () => rememberTimeLimit(byId("seconds").value);

byId("edit").onclick = () => byId("source").scrollIntoView();
byId("verdict").onclick = () => byId("result").scrollIntoView();
byId("check").onclick = () => submit(false);
byId("check-edits").onclick = () => {
  byId("state").focus({ preventScroll: true });
  submit(false);
};
byId("try-faults").onclick = () => submit(true);
byId("stop").onclick = () => {
  byId("check").focus();
  result.stop();
};
addEventListener("keydown", ({ key, ctrlKey, metaKey, target }) => {
  const isInField = target instanceof HTMLInputElement && byId("settings").contains(target);
  if (key === "Enter" && (ctrlKey || metaKey || isInField)) submit(false);
});

byId("share").onclick = () => takeTyped() && share(session.input());
byId("download").onclick = async () => {
  if (!takeTyped()) return;
  if (session.subject() === "job") return downloadJobs(session.input());
  const input = session.input();
  await view.describe();
  await downloadModel(view.fileName(), input);
};
byId("discard").onclick = () => {
  if (!confirm(`Delete your edited ${view.fileName()} from this browser?`)) return;
  byId("model").focus();
  apply(session.discard);
};

addEventListener("beforeunload", (event) => session.isUnsaved && event.preventDefault());
addEventListener("storage", view.show);
// Back can revive this page after a later one in the same tab has stored other inputs.
addEventListener("pageshow", ({ persisted }) => persisted && !session.isUnsaved && apply(session.restore));
addEventListener("hashchange", () => location.hash && openLink());

for (const option of byId("seconds").querySelectorAll("option")) if (option.value === storedTimeLimit()) option.selected = true;
session.restore();
if (!location.hash) check();
// After a damaged link, the report of another input could be taken for the link's, so nothing is checked.
if (!location.hash || !(await openLink())) {
  view.show();
  void view.describe();
}
byId("bar").inert = byId("source").inert = false;
