//! The links that `explore` prints once it is serving.
//!
//! The server has two pages: stateright's Explorer, and Fencepost's timeline page. A *path* is the
//! counterexample of one property.

use std::fmt::Write as _;

use fencepost_search::Counterexample;

use crate::counterexample::address;
use crate::options::ReportOptions;

/// The address to open, followed by the links to each property's path on both pages.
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

/// The line with the address to open, from which the user can reach all other pages.
#[must_use]
pub fn start(options: &ReportOptions) -> String {
    let address = address::stateright_start(options.invocation.explorer);
    format!("Open {address} in a browser. Press Ctrl-C to stop.\n")
}

/// Each entry of `paths` has a property's name and two links: to the timeline page at index 0, and
/// to the Explorer at index 1.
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
