//! Runs stateright's breadth-first search at one precision, and judges what it reaches.
//!
//! With several properties, stateright keeps the last counterexample of each, not the first. With
//! several threads it is not breadth-first, and with one it ignores its timeout. So it gets one
//! thread and one property, "go on". It cannot see that one zone covers another, so it is given
//! only the successors that the store admits.

use std::hash::{Hash, Hasher};
use std::mem;
use std::sync::{Arc, Mutex, MutexGuard};
use std::time::Instant;

use fencepost_dbm::Zone;
use stateright::{Checker, Model, Property};

use super::findings::{Confirmed, Fact, Findings, Sightings};
use super::limits::{self, Growth};
use super::precision::Precision;
use super::reduction::Reduction;
use super::replay::replay;
use super::stopped_clock::{AllDeliveries, FirstDeliveries, is_instant_delivery, keeps_delivering};
use super::store::{Fingerprint, Store, key};
use super::walks::Walks;
use super::zones::{Selection, Successor, let_time_pass, successors};
use crate::limit::Limit::AtMost;
use crate::plan::Plan;
use crate::semantics::property::Evidence;
use crate::semantics::step::Path;
use crate::semantics::world::World;

/// A search that reaches so many states also looks for deep violations, with a prompt pass.
const PROMPT_AT: usize = 50_000;

/// Is told each counterexample when it is found, with the names of the properties.
pub(crate) type OnViolation = fn(&Plan, &[&str], &Path);

pub(crate) fn search(plan: &Plan, on_violation: OnViolation) -> Findings {
    Pass::new(plan, Precision::Merged, on_violation).run()
}

pub(super) struct Pass {
    plan: Arc<Plan>,
    precision: Precision,
    reduction: Option<Arc<Reduction>>,
    on_violation: OnViolation,
    began: Instant,
    /// The fact that another pass wants to have confirmed.
    goal: Option<Fact>,
    /// The precisions that have yet to be tried before the exact one, from the last to the first.
    finer: Vec<Precision>,
    has_tried_prompt: bool,
    walks: Walks,
    /// How many the pass has computed, as a measure of its work.
    successors: usize,
    /// The number of states when the pass first knew of a counterexample.
    failed_at: Option<usize>,
    findings: Findings,
    has_stopped: bool,
    store: Store,
    growth: Growth,
    first_deliveries: FirstDeliveries,
    all_deliveries: AllDeliveries,
}

#[derive(Clone, PartialEq)]
struct Node {
    number: usize,
    key: u64,
    world: World,
    zone: Arc<Zone>,
}

impl Pass {
    pub(super) fn new(plan: &Plan, precision: Precision, on_violation: OnViolation) -> Self {
        let mut plan = plan.clone();
        let settings = &plan.machine.settings;
        plan.machine.folds_resends = precision == Precision::Merged
            && settings.lockstep.is_empty()
            && !settings.network_is_set();
        Pass {
            findings: Findings {
                confirmed: Confirmed::new(&plan),
                ..Findings::default()
            },
            reduction: Reduction::new(&plan)
                .filter(|_| precision != Precision::Prompt)
                .map(Arc::new),
            plan: Arc::new(plan),
            precision,
            on_violation,
            began: Instant::now(),
            goal: None,
            finer: vec![Precision::Phased, Precision::Ordered],
            has_tried_prompt: false,
            walks: Walks::default(),
            successors: 0,
            failed_at: None,
            has_stopped: false,
            store: Store::default(),
            growth: Growth::default(),
            first_deliveries: FirstDeliveries::default(),
            all_deliveries: AllDeliveries::default(),
        }
    }

    pub(super) fn run(self) -> Findings {
        let checker = Search(Mutex::new(self))
            .checker()
            .threads(1)
            .spawn_bfs()
            .join();
        checker.model().pass().finish()
    }

