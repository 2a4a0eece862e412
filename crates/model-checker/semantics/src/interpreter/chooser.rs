//! Enumerates the nondeterministic choices of an event, which is one step of the model.
//!
//! The interpreter cannot branch in the middle of an event. It executes the whole event again for each combination of choices
//! instead. A *script* lists the alternative to take at each choice, and `Chooser::next` computes the script for the next
//! execution.

use super::Choices;

/// Replays a script of choices and records the alternatives, for depth-first enumeration.
#[derive(Debug, Default)]
pub(super) struct Chooser {
    /// The alternative to take at each choice. Choices beyond the end of the script take alternative 0.
    pub(super) script: Choices,
    /// The alternatives that this execution has taken so far.
    pub(super) chosen: Choices,
    /// The number of alternatives at each choice.
    among: Choices,
}

impl Chooser {
    /// Returns an index below `among`. A choice that has only one alternative is not recorded.
    pub(super) fn choose(&mut self, among: usize) -> usize {
        if among <= 1 {
            return 0;
        }
        let choice = self.script.get(self.chosen.len()).copied().unwrap_or(0);
        self.chosen.push(choice);
        self.among.push(u8::try_from(among).unwrap_or(u8::MAX));
        usize::from(choice)
    }

    /// The script for the next combination: the last choice that has an untried alternative advances, and the choices after it
    /// are dropped. Returns `None` after the last combination.
    pub(super) fn next(&self) -> Option<Choices> {
        let last = (0..self.chosen.len())
            .rev()
            .find(|at| self.chosen[*at] + 1 < self.among[*at])?;
        let mut script: Choices = self.chosen[..=last].into();
        script[last] += 1;
        Some(script)
    }
}
