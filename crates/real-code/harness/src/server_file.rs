//! Reads a *server file*: a TOML file with the shell commands and the properties of a lock server for which `fencepost test` has no
//! built-in support. `servers/template.toml` describes every key.

use std::path::{Path, PathBuf};

use fencepost_document::collections::OrderBy;
use fencepost_document::fields::{Field, must_be};
use fencepost_document::keys::{Key, key, names};
use fencepost_document::node::Value;
use fencepost_document::wording::quoted;
use fencepost_document::{Errors, SourceText, SpecError, read, toml};

use crate::error::Error;
use crate::fault_kind::Kind;
use crate::ignored_requests::IgnoredRequests;
use crate::time::Millis;

/// The commented server file that `fencepost new --server` writes.
pub const SERVER_TEMPLATE: &str = include_str!("../servers/template.toml");

/// The name and the text of each server file that is built into Fencepost.
pub(crate) const SHIPPED: [(&str, &str); 4] = [
    ("consul", include_str!("../servers/consul.toml")),
    ("dynamodb", include_str!("../servers/dynamodb.toml")),
    ("mariadb", include_str!("../servers/mariadb.toml")),
    ("mongodb", include_str!("../servers/mongodb.toml")),
];

const WHAT: &str = "the server file";
/// The allowed keys, each with the example that is shown if it is missing. Only a required key needs an example.
const KEYS: &[Key] = &[
    key("start", r#""my-server --bind 127.0.0.1 --port $PORT""#),
    key("ready", ""),
    key("prepare", ""),
    key("setup", ""),
    key("reset", ""),
    key("protocol", ""),
    key("ignored-requests", ""),
    key("ignored-patterns", ""),
    key("error-reply", ""),
    key("ends-with-connection", ""),
    key("saves-data", ""),
    key("timer-resolution", ""),
    key("shortest-lease", ""),
    key("trace", ""),
    key("shared-port", ""),
    key("worker-env", ""),
    key("url", ""),
    key("name", ""),
    key("version-after", ""),
    key("install", ""),
    key("format", ""),
];
/// The keys that are also allowed as names inside a table such as `worker-env`, because a file of release 0.5.0 may use them there.
const VARIABLE_NAMES: [&str; 4] = ["url", "error-reply", "ignored-patterns", "shared-port"];
const DEFAULT_RESOLUTION: Millis = 10;

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum Protocol {
    /// The protocol is unknown, so the test forwards its bytes without decoding them.
    #[default]
    Opaque,
    Http,
    Redis,
    Postgres,
    Zookeeper,
    Etcd,
}

const PROTOCOLS: &[(&str, Protocol)] = &[
    ("opaque", Protocol::Opaque),
    ("http", Protocol::Http),
    ("redis", Protocol::Redis),
    ("postgres", Protocol::Postgres),
    ("zookeeper", Protocol::Zookeeper),
    ("etcd", Protocol::Etcd),
];

/// When the server writes its data to disk, which decides how it can restart with that data.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum SavesData {
    #[default]
    Never,
    OnExit,
    Always,
}

const SAVES_DATA: &[(&str, SavesData)] = &[
    ("never", SavesData::Never),
    ("on-exit", SavesData::OnExit),
    ("always", SavesData::Always),
];

/// `servers/template.toml` describes the keys.
#[derive(Debug, Default, PartialEq, Eq)]
pub(crate) struct ServerFile {
    /// As given to `--server`.
    pub(crate) path: String,
    pub(crate) name: String,
    pub(crate) version_after: Option<String>,
    /// The value of the environment variable by which an application finds this server. It contains `$PORT`.
    pub(crate) url: Option<String>,
    pub(crate) install: Option<String>,
    pub(crate) prepare: Option<String>,
    pub(crate) start: String,
    pub(crate) ready: String,
    pub(crate) setup: Option<String>,
    pub(crate) reset: Option<String>,
    pub(crate) protocol: Protocol,
    pub(crate) ignored: IgnoredRequests,
    /// The status line and the headers of an HTTP response, an empty line, and its body.
    pub(crate) error_reply: Option<String>,
    /// Whether a lock ends when its holder's connection closes. With `None`, the test finds that out by an experiment.
    pub(crate) ends_with_connection: Option<bool>,
    pub(crate) saves_data: SavesData,
    pub(crate) timer_resolution: Millis,
    pub(crate) shortest_lease: Millis,
    pub(crate) trace: bool,
    /// Whether all clients use one port of the proxy, which the server can advertise.
    pub(crate) has_shared_port: bool,
    /// The environment variables for the programs under test. A variable without a value is removed.
    pub(crate) worker_env: Vec<(String, Option<String>)>,
}

