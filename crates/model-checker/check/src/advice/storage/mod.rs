//! Computes the advice of a check with `--storage`: the options that repair the lock, the fix of a violation, and the second column
//! of the table.
//!
//! The *table* has a row for each single fault, and each *cell* says whether the data is safe under that fault. A *rule* is the way
//! in which the storage rejects writes (`--fencing`). The first column uses the configured rule, and the second column uses the
//! storage's best rule. A rule *needs no lock* if it is proved safe whatever the lock does, and that one proof fills the column.

mod restore;

use fencepost_loader::FENCING;

use crate::advice::fix;
use crate::advice::results::{FixAdvice, StorageAdvice};
use crate::decide::decided::{Decided, Table};
use crate::derived::Task;
use crate::plan::check_plan::CheckPlan;
use crate::run::session::Session;
use crate::table::storage::answer::{Cell, StorageRow, StorageTable};
use crate::table::storage::cells::{Cells, Column};
use crate::table::storage::proof::Proof;
use crate::table::storage::{configured, table};

use crate::verdict::status::Conclusion;

/// The storage's best rule, unless it is the configured one.
fn better_rule(plan: &CheckPlan) -> Option<&'static str> {
    let own = plan.model.work.as_ref().map(|work| &*work.rule);
    // The list of rules starts with `off`, and continues in the order in which to suggest them.
    let best = plan.model.storage.map(|storage| storage.rules()[1]);
    best.filter(|best| own != Some(best))
}

fn needs_no_lock(session: &mut Session, base: &CheckPlan, rule: &str) -> bool {
    Cells::without_fault(session, base).needs_no_lock(&[format!("{FENCING}={rule}")])
}

/// The table of a check whose verdicts have failed. Any other check has its table already.
fn table_after_failure(check: &Decided, session: &mut Session) -> Option<StorageTable> {
    matches!(check.table(), Table::Advisory)
        .then(|| table::filled(check, check.early_table(), None, session))
}

/// Only the table, for a report that shows no fix.
pub fn without_fix(check: &Decided, session: &mut Session) -> StorageAdvice {
    StorageAdvice {
        table: table_after_failure(check, session),
        ..StorageAdvice::default()
    }
}

/// Computes all of the advice. The table of a failed check is filled after the search for the fix, so that a costly cell cannot use
/// up the limits that the fix needs.
pub fn with_fix(check: &Decided, session: &mut Session) -> (FixAdvice, StorageAdvice) {
    let (base, rule) = (&*check.plan, better_rule(&check.plan));
    let (mut found, mut advice) = (StorageAdvice::default(), FixAdvice::default());
    let needed = rule.filter(|_| check.conclusion() != Conclusion::Holds);
    let tasks: Vec<Task<'_, ()>> = vec![
        // The session remembers this proof for the second column.
        Box::new(|session, base| {
            if let Some(rule) = needed {
                needs_no_lock(session, base, rule);
            }
        }),
        Box::new(|session, base| {
            let originals = restore::originals(base).into_iter();
            (found.lock, found.repair) = Cells::without_fault(session, base)
                .lock_and_repair(originals.map(|known| known.setting));
            advice = fix::of_configuration(check, &found.repair, &base.meter, session);
            found.restored = restore::restored(check, &found.repair, base, session);
        }),
    ];
    session.side_by_side(base, tasks);
    found.table = table_after_failure(check, session);
    let table = found.table.as_ref().or(check.deciding_table());
    let rows = table.map_or(&[][..], |table| &table.rows);
    let has_problem = rows
        .iter()
        .any(|row| row.as_it_is.conclusion() != Conclusion::Holds);
    found.rule = rule.filter(|_| has_problem);
    if let Some(rule) = found.rule {
        found.with_rule = second_column(rows, rule, base, session);
    }
    found.cut_off = session.budget.end();
    (advice, found)
}

/// The cell of each row with the better rule.
fn second_column(
    rows: &[StorageRow],
    rule: &str,
    base: &CheckPlan,
    session: &mut Session,
) -> Vec<Cell> {
    let is_safe = needs_no_lock(session, base, rule);
    let settings = [format!("{FENCING}={rule}")];
    let kind = Column {
        is_advice: true,
        ..Column::default()
    };
    let searched =
        (!is_safe).then(|| table::column(session, base, &settings, kind, &|_| Vec::new(), None));
    let cell = |(index, row): (usize, &StorageRow)| match (row.fault, &searched) {
        // A row without a single fault stands for the faults that the user has configured.
        (None, _) => configured::with_rule(base, rule, is_safe, session),
        (Some(_), Some(searched)) => searched[index].as_it_is,
        (Some(_), None) => Cell::Holds(Proof::WithoutLock),
    };
    rows.iter().enumerate().map(cell).collect()
}
