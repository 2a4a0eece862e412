//! Read-only queries on a trace: actors, holders, grants, leases and writes. A `position` is an
//! index into [`Trace::steps`].
//!
//! Times are in *ticks*, the model's unit of time. In a model with real durations, a tick is a nanosecond. An *observation* is the
//! interpreter's record of one effect of a step. A *lease* is given by one server, and a *grant* begins when a client has leases from
//! a *quorum*, that is, from enough servers. A *node* is a machine on which clients run.
//!
//! A lock is *implicit* if no server records its holder, so that only the clients' `hold` statements show who has it. A message in
//! flight has a `ThreadId` of its own, which is greater than the ids of all real threads.

use fencepost_language::program::clocks::ClockOwner;
use fencepost_language::program::{
    ClientId, CodeId, DataId, Instruction, LockId, Machine, PauseTarget, Pc, Program, ServerId,
    ServiceId, ThreadId,
};
use fencepost_semantics::interpreter::{Event, Observation};
use fencepost_semantics::property::{CheckId, PropertyInfo};

use super::leases::grants;
use super::{DataValue, Frame, Grant, LeaseEnd, LeaseInterval, Step, Trace, time, variables};

/// Leases that differ only in their server.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct LeaseGroup<'a> {
    /// The lease on the first of the servers.
    pub lease: &'a LeaseInterval,
    /// The servers that have this lease, in ascending order.
    pub servers: Vec<ServerId>,
}

impl Step {
    /// The time of the step's observations: the end of a tick or delay.
    #[must_use]
    pub fn seen_at(&self) -> u64 {
        self.tick + self.event.duration()
    }

    /// The thread that takes this step, if any.
    #[must_use]
    pub fn thread(&self) -> Option<ThreadId> {
        match self.event {
            Event::Act { thread, .. } | Event::Proceed { thread, .. } => Some(thread),
            _ => None,
        }
    }

    /// The client that the event concerns. For an event of a node, this is the node's first client.
    #[must_use]
    pub fn client(&self, program: &Program) -> Option<ClientId> {
        match self.event {
            Event::Act { thread: id, .. }
            | Event::Proceed { thread: id, .. }
            | Event::Deliver { message: id, .. } => Some(program.client_of(id)),
            Event::Pause(target) | Event::Resume(target) => {
                paused_by(program, target).first().copied()
            }
            Event::Handle { client, .. } | Event::Arrive { client, .. } => Some(client),
            Event::Crash(machine)
            | Event::Restart { machine, .. }
            | Event::Recover { machine, .. } => first_client(program, machine),
            Event::Jump { clock, .. } => {
                let clock = &program.adversary.clocks.all[usize::from(clock)];
                let clients = program.clients.iter_enumerated();
                let mut here = clients.filter(|(_, it)| clock.of == ClockOwner::Node(it.node));
                here.next().map(|(id, _)| id)
            }
            Event::Serve { .. }
            | Event::Fault { .. }
            | Event::Part { .. }
            | Event::Heal
            | Event::Begin { .. }
            | Event::Time(_)
            | Event::Tick => None,
        }
    }

    /// The labels that a thread enters in this step, in order.
    pub(crate) fn labels<'a>(&'a self, program: &'a Program) -> impl Iterator<Item = &'a str> {
        // The step ends before its last instruction, if that is a label.
        let lines = self.lines.split_last().map_or(&[][..], |it| it.1);
        lines.iter().filter_map(|&(code, pc)| {
            let code = &program.codes[code];
            let is_label = code.lines.get(usize::from(pc)) == Some(&Instruction::Step);
            code.label_of_step(pc).filter(|_| is_label)
        })
    }

    /// Whether one of the client's threads or handlers takes this step.
    #[must_use]
    pub fn is_step_of(&self, program: &Program, client: ClientId) -> bool {
        matches!(self.event, Event::Act { .. } | Event::Handle { .. })
            && self.client(program) == Some(client)
    }

    /// Whether the thread runs its own code in this step.
    pub(crate) fn runs(&self, thread: ThreadId) -> bool {
        matches!(self.event, Event::Act { thread: it, .. } if it == thread)
    }

    pub(crate) fn observes(&self, is_it: impl FnMut(&Observation) -> bool) -> bool {
        self.seen.iter().any(is_it)
    }
}

impl Trace {
    /// The program executed.
    #[must_use]
    pub fn program(&self) -> &Program {
        &self.model.world.program
    }

