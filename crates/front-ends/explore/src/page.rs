//! The timeline page's embedded HTML, CSS and JavaScript, and the scripts that are added to stateright's page.
//!
//! A *listing* has the verdicts of one configuration of the model, and a *mount* is the URL prefix of that configuration. A
//! *preview* is the result of a short search, which is shown while the full check runs.

use fencepost_report::html::page::fill;
use fencepost_report::html::panels;
use serde_json::json;

use crate::listing::Listing;
use crate::mount::Mount;
use crate::{Pending, http, stateright};

const INDEX: &str = include_str!("page/index.htm");
const WAITING: &str = include_str!("page/waiting.htm");
const STYLE: [&str; 4] = [
    panels::BASE_STYLE,
    panels::STYLE,
    include_str!("page/shared.css"),
    include_str!("page/app.css"),
];
/// The parts share one global scope.
const SCRIPT: [&str; 6] = [
    panels::SCRIPT,
    RETURN_SCRIPT,
    include_str!("page/address.js"),
    include_str!("page/server.js"),
    include_str!("page/view.js"),
    include_str!("page/app.js"),
];
const PANEL_SCRIPT: [&str; 3] = [
    panels::SCRIPT,
    RETURN_SCRIPT,
    include_str!("stateright/page.mjs"),
];
const RETURN_SCRIPT: &str = include_str!("page/return.js");
const RELOAD_SCRIPT: &str = include_str!("page/reload.mjs");

/// Route prefix of path queries; action indices follow.
pub(super) const PATH_ROUTE: &str = "/way";

pub(super) fn index(listing: &Listing, menu: &str) -> String {
    let parts = [
        ("menu", menu),
        ("header", &listing.header),
        ("legend", listing.legend),
        ("time", listing.time),
        ("listing", &listing.json),
    ];
    fill(INDEX, &parts)
}

/// Renders the placeholder for a `page` of a configuration that is still being checked.
pub(super) fn waiting(mount: &Mount, page: &str) -> String {
    let parts = [
        ("mount", &*mount.to_string()),
        ("hint", "Leaving this page stops the check."),
        (
            "below",
            &format!("<p><a href=\"{page}\">Back to the first configuration</a></p>"),
        ),
    ];
    fill(WAITING, &parts)
}

/// Renders the placeholder for a `page` of the command line's configuration, while that configuration has no verdicts.
pub(super) fn before_verdicts(page: &str, preview: Option<&Listing>) -> String {
    let answer = preview.map(|preview| {
        let (mount, header) = (Mount::preview(), &preview.header);
        format!("<p><a href=\"{mount}{page}#/steps/0\">Open the first counterexample that was found</a></p>{header}")
    });
    let parts = [
        ("hint", "Ctrl-C in the terminal stops the check."),
        ("below", &answer.unwrap_or_default()),
    ];
    fill(WAITING, &parts)
}

/// Renders the menu's links within the configuration. They are the same for every path, so no link moves while a path loads.
pub(super) fn own_links(listing: &Listing) -> String {
    let link = listing.first_failure.and_then(|name| {
        let address = listing.address(name)?;
        Some(format!(
            "<a class=\"bug\" href=\"{address}\">Show the counterexample: <code>{name}</code></a> "
        ))
    });
    link.unwrap_or_default() + "<a class=\"all\" href=\"#/steps/0\">All verdicts</a> "
}

/// The content type and text of a style sheet or script.
pub(super) fn file(path: &str) -> Option<(&'static str, String)> {
    Some(match path {
        "/app.css" => (http::CSS, STYLE.concat()),
        "/app.js" => (http::JAVASCRIPT, SCRIPT.concat()),
        "/panel.css" => (http::CSS, stateright::STYLE.concat()),
        "/panel.mjs" => (http::JAVASCRIPT, PANEL_SCRIPT.concat()),
        "/reload.mjs" => (http::JAVASCRIPT, RELOAD_SCRIPT.to_owned()),
        "/check.mjs" => (http::JAVASCRIPT, include_str!("page/check.mjs").to_owned()),
        "/waiting.mjs" => (
            http::JAVASCRIPT,
            include_str!("page/waiting.mjs").to_owned(),
        ),
        _ => return None,
    })
}

/// Adds the menu and the panel to stateright's page, and defers its script until ours has run.
pub(super) fn with_panel(html: &str, menu: &str) -> String {
    let panel = fill(include_str!("stateright/panel.htm"), &[("menu", menu)]);
    let html = html.replacen("<script src=\"app.js\"></script>", &panel, 1);
    // With an underscore, the language tag is not valid.
    let html = html.replacen("lang=\"en_US\"", "lang=\"en-US\"", 1);
    in_head(&html, "<link rel=\"stylesheet\" href=\"/panel.css\">")
}

/// Adds a script that reloads a page when the model's version changes, or when its check has a further result.
pub(super) fn with_reload_script(
    html: &str,
    mount: &Mount,
    version: &str,
    pending: Option<Pending>,
) -> String {
    let pending = json!(pending)
        .as_str()
        .map(|name| format!("&amp;pending={name}"));
    let source = format!(
        "{mount}/reload.mjs?version={version}{}",
        pending.unwrap_or_default()
    );
    in_head(
        html,
        &format!("<script type=\"module\" src=\"{source}\"></script>"),
    )
}

fn in_head(html: &str, element: &str) -> String {
    html.replacen("</head>", &format!("{element}\n</head>"), 1)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_listing_is_part_of_the_index() {
        let listing =
            Listing::without_verdicts(&crate::content::tests::content("one server")).unwrap();
        let index = index(&listing, "");
        assert!(index.contains("\"world\":\"one server\""));
        assert!(!index.contains("{{"));
    }

    #[test]
    fn the_page_loads_nothing_from_elsewhere() {
        for file in [INDEX, RELOAD_SCRIPT]
            .iter()
            .chain(&STYLE)
            .chain(&SCRIPT)
            .chain(&PANEL_SCRIPT)
        {
            assert!(!file.contains("//fonts") && !file.contains("https:"));
        }
    }
}
