// Fills the menus of models and variants, and the fields of the settings.

/** @import { Catalogue, Input, Model } from "./protocol.mjs" */
/** @import { Draft } from "./storage.mjs" */
import { byId, element } from "./dom.mjs";

/** @type {Record<string, string>} */
const GROUPS = {
  "models/": "Systems",
  "models/study/": "Questions of the study guide",
  "models/cases/": "Reported bugs",
  "models/algorithms/": "Algorithms",
};

/**
 * The value of an option is the text of its model.
 * @param {Catalogue["models"]} models
 * @param {Draft[]} drafts
 * @param {string} current
 */
export function showModels(models, drafts, current) {
  /** @type {Map<string, HTMLOptionElement[]>} */
  const groups = new Map();
  /** @type {(group: string, name: string, text: string) => unknown} */
  const add = (group, name, text) => groups.set(group, [...(groups.get(group) ?? []), new Option(name, text)]);
  for (const { time, input } of drafts) {
    const name = input.text.match(/^name *= *["'](.*?)["']/m)?.[1] ?? "unnamed";
    add("Your edits", `${name}, ${new Date(time).toLocaleString([], { dateStyle: "short", timeStyle: "short" })}`, input.text);
  }
  for (const { name, path, text } of models) {
    const directory = path.replace(/[^/]*$/, "");
    add(GROUPS[directory] ?? directory, name, text);
  }
  const isDraft = drafts.some((it) => it.input.text === current);
  if (!isDraft && !models.some((it) => it.text === current)) add("Not saved", "this model", current);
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

const fields = () => [...byId("fields").querySelectorAll("input")];

/**
 * An empty field shows the model's own value. Every setting of the input has a field, even one that the model lacks.
 * @param {Model} model
 * @param {Input} input
 */
export function showSettings({ settings }, { set, property, accept }) {
  const [own, changed] = [new Map(settings), new Map(set)];
  const keys = [...new Set([...own.keys(), ...changed.keys()])];
  // New fields would lose the focus.
  if (JSON.stringify(keys) !== JSON.stringify(fields().map((it) => it.name))) {
    /** @param {string} name */
    const field = (name) => element("label", {}, name, element("input", { name, autocapitalize: "off", spellcheck: false }));
    byId("fields").replaceChildren(...keys.map(field));
  }
  for (const field of fields()) {
    field.placeholder = own.get(field.name) ?? "";
    field.value = changed.get(field.name) ?? "";
  }
  byId("property").value = property.join(", ");
  byId("accept").value = accept.join(", ");
  byId("changed").textContent = set.map((it) => it.join("=")).join(", ");
}
