// Loads the built-in models, without which the page cannot start.

import { call } from "./checker.mjs";
import { byId, messageOf, notify } from "./dom.mjs";

export const catalogue = await call("catalogue", []).catch((error) => {
  notify(`The checker did not load (${messageOf(error)}). Reload the page in a current browser.`);
  byId("running").hidden = true;
  throw error;
});

/** @type {(text: string) => boolean} */
export const isBuiltIn = (text) => [catalogue.starter, catalogue.idealLock].includes(text) || catalogue.models.some((model) => model.text === text);
