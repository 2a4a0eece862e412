//! The links that `explore` prints once it is serving.

use std::fmt::Write as _;

use fencepost_search::Counterexample;

use crate::explore;
use crate::report::options::ReportOptions;

/// Links to both Explorer pages, and to the path of each of these properties.
#[must_use]
pub fn links(paths: &[(&str, &Counterexample)], options: &ReportOptions) -> String {
    let addr = options.invocation.explorer;
    let paths = paths.iter().map(|(name, found)| {
        (
            *name,
            [
                explore::address(addr, found),
                explore::stateright_address(addr, found),
            ],
        )
    });
    link_list(&paths.collect::<Vec<_>>(), options)
}

pub(in crate::report) fn link_list(
    paths: &[(&str, [String; 2])],
    options: &ReportOptions,
) -> String {
    let addr = options.invocation.explorer;
    let mut text = format!(
        "Open {} in a browser. Ctrl-C ends it.\n",
        explore::stateright_start(addr)
    );
    let links = |text: &mut String, page: usize| {
        for (name, links) in paths {
            let _ = writeln!(text, "  {name:<16}  {}", links[page]);
        }
    };
    links(&mut text, 1);
    let _ = writeln!(text, "\nOn the timeline page: {}", explore::start(addr));
    links(&mut text, 0);
    text
}
