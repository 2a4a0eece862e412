//! Answers the requests of stateright's page, and runs its search.
//!
//! The *listing* has the verdicts of Fencepost's own check, which do not depend on stateright's search. The *subject* is the model
//! or the jobs that the page browses. The *allowance* limits how far stateright's search runs, until the user lifts the limit. A
//! *brief* response shows the check's verdicts in place of stateright's own results.

use std::io;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::Arc;

use fencepost_check::CheckResult;
use fencepost_check::job::JobCheck;
use fencepost_report::counterexample::address::STATERIGHT_UI;
use fencepost_search::Counterexample;
use fencepost_search::memory::MemoryGuard;
use fencepost_ui::{Page, Refusal, Routes};
use hyper::StatusCode;
use serde_json::{Value, json};

use super::allowance::Allowance;
use super::failure::Failure;
use super::model::{Fencepost, MAX_PROPERTIES};
use super::side_bar::{Row, Searched};
use super::subject::Subject;
use crate::Pending;
use crate::content::Content;
use crate::http::{self, Response};
use crate::jobs::JobPages;
use crate::listing::Listing;

pub(crate) const RUN_TO_COMPLETION: &str = "/.runtocompletion";
pub(crate) const PAUSE: &str = "/.pause";

/// stateright's Explorer for one configuration, for [`Server::serve`](crate::Server::serve).
#[derive(Clone, Debug)]
pub struct Stateright {
    pub(crate) listing: Arc<Listing>,
    pub(crate) subject: Arc<dyn Subject>,
    /// `None` if the check has ended.
    pub(crate) pending: Option<Pending>,
    page: &'static Page,
    allowance: Allowance,
    failure: Failure,
}

impl Stateright {
    /// Prepares the result of one configuration. If the model is small and untimed, stateright's search starts at once.
    ///
    /// stateright prefers files in `./ui` to its built-in page, so the working directory should have no such directory.
    ///
    /// # Errors
    /// If no loopback port or thread is available, or there is no search or too many properties.
    pub fn serve(check: &CheckResult) -> io::Result<Stateright> {
        let invalid = |message: &str| io::Error::new(io::ErrorKind::InvalidInput, message);
        let content = Content::of(check).ok_or_else(|| invalid("there is no search to explore"))?;
        if content.safety_properties().count() > MAX_PROPERTIES {
            return Err(invalid(&format!(
                "the Explorer shows at most {MAX_PROPERTIES} safety properties; choose some with --property"
            )));
        }
        Stateright::of_model(Listing::of_model(check, &content)?, content)
    }

    fn of_model(listing: Listing, content: Content) -> io::Result<Stateright> {
        Stateright::new(listing, |allowance, failure| {
            Routes::new(Fencepost::new(Arc::new(content), allowance, failure))
        })
    }

    /// Like [`Stateright::serve`], for jobs. stateright browses and searches their own model.
    ///
    /// # Errors
    /// If no loopback port or thread is available.
    pub fn serve_jobs(check: JobCheck) -> io::Result<Stateright> {
        Stateright::new(Listing::of_jobs(&check), |allowance, failure| {
            let memory = MemoryGuard::default();
            JobPages::new(check, move || {
                failure.guard(|| allowance.spend_within(&memory, &failure));
            })
        })
    }

