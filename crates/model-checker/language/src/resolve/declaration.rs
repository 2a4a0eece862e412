//! The resolver's input: parameters, services, clients, nodes and the enabled faults (the *adversary*), with their parsed code.
//!
//! The loader builds a [`ModelDecl`] after applying variants and overrides. Names are still
//! strings; [`crate::resolve()`] checks them.
//!
//! A *service* is a group of servers, and a *node* is a host on which clients run. A *kind* of client is declared once, and has one
//! or more *copies*. A *location key*, in the fields named `place`, is a number by which the loader finds a declaration in the model
//! file when it reports an error. A *tick* is the unit of time in a model without real durations.

use fencepost_document::fraction::Fraction;

use crate::program::clocks::Rate;
use crate::program::properties::PropertyKind;
use crate::program::timing::Nanos;
use crate::program::{Bound, Delay, LossKind, Ticks};
use crate::settings::amount::Amount;
use crate::syntax::ast;
use crate::syntax::diagnostic::Diagnostic;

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
    /// The declared nodes (`[node.host-a]`). A node named only by `on` has no variables.
    pub nodes: Vec<NodeDecl>,
    /// The allowed faults.
    pub adversary: AdversaryDecl,
}

impl ModelDecl {
    /// The items of a source text.
    pub(crate) fn items(&self, source: u16) -> &[ast::Spanned<ast::Item>] {
        self.sources
            .get(usize::from(source))
            .map_or(&[], |source| source.code.items.as_slice())
    }

    /// The actions of a source text, each with the span of its first line.
    pub(crate) fn actions(&self, source: u16) -> impl Iterator<Item = (&ast::Action, &ast::Span)> {
        self.items(source)
            .iter()
            .filter_map(|item| match &item.node {
                ast::Item::Action(action) => Some((action, &item.span)),
                _ => None,
            })
    }

    /// The variables that a source text declares.
    pub(crate) fn state_fields(&self, source: u16) -> Vec<(ast::StateKind, &ast::Declaration)> {
        let blocks = self
            .items(source)
            .iter()
            .filter_map(|item| match &item.node {
                ast::Item::State { kind, fields } => Some((*kind, fields)),
                _ => None,
            });
        blocks
            .flat_map(|(kind, fields)| fields.iter().map(move |field| (kind, field)))
            .collect()
    }
}

/// The value of a parameter.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Constant {
    /// A number.
    Number(i64),
    /// Yes or no.
    YesNo(bool),
    /// One of the words that the parameter allows ([`Parameter::one_of`]), or the text of a duration or fraction: see
    /// [`Constant::amount`].
    Word(String),
}

impl Constant {
    /// A duration. It is stored as text such as `50ns`, which no word of a choice can be.
    #[must_use]
    pub fn of_duration(nanos: Nanos) -> Constant {
        Constant::Word(format!("{nanos}ns"))
    }

    /// The value in nanoseconds, if this constant is a duration.
    #[must_use]
    pub fn duration(&self) -> Option<Nanos> {
        match self {
            Constant::Word(text) => text.strip_suffix("ns")?.parse().ok(),
            Constant::Number(_) | Constant::YesNo(_) => None,
        }
    }

    /// The numeric value, if this constant is a whole number, a duration, or a fraction such as `1%`.
    #[must_use]
    pub fn amount(&self) -> Option<Amount> {
        match self {
            Constant::Number(number) => Some(Amount::number(*number)),
            Constant::Word(text) => {
                let fraction = || Fraction::parse(text).map(Amount::Number);
                self.duration().map(Amount::duration).or_else(fraction)
            }
            Constant::YesNo(_) => None,
        }
    }
}

/// A parameter: a constant of this check.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Parameter {
    /// The name of the parameter.
    pub name: String,
    /// The value of the parameter.
    pub value: Constant,
    /// The allowed words, if it is a choice.
    pub one_of: Option<Vec<String>>,
    /// The location key, returned in [`LocatedDiagnostic::parameter`].
    pub place: u32,
    /// Whether the TOML uses the parameter (`servers = "servers"`), in which case the code does not have to use it.
    pub used: bool,
}

