//! Duplicate delivery of requests.
//!
//! A delivered request may leave a copy in flight for up to one more maximum delay. Only the
//! original is answered. The copy inherits the original's basis after its execution, so
//! repeating a write is not in itself a lost update.

use fencepost_language::program::{Link, LossKind, ThreadId};

use super::Observation;
use super::run::{Fallible, Run};
use super::state::{DeliveryStage, Value};

impl Run<'_> {
    /// Chooses whether a request is duplicated, which costs one fault.
    pub(super) fn is_duplicated(&mut self, link: Link, operation: u8) -> Fallible<bool> {
        let only_once = self.loss(link.service, operation, 1, LossKind::Nothing)?;
        Ok(only_once == [false])
    }

    /// Inserts a copy behind the original and renumbers later messages.
    pub(super) fn duplicate(&mut self, at: usize, number: usize) -> Fallible<()> {
        self.check_capacity(at);
        let program = self.program();
        let link = program.network.links[at];
        let max = program.network.delay(link.service).map(|delay| delay.most);
        let mut copy = self.state.messages[at][number].clone();
        (copy.is_awaited, copy.is_last, copy.is_copy) = (false, false, true);
        copy.turn = 0;
        if let DeliveryStage::Asks { left, .. } = &mut copy.way {
            *left = max.unwrap_or(*left);
        }
        for later in (number + 1..self.state.messages[at].len()).rev() {
            let (from, to) = (id(link, later), id(link, later + 1));
            self.emit(Observation::Renumbered { from, to });
        }
        self.state.messages[at].insert(number + 1, copy);
        Ok(())
    }

    /// Restores the copy's arguments after the original has executed.
    pub(super) fn finish_duplicate(&mut self, at: usize, number: usize, carried: Vec<Value>) {
        let link = self.program().network.links[at];
        if let DeliveryStage::Asks { locals, .. } = &mut self.state.messages[at][number + 1].way {
            *locals = carried;
        }
        self.emit(Observation::Doubled {
            message: id(link, number),
            copy: id(link, number + 1),
        });
    }
}

fn id(link: Link, number: usize) -> ThreadId {
    link.first + u8::try_from(number).unwrap_or(0)
}
