//! Lowers pauses of nodes, clients and threads.
//!
//! A pause starts only where it can matter: before a ready step or handler or, if it is unbounded, while a
//! holder idles. It ends at the start of a tick, at the latest when its timer expires.
//!
//! To *lower* is to translate into the compiler's intermediate representation: the methods here emit code that the search runs later.
//! A *node* is a machine on which clients run. A *handler* is client code that runs when a notification arrives. A *tick* is the
//! model's unit of time. A pause *rule* allows some pauses, and its *budget* is the number of pauses that it has left. The slot
//! `pause.state` is 0 while the target runs. A pause sets it to 1 plus the pause's longest duration, or to 1 if the pause is
//! unbounded.

use fencepost_language::program::{ClientId, PauseTarget, ThreadId};
use fencepost_semantics::interpreter::Event;
use fencepost_semantics::interpreter::observation::Observation;

use super::builder::Builder;
use super::command::{Equalities, Priority};
use crate::ir::{Expr, FALSE, any};
use crate::layout::PauseSlots;

impl<'a> Builder<'a> {
    /// The tests that hold if no pause stops the thread.
    pub(super) fn unpaused(&self, thread: ThreadId) -> Equalities {
        self.none_paused(&self.program.pauses_of_thread(thread))
    }

    pub(super) fn none_paused(&self, targets: &[PauseTarget]) -> Equalities {
        targets
            .iter()
            .filter_map(|it| Some((self.layout.pauses.get(it)?.state, 0)))
            .collect()
    }

    /// The pauses whose commands are listed with a client.
    pub(super) fn pauses_of(&self, client: ClientId) -> Vec<(PauseTarget, &'a PauseSlots)> {
        self.program
            .pause_targets(client)
            .filter_map(|it| Some((it, self.layout.pauses.get(&it)?)))
            .collect()
    }

    pub(super) fn unpause_command(&mut self, target: PauseTarget, pause: &PauseSlots) {
        let is_flag = self.layout.slots[usize::from(pause.state)].most == 1;
        let equalities = is_flag
            .then_some((pause.state, 1))
            .into_iter()
            .chain(self.start_of_tick())
            .collect();
        let label = format!("{} resumes", self.program.pause_name(target));
        self.command(
            label,
            Event::Resume(target),
            Priority::Normal,
            equalities,
            |b| b.get(pause.state).gt(0),
            |b| {
                b.set(pause.state, 0);
                b.observe(Observation::Resumed(target));
            },
        );
    }

    pub(super) fn pause_command(&mut self, target: PauseTarget, pause: &PauseSlots) {
        let program = self.program;
        let threads: Vec<_> = program.threads_paused_by(target).collect();
        let mut handlers = Vec::new();
        for client in program.clients_paused_by(target) {
            let declared = self.kind_of(client).handlers.iter();
            handlers.extend(declared.map(|it| self.can_handle(client, it)));
        }
        let idles = any(threads
            .iter()
            .map(|it| self.by_location(*it, |_, pc| program.may_idle_as_holder(*it, pc).into())));
        let mut equalities = vec![(pause.state, 0)];
        if let ([thread], []) = (&threads[..], &handlers[..])
            && idles == FALSE
        {
            equalities.extend(self.schedulable(*thread));
        }
        let length = |rule: usize| program.adversary.pauses[rule].length;
        let affordable: Vec<Expr> = pause
            .rules
            .iter()
            .map(|it| self.has_budget(self.layout.pause_budgets[*it]))
            .collect();
        let rules = pause.rules.iter().zip(&affordable);
        // The first rule with budget left applies, and decides whether the pause is unbounded.
        let is_unbounded = rules.rfold(FALSE, |later, (rule, applies)| {
            applies.if_else(length(*rule).is_none(), later)
        });
        let matters = |b: &mut Self| {
            let ready = threads.iter().fold(is_unbounded.and(idles), |found, it| {
                b.or_else(found, |b| b.is_ready(*it))
            });
            ready.or(any(handlers))
        };
        let label = format!("{} pauses", program.pause_name(target));
        self.command(
            label,
            Event::Pause(target),
            Priority::Normal,
            equalities,
            |b| b.and_then(any(affordable.clone()), matters),
            |b| {
                // A thread that had to step loses this tick.
                for &thread in &threads {
                    let must_step =
                        b.and_then((!b.has_any_pace(thread)).into(), |b| b.is_ready(thread));
                    b.when(must_step, |b| {
                        b.set(b.layout.threads[thread].stepped, 1);
                    });
                }
                b.first_match(&affordable, &mut |b, index| {
                    if let Some(rule) = index.map(|it| pause.rules[it]) {
                        b.set(pause.state, 1 + length(rule).unwrap_or(0));
                        b.charge(b.layout.pause_budgets[rule]);
                    }
                });
                b.observe(Observation::Paused(target));
            },
        );
    }
}
