//! A server file: the commands and properties of a lock server for which the harness has no code.

use std::path::{Path, PathBuf};
use std::time::Duration;

use clap::ValueEnum;
use toml::de::{DeTable, DeValue};

use crate::error::Error;
use crate::ignored_requests::IgnoredRequests;
use crate::options::Options;
use crate::schedule::{Kind, Millis, name_of};

/// The commented server file that `fencepost new --server` writes.
pub const SERVER_TEMPLATE: &str = include_str!("../servers/template.toml");

pub(crate) const SHIPPED: [(&str, &str); 4] = [
    ("consul", include_str!("../servers/consul.toml")),
    ("dynamodb", include_str!("../servers/dynamodb.toml")),
    ("mariadb", include_str!("../servers/mariadb.toml")),
    ("mongodb", include_str!("../servers/mongodb.toml")),
];

const KEYS: &str = "start, ready, prepare, setup, reset, protocol, ignored-requests, ignored-patterns, error-reply, \
    ends-with-connection, saves-data, timer-resolution, shortest-lease, trace, worker-env, name, version-after, install, format";
const DEFAULT_RESOLUTION: Millis = 10;

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, ValueEnum)]
pub(crate) enum Protocol {
    #[default]
    Opaque,
    Http,
    Redis,
    Postgres,
    Zookeeper,
    Etcd,
}

/// When the server writes its data to disk, which decides how it can restart with that data.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, ValueEnum)]
pub(crate) enum SavesData {
    #[default]
    Never,
    OnExit,
    Always,
}

/// `docs/reference/servers.md` describes the keys.
#[derive(Debug, Default, PartialEq, Eq)]
pub(crate) struct ServerFile {
    /// As given to `--server`.
    pub(crate) path: String,
    pub(crate) name: String,
    pub(crate) version_after: Option<String>,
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
    /// `None` leaves it to the calibration.
    pub(crate) ends_with_connection: Option<bool>,
    pub(crate) saves_data: SavesData,
    pub(crate) timer_resolution: Millis,
    shortest_lease: Millis,
    pub(crate) trace: bool,
    /// Without a value, the variable is removed.
    pub(crate) worker_env: Vec<(String, Option<String>)>,
}

impl ServerFile {
    pub(crate) fn read(path: &str) -> Result<ServerFile, String> {
        let text = std::fs::read_to_string(path);
        ServerFile::parse(
            path,
            &text.map_err(|error| format!("the file cannot be read: {error}"))?,
        )
    }

    pub(crate) fn parse(path: &str, text: &str) -> Result<ServerFile, String> {
        let at = |offset: usize, message: &str| {
            let line = text.bytes().take(offset).filter(|it| *it == b'\n').count() + 1;
            format!("{}:{line}: {message}", path.escape_debug())
        };
        let table = DeTable::parse(text)
            .map_err(|error| at(error.span().map_or(0, |it| it.start), error.message()))?;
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
        let mut entries: Vec<_> = table.get_ref().iter().collect();
        entries.sort_by_key(|it| it.0.span().start);
        for (key, value) in entries {
            file.set(key.get_ref(), value.get_ref())
                .map_err(|problem| {
                    at(
                        key.span().start,
                        &format!("`{}` {problem}", key.get_ref().escape_debug()),
                    )
                })?;
        }
        file.ignored.has_lines = file.protocol == Protocol::Opaque;
        if let Some(value) = table.get_ref().get("error-reply")
            && file.protocol != Protocol::Http
        {
            return Err(at(
                value.span().start,
                r#"`error-reply` needs `protocol = "http"`"#,
            ));
        }
        match file.start.is_empty() {
            true => Err(at(
                0,
                "`start` is missing; it is the command that runs the server on 127.0.0.1 at $PORT",
            )),
            false => Ok(file),
        }
    }

