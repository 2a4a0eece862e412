//! The result of slot allocation, and the encodings of the slots that are not user variables. A compiled state is a vector of
//! small integers, and a *slot* is one element of that vector.
//!
//! - A *control location* is a line at which code can stop between two steps.
//! - A service without a delay is on the *instant network*, where a call needs no message. Otherwise each call is a message in a
//!   *link*, a queue from one sender to one server.
//! - A *budget* is the number of times that a fault can still happen.
//! - A *snapshot* is a client's copy of a protected value. Only whether it is still current is stored, and not its content.
//! - A *belief* is a client's assumption that it holds a lock.
//! - Time passes in *ticks*, except in a *timed* program, which has real durations.
//! - The *monitors* are the code that checks the properties.
//!
//! Unless noted, a `u16` here is a slot index. An `Option` is `None` where the program needs no such slot.

use std::collections::BTreeMap;
use std::ops::Range;
use std::sync::Arc;

use fencepost_language::program::initial_state::VariableOwner;
use fencepost_language::program::properties::Ghost;
use fencepost_language::program::{
    ClientId, CodeId, DataId, Domain, LockId, Machine, PauseTarget, Pc, Program, ServerId,
    ServiceId, ThreadId, TiVec,
};
use fencepost_semantics::next_state::{Slot, SlotType};

use super::shape::{Scalar, Shape};
use super::types::{Limits, Shapes};
use crate::ir::TimerDecl;

#[derive(Default)]
pub(crate) struct Layout {
    pub(crate) slots: Vec<Slot>,
    pub(crate) initial: Vec<u16>,
    /// The domains of clients or servers that index a slot without being part of its owner. Symmetry reduction could not move that
    /// slot, so it must not swap their members.
    pub(crate) unpermuted: Vec<Domain>,
    /// Variables, by service and server.
    pub(crate) servers: Vec<Vec<Vec<Storage>>>,
    /// Shared variables, by service.
    pub(crate) shared: Vec<Vec<Storage>>,
    pub(crate) clients: TiVec<ClientId, Vec<Storage>>,
    pub(crate) nodes: Vec<Vec<Storage>>,
    pub(crate) grants: Vec<GrantField>,
    pub(crate) actions: Vec<ActionSlots>,
    pub(crate) threads: TiVec<ThreadId, ThreadSlots>,
    /// The mailboxes, by client and notification.
    pub(crate) mailboxes: Vec<Vec<Option<Mailbox>>>,
    pub(crate) beliefs: Vec<Belief>,
    pub(crate) messages: Vec<MessageSlots>,
    pub(crate) links: Vec<LinkSlots>,
    pub(crate) pauses: BTreeMap<PauseTarget, PauseSlots>,
    /// Whether each machine that can stay down is down.
    pub(crate) down: BTreeMap<Machine, u16>,
    pub(crate) partition: Option<PartitionSlots>,
    pub(crate) clocks: Vec<ClockSlots>,
    /// The remaining budget of each rule for pauses. The next three fields do the same for losses, crashes and clock jumps.
    pub(crate) pause_budgets: Vec<Option<u16>>,
    pub(crate) loss_budgets: Vec<Option<u16>>,
    pub(crate) crash_budgets: Vec<Option<u16>>,
    pub(crate) jump_budgets: Vec<Option<u16>>,
    /// The remaining budgets of the model's own `fault` blocks, by service and fault.
    pub(crate) fault_budgets: TiVec<ServiceId, Vec<Option<u16>>>,
    /// 1 until the initial values have been chosen.
    pub(crate) uninitialised: Option<u16>,
    /// In a timed program, the countdown of the timer that the current event ends.
    pub(crate) expiring: Option<u16>,
    /// For each duration with which a timed program compares `left of`, one bit for each timer that has more time left.
    pub(crate) remainders: Vec<u16>,
    /// The declaration of each timer, by the timer's slot.
    pub(crate) timers: BTreeMap<u16, TimerDecl>,
    /// The instants that keep their relative order however old they are.
    pub(crate) ordered_instants: Vec<(u16, Scalar)>,
    /// The snapshots and versions of each protected value: 0 for `none`, 2 if current, and else 1 plus the marks
    /// from bit [`FIRST_MARK`](super::FIRST_MARK) on.
    pub(crate) snapshots: BTreeMap<DataId, Vec<u16>>,
    /// The status of each instance of the selected user property.
    pub(crate) statuses: Vec<u16>,
    /// The slot of each history variable of the selected user property.
    pub(crate) ghosts: BTreeMap<Ghost, u16>,
    pub(crate) monitors: Range<u16>,
    /// The slot with one bit for each safety property that the last transition has violated.
    pub(crate) violated: Option<u16>,
    pub(super) limits: Limits,
}

