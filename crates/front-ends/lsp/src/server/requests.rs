//! Declares the capabilities of the language server, and passes each request from the editor to the feature that handles it.

use gen_lsp_types::{self as lsp, TextDocumentIdentifier};
use lsp_server::ErrorCode;
use serde::de::DeserializeOwned;
use serde_json::{Value, json};

use super::{Phase, Server};
use crate::analysis::Analysis;
use crate::features::{actions, completion, expectations, formatting, highlighting, navigation};

/// The error code and the message of a JSON-RPC error response.
pub(super) type Failure = (ErrorCode, String);

fn initialize_result() -> Value {
    json!({
        "serverInfo": { "name": "fencepost", "version": env!("CARGO_PKG_VERSION") },
        "capabilities": {
            // `"change": 1` makes the editor send the whole text after each change, so that a lost message does no lasting damage.
            "textDocumentSync": { "openClose": true, "change": 1, "save": true },
            "hoverProvider": true,
            "definitionProvider": true,
            "documentFormattingProvider": true,
            "completionProvider": { "triggerCharacters": ["."] },
            "codeActionProvider": { "codeActionKinds": ["quickfix"] },
            "executeCommandProvider": { "commands": [expectations::COMMAND] },
            "semanticTokensProvider": {
                "legend": { "tokenTypes": highlighting::TYPES, "tokenModifiers": [] },
                "full": true,
            },
        },
    })
}

impl Server {
    /// Handles one request. The protocol allows only `initialize` at the start, and no request after `shutdown`.
    pub(super) fn result(&mut self, method: &str, params: Value) -> Result<Value, Failure> {
        match (self.phase, method) {
            (Phase::Starting, "initialize") => {
                self.phase = Phase::Running;
                Ok(initialize_result())
            }
            (Phase::Starting, _) => Err((
                ErrorCode::ServerNotInitialized,
                "`initialize` must come first".to_owned(),
            )),
            (Phase::ShutDown, _) => Err((
                ErrorCode::InvalidRequest,
                "the server is shut down".to_owned(),
            )),
            (Phase::Running, "shutdown") => {
                self.phase = Phase::ShutDown;
                Ok(Value::Null)
            }
            (Phase::Running, "workspace/executeCommand") => {
                self.start_check(parse(params)?).map(|()| Value::Null)
            }
            (Phase::Running, _) => self.about_document(method, params),
        }
    }

    /// Handles a request about one document. The result is `null` if the document is neither a model nor a model's code.
    fn about_document(&self, method: &str, params: Value) -> Result<Value, Failure> {
        let (workspace, manual) = (&self.workspace, &self.manual);
        // Handles a request about one position. `answer` gets the document's analysis and the position as a byte offset.
        let at_position = |params, answer: &dyn Fn(&Analysis, usize) -> Value| {
            let params: lsp::TextDocumentPositionParams = parse(params)?;
            let analysis = workspace.analysis(&params.text_document.uri);
            Ok(json!(
                analysis.map(|it| answer(it, it.lines().offset(params.position)))
            ))
        };
        // Looks up the analysis of the document that the request names.
        let whole = |params: &Value| {
            let document: TextDocumentIdentifier = parse(params["textDocument"].clone())?;
            Ok::<_, Failure>(workspace.analysis(&document.uri))
        };
        match method {
            "textDocument/hover" => at_position(params, &|it, offset| {
                json!(navigation::hover(manual, it, offset))
            }),
            "textDocument/definition" => at_position(params, &|it, offset| {
                json!(navigation::definition(workspace, it, offset))
            }),
            "textDocument/completion" => at_position(params, &|it, offset| {
                json!(completion::items(manual, it, offset))
            }),
            "textDocument/formatting" => Ok(json!(whole(&params)?.and_then(formatting::edits))),
            "textDocument/semanticTokens/full" => {
                Ok(json!(whole(&params)?.map(highlighting::tokens)))
            }
            "textDocument/codeAction" => {
                let (document, range): (TextDocumentIdentifier, _) = (
                    parse(params["textDocument"].clone())?,
                    parse(params["range"].clone())?,
                );
                let actions = |it: &Analysis| {
                    actions::at(workspace, &document.uri, it, &it.lines().span(range))
                };
                Ok(json!(whole(&params)?.map(actions)))
            }
            _ => Err((
                ErrorCode::MethodNotFound,
                format!("`{method}` is not supported"),
            )),
        }
    }
}

pub(super) fn parse<T: DeserializeOwned>(params: Value) -> Result<T, Failure> {
    serde_json::from_value(params).map_err(|error| (ErrorCode::InvalidParams, error.to_string()))
}
