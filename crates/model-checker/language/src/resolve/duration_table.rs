//! Builds the sorted table of all durations in a timed program. Instructions refer to a duration by its index in this table.
//!
//! Lowering the syntax tree to instructions needs the final indexes, but the durations are only discovered during lowering. The
//! model is therefore resolved repeatedly. Each *attempt* adds the durations that were missing in the previous attempt.
//!
//! A *timed* program has real durations instead of ticks. Its *step* is the duration that the key `time.step` sets, and a number
//! without a unit counts steps.

use std::cell::{Cell, RefCell};
use std::collections::{BTreeSet, HashSet};

use fencepost_document::collections::IntoTree;
use fencepost_document::fraction::Fraction;

use super::diagnostics::Diagnostics;
use super::number::to_id;
use crate::program::properties::PropertyKind;
use crate::program::timing::{MAX_DURATIONS, Nanos, STEP_KEY, Timing};
use crate::program::{Program, Ticks};
use crate::resolve::declaration::{
    Constant, LocatedDiagnostic, ModelDecl, Offset, Parameter, PropertyDecl,
};
use crate::syntax::ast::Span;

/// The durations known to one attempt.
pub(super) struct DurationTable {
    pub timing: Timing,
    missing: RefCell<BTreeSet<Nanos>>,
    /// The durations that a variable may hold. All other durations are only operands of waits, timers and leases.
    storable: RefCell<BTreeSet<Nanos>>,
    remarks: RefCell<BTreeSet<Remark>>,
    longest_stated: Cell<Nanos>,
}

/// An expression in the code whose duration differs from what is written, because it was rounded or has no unit.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Remark {
    /// A position in [`ModelDecl::sources`].
    pub source: u16,
    /// The start and the end of the expression.
    pub span: (usize, usize),
    /// How the expression was interpreted.
    pub kind: RemarkKind,
}

/// How an expression was converted to a duration.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum RemarkKind {
    /// The expression is rounded to this duration. `None` if the result depends on a variable.
    Rounded(Option<Nanos>),
    /// The expression does not have a unit, so it counts steps. The value is the total duration of those steps.
    Steps(Nanos),
}

impl DurationTable {
    pub(super) fn is_incomplete(&self) -> bool {
        !self.missing.borrow().is_empty()
    }

    /// The index of a duration that no variable will hold. If the duration is not in the table, returns `None` and causes another
    /// attempt.
    pub(super) fn index(&self, nanos: Nanos) -> Option<Ticks> {
        let found = self.timing.durations.binary_search(&nanos).ok();
        if found.is_none() {
            self.missing.borrow_mut().insert(nanos);
        }
        found.map(to_id)
    }

    /// Records that a variable may hold this duration, and returns its index as `index` does.
    pub(super) fn storable(&self, nanos: Nanos) -> Option<Ticks> {
        self.storable.borrow_mut().insert(nanos);
        self.index(nanos)
    }

    /// The durations that a variable may hold. If this attempt finds more of them, another attempt follows.
    pub(super) fn all_storable(&self) -> BTreeSet<Nanos> {
        self.storable.borrow().clone()
    }

    /// Counts a duration towards [`Timing::longest_stated`].
    pub(super) fn note_stated(&self, nanos: Nanos) {
        self.longest_stated
            .set(self.longest_stated.get().max(nanos));
    }

    pub(super) fn remark(&self, kind: RemarkKind, source: Option<u16>, span: &Span) {
        let span = (span.start, span.end);
        let remark = source.map(|source| Remark { source, span, kind });
        self.remarks.borrow_mut().extend(remark);
    }

    /// Makes a remark unless the nanoseconds are whole.
    pub(super) fn note_rounding(&self, exact: Fraction, source: Option<u16>, span: &Span) {
        if exact.whole().is_none() {
            self.remark(RemarkKind::Rounded(Some(exact.rounded())), source, span);
        }
    }
}

