//! Static applicability of properties: one that nothing in a program could violate is reported as
//! *not asked*, with a reason, instead of *proved*.
//!
//! Each `no_…` method tests for one thing that a property needs. It returns the reason to report if the program does not have that
//! thing, and `None` otherwise. A *grant* is a period in which the lock service has given the lock to a client. `hold` and `want`
//! are the annotations with which a client uses and asks for a lock. A *guard* is the lock that protects some data, and a *blind*
//! write does not depend on an earlier read.

use fencepost_language::analysis::work::{can_release_beside, workers};
use fencepost_language::program::{
    Basis, DataId, Expr, Instruction, LockId, PathStep, Place, Program, Type,
};

use super::count::count;
use super::jobs::Jobs;
use super::token_order::tokens;
use super::uses::Uses;
use super::{Property, control_flow, late_calls};

/// Whether a program can execute a `write … blind`.
#[must_use]
pub fn has_blind_write(program: &Program) -> bool {
    let is_blind = |line: &Instruction| matches!(line, Instruction::Write(_, Basis::Blind));
    Uses::of(program).lines().any(is_blind)
}

impl Property {
    /// Why the property does not apply to a program; `None` if it does.
    ///
    /// The analysis is conservative: in doubt, the property applies.
    #[must_use]
    pub fn not_asked(self, program: &Program) -> Option<String> {
        let asked = Applicability {
            program,
            uses: Uses::of(program),
        };
        match self {
            Property::GrantOverlap | Property::DoubleGrant => asked.no_grant(),
            Property::TokenOrder => asked.no_grant().or_else(|| asked.no_token()),
            Property::ForeignRelease => asked.no_grant().or_else(|| asked.no_foreign_release()),
            Property::BeliefOverlap => asked.no_hold(),
            Property::BeliefWithoutEnd => asked
                .no_hold()
                .or_else(|| because(program.sharing.is_implicit(), "no service has a lock")),
            Property::StaleOverwrite => asked
                .no_write()
                .or_else(|| asked.no_guarded_write())
                .or_else(|| asked.no_exclusive_guard()),
            Property::UnlockedWrite => asked.no_write().or_else(|| asked.no_guarded_write()),
            Property::LostUpdate => asked.no_write().or_else(|| asked.only_blind_writes()),
            Property::StaleRead => asked.no_serve(),
            Property::DuplicateEffect => asked.no_effect(),
            Property::StaleDecision => asked.no_write().or_else(|| asked.no_decision()),
            Property::FalseRejection => asked
                .no_write()
                .or_else(|| asked.no_guarded_write())
                .or_else(|| asked.no_exclusive_guard())
                .or_else(|| asked.no_refused_write()),
            Property::StuckLock => asked.no_want(),
            Property::WorkDone => asked.no_want().or_else(|| asked.no_write()),
        }
    }

    /// Whether an effect has jobs that the monitor of `duplicate-effect` cannot tell apart.
    pub fn has_untracked_jobs(program: &Program) -> bool {
        Applicability {
            program,
            uses: Uses::of(program),
        }
        .jobs()
        .any(|it| it.others)
    }
}

struct Applicability<'a> {
    program: &'a Program,
    uses: Uses<'a>,
}

/// Returns the reason if the condition is true.
fn because(is_true: bool, reason: &str) -> Option<String> {
    is_true.then(|| reason.to_owned())
}

