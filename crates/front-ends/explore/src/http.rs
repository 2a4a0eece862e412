//! HTTP transport: a single-threaded server with bounded connections.

use std::collections::VecDeque;
use std::convert::Infallible;
use std::panic::resume_unwind;
use std::time::Duration;
use std::{io, thread};

use fencepost_ui::Refusal;
use hyper::StatusCode;
use hyper::body::Incoming;
use hyper::header::{self, HeaderValue};
use hyper::service::service_fn;
use hyper_util::rt::{TokioIo, TokioTimer};
use tokio::net::{TcpListener, TcpStream};
use tokio::task::{AbortHandle, JoinSet};
use tokio::time::{sleep, timeout};

/// The largest number of open connections. A further connection closes the oldest connection, so
/// that idle clients cannot lock other clients out.
const MAX_CONNECTIONS: usize = 64;
const HEADER_TIMEOUT: Duration = Duration::from_secs(30);
/// How often an idle server checks whether it should stop.
const STOP_INTERVAL: Duration = Duration::from_millis(100);
/// How often the handler is asked again for a response that it does not have yet.
const RETRY_INTERVAL: Duration = Duration::from_millis(20);

pub(super) const HTML: &str = "text/html; charset=utf-8";
pub(super) const CSS: &str = "text/css; charset=utf-8";
pub(super) const JAVASCRIPT: &str = "text/javascript; charset=utf-8";
pub(super) const JSON: &str = "application/json";
pub(super) const TEXT: &str = "text/plain; charset=utf-8";

pub(super) type Request = hyper::Request<Incoming>;
pub(super) type Response = hyper::Response<String>;

/// A 200 response.
pub(super) fn ok(content_type: &'static str, body: String) -> Response {
    let mut response = Response::new(body);
    for (name, value) in [
        ("content-type", content_type),
        ("cache-control", "no-store"),
        ("x-content-type-options", "nosniff"),
        ("cross-origin-resource-policy", "same-origin"),
    ] {
        let value = HeaderValue::from_static(value);
        response.headers_mut().insert(name, value);
    }
    response
}

/// A response with plain text.
pub(super) fn message(status: StatusCode, text: &str) -> Response {
    let mut response = ok(TEXT, format!("{text}\n"));
    *response.status_mut() = status;
    response
}

/// The error response for a rejected request.
pub(super) fn refusal(Refusal { status, reason }: Refusal) -> Response {
    message(
        StatusCode::from_u16(status).expect("a refusal has a valid status"),
        &reason,
    )
}

/// A temporary redirect. Browsers carry the URL fragment over.
pub(super) fn redirect(to: &str) -> Response {
    let mut response = message(StatusCode::TEMPORARY_REDIRECT, to);
    let location = HeaderValue::from_str(to).expect("routes and action indices are ASCII");
    response.headers_mut().insert(header::LOCATION, location);
    response
}

/// Serves requests on a non-blocking listener until `should_stop` returns true. If `handler`
/// returns `None`, the response is not ready yet. That request then waits and is retried, while
/// other requests are served.
pub(super) fn serve(
    listener: &std::net::TcpListener,
    handler: impl Fn(&Request) -> Option<Response> + Clone + Send + 'static,
    should_stop: impl Fn() -> bool + Send,
) -> io::Result<()> {
    let run = move || {
        let mut runtime = tokio::runtime::Builder::new_current_thread();
        let accepting = accept(listener.try_clone()?, handler, should_stop);
        runtime.enable_all().build()?.block_on(accepting)
    };
    // The caller's thread may already run a tokio runtime, and runtimes cannot be nested.
    thread::scope(|scope| scope.spawn(run).join()).unwrap_or_else(|panic| resume_unwind(panic))
}

/// Accepts connections until `should_stop` returns true, and runs a task for each connection.
async fn accept(
    listener: std::net::TcpListener,
    handler: impl Fn(&Request) -> Option<Response> + Clone + Send + 'static,
    should_stop: impl Fn() -> bool,
) -> io::Result<()> {
    let listener = TcpListener::from_std(listener)?;
    let mut tasks = JoinSet::new();
    let mut open = VecDeque::<AbortHandle>::new();
    while !should_stop() {
        match timeout(STOP_INTERVAL, listener.accept()).await {
            Ok(Ok((stream, _))) => {
                open.push_back(tasks.spawn(connection(stream, handler.clone())));
            }
            // Transient: the client gave up, or the process is out of file descriptors.
            Ok(Err(_)) => sleep(STOP_INTERVAL).await,
            Err(_idle) => {}
        }
        open.retain(|task| !task.is_finished());
        for oldest in open.drain(..open.len().saturating_sub(MAX_CONNECTIONS)) {
            oldest.abort();
        }
        // Let the new task start and the aborted one close its socket before accepting more.
        tokio::task::yield_now().await;
        // A panic in a handler ends the server, instead of being lost with its task.
        while let Some(finished) = tasks.try_join_next() {
            if let Some(panic) = finished.err().and_then(|error| error.try_into_panic().ok()) {
                resume_unwind(panic);
            }
        }
    }
    Ok(())
}

/// Serves the one request of a connection. It calls `handler` repeatedly until the response is
/// ready.
async fn connection(stream: TcpStream, handler: impl Fn(&Request) -> Option<Response> + Clone) {
    let service = service_fn(move |request| {
        let handler = handler.clone();
        async move {
            loop {
                if let Some(response) = handler(&request) {
                    return Ok::<_, Infallible>(response);
                }
                sleep(RETRY_INTERVAL).await;
            }
        }
    });
    // An error here is the client's: a malformed request, a timeout or a disconnect.
    let _ = hyper::server::conn::http1::Builder::new()
        .timer(TokioTimer::new())
        .header_read_timeout(HEADER_TIMEOUT)
        .keep_alive(false)
        .half_close(true)
        .title_case_headers(true)
        .serve_connection(TokioIo::new(stream), service)
        .await;
}
