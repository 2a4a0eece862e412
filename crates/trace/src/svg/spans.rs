//! The bars of a diagram: pauses, downtime, beliefs and leases.

use fencepost_language::program::Machine;
use fencepost_semantics::property::Property;

use super::elements::{Actor, Condition};
use super::rows::{Moment, Rows};
use crate::witness::witness;
use crate::{Frame, LeaseEnd, LeaseInterval};

/// A period in which a condition holds.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Span {
    pub condition: Condition,
    pub from: Moment,
    pub to: Moment,
}

/// The spans on an actor's lifeline.
pub(super) fn of(rows: &Rows<'_>, actor: Actor) -> Vec<Span> {
    let (trace, program) = (rows.trace, rows.trace.program());
    let mut spans = Vec::new();
    let mut add = |condition, holds: &dyn Fn(usize, &Frame) -> bool| {
        let states = trace.steps.iter().enumerate();
        let states: Vec<_> = states.map(|(at, it)| (at, holds(at, &it.after))).collect();
        for run in states.chunk_by(|one, next| one.1 == next.1) {
            let (from, after) = (rows.moment(run[0].0), run[0].0 + run.len());
            let to = match after < states.len() {
                true => rows.moment(after),
                false => rows.end(),
            };
            if run[0].1 && from < to {
                spans.push(Span {
                    condition,
                    from,
                    to,
                });
            }
        }
    };
    let locks = (0..).zip(&program.locks);
    match actor {
        Actor::Client(client) => {
            let machine = Machine::Node(program.clients[usize::from(client)].node);
            add(Condition::Paused, &|_, now| now.is_paused(program, client));
            add(Condition::Down, &|_, now| !now.node.state.is_up(machine));
            // A thread at work makes its client a holder beyond the end of the hold.
            let overlap = Property::BeliefOverlap;
            let last = trace
                .violation(overlap)
                .filter(|_| !program.annotations().work.workers.is_empty());
            let claims = last
                .and_then(|_| witness(trace, overlap.into()).ok())
                .map_or_else(Vec::new, |it| it.claims());
            for (lock, _) in locks {
                let work = claims
                    .iter()
                    .find(|it| (it.client, it.lock) == (client, lock) && it.at_work.is_some());
                add(Condition::Holder(client, lock), &|at, now| {
                    now.believes[usize::from(client)][usize::from(lock)]
                        || work.is_some_and(|it| it.step <= at && Some(at) <= last)
                });
            }
        }
        Actor::Server(service, server) => {
            let machine = Machine::Server(service, server);
            add(Condition::Down, &|_, now| !now.node.state.is_up(machine));
            let leases = trace.leases_with_steps();
            let broken: Vec<_> = leases.filter(|it| is_broken(it.1)).collect();
            let granted = locks.filter(|it| it.1.service == service);
            for (lock, it) in granted.filter(|_| !program.sharing.is_implicit()) {
                let server = if it.shared { 0 } else { server };
                for client in trace.client_ids() {
                    let field = Frame::field(program, lock, server, client);
                    let is_recorded =
                        |now: &Frame| now.holders[usize::from(lock)][field] == Some(client);
                    add(Condition::Lease(client, lock), &|_, now| is_recorded(now));
                    let mut broken = broken.clone();
                    broken.retain(|(_, it)| {
                        (it.lock, it.server, it.client) == (lock, server, client)
                    });
                    add(Condition::Promise(client, lock), &|position, now| {
                        let time = trace.steps[position].seen_at();
                        let is_valid =
                            |it: &(usize, &LeaseInterval)| it.0 <= position && it.1.covers(time);
                        !is_recorded(now) && broken.iter().any(is_valid)
                    });
                }
            }
        }
    }
    spans
}

/// Whether the server dropped the lease while its promise remained in force.
fn is_broken(lease: &LeaseInterval) -> bool {
    !matches!(
        lease.ended,
        None | Some(LeaseEnd::Expired | LeaseEnd::Released | LeaseEnd::Revoked)
    )
}
