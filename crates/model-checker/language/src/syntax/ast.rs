//! The abstract syntax tree of the modelling language, with source spans.
//!
//! Names, types and bounds are not checked until [`mod@crate::resolve`]. `docs/reference/language.md` gives
//! the meaning of each construct.
//!
//! A model has *services*, whose servers answer calls, and *clients*, whose threads make the calls. A *tick* is the model's unit of
//! time. A *grant* is a variable that stores the holder of a lock, and `data` is a value that the lock protects. A *snapshot* is a
//! copy of that value. The *adversary* is the part of the checker that injects the faults which the model allows.

use std::ops::Range;

/// A range of bytes of the code text.
pub type Span = Range<usize>;

/// A syntax node with its source span.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Spanned<T> {
    /// The node.
    pub node: T,
    /// The source span.
    pub span: Span,
}

/// Gives a node its place in the text.
pub(crate) fn at<T>(node: T, span: Span) -> Spanned<T> {
    Spanned { node, span }
}

/// An identifier with its span.
pub type Name = Spanned<String>;
/// An expression with its span.
pub type SpannedExpr = Spanned<Expr>;
/// Statements, in order, of one indented block.
pub type Block = Vec<Spanned<Stmt>>;

/// The code of one service, client kind or library component.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Code {
    /// The declarations, in source order.
    pub items: Vec<Spanned<Item>>,
}

/// A top-level declaration. Top-level statements of a client form an unnamed [`Item::Thread`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Item {
    /// `state`, `volatile state`, `durable state`, `shared`: variables, one a line.
    State {
        /// The storage class.
        kind: StateKind,
        /// The variables.
        fields: Vec<Declaration>,
    },
    /// `record job` with one field a line.
    Record {
        /// The name of the record type.
        name: Name,
        /// The fields of the record.
        fields: Vec<Declaration>,
    },
    /// `operation set(v: id)`: one atomic step of one server.
    Operation {
        /// The name of the operation.
        name: Name,
        /// The arguments that the operation takes.
        params: Vec<Param>,
        /// The body.
        body: Block,
    },
    /// `procedure settle`: inlined at each call.
    Procedure {
        /// The name of the procedure.
        name: Name,
        /// The arguments that the procedure takes.
        params: Vec<Param>,
        /// The body.
        body: Block,
    },
    /// `when C [within d]`, `for any client c, when C`: an internal action of a server.
    When {
        /// `for any client c`, `for any job j in jobs`, …
        binders: Vec<Binder>,
        /// The guard.
        condition: SpannedExpr,
        /// The maximum delay in ticks; immediate if absent.
        within: Option<SpannedExpr>,
        /// The body.
        body: Block,
    },
    /// `fault evict [for any client c,] [when C]`: an action taken by the adversary.
    Fault {
        /// The name of the fault.
        name: Name,
        /// `for any client c`, …
        binders: Vec<Binder>,
        /// The guard; always enabled if absent.
        condition: Option<SpannedExpr>,
        /// The body.
        body: Block,
    },
    /// `thread heart[, stopped][, background]`.
    Thread {
        /// The name of the thread. `None` for the only thread of a client that does not name its thread.
        name: Option<Name>,
        /// Whether the thread is initially stopped.
        stopped: bool,
        /// Whether the thread is declared `background`, which means that it does not work under a lock.
        background: bool,
        /// The body.
        body: Block,
    },
    /// `on notice lost [with v]`.
    OnNotice {
        /// The notification.
        name: Name,
        /// The variable bound to the payload.
        value: Option<Name>,
        /// The body.
        body: Block,
    },
    /// `on restart`.
    OnRestart(Block),
    /// `action collect`: an optional internal action of a server.
    Action(Action),
}

/// `action collect [for any n in 0..3,] [when C]`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Action {
    /// The name of the action.
    pub name: Name,
    /// `for any client c`, …
    pub binders: Vec<Binder>,
    /// The guard; always enabled if absent.
    pub condition: Option<SpannedExpr>,
    /// The body.
    pub body: Block,
}

