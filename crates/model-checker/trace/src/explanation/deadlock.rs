//! Finds a deadlock: a cycle of clients, each of which waits for a lock that the next client holds.
//!
//! A deadlock either lasts forever, or ends when a lease expires. A client holds a lock while it has a *quorum*, which means leases
//! from enough servers. An *attempt* to acquire a lock begins with the client's `want` statement. The *witness* is the evidence for
//! the violation, a *party* is a client that the violation involves, and a *position* is the index of a step.

use fencepost_language::program::{ClientId, LockId, Machine, Program};
use fencepost_oracle::{Contention, Witness};
use fencepost_semantics::interpreter::{Observation, Response};

use super::context::Context;
use super::facts::{Fact, Rank, Subject};
use super::loss;
use super::parties::Party;
use crate::calls::Stage;
use crate::phrase;

/// A client of the cycle.
#[derive(Clone, Copy)]
struct Member {
    client: ClientId,
    /// The lock with which it blocks the previous member.
    held: LockId,
    wanted: LockId,
}

pub(super) struct Deadlock {
    members: Vec<Member>,
    /// The step in which a member's lease expires, unless the deadlock lasts for ever.
    end: Option<usize>,
}

impl Deadlock {
    /// The deadlock that keeps the lock of a witness for ever, or during which a party's lease runs out.
    pub(super) fn of(
        context: &Context<'_>,
        witness: &Witness,
        parties: &[Party],
    ) -> Option<Deadlock> {
        if context.program.locks.len() < 2 {
            return None;
        }
        let endless = match witness {
            Witness::StuckLock(stuck) | Witness::LeakedLock(stuck) | Witness::NoWorkDone(stuck) => {
                Deadlock::endless(context, stuck)
            }
            _ => None,
        };
        endless.or_else(|| (parties.iter()).find_map(|party| Deadlock::expiring(context, party)))
    }

    /// Finds a cycle that lasts through every step of the trace's loop, which is the part that repeats forever.
    fn endless(context: &Context<'_>, stuck: &Contention) -> Option<Deadlock> {
        let trace = context.trace;
        let repeated = trace.loop_from?..trace.steps.len();
        let lasts = |member: &Member| {
            repeated.clone().all(|position| {
                trace.has_quorum(position, member.client, member.held)
                    && !trace.has_quorum(position, member.client, member.wanted)
            })
        };
        let members = stuck.holders.iter().find_map(|holder| {
            (repeated.clone())
                .filter_map(|position| cycle(context, holder.client, position))
                .find(|members| members.iter().all(lasts))
        })?;
        Some(Deadlock { members, end: None })
    }

    /// Finds a cycle that ends only because a member's lease expires, so that another member's waiting attempt succeeds.
    fn expiring(context: &Context<'_>, party: &Party) -> Option<Deadlock> {
        let (trace, lost) = (context.trace, party.lost?);
        let expiries = (party.acquired?..=lost).filter(|step| loss::is_expiry(context, *step));
        let mut expiries = expiries.filter(|_| loss::is_expiry(context, lost));
        expiries.find_map(|end| {
            let members = cycle(context, party.client, end)?;
            // A client that gives up after a refusal is in no deadlock.
            let outwaits = |member: &Member| {
                let attempt = refused_attempt(context, member.client, member.wanted, end);
                let granted = (end..context.slice.length)
                    .find(|step| trace.has_quorum(step + 1, member.client, member.wanted));
                granted.is_some_and(|step| {
                    refused_attempt(context, member.client, member.wanted, step) == attempt
                })
            };
            let expires = |member: &Member| !trace.has_quorum(end + 1, member.client, member.held);
            (members.iter().any(expires) && members.iter().any(outwaits)).then_some(Deadlock {
                members,
                end: Some(end),
            })
        })
    }

    pub(super) fn is_endless(&self) -> bool {
        self.end.is_none()
    }

    /// Whether acquiring the locks in a fixed order would prevent the deadlock. No order helps readers that all want to become the
    /// writer.
    pub(super) fn is_about_order(&self, program: &Program) -> bool {
        self.members.iter().all(|member| {
            (program.sharing.family(member.wanted)).all(|blocking| blocking != member.held)
        })
    }

