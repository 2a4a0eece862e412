// Hands the current input to the user, as a link or as a file.

/** @import { Input } from "./protocol.mjs" */
import { call } from "./checker.mjs";
import { element, messageOf, notify } from "./dom.mjs";
import { encode } from "./link.mjs";

/** @param {Input} input */
export async function share(input) {
  try {
    history.replaceState(null, "", `#${await encode(input)}`);
  } catch (error) {
    return notify(messageOf(error));
  }
  const field = element("input", { value: location.href, readOnly: true, ariaLabel: "Link" });
  const isCopied = await navigator.clipboard?.writeText(field.value).then(() => true, () => false);
  notify(`${isCopied ? "Copied a" : "Copy this"} link with your input and its settings:`, field);
  field.select();
}

/**
 * @param {string} name
 * @param {string} text
 */
export function download(name, text) {
  element("a", { download: name, href: URL.createObjectURL(new Blob([text], { type: "application/toml" })) }).click();
}

/** @param {Input} input */
export async function downloadJobs(input) {
  const file = await call("jobFile", [input]).catch((error) => ({ error: messageOf(error) }));
  if ("error" in file) notify(`Nothing was downloaded: ${file.error}.`);
  else download("job.toml", file.text);
}
