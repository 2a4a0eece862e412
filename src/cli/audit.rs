//! `fencepost audit`: checks a recorded history, which is the list of lock and data calls in the
//! logs of a real system.
//!
//! A `Dialect` has the options that say how to read the logs, and a `Profile` has the patterns for
//! free-text logs. `OutputFiles` decides when the output files change: `files.start()` marks the
//! point at which the arguments are known to be valid.

use std::num::NonZeroUsize;
use std::path::{Path, PathBuf};
use std::sync::mpsc::{self, RecvTimeoutError};
use std::time::{Duration, Instant};

use clap::Args;
use clap::builder::{PossibleValuesParser, TypedValueParser};
use fencepost_audit::command::{Request, ci, json, text};
use fencepost_audit::{
    Alias, Dialect, Error, FOREVER, Nanos, Profile, Property, Restart, Unit, Zone,
};
use fencepost_check::Conclusion;
use fencepost_document::SpecError;
use fencepost_output::block::Block;
use fencepost_output::sanitise::Sanitised;
use fencepost_trace::escape::printable;

use super::failure::{Failure, Outcome};
use super::format::{Format, as_markdown, base, junit_xml};
use super::invocation::without_option;
use super::output::wants_color;
use super::output_files::OutputFiles;
use super::outputs::Outputs;
use super::overwrite::Inputs;
use super::search_args::time_limit;
use super::unfinished::Schema;
use super::{CliError, CliResult};

/// Look for overlapping lock holders and lost updates in logs or in a Jepsen history
///
/// `audit` merges the files into one history of calls. A file can be JSON Lines, logfmt or CSV, with one call on each line.
/// `audit` also recognises the logs of client-go's leader election, Patroni, ShedLock and the Kubernetes API server.
///
/// A log does not show exactly when each call took effect. A property is reported as violated only if it is violated in
/// every order of events that fits the logs. It is reported as possible if clock skew, rounded timestamps or a call with an
/// unknown outcome could explain the finding.
#[derive(Args)]
#[command(after_help = r#"A history in JSON Lines looks like this:
  {"op":"acquire","result":"ok","client":"A","start":0,"end":2,"ttl":500}
  {"op":"write","result":"ok","client":"A","start":5,"end":8,"based-on":"v1"}
  {"op":"release","result":"ok","client":"A","start":9,"end":10}

  op      acquire, renew, release, lost, hold, drop, read or write
  result  ok, refused or unknown
  The optional fields are host, lock, data, ttl, token, version, based-on, owner and seq.

