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

/// This shows most harms of a late request, in a fraction of the states. It proves nothing, because
/// no write can then overtake the same client's last.
const ONE_IN_FLIGHT: &str = "network.store.under-way=1";

/// Gives a single configuration with a storage its [`StorageAnswer`].
pub fn ask_of_storage(check: &mut CheckResult, session: &mut Session) {
    let base = &*check.plan;
    let applies = check.error.is_none() && !base.checks_expectations();
    let Some(storage) = storage_of(&base.model).filter(|_| applies) else {
        return;
    };
    let mut cells = Cells { base, session };
    let (mut own, work) = (cells.column(&[]), work_of(&base.model));
    // The check of one row has no limit on its states.
    let violated = |id: &PropertyId| {
        let row = check.properties.get(id);
        row.is_some_and(|row| Assessment::of(row, false) == Assessment::Violated)
    };
    let harm = harms(&base.model).into_iter().find(violated);
    let last = base.overrides.last().map(Override::argument);
    for (row, (word, _)) in own.iter_mut().zip(SingleFault::ALL) {
        if let Some(harm) = harm.filter(|_| last == Some(only(word))) {
            row.as_it_is = Cell::Violates(harm);
        }
    }
    let has_harm = own
        .iter()
        .any(|row| matches!(row.as_it_is, Cell::Violates(_)));
    let rule = Some(storage.rules()[1])
        .filter(|best| has_harm && work.is_none_or(|work| work.rule != *best));
    if let Some(rule) = rule {
        for (row, fixed) in own
            .iter_mut()
            .zip(cells.column(&[format!("{FENCING}={rule}")]))
        {
            row.with_rule = Some(fixed.as_it_is);
        }
    }
    let lock = cells.lock(&[]);
    let mut repairs = work.iter().flat_map(|work| &work.repairs);
    let repair =
        repairs.find(|set| matches!(lock, Cell::Violates(_)) && cells.lock(set) == Cell::Holds);
    check.storage_answer = Some(StorageAnswer {
        rows: own.into(),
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

fn only(fault: &str) -> String {
    format!("{}={fault}", SingleFault::KEY)
}

impl Cells<'_> {
    /// `later` settings apply to the fault itself.
    fn plan(&self, settings: &[String], fault: &str, later: Option<&str>) -> Option<CheckPlan> {
        let mut settings = [settings, &[only(fault)]].concat();
        settings.extend(later.map(str::to_owned));
        let plan = with_settings(self.base, self.base.file()?, &settings).ok()?;
        Some(plan.metered(&self.base.meter, Some(Purpose::Fault(only(fault)))))
    }

    fn column(&mut self, settings: &[String]) -> [StorageRow; SingleFault::ALL.len()] {
        // Late messages cover the other faults too.
        let alone = self
            .plan(&[settings, &[NO_DELAY.to_owned()]].concat(), "none", None)
            .and_then(|plan| alone::plan(&plan, true));
        let needs_no_lock = alone.is_some_and(|plan| self.check(plan) == Cell::Holds);
        SingleFault::ALL.map(|(word, fault)| {
            let mut row = |later| {
                let plan = self.plan(settings, word, later);
                let as_it_is = match &plan {
                    _ if needs_no_lock => Cell::Holds,
                    None => Cell::NotModelled,
                    Some(plan) => self.check(CheckPlan {
                        properties: harms(&plan.model),
                        ..plan.clone()
                    }),
                };
                StorageRow {
                    fault,
                    plan,
                    as_it_is,
                    with_rule: None,
                }
            };
            let probe = (fault == SingleFault::LateRequest).then(|| row(Some(ONE_IN_FLIGHT)));
            probe
                .filter(|probe| matches!(probe.as_it_is, Cell::Violates(_)))
                .unwrap_or_else(|| row(None))
        })
    }

    fn lock(&mut self, settings: &[String]) -> Cell {
        let unfenced = [settings, &[format!("{FENCING}=off")]].concat();
        self.plan(&unfenced, "none", None)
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