impl ServerFile {
    pub(crate) fn read(path: &str) -> Result<ServerFile, String> {
        let text = read::long_text(Path::new(path), WHAT);
        ServerFile::parse(path, &text.map_err(|it| Error::from(it).to_string())?)
    }

    pub(crate) fn parse(path: &str, text: &str) -> Result<ServerFile, String> {
        ServerFile::from_toml(path, text).map_err(|error| error.to_string())
    }

    fn from_toml(path: &str, text: &str) -> crate::Result<ServerFile> {
        let root = toml::parse(&SourceText::file(path, text))?;
        let mut errors = Errors::default();
        let Some(fields) = errors.fields("", WHAT, &root, KEYS) else {
            return Err(errors.sorted().into());
        };
        if let Some(format) = fields.optional("format")
            && format.node.whole() != Some(1)
        {
            let help = "a newer server file needs a newer Fencepost";
            return Err(format.must_be("1").help([help]).into());
        }
        let mut file = ServerFile {
            path: path.to_owned(),
            name: Path::new(path)
                .file_stem()
                .unwrap_or_default()
                .display()
                .to_string(),
            timer_resolution: DEFAULT_RESOLUTION,
            ..ServerFile::default()
        };
        let mut values = Vec::from_iter(names(KEYS).filter_map(|key| fields.optional(key)));
        values.order_by(|it| it.node.place.span().start);
        for value in values {
            errors.take(file.set(&value));
        }
        file.ignored.has_lines = file.protocol == Protocol::Opaque;
        if let Some(reply) = fields.optional("error-reply")
            && file.protocol != Protocol::Http
            && errors.is_empty()
        {
            errors.push(reply.error(r#"needs `protocol = "http"`"#));
        }
        errors.take(fields.required("start"));
        Ok(errors.unless(|| file)?)
    }

    fn set(&mut self, value: &Field<'_>) -> Result<(), SpecError> {
        match value.path.as_str() {
            "url" if !string(value)?.replace(['{', '}'], "").contains("$PORT") => {
                return Err(value.error("must contain $PORT"));
            }
            "url" => self.url = Some(string(value)?),
            "name" => self.name = string(value)?,
            "version-after" => self.version_after = Some(string(value)?),
            "install" => self.install = Some(string(value)?),
            "prepare" => self.prepare = Some(string(value)?),
            "start" => self.start = string(value)?,
            "ready" => self.ready = string(value)?,
            "setup" => self.setup = Some(string(value)?),
            "reset" => self.reset = Some(string(value)?),
            "protocol" => self.protocol = value.choice(PROTOCOLS)?,
            "ignored-requests" => {
                for item in value.list(r#"strings, as in ["PING"]"#)? {
                    let text = item.text().filter(|it| !it.is_empty());
                    let text =
                        text.ok_or_else(|| must_be("a request", "a non-empty string", item))?;
                    let added = self.ignored.add(text, &regex::escape(text));
                    added.map_err(|problem| value.error(&problem))?;
                }
            }
            "ignored-patterns" => {
                for (name, pattern) in entries(value, "{ ping = '^PING' }")? {
                    let added = self.ignored.add(name, &string(&pattern)?);
                    added.map_err(|problem| pattern.error(&problem))?;
                }
            }
            "error-reply" => self.error_reply = Some(http_error(value)?),
            "ends-with-connection" => self.ends_with_connection = Some(value.flag()?),
            "saves-data" => self.saves_data = value.choice(SAVES_DATA)?,
            "timer-resolution" => self.timer_resolution = duration(value)?,
            "shortest-lease" => self.shortest_lease = duration(value)?,
            "trace" => self.trace = value.flag()?,
            "shared-port" => self.has_shared_port = value.flag()?,
            "worker-env" => self.worker_env = variables(value)?,
            _ => {}
        }
        Ok(())
    }

    /// The directory of the file, or the current one for a shipped file.
    pub(crate) fn directory(&self) -> std::io::Result<PathBuf> {
        let mut path = std::path::absolute(&self.path)?;
        path.pop();
        Ok(path)
    }

    pub(crate) fn error(&self, message: &str) -> Error {
        Error::new(format!("--server {}: {message}", self.path))
    }

    pub(crate) fn supports(&self, kind: Kind) -> bool {
        match kind {
            Kind::Restart => self.saves_data != SavesData::Never,
            Kind::ErrorReply | Kind::WorkError => {
                !matches!(self.protocol, Protocol::Opaque | Protocol::Zookeeper)
            }
            _ => true,
        }
    }
}

fn string(value: &Field<'_>) -> Result<String, SpecError> {
    Ok(value.text()?.replace("\r\n", "\n"))
}

fn duration(value: &Field<'_>) -> Result<Millis, SpecError> {
    value.millis(1..=600_000, r#"from "1ms" to "10m""#)
}

/// Fills in the port of `url` or of a value of `worker-env`.
pub(crate) fn with_port(text: &str, port: u16) -> String {
    let port = port.to_string();
    text.replace("${PORT}", &port).replace("$PORT", &port)
}

fn http_error(value: &Field<'_>) -> Result<String, SpecError> {
    let text = string(value)?;
    let mut head = text.lines().take_while(|it| !it.is_empty());
    let status = head
        .next()
        .and_then(|it| it.split_once(' ')?.0.parse().ok());
    if !matches!(status, Some(400..600)) || !head.clone().all(|it| it.contains(": ")) {
        let problem = "must be a status from 400 to 599, any headers, an empty line and a body";
        Err(value
            .error(problem)
            .help([r#"write for example "503 Busy\nRetry-After: 1\n\nlater""#]))
    } else if head.any(|it| it.to_lowercase().starts_with("content-length:")) {
        Err(value.error("must leave out Content-Length, which the test adds"))
    } else {
        Ok(text)
    }
}

/// The names and values of a table, sorted by name: the order in which `worker-env` applies.
fn entries<'a>(value: &Field<'a>, example: &str) -> Result<Vec<(&'a str, Field<'a>)>, SpecError> {
    let Some(table) = value.node.table() else {
        return Err(value.must_be(&format!("a table, as in {example}")));
    };
    let entries = table.sorted().into_iter().map(|entry| {
        let (name, node) = (entry.key.as_str(), &entry.node);
        // In TOML, a key below the header of a table belongs to that table.
        if names(KEYS).any(|it| it == name) && !VARIABLE_NAMES.contains(&name) {
            let title = format!("{} contains the key `{name}`", quoted(&value.path));
            return Err(
                SpecError::at(&entry.key_place, title, "").help(["move that above the table"])
            );
        }
        let path = format!("{}.{name}", value.path);
        Ok((name, Field { path, node }))
    });
    entries.collect()
}

fn variables(table: &Field<'_>) -> Result<Vec<(String, Option<String>)>, SpecError> {
    let is_port = |it: &str| it.split(|it: char| !it.is_alphanumeric()).next() == Some("PORT");
    let uses_only_port = |it: &str| it.replace("${PORT}", "").split('$').skip(1).all(is_port);
    let entries = entries(table, r#"{ URL = "http://127.0.0.1:$PORT" }"#)?.into_iter();
    let variables = entries.map(|(name, value)| match &value.node.value {
        Value::Text(text) if uses_only_port(text) => Ok((name.to_owned(), Some(text.clone()))),
        Value::Text(_) => Err(value.error("can use no variable but $PORT")),
        Value::Flag(false) => Ok((name.to_owned(), None)),
        _ => Err(value.must_be("a string, or `false` to remove it")),
    });
    variables.collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_shipped_files_are_valid_and_name_loopback() {
        for (name, text) in SHIPPED.into_iter().chain([("template", SERVER_TEMPLATE)]) {
            assert!(
                ServerFile::parse(name, text)
                    .unwrap()
                    .start
                    .contains("127.0.0.1"),
                "{name}"
            );
        }
    }

    #[test]
    fn the_template_without_any_one_line_has_no_internal_error() {
        let errors = SERVER_TEMPLATE
            .lines()
            .map(|line| SERVER_TEMPLATE.replace(line, ""))
            .filter_map(|text| ServerFile::parse("a.toml", &text).err());
        let errors = String::from_iter(errors.map(|error| error.to_string()));
        assert!(
            !errors.is_empty() && !errors.contains("internal error"),
            "{errors}"
        );
    }

    #[test]
    fn the_template_has_a_valid_example_of_every_key() {
        let lines = SERVER_TEMPLATE
            .lines()
            .map(|it| it.trim_start_matches("# "));
        let example = |key| {
            lines
                .clone()
                .find(|it| it.starts_with(&format!("{key} = ")))
                .expect(key)
        };
        let text = names(KEYS).map(example).collect::<Vec<_>>().join("\n");
        assert!(
            ServerFile::parse("a.toml", &text.replace("opaque", "http"))
                .unwrap()
                .trace
        );
    }

    #[test]
    fn a_command_after_a_heartbeat_is_not_ignored() {
        let file = ServerFile::parse("a", "start = 'x'\nignored-requests = ['PONG']").unwrap();
        assert!(file.ignored.matches(b"PONG\r\n") && file.ignored.matches(b"\n\0PONG\0"));
        assert!(!file.ignored.matches(b"PONG\r\nDELETE job\r\n"));
    }

    #[test]
    fn only_a_match_from_the_start_cannot_be_one_of_data() {
        for (pattern, request, is_from_start) in [
            ("PING", "PING\n", true),
            ("^.PING", "\0PING", true),
            ("PING", "INCR SHIPPING\n", false),
            ("PING", "PING\nINCR SHIPPING\n", false),
            ("^.*PING", "INCR SHIPPING\n", false),
            ("^PONG|PING", "INCR SHIPPING\n", false),
        ] {
            let text = format!("start = 'x'\nignored-patterns.a = '{pattern}'");
            let ignored = ServerFile::parse("a", &text).unwrap().ignored;
            assert!(ignored.matches(request.as_bytes()));
            assert_eq!(
                ignored.matches_from_start(request.as_bytes()),
                is_from_start,
                "{pattern}, {request}"
            );
        }
    }

    #[test]
    fn the_shipped_files_ignore_commands_and_not_their_arguments() {
        let sql = |text: &str| ("mariadb", format!("\n\0\0\0\x03{text}").into_bytes());
        let bson = |fields: &str| {
            (
                "mongodb",
                [&[0; 12][..], b"\xdd\x07", &[0; 11], fields.as_bytes()].concat(),
            )
        };
        let aws = |target: &str, body: &str| {
            (
                "dynamodb",
                format!(
                    "POST / HTTP/1.1\r\nX-Amz-Target: DynamoDB_20120810.{target}\r\n\r\n{body}"
                )
                .into_bytes(),
            )
        };
        for ((server, request), is_ignored) in [
            (sql("SET NAMES utf8mb4 COLLATE utf8mb4_bin"), true),
            (sql("SET AUTOCOMMIT = 0"), true),
            (sql("SELECT @@session.sql_mode AS mode, @@read_only"), true),
            (sql("SELECT VERSION()"), true),
            (sql("SELECT @@read_only, GET_LOCK('job', 0)"), false),
            (sql("SELECT @@read_only FROM locks FOR UPDATE"), false),
            (sql("SELECT GET_LOCK((SELECT DATABASE()), 0)"), false),
            (sql("SET AUTOCOMMIT = 1; DELETE FROM locks"), false),
            (sql("DO GET_LOCK('mysql_native_password', 0)"), false),
            (bson("\x10hello\0"), true),
            (bson("\x02update\0hello\0\x10isMaster\0"), false),
            (aws("CreateTable", "{}"), true),
            (aws("PutItem", "migration.CreateTable"), false),
        ] {
            let (_, text) = SHIPPED.iter().find(|it| it.0 == server).unwrap();
            let file = ServerFile::parse(server, text).unwrap();
            assert_eq!(
                [
                    file.ignored.matches(&request),
                    file.ignored.matches_from_start(&request)
                ],
                [is_ignored; 2],
                "{}",
                request.escape_ascii()
            );
        }
    }

    #[test]
    fn an_ignored_text_is_no_pattern() {
        let file = ServerFile::parse("a", "start = 'x'\nignored-requests = ['é.(']").unwrap();
        assert!(file.ignored.matches("é.(".as_bytes()) && !file.ignored.matches("éa(".as_bytes()));
    }

    #[test]
    fn unusual_values_keep_their_released_meaning() {
        let text = "start = 'a\u{a0}b'\nshortest-lease = '1 000ms'\nignored-requests = [' ']\n\
            worker-env = { A_URL = '', 'A_*' = false }";
        let file = ServerFile::parse("a", text).unwrap();
        assert_eq!((&*file.start, file.shortest_lease), ("a\u{a0}b", 1000));
        assert!(file.ignored.matches(b"a b"));
        assert_eq!(
            file.worker_env,
            [("A_*".into(), None), ("A_URL".into(), Some(String::new()))]
        );
    }

    #[test]
    fn a_mistake_is_reported_with_its_line() {
        for (text, message) in [
            ("", "has no `start`"),
            ("\nstrat = 'x'", "did you mean `start`?"),
            ("\nstart = ['x']", "a.toml:2:9"),
            ("\nstart = 'x", "a.toml:2:"),
            ("ready = ''", "non-empty string"),
            ("protocol = 'nats'", "`opaque`, `http`"),
            ("timer-resolution = 5", "must be a duration"),
            ("timer-resolution = '0s'", "must be a duration"),
            ("trace = 'yes'", "`true` or `false`"),
            ("ignored-requests = ['']", "non-empty string"),
            ("ignored-patterns.a = '('", "expression: unclosed group"),
            ("ignored-patterns = ['a']", "must be a table"),
            ("[ignored-patterns]\nreset = 'x'", "move that above"),
            ("error-reply = '200 OK'", "from 400 to 599"),
            ("\nerror-reply = '500 Oops'", "`error-reply` needs"),
            ("[worker-env]\nreset = 'x'", "move that above"),
            ("worker-env.A = '$PORT2'", "no variable but $PORT"),
            ("format = 2\na = 1", "newer Fencepost"),
        ] {
            let error = ServerFile::parse("a.toml", text).unwrap_err();
            assert!(error.contains(message), "{text}: {error}");
        }
    }
}
