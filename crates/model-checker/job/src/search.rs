//! [`Search`]: visits the states of a [`JobModel`], starting with the states that need the fewest faults.
//!
//! A *team* is a set of workers, each with a job and a request, message or scheduled run to process. A *round* searches all teams
//! of one size, and the rounds go from one worker upwards. A round's *allowance* is the number of states that it may add. A `Harm`
//! is a property that can be violated. *Reductions* leave out orders of actions that cannot change the result.
//!
//! stateright's checker searches the same model. This search adds the order by faults, the reductions and the limits, and it
//! compares whole states instead of their fingerprints.

use std::collections::{BTreeMap, HashMap, VecDeque};
use std::hash::{Hash, Hasher};

use fencepost_job_line::{Harm, Harms};
use foldhash::fast::FixedState;

use crate::action::Action;
use crate::execution::Path;
use crate::model::JobModel;
use crate::state::State;
use crate::team::Team;
use crate::value::Values;

/// The caller's limits are checked once for this many states.
const STRIDE: usize = 256;

/// What to look for.
#[derive(Clone, Copy, Debug)]
pub struct Search {
    /// The properties whose violations are recorded.
    pub wanted: Harms,
    /// After a violation of one of these properties, each number of workers gets only `states_after_failure` more states.
    pub decisive: Harms,
    pub states_after_failure: usize,
    /// Larger teams of the model are only tried if nothing decisive was found, and get only `states_for_more_workers` states.
    pub required_workers: usize,
    pub states_for_more_workers: usize,
    pub has_reductions: bool,
}

#[derive(Clone, Debug, Default)]
pub struct Findings {
    /// For each property that is violated, the number of faults and the path up to the violation.
    pub paths: BTreeMap<Harm, (usize, Path)>,
    /// Every state of the teams up to this size was visited. Other properties cannot be violated with so few workers.
    pub covered_workers: usize,
    /// Whether some outcome is allowed only because the next run of a scheduled job makes up for a failed run.
    pub relies_on_next_run: bool,
    pub states: usize,
    pub transitions: usize,
}

impl Findings {
    pub fn violated(&self) -> Harms {
        self.paths.keys().copied().collect()
    }
}

/// The number of faults, and then the number of actions and of switches between workers. Few switches make a timeline easier to read.
type Cost = (usize, usize);

/// A state that has been reached, and the cheapest way to it.
struct Node {
    team: usize,
    /// The index of the previous node, and the action that leads from there to this node.
    parent: Option<(usize, Action)>,
    cost: Cost,
}

/// The search of all teams of one size.
struct Round<'a> {
    search: &'a Search,
    model: &'a JobModel,
    findings: &'a mut Findings,
    nodes: Vec<Node>,
    /// The index of each node, by the bytes of its team and state.
    seen: HashMap<Box<[u8]>, usize, FixedState>,
    /// For each cost, the nodes that still have to be expanded, as their indexes and states.
    queue: BTreeMap<Cost, VecDeque<(usize, State)>>,
    bytes: Bytes,
}

impl Search {
    /// `goes_on` gets the number of states so far, and stops the search by returning false.
    pub fn run(&self, model: &JobModel, goes_on: &mut dyn FnMut(usize) -> bool) -> Findings {
        let (mut findings, mut is_stopped) = (Findings::default(), false);
        for size in 1..=model.design.workers {
            let has_failed = !(findings.violated() & self.decisive).is_empty();
            let is_optional = size > self.required_workers;
            let allowance = match (has_failed, is_optional) {
                _ if is_stopped => break,
                (true, true) => break,
                // If a smaller round was too large for its allowance, this round would be too.
                (true, false) if findings.covered_workers < size - 1 => break,
                (true, false) => self.states_after_failure,
                (false, true) => self.states_for_more_workers,
                (false, false) => usize::MAX,
            };
            let round = Round {
                search: self,
                model,
                findings: &mut findings,
                nodes: Vec::new(),
                seen: HashMap::default(),
                queue: BTreeMap::new(),
                bytes: Bytes::default(),
            };
            let is_complete = round.run(size, allowance, &mut |states| {
                is_stopped = !goes_on(states);
                !is_stopped
            });
            if is_complete && findings.covered_workers == size - 1 {
                findings.covered_workers = size;
            }
        }
        findings
    }
}

