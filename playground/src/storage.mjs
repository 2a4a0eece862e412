// Keeps edits in the browser. A tab remembers its session for a reload, and all tabs share the drafts of models.
// A draft is identified by its text, so two tabs that edit one draft make two.

/** @import { Input } from "./protocol.mjs" */
/** @import { Subject } from "./subjects.mjs" */
import { isInput } from "./protocol.mjs";
import { SUBJECTS } from "./subjects.mjs";

/** @typedef {{ input: Input, time: number }} Draft */

/**
 * What a subject keeps.
 * @typedef {object} Work
 * @property {Input[]} inputs Those that Undo and Redo lead to.
 * @property {number} index That of the current input.
 * @property {string} other The text in the field `--set`.
 */

/** @typedef {{ subject: Subject } & Record<Subject, Work>} Session */

const CURRENT = "fencepost-input";
const DRAFTS = "fencepost-drafts";
const TIME_LIMIT = "fencepost-time-limit";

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

/**
 * @param {any} data
 * @returns {data is Session}
 */
function isSession(data) {
  /** @type {(work: any) => boolean} */
  const isWork = (work) => Array.isArray(work?.inputs) && work.inputs.every(isInput) && isInput(work.inputs[work.index]) && typeof work.other === "string";
  return SUBJECTS.includes(data?.subject) && SUBJECTS.every((subject) => isWork(data[subject]));
}

/** What this tab had before a reload. An earlier release stored only one input. */
export function restored() {
  const stored = read("sessionStorage", CURRENT);
  return isSession(stored) || isInput(stored) ? stored : null;
}

/**
 * Throws if the storage is forbidden or full, as does `replaceDraft`.
 * @param {Session} session
 */
export function remember(session) {
  sessionStorage.setItem(CURRENT, JSON.stringify(session));
}

/**
 * @param {string} oldText
 * @param {Draft | null} draft
 */
export function replaceDraft(oldText, draft) {
  const others = drafts().filter(({ input }) => input.text !== oldText && input.text !== draft?.input.text);
  localStorage.setItem(DRAFTS, JSON.stringify(draft ? [draft, ...others] : others));
}

/** @returns {unknown} The seconds that this tab has chosen, as text. */
export const storedTimeLimit = () => read("sessionStorage", TIME_LIMIT);

/** @param {string} seconds */
export function rememberTimeLimit(seconds) {
  try {
    sessionStorage.setItem(TIME_LIMIT, JSON.stringify(seconds));
  } catch {
    // The limit then lasts until the next reload.
  }
}
