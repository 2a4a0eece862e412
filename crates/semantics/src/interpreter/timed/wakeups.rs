//! Finds the wake-ups of a program in continuous time, for a partial-order reduction in the zone engine.
//!
//! A *wake-up* is an event that only makes a blocked thread ready: the end of its `wait`, or the timeout or deciding
//! reply of its call. The thread must then take a step within the model's `time.step`, unless it is paused or stopped.
//! Nothing but that step or pause depends on the wake-up, so a search can postpone it and make one transition of both.
//!
//! The merged transition can come up to `time.step` later than the wake-up alone. So the timer of the wait or reply
//! gets that much [slack](super::Timer::slack), which is added to its upper bound. `zones/wakeups.rs` in the search
//! crate does the merging, and says why it is sound.

use fencepost_language::program::{Instruction, Program, ThreadId};

use super::Site;
use super::timer::timer_of;
use crate::interpreter::{DeliveryStage, Event, State};

impl State {
    /// The thread that an event can wake up. The caller must check that it does: the reply may be lost, or the thread
    /// may be paused or ready already.
    pub fn woken_by(&self, program: &Program, event: &Event) -> Option<ThreadId> {
        let thread = match *event {
            Event::Deliver { message, .. } => self
                .is_reply(program, message)
                .then(|| program.sender(message))?,
            _ => match self.timers[self.awaited_timer(program, event)?].site {
                Site::Wait(thread) => thread,
                _ => return None,
            },
        };
        self.has_wakeups(program, thread).then_some(thread)
    }

    /// Gives the timers of all wake-ups their slack.
    pub fn postpone_wakeups(&mut self, program: &Program) {
        let Some(timing) = &program.timing else {
            return;
        };
        let waits = self.threads.iter_enumerated().map(|it| (it.0, it.1.left));
        let links = program.network.links.iter().zip(&self.messages);
        let replies = links.flat_map(|(link, messages)| {
            messages.iter().filter_map(|it| match it.way {
                DeliveryStage::Answers { left, .. } => Some((link.from.thread, left)),
                _ => None,
            })
        });
        for (thread, countdown) in waits.chain(replies) {
            if let Some(timer) = timer_of(countdown)
                && self.timers[timer].slack == 0
                // The model can test a `timer` variable, so its end does more than wake a thread up.
                && !matches!(self.timers[timer].site, Site::Variable(_))
                && self.has_wakeups(program, thread)
            {
                self.timers[timer].slack = timing.step;
            }
        }
    }

    /// Whether a message in flight is a reply on its way back to the caller.
    fn is_reply(&self, program: &Program, message: ThreadId) -> bool {
        program.network.link_of(message).is_some_and(|link| {
            let number = program.network.links[link].position_of(message);
            matches!(
                self.messages[link][number].way,
                DeliveryStage::Answers { .. }
            )
        })
    }

    /// Whether a thread is at a wait, or at a call that no fault can cut off and for which it does not matter who replies.
    /// Its next step must also have a deadline, since the slack stands for that deadline.
    pub(super) fn has_wakeups(&self, program: &Program, thread: ThreadId) -> bool {
        self.has_deadline(program, thread)
            && match self.line(program, thread) {
                Some(Instruction::Wait { .. }) => true,
                Some(Instruction::Call(call)) => {
                    program.only_counts_replies(call)
                        && program.adversary.crashes.is_empty()
                        && program.adversary.partitions().is_none()
                }
                _ => false,
            }
    }
}