    pub(crate) fn instruction(&self, (code, pc): (CodeId, Pc)) -> Option<&Instruction> {
        let code = &self.program().codes[code];
        code.lines.get(usize::from(pc))
    }

    pub(super) fn client_ids(&self) -> impl Iterator<Item = ClientId> + use<> {
        self.program().clients.keys()
    }

    /// The state before a step.
    #[must_use]
    pub fn before(&self, position: usize) -> &Frame {
        match position.checked_sub(1) {
            Some(previous) => &self.steps[previous].after,
            None => &self.initial,
        }
    }

    /// The time of the state before a step.
    #[must_use]
    pub fn time_before(&self, position: usize) -> u64 {
        self.steps[..position].last().map_or(0, Step::seen_at)
    }

    /// The value before the step at this position.
    #[must_use]
    pub fn value_before(&self, position: usize, data: DataId) -> &[ClientId] {
        &self.before(position).values[usize::from(data)]
    }

    /// The thread's copy of the value before a step.
    #[must_use]
    pub fn memory_before(
        &self,
        position: usize,
        thread: ThreadId,
        data: DataId,
    ) -> Option<&DataValue> {
        self.before(position).memory[usize::from(thread)][usize::from(data)].as_ref()
    }

    /// The position of the first step that violates the property.
    #[must_use]
    pub fn violation(&self, property: impl Into<CheckId>) -> Option<usize> {
        let property = property.into();
        self.steps
            .iter()
            .position(|step| step.violated.contains(property))
    }

    /// The number of steps up to the first violation of a safety property; otherwise all.
    pub(crate) fn length_until(&self, property: CheckId) -> usize {
        self.violation(property)
            .map_or(self.steps.len(), |it| it + 1)
    }

    /// The clients that appear in a step, or all if none does.
    pub(super) fn active_clients(&self) -> Vec<ClientId> {
        let acts = |client: &ClientId| {
            let mut steps = self.steps.iter();
            let node = Machine::Node(self.program().clients[*client].node);
            steps.any(|step| {
                step.client(self.program()) == Some(*client)
                    || step.seen.contains(&Observation::CutOff(node))
            })
        };
        let clients: Vec<_> = self.client_ids().filter(acts).collect();
        if clients.is_empty() {
            self.client_ids().collect()
        } else {
            clients
        }
    }

    /// The tick at which the trace ends.
    #[must_use]
    pub fn last_tick(&self) -> u64 {
        self.steps.last().map_or(0, Step::seen_at)
    }

    /// Whether a wait of this length is worth mentioning. It must be longer than two ticks, or than 20 steps in a model with real
    /// durations, and longer than a twentieth of the trace.
    pub(crate) fn is_long_wait(&self, length: u64) -> bool {
        const MANY: u64 = 20;
        let timing = self.program().timing.as_ref();
        let steps = timing.map_or(2, |timing| MANY * timing.step.unsigned_abs());
        length > steps.max(self.last_tick() / MANY)
    }

    /// The lock's holders at the end of a tick, according to the servers. A correct service has at
    /// most one.
    #[must_use]
    pub fn holders_at(&self, lock: LockId, tick: u64) -> Vec<ClientId> {
        let seen = self.steps.iter().rposition(|step| step.seen_at() <= tick);
        let after = seen.map_or(0, |position| position + 1);
        holders(self.program(), self.before(after), lock)
    }

    /// The lock of which a client loses its quorum in a step, according to the servers.
    pub(crate) fn lost_lock(&self, position: usize, client: ClientId) -> Option<LockId> {
        let mut locks = self.program().locks.keys();
        locks.find(|it| {
            self.has_quorum(position, client, *it) && !self.has_quorum(position + 1, client, *it)
        })
    }

    /// The time at which a server expired a lease, if that is later than the server had promised.
    pub(crate) fn late_expiry(&self, lease: &LeaseInterval) -> Option<u64> {
        let promised = lease
            .end
            .filter(|_| lease.ended == Some(LeaseEnd::Expired))?;
        let expiry = Observation::Expired {
            lock: lease.lock,
            server: lease.server,
            client: lease.client,
        };
        let step = self
            .steps
            .iter()
            .find(|it| it.seen_at() >= promised && it.seen.contains(&expiry))?;
        Some(step.seen_at()).filter(|it| *it > promised)
    }

    /// Whether enough servers record a client as holder before a step.
    pub(crate) fn has_quorum(&self, position: usize, client: ClientId, lock: LockId) -> bool {
        let program = self.program();
        !program.sharing.is_implicit()
            && holders(program, self.before(position), lock).contains(&client)
    }

