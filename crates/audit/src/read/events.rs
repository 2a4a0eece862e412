//! Turns lines into events, and keeps account of what is left out.

use super::BadLine;
use super::dialect::Dialect;
use super::fields::Fields;
use super::listed::Listed;
use super::names::{END, NAMES, OP, START, TTL};
use crate::event::Outcome;
use crate::history::History;

/// The lines of one file that are about other things.
#[derive(Debug, Default)]
pub(super) struct OtherLines {
    count: usize,
    first: Option<u32>,
    words: Listed,
    keys: Listed,
}

#[derive(Debug, Default)]
pub(super) struct Events {
    pub(super) history: History,
    pub(super) other: OtherLines,
    has_plain_times: bool,
    /// Whether some line has each field.
    seen: [bool; NAMES.len()],
    ignored: Listed,
    /// The number of calls with a known result but no end.
    unfinished: usize,
}

impl OtherLines {
    pub(super) fn add(&mut self, line: u32) {
        self.count += 1;
        self.first.get_or_insert(line);
    }
}

impl Events {
    pub(super) fn add(
        &mut self,
        fields: &Fields<'_>,
        line: u32,
        dialect: &Dialect,
    ) -> Result<(), BadLine> {
        if !fields.is_event(dialect) {
            self.other.add(line);
            match fields.values[OP].word() {
                Some(word) => self.other.words.add(&word),
                None => fields.ignored.iter().for_each(|it| self.other.keys.add(it)),
            }
            return Ok(());
        }
        fields.ignored.iter().for_each(|it| self.ignored.add(it));
        for (seen, value) in self.seen.iter_mut().zip(&fields.values) {
            *seen |= value.is_present();
        }
        let history = &mut self.history;
        self.has_plain_times |= fields.is_plain_number(START);
        history.has_plain_ttl |= fields.is_plain_number(TTL);
        let event = fields
            .event(history.unit, dialect)
            .map_err(|it| (line, it))?;
        let is_unfinished = event.end.is_none() && event.result != Outcome::Unknown;
        self.unfinished += usize::from(is_unfinished);
        history.push(&event, line).map_err(|it| (line, it))
    }

    /// Reports the other lines of a file. It is an error if there are only such lines.
    pub(super) fn end_file(
        &mut self,
        name: &str,
        has_events: bool,
        dialect: &Dialect,
    ) -> Result<(), BadLine> {
        let other = std::mem::take(&mut self.other);
        let Some(first) = other.first else {
            return Ok(());
        };
        let words = other.words.titled("; their events").unwrap_or_default();
        if has_events {
            let count = other.count;
            let warning =
                format!("lines about other things: {count}, first at {name}:{first}{words}");
            self.history.warnings.push(warning);
            return Ok(());
        }
        let advice = match words.is_empty() {
            false => format!("{words}. Translate them, as in `--map acquire=WORD`"),
            true => format!(
                "{}. Expected JSON, logfmt or a CSV header with the field `{}`, or a Jepsen history. \
                 Name the log's own fields, as in `--map op=event,client=worker,start=time`",
                other.keys.titled("; their fields").unwrap_or_default(),
                dialect.name(OP)
            ),
        };
        Err((
            first,
            format!("none of the file's lines is a lock event{advice}"),
        ))
    }

    /// The history, with what was assumed and what is doubtful.
    pub(super) fn finish(self, has_unit: bool, dialect: &Dialect) -> History {
        let mut history = self.history;
        let (mut assumptions, mut warnings) = (Vec::new(), Vec::new());
        if self.has_plain_times || history.has_plain_ttl && dialect.ttl_unit.is_none() {
            assumptions.push(format!("numbers are {}", history.unit.name()));
            // The years 2001 to 2096, as seconds.
            let seconds = 1_000_000_000_000_000..4_000_000_000_000_000;
            if !has_unit && history.start().is_some_and(|it| seconds.contains(&it)) {
                let warning = "the times look like seconds since 1970; if so, pass `--time-unit s`";
                warnings.push(warning.to_owned());
            }
        }
        assumptions.extend(
            dialect
                .ttl_unit
                .map(|it| format!("leases are in {}", it.name())),
        );
        assumptions.extend(
            dialect
                .zone
                .map(|it| format!("times without a zone are {it}")),
        );
        if dialect.name(START) == dialect.name(END) {
            assumptions.push("each call takes effect at the time of its line".to_owned());
        }
        if self.unfinished > 0 {
            let what = "calls that count as `unknown` because they have no `end`";
            warnings.push(format!("{what}: {}", self.unfinished));
        }
        for (field, name) in dialect
            .renamed()
            .filter(|it| self.seen[OP] && !self.seen[it.0])
        {
            warnings.push(format!(
                "no event has the field of `--map {}={name}`",
                NAMES[field]
            ));
        }
        warnings.extend(self.ignored.titled("ignored fields"));
        history.assumptions.extend(assumptions);
        history.warnings.extend(warnings);
        history
    }
}
