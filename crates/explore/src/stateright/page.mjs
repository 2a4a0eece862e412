// Added to stateright's page, after `panels.js`. It runs before stateright's own script, which is served unchanged.
//
// It sends that script's requests to this page's configuration, and asks for the brief responses of `responses.rs`.
// These have no drawings, so it loads one for the whole path.

/**
 * @typedef {object} Step One of the page's states.
 * @property {string} path
 * @property {() => Step[]} pathSteps
 * @typedef {object} Page What stateright's script defines.
 * @property {{ selectedStep: () => Step, farthestStep: () => Step }} app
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

/** @type {string | undefined} The path in the panel. */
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

/** @param {string} path */
async function draw(path) {
  /** @type {Panel} */
  const { html, numbers, timeline } = await (await request(`/.panel${path}`)).json();
  find("#panel").innerHTML = html;
  find(".menu .timeline").setAttribute("href", `../${timeline}`);
  for (const [index, item] of [...find(".path-list").children].entries()) {
    item.setAttribute("data-number", numbers[index - BEFORE_FIRST_ACTION] ?? "");
  }
  document.body.classList.toggle("walking", numbers.length > 0);
}

/** Shows the path and the step that stateright's script has selected. */
async function show() {
  const path = page.app.farthestStep().path || "/0";
  const isStepping = path === drawn || path.replace(/\/\d+$/, "") === drawn;
  if (path !== drawn) {
    await draw(path);
    drawn = path;
  }
  document.body.classList.toggle("stepping", isStepping);
  markStep(find("#panel"), page.app.selectedStep().pathSteps().length - BEFORE_FIRST_ACTION);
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
  document.body.classList.add("walking");
  drawn = undefined;
}

/** Runs once stateright's script has started, and before it gets a response. */
function attach() {
  page.getProperty = page.getPropertyForState = (row) => row;
  const select = page.onhashchange;
  let opened = Promise.resolve();
  // One address at a time, or a long path could replace a shorter one that was chosen later.
  page.onhashchange = () => (opened = opened.then(select).then(show).catch(showFailure).then(() => find("#loading").replaceChildren()));
  page.onhashchange();
}

find(".main-flex-right .hscroll").replaceWith(find(".fencepost"));
find(".main-flex-left h2").textContent = "Second search";
find(".main-flex-left h2").title = "stateright's own search. The verdicts below do not need it.";
// Without a fragment, the page shows no state.
if (!location.hash) {
  history.replaceState(null, "", "#/steps/0");
}
started.then(attach);
// `reload.mjs` passes whole URLs.
window.fetch = (route, options) => (typeof route === "string" ? request(route, options) : nativeFetch(route, options));
