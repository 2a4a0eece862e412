//! Answers the requests of stateright's page, and runs its search.

use std::io;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::Arc;

use fencepost_check::CheckResult;
use fencepost_report::counterexample::address::STATERIGHT_UI;
use fencepost_search::Counterexample;
use fencepost_ui::{Page, Refusal, Routes};
use hyper::StatusCode;
use serde_json::Value;

use super::allowance::Allowance;
use super::failure::Failure;
use super::model::{Fencepost, MAX_PROPERTIES};
use super::responses;
use crate::content::Content;
use crate::http::{self, Response};

pub(crate) const RUN_TO_COMPLETION: &str = "/.runtocompletion";
pub(crate) const PAUSE: &str = "/.pause";

/// stateright's Explorer for one configuration, for [`Server::serve`](crate::Server::serve).
#[derive(Clone, Debug)]
pub struct Stateright {
    pub(crate) content: Arc<Content>,
    page: &'static Page,
    routes: Arc<Routes<Fencepost>>,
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
        Stateright::new(Arc::new(content))
    }

    fn new(content: Arc<Content>) -> io::Result<Stateright> {
        let (allowance, failure) = (Allowance::default(), Failure::default());
        let model = Fencepost::new(Arc::clone(&content), allowance.clone(), failure.clone());
        let (page, routes) = (fencepost_ui::page()?, Arc::new(Routes::new(model)));
        if content.is_small {
            routes.run_to_completion();
        }
        Ok(Stateright {
            content,
            page,
            routes,
            allowance,
            failure,
        })
    }

    /// The name and path of each counterexample and example.
    #[must_use]
    pub fn paths(&self) -> Vec<(&str, &Counterexample)> {
        self.content
            .findings
            .iter()
            .filter_map(|it| Some((it.property, it.path.as_ref()?)))
            .collect()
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
                self.allowance.lift();
                self.routes.run_to_completion();
                http::ok(http::TEXT, String::new())
            }
            PAUSE => {
                self.allowance.withdraw();
                http::ok(http::TEXT, String::new())
            }
            "/.status" => self.json(|| {
                Ok(responses::status(
                    &self.content,
                    self.routes.status(),
                    &self.allowance,
                    is_brief,
                ))
            }),
            _ => {
                let path = route.strip_prefix("/.states")?;
                self.json(|| {
                    self.routes.states(path, |step, entry| {
                        responses::complete(step.state, entry, is_brief);
                    })
                })
            }
        })
    }

    /// The health counts last, because a search that has failed looks as if it had found nothing.
    fn json(&self, answer: impl FnOnce() -> Result<Value, Refusal>) -> Response {
        let answer = catch_unwind(AssertUnwindSafe(|| {
            fencepost_ui::within_memory(|| self.failure.guard(answer))
        }));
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
        let stateright = Stateright::new(Arc::new(content(""))).unwrap();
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
