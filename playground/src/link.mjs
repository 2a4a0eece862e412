// The fragment of a link: `1.`, then an `Input` as JSON, compressed with zlib and written in base64url.
// The checksum of zlib detects damage. .github/run_links.py writes such links too.
// For a job of the manual, it writes `run=` and the command, in percent-encoding.

/** @import { Catalogue, Input } from "./protocol.mjs" */
import { parseCommand } from "./command.mjs";
import { isInput } from "./protocol.mjs";

const FORMAT = 1;
const COMMAND = "run=";
const MAX_FRAGMENT_CHARS = 32 << 10;
const MAX_JSON_BYTES = 256 << 10;

const DAMAGED = "This link is damaged: a part is missing or has changed. Copy the whole link, or ask for the model as a file.";
const TOO_LARGE = "This model is too large for a link, which holds 256 KiB of text in 32 KiB. Share it as a file.";

/**
 * @param {BlobPart} data
 * @param {CompressionStream | DecompressionStream} stream
 */
async function piped(data, stream) {
  return new Uint8Array(await new Response(new Blob([data]).stream().pipeThrough(stream)).arrayBuffer());
}

/** @param {Input} input */
export async function encode(input) {
  const json = new TextEncoder().encode(JSON.stringify(input));
  const bytes = await piped(json, new CompressionStream("deflate"));
  const base64 = btoa(Array.from(bytes, (it) => String.fromCharCode(it)).join(""));
  const fragment = `${FORMAT}.${base64.replaceAll("+", "-").replaceAll("/", "_").replaceAll("=", "")}`;
  if (json.length > MAX_JSON_BYTES || fragment.length > MAX_FRAGMENT_CHARS) throw new Error(TOO_LARGE);
  return fragment;
}

/**
 * Rejects with a message for the user.
 * @param {string} fragment
 * @param {Catalogue} catalogue
 * @returns {Promise<Input>}
 */
export async function decode(fragment, catalogue) {
  // This also bounds the decompression, to about 25 MB.
  if (fragment.length > MAX_FRAGMENT_CHARS) throw new Error(TOO_LARGE);
  if (fragment.startsWith(COMMAND)) {
    try {
      return parseCommand(decodeURIComponent(fragment.slice(COMMAND.length)), catalogue);
    } catch (cause) {
      throw new Error(DAMAGED, { cause });
    }
  }
  const [, format, base64 = ""] = fragment.match(/^([1-9]\d?)\.(.*)$/) ?? [];
  if (Number(format) > FORMAT) {
    throw new Error(`This link has format ${format}, and this playground reads format ${FORMAT}. Open it in a newer release.`);
  }
  let json, input;
  try {
    const bytes = Uint8Array.from(atob(base64.replaceAll("-", "+").replaceAll("_", "/")), (it) => it.charCodeAt(0));
    json = await piped(bytes, new DecompressionStream("deflate"));
    if (json.length <= MAX_JSON_BYTES) input = JSON.parse(new TextDecoder("utf-8", { fatal: true }).decode(json));
  } catch (cause) {
    throw new Error(DAMAGED, { cause });
  }
  if (!isInput(input)) throw new Error(json.length > MAX_JSON_BYTES ? TOO_LARGE : DAMAGED);
  return input;
}
