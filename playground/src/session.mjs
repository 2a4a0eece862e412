// Holds the chosen subject and the inputs of each, and saves every change at once.
//
// An edit changes the current input. Whatever replaces more than the user has typed over adds an input instead, so it can be undone.

/** @import { Input } from "./protocol.mjs" */
/** @import { Session, Work } from "./storage.mjs" */
/** @import { Subject } from "./subjects.mjs" */
import { catalogue, isBuiltIn } from "./catalogue.mjs";
import { drafts, remember, replaceDraft, restored } from "./storage.mjs";
import { firstInputs, subjectOf } from "./subjects.mjs";

/** For each subject. The storage of a tab holds about 5 MB. */
const MAX_INPUTS = 30;

const first = firstInputs(catalogue);
/** @type {(input: Input) => Work} */
const workOn = (input) => ({ inputs: [input], index: 0, other: "" });

/** @type {Session} */
let session = { subject: "model", job: workOn(first.job), storage: workOn(first.storage), model: workOn(first.model) };

/** Whether the browser has failed to store something that the user typed. */
export let isUnsaved = false;

const work = () => session[session.subject];
/** @type {(a: Input, b: Input) => boolean} */
const isSame = (a, b) => JSON.stringify(a) === JSON.stringify(b);

export const subject = () => session.subject;
export const input = () => work().inputs[work().index];
export const other = () => work().other;

/**
 * The input that Undo (-1) or Redo (1) leads to.
 * @type {(step: -1 | 1) => Input | undefined}
 */
export const neighbour = (step) => work().inputs[work().index + step];

/**
 * @param {boolean} isTyped Whether a failure loses the user's work.
 * @param {() => void} [write]
 */
function save(isTyped, write = () => remember(session)) {
  try {
    write();
  } catch {
    isUnsaved ||= isTyped;
  }
}

/**
 * Makes a draft of an edited model, or updates the settings of its draft.
 * @param {boolean} isEdited
 * @param {string} formerText That of the draft which this one replaces.
 */
function saveDraft(isEdited, formerText) {
  const { text } = input();
  if (session.subject !== "model" || !(isEdited || drafts().some((draft) => draft.input.text === text))) return;
  save(isEdited, () => replaceDraft(formerText, isBuiltIn(text) ? null : { input: input(), time: Date.now() }));
}

export function restore() {
  const stored = restored();
  if (stored && "subject" in stored) session = stored;
  else if (stored) open(stored);
}

/** @param {Subject} chosen */
export function choose(chosen) {
  session.subject = chosen;
  save(false);
}

/** @param {Partial<Input>} changes */
export function edit(changes) {
  const [before, after] = [input(), { ...input(), ...changes }];
  if (isSame(before, after)) return;
  work().inputs[work().index] = after;
  saveDraft(after.text !== before.text, before.text);
  save(true);
}

/** @param {string} text */
export function editOther(text) {
  work().other = text;
  save(true);
}

/**
 * Keeps the current input for Undo, and those for Redo too.
 * @param {Input} next
 * @param {boolean} [isEdited] Whether its text is the user's own work.
 */
export function replace(next, isEdited = false) {
  if (isSame(input(), next)) return;
  const { inputs } = work();
  inputs.splice(++work().index, 0, next);
  if (inputs.length > MAX_INPUTS) {
    // The input that is farthest from the current one gives way.
    if (work().index < MAX_INPUTS / 2) inputs.pop();
    else [work().inputs, work().index] = [inputs.slice(1), work().index - 1];
  }
  if (isEdited) saveDraft(true, next.text);
  save(isEdited);
}

/**
 * Shows the input of a link under its subject, unless it is the current one, as after Share and a reload.
 * @param {Input} linked
 */
export function open(linked) {
  // The editor has only one kind of line break.
  const next = { ...linked, text: linked.text.replace(/\r\n?/g, "\n") };
  if (isSame(input(), next)) return;
  choose(subjectOf(next, catalogue));
  // Undo must not lead to the page's own example, which the user has not written and may never have seen.
  if (work().inputs.length === 1 && isSame(input(), first[subject()])) work().inputs = [next];
  save(false);
  replace(next);
}

/** @param {-1 | 1} step */
export function move(step) {
  if (neighbour(step)) work().index += step;
  saveDraft(false, input().text);
  save(false);
}

/** Deletes the current model's text from the drafts and from Undo. */
export function discard() {
  const { text } = input();
  const inputs = [...work().inputs.filter((kept) => kept.text !== text && !isSame(kept, first.model)), first.model];
  Object.assign(work(), { inputs, index: inputs.length - 1 });
  save(false, () => replaceDraft(text, null));
  save(false);
}