Examples:
  fencepost audit pod-a.log pod-b.log
  fencepost audit logs/*.jsonl --skew 50ms
  fencepost audit app.log.gz --map op=event,client=pod,acquire=locked
  fencepost audit store/latest/history.edn

Exit codes:
  0  No violation was found, or every violation is tolerated or accepted.
  1  A property is violated, or the logs do not have the fields to check any property.
  2  The arguments are invalid, or a line of a log is invalid.
  3  A violation is possible but not certain, or the time limit was reached."#)]
pub(super) struct Audit {
    /// The log files, or - for standard input
    #[arg(value_name = "FILE", required = true)]
    files: Vec<PathBuf>,
    /// The largest difference between the clocks of two hosts, such as 50ms; required if the history names several hosts
    #[arg(long, value_name = "DURATION")]
    skew: Option<String>,
    /// The interval to which the timestamps are rounded, such as 1m, or 0 if they are exact [default: inferred from the
    /// logs]
    #[arg(long, value_name = "DURATION", value_parser = precision)]
    precision: Option<Nanos>,
    /// How long a lease is guaranteed to last if its log line has no `ttl`, such as 30s or `forever`
    #[arg(long, value_name = "DURATION")]
    ttl: Option<String>,
    /// The unit of times that are plain numbers: s, ms, us or ns [default: ms; inferred for Unix times; ns for Jepsen]
    #[arg(long, value_name = "UNIT")]
    time_unit: Option<Unit>,
    /// The unit of lease durations that are plain numbers [default: the same as --time-unit]
    #[arg(long, value_name = "UNIT")]
    ttl_unit: Option<Unit>,
    /// The time zone of timestamps that do not state their zone, such as UTC, +01:00 or Europe/Berlin; use FILE=ZONE for a
    /// single file (repeatable)
    #[arg(long, value_name = "ZONE", allow_hyphen_values = true, value_parser = zone)]
    time_zone: Vec<(Option<String>, Zone)>,
    /// A regular expression that matches a line which your program logs only when it starts (repeatable)
    #[arg(long, value_name = "PATTERN")]
    restart: Vec<Restart>,
    /// The names that your log uses for fields, events and results, such as client=pod.name,acquire=locked,ok=true
    /// (repeatable)
    #[arg(long, value_name = "OURS=THEIRS", value_delimiter = ',')]
    map: Vec<Alias>,
    /// How to read free-text logs: a file of patterns, or one of client-go, patroni, shedlock and kubernetes-audit [default:
    /// detected from the logs]
    #[arg(long, value_name = "FILE|NAME")]
    profile: Option<PathBuf>,
    /// Stop with an error if the history needs more memory than this, in MiB [default: 8192, or the free memory if that is
    /// less]
    #[arg(long, value_name = "MIB")]
    max_memory: Option<NonZeroUsize>,
    /// Report only this property (repeatable)
    #[arg(long, value_name = "NAME", value_parser = property(), value_delimiter = ',')]
    property: Vec<Property>,
    /// Report a violation of this property, but do not fail because of it (repeatable)
    #[arg(long, value_name = "NAME", value_parser = property(), value_delimiter = ',', hide_possible_values = true, conflicts_with = "property")]
    accept: Vec<Property>,
    /// The time limit, in seconds or with a unit, such as 90 or 5m
    #[arg(long, value_name = "DURATION", value_parser = time_limit)]
    timeout: Option<Duration>,
    /// Show the full report, with every lock holder, property and assumption
    #[arg(long, short)]
    verbose: bool,
    /// The number of findings to show for each property
    #[arg(long, value_name = "N", default_value = "3")]
    examples: NonZeroUsize,
    #[command(flatten)]
    outputs: Outputs,
}

fn property() -> impl TypedValueParser<Value = Property> {
    let names = PossibleValuesParser::new(Property::ALL.map(Property::name));
    names.try_map(|name| Property::named(&name).ok_or("not a property"))
}

/// Parses `ZONE` or `FILE=ZONE` into the optional file name and the time zone.
fn zone(text: &str) -> Result<(Option<String>, Zone), String> {
    match text.rsplit_once('=') {
        Some((file, zone)) => Ok((Some(file.to_owned()), zone.parse()?)),
        None => Ok((None, text.parse()?)),
    }
}

fn precision(text: &str) -> Result<Nanos, &'static str> {
    // The text is parsed with two different default units. The results agree only if it has its own
    // unit or is 0.
    match [Unit::Seconds, Unit::Milliseconds].map(|it| it.duration(text)) {
        [Ok(step), Ok(same)] if step == same && step != FOREVER => Ok(step),
        _ => Err("expected 0, or a duration with its unit, such as `1s`"),
    }
}

impl Audit {
    pub(super) fn run(self) -> CliResult {
        let profile = self.profile.as_deref().map(Profile::load);
        let dialect = Dialect {
            profile: profile.clone().and_then(Result::ok),
            aliases: self.map.clone(),
            ttl_unit: self.ttl_unit,
            restarts: self.restart.clone(),
            precision: self.precision,
            max_memory: (self.max_memory).map(|mib| mib.get().saturating_mul(1 << 20)),
            ..Dialect::default()
        };
        let mut files = OutputFiles::beside(Inputs::in_dialect(&dialect));
        files.inputs.add(self.files.iter().chain(&self.profile));
        self.outputs.add_to(&mut files, Schema::Audit);
        // Some usage errors, such as a missing `--skew`, are found only while the logs are read,
        // which is after the work has started. An error therefore must not replace a file that is
        // not a report.
        files.spare_other_files();
        files.during(|files| self.audit(files, dialect, profile.and_then(Result::err)))
    }

    /// Validates the arguments, runs the audit and writes the reports. `profile_error` is the error
    /// from loading `--profile`, which is reported after the other arguments are validated.
    fn audit(
        &self,
        files: &mut OutputFiles,
        mut dialect: Dialect,
        profile_error: Option<SpecError>,
    ) -> Outcome {
        self.set_zones(&mut dialect)
            .and_then(|()| self.check_durations())
            .and_then(|()| self.files.iter().try_for_each(|file| check_input(file)))
            .map_err(|why| self.invalid(&Error::new(why)))?;
        if let Some(error) = profile_error {
            let message = CliError::InvalidInput(format!("{error}\n"));
            let exists = self
                .profile
                .as_deref()
                .is_some_and(|file| check_input(file).is_ok());
            return Err(self.failure(&error.into(), message).in_input_if(exists));
        }
        files.start()?;

        let request = Request {
            files: self.files.clone(),
            unit: self.time_unit,
            dialect,
            skew: self.skew.clone(),
            ttl: self.ttl.clone(),
            properties: self.property.clone(),
            accepted: self.accept.clone(),
            examples: self.examples.get(),
        };
        let began = Instant::now();
        let audit = within(self.timeout, move || request.run()).ok_or_else(|| self.timed_out())?;
        let audit = audit.map_err(|error| self.invalid(&error))?;
        self.outputs.write_each(files, |format, to_file| {
            Ok(match format {
                Format::Human => Sanitised::painted(!to_file && wants_color(), |color| {
                    text::report(&audit, color, self.verbose)
                }),
                Format::Html => Sanitised::plain(&crate::pages::audit::page_of(&audit)),
                Format::Markdown => as_markdown(&text::report(&audit, false, self.verbose)),
                Format::Json => Sanitised::json(&json::report(&audit)),
                Format::Junit => junit_xml(&[ci::suite(&audit, began.elapsed())])?,
                Format::Github => Sanitised::annotations(&ci::annotations(&audit, &base())),
            })
        })?;
        Ok(audit.conclusion().exit_code())
    }

    fn set_zones(&self, dialect: &mut Dialect) -> Result<(), String> {
        for (file, zone) in &self.time_zone {
            let earlier = match file {
                None => dialect.zone.replace(*zone),
                Some(file) if self.files.iter().any(|it| it.as_os_str() == file.as_str()) => {
                    dialect.file_zones.insert(file.clone(), *zone)
                }
                Some(file) => {
                    return Err(format!(
                        "`--time-zone` names {file}, which is not one of the files to audit; \
                         write the name exactly as in the list of files"
                    ));
                }
            };
            if earlier.is_some() {
                return Err(
                    "`--time-zone` is given twice for the same files; write FILE=ZONE \
                     for each file that has a different time zone"
                        .to_owned(),
                );
            }
        }
        Ok(())
    }

    /// The unit of a plain number is not known until the logs are read, so a duration is accepted if any unit fits it.
    fn check_durations(&self) -> Result<(), String> {
        for (option, text) in [("--skew", &self.skew), ("--ttl", &self.ttl)] {
            let Some(text) = text else { continue };
            let duration = self.time_unit.unwrap_or_default().duration(text);
            let duration = duration.or_else(|why| Unit::Nanoseconds.duration(text).or(Err(why)));
            duration.map_err(|why| format!("`{option} {text}`: {why}"))?;
        }
        Ok(())
    }

    fn invalid(&self, error: &Error) -> Failure {
        let message = format!("error: {}\n", printable(&error.to_string()));
        self.failure(error, CliError::InvalidInput(message))
    }

    /// Builds a failure with the details that CI reports need. `shown` is the same error as text
    /// for the terminal.
    fn failure(&self, error: &Error, shown: CliError) -> Failure {
        let file = self.files[0].display().to_string();
        Failure::with_details(
            shown,
            vec![ci::error_suite(&file, error)],
            ci::error_annotation(&file, error, &base()),
        )
    }

    /// The failure for a timeout. It does not have any verdicts, because an incomplete history can
    /// show false findings.
    fn timed_out(&self) -> Failure {
        let reason = "The time limit was reached before any property had a result. Increase --timeout, \
             or audit a shorter period";
        let block =
            Block::new(Conclusion::Unknown, reason).with_commands([without_option("--timeout")]);
        self.failure(
            &Error::new(reason),
            CliError::TimedOut(block.text(false, false)),
        )
    }
}

/// Checks that an input exists. It does not open the file, because that would block on a pipe.
fn check_input(file: &Path) -> Result<(), String> {
    let cause = match file.metadata() {
        _ if file == Path::new("-") => return Ok(()),
        Ok(found) if found.is_dir() => "it is a directory".to_owned(),
        Ok(_) => return Ok(()),
        Err(cause) => cause.to_string(),
    };
    Err(format!("cannot read {}: {cause}", file.display()))
}

/// Runs `work`, and returns `None` if it takes longer than `limit`. The work may be blocked on a
/// pipe, so its thread is not stopped, and ends with the process.
fn within<T: Send + 'static>(
    limit: Option<Duration>,
    work: impl FnOnce() -> T + Send + 'static,
) -> Option<T> {
    let Some(limit) = limit else {
        return Some(work());
    };
    // Nothing is sent on this channel. The receiver wakes up when the thread ends and drops the
    // sender.
    let (running, ended) = mpsc::channel::<()>();
    let thread = std::thread::spawn(move || {
        let _running = running;
        work()
    });
    let has_ended = ended.recv_timeout(limit) != Err(RecvTimeoutError::Timeout);
    has_ended.then(|| {
        thread
            .join()
            .unwrap_or_else(|it| std::panic::resume_unwind(it))
    })
}