/// The storage class of a block of variables.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum StateKind {
    /// `state`: survives the restart of a server, but not of a client.
    State,
    /// `volatile state`: per server, cleared by a restart.
    Volatile,
    /// `durable state`: per client, survives a restart.
    Durable,
    /// `shared`: one copy for all servers of a service.
    Shared,
}

/// `name: type [per client] [= initial]`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Declaration {
    /// The name.
    pub name: Name,
    /// The type.
    pub ty: Spanned<TypeExpr>,
    /// The index types, outermost first: `per client`, `per 0..3`.
    pub per: Vec<Spanned<TypeExpr>>,
    /// `guarded by cache.overlap`: the lock that guards a `data` field.
    pub guarded_by: Option<SpannedExpr>,
    /// The initial value.
    pub initial: Option<SpannedExpr>,
}

/// An argument: `v: id`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Param {
    /// The name.
    pub name: Name,
    /// The type.
    pub ty: Spanned<TypeExpr>,
}

/// `for any client c` or `for any j in jobs`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Binder {
    /// The bound variable.
    pub name: Name,
    /// The values it ranges over.
    pub over: Domain,
}

/// The range of a binder or a nondeterministic choice.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Domain {
    /// All values of a type: `client`, `server`, `0..3`, a choice.
    Type(Spanned<TypeExpr>),
    /// All members of a queue or a set.
    Members(SpannedExpr),
}

/// A type as it is written.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum TypeExpr {
    /// `yes/no`.
    YesNo,
    /// `0..9`; the bounds are constant expressions.
    Range(Box<SpannedExpr>, Box<SpannedExpr>),
    /// `waiting or running or done`.
    Choice(Vec<Name>),
    /// `client`.
    Client,
    /// `server`, or `server of cell` outside the service itself.
    Server(Option<Name>),
    /// `id`.
    Id,
    /// `counter`.
    Counter,
    /// `timer`.
    Timer,
    /// `instant`.
    Instant,
    /// `grant`.
    Grant,
    /// `shared grant at most 2 excluding writer`.
    SharedGrant {
        /// How many clients may have it at once; all if absent.
        permits: Option<Box<SpannedExpr>>,
        /// The grant that no other client may have at the same time.
        excluding: Option<Name>,
    },
    /// `data`.
    Data,
    /// `copy of store.value`.
    Copy(Box<SpannedExpr>),
    /// `queue of T [at most n]`.
    Queue(Box<Spanned<TypeExpr>>, Option<Box<SpannedExpr>>),
    /// `set of T [at most n]`.
    Set(Box<Spanned<TypeExpr>>, Option<Box<SpannedExpr>>),
    /// The name of a record.
    Named(String),
}

