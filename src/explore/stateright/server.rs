//! Starts stateright's server and forwards requests to it.

use std::net::{Ipv4Addr, SocketAddr, TcpListener, TcpStream};
use std::time::Duration;
use std::{io, thread};

use fencepost_loader::Model;
use fencepost_search::Outcome;
use fencepost_semantics::interpreter::Product;
use hyper::{Method, StatusCode};
use stateright::Model as _;

use super::failure::Failure;
use super::model::Fencepost;
use crate::explore::Listing;
use crate::explore::http::{self, Response};

/// A running instance of stateright's Explorer, for [`Server::serve_with`](crate::explore::Server::serve_with).
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct Stateright {
    pub(in crate::explore) product: Product,
    addr: SocketAddr,
    failure: Failure,
}

impl Stateright {
    /// Serves the state space that `outcome` was found in, on a free loopback port. `model` and `outcome` are those of
    /// one [`Run`](crate::check::Run), whose model has the bounds that the search added.
    ///
    /// Three limits come from stateright. It cannot be stopped, so its threads run until the process
    /// exits. Its port has no `Host` check. It prefers files in `./ui` to its built-in page, so the
    /// working directory should have no such directory.
    ///
    /// # Errors
    /// If no loopback port or thread is available.
    pub fn start(model: &Model, outcome: &Outcome, listing: &Listing) -> io::Result<Stateright> {
        // stateright accepts port 0 but does not report which port it was given.
        let addr = TcpListener::bind((Ipv4Addr::LOCALHOST, 0))?.local_addr()?;
        let product = Product::new(&model.program, outcome.asked);
        let server = Stateright::spawn(product, listing, addr)?;
        loop {
            server.health()?;
            match TcpStream::connect(addr) {
                Ok(_) => return Ok(server),
                Err(error) if error.kind() == io::ErrorKind::ConnectionRefused => {
                    thread::sleep(Duration::from_millis(5));
                }
                Err(error) => return Err(error),
            }
        }
    }

    fn spawn(product: Product, listing: &Listing, addr: SocketAddr) -> io::Result<Stateright> {
        let failure = Failure::default();
        let model = Fencepost::new(product.clone(), listing.clone(), failure.clone());
        let server = Stateright {
            product,
            addr,
            failure: failure.clone(),
        };
        thread::Builder::new()
            .spawn(move || failure.guard(|| drop(model.checker().serve(addr))))?;
        Ok(server)
    }

    /// Fails once any of stateright's threads has failed.
    pub(in crate::explore) fn health(&self) -> io::Result<()> {
        self.failure
            .get()
            .map_or(Ok(()), |reason| Err(io::Error::other(reason)))
    }

    pub(in crate::explore) async fn forward(
        &self,
        method: Method,
        path: &str,
        content_type: &'static str,
    ) -> Response {
        let fetched = http::fetch(self.addr, method, path).await;
        match self.health().map_err(Into::into).and(fetched) {
            Ok((StatusCode::OK, body)) => http::ok(content_type, body),
            Ok((status, body)) => http::message(status, &body),
            Err(error) => http::message(StatusCode::BAD_GATEWAY, &error.to_string()),
        }
    }
}

#[cfg(test)]
mod tests {
    use std::sync::atomic::AtomicBool;

    use super::*;
    use crate::explore::Server;
    use fencepost_semantics::property::PropertySet;

    #[test]
    fn a_failure_of_stateright_stops_the_front_server_with_the_reason() {
        let file = crate::resolve("study-guide").unwrap().remove(0);
        let product = Product::new(&file.program(None, &[]).unwrap(), PropertySet::EMPTY);
        let listing = Listing {
            world: String::new(),
            findings: Vec::new(),
        };
        let front = Server::listen(&"127.0.0.1:0".parse().unwrap()).unwrap();
        // The port is taken, so stateright panics.
        let stateright = Stateright::spawn(product, &listing, front.addr()).unwrap();
        let served = front.serve_with(&stateright, &listing, &AtomicBool::new(false));
        let error = served.unwrap_err().to_string();
        assert!(
            error.starts_with("stateright's Explorer stopped"),
            "{error}"
        );
        assert!(error.contains("AddrInUse"), "{error}");
    }
}
