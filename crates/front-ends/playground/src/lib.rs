//! The WebAssembly module of the playground, which runs Fencepost in a browser.
//!
//! This file has the functions that the playground's web worker calls. Arguments and results are
//! JSON, whose types are in `playground/src/protocol.mjs`. An *input* is the model and the settings
//! that the user has entered on the page.

mod check;
mod describe;
mod host;
mod input;
mod job_file;
mod job_text;
mod meanings;
mod model_file;

use fencepost_language::syntax::tokens::keywords;
use serde_json::json;
use wasm_bindgen::prelude::*;

/// Installs the hooks that send panics and the progress of searches to the worker.
#[wasm_bindgen(start)]
pub fn start() {
    std::panic::set_hook(Box::new(|panic| host::panicked(&panic.to_string())));
    fencepost_search::PROGRESS_OBSERVER.get_or_init(|| |it| host::progress(it.states));
}

/// Returns the built-in models, the template of `fencepost new`, the ideal lock that `--job` uses,
/// and the keywords of the model language.
#[wasm_bindgen]
#[must_use]
pub fn catalogue() -> String {
    let models = fencepost_catalogue::entries().iter().map(|(name, text)| {
        json!({ "name": name, "path": fencepost_catalogue::path(name), "text": text })
    });
    json!({
        "models": Vec::from_iter(models),
        "starter": fencepost_loader::template::text("my-lock"),
        "idealLock": fencepost_loader::jobs::IDEAL_LOCK_TEXT,
        "keywords": Vec::from_iter(keywords()),
    })
    .to_string()
}

/// A model's errors, variants and settings.
#[wasm_bindgen]
pub fn describe(input: &str) -> Result<String, JsError> {
    Ok(describe::describe(&serde_json::from_str(input)?).to_string())
}

/// Returns the jobs of an input as a TOML file, or the error in one of the settings.
#[wasm_bindgen(js_name = jobFile)]
pub fn job_file(input: &str) -> Result<String, JsError> {
    let result = match job_file::text(&serde_json::from_str(input)?) {
        Ok(text) => json!({ "text": text }),
        Err(error) => json!({ "error": error.title() }),
    };
    Ok(result.to_string())
}

/// Returns the model of an input with the settings added as a variant, or the reason why a file
/// cannot have these settings.
#[wasm_bindgen(js_name = modelFile)]
pub fn model_file(input: &str) -> Result<String, JsError> {
    let result = match model_file::with_settings(&serde_json::from_str(input)?) {
        Ok((text, variant)) => json!({ "text": text, "variant": variant }),
        Err(error) => json!({ "error": error.title() }),
    };
    Ok(result.to_string())
}

/// The reports of `fencepost check` with `--timeout` and `--max-memory`, or its error.
#[wasm_bindgen]
pub fn check(input: &str, seconds: u32, mebibytes: usize) -> Result<String, JsError> {
    let limits = fencepost_search::Limits {
        time: Some(std::time::Duration::from_secs(seconds.into())),
        memory: Some(mebibytes.saturating_mul(1 << 20)),
        watch: Some(Default::default()),
        ..Default::default()
    };
    let input = serde_json::from_str(input)?;
    Ok(check::check(&input, &limits)
        .unwrap_or_else(|error| json!({ "error": input.reworded(error.as_str()) }))
        .to_string())
}