/// A statement.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Stmt {
    /// `label: …`: the statement after the label and the block below it.
    Label {
        /// The label.
        name: Name,
        /// The body.
        body: Block,
    },
    /// `a, b = e`: one target, or several for a call that returns several values.
    Assign {
        /// The assignment targets.
        targets: Vec<SpannedExpr>,
        /// The value.
        value: SpannedExpr,
    },
    /// `owner = caller for ttl [promised p]`.
    ///
    /// `push c to readers for d` is parsed as a grant of `readers[c]` whose index is a copy of the node `to`, with the same span.
    Grant {
        /// The grant field.
        target: SpannedExpr,
        /// The grantee.
        to: SpannedExpr,
        /// Whether the grant replicates an existing lease (`copy of`) instead of starting a new lease.
        joins: bool,
        /// The lease length on the server's clock; until released if absent.
        length: Option<SpannedExpr>,
        /// The guaranteed length in real time; defaults to `length`.
        promised: Option<SpannedExpr>,
    },
    /// `revoke holder`: ends a lease in a way that the service's contract allows, such as a session timeout.
    Revoke(SpannedExpr),
    /// `raise last`: sets a counter above all its earlier values.
    Raise(SpannedExpr),
    /// `start t for d`.
    StartTimer {
        /// The timer.
        timer: SpannedExpr,
        /// The duration.
        length: SpannedExpr,
    },
    /// `start T`, for a thread.
    StartThread(Name),
    /// `stop T` for a thread or timer, or `stop` for the current thread.
    Stop(Option<SpannedExpr>),
    /// `push x to q`.
    Push {
        /// The element.
        value: SpannedExpr,
        /// The queue or set.
        to: SpannedExpr,
    },
    /// `remove x from q`.
    Remove {
        /// The element.
        value: SpannedExpr,
        /// The queue or set.
        from: SpannedExpr,
    },
    /// `read d`.
    Read(SpannedExpr),
    /// `write d`, `write d from x`, `write d blind`.
    Write {
        /// The data field.
        data: SpannedExpr,
        /// The snapshot that a written value is derived from.
        basis: Basis,
    },
    /// `refuse`, `refuse if C`, `refuse unless C` (the latter as a negation).
    Refuse(Guard),
    /// `no answer`, `no answer if C`, `no answer while C`.
    NoAnswer(Guard),
    /// `return`, `return e, e`.
    Return(Vec<SpannedExpr>),
    /// A call whose reply is ignored (`store.read`), or a procedure call (`settle`). `assert C` is a
    /// call of the predefined procedure `assert`.
    Do(SpannedExpr),
    /// `send lock.release to all`, `send copy(v) to others`.
    Send(Call),
    /// `retry x = lock.acquire`, `retry lock.acquire`.
    Retry {
        /// The assignment targets.
        targets: Vec<SpannedExpr>,
        /// The call.
        call: Call,
    },
    /// `retry x = lock.acquire every d`.
    RetryEvery {
        /// The assignment targets.
        targets: Vec<SpannedExpr>,
        /// The call.
        call: Call,
        /// The time from a failure to the next attempt.
        interval: SpannedExpr,
    },
    /// `notify c of lost [v] [within d]`.
    Notify {
        /// The recipient.
        client: SpannedExpr,
        /// The notification.
        notice: Name,
        /// The payload.
        value: Option<SpannedExpr>,
        /// The maximum delay in ticks.
        within: Option<SpannedExpr>,
    },
    /// `[x =] await granted [within d]`.
    Await {
        /// The assignment targets.
        targets: Vec<SpannedExpr>,
        /// The notification.
        notice: Name,
        /// The timeout, in ticks of the local clock.
        within: Option<SpannedExpr>,
    },
    /// `if C … else if C … else …`.
    If {
        /// The conditions and their blocks.
        arms: Vec<(SpannedExpr, Block)>,
        /// The `else` block.
        otherwise: Option<Block>,
    },
    /// `loop`.
    Loop(Block),
    /// `repeat n … otherwise …`.
    Repeat {
        /// The iteration count, a constant.
        times: SpannedExpr,
        /// The body.
        body: Block,
        /// Runs if no iteration executed `break`.
        otherwise: Option<Block>,
    },
    /// `either … or …`: nondeterministic choice.
    Either(Vec<Block>),
    /// `for each x in q …` over a constant domain or a bounded collection.
    ForEach {
        /// The bound variable.
        binder: Binder,
        /// The body.
        body: Block,
    },
    /// `break`.
    Break,
    /// `continue`.
    Continue,
    /// `go to LABEL`.
    GoTo(Name),
    /// `wait d`, `wait a..b`, `wait a..any`.
    Wait {
        /// The minimum number of ticks.
        least: SpannedExpr,
        /// The upper bound, if the duration is nondeterministic.
        most: Option<MaxWait>,
    },
    /// `wait until C`.
    WaitUntil(SpannedExpr),
    /// `wait any`.
    WaitAny,
    /// `want [lock]`: tells the checker that the client begins to ask for the lock.
    Want(Option<SpannedExpr>),
    /// `hold [lock] [while T] [with TOKEN]`: tells the checker that the client now believes that it holds the lock.
    Hold {
        /// Which lock, where there are several.
        lock: Option<SpannedExpr>,
        /// A timer. When it expires, the client no longer believes that it holds the lock.
        while_: Option<SpannedExpr>,
        /// The fencing token.
        with: Option<SpannedExpr>,
    },
    /// `drop [lock]`: tells the checker that the client no longer believes that it holds the lock.
    Drop(Option<SpannedExpr>),
    /// `serve x`, or `serve store.value` for the last read.
    Serve(SpannedExpr),
    /// `effect pay for j`.
    Effect {
        /// The name of the effect, such as `pay`.
        name: Name,
        /// The job that the effect belongs to.
        job: Option<SpannedExpr>,
    },
    /// `indefinitely [LOCKS]`: a holder may stay at a statement forever. This node precedes that statement, and has the span of its
    /// line.
    Indefinitely(Vec<SpannedExpr>),
    /// A placeholder for a reported syntax error.
    Error,
}

