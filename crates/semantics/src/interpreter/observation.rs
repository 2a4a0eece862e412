//! What an onlooker sees: the only thing that properties and drawings know of an execution.

use fencepost_language::clocks::Rate;
use fencepost_language::program::{
    ClientId, DataId, LockId, Machine, PauseTarget, ServerId, ServiceId, ThreadId, Ticks,
};
use smallvec::SmallVec;

/// A value that is shown to people: what a call carried or an answer brought.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum ObservedValue {
    /// `none`, `nobody`.
    None,
    /// `yes`, `no`.
    YesNo(bool),
    /// A number.
    Number(i32),
    /// A word of a choice, by its position.
    Choice(u8),
    /// A client.
    Client(ClientId),
    /// A server.
    Server(ServerId),
    /// An id.
    Id(u16),
    /// A counter: a fencing token, an epoch, a version.
    Counter(u16),
    /// How many ticks a timer has left.
    Timer(Ticks),
    /// A snapshot or a version: whether it is the current one.
    Snapshot(bool),
    /// Something of several parts.
    Whole,
}

/// Values that are shown.
pub type Values = SmallVec<[ObservedValue; 2]>;

/// Something that was seen to happen. The order of observations is the order of events.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Observation {
    /// A client opened an attempt to get the lock, or asks again in one that is open.
    Wanted(ClientId, LockId),
    /// The client wants no lock any more: it rests at `wait any`, or has stopped.
    Rests(ClientId),
    /// An operation was called at one server.
    Called {
        /// The thread, on whose behalf it was called.
        thread: ThreadId,
        /// The service.
        service: ServiceId,
        /// The operation.
        operation: u8,
        /// The server.
        server: ServerId,
        /// What it carried.
        args: Values,
        /// The answer that the server gave.
        answer: Response,
        /// What the answer brought.
        values: Values,
        /// Whether the caller waits for nothing (`send`).
        sent: bool,
    },
    /// A server promised the lock for `lease` ticks of true time from now, or until it is given back.
    Granted {
        /// The lock.
        lock: LockId,
        /// The server.
        server: ServerId,
        /// To whom.
        client: ClientId,
        /// For how long it is promised.
        lease: Option<Ticks>,
        /// On behalf of which thread; none if the server did it by itself.
        thread: Option<ThreadId>,
    },
    /// A server joined a promise that runs.
    Joined {
        /// The lock.
        lock: LockId,
        /// The server.
        server: ServerId,
        /// Whose promise it is.
        client: ClientId,
    },
    /// A server has nobody in this lock's field any more, because of something other than its time.
    Cleared {
        /// The lock.
        lock: LockId,
        /// The server.
        server: ServerId,
        /// Who stood in the field.
        client: ClientId,
        /// Because of whom.
        by: ClearedBy,
        /// On behalf of which thread, if it was a call.
        thread: Option<ThreadId>,
    },
    /// An operation that clears the field was called by this client where the field was free already, as
    /// after a restart: it gives its promise back all the same.
    GivenBack {
        /// The lock.
        lock: LockId,
        /// The server.
        server: ServerId,
        /// The client.
        client: ClientId,
        /// On behalf of which thread.
        thread: ThreadId,
    },
    /// The time of a grant field was over by its server's clock.
    Expired {
        /// The lock.
        lock: LockId,
        /// The server.
        server: ServerId,
        /// Who stood in the field.
        client: ClientId,
    },
    /// A client acts as holder from now on, and will show this token.
    Held {
        /// The client.
        client: ClientId,
        /// The lock.
        lock: LockId,
        /// The token.
        token: Option<u16>,
        /// Whether it believes now; not if that depends on a timer that is over already.
        now: bool,
    },
    /// A client's belief that it holds the lock began again or ended, with the timer that it depends on.
    Believes {
        /// The client.
        client: ClientId,
        /// The lock.
        lock: LockId,
        /// Whether it believes now.
        now: bool,
    },
    /// A client acts as holder no more.
    Dropped(ClientId, LockId),
    /// A client can do nothing more under its grant: no call that could write or give it back.
    Idle(ClientId, LockId),
    /// A thread's read was answered: it has the current value.
    Read(ThreadId, DataId),
    /// An operation that could read ended without.
    ReadRefused(ThreadId, DataId),
    /// A write was accepted.
    Wrote {
        /// On behalf of which thread.
        thread: ThreadId,
        /// The protected value.
        data: DataId,
        /// What it was computed from.
        from: Provenance,
    },
    /// An operation that could write ended without.
    WriteRefused(ThreadId, DataId),
    /// A thread can use its last read no more.
    Forgot(ThreadId, DataId),
    /// A thread showed a snapshot to the world.
    Served(ThreadId, DataId, Provenance),
    /// An act outside.
    Effect {
        /// By which thread.
        thread: ThreadId,
        /// Which.
        effect: u8,
        /// For which job.
        job: ObservedValue,
    },
    /// A node or a thread stopped between two steps.
    Paused(PauseTarget),
    /// It went on.
    Resumed(PauseTarget),
    /// A server or a node crashed, and is down.
    Crashed(Machine),
    /// A server or a node begins anew: after a crash, or at once.
    Restarted(Machine),
    /// A partition began, and this is on the side that is cut off.
    CutOff(Machine),
    /// The partition is over, and this reaches the others again.
    Rejoined(Machine),
    /// A server acted by itself.
    Acted {
        /// The service.
        service: ServiceId,
        /// The server.
        server: ServerId,
        /// Which act.
        act: u8,
    },
    /// A declared fault happened.
    Faulted {
        /// The service.
        service: ServiceId,
        /// The server.
        server: ServerId,
        /// Which fault.
        fault: u8,
    },
    /// A request did not arrive, or its answer was lost.
    Lost {
        /// Whose.
        thread: ThreadId,
        /// The server.
        server: ServerId,
        /// Whether it was the answer.
        answer: bool,
    },
    /// A message was sent: from now on it is a thread of the same client, which knows what its sender
    /// knows, and acts when it arrives.
    Sent {
        /// The message.
        letter: ThreadId,
        /// Who has sent it.
        thread: ThreadId,
        /// The service.
        service: ServiceId,
        /// The operation that it asks for.
        operation: u8,
        /// The server.
        server: ServerId,
        /// What it carries.
        args: Values,
        /// Whether its sender waits for the answer.
        awaited: bool,
    },
    /// A thread goes on with a positive answer: it knows what the message knows.
    Heard {
        /// The message.
        letter: ThreadId,
        /// Who has heard.
        thread: ThreadId,
    },
    /// A request that has arrived is still under way, and will arrive once more: the copy knows what the first
    /// knows now.
    Doubled {
        /// The message that has arrived.
        letter: ThreadId,
        /// The one that is still under way.
        copy: ThreadId,
    },
    /// A message is no more.
    Gone(ThreadId),
    /// A message has another number from now on.
    Renumbered {
        /// The one that it had.
        from: ThreadId,
        /// The one that it has.
        to: ThreadId,
    },
    /// A thread looked at a timer of its own: whether it still runs.
    LookedAtTimer(ThreadId, bool),
    /// How a clock runs from the beginning on, and how many ticks it is ahead of true time.
    ClockSet {
        /// The clock.
        clock: u8,
        /// How fast it runs.
        rate: Rate,
        /// How far ahead it is.
        ahead: i32,
    },
    /// A clock jumped by so many ticks; it was set back if they are less than 0.
    Jumped {
        /// The clock.
        clock: u8,
        /// By how many ticks.
        by: i32,
    },
    /// A notice was sent to a client.
    Notified(ClientId, u8),
    /// A client took a notice.
    TookNotice(ClientId, u8),
    /// A thread was started.
    Started(ThreadId),
    /// A thread was stopped, by itself or by another thread of its client.
    Stopped(ThreadId),
    /// A tick ended; all that follows happens one tick later.
    Ticked,
}

/// The answer of an operation.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Response {
    /// Positive.
    Yes,
    /// Negative.
    No,
    /// None at all.
    Silence,
    /// It waits: the answer comes later.
    Later,
}

/// Because of whom a field was cleared.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum ClearedBy {
    /// A call of this client.
    Client(ClientId),
    /// The contract of the service (`revoke`).
    Contract,
    /// Nobody's call: an act of the server, a fault.
    Nobody,
}

/// What a value was computed from.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Provenance {
    /// The last read of the thread.
    LastRead,
    /// A kept snapshot: whether it is the current one.
    Kept(bool),
    /// Nothing.
    Nothing,
}
