//! When the checks of the data excuse two holders, so that `belief-overlap` needs no `accept`.
//!
//! Only the code decides this, and not what a search reaches. Otherwise more faults could turn a failure into a pass.

use fencepost_language::analysis::shared_data::SharedData;
use fencepost_semantics::property::Property;

use crate::Model;

impl Model {
    /// Whether two holders would be excused, if they shared the data.
    #[must_use]
    pub fn lacks_shared_data(&self) -> bool {
        self.checks_overlap(None) && !self.excuses_overlap()
    }

    pub(super) fn excuses_overlap(&self) -> bool {
        self.checks_overlap(self.shared_data())
    }

    /// `None` if all data counts, as it does for a single client.
    fn shared_data(&self) -> Option<&SharedData> {
        (self.program.clients.len() > 1).then(|| {
            self.shared_data
                .get_or_init(|| SharedData::of(&self.program))
        })
    }

    fn shows_harm(&self, property: Property, shared: Option<&SharedData>) -> bool {
        let is_shared = shared.is_none_or(|shared| match property {
            Property::LostUpdate => shared.is_updated,
            Property::StaleRead => !shared.read.is_empty() || !shared.written.is_empty(),
            Property::DuplicateEffect => shared.has_effect,
            _ => shared.can_be_refused,
        });
        is_shared && self.not_asked(property).is_none()
    }

    /// Whether some property would show the harm of an overlap. None does if one of several locks guards no data, as a
    /// read lock usually does, or if all writes are blind and none is ever refused.
    fn checks_overlap(&self, shared: Option<&SharedData>) -> bool {
        let (program, shows) = (&self.program, |property| self.shows_harm(property, shared));
        let counts = |data| {
            shared.is_none_or(|shared| {
                shared.written.contains(&data)
                    || shared.read.contains(&data) && shows(Property::StaleRead)
            })
        };
        let guards = |lock| {
            let mut all = program.data.iter_enumerated();
            all.any(|(data, field)| field.guard == Some(lock) && counts(data))
        };
        let is_idle =
            |lock| program.reachable_lines().any(|line| line.holds(lock)) && !guards(lock);
        let checks = [
            Property::LostUpdate,
            Property::StaleRead,
            Property::DuplicateEffect,
            Property::FalseRejection,
        ];
        checks.into_iter().any(shows)
            && !(program.locks.len() > 1 && program.locks.keys().any(is_idle))
    }
}
