//! The row for the configured faults, which keeps the table from contradicting the check.

use fencepost_language::program::{LossKind, Machine, Program};
use fencepost_loader::{FENCING, STORE, SingleFault};
use fencepost_search::meter::Purpose;
use fencepost_semantics::property::Property;

use super::alone::{self, harms};
use super::answer::{Cell, StorageRow};
use super::cells;
use super::proof::Proof;
use crate::plan::check_plan::CheckPlan;
use crate::run::session::Session;
use crate::verdict::assessment::Assessment;
use crate::verdict::result::CheckResult;
use crate::verdict::status::Conclusion;

/// Present if the check has found a harm, and no row of one of its own faults shows that or a worse one.
pub(super) fn row(check: &CheckResult, rows: &[StorageRow]) -> Option<StorageRow> {
    let model = &check.plan.model;
    let harm = harms(model).into_iter().find(|id| {
        let row = check.properties.get(id);
        row.is_some_and(|row| Assessment::of(row, false) == Assessment::Violated)
    })?;
    let as_bad = [harm, Property::LostUpdate.into()].map(Cell::Violates);
    let is_shown = rows.iter().any(|row| {
        as_bad.contains(&row.as_it_is) && row.fault.is_some_and(|fault| has(&model.program, fault))
    });
    (!is_shown).then(|| StorageRow {
        fault: None,
        plan: CheckPlan::clone(&check.plan),
        as_it_is: Cell::Violates(harm),
        // The verdict on that harm decides.
        conclusion: Conclusion::Holds,
        with_rule: None,
        repeats_token: false,
    })
}

/// The second cell of the row for the configured faults. `needs_no_lock` says whether the rule is proved on the work alone with late messages.
pub(crate) fn with_rule(
    base: &CheckPlan,
    rule: &str,
    needs_no_lock: bool,
    session: &mut Session,
) -> Cell {
    let setting = format!("{FENCING}={rule}");
    let load = |file| {
        base.with_settings(file, std::slice::from_ref(&setting))
            .ok()
    };
    match base.file.as_deref().and_then(load) {
        None => Cell::Error,
        Some(plan) if needs_no_lock && alone::plan(&plan, true).is_some() => {
            Cell::Holds(Proof::WithoutLock)
        }
        Some(plan) => cells::check(
            session,
            &plan,
            &harms(&plan.model),
            Purpose::Fault(setting),
            1,
        ),
    }
}

/// Whether the program allows a fault of this kind.
fn has(program: &Program, fault: SingleFault) -> bool {
    let (adversary, mut services) = (&program.adversary, (0..).zip(&program.services));
    let store = (services.clone()).find_map(|(id, service)| (service.name == STORE).then_some(id));
    let mut losses = adversary
        .losses
        .iter()
        .filter(|rule| rule.budget != Some(0));
    match fault {
        SingleFault::None => true,
        SingleFault::Pause => adversary.pauses.iter().any(|rule| rule.count != Some(0)),
        SingleFault::Crash => {
            (adversary.machines().iter()).any(|machine| matches!(machine, Machine::Node(_)))
        }
        SingleFault::CutOff
        | SingleFault::LostRenewals
        | SingleFault::LostMessages
        | SingleFault::LateMessages => {
            losses.any(|rule| Some(rule.service) != store && rule.what != LossKind::Nothing)
        }
        SingleFault::Restart => services.any(|(id, service)| {
            let has_own = service.faults.iter().any(|own| own.budget != Some(0));
            Some(id) != store && (has_own || adversary.can_restart(Machine::Server(id, 0)))
        }),
        SingleFault::LateRequest => {
            (store.and_then(|id| program.network.delay(id))).is_some_and(|delay| delay.endless)
        }
        SingleFault::LostAnswer => {
            losses.any(|rule| Some(rule.service) == store && rule.what == LossKind::Answer)
        }
    }
}
