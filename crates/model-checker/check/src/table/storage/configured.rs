//! The row for the configured faults, which keeps the table from contradicting the check.

use fencepost_language::program::faults::FaultKind::*;
use fencepost_language::program::{Program, ServiceId};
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
use crate::verdict::searched::Searched;
use crate::verdict::status::Conclusion;

/// Present if the check has found a harm, and no row of one of its own faults shows that or a worse one.
pub(super) fn row(check: &Searched, rows: &[StorageRow]) -> Option<StorageRow> {
    let model = &check.plan.model;
    let harm = harms(model).into_iter().find(|id| {
        let row = check.properties.get(id);
        row.is_some_and(|row| Assessment::of(row, false) == Assessment::Violated)
    })?;
    let as_bad = [harm, Property::LostUpdate.into()].map(Cell::Violates);
    let own = own_rows(&model.program);
    let is_shown = rows.iter().any(|row| {
        as_bad.contains(&row.as_it_is) && row.fault.is_some_and(|fault| own.contains(&fault))
    });
    (!is_shown).then(|| StorageRow {
        fault: None,
        plan: CheckPlan::clone(&check.plan),
        as_it_is: Cell::Violates(harm),
        // The verdict on that harm decides.
        conclusion: Conclusion::Holds,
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

/// The rows whose kind of fault the program allows.
fn own_rows(program: &Program) -> Vec<SingleFault> {
    let is_store = |id: ServiceId| program.services[id].name == STORE;
    let is_endless = |id| program.network.delay(id).is_some_and(|delay| delay.endless);
    let row = |kind, service| match (kind, service) {
        (Pause, _) => Some(SingleFault::Pause),
        (Restart, None) => Some(SingleFault::Crash),
        (Restart | Declared, Some(id)) if !is_store(id) => Some(SingleFault::Restart),
        (LostRequest | LostAnswer, Some(id)) if !is_store(id) => Some(SingleFault::CutOff),
        (LostAnswer, _) => Some(SingleFault::LostAnswer),
        (MessageDelay, Some(id)) if is_store(id) && is_endless(id) => {
            Some(SingleFault::LateRequest)
        }
        _ => None,
    };
    let mut rows = vec![SingleFault::None];
    for (kind, targets) in program.faults() {
        let affected = targets.iter().filter(|target| target.is_on);
        rows.extend(affected.filter_map(|target| row(kind, target.service)));
    }
    rows
}

#[cfg(test)]
mod tests {
    use fencepost_loader::{ModelFile, Override};

    use super::{SingleFault, own_rows};

    const MODEL: &str = "
        name = 'm'
        service.store = { use = 'library/store', fencing = 'off' }
        [service.lock]
        code = '''
          state
            owner: grant
          operation acquire
            owner = caller
          fault evict
            owner = nobody
        '''
        [client.worker]
        code = '''
          thread main
            lock.acquire
            work: store.write
        '''
    ";

    #[test]
    fn each_fault_belongs_to_the_row_for_its_kind_and_its_place() {
        let file = ModelFile::parse("m.toml", MODEL).unwrap();
        for (settings, expected) in [
            ("adversary.pauses=any", Some(SingleFault::Pause)),
            (
                "adversary.pauses=any adversary.worker.main.pauses=none",
                None,
            ),
            ("adversary.worker.crash=1", Some(SingleFault::Crash)),
            ("adversary.lock.crash=1", Some(SingleFault::Restart)),
            ("adversary.lock.evict=1", Some(SingleFault::Restart)),
            ("adversary.store.restart=1", None),
            ("network.lock.acquire.loss=1", Some(SingleFault::CutOff)),
            ("network.lock.lost-answers=1", Some(SingleFault::CutOff)),
            ("network.store.loss=1", None),
            (
                "network.store.lost-answers=1",
                Some(SingleFault::LostAnswer),
            ),
            ("network.store.delay=2", None),
            (
                "network.delay=any network.under-way=1",
                Some(SingleFault::LateRequest),
            ),
        ] {
            let parse = |setting| Override::parse(setting).unwrap();
            let overrides = Vec::from_iter(settings.split(' ').map(parse));
            let mut rows = own_rows(&file.model(None, &overrides).unwrap().program);
            rows.dedup();
            assert_eq!(rows[1..], *expected.as_slice(), "{settings}");
        }
    }
}
