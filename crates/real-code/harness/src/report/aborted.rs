//! Decides whether the user gets a report or an error, if an error has ended the search of `fencepost test`.
//!
//! A finding is *confirmed* if a second run has shown it again. A *schedule* is the work and the faults of one run.

use super::Report;
use crate::error::{Error, Result};
use crate::property::Property;

impl Report {
    /// Returns the report if the search had no error, or if it has confirmed a failure that the user does not expect. Otherwise
    /// returns the error, and adds the findings so far to its message.
    pub(crate) fn unless_aborted(self) -> Result<Report> {
        let has_failure = self.properties().any(|it| self.unexpected(it).is_some());
        let Some(error) = self.findings.error.as_ref().filter(|_| !has_failure) else {
            return Ok(self);
        };
        let line = |property: Property| {
            let confirmed = self.rules().best_example(property).map(|it| &it.schedule);
            let mut seen = self.findings.unconfirmed.iter();
            let (what, schedule) = match confirmed {
                Some(schedule) => ("Found", schedule),
                None => ("Seen once", seen.find(|it| it.0.property == property)?.1),
            };
            Some(format!(
                "\n  {what} before this error: {}, in {schedule}",
                property.name()
            ))
        };
        let lines: String = self.properties().filter_map(line).collect();
        Err(Error::new(error.clone() + &lines))
    }
}
