//! Which files the server treats as its own, and code files.

use std::fs;

use serde_json::json;

use crate::MODEL;
use crate::client::{Client, URI, strings};

#[test]
fn the_files_of_other_tools_get_no_message_and_no_answer() {
    let files = [
        ("Cargo.toml", include_str!("../../Cargo.toml")),
        ("broken.toml", "[package\nname = "),
        (
            "my.toml",
            "name = \"db\"\n[client]\nport = 3306\n[service.web]\nimage = \"x\"\ncode = \"E12\"\n[lock]\nttl = 3\n",
        ),
        (
            "schedule.toml",
            "model = \"study-guide\"\n[set.adversary]\npauses = \"any\"\n",
        ),
        ("empty.toml", ""),
        ("Cargo.lock", include_str!("../../../../../Cargo.lock")),
        (
            "yarn.lock",
            "# yarn lockfile v1\n\nwhen@^3.7.8:\n  version \"3.7.8\"\n",
        ),
        ("flake.lock", "{\n  \"nodes\": {}\n}\n"),
    ];
    let mut client = Client::new();
    for (name, text) in files {
        client.open(&format!("file:///nowhere/{name}"), text);
        for method in [
            "hover",
            "definition",
            "completion",
            "formatting",
            "codeAction",
            "semanticTokens/full",
        ] {
            assert!(client.ask(method, 0).is_null(), "{method} in {name}");
        }
    }
    assert!(client.published.is_empty(), "{:?}", client.published);
}

#[test]
fn diagnostics_go_when_a_file_is_closed_or_stops_being_a_model() {
    let mut client = Client::with(&MODEL.replace("raise", "rise"));
    assert_eq!(client.errors().len(), 1);
    client.open(URI, "a = 1");
    assert_eq!(client.errors().len(), 0);
    client.open(URI, &MODEL.replace("raise", "rise"));
    assert_eq!(client.errors().len(), 1);
    client.notify(
        "textDocument/didClose",
        json!({ "textDocument": { "uri": URI } }),
    );
    assert_eq!(client.errors().len(), 0);
}

#[test]
fn a_code_file_without_a_model_gets_syntax_errors_only() {
    let mut client = Client::new();
    client.open(
        "file:///nowhere/a.lock",
        "operation a\n  wait ttl\n  raise\n",
    );
    assert_eq!(client.errors().len(), 1);
    assert_eq!(
        client.diagnostics()[0]["range"]["start"],
        json!({ "line": 2, "character": 7 })
    );
}

#[test]
fn a_model_and_its_code_file_see_each_other_unsaved() {
    let parts: Vec<_> = MODEL.splitn(3, "'''").collect();
    let (code, model) = (
        parts[1],
        parts[0].replace("code = ", "file = \"é code/lock.lock\"") + parts[2],
    );
    let directory = tempfile::tempdir().unwrap();
    fs::create_dir(directory.path().join("é code")).unwrap();
    fs::write(directory.path().join("é code/lock.lock"), code).unwrap();
    fs::write(directory.path().join("m.toml"), &model).unwrap();
    let root = directory.path().display().to_string().replace('\\', "/");
    let root = root.replace(':', "%3A").replace('~', "%7E");
    let uri = |name: &str| format!("file:///{}/{name}", root.trim_start_matches('/'));
    let (model_uri, code_uri) = (uri("m.toml"), uri("%C3%A9%20code/lock.lock"));

    // The model is found on disk.
    let mut client = Client::new();
    client.open(&code_uri, &code.replace("lease-time", "lease-tim"));
    assert_eq!(
        client.errors(),
        ["lease-tim: `lease-tim` is not known here"]
    );
    assert_eq!(
        strings(&client.ask_at("codeAction", "lease|-tim"), "title"),
        ["Write `lease-time`"]
    );

    client.open(&model_uri, &model);
    assert_eq!(
        client.errors(),
        ["\"é code/lock.lock\": `lease-tim` is not known here"]
    );
    assert_eq!(
        client.diagnostics()[0]["relatedInformation"][0]["location"]["uri"],
        code_uri
    );
    assert_eq!(
        client.ask_at("definition", "lock.|acquire")["uri"],
        code_uri
    );

    client.open(&model_uri, &model.replace("lease-time", "lease-tim"));
    assert_eq!(client.errors().len(), 0);
    assert_eq!(client.published[&code_uri], json!([]));
    client.uri = code_uri;
    assert_eq!(client.ask_at("definition", "lease|-tim")["uri"], model_uri);
}

#[test]
fn formatting_is_that_of_the_command() {
    for line_break in ["\n", "\r\n"] {
        let text = MODEL.replace('\n', line_break);
        let expected = fencepost_loader::formatted::Formatted::of_text("-", text.clone())
            .unwrap()
            .after;
        assert_ne!(text, expected);
        let mut client = Client::with(&text);
        let edits = client.ask("formatting", 0);
        client.apply(&edits[0]);
        assert_eq!(client.text(), expected);
        assert_eq!(client.ask("formatting", 0), json!([]));
    }
    assert!(
        Client::with(&MODEL.replace("raise last", "raise"))
            .ask("formatting", 0)
            .is_null()
    );
}
