//! The advice beside the table: what mends the lock, the fix of a violation, and the second column.

mod restore;

use fencepost_loader::FENCING;

use crate::advice::fix;
use crate::advice::results::Advice;
use crate::derived::Task;
use crate::plan::check_plan::CheckPlan;
use crate::run::session::Session;
use crate::table::storage::answer::{Cell, StorageAnswer};
use crate::table::storage::cells::{Cells, Column};
use crate::table::storage::proof::Proof;
use crate::table::storage::{configured, table};
use crate::verdict::result::CheckResult;
use crate::verdict::status::Conclusion;

/// The storage's best rule, unless it is the configured one.
fn better_rule(plan: &CheckPlan) -> Option<&'static str> {
    let own = plan.model.work.as_ref().map(|work| &*work.rule);
    let best = plan.model.storage.map(|storage| storage.rules()[1]);
    best.filter(|best| own != Some(best))
}

fn needs_no_lock(session: &mut Session, base: &CheckPlan, rule: &str) -> bool {
    Cells::without_fault(session, base).needs_no_lock(&[format!("{FENCING}={rule}")])
}

/// For a check with a table. The cells of a failed check come after its fix, so that a limit cannot lose the fix
/// to a costly cell.
pub fn advise_on_storage(check: &mut CheckResult, session: &mut Session) {
    let (base, rule) = (&*check.plan, better_rule(&check.plan));
    let (mut found, mut advice) = (StorageAnswer::default(), Advice::default());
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
    check.advice = advice;
    table::complete_storage_table(check, session);
    if let Some(answer) = &mut check.storage_answer {
        (answer.lock, answer.repair, answer.restored) = (found.lock, found.repair, found.restored);
        add_column(answer, &check.plan, session);
        answer.cut_off = answer.cut_off.or(session.budget.end());
    }
}

/// Adds the cells with the better rule, if any other is harmful or open.
fn add_column(answer: &mut StorageAnswer, base: &CheckPlan, session: &mut Session) {
    let mut cells = answer.rows.iter().map(|row| row.as_it_is);
    let has_problem = cells.any(|cell| cell.conclusion() != Conclusion::Holds);
    answer.rule = better_rule(base).filter(|_| has_problem);
    let Some(rule) = answer.rule else {
        return;
    };
    let is_safe = needs_no_lock(session, base, rule);
    let settings = [format!("{FENCING}={rule}")];
    let kind = Column {
        is_advice: true,
        ..Column::default()
    };
    let searched =
        (!is_safe).then(|| table::column(session, base, &settings, kind, &|_| Vec::new(), None));
    for (index, row) in answer.rows.iter_mut().enumerate() {
        row.with_rule = Some(match (row.fault, &searched) {
            (None, _) => configured::with_rule(base, rule, is_safe, session),
            (Some(_), Some(searched)) => searched[index].as_it_is,
            (Some(_), None) => Cell::Holds(Proof::WithoutLock),
        });
    }
}
