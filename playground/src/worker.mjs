// Runs the functions of the module, away from the page's thread.

/** @import { Calls, Input, Reply } from "./protocol.mjs" */
import { catalogue, check, describe, initSync, jobFile, modelFile } from "../generated/fencepost.js";

const PROGRESS_INTERVAL_MS = 100;
let nextProgress = 0;

/** @param {Reply} message */
const reply = (message) => postMessage(message);

// See crates/front-ends/playground/src/host.rs.
const fencepostHost = {
  /** @param {string} command */
  started: (command) => reply({ progress: { command } }),
  /** @param {string} verdicts */
  decided: (verdicts) => reply({ progress: { verdicts } }),
  /** @param {string} crash */
  panicked: (crash) => reply({ crash }),
  /** @param {number} states */
  progress(states) {
    if (Date.now() >= nextProgress) {
      nextProgress = Date.now() + PROGRESS_INTERVAL_MS;
      reply({ progress: { states } });
    }
  },
};
Object.assign(globalThis, { fencepostHost });

/** @param {MessageEvent<[WebAssembly.Module, keyof Calls, Input, number, number]>} event */
onmessage = ({ data: [module, name, input, ...limits] }) => {
  try {
    initSync({ module });
    reply({ result: { catalogue, check, describe, jobFile, modelFile }[name](JSON.stringify(input), ...limits) });
  } catch (error) {
    reply({ crash: String(error) });
  }
};