/// The upper bound of a wait.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum MaxWait {
    /// A number of ticks.
    Ticks(SpannedExpr),
    /// No bound.
    Any,
}

/// The snapshot that a written value is derived from.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Basis {
    /// The last read of the calling thread.
    LastRead,
    /// A snapshot kept as a value.
    Copy(SpannedExpr),
    /// No snapshot: the write is blind, which means that it does not depend on any earlier value.
    Blind,
}

/// The condition of `refuse` or `no answer`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Guard {
    /// Always.
    Always,
    /// `if C`.
    If(SpannedExpr),
    /// `unless C`.
    Unless(SpannedExpr),
    /// `while C`, equivalent to `if C`.
    While(SpannedExpr),
}

/// A call of an operation.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Call {
    /// The service; `None` for the enclosing one.
    pub service: Option<Name>,
    /// The operation.
    pub operation: Name,
    /// The arguments that are passed to the operation.
    pub args: Vec<SpannedExpr>,
    /// The servers that are called.
    pub to: CallTarget,
    /// The number of positive replies required.
    pub enough: Option<Quorum>,
    /// How the replies are combined into a result.
    pub gather: Option<Spanned<Aggregate>>,
    /// The timeout, in ticks of the local clock.
    pub within: Option<Box<SpannedExpr>>,
}

impl Call {
    /// A call without clauses.
    pub(crate) fn new(service: Option<Name>, operation: Name, args: Vec<SpannedExpr>) -> Call {
        Call {
            service,
            operation,
            args,
            to: CallTarget::Unsaid,
            enough: None,
            gather: None,
            within: None,
        }
    }
}

/// The servers that are called.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum CallTarget {
    /// Unspecified: the only server, or all servers if there is a `from` clause.
    Unsaid,
    /// `at S`.
    At(Box<SpannedExpr>),
    /// `to all`.
    All,
    /// `to others`: all but the server that sends.
    Others,
    /// `to S`.
    To(Box<SpannedExpr>),
    /// `to those where C`, evaluated per server over the result of an earlier `each of`.
    Those(Box<SpannedExpr>),
    /// `at any server`: nondeterministic.
    AnyOne,
}

/// The number of positive replies required.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Quorum {
    /// More than half of the service's servers.
    Majority,
    /// All servers that were asked.
    All,
    /// One.
    Any,
    /// An explicit number.
    Number(Box<SpannedExpr>),
}

/// How the replies are combined into a result.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Aggregate {
    /// `highest of`.
    Highest,
    /// `lowest of`.
    Lowest,
    /// `count of`: of positive answers.
    Count,
    /// `same of`: the value if all are the same, otherwise none.
    Same,
    /// `each of`: one value for each server.
    Each,
}

