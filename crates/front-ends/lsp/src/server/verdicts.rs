//! The editor command that checks a variant of a model in the background, and adds the verdicts to the variant's `expect` table.
//!
//! A *variant* is a named set of a model's settings, and a *verdict* is the result of checking one property. The check runs on its
//! own thread, and sends its result to the server's main loop as an event. Only one check runs at a time.

use std::panic::{AssertUnwindSafe, catch_unwind};

use gen_lsp_types::{self as lsp, MessageType, Uri};
use lsp_server::{ErrorCode, Request};

use super::requests::{Failure, parse};
use super::{DEFECT, Event, Server};
use crate::Verdicts;
use crate::features::{actions, expectations};

/// The result of a finished background check.
pub(super) struct Checked {
    uri: Uri,
    variant: String,
    /// The texts of the model and its code files when the check began. The verdicts are inserted only if these texts are
    /// unchanged.
    texts: Vec<String>,
    verdicts: Result<Verdicts, String>,
}

impl Server {
    /// Starts the thread that checks the properties for which the variant does not have an expected verdict.
    pub(super) fn start_check(&mut self, params: lsp::ExecuteCommandParams) -> Result<(), Failure> {
        let failure = |message: &str| (ErrorCode::RequestFailed, message.to_owned());
        if params.command != expectations::COMMAND {
            return Err(failure("there is no such command"));
        }
        if self.is_checking {
            return Err(failure(
                "another variant is being checked; try again when it is done",
            ));
        }
        let (uri, variant): (Uri, String) = parse(params.arguments.into())?;
        let task = self.workspace.analysis(&uri).and_then(|analysis| {
            let missing = expectations::missing(analysis)
                .into_iter()
                .find(|it| it.variant == variant)?;
            Some((analysis.file.clone()?, missing.properties))
        });
        let (file, properties) = task.ok_or_else(|| {
            failure("the model has errors, or the variant already has all its expected verdicts")
        })?;
        let message = format!("Checking the variant `{variant}`…");
        let (check, events, texts) = (self.host.check, self.events.clone(), self.texts(&uri));
        let run = move || {
            // A panic becomes an error message, so that the main loop always learns that the check has ended.
            let verdicts = catch_unwind(AssertUnwindSafe(|| check(&file, &variant, &properties)));
            let verdicts = verdicts.unwrap_or_else(|_| Err(DEFECT.to_owned()));
            // The server may have ended meanwhile.
            drop(events.send(Event::Checked(Checked {
                uri,
                variant,
                texts,
                verdicts,
            })));
        };
        let thread = std::thread::Builder::new().stack_size(8 << 20).spawn(run);
        thread.map_err(|error| failure(&error.to_string()))?;
        self.is_checking = true;
        self.show(MessageType::Info, &message);
        Ok(())
    }

    /// Returns the code of each block of the model, followed by the text of the model file.
    fn texts(&self, uri: &Uri) -> Vec<String> {
        let of_model = self
            .workspace
            .analysis(uri)
            .into_iter()
            .flat_map(|analysis| {
                let code = analysis.outline.blocks.iter().map(|it| it.source.code());
                code.chain([analysis.content()])
            });
        of_model.map(str::to_owned).collect()
    }

    /// Handles the result of a finished check: asks the editor to insert the verdicts, or tells the user why none were added.
    pub(super) fn add_verdicts(&mut self, checked: Checked) {
        self.is_checking = false;
        let edit = catch_unwind(AssertUnwindSafe(|| self.edit(&checked)));
        match edit.unwrap_or_else(|_| Err(DEFECT.to_owned())) {
            Ok(edit) => {
                let params = lsp::ApplyWorkspaceEditParams {
                    label: Some("Add verdicts".to_owned()),
                    edit,
                    metadata: None,
                };
                self.requests_sent += 1;
                let method = "workspace/applyEdit".to_owned();
                self.outbox
                    .push(Request::new(self.requests_sent.into(), method, params).into());
                let mut message =
                    "Added the verdicts. Keep them only if they are what you expect.".to_owned();
                if let Some((property, cause)) = checked.verdicts.ok().and_then(|it| it.violation) {
                    message += &format!(" `{property}` is violated: {cause}");
                }
                self.show(MessageType::Info, &message);
            }
            Err(reason) => {
                let message = format!("No verdicts were added to `{}`: {reason}", checked.variant);
                self.show(MessageType::Warning, &message);
            }
        }
    }

    fn edit(&self, checked: &Checked) -> Result<lsp::WorkspaceEdit, String> {
        let verdicts = checked.verdicts.clone()?.words;
        let analysis = self.workspace.analysis(&checked.uri);
        let unchanged = analysis.filter(|_| self.texts(&checked.uri) == checked.texts);
        let edit = unchanged.and_then(|analysis| {
            let missing = expectations::missing(analysis)
                .into_iter()
                .find(|it| it.variant == checked.variant)?;
            let edit = missing.edit(analysis.content(), &verdicts);
            Some(actions::workspace_edit(&checked.uri, analysis, &edit))
        });
        edit.ok_or_else(|| "the model changed during the check".to_owned())
    }
}
