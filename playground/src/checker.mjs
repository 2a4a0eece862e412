// Calls the module. Each call has a new worker, because only the end of a worker stops a search and frees its memory.

/** @import { Calls, Progress, Reply } from "./protocol.mjs" */

const compiled = WebAssembly.compileStreaming(fetch("fencepost.wasm"));
/** The worker's script is fetched once too, so that an open page can check without a connection. */
const script = fetch("worker.js").then(async (response) => {
  if (!response.ok) throw new Error(`worker.js: status ${response.status}`);
  return URL.createObjectURL(await response.blob());
});

/**
 * Rejects with the signal's reason, or with an error if the worker crashes.
 * @template {keyof Calls} Name
 * @param {Name} name
 * @param {Parameters<Calls[Name]>} parameters
 * @param {AbortSignal} [signal]
 * @param {(progress: Progress) => void} [onProgress]
 * @returns {Promise<ReturnType<Calls[Name]>>}
 */
export async function call(name, parameters, signal, onProgress) {
  const [module, url] = await Promise.all([compiled, script]);
  signal?.throwIfAborted();
  const worker = new Worker(url, { type: "module" });
  try {
    return await new Promise((resolve, reject) => {
      signal?.addEventListener("abort", () => reject(signal.reason));
      worker.onerror = (event) => reject(new Error(event.message ?? "the worker did not start"));
      /** @param {MessageEvent<Reply>} event */
      worker.onmessage = ({ data }) => {
        if ("progress" in data) onProgress?.(data.progress);
        else if ("result" in data) resolve(JSON.parse(data.result));
        else reject(new Error(data.crash));
      };
      worker.postMessage([module, name, ...parameters]);
    });
  } finally {
    worker.terminate();
  }
}
