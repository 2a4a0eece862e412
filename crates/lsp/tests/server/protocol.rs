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
