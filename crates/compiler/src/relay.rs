//! What servers send to one another, where messages travel: one after the other between the same two.

use super::layout::LetterSlots;
use super::run::Run;

impl<'a> Run<'a> {
    /// The turns of all that is under way between the same two servers as on this link.
    fn turns(&self, link: usize) -> impl Iterator<Item = u16> + use<'a> {
        let layout = &self.world.layout;
        let links = layout.links[link].beside.iter();
        let letters = links.flat_map(|link| &layout.letters[layout.links[*link].letters.clone()]);
        letters.filter_map(|letter| letter.turn)
    }

    /// The turn of the request that was sent last; 0 if none is under way.
    pub(super) fn last_turn(&self, link: usize) -> u16 {
        let turns = self.turns(link).map(|turn| self.cell(turn));
        turns.max().unwrap_or(0)
    }

    /// A request arrives, if this is one and has waited for its turn: those behind it move up.
    pub(super) fn takes_turn(&mut self, letter: &LetterSlots) {
        let Some(own) = letter.turn.filter(|turn| self.cell(*turn) > 0) else {
            return;
        };
        self.set(own, 0);
        for turn in self.turns(letter.link) {
            self.set(turn, self.cell(turn).saturating_sub(1));
        }
    }
}
