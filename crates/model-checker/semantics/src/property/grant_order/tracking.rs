//! Decides from the code whose grants the monitors must track. The Promela export tracks the same.
//!
//! A *grant* is a period in which the lock service has given the lock to a client. Code is *under* the grant that it relies on,
//! much as a request carries a fencing token. An *agent* is a thread, or the notification handlers of a client. *Guarded* data is
//! data that the lock protects. A grant is *dead* if no code can use it any more, and it is then forgotten. In a model, `want` asks
//! for a lock, `hold` begins to use it, and `under` says that a thread relies on its client's grant.

use std::collections::BTreeSet;

use fencepost_document::collections::IntoTree;
use fencepost_language::program::{
    ClientId, CodeId, DataId, Instruction, LockId, Program, ServiceId, ThreadId,
};

use crate::interpreter::signal::Agent;
use crate::property::uses::Uses;
use crate::property::{CheckId, CheckSet, Property};

/// What the checked properties need to know about the grants of one lock.
#[derive(Clone, Debug)]
pub struct GrantTracking {
    /// What is tracked of each client, indexed by its id.
    pub clients: Vec<TrackedClient>,
    /// The messages that can write guarded data.
    pub messages: BTreeSet<ThreadId>,
    /// The messages that can obtain a grant for a handler, on the connection of the client's first thread.
    pub handler_messages: BTreeSet<ThreadId>,
    /// The values whose writes must be in the order of their grants.
    pub data: Vec<DataId>,
    /// The services and operations that can write guarded data, if a checked property depends on the grant of such a write.
    pub writes: BTreeSet<(ServiceId, u8)>,
}

/// What is tracked of one client.
#[derive(Clone, Debug)]
pub struct TrackedClient {
    /// Whether it can be granted the lock.
    pub is_granted: bool,
    /// The agents that use their grant, or pass it on to a thread.
    pub agents: Vec<TrackedAgent>,
    /// Whether one of the `agents` can get a grant other than by its own call, or miss a grant.
    pub can_miss_grants: bool,
    /// Whether the `agents` must be distinguished from a handler.
    pub has_handlers: bool,
    /// See [`Program::can_release_missed_grant`].
    pub can_be_late: bool,
    /// Whether a checked property depends on the grant of its `hold with`.
    pub shows_tokens: bool,
    /// When a grant that the analysis lists as dead may be forgotten.
    pub is_dead: DeadGrant,
    /// See [`Program::may_forget_grant`].
    pub forgets_at_want: bool,
    /// Whether a grant can be forgotten that is only assumed to be dead, so that its use must be detected.
    pub may_forget_too_early: bool,
}

/// The condition under which [`Observation::Idle`](crate::interpreter::Observation::Idle) ends a client's grant.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum DeadGrant {
    /// The grant always ends, because a new grant precedes its next use.
    Always,
    /// The grant ends only if the client does not have a quorum. Before the grant's next use, there is either a call that
    /// renews it if the client still has a quorum, or a `want` that is assumed to end it.
    WithoutQuorum,
    /// The grant is kept, because the assumption that a `want` ends it has turned out to be false.
    Never,
}

/// A thread or handler that is under a grant of its own.
#[derive(Clone, Copy, Debug)]
pub struct TrackedAgent {
    /// The thread, or the client's handlers.
    pub agent: Agent,
    /// Whether it runs after a restart.
    pub runs_at_first: bool,
    /// Whether it takes its grants by `under`, and asks for none itself.
    pub has_under: bool,
}

