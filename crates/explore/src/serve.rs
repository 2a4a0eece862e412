//! The front server, which listens at the address the user gave.

use std::io;
use std::net::{SocketAddr, TcpListener};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use crate::host::{Address, AllowedHosts};
use crate::routes::Routes;
use crate::{Reloadable, ServeError, Stateright, http};

/// A bound listener, ready to serve the Explorer.
#[derive(Debug)]
pub struct Server {
    listener: TcpListener,
    addr: SocketAddr,
    hosts: AllowedHosts,
}

impl Server {
    /// Binds the address. Port 0 picks a free port.
    ///
    /// # Errors
    /// If the address cannot be bound.
    pub fn listen(address: &Address) -> Result<Server, ServeError> {
        let refused = |error| ServeError {
            address: address.clone(),
            error,
        };
        let listener = TcpListener::bind(&address.resolved[..]).map_err(refused)?;
        listener.set_nonblocking(true).map_err(refused)?;
        let addr = listener.local_addr().map_err(refused)?;
        Ok(Server {
            listener,
            addr,
            hosts: AllowedHosts::new(address, addr.ip()),
        })
    }

    /// The bound address.
    #[must_use]
    pub fn addr(&self) -> SocketAddr {
        self.addr
    }

    /// Serves stateright's Explorer and the timeline page until `stop` is set.
    ///
    /// # Errors
    /// If the operating system refuses the resources to run the server, or if stateright panics or runs out of memory.
    pub fn serve_with(&self, stateright: &Stateright, stop: &AtomicBool) -> io::Result<()> {
        let routes = Routes::with_stateright(stateright.clone());
        self.run(move || routes.clone(), stop)
    }

    /// As [`Server::serve_with`], for a model that another thread can replace.
    ///
    /// # Errors
    /// As [`Server::serve_with`].
    pub fn serve_reloadable(&self, model: &Reloadable, stop: &AtomicBool) -> io::Result<()> {
        let model = model.clone();
        self.run(move || Routes::reloadable(&model), stop)
    }

    /// Answers each request with the routes that are `current` when it arrives.
    pub(super) fn run(
        &self,
        current: impl Fn() -> Routes + Clone + Send + Sync + 'static,
        stop: &AtomicBool,
    ) -> io::Result<()> {
        let (hosts, routes) = (Arc::new(self.hosts.clone()), current.clone());
        let handler = move |request| {
            let (hosts, routes) = (Arc::clone(&hosts), routes());
            async move { routes.respond(&hosts, request).await }
        };
        let health = || current().stateright.map_or(Ok(()), |it| it.health());
        let should_stop = || stop.load(Ordering::Relaxed) || health().is_err();
        http::serve(&self.listener, handler, should_stop)?;
        health()
    }
}
