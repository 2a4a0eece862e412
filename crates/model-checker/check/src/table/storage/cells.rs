//! [`Cells`] decides what one fault does to a lock and its storage, for the table that `check --storage` prints.
//!
//! - The table has a *row* for each single fault. A *column* is the configuration as it is, or with a fix. A *cell* is the result for
//!   one fault in one column.
//! - A *harm* is what the storage must prevent: a lost update, or a repeated write.
//! - The *rule* is how the storage protects the data, for example by checking fencing tokens. The *work* is what a client does with the
//!   storage. If the *work alone*, without any lock, is safe under the rule, no row needs a search.
//! - A cell is *advice* if it can no longer change the exit code. Such a cell gets less effort.
//! - A *probe* is a search of a restricted model with fewer executions. It can find a harm quickly, but proves nothing.
//! - A cell has a fixed limit on states. A search with `attempts = n` gets the n-th part of that limit, so a larger number means a
//!   shorter search.

use std::sync::Arc;

use fencepost_compiler::with_servers_in_step;
use fencepost_document::duration;
use fencepost_loader::{FENCING, HARMS, Override, SingleFault, TokenProof};
use fencepost_search::meter::Purpose;
use fencepost_semantics::property::{Property, PropertyId};

use super::alone::{self, harms};
use super::answer::{Cell, StorageRow};
use super::proof::Proof;
use crate::derived::{DerivedCheck, limits};
use crate::plan::check_plan::{CheckPlan, EarlyEnd, Extent};
use crate::run::session::Session;
use crate::verdict::assessment::Assessment;
use crate::verdict::searched::Searched;
use crate::verdict::status::Conclusion;

const NO_DELAY: &str = "storage-delay=0";

/// One late request at a time shows most harms, in a fraction of the states. That proves nothing, because no write can then overtake
/// the same client's previous write.
const ONE_IN_FLIGHT: &str = "network.store.under-way=1";

/// A brief probe gets the cell's limit on states divided by this number.
const BRIEF_ATTEMPTS: usize = 8;

/// Most harms need only this many clients.
const FEWEST_CLIENTS: usize = 2;

/// If a cell is advice, and is safe with the fewest clients, the limit of its search with all clients is divided by this number.
const ATTEMPTS_WITH_MORE_CLIENTS: usize = 4;

/// If a cell is advice, it gets fewer states for a service with more servers than this, because each state then takes longer.
const USUAL_SERVERS: usize = 4;

/// What is known before the cells of a column are searched.
#[derive(Clone, Copy, Default)]
pub(crate) struct Column {
    /// Whether its cells can no longer change the exit code. A search that is all but certain to be cut off is then left out.
    pub is_advice: bool,
    /// Whether its rule is proved on the work alone, which decides every row.
    pub needs_no_lock: bool,
    /// Whether its rule is proved for any lock whose tokens are unique.
    pub needs_only_tokens: bool,
}

/// The checks under one fault.
pub(crate) struct Cells<'a> {
    pub session: &'a mut Session,
    pub base: &'a CheckPlan,
    pub fault: SingleFault,
    pub column: Column,
}

impl<'a> Cells<'a> {
    pub(crate) fn without_fault(session: &'a mut Session, base: &'a CheckPlan) -> Self {
        Cells {
            session,
            base,
            fault: SingleFault::None,
            column: Column::default(),
        }
    }

    /// The setting `only-fault=...` that selects this fault.
    fn only(&self) -> String {
        format!("{}={}", SingleFault::KEY, self.fault.word())
    }

    /// Plans the check under this fault, with further `settings`. The `restrictions` apply to the fault itself, and so come after it.
    /// Returns `None` if the model does not load.
    fn load(&self, settings: &[String], restrictions: &[String]) -> Option<CheckPlan> {
        let file = self.base.file.as_deref()?;
        let with = |only: &[String]| {
            let all = [settings, only, restrictions].concat();
            self.base.with_settings(file, &all).ok()
        };
        // An option that completes the check's own fault, such as the length of its pause, is valid only after that.
        let is_own = self.base.model.storage_faults.only == Some(self.fault);
        let mut plan = with(&[self.only()]).or_else(|| is_own.then(|| with(&[]))?)?;
        plan.accept(&self.base.accepted);
        Some(plan)
    }

