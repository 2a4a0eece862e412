//! What the module tells its worker during a call.

use wasm_bindgen::prelude::wasm_bindgen;

#[wasm_bindgen(js_namespace = fencepostHost)]
extern "C" {
    /// The command that makes the same check, before any search.
    pub(crate) fn started(command: &str);

    /// The states or zones of the current search.
    pub(crate) fn progress(states: usize);

    /// The verdicts as text, before the search for a fix or for further faults.
    pub(crate) fn decided(text: &str);

    /// The message of a panic. A trap follows.
    pub(crate) fn panicked(message: &str);
}
