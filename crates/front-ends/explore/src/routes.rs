//! Routes the HTTP requests of the `explore` server. It checks each request's `Host` and `Origin`, finds its configuration, and passes
//! the request to the timeline page or to stateright's Explorer.
//!
//! A *mount* is the prefix of a URL that names a configuration of the model, such as `/variant=fenced/fix`. The default mount names the
//! configuration of the command line. The server starts before that check has finished, and its results arrive in stages: possibly a
//! *preview* from a short search, then the verdicts, and then the *advice*, such as a fix. A function that returns `None` instead of a
//! response makes the request wait for a later stage, unless its comment says otherwise.

use std::sync::Arc;

use fencepost_report::counterexample::address::{PATH_OF, STATERIGHT_UI};
use fencepost_semantics::choice::Choice;
use fencepost_ui::AllowedHosts;
use hyper::header::{self, HeaderName};
use hyper::{Method, StatusCode};
use serde::Serialize;

use crate::configurations::Progress;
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

/// Everything the server has for one result.
struct Routes<'a> {
    stateright: &'a Stateright,
    version: &'a Version,
}

/// Answers a request, or returns `None` if the request has to wait for the check.
pub(super) fn respond(
    model: &Reloadable,
    hosts: &AllowedHosts,
    request: &Request,
) -> Option<Response> {
    let admitted = hosts.admit(
        &values(request, header::HOST),
        &values(request, header::ORIGIN),
    );
    let response =
        admitted.and_then(|()| fencepost_ui::within_memory(|| route(&model.current(), request)));
    response.unwrap_or_else(|refusal| Some(http::refusal(refusal)))
}

fn route(version: &Version, request: &Request) -> Option<Response> {
    let (mount, path) = Mount::split(request.uri().path());
    if let Some(response) = without_result(version, request.method(), &mount, path) {
        return Some(response);
    }
    let configurations = &version.configurations;
    let is_of_command_line = mount.is_preview || mount == Mount::default();
    if is_of_command_line && path == RELOAD_STATUS {
        let (mount, latest) = configurations.latest()?;
        return Some(found(json(&version.status(&mount, &latest))));
    }
    let Some(stateright) = &configurations.get(&mount) else {
        return match mount {
            Mount {
                is_preview: true, ..
            } => without_preview(version, path),
            _ if is_of_command_line => before_verdicts(version, path),
            _ => Some(unchecked(&mount, path)),
        };
    };
    let routes = Routes {
        stateright,
        version,
    };
    let response = routes.dispatch(&mount, path, request.uri().query() == Some("brief"));
    // The arrival of the advice stops this result, so the request is answered again by the complete result.
    let is_current = |now: Stateright| Arc::ptr_eq(&now.listing, &stateright.listing);
    (configurations.get(&mount).is_none_or(is_current)).then_some(response)
}

/// Answers the requests that do not depend on the result of a check. Returns `None` for any other request.
fn without_result(
    version: &Version,
    method: &Method,
    mount: &Mount,
    path: &str,
) -> Option<Response> {
    let wrong_method = |text| Some(http::message(StatusCode::METHOD_NOT_ALLOWED, text));
    // Only a POST starts work, because a GET from another site need not have an `Origin`.
    match (
        method,
        [RUN_TO_COMPLETION, PAUSE, CHECK, CANCEL].contains(&path),
    ) {
        (&Method::GET | &Method::HEAD, false) | (&Method::POST, true) => {}
        (_, false) => return wrong_method("use GET or HEAD"),
        (_, true) => return wrong_method("use POST"),
    }
    if PAGES.iter().any(|it| it.strip_suffix('/') == Some(path)) {
        return Some(http::redirect(&format!("{mount}{path}/")));
    }
    let configurations = &version.configurations;
    match path {
        CHECK => {
            let progress = match unfinished(version) {
                Some(error) => Progress::Failed { error },
                None => configurations.check(mount),
            };
            Some(found(json(&progress)))
        }
        CANCEL => {
            configurations.cancel(mount);
            Some(http::ok(http::TEXT, String::new()))
        }
        _ => page::file(path).map(|(content_type, body)| http::ok(content_type, body)),
    }
}

