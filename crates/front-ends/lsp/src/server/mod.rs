//! The message loop of the language server. One thread reads the editor's messages, and another thread handles them. Diagnostics are
//! computed only when no message is waiting or a request needs them, so that edits that arrive together are analysed once.

mod input;
mod requests;
mod verdicts;

use std::io::{self, BufRead, Write};
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::mpsc::{self, Sender};

use gen_lsp_types::{self as lsp, MessageType, TextDocumentContentChangeEvent as Change, Uri};
use lsp_server::{ErrorCode, Message, Notification, Request, Response};
use serde::Serialize;
use serde_json::from_value;

use self::input::{Input, MAX_MESSAGE_MIB};
use crate::Host;
use crate::features::diagnostics;
use crate::manual::Manual;
use crate::text::{Edit, Lines};
use crate::workspace::Workspace;

const DEFECT: &str =
    "Fencepost cannot analyse this text. This is a bug; please report it with the file.";

/// How a session ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Ending {
    /// After the `shutdown` request.
    Orderly,
    /// The editor left without sending `shutdown`.
    Abrupt,
}

enum Event {
    Input(Input),
    Checked(verdicts::Checked),
    Closed,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Phase {
    Starting,
    Running,
    ShutDown,
}

struct Server {
    host: Host,
    manual: Manual,
    workspace: Workspace,
    phase: Phase,
    events: Sender<Event>,
    /// The messages to write.
    outbox: Vec<Message>,
    /// The documents for which the editor shows diagnostics of ours.
    diagnosed: Vec<Uri>,
    is_checking: bool,
    requests_sent: i32,
}

/// Serves one editor until it sends `exit` or closes the input.
///
/// # Errors
/// If the output cannot be written.
pub fn serve(
    input: impl BufRead + Send + 'static,
    mut output: impl Write,
    host: Host,
) -> io::Result<Ending> {
    let (events, received) = mpsc::channel();
    let sender = events.clone();
    std::thread::Builder::new().spawn(move || read(input, &sender))?;
    let mut server = Server {
        host,
        manual: Manual::new(host.manual),
        workspace: Workspace::default(),
        phase: Phase::Starting,
        events,
        outbox: Vec::new(),
        diagnosed: Vec::new(),
        is_checking: false,
        requests_sent: 0,
    };
    loop {
        for message in server.outbox.drain(..) {
            message.write(&mut output)?;
        }
        let waiting = received.try_recv().ok();
        if waiting.is_none() && server.publish_next() {
            continue;
        }
        match waiting.or_else(|| received.recv().ok()) {
            Some(Event::Input(input)) => server.receive(input),
            Some(Event::Checked(checked)) => server.add_verdicts(checked),
            Some(Event::Closed) | None if server.phase == Phase::ShutDown => {
                return Ok(Ending::Orderly);
            }
            Some(Event::Closed) | None => return Ok(Ending::Abrupt),
        }
    }
}

fn read(mut from: impl BufRead, events: &Sender<Event>) {
    let mut is_open = true;
    while is_open {
        let read = input::read(&mut from, |input| {
            is_open = !matches!(&input, Input::Message(Message::Notification(notification)) if notification.method == "exit")
                && events.send(Event::Input(input)).is_ok();
        });
        is_open &= read.is_ok();
    }
    _ = events.send(Event::Closed);
}

impl Server {
    fn receive(&mut self, input: Input) {
        let too_long = || {
            format!(
                "Fencepost ignored a message of more than {MAX_MESSAGE_MIB} MiB. A model or code \
                 file can have at most 1 MiB."
            )
        };
        match input {
            Input::Message(Message::Request(request)) => self.answer(request),
            Input::Message(Message::Notification(notification)) => drop(self.notice(notification)),
            Input::Message(Message::Response(_)) => {}
            Input::Malformed => self.show(
                MessageType::Warning,
                "Fencepost ignored a malformed message. Is the file valid UTF-8?",
            ),
            Input::TooLong => self.show(MessageType::Warning, &too_long()),
            Input::Skipped {
                request: Some(id), ..
            } => {
                let code = ErrorCode::InvalidRequest as i32;
                self.outbox
                    .push(Response::new_err(id, code, too_long()).into());
            }
            // The skipped message may have changed the document, so the text is cleared. Applying later edits to the previous text
            // would damage the document.
            Input::Skipped {
                document: Some(uri),
                ..
            } => self.workspace.put(uri, String::new(), 0),
            Input::Skipped { .. } => {}
        }
    }

