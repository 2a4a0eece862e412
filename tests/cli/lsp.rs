//! `fencepost lsp` as a process. The server's features are tested in its crate.

use std::io::BufReader;
use std::process::Stdio;

use lsp_server::{Message, Notification, Request};
use serde_json::{Value, json};

use crate::process::{command, fencepost, wait};

#[test]
fn the_verdicts_that_it_adds_are_those_of_the_tutorial() {
    let model = fencepost_test_support::manual::page("docs/examples/second.toml");
    let (text, table) = model.rsplit_once("\n[variant.expect]").unwrap();

    let mut server = command(&["lsp", "--stdio"]);
    let mut server = server
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .spawn()
        .unwrap();
    let mut input = server.stdin.take().unwrap();
    let mut output = BufReader::new(server.stdout.take().unwrap());
    let mut send = |message: Message| message.write(&mut input).unwrap();
    let request = |method: &str, params| Request::new(1.into(), method.into(), params).into();
    let uri = "untitled:second.toml";
    let document = json!({ "uri": uri, "version": 1, "languageId": "toml", "text": text });
    send(request("initialize", json!({ "capabilities": {} })));
    send(
        Notification::new(
            "textDocument/didOpen".into(),
            json!({ "textDocument": document }),
        )
        .into(),
    );
    let add = json!({ "command": "fencepost.addVerdicts", "arguments": [uri, "unfenced"] });
    send(request("workspace/executeCommand", add));
    let edit = loop {
        match Message::read(&mut output).unwrap().unwrap() {
            Message::Request(it) => break it.params["edit"]["changes"][uri][0].clone(),
            Message::Response(it) => assert!(it.response_result.is_ok(), "{it:?}"),
            Message::Notification(it) => assert_ne!(it.params["type"], 2, "{it:?}"),
        }
    };
    assert_eq!(
        edit["newText"],
        format!("\n[variant.expect]{}", table.trim_end())
    );

    let Some(Message::Notification(shown)) = Message::read(&mut output).unwrap() else {
        panic!("no message after the edit");
    };
    let message = shown.params["message"].as_str().unwrap();
    assert!(
        message.contains("is violated: ") && message.contains("lease"),
        "{message}"
    );

    send(request("shutdown", Value::Null));
    send(Notification::new("exit".into(), Value::Null).into());
    assert_eq!(wait(server).status.code(), Some(0));
}

#[test]
fn it_ends_silently_with_its_input() {
    let output = fencepost(&["lsp"]);
    assert_eq!(output.status.code(), Some(1));
    assert_eq!((output.stdout, output.stderr), (vec![], vec![]));
}
