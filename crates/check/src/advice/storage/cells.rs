//! [`Cells`]: decides what one fault does to a lock and its storage.

use fencepost_document::duration;
use fencepost_loader::{FENCING, HARMS, Override, SingleFault};
use fencepost_search::meter::Purpose;
use fencepost_semantics::property::{Property, PropertyId};

use super::answer::{Cell, StorageRow};
use crate::advice::derived::{DerivedCheck, limits};
use crate::advice::results::Assessment;
use crate::plan::check_plan::CheckPlan;
use crate::run::session::Session;
use crate::run::storage_alone::{self, harms};

const NO_DELAY: &str = "storage-delay=0";

/// One late request at a time shows most harms, in a fraction of the states. That proves nothing, because
/// no write can then overtake the same client's last.
const ONE_IN_FLIGHT: &str = "network.store.under-way=1";

/// A brief try gets the states of one among so many attempts.
const BRIEF_ATTEMPTS: usize = 8;

/// The checks under one fault.
pub(super) struct Cells<'a> {
    pub session: &'a mut Session,
    pub base: &'a CheckPlan,
    /// The value of `only-fault`.
    pub fault: &'static str,
}

impl<'a> Cells<'a> {
    pub(super) fn without_fault(session: &'a mut Session, base: &'a CheckPlan) -> Self {
        Cells {
            session,
            base,
            fault: "none",
        }
    }

    fn only(&self) -> String {
        format!("{}={}", SingleFault::KEY, self.fault)
    }

    /// `restrictions` apply to the fault itself, and so come after it.
    fn load(&self, settings: &[String], restrictions: &[String]) -> Option<CheckPlan> {
        let all = [settings, &[self.only()], restrictions].concat();
        self.base
            .with_settings(self.base.file.as_deref()?, &all)
            .ok()
    }

    /// Whether the work alone is safe with late messages, which cover every other fault.
    pub(super) fn needs_no_lock(&mut self, settings: &[String]) -> bool {
        let prompt = self.load(&[settings, &[NO_DELAY.to_owned()]].concat(), &[]);
        let Some(alone) = prompt.and_then(|plan| storage_alone::plan(&plan, true)) else {
            return false;
        };
        let alone = alone.metered(&self.base.meter, Some(Purpose::Fault(self.only())));
        check(
            self.session,
            &alone,
            &harms(&alone.model),
            Purpose::WorkAlone,
            1,
        ) == Cell::Holds
    }

    /// Whether the lock works, and else the first options with which it does. The `originals`, which undo
    /// the user's options, come after the model's own repairs.
    pub(super) fn lock_and_repair(
        &mut self,
        originals: impl Iterator<Item = String>,
    ) -> (Cell, Vec<Override>) {
        let stated = self
            .base
            .model
            .work
            .as_ref()
            .map_or(&[][..], |work| &work.repairs);
        let mut repairs = (stated.iter().cloned()).chain(originals.map(|setting| vec![setting]));
        let mut lock = |settings: &[String]| {
            let unfenced = self.load(&[settings, &[format!("{FENCING}=off")]].concat(), &[]);
            let properties = [HARMS, [Property::BeliefOverlap, Property::StuckLock]];
            let properties = Vec::from_iter(properties.concat().into_iter().map(PropertyId::from));
            let purpose = Purpose::Fault(self.only());
            unfenced.map_or(Cell::Error, |plan| {
                check(self.session, &plan, &properties, purpose, 1)
            })
        };
        let own = lock(&[]);
        let is_broken = matches!(own, Cell::Violates(_));
        let repair = repairs.find(|set| is_broken && lock(set) == Cell::Holds);
        let options = repair.iter().flatten();
        (own, options.flat_map(|set| Override::parse(set)).collect())
    }

    /// If its cell is `known`, the row only needs its plan.
    pub(super) fn row(
        &mut self,
        fault: SingleFault,
        settings: &[String],
        known: Option<Cell>,
    ) -> StorageRow {
        // A harm that needs no fault is found far sooner with one late request.
        let is_known_harm = matches!(known, Some(Cell::Violates(_)));
        let one =
            (is_known_harm && fault == SingleFault::LateRequest).then(|| ONE_IN_FLIGHT.to_owned());
        let mut plan = self.load(settings, one.as_slice());
        let is_absent =
            fault == SingleFault::Restart && !self.base.model.storage_faults.has_restart;
        let as_it_is = match &mut plan {
            _ if known == Some(Cell::Holds) => Cell::Holds,
            None if is_absent => Cell::NotModelled,
            None => Cell::Error,
            Some(_) if known.is_some() => known.unwrap_or_default(),
            Some(plan) if fault == SingleFault::LateRequest => self.late_request(plan, settings),
            Some(plan) if fault == SingleFault::CutOff => self.cut_off(plan, settings),
            Some(plan) => self.decide(plan, settings, &harms(&plan.model)),
        };
        let unloaded = || {
            let mut plan = self.base.clone();
            plan.overrides.retain(|own| own.key() != SingleFault::KEY);
            plan.overrides
                .push(Override::new(SingleFault::KEY, self.fault));
            plan
        };
        StorageRow {
            fault: Some(fault),
            plan: plan.unwrap_or_else(unloaded),
            as_it_is,
            with_rule: None,
        }
    }

