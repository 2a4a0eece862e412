//! What the interpreter and the compiled commands have in common when they execute an action.
//!
//! An *action* is an event before its choices are made, and each way of making them gives an edge. An *outcome* is such an edge
//! before symmetry reduction has renamed the clients and servers of its target.

use std::hash::BuildHasher;

use fencepost_language::program::{ClassId, CodeId, Pc, Program, ThreadId};
use fencepost_semantics::coverage::{CoverageRecorder, has_noted};
use fencepost_semantics::interpreter::timed::{Permutation, Symmetry, Timer};
use fencepost_semantics::interpreter::{Event, Product};
use foldhash::fast::FixedState;

use super::Options;
use super::action::Action;
use super::graph::Built;
use crate::zones::edge::Effect;
use crate::zones::timer_tags::tag_of;

/// The parts of an automaton that determine its edges.
#[derive(Clone, Copy)]
pub(super) struct Context<'a> {
    pub(super) product: &'a Product,
    pub(super) symmetry: Option<&'a Symmetry>,
    pub(super) options: &'a Options,
    pub(super) coverage: &'a CoverageRecorder,
}

impl<'a> Context<'a> {
    pub(super) fn program(self) -> &'a Program {
        &self.product.world.program
    }

    /// Adds the code and the inexact counter class of one outcome to the result of its action.
    pub(super) fn note(
        self,
        built: &mut Built,
        lines: &[(CodeId, Pc)],
        branches: &[(CodeId, Pc, bool)],
        lagged: Option<ClassId>,
    ) {
        let findings = &mut built.findings;
        // Most edges execute nothing new, and so need no memory for it.
        if self.options.shared_with.is_some() || !has_noted(self.coverage, lines, branches) {
            findings.lines.extend(lines);
            findings.branches.extend(branches);
        }
        findings.inexact_ranks = findings.inexact_ranks.or(lagged);
    }
}

/// An edge before symmetry reduction has renamed its target.
pub(super) struct Outcome<State> {
    pub(super) target: State,
    pub(super) label: Label,
}

/// The fields of an [`Effect`] that do not depend on a renaming.
#[derive(Debug, PartialEq)]
pub(super) struct Label {
    pub(super) event: Event,
    /// The thread that the event wakes up, if any.
    pub(super) wakes: Option<ThreadId>,
    /// The step or pause that is merged with that wake-up, if any.
    pub(super) then: Option<Event>,
    /// A hash of the lines that were executed.
    pub(super) code: u64,
    pub(super) faults: u32,
    /// The bits that liveness conditions test on this edge.
    pub(super) marks: u32,
}

impl Label {
    /// The value of [`Effect::code`] for these lines, which are `None` for a model error.
    pub(super) fn code(lines: Option<&[(CodeId, Pc)]>) -> u64 {
        FixedState::default().hash_one(lines)
    }

    /// Whether an edge of the same action has made the same choices.
    pub(super) fn is_of(&self, effect: &Effect) -> bool {
        (&self.event, &self.then) == (&effect.event, &effect.then)
    }

    /// `timers` are the timers of the renamed target, which still have their tags from the source.
    pub(super) fn into_effect(
        self,
        action: &Action,
        permutation: Permutation,
        timers: &[Timer],
    ) -> Effect {
        Effect {
            event: self.event,
            guard: action.guard,
            wakes: self.wakes,
            then: self.then,
            code: self.code,
            faults: self.faults,
            marks: self.marks,
            permutation,
            origins: timers.iter().map(tag_of).collect(),
        }
    }
}