impl Round<'_> {
    /// Returns whether every state was visited.
    fn run(
        mut self,
        size: usize,
        allowance: usize,
        goes_on: &mut dyn FnMut(usize) -> bool,
    ) -> bool {
        // `last_state` is the total number of states at which this round gives up.
        let (model, mut last_state) = (self.model, self.findings.states.saturating_add(allowance));
        let mut may_go_on =
            |states: usize, last_state: usize| states <= last_state && goes_on(states);
        let teams = model.teams_of_size(size);
        self.findings.states += teams.len();
        for index in teams {
            let Some(team) = model
                .team(index)
                .filter(|_| may_go_on(self.findings.states, last_state))
            else {
                return false;
            };
            self.findings.states += team.serial.len();
            // A message that is delivered to a second worker counts as a fault from the start.
            let cost = (team.redeliveries(), 0);
            self.reach(
                Node {
                    team: index,
                    parent: None,
                    cost,
                },
                &team.initial(),
            );
        }
        // `due` is the number of states at which the caller's limits are checked next.
        let (mut actions, mut next, mut due) = (Vec::new(), State::default(), 0);
        while let Some((cost, index, state)) = self.pop() {
            // Stop if every wanted property has a violation, and no remaining state can give a violation with fewer faults.
            let paths = &self.findings.paths;
            if self.search.wanted.iter().all(|harm| {
                paths
                    .get(&harm)
                    .is_some_and(|(faults, _)| *faults <= cost.0)
            }) {
                return false;
            }
            let number = self.nodes[index].team;
            let team = &**model.team(number).expect("the team has started");
            if self.judge(team, index, &state) {
                last_state = last_state.min(
                    self.findings
                        .states
                        .saturating_add(self.search.states_after_failure),
                );
            }
            if self.findings.states >= due.min(last_state) {
                if self.findings.states >= last_state
                    || !may_go_on(self.findings.states, last_state)
                {
                    return false;
                }
                due = self.findings.states + STRIDE;
            }
            team.actions(&state, &model.design.faults, &mut actions);
            for action in actions.drain(..) {
                if !(self.search.has_reductions && team.is_premature(&state, action)) {
                    next.copy_from(&state);
                    self.advance(team, &mut next, action, &mut |_| {});
                    let is_switch = self.nodes[index]
                        .parent
                        .is_some_and(|(_, last)| last.worker() != action.worker());
                    let cost = (
                        cost.0 + usize::from(action.fault().is_some()),
                        cost.1 + 1 + usize::from(is_switch),
                    );
                    self.reach(
                        Node {
                            team: number,
                            parent: Some((index, action)),
                            cost,
                        },
                        &next,
                    );
                    self.findings.transitions += 1;
                }
            }
        }
        true
    }

    /// Executes an action. With reductions, it also delivers the late requests that can no longer have an effect. It passes each
    /// executed action to `note`.
    fn advance(
        &self,
        team: &Team,
        state: &mut State,
        action: Action,
        note: &mut dyn FnMut(Action),
    ) {
        let (mut next, mut violated) = (Some(action), Harms::NONE);
        while let Some(action) = next {
            team.apply(state, action, &mut Values::Known(&team.known));
            violated |= state.violated;
            note(action);
            next = team
                .futile_delivery(state)
                .filter(|_| self.search.has_reductions);
        }
        state.violated = violated;
    }

    /// Queues a state if it is new, or if this node reaches it at a lower cost than before.
    fn reach(&mut self, node: Node, state: &State) {
        self.bytes.0.clear();
        (node.team, state).hash(&mut self.bytes);
        let cost = node.cost;
        let index = match self.seen.get(&self.bytes.0[..]) {
            Some(&index) if self.nodes[index].cost <= cost => return,
            Some(&index) => {
                self.nodes[index] = node;
                index
            }
            None => {
                self.seen.insert(self.bytes.0[..].into(), self.nodes.len());
                self.nodes.push(node);
                self.findings.states += 1;
                self.nodes.len() - 1
            }
        };
        self.queue
            .entry(cost)
            .or_default()
            .push_back((index, state.clone()));
    }

    /// The cheapest state that has not been expanded.
    fn pop(&mut self) -> Option<(Cost, usize, State)> {
        loop {
            let mut cheapest = self.queue.first_entry()?;
            let cost = *cheapest.key();
            match cheapest.get_mut().pop_front() {
                Some((index, state)) if self.nodes[index].cost == cost => {
                    return Some((cost, index, state));
                }
                // The node was queued again at a lower cost, so this entry is obsolete.
                Some(_) => {}
                None => drop(cheapest.remove()),
            }
        }
    }

    /// Records the violations of a state. Returns whether one of them is decisive.
    fn judge(&mut self, team: &Team, index: usize, state: &State) -> bool {
        let judgement = team.judge(state, &mut Values::Known(&team.known));
        self.findings.relies_on_next_run |= judgement.relies_on_next_run;
        let (harms, faults) = (
            judgement.harms & self.search.wanted,
            self.nodes[index].cost.0,
        );
        for harm in harms.iter() {
            if self
                .findings
                .paths
                .get(&harm)
                .is_none_or(|(fewest, _)| faults < *fewest)
            {
                self.findings.paths.insert(harm, (faults, self.path(index)));
            }
        }
        !(harms & self.search.decisive).is_empty()
    }

    fn path(&self, end: usize) -> Path {
        let team = self
            .model
            .team(self.nodes[end].team)
            .expect("the team has started");
        let edges = Vec::from_iter(std::iter::successors(
            self.nodes[end].parent,
            |(parent, _)| self.nodes[*parent].parent,
        ));
        let (mut state, mut actions) = (team.initial(), Vec::new());
        for (_, action) in edges.into_iter().rev() {
            self.advance(team, &mut state, action, &mut |action| actions.push(action));
        }
        Path {
            team: team.clone(),
            actions,
        }
    }
}

/// Collects everything that a value's `Hash` writes. Different states give different bytes, which take a fraction of their memory.
#[derive(Default)]
struct Bytes(Vec<u8>);

impl Hasher for Bytes {
    /// Most arrays end with zeros. Their length has been written before, so the zeros can be left out.
    fn write(&mut self, bytes: &[u8]) {
        let used = bytes
            .iter()
            .rposition(|byte| *byte != 0)
            .map_or(0, |last| last + 1);
        self.write_usize(used);
        self.0.extend_from_slice(&bytes[..used]);
    }

    fn write_u8(&mut self, number: u8) {
        self.0.push(number);
    }

    fn write_u16(&mut self, number: u16) {
        self.0.extend_from_slice(&number.to_le_bytes());
    }

    fn write_usize(&mut self, number: usize) {
        match u8::try_from(number) {
            Ok(small) if small < u8::MAX => self.0.push(small),
            _ => self.0.extend([u8::MAX].iter().chain(&number.to_le_bytes())),
        }
    }

    fn finish(&self) -> u64 {
        unreachable!("the bytes are used, not their hash")
    }
}