    fn set(&mut self, key: &str, value: &DeValue<'_>) -> Result<(), String> {
        let flag = || {
            value
                .as_bool()
                .ok_or("must be true or false, without quotes")
        };
        match key {
            "format" if value.as_integer().is_some_and(|it| it.as_str() == "1") => {}
            "format" => return Err("must be 1; a newer server file needs a newer Fencepost".into()),
            "name" => self.name = string(value)?,
            "version-after" => self.version_after = Some(string(value)?),
            "install" => self.install = Some(string(value)?),
            "prepare" => self.prepare = Some(string(value)?),
            "start" => self.start = string(value)?,
            "ready" => self.ready = string(value)?,
            "setup" => self.setup = Some(string(value)?),
            "reset" => self.reset = Some(string(value)?),
            "protocol" => self.protocol = choice(value)?,
            "ignored-requests" => {
                let texts = strings(value)
                    .ok_or(r#"must be a list of strings that are not empty, as in ["PING"]"#)?;
                for text in texts {
                    self.ignored.add(&text, &regex::escape(&text))?;
                }
            }
            "ignored-patterns" => {
                let usage =
                    "must be a table of names and regular expressions, as in { ping = '^PING' }";
                for (name, pattern) in value.as_table().ok_or(usage)? {
                    refuse_key(name.get_ref())?;
                    self.ignored.add(
                        name.get_ref(),
                        &string(pattern.get_ref()).map_err(|_| usage)?,
                    )?;
                }
            }
            "error-reply" => self.error_reply = Some(http_error(value)?),
            "ends-with-connection" => self.ends_with_connection = Some(flag()?),
            "saves-data" => self.saves_data = choice(value)?,
            "timer-resolution" => self.timer_resolution = duration(value)?,
            "shortest-lease" => self.shortest_lease = duration(value)?,
            "trace" => self.trace = flag()?,
            "worker-env" => self.worker_env = variables(value)?,
            _ => return Err(format!("is not a key of a server file; use one of {KEYS}")),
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
            Kind::ErrorReply => !matches!(self.protocol, Protocol::Opaque | Protocol::Zookeeper),
            _ => true,
        }
    }

    /// Rejects the options that this server cannot serve.
    pub(crate) fn validate(&self, options: &Options) -> crate::Result<()> {
        let shown = |time| humantime::format_duration(Duration::from_millis(time));
        let problem = if options.lease < self.shortest_lease {
            let lease = shown(self.shortest_lease);
            format!(
                "the shortest lease of {} is {lease}; add --lease {}",
                self.name,
                lease.to_string().replace(' ', "")
            )
        } else if options.lease < 10 * self.timer_resolution {
            format!(
                "`timer-resolution` is {}, which is more than a tenth of the lease; lower it, or raise --lease",
                shown(self.timer_resolution)
            )
        } else if options.names_kind(Kind::Restart) && !self.supports(Kind::Restart) {
            "`restart` needs a server that keeps its data; set `saves-data`, or use restart-empty"
                .into()
        } else if options.lock_key.is_some() || options.names_kind(Kind::DeleteKey) {
            "the test cannot see the keys of this server; leave out --lock-key and delete-key"
                .into()
        } else {
            return Ok(());
        };
        Err(self.error(&problem))
    }
}

fn string(value: &DeValue<'_>) -> Result<String, &'static str> {
    match value.as_str() {
        None => Err("must be one string, in quotes"),
        Some(text) if text.trim().is_empty() => Err("must not be empty"),
        Some(text) => Ok(text.replace("\r\n", "\n")),
    }
}

fn strings(value: &DeValue<'_>) -> Option<Vec<String>> {
    let items = value.as_array()?.iter();
    items
        .map(|it| {
            it.get_ref()
                .as_str()
                .filter(|it| !it.is_empty())
                .map(str::to_owned)
        })
        .collect()
}

fn choice<T: ValueEnum>(value: &DeValue<'_>) -> Result<T, String> {
    value
        .as_str()
        .and_then(|it| T::from_str(it, false).ok())
        .ok_or_else(|| {
            let names: Vec<_> = T::value_variants().iter().map(name_of).collect();
            format!("must be one of \"{}\"", names.join("\", \""))
        })
}

fn duration(value: &DeValue<'_>) -> Result<Millis, &'static str> {
    (value
        .as_str()
        .and_then(|it| humantime::parse_duration(it).ok()))
    .filter(|it| it.subsec_nanos() % 1_000_000 == 0)
    .and_then(|it| Millis::try_from(it.as_millis()).ok())
    .filter(|it| (1..=600_000).contains(it))
    .ok_or(r#"must be a duration from "1ms" to "10m", in whole milliseconds"#)
}

fn http_error(value: &DeValue<'_>) -> Result<String, &'static str> {
    let text = string(value)?;
    let mut head = text.lines().take_while(|it| !it.is_empty());
    let status = head
        .next()
        .and_then(|it| it.split_once(' ')?.0.parse().ok());
    if !matches!(status, Some(400..600)) || !head.clone().all(|it| it.contains(": ")) {
        Err(
            r#"must be a status from 400 to 599, any headers, an empty line and a body, as in "503 Busy\nRetry-After: 1\n\nlater""#,
        )
    } else if head.any(|it| it.to_lowercase().starts_with("content-length:")) {
        Err("must leave out Content-Length, which the test adds")
    } else {
        Ok(text)
    }
}

/// In TOML, a key below the header of a table belongs to that table.
fn refuse_key(name: &str) -> Result<(), String> {
    match KEYS.split(", ").any(|it| it == name) {
        true => Err(format!(
            "contains the key `{name}`; move that above the table"
        )),
        false => Ok(()),
    }
}

fn variables(value: &DeValue<'_>) -> Result<Vec<(String, Option<String>)>, String> {
    let table = value
        .as_table()
        .ok_or(r#"must be a table, as in { URL = "http://127.0.0.1:$PORT" }"#)?;
    let entries = table.iter().map(|(name, value)| {
        let name = name.get_ref().to_string();
        refuse_key(&name)?;
        match value.get_ref() {
            DeValue::String(text)
                if text.replace("${PORT}", "").split('$').skip(1).any(|it| {
                    it.split(|it: char| !it.is_alphanumeric()).next() != Some("PORT")
                }) =>
            {
                Err("can use no variable but $PORT".to_owned())
            }
            DeValue::String(text) => Ok((name, Some(text.to_string()))),
            DeValue::Boolean(false) => Ok((name, None)),
            _ => Err(format!(
                "must give `{}` a string, or false to remove it",
                name.escape_debug()
            )),
        }
    });
    entries.collect()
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
        let text = KEYS.split(", ").map(example).collect::<Vec<_>>().join("\n");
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
                file.ignored.matches(&request),
                is_ignored,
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
    fn a_mistake_is_reported_with_its_line() {
        for (text, message) in [
            ("", "a.toml:1: `start` is missing"),
            ("\nstrat = 'x'", "a.toml:2: `strat` is not a key"),
            ("\nstart = ['x']", ":2: `start` must be one string"),
            ("\nstart = 'x", ":2: "),
            ("ready = ''", "must not be empty"),
            ("protocol = 'nats'", r#"one of "opaque", "http""#),
            ("timer-resolution = 5", "must be a duration"),
            ("timer-resolution = '0s'", "must be a duration"),
            ("trace = 'yes'", "true or false"),
            ("ignored-requests = ['']", "list of strings"),
            ("ignored-patterns.a = '('", "for `a`: unclosed group"),
            ("ignored-patterns = ['a']", "must be a table"),
            ("[ignored-patterns]\nreset = 'x'", "move that above"),
            ("error-reply = '200 OK'", "from 400 to 599"),
            ("\nerror-reply = '500 Oops'", ":2: `error-reply` needs"),
            ("[worker-env]\nreset = 'x'", "move that above"),
            ("worker-env.A = '$PORT2'", "no variable but $PORT"),
            ("format = 2\na = 1", "newer Fencepost"),
        ] {
            let error = ServerFile::parse("a.toml", text).unwrap_err();
            assert!(error.contains(message), "{text}: {error}");
        }
    }
}
