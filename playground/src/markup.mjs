// Adds to a report what a terminal cannot show: links to the manual, and a mark that follows a wrapped line.

import { element } from "./dom.mjs";

const PAGE_OF_MANUAL = /\bdocs\/((?:jobs|guides|reference|start)\/[a-z-]+)\.md\b/;

/** A line of an error with the carets below it. Only in ASCII is a column a character. */
const LINE_WITH_CARETS = /^( *\d+ \| [ -~]*)\n( *\| +)(\^+)/m;

/** @param {HTMLElement} root */
export function linkManual(root) {
  const walker = document.createTreeWalker(root, NodeFilter.SHOW_TEXT);
  /** @type {Text[]} */
  const texts = [];
  while (walker.nextNode()) texts.push(/** @type {Text} */ (walker.currentNode));
  for (const text of texts.filter(({ data, parentElement }) => PAGE_OF_MANUAL.test(data) && !parentElement?.closest("a, script, style, svg"))) {
    const link = (/** @type {string} */ page) => element("a", { href: `../${page}.html`, target: "_top" }, `docs/${page}.md`);
    text.replaceWith(...text.data.split(PAGE_OF_MANUAL).map((part, index) => (index % 2 ? link(part) : part)));
  }
}

/**
 * Marks what an error's carets point at, and hides them, because they would be misplaced below a wrapped line.
 * @param {string} text
 * @returns {(Node | string)[]}
 */
export function markCarets(text) {
  const found = LINE_WITH_CARETS.exec(text);
  if (!found) return [text];
  const [whole, line, indent, carets] = found;
  const [from, to] = [indent.length, indent.length + carets.length];
  return [
    text.slice(0, found.index) + line.slice(0, from),
    element("mark", {}, line.slice(from, to)),
    `${line.slice(to)}\n${indent.trimEnd()}`,
    element("span", { hidden: true }, indent.slice(indent.trimEnd().length) + carets),
    ...markCarets(text.slice(found.index + whole.length)),
  ];
}