    /// The longest duration of the `wait` at which a thread's step ends, if that is longer than a step.
    pub(crate) fn wait_after(&self, position: usize) -> Option<u64> {
        self.wait_of(self.steps[position].thread()?, position)
    }

    /// Like [`Trace::wait_after`], for any thread.
    pub(crate) fn wait_of(&self, thread: ThreadId, position: usize) -> Option<u64> {
        let (program, step) = (self.program(), &self.steps[position]);
        let waits = matches!(
            variables::line(program, &step.after, thread)?,
            Instruction::Wait { .. }
        );
        let countdown = step.after.node.state.threads[thread].left;
        let one_step = program
            .timing
            .as_ref()
            .map_or(1, |it| it.step.unsigned_abs());
        (waits
            && !variables::begins_first_wait(program, self.before(position), &step.after, thread))
        .then(|| time::left(program, &step.after, countdown))
        .filter(|it| *it > one_step)
    }

    /// Whether no two leases of one server overlap, other than as a shared grant allows.
    #[must_use]
    pub fn leases_are_disjoint(&self) -> bool {
        self.overlapping_leases().is_none()
    }

    /// The first two overlapping leases of one server, in the order in which they were granted. The later lease is never a replicated
    /// copy.
    #[must_use]
    pub fn overlapping_leases(&self) -> Option<(&LeaseInterval, &LeaseInterval)> {
        let with_later = self
            .leases
            .iter()
            .enumerate()
            .map(|(place, lease)| (lease, &self.leases[place + 1..]));
        with_later
            .flat_map(|(lease, later)| later.iter().map(move |other| (lease, other)))
            .find(|(lease, other)| !other.is_copy && self.excludes(lease, other))
    }

    /// Whether an earlier lease should have prevented a later lease. That is so if their locks conflict, or if they are for the same
    /// lock and all of its permits are in use.
    fn excludes(&self, earlier: &LeaseInterval, later: &LeaseInterval) -> bool {
        let sharing = &self.program().sharing;
        if earlier.lock == later.lock {
            let before = self
                .leases
                .iter()
                .take_while(|it| !std::ptr::eq(*it, later));
            return earlier.overlaps(later)
                && before.filter(|it| it.overlaps(later)).count() >= sharing.permits(later.lock);
        }
        earlier.client != later.client
            && sharing.conflicts(later.lock).any(|it| it == earlier.lock)
            && later.overlaps(&LeaseInterval {
                lock: later.lock,
                ..earlier.clone()
            })
    }

