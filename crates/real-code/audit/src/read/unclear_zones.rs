//! Keeps track of ambiguous time zones, such as `CST`. The offset of an ambiguous zone does not matter as long as no timestamp of the
//! history has another zone.
//!
//! The code calls such a zone *unclear*. A `Reading` is the result of parsing a timestamp, and a `Refusal` is its error. For an
//! unclear zone, the error also has the `rest` of the timestamp without the zone, and `is_certain` says whether the word is
//! certainly a zone. A *given* zone comes from `--time-zone`.

use crate::error::Error;
use crate::history::History;
use crate::place::Place;
use crate::stamp::{Reading, Refusal, Unclear};
use crate::zone::Zone;

/// The first line with an unclear zone.
#[derive(Debug)]
struct Use {
    zone: Unclear,
    is_event: bool,
    /// The zone in which it is read instead.
    given: Option<Zone>,
    line: u32,
    error: String,
}

/// The zones of the file that is being read.
#[derive(Debug, Default)]
pub(super) struct FileZones {
    unclear: Vec<Use>,
    /// Whether the offset of some event is known.
    pub(super) has_known: bool,
}

impl FileZones {
    /// The time of an event, without its zone if that is unclear.
    pub(super) fn of_event(&mut self, reading: Reading, line: u32, given: Option<Zone>) -> Reading {
        self.has_known |= reading
            .as_ref()
            .is_ok_and(|it| it.zone.is_some() || given.is_some());
        reading.or_else(|it| self.add(it, true, line, given))
    }

    /// The time of a line that is not an event. Only a word that is certainly a zone counts here, since a message can start with
    /// anything.
    pub(super) fn of_other_line(&mut self, reading: Reading, line: u32) -> Reading {
        reading.or_else(|refusal| match &refusal.unclear {
            Some(zone) if !zone.is_certain => Ok(zone.rest),
            _ => self.add(refusal, false, line, None),
        })
    }

    fn add(
        &mut self,
        mut refusal: Refusal,
        is_event: bool,
        line: u32,
        given: Option<Zone>,
    ) -> Reading {
        let Some(zone) = refusal.unclear.take() else {
            return Err(refusal);
        };
        let stamp = zone.rest;
        // Keep at most two uses of each kind, with different names. Two are enough to show that the zones differ.
        let mut alike = (self.unclear.iter())
            .filter(|it| it.is_event == is_event && it.zone.is_certain == zone.is_certain);
        if alike.next().is_none_or(|it| it.zone.name != zone.name) && alike.next().is_none() {
            let error = refusal.into();
            self.unclear.push(Use {
                zone,
                is_event,
                given,
                line,
                error,
            });
        }
        Ok(stamp)
    }
}

/// The time zones of the files that have been read.
#[derive(Debug, Default)]
pub(super) struct Zones {
    unclear: Vec<(String, Use)>,
    has_known: bool,
}

impl Zones {
    /// `own` is the zone that the user has given for just this file.
    pub(super) fn add(
        &mut self,
        file: &str,
        zones: FileZones,
        own: Option<Zone>,
        history: &mut History,
    ) {
        self.has_known |= zones.has_known;
        for first in zones.unclear {
            let name = &first.zone.name;
            if let Some(own) = own.filter(|_| !first.zone.is_certain) {
                history.assume(&format!("times with `{name:.40}` in {file} are in {own}"));
                self.has_known = true;
            } else {
                history.assume(&format!("`{name:.40}` is the one zone of all times"));
                self.unclear.push((file.to_owned(), first));
            }
        }
    }

    /// Returns an error for the first unclear zone whose times would be compared with the times of another zone.
    pub(super) fn check(&self) -> Result<(), Error> {
        let mut compared = self
            .unclear
            .iter()
            .filter(|it| self.has_known || it.1.is_event);
        let Some((file, first)) = compared.next() else {
            return Ok(());
        };
        let is_same = |it: &Use| it.zone.name == first.zone.name && it.given == first.given;
        if !self.has_known && compared.all(|it| is_same(&it.1)) {
            return Ok(());
        }
        let (file, line) = (Some(file.clone()), first.line);
        Err(Error::at(Place { file, line }, first.error.clone()))
    }
}
