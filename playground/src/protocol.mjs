// The data that the page, the worker and crates/front-ends/playground exchange.

/**
 * A model with its settings. Links hold this, so a field keeps its meaning in every release.
 * @typedef {object} Input
 * @property {string} text
 * @property {string | null} variant
 * @property {[key: string, value: string][]} set
 * @property {string[]} property
 * @property {string[]} accept
 * @property {boolean} tryFaults
 */

/** @typedef {{ models: { name: string, path: string, text: string }[], starter: string, idealLock: string, keywords: string[] }} Catalogue */
/** @typedef {{ from: number, to: number, message: string }} ModelError */
/** @typedef {{ key: string, value: string, about: string, choices: string[] }} Setting */
/** @typedef {{ name: string, summary: string | null }} Variant */
/** @typedef {{ variants: Variant[], settings: Setting[], storages: string[], hasJobs: boolean, rules: string[] }} Model */
/** @typedef {{ fileName: string, model: Model | null, errors: ModelError[], jobErrors: ModelError[] }} Description */
/** @typedef {{ html: string, text: string, exitCode: number, reachedLimit: boolean, fixed: Input | null } | { error: string }} Reports */

/**
 * The functions of the module.
 * @typedef {object} Calls
 * @property {() => Catalogue} catalogue
 * @property {(input: Input) => Description} describe
 * @property {(input: Input) => { text: string } | { error: string }} jobFile
 * @property {(input: Input) => { text: string, variant: string | null } | { error: string }} modelFile
 * @property {(input: Input, seconds: number, mebibytes: number) => Reports} check
 */

/** @typedef {{ command?: string, states?: number, verdicts?: string }} Progress */
/** @typedef {{ progress: Progress } | { result: string } | { crash: string }} Reply */

/**
 * Validates what a link or the browser's storage holds.
 * @param {any} data
 * @returns {data is Input}
 */
export function isInput(data) {
  /** @param {unknown} it */
  const isText = (it) => typeof it === "string";
  /** @param {unknown} it */
  const isPair = (it) => Array.isArray(it) && it.length === 2 && it.every(isText);
  return (
    isText(data?.text) &&
    (data.variant === null || isText(data.variant)) &&
    Array.isArray(data.set) &&
    data.set.every(isPair) &&
    new Map(data.set).size === data.set.length &&
    [data.property, data.accept].every((it) => Array.isArray(it) && it.every(isText)) &&
    typeof data.tryFaults === "boolean" &&
    Object.keys(data).length === 6
  );
}
