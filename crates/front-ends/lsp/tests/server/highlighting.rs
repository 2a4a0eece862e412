use fencepost_test_support::catalogue;
use serde_json::{Value, json};

use crate::MODEL;
use crate::client::{Client, URI, list};

/// The text and the type of each token.
fn tokens(text: &str) -> Vec<(String, String)> {
    let mut client = Client::uninitialized();
    let result = client.call("initialize", json!({})).unwrap();
    let types = list(&result["capabilities"]["semanticTokensProvider"]["legend"]["tokenTypes"]);
    client.open(URI, text);
    let numbers: Vec<_> = list(&client.ask("semanticTokens/full", 0)["data"])
        .iter()
        .filter_map(Value::as_u64)
        .collect();
    let (mut line, mut column) = (0, 0);
    let token = |it: &[u64]| {
        column = if it[0] == 0 { column + it[1] } else { it[1] };
        line += it[0];
        let at = |character| json!({ "line": line, "character": character });
        let range = json!({ "start": at(column), "end": at(column + it[2]) });
        let name = types[usize::try_from(it[3]).unwrap()].as_str().unwrap();
        (client.excerpt(&range).to_owned(), name.to_owned())
    };
    numbers.chunks(5).map(token).collect()
}

fn line(text: &str) -> String {
    let tokens = tokens(text).into_iter();
    tokens
        .map(|(text, name)| format!("{text}/{name} "))
        .collect()
}

#[test]
fn every_token_of_code_has_the_type_of_its_meaning() {
    for text in [MODEL, &MODEL.replace('\n', "\r\n")] {
        let found = line(text);
        for expected in [
            "owner/property :/operator grant/type # der Träger 🔒/comment",
            "owner/property =/operator caller/keyword for/keyword lease-time/macro",
            "load/decorator :/operator if/keyword not/keyword store/namespace ./operator read/method",
            "all/keyword c/parameter in/keyword worker/namespace",
        ] {
            assert!(found.contains(expected), "{expected}\n{found}");
        }
        assert!(found.starts_with("record/keyword"), "{found}");
    }
}

#[test]
fn a_word_can_be_a_keyword_and_a_name() {
    let found = line(
        "[service.s]\ncode = \"# é🔒\\noperation read(length: id)\\n  read d\\n  x = length of q != length + 2s\"",
    );
    assert_eq!(
        found,
        "# é🔒/comment operation/keyword read/method (/operator length/parameter :/operator id/type )/operator \
         read/keyword d/variable x/variable =/operator length/keyword of/keyword q/variable !=/operator \
         length/parameter +/operator 2s/number "
    );
}

#[test]
fn a_branch_for_a_storage_has_its_operations() {
    let code = "thread main\\n  if storage is not api\\n    store.call(1)\\n    store.cal(1)";
    let found = line(&format!("[storage]\n[client.c]\ncode = \"{code}\""));
    for expected in [
        "storage/keyword is/keyword not/keyword api/keyword",
        "store/namespace ./operator call/method",
        "cal/variable",
    ] {
        assert!(found.contains(expected), "{expected}\n{found}");
    }
}

/// A name that the outline does not find would be a `variable` that nothing assigns.
#[test]
#[ignore = "slow"]
fn every_name_in_the_catalogue_has_a_definition() {
    for (name, text) in catalogue::entries() {
        let tokens = tokens(text);
        let work = fencepost_loader::draft::work_on_storage(text);
        let work = work.as_ref().map_or("", |source| source.code());
        let is_assigned = |word: &String| {
            work.contains(&format!(" {word} = "))
                || tokens
                    .array_windows()
                    .any(|[(one, _), (next, _)]| one == word && matches!(next.as_str(), "=" | ","))
        };
        for (word, _) in tokens.iter().filter(|it| it.1 == "variable") {
            assert!(is_assigned(word), "`{word}` in {name}");
        }
    }
}
