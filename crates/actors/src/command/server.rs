//! The HTTP server of `explore`. It serves the page of stateright's Explorer, and the routes from which that page loads states. A
//! request is rejected unless its `Host` and `Origin` headers show that it is addressed to this machine.

use std::error::Error;
use std::net::TcpListener;

use fencepost_ui::{AllowedHosts, Page, Refusal, Routes};
use tiny_http::{Header, Method, Request, Response, Server};

use super::explorer::Viewer;
use crate::semantics::reaction::Checkable;

const JSON: &str = "application/json";
const TEXT: &str = "text/plain; charset=utf-8";

/// Handles one request at a time, until the process ends.
pub(super) fn serve<A: Checkable>(
    viewer: Viewer<A>,
    listener: TcpListener,
) -> Result<(), Box<dyn Error + Send + Sync>> {
    let hosts = AllowedHosts::new("localhost", listener.local_addr()?.ip());
    let (page, routes) = (fencepost_ui::page()?, Routes::new(viewer));
    let server = Server::from_listener(listener, None)?;
    loop {
        let request = server.recv()?;
        let admitted = hosts.admit(&values(&request, "Host"), &values(&request, "Origin"));
        let (status, content_type, body) =
            match admitted.and_then(|()| answer(page, &routes, &request)) {
                Ok((content_type, body)) => (200, content_type, body),
                Err(Refusal { status, reason }) => (status, TEXT, reason + "\n"),
            };
        let mut response = Response::from_data(body).with_status_code(status);
        for (name, value) in [
            ("Content-Type", content_type),
            ("X-Content-Type-Options", "nosniff"),
            ("Cross-Origin-Resource-Policy", "same-origin"),
        ] {
            response.add_header(Header::from_bytes(name, value).expect("the headers are ASCII"));
        }
        // An error here only means that the client has disconnected.
        _ = request.respond(response);
    }
}

/// The values of all headers of the request that have this name.
fn values<'a>(request: &'a Request, name: &'static str) -> Vec<&'a str> {
    let named = request
        .headers()
        .iter()
        .filter(|header| header.field.equiv(name));
    named.map(|header| header.value.as_str()).collect()
}

/// Routes a request, and returns the content type and the body of the response.
fn answer<A: Checkable>(
    page: &Page,
    routes: &Routes<Viewer<A>>,
    request: &Request,
) -> Result<(&'static str, String), Refusal> {
    let (url, not_found) = (request.url(), Refusal::new(404, "not found"));
    match (request.method(), url, url.strip_prefix("/.states")) {
        (Method::Post, "/.runtocompletion", _) => {
            routes.run_to_completion();
            Ok((TEXT, String::new()))
        }
        (Method::Get, "/.status", _) => Ok((JSON, routes.status().to_string())),
        (Method::Get, _, Some(path)) => {
            let states = fencepost_ui::within_memory(|| {
                routes.states(path, |step, entry| {
                    entry["svg"] = routes.model().drawing(step.start, step.actions).into();
                })
            });
            // The outer error comes from the memory limit, and the inner error from the route.
            Ok((JSON, states??.to_string()))
        }
        (Method::Get, _, None) => {
            let file = page.file(url).ok_or(not_found)?;
            Ok((file.content_type, file.text.clone()))
        }
        _ => Err(not_found),
    }
}
