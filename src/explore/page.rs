//! The files of the page.

use super::{Listing, http};

const INDEX: &str = include_str!("page/index.htm");
const STYLE: &str = concat!(include_str!("page/base.css"), include_str!("page/app.css"));
/// The script in parts, which share their names.
const SCRIPT: &str = concat!(
    include_str!("page/address.js"),
    include_str!("page/server.js"),
    include_str!("page/view.js"),
    include_str!("page/app.js"),
);
/// Where in the index the verdicts go.
const LISTING: &str = "{{listing}}";
/// The attribute that hides the link to stateright's Explorer when it is not running.
const HIDDEN: &str = "{{hidden}}";

/// Where there is an answer about a way: its choices stand behind it.
pub(super) const WAYS: &str = "/way";

/// A file of the page.
pub(super) struct File {
    /// Where it is.
    pub path: &'static str,
    /// What it is, as HTTP says it.
    pub kind: &'static str,
    pub content: String,
}

/// All files of the page.
pub(super) fn files(listing: &Listing, has_stateright: bool) -> serde_json::Result<[File; 3]> {
    let file = |path, kind, content| File {
        path,
        kind,
        content,
    };
    let index = INDEX.replace(HIDDEN, if has_stateright { "" } else { "hidden" });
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
        let listing = Listing {
            world: "one server".to_string(),
            findings: Vec::new(),
        };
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
