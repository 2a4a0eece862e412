// Finds and makes elements. Strings become text, never markup.

/** @param {string} id */
export function byId(id) {
  return /** @type {HTMLElement & { value: string, disabled: boolean }} */ (document.getElementById(id));
}

/**
 * @template {keyof HTMLElementTagNameMap} Tag
 * @param {Tag} tag
 * @param {Partial<HTMLElementTagNameMap[Tag]>} properties
 * @param {(Node | string)[]} children
 * @returns {HTMLElementTagNameMap[Tag]}
 */
export function element(tag, properties, ...children) {
  const made = Object.assign(document.createElement(tag), properties);
  made.append(...children);
  return made;
}

/** @param {(Node | string)[]} content */
export const notify = (...content) => byId("notice").replaceChildren(...content);

/** @param {unknown} error */
export const messageOf = (error) => (error instanceof Error ? error.message : String(error));
