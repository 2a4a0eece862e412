//! Chooses the steps and variables from which the slice of a counterexample starts.
//!
//! The *slice* is the set of steps on which a violation depends. It starts from what the *witness* (the evidence for the violation)
//! refers to, or from what the condition of a user's property reads. In a witness, a *claim* records that a client has the lock or
//! believes so. A client's *standing* is whether it has the lock, and its *belief* is whether it thinks so. A *position* is the
//! index of a step, and the *loop* is the final part of a liveness counterexample, which repeats forever.

use std::collections::BTreeSet;

use fencepost_document::collections::IntoTree;
use fencepost_language::program::properties::{Ghost, NamedProperty, Probe};
use fencepost_language::program::{ClientId, ThreadId};
use fencepost_oracle::{Claim, Witness};
use fencepost_semantics::interpreter::journal::{Location, Scope};
use fencepost_semantics::interpreter::{Event, Evidence, Observation};
use fencepost_semantics::property::{CheckId, belief_change};

use crate::narrate::Narration;
use crate::{Step, Trace, queries};

pub(crate) struct Criteria {
    /// The number of steps up to the violation.
    pub length: usize,
    /// The steps that make up the violation.
    pub witness: BTreeSet<usize>,
    /// The faults, what else changes the standing of the clients concerned, and the steps during which something
    /// fails to happen.
    pub context: BTreeSet<usize>,
    /// The variables that a condition reads after `length` steps.
    pub variables: Vec<Location>,
}

impl Criteria {
    /// Creates criteria whose context has the initial choices, the start and end of every fault, and the messages that a partition
    /// drops.
    fn new(trace: &Trace, length: usize, witness: BTreeSet<usize>) -> Criteria {
        let ends_fault = |it: &Observation| {
            matches!(
                it,
                Observation::Resumed(_) | Observation::Restarted(_) | Observation::Rejoined(_)
            )
        };
        let faults = (0..length).filter(|position| {
            let step = &trace.steps[*position];
            let is_partitioned = trace.before(*position).node.state.partition.is_some();
            step.faults > 0
                || step.observes(ends_fault)
                || matches!(step.event, Event::Begin { .. })
                || is_partitioned && Narration::of(trace, *position).has_loss
        });
        Criteria {
            length,
            witness,
            context: faults.into_set(),
            variables: Vec::new(),
        }
    }

    /// Returns the criteria for a built-in property.
    pub(crate) fn of_witness(trace: &Trace, property: CheckId, witness: &Witness) -> Criteria {
        let (program, length) = (trace.program(), trace.length_until(property));
        let mut criteria = Criteria::new(trace, length, witness.steps());
        criteria.witness.extend(trace.violation(property));
        let last = |is_it: &dyn Fn(&Step) -> bool| trace.steps[..length].iter().rposition(is_it);
        let mut clients = clients(witness);
        criteria
            .context
            .extend(standing(trace, length, witness, &clients));
        for client in &clients {
            // These steps show why no thread has renewed the lease or noticed its end.
            for end in (0..length).filter(|it| trace.lost_lock(*it, *client).is_some()) {
                let threads = program.clients[*client].threads.clone();
                let before =
                    threads.filter_map(|it| trace.steps[..=end].iter().rposition(acts(it)));
                criteria.context.extend(before);
            }
        }
        for claim in witness.claims() {
            // A lease lasts as long as its last renewal says.
            criteria.context.extend(last(&|it| grants(it, &claim)));
            criteria
                .context
                .extend(claim.at_work.and_then(|it| last(&acts(it.thread()?))));
            if let Witness::BeliefOverlap(_) | Witness::BeliefWithoutEnd(_) = witness {
                // These steps could have ended the belief.
                let thread = trace.steps[claim.step].thread();
                let handles = |it: &Step| matches!(it.event, Event::Handle { client, .. } if client == claim.client);
                criteria.context.extend(last(&handles));
                criteria
                    .context
                    .extend(thread.and_then(|it| last(&acts(it))));
            }
        }
        if let Some(from) = trace
            .loop_from
            .filter(|_| trace.violation(property).is_none())
        {
            // A client can block the others without a grant, for example in a queue.
            clients.extend(trace.client_ids().filter(|_| witness.claims().is_empty()));
            let threads = clients
                .iter()
                .flat_map(|it| program.clients[*it].threads.clone());
            for thread in threads {
                criteria.context.extend(last(&acts(thread)));
                criteria
                    .context
                    .extend(trace.steps[..from].iter().rposition(acts(thread)));
            }
            let concerns = |it: &usize| {
                trace.steps[*it]
                    .client(program)
                    .is_none_or(|it| clients.contains(&it))
            };
            criteria.context.extend((from..length).filter(concerns));
        }
        criteria
    }

