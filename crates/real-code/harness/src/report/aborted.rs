//! What becomes of the findings of a search that an error has ended.

use super::Report;
use crate::error::{Error, Result};
use crate::property::Property;

impl Report {
    /// Only a confirmed failure outweighs the error. Other findings are added to its message.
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
