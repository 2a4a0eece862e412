//! The server, which listens at the address the user gave.

use std::io;
use std::net::{SocketAddr, TcpListener};
use std::sync::atomic::{AtomicBool, Ordering};

use fencepost_ui::AllowedHosts;

use crate::address::Address;
use crate::{Reloadable, ServeError, http, routes};

/// A bound listener, ready to serve the Explorer.
#[derive(Debug)]
pub struct Server {
    listener: TcpListener,
    addr: SocketAddr,
    /// The host names to which a request may be addressed.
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
            hosts: AllowedHosts::new(address.name(), addr.ip()),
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
    pub fn serve(&self, model: &Reloadable, stop: &AtomicBool) -> io::Result<()> {
        let (hosts, served) = (self.hosts.clone(), model.clone());
        // A request is answered by the version of the model that is current when it arrives.
        let handler = move |request: &_| routes::respond(&served, &hosts, request);
        let health = || model.current().configurations.health();
        let should_stop = || stop.load(Ordering::Relaxed) || health().is_err();
        http::serve(&self.listener, handler, should_stop)?;
        health()
    }
}