    fn new<S: Subject + 'static>(
        listing: Listing,
        subject: impl FnOnce(Allowance, Failure) -> S,
    ) -> io::Result<Stateright> {
        let (allowance, failure) = (Allowance::default(), Failure::default());
        let (page, subject) = (
            fencepost_ui::page()?,
            Arc::new(subject(allowance.clone(), failure.clone())),
        );
        if listing.is_small {
            subject.run_to_completion();
        }
        Ok(Stateright {
            listing: Arc::new(listing),
            subject,
            pending: None,
            page,
            allowance,
            failure,
        })
    }

    /// Marks a result whose check is still running.
    #[must_use]
    pub fn with_pending(self, pending: Option<Pending>) -> Stateright {
        Stateright { pending, ..self }
    }

    /// The name and path of each counterexample and example.
    #[must_use]
    pub fn paths(&self) -> Vec<(&str, &Counterexample)> {
        self.listing
            .verdicts
            .iter()
            .filter_map(|it| Some((it.property, it.path.as_ref()?)))
            .collect()
    }

    /// Ends the search of an earlier result of the same check. If the user had asked to run that search to completion, this search
    /// is run to completion instead.
    pub(crate) fn take_over_from(&self, earlier: &Stateright) {
        if earlier.allowance.is_lifted() {
            self.run_to_completion();
        }
        earlier.stop();
    }

    fn run_to_completion(&self) {
        self.allowance.lift();
        self.subject.run_to_completion();
    }

    /// Ends stateright's search.
    pub(crate) fn stop(&self) {
        self.failure.stop();
    }

    /// Fails once stateright's search, or the model in an answer, has failed.
    pub(crate) fn health(&self) -> io::Result<()> {
        self.failure
            .get()
            .map_or(Ok(()), |reason| Err(io::Error::other(reason)))
    }

    /// `None` if the route is not stateright's.
    pub(crate) fn respond(&self, route: &str, is_brief: bool) -> Option<Response> {
        if let Some(path) = route.strip_prefix(STATERIGHT_UI.trim_end_matches('/')) {
            let file = self.page.file(path)?;
            return Some(http::ok(file.content_type, file.text.clone()));
        }
        Some(match route {
            RUN_TO_COMPLETION => {
                self.run_to_completion();
                http::ok(http::TEXT, String::new())
            }
            PAUSE => {
                self.allowance.withdraw();
                http::ok(http::TEXT, String::new())
            }
            "/.status" => self.json(|| Ok(self.status(is_brief))),
            _ => {
                let path = route.strip_prefix("/.states")?;
                self.json(|| self.subject.states(&self.listing, path, is_brief))
            }
        })
    }

    /// A brief `/.status` has the check's verdicts, and says whether stateright's search is running.
    fn status(&self, is_brief: bool) -> Value {
        let mut status = self.subject.status();
        if is_brief {
            let searched: Vec<Searched> = serde_json::from_value(status["properties"].take())
                .expect("the status lists its properties");
            status["properties"] = json!(Vec::from_iter(
                self.subject
                    .verdicts(&self.listing, &searched)
                    .into_iter()
                    .map(Row::with_icon)
            ));
            let progress = if status["recent_path"].is_null() {
                "not started"
            } else if self.allowance.is_spent() {
                "paused"
            } else {
                "running"
            };
            status["recent_path"] = json!(format!("{progress}; the verdicts do not need it"));
        }
        status
    }

    /// Computes a JSON response. The health is checked after the answer is computed, because a search that has failed looks as if it
    /// had found nothing.
    fn json(&self, answer: impl FnOnce() -> Result<Value, Refusal>) -> Response {
        let answer = catch_unwind(AssertUnwindSafe(|| {
            fencepost_ui::within_memory(|| self.failure.guard(answer))
        }));
        // From the outside in, the three results in `answer` come from `catch_unwind`, the memory limit and the handler.
        match (self.health(), answer) {
            (Err(error), _) => http::message(StatusCode::BAD_GATEWAY, &error.to_string()),
            (_, Err(_stopped)) => http::message(
                StatusCode::SERVICE_UNAVAILABLE,
                "The model has been replaced.",
            ),
            (_, Ok(Ok(Ok(value)))) => http::ok(http::JSON, value.to_string()),
            (_, Ok(Ok(Err(refusal)) | Err(refusal))) => http::refusal(refusal),
        }
    }
}

#[cfg(test)]
mod tests {
    use std::sync::atomic::AtomicBool;

    use super::*;
    use crate::content::tests::content;
    use crate::{Reloadable, Server};

    #[test]
    fn a_failure_of_stateright_stops_the_server_with_the_reason() {
        let server = Server::listen(&"127.0.0.1:0".parse().unwrap()).unwrap();
        let stateright = Stateright::of_model(
            Listing::without_verdicts(&content("")).unwrap(),
            content(""),
        )
        .unwrap();
        let response = stateright.json(|| panic!("a defect"));
        assert_eq!(response.status(), StatusCode::BAD_GATEWAY);
        let status = stateright.respond("/.status", false).unwrap().status();
        assert_eq!(status, StatusCode::BAD_GATEWAY);
        let served = server.serve(&Reloadable::new(stateright), &AtomicBool::new(false));
        let error = served.unwrap_err().to_string();
        assert!(
            error.starts_with("stateright's Explorer stopped: a defect"),
            "{error}"
        );
    }
}
