//! Requests that arrive twice.

use fencepost_language::program::LossKind;
use fencepost_semantics::interpreter::observation::Observation;

use super::layout::{COPY, LETTER_NONE, LetterSlots};
use super::run::{Done, Run};

impl<'a> Run<'a> {
    /// Whether the adversary lets a request that arrives do so once more: one fault.
    pub(super) fn comes_again(&mut self, letter: &LetterSlots, operation: u8) -> Done<bool> {
        if self.cell(letter.bond) == COPY {
            return Ok(false);
        }
        let service = self.world.program.network.links[letter.link].service;
        let only_once = self.loss(service, operation, 1, LossKind::Nothing)?;
        Ok(only_once == [false])
    }

    /// A copy of a request gets under way, behind the first; what was sent later moves on.
    pub(super) fn double(&mut self, letter: &LetterSlots) -> Done<&'a LetterSlots> {
        let layout = &self.world.layout;
        let letters = &layout.letters[layout.links[letter.link].letters.clone()];
        let free = letters
            .iter()
            .position(|other| self.cell(other.stage) == LETTER_NONE);
        let Some(free) = free else {
            let link = self.world.program.network.links[letter.link];
            return self.has_no_room(link.service);
        };
        let first = usize::from(letter.id - letters[0].id);
        for at in (first..free).rev() {
            let (from, to) = (&letters[at], &letters[at + 1]);
            let slots = usize::from(from.slots.start)..usize::from(from.slots.end);
            self.cells.copy_within(slots, to.slots.start.into());
            if at > first {
                let (from, to) = (from.id, to.id);
                self.see(&Observation::Renumbered { from, to });
            }
        }
        let copy = &letters[first + 1];
        self.set(copy.bond, COPY);
        copy.turn.into_iter().for_each(|turn| self.set(turn, 0));
        self.set(copy.left, self.delay(copy).most);
        Ok(copy)
    }

    /// All that is known of a message.
    pub(super) fn carried_by(&self, letter: &LetterSlots) -> Vec<u16> {
        self.cells[usize::from(letter.slots.start)..usize::from(letter.slots.end)].to_vec()
    }

    /// The first has done its work, and the copy still carries what it carried.
    pub(super) fn is_doubled(&mut self, letter: &LetterSlots, copy: &LetterSlots, carried: &[u16]) {
        let slots = usize::from(copy.slots.start)..usize::from(copy.slots.end);
        self.cells[slots].copy_from_slice(carried);
        let (letter, copy) = (letter.id, copy.id);
        self.see(&Observation::Doubled { letter, copy });
    }
}
