//! [`Place`]: where the rows of an operation are stored, and whether all units of work share them.
//!
//! A *line* is the text of a job, such as `on message: write total in redis`. Its *trigger*, here `on message`, says what starts
//! the job. A *unit of work* is one request, message or scheduled run.

use std::fmt;

use crate::trigger::Trigger;

/// The name with which a line can say that a row is in the main database.
pub(crate) const DATABASE: &str = "database";

/// The phrases `per message` and `in STORE`. A line has to state each phrase only once for a row.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Place {
    /// Present if each unit of work with this trigger has a row of its own.
    pub per: Option<Trigger>,
    /// The name after `in`, if the line has that phrase.
    pub store: Option<String>,
}

impl Place {
    /// The store, or the main database if the line names none.
    pub(crate) fn store_name(&self) -> &str {
        self.store.as_deref().unwrap_or(DATABASE)
    }
}

impl fmt::Display for Place {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if let Some(trigger) = self.per {
            write!(f, " per {}", trigger.unit())?;
        }
        match &self.store {
            Some(store) => write!(f, " in {store}"),
            None => Ok(()),
        }
    }
}
