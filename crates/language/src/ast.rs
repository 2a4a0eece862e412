//! The syntax tree: code as people write it, every piece with its place in the text.
//!
//! The tree knows no names, types or bounds; [`mod@super::resolve`] does. It keeps what the formatter needs
//! to write the text anew. What each form means is said in `docs/language.md`.

use std::ops::Range;

/// A range of bytes of the code text.
pub type Span = Range<usize>;

/// Something and where it stands.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Spanned<T> {
    /// What stands there.
    pub node: T,
    /// Where it stands.
    pub span: Span,
}

/// A name and where it stands.
pub type Name = Spanned<String>;
/// An expression and where it stands.
pub type SpannedExpr = Spanned<Expr>;
/// Statements, in order, of one indented block.
pub type Block = Vec<Spanned<Stmt>>;

/// The code of one service or of one kind of client, or a library piece.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Code {
    /// What is declared, in order.
    pub items: Vec<Spanned<Item>>,
}

/// One declaration at the left margin. A client whose text begins with statements has one thread
/// without a name: [`Item::Thread`] with `name: None`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Item {
    /// `state`, `volatile state`, `durable state`, `shared`: variables, one a line.
    State {
        /// Which of them.
        kind: StateKind,
        /// The variables.
        fields: Vec<Declaration>,
    },
    /// `record job` with one field a line.
    Record {
        /// Its name.
        name: Name,
        /// Its fields.
        fields: Vec<Declaration>,
    },
    /// `operation set(v: id)`: one atomic step of one server.
    Operation {
        /// Its name.
        name: Name,
        /// Its arguments.
        params: Vec<Param>,
        /// What it does.
        body: Block,
    },
    /// `procedure settle`: code used twice, which stands for its text.
    Procedure {
        /// Its name.
        name: Name,
        /// Its arguments.
        params: Vec<Param>,
        /// What it does.
        body: Block,
    },
    /// `when C [within d]`, `for any client c, when C`: an act of the server itself.
    When {
        /// `for any client c`, `for any job j in jobs`, …
        binders: Vec<Binder>,
        /// When it happens.
        condition: SpannedExpr,
        /// How late it may be, in ticks; at once without.
        within: Option<SpannedExpr>,
        /// What it does.
        body: Block,
    },
    /// `fault evict [for any client c,] [when C]`: an act that is a fault.
    Fault {
        /// Its name.
        name: Name,
        /// `for any client c`, …
        binders: Vec<Binder>,
        /// When it can happen; always without.
        condition: Option<SpannedExpr>,
        /// What it does.
        body: Block,
    },
    /// `thread heart[, stopped]`.
    Thread {
        /// Its name; `None` for the only thread of a client that names none.
        name: Option<Name>,
        /// Whether it is stopped at the beginning.
        stopped: bool,
        /// What it does.
        body: Block,
    },
    /// `on notice lost [with v]`.
    OnNotice {
        /// The notice.
        name: Name,
        /// The name of the value that it brings.
        value: Option<Name>,
        /// What the client does about it.
        body: Block,
    },
    /// `on restart`.
    OnRestart(Block),
}

/// Where variables live, and what they survive.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum StateKind {
    /// `state`: of each server, and it survives a restart; of a client, and it does not.
    State,
    /// `volatile state`: of each server, gone after a restart.
    Volatile,
    /// `durable state`: of a client, and it survives a restart.
    Durable,
    /// `shared`: what all servers of a service agree on.
    Shared,
}

/// `name: type [per client] [= initial]`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Declaration {
    /// The name.
    pub name: Name,
    /// The type.
    pub ty: Spanned<TypeExpr>,
    /// Of which types it has one value for each, outermost first: `per client`, `per 0..3`.
    pub per: Vec<Spanned<TypeExpr>>,
    /// `guarded by cache.overlap`: the lock that guards a `data` field.
    pub guarded_by: Option<SpannedExpr>,
    /// The value at the beginning.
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
    /// The name that stands for each in turn.
    pub name: Name,
    /// What it stands for.
    pub over: Domain,
}

