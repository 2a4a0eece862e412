// Keeps edits in the browser. A tab remembers its input for a reload, and all tabs share the list of drafts.
// A draft is identified by its text, so two tabs that edit one draft make two.

/** @import { Input } from "./protocol.mjs" */
import { isInput } from "./protocol.mjs";

/** @typedef {{ input: Input, time: number }} Draft */

const CURRENT = "fencepost-input";
const DRAFTS = "fencepost-drafts";

/**
 * @param {"sessionStorage" | "localStorage"} storage
 * @param {string} key
 * @returns {unknown}
 */
function read(storage, key) {
  try {
    return JSON.parse(window[storage].getItem(key) ?? "null");
  } catch {
    return null; // The browser forbids storage, which the first edit reports.
  }
}

/** @returns {Draft[]} The newest first. */
export function drafts() {
  const stored = read("localStorage", DRAFTS);
  return Array.isArray(stored) ? stored.filter((it) => isInput(it?.input)) : [];
}

/** What this tab had before a reload. */
export function restored() {
  const stored = read("sessionStorage", CURRENT);
  return isInput(stored) ? stored : null;
}

/**
 * Throws if the storage is forbidden or full, as does `replaceDraft`.
 * @param {Input} input
 */
export function remember(input) {
  sessionStorage.setItem(CURRENT, JSON.stringify(input));
}

/**
 * @param {string} oldText
 * @param {Draft | null} draft
 */
export function replaceDraft(oldText, draft) {
  const others = drafts().filter(({ input }) => input.text !== oldText && input.text !== draft?.input.text);
  localStorage.setItem(DRAFTS, JSON.stringify(draft ? [draft, ...others] : others));
}
