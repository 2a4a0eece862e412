//! The intermediate representation (IR): guarded commands over integer variables and typed timers.
//!
//! A model is compiled (*lowered*) to this form for the search. A state is a vector of integers called *slots*. A *guarded command*
//! is a condition on the state, together with the code that can run when the condition holds. Each run is a *transition* to another
//! state. A *tick* is the transition in which one unit of time passes, and an *urgent* condition prevents the tick while it holds.
//! The *monitors* are the code that checks the properties. They keep their own slots, and the commands report events to them.
//!
//! Counters and ids could grow without limit, so the search *normalises* them after each transition. It replaces each counter by its
//! *rank*, which is its position among the counters that it can be compared with (its *class*), and it renumbers the ids.
//!
//! The form is Dijkstra's guarded commands. As in TChecker, one statement tree is executed, analysed for
//! read and write sets, and printed. The IR knows nothing of threads, messages or faults.
//!
//! Invariants:
//! - Expressions are pure and total. A model error is an explicit [`Stmt::Fail`].
//! - No address is computed. A variable index becomes [`Expr::Select`] or [`Stmt::Switch`].
//! - A timer's slot is accessed only by [`Expr::Remaining`] and [`Stmt::SetTimer`].
//! - Monitor slots are written only by [`Stmt::Observe`].

#![allow(
    missing_docs,
    reason = "the constructors of expressions are named after their operators"
)]

mod analysis;
mod circuit;
mod code;
mod coverage;
mod domain;
mod eval;
mod fold;
mod sort;
mod term;
mod trace;

use std::ops::Range;
use std::sync::{Arc, OnceLock};

use fencepost_language::program::{
    ClassId, ClientId, CodeId, Domain, LockId, Pc, Program, ServerId, ThreadId,
};
use fencepost_semantics::interpreter::cutoff::Cutoff;
use fencepost_semantics::interpreter::observation::Observation;
use fencepost_semantics::interpreter::signal::Signal;
use fencepost_semantics::next_state::{Group, Slot};
use fencepost_semantics::property::{CheckId, CheckSet, Monitors};

pub use self::analysis::{Analysis, Exit, Footprint, Restriction, unite};
pub use self::circuit::{Circuit, Effects, LANES, Lanes};
pub use self::code::Code;
pub use self::coverage::Coverage;
pub use self::eval::{Evaluator, Findings};
pub use self::fold::{FALSE, TRUE, ZERO, all, any, selected, sum};
pub use self::sort::{Sort, to_i32};
pub use self::trace::{Input, Trace};

/// How often one transition can increment a counter with `raise`.
pub const MAX_RAISES: u16 = 8;
/// A transition fails when it executes more [`Stmt::Line`]s than this. Every cycle of gotos contains such a statement, so this
/// limit stops endless loops.
pub const MAX_LINES: u32 = 10_000;
/// A [`Stmt::Choose`] among more alternatives than this fails.
pub const MAX_CHOICES: i32 = 255;
pub const TOO_MANY_CHOICES: &str = "a choice has more than 255 alternatives";

