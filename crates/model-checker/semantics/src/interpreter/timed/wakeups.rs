//! Finds the wake-ups of a program in continuous time, for a partial-order reduction in the zone engine.
//!
//! A *wake-up* is an event that only makes a blocked thread ready: the end of its `wait`, or the timeout or deciding
//! reply of its call. The thread must then take a step within the model's `time.step`, unless it is paused or stopped.
//! Nothing but that step or pause depends on the wake-up, so a search can postpone it and make one transition of both.
//!
//! The merged transition can come up to `time.step` later than the wake-up alone. So the timer of the wait or reply
//! gets that much [slack](super::Timer::slack), which is added to its upper bound. `zones/wakeups.rs` in the search
//! crate does the merging, and says why it is sound.

use fencepost_language::program::timing::Nanos;
use fencepost_language::program::{Instruction, Program, ThreadId};

use super::timer::timer_of;
use super::{Site, Timer};
use crate::interpreter::{DeliveryStage, Event, State};

impl Timer {
    /// Gives the timer of a wait or a reply its slack, if its thread [has wake-ups](has_wakeups).
    #[inline]
    pub fn postpone(&mut self, step: Nanos, has_wakeups: impl FnOnce() -> bool) {
        // The model can test a `timer` variable, so its end does more than wake a thread up.
        if self.slack == 0 && !matches!(self.site, Site::Variable(_)) && has_wakeups() {
            self.slack = step;
        }
    }
}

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
            if let Some(timer) = timer_of(countdown) {
                let line = program
                    .thread_code(thread)
                    .lines
                    .get(usize::from(self.threads[thread].pc));
                self.timers[timer].postpone(timing.step, || has_wakeups(program, thread, line));
            }
        }
    }

    /// Whether an event delivers a reply that [only wakes its caller](reply_only_wakes).
    pub fn only_wakes_thread(&self, program: &Program, event: &Event) -> bool {
        matches!(*event, Event::Deliver { message, .. } if self.is_reply(program, message)
            && reply_only_wakes(program, self.line(program, program.sender(message))))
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

    pub(super) fn has_wakeups(&self, program: &Program, thread: ThreadId) -> bool {
        has_wakeups(program, thread, self.line(program, thread))
    }
}

/// Whether a thread's line is a wait, or a call that no fault can cut off and for which it does not matter who replies.
/// The thread's next step must also have a deadline, since the slack stands for that deadline.
pub fn has_wakeups(program: &Program, thread: ThreadId, line: Option<&Instruction>) -> bool {
    !program.kind_of_thread(thread).any_pace
        && match line {
            Some(Instruction::Wait { most, .. }) => most.is_some(),
            Some(Instruction::Call(call)) => {
                program.adversary.crashes.is_empty()
                    && program.adversary.partitions().is_none()
                    && program.only_counts_replies(call)
            }
            _ => false,
        }
}

/// Whether the arrival of the reply to a call matters only as the earliest time of the caller's next step: the call has
/// one server and no timeout, and no fault cuts connections.
pub fn reply_only_wakes(program: &Program, line: Option<&Instruction>) -> bool {
    matches!(line, Some(Instruction::Call(call))
        if call.within.is_none() && program.services[call.service].servers == 1)
        && program.adversary.crashes.is_empty()
        && program.adversary.partitions().is_none()
}
