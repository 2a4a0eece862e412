//! Checks each request's `Host` and `Origin`, finds its configuration, and routes it to the timeline or to stateright.

use fencepost_report::counterexample::address::{PATH_OF, STATERIGHT_UI};
use fencepost_semantics::choice::Choice;
use fencepost_ui::AllowedHosts;
use hyper::header::{self, HeaderName};
use hyper::{Method, StatusCode};
use serde::Serialize;

use crate::http::{self, Request, Response};
use crate::listing::Verdict;
use crate::mount::Mount;
use crate::page;
use crate::reload::{Reloadable, Version};
use crate::stateright::{PAUSE, RUN_TO_COMPLETION, Stateright};

const CHECK: &str = "/.check";
const CANCEL: &str = "/.cancel";
const RELOAD_STATUS: &str = "/.reload";
const PANEL: &str = "/.panel";
const PAGES: [&str; 2] = ["/", STATERIGHT_UI];

/// Everything the server has for one version of a model.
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

    pub(super) fn respond(&self, hosts: &AllowedHosts, request: &Request) -> Response {
        let admitted = hosts.admit(
            &values(request, header::HOST),
            &values(request, header::ORIGIN),
        );
        let response = admitted.and_then(|()| fencepost_ui::within_memory(|| self.route(request)));
        response.unwrap_or_else(http::refusal)
    }

    fn route(&self, request: &Request) -> Response {
        let (mount, path) = Mount::split(request.uri().path());
        // Only a POST starts work, because a GET from another site need not have an `Origin`.
        match (
            request.method(),
            [RUN_TO_COMPLETION, PAUSE, CHECK, CANCEL].contains(&path),
        ) {
            (&Method::GET | &Method::HEAD, false) | (&Method::POST, true) => {}
            (_, false) => return http::message(StatusCode::METHOD_NOT_ALLOWED, "use GET or HEAD"),
            (_, true) => return http::message(StatusCode::METHOD_NOT_ALLOWED, "use POST"),
        }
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
        routes.dispatch(&mount, path, is_brief)
    }

    /// Answers for its own configuration, which is at `mount`.
    fn dispatch(&self, mount: &Mount, path: &str, is_brief: bool) -> Response {
        if let Some((page, name)) = path.split_once(PATH_OF)
            && PAGES.contains(&page)
        {
            return self.counterexample(&format!("{mount}{page}"), name);
        }
        if let Some(Err(refusal)) = path_length(path).map(fencepost_ui::check_length) {
            return http::refusal(refusal);
        }
        let response = self.stateright.respond(path, is_brief);
        let response = response.unwrap_or_else(|| found(self.own(mount, path)));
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
    fn counterexample(&self, page: &str, name: &str) -> Response {
        let listing = &self.stateright.listing;
        if let Some(address) = listing.address(name) {
            return http::redirect(&format!("{page}{address}"));
        }
        let reason = match listing.verdict(name) {
            Some(Verdict { label, meaning, .. }) => {
                format!(
                    "There is no path to show for {name}. Its verdict is \"{label}\": {meaning}."
                )
            }
            None => format!("The check has no property \"{name}\"."),
        };
        let text = format!("{reason}\nThe page {page} has all verdicts.");
        http::message(StatusCode::NOT_FOUND, &text)
    }

    /// The content type and body of a route that stateright has no part in.
    fn own(&self, mount: &Mount, path: &str) -> Option<(&'static str, String)> {
        let Stateright {
            listing, subject, ..
        } = &self.stateright;
        match (path, path.strip_prefix(PANEL)) {
            ("/", _) => Some((http::HTML, page::index(listing, &self.menu(mount, path)))),
            (RELOAD_STATUS, _) => json(&self.version.status(listing)),
            (_, Some(path)) => json(&subject.panel(
                listing,
                &choices(path.strip_prefix("/0")?.trim_suffix('/'))?,
            )?),
            _ => json(&subject.view(&choices(path.strip_prefix(page::PATH_ROUTE)?)?)?),
        }
    }

    fn menu(&self, mount: &Mount, page: &str) -> String {
        let (listing, all) = (&self.stateright.listing, &self.version.configurations);
        let others = all
            .checker
            .as_ref()
            .map(|_| listing.menu.html(mount, page, &all.first.listing.menu));
        page::own_links(listing) + &others.unwrap_or_default()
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

/// The values of a header. One that is not ASCII becomes empty, and so matches no name.
fn values(request: &Request, name: HeaderName) -> Vec<&str> {
    let values = request.headers().get_all(name).iter();
    values
        .map(|value| value.to_str().unwrap_or_default())
        .collect()
}

/// The number of actions in a route that ends with a path.
fn path_length(route: &str) -> Option<usize> {
    let after_start = || route.strip_prefix(PANEL)?.strip_prefix("/0");
    let actions = route.strip_prefix(page::PATH_ROUTE).or_else(after_start)?;
    Some(actions.matches('/').count())
}

/// Parses action indices such as `/3/1`.
fn choices(path: &str) -> Option<Vec<Choice>> {
    let mut parts = path.split('/');
    parts.next().filter(|first| first.is_empty())?;
    parts.map(|part| part.parse().ok()).collect()
}
