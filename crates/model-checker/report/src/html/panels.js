"use strict";
// What every page does with the markup of `panels.rs`: marks the selected step, and saves a drawing.

/**
 * How far to scroll until a part lies between two heights of the window. If it is too tall, its top counts.
 * @param {Element} part
 * @param {number} start
 * @param {number} end
 * @param {number} margin
 * @returns {number}
 */
function distanceTo(part, start, end, margin) {
  const { top, bottom } = part.getBoundingClientRect();
  return Math.min(top - margin - start, Math.max(0, bottom + margin - end));
}

/**
 * Scrolls a box, and nothing else, until a part of it is in sight.
 * @param {Element} box
 * @param {Element | null | undefined} part
 * @param {number} margin The pixels to show above and below the part, if there is room.
 */
function reveal(box, part, margin = 0) {
  if (!part) {
    return;
  }
  const start = box.getBoundingClientRect().top + box.clientTop;
  box.scrollTop += distanceTo(part, start, start + box.clientHeight, margin);
}

/**
 * Scrolls each listing to the selected step, or else to its first mark.
 * @param {ParentNode} root
 */
function revealStep(root) {
  for (const box of root.querySelectorAll(".scrolls")) {
    const part = box.querySelector("[data-current]") ?? (box.scrollTop ? null : box.querySelector(".marked"));
    reveal(box, part, 70);
  }
}

/**
 * Marks the row and the code of a step.
 * @param {ParentNode} root
 * @param {number} taken The number of the step, from 1.
 */
// oxlint-disable-next-line no-unused-vars -- The script of each page calls it.
function markStep(root, taken) {
  for (const link of root.querySelectorAll("a[data-step]")) {
    const last = Number(link.getAttribute("data-step"));
    link.toggleAttribute("data-current", Number(link.getAttribute("data-from") ?? last) <= taken && taken <= last);
  }
  revealStep(root);
}

/**
 * Scrolls the page to the row of the selected step, unless the reader has left the drawing for a panel below it.
 * @param {ParentNode} root
 */
// oxlint-disable-next-line no-unused-vars -- The script of each page calls it.
function followStep(root) {
  const row = [...root.querySelectorAll(".overlay [data-current]")].find((it) => it.getClientRects().length);
  const lanes = row?.closest(".diagram")?.querySelector(".lanes");
  if (!row || !lanes || (row.closest(".drawing")?.getBoundingClientRect().bottom ?? 0) <= innerHeight / 3) {
    return;
  }
  // The names of the lanes cover the top of the window. A page states what covers the bottom as its scroll padding.
  const start = parseFloat(getComputedStyle(lanes).top) + lanes.clientHeight;
  const end = innerHeight - (parseFloat(getComputedStyle(document.documentElement).scrollPaddingBottom) || 0);
  const spare = end - start - row.clientHeight;
  scrollBy(0, distanceTo(row, start, end, Math.max(0, Math.min(spare / 2, 100))));
}

// A hidden panel cannot scroll, so that is made up for when it is chosen.
document.addEventListener("change", ({ target }) => {
  const tabs = target instanceof Element && target.closest(".tabs");
  if (tabs) {
    revealStep(tabs);
  }
});

document.addEventListener("click", ({ target }) => {
  const svg = target instanceof Element && target.matches("a.save") && target.closest(".tools")?.previousElementSibling?.querySelector(".diagram > svg");
  if (svg) {
    const file = new Blob([new XMLSerializer().serializeToString(svg)], { type: "image/svg+xml" });
    target.setAttribute("href", URL.createObjectURL(file));
  }
});