    pub(super) fn fact(&self, context: &Context<'_>) -> Fact {
        let name = |lock: LockId| phrase::plain(&context.program.locks[lock].name);
        let mut members = self.members.clone();
        let first = (0..members.len()).min_by_key(|index| members[*index].client);
        members.rotate_left(first.unwrap_or(0));
        let clauses = Vec::from_iter(members.iter().map(|member| {
            let (client, held) = (context.name(member.client), name(member.held));
            format!(
                "{client} holds {held} and waits for {}",
                name(member.wanted)
            )
        }));
        let until = self.end.map_or("", |_| ", until a lease expires");
        let text = format!("{}: a deadlock{until}", clauses.join("; "));
        let position = self.end.map_or(context.slice.length, |end| end - 1);
        Fact::new(Rank::Cause, position, text).about(Some(Subject::Deadlock))
    }
}

/// A waiting client's request, and what stands in its way.
#[derive(Clone, Copy)]
struct Block {
    wanted: LockId,
    holder: ClientId,
    held: LockId,
}

/// Returns the cycle that includes the client `first` just before the step at `position`, if there is a cycle.
fn cycle(context: &Context<'_>, first: ClientId, position: usize) -> Option<Vec<Member>> {
    let (mut members, mut previous) = (Vec::new(), block(context, first, position)?);
    while members.len() < context.program.clients.len() {
        let own = block(context, previous.holder, position)?;
        members.push(Member {
            client: previous.holder,
            held: previous.held,
            wanted: own.wanted,
        });
        if previous.holder == first {
            return Some(members);
        }
        previous = own;
    }
    None
}

/// What a running client waits for before a step. No single holder blocks a semaphore, since any of them could make room.
fn block(context: &Context<'_>, client: ClientId, position: usize) -> Option<Block> {
    let (trace, program, now) = (
        context.trace,
        context.program,
        context.trace.before(position),
    );
    let node = Machine::Node(program.clients[client].node);
    if now.is_paused(program, client) || !now.node.state.is_up(node) {
        return None;
    }
    let mut locks = program.locks.keys();
    let wanted = locks.find(|lock| {
        !trace.has_quorum(position, client, *lock)
            && refused_attempt(context, client, *lock, position).is_some()
    })?;
    let mut blocking = (program.sharing.family(wanted))
        .filter(|lock| *lock != wanted || program.sharing.permits(wanted) == 1);
    blocking.find_map(|held| {
        let mut others = trace.client_ids().filter(|other| *other != client);
        let holder = others.find(|other| trace.has_quorum(position, *other, held))?;
        Some(Block {
            wanted,
            holder,
            held,
        })
    })
}

/// Returns the step of the first `want` of the client's attempt that is still open at `position`. Returns `None` unless the lock's
/// service has since rejected or blocked one of the client's requests.
fn refused_attempt(
    context: &Context<'_>,
    client: ClientId,
    lock: LockId,
    position: usize,
) -> Option<usize> {
    let (program, mut attempt) = (context.program, None);
    for (index, step) in context.trace.steps[..position].iter().enumerate() {
        for seen in &step.seen {
            match *seen {
                Observation::Wanted(by, of) if (by, of) == (client, lock) => {
                    attempt = attempt.or(Some(index));
                }
                Observation::Held {
                    client: by,
                    lock: of,
                    ..
                }
                | Observation::Dropped(by, of)
                    if (by, of) == (client, lock) =>
                {
                    attempt = None;
                }
                Observation::Rests(by) if by == client => attempt = None,
                _ => {}
            }
        }
    }
    attempt.filter(|attempt| {
        context.calls.iter().any(|request| {
            (*attempt..position).contains(&request.position)
                && request.call.service == program.locks[lock].service
                && program.client_of(request.call.thread) == client
                && matches!(
                    request.call.stage,
                    Stage::Executed(Response::No | Response::Later)
                )
        })
    })
}
