//! The value of `--server`: a built-in server, the name of a server file that ships with Fencepost, or the path of a server file.
//!
//! A *server file* is a TOML file that says how to start a server for which the harness has no built-in support.

use std::ffi::OsStr;

use clap::builder::{PossibleValue, StringValueParser, TypedValueParser};
use clap::{Arg, Command, ValueEnum};
use fencepost_document::wording::for_a_shell;

use crate::fault_kind::Kind;
use crate::names::name_of;
use crate::server_file::{SHIPPED, ServerFile};

/// The name of [`ServerKind::Recorder`].
pub(crate) const RECORDER: &str = "http";

/// The kind of a server.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub(crate) enum ServerKind {
    Redis,
    Zookeeper,
    #[value(alias = "postgresql")]
    Postgres,
    Etcd,
    S3,
    #[value(alias = "k8s")]
    Kubernetes,
    /// Records the HTTP requests of an application.
    #[value(skip)]
    Recorder,
    /// A command reads one file and keeps it until it exits, like the profile of a built-in server.
    #[value(skip)]
    File(&'static ServerFile),
}

impl ServerKind {
    pub(crate) fn parse(text: &str) -> Result<ServerKind, String> {
        let file = match SHIPPED.iter().find(|it| it.0 == text) {
            Some((name, content)) => ServerFile::parse(name, content)?,
            None if text.contains(['.', '/']) => ServerFile::read(text)?,
            None => {
                return ServerKind::from_str(text, false).map_err(|_| {
                    let names: Vec<_> = names().map(|it| it.get_name().to_owned()).collect();
                    format!(
                        "use one of {}, or the path of a file, such as the NAME.toml that `fencepost new NAME --server` writes",
                        names.join(", ")
                    )
                });
            }
        };
        Ok(ServerKind::of_file(file))
    }

    pub(crate) fn of_file(file: ServerFile) -> ServerKind {
        ServerKind::File(Box::leak(Box::new(file)))
    }

    pub(crate) fn file(self) -> Option<&'static ServerFile> {
        match self {
            ServerKind::File(file) => Some(file),
            _ => None,
        }
    }

    /// Whether this server can have this kind of fault. ZooKeeper breaks the connection instead of sending a transient error.
    pub(crate) fn supports(self, kind: Kind) -> bool {
        match self {
            _ if kind.delays_commit() => self == ServerKind::Postgres,
            ServerKind::File(file) => file.supports(kind),
            ServerKind::Zookeeper => kind.rejection().is_none(),
            ServerKind::Recorder => kind.rejection().is_none() && kind != Kind::Restart,
            _ => true,
        }
    }

    /// The value of `--server` that selects this server, quoted for a shell.
    pub(crate) fn argument(self) -> String {
        match self.file() {
            Some(file) => for_a_shell(&file.path),
            None => name_of(&self),
        }
    }

    /// Whether a session lasts until TCP notices that its client has gone.
    pub(crate) fn relies_on_keepalives(self) -> bool {
        self == ServerKind::Postgres
    }
}

pub(crate) fn names() -> impl Iterator<Item = PossibleValue> {
    let built_in = ServerKind::value_variants().iter();
    (built_in.filter_map(ValueEnum::to_possible_value)).chain(SHIPPED.map(|it| it.0.into()))
}

/// Accepts paths, and still lists the names in the help and in completions.
#[derive(Clone)]
pub(crate) struct ServerParser;

impl TypedValueParser for ServerParser {
    type Value = ServerKind;

    fn parse_ref(
        &self,
        command: &Command,
        arg: Option<&Arg>,
        value: &OsStr,
    ) -> Result<ServerKind, clap::Error> {
        let parser = StringValueParser::new().try_map(|it| ServerKind::parse(&it));
        parser.parse_ref(command, arg, value)
    }

    fn possible_values(&self) -> Option<Box<dyn Iterator<Item = PossibleValue> + '_>> {
        Some(Box::new(names()))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_server_without_a_known_error_gets_no_error_reply() {
        let mut names: Vec<_> = names().map(|it| it.get_name().to_owned()).collect();
        names.retain(|it| !ServerKind::parse(it).unwrap().supports(Kind::ErrorReply));
        assert_eq!(names, ["zookeeper", "mariadb", "mongodb"]);
    }
}
