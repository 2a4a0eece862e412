//! Checks a lock and its storage under each single fault.

use fencepost_loader::{FENCING, Override, SingleFault, storage_of, work_of};
use fencepost_search::STATES_PER_ZONE;
use fencepost_search::meter::Purpose;
use fencepost_semantics::property::{Property, PropertyId};

use super::alone::{self, harms};
use super::answer::{Cell, StorageAnswer, StorageRow};
use crate::advice::Assessment;
use crate::plan::{CheckPlan, CheckPlanExt, EarlyEnd};
use crate::result::{CheckResult, CheckResultExt};
use crate::session::Session;
use crate::try_faults::with_settings;

/// The limit of each cell.
const STATES: usize = 400_000;

const NO_DELAY: &str = "storage-delay=0";

/// Gives a single configuration with a storage its [`StorageAnswer`].
pub fn ask_of_storage(check: &mut CheckResult, session: &mut Session) {
    let base = &*check.plan;
    let applies = check.error.is_none() && !base.checks_expectations();
    let Some(storage) = storage_of(&base.model).filter(|_| applies) else {
        return;
    };
    let mut cells = Cells { base, session };
    let (own, work) = (cells.column(&[]), work_of(&base.model));
    let has_harm = own.iter().any(|cell| matches!(cell, Cell::Violates(_)));
    let rule = Some(storage.rules()[1])
        .filter(|best| has_harm && work.is_none_or(|work| work.rule != *best));
    let fixed = rule.map(|rule| cells.column(&[format!("{FENCING}={rule}")]));
    let lock = cells.lock(&[]);
    let mut repairs = work.iter().flat_map(|work| &work.repairs);
    let repair =
        repairs.find(|set| matches!(lock, Cell::Violates(_)) && cells.lock(set) == Cell::Holds);
    let rows = SingleFault::ALL
        .into_iter()
        .enumerate()
        .map(|(index, (word, fault))| StorageRow {
            fault,
            plan: cells.plan(&[], word),
            as_it_is: own[index],
            with_rule: fixed.map(|column| column[index]),
        });
    check.storage_answer = Some(StorageAnswer {
        rows: rows.collect(),
        rule,
        lock,
        repair: repair
            .into_iter()
            .flatten()
            .flat_map(|set| Override::parse(set))
            .collect(),
    });
}

struct Cells<'a> {
    base: &'a CheckPlan,
    session: &'a mut Session,
}

impl Cells<'_> {
    fn plan(&self, settings: &[String], fault: &str) -> Option<CheckPlan> {
        let option = format!("{}={fault}", SingleFault::KEY);
        let mut settings = [settings, std::slice::from_ref(&option)].concat();
        // That finds most violations, in a fraction of the states.
        settings.extend((fault == "late-request").then(|| "network.store.under-way=1".to_owned()));
        let plan = with_settings(self.base, self.base.file()?, &settings);
        Some(
            plan.ok()?
                .metered(&self.base.meter, Some(Purpose::Fault(option))),
        )
    }

    fn column(&mut self, settings: &[String]) -> [Cell; SingleFault::ALL.len()] {
        // Late messages cover the other faults too.
        let alone = self
            .plan(&[settings, &[NO_DELAY.to_owned()]].concat(), "none")
            .and_then(|plan| alone::plan(&plan, true));
        let needs_no_lock = alone.is_some_and(|plan| self.check(plan) == Cell::Holds);
        SingleFault::ALL.map(|(word, fault)| {
            if needs_no_lock {
                return Cell::Holds;
            }
            let Some(plan) = self.plan(settings, word) else {
                return Cell::NotModelled;
            };
            match self.check(CheckPlan {
                properties: harms(&plan.model),
                ..plan
            }) {
                // With one message in flight, no write can overtake the same client's last.
                Cell::Holds if fault == SingleFault::LateRequest => Cell::Undecided,
                cell => cell,
            }
        })
    }

    fn lock(&mut self, settings: &[String]) -> Cell {
        let unfenced = [settings, &[format!("{FENCING}=off"), NO_DELAY.to_owned()]].concat();
        self.plan(&unfenced, "none")
            .map_or(Cell::NotModelled, |plan| {
                let own = [Property::BeliefOverlap, Property::StuckLock].map(PropertyId::from);
                let mut properties = [&harms(&plan.model)[..], &own].concat();
                properties.retain(|id| plan.model.why_inapplicable(*id).is_none());
                self.check(CheckPlan { properties, ..plan })
            })
    }

    fn check(&mut self, mut plan: CheckPlan) -> Cell {
        // The table takes nothing that a later verdict may need.
        if self.session.budget.is_reserved() {
            return Cell::Undecided;
        }
        plan.early_end = Some(EarlyEnd {
            decisive: plan.properties.clone(),
            states: 0,
        });
        let states = STATES
            / plan
                .model
                .program
                .timing
                .as_ref()
                .map_or(1, |_| STATES_PER_ZONE);
        let Ok(check) = self.session.check_repeatably(plan, &|_, _| states, None) else {
            return Cell::Undecided;
        };
        let has = |row, assessment| Assessment::of(row, false) == assessment;
        match check.rows().find(|row| has(*row, Assessment::Violated)) {
            Some(row) => Cell::Violates(row.id),
            None if check.error.is_none()
                && check.rows().all(|row| has(row, Assessment::Holds)) =>
            {
                Cell::Holds
            }
            None => Cell::Undecided,
        }
    }
}