/// The error that has ended the check of the command line before its verdicts.
fn unfinished(version: &Version) -> Option<String> {
    let has_verdicts = version.configurations.get(&Mount::default()).is_some();
    version.error.clone().filter(|_| !has_verdicts)
}

/// Answers a request that arrives before the verdicts. A page shows the progress and the result of the preview. The other routes wait,
/// so that their responses mean the same at any time.
fn before_verdicts(version: &Version, path: &str) -> Option<Response> {
    let preview = version.configurations.get(&Mount::preview());
    if PAGES.contains(&path) {
        let answer = preview.map(|preview| preview.listing);
        let html = page::before_verdicts(path, answer.as_deref());
        return Some(http::ok(http::HTML, html));
    }
    if let (Some((page, name)), Some(preview)) = (named_path(path), preview)
        && let Some(address) = preview.listing.address(name)
    {
        let mount = Mount::preview();
        return Some(http::redirect(&format!("{mount}{page}{address}")));
    }
    unfinished(version).map(|error| http::message(StatusCode::SERVICE_UNAVAILABLE, &error))
}

/// Answers a request for a preview that does not exist. The request waits until the check has a result. If that result already has the
/// verdicts, there will never be a preview, so pages and links are redirected to the default mount.
fn without_preview(version: &Version, path: &str) -> Option<Response> {
    version.configurations.get(&Mount::default())?;
    Some(match path {
        _ if PAGES.contains(&path) => http::redirect(&format!("{path}#/steps/0")),
        _ if named_path(path).is_some() => http::redirect(path),
        _ => found(None),
    })
}

/// The page and the property of a link such as `/stateright/path/lost-update`.
fn named_path(path: &str) -> Option<(&str, &str)> {
    (path.split_once(PATH_OF)).filter(|(page, _)| PAGES.contains(page))
}

impl Routes<'_> {
    /// Answers for its own configuration, which is at `mount`.
    fn dispatch(&self, mount: &Mount, path: &str, is_brief: bool) -> Response {
        if let Some((page, name)) = named_path(path) {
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
            let (version, pending) = (&self.version.id, self.stateright.pending);
            response.map(|html| page::with_reload_script(&html, mount, version, pending))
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
        } = self.stateright;
        match (path, path.strip_prefix(PANEL)) {
            ("/", _) => Some((http::HTML, page::index(listing, &self.menu(mount, path)))),
            (RELOAD_STATUS, _) => json(&self.version.status(mount, self.stateright)),
            (_, Some(path)) => json(&subject.panel(
                listing,
                &choices(path.strip_prefix("/0")?.trim_suffix('/'))?,
            )?),
            _ => json(&subject.view(&choices(path.strip_prefix(page::PATH_ROUTE)?)?)?),
        }
    }

    fn menu(&self, mount: &Mount, page: &str) -> String {
        let (listing, all) = (&self.stateright.listing, &self.version.configurations);
        let first =
            (all.get(&Mount::default())).filter(|_| all.checker.is_some() && !mount.is_preview);
        let others = first.map(|first| listing.menu.html(mount, page, &first.listing.menu));
        let notice = self.stateright.pending.map(|pending| pending.notice(page));
        page::own_links(listing) + &others.unwrap_or_default() + &notice.unwrap_or_default()
    }
}

/// Answers a request for a configuration that has no result yet. A request for a page gets a waiting page, which starts the check.
fn unchecked(mount: &Mount, path: &str) -> Response {
    let page = path.split_once(PATH_OF).map_or(path, |it| it.0);
    if PAGES.contains(&page) {
        http::ok(http::HTML, page::waiting(mount, page))
    } else {
        http::message(
            StatusCode::SERVICE_UNAVAILABLE,
            &format!(
                "This configuration has not been checked. Load its page, or POST {mount}{CHECK}."
            ),
        )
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

/// Returns the values of a header. A value that is not ASCII becomes empty, and so does not match any allowed name.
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
