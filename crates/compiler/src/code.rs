//! Code as it is executed here: the lines of a program for one thread, or for one server and one caller.
//! Names are places of slots, and everything that is known of the one who executes it is folded.

use std::sync::Arc;

use fencepost_language::program::{CodeId, Pc, ReplyMode};

use super::value::{Shape, Sort, Val};

/// A place among the cells: the slots of a state, and behind them the cells that live for one step.
#[derive(Clone, Debug, PartialEq)]
pub(super) struct Addr {
    pub(super) name: Arc<str>,
    /// The cell where it begins if all changing indices are the lowest.
    pub(super) at: u16,
    /// Indices that are only known when it is executed.
    pub(super) steps: Vec<Index>,
    pub(super) shape: Arc<Shape>,
    /// For a grant: its lock if all changing indices are the lowest.
    pub(super) lock: u8,
}

/// An index that is only known when it is executed.
#[derive(Clone, Debug, PartialEq)]
pub(super) struct Index {
    pub(super) term: Term,
    /// The lowest that it can be.
    pub(super) low: i32,
    /// How many there are.
    pub(super) count: u16,
    /// How many cells each takes.
    pub(super) stride: u16,
    /// How many locks each has.
    pub(super) locks: u8,
}

/// An expression.
#[derive(Clone, Debug, PartialEq)]
pub(super) enum Term {
    Const(Val),
    Load(Addr),
    Not(Box<Term>),
    And(Box<Term>, Box<Term>),
    Or(Box<Term>, Box<Term>),
    Is(Box<Term>, Box<Term>),
    Less(Box<Term>, Box<Term>),
    Plus(Box<Term>, Box<Term>),
    Minus(Box<Term>, Box<Term>),
    Choose(Box<Term>, Box<Term>, Box<Term>),
    /// Whether a timer runs.
    Running(Addr),
    /// What a timer or a grant has left.
    Left(Addr),
    /// Whether a thread is stopped: its slot, and the number there if so.
    Stopped(u16, u16),
    Length(Addr),
    In(Box<Term>, Addr),
    First(Addr, Option<Filter>),
    Pick(Addr, Option<Filter>),
    AnyOf(Vec<Val>, Option<Filter>),
    /// A new id of the pool of this client.
    Fresh(u8),
    Record(Vec<Term>),
    /// What has no meaning for whoever executes it, in words.
    Missing(&'static str),
}

/// A condition about a member, which stands in a place while it is looked at.
#[derive(Clone, Debug, PartialEq)]
pub(super) struct Filter {
    pub(super) member: Addr,
    pub(super) is_so: Box<Term>,
}

/// A protected value.
#[derive(Clone, Debug, PartialEq)]
pub(super) struct DataAt {
    pub(super) first: u8,
    pub(super) count: u8,
    pub(super) index: Option<Term>,
}

/// From what a written or shown value comes.
#[derive(Clone, Debug, PartialEq)]
pub(super) enum Basis {
    LastRead,
    Copy(Term),
    Blind,
}

/// Whom a call asks.
#[derive(Clone, Debug, PartialEq)]
pub(super) enum Whom {
    /// These.
    Servers(Vec<u8>),
    /// The one of this number.
    One(Term),
    /// Any one.
    AnyOne,
    /// Those for which it is so; the place stands for the server.
    Those(Filter),
}

/// A call.
#[derive(Clone, Debug, PartialEq)]
pub(super) struct CallOp {
    pub(super) service: u8,
    pub(super) operation: u8,
    pub(super) args: Vec<Term>,
    pub(super) to: Whom,
    pub(super) enough: u8,
    pub(super) answer: ReplyMode,
    /// How many servers each positive answer stands for.
    pub(super) weight: u8,
    pub(super) into: Vec<Addr>,
    pub(super) within: Option<Term>,
    /// What is executed at each server.
    pub(super) routines: Vec<usize>,
    /// The links to its servers, if messages to them travel; none otherwise.
    pub(super) links: Vec<usize>,
    /// Whether they do.
    pub(super) travels: bool,
    /// Whether the operation waits on some path.
    pub(super) waits: bool,
}

/// A line.
#[derive(Clone, Debug, PartialEq)]
pub(super) enum Op {
    Step,
    Jump(Pc),
    Branch(Term, Pc),
    Either(Vec<Pc>),
    Set(Addr, Term),
    Grant {
        place: Addr,
        to: Term,
        length: Option<Term>,
        promised: Option<Term>,
        joins: bool,
    },
    Clear(Addr),
    Revoke(Addr),
    Raise(Addr, u8),
    StartTimer(Addr, Term),
    Push(Addr, Term),
    Remove(Addr, Term),
    Read(DataAt),
    Write(DataAt, Basis),
    Refuse,
    NoAnswer,
    Return(Vec<Term>),
    Call(CallOp),
    Send(CallOp),
    Notify {
        client: Term,
        notice: u8,
        value: Option<Term>,
        within: u16,
    },
    Await {
        notice: u8,
        into: Option<Addr>,
        within: Option<Term>,
    },
    Wait {
        least: Term,
        most: Option<Term>,
    },
    WaitUntil(Term),
    WaitAny,
    NextTick,
    Want(u8),
    Hold {
        lock: u8,
        /// The slot of the timer that ends the belief.
        timer: Option<u16>,
        with: Option<Term>,
    },
    Drop(u8),
    ServeLast(u8),
    ServeCopy(Term, u8),
    /// What its job is tells monitors what to remember.
    Effect(u8, Option<Term>, Option<Sort>),
    StartThread(u8),
    StopThread(u8),
    Stop,
    End,
}

/// Code for one executor.
#[derive(Clone, Debug)]
pub(super) struct Routine {
    pub(super) code: CodeId,
    pub(super) lines: Vec<Op>,
    pub(super) is: Is,
    /// Where the arguments, binders, or the value of a notice go; nothing for those that are known.
    pub(super) arguments: Vec<Option<Addr>>,
    /// The cells of its locals that live for one step, and what they hold at first.
    pub(super) scratch: Vec<(u16, u16)>,
}

/// Who executes a routine.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub(super) struct Is {
    /// The client that executes it or on whose behalf it is executed.
    pub(super) client: Option<u8>,
    /// The thread, likewise.
    pub(super) thread: Option<u8>,
    /// The server that executes it, with its service.
    pub(super) server: Option<(u8, u8)>,
    /// The operation that it is.
    pub(super) operation: Option<u8>,
    /// The line of the call that it answers, if it can wait.
    pub(super) call: Option<Pc>,
}
