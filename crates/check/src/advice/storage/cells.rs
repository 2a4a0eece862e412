//! [`Cells`]: decides what one fault does to a lock and its storage.

use fencepost_document::duration;
use fencepost_loader::{FENCING, HARMS, Override, SingleFault};
use fencepost_search::meter::Purpose;
use fencepost_semantics::property::{Property, PropertyId};

use super::answer::{Cell, StorageRow};
use crate::advice::derived::{DerivedCheck, limits};
use crate::advice::results::Assessment;
use crate::plan::check_plan::{CheckPlan, EarlyEnd};
use crate::run::session::Session;
use crate::run::storage_alone::{self, harms};
use crate::verdict::result::CheckResult;
use crate::verdict::status::Conclusion;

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
    pub fault: SingleFault,
}

impl<'a> Cells<'a> {
    pub(super) fn without_fault(session: &'a mut Session, base: &'a CheckPlan) -> Self {
        Cells {
            session,
            base,
            fault: SingleFault::None,
        }
    }

    fn only(&self) -> String {
        format!("{}={}", SingleFault::KEY, self.fault.word())
    }

    /// `restrictions` apply to the fault itself, and so come after it.
    fn load(&self, settings: &[String], restrictions: &[String]) -> Option<CheckPlan> {
        let all = [settings, &[self.only()], restrictions].concat();
        let file = self.base.file.as_deref()?;
        let mut plan = self.base.with_settings(file, &all).ok()?;
        plan.accept(&self.base.accepted);
        Some(plan)
    }

    /// Whether the work alone is safe with late messages, which cover every other fault.
    pub(super) fn needs_no_lock(&mut self, settings: &[String]) -> bool {
        let prompt = self.load(&[settings, &[NO_DELAY.to_owned()]].concat(), &[]);
        let Some(alone) = prompt.and_then(|plan| storage_alone::plan_for_table(&plan)) else {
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

    /// The harms that are `proved` need no search. A harm that needs no fault is `known` for every row.
    pub(super) fn row(
        &mut self,
        settings: &[String],
        proved: &[PropertyId],
        known: Option<PropertyId>,
    ) -> StorageRow {
        let (base, fault) = (self.base, self.fault);
        // A harm that needs no fault is found far sooner with one late request.
        let one = known.filter(|_| fault == SingleFault::LateRequest);
        let loaded = self.load(settings, one.map(|_| ONE_IN_FLIGHT.to_owned()).as_slice());
        let is_loaded = loaded.is_some();
        let mut plan = loaded.unwrap_or_else(|| {
            let mut plan = base.clone();
            plan.overrides.retain(|own| own.key() != SingleFault::KEY);
            plan.overrides
                .push(Override::new(SingleFault::KEY, fault.word()));
            plan
        });
        let mut open = harms(&plan.model);
        open.retain(|id| !proved.contains(id));
        // A search ends at its first harm, so an accepted one must not hide a required one.
        let (required, accepted): (Vec<_>, Vec<_>) =
            open.iter().partition(|id| plan.requires(**id));
        let mut cell = |harms: &[PropertyId]| match known {
            _ if harms.is_empty() => Cell::Holds,
            _ if fault == SingleFault::Restart && !base.model.storage_faults.has_restart => {
                Cell::NotModelled
            }
            _ if !is_loaded => Cell::Error,
            Some(harm) => Cell::Violates(harm),
            None if fault == SingleFault::LateRequest => {
                self.late_request(&mut plan, settings, harms)
            }
            None if fault == SingleFault::CutOff => self.cut_off(&mut plan, settings, harms),
            None => self.decide(&mut plan, settings, harms),
        };
        let deciding = cell(&required);
        let as_it_is = match deciding {
            Cell::Holds => cell(&accepted),
            other => other,
        };
        let conclusion = if base.model.storage_faults.leave_out(fault) {
            Conclusion::Holds
        } else {
            deciding.conclusion()
        };
        StorageRow {
            fault: Some(fault),
            plan,
            as_it_is,
            conclusion,
            with_rule: None,
        }
    }

    /// The parts of this fault show most of its harms in far fewer states. One that does replaces the plan.
    fn cut_off(&mut self, plan: &mut CheckPlan, settings: &[String], harms: &[PropertyId]) -> Cell {
        for (_, fault) in SingleFault::PARTS_OF_CUT_OFF {
            let (session, base) = (&mut *self.session, self.base);
            let part = Cells {
                session,
                base,
                fault,
            };
            let purpose = Purpose::Fault(part.only());
            if let Some(probe) = part.load(settings, &[])
                && let harm @ Cell::Violates(_) = check(part.session, &probe, harms, purpose, 2)
            {
                *plan = probe;
                return harm;
            }
        }
        check(self.session, plan, harms, Purpose::Fault(self.only()), 1)
    }

    /// The worst harm goes first, because a search for all would end at a repeated write. Each probe has
    /// only some of the executions, and the one with the plainest counterexample comes first.
    fn late_request(
        &mut self,
        plan: &mut CheckPlan,
        settings: &[String],
        harms: &[PropertyId],
    ) -> Cell {
        let shortest = shortest_delays(plan);
        let (worst, others) = harms.split_at(1);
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
    let check = session.check_derived(DerivedCheck {
        decisive: properties.clone(),
        purpose,
        limit: &mut limits::of_cell(plan, attempts),
        plan: CheckPlan {
            properties,
            ..plan.clone()
        },
    });
    check.map_or(Cell::Undecided, |check| cell_of(&check))
}

/// Checks the required harms of a row within the user's limits alone.
pub(super) fn check_fully(session: &mut Session, row: &CheckPlan) -> Cell {
    let mut plan = row.clone();
    plan.properties = harms(&row.model);
    plan.properties.retain(|id| row.requires(*id));
    plan.early_end = Some(EarlyEnd {
        decisive: plan.properties.clone(),
        states: 0,
    });
    let check = session.check_one(plan, None);
    check.map_or(Cell::Undecided, |check| cell_of(&check))
}

fn cell_of(check: &CheckResult) -> Cell {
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
