//! The nondeterministic choices of an event. The interpreter executes the event again for each combination.

use super::Choices;

/// Replays a script of choices and records the alternatives, for depth-first enumeration.
#[derive(Debug, Default)]
pub(super) struct Chooser {
    /// The choices to make; 0 beyond its end.
    pub(super) script: Choices,
    /// What was chosen.
    pub(super) chosen: Choices,
    /// The number of alternatives at each choice.
    among: Choices,
}

impl Chooser {
    /// Chooses an index. A single alternative is not recorded.
    pub(super) fn choose(&mut self, among: usize) -> usize {
        if among <= 1 {
            return 0;
        }
        let choice = self.script.get(self.chosen.len()).copied().unwrap_or(0);
        self.chosen.push(choice);
        self.among.push(u8::try_from(among).unwrap_or(u8::MAX));
        usize::from(choice)
    }

    /// The choices that come next, depth first; `None` after the last.
    pub(super) fn next(&self) -> Option<Choices> {
        let last = (0..self.chosen.len())
            .rev()
            .find(|at| self.chosen[*at] + 1 < self.among[*at])?;
        let mut script: Choices = self.chosen[..=last].into();
        script[last] += 1;
        Some(script)
    }
}
