// Runs a check, and shows its progress and its report.

/** @import { Input, Progress } from "./protocol.mjs" */
import { call } from "./checker.mjs";
import { byId, element, messageOf } from "./dom.mjs";
import { linkManual, markCarets } from "./markup.mjs";

const MEBIBYTES = 1024;

/** A search ends itself at its time limit, except within a long step. It gets this much longer to report. */
const GRACE_MS = 10_000;

/** The label of a text report's closing block. On a phone it is repeated beside Check, because the report begins far below. */
const VERDICT = /^(?:PASSED|FAILED|UNKNOWN|AS EXPECTED)\b/m;

/** @type {AbortController | null} */
let running = null;
let checked = "";

export function stop() {
  running?.abort(new Error("You stopped the check."));
}

export function clear() {
  stop();
  [running, checked] = [null, ""];
  byId("outdated").hidden = true;
  show({ status: "Nothing was checked." });
  setBusy(false);
}

/** Shows that a check is about to begin. */
export function prepare() {
  clear();
  show({ status: "" });
  byId("progress").textContent = "Reading the model";
  setBusy(true);
}

/**
 * Marks a report that is not about this input.
 * @param {Input | null} input `null` while it is incomplete.
 */
export function compareWith(input) {
  const isOutdated = checked !== "" && checked !== JSON.stringify(input);
  byId("outdated").hidden = !isOutdated;
}

/**
 * Replaces any check that is running.
 * @param {Input} input
 * @param {number} seconds
 * @param {(fixed: Input) => void} applyFix
 */
export async function check(input, seconds, applyFix) {
  stop();
  const own = (running = new AbortController());
  const begin = performance.now();
  const elapsed = () => ((performance.now() - begin) / 1000).toFixed(1);
  /** @type {Progress} */
  const known = {};
  const showProgress = () => {
    const work = known.verdicts ? `Trying ${input.tryFaults ? "faults and " : ""}fixes` : "Searching";
    byId("progress").textContent = `${work} for ${elapsed()} s. States: ${(known.states ?? 0).toLocaleString("en")}`;
  };
  checked = JSON.stringify(input);
  compareWith(input);
  show({ status: "" });
  showProgress();
  setBusy(true);

  const frame = newFrame();
  const ticker = setInterval(showProgress, 200);
  const watchdog = setTimeout(() => own.abort(new Error(`The check exceeded the limit of ${seconds} s.`)), seconds * 1100 + GRACE_MS);
  try {
    const reports = await call("check", [input, seconds, MEBIBYTES], own.signal, (it) => {
      Object.assign(known, it);
      if (it.verdicts) show({ status: "", text: it.verdicts });
    });
    if ("error" in reports) {
      show({ status: "Nothing was checked.", text: reports.error });
    } else {
      const status = reports.reachedLimit
        ? `A search reached a limit, and what it left open is unknown. To check without limits, ${howToRun(known.command)}`
        : `Checked in ${elapsed()} s. In a terminal, ${howToRun(known.command)}`;
      show({ ...reports, status, command: known.command });
      // Without a connection, the frame never becomes ready.
      byId("undrawn").hidden = false;
      void frame.then((target) => running === own && draw(target, reports.html));
      byId("fix").onclick = () => reports.fixed && applyFix(reports.fixed);
    }
  } catch (error) {
    if (running !== own) return;
    const reason = own.signal.aborted ? messageOf(error) : `The checker crashed, perhaps for lack of memory (${messageOf(error)}).`;
    const result = known.verdicts ? "The verdicts below stand, but fixes and further faults are unknown." : "The result is unknown.";
    const next = known.command ? `To check on your machine, ${howToRun(known.command)}` : "Run `fencepost check` on your machine.";
    show({ status: `${reason} ${result} ${next}`, command: known.command, text: known.verdicts });
  } finally {
    clearInterval(ticker);
    clearTimeout(watchdog);
    if (running === own) setBusy(false);
  }
}

/**
 * The command names a file, unless the model is built in.
 * @param {string} [command]
 * @returns {string}
 */
const howToRun = (command = "") => (/^fencepost check \S+\.toml\b/.test(command) ? "download the model and run:" : "run:");

/** @param {boolean} isBusy */
function setBusy(isBusy) {
  byId("result").ariaBusy = String(isBusy);
  byId("running").hidden = !isBusy;
  byId("stop").hidden = !isBusy || !running;
}

/** @param {{ status: string, command?: string, text?: string, fixed?: Input | null }} parts */
function show({ status, command = "", text = "", fixed }) {
  byId("fix").hidden = !fixed;
  const verdict = text.match(VERDICT)?.[0];
  byId("verdict").hidden = !verdict;
  byId("verdict").textContent = `${verdict ?? ""} ↓`;
  byId("status").textContent = status;
  byId("command").textContent = command;
  byId("text").replaceChildren(...markCarets(text));
  byId("text").classList.toggle("error", text.startsWith("error"));
  linkManual(byId("text"));
  byId("view").hidden = byId("report").hidden = byId("undrawn").hidden = true;
}

/**
 * Puts the drawn report in place of the text.
 * @param {Window} frame
 * @param {string} html
 */
function draw(frame, html) {
  byId("view").hidden = byId("report").hidden = false;
  byId("undrawn").hidden = true;
  frame.postMessage(html, "*");
}

/**
 * Loads an empty frame while the search runs. It has no origin, so the report's script cannot reach the page or the drafts.
 * @returns {Promise<Window>} Resolves once its script has run.
 */
function newFrame() {
  const frame = element("iframe", { title: "Report", src: "report.html" });
  frame.sandbox.add("allow-scripts", "allow-downloads", "allow-top-navigation-by-user-activation");
  byId("report").replaceChildren(frame);
  return new Promise((resolve) => {
    window.onmessage = ({ source }) => source && source === frame.contentWindow && resolve(source);
  });
}
