//! Checks each request's `Host` and `Origin`, then routes it to the timeline or to stateright.

use std::sync::Arc;

use fencepost_report::address::{PATH_OF, STATERIGHT_UI};
use fencepost_semantics::choice::Choice;
use hyper::{Method, StatusCode, header};
use serde::Serialize;

use crate::content::Content;
use crate::host::AllowedHosts;
use crate::http::{self, Request, Response};
use crate::page;
use crate::reload::{Reloadable, Status};
use crate::stateright::Stateright;

const RUN_TO_COMPLETION: &str = "/.runtocompletion";
const RELOAD_STATUS: &str = "/.reload";

/// Everything the front server serves for one version of a model.
#[derive(Clone)]
pub(super) struct Routes {
    pub content: Arc<Content>,
    pub stateright: Option<Stateright>,
    /// `None` if the model cannot be replaced.
    pub reload: Option<Arc<Status>>,
}

impl Routes {
    pub(super) fn with_stateright(stateright: Stateright) -> Routes {
        Routes {
            content: Arc::clone(&stateright.content),
            stateright: Some(stateright),
            reload: None,
        }
    }

    pub(super) fn reloadable(model: &Reloadable) -> Routes {
        let (stateright, status) = model.current();
        Routes {
            reload: Some(status),
            ..Routes::with_stateright(stateright)
        }
    }

    pub(super) async fn respond(&self, hosts: &AllowedHosts, request: Request) -> Response {
        if let Err((status, reason)) = admit(hosts, &request) {
            return http::message(status, reason);
        }
        let path = request.uri().path();
        let method = match (request.method(), path == RUN_TO_COMPLETION) {
            (&Method::GET | &Method::HEAD, false) => Method::GET,
            (&Method::POST, true) => Method::POST,
            (_, false) => return http::message(StatusCode::METHOD_NOT_ALLOWED, "use GET or HEAD"),
            (_, true) => return http::message(StatusCode::METHOD_NOT_ALLOWED, "use POST"),
        };
        if let Some(target) = self.counterexample(path) {
            return http::redirect(&target);
        }
        let response = match (&self.stateright, stateright_route(path)) {
            (Some(stateright), Some((path, content_type))) => {
                stateright.forward(method, path, content_type).await
            }
            // The timeline reads the same fragments, so printed links work without stateright too.
            (None, Some(("/", _))) => http::redirect("/"),
            _ if path == STATERIGHT_UI.trim_end_matches('/') => http::redirect(STATERIGHT_UI),
            _ => self.timeline(path),
        };
        let response = match path {
            STATERIGHT_UI => response.map(|html| page::with_panel_script(&html)),
            _ => response,
        };
        match (path, &self.reload) {
            ("/" | STATERIGHT_UI, Some(status)) => {
                response.map(|html| page::with_reload_script(&html, &status.version))
            }
            _ => response,
        }
    }

    /// Resolves a link that names a property.
    fn counterexample(&self, path: &str) -> Option<String> {
        let (page, name) = path
            .split_once(PATH_OF)
            .filter(|it| ["/", STATERIGHT_UI].contains(&it.0))?;
        let finding = self.content.entry(name)?;
        Some(format!("{page}{}", finding.address.as_ref()?))
    }

    fn timeline(&self, path: &str) -> Response {
        let body = match (path, &self.reload) {
            ("/", _) => page::index(&self.content, self.stateright.is_some())
                .ok()
                .map(|it| (http::HTML, it)),
            (RELOAD_STATUS, Some(status)) => json(&**status),
            _ => page::file(path).or_else(|| self.path_view(path)),
        };
        match body {
            Some((content_type, body)) => http::ok(content_type, body),
            None => http::message(StatusCode::NOT_FOUND, "not found"),
        }
    }

    fn path_view(&self, path: &str) -> Option<(&'static str, String)> {
        let choices = choices(path.strip_prefix(page::PATH_ROUTE)?)?;
        json(&self.content.view(&choices)?)
    }
}

fn json(value: &impl Serialize) -> Option<(&'static str, String)> {
    Some((http::JSON, serde_json::to_string(value).ok()?))
}

/// Rejects DNS rebinding by the `Host` header, and cross-site requests by the `Origin` header.
fn admit(allowed: &AllowedHosts, request: &Request) -> Result<(), (StatusCode, &'static str)> {
    let values = |name| {
        request
            .headers()
            .get_all(name)
            .iter()
            .map(|value| value.to_str().ok())
    };
    let mut hosts = values(header::HOST);
    let (Some(Some(host)), None) = (hosts.next(), hosts.next()) else {
        return Err((StatusCode::BAD_REQUEST, "send exactly one Host header"));
    };
    if !allowed.allows(host) {
        return Err((
            StatusCode::MISDIRECTED_REQUEST,
            "the Explorer does not answer to this name; give it the name with --addr NAME:PORT",
        ));
    }
    let same_origin = values(header::ORIGIN).all(|origin| {
        let parts = origin.and_then(|origin| origin.split_once("://"));
        parts.is_some_and(|(_, authority)| authority.eq_ignore_ascii_case(host))
    });
    if !same_origin {
        return Err((
            StatusCode::FORBIDDEN,
            "cross-origin requests are not allowed",
        ));
    }
    Ok(())
}

/// The path on stateright's server, and the content type, which stateright does not send.
fn stateright_route(path: &str) -> Option<(&str, &'static str)> {
    match path.strip_prefix(STATERIGHT_UI.trim_end_matches('/')) {
        Some("/") => Some(("/", http::HTML)),
        Some(file) if file.starts_with('/') => match file.rsplit_once('.')?.1 {
            "css" => Some((file, http::CSS)),
            "js" => Some((file, http::JAVASCRIPT)),
            _ => None,
        },
        _ if path == RUN_TO_COMPLETION => Some((path, http::TEXT)),
        _ if matches!(path, "/.status" | "/.states") || path.starts_with("/.states/") => {
            Some((path, http::JSON))
        }
        _ => None,
    }
}

/// Parses action indices such as `/3/1`.
fn choices(path: &str) -> Option<Vec<Choice>> {
    let mut parts = path.split('/');
    parts.next().filter(|first| first.is_empty())?;
    parts.map(|part| part.parse().ok()).collect()
}