/// What a binder or a free choice goes over.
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
    /// `label: …`: the first line behind the label and the block below it.
    Label {
        /// The label.
        name: Name,
        /// What belongs to it.
        body: Block,
    },
    /// `a, b = e`: one target, or several for a call that returns several values.
    Assign {
        /// What is assigned to.
        targets: Vec<SpannedExpr>,
        /// The value.
        value: SpannedExpr,
    },
    /// `owner = caller for ttl [promised p]`.
    Grant {
        /// The grant field.
        target: SpannedExpr,
        /// Who is promised the lock; with `joins`, whose running promise is joined (`copy of C`).
        to: SpannedExpr,
        /// Whether it joins a promise that runs (`copy of`).
        joins: bool,
        /// For how long, in ticks of the server's clock; until given back without.
        length: Option<SpannedExpr>,
        /// What is promised, in ticks of true time, if it is not that.
        promised: Option<SpannedExpr>,
    },
    /// `revoke holder`.
    Revoke(SpannedExpr),
    /// `raise last`.
    Raise(SpannedExpr),
    /// `start t for d`.
    StartTimer {
        /// The timer.
        timer: SpannedExpr,
        /// For how long.
        length: SpannedExpr,
    },
    /// `start T`, `stop T`: of a thread. `stop` alone stops the own thread.
    StartThread(Name),
    /// `stop T`, or `stop` for the own thread. Also ends a timer (`stop t[c]`); names tell which.
    Stop(Option<SpannedExpr>),
    /// `push x to q`.
    Push {
        /// What is added at the end.
        value: SpannedExpr,
        /// The queue or set.
        to: SpannedExpr,
    },
    /// `remove x from q`.
    Remove {
        /// What is taken out, wherever it stands.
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
        /// From what the new value is computed.
        basis: Basis,
    },
    /// `refuse`, `refuse if C`, `refuse unless C` (the latter as a negation).
    Refuse(Guard),
    /// `no answer`, `no answer if C`, `no answer while C`.
    NoAnswer(Guard),
    /// `return`, `return e, e`.
    Return(Vec<SpannedExpr>),
    /// A call whose answer nobody looks at: `store.read`, or the name of a procedure: `settle`.
    Do(SpannedExpr),
    /// `send lock.release to all`, `send copy(v) to others`.
    Send(Call),
    /// `retry x = lock.acquire`, `retry lock.acquire`.
    Retry {
        /// What is assigned to.
        targets: Vec<SpannedExpr>,
        /// The call.
        call: Call,
    },
    /// `notify c of lost [v] [within d]`.
    Notify {
        /// Who is told.
        client: SpannedExpr,
        /// Of what.
        notice: Name,
        /// The value that it brings.
        value: Option<SpannedExpr>,
        /// How late it may be.
        within: Option<SpannedExpr>,
    },
    /// `[x =] await granted [within d]`.
    Await {
        /// What is assigned to.
        targets: Vec<SpannedExpr>,
        /// The notice.
        notice: Name,
        /// How long it waits, in ticks of its clock.
        within: Option<SpannedExpr>,
    },
    /// `if C … else if C … else …`.
    If {
        /// The conditions and what happens under each.
        arms: Vec<(SpannedExpr, Block)>,
        /// What happens otherwise.
        otherwise: Option<Block>,
    },
    /// `loop`.
    Loop(Block),
    /// `repeat n … otherwise …`.
    Repeat {
        /// How often; constant.
        times: SpannedExpr,
        /// What is repeated.
        body: Block,
        /// What happens when it was repeated that often without `break`.
        otherwise: Option<Block>,
    },
    /// `either … or …`: a free choice.
    Either(Vec<Block>),
    /// `for each x in q …` over a constant domain or a bounded collection.
    ForEach {
        /// The name.
        binder: Binder,
        /// What is done with each.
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
        /// The fewest ticks.
        least: SpannedExpr,
        /// The most ticks, if they are a free choice.
        most: Option<MaxWait>,
    },
    /// `wait until C`.
    WaitUntil(SpannedExpr),
    /// `wait any`.
    WaitAny,
    /// `want [lock]`.
    Want(Option<SpannedExpr>),
    /// `hold [lock] [while T] [with TOKEN]`.
    Hold {
        /// Which lock, where there are several.
        lock: Option<SpannedExpr>,
        /// A timer that ends the belief.
        while_: Option<SpannedExpr>,
        /// The token that it will show.
        with: Option<SpannedExpr>,
    },
    /// `drop [lock]`.
    Drop(Option<SpannedExpr>),
    /// `serve x`, or `serve store.value` for the last read.
    Serve(SpannedExpr),
    /// `effect pay for j`.
    Effect {
        /// Its name.
        name: Name,
        /// For which job.
        job: Option<SpannedExpr>,
    },
    /// What could not be read; an error was reported. Only the parser's recovery makes these.
    Error,
}

