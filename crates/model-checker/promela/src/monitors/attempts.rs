//! Generates the Promela code that tracks which threads and handlers are trying to acquire one lock. An *attempt* is open from a
//! `want` until the client gets the lock or gives up. *Rivals* are threads of one client that compete for the lock.
//!
//! If a client can miss a grant, an open attempt decides whether its thread takes the grant. The attempts of other clients matter
//! only to liveness, which the export does not check. If a liveness property is requested, these attempts are still tracked, so
//! that SPIN counts the same number of states as the checker.
//!
//! An open attempt decides whether its thread takes a grant. The others matter only to liveness, which is not checked.
//! If it is asked they are still kept, so that state counts match the checker's.

use std::collections::BTreeMap;

use fencepost_document::collections::IntoTree;
use fencepost_language::program::{ClientId, CodeId, Instruction, LockId, Machine, ThreadId};
use fencepost_semantics::interpreter::observation::Observation;
use fencepost_semantics::interpreter::signal::{Agent, Signal};
use fencepost_semantics::property::CheckId;

use super::shared::Context;
use crate::syntax::{Block, any, clear, set, when};
use crate::variables::Variables;

pub(super) struct Attempts {
    lock: LockId,
    wants: BTreeMap<Agent, String>,
}

impl Attempts {
    pub(super) fn new(
        cx: &Context<'_>,
        lock: LockId,
        can_miss_grant: impl Fn(ClientId) -> bool,
        variables: &mut Variables,
    ) -> Attempts {
        let (program, progress) = (cx.program, cx.asked.iter().any(CheckId::is_progress));
        let clients = cx.clients().filter(|it| progress || can_miss_grant(it.0));
        let wants = |code: CodeId| program.codes[code].lines.contains(&Instruction::Want(lock));
        let agents = clients
            .flat_map(|it| Agent::all_of(program, it.0))
            .filter(|it| it.codes(program).into_iter().any(wants));
        let name = &program.locks[lock].name;
        let flags = agents.map(|it| {
            (
                it,
                variables.number(&format!("{} wants {name}", it.name(program)), 1),
            )
        });
        Attempts {
            lock,
            wants: flags.into_map(),
        }
    }

    pub(super) fn is_open(&self, agent: Agent) -> String {
        any(self.wants.get(&agent).cloned())
    }

    /// Ends all attempts of a client.
    fn end(&self, cx: &Context<'_>, client: ClientId) -> Block {
        clear(Agent::all_of(cx.program, client).filter_map(|it| self.wants.get(&it)))
    }

    /// Ends the attempts of a client. The attempt of a thread with rivals only ends if `condition` holds for that thread.
    pub(super) fn fulfil(
        &self,
        cx: &Context<'_>,
        client: ClientId,
        condition: impl Fn(ThreadId) -> String,
    ) -> Block {
        let end = |agent: Agent| match agent.rival(cx.program, self.lock) {
            Some(thread) => when(&condition(thread), self.end_own(thread)),
            None => clear(self.wants.get(&agent)),
        };
        Agent::all_of(cx.program, client).flat_map(end).collect()
    }

    pub(super) fn end_own(&self, thread: ThreadId) -> Block {
        clear(self.wants.get(&Agent::Thread(thread)))
    }

    pub(super) fn observe(&self, cx: &Context<'_>, seen: &Observation) -> Block {
        match *seen {
            Observation::Crashed(Machine::Node(node))
            | Observation::Restarted(Machine::Node(node)) => cx
                .program
                .inhabitants(node)
                .flat_map(|it| self.end(cx, it))
                .collect(),
            _ => Vec::new(),
        }
    }

    pub(super) fn signal(&self, signal: &Signal) -> Block {
        match *signal {
            Signal::Wants(agent, lock) if lock == self.lock => {
                Vec::from_iter(self.wants.get(&agent).map(|it| set(it, 1)))
            }
            Signal::Drops(agent, lock) if lock == self.lock => clear(self.wants.get(&agent)),
            Signal::Holds(thread, lock) if lock == self.lock => self.end_own(thread),
            Signal::GivesUp(thread) => self.end_own(thread),
            _ => Vec::new(),
        }
    }
}
