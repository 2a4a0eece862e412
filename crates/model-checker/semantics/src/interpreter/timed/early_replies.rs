//! Delivers the replies to a quorum call at once if they do not decide it.
//!
//! All replies have the same range of delays, so any execution has an equivalent one in which equal replies arrive in the
//! order of their sending. Only the one that decides the call then has an arrival time that matters. That needs every
//! reply of a call to be treated alike, so the conditions depend only on the call.
//!
//! This applies to a call that sees only how many servers have answered yes and no. The reduction is off if messages
//! can be lost, requests can be duplicated or the operation sends messages. `crates/model-checker/oracle/src/tests/quorums.rs`
//! compares the earliest and latest ends of random calls with the grid.

use fencepost_language::failed_calls::fails_at_any_time;
use fencepost_language::program::{Call, Instruction, LossKind, Program};

use super::settle::remove_timer;
use super::timer::timer_of;
use crate::interpreter::{DeliveryStage, State};

impl State {
    /// Returns whether there was such a reply.
    pub fn deliver_early_replies(&mut self, program: &Program) -> bool {
        let (mut has_delivered, mut end) = (false, 0);
        for links in program
            .network
            .links
            .chunk_by(|one, next| one.from.thread == next.from.thread)
        {
            let (thread, start) = (links[0].from.thread, end);
            end += links.len();
            let mut messages = self.messages[start..end].iter().flatten();
            if messages.any(|it| matches!(it.way, DeliveryStage::Answers { .. }))
                && let Some(Instruction::Call(call)) = self.line(program, thread)
                && has_plain_replies(program, call)
            {
                for link in start..end {
                    for number in 0..self.messages[link].len() {
                        has_delivered |= self.deliver_early(program, call, link, number);
                    }
                }
            }
        }
        has_delivered
    }

    fn deliver_early(
        &mut self,
        program: &Program,
        call: &Call,
        link: usize,
        number: usize,
    ) -> bool {
        let DeliveryStage::Answers { left, values } = &self.messages[link][number].way else {
            return false;
        };
        let thread = program.network.links[link].from.thread;
        let Some(timer) = timer_of(*left).filter(|_| self.has_wakeups(program, thread)) else {
            return false;
        };
        let was_decided = self.is_call_decided(program, thread, call);
        let answered = DeliveryStage::Answered(values.clone());
        let in_flight = std::mem::replace(&mut self.messages[link][number].way, answered);
        if self.is_call_decided(program, thread, call) != was_decided {
            self.messages[link][number].way = in_flight;
            return false;
        }
        remove_timer(self, program, timer);
        true
    }
}

/// Whether a call has several replies, none of which is lost or shares its timer with a duplicate or another message.
pub fn has_plain_replies(program: &Program, call: &Call) -> bool {
    let mut losses = program.adversary.losses.iter();
    let mut lines = program.codes[program.callee(call).code].lines.iter();
    program.can_reach_several_servers(call)
        && !fails_at_any_time(program, call)
        && !losses.any(|it| it.service == call.service && it.what != LossKind::Request)
        && !lines.any(|it| matches!(it, Instruction::Send(_) | Instruction::Call(_)))
}
