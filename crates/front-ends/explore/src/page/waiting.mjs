// Shows the progress of a check, and then loads the page that was asked for.

import { check } from "./check.mjs";

const POLL_MS = 200;

/**
 * @param {string} selector
 * @returns {HTMLElement}
 */
const find = (selector) => /** @type {HTMLElement} */ (document.querySelector(selector));

/** @param {string} error */
function showError(error) {
  document.title = find("h1").textContent = "This configuration cannot be shown";
  find("#error").textContent = error;
  find("#error").hidden = false;
  find("#checking").hidden = true;
}

/** @returns {Promise<void>} */
async function poll() {
  const progress = await check().catch(() => null);
  if (!progress) {
    showError("The server does not answer. Is fencepost still running?");
  } else if (progress.stage === "failed") {
    showError(progress.error);
  } else if (progress.stage === "ready") {
    location.reload();
  } else if (progress.has_preview && ["", "#/steps/0"].includes(location.hash)) {
    // A link to any other step waits, because the preview may number the actions differently.
    location.replace(`/preview${location.pathname}#/steps/0`);
  } else {
    find("h1").textContent = `Checking ${progress.name}`;
    find("#progress").textContent = `${progress.seconds} s; ${progress.states.toLocaleString("en")} states`;
    setTimeout(poll, POLL_MS);
  }
}

await poll();
