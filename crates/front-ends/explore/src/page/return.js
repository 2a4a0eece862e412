// Makes "Back to the counterexample" lead to the counterexample that the user has left. The markup is that of `path_header.rs`.

/** The tab stores the property under this key, so that a reload and the other page know it too. */
const LAST_COUNTEREXAMPLE = "fencepost-counterexample";

/**
 * Remembers the counterexample that is shown, or shows the link to the remembered counterexample.
 * @param {ParentNode} root Contains the header of a path.
 */
// oxlint-disable-next-line no-unused-vars -- The script of each page calls it.
function offerReturn(root) {
  const property = root.querySelector("[data-counterexample]")?.getAttribute("data-counterexample");
  const links = [...root.querySelectorAll("a.return")];
  try {
    if (property) {
      sessionStorage.setItem(LAST_COUNTEREXAMPLE, property);
    }
    const last = sessionStorage.getItem(LAST_COUNTEREXAMPLE);
    const chosen = links.find((link) => link.getAttribute("data-property") === last) ?? links[0];
    links.forEach((link) => link.toggleAttribute("hidden", link !== chosen));
  } catch {
    // The browser forbids storage. The first link stays, and names its property.
  }
}
