//! `fencepost test`: runs a real lock client or an application under schedules of faults.

use std::fmt::Display;
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

use clap::Args;
use clap::error::{ContextKind, ContextValue, ErrorKind};
use fencepost_document::read;
use fencepost_harness::formats::{self, Case};
use fencepost_harness::{Options, Report};
use fencepost_output::sanitise::Sanitised;

use super::failure::{Failure, Outcome};
use super::format::{Format, as_markdown, base, junit_xml};
use super::output::{emit_stderr, wants_color};
use super::output_files::{Content, OutputFiles};
use super::outputs::Outputs;
use super::test_progress::Progress;
use super::unfinished::Schema;
use super::{CliError, CliResult, ctrl_c, invocation, worker_command, write};
use crate::resolve::file_kind::{APPLICATION, EXPECTATIONS};

const STOPPING: &str = "note: stopping; the findings so far will be reported";

const WORKER_ARGUMENTS: [&str; 11] = [
    "command", "server", "store", "nodes", "lock_key", "lease", "permits", "rounds", "workload",
    "horizon", "history",
];

const EXAMPLES: &str = "Examples:
  Test an unmodified application with your own checks of its result:
  fencepost new billing --application
  fencepost test billing.toml --fail-fast
  fencepost test billing.toml --partition 2/8

  Test a lock library through a worker, which is a short program that uses the library:
  fencepost new worker --worker python
  fencepost test --fork -- python3 worker.py
  fencepost test --accept lease,late-grant --rounds 2 --fork -- python3 worker.py
  fencepost test --nodes 3 --expect findings.toml -- node worker.mjs";

const DETAILS: &str =
    "A worker must follow these steps. The names in capitals are environment variables.
  1. Connect to 127.0.0.1 at the comma-separated FENCEPOST_PORTS, and take the lock with a lease of
     FENCEPOST_LEASE_MS.
  2. Print `hold`, or `hold TOKEN` if the lock has a fencing token.
  3. Read the key `data` from the store at FENCEPOST_DATA_PORT, and sleep for FENCEPOST_WORK_MS.
  4. Write the value back, with FENCEPOST_NAME appended.
  5. Print `drop`, and release the lock.
  6. Do all this FENCEPOST_ROUNDS times, and sleep for FENCEPOST_REST_MS between the rounds.
  7. Sleep for FENCEPOST_LINGER_MS, and exit.

Exit codes:
  0  Nothing was found, or every finding is tolerated, accepted or expected.
  1  A property is violated, or the findings are not as expected.
  2  The arguments are invalid, a server is missing, the worker does not follow the steps above, or
     one of the application's checks cannot run.
  3  The result is unknown, for example because the test was stopped, or because a violation did not
     happen again when its run was repeated.";

/// Test an application or a lock library against real servers, with one fault at a time
///
/// `test` starts its own servers and several copies of your program, and runs them on a simulated clock. It repeats the run
/// many times, and injects a fault at a different request each time: a pause, a delay, a lost message, a network partition,
/// a crash, a restart or a clock error. Each such run is called a schedule. A test can find bugs, but it cannot prove that
/// there are none. It needs Linux with glibc.
///
/// To test an application, pass a FILE that describes it. Your program runs unmodified, and the checks in the file decide
/// whether the result is correct.
///
/// To test a lock library, pass the COMMAND that starts a worker, which is a short program that uses the library. The report
/// names each defect that it finds, and shows a timeline and the usual fix.
#[derive(Args)]
#[command(
 mut_arg("command", |it| it.required(false).required_unless_present("application")),
 override_usage = "fencepost test [OPTIONS] <FILE>\n       fencepost test [OPTIONS] -- <COMMAND>..."
)]
#[command(after_help = EXAMPLES, after_long_help = format!("{EXAMPLES}\n\n{DETAILS}"))]
pub(super) struct Test {
    /// The application file, which names your program, the servers that it needs and the checks of its result
    #[arg(value_name = "FILE", value_parser = application_file, conflicts_with_all = WORKER_ARGUMENTS, help_heading = "Only for an application (FILE)")]
    application: Option<PathBuf>,
    #[command(flatten)]
    options: Options,
    /// Save the findings in this file, so that a later test can compare its findings with --expect
    #[arg(long, value_name = "FILE", conflicts_with_all = ["schedule", "fail_fast", "partition"])]
    save_expect: Option<PathBuf>,
    /// Save the run of --schedule in this file, as a history that `fencepost audit` can read
    ///
    /// If the file already contains a history, it is replaced only if `test` wrote that history.
    #[arg(
        long,
        value_name = "FILE",
        requires = "schedule",
        help_heading = "Only for workers (-- COMMAND)"
    )]
    history: Option<PathBuf>,
    /// Show the full report, with the measurements, all limits of the test, and the details of accepted defects
    #[arg(long, short)]
    verbose: bool,
    #[command(flatten)]
    outputs: Outputs,
}

/// Says why an application file and an option of workers conflict.
pub(super) fn explain_conflict(mut error: clap::Error) -> clap::Error {
    let is_file = |kind| {
        error
            .get(kind)
            .is_some_and(|it| it.to_string().contains("[FILE]"))
    };
    if error.kind() == ErrorKind::ArgumentConflict
        && (is_file(ContextKind::InvalidArg) || is_file(ContextKind::PriorArg))
    {
        let tip =
            "that is only for workers; an application file has its own command, servers and lease";
        error.insert(
            ContextKind::Suggested,
            ContextValue::StyledStrs(vec![tip.into()]),
        );
    }
    error
}

