// Added to the timeline and to stateright's page: reloads the page when the server has a new version of the model,
// and shows why a save has not been loaded.

/**
 * @typedef {object} Status
 * @property {string} version
 * @property {boolean} checking
 * @property {string | null} error
 * @property {[string, string][]} counterexamples The name and URL fragment of each.
 */

const POLL_MS = 500;
const START = "#/steps/0";
const pageVersion = new URL(import.meta.url).searchParams.get("version");

const banner = document.createElement("pre");
banner.id = "reload";
banner.role = "status";
banner.hidden = true;
banner.style.cssText = `position: sticky; top: 0; z-index: 2; flex: none; max-height: 40vh; overflow: auto; margin: 0;
  padding: .6rem 1rem; border: 0; border-radius: 0; font: 13px/1.45 ui-monospace, monospace; color: #1b1f24`;
document.body.prepend(banner);

/**
 * The counterexamples of the version on this page.
 * @type {Status["counterexamples"]}
 */
let counterexamples = [];

/** @param {Status} status */
function showBanner({ checking, error }) {
  const reason = checking ? "The saved model is being checked." : "The saved model has an error.";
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
 * Where to continue in a new version: at the counterexample of the same property, or on the same path.
 * @param {Status} status
 * @returns {Promise<string>} A URL fragment.
 */
async function destination(status) {
  const path = pathOf(location.hash);
  const properties = counterexamples.filter(([, fragment]) => pathOf(fragment) === path);
  if (properties.length > 0) {
    const current = new Map(status.counterexamples);
    const [name, previous] = properties.find(([name]) => current.has(name)) ?? properties[0];
    return current.get(name) === previous ? location.hash : (current.get(name) ?? START);
  }
  const exists = path.startsWith(START) && (await fetch(`/way${path.slice(START.length)}`)).ok;
  return exists ? location.hash : START;
}

/** @returns {Promise<void>} */
async function poll() {
  try {
    /** @type {Status} */
    const status = await (await fetch("/.reload")).json();
    if (status.version !== pageVersion) {
      history.replaceState(null, "", await destination(status));
      location.reload();
      return;
    }
    counterexamples = status.counterexamples;
    showBanner(status);
  } catch {
    // The command has ended, and may be started again.
    banner.hidden = true;
  }
  setTimeout(poll, POLL_MS);
}

await poll();
