//! Adds a row for the user's configured faults to the table of `check --storage`.
//!
//! The other rows each have a single fault, whereas the check itself allows all configured faults
//! together. If only the check finds a violation, the table would seem to contradict it without
//! this row.
//!
//! A *harm* is a violation that the storage must prevent, such as a lost update. The *rule* is how
//! the storage protects the data, such as a version column. The *work alone* is a model of the
//! clients and the storage without any lock.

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

/// Returns the row if the check has found a harm, and none of the rows for the configured kinds of
/// faults shows that harm or a lost update, which is worse.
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
        // The check's own verdict on that harm decides whether it fails, so this row does not.
        conclusion: Conclusion::Holds,
        repeats_token: false,
    })
}

/// The cell of this row in the second column, where the storage uses `rule`. `needs_no_lock` says
/// whether the rule is proved on the work alone with late messages.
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
        // `true` asks for the work alone with late messages.
        Some(plan) if needs_no_lock && alone::plan(&plan, true).is_some() => {
            Cell::Holds(Proof::WithoutLock)
        }
        // The last argument, 1, gives the search the whole limit of a cell.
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
    // `service` is the service that the fault affects, or `None` for a fault of a client.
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
