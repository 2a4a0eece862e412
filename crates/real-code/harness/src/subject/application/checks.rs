//! Runs the checks of an application, and its `setup` command. A *check* is the user's query or command that examines the data after a
//! run.
//!
//! A *copy* is one running instance of the application under test. A command takes the place of copy A. It runs on the virtual clock
//! and under the *guard*, which rejects connections to addresses outside the test. A *lane* is the set of servers and processes that
//! one thread of the test uses. *Targets* are the keys and tables that requests name.

use std::collections::BTreeSet;

use fencepost_clock::FileUse;

use super::ApplicationTest;
use super::driver::{Copies, Timing};
use super::environment::PORT_ADVICE;
use super::writes::Targets;
use crate::application::{Baseline, Check, shown_output, trimmed};
use crate::error::{Error, Result};
use crate::runner::lane::Lane;
use crate::runner::record::Record;
use crate::runner::recording::Call;
use crate::runner::run::Run;
use crate::runner::worker::Worker;
use crate::runner::worker::program::Program;
use crate::schedule::Schedule;
use crate::server::ending;
use crate::server::node::PRIMARY;
use crate::time::Millis;

/// The virtual time that a command may take.
const TIME_LIMIT: Millis = 600_000;
/// From this exit code on, a shell says that it could not run a program, or that a signal has killed the program.
const CANNOT_RUN: i32 = 126;

/// A command that has run to its end.
#[derive(Default)]
pub(super) struct Finished {
    pub(super) at: Millis,
    pub(super) code: i32,
    stdout: String,
    /// A line of its standard error.
    error: Option<String>,
    /// The end of all its output, for an error message.
    pub(super) output: String,
    targets: Targets,
    pub(super) calls: Vec<Call>,
    /// The files that the command has used. The set is empty unless uses of files were logged.
    pub(super) file_uses: BTreeSet<FileUse>,
}

pub(super) struct CheckResult {
    pub(super) check: &'static Check,
    pub(super) has_passed: bool,
    pub(super) seen: String,
    /// The keys and tables that the check has read.
    pub(super) targets: Targets,
    /// The files that the check has used. The set is empty unless uses of files were logged.
    pub(super) file_uses: BTreeSet<FileUse>,
    /// A line of its standard error.
    error: Option<String>,
    has_output: bool,
    end: Millis,
}

/// A sentence about the connections that the guard has refused, or nothing.
pub(super) fn refusals(record: &Record) -> String {
    let sentences = record
        .refused
        .iter()
        .map(|it| format!("\n  It tried to connect to {it}, and was refused. {PORT_ADVICE}"));
    sentences.collect()
}

fn finished(process: &Worker, record: Record) -> Result<Finished> {
    let problem = match record.workers[0]
        .exit
        .map(|(_, status)| (status, status.code()))
    {
        _ if !record.refused.is_empty() => {
            format!("used an address outside the test.{}", refusals(&record))
        }
        Some((_, Some(code))) if code < CANNOT_RUN => {
            return Ok(Finished {
                at: record.now,
                code,
                stdout: trimmed(&process.stdout()),
                error: process.logged_error(),
                output: process.output_tail(),
                targets: Targets::of(&record.exchanges),
                calls: record.calls,
                file_uses: process.clock.file_uses(),
            });
        }
        Some((status, _)) => format!("cannot run: it {}.", ending(status)),
        None if record.early_end.is_some() => {
            "sent more requests than a run can have; use less data.".to_owned()
        }
        None => format!(
            "did not end within {} minutes of virtual time.",
            TIME_LIMIT / 60_000
        ),
    };
    Err(process.error(&problem))
}

pub(super) fn run_command(
    test: &ApplicationTest,
    lane: &mut Lane,
    program: Program,
    start: Millis,
) -> Result<Finished> {
    let timing = Timing {
        start,
        recovery: TIME_LIMIT,
        ..Timing::default()
    };
    let (driver, schedule) = (Copies::new(test, timing), Schedule::of_copies(1));
    lane.with_command(program, start, |lane| {
        let record = Run::start(driver, lane, &schedule, Some(0))?.finish()?;
        finished(&lane.workers[0], record)
    })
}

pub(super) fn set_privileged(lane: &mut Lane, is_privileged: bool) -> Result<()> {
    let mut nodes = lane.nodes.iter_mut();
    nodes.try_for_each(|it| it.set_privileged(is_privileged))
}

