// Where the site is built, and a server for it.

import { fileURLToPath } from "node:url";
import { context } from "esbuild";

/** As in book.toml. */
export const SITE = fileURLToPath(new URL("../target/site", import.meta.url));

/**
 * Serves the site on loopback.
 * @param {number} [port] By default, the first free one from 8000.
 */
export async function serve(port) {
  const server = await context({ logLevel: "warning" });
  const address = await server.serve({ servedir: SITE, host: "127.0.0.1", port });
  return { url: `http://127.0.0.1:${address.port}/playground/`, close: () => server.dispose() };
}
