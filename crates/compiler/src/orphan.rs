//! Messages under way whose sender or receiver fails.

use fencepost_language::program::Sender;

use super::layout::{AWAITED, COPY, LAST, LETTER_LOST, LetterSlots, Stage};
use super::run::Run;

impl<'a> Run<'a> {
    /// The process of a thread ends, and with it its connections: what it sends when it begins anew can
    /// overtake what it has left under way.
    pub(super) fn hang_up(&mut self, thread: u8) {
        self.give_up_all(thread);
        for (number, link) in self.world.program.network.links.iter().enumerate() {
            if link.from != Sender::of(thread) {
                continue;
            }
            let own = self.on_link(number);
            if let Some(last) = own.filter(|letter| self.cell(letter.bond) != COPY).last()
                && let Stage::Asks(_) = last.stage_of(self.cell(last.stage))
            {
                self.set(last.bond, LAST);
            }
            self.follow_link(number);
        }
    }

    /// A server is no more what it was: operations that wait at it never end.
    pub(super) fn leave_undone(&mut self, service: u8, server: u8) {
        for (number, link) in self.world.program.network.links.iter().enumerate() {
            if (link.service, link.server) != (service, server) {
                continue;
            }
            while let Some(letter) = self.waits_on(number) {
                self.forget_what_is_carried(letter);
                letter.waits.into_iter().for_each(|slot| self.set(slot, 0));
                match self.cell(letter.bond) {
                    AWAITED => self.set(letter.stage, LETTER_LOST),
                    _ => self.remove(letter),
                }
            }
        }
    }

    /// The first message on a link whose operation waits.
    fn waits_on(&self, link: usize) -> Option<&'a LetterSlots> {
        let works = |letter: &&LetterSlots| {
            matches!(letter.stage_of(self.cell(letter.stage)), Stage::Works(..))
        };
        self.on_link(link).find(works)
    }
}
