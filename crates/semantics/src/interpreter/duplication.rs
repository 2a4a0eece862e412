//! Requests that arrive twice.
//!
//! One that arrives may be still under way all the same, and arrive once more, later by as much as a message
//! can travel. Only the first is answered. The second does the same again: where it writes, it is computed
//! from what the first was, so that it replaces nothing that the first has not.

use fencepost_language::program::{Link, LossKind, ThreadId};

use super::Observation;
use super::run::{Done, Run};
use super::state::{DeliveryStage, Value};

impl Run<'_> {
    /// Whether the adversary lets a request that arrives do so once more: one fault.
    pub(super) fn comes_again(&mut self, link: Link, operation: u8) -> Done<bool> {
        let only_once = self.loss(link.service, operation, 1, LossKind::Nothing)?;
        Ok(only_once == [false])
    }

    /// A copy of a request gets under way, behind the first; what was sent later moves on.
    pub(super) fn double(&mut self, at: usize, number: usize) -> Done<()> {
        self.check_room(at)?;
        let program = self.program();
        let link = program.network.links[at];
        let most = program.network.delay(link.service).map(|delay| delay.most);
        let mut copy = self.state.letters[at][number].clone();
        (copy.is_awaited, copy.is_last, copy.is_copy) = (false, false, true);
        copy.turn = 0;
        if let DeliveryStage::Asks { left, .. } = &mut copy.way {
            *left = most.unwrap_or(*left);
        }
        for later in (number + 1..self.state.letters[at].len()).rev() {
            let (from, to) = (id(link, later), id(link, later + 1));
            self.see(Observation::Renumbered { from, to });
        }
        self.state.letters[at].insert(number + 1, copy);
        Ok(())
    }

    /// The first has done its work, and the copy still carries what it carried.
    pub(super) fn is_doubled(&mut self, at: usize, number: usize, carried: Vec<Value>) {
        let link = self.program().network.links[at];
        if let DeliveryStage::Asks { locals, .. } = &mut self.state.letters[at][number + 1].way {
            *locals = carried;
        }
        self.see(Observation::Doubled {
            letter: id(link, number),
            copy: id(link, number + 1),
        });
    }
}

fn id(link: Link, number: usize) -> ThreadId {
    link.first + u8::try_from(number).unwrap_or(0)
}
