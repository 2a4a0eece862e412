// Fills the menus of locks, models, variants, storages and rules.

/** @import { Input, Model } from "./protocol.mjs" */
/** @import { Subject } from "./subjects.mjs" */
import { catalogue, isBuiltIn } from "./catalogue.mjs";
import { byId, element } from "./dom.mjs";
import { drafts } from "./storage.mjs";
import { RULE, STORAGE, locksOf, settingOf } from "./subjects.mjs";

/** @type {Record<string, string>} */
const GROUPS = {
  "models/": "Systems",
  "models/study/": "Questions of the study guide",
  "models/cases/": "Reported bugs",
  "models/algorithms/": "Algorithms",
};

/** What each value of `--fencing` stands for. The menu shows these words after the value. */
const RULE_HINTS = new Map([
  ["cas", "version column"],
  ["issued", "token from the row"],
  ["reads", "token on reads too"],
  ["on", "token on writes"],
  ["if-match", "ETag"],
  ["if-match-nonce", "ETag"],
]);

/** @type {(text: string) => string | undefined} */
export const nameOf = (text) => text.match(/^name *= *["'](.*?)["']/m)?.[1];

/**
 * @param {Subject} subject
 * @param {Model} model
 * @param {Input} input
 */
export function showMenus(subject, model, input) {
  byId("discard").hidden = subject !== "model" || !drafts().some((draft) => draft.input.text === input.text);
  if (subject === "model") showModels(input.text);
  else showLocks(subject, input.text);
  showVariants(subject, model, input);
  if (subject === "storage") {
    fill("storage", [], model.storages, settingOf(input, STORAGE));
    fill("rule", [new Option("off", "")], model.rules.slice(1), settingOf(input, RULE));
    for (const option of byId("rule").querySelectorAll("option")) {
      if (RULE_HINTS.has(option.value)) option.append(` (${RULE_HINTS.get(option.value)})`);
    }
  }
}

/**
 * The menu has the value even if the model lacks it, because the check uses it.
 * @param {string} id
 * @param {HTMLOptionElement[]} first
 * @param {string[]} words
 * @param {string | null} [value]
 */
function fill(id, first, words, value) {
  const all = new Set([...words, ...(value ? [value] : [])]);
  byId(id).replaceChildren(...first, ...[...all].map((word) => new Option(word, word)));
  byId(id).value = value ?? "";
}

/**
 * The value of an option is the text of its lock.
 * @param {Subject} subject
 * @param {string} current
 */
function showLocks(subject, current) {
  const options = locksOf(catalogue).map(({ name, text }) => new Option(name, text));
  if (subject === "job") options.unshift(new Option("any lock", catalogue.idealLock));
  // A tab can outlast the release whose lock it has.
  if (!options.some(({ value }) => value === current)) options.unshift(new Option(`${nameOf(current)}, of an earlier release`, current));
  byId("lock").replaceChildren(...options);
  byId("lock").value = current;
}

/**
 * The value of an option is the text of its model.
 * @param {string} current
 */
function showModels(current) {
  /** @type {Map<string, HTMLOptionElement[]>} */
  const groups = new Map();
  /** @type {(group: string, name: string, text: string) => unknown} */
  const add = (group, name, text) => groups.set(group, [...(groups.get(group) ?? []), new Option(name, text)]);
  for (const { time, input } of drafts()) {
    const name = nameOf(input.text) ?? "unnamed";
    add("Your edits", `${name}, ${new Date(time).toLocaleString([], { dateStyle: "short", timeStyle: "short" })}`, input.text);
  }
  for (const text of [catalogue.starter, catalogue.idealLock]) add("Start your own", nameOf(text) ?? "", text);
  for (const { name, path, text } of catalogue.models) {
    const directory = path.replace(/[^/]*$/, "");
    add(GROUPS[directory] ?? directory, name, text);
  }
  if (!isBuiltIn(current) && !drafts().some((draft) => draft.input.text === current)) add("Not saved", "this model", current);
  byId("model").replaceChildren(...[...groups].map(([label, options]) => element("optgroup", { label }, ...options)));
  byId("model").value = current;
}

/**
 * A lock runs as it ships, unless a link or a command has named a variant.
 * @param {Subject} subject
 * @param {Model} model
 * @param {Input} input
 */
function showVariants(subject, { variants }, { text, variant, set }) {
  const without = new Option(variants.length && !set.length ? "(all variants)" : "(no variant)", "");
  fill("variant", [without], variants.map(({ name }) => name), variant);
  // The name of a variant can contradict a setting, such as that of a fix.
  if (variant && subject === "model" && set.length) byId("variant").querySelector(":checked")?.append(", changed");
  /** @type {HTMLElement} */ (byId("variant").parentElement).hidden = !variant && !(subject === "model" && variants.length);
  // A summary often states a result, which an edit or a setting can change.
  const isAsWritten = isBuiltIn(text) && !set.length;
  byId("summary").textContent = isAsWritten ? (variants.find(({ name }) => name === variant)?.summary ?? "") : "";
}
