//! Fills the first column of the table: what each single fault does to the lock and its storage as they are.
//!
//! The *table* is the part of the report of `--storage` that has one row for each single fault. Its first row has no fault. A *cell*
//! is the result of one row in one column. A *harm* is a property about damaged data, such as `lost-update`. The storage's *rule* is
//! its protection against concurrent writes, such as a version column. The *verdicts* are the results of the main check, which is
//! separate from the table.

use std::sync::Arc;

use fencepost_loader::SingleFault;
use fencepost_semantics::property::PropertyId;

use super::answer::{Cell, EarlyTable, StorageRow, StorageTable, WithoutLock};
use super::cells::{self, Cells, Column};
use super::configured;
use crate::derived::Task;
use crate::plan::check_plan::{CheckPlan, Extent};
use crate::run::search::is_progress;
use crate::run::session::{Backend, Session};
use crate::verdict::assessment::Assessment;
use crate::verdict::searched::Searched;
use crate::verdict::status::Conclusion;

/// The table of a check whose rule is safe without the lock, before any search of the lock. One cheap proof decides every row,
/// whereas the verdicts wait for the search for progress.
///
/// Under a timeout, that proof comes first even if the table is not shown, because the verdicts can use up the time.
pub fn table_before_verdicts(
    plan: &Arc<CheckPlan>,
    session: &mut Session,
) -> Option<Arc<EarlyTable>> {
    // The processes of a cluster need not have the same timeout.
    let is_alone = !matches!(session.backend, Backend::Cluster(..));
    let budget = &session.budget;
    // A report begins with the errors in the model, and a check of only safety has no slow search to wait for.
    let is_shown = plan.model.omissions.is_empty()
        && (!plan.asked_by_name || plan.properties.iter().any(|id| is_progress(*id)));
    // A limit on states is spent on the verdicts first.
    let is_proved_first = budget.limits_time() || is_shown && !budget.limits_states();
    if !(plan.has_storage_table() && is_alone && is_proved_first) {
        return None;
    }
    let kind = Column {
        needs_no_lock: with_half(session, |session| {
            Cells::without_fault(session, plan).needs_no_lock(&[])
        }),
        ..Column::default()
    };
    (kind.needs_no_lock && is_shown).then(|| {
        let rows = column(session, plan, &[], kind, &|_| Vec::new(), None);
        Arc::new(EarlyTable {
            plan: Arc::clone(plan),
            table: StorageTable {
                rows,
                cut_off: None,
            },
        })
    })
}

/// Whether a check with these verdicts has a table.
pub(crate) fn is_needed(check: &Searched, session: &mut Session) -> bool {
    let plan = &check.plan;
    if check.error.is_some() || !plan.has_storage_table() {
        return false;
    }
    // The proofs of a rule take seconds, and add nothing if the verdicts are about the only row that counts.
    match plan.model.storage_faults.named[..] {
        [fault] if plan.extent < Extent::Report => !Cells::without_fault(session, plan)
            .with_fault(fault)
            .is_of_base(),
        _ => true,
    }
}

/// Leaves half of the time to the searches that are waiting, if there are any.
pub(super) fn sharing_time<T>(session: &mut Session, run: impl FnOnce(&mut Session) -> T) -> T {
    if session.budget.is_reserved() {
        with_half(session, run)
    } else {
        run(session)
    }
}

/// Calls `run` with half of the session's budget, and then restores the budget.
fn with_half<T>(session: &mut Session, run: impl FnOnce(&mut Session) -> T) -> T {
    let half = session.budget.half();
    let whole = std::mem::replace(&mut session.budget, half);
    let result = run(session);
    session.budget = whole;
    result
}

/// The table of a check. It reuses the rows of the `early` table.
pub(crate) fn filled(
    check: &Searched,
    early: Option<&EarlyTable>,
    max_states: Option<usize>,
    session: &mut Session,
) -> StorageTable {
    sharing_time(session, |session| {
        let mut rows = match early {
            Some(early) => early.table.rows.clone(),
            None => rows_of_single_faults(check, max_states, session),
        };
        rows.extend(configured::row(check, &rows));
        StorageTable {
            rows,
            cut_off: session.budget.end(),
        }
    })
}

