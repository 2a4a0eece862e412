// Added to stateright's page, after `panels.js` and `return.js`. It runs before stateright's own script, which is served unchanged.
//
// It sends that script's requests to this page's configuration, and asks for the brief responses of `responses.rs`.
// These have no drawings, so it loads one for the whole path.

/**
 * @typedef {object} Step One of the page's states.
 * @property {string} path
 * @property {string} action
 * @property {() => Step[]} pathSteps
 * @property {() => Step[]} nextSteps
 * @property {(offset: number) => string} computeUriWithOffset The address of its path, with an earlier step selected.
 * @typedef {{ progress: string }} Status
 * @typedef {object} Page What stateright's script defines.
 * @property {{ selectedStep: () => Step, farthestStep: () => Step, onKeyDown: (data: unknown, event: KeyboardEvent) => boolean, status: { subscribe: (listener: (status: Status) => void) => void } }} app
 * @property {() => Promise<void>} onhashchange Loads the states of the address, and selects one.
 * @property {(row: object) => object} getProperty
 * @property {(row: object) => object} getPropertyForState
 * @typedef {object} Panel
 * @property {string} html
 * @property {string[]} numbers The step numbers of each action.
 * @property {string} timeline The path as a URL fragment of the timeline page.
 */
const page = /** @type {Page} */ (/** @type {unknown} */ (window));

/** The list of actions starts with "Pre-init" and "Init 0". */
const BEFORE_FIRST_ACTION = 2;

/**
 * @param {string} selector
 * @returns {HTMLElement}
 */
const find = (selector) => /** @type {HTMLElement} */ (document.querySelector(selector));

const nativeFetch = window.fetch.bind(window);
const started = new Promise((resolve) => document.addEventListener("DOMContentLoaded", resolve));

/** @type {Panel & { path: string } | undefined} What the panel shows. */
let drawn;
/** @type {string | undefined} Why the last request has failed. */
let failure;

/**
 * @param {string} route
 * @param {RequestInit} [options]
 * @returns {Promise<Response>}
 */
async function request(route, options) {
  await started;
  const [taken, all] = [route, location.hash].map((it) => it.match(/\/\d+/g)?.slice(1).length);
  if (taken && all && taken <= all) {
    find("#loading").textContent = `Loading step ${taken} of ${all}`;
  }
  try {
    const response = await nativeFetch(`..${route}?brief`, options);
    failure = response.ok || response.status === 404 ? undefined : await response.clone().text();
    return response;
  } catch (error) {
    failure = "The server does not answer. Is fencepost still running?";
    throw error;
  }
}

/**
 * @param {string} path
 * @returns {Promise<Panel & { path: string }>}
 */
async function draw(path) {
  /** @type {Panel} */
  const panel = await (await request(`/.panel${path}`)).json();
  const { html, numbers } = panel;
  find("#panel").innerHTML = html;
  offerReturn(find("#panel"));
  for (const [index, item] of [...find(".path-list").children].entries()) {
    item.setAttribute("data-number", numbers[index - BEFORE_FIRST_ACTION] ?? "");
  }
  document.body.classList.toggle("walking", numbers.length > 0);
  return { ...panel, path };
}

/** Keeps the rest of the path if the user takes its next action. Each link has an offset, so that it selects a step. */
function linkNextActions() {
  const [selected, farthest] = [page.app.selectedStep(), page.app.farthestStep()];
  const ahead = farthest.pathSteps().slice(selected.pathSteps().length);
  const links = document.querySelectorAll(".main-flex-left > ul:last-child a");
  for (const [index, step] of selected.nextSteps().entries()) {
    const isOnPath = step === ahead[0];
    links[index].setAttribute("href", isOnPath ? farthest.computeUriWithOffset(ahead.length - 1) : step.computeUriWithOffset(0));
    links[index].parentElement?.classList.toggle("on-path", isOnPath);
  }
}

/**
 * Names the selected step above its state, and links to it in the timeline page.
 * @param {Panel} panel
 * @param {number} taken
 */
function showStep({ numbers, timeline }, taken) {
  const [path, loop] = timeline.split("?");
  const options = [document.body.classList.contains("stepping") && `at=${taken}`, loop].filter(Boolean).join("&");
  find(".menu .timeline").setAttribute("href", `../${path}${options && "?"}${options}`);
  find("#step").textContent = find("#step").title = taken > 0 ? `after step ${numbers[taken - 1]}: ${page.app.selectedStep().action}` : "";
}

