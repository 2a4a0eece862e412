// Makes Node start faster. Most processes of a test end before optimised code would pay for its compilation, so V8
// optimises only what has run for a long time. A new process also gets its full young generation sooner.
"use strict";

const COMMON = "--wasm-tiering-budget=1000000000 --semi-space-growth-factor=16";

/**
 * By major version, because V8 prints an error for a flag that it does not know. Node 24 gains nothing.
 * @type {Record<number, string | undefined>}
 */
const FLAGS = {
  20: `${COMMON} --interrupt-budget=100000000`,
  22: `${COMMON} --invocation-count-for-turbofan=1000000`,
};

const flags = FLAGS[Number.parseInt(process.versions.node, 10)];
if (flags) {
  require("node:v8").setFlagsFromString(flags);
}
