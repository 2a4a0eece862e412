//! An editor for tests. It converts positions on its own, without the server's code.

use std::collections::HashMap;
use std::io::{self, BufReader, PipeReader, PipeWriter};
use std::sync::LazyLock;
use std::thread::JoinHandle;

use fencepost_lsp::{Ending, Host, serve};
use fencepost_test_support::manual;
use lsp_server::{Message, Notification, Request, ResponseError};
use serde_json::{Value, json};

pub(crate) const URI: &str = "file:///nowhere/sample.toml";

static HOST: LazyLock<Host> = LazyLock::new(|| Host {
    manual: vec![
        manual::page("docs/reference/language.md"),
        manual::page("docs/reference/properties.md"),
        manual::page("docs/guides/user-properties.md"),
    ]
    .leak(),
    check: |_, _, properties| {
        let words = properties.iter().map(|it| (*it, "unknown".to_owned()));
        Ok(fencepost_lsp::Verdicts {
            words: words.collect(),
            violation: None,
        })
    },
});

pub(crate) struct Client {
    pub(crate) input: PipeWriter,
    output: BufReader<PipeReader>,
    server: JoinHandle<io::Result<Ending>>,
    texts: HashMap<String, String>,
    /// The last that were published.
    pub(crate) published: HashMap<String, Value>,
    /// The document that requests are about.
    pub(crate) uri: String,
}

impl Client {
    pub(crate) fn uninitialized() -> Client {
        let ((requests, input), (output, responses)) = (io::pipe().unwrap(), io::pipe().unwrap());
        let server = std::thread::Builder::new().stack_size(8 << 20);
        Client {
            input,
            output: BufReader::new(output),
            server: server
                .spawn(|| serve(BufReader::new(requests), responses, *HOST))
                .unwrap(),
            texts: HashMap::new(),
            published: HashMap::new(),
            uri: URI.to_owned(),
        }
    }

    pub(crate) fn new() -> Client {
        let mut client = Client::uninitialized();
        client
            .call("initialize", json!({ "capabilities": {} }))
            .unwrap();
        client
    }

    pub(crate) fn with(text: &str) -> Client {
        let mut client = Client::new();
        client.open(URI, text);
        client
    }

    /// Opens the document, or replaces its text.
    pub(crate) fn open(&mut self, uri: &str, text: &str) {
        uri.clone_into(&mut self.uri);
        let document = json!({ "uri": uri, "version": 1, "languageId": "toml", "text": text });
        match self.texts.insert(uri.to_owned(), text.to_owned()) {
            None => self.notify("textDocument/didOpen", json!({ "textDocument": document })),
            Some(_) => self.notify(
                "textDocument/didChange",
                json!({ "textDocument": document, "contentChanges": [{ "text": text }] }),
            ),
        }
    }

    pub(crate) fn text(&self) -> &str {
        &self.texts[&self.uri]
    }

    pub(crate) fn notify(&mut self, method: &str, params: Value) {
        let message = Message::from(Notification::new(method.to_owned(), params));
        message.write(&mut self.input).unwrap();
    }

    pub(crate) fn receive(&mut self) -> Message {
        let message = Message::read(&mut self.output)
            .unwrap()
            .expect("the server is running");
        if let Message::Notification(it) = &message
            && let Some(uri) = it.params["uri"].as_str()
        {
            self.published
                .insert(uri.to_owned(), it.params["diagnostics"].clone());
        }
        message
    }

    pub(crate) fn call(&mut self, method: &str, params: Value) -> Result<Value, ResponseError> {
        let message = Message::from(Request::new(1.into(), method.to_owned(), params));
        message.write(&mut self.input).unwrap();
        loop {
            if let Message::Response(response) = self.receive() {
                return response.response_result;
            }
        }
    }

    /// A request about the document, with the cursor at this offset.
    pub(crate) fn ask(&mut self, method: &str, offset: usize) -> Value {
        let before = &self.text()[..offset];
        let column = before.rsplit('\n').next().unwrap().encode_utf16().count();
        let position = json!({ "line": before.matches('\n').count(), "character": column });
        let params = json!({
            "textDocument": { "uri": self.uri },
            "position": position,
            "range": { "start": position, "end": position },
        });
        let result = self.call(&format!("textDocument/{method}"), params);
        result.unwrap_or_else(|error| {
            panic!("{method} at {offset}: {}\n{}", error.message, self.text())
        })
    }

    /// Likewise, with the cursor at the `|` of an excerpt.
    pub(crate) fn ask_at(&mut self, method: &str, excerpt: &str) -> Value {
        let start = self.text().find(&excerpt.replace('|', "")).expect(excerpt);
        self.ask(method, start + excerpt.find('|').unwrap())
    }

    pub(crate) fn diagnostics(&mut self) -> Vec<Value> {
        // The server publishes before it answers any request.
        self.call("$/none", Value::Null).unwrap_err();
        self.published.get(&self.uri).map(list).unwrap_or_default()
    }

    /// The underlined text and the first line of each diagnostic.
    pub(crate) fn errors(&mut self) -> Vec<String> {
        let line = |it: &Value| {
            it["message"]
                .as_str()
                .unwrap()
                .lines()
                .next()
                .unwrap()
                .to_owned()
        };
        let diagnostics = self.diagnostics().into_iter();
        diagnostics
            .map(|it| format!("{}: {}", self.excerpt(&it["range"]), line(&it)))
            .collect()
    }

    pub(crate) fn offset(&self, position: &Value) -> usize {
        let number = |key| usize::try_from(position[key].as_u64().unwrap()).unwrap();
        let start: usize = self
            .text()
            .split_inclusive('\n')
            .take(number("line"))
            .map(str::len)
            .sum();
        let line = self.text()[start..].lines().next().unwrap_or_default();
        let units: Vec<u16> = line.encode_utf16().collect();
        start
            + String::from_utf16(&units[..number("character")])
                .unwrap()
                .len()
    }

    pub(crate) fn excerpt(&self, range: &Value) -> &str {
        &self.text()[self.offset(&range["start"])..self.offset(&range["end"])]
    }

    pub(crate) fn apply(&mut self, edit: &Value) {
        let (mut text, range) = (self.text().to_owned(), &edit["range"]);
        text.replace_range(
            self.offset(&range["start"])..self.offset(&range["end"]),
            edit["newText"].as_str().unwrap(),
        );
        self.open(&self.uri.clone(), &text);
    }

    pub(crate) fn exit(mut self) -> Ending {
        self.notify("exit", Value::Null);
        self.server.join().unwrap().unwrap()
    }
}

pub(crate) fn list(value: &Value) -> Vec<Value> {
    value.as_array().cloned().unwrap_or_default()
}

/// One field of each item of a list.
pub(crate) fn strings(items: &Value, key: &str) -> Vec<String> {
    list(items)
        .iter()
        .map(|it| it[key].as_str().unwrap().to_owned())
        .collect()
}