/** Shows the path and the step that stateright's script has selected. */
async function show() {
  const path = page.app.farthestStep().path || "/0";
  // An address without an offset names a whole path, whose cause comes first.
  const isStepping = /[?&]offset=/.test(location.hash);
  linkNextActions();
  if (path !== drawn?.path) {
    drawn = await draw(path);
  }
  const taken = Math.max(0, page.app.selectedStep().pathSteps().length - BEFORE_FIRST_ACTION);
  document.body.classList.toggle("stepping", isStepping);
  showStep(drawn, taken);
  find("#back").toggleAttribute("disabled", taken === 0);
  find("#forth").toggleAttribute("disabled", taken >= drawn.numbers.length);
  markStep(find("#panel"), taken);
  reveal(find(".path-list"), find(".is-selected-state"), 20);
  if (isStepping) {
    followStep(find("#panel"));
  } else {
    scrollTo(0, 0);
  }
}

/** @returns {void} */
function showFailure() {
  const message = document.createElement("p");
  message.role = "alert";
  message.textContent = failure ?? "This address leads nowhere. A link is only valid for the model, variant and settings that it was made for.";
  find("#panel").replaceChildren(message);
  find("#step").replaceChildren();
  document.body.classList.add("walking");
  drawn = undefined;
}

/** @param {boolean} isRunning Whether stateright's search is running. */
function offerPause(isRunning) {
  const button = find(".main-flex-left button");
  button.textContent = isRunning ? "Pause" : "Run to completion";
  button.onclick = async () => {
    await request(isRunning ? "/.pause" : "/.runtocompletion", { method: "POST" });
    offerPause(!isRunning);
  };
}

/** Puts stateright's heading and its state into one box, which can stay in view. */
function groupState() {
  const [box, step] = [document.createElement("div"), document.createElement("span")];
  [box.id, step.id] = ["state", "step"];
  find(".main-flex-right h2").after(step, find("#stepper"));
  find("#back").onclick = () => stepBy(-1);
  find("#forth").onclick = () => stepBy(1);
  box.append(find(".main-flex-right .heading-with-controls"), find(".font-small"));
  find(".main-flex-right").append(box);
}

/** @param {number} steps Negative to go back. */
function stepBy(steps) {
  const length = page.app.farthestStep().pathSteps().length;
  const offset = length - page.app.selectedStep().pathSteps().length - steps;
  location.replace(page.app.farthestStep().computeUriWithOffset(Math.min(Math.max(offset, 0), length - 1)));
}

/**
 * Replaces stateright's handler, which adds an entry to the browser's history for each step.
 * @param {unknown} _data
 * @param {KeyboardEvent} event
 * @returns {boolean} Whether the key is left to the browser.
 */
function stepByKey(_data, { key }) {
  const steps = { j: 1, ArrowDown: 1, k: -1, ArrowUp: -1 }[key];
  if (steps) {
    stepBy(steps);
  }
  return !steps;
}

/** Runs once stateright's script has started, and before it gets a response. */
function attach() {
  page.getProperty = page.getPropertyForState = (row) => row;
  page.app.onKeyDown = stepByKey;
  offerPause(false);
  page.app.status.subscribe(({ progress }) => offerPause(progress.startsWith("running")));
  const select = page.onhashchange;
  let opened = Promise.resolve();
  // One address at a time, or a long path could replace a shorter one that was chosen later.
  page.onhashchange = () => (opened = opened.then(select).then(show).catch(showFailure).then(() => find("#loading").replaceChildren()));
  page.onhashchange();
}

find(".main-flex-right .hscroll").replaceWith(find(".fencepost"));
groupState();
find(".main-flex-left h2").textContent = "Second search";
find(".main-flex-left h2").title = "stateright's own search. The verdicts below do not need it.";
// Without a fragment, the page shows no state.
if (!location.hash) {
  history.replaceState(null, "", "#/steps/0");
}
started.then(attach);
// `reload.mjs` passes whole URLs.
window.fetch = (route, options) => (typeof route === "string" ? request(route, options) : nativeFetch(route, options));
