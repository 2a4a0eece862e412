//! The timeline page's embedded HTML, CSS and JavaScript.

use super::content::Content;
use super::http;

const INDEX: &str = include_str!("page/index.htm");
const STYLE: &str = concat!(
    include_str!("page/base.css"),
    include_str!("page/diagram.css"),
    include_str!("page/app.css")
);
/// The parts share one global scope.
const SCRIPT: &str = concat!(
    include_str!("page/address.js"),
    include_str!("page/server.js"),
    include_str!("page/view.js"),
    include_str!("page/app.js"),
);
const LISTING: &str = "{{listing}}";
/// The attribute that hides the link to stateright's Explorer when it is not running.
const HIDDEN: &str = "{{hidden}}";

/// Route prefix of path queries; action indices follow.
pub(super) const PATH_ROUTE: &str = "/way";

pub(super) struct File {
    pub path: &'static str,
    /// The content type.
    pub kind: &'static str,
    pub content: String,
}

pub(super) fn files(listing: &Content, has_stateright: bool) -> serde_json::Result<[File; 3]> {
    let file = |path, kind, content| File {
        path,
        kind,
        content,
    };
    let index = INDEX.replace(HIDDEN, if has_stateright { "" } else { "hidden" });
    let time = match listing.product.world.program.timing {
        Some(_) => "Other delays than those offered are possible. ×N counts similar steps.",
        None => "A tick is the time a running client needs for one step of its program.",
    };
    let index = index.replace("{{time}}", time);
    let index = index.replace(LISTING, &listing.json()?);
    Ok([
        file("/", http::HTML, index),
        file("/app.css", http::CSS, STYLE.to_string()),
        file("/app.js", http::JAVASCRIPT, SCRIPT.to_string()),
    ])
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_listing_is_part_of_the_index() {
        let listing = crate::explore::content::tests::content("one server");
        let [File { content: index, .. }, ..] = files(&listing, true).unwrap();
        assert!(index.contains("\"world\":\"one server\""));
        assert!(!index.contains(LISTING));
    }

    #[test]
    fn the_page_loads_nothing_from_elsewhere() {
        for file in [INDEX, STYLE, SCRIPT] {
            assert!(!file.contains("//fonts") && !file.contains("https:"));
        }
    }
}
