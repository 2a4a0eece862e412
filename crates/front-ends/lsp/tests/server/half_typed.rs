//! Seeded truncations and edits of the catalogue. The server survives a panic, but reports it, and these tests fail.

use fencepost_test_support::catalogue;
use fencepost_test_support::effort::{cases, sample};
use proptest::prelude::*;
use proptest::sample::{Index, select};

use crate::MODEL;
use crate::client::{Client, URI, list};

const INSERTIONS: [&str; 24] = [
    "",
    "\n",
    "\r\n",
    "\t",
    " ",
    "'''",
    "\"",
    "\\",
    "(",
    ")",
    "[",
    ".",
    ":",
    ",",
    "=",
    "#",
    "é",
    "🔒",
    " of ",
    "if ",
    "99999999999999999999",
    "1.5s",
    "\nstate\n",
    "\n[[variant]]\n",
];

fn boundary(text: &str, mut offset: usize) -> usize {
    offset = offset.min(text.len());
    while !text.is_char_boundary(offset) || text[..offset].ends_with('\r') {
        offset -= 1;
    }
    offset
}

/// Every range in an answer must lie in the text, which `excerpt` checks.
fn ask_everything(client: &mut Client, offset: usize) {
    let diagnostics = client.diagnostics();
    for diagnostic in &diagnostics {
        assert_eq!(
            diagnostic["source"],
            "fencepost",
            "{diagnostic}\n{}",
            client.text()
        );
        client.excerpt(&diagnostic["range"]);
    }
    for method in ["hover", "definition", "formatting", "semanticTokens/full"] {
        client.ask(method, offset);
    }
    if let Some(item) = list(&client.ask("completion", offset)).first() {
        client.excerpt(&item["textEdit"]["range"]);
    }
    let first = diagnostics
        .first()
        .map(|it| client.offset(&it["range"]["start"]));
    client.ask("codeAction", first.unwrap_or(offset));
}

#[test]
#[ignore = "slow"]
fn typing_a_model_from_its_start_breaks_nothing() {
    let mut client = Client::new();
    for (end, _) in sample(MODEL.char_indices().step_by(3)) {
        client.open(URI, &MODEL[..end]);
        ask_everything(&mut client, end);
    }
}

proptest! {
    #![proptest_config(ProptestConfig { failure_persistence: None, max_shrink_iters: 0, ..cases(32, 256) })]

    #[test]
    #[ignore = "slow"]
    fn editing_a_catalogue_file_breaks_nothing(
        file: Index,
        place: Index,
        removed in prop_oneof![Just(None), Just(Some(usize::MAX)), (0..40_usize).prop_map(Some)],
        inserted in select(&INSERTIONS[..]),
        is_code_file in prop::bool::weighted(0.2),
    ) {
        let (_, text) = file.get(catalogue::entries());
        // Without the header, and with two variants at most.
        let text = &text[text.find("\nname").unwrap_or(0)..];
        let text = &text[..text.match_indices("[[variant]]").nth(2).map_or(text.len(), |it| it.0)];
        let (uri, text) = match text.split("'''").nth(1).filter(|_| is_code_file) {
            Some(code) => ("file:///nowhere/a.lock", code),
            None => (URI, text),
        };
        let start = boundary(text, place.index(text.len()));
        let rest_of_line = text[start..].find('\n').unwrap_or(0);
        let end = boundary(text, start.saturating_add(removed.unwrap_or(rest_of_line)));
        let mut client = Client::new();
        client.open(uri, &[&text[..start], inserted, &text[end..]].concat());
        ask_everything(&mut client, start + inserted.len());
    }
}