/// One code text that has been parsed.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct SourceCode {
    /// The source text. Internal actions are named by the text of their headers.
    pub text: String,
    /// The syntax tree.
    pub code: ast::Code,
}

/// `[service.lock]`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ServiceDecl {
    /// The name of the service.
    pub name: String,
    /// The number of servers, which is at least 1.
    pub servers: u8,
    /// The number of servers that must grant a lock; a majority by default.
    pub quorum: Option<u8>,
    /// The service's code, as an index into [`ModelDecl::sources`].
    pub source: u16,
    /// Whether calls may omit trailing arguments that can be `none`. Library components need this
    /// to serve different callers.
    pub lenient: bool,
    /// The parameters of a library component, which shadow those of the file.
    pub parameters: Vec<Parameter>,
    /// The message delay; without one, a call and its reply are one step.
    pub delay: Option<Delay>,
}

/// `[client.worker]`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ClientDecl {
    /// The name of this kind of client, such as `worker`.
    pub name: String,
    /// The copies of the client, of which there is at least one. Copies without parameters of their own are interchangeable.
    pub copies: Vec<CopyDecl>,
    /// The default node of the copies. If it is `None`, each copy has its own node by default.
    pub on: Option<String>,
    /// `pace = "any"`.
    pub any_pace: bool,
    /// `pace = "lockstep"`.
    pub is_lockstep: bool,
    /// The client's code, as an index into [`ModelDecl::sources`].
    pub source: u16,
}

impl ClientDecl {
    /// The explicitly named node of a copy, which other clients may share.
    #[must_use]
    pub fn node_of<'a>(&'a self, copy: &'a CopyDecl) -> Option<&'a str> {
        copy.on.as_deref().or(self.on.as_deref())
    }
}

/// One copy of a client.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CopyDecl {
    /// The unique name of the copy.
    pub name: String,
    /// Overrides [`ClientDecl::on`].
    pub on: Option<String>,
    /// The copy's own parameters (`length = 30`), which shadow the parameters of the file.
    pub parameters: Vec<Parameter>,
}

/// `[node.host-a]`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct NodeDecl {
    /// The name of the node.
    pub name: String,
    /// The node's code, which contains only `state`, as an index into [`ModelDecl::sources`].
    pub source: u16,
}

/// `[property.NAME]`. Each `u16` is a position in [`ModelDecl::sources`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PropertyDecl {
    /// The name of the property.
    pub name: String,
    /// The author's description.
    pub summary: Option<String>,
    /// The temporal operator of the property.
    pub kind: PropertyKind,
    /// `always`, `reachable` or `eventually`.
    pub condition: (u16, ast::SpannedExpr),
    /// `whenever`.
    pub whenever: Option<(u16, ast::SpannedExpr)>,
    /// `for-each`.
    pub for_each: Option<(u16, ast::Binder)>,
}

/// The built-in faults, which code cannot declare.
pub const OWN_FAULTS: [&str; 2] = ["crash", "restart"];

/// The allowed faults, with unresolved names.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct AdversaryDecl {
    /// Pauses.
    pub pauses: Vec<PauseDecl>,
    /// Threads with their own pause rule (`worker.heart`), which their node's pauses exclude.
    pub apart: Vec<String>,
    /// Budgets of declared faults. Unlisted faults cannot occur.
    pub faults: Vec<FaultDecl>,
    /// Message loss and duplication.
    pub losses: Vec<LossDecl>,
    /// Crashes and restarts.
    pub crashes: Vec<CrashDecl>,
    /// Partitions of the network.
    pub partition: Option<PartitionDecl>,
    /// Clock faults.
    pub clocks: Vec<ClockDecl>,
}

