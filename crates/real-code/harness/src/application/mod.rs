//! Describes an application under test: a program that knows nothing of Fencepost, the servers that it uses, and the checks with which
//! its owner decides whether the data is correct after a run.
//!
//! A *copy* is one running instance of the application under test, and a *lone* copy runs without the other copies. Its *rivals* are
//! the other copies. The *pattern* of a request is the part of its text that it shares with its repetitions. A *node* is a server.

mod file;

use std::collections::{BTreeMap, BTreeSet};
use std::ops::RangeInclusive;
use std::path::PathBuf;

use fencepost_document::wording::truncated;

use crate::server_kind::ServerKind;
use crate::time::Millis;

/// The commented application file that `fencepost new --application` writes.
pub const APPLICATION_TEMPLATE: &str = include_str!("../../templates/application.toml");

/// The range, in milliseconds, of the durations that an application file may state.
pub(crate) const DURATIONS: RangeInclusive<Millis> = 100..=86_400_000;

/// The contents of an application file. `docs/reference/applications.md` describes the keys.
#[derive(Debug, Default)]
pub(crate) struct Application {
    /// The path of the file, as given on the command line.
    pub(crate) path: String,
    /// Where the application's commands run.
    pub(crate) directory: PathBuf,
    /// The command that starts one copy.
    pub(crate) run: String,
    pub(crate) setup: Option<String>,
    /// How long the lock stays taken after its holder has died.
    pub(crate) lease: Millis,
    /// How often the program looks for work, which is also called its *period*. A copy that exits starts again after this time.
    pub(crate) every: Millis,
    /// How long a run goes on after its faults, if the file states that.
    pub(crate) recovery: Option<Millis>,
    /// Never empty.
    pub(crate) servers: Vec<Server>,
    /// Never empty.
    pub(crate) checks: Vec<Check>,
}

#[derive(Debug)]
pub(crate) struct Server {
    /// The environment variable that has the server's URL.
    pub(crate) variable: String,
    pub(crate) kind: ServerKind,
}

/// Checks are ordered as in their file.
#[derive(Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Check {
    pub(crate) line: usize,
    pub(crate) name: String,
    /// A shell command, or else a query.
    pub(crate) run: String,
    /// For a query, the index of its server.
    pub(crate) server: Option<usize>,
    /// The expected output of the check, [trimmed]. If there is no expected output, the exit code decides.
    pub(crate) expect: Option<String>,
}

impl Server {
    /// The prefix of the server's other environment variables, such as `REDIS` in `REDIS_HOST`.
    pub(crate) fn prefix(&self) -> &str {
        self.variable.trim_suffix("_URL")
    }
}

impl Check {
    /// Describes the result with which the check passes, for a report.
    pub(crate) fn expected(&self) -> String {
        self.expect
            .as_deref()
            .map_or("exit code 0".to_owned(), shown_output)
    }
}

/// Output without the white space around it and around each line.
pub(crate) fn trimmed(output: &str) -> String {
    Vec::from_iter(output.trim().lines().map(str::trim)).join("\n")
}

/// Trimmed output on one line.
pub(crate) fn shown_output(output: &str) -> String {
    const LONGEST: usize = 500;
    let text = output.replace('\n', "\\n").replace(char::is_control, " ");
    match truncated(&text, LONGEST) {
        _ if text.is_empty() => "no output".to_owned(),
        shown if shown == text => text,
        shown => format!("{shown} ({} bytes in all)", output.len()),
    }
}

/// What the runs without faults have shown.
#[derive(Clone, Debug, Default)]
pub(crate) struct Baseline {
    /// A time within which a lone copy makes all checks pass.
    pub(crate) work: Millis,
    /// How long a pause lasts: until a rival has waited for the lease and for its period, and has done that work.
    /// It is at least `recovery`, so a rival that takes over after a crash also does so during a pause.
    pub(crate) pause: Millis,
    /// How long a run goes on after its faults.
    pub(crate) recovery: Millis,
    pub(crate) lone_requests: Vec<LoneRequest>,
    /// The patterns of a lone copy's requests after its work.
    pub(crate) idle_patterns: BTreeSet<String>,
    /// Whether more than one copy writes within `work`, if they start together.
    pub(crate) has_several_writers: bool,
    /// The checks that fail before any copy has run, and what they see then.
    pub(crate) failing_at_first: BTreeMap<&'static Check, String>,
}

/// A request that copy A sends when it runs alone.
#[derive(Clone, Debug)]
pub(crate) struct LoneRequest {
    pub(crate) number: u32,
    pub(crate) is_write: bool,
    /// For each other copy, the requests by which that copy shows that it has come as far. There is always at least one request.
    pub(crate) of_others: Vec<Vec<ExpectedRequest>>,
}

/// Identifies a request whose pattern varies between runs, because it contains a process id or a random value.
#[derive(Clone, Debug)]
pub(crate) struct Variation {
    pub(crate) node: usize,
    /// The words of its pattern that stay the same.
    pub(crate) words: BTreeSet<String>,
    /// The patterns of other requests that have those words too, but do not vary.
    pub(crate) others: BTreeSet<String>,
    /// How many matching requests a lone copy has sent, up to and including this request.
    pub(crate) count: usize,
}

/// A request that a copy sends when it runs alone, and must therefore also send while another copy runs on the same machine.
#[derive(Clone, Debug)]
pub(crate) struct ExpectedRequest {
    pub(crate) pattern: String,
    pub(crate) text: String,
    /// The words that it shares with A's request, and that must recur besides the pattern.
    pub(crate) words: BTreeSet<String>,
    /// How to recognise the request. This is set only if the pattern differs between lone runs.
    pub(crate) variation: Option<Variation>,
    /// When the request should long have been sent.
    pub(crate) due: Millis,
}
