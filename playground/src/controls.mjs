// Fills the menus of models, variants, storages and rules, and the fields of the jobs and the settings.

/** @import { Catalogue, Input, Model } from "./protocol.mjs" */
/** @import { Draft } from "./storage.mjs" */
import { byId, element } from "./dom.mjs";

export const STORAGE = "resource.storage";
export const RULE = "resource.fencing";
export const JOBS = "jobs";

/**
 * Without a storage, the rule has a field like any other setting.
 * @param {Input["set"]} set
 * @returns {string[]}
 */
export const keysInMenus = (set) => (new Map(set).has(STORAGE) ? [STORAGE, RULE] : []);

/** @type {Record<string, string>} */
const GROUPS = {
  "models/": "Systems",
  "models/study/": "Questions of the study guide",
  "models/cases/": "Reported bugs",
  "models/algorithms/": "Algorithms",
};

/** @type {(text: string) => string | undefined} */
export const nameOf = (text) => text.match(/^name *= *["'](.*?)["']/m)?.[1];

/**
 * The value of an option is the text of its model.
 * @param {Catalogue} catalogue
 * @param {Draft[]} drafts
 * @param {string} current
 */
export function showModels({ models, starter, idealLock }, drafts, current) {
  /** @type {Map<string, HTMLOptionElement[]>} */
  const groups = new Map();
  /** @type {(group: string, name: string, text: string) => unknown} */
  const add = (group, name, text) => groups.set(group, [...(groups.get(group) ?? []), new Option(name, text)]);
  for (const { time, input } of drafts) {
    const name = nameOf(input.text) ?? "unnamed";
    add("Your edits", `${name}, ${new Date(time).toLocaleString([], { dateStyle: "short", timeStyle: "short" })}`, input.text);
  }
  for (const text of [starter, idealLock]) add("Start your own", nameOf(text) ?? "", text);
  for (const { name, path, text } of models) {
    const directory = path.replace(/[^/]*$/, "");
    add(GROUPS[directory] ?? directory, name, text);
  }
  const isDraft = drafts.some((it) => it.input.text === current);
  if (!isDraft && ![starter, idealLock].includes(current) && !models.some((it) => it.text === current)) add("Not saved", "this model", current);
  byId("model").replaceChildren(...[...groups].map(([label, options]) => element("optgroup", { label }, ...options)));
  byId("model").value = current;
  byId("discard").hidden = !isDraft;
}

/**
 * @param {Model} model
 * @param {Input} input
 * @param {boolean} isBuiltIn
 */
export function showVariants({ variants }, { variant, set }, isBuiltIn) {
  const names = new Set([...variants.map((it) => it.name), ...(variant ? [variant] : [])]);
  const without = new Option(variants.length && !set.length ? "(all variants)" : "(no variant)", "");
  byId("variant").replaceChildren(without, ...[...names].map((it) => new Option(it, it)));
  byId("variant").value = variant ?? "";
  // A summary often states a result, which an edit or a setting can change.
  const isAsWritten = isBuiltIn && !set.length;
  byId("summary").textContent = isAsWritten ? (variants.find((it) => it.name === variant)?.summary ?? "") : "";
}

/**
 * A menu without a choice is disabled.
 * @param {Model} model
 * @param {Input} input
 */
export function showStorages({ storages, rules }, { set }) {
  const chosen = new Map(set);
  /** @type {(id: string, first: string, words: string[], value?: string) => void} */
  const fill = (id, first, words, value) => {
    const all = new Set([...words, ...(value ? [value] : [])]);
    byId(id).replaceChildren(new Option(first, ""), ...[...all].map((word) => new Option(word, word)));
    byId(id).value = value ?? "";
    byId(id).disabled = !all.size;
  };
  fill("storage", "(its own)", storages, chosen.get(STORAGE));
  if (chosen.has(STORAGE)) fill("rule", "off", rules.slice(1), chosen.get(RULE));
  else fill("rule", "(its own)", []);
}

/** The value of the setting `jobs` for what is typed. Each job begins with `on`, and can have several lines. */
export function typedJobs() {
  const lines = byId("jobs").value.split(/\n(?=\s*on\s)/i).map((line) => line.trim()).filter(Boolean);
  return lines.length ? JSON.stringify(lines) : "";
}

/** @param {Input} input */
export function showJobs({ set }) {
  const jobs = new Map(set).get(JOBS) ?? "";
  // Rewriting what is typed would move the cursor.
  if (jobs !== typedJobs()) {
    try {
      byId("jobs").value = JSON.parse(jobs).join("\n");
    } catch {
      byId("jobs").value = jobs;
    }
  }
  byId("jobs").setAttribute("rows", String(byId("jobs").value.split("\n").length));
}

const fields = () => [...byId("fields").querySelectorAll("input")];

/**
 * An empty field shows the model's own value. Every setting of the input has a field, even one that the model lacks.
 * @param {Model} model
 * @param {Input} input
 */
export function showSettings({ settings }, { set, property, accept }) {
  const [own, changed] = [new Map(settings.map((setting) => [setting.key, setting])), new Map(set)];
  const elsewhere = [JOBS, ...keysInMenus(set)];
  const keys = [...new Set([...own.keys(), ...changed.keys()])].filter((key) => !elsewhere.includes(key));
  // New fields would lose the focus.
  if (JSON.stringify(keys) !== JSON.stringify(fields().map((it) => it.name))) {
    /** @type {(name: string, index: number) => HTMLElement} */
    const field = (name, index) => {
      const input = element("input", { name, autocapitalize: "off", spellcheck: false });
      input.setAttribute("list", `choices-${index}`);
      const words = name.split(/(?=\.)/).flatMap((word) => [word, element("wbr", {})]);
      return element("label", {}, element("span", {}, ...words), input, element("datalist", { id: `choices-${index}` }));
    };
    byId("fields").replaceChildren(...keys.map(field));
  }
  for (const field of fields()) {
    const { value = "", about = "", choices = [] } = own.get(field.name) ?? {};
    [field.placeholder, field.title] = [value, about];
    field.list?.replaceChildren(...choices.map((word) => new Option(word)));
    field.value = changed.get(field.name) ?? "";
  }
  byId("property").value = property.join(", ");
  byId("accept").value = accept.join(", ");
  byId("changed").textContent = set.filter(([key]) => key !== JOBS).map((setting) => setting.join("=")).join(", ");
}

/**
 * Names the values in the editor that the check does not use, because the variant, the storage or a field replaces them.
 * @param {Model} written The model without a variant and a storage.
 * @param {Model} model
 * @param {Input} input
 */
export function showReplaced(written, model, { set }) {
  const checked = new Map([...model.settings.map(({ key, value }) => /** @type {const} */ ([key, value])), ...set]);
  const replaced = written.settings.filter(({ key, value }) => checked.has(key) && checked.get(key) !== value);
  const list = replaced.map(({ key, value }) => `${key} ${value} → ${checked.get(key)}`).join(", ");
  byId("replaced").textContent = list && `This check replaces values of the editor: ${list}. Change them under Settings.`;
}
