// Holds the current input, and connects the editor, the controls, the storage and the result.

/** @import { Input, Model } from "./protocol.mjs" */
import { call } from "./checker.mjs";
import { JOBS, RULE, STORAGE, nameOf, showJobs, showModels, showReplaced, showSettings, showStorages, showVariants, typedJobs } from "./controls.mjs";
import { byId, element, messageOf } from "./dom.mjs";
import * as dropped from "./dropped.mjs";
import { createEditor } from "./editor.mjs";
import { decode, encode } from "./link.mjs";
import * as result from "./result.mjs";
import { drafts, remember, replaceDraft, restored } from "./storage.mjs";

const TYPING_PAUSE_MS = 300;

/** @param {(Node | string)[]} content */
const notify = (...content) => byId("notice").replaceChildren(...content);

const catalogue = await call("catalogue", []).catch((error) => {
  notify(`The checker did not load (${messageOf(error)}). Reload the page in a current browser.`);
  byId("running").hidden = true;
  throw error;
});
const { models, starter, idealLock, keywords } = catalogue;

/** @type {Input} */
const FIRST = { text: models[0].text, variant: "unfenced", set: [], property: [], accept: [], tryFaults: false };
/** @type {Model} */
const NO_MODEL = { variants: [], settings: [], storages: [], takesJobs: false, rules: [] };

let input = FIRST;
/** Of the last text without errors. */
let model = NO_MODEL;
/** Likewise, without the variant and the storage. */
let written = NO_MODEL;
let fileName = "model.toml";
let isUnsaved = false;
let describing = new AbortController();

const editor = createEditor(keywords, (text, isReplaced) => {
  const isAnotherModel = isReplaced && nameOf(text) !== nameOf(input.text);
  change(isAnotherModel ? { ...FIRST, text, variant: null } : { text });
  void describe(TYPING_PAUSE_MS);
});

const isBuiltIn = (text = input.text) => text === starter || text === idealLock || models.some((it) => it.text === text);

function showControls() {
  showModels(catalogue, drafts(), input.text);
  showVariants(model, input, isBuiltIn());
  showStorages(model, input);
  showJobs(input);
  showSettings(model, input);
  showReplaced(written, model, input);
}

/**
 * Changes the input, and saves it at once.
 * @param {Partial<Input>} changes
 */
function change(changes) {
  const before = input;
  input = { ...input, ...changes };
  dropped.compare(before, input);
  const isEdited = input.text !== before.text;
  // Otherwise a reload would open the link again.
  if (location.hash && JSON.stringify(input) !== JSON.stringify(before)) forgetLink();
  try {
    remember(input);
    if (isEdited || isUnsaved || drafts().some((it) => it.input.text === input.text)) {
      replaceDraft(before.text, isBuiltIn() ? null : { input, time: Date.now() });
    }
    isUnsaved = false;
  } catch {
    isUnsaved ||= isEdited;
    if (isUnsaved) notify("This browser's storage is full or disabled, so your edits are not saved. Download the model to keep them.");
  }
  result.compareWith(input);
}

function forgetLink() {
  history.replaceState(null, "", location.pathname);
  notify();
}

/** Updates the errors and the controls. Returns false if a later call has taken over. */
async function describe(delay = 0) {
  describing.abort();
  const { signal } = (describing = new AbortController());
  await new Promise((resolve) => setTimeout(resolve, delay));
  try {
    signal.throwIfAborted();
    const plain = await call("describe", [{ ...input, variant: null, set: [] }], signal);
    // A lock runs a job with the same values as it has with a storage.
    const storage = new Map(input.set).has(JOBS) && plain.model?.storages[0];
    const description = await call("describe", [storage ? { ...input, set: [[STORAGE, storage]] } : input], signal);
    const hasVariant = () => model.variants.some((it) => it.name === input.variant);
    const hadVariant = hasVariant();
    [fileName, model, written] = [description.fileName, description.model ?? model, plain.model ?? written];
    if (hadVariant && !hasVariant()) change({ variant: null });
    editor.showErrors(description.errors);
  } catch (error) {
    if (signal.aborted) return false;
    editor.showErrors([]);
    notify(`The checker crashed while it read the model (${messageOf(error)}).`);
  }
  showControls();
  return true;
}

/** @param {Partial<Input>} changes */
function check(changes = {}) {
  change(changes);
  showControls();
  void result.check(input, Number(byId("seconds").value), (fixed) => {
    byId("state").focus(); // The button is about to be hidden.
    check(fixed);
    void describe();
  });
}

/**
 * @param {Input} opened
 * @param {"check" | "check the first variant" | "wait"} next
 */
async function open(opened, next) {
  if (isUnsaved && !confirm("Your edits are not saved. Replace them?")) return showControls();
  const [storage, jobs] = [byId("storage").value, typedJobs()];
  dropped.compare(input, opened);
  [input, model, isUnsaved] = [{ ...opened, text: editor.open(opened.text, isBuiltIn(opened.text)) }, NO_MODEL, false];
  byId("about").textContent = "";
  if (next === "check") check();
  else change({});
  if (!(await describe()) || next !== "check the first variant") return;
  if (!jobs || !model.takesJobs) return chooseStorage(model.storages.includes(storage) ? storage : "");
  check({ set: [...new Map(input.set).set(JOBS, jobs)] });
  void describe();
}

/**
 * Checks the client as it ships, or without a storage the first variant.
 * @param {string} storage
 */
function chooseStorage(storage) {
  if (!storage) return chooseVariant(model.variants[0]?.name ?? null);
  const kept = input.set.filter(([key]) => ![STORAGE, RULE, JOBS].includes(key));
  check({ variant: null, set: [[STORAGE, storage], ...kept], tryFaults: false });
  void describe();
}

