// Fills the fields of the settings, and names the values that a check does not use.

/** @import { Input, Model, Setting } from "./protocol.mjs" */
/** @import { Subject } from "./subjects.mjs" */
import { byId, element } from "./dom.mjs";
import { JOBS, OWN_KEYS, RULE, STORAGE, settingOf } from "./subjects.mjs";

/** The options whose fields hold a list of names. */
export const LISTS = /** @type {const} */ (["property", "accept"]);

/** @type {(option: string) => string[]} */
export const typedNames = (option) => byId(option).value.match(/[^\s,]+/g) ?? [];

const fields = () => [...byId("fields").querySelectorAll("input")];

/** @type {(name: string, index: number) => HTMLElement} */
function labelledField(name, index) {
  const input = element("input", { name, autocapitalize: "off", spellcheck: false });
  input.setAttribute("list", `choices-${index}`);
  const words = name.split(/(?=\.)/).flatMap((word) => [word, element("wbr", {})]);
  return element("label", {}, element("span", {}, ...words), input, element("datalist", { id: `choices-${index}` }));
}

/**
 * An empty field shows the model's own value. Every setting of the input has a field, even one that the model lacks.
 * @param {Subject} subject
 * @param {Model} model
 * @param {Input} input
 */
export function showSettings(subject, { settings, storages }, input) {
  /** @type {Setting[]} */
  const storage = storages.length ? [{ key: STORAGE, value: "its own", about: "What the lock protects, as for --storage", choices: storages }] : [];
  const own = new Map([...settings, ...storage].map((setting) => [setting.key, setting]));
  const changed = new Map(input.set.filter(([key]) => !OWN_KEYS[subject].includes(key)));
  const keys = [...new Set([...own.keys(), ...changed.keys()])].filter((key) => !OWN_KEYS[subject].includes(key));
  if (JSON.stringify(keys) !== JSON.stringify(fields().map(({ name }) => name))) {
    const focused = fields().find((field) => field === document.activeElement);
    byId("fields").replaceChildren(...keys.map(labelledField));
    fields().find(({ name }) => name === focused?.name)?.focus();
  }
  for (const field of fields()) {
    const { value = "", about = "", choices = [] } = own.get(field.name) ?? {};
    [field.placeholder, field.title] = [value, about];
    field.list?.replaceChildren(...choices.map((word) => new Option(word)));
    field.value = changed.get(field.name) ?? "";
  }
  for (const option of LISTS) {
    // Rewriting the same names would remove a comma that has just been typed.
    if (String(typedNames(option)) !== String(input[option])) byId(option).value = input[option].join(", ");
  }
  byId("changed").textContent = [...changed].map((setting) => setting.join("=")).join(", ");
}

/**
 * Names the values in the editor that the check does not use, because the variant or a field replaces them.
 * @param {Model} written The model without a variant and settings.
 * @param {Model} model
 * @param {Input} input
 */
export function showReplaced(written, model, { set }) {
  const checked = new Map([...model.settings.map(({ key, value }) => /** @type {const} */ ([key, value])), ...set]);
  const replaced = written.settings.filter(({ key, value }) => checked.has(key) && checked.get(key) !== value);
  const list = replaced.map(({ key, value }) => `${key} ${value} → ${checked.get(key)}`);
  if (written.hasJobs && checked.has(JOBS)) list.unshift(JOBS);
  byId("replaced").textContent = list.length ? `This check replaces values of the editor: ${list.join(", ")}. Change them under Settings.` : "";
}

/**
 * Names the settings that the last lock, storage, variant, model or link has removed.
 * @param {Subject} subject
 * @param {Input | undefined} earlier
 * @param {Input} input
 */
export function showDropped(subject, earlier, input) {
  /** @type {(input: Input) => Map<string, string>} */
  const typed = (of) => new Map([...of.set, ...LISTS.filter((option) => of[option].length).map((option) => /** @type {const} */ ([`--${option}`, String(of[option])]))]);
  // With the same lock and storage, only the user can have turned the rule off.
  const isRuleChosen = subject === "storage" && earlier?.text === input.text && settingOf(earlier, STORAGE) === settingOf(input, STORAGE);
  const kept = new Set([...typed(input).keys(), ...(isRuleChosen ? [RULE] : [])]);
  const dropped = [...typed(earlier ?? input)].filter(([key]) => !kept.has(key)).map(([key, value]) => (key === RULE && subject === "storage" ? `the rule ${value}` : `${key}=${value}`));
  byId("dropped").textContent = dropped.length ? `Your earlier settings are not applied: ${dropped.join(", ")}. Undo returns to them.` : "";
}