    fn finish(&mut self) -> Findings {
        if !self.has_stopped {
            self.findings.is_complete = !self.precision.can_miss();
        }
        if self.findings.has_stopped_after_failure && self.findings.limit.is_some() {
            return mem::take(&mut self.findings);
        }
        if !self.has_stopped || self.findings.limit.is_some() {
            // Postponed messages may have filled the link, and hidden a violation beyond it.
            let is_cut_short = self.reduction.is_some()
                && self.findings.confirmed.full_link.is_some()
                && !self.has_stopped;
            if is_cut_short || mem::take(&mut self.all_deliveries).has_cycle() {
                return self.repeat_without_reduction();
            }
            if let state @ Some(_) = mem::take(&mut self.first_deliveries).find_cycle() {
                self.confirm(vec![Fact::StoppedClock], |store| store.trails(state));
            }
        }
        // Frees the memory for other passes.
        let has_joined = mem::take(&mut self.store).has_joined;
        self.refine(usize::MAX);
        // The executions that merging adds may be all that keeps the search from ending.
        if self.precision == Precision::Merged
            && self.findings.limit.is_some()
            && has_joined
            && !self.is_done()
        {
            self.search_exactly(None);
        }
        mem::take(&mut self.findings)
    }

    fn repeat_without_reduction(&mut self) -> Findings {
        self.store = Store::default();
        let mut plan = Plan::clone(&self.plan);
        plan.uses_reduction = false;
        self.continue_with(&plan, self.precision, self.goal.as_ref())
            .run()
    }

    /// The successors of a state, or else the initial states, that have yet to be searched.
    fn expand(&mut self, node: Option<&Node>, admitted: &mut Vec<Node>) {
        let plan = self.plan.clone();
        if let Some(node) = node {
            if !self.precision.can_miss() && self.store.is_replaced(node.number) {
                self.findings.states -= 1;
                return;
            }
            if plan.full_link(&node.world).is_some() {
                return;
            }
        }
        let state = node.map(|node| (&node.world, &*node.zone));
        let reduction = self.reduction.clone();
        let selection = match reduction.as_deref() {
            Some(reduction) => Selection::Reduced(reduction),
            None if self.precision == Precision::Prompt => Selection::Prompt,
            None => Selection::All,
        };
        successors(&plan.machine, state, selection, &mut |next| {
            if !self.has_stopped {
                self.successors += 1;
                admitted.extend(self.visit(node, next));
            }
        });
        if self.precision == Precision::Merged
            && self.findings.states >= PROMPT_AT
            && !self.has_stopped
            && !self.has_tried_prompt
        {
            self.has_tried_prompt = true;
            self.search_for(Precision::Prompt, None);
            self.has_stopped = self.is_done();
        }
        while self.precision == Precision::Merged
            && !self.has_stopped
            && self.walks.are_due(self.successors)
        {
            self.walk();
        }
        self.refine(self.findings.states);
    }

    fn walk(&mut self) {
        let mut plan = Plan::clone(&self.plan);
        plan.machine.folds_resends = false;
        let is_wanted = |fact: &Fact| fact.is_violation() && self.findings.confirmed.lacks(fact);
        if let Some((path, last)) = self.walks.walk(&plan, is_wanted) {
            let mut facts = Fact::all_of(&plan, &last);
            facts.retain(Fact::is_violation);
            self.record(facts, &path);
            self.has_stopped = self.is_done();
        }
    }

    fn visit(&mut self, from: Option<&Node>, next: Successor<'_>) -> Option<Node> {
        let Successor {
            step,
            mut world,
            zone,
            ..
        } = next;
        let zone = let_time_pass(&world, zone);
        let evidence = mem::take(&mut world.ledger.evidence);
        let key = key(&world);
        world.ledger.evidence = evidence;

        let is_covered = self.store.covers(key, &world, &zone);
        let is_new_world = is_covered.is_none();
        let is_cut = is_new_world && self.plan.contains(&world) == Ok(false);
        if is_cut || world.is_beyond_boundary {
            if let Some(from) = from {
                self.leave_boundary(from, &world);
            }
            if is_cut || self.findings.confirmed.stopped_clock.is_some() {
                return None;
            }
        }
        if let Some(from) = from
            && step.is_some_and(|step| is_instant_delivery(&self.plan.machine, step))
        {
            if self.reduction.is_some() {
                self.all_deliveries.add(from.key, key);
            } else {
                self.first_deliveries.add(from.key, key, from.number);
            }
        }
        let is_admitted = is_covered != Some(true);
        if is_admitted && !self.count_state() {
            return None;
        }
        let parent = from.map(|from| from.number);
        if is_new_world || !world.ledger.evidence.is_empty() {
            self.growth.add(&world, self.store.worlds());
            self.confirm(Fact::all_of(&self.plan, &world), |store| {
                let last = Fingerprint::new(&world, &zone);
                store
                    .trails(parent)
                    .map(|trail| [trail, vec![last]].concat())
            });
        }
        is_admitted.then(|| {
            let same = from.filter(|from| *from.zone == zone);
            let zone = same.map_or_else(|| Arc::new(zone), |from| from.zone.clone());
            let (number, zone) = self.store.insert(self.precision, parent, key, &world, zone);
            world.ledger.evidence.clear();
            Node {
                number,
                key,
                world,
                zone,
            }
        })
    }

