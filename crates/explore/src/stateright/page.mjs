// Added to stateright's page, after `panels.js`. It keeps the whole path drawn while an earlier step is selected.

/**
 * @typedef {object} Step One of the page's states.
 * @property {string | undefined} svg
 * @property {() => Step[]} pathSteps
 * @typedef {object} Page What stateright's script defines.
 * @property {{ selectedStep: () => Step, farthestStep: () => Step }} app
 * @property {{ cleanNode: (node: Node) => void, computed: (effect: () => void) => void }} ko
 */
const { app, ko } = /** @type {Page} */ (/** @type {unknown} */ (window));

/** The list of actions starts with "Pre-init" and "Init 0". */
const BEFORE_FIRST_ACTION = 2;

const box = /** @type {HTMLElement} */ (document.querySelector(".main-flex-right .hscroll"));
const list = /** @type {HTMLElement} */ (document.querySelector(".path-list"));

/** @type {string | undefined} */
let drawn;

/** Waits a frame, because the page selects each step between the last one and that of an address. */
function update() {
  const [{ svg }, selected] = [app.farthestStep(), app.selectedStep()];
  cancelAnimationFrame(frame);
  frame = requestAnimationFrame(() => {
    if (svg !== drawn) {
      drawn = svg;
      box.innerHTML = svg ?? "";
    }
    box.style.display = svg ? "" : "none";
    markStep(box, selected.pathSteps().length - BEFORE_FIRST_ACTION);
    reveal(list, list.querySelector(".is-selected-state"), 20);
  });
}

let frame = 0;
ko.cleanNode(box);
ko.computed(update);

// Without a fragment, the page shows no state.
if (!location.hash) {
  location.replace("#/steps/0");
}