fn application_file(text: &str) -> Result<PathBuf, &'static str> {
    if text.to_lowercase().ends_with(".toml") {
        Ok(text.into())
    } else {
        Err(
            "an application file ends in .toml. The command of a worker follows `--`, as in `fencepost test -- python3 worker.py`",
        )
    }
}

impl Test {
    pub(super) fn run(&self) -> CliResult {
        self.output_files().during(|files| self.test(files))
    }

    fn test(&self, files: &mut OutputFiles) -> Outcome {
        let (began, stop) = (Instant::now(), ctrl_c::register(Some(STOPPING)));
        let mut options = self.validated_options()?;
        files.start()?;

        options.ends_at_failure_without_fault = self.save_expect.is_none();
        let result = {
            let mut progress = Progress::new(options.could_fork());
            fencepost_harness::run(&options, &stop, &mut |update| progress.show(update))
        };
        let report = result.map_err(|error| self.failure(&error, began.elapsed()))?;
        self.write_files(files, &report)?;
        let without_timeout = invocation::without_option("--timeout");
        let text = |color| formats::text(&report, &without_timeout, color, self.verbose);
        let suite = || formats::suite(self.subject(), &Case::all(&report), began.elapsed());
        self.outputs.write_each(files, |format, to_file| {
            Ok(match format {
                Format::Human => Sanitised::painted(!to_file && wants_color(), text),
                Format::Html => Sanitised::plain(&crate::pages::test::page_of(&report)),
                Format::Markdown => as_markdown(&text(false)),
                Format::Json => Sanitised::json(&report.json()),
                Format::Junit => junit_xml(&[suite()])?,
                Format::Github => Sanitised::annotations(&self.annotations(&Case::all(&report))),
            })
        })?;
        Ok(report.status().exit_code())
    }

    /// The application file, or the worker's command.
    fn subject(&self) -> String {
        self.application.as_ref().map_or_else(
            || self.options.command.join(" "),
            |it| it.display().to_string(),
        )
    }

    /// The application file, or the words of the command that name files, such as the worker's script.
    fn worker_files(&self) -> impl DoubleEndedIterator<Item = &Path> {
        let words = self.options.command.iter().map(Path::new);
        words
            .filter(|it| it.is_file())
            .chain(self.application.as_deref())
    }

    fn output_files(&self) -> OutputFiles {
        let mut files = OutputFiles::default();
        // `--save-expect` may renew the file of `--expect`.
        let expect = (self.options.expect.as_deref()).filter(|_| self.save_expect.is_none());
        files.inputs.add(self.worker_files().chain(expect));
        if let Some(file) = &self.save_expect {
            files.add(file, Content::Saved(EXPECTATIONS));
        }
        if let Some(file) = &self.history {
            files.add(file, Content::History);
        }
        self.outputs.add_to(&mut files, Schema::Test);
        files
    }

    /// The options, with the settings of the application file if there is such a file.
    fn validated_options(&self) -> Result<Options, Failure> {
        let invalid = |error: &dyn Display| self.failure(error, Duration::ZERO);
        let is_missing = |file: &Path| !file.exists() || file.is_dir();
        if let Some(file) = self
            .options
            .expect
            .as_deref()
            .filter(|file| is_missing(file))
        {
            let text = read::long_text(file, "the expectations file");
            text.map_err(|error| invalid(&fencepost_harness::Error::from(error)))?;
        }
        let options = match &self.application {
            Some(file) => (self.options.with_application(file)).map_err(|error| {
                invalid(&error)
                    .after_reading(file, APPLICATION)
                    .in_input_if(!is_missing(file))
            })?,
            None => self.options.clone(),
        };
        options.validate().map_err(|error| invalid(&error))?;
        if self.application.is_none() {
            worker_command::check(&options.command).map_err(|error| invalid(&error))?;
        }
        Ok(options)
    }

    fn write_files(&self, files: &mut OutputFiles, report: &Report) -> Result<(), CliError> {
        let mut results = Vec::new();
        for (file, content) in [
            (&self.save_expect, report.expectations()),
            (&self.history, report.history()),
        ] {
            match (file, content) {
                (Some(file), Some(content)) => results.push((file.clone(), content.into_bytes())),
                (Some(file), None) => emit_stderr(&format!(
                    "warning: nothing was written to {}, because the test was stopped before its end",
                    write::shown(file)
                )),
                (None, _) => {}
            }
        }
        files.write(results)
    }

    fn failure(&self, error: &dyn Display, time: Duration) -> Failure {
        let cases = [Case::of_error(&error.to_string())];
        Failure::with_details(
            CliError::InvalidInput(format!("error: {error}\n")),
            vec![formats::suite(self.subject(), &cases, time)],
            self.annotations(&cases),
        )
    }

    /// Each goes to the property's line of the expectations, or else to the worker's script.
    fn annotations(&self, cases: &[Case]) -> String {
        let script = self
            .worker_files()
            .next_back()
            .unwrap_or_else(|| Path::new(&self.options.command[0]));
        let annotation = |case: &Case| {
            let expectation = self.options.expect.as_deref().zip(case.line);
            let (file, line) = expectation.unwrap_or((script, case.line.unwrap_or(1)));
            Some(
                case.annotation(&file.to_string_lossy(), line)?
                    .render(&base()),
            )
        };
        cases.iter().filter_map(annotation).collect()
    }
}
