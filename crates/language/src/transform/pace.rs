//! Slow clients in place of paused ones.

use crate::program::Program;

impl Program {
    /// The program without pauses, in which threads and handlers run at any pace. It has every execution of the original,
    /// less the pauses.
    #[must_use]
    pub fn at_any_pace(&self) -> Program {
        let mut program = self.clone();
        program.adversary.pauses.clear();
        program.kinds.iter_mut().for_each(|it| it.any_pace = true);
        program.properties.annotations.has_slow_handlers = true;
        program
    }

    /// Whether every client can be paused, with its handlers, any number of times.
    #[must_use]
    pub fn has_unlimited_pauses(&self) -> bool {
        let rules = &self.adversary.pauses;
        let mut clients = (0..).take(self.clients.len());
        rules
            .iter()
            .all(|it| it.count.is_none() && it.length != Some(0))
            && clients.all(|it| self.allows_pause(&self.pauses_of_client(it)))
    }
}