/// The most ticks of a wait.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum MaxWait {
    /// So many.
    Ticks(SpannedExpr),
    /// No bound.
    Any,
}

/// From what a written value is computed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Basis {
    /// The last read of the calling thread.
    LastRead,
    /// A snapshot kept as a value.
    Copy(SpannedExpr),
    /// Nothing.
    Blind,
}

/// Under which condition.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Guard {
    /// Always.
    Always,
    /// If this is so.
    If(SpannedExpr),
    /// Unless this is so.
    Unless(SpannedExpr),
    /// While this is so (as `if`; only for `no answer`).
    While(SpannedExpr),
}

/// A call of an operation.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Call {
    /// The service; `None` for the own one.
    pub service: Option<Name>,
    /// The operation.
    pub operation: Name,
    /// Its arguments.
    pub args: Vec<SpannedExpr>,
    /// Which servers are asked.
    pub to: CallTarget,
    /// How many positive answers are enough.
    pub enough: Option<Quorum>,
    /// What is made of the values of several answers.
    pub gather: Option<Spanned<Aggregate>>,
    /// How long the caller waits, in ticks of its clock.
    pub within: Option<Box<SpannedExpr>>,
}

/// Which servers are asked.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum CallTarget {
    /// Nothing is said: the only server; or all, if `from` is said.
    Unsaid,
    /// `at S`.
    At(Box<SpannedExpr>),
    /// `to all`.
    All,
    /// `to others`: all but the server that sends.
    Others,
    /// `to S`.
    To(Box<SpannedExpr>),
    /// `to those where C`; the answers of an earlier `each of` are looked at server by server.
    Those(Box<SpannedExpr>),
    /// `at any server`, a free choice (`any server` in place of S).
    AnyOne,
}

/// How many positive answers are enough.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Quorum {
    /// More than half of the service's servers.
    Majority,
    /// All servers that were asked.
    All,
    /// One.
    Any,
    /// So many.
    Number(Box<SpannedExpr>),
}

/// What is made of the values of several answers.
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
    /// `me`: the own server, or the own client.
    Me,
    /// `caller`.
    Caller,
    /// `now`: the own clock.
    Now,
    /// A variable, a parameter, a choice, a thread.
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
    /// `t is running`, `worker is stopped`, `server is up`, `line is empty`, …, negated if said so.
    IsState(Box<SpannedExpr>, Spanned<StateWord>, bool),
    /// `x in q`, `x is in q`, negated if said so.
    In(Box<SpannedExpr>, Box<SpannedExpr>, bool),
    /// `left of t`.
    LeftOf(Box<SpannedExpr>),
    /// `version of d`.
    VersionOf(Box<SpannedExpr>),
    /// `length of q`, also `count of q` for a collection.
    LengthOf(Box<SpannedExpr>),
    /// `fresh id`.
    FreshId,
    /// `first of q`, `first p in q where C`; `any p in q where C`, a free choice;
    /// `any server [that is up]`, `any client`.
    Pick(Box<Pick>),
    /// A new record: `job(name: v, done: no)`; or a call (`lock.acquire`, `lock.set(v) from majority`).
    /// Names alone (`lock.acquire`, `settle`) are [`Expr::Field`] or [`Expr::Name`].
    Call(Box<Call>),
    /// `record job with name = v, done = no`.
    Record(Name, Vec<(Name, SpannedExpr)>),
    /// `a if C else b`.
    Choose(Box<SpannedExpr>, Box<SpannedExpr>, Box<SpannedExpr>),
    /// What could not be read; an error was reported.
    Error,
}

/// A choice of one among several.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Pick {
    /// `first` (of a queue, deterministic) or `any` (a free choice).
    pub first: bool,
    /// The name that stands for each in the condition.
    pub binder: Option<Name>,
    /// Among which.
    pub over: Domain,
    /// Which of them qualify.
    pub condition: Option<SpannedExpr>,
}

/// An operator with two sides.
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

/// What a timer, a thread, a server or a collection can be.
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
