//! Starts stateright's server and forwards requests to it.

use std::io::Write;
use std::net::{Ipv4Addr, SocketAddr, TcpListener, TcpStream};
use std::sync::Arc;
use std::time::Duration;
use std::{io, thread};

use fencepost_check::CheckResult;
use fencepost_search::Counterexample;
use hyper::{Method, StatusCode};
use stateright::Model as _;

use super::allowance::Allowance;
use super::failure::Failure;
use super::model::{Fencepost, MAX_PROPERTIES};
use super::responses;
use crate::content::Content;
use crate::http::{self, Response};

/// A running instance of stateright's Explorer, for [`Server::serve`](crate::Server::serve).
#[derive(Clone, Debug)]
pub struct Stateright {
    pub(crate) content: Arc<Content>,
    addr: SocketAddr,
    allowance: Allowance,
    failure: Failure,
}

impl Stateright {
    /// Serves the result of one configuration on a free loopback port. If the model is small and untimed, stateright's
    /// search starts at once.
    ///
    /// Three limits come from stateright. Its threads run until the process exits or a
    /// [`Reloadable`](crate::Reloadable) replaces it. Its port has no `Host` check. It prefers
    /// files in `./ui` to its built-in page, so the working directory should have no such directory.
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
        // stateright accepts port 0 but does not report which port it was given.
        let addr = TcpListener::bind((Ipv4Addr::LOCALHOST, 0))?.local_addr()?;
        let server = Stateright::spawn(Arc::new(content), addr)?;
        loop {
            server.health()?;
            match TcpStream::connect(addr) {
                Ok(stream) if server.content.is_small => {
                    return start_search(stream).map(|()| server);
                }
                Ok(_) => return Ok(server),
                Err(error) if error.kind() == io::ErrorKind::ConnectionRefused => {
                    thread::sleep(Duration::from_millis(5));
                }
                Err(error) => return Err(error),
            }
        }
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

    fn spawn(content: Arc<Content>, addr: SocketAddr) -> io::Result<Stateright> {
        let (allowance, failure) = (Allowance::default(), Failure::default());
        let model = Fencepost::new(Arc::clone(&content), allowance.clone(), failure.clone());
        let server = Stateright {
            content,
            addr,
            allowance,
            failure: failure.clone(),
        };
        thread::Builder::new()
            .spawn(move || failure.guard(|| drop(model.checker().serve(addr))))?;
        Ok(server)
    }

    /// Ends stateright's search and closes its port. Only its timer thread remains, which nothing can end. It
    /// holds no state and no model.
    pub(crate) fn stop(&self) {
        self.failure.stop();
        // The server's thread enters the model, and unwinds, when it answers this.
        let _ = TcpStream::connect(self.addr)
            .and_then(|mut stream| stream.write_all(b"GET /.status HTTP/1.0\r\n\r\n"));
    }

    /// Fails once any of stateright's threads has failed.
    pub(crate) fn health(&self) -> io::Result<()> {
        self.failure
            .get()
            .map_or(Ok(()), |reason| Err(io::Error::other(reason)))
    }

    pub(crate) async fn forward(
        &self,
        method: Method,
        path: &str,
        is_brief: bool,
        content_type: &'static str,
    ) -> Response {
        if method == Method::POST {
            self.allowance.lift();
        }
        let fetched = http::fetch(self.addr, method, path).await;
        match self.health().map_err(Into::into).and(fetched) {
            Ok((StatusCode::OK, body)) => {
                let completed = responses::complete(&self.content, path, is_brief, &body);
                http::ok(content_type, completed.unwrap_or(body))
            }
            Ok((status, body)) => http::message(status, &body),
            Err(error) => http::message(StatusCode::BAD_GATEWAY, &error.to_string()),
        }
    }
}

/// Reads the whole response, because stateright panics if it cannot send it.
fn start_search(mut stream: TcpStream) -> io::Result<()> {
    stream.write_all(b"POST /.runtocompletion HTTP/1.0\r\n\r\n")?;
    io::read_to_string(stream).map(drop)
}

#[cfg(test)]
mod tests {
    use std::sync::atomic::AtomicBool;

    use super::*;
    use crate::content::tests::content;
    use crate::{Reloadable, Server};

    #[test]
    fn a_failure_of_stateright_stops_the_front_server_with_the_reason() {
        let front = Server::listen(&"127.0.0.1:0".parse().unwrap()).unwrap();
        // The port is taken, so stateright panics.
        let stateright = Stateright::spawn(Arc::new(content("")), front.addr()).unwrap();
        let served = front.serve(&Reloadable::new(stateright), &AtomicBool::new(false));
        let error = served.unwrap_err().to_string();
        assert!(
            error.starts_with("stateright's Explorer stopped"),
            "{error}"
        );
        assert!(error.contains("AddrInUse"), "{error}");
    }
}
