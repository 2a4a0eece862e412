//! Reads an application file, the TOML file that tells `fencepost test` how to test a whole application.
//!
//! The file has the command that runs the application, its *servers* and its *checks*. Each entry of `servers` names an environment
//! variable that gets the URL of a private server. A check is a command or a query that says whether the data is correct after a run.
//! Errors are collected, so that they can be reported together.

use std::path::Path;

use fencepost_document::fields::{Field, Fields};
use fencepost_document::keys::{Key, key, names};
use fencepost_document::node::{Entry, Value};
use fencepost_document::wording::{did_you_mean, listed, quoted};
use fencepost_document::{Errors, SourceText, SpecError, read, toml};

use super::{Application, Check, DURATIONS, Server, trimmed};
use crate::error::{Error, Result};
use crate::server_file::ServerFile;
use crate::server_kind::{self, RECORDER, ServerKind};
use crate::time::Millis;

const WHAT: &str = "the application file";
/// The keys at the top level of the file. The second argument is an example of the key's value for error messages, and can be empty.
const KEYS: &[Key] = &[
    key("format", ""),
    key("run", r#""python3 job.py""#),
    key("lease", r#""30s""#),
    key("every", r#""60s""#),
    key("setup", ""),
    key("recovery", ""),
    key("servers", "[servers]"),
    key("checks", "[checks.NAME]"),
];
const CHECK_KEYS: &[Key] = &[
    key("run", r#""redis-cli -u $REDIS_URL GET count""#),
    key("query", ""),
    key("server", ""),
    key("expect", ""),
];
/// A check cannot have these names, because an expectations file uses them as keys beside the names of the checks.
const RESERVED_CHECKS: [&str; 2] = ["format", "defects"];
const RESERVED_VARIABLES: [&str; 5] = ["PORT", "PATH", "HOME", "HOSTNAME", "TMPDIR"];

impl Application {
    pub(crate) fn read(path: &Path) -> Result<Application> {
        Application::parse(path, &read::text(path, WHAT)?)
    }

    pub(crate) fn parse(path: &Path, text: &str) -> Result<Application> {
        let shown = path.display().to_string();
        let root = toml::parse(&SourceText::file(&shown, text))?;
        if ["run", "checks"].iter().all(|it| root.entry(it).is_none()) {
            return Err(Error::new(format!(
                "{} is not an application file, because it has neither `run` nor `checks`. \
                 `fencepost new NAME --application` writes an application file. To check a \
                 model, use `fencepost check`",
                shown.escape_debug()
            )));
        }
        let mut errors = Errors::default();
        let Some(fields) = errors.fields("", WHAT, &root, KEYS) else {
            return Err(errors.sorted().into());
        };
        // The number only lets an older program refuse a newer file, and changes no meaning.
        if let Some(format) = fields.optional("format")
            && !matches!(format.node.whole(), Some(1..=3))
        {
            let help = "a newer application file needs a newer Fencepost";
            return Err(format.must_be("1, 2 or 3").help([help]).into());
        }
        let [lease, every] =
            ["lease", "every"].map(|it| errors.take(fields.required(it).and_then(duration)));
        let mut application = Application {
            path: shown,
            directory: std::path::absolute(path)?.with_file_name(""),
            run: errors
                .take(fields.required("run").and_then(command))
                .unwrap_or_default(),
            setup: fields
                .optional("setup")
                .and_then(|it| errors.take(command(it))),
            lease: lease.unwrap_or_default(),
            every: every.unwrap_or_default(),
            recovery: fields
                .optional("recovery")
                .and_then(|it| errors.take(duration(it))),
            ..Application::default()
        };
        let servers = entries(&fields, "servers", r#"`REDIS_URL = "redis"`"#);
        let servers = errors.take(servers).unwrap_or_default();
        for entry in servers {
            // The errors of a server file are rendered with that file's text.
            let kind = match entry.node.text().map(|it| path.with_file_name(it)) {
                Some(file) if is_path(entry) && file.is_file() => {
                    let file = ServerFile::read(&file.to_string_lossy()).map_err(Error::new)?;
                    Ok(ServerKind::of_file(file))
                }
                _ => named_kind(entry),
            };
            let server = variable(entry, &application.servers).and_then(|variable| {
                Ok(Server {
                    variable,
                    kind: kind?,
                })
            });
            application.servers.extend(errors.take(server));
        }
        let checks = entries(&fields, "checks", "`[checks.billed-once]`");
        let are_all_valid = !servers.is_empty() && servers.len() == application.servers.len();
        let servers = are_all_valid.then_some(&application.servers[..]);
        for entry in errors.take(checks).unwrap_or_default() {
            application
                .checks
                .extend(check(entry, servers, &mut errors));
        }
        Ok(errors.unless(|| application)?)
    }
}

fn command(value: Field<'_>) -> Result<String, SpecError> {
    match value.text()? {
        text if text.contains('\0') => Err(value.error("must not contain a NUL character")),
        text => Ok(text.replace("\r\n", "\n")),
    }
}

fn duration(value: Field<'_>) -> Result<Millis, SpecError> {
    value.millis(DURATIONS, r#"from "100ms" to "24h""#)
}

fn entries<'a>(fields: &Fields<'a>, key: &str, example: &str) -> Result<&'a [Entry], SpecError> {
    let value = fields.required(key)?;
    match value.node.table() {
        Some(table) if !table.entries.is_empty() => Ok(&table.entries),
        _ => Err(value.error(&format!("must be a table with an entry such as {example}"))),
    }
}

fn is_path(entry: &Entry) -> bool {
    entry.node.text().is_some_and(|it| it.contains(['.', '/']))
}

fn named_kind(entry: &Entry) -> Result<ServerKind, SpecError> {
    let value = Field {
        path: format!("servers.{}", entry.key),
        node: &entry.node,
    };
    match value.text()? {
        RECORDER => Ok(ServerKind::Recorder),
        text if text.contains("://") => Err(value
            .error("must name a kind of server, such as `redis`")
            .help(["the test starts a private server, and sets the variable to its URL"])),
        _ if is_path(entry) => Err(value
            .error("names a server file that does not exist")
            .help(["the path is relative to the directory of the application file"])),
        text => ServerKind::parse(text).map_err(|_| {
            let mut names = Vec::from_iter(server_kind::names().map(|it| it.get_name().to_owned()));
            names.push(RECORDER.to_owned());
            let allowed = format!("{}, or the path of a server file", listed(&names, "or"));
            value.must_be(&allowed).help(did_you_mean(text, &names))
        }),
    }
}

/// Validates the name of a server's environment variable. A server also sets related variables with the same stem, such as
/// `REDIS_HOST` for `REDIS_URL`, so two servers must not have the same stem.
fn variable(entry: &Entry, earlier: &[Server]) -> Result<String, SpecError> {
    let name = entry.key.as_str();
    let stem = |name: &str| {
        let stem = ["_URL", "_HOST", "_PORT", "_REQUESTS"]
            .iter()
            .find_map(|it| name.strip_suffix(it));
        stem.unwrap_or(name).to_uppercase()
    };
    let problem = if names(KEYS).any(|it| it == name) {
        "belongs above `[servers]`".to_owned()
    } else if !name.starts_with(|it: char| it.is_ascii_alphabetic())
        || !name
            .chars()
            .all(|it| it.is_ascii_alphanumeric() || it == '_')
    {
        "is not the name of a variable; use letters, digits and underscores, as in `REDIS_URL`"
            .to_owned()
    } else if RESERVED_VARIABLES.contains(&name) || name.starts_with("FENCEPOST") {
        "is reserved; choose a name such as `REDIS_URL`".to_owned()
    } else if name.ends_with("_HOST") || name.ends_with("_PORT") {
        format!(
            "would be set to a whole URL; write `{}_URL`, which sets the host and the port too",
            stem(name)
        )
    } else if let Some(other) = earlier.iter().find(|it| stem(&it.variable) == stem(name)) {
        format!(
            "would share variables with `{}`; rename one of the two",
            other.variable
        )
    } else {
        return Ok(name.to_owned());
    };
    Err(SpecError::at(
        &entry.key_place,
        format!("{} {problem}", quoted(name)),
        "",
    ))
}

/// The index of the server that gets a query.
fn server_of_query(
    fields: &Fields<'_>,
    query: &Field<'_>,
    servers: &[Server],
) -> Result<usize, SpecError> {
    let takes_query =
        |it: &usize| matches!(servers[*it].kind, ServerKind::Redis | ServerKind::Postgres);
    let choices = Vec::from_iter((0..servers.len()).filter(takes_query));
    let names = listed(choices.iter().map(|it| &servers[*it].variable), "or");
    let server = match (fields.optional("server"), &choices[..]) {
        (_, []) => {
            return Err(query
                .error("needs a `redis` or `postgres` server")
                .help(["use `run` with the server's client"]));
        }
        (None, [only]) => *only,
        (None, _) => {
            return Err(query
                .error("could go to several servers")
                .help([format!("add `server`, with {names}")]));
        }
        (Some(server), _) => {
            let name = server.text()?;
            let named = choices.iter().find(|it| servers[**it].variable == name);
            *named.ok_or_else(|| server.must_be(&names))?
        }
    };
    if fields.optional("run").is_some() {
        Err(query.error("replaces `run`").help(["remove one of them"]))
    } else if servers[server].kind == ServerKind::Redis
        && shlex::split(query.text()?).is_none_or(|it| it.is_empty())
    {
        Err(query.must_be("a command with balanced quotes"))
    } else {
        fields.required("expect").map(|_| server)
    }
}

/// Reads one check. `servers` is `None` if the servers have an error of their own.
fn check(entry: &Entry, servers: Option<&[Server]>, errors: &mut Errors) -> Option<Check> {
    let name = entry.key.as_str();
    let is_bare_key = name
        .chars()
        .all(|it| it.is_ascii_alphanumeric() || "-_".contains(it));
    let help = if entry.node.table().is_none() {
        Some("give each check a table, such as `[checks.billed-once]`, with `run` in it")
    } else if name.is_empty() || !is_bare_key {
        Some("use only ASCII letters, digits, `-` and `_`, as in `[checks.billed-once]`")
    } else {
        let help =
            "that name is reserved in expectations files; choose a name such as `billed-once`";
        RESERVED_CHECKS.contains(&name).then_some(help)
    };
    if let Some(help) = help {
        let title = format!("{} cannot be the name of a check", quoted(name));
        errors.push(SpecError::at(&entry.key_place, title, "").help([help]));
        return None;
    }
    let fields = errors.fields(format!("checks.{name}"), WHAT, &entry.node, CHECK_KEYS)?;
    let expect = fields.optional("expect").map(|it| match &it.node.value {
        Value::Text(text) => Ok(trimmed(text)),
        _ => Err(it.must_be("a string").help(["put it in quotes"])),
    });
    let (run, server) = match (fields.optional("query"), fields.optional("server")) {
        (Some(query), _) => {
            let server = errors.take(server_of_query(&fields, &query, servers?))?;
            (command(query), Some(server))
        }
        (None, Some(server)) => (
            Err(server.error("is only for a `query`").help(["remove it"])),
            None,
        ),
        (None, None) => (fields.required("run").and_then(command), None),
    };
    Some(Check {
        line: entry.key_place.line_and_column().0,
        name: name.to_owned(),
        expect: errors.take(expect.transpose())?,
        run: errors.take(run)?,
        server,
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::application::APPLICATION_TEMPLATE;

    fn changed(from: &str, to: &str) -> Result<Application> {
        assert!(APPLICATION_TEMPLATE.contains(from), "{from}");
        Application::parse(Path::new("a.toml"), &APPLICATION_TEMPLATE.replace(from, to))
    }

    #[test]
    fn the_template_without_any_one_line_has_no_internal_error() {
        let errors = APPLICATION_TEMPLATE
            .lines()
            .filter_map(|line| changed(line, "").err());
        let errors = String::from_iter(errors.map(|error| error.to_string()));
        assert!(
            !errors.is_empty() && !errors.contains("internal error"),
            "{errors}"
        );
    }

    #[test]
    fn servers_keep_the_order_of_the_file() {
        let application = changed("# MAIL_URL", "MAIL_URL").unwrap();
        let servers = application.servers.iter().map(|it| (it.prefix(), it.kind));
        assert_eq!(
            Vec::from_iter(servers),
            [
                ("REDIS", ServerKind::Redis),
                ("DATABASE", ServerKind::Postgres),
                ("MAIL", ServerKind::Recorder)
            ]
        );
        assert_eq!((application.lease, application.every), (30_000, 60_000));
    }

    #[test]
    fn a_mistake_gets_one_error_with_a_caret() {
        for (from, to, message) in [
            ("every =", "evry =", "did you mean `every`?"),
            ("\nexpect =", "\nexpected =", "did you mean `expect`?"),
            ("\"redis\"", "\"rediss\"", "did you mean `redis`?"),
            ("\"redis\"", "\"redis://cache\"", "private server"),
            ("\"redis\"", "\"none.toml\"", "does not exist"),
            ("\"postgres\"", "\"postgre\"", "did you mean `postgres`?"),
            ("\"30s\"", "30", "a duration"),
            ("\"70\"", "70", "in quotes"),
            ("server = \"DATABASE_URL\"", "", "several servers"),
            (
                "server = \"DATABASE_URL\"",
                "server = 'DB'",
                "`REDIS_URL` or `DATABASE_URL`",
            ),
            ("\nquery =", "\nrun = 'true'\nquery =", "replaces `run`"),
            ("\nquery =", "\nrun =", "only for a `query`"),
            ("\nexpect =", "\n# expect =", "`expect`"),
            ("format = 3", "format = 4", "newer Fencepost"),
            ("REDIS_URL =", "PORT =", "is reserved"),
            ("REDIS_URL =", "REDIS_HOST =", "write `REDIS_URL`"),
            ("REDIS_URL =", "DATABASE =", "would share"),
            ("REDIS_URL =", "recovery =", "belongs above"),
            ("checks.billed-once", "checks.format", "is reserved"),
            (
                "checks.billed-once",
                "checks.'billed once'",
                "letters, digits",
            ),
        ] {
            let error = changed(from, to).unwrap_err().to_string();
            assert!(error.contains(message) && error.contains('^'), "{error}");
            assert_eq!(error.matches("a.toml:").count(), 1, "{error}");
        }
    }
}
