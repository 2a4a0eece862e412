//! Names for a message, of which a log can have any number.

use std::collections::BTreeSet;
use std::fmt;

const MOST: usize = 10;
const LONGEST: usize = 40;

/// The first few distinct names.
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

    /// How to have these unmapped events read, unless there are none.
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
