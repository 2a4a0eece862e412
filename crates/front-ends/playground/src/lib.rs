//! The functions that the playground's worker calls. Arguments and results are JSON, whose types are in
//! `playground/src/protocol.mjs`.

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

/// Has panics and progress sent to the worker.
#[wasm_bindgen(start)]
pub fn start() {
    std::panic::set_hook(Box::new(|panic| host::panicked(&panic.to_string())));
    fencepost_search::PROGRESS_OBSERVER.get_or_init(|| |it| host::progress(it.states));
}

/// The built-in models, the model of `fencepost new`, that of `--job`, and the keywords of the language.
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

/// The jobs of an input as a file of their own, or the error of a setting.
#[wasm_bindgen(js_name = jobFile)]
pub fn job_file(input: &str) -> Result<String, JsError> {
    let result = match job_file::text(&serde_json::from_str(input)?) {
        Ok(text) => json!({ "text": text }),
        Err(error) => json!({ "error": error.title() }),
    };
    Ok(result.to_string())
}

/// The model of an input with its settings as a variant, or the reason why a file cannot have them.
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
