//! The links that `explore` prints once it is serving.

use std::fmt::Write as _;

use fencepost_search::Counterexample;

use crate::counterexample::address;
use crate::options::ReportOptions;

/// The address to open, set apart from those of the timeline page and of each property's path.
#[must_use]
pub fn links(paths: &[(&str, &Counterexample)], options: &ReportOptions) -> String {
    let addr = options.invocation.explorer;
    let paths = paths.iter().map(|(name, found)| {
        (
            *name,
            [
                address::address(addr, found),
                address::stateright_address(addr, found),
            ],
        )
    });
    link_list(&paths.collect::<Vec<_>>(), options)
}

/// The address to open, which leads to all others.
#[must_use]
pub fn start(options: &ReportOptions) -> String {
    let address = address::stateright_start(options.invocation.explorer);
    format!("Open {address} in a browser. Press Ctrl-C to stop.\n")
}

pub(crate) fn link_list(paths: &[(&str, [String; 2])], options: &ReportOptions) -> String {
    let addr = options.invocation.explorer;
    let mut text = start(options) + "\n";
    let links = |text: &mut String, page: usize| {
        for (name, links) in paths {
            let _ = writeln!(text, "  {name:<16}  {}", links[page]);
        }
    };
    links(&mut text, 1);
    let _ = writeln!(text, "\nOn the timeline page: {}", address::start(addr));
    links(&mut text, 0);
    text
}