    /// Whether the row has the model of the check itself. `only-fault.KEY` can weaken the fault of `only-fault`.
    pub(crate) fn is_of_base(&self) -> bool {
        (self.load(&[], &[])).is_some_and(|row| row.model.program == self.base.model.program)
    }

    /// The plan of a row whose model is not loaded. Only its options are right, and its model is still the model of the base.
    fn unloaded(&self) -> CheckPlan {
        let mut plan = self.base.clone();
        plan.overrides.retain(|own| own.key() != SingleFault::KEY);
        (plan.overrides).push(Override::new(SingleFault::KEY, self.fault.word()));
        plan
    }

    /// Whether the work alone is safe with late messages, which cover every other fault.
    pub(crate) fn needs_no_lock(&mut self, settings: &[String]) -> bool {
        self.is_safe_alone(settings, alone::plan_for_table)
    }

    /// Whether the work alone is safe, provided that the lock's tokens are unique.
    pub(crate) fn needs_only_tokens(&mut self) -> bool {
        self.is_safe_alone(&[], alone::plan_with_tokens)
    }

    fn is_safe_alone(
        &mut self,
        settings: &[String],
        plan_alone: fn(&CheckPlan) -> Option<CheckPlan>,
    ) -> bool {
        let prompt = self.load(&[settings, &[NO_DELAY.to_owned()]].concat(), &[]);
        let Some(work) = prompt.as_ref().and_then(plan_alone) else {
            return false;
        };
        let work = work.metered(&self.base.meter, Some(Purpose::Fault(self.only())));
        let harms = harms(&work.model);
        check(self.session, &work, &harms, Purpose::WorkAlone, 1).holds()
    }

    /// Whether no two runs of a thread present the same token. The faults of the storage only change what the work returns.
    pub(crate) fn has_unique_tokens(&mut self, settings: &[String]) -> bool {
        let of_lock = match self.fault {
            SingleFault::LateRequest | SingleFault::LostAnswer => SingleFault::None,
            other => other,
        };
        let cells = self.with_fault(of_lock);
        let with_tokens = |plan: CheckPlan| {
            let (file, variant) = (cells.base.file.as_ref()?, plan.variant.as_deref());
            // The user's code need not fit this work: it may pass no token. The cell's own model is then searched.
            let model = file
                .token_model(variant, &plan.overrides, TokenProof::OfLock)
                .ok()?;
            Some(CheckPlan { model, ..plan })
        };
        // The work in the model for tokens is built so that a token that is used twice violates `duplicate-effect`.
        let repeat = PropertyId::from(Property::DuplicateEffect);
        let plan = cells
            .load(settings, &[NO_DELAY.to_owned()])
            .and_then(with_tokens);
        let plan = plan.filter(|plan| plan.model.why_inapplicable(repeat).is_none());
        let purpose = Purpose::Fault(cells.only());
        plan.is_some_and(|plan| check(cells.session, &plan, &[repeat], purpose, 1).holds())
    }

