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
function download(name, text) {
  element("a", { download: name, href: URL.createObjectURL(new Blob([text], { type: "application/toml" })) }).click();
}

/** @param {Input} input */
export async function downloadJobs(input) {
  const file = await call("jobFile", [input]).catch((error) => ({ error: messageOf(error) }));
  if ("error" in file) notify(`Nothing was downloaded: ${file.error}.`);
  else download("job.toml", file.text);
}

/**
 * The user's text is downloaded even if it has an error, because the download may be its only copy.
 * @param {string} name
 * @param {Input} input
 */
export async function downloadModel(name, input) {
  const file = await call("modelFile", [input]).catch((error) => ({ error: messageOf(error) }));
  download(name, "error" in file ? input.text : file.text);
  if ("error" in file) {
    notify(`${name} has only the text of the editor, without your settings: ${file.error}.`);
  } else if (file.variant) {
    const added = file.text === input.text ? "" : `Your settings are saved in ${name}, as its last variant. `;
    notify(`${added}To repeat this check, run:`, element("code", {}, `fencepost check ${name} --variant ${file.variant}`));
  }
}