impl Layout {
    pub(crate) fn shapes<'a>(&'a self, program: &'a Program) -> Shapes<'a> {
        Shapes {
            program,
            limits: &self.limits,
        }
    }

    pub(crate) fn variables_of(&self, owner: VariableOwner) -> &[Storage] {
        match owner {
            VariableOwner::Service(service) => &self.shared[usize::from(service)],
            VariableOwner::Server(service, server) => {
                &self.servers[usize::from(service)][usize::from(server)]
            }
            VariableOwner::Node(node) => &self.nodes[usize::from(node)],
            VariableOwner::Client(client) => &self.clients[client],
        }
    }

    pub(crate) fn is_rank(&self, slot: u16) -> bool {
        matches!(self.slots[usize::from(slot)].meaning, SlotType::Rank(..))
    }

    /// The message with an id; `None` for the id of a thread.
    pub(crate) fn message(&self, id: ThreadId) -> Option<&MessageSlots> {
        self.messages
            .get(usize::from(id).checked_sub(self.messages.first()?.id.into())?)
    }

    pub(crate) fn messages_on(&self, link: usize) -> &[MessageSlots] {
        &self.messages[self.links[link].messages.clone()]
    }

    /// The sequence numbers of all messages between the two servers of a link.
    pub(crate) fn sequence_slots(&self, link: usize) -> impl Iterator<Item = u16> {
        let messages = self.links[link]
            .parallel
            .iter()
            .flat_map(|it| self.messages_on(*it));
        messages.filter_map(|it| it.sequence)
    }
}

/// The consecutive slots of a variable.
pub(crate) struct Storage {
    pub(crate) name: Arc<str>,
    pub(crate) first: u16,
    pub(crate) shape: Arc<Shape>,
}

impl Storage {
    pub(crate) fn slots(&self) -> Range<u16> {
        self.first..self.first + self.shape.size()
    }
}

/// The variable in which one server records to whom it has granted a lock.
pub(crate) struct GrantField {
    pub(crate) lock: LockId,
    /// In a shared grant, the one client that this field can name.
    pub(crate) only_for: Option<ClientId>,
    pub(crate) server: ServerId,
    /// The slot that holds the index of the client plus 1, or 0 if the lock is free.
    pub(crate) holder: u16,
    /// The timer of the lease, if the grant can expire.
    pub(crate) lease: Option<u16>,
    /// Whether a crash can reset it.
    pub(crate) can_be_lost: bool,
}

impl GrantField {
    pub(crate) fn can_name(&self, client: ClientId) -> bool {
        self.only_for.is_none_or(|it| it == client)
    }
}

/// An internal action or declared fault at one server, with its parameters bound.
#[derive(Clone)]
pub(crate) struct Instance {
    pub(crate) service: ServiceId,
    pub(crate) server: ServerId,
    /// False if the service acts as a whole. The server is then 0.
    pub(crate) per_server: bool,
    /// The position of each parameter's value in its domain.
    pub(crate) binding: Vec<(Domain, u16)>,
}

pub(crate) struct ActionSlots {
    pub(crate) instance: Instance,
    /// The action's position among the service's actions.
    pub(crate) index: u8,
    /// The slot of the deadline, which holds 0 if the action is disabled, and otherwise the remaining ticks plus 1.
    pub(crate) deadline: Option<u16>,
}

pub(crate) struct ThreadSlots {
    /// The control location, or the number of locations if the thread is stopped.
    pub(crate) location: u16,
    /// The value of `location` when the thread starts.
    pub(crate) entry: u16,
    pub(crate) wait: Option<u16>,
    /// Whether it has stepped in this tick. In a timed program, the slot is 0 between events, and each event leaves the
    /// [code of the thread's deadline](crate::timed::DEADLINES) in it.
    pub(crate) stepped: u16,
    /// The locals that are live at some location.
    pub(crate) locals: Vec<Option<Storage>>,
    /// Calls that can wait on the instant network, by line and server.
    pub(crate) calls: BTreeMap<Pc, Vec<Continuation>>,
}

/// The state of an operation that spans several transitions.
pub(crate) struct Continuation {
    pub(crate) code: CodeId,
    /// Holds a [`status`] on the instant network, and a [`stage`] in a message.
    pub(crate) stage: u16,
    /// The values of `stage` for the operation's control locations.
    pub(crate) waiting: Range<u16>,
    pub(crate) wait: Option<u16>,
    pub(crate) locals: Vec<Storage>,
    pub(crate) results: Vec<Storage>,
}

impl Continuation {
    /// The stage of a message while it carries the request for this operation.
    pub(crate) fn request_stage(&self) -> u16 {
        self.waiting.start - 1
    }

