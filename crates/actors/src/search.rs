//! Runs stateright's breadth-first search, and records what it sees.
//!
//! With several properties, stateright keeps the last counterexample of each, not the first. With several threads it
//! is not breadth-first, and with one it ignores its timeout. So it gets one thread and one property, "go on", whose
//! condition judges each state and applies the limits.

use std::collections::{BTreeSet, HashMap};
use std::hash::{Hash, Hasher};
use std::sync::{Mutex, MutexGuard};
use std::time::Instant;
use std::{iter, mem};

use stateright::{Checker, Model};

use crate::limit::Limit::AtMost;
use crate::plan::{Plan, Property};
use crate::semantics::handlers::Failure;
use crate::semantics::property::{BuiltIn, Evidence};
use crate::semantics::step::{Step, enabled};
use crate::semantics::value::hash;
use crate::semantics::world::World;

/// An execution, as the index of each step among those enabled.
pub(crate) type Path = Vec<usize>;

#[derive(Default)]
pub(crate) struct Findings {
    /// For each checked property, the worst evidence, and a shortest path to it.
    pub(crate) evidence: Vec<Option<(Evidence, Path)>>,
    pub(crate) failure: Option<(Failure, Path)>,
    /// Why the search proves nothing, and an execution that shows it.
    pub(crate) cutoff: Option<(String, Option<Path>)>,
    /// Whether every reachable state was judged and expanded.
    pub(crate) is_complete: bool,
    pub(crate) states: usize,
}

pub(crate) fn search(plan: &Plan) -> Findings {
    let mut record = Record::default();
    record.findings.evidence = vec![None; plan.checked().count()];
    let search = Search {
        plan: plan.clone(),
        began: Instant::now(),
        record: Mutex::new(record),
    };
    let checker = search.checker().threads(1).spawn_bfs().join();

    let mut record = mem::take(&mut *checker.model().record());
    record.findings.is_complete = record.origins.len() == checker.unique_state_count();
    if let origin @ Some(_) = record.find_zero_time_loop() {
        let reason = "steps can repeat for ever and keep time from passing; set a `delay`, or retry on a timer";
        record.findings.cutoff = Some((reason.to_owned(), Some(record.path(origin))));
    }
    record.credit_contention(plan);
    record.findings
}

struct Search {
    plan: Plan,
    began: Instant,
    record: Mutex<Record>,
}

/// The number of a state's parent and the index of the step from there, unless it is the initial state.
type Origin = Option<(usize, usize)>;

#[derive(Clone, PartialEq)]
struct Node {
    world: World,
    origin: Origin,
}

impl Hash for Node {
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        self.world.hash(hasher);
    }
}

#[derive(Clone, PartialEq)]
struct Edge {
    step: Step,
    origin: Origin,
    is_first_due: bool,
}

impl Search {
    fn record(&self) -> MutexGuard<'_, Record> {
        self.record.lock().expect("the user's panics are caught")
    }

    fn go_on(&self, node: &Node) -> bool {
        let mut record = self.record();
        if let Some(reason) = self.reached_limit(record.findings.states) {
            record.findings.cutoff.get_or_insert((reason, None));
            return false;
        }
        if let Err(failure) = record.judge(&self.plan, node) {
            record.findings.failure = Some((failure, record.path(node.origin)));
            return false;
        }
        let mut evidence = record.findings.evidence.iter();
        !evidence.all(|it| matches!(it, Some((Evidence::Violated, _))))
    }

    fn reached_limit(&self, states: usize) -> Option<String> {
        let (limit, setting) = match (self.plan.max_states, self.plan.timeout) {
            (AtMost(max), _) if states >= max => (format!("{max} states"), "max_states"),
            (_, AtMost(max)) if self.began.elapsed() >= max => (format!("{max:?}"), "timeout"),
            _ => return None,
        };
        Some(format!(
            "stopped after {limit}; bound the actors' counters, or raise `{setting}`"
        ))
    }
}

impl Model for Search {
    type State = Node;
    type Action = Edge;

    fn init_states(&self) -> Vec<Node> {
        let world = self.plan.machine.start(&mut |_, _| {});
        vec![Node {
            world,
            origin: None,
        }]
    }