fn rows_of_single_faults(
    check: &Searched,
    max_states: Option<usize>,
    session: &mut Session,
) -> Vec<StorageRow> {
    let base = &*check.plan;
    let mut cells = Cells::without_fault(session, base);
    let needs_no_lock = cells.needs_no_lock(&[]);
    let kind = Column {
        is_advice: check.worst_status() == Conclusion::Fails,
        needs_no_lock,
        needs_only_tokens: cells.needs_only_tokens(),
    };
    cells.column = kind;
    if kind.needs_only_tokens {
        // Three rows need this proof, which the session remembers.
        cells.has_unique_tokens(&[]);
    }

    // An early unlock needs no fault, and multiplies the states of every other row.
    let unlocks_early = (base.model.work.as_ref()).is_some_and(|work| work.unlocks_early);
    let first = (unlocks_early && !needs_no_lock).then(|| cells.row(&[], &[], None));
    let known = first.as_ref().and_then(required_harm);
    let proved = |fault| proved_by(check, fault);
    let mut rows = column(session, base, &[], kind, &proved, known);

    // The first row has no fault. A violation that happens without a fault can also happen in every other row.
    if let Some(harm) = required_harm(&rows[0]) {
        for row in rows
            .iter_mut()
            .filter(|row| row.as_it_is == Cell::Undecided)
        {
            settle(row, Cell::Violates(harm));
        }
    }
    // A row that the user has named gets all the states that it needs, unless the check cannot pass anyway.
    let has_passed = check.worst_status() == Conclusion::Holds;
    if has_passed
        && base.model.storage_faults.only.is_some()
        && rows.iter().all(|row| row.conclusion != Conclusion::Fails)
    {
        let is_open = |row: &&mut StorageRow| {
            row.as_it_is == Cell::Undecided && row.conclusion == Conclusion::Unknown
        };
        for row in rows.iter_mut().filter(is_open) {
            settle(row, cells::check_fully(session, &row.plan, max_states));
            if row.conclusion != Conclusion::Holds {
                break;
            }
        }
    }
    for row in &mut rows {
        row.repeats_token = kind.needs_only_tokens && matches!(row.as_it_is, Cell::Violates(_));
    }
    rows
}

/// The harm that the row violates, if that violation fails the row's check.
fn required_harm(row: &StorageRow) -> Option<PropertyId> {
    match row.as_it_is {
        Cell::Violates(harm) if row.plan.requires(harm) => Some(harm),
        _ => None,
    }
}

/// Gives an undecided row the result `cell`, which is about the harms that the row must exclude.
fn settle(row: &mut StorageRow, cell: Cell) {
    if row.conclusion == Conclusion::Unknown {
        row.conclusion = cell.conclusion();
    }
    row.as_it_is = cell;
}

/// The harms that the check itself has ruled out for this row.
fn proved_by(check: &Searched, fault: SingleFault) -> Vec<PropertyId> {
    // `only-fault.KEY` can weaken the fault of `only-fault`.
    let is_unrestricted =
        (check.plan.overrides.last()).is_none_or(|last| last.key() == SingleFault::KEY);
    // A proof without the lock covers every fault that leaves the messages of the storage alone.
    let is_covered = match fault {
        _ if check.plan.model.storage_faults.only == Some(fault) && is_unrestricted => true,
        SingleFault::LateRequest | SingleFault::LostAnswer => false,
        // The write of a process that has crashed acts like one more client.
        SingleFault::Crash => check.without_lock == Some(WithoutLock::AnyClients),
        _ => check.without_lock.is_some(),
    };
    let rows = check.properties().filter(|_| is_covered);
    let proofs = rows.filter(|row| Assessment::of(row, false) == Assessment::Holds);
    proofs.map(|row| row.id).collect()
}

/// Checks each row with these settings. `proved` gives the harms that are already ruled out under a fault, and `known` is a harm that
/// is already known to happen without any fault.
pub(crate) fn column(
    session: &mut Session,
    base: &CheckPlan,
    settings: &[String],
    column: Column,
    proved: &dyn Fn(SingleFault) -> Vec<PropertyId>,
    known: Option<PropertyId>,
) -> Vec<StorageRow> {
    let tasks = SingleFault::ROWS.map(|(_, fault)| -> Task<'_, _> {
        let proved = proved(fault);
        Box::new(move |session, base| {
            let mut cells = Cells {
                session,
                base,
                fault,
                column,
            };
            cells.row(settings, &proved, known)
        })
    });
    session.side_by_side(base, tasks.into())
}