    pub(crate) fn with_fault(&mut self, fault: SingleFault) -> Cells<'_> {
        Cells {
            session: self.session,
            fault,
            ..*self
        }
    }

    /// Like [`check`], but runs two probes first: one in which all servers get each message at the same time, and one with the fewest
    /// clients, while the other clients stay idle.
    fn check(&mut self, plan: &CheckPlan, harms: &[PropertyId], attempts: usize) -> Cell {
        let purpose = Purpose::Fault(self.only());
        if let Some(program) = with_servers_in_step(&plan.model.program) {
            let mut in_step = plan.clone();
            in_step.model.program = Arc::new(program);
            if let harm @ Cell::Violates(_) = self.check(&in_step, harms, attempts) {
                return harm;
            }
        }
        let services = plan.model.program.services.iter();
        let servers = services.map(|service| usize::from(service.servers)).max();
        let servers = servers.filter(|_| self.column.is_advice).unwrap_or(1);
        let attempts = attempts * servers.div_ceil(USUAL_SERVERS);
        let Some(program) = plan.model.program.with_idle_clients(FEWEST_CLIENTS) else {
            return check(self.session, plan, harms, purpose, attempts);
        };
        let mut fewer = plan.clone();
        fewer.model.program = Arc::new(program);
        let attempts = match check(self.session, &fewer, harms, purpose.clone(), attempts) {
            harm @ Cell::Violates(_) => return harm,
            _ if !self.column.is_advice => attempts,
            Cell::Holds(_) => attempts * ATTEMPTS_WITH_MORE_CLIENTS,
            open => return open,
        };
        check(self.session, plan, harms, purpose, attempts)
    }

    /// Checks whether the lock itself works, with fencing off. If it does not, also returns the first options with which it does. The
    /// `originals`, which undo the user's options, are tried after the repairs that the model states.
    pub(crate) fn lock_and_repair(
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
        let repair = repairs.find(|set| is_broken && lock(set).holds());
        let options = repair.iter().flatten();
        (own, options.flat_map(|set| Override::parse(set)).collect())
    }

    /// Decides the row of this fault. The harms in `proved` need no search. `known` is a harm that happens without any fault, and so
    /// happens in every row.
    pub(crate) fn row(
        &mut self,
        settings: &[String],
        proved: &[PropertyId],
        known: Option<PropertyId>,
    ) -> StorageRow {
        let (base, fault) = (self.base, self.fault);
        let is_left_out = base.model.storage_faults.leave_out(fault);
        if is_left_out && base.extent < Extent::Report {
            return StorageRow {
                fault: Some(fault),
                plan: self.unloaded(),
                as_it_is: Cell::Undecided,
                conclusion: Conclusion::Holds,
                repeats_token: false,
            };
        }
        // A harm that needs no fault is found far sooner with one late request.
        let one = known.filter(|_| fault == SingleFault::LateRequest);
        let loaded = self.load(settings, one.map(|_| ONE_IN_FLIGHT.to_owned()).as_slice());
        let is_loaded = loaded.is_some();
        let mut plan = loaded.unwrap_or_else(|| self.unloaded());
        let mut open = harms(&plan.model);
        let without_search = if self.column.needs_no_lock {
            Proof::WithoutLock
        } else if open.is_empty() {
            Proof::NoHarm
        } else {
            Proof::Verdict
        };
        open.retain(|id| !self.column.needs_no_lock && !proved.contains(id));
        // A search ends at its first harm, so the required harms are searched separately. An accepted harm could otherwise hide them.
        let (required, accepted): (Vec<_>, Vec<_>) =
            open.iter().partition(|id| plan.requires(**id));
        let mut cell = |harms: &[PropertyId]| match known {
            _ if harms.is_empty() => Cell::Holds(without_search),
            _ if fault == SingleFault::Restart && !base.model.storage_faults.has_restart => {
                Cell::ForgetsNothing
            }
            _ if !is_loaded => Cell::Error,
            Some(harm) => Cell::Violates(harm),
            None if self.column.needs_only_tokens && self.has_unique_tokens(settings) => {
                Cell::Holds(Proof::UniqueTokens)
            }
            None if fault == SingleFault::LateRequest => {
                self.late_request(&mut plan, settings, harms)
            }
            None if fault == SingleFault::CutOff => self.cut_off(&mut plan, settings, harms),
            None => self.decide(&mut plan, settings, harms),
        };
        let deciding = cell(&required);
        let as_it_is = match deciding {
            Cell::Holds(_) if !accepted.is_empty() => cell(&accepted),
            other => other,
        };
        let conclusion = if is_left_out {
            Conclusion::Holds
        } else {
            deciding.conclusion()
        };
        StorageRow {
            fault: Some(fault),
            plan,
            as_it_is,
            conclusion,
            repeats_token: false,
        }
    }

    /// Decides the cell of the fault `CutOff`. Its parts, tried one at a time, show most of its harms in far fewer states. The plan of
    /// a part that shows a harm replaces `plan`.
    fn cut_off(&mut self, plan: &mut CheckPlan, settings: &[String], harms: &[PropertyId]) -> Cell {
        let mut has_large_part = false;
        for (_, fault) in SingleFault::PARTS_OF_CUT_OFF {
            let restrictions = match fault {
                SingleFault::LateMessages => one_message_to_lock(plan),
                _ => Vec::new(),
            };
            let mut part = self.with_fault(fault);
            let Some(probe) = part.load(settings, &restrictions) else {
                continue;
            };
            let cell = part.check(&probe, harms, 2);
            if let Cell::Violates(_) = cell {
                *plan = probe;
                return cell;
            }
            has_large_part |= cell == Cell::Undecided;
        }
        // If a part is undecided, the whole fault is too large for a proof. With a rule that checks tokens, a harm would have shown as
        // a repeated token.
        if has_large_part && (self.column.is_advice || self.column.needs_only_tokens) {
            return Cell::Undecided;
        }
        self.check(plan, harms, 1)
    }

    /// Decides the cell of a late request. The worst harm is searched first, because a search for all harms would end at a repeated
    /// write. Each probe has only some of the executions, and the probe with the simplest counterexample comes first.
    fn late_request(
        &mut self,
        plan: &mut CheckPlan,
        settings: &[String],
        harms: &[PropertyId],
    ) -> Cell {
        let shortest = shortest_delays(plan);
        let (worst, others) = harms.split_at(1);
        let one = vec![ONE_IN_FLIGHT.to_owned()];
        // If the lock's messages have a range of delays, the first probe is usually cut off. The order of the probes
        // changes only the row's command, which the short report on a failed check does not print.
        let postpones_first =
            !shortest.is_empty() && self.column.is_advice && self.base.early_end.is_some();
        // Each probe is a list of restrictions, and the number by which its limit on states is divided.
        let mut probes = [
            (one.clone(), BRIEF_ATTEMPTS),
            (Vec::from_iter(fixed_late_delay(plan)), BRIEF_ATTEMPTS),
            ([one, shortest].concat(), 1),
        ];
        if postpones_first {
            probes.swap(0, 1);
        }
        for (restrictions, attempts) in probes {
            if let Some(probe) = self.load(settings, &restrictions)
                && let harm @ Cell::Violates(_) = self.check(&probe, worst, attempts)
            {
                *plan = probe;
                return harm;
            }
        }
        match self.decide(plan, settings, worst) {
            first @ (Cell::Holds(_) | Cell::Undecided) if !others.is_empty() => {
                match self.decide(plan, settings, others) {
                    Cell::Holds(_) => first,
                    second => second,
                }
            }
            first => first,
        }
    }

    /// Searches the whole model. If that is undecided, it tries again with the lock's delays fixed at their minimum. If that probe
    /// shows a harm, its plan replaces `plan`.
    fn decide(&mut self, plan: &mut CheckPlan, settings: &[String], harms: &[PropertyId]) -> Cell {
        let shortest = shortest_delays(plan);
        let attempts = if shortest.is_empty() { 1 } else { 2 };
        let cell = self.check(plan, harms, attempts);
        if cell == Cell::Undecided
            && attempts > 1
            && let Some(smaller) = self.load(settings, &shortest)
            && let harm @ Cell::Violates(_) = self.check(&smaller, harms, attempts)
        {
            *plan = smaller;
            return harm;
        }
        cell
    }
}