impl GrantTracking {
    /// Returns `None` if no checked property depends on the order of the lock's grants.
    #[must_use]
    pub fn of(
        program: &Program,
        uses: &Uses<'_>,
        lock: LockId,
        asked: CheckSet,
    ) -> Option<GrantTracking> {
        let checks_writes = checks_writes(asked);
        let checks_releases =
            asked.iter().any(CheckId::reads_ledger) && uses.can_release_newer_grant(lock);
        if !(checks_writes || checks_releases || asked.contains(Property::TokenOrder)) {
            return None;
        }
        let client = |id| {
            let can_be_late = checks_releases && program.can_release_missed_grant(id, lock);
            TrackedClient::of(program, uses, id, lock, asked, can_be_late)
        };
        let clients: Vec<TrackedClient> = program.clients.keys().map(client).collect();
        let guarded: Vec<DataId> = program
            .data
            .iter_enumerated()
            .filter(|it| it.1.guard == Some(lock))
            .map(|it| it.0)
            .collect();
        let links = || program.network.links.iter();
        let writing = links().filter(|link| {
            checks_writes && guarded.iter().any(|it| uses.can_touch(link, *it, true))
        });
        let of_handlers = links().filter(|link| {
            let id = program.client_of(link.from.thread);
            clients[usize::from(id)].has_handlers
                && link.from.thread == program.siblings(link.from.thread).start
                && Agent::Handler(id)
                    .codes(program)
                    .into_iter()
                    .any(|it| program.granted_by(it).contains(&lock))
        });
        let is_exclusive = program.sharing.permits(lock) == 1;
        Some(GrantTracking {
            messages: writing
                .flat_map(fencepost_language::program::Link::messages)
                .collect(),
            handler_messages: of_handlers
                .flat_map(fencepost_language::program::Link::messages)
                .collect(),
            data: guarded
                .into_iter()
                .filter(|_| is_exclusive && asked.contains(Property::StaleOverwrite))
                .collect(),
            writes: operations(program, |code| {
                is_exclusive && checks_writes && program.guards_of_writes(code).contains(&lock)
            }),
            clients,
        })
    }
}

impl TrackedClient {
    fn of(
        program: &Program,
        uses: &Uses<'_>,
        id: ClientId,
        lock: LockId,
        asked: CheckSet,
        can_be_late: bool,
    ) -> TrackedClient {
        let needs_grant = |code| {
            checks_writes(asked) && program.guards_of_writes(code).contains(&lock)
                || can_be_late && program.cleared_by(code).contains(&lock)
        };
        let is_needed = program.codes_of(id).any(needs_grant);
        let is_inherited = is_needed && !program.has_one_grant_user(id, lock);
        let track = |agent: Agent| {
            let codes = agent.codes(program);
            let mut lines = codes.iter().flat_map(|it| &program.codes[*it].lines);
            let starts = lines.any(|it| matches!(it, Instruction::StartThread(_)));
            (codes.iter().any(|it| needs_grant(*it)) || is_inherited && starts).then(|| TrackedAgent {
                agent,
                has_under: codes.iter().any(|it| program.delegation(*it, lock).is_some()),
                runs_at_first: matches!(agent, Agent::Thread(it)
                    if !program.kind_of_thread(it).threads[usize::from(program.threads[it].number)].stopped),
            })
        };
        let keeps_grants = program.mode.keeps_grants;
        let forgets_at_want = program.may_forget_grant(id, lock) && !keeps_grants;
        let dies_at_want = program.grant_dies_at_want(id, lock);
        TrackedClient {
            is_granted: uses.can_be_granted(id, lock) || program.sharing.is_implicit(),
            agents: Agent::all_of(program, id).filter_map(track).collect(),
            can_be_late,
            shows_tokens: asked.contains(Property::TokenOrder)
                && program.codes_of(id).any(|it| program.shows_token(it, lock)),
            forgets_at_want,
            may_forget_too_early: forgets_at_want || dies_at_want && !keeps_grants,
            is_dead: match dies_at_want {
                true if keeps_grants => DeadGrant::Never,
                true => DeadGrant::WithoutQuorum,
                false if program.may_extend(lock) => DeadGrant::WithoutQuorum,
                false => DeadGrant::Always,
            },
            can_miss_grants: is_needed && program.can_miss_grants(id, lock),
            has_handlers: is_needed && !Agent::Handler(id).codes(program).is_empty(),
        }
    }
}

fn checks_writes(asked: CheckSet) -> bool {
    asked.contains(Property::StaleOverwrite) || asked.contains(Property::FalseRejection)
}

/// The operations whose code passes a test, each as its service and its number in that service.
fn operations(program: &Program, is_kind: impl Fn(CodeId) -> bool) -> BTreeSet<(ServiceId, u8)> {
    let services = program.services.iter_enumerated();
    let all = services.flat_map(|(id, it)| {
        (0..)
            .zip(&it.operations)
            .map(move |(number, it)| (id, number, it.code))
    });
    all.filter(|it| is_kind(it.2))
        .map(|it| (it.0, it.1))
        .into_set()
}
