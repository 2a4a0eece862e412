//! `fencepost audit`: checks a recorded history.

use std::num::NonZeroUsize;
use std::path::PathBuf;
use std::time::Instant;

use clap::Args;
use clap::builder::{PossibleValuesParser, TypedValueParser};
use fencepost_audit::{Alias, Dialect, Error, FOREVER, Nanos, Profile, Property, Unit, Zone};
use fencepost_trace::escape::printable;

use super::output::wants_color;
use super::outputs::{Format, Outputs, base, error_page};
use super::{CliError, CliResult};
use crate::audit::{Request, ci, html, json, text};
use crate::report::formats::test_suite::{self, Suite};
use crate::report::sanitise::Sanitised;

/// Check the logs of a real lock, or a Jepsen history
///
/// The files form one history. They are JSON Lines, logfmt or CSV with a call on each line, or the
/// logs of client-go's leader election, Patroni, ShedLock or Kubernetes' API server. A property is
/// violated if every execution that fits the history violates it. It is possible if clock skew,
/// rounded times or an unknown outcome could explain the finding.
#[derive(Args)]
#[command(after_help = r#"A history:
  {"op":"acquire","result":"ok","client":"A","start":0,"end":2,"ttl":500}
  {"op":"write","result":"ok","client":"A","start":5,"end":8,"based-on":"v1"}
  {"op":"release","result":"ok","client":"A","start":9,"end":10}

  op      acquire, renew, release, lost, hold, drop, read or write
  result  ok, refused or unknown
  Optional: host, lock, data, ttl, token, version, based-on, owner, seq

Examples:
  fencepost audit pod-a.log pod-b.log
  fencepost audit logs/*.jsonl --skew 50ms
  fencepost audit app.log.gz --map op=event,client=pod,acquire=locked
  fencepost audit store/latest/history.edn

Exit codes: 0 no violation seen; 1 a property is violated, or nothing was checked; 2 invalid arguments or a bad line; 3 a violation is possible."#)]
pub(super) struct Audit {
    /// The files of the history, or - for standard input
    #[arg(value_name = "FILE", required = true)]
    files: Vec<PathBuf>,
    /// The most by which two clocks differ, such as 50ms; required for several hosts
    #[arg(long, value_name = "DURATION")]
    skew: Option<String>,
    /// The step to which the times are rounded, such as 1m, or 0 if they are exact [default: inferred]
    #[arg(long, value_name = "DURATION", value_parser = precision)]
    precision: Option<Nanos>,
    /// The guaranteed lease of grants without a `ttl`, such as 30s, or `forever`
    #[arg(long, value_name = "DURATION")]
    ttl: Option<String>,
    /// The unit of plain numbers: s, ms, us or ns [default: ms; for Jepsen, ns]
    #[arg(long, value_name = "UNIT")]
    time_unit: Option<Unit>,
    /// The unit of leases that are plain numbers [default: that of --time-unit]
    #[arg(long, value_name = "UNIT")]
    ttl_unit: Option<Unit>,
    /// The zone of times that have none: UTC, or an offset such as +01:00
    #[arg(long, value_name = "ZONE", allow_hyphen_values = true)]
    time_zone: Option<Zone>,
    /// The log's names for fields, events and results, such as client=pod.name,acquire=locked,ok=true (repeatable)
    #[arg(long, value_name = "OURS=THEIRS", value_delimiter = ',')]
    map: Vec<Alias>,
    /// A file of patterns for free text, or client-go, patroni, shedlock or kubernetes-audit [default: recognised]
    #[arg(long, value_name = "FILE|NAME")]
    profile: Option<PathBuf>,
    /// Refuse a history that needs more memory than this, in MiB [default: 8192]
    #[arg(long, value_name = "MIB")]
    max_memory: Option<NonZeroUsize>,
    /// Report only this property (repeatable)
    #[arg(long, value_name = "NAME", value_parser = property())]
    property: Vec<Property>,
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

fn precision(text: &str) -> Result<Nanos, &'static str> {
    // A number without a unit depends on the one that is assumed.
    match [Unit::Seconds, Unit::Milliseconds].map(|it| it.duration(text)) {
        [Ok(step), Ok(same)] if step == same && step != FOREVER => Ok(step),
        _ => Err("expected 0, or a duration with its unit, such as `1s`"),
    }
}

impl Audit {
    pub(super) fn run(self) -> CliResult {
        self.outputs
            .check_files([&self.files, self.profile.as_slice()].concat())?;
        let request = Request {
            files: self.files.clone(),
            unit: self.time_unit,
            skew: self.skew.clone(),
            ttl: self.ttl.clone(),
            properties: self.property.clone(),
            examples: self.examples.get(),
        };
        let mut dialect = Dialect::default();
        dialect.aliases.clone_from(&self.map);
        dialect.ttl_unit = self.ttl_unit;
        dialect.zone = self.time_zone;
        dialect.precision = self.precision;
        dialect.max_memory = self.max_memory.map(|it| it.get().saturating_mul(1 << 20));
        let profile = self
            .profile
            .as_deref()
            .map(Profile::load_with_diagnostic)
            .transpose();
        dialect.profile =
            profile.map_err(|error| self.reported(&error.clone().into(), format!("{error}\n")))?;
        let began = Instant::now();
        let audit = request.run_with(dialect).map_err(|error| {
            self.reported(
                &error,
                format!("error: {}\n", printable(&error.to_string())),
            )
        })?;
        self.outputs.write_each(|format, to_file| {
            Ok(Some(match format {
                Format::Human => Sanitised::painted(!to_file && wants_color(), |color| {
                    text::report(&audit, color)
                }),
                Format::Html => Sanitised::plain(&html::report(&audit)),
                Format::Json => Sanitised::json(&json::report(&audit)),
                Format::Junit => junit(ci::suite(&audit, began.elapsed()))?,
                Format::Github => Sanitised::annotations(&ci::annotations(&audit, &base())),
            }))
        })?;
        Ok(audit.conclusion().exit_code())
    }

    /// Writes an error to the reports that have a form for it, and returns it. `message` is its form for people.
    fn reported(&self, error: &Error, message: String) -> CliError {
        let file = self.files[0].display().to_string();
        let written = self.outputs.write_each(|format, to_file| {
            Ok(match format {
                Format::Human => to_file.then(|| Sanitised::plain(&message)),
                Format::Json => None,
                Format::Html => to_file.then(|| error_page(&message)),
                Format::Junit => Some(junit(ci::error_suite(&file, error))?),
                Format::Github => Some(Sanitised::annotations(&ci::error_annotation(
                    &file,
                    error,
                    &base(),
                ))),
            })
        });
        written.err().unwrap_or(CliError::InvalidInput(message))
    }
}

fn junit(suite: Suite) -> Result<Sanitised, CliError> {
    let xml = test_suite::xml(&[suite]).map_err(|it| CliError::Internal(format!("error: {it}")))?;
    Ok(Sanitised::plain(&xml))
}