/// `partition = { between = ["worker", "lock"], times = 1, length = 5 }`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PartitionDecl {
    /// The services and clients that can be separated; all if empty.
    pub between: Vec<String>,
    /// The budget: the maximum number of occurrences.
    pub count: Bound,
    /// The maximum duration in ticks; may last for ever if unbounded.
    pub length: Bound,
    /// The location key, returned in [`LocatedDiagnostic::parameter`].
    pub place: u32,
}

/// A rule about pauses.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PauseDecl {
    /// The targets: client kinds, clients, nodes or threads (`A.heart`). All nodes if empty.
    pub of: Vec<String>,
    /// The budget: the maximum number of occurrences.
    pub count: Bound,
    /// The maximum duration in ticks; may last for ever if unbounded.
    pub length: Bound,
    /// See [`PauseRule::gap`](crate::program::PauseRule::gap).
    pub gap: Nanos,
    /// The location key, returned in [`LocatedDiagnostic::parameter`].
    pub place: u32,
}

/// `cell.evict = 1`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct FaultDecl {
    /// The service.
    pub service: String,
    /// The fault that its code declares.
    pub fault: String,
    /// The budget: the maximum number of occurrences.
    pub budget: Bound,
    /// The location key, returned in [`LocatedDiagnostic::parameter`].
    pub place: u32,
}

/// `[network.store] loss = 1`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LossDecl {
    /// The service.
    pub service: String,
    /// The operation; all if absent.
    pub operation: Option<String>,
    /// The kind of message fault.
    pub what: LossKind,
    /// The budget: the maximum number of occurrences.
    pub budget: Bound,
    /// The location key, returned in [`LocatedDiagnostic::parameter`].
    pub place: u32,
}

/// `cell.restart = 1`, `worker.crash = "any"`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CrashDecl {
    /// The targets: services, client kinds, clients or nodes.
    pub of: Vec<String>,
    /// Whether the machine stays down, possibly for ever, instead of restarting immediately.
    pub stays_down: bool,
    /// The budget: the maximum number of occurrences.
    pub count: Bound,
    /// The location key, returned in [`LocatedDiagnostic::parameter`].
    pub place: u32,
}

/// `[clock]`, `[clock.cell]`. Absent keys are inherited from the less specific table.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ClockDecl {
    /// The service, client kind, client or node; all if absent.
    pub of: Option<String>,
    /// The initial offset and its location key.
    pub offset: Option<(Offset, u32)>,
    /// The possible rates and their location key.
    pub rate: Option<(Vec<Rate>, u32)>,
    /// The jump rule and its location key.
    pub jump: Option<(JumpDecl, u32)>,
    /// The location key, returned in [`LocatedDiagnostic::parameter`].
    pub place: u32,
}

/// The initial offset of clocks.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Offset {
    /// The maximum skew between two clocks.
    Apart(Ticks),
    /// One of these offsets from real time.
    OneOf(Vec<i16>),
    /// Unbounded.
    Any,
}

/// `jump = { ahead = 3, back = 3, times = 1 }`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct JumpDecl {
    /// The largest forward jump, in ticks.
    pub ahead: Ticks,
    /// The largest backward jump, in ticks.
    pub back: Ticks,
    /// The budget: the maximum number of occurrences.
    pub times: Bound,
}

/// A diagnostic with the source or declaration that it refers to.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LocatedDiagnostic {
    /// The code text: a position in [`ModelDecl::sources`]. `None` if it is not about code.
    pub source: Option<u16>,
    /// The error, whose span refers to `source`.
    pub diagnostic: Diagnostic,
    /// A secondary span in the same source, with its label.
    pub beside: Option<(ast::Span, String)>,
    /// The `place` of the declaration at fault, such as a [`Parameter`] or [`FaultDecl`].
    pub parameter: Option<u32>,
    /// What decides whether it is an error, besides the underlined code.
    pub depends_on: Option<Dependency>,
}

/// Other code on which an error depends, so that fixing that code may remove the error.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Dependency {
    /// The operation of this name.
    Operation(String),
    /// Any code, which could use what is reported as unused.
    AllCode,
}
