//! Observations: the visible actions of an execution, from which monitors and traces are computed.
//!
//! The interpreter emits them while it executes an event. A *monitor* follows them to decide a property, and never
//! affects the model. Further detail comes in the signals of `signal.rs`.
//!
//! - A *lease* is one server's promise of a lock to one client. The server records it in a *lock field*, a variable of
//!   type `grant`.
//! - A client *believes*, or *acts as holder*, from its `hold` to its `drop`, whatever the servers have promised. With
//!   `hold while TIMER`, it does so only while that timer runs.
//! - A *protected value* is data whose reads and writes the monitors follow. A *snapshot* is a copy of one.
//! - A message in flight has an id after those of the real threads, and counts as a thread of its sender's client. So
//!   the thread that an observation names can be a message.

use fencepost_language::program::clocks::Rate;
use fencepost_language::program::{
    ClientId, DataId, LockId, Machine, PauseTarget, ServerId, ServiceId, ThreadId, Ticks,
};
use smallvec::SmallVec;

/// An argument, result or job in an observation.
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
    /// A compound value.
    Whole,
}

/// A list of observed values.
pub type Values = SmallVec<ObservedValue, 2>;

/// A visible action. An event emits them in execution order.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Observation {
    /// A client executed `want`, which begins an attempt to get the lock or continues an open attempt.
    Wanted(ClientId, LockId),
    /// A thread of the client that has a `want` is at `wait any`, or has stopped.
    Rests(ClientId),
    /// An operation was called at one server.
    Called {
        /// The calling thread.
        thread: ThreadId,
        /// The service.
        service: ServiceId,
        /// The operation.
        operation: u8,
        /// The server.
        server: ServerId,
        /// The arguments.
        args: Values,
        /// The answer that the server gave.
        answer: Response,
        /// The returned values.
        values: Values,
        /// Whether the caller waits for nothing (`send`).
        sent: bool,
    },
    /// A server granted the lock for `lease` ticks of true time, or until its release.
    Granted {
        /// The lock.
        lock: LockId,
        /// The server.
        server: ServerId,
        /// The holder.
        client: ClientId,
        /// The promised duration.
        lease: Option<Ticks>,
        /// The calling thread; `None` for an internal action or fault.
        thread: Option<ThreadId>,
    },
    /// A server replicated a live lease of another server.
    Joined {
        /// The lock.
        lock: LockId,
        /// The server.
        server: ServerId,
        /// The holder.
        client: ClientId,
    },
    /// A lock field was cleared, other than by expiry.
    Cleared {
        /// The lock.
        lock: LockId,
        /// The server.
        server: ServerId,
        /// The previous holder.
        client: ClientId,
        /// The cause.
        by: ClearedBy,
        /// The calling thread, if any.
        thread: Option<ThreadId>,
    },
    /// A client released a lock whose field was already free, as after a restart. This still ends
    /// its lease.
    GivenBack {
        /// The lock.
        lock: LockId,
        /// The server.
        server: ServerId,
        /// The client.
        client: ClientId,
        /// The calling thread or message.
        thread: ThreadId,
    },
    /// A lock field expired on its server's clock.
    Expired {
        /// The lock.
        lock: LockId,
        /// The server.
        server: ServerId,
        /// The previous holder.
        client: ClientId,
    },
    /// A client executed `hold`.
    Held {
        /// The client.
        client: ClientId,
        /// The lock.
        lock: LockId,
        /// The token.
        token: Option<u16>,
        /// Whether the belief starts now; false if its timer has already expired.
        now: bool,
    },
    /// A client began or ceased to act as holder, because the timer of its `hold while` was restarted or has ended.
    Believes {
        /// The client.
        client: ClientId,
        /// The lock.
        lock: LockId,
        /// Whether it believes now.
        now: bool,
    },
    /// A client stopped acting as holder.
    Dropped(ClientId, LockId),
    /// A client can no longer write or release under its current grant.
    Idle(ClientId, LockId),
    /// An operation read the current value for a thread.
    Read(ThreadId, DataId),
    /// An operation that can read ended without reading.
    ReadRefused(ThreadId, DataId),
    /// A write was accepted.
    Wrote {
        /// The calling thread or message.
        thread: ThreadId,
        /// The protected value.
        data: DataId,
        /// What it was computed from.
        from: Provenance,
    },
    /// An operation that can write ended without writing.
    WriteRefused(ThreadId, DataId),
    /// No code can use a thread's last read of this value any more.
    Forgot(ThreadId, DataId),
    /// A thread or handler executed `serve`, which hands out a snapshot, or else the version that the thread has last read.
    Served(ThreadId, DataId, Provenance, Window),
    /// An external effect.
    Effect {
        /// The thread.
        thread: ThreadId,
        /// The effect's index.
        effect: u8,
        /// The job for which the effect happened.
        job: ObservedValue,
    },
    /// A node or thread was paused.
    Paused(PauseTarget),
    /// A paused node or thread resumed.
    Resumed(PauseTarget),
    /// A server or a node crashed, and is down.
    Crashed(Machine),
    /// A server or node restarted.
    Restarted(Machine),
    /// A partition cut this machine off.
    CutOff(Machine),
    /// The partition that cut this machine off healed.
    Rejoined(Machine),
    /// A server executed an internal action.
    Acted {
        /// The service.
        service: ServiceId,
        /// The server.
        server: ServerId,
        /// The action's index.
        act: u8,
    },
    /// A declared fault happened.
    Faulted {
        /// The service.
        service: ServiceId,
        /// The server.
        server: ServerId,
        /// The fault's index.
        fault: u8,
    },
    /// A request did not arrive, or its answer was lost.
    Lost {
        /// The calling thread or message.
        thread: ThreadId,
        /// The server.
        server: ServerId,
        /// Whether the answer was lost, rather than the request.
        answer: bool,
    },
    /// A message was sent. It acts as a pseudo-thread with its sender's grant and reads.
    Sent {
        /// The message.
        message: ThreadId,
        /// The sender.
        thread: ThreadId,
        /// The service.
        service: ServiceId,
        /// The requested operation.
        operation: u8,
        /// The server.
        server: ServerId,
        /// The arguments.
        args: Values,
        /// Whether its sender waits for the answer.
        awaited: bool,
    },
    /// A thread took a positive reply, and with it the reads of that message.
    Heard {
        /// The message.
        message: ThreadId,
        /// The caller.
        thread: ThreadId,
    },
    /// A delivered request was duplicated. The copy inherits its grant and reads.
    Doubled {
        /// The message that has arrived.
        message: ThreadId,
        /// The copy, which is still in flight.
        copy: ThreadId,
    },
    /// A message was removed.
    Gone(ThreadId),
    /// A message's id changed.
    Renumbered {
        /// The old id.
        from: ThreadId,
        /// The new id.
        to: ThreadId,
    },
    /// A thread tested a timer; true if it was running.
    LookedAtTimer(ThreadId, bool),
    /// A clock's rate and initial offset were chosen.
    ClockSet {
        /// The clock.
        clock: u8,
        /// How fast it runs.
        rate: Rate,
        /// How far ahead it is.
        ahead: i32,
    },
    /// A clock jumped.
    Jumped {
        /// The clock.
        clock: u8,
        /// The distance in ticks; negative if backwards.
        by: i32,
    },
    /// A notification was sent to a client.
    Notified(ClientId, u8),
    /// A client took a notification.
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
    /// The server does not answer.
    Silence,
    /// The operation is blocked and replies later.
    Later,
}

/// The cause of clearing a lock field.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum ClearedBy {
    /// A call of this client.
    Client(ClientId),
    /// The contract of the service (`revoke`).
    Contract,
    /// An internal action, fault or crash.
    Nobody,
}

/// When a served value must have been up to date.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Window {
    /// At the `serve`. It is in a handler, or its snapshot was replaced before the request began.
    Now,
    /// At some time since the thread's request began.
    Request,
}

/// What a value was computed from.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Provenance {
    /// The last read of the thread.
    LastRead,
    /// A stored snapshot. The flag says whether that snapshot is still the current version.
    Kept(bool),
    /// Nothing.
    Nothing,
}