    /// Lost renewals are a part of this fault, and show most of its harms in far fewer states.
    fn cut_off(&mut self, plan: &mut CheckPlan, settings: &[String]) -> Cell {
        let (renewals, all) = (
            format!("{}=lost-renewals", SingleFault::KEY),
            harms(&plan.model),
        );
        if let Some(probe) = self.load(settings, std::slice::from_ref(&renewals))
            && let harm @ Cell::Violates(_) =
                check(self.session, &probe, &all, Purpose::Fault(renewals), 2)
        {
            return harm;
        }
        self.decide(plan, settings, &all)
    }

    /// The worst harm goes first, because a search for all would end at a repeated write. Each probe has
    /// only some of the executions, and the one with the plainest counterexample comes first.
    fn late_request(&mut self, plan: &mut CheckPlan, settings: &[String]) -> Cell {
        let (all, shortest) = (harms(&plan.model), shortest_delays(plan));
        let (worst, others) = all.split_at(all.len().min(1));
        let one = vec![ONE_IN_FLIGHT.to_owned()];
        let probes = [
            (one.clone(), BRIEF_ATTEMPTS),
            (Vec::from_iter(fixed_late_delay(plan)), BRIEF_ATTEMPTS),
            ([one, shortest].concat(), 1),
        ];
        for (restrictions, attempts) in probes {
            let purpose = Purpose::Fault(self.only());
            if let Some(probe) = self.load(settings, &restrictions)
                && let harm @ Cell::Violates(_) =
                    check(self.session, &probe, worst, purpose, attempts)
            {
                *plan = probe;
                return harm;
            }
        }
        match self.decide(plan, settings, worst) {
            first @ (Cell::Holds | Cell::Undecided) if !others.is_empty() => {
                match self.decide(plan, settings, others) {
                    Cell::Holds => first,
                    second => second,
                }
            }
            first => first,
        }
    }

    /// If only the shortest delays show a harm, their plan replaces this one.
    fn decide(&mut self, plan: &mut CheckPlan, settings: &[String], harms: &[PropertyId]) -> Cell {
        let (shortest, purpose) = (shortest_delays(plan), Purpose::Fault(self.only()));
        let attempts = if shortest.is_empty() { 1 } else { 2 };
        let cell = check(self.session, plan, harms, purpose.clone(), attempts);
        if cell == Cell::Undecided
            && attempts > 1
            && let Some(smaller) = self.load(settings, &shortest)
            && let harm @ Cell::Violates(_) =
                check(self.session, &smaller, harms, purpose, attempts)
        {
            *plan = smaller;
            return harm;
        }
        cell
    }
}

/// Checks the properties that apply, with one attempt's share of a cell's limit.
pub(super) fn check(
    session: &mut Session,
    plan: &CheckPlan,
    properties: &[PropertyId],
    purpose: Purpose,
    attempts: usize,
) -> Cell {
    let mut properties = properties.to_vec();
    properties.retain(|id| plan.model.why_inapplicable(*id).is_none());
    let Ok(check) = session.check_derived(DerivedCheck {
        decisive: properties.clone(),
        purpose,
        limit: &mut limits::of_cell(plan, attempts),
        plan: CheckPlan {
            properties,
            ..plan.clone()
        },
    }) else {
        return Cell::Undecided;
    };
    let has = |row, assessment| Assessment::of(row, false) == assessment;
    match check.rows().find(|row| has(*row, Assessment::Violated)) {
        Some(row) => Cell::Violates(row.id),
        None if check.error.is_some() => Cell::Error,
        None if check.rows().all(|row| has(row, Assessment::Holds)) => Cell::Holds,
        None => Cell::Undecided,
    }
}

/// The setting with which each message of the storage takes twice its timeout, and so outlasts most leases.
fn fixed_late_delay(plan: &CheckPlan) -> Option<String> {
    let timeout = &plan.model.work.as_ref()?.timeout;
    let delay = match duration::parse(timeout) {
        Ok(nanos) => duration::literal(nanos.saturating_mul(2)),
        Err(_) => (2 * u32::from(timeout.parse::<u16>().ok()?)).to_string(),
    };
    Some(format!("network.store.delay={delay}"))
}

/// The settings that fix each of the lock's ranges of delays at its minimum, which only removes executions.
fn shortest_delays(plan: &CheckPlan) -> Vec<String> {
    let program = &plan.model.program;
    let services = (0..).zip(&program.services);
    let of_lock = services.filter(|(id, _)| Some(*id) != program.storage);
    let settings = of_lock.filter_map(|(id, service)| {
        let delay = program.network.delay(id)?;
        let least = match &program.timing {
            Some(timing) => format!("\"{}\"", duration::format(timing.duration(delay.least))),
            None => delay.least.to_string(),
        };
        (!delay.endless && delay.least != delay.most)
            .then(|| format!("network.{}.delay=[{least},{least}]", service.name))
    });
    settings.collect()
}
