//! The versions of a model that the driver can search, from the narrowest to the widest. A narrower version has fewer
//! executions than the model, so it can only find violations. A wider version has more executions, so it can only prove
//! properties.
//!
//! # Merged notices
//!
//! A paused client can collect any number of notices, so no finite queue is exact. Often their number hardly matters:
//! think of a handler for "session lost" that sets a flag. A handler is *idempotent* if it takes no value and only
//! assigns constants, drops, and stops or restarts threads. For such handlers, two programs enclose the model:
//!
//! - The *merged* program drops a notice when its queue is full. It has fewer executions than the model, so it
//!   supplies counterexamples and no proof. Even an idempotent handler can matter twice, if a thread runs in between
//!   (`merged-notices`).
//! - The *repeating* program, [`Program::with_repeated_handlers`], keeps one notice, and each run of the handler may
//!   put it back, with the notice's longest delay. It imitates any execution of the model, by putting the notice back
//!   exactly if the model has another one waiting. The notices carry no value, so nothing else tells them apart. It
//!   supplies proofs and no counterexample (`merged-notices-too-few`).
//!
//! Where the two programs disagree, the check restarts with exact queues. The verdict is *unknown* if one overflows.
//!
//! # Clock ranges
//!
//! One timer for each threshold of a comparison is exact for listed offsets and whole jumps. With a range of offsets,
//! or jumps of a compared clock, a proof must also hold in a second search. There, each threshold has its own offset
//! and its own part of each jump. If that search finds a violation, the verdict is *unknown*. The tests are in
//! `crates/model-checker/oracle/src/tests/stamps.rs`, which also checks that half an offset or jump violates nothing that was
//! proved.
//!
//! # Other terms
//!
//! A *notice* is a notification from a server to a client, which runs a *handler* for it. In *lockstep*, each thread takes exactly one
//! step per tick. A *reduction* leaves pauses or timeouts out of the state, and the *slice* leaves out all timing. *Coverage* records
//! which lines of code no execution has reached.

use std::cell::OnceCell;
use std::collections::BTreeMap;
use std::sync::Arc;

use fencepost_language::program::{Pc, Program};
use fencepost_semantics::coverage::Coverage;
use fencepost_semantics::property::{CheckId, CheckSet};

use super::pauses;
use crate::findings::Undecided;
use crate::slice::Slice;

/// Which executions of a program in ticks a verdict is about.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Steps {
    /// Only the executions of the program as it is given. A program is loaded in lockstep, with one step per thread and tick.
    AsGiven,
    /// The program's own executions, and also the executions whose steps take less than a tick. This is the meaning of a model.
    Faster,
}

impl Steps {
    /// The program that has these executions.
    #[must_use]
    pub fn of(self, program: &Arc<Program>) -> Arc<Program> {
        if self == Steps::Faster && program.could_be_faster() {
            Arc::new(program.without_lockstep())
        } else {
            Arc::clone(program)
        }
    }
}

/// A version of a model. Each version has every execution of the versions that are listed before it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Width {
    Lockstep,
    /// The model itself. This version is exact, unless it merges notices or has only the extreme offsets and jumps of its clocks.
    Model,
    /// The version in which each threshold has its own clock offset. See "Clock ranges" above.
    ClockRanges,
    /// The repeating program. See "Merged notices" above.
    RepeatedHandlers,
    /// [Reduced](pauses) for progress.
    WithoutTimeouts,
    /// Reduced for safety.
    WithoutPauses,
    /// The [slice](crate::slice).
    WithoutTiming,
    /// [In real time](Program::in_real_time). It and the slice do not include each other.
    RealTime,
}

impl Width {
    /// Whether every execution of this version is an execution of the model, so that a violation in it is real.
    pub(super) fn can_refute(self) -> bool {
        self <= Width::Model
    }

    /// Whether this version is searched only as an [alternative](super::alternatives) to a large search.
    pub(super) fn is_alternative(self) -> bool {
        self >= Width::WithoutTiming
    }
}

/// The distinct versions of one model, by their width.
pub(super) struct Approximations {
    programs: BTreeMap<Width, Arc<Program>>,
    /// The narrowest version that has every execution of the model.
    pub(super) covering: Width,
    pub(super) narrowest: Width,
    reduced: CheckSet,
    /// The slice without timing. It is built on demand, because most checks are too small to need it.
    slice: OnceCell<Option<Slice>>,
    /// The program in real time. It is also built on demand.
    real_time: OnceCell<Option<Arc<Program>>>,
}