/// A lowered program.
///
/// The transitions of a state are those of the commands in order, then the tick if nothing is urgent.
/// After each transition the search normalises ranks and ids, as the slots' types prescribe.
#[derive(Debug)]
pub struct System {
    /// The source program, after merging servers.
    pub program: Arc<Program>,
    /// The state vector. A rank may exceed its slot's maximum until it is normalised.
    pub slots: Vec<Slot>,
    /// The clients or servers that index a slot without being part of its owner, which rules out their symmetry.
    pub unpermuted: Vec<Domain>,
    /// The initial state.
    pub initial: Vec<u16>,
    /// The number, within its pool, of the first id that a transition creates. Fewer ids must be live.
    pub fresh_id: u16,
    /// For each counter class that has several keys, the distance between them.
    pub key_strides: std::collections::BTreeMap<ClassId, u16>,
    /// The slots that count down as time passes.
    pub timers: Vec<TimerDecl>,
    /// Monitor slots that are computed instead of stored.
    pub derived: Vec<Derived>,
    /// The number of [`Var::Scratch`] variables.
    pub scratch: usize,
    /// The targets of [`Stmt::Call`].
    pub procedures: Vec<Procedure>,
    /// The discrete transitions.
    pub commands: Vec<Command>,
    /// The label, read set and write set of each command, and equalities that its guard implies.
    pub groups: Vec<Group>,
    /// The conditions that block the tick.
    pub urgent: Vec<Urgent>,
    /// The updates of one tick, in order. They are deterministic and use neither [`Expr::Old`] nor
    /// [`Expr::Changed`]. One that fails is skipped.
    pub tick: Vec<Procedure>,
    /// What the liveness properties need to know about each thread.
    pub threads: Vec<ThreadStatus>,
    /// The bit that tells the fairness check that no handler is ready, and the condition for that bit. `None` if it is not needed.
    pub idle_handlers: Option<(u64, Query)>,
    /// The receivers of [`Stmt::Observe`].
    pub monitors: Monitors,
    /// The monitors' part of the state vector.
    pub monitor_slots: Range<u16>,
    /// The slot that records what the last transition violated, and the property of each bit.
    pub violated: Option<(u16, Vec<CheckId>)>,
    /// The properties to check.
    pub asked: CheckSet,
    /// For each instance of the selected response property, a slot that is not 0 while it is pending.
    pub pending: Vec<u16>,
    /// The procedure that evaluates the selected invariant or reachability goal in a new state. It is the last
    /// [update](Command::updates) of every command that can change the condition.
    pub invariant: Option<usize>,
}

/// A guarded command. It has one transition for each path through its choices, in depth-first order.
#[derive(Debug)]
pub struct Command {
    /// The interpreter's event for its transitions, before their choices are made. It is `None` for a command that only
    /// reports errors.
    pub event: Option<fencepost_semantics::interpreter::Event>,
    /// Whether the command is enabled.
    pub guard: Query,
    /// A slot that is not zero in any state in which the guard holds.
    pub nonzero: Option<u16>,
    /// Values of the slot `nonzero` at which the guard is false.
    pub disabling: &'static [u16],
    /// The command's effect, which is executed atomically.
    pub body: Procedure,
    /// How many statements at the end of the body update a deadline or a property's status. Each has no effect unless the
    /// transition has written a slot that it uses.
    pub updates: usize,
    /// The flags that the command's transitions carry for the fairness check, such as "this thread has taken a step".
    pub marks: u32,
    /// The client that acts: by its code or its messages, as the target of a fault, or as the first client that a rule
    /// or a declared fault binds.
    pub actor: Option<ClientId>,
}

impl Command {
    /// Appends a call of an update to the body. A body is a single block, because the model's own code is always in a separate procedure.
    pub fn add_update(&mut self, procedure: usize) {
        self.body.blocks[0].push(Stmt::call(procedure));
        self.updates += 1;
    }
}

/// A function of the state.
#[derive(Debug)]
pub struct Query {
    /// The number of locals.
    pub locals: usize,
    /// Runs first, and is usually empty. It may fail, but does not write slots, observe or jump.
    pub prelude: Block,
    /// The result.
    pub value: Expr,
    /// The form that the evaluator runs. It starts empty.
    pub code: OnceLock<Code>,
}

/// A condition under which time cannot pass.
#[derive(Debug)]
pub struct Urgent {
    /// The condition. It counts as true if its evaluation fails, and the guard of a command then reports the error.
    pub condition: Query,
    /// Whether it can become true repeatedly within one tick.
    pub recurs: bool,
}

/// Predicates about one thread.
#[derive(Debug)]
pub struct ThreadStatus {
    /// The slot of the thread's control location.
    pub location: u16,
    /// The thread is paused while any of these slots is not 0.
    pub pauses: Vec<u16>,

    /// The condition under which fairness does not require the thread to take a step. Only threads with `pace = "any"` have it.
    pub idle: Option<Query>,
}

