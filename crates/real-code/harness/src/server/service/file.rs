//! Controls a lock server that a *server file* describes with shell commands, because `fencepost test` has no built-in support for
//! it.
//!
//! The test does not have a connection of its own to such a server, and so cannot see its keys. A `Profile` has the fixed facts
//! about a kind of server, a `Service` controls one running server, and a *codec* decodes its protocol. A *node* is a server that
//! runs on the test's virtual clock.

use std::process::Command;

use super::{Environment, Keys, LOOPBACK, Profile, Service, Start};
use crate::error::Result;
use crate::server::codec::generic::{Bytes, HTTP};
use crate::server::codec::http::Http;
use crate::server::{Server, Signal};
use crate::server_file::{Protocol, ServerFile, with_port};
use crate::time::Millis;

pub(super) fn profile(file: &'static ServerFile) -> Profile {
    Profile {
        name: &file.name,
        version: |_| String::new(),
        ready: &file.ready,
        stop_signal: Signal::SIGKILL,
        has_timers: true,
        start: Start::File(file),
        create: |_, _| Ok(Box::new(Unobserved)),
        codec: match file.protocol {
            Protocol::Opaque => || Box::new(Bytes),
            Protocol::Http => || Box::new(Http::new(HTTP)),
            Protocol::Redis => super::redis::PROFILE.codec,
            Protocol::Postgres => super::postgres::PROFILE.codec,
            Protocol::Zookeeper => super::zookeeper::PROFILE.codec,
            Protocol::Etcd => super::etcd::PROFILE.codec,
        },
    }
}

/// The file's `worker-env`, for a client that reaches the server at `port`.
pub(crate) fn client_settings(file: &ServerFile, port: u16) -> Environment {
    let mut settings =
        Environment::from(["NO_PROXY", "no_proxy"].map(|it| (it.into(), Some(LOOPBACK.into()))));
    for (name, value) in &file.worker_env {
        // A name that ends with `*` and has no value removes all variables with that prefix. The removals go first, so that they do
        // not undo the other settings.
        if let (Some(prefix), None) = (name.strip_suffix('*'), value) {
            settings.splice(..0, super::replace_variables(prefix, &[]));
        } else {
            let value = value.as_ref().map(|it| with_port(it, port));
            settings.push((name.into(), value.map(Into::into)));
        }
    }
    settings
}

/// A service that does almost nothing. The file's commands must run in virtual time, so the node runs them instead.
struct Unobserved;

impl Service for Unobserved {
    /// The shell, to which the node adds a command of the file.
    fn command(&mut self, _: &Server, port: u16) -> Result<Command> {
        let mut shell = Command::new("/bin/sh");
        shell.arg("-euc").env("PORT", port.to_string());
        Ok(shell)
    }

    fn connect(&mut self, _: &Server, _: u16) -> Result<()> {
        Ok(())
    }

    fn reset(&mut self) -> Result<()> {
        Ok(())
    }

    fn was_asked(&self) -> bool {
        false
    }

    fn keys(&mut self, _: Millis) -> Result<Keys> {
        Ok(Keys::new())
    }
}
