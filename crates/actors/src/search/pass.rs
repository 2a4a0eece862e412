//! Runs stateright's breadth-first search over a system of actors, and records what the reached states show about the properties.
//!
//! - A state consists of a *world* (the actors, messages and timers) and a *zone* (a set of possible values of the clocks).
//! - A *pass* is one search at one `Precision`, which says which zones are merged or dropped.
//! - A *fact* is anything about a state that a verdict can depend on, such as a violation.
//! - A *link* holds the messages in flight from one actor to another. The search does not continue from a state with a full link.
//! - The clock is *stopped* if the actors can exchange messages forever without time passing.
//! - The *reduction* postpones moves that nothing else can notice, so that fewer states are stored.
//!
//! The first pass merges zones. That is fast and misses nothing, but it can add executions that the system does not have. A fact is
//! therefore *confirmed* only when its path replays with exact times. If the replay fails, further passes that merge fewer zones look
//! for the fact, which is called *refining*.
//!
//! With several properties, stateright keeps the last counterexample of each property instead of the first. With several threads its
//! search is not breadth-first, and with one thread it ignores its timeout. So stateright gets one thread and one property, "go on",
//! which fails when the pass wants to stop. stateright cannot see that one zone contains another, so it is given only the successors
//! that no stored state covers.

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

/// When the first pass reaches this many states, it also looks for deep violations with a `Precision::Prompt` pass, which delivers
/// messages in one fixed order. The value is a tuning choice.
const PROMPT_AT: usize = 50_000;

/// A callback that receives each counterexample as soon as it is found, with the names of the violated properties.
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
    /// The random walks that look for deep violations during the first pass.
    walks: Walks,
    /// The number of successors that the pass has computed, as a measure of its work.
    successors: usize,
    /// The number of states when the pass first knew of a counterexample.
    failed_at: Option<usize>,
    findings: Findings,
    has_stopped: bool,
    store: Store,
    /// Statistics of the stored worlds, for the advice that is given when the search reaches a limit.
    growth: Growth,
    /// This field and the next record the deliveries that take no time, in order to detect a stopped clock. A pass with the reduction
    /// uses `all_deliveries`, and any other pass uses `first_deliveries`.
    first_deliveries: FirstDeliveries,
    all_deliveries: AllDeliveries,
}

#[derive(Clone, PartialEq)]
struct Node {
    /// The number of this state in the store.
    number: usize,
    /// The hash of the world, without the evidence of the last step.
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

    /// Tests for a stopped clock, runs the further passes that are still needed, and returns the findings.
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

    /// Adds the successors of `node` that must still be searched to `admitted`. Without a node, it adds the initial states.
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

    /// Confirms the new facts of a successor and stores it. Returns `None` if the successor is not to be searched, for example because
    /// a stored state covers it or because it is outside the user's boundary.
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

        // `None` means that the world is new. Otherwise the flag says whether a stored state already covers the zone.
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

    /// Tries to confirm the new facts by replaying the path to their state. `trails` returns two candidates for that path: a short
    /// candidate, and the chain of parents. A fact whose replay has failed is tried less and less often.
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
            // A more exact pass looks for the fact when the number of states has doubled. A fact that only shows that a property is
            // not vacuous, or that a condition can hold, waits until the end of this pass.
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
            // Replay the fact on its 1st, 4th, 9th, 16th, ... appearance.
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
            // Folded resends (one message that stands for several copies) may really fill a link in the replay, but they have not cut
            // the search short.
            shown.retain(|fact| *fact != Fact::FullLink || facts.contains(fact));
            shown.extend(
                facts
                    .iter()
                    .filter(|fact| **fact == Fact::StoppedClock)
                    .cloned(),
            );
            self.record(shown, &path);
        }
        // An `Ordered` or `Phased` pass is meant to rule its goal out, which it cannot do once it has reached the goal.
        self.has_stopped |= matches!(self.precision, Precision::Ordered | Precision::Phased)
            && self.goal.as_ref().is_some_and(|goal| facts.contains(goal));
        self.has_stopped |= self.is_done();
    }

    /// Runs more exact passes for each unconfirmed fact that is due at this number of states. With `usize::MAX`, every fact that has
    /// not been refined yet is due.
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
        let full =
            "found too many messages in flight; limit the resends, or increase `max_in_flight`";
        self.findings.exact_limit = exact.limit.or(exact.is_complete.then(|| full.to_owned()));
        false
    }

    /// Runs another pass, and keeps what it confirms.
    fn search_for(&mut self, precision: Precision, goal: Option<&Fact>) -> Findings {
        let mut plan = Plan::clone(&self.plan);
        // A pass that can miss executions proves nothing, so it gets no more than a multiple of the work so far. The two numbers are
        // tuning choices.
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

    /// Creates a pass that shares the time limit of this pass, and starts with the facts that this pass has confirmed.
    fn continue_with(&self, plan: &Plan, precision: Precision, goal: Option<&Fact>) -> Pass {
        let mut pass = Pass::new(plan, precision, self.on_violation);
        (pass.began, pass.goal) = (self.began, goal.cloned());
        pass.findings.confirmed = self.findings.confirmed.clone();
        pass
    }
}

/// Presents a pass to stateright as a model. An action is simply the successor that it leads to.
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
