// The three subjects of a check, and how each is stated as an `Input`.
//
// | Subject | `text`                            | `set` has |
// | job     | The ideal lock, or a built-in one | `JOBS`    |
// | storage | A built-in lock                   | `STORAGE` |
// | model   | Any model                         | Any keys  |

/** @import { Catalogue, Input } from "./protocol.mjs" */

/** @typedef {typeof SUBJECTS[number]} Subject */
export const SUBJECTS = /** @type {const} */ (["job", "storage", "model"]);

export const JOBS = "jobs";
export const STORAGE = "resource.storage";
export const RULE = "resource.fencing";

/**
 * The settings that have an editor or a menu. Every other one has a field.
 * @type {Record<Subject, string[]>}
 */
export const OWN_KEYS = { job: [JOBS], storage: [STORAGE, RULE], model: [] };

const FIRST_JOB = "on schedule: lock; skip if done; call mail; mark done; unlock";

/** @type {(text: string, changes?: Partial<Input>) => Input} */
export const inputOf = (text, changes) => ({ text, variant: null, set: [], property: [], accept: [], tryFaults: false, ...changes });

/** @type {(input: Input, key: string) => string | undefined} */
export const settingOf = ({ set }, key) => new Map(set).get(key);

/**
 * The built-in models that take a storage or a job. Asking the module would load each of them before the first check.
 * @param {Catalogue} catalogue
 */
export const locksOf = ({ models }) => models.filter(({ text }) => /^\[storage\]\n(?!not-separate)/m.test(text));

/**
 * The value of `JOBS` for the editor's text. A line that begins with `on` starts the next job. Spaces are kept, so that `jobsText` reverses it.
 * @param {string} text
 */
export const jobsValue = (text) => JSON.stringify(text.split(/\n(?=[ \t]*on\s)(?<=\S\s*)/i));

/**
 * @param {Input} input
 * @returns {string}
 */
export function jobsText(input) {
  const value = settingOf(input, JOBS) ?? "";
  try {
    return JSON.parse(value).join("\n").replaceAll("\r", "");
  } catch {
    return value; // `--set jobs=…` also takes one job without a list.
  }
}

/**
 * @param {Catalogue} catalogue
 * @returns {Record<Subject, Input>}
 */
export function firstInputs({ models, idealLock }) {
  const lock = models.find(({ name }) => name === "redis-single") ?? models[0];
  return {
    job: inputOf(idealLock, { set: [[JOBS, jobsValue(FIRST_JOB)]] }),
    storage: inputOf(lock.text, { set: [[STORAGE, "sql"]] }),
    model: inputOf(models[0].text, { variant: "unfenced" }),
  };
}

/**
 * The subject whose controls show all of an input. Those of a model can show any.
 * @param {Input} input
 * @param {Catalogue} catalogue
 * @returns {Subject}
 */
export function subjectOf(input, catalogue) {
  const isLock = locksOf(catalogue).some(({ text }) => text === input.text);
  const hasJobs = settingOf(input, JOBS) === jobsValue(jobsText(input));
  if (hasJobs && (isLock || input.text === catalogue.idealLock)) return "job";
  return isLock && settingOf(input, STORAGE) ? "storage" : "model";
}
