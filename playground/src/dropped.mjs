// Lists the settings that another lock, variant or storage has removed, until the user applies or dismisses them.

/** @import { Input } from "./protocol.mjs" */
import { JOBS, keysInMenus } from "./controls.mjs";
import { byId } from "./dom.mjs";

/** @type {Map<string, string>} */
const dropped = new Map();

/**
 * What has been typed into the fields. `--property` and `--accept` are keys too.
 * @param {Input} input
 * @returns {Map<string, string>}
 */
function typed({ set, property, accept }) {
  const inMenus = keysInMenus(set);
  /** @type {[string, string][]} */
  const all = [...set, ["--property", property.join(",")], ["--accept", accept.join(",")]];
  return new Map(all.filter(([key, value]) => value && !inMenus.includes(key)));
}

function show() {
  const text = [...dropped].map(([key, value]) => (key === JOBS ? "the job" : `${key}=${value}`));
  byId("dropped-settings").textContent = text.join(", ");
  byId("dropped").hidden = !dropped.size;
}

/**
 * @param {Input} before
 * @param {Input} after
 */
export function compare(before, after) {
  for (const [key, value] of typed(before)) dropped.set(key, value);
  dismiss([...typed(after).keys()]);
}

/** @param {string[]} keys */
export function dismiss(keys = [...dropped.keys()]) {
  for (const key of keys) dropped.delete(key);
  show();
}

/**
 * @param {Input} input
 * @returns {Input} The input with the listed settings.
 */
export function addedTo(input) {
  const set = [...dropped].filter(([key]) => !key.startsWith("--"));
  // A job takes the place of the storage.
  const replaced = dropped.has(JOBS) ? keysInMenus(input.set) : [];
  return {
    ...input,
    set: [...new Map([...input.set.filter(([key]) => !replaced.includes(key)), ...set])],
    property: dropped.get("--property")?.split(",") ?? input.property,
    accept: dropped.get("--accept")?.split(",") ?? input.accept,
  };
}
