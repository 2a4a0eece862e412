//! Lists the checks of a lock and its storage: one for each single fault, the rule's proof, and the fix.

use fencepost_loader::{FENCING, SingleFault, storage_of, work_of};

use super::answer::{Cell, StorageAnswer, StorageRow};
use super::cells::Cells;
use crate::advice::Advice;
use crate::derived::Task;
use crate::fix;
use crate::plan::{CheckPlan, CheckPlanExt};
use crate::result::CheckResult;
use crate::session::{Backend, Session};

fn has_table(plan: &CheckPlan) -> bool {
    storage_of(&plan.model).is_some() && !plan.checks_expectations()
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
    let own_rule = work_of(&base.model).map(|work| &*work.rule);
    let best = storage_of(&base.model).map(|storage| storage.rules()[1]);
    let rule = best.filter(|best| own_rule != Some(best));
    let with_rule = Vec::from_iter(rule.map(|rule| format!("{FENCING}={rule}")));
    let is_safe = Cells::without_fault(session, base).needs_no_lock(&[]);

    // The proof of the rule and the fix go first, so that a timeout cannot lose them to a costly cell.
    let (mut answer, mut advice, mut is_safe_with_rule) =
        (StorageAnswer::default(), Advice::default(), false);
    let mut tasks: Vec<Task<'_, _>> = vec![
        Box::new(|session, base| {
            let mut cells = Cells::without_fault(session, base);
            is_safe_with_rule = rule.is_some() && !is_safe && cells.needs_no_lock(&with_rule);
            None
        }),
        Box::new(|session, base| {
            (answer.lock, answer.repair) = Cells::without_fault(session, base).lock_and_repair();
            advice = fix::of_configuration(check, &answer.repair, &base.meter, session);
            None
        }),
    ];
    tasks.extend(column(&[], is_safe));
    let mut rows = Vec::from_iter(session.side_by_side(base, tasks).into_iter().flatten());

    let has_harm = (rows.iter()).any(|row| matches!(row.as_it_is, Cell::Violates(_)));
    answer.rule = rule.filter(|_| has_harm);
    if answer.rule.is_some() {
        let tasks = column(&with_rule, false).filter(|_| !is_safe_with_rule);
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
    }
    (answer.rows, answer.cut_off) = (rows, session.budget.end());
    (check.storage_answer, check.advice) = (Some(answer), advice);
}

/// A task for each row. If the settings are known to be safe, a row only needs its plan.
fn column(
    settings: &[String],
    is_safe: bool,
) -> impl Iterator<Item = Task<'_, Option<StorageRow>>> {
    SingleFault::ALL
        .into_iter()
        .map(move |(word, fault)| -> Task<'_, _> {
            Box::new(move |session, base| {
                let mut cells = Cells {
                    session,
                    base,
                    fault: word,
                };
                let mut plan = cells.load(settings, &[]);
                let as_it_is = match &mut plan {
                    _ if is_safe => Cell::Holds,
                    None => Cell::NotModelled,
                    Some(plan) if fault == SingleFault::LateRequest => {
                        cells.late_request(plan, settings)
                    }
                    Some(plan) => cells.decide(plan, settings, &[]),
                };
                Some(StorageRow {
                    fault,
                    plan,
                    as_it_is,
                    with_rule: None,
                })
            })
        })
}
