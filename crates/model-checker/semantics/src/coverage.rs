//! Instruction and branch coverage of a search, used to report unreachable code and vacuous proofs.
//!
//! A proof is *vacuous* if the property holds only because the action that it is about never happens.
//!
//! The *trigger* of a property is that action, such as a write for `lost-update`. A *gap* is code that never ran, or a branch that
//! always went the same way. An instruction is identified by its routine (`CodeId`) and its index in that routine (`Pc`).

use std::collections::{BTreeSet, HashMap};
use std::mem::{Discriminant, discriminant};

use crate::coverage_bits::{CoverageBits, EXECUTED, branch};
use crate::interpreter::Event;
use crate::property::{CheckId, Property};
use crate::vacuity;
use fencepost_language::program::{CodeId, Expr, Instruction, Pc, Program};
use serde::{Deserialize, Serialize};

/// Coverage bits per instruction, shared by all search threads.
#[derive(Debug)]
pub struct CoverageRecorder(CoverageBits);

/// Whether these instructions and branches are all recorded already, so that [`CoverageRecorder::note`] would add nothing. The `bool`
/// of a branch is the result of its condition.
pub fn has_noted(
    recorder: &CoverageRecorder,
    lines: &[(CodeId, Pc)],
    branches: &[(CodeId, Pc, bool)],
) -> bool {
    let has = |code, pc, bit| recorder.0.get(code, pc, bit) != Some(false);
    lines.iter().all(|it| has(it.0, it.1, EXECUTED))
        && branches.iter().all(|it| has(it.0, it.1, branch(it.2)))
}

impl CoverageRecorder {
    /// An empty recorder.
    #[must_use]
    pub fn of(program: &Program) -> CoverageRecorder {
        CoverageRecorder(CoverageBits::new(program))
    }

    /// Records the instructions and branches of one event.
    pub fn note(&self, _: &Event, lines: &[(CodeId, Pc)], branches: &[(CodeId, Pc, bool)]) {
        for (code, pc) in lines {
            self.0.set(*code, *pc, EXECUTED);
        }
        for (code, pc, was_true) in branches {
            self.0.set(*code, *pc, branch(*was_true));
        }
    }
}

/// The coverage of a complete search.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Coverage {
    /// Uncovered code, in program order.
    pub never: Vec<Uncovered>,
    /// The triggers that occurred.
    pub triggers: BTreeSet<Trigger>,
}

/// An action without which a property holds vacuously.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Trigger {
    /// A lock is granted.
    Grant,
    /// A lock is freed.
    Release,
    /// A client begins to act as holder.
    Hold,
    /// A client begins to act as holder with a token.
    Token,
    /// A protected value is written.
    Write,
    /// A snapshot is served.
    Serve,
    /// An external effect happens.
    Effect,
    /// A client executes `want`.
    Want,
    /// The condition of the selected user property is tested.
    Condition,
}

impl Trigger {
    /// The trigger of a property, and the text that reports its absence.
    pub fn needed_by(property: Property) -> (Trigger, &'static str) {
        match property {
            Property::GrantOverlap | Property::DoubleGrant => {
                (Trigger::Grant, "no lock is ever granted")
            }
            Property::TokenOrder => (Trigger::Token, "no client ever uses a fencing token"),
            Property::ForeignRelease => (Trigger::Release, "no lock is ever released"),
            Property::BeliefOverlap | Property::BeliefWithoutEnd => (
                Trigger::Hold,
                "no client ever believes that it holds the lock",
            ),
            Property::StaleOverwrite
            | Property::LostUpdate
            | Property::StaleDecision
            | Property::FalseRejection
            | Property::UnlockedWrite => (Trigger::Write, "no write is ever accepted"),
            Property::StaleRead => (Trigger::Serve, "no `serve` is ever reached"),
            Property::DuplicateEffect => (Trigger::Effect, "no `effect` is ever reached"),
            Property::StuckLock | Property::WorkDone => {
                (Trigger::Want, "no client ever wants the lock")
            }
        }
    }
}

