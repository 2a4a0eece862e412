// Has the server check a configuration for as long as this page is open.

/**
 * @typedef {{ stage: "checking", name: string, states: number, seconds: number, has_preview: boolean }
 *   | { stage: "failed", error: string } | { stage: "ready" }} Progress
 */

/** @returns {void} */
function cancel() {
  navigator.sendBeacon(new URL(".cancel", import.meta.url));
}

/**
 * Starts the check of the configuration below which this script is served, unless it has started.
 * @returns {Promise<Progress>}
 */
export async function check() {
  addEventListener("pagehide", cancel);
  return (await fetch(new URL(".check", import.meta.url), { method: "POST" })).json();
}