    fn actions(&self, node: &Node, edges: &mut Vec<Edge>) {
        let (settings, max) = (&self.plan.machine.settings, self.plan.max_in_flight);
        let mut record = self.record();
        if let Some(link) = node.world.network.links().find(|it| it.len() > max) {
            if record.findings.cutoff.is_none() {
                let (src, dst) = (&settings.names[link[0].src], &settings.names[link[0].dst]);
                let reason = format!(
                    "over {max} messages from {src} wait for {dst}; bound the pauses and the delay, or raise `max_in_flight`"
                );
                record.findings.cutoff = Some((reason, Some(record.path(node.origin))));
            }
            return;
        }
        let parent = record.origins.len();
        record.origins.push(node.origin);
        let steps = enabled(settings, &node.world);
        let first_due = steps.iter().position(Step::is_due);
        edges.extend(steps.into_iter().enumerate().map(|(index, step)| Edge {
            step,
            origin: Some((parent, index)),
            is_first_due: first_due == Some(index),
        }));
    }

    fn next_state(&self, node: &Node, edge: Edge) -> Option<Node> {
        let world = self
            .plan
            .machine
            .next(&node.world, &edge.step, &mut |_, _| {});
        if edge.is_first_due {
            self.record()
                .due_steps
                .insert(hash(&node.world), (hash(&world), edge.origin));
        }
        Some(Node {
            world,
            origin: edge.origin,
        })
    }

    fn properties(&self) -> Vec<stateright::Property<Self>> {
        vec![stateright::Property::always("go on", Self::go_on)]
    }
}

#[derive(Default)]
struct Record {
    findings: Findings,
    /// Of each expanded state, by its number.
    origins: Vec<Origin>,
    /// From the hash of each state in which time cannot pass, to the hash and the origin of one successor.
    due_steps: HashMap<u64, (u64, Origin)>,
    /// The server and the client of every lease in any state.
    leases: BTreeSet<(usize, usize)>,
    holders: BTreeSet<usize>,
}

impl Record {
    fn path(&self, origin: Origin) -> Path {
        let ancestors = iter::successors(origin, |(parent, _)| self.origins[*parent]);
        let mut path: Path = ancestors.map(|(_, index)| index).collect();
        path.reverse();
        path
    }

    fn judge(&mut self, plan: &Plan, Node { world, origin }: &Node) -> Result<(), Failure> {
        self.findings.states += 1;
        if let Some(failure) = &world.failure {
            return Err(failure.clone());
        }
        for (index, property) in plan.checked().enumerate() {
            let evidence = property.evidence(world)?;
            if evidence > self.findings.evidence[index].as_ref().map(|it| it.0) {
                self.findings.evidence[index] = evidence.zip(Some(self.path(*origin)));
            }
        }
        let ledger = &world.ledger;
        self.leases
            .extend(ledger.leases.iter().map(|it| (it.server, it.client)));
        self.holders
            .extend(ledger.holders(plan.machine.settings.quorum));
        Ok(())
    }

    /// Mutual exclusion is not vacuous if two clients can get the lock, even in different executions.
    fn credit_contention(&mut self, plan: &Plan) {
        let servers: BTreeSet<_> = self.leases.iter().map(|it| it.0).collect();
        for (property, evidence) in plan.checked().zip(&mut self.findings.evidence) {
            let is_contended = match property {
                Property::BuiltIn(BuiltIn::GrantOverlap) => self.leases.len() > servers.len(),
                Property::BuiltIn(BuiltIn::DoubleGrant) => self.holders.len() > 1,
                _ => false,
            };
            if is_contended {
                evidence.get_or_insert((Evidence::Held, Path::new()));
            }
        }
    }

    /// Actors that answer each other for ever without delay stop the clock, so no lease would expire. If the due steps
    /// have no cycle, every state leads to a tick. Otherwise, this returns the earliest step of any cycle.
    fn find_zero_time_loop(&mut self) -> Origin {
        let starts: Vec<u64> = self.due_steps.keys().copied().collect();
        let cycles = starts.into_iter().flat_map(|mut state| {
            let mut walk = Vec::new();
            while let Some((next, origin)) = self.due_steps.remove(&state) {
                walk.push((state, origin));
                state = next;
            }
            walk.into_iter().skip_while(move |it| it.0 != state)
        });
        cycles.filter_map(|(_, origin)| origin).min()
    }
}