impl Applicability<'_> {
    fn locks(&self) -> impl Iterator<Item = LockId> + use<> {
        LockId(0).onwards().take(self.program.locks.len())
    }

    fn has_line(&self, is_kind: impl Fn(&Instruction) -> bool) -> bool {
        self.uses.lines().any(is_kind)
    }

    fn no_grant(&self) -> Option<String> {
        let has_none = self.program.locks.is_empty() || self.program.sharing.is_implicit();
        because(has_none, "no service has a lock").or_else(|| {
            let is_granted = self.locks().any(|lock| self.uses.is_granted(lock));
            because(!is_granted, "no server ever grants a lock")
        })
    }

    fn no_hold(&self) -> Option<String> {
        let holds = self.has_line(|line| matches!(line, Instruction::Hold { .. }));
        because(!holds, "no client's program has a `hold`")
    }

    fn no_token(&self) -> Option<String> {
        self.no_hold().or_else(|| {
            let is_shown = self.locks().any(|lock| {
                self.uses.is_granted(lock) && tokens(&self.uses, lock).next().is_some()
            });
            because(!is_shown, "no `hold` has a fencing token (`hold with …`)")
        })
    }

    fn no_foreign_release(&self) -> Option<String> {
        let clears = |line: &Instruction| {
            Uses::cleared(line).filter(|place| !self.program.locks_of(place).is_empty())
        };
        let clearing: Vec<_> = self
            .uses
            .operations()
            .filter(|code| code.lines.iter().any(|line| clears(line).is_some()))
            .collect();
        because(clearing.is_empty(), "no operation clears a lock").or_else(|| {
            let is_callers_entry = |place: &Place| {
                matches!(place.ty, Type::Grant(lock) if self.program.sharing.is_shared(lock))
                    && matches!(place.path.last(), Some(PathStep::Index(Expr::Caller, _)))
            };
            let clears = |line: &Instruction| clears(line).filter(|it| !is_callers_entry(it));
            let is_foreign = clearing
                .iter()
                .any(|code| control_flow::can_clear_others(code, clears));
            let is_late = || {
                let mut locks = self.locks();
                locks.any(|lock| late_calls::any_can_be_late(self.program, &self.uses, lock))
            };
            let work = &self.program.annotations.work;
            let interrupts_work = !work.unclear.is_empty()
                || !work.undeclared.is_empty() || workers(self.program).any(|it| can_release_beside(self.program, it));
            because(
                !is_foreign && !interrupts_work && !is_late(),
                "every operation that clears a lock checks that its caller has it, and no release can be late",
            )
        })
    }

    fn no_write(&self) -> Option<String> {
        because(self.program.data.is_empty(), "no service keeps data").or_else(|| {
            let writes = self.has_line(|line| matches!(line, Instruction::Write(..)));
            because(!writes, "no client's program has a `write`")
        })
    }

    fn no_guarded_write(&self) -> Option<String> {
        let has_guard = |data: DataId| {
            let guard = self.program.data[data].guard;
            guard.is_some_and(|lock| self.uses.is_granted(lock))
        };
        let is_guarded = self.has_line(|line| match line {
            Instruction::Write(place, _) => self.uses.data_of(place).any(has_guard),
            _ => false,
        });
        self.no_grant().or_else(|| {
            because(
                !is_guarded,
                "the data that is written is not guarded by any lock that is ever granted",
            )
        })
    }

    fn no_exclusive_guard(&self) -> Option<String> {
        let mut guards = self.program.data.iter().filter_map(|it| it.guard);
        because(
            guards.all(|it| self.program.sharing.permits(it) > 1),
            "the holders of a shared grant may write in any order",
        )
    }

    fn only_blind_writes(&self) -> Option<String> {
        let computes = self.has_line(|line| {
            matches!(
                line,
                Instruction::Write(_, Basis::LastRead | Basis::Copy(_))
            )
        });
        because(
            !computes,
            "every `write` is `blind`: none is computed from what was read",
        )
    }

    fn no_refused_write(&self) -> Option<String> {
        because(
            !self.uses.can_refuse_writes(),
            "no operation that can write ever rejects a request",
        )
    }

    fn no_serve(&self) -> Option<String> {
        let serves = self.has_line(|line| matches!(line, Instruction::Serve(_)));
        because(!serves, "no client's program has a `serve`")
    }

    fn jobs(&self) -> impl Iterator<Item = Jobs> {
        (0..count(self.program.effects.len())).filter_map(|effect| Jobs::of(&self.uses, effect))
    }

    fn no_effect(&self) -> Option<String> {
        because(
            self.jobs().next().is_none(),
            "no client's program has an `effect`",
        )
    }

    fn no_decision(&self) -> Option<String> {
        because(
            self.program.deciders().is_empty(),
            "no holder acts on an earlier read of shared data, except by writing it back",
        )
    }

    fn no_want(&self) -> Option<String> {
        let asks =
            self.has_line(|line| matches!(line, Instruction::Want(_) | Instruction::Hold { .. }));
        because(!asks, "no client's program has a `want` or a `hold`")
    }
}
