//! Checks each request's `Host` and `Origin`, finds its configuration, and routes it to the timeline or to stateright.

use fencepost_report::counterexample::address::{PATH_OF, STATERIGHT_UI};
use fencepost_semantics::choice::Choice;
use hyper::{Method, StatusCode, header};
use serde::Serialize;

use crate::host::AllowedHosts;
use crate::http::{self, Request, Response};
use crate::mount::Mount;
use crate::page;
use crate::reload::{Reloadable, Version};
use crate::stateright::{self, Stateright};

const RUN_TO_COMPLETION: &str = "/.runtocompletion";
const CHECK: &str = "/.check";
const CANCEL: &str = "/.cancel";
const RELOAD_STATUS: &str = "/.reload";
const PANEL: &str = "/.panel";
const PAGES: [&str; 2] = ["/", STATERIGHT_UI];

/// Everything the front server serves for one version of a model.
pub(super) struct Routes {
    pub stateright: Stateright,
    version: Version,
}

impl Routes {
    pub(super) fn current(model: &Reloadable) -> Routes {
        let version = model.current();
        Routes {
            stateright: version.configurations.first.clone(),
            version,
        }
    }

    pub(super) async fn respond(&self, hosts: &AllowedHosts, request: Request) -> Response {
        if let Err((status, reason)) = admit(hosts, &request) {
            return http::message(status, reason);
        }
        let (mount, path) = Mount::split(request.uri().path());
        // Only a POST starts work, because a GET from another site need not have an `Origin`.
        let method = match (
            request.method(),
            [RUN_TO_COMPLETION, CHECK, CANCEL].contains(&path),
        ) {
            (&Method::GET | &Method::HEAD, false) => Method::GET,
            (&Method::POST, true) => Method::POST,
            (_, false) => return http::message(StatusCode::METHOD_NOT_ALLOWED, "use GET or HEAD"),
            (_, true) => return http::message(StatusCode::METHOD_NOT_ALLOWED, "use POST"),
        };
        if PAGES.iter().any(|it| it.strip_suffix('/') == Some(path)) {
            return http::redirect(&format!("{mount}{path}/"));
        }
        if let Some((content_type, body)) = page::file(path) {
            return http::ok(content_type, body);
        }
        let configurations = &self.version.configurations;
        let routes = match path {
            CHECK => return found(json(&configurations.check(&mount))),
            CANCEL => {
                configurations.cancel(&mount);
                return http::ok(http::TEXT, String::new());
            }
            _ => match configurations.get(&mount) {
                Some(stateright) => Routes {
                    stateright,
                    version: self.version.clone(),
                },
                None => return unchecked(&mount, path),
            },
        };
        let is_brief = request.uri().query() == Some("brief");
        routes.dispatch(method, &mount, path, is_brief).await
    }

    /// Answers for its own configuration, which is at `mount`.
    async fn dispatch(
        &self,
        method: Method,
        mount: &Mount,
        path: &str,
        is_brief: bool,
    ) -> Response {
        if let Some(target) = self.counterexample(path) {
            return http::redirect(&format!("{mount}{target}"));
        }
        let response = match stateright_route(path) {
            Some((path, content_type)) => {
                self.stateright
                    .forward(method, path, is_brief, content_type)
                    .await
            }
            None => found(self.own(mount, path)),
        };
        let response = match path {
            STATERIGHT_UI => response.map(|html| page::with_panel(&html, &self.menu(mount, path))),
            _ => response,
        };
        if PAGES.contains(&path) {
            response.map(|html| page::with_reload_script(&html, mount, &self.version.id))
        } else {
            response
        }
    }

    /// Resolves a link that names a property.
    fn counterexample(&self, path: &str) -> Option<String> {
        let (page, name) = path
            .split_once(PATH_OF)
            .filter(|it| PAGES.contains(&it.0))?;
        let finding = self.stateright.content.entry(name)?;
        Some(format!("{page}{}", finding.address.as_ref()?))
    }

    /// The content type and body of a route that stateright has no part in.
    fn own(&self, mount: &Mount, path: &str) -> Option<(&'static str, String)> {
        let content = &self.stateright.content;
        match (path, path.strip_prefix(PANEL)) {
            ("/", _) => Some((
                http::HTML,
                page::index(content, &self.menu(mount, path)).ok()?,
            )),
            (RELOAD_STATUS, _) => json(&self.version.status(content)),
            (_, Some(path)) => json(&stateright::panel(content, path)?),
            _ => json(&content.view(&choices(path.strip_prefix(page::PATH_ROUTE)?)?)?),
        }
    }

    fn menu(&self, mount: &Mount, page: &str) -> String {
        let (content, all) = (&self.stateright.content, &self.version.configurations);
        let others = all
            .checker
            .as_ref()
            .map(|_| content.menu.html(mount, page, &all.first.content.menu));
        page::own_links(content) + &others.unwrap_or_default()
    }
}

/// In place of a page, serves one that has the configuration checked.
fn unchecked(mount: &Mount, path: &str) -> Response {
    let page = path.split_once(PATH_OF).map_or(path, |it| it.0);
    match PAGES.contains(&page) {
        true => http::ok(http::HTML, page::waiting(mount, page)),
        false => http::message(
            StatusCode::SERVICE_UNAVAILABLE,
            &format!(
                "This configuration has not been checked. Load its page, or POST {mount}{CHECK}."
            ),
        ),
    }
}

fn found(body: Option<(&'static str, String)>) -> Response {
    match body {
        Some((content_type, body)) => http::ok(content_type, body),
        None => http::message(StatusCode::NOT_FOUND, "not found"),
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