pub(super) fn run(
    test: &ApplicationTest,
    lane: &mut Lane,
    check: &'static Check,
    now: Millis,
) -> Result<CheckResult> {
    if let Some(server) = check.server {
        return run_query(lane, check, PRIMARY + server, now);
    }
    set_privileged(lane, true)?;
    let title = format!("the check `{}`", check.name);
    let mut finished = run_command(test, lane, test.command(lane, title, &check.run)?, now)?;
    for (node, server) in (PRIMARY..).zip(&test.application.servers) {
        // A check that reads the HTTP recorder's log of requests depends on all data of that server. An empty list of names means that.
        if check.run.contains(&format!("{}_REQUESTS", server.prefix())) {
            finished.targets.add(node, []);
        }
    }
    Ok(CheckResult::of(check, finished))
}

fn run_query(
    lane: &mut Lane,
    check: &'static Check,
    node: usize,
    now: Millis,
) -> Result<CheckResult> {
    let answer = lane.nodes[node].answer(&check.run)?;
    let output = answer
        .output
        .map(|it| trimmed(&String::from_utf8_lossy(&it)));
    let mut targets = Targets::default();
    targets.add(node, answer.targets);
    Ok(CheckResult {
        check,
        has_passed: output.as_ref().ok() == check.expect.as_ref(),
        seen: shown_output(&output.unwrap_or_else(|it| format!("the error {it}"))),
        targets,
        file_uses: BTreeSet::new(),
        error: None,
        has_output: true,
        end: now,
    })
}

pub(super) fn run_all(
    test: &ApplicationTest,
    lane: &mut Lane,
    mut now: Millis,
) -> Result<Vec<CheckResult>> {
    let results = test.application.checks.iter();
    let results = results.map(|it| run(test, lane, it, now).inspect(|it| now = it.end));
    results.collect()
}

impl CheckResult {
    fn of(check: &'static Check, finished: Finished) -> CheckResult {
        let Finished {
            code,
            stdout,
            error,
            at: end,
            targets,
            file_uses,
            ..
        } = finished;
        // `grep` exits with 1 if it finds nothing, which can be the expected answer.
        let has_answered = code == 0 || code == 1 && error.is_none();
        let mut seen = Vec::new();
        if check.expect.is_some() || !stdout.is_empty() {
            seen.push(shown_output(&stdout));
        }
        if check.expect.is_none() || !has_answered {
            seen.push(format!("exit code {code}"));
        }
        let remark = error.as_ref().filter(|_| code != 0 || stdout.is_empty());
        CheckResult {
            check,
            end,
            targets,
            file_uses,
            has_output: !stdout.is_empty(),
            has_passed: check
                .expect
                .as_ref()
                .map_or(code == 0, |it| has_answered && *it == stdout),
            seen: seen.join(", with ") + &remark.map(|it| format!(" ({it})")).unwrap_or_default(),
            error,
        }
    }

    /// Returns an error if the check's pass may mean nothing.
    pub(super) fn require_evidence(&self, baseline: &Baseline) -> Result<()> {
        let can_fail = baseline.failing_at_first.contains_key(self.check);
        let doubt = match &self.error {
            // A pipeline or a negation hides the exit code of a command that could not run, but not its message.
            Some(line) => format!(
                "a part of it may not have run. It printed on standard error:\n  | {line}\n  \
                 Correct the command, or add `2>/dev/null` if that message is harmless."
            ),
            None if self.check.expect.is_none() && self.has_output && !can_fail => format!(
                "nothing compares its output:\n  | {}\n  Add `expect`, or add `>/dev/null` if only its exit code matters.",
                self.seen
            ),
            None => return Ok(()),
        };
        Err(Error::new(format!(
            "the check `{}` passes, but {doubt}",
            self.check.name
        )))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_expected_output_passes_only_if_the_command_has_run() {
        for (expect, code, stdout, error, has_passed, seen) in [
            (Some("70"), 0, "70", None, true, "70"),
            (Some("70"), 0, "70\n70", None, false, "70\\n70"),
            (Some("0"), 1, "0", None, true, "0"),
            (
                Some(""),
                1,
                "",
                Some("no table"),
                false,
                "no output, with exit code 1 (no table)",
            ),
            (Some(""), 7, "", None, false, "no output, with exit code 7"),
            (None, 0, "", None, true, "exit code 0"),
            (None, 1, "twice", None, false, "twice, with exit code 1"),
        ] {
            let check = Check {
                line: 1,
                name: "once".into(),
                run: String::new(),
                server: None,
                expect: expect.map(String::from),
            };
            let finished = Finished {
                code,
                stdout: stdout.into(),
                error: error.map(String::from),
                ..Finished::default()
            };
            let result = CheckResult::of(Box::leak(check.into()), finished);
            assert_eq!(
                (result.has_passed, result.seen.as_str()),
                (has_passed, seen)
            );
        }
    }
}
