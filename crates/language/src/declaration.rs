//! What a model file says around its code: parameters, services, clients, nodes, the adversary.
//!
//! Whoever reads the file makes this of it, `--set` and variants included, with the code parsed;
//! [`super::resolve()`] makes a [`super::program::Program`] of it.

use super::ast;
use super::clocks::Rate;
use super::diagnostic::Diagnostic;
use super::program::{Bound, Delay, LossKind, Ticks};

/// A whole model file, before names are looked up.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct ModelDecl {
    /// The parameters of the whole file, with the values that they have in this check.
    pub parameters: Vec<Parameter>,
    /// The code texts. Several services and clients may share one (`use = "library/store"` twice).
    pub sources: Vec<SourceCode>,
    /// The services, in the order of the file.
    pub services: Vec<ServiceDecl>,
    /// The kinds of clients, in the order of the file.
    pub clients: Vec<ClientDecl>,
    /// The nodes that the file names (`[node.host-a]`). A node that a client names with `on` and that is
    /// not here has no variables.
    pub nodes: Vec<NodeDecl>,
    /// What the adversary may do.
    pub adversary: AdversaryDecl,
}

/// A value that a parameter has.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Constant {
    /// A number.
    Number(i64),
    /// Yes or no.
    YesNo(bool),
    /// A word of its list ([`Parameter::one_of`]).
    Word(String),
}

/// A parameter: a constant of this check.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Parameter {
    /// Its name.
    pub name: String,
    /// Its value.
    pub value: Constant,
    /// The words that it chooses from, if it is a choice.
    pub one_of: Option<Vec<String>>,
    /// Where it stands, as the page knows it: [`LocatedDiagnostic::parameter`] repeats it.
    pub place: u32,
    /// Whether the page itself uses it (`servers = "servers"`): then code need not.
    pub used: bool,
}

/// One code text that has been parsed.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct SourceCode {
    /// The text itself, that spans belong to: acts are named by the text of their heads.
    pub text: String,
    /// What stands there.
    pub code: ast::Code,
}

/// `[service.lock]`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ServiceDecl {
    /// Its name.
    pub name: String,
    /// How many servers it has, at least 1.
    pub servers: u8,
    /// How many of them make a holder; more than half of them without.
    pub quorum: Option<u8>,
    /// Its code: a position in [`ModelDecl::sources`].
    pub source: u16,
    /// Whether calls may leave out arguments at the end that can be `none`: of a library piece, which does
    /// not know what its callers have.
    pub lenient: bool,
    /// The parameters of a library piece (`fencing = "off"`). They come before those of the file.
    pub parameters: Vec<Parameter>,
    /// How long messages to it and from it travel; a call and its answer are one step without.
    pub delay: Option<Delay>,
}

/// `[client.worker]`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ClientDecl {
    /// Its name: the kind.
    pub name: String,
    /// Its copies, at least one. Copies without parameters of their own are interchangeable.
    pub copies: Vec<CopyDecl>,
    /// The node that its copies live on, unless a copy says another; each has its own without.
    pub on: Option<String>,
    /// `pace = "any"`.
    pub any_pace: bool,
    /// Its code: a position in [`ModelDecl::sources`].
    pub source: u16,
}

impl ClientDecl {
    /// The node that a copy lives on by name: other clients can live there too.
    #[must_use]
    pub fn node_of<'a>(&'a self, copy: &'a CopyDecl) -> Option<&'a str> {
        copy.on.as_deref().or(self.on.as_deref())
    }
}

/// One copy of a client.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CopyDecl {
    /// Its name, unlike that of every other client.
    pub name: String,
    /// The node that this copy lives on, if it says one.
    pub on: Option<String>,
    /// The parameters of this copy (`length = 30`). They come before those of the file.
    pub parameters: Vec<Parameter>,
}

/// `[node.host-a]`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct NodeDecl {
    /// Its name.
    pub name: String,
    /// Its code, which has only `state`: a position in [`ModelDecl::sources`].
    pub source: u16,
}

/// Faults that every system knows: no code declares them.
pub const OWN_FAULTS: [&str; 2] = ["crash", "restart"];