    /// Groups the leases that differ only in their server.
    pub(super) fn lease_groups(&self) -> Vec<LeaseGroup<'_>> {
        let key = |it: &LeaseInterval| {
            let times = (it.start, it.end, it.promised);
            (it.lock, it.client, it.token, times, it.ended, it.is_copy)
        };
        let mut groups: Vec<LeaseGroup<'_>> = Vec::new();
        for lease in &self.leases {
            let mut alike = groups.iter_mut().filter(|it| key(it.lease) == key(lease));
            match alike.rfind(|it| it.servers.last() < Some(&lease.server)) {
                Some(group) => group.servers.push(lease.server),
                None => groups.push(LeaseGroup {
                    lease,
                    servers: vec![lease.server],
                }),
            }
        }
        groups
    }

    /// Every grant of a lock, in order.
    pub fn grants(&self) -> impl Iterator<Item = &Grant> {
        self.steps.iter().flat_map(|step| &step.began)
    }

    /// The client's latest grant of any lock at this step, unless it was dropped.
    pub(super) fn grant_of(&self, client: ClientId, position: usize) -> Option<&Grant> {
        let grant = self
            .grants()
            .take_while(|grant| grant.step <= position)
            .filter(|grant| grant.client == client)
            .last()?;
        let given_up = |seen: &Observation| *seen == Observation::Dropped(client, grant.lock);
        let over = self.steps[grant.step..position]
            .iter()
            .any(|step| step.seen.iter().any(given_up));
        (!over).then_some(grant)
    }

    /// If `thread` is a message id, the step in which a client sent it; otherwise `position`.
    pub(super) fn sent_at(&self, position: usize, thread: ThreadId) -> usize {
        if usize::from(thread) < self.program().threads.len() {
            return position;
        }
        let mut message_id = thread;
        for (at, step) in self.steps[..position].iter().enumerate().rev() {
            for seen in step.seen.iter().rev() {
                match seen {
                    Observation::Sent {
                        message: sent,
                        thread: by,
                        ..
                    } if *sent == message_id => {
                        if usize::from(*by) < self.program().threads.len() {
                            return at;
                        }
                        message_id = *by; // Forwarded by a server.
                    }
                    Observation::Renumbered { from, to }
                    | Observation::Doubled {
                        message: from,
                        copy: to,
                    } if *to == message_id => message_id = *from,
                    _ => {}
                }
            }
        }
        position
    }

    /// The grant under which a thread acts or a message was sent.
    pub(super) fn grant_behind(&self, thread: ThreadId, position: usize) -> Option<&Grant> {
        self.grant_of(self.client_of(thread), self.sent_at(position, thread))
    }

    /// The leases that make up a grant: for each of its servers, the latest lease that began no later than the grant.
    pub(super) fn leases_of(&self, grant: &Grant) -> Vec<&LeaseInterval> {
        let makes_it_up = |lease: &&LeaseInterval| {
            (lease.lock, lease.client) == (grant.lock, grant.client)
                && lease.start <= grant.tick
                && grant
                    .servers
                    .iter()
                    .any(|(server, _)| *server == lease.server)
        };
        let mut leases: Vec<&LeaseInterval> = Vec::new();
        for lease in self.leases.iter().filter(makes_it_up) {
            match leases.iter_mut().find(|other| other.server == lease.server) {
                Some(earlier) => *earlier = lease,
                None => leases.push(lease),
            }
        }
        leases
    }

    /// The leases, each with the position of the step in which it was granted.
    pub(super) fn leases_with_steps(&self) -> impl Iterator<Item = (usize, &LeaseInterval)> {
        self.leases.iter().map(|lease| {
            let first = self.steps.partition_point(|it| it.seen_at() < lease.start);
            let step = self.steps[first..]
                .iter()
                .position(|it| it.seen.iter().any(|it| grants(it, lease.key())));
            (first + step.unwrap_or(0), lease)
        })
    }

    /// The value that the observation at index `at` of a step reads or writes.
    pub(super) fn accessed(&self, position: usize, at: usize, data: DataId) -> &[ClientId] {
        let writes =
            |it: &Observation| matches!(it, Observation::Wrote { data: it, .. } if *it == data);
        let is_written = self.steps[position].seen[..=at].iter().any(writes);
        self.value_before(position + usize::from(is_written), data)
    }

    /// The name under which this trace shows a property.
    #[must_use]
    pub fn property_name(&self, property: impl Into<CheckId>) -> &'static str {
        PropertyInfo::of(self.program(), property).name()
    }

    pub(super) fn client_of(&self, thread: ThreadId) -> ClientId {
        self.program().client_of(thread)
    }
}

/// The clients that a quorum of servers records as the holder. For an implicit lock, these are the clients that believe that they hold
/// it.
pub(super) fn holders(program: &Program, now: &Frame, lock: LockId) -> Vec<ClientId> {
    if program.sharing.is_implicit() {
        return ClientId(0)
            .onwards()
            .zip(&now.believes)
            .filter_map(|(client, it)| it[0].then_some(client))
            .collect();
    }
    let quorum = usize::from(program.locks[lock].quorum);
    let named = |client: ClientId| {
        let fields = now.holders[usize::from(lock)].iter();
        fields.filter(|holder| **holder == Some(client)).count()
    };
    program
        .clients
        .keys()
        .filter(|client| named(*client) >= quorum)
        .collect()
}

pub(super) fn locks_of(program: &Program, service: ServiceId) -> impl Iterator<Item = LockId> {
    program
        .locks
        .iter_enumerated()
        .filter(move |(_, lock)| lock.service == service && !program.sharing.is_implicit())
        .map(|(id, _)| id)
}

fn first_client(program: &Program, machine: Machine) -> Option<ClientId> {
    match machine {
        Machine::Node(node) => program.inhabitants(node).next(),
        Machine::Server(..) => None,
    }
}

pub(super) fn paused_by(program: &Program, target: PauseTarget) -> Vec<ClientId> {
    match target {
        PauseTarget::Thread(thread) => vec![program.client_of(thread)],
        _ => program.clients_paused_by(target).collect(),
    }
}

/// Whether an instruction only marks or delays what follows.
pub(crate) fn is_passive(line: &Instruction) -> bool {
    use Instruction::{Jump, NextTick, Step, Wait, WaitAny, Want};
    matches!(
        line,
        Step | Jump(_) | Wait { .. } | WaitAny | NextTick | Want(_)
    )
}