    pub(crate) fn payload(&self) -> impl Iterator<Item = u16> {
        self.locals
            .iter()
            .chain(&self.results)
            .flat_map(Storage::slots)
    }

    pub(crate) fn slots(&self) -> impl Iterator<Item = u16> {
        self.payload().chain(self.wait).chain([self.stage])
    }
}

/// The outcome of a call at one server. `YES` and `NO` are its responses, and `SILENCE` means that there is no response.
pub(crate) mod status {
    /// The server was not called.
    pub(crate) const NONE: u16 = 0;
    pub(crate) const NO: u16 = 1;
    pub(crate) const SILENCE: u16 = 2;
    pub(crate) const YES: u16 = 3;
    /// In a slot, the operation's control location is added to this.
    pub(crate) const WAITING: u16 = 4;
}

/// One entry of a link.
pub(crate) struct MessageSlots {
    /// The monitors treat a message as a thread with this id.
    pub(crate) id: ThreadId,
    pub(crate) link: usize,
    pub(crate) stage: u16,
    pub(crate) delay: u16,
    /// The wait timer of the message's operation.
    pub(crate) wait: Option<u16>,
    pub(crate) role: u16,
    /// The slot with the message's 1-based position among the ordered requests between two servers.
    pub(crate) sequence: Option<u16>,
    /// The operations that the message can request.
    pub(crate) operations: BTreeMap<u8, Continuation>,
    pub(crate) slots: Range<u16>,
}

/// The delivery stage of a message.
pub(crate) mod stage {
    pub(crate) const FREE: u16 = 0;
    pub(crate) const NO_IN_FLIGHT: u16 = 1;
    pub(crate) const YES_IN_FLIGHT: u16 = 2;
    /// No reply will arrive.
    pub(crate) const LOST: u16 = 3;
    pub(crate) const NO: u16 = 4;
    pub(crate) const YES: u16 = 5;
    /// From here on, each operation has one stage for its request and one for each control location.
    pub(crate) const FIRST_REQUEST: u16 = 6;
}

/// What a message is to its sender.
pub(crate) mod role {
    /// No thread waits for the reply.
    pub(crate) const DETACHED: u16 = 0;
    pub(crate) const AWAITED: u16 = 1;
    /// The last request of a closed connection. Later requests can overtake it.
    pub(crate) const LAST: u16 = 2;
    pub(crate) const DUPLICATE: u16 = 3;
}

pub(crate) struct LinkSlots {
    /// The links between the same two servers, including this one. Empty if a thread sends.
    pub(super) parallel: Vec<usize>,
    pub(super) messages: Range<usize>,
    /// Whether a message must arrive in this tick.
    pub(crate) urgent: u16,
}

/// Space for one notification.
pub(crate) struct Mailbox {
    pub(crate) state: u16,
    pub(crate) value: Option<Storage>,
    pub(crate) is_delayed: bool,
    /// In a timed program, this slot is to a handler what [`ThreadSlots::stepped`] is to a thread.
    pub(crate) stepped: Option<u16>,
}

impl Mailbox {
    pub(crate) fn slots(&self) -> impl Iterator<Item = u16> {
        self.value
            .iter()
            .flat_map(Storage::slots)
            .chain([self.state])
    }
}

/// The state of a mailbox.
pub(crate) mod mailbox {
    pub(crate) const EMPTY: u16 = 0;
    pub(crate) const DELIVERED: u16 = 1;
    /// The remaining delay is added to this.
    pub(crate) const IN_FLIGHT: u16 = 2;
}

/// What a timer limits.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Believer {
    /// The hold of the client.
    Client,
    /// The hold of a contender, which is a thread with a `want` for the lock.
    Contender(ThreadId),
    /// The work of a thread.
    Worker(ThreadId),
}

/// A client's `hold … while` statements for one lock.
pub(crate) struct Belief {
    pub(crate) of: Believer,
    pub(crate) client: ClientId,
    pub(crate) lock: LockId,
    /// The 1-based index of the timer that currently limits the belief, or 0.
    pub(crate) slot: u16,
    pub(crate) timers: Vec<u16>,
}

pub(crate) struct PauseSlots {
    /// 0 if running, 1 if paused without bound, otherwise the remaining ticks plus 1.
    pub(crate) state: u16,
    /// The indices of the applicable rules.
    pub(crate) rules: Vec<usize>,
}

pub(crate) struct PartitionSlots {
    /// Encoded as [`PauseSlots::state`].
    pub(crate) state: u16,
    pub(crate) budget: Option<u16>,
    pub(crate) sides: BTreeMap<Machine, u16>,
}

pub(crate) struct ClockSlots {
    pub(crate) phase: Option<u16>,
    /// The offset from true time, minus the lowest possible offset.
    pub(crate) offset: Option<u16>,
}
