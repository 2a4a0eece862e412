//! The timeline page's embedded HTML, CSS and JavaScript, and the scripts that are added to stateright's page.

use fencepost_report::html::panels;

use crate::content::Content;
use crate::http;

const INDEX: &str = include_str!("page/index.htm");
const STYLE: [&str; 3] = [
    panels::BASE_STYLE,
    panels::STYLE,
    include_str!("page/app.css"),
];
/// The parts share one global scope.
const SCRIPT: [&str; 5] = [
    panels::SCRIPT,
    include_str!("page/address.js"),
    include_str!("page/server.js"),
    include_str!("page/view.js"),
    include_str!("page/app.js"),
];
const PANEL_SCRIPT: [&str; 2] = [panels::SCRIPT, include_str!("stateright/page.mjs")];
const PANEL_ROUTE: &str = "/panel.mjs";
const RELOAD_SCRIPT: &str = include_str!("page/reload.mjs");
const RELOAD_ROUTE: &str = "/reload.mjs";
const LISTING: &str = "{{listing}}";
/// The attribute that hides the link to stateright's Explorer when it is not running.
const HIDDEN: &str = "{{hidden}}";

/// Route prefix of path queries; action indices follow.
pub(super) const PATH_ROUTE: &str = "/way";

pub(super) fn index(listing: &Content, has_stateright: bool) -> serde_json::Result<String> {
    let index = INDEX.replace(HIDDEN, if has_stateright { "" } else { "hidden" });
    let time = match listing.product.world.program.timing {
        Some(_) => "Other delays than those offered are possible. ×N counts similar steps.",
        None => "A tick is the time a running client needs for one step of its program.",
    };
    let index = index.replace("{{time}}", time);
    Ok(index.replace(LISTING, &listing.json()?))
}

/// The content type and text of a style sheet or script.
pub(super) fn file(path: &str) -> Option<(&'static str, String)> {
    Some(match path {
        "/app.css" => (http::CSS, STYLE.concat()),
        "/app.js" => (http::JAVASCRIPT, SCRIPT.concat()),
        PANEL_ROUTE => (http::JAVASCRIPT, PANEL_SCRIPT.concat()),
        RELOAD_ROUTE => (http::JAVASCRIPT, RELOAD_SCRIPT.to_owned()),
        _ => return None,
    })
}

/// Makes stateright's page keep the drawing of the whole path, and mark the selected step in it.
pub(super) fn with_panel_script(html: &str) -> String {
    with_script(html, PANEL_ROUTE)
}

/// Makes a page, ours or stateright's, reload once the model is no longer this version.
pub(super) fn with_reload_script(html: &str, version: &str) -> String {
    with_script(html, &format!("{RELOAD_ROUTE}?version={version}"))
}

fn with_script(html: &str, address: &str) -> String {
    let script = format!("<script type=\"module\" src=\"{address}\"></script>");
    html.replacen("</head>", &format!("{script}\n</head>"), 1)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_listing_is_part_of_the_index() {
        let listing = crate::content::tests::content("one server");
        let index = index(&listing, true).unwrap();
        assert!(index.contains("\"world\":\"one server\""));
        assert!(!index.contains(LISTING));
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