/// A slot that equals `source` while slot `key.0` holds `key.1`, and 0 otherwise.
///
/// The compiler only guesses that the slot always has this value, so the evaluator checks the guess after every transition.
#[derive(Debug)]
pub struct Derived {
    /// The computed slot.
    pub slot: u16,
    /// A stored slot, and the value that it must hold for the computed slot to copy `source`.
    pub key: (u16, u16),
    /// The slot that it copies; `None` for the constant 1.
    pub source: Option<u16>,
}

impl Derived {
    #[inline]
    fn value(&self, state: &[u16]) -> u16 {
        if state[usize::from(self.key.0)] == self.key.1 {
            self.source.map_or(1, |it| state[usize::from(it)])
        } else {
            0
        }
    }
}

impl System {
    /// Computes the derived slots of a state.
    #[inline]
    pub fn derive(&self, state: &mut [u16]) {
        for derived in &self.derived {
            state[usize::from(derived.slot)] = derived.value(state);
        }
    }
}

/// A control-flow graph with its own locals. Only operations that send to each other are recursive.
#[derive(Debug, Default)]
pub struct Procedure {
    /// The number of locals. The first ones receive the arguments; the others are 0 on every entry.
    pub locals: usize,
    /// Execution starts at block 0. Reaching the end of any block returns.
    pub blocks: Vec<Block>,
    /// The results, evaluated on return.
    pub results: Vec<Expr>,
    /// The form that the evaluator runs. It starts empty.
    pub code: OnceLock<Code>,
}

/// A sequence of statements.
pub type Block = Vec<Stmt>;

/// An integer variable.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Var {
    /// A slot of the state vector.
    Slot(u16),
    /// A global that is 0 at the start of each transition.
    Scratch(usize),
    /// A local of the enclosing procedure or query.
    Local(usize),
}

/// A timer. Its value is the content of `slot` minus `base`.
///
/// A positive value is the remaining time. Zero and negative values do not change with time; the negative
/// ones encode the inactive modes listed in [`TimerKind`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Timer {
    /// Where it is stored.
    pub slot: u16,
    /// The content of the slot when no time remains.
    pub base: u16,
}

/// The declaration of a timer. [`System::tick`] already contains its countdown and expiry.
#[derive(Clone, Debug)]
pub struct TimerDecl {
    /// The timer.
    pub timer: Timer,
    /// What it measures.
    pub kind: TimerKind,
    /// The drifting or jumping clock that drives it; `None` for true time.
    pub clock: Option<u8>,
    /// The slots that are zeroed when it reaches 0.
    pub clears: Vec<u16>,
}

/// What a timer measures.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum TimerKind {
    /// A `timer` variable.
    Variable,
    /// A lease. 0: free, or granted without expiry.
    Lease,
    /// The wait or timeout of a thread or operation.
    Wait,
    /// The latest arrival of a message.
    Delay,
    /// The latest end of a pause or partition. -1: none in progress; 0: unbounded.
    Outage,
    /// The deadline of an internal action. -1: the action is disabled.
    Deadline,
    /// The latest arrival of a notification. -2: none; -1: delivered.
    Notification,
    /// The time until an `instant` is too old to be distinguished. -1: `none`.
    Instant,
    /// The deadline of a response property. -1: not pending. Time passing at 0 violates the property.
    Response,
}

/// A 32-bit integer expression. Conditions are 0 or 1.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Expr {
    /// A constant.
    Const(i32),
    /// The value of a variable.
    Var(Var),
    /// The value of a timer.
    Remaining(Timer),
    /// Negation of a condition.
    Not(Arc<Expr>),
    /// A binary operation.
    Binary(BinOp, Arc<[Expr; 2]>),
    /// Conjunction.
    All(Arc<[Expr]>),
    /// Disjunction.
    Any(Arc<[Expr]>),
    /// The alternative at an index, or the last if the index is out of range.
    Select(Arc<Expr>, Arc<[Expr]>),
    /// The value of an expression over slots and timers in the transition's source state.
    Old(Arc<Expr>),
    /// Whether an expression over slots and timers differs from its [`Expr::Old`] value.
    Changed(Arc<Expr>),
}