/**
 * Clears the settings, which would hide those of the variant.
 * @param {string | null} variant
 */
function chooseVariant(variant) {
  check({ ...FIRST, text: input.text, variant });
  void describe();
}

/** Returns whether the address has a valid link. */
async function openLink() {
  try {
    const linked = await decode(location.hash.slice(1));
    notify();
    void open(linked, "check");
    return true;
  } catch (error) {
    result.clear();
    notify(messageOf(error));
    return false;
  }
}

/**
 * An empty value restores the model's own.
 * @param {string} key
 * @param {string} value
 */
function set(key, value) {
  change({ set: [...new Map(input.set).set(key, value)].filter((it) => it[1].trim()) });
  dropped.dismiss([key]);
  showReplaced(written, model, input);
}

/** Moves the text of `--set` to a field of its own. Returns false, with a message, if it is no setting. */
function takeOtherSetting() {
  const [, key, value] = byId("other").value.match(/^([^=]+)=(.*\S.*)$/) ?? [];
  if (key) {
    byId("other").value = "";
    set(key.trim(), value.trim());
    showControls();
  }
  return /** @type {HTMLInputElement} */ (byId("other")).reportValidity();
}

/** @param {boolean} tryFaults */
async function submit(tryFaults) {
  if (!takeOtherSetting()) return;
  result.prepare();
  byId("result").scrollIntoView({ block: "nearest" });
  await describe(); // The last edit may have removed the variant.
  if (typedJobs() && !model.takesJobs) await open({ ...FIRST, text: idealLock, variant: null, set: [[JOBS, typedJobs()]] }, "check");
  else check({ tryFaults });
}

byId("model").onchange = () => {
  const text = byId("model").value;
  const draft = drafts().find((it) => it.input.text === text);
  forgetLink();
  void (draft ? open(draft.input, "check") : open({ ...FIRST, text, variant: null }, "check the first variant"));
};
byId("variant").onchange = () => chooseVariant(byId("variant").value || null);
byId("storage").onchange = () => chooseStorage(byId("storage").value);
byId("rule").onchange = () => {
  set(RULE, byId("rule").value);
  check({ tryFaults: false });
};
byId("jobs").oninput = () => {
  // A job takes the place of the storage, and a lock runs it as it ships.
  if (!new Map(input.set).has(JOBS)) change({ variant: null, set: input.set.filter(([key]) => key !== STORAGE && key !== RULE) });
  set(JOBS, typedJobs());
  showControls();
  void describe(TYPING_PAUSE_MS);
};
byId("jobs").onkeydown = (event) => {
  if (event.key !== "Enter" || event.shiftKey || event.ctrlKey || event.metaKey) return;
  event.preventDefault();
  void submit(false);
};
byId("settings").addEventListener("focusin", ({ target }) => {
  byId("about").textContent = target instanceof HTMLInputElement ? target.title : "";
});
byId("fields").oninput = ({ target }) => target instanceof HTMLInputElement && set(target.name, target.value);
for (const option of ["property", "accept"]) {
  byId(option).oninput = () => {
    change({ [option]: byId(option).value.match(/[^\s,]+/g) ?? [] });
    dropped.dismiss([`--${option}`]);
  };
}
byId("apply-dropped").onclick = () => {
  byId("state").focus(); // The button is about to be hidden.
  check(dropped.addedTo(input));
  dropped.dismiss();
  void describe();
};
byId("dismiss-dropped").onclick = () => {
  byId("check").focus();
  dropped.dismiss();
};
byId("other").oninput = () => result.compareWith(byId("other").value ? null : input);
byId("other").onchange = takeOtherSetting;
byId("edit").onclick = () => byId("source").scrollIntoView();
byId("check").onclick = () => submit(false);
byId("check-edits").onclick = () => {
  byId("state").focus({ preventScroll: true });
  void submit(false);
};
byId("try-faults").onclick = () => submit(true);
byId("stop").onclick = () => {
  byId("check").focus();
  result.stop();
};
addEventListener("keydown", ({ key, ctrlKey, metaKey, target }) => {
  const isInField = target instanceof HTMLInputElement && byId("settings").contains(target);
  if (key === "Enter" && (ctrlKey || metaKey || isInField)) void submit(false);
});

byId("share").onclick = async () => {
  if (!takeOtherSetting()) return;
  try {
    history.replaceState(null, "", `#${await encode(input)}`);
  } catch (error) {
    return notify(messageOf(error));
  }
  const field = element("input", { value: location.href, readOnly: true, ariaLabel: "Link" });
  const isCopied = await navigator.clipboard?.writeText(field.value).then(() => true, () => false);
  notify(`${isCopied ? "Copied a" : "Copy this"} link with the model and its settings:`, field);
  field.select();
};
byId("download").onclick = async () => {
  await describe();
  element("a", { download: fileName, href: URL.createObjectURL(new Blob([input.text], { type: "application/toml" })) }).click();
};
byId("discard").onclick = () => {
  if (!confirm(`Delete your edited ${fileName} from this browser?`)) return;
  replaceDraft(input.text, null);
  byId("model").focus();
  forgetLink();
  void open(FIRST, "check");
};

addEventListener("beforeunload", (event) => isUnsaved && event.preventDefault());
addEventListener("storage", showControls);
addEventListener("hashchange", () => location.hash && openLink());
byId("bar").inert = false;

// After a damaged link, the report of another model could be taken for the link's.
if (!location.hash || !(await openLink())) void open(restored() ?? FIRST, location.hash ? "wait" : "check");
