import { spawnSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { resolve } from "node:path";
import { chromium } from "playwright-core";
import { SITE } from "../site.mjs";

const FENCEPOST = resolve(process.env.FENCEPOST ?? "../target/release/fencepost");
const compiled = new WebAssembly.Module(readFileSync(`${SITE}/playground/fencepost.wasm`));
let instances = 0;

export const directory = mkdtempSync(`${tmpdir()}/playground-`);
process.on("exit", () => rmSync(directory, { recursive: true }));

/** A new instance of the module. */
export async function instance() {
  const module = await import(`../generated/fencepost.js?${instances++}`);
  module.initSync({ module: compiled });
  return {
    catalogue: () => JSON.parse(module.catalogue()),
    describe: (input) => JSON.parse(module.describe(JSON.stringify(input))),
    jobFile: (input) => JSON.parse(module.jobFile(JSON.stringify(input))),
    modelFile: (input) => JSON.parse(module.modelFile(JSON.stringify(input))),
    check(input, seconds = 600, mebibytes = 1024) {
      let command;
      globalThis.fencepostHost = { started: (it) => (command = it), progress() {}, decided() {}, panicked: console.error };
      return { ...JSON.parse(module.check(JSON.stringify(input), seconds, mebibytes)), command };
    },
  };
}

export const catalogue = (await instance()).catalogue();
export const { models, starter } = catalogue;

export const ofText = (text, variant = null, set = {}) => ({ text, variant, set: Object.entries(set), property: [], accept: [], tryFaults: false });
export const builtIn = (name, ...rest) => ofText(models.find((it) => it.name === name).text, ...rest);

export const withoutTimes = (report) => report.replace(/\b\d+\.\d\d\ss(?=\.|<)/g, "TIME");

/** Runs a command line that begins with `fencepost`, on one thread. */
export function run(command) {
  const line = `${command.replace(/^fencepost/, '"$FENCEPOST"')} --threads 1`;
  const result = spawnSync("/bin/sh", ["-c", line], { cwd: directory, env: { FENCEPOST }, encoding: "utf8", maxBuffer: 1 << 28 });
  if (result.status === null || result.status > 3) throw new Error(`${command}: ${result.stderr}`);
  return result;
}

export const launch = (...args) => chromium.launch({ executablePath: process.env.CHROME ?? "/usr/bin/chromium", args });
