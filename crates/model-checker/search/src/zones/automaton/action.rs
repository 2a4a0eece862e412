//! The actions of a state, which are its events before their choices are made.
//!
//! An *event* is something that can happen next, such as a step of a thread or the delivery of a
//! message. It can involve *choices*, and each way of making them gives one *edge* of the graph
//! that is searched. A *relaxation* is a version of the model with more behaviour but fewer states.

use fencepost_semantics::interpreter::Event;
use fencepost_semantics::interpreter::timed::Timer;

use super::Options;
use crate::zones::edge::Effect;

/// An event before its choices are made. It has one edge for each combination of them.
#[derive(Debug, PartialEq, Eq, Hash)]
pub(in crate::zones) struct Action {
    pub(in crate::zones) event: Event,
    /// The timer that must have run for its shortest duration.
    pub(in crate::zones) guard: Option<usize>,
}

impl Action {
    /// The action that has produced an edge.
    pub(super) fn of(effect: &Effect) -> Action {
        Action {
            event: effect.event.without_choices(),
            guard: effect.guard,
        }
    }
}

/// The actions of a state, and whether time may pass in it.
#[derive(Debug, PartialEq, Eq, Hash)]
pub(super) struct Actions {
    pub(super) all: Vec<Action>,
    pub(super) may_wait: bool,
}

impl Actions {
    /// In a relaxation, if a response can be delivered that only wakes its caller, keeps that
    /// delivery as the only action. Otherwise the actions stay as they are.
    pub(super) fn reduced(
        mut self,
        options: &Options,
        timers: &[Timer],
        only_wakes_thread: impl Fn(&Event) -> bool,
    ) -> Actions {
        // A half-open timer, such as a lease, expires before all other events of the same instant,
        // so the delivery cannot go first if such a timer is due.
        let is_due = |it: &Timer| it.site.is_half_open() && it.most <= 0;
        if options.is_relaxed
            && !timers.iter().any(is_due)
            && let Some(at) = self.all.iter().position(|it| only_wakes_thread(&it.event))
        {
            let event = self.all.swap_remove(at).event;
            return Actions {
                all: vec![Action { event, guard: None }],
                may_wait: false,
            };
        }
        self
    }
}