/// A binary operator.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum BinOp {
    /// `a + b`
    Add,
    /// `a - b`
    Sub,
    /// The smaller operand.
    Min,
    /// The larger operand.
    Max,
    /// `a == b`
    Eq,
    /// `a < b`
    Lt,
    /// `a | b`
    BitOr,
    /// `(a >> b) & 1`
    Bit,
}

/// A statement.
#[derive(Clone, Debug)]
pub enum Stmt {
    /// Assigns a variable.
    Assign(Var, Expr),
    /// Sets the value of a timer.
    SetTimer(Timer, Expr),
    /// Runs the first block if the condition holds, otherwise the second.
    If(Expr, Block, Block),
    /// Runs the block at an index, or nothing if the index is out of range.
    Switch(Expr, Vec<Block>),
    /// A loop that terminates by construction. Its body does not jump.
    While(Expr, Block),
    /// Continues at a block of the enclosing procedure.
    Goto(usize),
    /// Nondeterministically assigns one of `0..count`, where the count is at least 1.
    Choose(Var, Expr),
    /// Nondeterministically assigns the position of a condition that holds, or the number of conditions if none does.
    Pick(Var, Vec<Expr>),
    /// Calls a procedure.
    Call {
        /// An index into [`System::procedures`].
        procedure: usize,
        /// The values of its first locals.
        args: Vec<Expr>,
        /// The caller's locals that receive the results. Empty if they are ignored.
        results: Range<usize>,
    },
    /// Reports an event to the monitors.
    Observe(Box<Event>),
    /// Records that the transition violates this user property, if it is asked.
    Violate(CheckId),
    /// Adds one fault to the cost of the transition.
    CountFault,
    /// Stops the search with a model error.
    Fail(String),
    /// Discards the transition, because it exceeds a bound or (`None`) its choices are inconsistent.
    Discard(Option<Cutoff>),
    /// Records that a counter below the maximum of its class was raised, which makes ranks unsound.
    Lag(ClassId),
    /// Records coverage of a source line, and counts towards [`MAX_LINES`].
    Line(CodeId, Pc),
    /// Records coverage of one side of a source branch.
    Side(CodeId, Pc, bool),
}

impl Stmt {
    /// A call without arguments or results.
    pub fn call(procedure: usize) -> Stmt {
        Stmt::Call {
            procedure,
            args: Vec::new(),
            results: 0..0,
        }
    }
}

/// An input of the monitors. The clients, threads, locks and servers in it are constants.
#[derive(Clone, Debug)]
pub enum Event {
    /// An observation without run-time operands.
    Fixed(Observation),
    /// [`Observation::Granted`].
    Granted {
        /// The lock.
        lock: LockId,
        /// The granting server.
        server: ServerId,
        /// The new holder.
        client: ClientId,
        /// The calling thread or message, if any.
        thread: Option<ThreadId>,
        /// The promised duration, if it is bounded.
        lease: Option<Expr>,
        /// Whether this grant completes a quorum of fields that name the client.
        is_new: Expr,
    },
    /// [`Observation::Held`].
    Held {
        /// The holder.
        client: ClientId,
        /// The lock.
        lock: LockId,
        /// The fencing token; negative if there is none.
        token: Expr,
        /// Whether the client's own timer, if it has one, still runs.
        now: Expr,
    },
    /// [`Observation::Effect`] for a scalar job other than `none`.
    Effect {
        /// The executing thread.
        thread: ThreadId,
        /// The effect.
        effect: u8,
        /// The job.
        job: Expr,
        /// The type of the job.
        sort: Sort,
    },
    /// A signal without run-time operands.
    Signal(Signal),
    /// One tick passes for one of [`Monitors::parts`].
    Tick(usize),
}