/// Resolves a timed model. The times in the declarations are indexes into `declared`, which need not be sorted.
///
/// # Errors
/// All independent errors, in source order.
pub fn resolve_timed(
    decl: &ModelDecl,
    properties: &[PropertyDecl],
    declared: &Timing,
) -> Result<(Program, BTreeSet<Remark>), Vec<LocatedDiagnostic>> {
    let mut known: BTreeSet<Nanos> = declared.durations.iter().copied().into_set();
    let mut storable = [0].into_set();
    while known.len() <= usize::from(MAX_DURATIONS) + 1 {
        let table = DurationTable {
            timing: Timing {
                durations: known.iter().copied().collect(),
                ..declared.clone()
            },
            missing: RefCell::default(),
            storable: RefCell::new(storable.clone()),
            remarks: RefCell::default(),
            longest_stated: Cell::new(declared.durations.iter().copied().max().unwrap_or(0)),
        };
        let (decl, properties) = reindexed(decl, properties, declared, &table);
        let result = super::resolve_once(&decl, &properties, Some(&table));
        let missing = table.missing.into_inner();
        // The attempt is final if it has found no new duration, and no new duration that a variable may hold.
        let assumed = std::mem::replace(&mut storable, table.storable.into_inner());
        if missing.is_empty() && assumed == storable {
            let mut program = result.map_err(once_per_parameter)?;
            if let Some(timing) = &mut program.timing {
                timing.longest_stated = table.longest_stated.get();
            }
            return Ok((program, table.remarks.into_inner()));
        }
        known.extend(missing);
    }
    let mut report = Diagnostics::default();
    report
        .unlocated(format!(
            "the model has more than {MAX_DURATIONS} distinct durations"
        ))
        .help(
            "use the same duration in several places, and limit any duration that grows with \
             `min(…, limit)`",
        );
    Err(report.into_sorted())
}

/// The declarations with indexes into `table`, and with the step as a parameter.
fn reindexed(
    decl: &ModelDecl,
    properties: &[PropertyDecl],
    declared: &Timing,
    table: &DurationTable,
) -> (ModelDecl, Vec<PropertyDecl>) {
    let (mut decl, mut properties) = (decl.clone(), properties.to_vec());
    let deadlines = properties.iter_mut().filter_map(|it| match &mut it.kind {
        PropertyKind::Response(within) => within.as_mut(),
        _ => None,
    });
    let adversary = &mut decl.adversary;
    let index = |time: Ticks| {
        table
            .index(declared.duration(time))
            .expect("the table starts with the declared durations")
    };
    for (offset, _) in adversary.clocks.iter_mut().flat_map(|it| &mut it.offset) {
        match offset {
            Offset::Apart(time) => *time = index(*time),
            Offset::OneOf(all) => {
                for it in all.iter_mut() {
                    *it = it.signum() * index(it.unsigned_abs()).cast_signed();
                }
                all.sort_unstable();
            }
            Offset::Any => {}
        }
    }
    let delays = decl.services.iter_mut().flat_map(|it| &mut it.delay);
    let jumps = adversary.clocks.iter_mut().flat_map(|it| &mut it.jump);
    let times = delays
        .flat_map(|it| [&mut it.least, &mut it.most])
        .chain(deadlines)
        .chain(jumps.flat_map(|(it, _)| [&mut it.ahead, &mut it.back]))
        .chain(adversary.pauses.iter_mut().flat_map(|it| &mut it.length))
        .chain(adversary.partition.iter_mut().flat_map(|it| &mut it.length));
    for time in times {
        *time = index(*time);
    }
    decl.parameters.push(Parameter {
        name: STEP_KEY.to_string(),
        value: Constant::of_duration(declared.step),
        one_of: None,
        place: u32::MAX,
        used: true,
    });
    (decl, properties)
}

/// Reports a parameter without a unit only at its first use.
fn once_per_parameter(mut errors: Vec<LocatedDiagnostic>) -> Vec<LocatedDiagnostic> {
    let mut seen = HashSet::new();
    errors.retain(|it| {
        it.source
            .and(it.parameter)
            .is_none_or(|place| seen.insert(place))
    });
    errors
}