/// An expression.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Expr {
    /// A number.
    Number(i64),
    /// `yes`.
    Yes,
    /// `no`.
    No,
    /// `nobody` or `none`.
    None,
    /// `me`: the executing server or client.
    Me,
    /// `caller`.
    Caller,
    /// `now`: the local clock.
    Now,
    /// A variable, a parameter, a choice, a thread; or, if it starts with a digit, a duration such as `200ms`.
    Name(String),
    /// `jobs[c]`.
    Index(Box<SpannedExpr>, Box<SpannedExpr>),
    /// `job.state`, `store.value`.
    Field(Box<SpannedExpr>, Name),
    /// `not a`.
    Not(Box<SpannedExpr>),
    /// `-a`.
    Minus(Box<SpannedExpr>),
    /// `a and b`, `a + b`, `a < b`, `a is b`, …
    Binary(Box<SpannedExpr>, Spanned<BinaryOp>, Box<SpannedExpr>),
    /// `t is running`, `worker is stopped`, `line is empty`, …; the flag negates it.
    IsState(Box<SpannedExpr>, Spanned<StateWord>, bool),
    /// `x in q`, `x is in q`; the flag negates it.
    In(Box<SpannedExpr>, Box<SpannedExpr>, bool),
    /// `left of t`.
    LeftOf(Box<SpannedExpr>),
    /// `version of d`.
    VersionOf(Box<SpannedExpr>),
    /// `length of q`, also `count of q` for a collection.
    LengthOf(Box<SpannedExpr>),
    /// `fresh id`.
    FreshId,
    /// `first of q`, `first p in q where C`, `any p in q where C`, `any server [that is up]`.
    Pick(Box<Pick>),
    /// A call: `lock.set(v) from majority`. Bare names (`lock.acquire`, `settle`) parse as
    /// [`Expr::Field`] or [`Expr::Name`].
    Call(Box<Call>),
    /// `record job with name = v, done = no`.
    Record(Name, Vec<(Name, SpannedExpr)>),
    /// `a if C else b`.
    Choose(Box<SpannedExpr>, Box<SpannedExpr>, Box<SpannedExpr>),
    /// An operator of properties and assertions, or another [`Formula`].
    Formula(Box<Formula>),
    /// A placeholder for a reported syntax error.
    Error,
}

/// The expressions that only some places allow: properties, assertions, clients, or a `retry`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Formula {
    /// `all c in worker: P`.
    Quantified(Quantifier, Binder, SpannedExpr),
    /// `P implies Q`.
    Implies(SpannedExpr, SpannedExpr),
    /// `c holds [LOCK]`.
    Holds(SpannedExpr, Option<SpannedExpr>),
    /// `c at LABEL`.
    At(SpannedExpr, Name),
    /// `call was refused`.
    CallWasRefused,
    /// `call timed out`.
    CallTimedOut,
    /// The interval `FIRST doubling to CAP` of a `retry`.
    Doubling(SpannedExpr, SpannedExpr),
}

/// A quantifier.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[allow(missing_docs, reason = "the names are the keywords")]
pub enum Quantifier {
    All,
    Some,
    Count,
}

/// The selection of one element.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Pick {
    /// `first` (deterministic) or `any` (nondeterministic).
    pub first: bool,
    /// The bound variable.
    pub binder: Option<Name>,
    /// The values it ranges over.
    pub over: Domain,
    /// The filter.
    pub condition: Option<SpannedExpr>,
}

/// A binary operator.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[allow(missing_docs, reason = "the names are the operators")]
pub enum BinaryOp {
    And,
    Or,
    Is,
    IsNot,
    Less,
    AtMost,
    Greater,
    AtLeast,
    Plus,
    Minus,
    Times,
    Over,
}

/// A state of a timer, thread, server or collection.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[allow(missing_docs, reason = "the names are the words")]
pub enum StateWord {
    Running,
    Over,
    Stopped,
    Up,
    Down,
    Empty,
}
