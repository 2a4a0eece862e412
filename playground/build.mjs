// Builds the module and the page into target/site/playground.

import { execFileSync, spawnSync } from "node:child_process";
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { resolve } from "node:path";
import { build } from "esbuild";
import { SITE } from "./site.mjs";

const TARGET = "wasm32-unknown-unknown";
const builds = resolve("..", process.env.CARGO_TARGET_DIR ?? "target", "playground");
const output = resolve(SITE, "playground");

/**
 * Cargo runs in the package's directory. In the root, it would enable the features that the command's tests need.
 * @param {string} cwd
 * @param {string} command
 * @param {string[]} options
 */
function cargo(cwd, command, ...options) {
  const { status } = spawnSync("cargo", [command, "--locked", "--target-dir", builds, ...options], { cwd, stdio: "inherit" });
  if (status !== 0) process.exit(1);
}

const library = spawnSync("rustc", ["--print", "target-libdir", "--target", TARGET], { encoding: "utf8" });
if (library.status !== 0 || !existsSync(library.stdout.trim())) {
  console.error(`error: the playground needs Rust with the target for WebAssembly; run \`rustup target add ${TARGET}\``);
  process.exit(2);
}

cargo("../crates/front-ends/playground", "build", "--release", "--target", TARGET);
cargo("bindgen", "run", resolve(builds, TARGET, "release/fencepost_playground.wasm"), resolve("generated"));

const { metafile } = await build({
  entryPoints: ["src/index.html", "src/report.html", "src/page.css", "src/page.mjs", "src/worker.mjs", "src/report.mjs"],
  loader: { ".html": "copy" },
  outdir: output,
  bundle: true,
  minify: true,
  format: "esm",
  metafile: true,
});

// The passes that save the most with gzip. The last makes similar functions neighbours. `-Os` takes far longer, and saves no more.
const passes = ["--remove-unused-brs", "--optimize-instructions", "--vacuum", "--coalesce-locals", "--reorder-locals", "--reorder-functions-by-name"];
execFileSync(process.execPath, ["node_modules/binaryen/bin/wasm-opt", "generated/fencepost_bg.wasm", ...passes, "-o", resolve(output, "fencepost.wasm")]);

const packages = new Set(Object.keys(metafile.inputs).flatMap((it) => it.match(/(?<=^node_modules\/)(?:@[^/]+\/)?[^/]+/) ?? []));
const licences = [...packages].map((it) => `${it}\n\n${readFileSync(`node_modules/${it}/LICENSE`, "utf8")}`);
writeFileSync(resolve(output, "licences.txt"), licences.join("\n\n"));
