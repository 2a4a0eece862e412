//! What each thread is doing in a compiled state, for fairness and for the liveness properties.

use fencepost_semantics::interpreter::signal::Activity;

use super::kind::Ready;
use super::layout::{CALL_YES, LETTER_YES};
use super::run::Run;
use super::script::Script;
use super::world::World;

impl World {
    fn rest_of(&self, thread: u8, state: &[u16]) -> usize {
        state[usize::from(self.layout.threads[usize::from(thread)].pc)].into()
    }

    pub(super) fn is_paused(&self, thread: u8, state: &[u16]) -> bool {
        self.pauses_of[usize::from(thread)]
            .iter()
            .any(|slot| state[usize::from(*slot)] > 0)
    }

    /// Whether a thread has nothing to do, so that fairness does not require it to take a step.
    pub(super) fn has_nothing_to_do(&self, thread: u8, state: &[u16]) -> bool {
        let script = &mut Script::default();
        self.is_paused(thread, state)
            || match self.ready[usize::from(thread)].get(self.rest_of(thread, state)) {
                None | Some(Ready::Free) => true,
                Some(Ready::Now) => false,
                Some(Ready::When(is_so)) => {
                    !Run::new(self, state, script).is_yes(is_so).unwrap_or(false)
                }
                Some(Ready::Notice(slot, has_end)) => state[usize::from(*slot)] != 1 && !has_end,
                Some(Ready::Letters {
                    links,
                    enough,
                    counts,
                    has_end,
                }) => !has_end && !Run::new(self, state, script).has_heard(links, *enough, *counts),
                Some(Ready::Answers(slots, enough)) => {
                    !Run::new(self, state, script).is_answered(slots, *enough)
                }
            }
    }

    pub(super) fn activity(&self, thread: u8, state: &[u16]) -> Activity {
        let (code, at) = (
            self.program.thread_code(thread),
            self.rest_of(thread, state),
        );
        let Some(rest) = code.rests.get(at) else {
            return Activity::Stopped;
        };
        let count = |slots: &[u16], stage| {
            slots
                .iter()
                .filter(|it| state[usize::from(**it)] == stage)
                .count()
        };
        let is_blocked = match (&self.ready[usize::from(thread)][at], code.is_retry(rest.pc)) {
            (Ready::Letters { links, enough, .. }, true) => {
                let stages: Vec<u16> = self.letters_on(links).map(|it| it.stage).collect();
                count(&stages, LETTER_YES) < (*enough).into()
            }
            (Ready::Answers(slots, enough), true) => count(slots, CALL_YES) < (*enough).into(),
            (Ready::Letters { .. } | Ready::Answers(..), false) => {
                self.has_nothing_to_do(thread, state)
            }
            (_, is_retry) => is_retry,
        };
        match (self.is_paused(thread, state), is_blocked) {
            (true, _) => Activity::Paused,
            (_, true) => Activity::Blocked,
            _ => code
                .retry_before(rest.pc)
                .map_or(Activity::Active, Activity::Retrying),
        }
    }

    /// The slots that [`World::activity`] reads, apart from pauses.
    pub(super) fn activity_reads(&self) -> Vec<u16> {
        let mut reads = Vec::new();
        for (thread, ready) in (0..).zip(&self.ready) {
            let code = self.program.thread_code(thread);
            reads.push(self.layout.threads[usize::from(thread)].pc);
            for (rest, ready) in code.rests.iter().zip(ready) {
                match ready {
                    Ready::Answers(slots, _) => reads.extend(slots),
                    Ready::Letters { links, has_end, .. } if !has_end || code.is_retry(rest.pc) => {
                        reads.extend(self.letters_on(links).flat_map(|it| [it.stage, it.bond]));
                    }
                    _ => {}
                }
            }
        }
        reads
    }

    fn letters_on(&self, links: &[usize]) -> impl Iterator<Item = &super::layout::LetterSlots> {
        links
            .iter()
            .flat_map(|link| &self.layout.letters[self.layout.links[*link].letters.clone()])
    }
}