    fn answer(&mut self, request: Request) {
        // An editor asks for the fixes of the diagnostics that it has, so bring the diagnostics up to date first.
        while self.publish_next() {}
        let Request { id, method, params } = request;
        let result = catch_unwind(AssertUnwindSafe(|| self.result(&method, params)));
        let response =
            match result.unwrap_or_else(|_| Err((ErrorCode::InternalError, DEFECT.to_owned()))) {
                Ok(value) => Response::new_ok(id, value),
                Err((code, message)) => Response::new_err(id, code as i32, message),
            };
        self.outbox.push(response.into());
    }

    /// Handles a notification. The caller ignores an error, because the protocol has no way to reject a notification.
    fn notice(&mut self, Notification { method, params }: Notification) -> serde_json::Result<()> {
        match &*method {
            _ if self.phase != Phase::Running => {}
            "textDocument/didOpen" => {
                let opened = from_value::<lsp::DidOpenTextDocumentParams>(params)?.text_document;
                self.workspace.put(opened.uri, opened.text, opened.version);
            }
            "textDocument/didChange" => self.change(from_value(params)?),
            "textDocument/didSave" | "workspace/didChangeWatchedFiles" => {
                self.workspace.forget_dependants();
            }
            "textDocument/didClose" => {
                let uri = from_value::<lsp::DidCloseTextDocumentParams>(params)?
                    .text_document
                    .uri;
                self.workspace.close(&uri);
                self.publish(uri, None);
            }
            _ => {}
        }
        Ok(())
    }

    fn change(&mut self, params: lsp::DidChangeTextDocumentParams) {
        let uri = params.text_document.text_document_identifier.uri;
        let Some(document) = self.workspace.document(&uri) else {
            return;
        };
        let changes = params.content_changes.into_iter();
        let text = changes.fold(document.text.clone(), |text, change| match change {
            Change::TextDocumentContentChangeWholeDocument(whole) => whole.text,
            Change::TextDocumentContentChangePartial(part) => {
                Edit::new(Lines::new(&text).span(part.range), part.text).applied_to(&text)
            }
        });
        self.workspace.put(uri, text, params.text_document.version);
    }

    /// Publishes the diagnostics of one document. Returns whether any was out of date.
    fn publish_next(&mut self) -> bool {
        let Some(uri) = self.workspace.take_stale() else {
            return false;
        };
        let workspace = &self.workspace;
        let found = catch_unwind(AssertUnwindSafe(|| match workspace.analysis(&uri) {
            Some(analysis) => Some(diagnostics::all(workspace, analysis)),
            None => workspace
                .is_too_long(&uri)
                .then(|| vec![diagnostics::too_long()]),
        }));
        let defect = || lsp::Diagnostic {
            message: lsp::Message::String(DEFECT.to_owned()),
            ..lsp::Diagnostic::default()
        };
        self.publish(uri, found.unwrap_or_else(|_| Some(vec![defect()])));
        true
    }

    /// Sends the diagnostics of a document. `diagnostics` is `None` for a document that is closed or is not a Fencepost file. In that
    /// case a message is sent only to clear earlier diagnostics.
    fn publish(&mut self, uri: Uri, diagnostics: Option<Vec<lsp::Diagnostic>>) {
        let was_diagnosed = self.diagnosed.contains(&uri);
        self.diagnosed.retain(|it| *it != uri);
        if diagnostics.is_some() {
            self.diagnosed.push(uri.clone());
        } else if !was_diagnosed {
            return;
        }
        let params = lsp::PublishDiagnosticsParams {
            version: self.workspace.document(&uri).map(|it| it.version),
            diagnostics: diagnostics.unwrap_or_default(),
            uri,
        };
        self.notify("textDocument/publishDiagnostics", params);
    }

    fn show(&mut self, kind: MessageType, message: &str) {
        let message = fencepost_document::harmless(message);
        self.notify(
            "window/showMessage",
            lsp::ShowMessageParams { kind, message },
        );
    }

    fn notify(&mut self, method: &str, params: impl Serialize) {
        self.outbox
            .push(Notification::new(method.to_owned(), params).into());
    }
}
