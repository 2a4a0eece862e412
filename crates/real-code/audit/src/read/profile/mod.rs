//! Profiles: rules that turn the lines of a library's own log into events.
//!
//! An audit uses a profile for a log that is not in Fencepost's own format. The first rule whose pattern and conditions fit a line
//! gives the line its `Meaning`, and the rule's *templates* fill the fields of the event. A *hold* is a period in which a client
//! believes that it holds the lock. A *candidate* is a client that waits for the lock.

mod activity;
mod builtin;
mod calendar;
mod earlier;
mod file;
mod grants;
mod headers;
mod holds;
pub(super) mod import;
mod later_ends;
mod line;
mod log;
mod milliseconds;
mod mixed_zones;
mod other_lines;
mod pattern;
mod processes;
mod restart;
mod run_on;
mod shown;
mod source;
mod threads;
mod times;
mod unread;

use std::borrow::Cow;
use std::fs::File;
use std::io::BufReader;
use std::path::Path;
use std::sync::{Arc, OnceLock};

use fencepost_document::{SpecError, read};
use regex::{Captures, Regex, RegexSet};

use self::shown::Shows;
use super::compression;
use super::names::index_of;
use crate::error::Error;
use crate::event::Op;
use crate::time::Nanos;

pub(super) use line::Line;
pub use pattern::Restart;

/// The group of a pattern that has the time at which a lease expires.
const EXPIRY: &str = "expiry";

/// How to read the log of one library. `docs/reference/audit.md` gives the format of its file.
#[derive(Clone, Debug)]
pub struct Profile(Arc<Definition>);

#[derive(Debug, Default)]
struct Definition {
    name: String,
    assumes: Option<String>,
    skew: Option<Nanos>,
    /// Whether the lock service writes the log, rather than each client.
    is_server: bool,
    kind: Option<Kind>,
    /// The patterns of lines that are not events, but show that their process starts or ends, each with what it shows. The first
    /// pattern that fits counts.
    signs: Vec<(Restart, Shows)>,
    /// The conditions and fields that apply to every rule.
    common: Rule,
    rules: Vec<Rule>,
    /// The patterns of the rules, if every rule has a pattern. Most lines do not fit any rule, and a single search of this set shows
    /// that.
    patterns: Option<RegexSet>,
    /// The patterns of the rules, of `signs` and of the exceptions of `headers`, in one set. The set is compiled when a log first needs
    /// it.
    notable: OnceLock<Option<RegexSet>>,
}

#[derive(Debug, Default)]
struct Rule {
    pattern: Option<Regex>,
    /// The conditions of `when`. Each has the name of a group or a field, and the pattern that its value must match.
    conditions: Vec<(String, Regex)>,
    meaning: Meaning,
    /// Why the line cannot be read, although it matters.
    error: Option<String>,
    /// The templates, each with the index in `NAMES` of the field that it fills. A field gets the first of its templates for which the
    /// line has all values.
    templates: Vec<(usize, Template)>,
}

/// What a profile promises about the holds in its logs.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Kind {
    /// Only a leader logs an end.
    Election,
    /// Each hold logs one start and, unless its process is killed, one end.
    Task,
}

/// What a line says about its client.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
enum Meaning {
    Event(Op),
    /// The client does not hold the lock. Any earlier hold has ended at an unknown time.
    Idle,
    /// The client was idle, and now holds the lock.
    NewHold,
    /// If the client held the lock, it still does.
    Alive,
    /// The client has tried to renew. It is a holder, or at most a possible holder if its log shows that it is a candidate.
    Renewing,
    /// The client has held the lock until now, and may go on holding it until a line shows the end.
    Demoting,
    #[default]
    Skip,
}

impl Meaning {
    /// Whether such a line can only continue a hold. It cannot start a hold, because a candidate can log the same line.
    fn continues_hold(self) -> bool {
        matches!(self, Meaning::Alive | Meaning::Renewing)
    }
}

impl Definition {
    fn has_rule(&self, meaning: Meaning) -> bool {
        self.rules.iter().any(|rule| rule.meaning == meaning)
    }

    /// Whether a line of text can show no more than its header does.
    fn is_plain(&self, text: &str) -> bool {
        let notable = self.notable.get_or_init(|| {
            let rules = self.patterns.as_ref()?.patterns().iter().cloned();
            let signs = self.signs.iter().map(|(sign, _)| sign.0.to_string());
            RegexSet::new(rules.chain(signs).chain([headers::exceptions()])).ok()
        });
        notable
            .as_ref()
            .is_some_and(|notable| !notable.is_match(text))
    }