/// What the adversary may do, by names that [`super::resolve()`] looks up.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct AdversaryDecl {
    /// Pauses.
    pub pauses: Vec<PauseDecl>,
    /// Threads of which pauses are said by name (`worker.heart`, `A.heart`): a pause of their whole node stops the
    /// others only.
    pub apart: Vec<String>,
    /// Declared faults: the service, the fault, how often. Others may not happen.
    pub faults: Vec<FaultDecl>,
    /// What is lost.
    pub losses: Vec<LossDecl>,
    /// Crashes and restarts.
    pub crashes: Vec<CrashDecl>,
    /// Partitions of the network.
    pub partition: Option<PartitionDecl>,
    /// Clocks that differ from true time.
    pub clocks: Vec<ClockDecl>,
}

/// `partition = { between = ["worker", "lock"], times = 1, length = 5 }`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PartitionDecl {
    /// Who can be on different sides: services (each of their servers), and clients as in
    /// [`PauseDecl::of`]. Everybody if it is empty.
    pub between: Vec<String>,
    /// How often in all.
    pub count: Bound,
    /// For how many ticks at most; for ever without bound.
    pub length: Bound,
    /// Where it stands, as the page knows it: [`LocatedDiagnostic::parameter`] repeats it.
    pub place: u32,
}

/// A rule about pauses.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PauseDecl {
    /// Who may be paused: a kind of client (the nodes of its copies), a copy (its node), a thread
    /// (`worker.heart` of every copy, `A.heart`), a node. Every node if it is empty.
    pub of: Vec<String>,
    /// How often in all.
    pub count: Bound,
    /// For how many ticks at most; for ever without bound.
    pub length: Bound,
    /// Where it stands, as the page knows it: [`LocatedDiagnostic::parameter`] repeats it.
    pub place: u32,
}

/// `cell.evict = 1`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct FaultDecl {
    /// The service.
    pub service: String,
    /// The fault that its code declares.
    pub fault: String,
    /// How often it may happen.
    pub budget: Bound,
    /// Where it stands, as the page knows it: [`LocatedDiagnostic::parameter`] repeats it.
    pub place: u32,
}

/// `[network.store] loss = 1`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LossDecl {
    /// The service.
    pub service: String,
    /// The operation; every one without.
    pub operation: Option<String>,
    /// What is lost.
    pub what: LossKind,
    /// How often.
    pub budget: Bound,
    /// Where it stands, as the page knows it: [`LocatedDiagnostic::parameter`] repeats it.
    pub place: u32,
}

/// `cell.restart = 1`, `worker.crash = "any"`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CrashDecl {
    /// What may crash: a service (each of its servers), a kind of client (the nodes of its copies), a copy
    /// (its node), a node.
    pub of: Vec<String>,
    /// Whether it is down for a while, or for ever; otherwise it begins anew at once.
    pub stays_down: bool,
    /// How often in all.
    pub count: Bound,
    /// Where it stands, as the page knows it: [`LocatedDiagnostic::parameter`] repeats it.
    pub place: u32,
}

/// `[clock]`, `[clock.cell]`. What is not said here is as the wider table says.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ClockDecl {
    /// Whose clocks: those of a service's servers, of the nodes of a kind of client, of one client, or of
    /// one node. Everybody's without.
    pub of: Option<String>,
    /// How far they are off, and where that stands.
    pub offset: Option<(Offset, u32)>,
    /// At which rates they can run, and where that stands.
    pub rate: Option<(Vec<Rate>, u32)>,
    /// How they jump, and where that stands.
    pub jump: Option<(JumpDecl, u32)>,
    /// Where the table stands, as the page knows it.
    pub place: u32,
}

/// How far clocks are off at the beginning.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Offset {
    /// At most so many ticks from one another, in both directions.
    Apart(Ticks),
    /// Exactly one of these ahead of true time.
    OneOf(Vec<i16>),
    /// However far.
    Any,
}

/// `jump = { ahead = 3, back = 3, times = 1 }`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct JumpDecl {
    /// By how many ticks at most ahead.
    pub ahead: Ticks,
    /// By how many at most back.
    pub back: Ticks,
    /// How often in all.
    pub times: Bound,
}

/// A mistake, and in which of the page's texts it stands.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LocatedDiagnostic {
    /// The code text: a position in [`ModelDecl::sources`]. `None` if it is not about code.
    pub source: Option<u16>,
    /// What is wrong; its span lies in that code text.
    pub diagnostic: Diagnostic,
    /// Another place of the same code text that takes part in it, and what to say there.
    pub beside: Option<(ast::Span, String)>,
    /// The place of the page that it is about (an unused parameter, a fault that does not exist): the
    /// `place` of a [`Parameter`], [`PauseDecl`], [`FaultDecl`], [`LossDecl`],
    /// [`CrashDecl`] or [`ClockDecl`].
    pub parameter: Option<u32>,
}
