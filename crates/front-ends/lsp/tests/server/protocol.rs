use std::io::Write;

use fencepost_lsp::Ending;
use lsp_server::ErrorCode;
use serde_json::{Value, json};

use crate::MODEL;
use crate::client::{Client, URI};

#[test]
fn requests_are_answered_only_between_initialize_and_shutdown() {
    let mut client = Client::uninitialized();
    let code = |client: &mut Client, method| client.call(method, json!({})).err().map(|it| it.code);
    assert_eq!(
        code(&mut client, "shutdown"),
        Some(ErrorCode::ServerNotInitialized as i32)
    );
    assert_eq!(code(&mut client, "initialize"), None);
    assert_eq!(
        code(&mut client, "textDocument/hover"),
        Some(ErrorCode::InvalidParams as i32)
    );
    assert_eq!(
        code(&mut client, "textDocument/rename"),
        Some(ErrorCode::MethodNotFound as i32)
    );
    assert_eq!(code(&mut client, "shutdown"), None);
    assert_eq!(
        code(&mut client, "textDocument/hover"),
        Some(ErrorCode::InvalidRequest as i32)
    );
    assert_eq!(client.exit(), Ending::Orderly);
    assert_eq!(Client::new().exit(), Ending::Abrupt);
}

#[test]
fn a_message_that_is_not_utf8_or_not_json_is_skipped() {
    let mut client = Client::with(MODEL);
    for body in [
        &b"\"\xff\""[..],
        b"{",
        b"{\"method\":\"x\",\"params\":\"\\ud83d\"}",
    ] {
        write!(client.input, "Content-Length: {}\r\n\r\n", body.len()).unwrap();
        client.input.write_all(body).unwrap();
    }
    client.notify("textDocument/didChange", Value::Null);
    assert!(!client.ask_at("hover", "|raise").is_null());
}

#[test]
fn a_partial_change_is_applied() {
    let mut client = Client::with(MODEL);
    let at = |character| json!({ "line": 1, "character": character });
    let change = json!({ "range": { "start": at(0), "end": at(4) }, "text": "nome" });
    client.notify(
        "textDocument/didChange",
        json!({ "textDocument": { "uri": URI, "version": 2 }, "contentChanges": [change] }),
    );
    assert!(
        client.diagnostics()[0]["message"]
            .as_str()
            .unwrap()
            .contains("`nome`")
    );
}

#[test]
fn an_announced_length_is_not_allocated() {
    let mut client = Client::new();
    write!(client.input, "Content-Length: 99999999999\r\n\r\n").unwrap();
    let warning = format!("{:?}", client.receive());
    assert!(warning.contains("more than 16 MiB"), "{warning}");
}

#[test]
#[ignore = "slow"]
fn a_message_that_is_too_long_is_skipped() {
    let (mut client, long) = (Client::with(MODEL), "#".repeat(17 << 20));
    let error = client
        .call("shutdown", json!({ "padding": long }))
        .unwrap_err();
    assert!(error.message.contains("more than 16 MiB"), "{error:?}");
    assert!(!client.ask_at("hover", "|raise").is_null());
    client.open(URI, &format!("{MODEL}{long}"));
    assert!(
        client.ask_at("hover", "|raise").is_null(),
        "the old text is forgotten"
    );
    client.open(URI, MODEL);
    assert!(!client.ask_at("hover", "|raise").is_null());
}

#[test]
fn a_file_that_check_would_not_read_gets_its_error() {
    let padding = format!("# {}\n", "x".repeat(1 << 20));
    for (uri, text, is_ours) in [
        (URI, format!("{padding}{MODEL}"), true),
        (
            "file:///nowhere/a.lock",
            format!("operation acquire\n{padding}"),
            true,
        ),
        (
            "file:///nowhere/Cargo.lock",
            format!("version = 4\n{padding}"),
            false,
        ),
        (
            "file:///nowhere/Cargo.toml",
            format!("[package]\n{padding}"),
            false,
        ),
    ] {
        let mut client = Client::new();
        client.open(uri, &text);
        let messages = crate::client::strings(&client.diagnostics().into(), "message");
        assert_eq!(
            messages,
            Vec::from_iter(is_ours.then_some("the file is longer than 1 MiB")),
            "{uri}"
        );
    }
}
