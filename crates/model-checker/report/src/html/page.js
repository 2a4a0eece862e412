// Shows one counterexample at a time and walks through its steps. The page can be read without this.
// Text goes in as text, never as markup. The address says what is shown: #lost-update/7.

const cases = JSON.parse(document.getElementById("moves").textContent);
const sections = cases.map((one) => document.getElementById(one.id));
/** Which counterexample is shown, and how many of its steps have been taken. */
const first = Math.max(0, cases.findIndex((one) => one.featured));
let shown = first;
/** In a frame's `srcdoc`, a fragment would lead to the page around it. */
const hasAddress = location.protocol !== "about:";
const taken = cases.map((one) => one.shown);

/** An element with attributes and children; a child that is a string becomes text. */
function element(name, attributes, ...children) {
  const made = document.createElement(name);
  for (const [key, value] of Object.entries(attributes)) {
    if (value !== null) {
      made.setAttribute(key, value);
    }
  }
  made.append(...children);
  return made;
}

function prepare(one, index) {
  const section = sections[index];
  const button = (label, key, go) => {
    const made = element("button", { type: "button" }, label, " ", element("kbd", {}, key));
    made.addEventListener("click", go);
    return made;
  };
  section.querySelector(".bar nav").append(
    button("Back", "←", () => walk(-1)),
    button("Forward", "→", () => walk(1)));
  section.querySelectorAll(".steps .what").forEach((what, step) => {
    const made = element("button", { type: "button", class: "what" }, ...what.childNodes);
    made.addEventListener("click", () => walk(step - taken[shown]));
    what.replaceWith(made);
  });
}

/** The links between counterexamples, if there are several. */
function prepareOthers() {
  const others = document.getElementById("others");
  if (!others) {
    return;
  }
  others.hidden = cases.length < 2;
  others.append(...cases.map((one) => element("a", { href: `#${one.id}` }, one.id)));
}

function goTo(index, step) {
  shown = index;
  taken[index] = Math.max(0, Math.min(step, cases[index].steps.length));
  // The address is replaced, so that going back leaves the page and does not walk all the way.
  if (hasAddress) {
    location.replace(`#${cases[index].id}/${taken[index]}`);
  }
  show();
}

function walk(by) {
  goTo(shown, taken[shown] + by);
  followStep(sections[shown]);
}

function show() {
  const one = cases[shown];
  const step = taken[shown];
  sections.forEach((section, index) => section.classList.toggle("shown", index === shown));
  document.querySelectorAll("#others a, .overview a").forEach((link) =>
    link.getAttribute("href") === `#${one.id}` ? link.setAttribute("aria-current", "true") : link.removeAttribute("aria-current"));
  document.querySelectorAll(".world tr").forEach((row) =>
    row.toggleAttribute("data-shown", row.querySelector("a")?.getAttribute("href") === `#${one.id}`));
  showStep(sections[shown], one, step);
}

function showStep(section, one, step) {
  section.querySelector(".now").textContent = step === 0 ? "The beginning" : one.steps[step - 1].title;
  const [back, forward] = section.querySelectorAll(".bar button");
  back.disabled = step === 0;
  forward.disabled = step === one.steps.length;
  section.querySelector(".state").replaceChildren(
    element("dl", {}, ...(one.steps[step - 1]?.details ?? []).flatMap(([label, text]) =>
      [element("dt", {}, label), element("dd", {}, element("code", {}, text))])),
    ...stateTables(one.states[step]));
  section.querySelectorAll(".steps li").forEach((entry, index) =>
    index === step ? entry.setAttribute("aria-current", "step") : entry.removeAttribute("aria-current"));
  reveal(section.querySelector(".steps"), section.querySelector(".steps [aria-current]"));
  markStep(section, step);
}

function stateTables(state) {
  return [
    ...state.services.map(({ name, titles, rows }) => stateTable(name, ["", ...titles], rows)),
    stateTable("Clients", ["Client", "Does", "Token", "In memory", "Knows"], state.clients),
    ...state.messages.length ? [stateTable("Messages in flight", ["Route", "Contents"], state.messages)] : [],
  ];
}

function stateTable(caption, titles, rows) {
  const row = ({ name, cells, changed }) => element("tr", {}, element("th", { scope: "row" }, name),
    ...cells.map((text, index) => element("td", { class: changed.includes(index) ? "changed" : null }, text)));
  const head = titles.map((title) => element("th", { scope: "col" }, title));
  return element("div", { class: "scroll" }, element("table", {}, element("caption", {}, caption),
    element("thead", {}, element("tr", {}, ...head)), element("tbody", {}, ...rows.map(row))));
}

/** Shows what the address says, if it speaks of a counterexample. */
function followAddress(hash) {
  const [id, step] = hash.slice(1).split("/");
  const index = cases.findIndex((one) => one.id === id);
  if (index < 0) {
    return false;
  }
  shown = index;
  sections[index].closest("details")?.toggleAttribute("open", true);
  if (/^[0-9]+$/.test(step ?? "")) {
    taken[index] = Math.min(Number(step), cases[index].steps.length);
  }
  show();
  return true;
}

function followLink(hash) {
  // An address without a fragment is the one with which the page has opened.
  if (!hash && cases.length) {
    shown = first;
    show();
  }
  if (followAddress(hash) && hash.includes("/")) {
    followStep(sections[shown]);
  }
  const target = document.getElementById(hash.slice(1));
  target?.closest("details")?.toggleAttribute("open", true);
  const top = target?.getBoundingClientRect().top;
  if (top < 0 || top > innerHeight / 2) {
    target.scrollIntoView();
  }
}

addEventListener("hashchange", () => followLink(location.hash));
addEventListener("click", (event) => {
  const hash = event.target.closest("a[href^='#']")?.getAttribute("href");
  if (hash && !hasAddress) {
    event.preventDefault();
    followLink(hash);
  }
});

const keys = {
  ArrowRight: () => walk(1),
  j: () => walk(1),
  ArrowLeft: () => walk(-1),
  k: () => walk(-1),
  Home: () => walk(-Infinity),
  End: () => walk(Infinity),
  n: () => goTo((shown + 1) % cases.length, taken[(shown + 1) % cases.length]),
  p: () => goTo((shown + cases.length - 1) % cases.length, taken[(shown + cases.length - 1) % cases.length]),
};

if (cases.length) {
  document.body.classList.add("walks");
  cases.forEach(prepare);
  prepareOthers();
  if (followAddress(location.hash)) {
    sections[shown].scrollIntoView();
  } else {
    show();
  }
  addEventListener("change", show);
  addEventListener("keydown", (event) => {
    const go = keys[event.key];
    if (go && sections[shown].checkVisibility() && !event.ctrlKey && !event.metaKey && !event.altKey) {
      event.preventDefault();
      go();
    }
  });
}
