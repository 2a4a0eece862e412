// Added to the timeline and to stateright's page: reloads the page when the server has a new version of the model
// or a further result of its check, and shows why a save has not been loaded.

import { check } from "./check.mjs";

/**
 * @typedef {object} Status
 * @property {string} version
 * @property {boolean} checking
 * @property {string | null} error
 * @property {"verdicts" | "advice" | "lock" | null} pending What the check is still searching for.
 * @property {string} mount The start of the URLs of this result. It is "/preview" while the verdicts are pending.
 * @property {string} configuration Its name.
 * @property {[string, string][]} counterexamples The name and URL fragment of each.
 */

const POLL_MS = 500;
const START = "#/steps/0";
const { pathname, searchParams } = new URL(import.meta.url);
const [pageVersion, pagePending] = [searchParams.get("version"), searchParams.get("pending")];
const pageMount = pathname.slice(0, pathname.lastIndexOf("/"));

const banner = document.createElement("pre");
banner.id = "reload";
banner.role = "status";
banner.hidden = true;
banner.style.cssText = `position: sticky; top: 0; z-index: 8; flex: none; max-height: 40vh; overflow: auto; margin: 0;
  padding: .6rem 1rem; border: 0; border-radius: 0; font: 13px/1.45 ui-monospace, monospace; color: #1b1f24`;
document.body.prepend(banner);

/**
 * The version on this page.
 * @type {Status | undefined}
 */
let shown;

/** @param {Pick<Status, "checking" | "error">} status */
function showBanner({ checking, error }) {
  const reason = checking ? "The saved model is being checked." : "The saved model cannot be shown.";
  const text = `${reason} This page shows the previous version.${error ? `\n\n${error}` : ""}`;
  // Replacing equal text would clear the user's selection.
  if (banner.textContent !== text) {
    banner.textContent = text;
  }
  banner.style.background = error ? "#ffebe9" : "#fff8c5";
  banner.hidden = !checking && !error;
}

/**
 * @param {string} fragment
 * @returns {string} The fragment without its selected step and loop.
 */
function pathOf(fragment) {
  return fragment.split("?")[0];
}

/**
 * Where to continue in a new result: at the counterexample of the same property, or on the same path.
 * @param {Status} status
 * @returns {Promise<string | null>} A URL fragment, or null if the page stays as it is.
 */
async function destination(status) {
  const path = pathOf(location.hash);
  const properties = shown?.counterexamples.filter(([, fragment]) => pathOf(fragment) === path) ?? [];
  const current = new Map(status.counterexamples);
  if (status.mount !== pageMount && !properties.some(([name]) => current.has(name))) {
    // A preview and the whole result may number the actions differently. So a path in the preview stays there
    // until the model is saved, and a path in the previous version waits for the new verdicts.
    const stays = status.version === pageVersion || status.pending === "verdicts";
    return stays && ![START, ""].includes(path) ? null : START;
  }
  if (status.mount === pageMount && status.version === pageVersion) {
    // Advice changes no path.
    return location.hash;
  }
  if (properties.length > 0) {
    const [name, previous] = properties.find(([name]) => current.has(name)) ?? properties[0];
    return current.get(name) === previous ? location.hash : (current.get(name) ?? START);
  }
  // The fix may be another one now, or the command may have been started with another variant.
  const isComparable = status.configuration === shown?.configuration && path.startsWith(START);
  const exists = isComparable && (await fetch(new URL(`way${path.slice(START.length)}`, import.meta.url))).ok;
  return exists ? location.hash : START;
}

/** @returns {Promise<void>} */
async function poll() {
  try {
    const response = await fetch(new URL(".reload", import.meta.url));
    if (response.ok) {
      /** @type {Status} */
      const status = await response.json();
      if (status.version === pageVersion && status.pending === pagePending) {
        shown = status;
      } else {
        const fragment = await destination(status);
        if (fragment !== null) {
          const page = status.mount === pageMount ? "" : status.mount + location.pathname.slice(pageMount.length);
          history.replaceState(null, "", page + fragment);
          location.reload();
          return;
        }
      }
      showBanner({ checking: status.checking || status.version !== pageVersion, error: status.error });
    } else {
      // In a new version, a variant or a fix is only checked on request.
      const progress = await check();
      const error = progress.stage === "failed" ? progress.error : null;
      showBanner({ checking: !error, error });
    }
  } catch {
    // The command has ended, and may be started again.
    banner.hidden = true;
  }
  setTimeout(poll, POLL_MS);
}

await poll();