    fn leave_boundary(&mut self, from: &Node, outside: &World) {
        if self.findings.confirmed.lacks(&Fact::StoppedClock)
            && keeps_delivering(&self.plan.machine, outside)
        {
            self.confirm(vec![Fact::StoppedClock], |store| {
                store.trails(Some(from.number))
            });
        }
    }

    /// Returns whether the limits allow another state.
    fn count_state(&mut self) -> bool {
        let states = self.findings.states;
        let has_failed = self.findings.confirmed.has_violation(&self.plan);
        self.failed_at = self.failed_at.or(Some(states)).filter(|_| has_failed);
        if let AtMost(further) = self.plan.states_after_failure
            && self
                .failed_at
                .is_some_and(|failed_at| states >= failed_at + further)
        {
            self.findings.limit = Some(format!(
                "stopped {further} states after the first counterexample"
            ));
            self.findings.has_stopped_after_failure = true;
            self.has_stopped = true;
            return false;
        }
        let Some((limit, remedy)) = limits::reached(&self.plan, self.began, states) else {
            self.findings.states += 1;
            return true;
        };
        let advice = if self.precision.can_miss() {
            String::new()
        } else {
            self.growth.advice(
                &self.plan.machine,
                self.goal.is_some(),
                self.store.worlds(),
                states,
            )
        };
        self.findings.limit = Some(format!("stopped after {limit}; {advice}, or {remedy}"));
        self.has_stopped = true;
        false
    }

    /// Tries to replay the facts that are new. One that has failed is tried less and less often.
    fn confirm(
        &mut self,
        mut facts: Vec<Fact>,
        trails: impl FnOnce(&Store) -> [Vec<Fingerprint>; 2],
    ) {
        let Findings {
            confirmed,
            unconfirmed,
            states,
            ..
        } = &mut self.findings;
        facts.retain(|fact| confirmed.lacks(fact));
        facts.retain(|fact| {
            let refine_at = Some(if fact.is_harmless() {
                usize::MAX
            } else {
                2 * *states
            });
            let first = Sightings {
                count: 0,
                refine_at,
            };
            let sightings = unconfirmed.entry(fact.clone()).or_insert(first);
            sightings.count += 1;
            sightings.count.isqrt().pow(2) == sightings.count
        });
        if facts.is_empty() {
            return;
        }
        let trails = trails(&self.store);
        let selection = self
            .reduction
            .as_deref()
            .map_or(Selection::All, Selection::Reduced);
        if let Some((path, last)) = trails
            .iter()
            .find_map(|trail| replay(&self.plan.machine, selection, trail))
        {
            let mut shown = Fact::all_of(&self.plan, &last);
            // Folded resends may fill a link in truth, but then they cut no search short.
            shown.retain(|fact| *fact != Fact::FullLink || facts.contains(fact));
            shown.extend(
                facts
                    .iter()
                    .filter(|fact| **fact == Fact::StoppedClock)
                    .cloned(),
            );
            self.record(shown, &path);
        }
        // Such a pass is meant to rule its goal out, which it no longer can.
        self.has_stopped |= matches!(self.precision, Precision::Ordered | Precision::Phased)
            && self.goal.as_ref().is_some_and(|goal| facts.contains(goal));
        self.has_stopped |= self.is_done();
    }