impl Approximations {
    /// Builds the versions of a program, including the reductions for the properties in `reduced`.
    pub(super) fn new(given: &Arc<Program>, steps: Steps, reduced: CheckSet) -> Approximations {
        let model = steps.of(given);
        let narrowest = if Arc::ptr_eq(&model, given) {
            Width::Model
        } else {
            Width::Lockstep
        };
        let mut programs = BTreeMap::from([(narrowest, Arc::clone(given)), (Width::Model, model)]);
        let mut covering = Width::Model;
        if let Some(wider) = given
            .timing
            .as_ref()
            .and_then(|_| given.with_clock_ranges())
        {
            covering = Width::ClockRanges;
            programs.insert(covering, Arc::new(wider));
        }
        if let Some(wider) = programs[&covering].with_repeated_handlers() {
            covering = Width::RepeatedHandlers;
            programs.insert(covering, Arc::new(wider));
        }
        for width in [Width::WithoutTimeouts, Width::WithoutPauses] {
            let asked = reduced.filter(|id| reduction(id) == width);
            if !asked.is_empty()
                && let Some(wider) = pauses::reduced(&programs[&covering], asked)
            {
                programs.insert(width, Arc::new(wider));
            }
        }
        Approximations {
            programs,
            covering,
            narrowest,
            reduced,
            slice: OnceCell::new(),
            real_time: OnceCell::new(),
        }
    }

    pub(super) fn program(&self, width: Width) -> &Arc<Program> {
        let alternative = match width {
            Width::WithoutTiming => self.slice().map(|slice| &slice.program),
            Width::RealTime => self.real_time(),
            _ => None,
        };
        alternative.unwrap_or_else(|| &self.programs[&width])
    }

    pub(super) fn real_time(&self) -> Option<&Arc<Program>> {
        let covering = &self.programs[&self.covering];
        let make = || covering.in_real_time().map(Arc::new);
        self.real_time.get_or_init(make).as_ref()
    }

    pub(super) fn slice(&self) -> Option<&Slice> {
        let make = || Slice::of(&self.programs[&self.covering], self.reduced);
        self.slice.get_or_init(make).as_ref()
    }

    /// Whether the slice can prove a property, as far as that is known without making it.
    pub(super) fn may_slice(&self, id: CheckId) -> bool {
        match self.slice.get() {
            Some(made) => made.iter().any(|slice| slice.can_prove.contains(id)),
            None => !id.is_liveness() && !id.is_user(),
        }
    }

    pub(super) fn is_timed(&self) -> bool {
        self.program(Width::Model).timing.is_some()
    }

    /// The next width that a proof needs, after one that has no violation.
    pub(super) fn after(&self, width: Option<Width>) -> Width {
        let wider = self.programs.keys().find(|other| Some(**other) > width);
        self.covering.min(*wider.unwrap_or(&self.covering))
    }

    pub(super) fn widest(&self, id: CheckId) -> Width {
        let reduced = Some(reduction(id)).filter(|width| self.programs.contains_key(width));
        reduced.unwrap_or(self.covering)
    }

    /// Returns the reason for the verdict *unknown*, for a property that is violated only in [`Width::ClockRanges`].
    pub(super) fn doubt_about_clocks(&self) -> Undecided {
        let mut clocks = self.program(Width::Model).adversary.clocks.all.iter();
        if clocks.any(|clock| clock.apart > Some(0)) {
            Undecided::ClockRanges
        } else {
            Undecided::PartialJumps
        }
    }

    /// Translates the coverage of a wider program into terms of the model, whose handlers do not have the lines that repeat
    /// them.
    pub(super) fn translate(&self, width: Width, mut coverage: Coverage) -> Coverage {
        if width.can_refute() {
            return coverage;
        }
        if width == Width::WithoutTiming
            && let Some(slice) = self.slice()
        {
            slice.translate(&mut coverage);
        }
        for gap in &mut coverage.never {
            let length = |width| self.program(width).codes[gap.code].lines.len();
            let added = Pc::try_from(length(self.covering) - length(Width::Model));
            gap.pc = gap.pc.saturating_sub(added.unwrap_or(Pc::MAX));
        }
        coverage
    }
}

fn reduction(id: CheckId) -> Width {
    if id.is_liveness() {
        Width::WithoutTimeouts
    } else {
        Width::WithoutPauses
    }
}
