//! The JavaScript functions that the WebAssembly module calls during a check, to inform the web
//! worker that runs the module.

use wasm_bindgen::prelude::wasm_bindgen;

#[wasm_bindgen(js_namespace = fencepostHost)]
extern "C" {
    /// Reports the command line that runs the same check. It is called before any search.
    pub(crate) fn started(command: &str);

    /// Reports how many states the current search has visited. A model with real durations
    /// counts *zones*, which are sets of states that differ only in their timers.
    pub(crate) fn progress(states: usize);

    /// Reports the verdicts as text, before the search for a fix or for further faults.
    pub(crate) fn decided(text: &str);

    /// Reports the message of a panic. A WebAssembly trap follows.
    pub(crate) fn panicked(message: &str);
}