    /// Searches more exactly for each unconfirmed fact that is due after so many states.
    fn refine(&mut self, states: usize) {
        if self.precision != Precision::Merged {
            return;
        }
        let due = self
            .findings
            .unconfirmed
            .iter_mut()
            .filter_map(|(fact, sightings)| {
                sightings
                    .refine_at
                    .take_if(|due| *due <= states)
                    .map(|_| fact.clone())
            });
        for fact in Vec::from_iter(due) {
            let is_open = |pass: &Pass| pass.findings.confirmed.lacks(&fact) && !pass.is_done();
            if is_open(self) {
                self.search_for(Precision::Pruned, Some(&fact));
            }
            while is_open(self)
                && let Some(precision) = self.finer.pop()
            {
                let finer = self.search_for(precision, Some(&fact));
                if finer.covers_everything() {
                    (self.findings, self.has_stopped) = (finer, true);
                    return self.refine(usize::MAX);
                }
            }
            if is_open(self) && self.search_exactly(Some(&fact)) {
                return;
            }
            self.has_stopped |= self.is_done();
        }
    }

    fn record(&mut self, facts: Vec<Fact>, path: &Path) {
        let confirmed = &mut self.findings.confirmed;
        let violated = self.plan.checked().enumerate().filter(|&(property, _)| {
            let violation = Fact::Evidence {
                property,
                evidence: Evidence::Violated,
            };
            facts.contains(&violation) && confirmed.lacks(&violation)
        });
        let names = Vec::from_iter(violated.map(|(_, property)| property.name()));
        if !names.is_empty() {
            (self.on_violation)(&self.plan, &names, path);
        }
        for fact in facts {
            confirmed.add(fact, path.clone());
        }
    }

    fn is_done(&self) -> bool {
        let confirmed = &self.findings.confirmed;
        confirmed.is_final(&self.plan)
            || self
                .goal
                .as_ref()
                .is_some_and(|goal| !confirmed.lacks(goal))
    }

    /// Returns whether the exact search was complete. Its findings then replace those of this pass.
    fn search_exactly(&mut self, goal: Option<&Fact>) -> bool {
        if self.findings.exact_limit.is_some() {
            return false;
        }
        let exact = self.search_for(Precision::Exact, goal);
        if exact.covers_everything() {
            self.findings = exact;
            self.has_stopped = true;
            return true;
        }
        let full = "met too many messages in flight; bound the resends, or raise `max_in_flight`";
        self.findings.exact_limit = exact.limit.or(exact.is_complete.then(|| full.to_owned()));
        false
    }

    /// Runs another pass, and keeps what it confirms.
    fn search_for(&mut self, precision: Precision, goal: Option<&Fact>) -> Findings {
        let mut plan = Plan::clone(&self.plan);
        // A pruned pass proves nothing, so it gets no more than a multiple of the work so far.
        let share = 10_000 + 8 * self.findings.states;
        if precision.can_miss() && !matches!(plan.max_states, AtMost(max) if max < share) {
            plan.max_states = AtMost(share);
        }
        let found = self.continue_with(&plan, precision, goal).run();
        self.findings.has_stopped_after_failure |=
            found.has_stopped_after_failure && !precision.can_miss();
        let own = mem::replace(&mut self.findings.confirmed, found.confirmed.clone());
        if goal != Some(&Fact::FullLink) {
            self.findings.confirmed.full_link = own.full_link;
        }
        found
    }

    /// A pass that shares the time limit of this one, and knows what it has confirmed.
    fn continue_with(&self, plan: &Plan, precision: Precision, goal: Option<&Fact>) -> Pass {
        let mut pass = Pass::new(plan, precision, self.on_violation);
        (pass.began, pass.goal) = (self.began, goal.cloned());
        pass.findings.confirmed = self.findings.confirmed.clone();
        pass
    }
}

struct Search(Mutex<Pass>);

impl Search {
    fn pass(&self) -> MutexGuard<'_, Pass> {
        self.0.lock().expect("the user's panics are caught")
    }
}

impl Hash for Node {
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        self.number.hash(hasher);
    }
}

impl Model for Search {
    type State = Node;
    type Action = Node;

    fn init_states(&self) -> Vec<Node> {
        let mut nodes = Vec::new();
        self.pass().expand(None, &mut nodes);
        nodes
    }

    fn actions(&self, node: &Node, successors: &mut Vec<Node>) {
        self.pass().expand(Some(node), successors);
    }

    fn next_state(&self, _: &Node, successor: Node) -> Option<Node> {
        Some(successor)
    }

    fn properties(&self) -> Vec<Property<Self>> {
        vec![Property::<Self>::always("go on", |search, _| {
            !search.pass().has_stopped
        })]
    }
}
