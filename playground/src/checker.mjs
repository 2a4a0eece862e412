// Calls the module. Each call has a new worker, because only the end of a worker stops a search and frees its memory.

/** @import { Calls, Progress, Reply } from "./protocol.mjs" */

const compiled = WebAssembly.compileStreaming(fetch("fencepost.wasm"));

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
  const worker = new Worker("worker.js", { type: "module" });
  try {
    return await new Promise((resolve, reject) => {
      signal?.addEventListener("abort", () => reject(signal.reason));
      worker.onerror = (event) => reject(new Error(event.message ?? "worker.js did not load"));
      /** @param {MessageEvent<Reply>} event */
      worker.onmessage = ({ data }) => {
        if ("progress" in data) onProgress?.(data.progress);
        else if ("result" in data) resolve(JSON.parse(data.result));
        else reject(new Error(data.crash));
      };
      compiled.then((module) => worker.postMessage([module, name, ...parameters])).catch(reject);
    });
  } finally {
    worker.terminate();
  }
}