    fn has_holds(&self) -> bool {
        self.has_rule(Meaning::NewHold) || self.has_rule(Meaning::Event(Op::Hold))
    }
}

/// A text with placeholders, such as `"job-{id}"`, split at its braces. Literal text and the names of values alternate, starting with
/// text.
#[derive(Debug)]
struct Template(Vec<String>);

/// A line with the first rule that fits it.
struct Match<'a> {
    rule: &'a Rule,
    line: &'a Line<'a>,
    captures: Option<Captures<'a>>,
    /// The text of the message before the pattern.
    prefix: &'a str,
    /// The whole message.
    message: &'a str,
}

impl Profile {
    /// The built-in profile with this name, or else the one in this file.
    ///
    /// # Errors
    /// If the file cannot be read, or is no valid profile.
    pub fn load(path: &Path) -> Result<Profile, SpecError> {
        if let Some(profile) = builtin::PROFILES
            .iter()
            .find(|it| path == Path::new(it.name()))
        {
            return Ok(profile.clone());
        }
        let name = path.display().to_string();
        // Like a log, a profile may be compressed.
        let input = File::open(path).and_then(|file| compression::unpacked(BufReader::new(file)));
        let (text, _) = read::text_of(input, &name, "the profile").map_err(|error| {
            error.note(format!("the built-in profiles are {}", builtin_names()))
        })?;
        file::parse(&name, &text)
    }

    /// Reads the text of a profile file.
    ///
    /// # Errors
    /// At the first line that is not valid.
    pub fn parse(file: &str, text: &str) -> Result<Profile, Error> {
        Ok(file::parse(file, text)?)
    }

    pub(super) fn name(&self) -> &str {
        &self.0.name
    }

    /// The built-in profile that has a rule for a line.
    pub(super) fn recognise(line: &Line<'_>) -> Option<&'static Profile> {
        builtin::PROFILES.iter().find(|it| it.find(line).is_some())
    }

    fn find<'a>(&'a self, line: &'a Line<'a>) -> Option<Match<'a>> {
        self.0.common.apply(line)?;
        if let Some(patterns) = self.0.patterns.as_ref().filter(|it| it.len() > 1) {
            line.messages().find(|it| patterns.is_match(it))?;
        }
        self.0.rules.iter().find_map(|it| it.apply(line))
    }
}

pub(super) fn builtin_names() -> String {
    builtin::PROFILES.each_ref().map(Profile::name).join(", ")
}

impl Rule {
    fn apply<'a>(&'a self, line: &'a Line<'a>) -> Option<Match<'a>> {
        let mut found = Match {
            rule: self,
            line,
            captures: None,
            prefix: line.text,
            message: line.text,
        };
        if let Some(pattern) = &self.pattern {
            let message = line.messages().find(|it| pattern.is_match(it))?;
            let captures = pattern.captures(message)?;
            found.message = message;
            (found.prefix, found.captures) = (&message[..captures.get(0)?.start()], Some(captures));
        }
        let holds = |(name, pattern): &(String, Regex)| {
            found.value(name).is_some_and(|it| pattern.is_match(&it))
        };
        self.conditions.iter().all(holds).then_some(found)
    }
}

impl<'a> Match<'a> {
    /// The message up to the first group that is a field. The pattern may start within the timestamp.
    fn before_fields(&self) -> &'a str {
        let start = self
            .rule
            .pattern
            .as_ref()
            .zip(self.captures.as_ref())
            .and_then(|(pattern, captures)| {
                let mut names = pattern.capture_names().enumerate();
                names.find_map(|(group, name)| index_of(name?).and(captures.get(group)))
            });
        &self.message[..start.map_or(self.message.len(), |it| it.start())]
    }

    /// A group of the pattern, or else a field of the line.
    fn value(&self, name: &str) -> Option<Cow<'a, str>> {
        let group = self.captures.as_ref().and_then(|it| it.name(name));
        group
            .map(|it| it.as_str().into())
            .or_else(|| self.line.field(name))
    }

    /// Fills in a template. Returns `None` if one of its values is missing or empty.
    fn fill(&self, template: &'a Template) -> Option<Cow<'a, str>> {
        let mut text = Cow::Borrowed("");
        for pair in template.0.chunks(2) {
            text += &*pair[0];
            if let Some(name) = pair.get(1) {
                text += self.value(name).filter(|it| !it.is_empty())?;
            }
        }
        Some(text)
    }
}
