//! Collects names from a log for an error message or a warning. A log can have any number of names, so the list is limited.

use std::collections::BTreeSet;
use std::fmt;

/// The most names that a message shows.
const MOST: usize = 10;
/// The most characters that a message shows of each name.
const LONGEST: usize = 40;

/// The first few distinct names. One name and one character more than the limits are kept, so that the message can say that it has
/// left something out.
#[derive(Debug, Default)]
pub(super) struct Listed(BTreeSet<String>);

impl Listed {
    pub(super) fn add(&mut self, name: &str) {
        let name = name
            .char_indices()
            .nth(LONGEST + 1)
            .map_or(name, |it| &name[..it.0]);
        if self.0.len() <= MOST && !self.0.contains(name) {
            self.0.insert(name.to_owned());
        }
    }

    pub(super) fn remove(&mut self, name: &str) {
        self.0.remove(name);
    }

    /// "WHAT: `a`, `b`", unless there are no names.
    pub(super) fn titled(&self, what: &str) -> Option<String> {
        (!self.0.is_empty()).then(|| format!("{what}: {self}"))
    }

    /// Treats the names as events that the user has not mapped, and says how to map them. Returns `None` if there are no names.
    pub(super) fn advice_on_events(&self) -> Option<String> {
        self.titled(
            "Translate an event that takes the lock with `--map acquire=WORD`, and a write with \
             `--map write=WORD`. Leave out the others with `--map skip=WORD`. These \
             events are not mapped",
        )
    }
}

impl fmt::Display for Listed {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let quoted = |name: &String| match name.chars().nth(LONGEST) {
            Some(_) => format!("`{name:.LONGEST$}…`"),
            None => format!("`{name}`"),
        };
        let names: Vec<_> = self.0.iter().take(MOST).map(quoted).collect();
        let more = if self.0.len() > MOST { " and more" } else { "" };
        write!(f, "{}{more}", names.join(", "))
    }
}