    /// Returns the criteria for a property that the user wrote. A *probe* is one thing that the property's condition reads.
    pub(crate) fn of_condition(trace: &Trace, evidence: &Evidence) -> Criteria {
        let program = trace.program();
        let mut positions = 0..trace.steps.len();
        let decided = positions.find(|it| !trace.before(*it).node.violated.is_empty());
        let length = decided.unwrap_or(trace.steps.len());
        let deciding = [Some(length), evidence.since]
            .into_iter()
            .filter_map(|it| it?.checked_sub(1));
        let mut criteria = Criteria::new(trace, length, deciding.into_set());
        criteria
            .context
            .extend(evidence.since.unwrap_or(length)..length);
        let last = |is_it: &dyn Fn(&Step) -> bool| trace.steps[..length].iter().rposition(is_it);
        let mut read = |scope, variable| {
            criteria.variables.push(Location {
                scope,
                variable,
                path: Vec::new(),
            });
        };
        for probe in program
            .selected_property()
            .into_iter()
            .flat_map(NamedProperty::probes)
        {
            match *probe {
                Probe::Variable(owner, index) => read(Scope::State(owner), index),
                Probe::Local(thread, index) => read(Scope::Thread(thread), index),
                // A crash is a fault, so `Criteria::new` has already added it.
                Probe::Up(_) => {}
                Probe::Ghost(Ghost::Holds(client, lock)) => {
                    let changes = |step: &Step| {
                        step.seen
                            .iter()
                            .filter_map(belief_change)
                            .any(|it| (it.0, it.1) == (client, lock))
                    };
                    criteria.context.extend(last(&changes));
                }
                Probe::Ghost(Ghost::At(thread, ref label)) => {
                    let enters =
                        |it: &Step| acts(thread)(it) && it.labels(program).any(|it| it == label);
                    let entered = last(&enters);
                    criteria.context.extend(entered);
                    criteria.context.extend(entered.and(last(&acts(thread))));
                }
            }
        }
        criteria
    }
}

fn acts(thread: ThreadId) -> impl Fn(&Step) -> bool {
    move |step| step.runs(thread)
}

fn grants(step: &Step, claim: &Claim) -> bool {
    step.observes(|seen| {
        matches!(*seen, Observation::Granted { client, lock, .. } if (client, lock) == (claim.client, claim.lock))
    })
}

fn clients(witness: &Witness) -> BTreeSet<ClientId> {
    let mut clients = witness.claims().iter().map(|it| it.client).into_set();
    clients.extend(witness.actions().iter().map(|it| it.client));
    match witness {
        Witness::StuckLock(it) | Witness::NoWorkDone(it) => clients.extend(&it.waiters),
        Witness::FailingWrite(client, ..) => clients.extend([client]),
        Witness::Starvation(it) => {
            clients.extend(it.winners.iter().map(|winner| winner.0).chain([it.client]));
        }
        _ => {}
    }
    clients
}

/// The steps in which clients gain, lose or check a lock, from their last grants before the witness.
fn standing(
    trace: &Trace,
    length: usize,
    witness: &Witness,
    clients: &BTreeSet<ClientId>,
) -> Vec<usize> {
    let program = trace.program();
    let first = witness.steps().first().copied().unwrap_or(0);
    let last_grant = |client: &ClientId| {
        let grants = trace
            .grants()
            .filter(|it| it.client == *client && it.step <= first);
        grants.last().map(|it| it.step)
    };
    let from = clients.iter().filter_map(last_grant).min().unwrap_or(0);
    let is_about_beliefs = matches!(
        witness,
        Witness::BeliefOverlap(_) | Witness::BeliefWithoutEnd(_) | Witness::UnlockedWrite(..)
    );
    let is_refusal = |it: &Observation| matches!(it, Observation::WriteRefused(..));
    let concerns = |position: usize, client: ClientId| {
        let (before, step) = (trace.before(position), &trace.steps[position]);
        let holds = |now, lock| queries::holders(program, now, lock).contains(&client);
        program
            .locks
            .keys()
            .any(|lock| holds(before, lock) != holds(&step.after, lock))
            || matches!(
                witness,
                Witness::NoWorkDone(_) | Witness::FailingLeader(_) | Witness::FailingWrite(..)
            ) && step.observes(is_refusal)
            || is_about_beliefs
                && before.believes[usize::from(client)] != step.after.believes[usize::from(client)]
            || step.is_step_of(program, client) && Narration::of(trace, position).is_check
    };
    (from..length)
        .filter(|position| clients.iter().any(|it| concerns(*position, *it)))
        .collect()
}
