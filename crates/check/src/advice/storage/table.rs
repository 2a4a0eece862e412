//! Lists the checks of a lock and its storage: one for each single fault, the rule's proof, and the fix.

use fencepost_loader::{FENCING, SingleFault};

use super::answer::{Cell, StorageAnswer, StorageRow};
use super::cells::Cells;
use super::{configured, restore};
use crate::advice::derived::Task;
use crate::advice::fix;
use crate::advice::results::Advice;
use crate::plan::check_plan::CheckPlan;
use crate::run::session::{Backend, Session};
use crate::verdict::result::CheckResult;

fn has_table(plan: &CheckPlan) -> bool {
    plan.model.storage.is_some() && !plan.checks_expectations()
}

/// Under a timeout, proves the configured rule before the check itself can use up the time. The proof is cheap,
/// and decides the whole table.
pub fn prove_rule_first(plan: &CheckPlan, session: &mut Session) {
    // The processes of a cluster need not have the same timeout.
    let is_alone = !matches!(session.backend, Backend::Cluster(..));
    if has_table(plan) && is_alone && session.budget.limits_time() {
        let half = session.budget.half();
        let whole = std::mem::replace(&mut session.budget, half);
        Cells::without_fault(session, plan).needs_no_lock(&[]);
        session.budget = whole;
    }
}

/// Whether the check gets a table. If so, it has an empty one from now on, which selects the form of its report.
pub fn announce_storage_table(check: &mut CheckResult) -> bool {
    let applies = check.error.is_none() && has_table(&check.plan);
    check.storage_answer = applies.then(StorageAnswer::default);
    applies
}

/// Fills the table that was [announced](announce_storage_table), and searches for a fix beside it.
pub fn ask_of_storage(check: &mut CheckResult, session: &mut Session) {
    let base = &*check.plan;
    session.remember(check);
    let own_rule = base.model.work.as_ref().map(|work| &*work.rule);
    let best = base.model.storage.map(|storage| storage.rules()[1]);
    let rule = best.filter(|best| own_rule != Some(best));
    let with_rule = Vec::from_iter(rule.map(|rule| format!("{FENCING}={rule}")));
    let is_safe = Cells::without_fault(session, base).needs_no_lock(&[]);

    // An early unlock needs no fault, and multiplies the states of every other row.
    let unlocks_early = base
        .model
        .work
        .as_ref()
        .is_some_and(|work| work.unlocks_early);
    let known = if is_safe {
        Some(Cell::Holds)
    } else {
        let mut cells = Cells::without_fault(session, base);
        let first = unlocks_early.then(|| cells.row(SingleFault::None, &[], None).as_it_is);
        first.filter(|cell| matches!(cell, Cell::Violates(_)))
    };

    // The proof of the rule and the fix go first, so that a timeout cannot lose them to a costly cell.
    // A limit on states is too easily used up by them, so the cells go first there.
    let cells_first = session.budget.limits_states();
    let expects_harm = own_rule == Some("off") || session.budget.limits_time();
    let proves_first = rule.is_some() && !is_safe && expects_harm && !cells_first;
    let prove_rule = |session: &mut Session, base: &CheckPlan| {
        Cells::without_fault(session, base).needs_no_lock(&with_rule)
    };
    let mut first_proof = None;
    let (mut answer, mut advice) = (StorageAnswer::default(), Advice::default());
    let mut tasks: Vec<Task<'_, _>> = vec![
        Box::new(|session, base| {
            first_proof = proves_first.then(|| prove_rule(session, base));
            None
        }),
        Box::new(|session, base| {
            let originals = restore::originals(base)
                .into_iter()
                .map(|known| known.setting);
            (answer.lock, answer.repair) =
                Cells::without_fault(session, base).lock_and_repair(originals);
            advice = fix::of_configuration(check, &answer.repair, &base.meter, session);
            answer.restored = restore::restored(check, &answer.repair, base, session);
            None
        }),
    ];
    let place = if cells_first { 0 } else { tasks.len() };
    tasks.splice(place..place, column(&[], known));
    let mut rows = Vec::from_iter(session.side_by_side(base, tasks).into_iter().flatten());

    // What happens without a fault can happen with one.
    if let Some(harm @ Cell::Violates(_)) = rows.first().map(|row| row.as_it_is) {
        let undecided = rows
            .iter_mut()
            .filter(|row| row.as_it_is == Cell::Undecided);
        undecided.for_each(|row| row.as_it_is = harm);
    }
    let mut together = configured::row(check, &rows);
    let has_harm =
        together.is_some() || (rows.iter()).any(|row| matches!(row.as_it_is, Cell::Violates(_)));
    answer.rule = rule.filter(|_| has_harm);
    if let Some(rule) = answer.rule {
        let is_safe_with_rule = first_proof.unwrap_or_else(|| prove_rule(session, base));
        let tasks = column(&with_rule, None).filter(|_| !is_safe_with_rule);
        let mut fixed = session
            .side_by_side(base, tasks.collect())
            .into_iter()
            .flatten();
        for row in &mut rows {
            row.with_rule = if is_safe_with_rule {
                Some(Cell::Holds)
            } else {
                fixed.next().map(|fixed| fixed.as_it_is)
            };
        }
        if let Some(row) = &mut together {
            row.with_rule = Some(configured::with_rule(
                base,
                rule,
                is_safe_with_rule,
                session,
            ));
        }
    }
    rows.extend(together);
    (answer.rows, answer.cut_off) = (rows, session.budget.end());
    (check.storage_answer, check.advice) = (Some(answer), advice);
}

/// A task for each row.
fn column(
    settings: &[String],
    known: Option<Cell>,
) -> impl Iterator<Item = Task<'_, Option<StorageRow>>> {
    SingleFault::ROWS
        .into_iter()
        .map(move |(word, fault)| -> Task<'_, _> {
            Box::new(move |session, base| {
                let mut cells = Cells {
                    session,
                    base,
                    fault: word,
                };
                Some(cells.row(fault, settings, known))
            })
        })
}
