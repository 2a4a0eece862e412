// Reads a command with `--job`, which is pasted into the job's editor or comes from a link of the manual, and options that change the current input.

/** @import { Catalogue, Input } from "./protocol.mjs" */
import { JOBS, RULE, STORAGE, inputOf, jobsValue, locksOf } from "./subjects.mjs";

const PART_OF_WORD = /'([^']*)'|"((?:\\.|[^"\\])*)"|\\(.)|[^\s'"\\]/gs;
const WORD = new RegExp(`(?:${PART_OF_WORD.source})+`, "gs");

/** @type {(text: string) => boolean} */
export const isCommand = (text) => /(^|\s)--job[\s=]/.test(text);

/** @type {(text: string) => boolean} No part of a job begins with an option. */
export const isOptions = (text) => /^\s*--[a-z]/.test(text);

/**
 * Splits a line as a shell does, without expanding anything.
 * @param {string} command
 */
function wordsOf(command) {
  const line = command.replaceAll("\r", "").replaceAll("\\\n", " ");
  if (line.replace(WORD, "").trim()) throw new Error("a quote is not closed");
  return (line.match(WORD) ?? []).map((word) =>
    word.replace(PART_OF_WORD, (plain, single, double, escaped) => single ?? double?.replace(/\\(["\\$`])/g, "$1") ?? escaped ?? plain));
}

/**
 * Throws for anything that the input cannot hold, because a check without it would answer another question.
 * @param {string} command A whole command, or only options, as in the field `Fix` of a report.
 * @param {Catalogue} catalogue
 * @param {Input} [current] What options without a command change.
 * @returns {Input}
 */
export function parseCommand(command, catalogue, current) {
  const words = wordsOf(command);
  const program = words.slice(0, words.findIndex((word) => word.startsWith("--job")));
  const start = program.findIndex((word) => word === "check" || word === "explore") + 1;
  const rest = words.slice(start || Number(words[0] === "Fix"));
  const input = structuredClone((!start && current) || inputOf(catalogue.idealLock));
  const needsJobs = Boolean(start) || !current || isCommand(command);
  const set = new Map(needsJobs ? [[JOBS, ""], ...input.set] : input.set);
  /** @type {string[]} */
  const jobs = [];
  const given = new Set();
  /** @type {(key: string, value: string) => void} */
  const setOnce = (key, value) => {
    if (given.has(key)) throw new Error(`\`${key}\` is set twice`);
    given.add(key);
    set.set(key, value);
  };
  /** @type {Map<string, (value: string) => unknown>} */
  const options = new Map(Object.entries({
    "--job": (job) => jobs.push(job),
    "--clients": (count) => setOnce("client.count", count),
    "--storage": (storage) => setOnce(STORAGE, storage),
    "--fencing": (rule) => setOnce(RULE, rule),
    "--variant": (name) => (input.variant = name),
    "--property": (name) => input.property.push(name),
    "--accept": (name) => input.accept.push(name),
    "--set": (setting) => {
      const [, key, value] = setting.match(/^([^=]+)=(.+)$/s) ?? [];
      if (!key || key.trim() === JOBS) throw new Error("`--set` takes KEY=VALUE, for any key but `jobs`");
      setOnce(key.trim(), value);
    },
  }));
  const locks = [{ name: "ideal-lock", text: catalogue.idealLock }, ...locksOf(catalogue)];
  for (let word; (word = rest.shift()) !== undefined; ) {
    const [, flag, joined] = word.match(/^(-[^=]*)(?:=(.*))?$/s) ?? [];
    if (flag) {
      const [take, value] = [options.get(flag), joined ?? rest.shift()];
      if (!take) throw new Error(`the playground takes no \`${flag}\``);
      if (value === undefined) throw new Error(`\`${flag}\` has no value`);
      take(value);
    } else {
      const lock = locks.find(({ name }) => name === word);
      if (!lock) throw new Error(`\`${word}\` is no built-in lock`);
      input.text = lock.text;
    }
  }
  if (jobs.length) {
    const value = jobsValue(jobs.join("\n"));
    // The editor would join a job without a trigger to the one before it.
    if (JSON.parse(value).length !== jobs.length) throw new Error("each `--job` needs one trigger, such as `on request:`");
    set.set(JOBS, value);
  }
  if (needsJobs && !set.get(JOBS)) throw new Error("it has no `--job`");
  return { ...input, set: [...set], tryFaults: false };
}