/// Checks the properties that apply, with one attempt's share of a cell's limit.
pub(crate) fn check(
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

/// Checks the required harms of a row within the caller's limits alone.
pub(super) fn check_fully(
    session: &mut Session,
    row: &CheckPlan,
    max_states: Option<usize>,
) -> Cell {
    let mut plan = row.clone();
    plan.properties = harms(&row.model);
    plan.properties.retain(|id| row.requires(*id));
    plan.early_end = Some(EarlyEnd {
        decisive: plan.properties.clone(),
        states: 0,
    });
    let check = session.check_one(plan, max_states);
    check.map_or(Cell::Undecided, |check| cell_of(&check))
}

fn cell_of(check: &Searched) -> Cell {
    let has = |row, assessment| Assessment::of(row, false) == assessment;
    match check
        .properties()
        .find(|row| has(*row, Assessment::Violated))
    {
        Some(row) => Cell::Violates(row.id),
        None if check.error.is_some() => Cell::Error,
        None if check.properties().all(|row| has(row, Assessment::Holds)) => {
            Cell::Holds(Proof::Search)
        }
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

/// The settings that allow only one message in flight to each of the lock's services, which only removes executions.
fn one_message_to_lock(plan: &CheckPlan) -> Vec<String> {
    let program = &plan.model.program;
    let services = program.services.iter_enumerated();
    let of_lock = services.filter(|(id, _)| Some(*id) != program.storage);
    Vec::from_iter(of_lock.map(|(_, service)| format!("network.{}.under-way=1", service.name)))
}

/// The settings that fix each of the lock's ranges of delays at its minimum, which only removes executions.
fn shortest_delays(plan: &CheckPlan) -> Vec<String> {
    let program = &plan.model.program;
    let services = program.services.iter_enumerated();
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