impl CheckId {
    /// Why the property holds vacuously, if no statement that a violation needs was executed.
    pub fn unreached_trigger(self, coverage: &Coverage) -> Option<&'static str> {
        let (trigger, absence) = self.trigger();
        (!coverage.triggers.contains(&trigger)).then_some(absence)
    }

    /// The property's entry in [`Coverage::triggers`], and the text that reports its absence.
    fn trigger(self) -> (Trigger, &'static str) {
        match self {
            CheckId::BuiltIn(property) => Trigger::needed_by(property),
            CheckId::LeakedLock => (Trigger::Grant, "no lock is ever granted"),
            CheckId::Starvation => (Trigger::Want, "no client ever wants the lock"),
            CheckId::UserSafety | CheckId::UserLiveness => {
                (Trigger::Condition, "its condition is never tested")
            }
        }
    }
}

/// The triggers that occur when an instruction is executed.
fn triggers(line: &Instruction) -> &'static [Trigger] {
    match line {
        Instruction::Grant {
            to: Expr::Caller, ..
        } => &[Trigger::Grant],
        // It releases the lock if the grantee is `nobody`, or the holder hands it over.
        Instruction::Grant { .. } => &[Trigger::Grant, Trigger::Release],
        Instruction::Clear(_) => &[Trigger::Release],
        Instruction::Hold { with: Some(_), .. } => &[Trigger::Hold, Trigger::Token],
        Instruction::Hold { with: None, .. } => &[Trigger::Hold],
        Instruction::Write(..) => &[Trigger::Write],
        Instruction::Serve(_) => &[Trigger::Serve],
        Instruction::Effect(..) => &[Trigger::Effect],
        Instruction::Want(_) => &[Trigger::Want],
        _ => &[],
    }
}

/// Serialises a [`CodeId`], whose crate does not wait for serde to be built.
#[derive(Serialize, Deserialize)]
#[serde(remote = "CodeId")]
struct CodeNumber(u16);

/// A piece of uncovered code.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Uncovered {
    /// The routine that the uncovered code belongs to.
    #[serde(with = "CodeNumber")]
    pub code: CodeId,
    /// The first instruction of the uncovered code.
    pub pc: Pc,
    /// The kind of gap.
    pub what: UncoveredKind,
}

/// The kind of a coverage gap.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum UncoveredKind {
    /// A whole operation, internal action, fault or thread.
    Code,
    /// A run of instructions, up to the next covered one.
    Line,
    /// A branch whose condition was never true.
    NeverSo,
    /// A branch whose condition was always true.
    AlwaysSo,
}

impl Coverage {
    /// Computes coverage. `was` returns (executed, ever true, ever false) for an instruction.
    #[must_use]
    pub fn new(program: &Program, was: impl Fn(CodeId, Pc) -> (bool, bool, bool)) -> Coverage {
        // `of_this` is the coverage of one instruction. The new `was` combines all copies of it that come from the same source text.
        let of_this = was;
        let written = SourceCoverage::of(program, &of_this);
        let was = |code: CodeId, pc: Pc| {
            written
                .was(program, code, pc)
                .unwrap_or_else(|| of_this(code, pc))
        };
        let mut never = Vec::new();
        let mut occurred = BTreeSet::new();

        for (code, it) in program.codes.iter_enumerated() {
            if program.is_condition(code) {
                continue;
            }
            let lines = (0..).zip(&it.lines);
            // An instruction that the compiler has generated has no source text, and is not reported.
            let is_written = |pc: Pc| {
                it.spans
                    .get(usize::from(pc))
                    .is_some_and(|span| !span.is_empty())
            };
            if !lines.clone().any(|(pc, _)| of_this(code, pc).0) {
                never.push(Uncovered {
                    code,
                    pc: 0,
                    what: UncoveredKind::Code,
                });
                continue;
            }
            // Only the first instruction of a run of unexecuted instructions is reported.
            let mut before_was_taken = true;
            for (pc, line) in lines {
                let (executed, was_true, was_false) = was(code, pc);
                if executed {
                    occurred.extend(triggers(line));
                }
                if !executed && before_was_taken && is_written(pc) && !is_glue(line) {
                    never.push(Uncovered {
                        code,
                        pc,
                        what: UncoveredKind::Line,
                    });
                }
                if executed
                    && matches!(line, Instruction::Branch(..))
                    && was_true != was_false
                    && !program.is_assertion(code, pc)
                    && is_written(pc)
                {
                    let what = if was_true {
                        UncoveredKind::AlwaysSo
                    } else {
                        UncoveredKind::NeverSo
                    };
                    never.push(Uncovered { code, pc, what });
                }
                if !is_glue(line) {
                    before_was_taken = executed;
                }
            }
        }
        if CheckId::selected_in(program).is_some_and(CheckId::is_user)
            && vacuity::requirement(program)
                .is_none_or(|(lines, _)| lines.iter().any(|(code, pc)| of_this(*code, *pc).0))
        {
            occurred.insert(Trigger::Condition);
        }
        // Report each instruction, and then each source location, once.
        never.dedup_by(|later, earlier| later.code == earlier.code && later.pc == earlier.pc);
        let mut reported = BTreeSet::new();
        never.retain(|gap: &Uncovered| {
            let place = place(program, gap.code, gap.pc);
            gap.what == UncoveredKind::Code || place.is_none_or(|place| reported.insert(place))
        });
        Coverage {
            never,
            triggers: occurred,
        }
    }

