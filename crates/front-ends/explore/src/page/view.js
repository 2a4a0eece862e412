// Puts what is known onto the page. Text from the model goes in as text, never as markup.

const byId = (id) => document.getElementById(id);

/** An element with attributes and children; a child that is a string becomes text. */
function element(name, attributes, ...children) {
  const made = document.createElement(name);
  for (const [key, value] of Object.entries(attributes)) {
    if (value !== null && value !== false) {
      made.setAttribute(key, value === true ? "" : value);
    }
  }
  made.append(...children.filter((child) => child !== null));
  return made;
}

/** "1 step", "2 steps". */
const counted = (number, noun) => `${number} ${noun}${number === 1 ? "" : "s"}`;

/**
 * Shows what a text has in backquotes as code.
 * @param {string} text
 * @returns {(string | HTMLElement)[]}
 */
const prose = (text) => text.split(/`([^`]*)`/).map((part, index) => (index % 2 ? element("code", {}, part) : part));

/**
 * Whether a violation of this property is not tolerated.
 * @param {string} name
 * @returns {boolean}
 */
const isFailure = (name) => !listing.findings.some((finding) => finding.property === name && (finding.is_note || finding.label === "tolerated"));

function showListing(listing) {
  byId("world").textContent = listing.world;
  byId("findings").replaceChildren(...listing.findings.map(findingRow));
}

function findingRow(finding) {
  const isNote = finding.is_note && /^(violated|reached|unreachable)/.test(finding.verdict);
  const kind = isNote || finding.is_vacuous ? "note" : finding.verdict.split(" ")[0];
  const word = isNote && finding.verdict === "violated" ? "tolerated" : finding.label + (finding.is_vacuous ? " (vacuous)" : "");
  const link = finding.address
    ? element("a", { href: finding.address }, counted(finding.steps, "step"))
    : null;
  return element("tr", { "data-address": finding.address },
    element("th", { scope: "row" }, finding.property, element("small", {}, ...prose(finding.meaning))),
    element("td", {}, element("strong", { class: `verdict ${kind}` }, word), link));
}

/** Marks the findings whose counterexample this is, and says why the path is one. */
function showFindings({ header, difference }, address) {
  for (const row of byId("findings").children) {
    row.toggleAttribute("data-shown", row.dataset.address === address);
  }
  if (byId("explanation").shown !== header) {
    byId("explanation").innerHTML = byId("explanation").shown = header;
    offerReturn(byId("explanation"));
  }
  const both = element("a", { href: byId("stateright").href }, "Show both drawings");
  byId("replay").replaceChildren(...(difference ? [...prose(difference), " ", both] : []));
}

function showPath(route, { account, numbers }) {
  const entries = account.steps.map((step, index) => pathEntry(route, account, step, index, numbers[index]));
  byId("steps").replaceChildren(startEntry(route), ...entries);
  byId("stateright").hash = `${["/steps/0", ...route.choices].join("/")}?offset=${route.choices.length - route.at}`;
  const note = account.steps.length
    ? counted(account.states.at(-1).steps, "step")
    : "Nothing has happened yet. Choose below what happens first.";
  byId("path-note").textContent = note + loopNote(route, account);
}

function loopNote(route, account) {
  if (route.loop === null) {
    return "";
  }
  return `; ${stepsBetween(account, route.loop, account.steps.length)} can repeat forever`;
}

/**
 * Names the steps from one state of the path to a later one: "step 3", "steps 4 to 9".
 * @param {{ states: { steps: number }[] }} account
 * @param {number} from
 * @param {number} to
 * @returns {string}
 */
function stepsBetween(account, from, to) {
  const first = account.states[from].steps + 1;
  const last = account.states[to].steps;
  return first === last ? `step ${first}` : `steps ${first} to ${last}`;
}

function startEntry(route) {
  const here = route.at === 0;
  return element("li", { class: "start", "aria-current": here ? "step" : null },
    element("a", { href: writeAddress(route.choices, 0, route.loop) }, "the beginning"));
}

function pathEntry(route, account, step, index, number) {
  const taken = index + 1;
  const { time } = account.states[taken];
  const before = account.states[index].time;
  const repeats = route.loop !== null && index >= route.loop;
  const kinds = [
    step.violates.some(isFailure) ? "violates" : "",
    repeats ? "repeats" : "",
    time > before ? "ticks" : "",
  ];
  return element("li", { class: kinds.join(" "), "data-number": number, "aria-current": route.at === taken ? "step" : null },
    account.states[taken].when === null ? null : element("span", { class: "time" }, `t=${account.states[taken].when}`),
    element("a", { href: writeAddress(route.choices, taken, route.loop) }, ...prose(step.what)),
    ...marks(step),
    repeats && index === route.loop ? element("em", { class: "mark" }, "loop begins") : null);
}

/** What is to be said of a step besides what happens, in words. */
function marks(step) {
  return [
    step.fault ? element("em", { class: "mark fault" }, "fault") : null,
    ...step.violates.map(violationMark),
    ...step.notes.map((name) => noteMark(name, step)),
  ];
}

const violationMark = (name) => isFailure(name)
  ? element("strong", { class: "mark violation" }, `violates ${name}`)
  : element("em", { class: "mark note" }, `tolerated: ${name}`);
const noteMark = (name, step) =>
  element("em", { class: "mark note" }, `${step.reaches.includes(name) ? "reaches" : "tolerated:"} ${name}`);

function showMoves(route, moves) {
  byId("choices").replaceChildren(...moves.map((move) => moveEntry(route, move)));
}

/** A move that the path takes anyway leads on along the path. */
function moveEntry(route, move) {
  const follows = route.choices[route.at] === move.choice;
  const choices = follows ? route.choices : [...route.choices.slice(0, route.at), move.choice];
  const address = writeAddress(choices, route.at + 1, follows ? route.loop : null);
  return element("li", {},
    element("a", { href: address }, ...prose(move.what)),
    ...marks(move),
    follows ? element("em", { class: "mark" }, "on this path") : null);
}

function showState(route, account) {
  const state = account.states[route.at];
  const title = route.at === 0
    ? "The beginning"
    : `S${stepsBetween(account, route.at - 1, route.at).slice(1)} of ${account.states.at(-1).steps}: ${account.steps[route.at - 1].what}`;
  byId("here-title").textContent = state.when === null ? title : `${title} (t=${state.when.replaceAll(" ", "\u00a0")})`;
  document.title = [title, listing.name, "Fencepost"].filter(Boolean).join(" · ");
  byId("state").replaceChildren(...state.sections.flatMap((section) => [
    element("h3", {}, section.title),
    ...section.rows.map((row) => element("p", {}, element("b", {}, row.name),
      ...row.cells.flatMap((cell) => [" ", element("span", { class: cell.changed && "changed" }, ...prose(cell.text))]))),
  ]));
  byId("back").disabled = route.at === 0;
  byId("forth").disabled = route.at === account.steps.length;
}

/** What the monitors say of the step that led here, and of no other. */
function showJudgement(route, account, findings) {
  const meaning = (name) => findings.find((finding) => finding.property === name)?.violation ?? "";
  const step = route.at === 0 ? null : account.steps[route.at - 1];
  const lines = step
    ? [
      ...step.violates.map((name) => element("span", {}, violationMark(name), " ", ...prose(meaning(name)))),
      ...step.notes.map((name) => element("span", {}, noteMark(name, step), " ", ...prose(meaning(name)))),
    ]
    : [];
  if (route.loop !== null) {
    const address = writeAddress(route.choices, route.choices.length, route.loop);
    const loop = stepsBetween(account, route.loop, account.steps.length);
    lines.unshift(...findings.filter((finding) => finding.address === address).map((finding) =>
      element("span", {}, `Repeating ${loop} forever `, violationMark(finding.property), " ", ...prose(finding.violation))));
  }
  lines.push(...earlierViolations(route, account), ...sameState(route, account));
  byId("judgement").replaceChildren(...lines);
}

function earlierViolations(route, account) {
  return account.steps.slice(0, Math.max(0, route.at - 1)).flatMap((step, index) =>
    step.violates.filter(isFailure).map((name) => element("span", {}, "Earlier, ",
      element("a", { href: writeAddress(route.choices, index + 1, route.loop) }, `step ${account.states[index + 1].steps}`),
      ` violates ${name}.`)));
}

function sameState(route, account) {
  const other = account.states[route.at].same_as;
  if (other === route.at) {
    return [];
  }
  const name = other === 0 ? "at the beginning" : `after step ${account.states[other].steps}`;
  return [element("span", {}, "The same state as ",
    element("a", { href: writeAddress(route.choices, other, route.loop) }, name),
    ": whatever could happen there can happen here.")];
}

/**
 * Shows the drawing and the code. The server has escaped the model's text in them.
 * @param {{ figure: string, code: string }} panels
 * @param {number} taken
 */
function showPanels({ figure, code }, taken) {
  for (const [box, html] of [[byId("drawing"), figure], [byId("code"), code]]) {
    // Setting the same markup again would scroll back to its top.
    if (box.shown !== html) {
      box.innerHTML = box.shown = html;
    }
    markStep(box, taken);
  }
}

function showMessage(...children) {
  byId("message").replaceChildren(...children);
  byId("message").hidden = children.length === 0;
}

