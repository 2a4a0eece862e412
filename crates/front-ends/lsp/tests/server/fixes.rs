use lsp_server::Message;
use serde_json::json;

use crate::client::{Client, URI, list, strings};
use crate::{MODEL, changed};

/// Applies the fix with this title to the first diagnostic.
fn fixed(text: &str, title: &str) -> String {
    let mut client = Client::with(text);
    let diagnostics = client.diagnostics();
    let offset = client.offset(&diagnostics.first().expect(title)["range"]["start"]);
    let actions = client.ask("codeAction", offset);
    let action = list(&actions).into_iter().find(|it| it["title"] == title);
    let action = action.unwrap_or_else(|| {
        panic!(
            "{title}: {:?} for {:?}",
            strings(&actions, "title"),
            diagnostics[0]["message"]
        )
    });
    client.apply(&action["edit"]["changes"][URI][0]);
    client.text().to_owned()
}

#[test]
#[ignore = "slow"]
fn a_fix_restores_the_model() {
    let cases = [
        ("lock.acquire", "lock.aquire", "Write `acquire`"),
        ("raise last", "rase last", "Write `raise`"),
        ("owner = nobody", "onwer = nobody", "Write `owner`"),
        ("fencing =", "fenceing =", "Write `fencing`"),
        ("library/store", "library/stor", "Write `library/store`"),
        ("caller and phase", "caller&&phase", "Write `and`"),
        ("if not store", "if !store", "Write `not`"),
        ("owner is caller and", "owner = caller and", "Write `is`"),
        ("grant    #", "grant;    #", "Remove `;`"),
        ("# der", "// der", "Write `#`"),
        ("  loop", "  loop:", "Remove `:`"),
        ("raise last", "raise last;", "Remove `;`"),
        ("fencing = \"on\"\n", "", "Add `fencing = \"on\"`"),
        ("owner\n'''\n", "owner\n", "Add `'''`"),
        (
            "take: want\n          retry",
            "take: retry",
            "Add `want` before this statement",
        ),
    ];
    for (old, new, title) in cases {
        for line_break in ["\n", "\r\n"] {
            let [broken, expected] =
                [&changed(old, new), MODEL].map(|it| it.replace('\n', line_break));
            let sorted = |text: &str| {
                let mut lines: Vec<_> = text.split_inclusive('\n').map(str::to_owned).collect();
                lines.sort();
                lines
            };
            let found = fixed(&broken, title);
            // A key is added directly below its header.
            assert!(
                found == expected || title.contains(" = ") && sorted(&found) == sorted(&expected),
                "{title}:\n{found}"
            );
        }
    }
}

#[test]
fn a_fix_adds_the_line_that_the_help_quotes() {
    let cases = [
        (
            changed("name    = \"sample\"\n", ""),
            "Add `name = \"my-lock\"`",
            "name = \"my-lock\"\nformat",
        ),
        (
            changed("for lease-time", "for lease-time-1"),
            "Write `lease-time - 1`",
            "for lease-time - 1\n",
        ),
        (
            changed("wait any", "wait any\n    n = 0\n    n = n + 1"),
            "Declare `n: 0..9`",
            "'''\nstate\n  n: 0..9\n\nthread",
        ),
        (
            changed("raise last", "raise last\n  n = 0\n  n = n + 1"),
            "Declare `n: 0..9`",
            "  newest: job\n  n: 0..9\n",
        ),
        (
            changed("raise last", "last += 1"),
            "Write `raise last`",
            "\n  raise last\n",
        ),
        (
            changed("use   ", "servers = 3\nuse"),
            "Add `from majority`",
            "store.read(token) from majority\n",
        ),
    ];
    for (text, title, expected) in cases {
        let found = fixed(&text, title);
        assert!(found.contains(expected), "{title}:\n{found}");
    }
}

#[test]
fn advice_that_is_no_replacement_gives_no_fix() {
    let mut client = Client::with(&changed(
        "save: store.write(token)",
        "save: store.write(token)\n          lock.release",
    ));
    assert_eq!(client.errors().len(), 1);
    assert_eq!(
        client.ask_at("codeAction", "(token)\n          |lock.release"),
        json!([])
    );
}

#[test]
#[ignore = "slow"]
fn missing_verdicts_are_added_in_the_style_of_the_table() {
    let variants = [
        "[[variant]]\nname = \"v\" # é",
        "[[variant]]\nname = \"v\"\n[variant.set]\nlease-time = 3\n\n[adversary]\npauses = \"any\"\n",
        "[[variant]]\nname = \"v\"\n[variant.expect]\n",
        "[[variant]]\nname = \"v\"\n[variant.expect]\nlost-update = \"proved\" # kept\n",
        "[[variant]]\nname = \"v\"\nexpect.lost-update = \"proved\"\nsummary = \"s\"\n",
        "[[variant]]\nname = \"v\"\nexpect = {}\n",
        "[[variant]]\nname = \"v\"\nexpect = { lost-update = \"proved\" }\n",
    ];
    for variant in variants {
        let mut client = Client::with(&format!("{MODEL}{variant}"));
        assert!(client.errors()[0].starts_with(
            "[[variant]]: the variant does not have an expected verdict for `grant-overlap`"
        ));
        let command = client.ask_at("codeAction", "name = |\"v\"")[0]["command"].clone();
        client.call("workspace/executeCommand", command).unwrap();
        let edit = loop {
            if let Message::Request(request) = client.receive() {
                break request.params["edit"]["changes"][URI][0].clone();
            }
        };
        client.apply(&edit);
        assert_eq!(client.errors().len(), 0, "{}", client.text());
        assert_eq!(
            client.text().matches("\"proved\"").count(),
            variant.matches("\"proved\"").count()
        );
    }
}

#[test]
fn a_thread_can_be_declared_background_in_every_format() {
    let pool = include_str!("../../../../../tests/cli/models/pool-thread.toml");
    for text in [pool, &pool.replace("format  = 6", "format  = 5")] {
        assert_eq!(
            fixed(text, "Write `thread pool, background`"),
            text.replace("thread pool", "thread pool, background")
        );
    }
}