    /// The program with a jump in place of each branch that always went one way.
    #[must_use]
    pub fn pruned(&self, program: &Program) -> Program {
        let mut pruned = program.clone();
        for (code, routine) in pruned.codes.iter_mut_enumerated() {
            for (pc, line) in (0..).zip(&mut routine.lines) {
                let (Instruction::Branch(_, otherwise), Some(here)) =
                    (&*line, place(program, code, pc))
                else {
                    continue;
                };
                let gap = self
                    .never
                    .iter()
                    .find(|it| place(program, it.code, it.pc) == Some(here));
                match gap.map(|it| &it.what) {
                    Some(UncoveredKind::NeverSo) => *line = Instruction::Jump(*otherwise),
                    Some(UncoveredKind::AlwaysSo) => *line = Instruction::Jump(pc + 1),
                    _ => {}
                }
            }
        }
        pruned
    }

    /// The program without the code that never ran.
    #[must_use]
    pub fn executed(&self, program: &Program) -> Program {
        let mut executed = self.pruned(program);
        for gap in &self.never {
            if matches!(gap.what, UncoveredKind::Code | UncoveredKind::Line) {
                executed.codes[gap.code].lines[usize::from(gap.pc)] = Instruction::Stop;
            }
        }
        executed
    }

    /// The coverage that an interpreter recorded.
    #[must_use]
    pub fn of(program: &Program, taken: &CoverageRecorder) -> Coverage {
        Coverage::new(program, |code, pc| {
            let has = |bit| taken.0.get(code, pc, bit) == Some(true);
            (has(EXECUTED), has(branch(true)), has(branch(false)))
        })
    }
}

/// Source text index, start and end.
type Place = (u16, usize, usize);

/// The source location of an instruction; `None` if it is generated.
fn place(program: &Program, code: CodeId, pc: Pc) -> Option<Place> {
    let code = &program.codes[code];
    let span = code.spans.get(usize::from(pc))?;
    (!span.is_empty()).then_some((code.source, span.start, span.end))
}

/// The coverage of each source location and kind of instruction, as (executed, ever true, ever false). Procedures, `repeat` bodies and
/// client code can be instantiated several times, and a line is unreached only if every copy is.
struct SourceCoverage(HashMap<(Place, Discriminant<Instruction>), (bool, bool, bool)>);

impl SourceCoverage {
    fn of(program: &Program, was: &impl Fn(CodeId, Pc) -> (bool, bool, bool)) -> SourceCoverage {
        let mut all = HashMap::new();
        for (code, it) in program.codes.iter_enumerated() {
            for (pc, line) in (0..).zip(&it.lines) {
                if let Some(place) = place(program, code, pc) {
                    let known: &mut (bool, bool, bool) =
                        all.entry((place, discriminant(line))).or_default();
                    let (executed, was_true, was_false) = was(code, pc);
                    *known = (known.0 | executed, known.1 | was_true, known.2 | was_false);
                }
            }
        }
        SourceCoverage(all)
    }

    fn was(&self, program: &Program, code: CodeId, pc: Pc) -> Option<(bool, bool, bool)> {
        let line = &program.codes[code].lines[usize::from(pc)];
        let place = place(program, code, pc)?;
        self.0.get(&(place, discriminant(line))).copied()
    }
}

/// Whether an instruction is generated control flow.
fn is_glue(line: &Instruction) -> bool {
    matches!(
        line,
        Instruction::Jump(_) | Instruction::End | Instruction::NextTick | Instruction::Step
    )
}
