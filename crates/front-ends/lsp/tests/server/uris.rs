//! Paths and `file` URIs.

#[path = "../../src/uri.rs"]
mod uri;

use std::path::Path;

use gen_lsp_types::Uri;

use uri::{of_path, to_path};

#[test]
fn every_spelling_of_a_local_file_has_the_same_path() {
    for uri in ["file:/a/b", "file://localhost/a/b", "FILE://LocalHost/a/b"] {
        assert_eq!(to_path(&Uri::from(uri)), Some("/a/b".into()), "{uri}");
    }
    let remote = Uri::from("file://localhost2/a");
    assert_eq!(to_path(&remote), Some("//localhost2/a".into()));
}

#[test]
fn a_path_survives_the_round_trip() {
    let uri = of_path(Path::new("/a b/c/../é#%.lock"));
    assert_eq!(uri.as_ref(), "file:///a%20b/%C3%A9%23%25.lock");
    assert_eq!(to_path(&uri), Some("/a b/é#%.lock".into()));
    assert_eq!(to_path(&Uri::from("untitled:Untitled-1")), None);
}
