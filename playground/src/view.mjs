// Shows the session in the controls and editors, with what the module says about its model.

/** @import { Model } from "./protocol.mjs" */
/** @import { OnEdit } from "./editor.mjs" */
import { catalogue, isBuiltIn } from "./catalogue.mjs";
import { call } from "./checker.mjs";
import { byId, messageOf, notify } from "./dom.mjs";
import { createJobEditor, createModelEditor } from "./editor.mjs";
import { showMenus } from "./menus.mjs";
import * as session from "./session.mjs";
import { showDropped, showReplaced, showSettings } from "./settings.mjs";
import { inputOf, jobsText } from "./subjects.mjs";

/** @type {Model} */
const NO_MODEL = { variants: [], settings: [], storages: [], hasJobs: false, rules: [] };

/** As in page.css. */
const ONE_COLUMN = matchMedia("(max-width: 900px)");

/**
 * @param {{ onModelEdit: OnEdit, onJobEdit: OnEdit, onJobPaste: (text: string) => boolean, onVariantGone: () => void }} handlers
 */
export function createView({ onModelEdit, onJobEdit, onJobPaste, onVariantGone }) {
  const modelEditor = createModelEditor(catalogue.keywords, onModelEdit);
  const jobEditor = createJobEditor(onJobEdit, onJobPaste);
  /** Of the last text without errors. */
  let model = NO_MODEL;
  /** Likewise, without the variant and the settings. Only a model has it. */
  let written = NO_MODEL;
  let fileName = "model.toml";
  let describing = new AbortController();
  let described = Promise.resolve();

  function showSubject() {
    const subject = session.subject();
    if (document.body.dataset.subject === subject) return;
    document.body.dataset.subject = subject;
    for (const radio of byId("subjects").querySelectorAll("input")) radio.checked = radio.value === subject;
    for (const part of document.querySelectorAll("[data-subjects]")) part.toggleAttribute("hidden", !part.matches(`[data-subjects~=${subject}]`));
    // In one column, they would push a job's result off the screen.
    for (const id of ["steps", "settings"]) byId(id).toggleAttribute("open", !(subject === "job" && ONE_COLUMN.matches));
  }

  /** The parts that depend on the settings, and that the user does not type in. */
  function showNotes() {
    showReplaced(written, model, session.input());
    showDropped(session.subject(), session.neighbour(-1), session.input());
  }

  function show() {
    const [subject, input] = [session.subject(), session.input()];
    showSubject();
    if (subject === "job") jobEditor.show(jobsText(input));
    if (subject === "model") modelEditor.show(input.text, isBuiltIn(input.text));
    showMenus(subject, model, input);
    showSettings(subject, model, input);
    showNotes();
    byId("other").value = session.other();
    byId("try-faults").hidden = subject === "job" || model.hasJobs;
    byId("undo").hidden = !session.neighbour(-1);
    byId("redo").hidden = !session.neighbour(1);
  }

  /**
   * @param {number} delay
   * @param {AbortSignal} signal
   */
  async function describe(delay, signal) {
    await new Promise((resolve) => setTimeout(resolve, delay));
    if (signal.aborted) return;
    const [subject, input] = [session.subject(), session.input()];
    try {
      const plain = subject === "model" ? await call("describe", [inputOf(input.text)], signal) : null;
      const description = await call("describe", [input], signal);
      const hasVariant = () => model.variants.some(({ name }) => name === session.input().variant);
      const hadVariant = hasVariant();
      [fileName, model, written] = [description.fileName, description.model ?? model, plain?.model ?? written];
      if (hadVariant && !hasVariant()) onVariantGone();
      if (subject === "job") jobEditor.showErrors(description.jobErrors);
      if (subject === "model") modelEditor.showErrors(description.errors);
    } catch (error) {
      if (signal.aborted) return;
      for (const editor of [jobEditor, modelEditor]) editor.showErrors([]);
      notify(`The checker crashed while it read the model (${messageOf(error)}).`);
    }
    show();
  }

  return {
    show,
    showNotes,
    model: () => model,
    fileName: () => fileName,
    addJob: () => jobEditor.addLine("on request: "),
    /** Removes what was known of the previous model. */
    forgetModel() {
      model = written = NO_MODEL;
      byId("about").textContent = "";
    },
    /** Updates the errors and the controls. Resolves once they are current, even if a later call has taken over. */
    async describe(delay = 0) {
      describing.abort();
      described = describe(delay, (describing = new AbortController()).signal);
      for (let awaited; awaited !== described; ) await (awaited = described);
    },
  };
}
