//! The context for lowering one routine from its syntax tree to instructions: scopes, locals, labels and name lookup.
//!
//! A *routine* is one body of code, such as an operation of a service or a thread of a client. A *kind* is a group of clients with
//! the same code. A *binder* introduces a variable, as `for any client c` does. An *implicit local* is a variable that the routine
//! assigns without declaring it. A *place* is a variable or a part of a variable. A *mark* is a jump target whose position may not
//! be known yet.
//!
//! Every routine is lowered several times. Each pass can widen the types in `Env`, until the types stop changing.

use std::collections::{BTreeMap, BTreeSet};

use fencepost_document::wording::quoted;

use super::constant;
use super::diagnostics::Diagnostics;
use super::emit::{Emitter, Finished, Mark};
use super::env::{Env, Part, SourceScope, Variable, VariableEnv};
use super::names::check_name;
use super::number::to_id;
use super::type_exprs::{self, Owner};
use super::types::{Ty, can_be_none, initial, optional};
use crate::program::properties::Probe;
use crate::program::{self, Base, Expr, Literal, PathStep, Place, Type};
use crate::resolve::declaration::{Constant, Parameter};
use crate::syntax::ast::{self, Span, SpannedExpr};
use crate::syntax::limits;

/// Runs one level of a recursion. If less than 512 KiB of stack are left, it runs on a new stack segment of 4 MiB.
pub(super) fn with_stack<T>(recurse: impl FnOnce() -> T) -> T {
    stacker::maybe_grow(512 << 10, 4 << 20, recurse)
}

/// What kind of routine is being lowered. The numbers are indexes into the lists of `Env`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Context {
    /// An operation, given by its service and its index in that service.
    Operation(usize, usize),
    /// An internal action, fault or restart handler of a service.
    Action(usize),
    /// A thread, given by its client kind and its index in that kind.
    Thread(usize, usize),
    /// A notification or restart handler of a client kind.
    Handler(usize),
    /// A condition of a `[property]` table.
    Property,
}

impl Context {
    pub(super) fn service(self) -> Option<usize> {
        match self {
            Context::Operation(service, _) | Context::Action(service) => Some(service),
            Context::Thread(..) | Context::Handler(_) | Context::Property => None,
        }
    }

    pub(super) fn kind(self) -> Option<usize> {
        match self {
            Context::Thread(kind, _) | Context::Handler(kind) => Some(kind),
            Context::Operation(..) | Context::Action(_) | Context::Property => None,
        }
    }

    pub(super) fn owner(self) -> Owner {
        match self {
            Context::Operation(service, _) | Context::Action(service) => Owner::Service(service),
            Context::Thread(kind, _) | Context::Handler(kind) => Owner::Kind(kind),
            Context::Property => Owner::Property,
        }
    }
}

/// The jump targets of an enclosing loop: `end` for `break`, and `next` for `continue`.
#[derive(Clone, Copy, Debug)]
pub(super) struct Loop {
    pub end: Mark,
    pub next: Mark,
}

#[derive(Clone, Debug)]
pub(super) struct Local {
    pub name: String,
    pub ty: Option<Type>,
    /// The variable whose inferred type this local has. It is `None` for a temporary.
    pub variable: Option<Variable>,
}

/// A label scope. Each inlined procedure call has its own.
#[derive(Debug, Default)]
pub(super) struct Labels {
    pub outer: Option<usize>,
    pub known: BTreeMap<String, (Mark, Span)>,
}

/// A `go to` whose label is looked up when the routine is finished.
#[derive(Debug)]
pub(super) struct GoTo {
    pub name: ast::Name,
    /// The label scope that contains the statement.
    pub from: usize,
    pub mark: Mark,
}

pub(super) enum Symbol<'p> {
    Variable(Base),
    Parameter(&'p Parameter),
    /// An argument of a procedure that is a constant.
    Constant(Literal, Type),
    /// See [`Binding::Member`].
    Member(ResolvedPlace),
}

pub(super) struct Lower<'a, 'p> {
    pub env: &'a mut Env<'p>,
    pub report: &'a mut Diagnostics,
    pub context: Context,
    /// The routine's index, which keys the types of its locals.
    pub code: usize,
    pub emit: Emitter,
    pub locals: Vec<Local>,
    /// Names of binders and arguments, the innermost last.
    pub scope: Vec<(String, Binding)>,
    /// The index of each implicit local, by its name.
    pub named: BTreeMap<String, u16>,
    pub loops: Vec<Loop>,
    pub labels: Vec<Labels>,
    pub label_scope: usize,
    pub gotos: Vec<GoTo>,
    /// Whether constants make this code unreachable, which disables type inference.
    pub dead: bool,
    /// The error to report if calls are forbidden here.
    pub no_calls: Option<&'static str>,
    /// The stack of procedures being inlined.
    pub inside: Vec<String>,
    /// In `to those where …`: the service and the local bound to each server.
    pub those: Option<(usize, u16)>,
    /// Assignments deferred until a `retry` succeeds.
    pub moved: Vec<(Place, Expr)>,
    /// Whether the routine has a `return` statement.
    pub returns: bool,
    /// The local that records why the last call has failed, and the span of the first condition that tests it.
    pub call_failure: Option<(Place, Span)>,
    /// The number of inlined calls and unrolled iterations.
    pub copies: usize,
    /// The number of blocks so far that had nothing to lower: a loop over the clients of a model without clients, or a
    /// block from which the loader has removed the branch for another storage. Such a block is not omitted code.
    pub empty_blocks: usize,
    /// The number of enclosing blocks, including those of inlined procedures.
    pub depth: usize,
    /// The number of labels so far, including inlined ones.
    pub label_count: usize,
    /// The number of quantifier bodies unrolled so far.
    pub quantified: usize,
    /// Present in [`Context::Property`].
    pub global: Option<GlobalScope<'a>>,
}

/// What the condition of a property can see, and what it has used so far.
pub(super) struct GlobalScope<'a> {
    pub program: &'a program::Program,
    /// The locals of the condition that are aliases for a part of the global state, such as a variable of a server.
    pub probes: BTreeMap<u16, Probe>,
    pub named: &'a mut Named,
}

/// The clients that a property distinguishes from the others, and the services whose servers it distinguishes.
#[derive(Default)]
pub(super) struct Named {
    pub clients: BTreeSet<program::ClientId>,
    pub servers: BTreeSet<program::ServiceId>,
}

#[derive(Clone, Debug)]
pub(super) enum Binding {
    Local(u16),
    Constant(Literal, Type),
    /// The variable of a quantifier, which stands for one position of a collection.
    Member(ResolvedPlace),
}

/// A place, with the information that type inference needs about it.
#[derive(Clone, Debug)]
pub(super) struct ResolvedPlace {
    pub place: Place,
    pub ty: Ty,
    /// The variable that contains the place. It is `None` for a temporary.
    pub variable: Option<Variable>,
    /// The path from the type of that variable to the type of the place.
    pub parts: Vec<Part>,
    /// Whether it is in a member of a collection, which is a copy and can only be read.
    pub is_copy: bool,
}

impl ResolvedPlace {
    /// Narrows the place to one of its members or fields, which has the type `ty`.
    pub(super) fn narrowed(mut self, step: PathStep, part: Part, ty: Type) -> ResolvedPlace {
        self.place.path.push(step);
        self.parts.push(part);
        self.place.ty = ty.clone();
        self.ty = Ty::Is(ty);
        self
    }
}

#[derive(Clone, Debug)]
pub(super) struct Typed {
    pub expr: Expr,
    pub ty: Ty,
}

impl Typed {
    pub(super) fn unknown() -> Typed {
        Typed {
            expr: Expr::Value(Literal::None),
            ty: Ty::Unknown,
        }
    }

    pub(super) fn none() -> Typed {
        Typed {
            expr: Expr::Value(Literal::None),
            ty: Ty::None,
        }
    }

    pub(super) fn new(expr: Expr, ty: Type) -> Typed {
        Typed {
            expr,
            ty: Ty::Is(ty),
        }
    }

    pub(super) fn yes_no(expr: Expr) -> Typed {
        Typed::new(expr, Type::YesNo)
    }

    pub(super) fn constant(&self) -> Option<bool> {
        match self.expr {
            Expr::Value(Literal::YesNo(value)) => Some(value),
            _ => None,
        }
    }
}

impl<'a, 'p> Lower<'a, 'p> {
    pub(super) fn new(
        env: &'a mut Env<'p>,
        report: &'a mut Diagnostics,
        context: Context,
        code: usize,
    ) -> Lower<'a, 'p> {
        let lower = Lower {
            env,
            report,
            context,
            code,
            emit: Emitter::default(),
            locals: Vec::new(),
            scope: Vec::new(),
            named: BTreeMap::new(),
            loops: Vec::new(),
            labels: vec![Labels::default()],
            label_scope: 0,
            gotos: Vec::new(),
            dead: false,
            no_calls: None,
            inside: Vec::new(),
            those: None,
            moved: Vec::new(),
            returns: false,
            call_failure: None,
            copies: 0,
            empty_blocks: 0,
            depth: 0,
            label_count: 0,
            quantified: 0,
            global: None,
        };
        lower.report.source = Some(lower.text().source);
        lower
    }

    pub(super) fn text(&self) -> &SourceScope<'p> {
        match self.context.owner() {
            Owner::Service(service) => &self.env.services[service].text,
            Owner::Kind(kind) => &self.env.kinds[kind].text,
            Owner::Property => &self.env.property_scope,
            Owner::Node(_) => unreachable!("a node has no code"),
        }
    }

    /// Makes a local with a declared type: an argument or a binder.
    pub(super) fn declared(&mut self, variable: &VariableEnv, known: Option<Variable>) -> u16 {
        let number = self.local(&variable.name, Some(variable.ty.clone()), known);
        self.scope
            .push((variable.name.clone(), Binding::Local(number)));
        number
    }

    /// Creates a temporary.
    pub(super) fn temporary(&mut self, name: &str, ty: Option<Type>) -> u16 {
        self.local(name, ty, None)
    }

    pub(super) fn local(
        &mut self,
        name: &str,
        ty: Option<Type>,
        variable: Option<Variable>,
    ) -> u16 {
        let number = to_id(self.locals.len());
        self.locals.push(Local {
            name: name.to_string(),
            ty,
            variable,
        });
        number
    }

    /// Finds what a name means. Binders and arguments come first, then declared variables, parameters and implicit locals.
    pub(super) fn lookup(&mut self, name: &str) -> Option<Symbol<'p>> {
        if let Some((_, bound)) = self.scope.iter().rev().find(|(known, _)| known == name) {
            return Some(match bound {
                Binding::Local(local) => Symbol::Variable(Base::Local(*local)),
                Binding::Constant(value, ty) => Symbol::Constant(value.clone(), ty.clone()),
                Binding::Member(member) => Symbol::Member(member.clone()),
            });
        }
        if let Some(base) = self.declared_variable(name) {
            return Some(Symbol::Variable(base));
        }
        let parameters = self.text().parameters.clone();
        if let Some(parameter) = constant::find(name, &parameters, &mut self.env.used) {
            return Some(Symbol::Parameter(parameter));
        }
        if let Some(local) = self.named.get(name) {
            return Some(Symbol::Variable(Base::Local(*local)));
        }
        // An earlier pass may have found an assignment further down in the routine.
        let assigned_later = self.env.locals.contains_key(&(self.code, name.to_string()));
        assigned_later.then(|| Symbol::Variable(Base::Local(self.assigned(name))))
    }

    fn declared_variable(&self, name: &str) -> Option<Base> {
        let at = |variables: &[VariableEnv]| variables.iter().position(|one| one.name == name);
        match self.context.owner() {
            Owner::Service(service) => {
                let service = &self.env.services[service];
                let own = at(&service.state).map(|index| Base::Server(to_id(index)));
                own.or_else(|| at(&service.shared).map(|index| Base::Shared(to_id(index))))
            }
            Owner::Kind(kind) => {
                let kind = &self.env.kinds[kind];
                let own = at(&kind.state).map(|index| Base::Client(to_id(index)));
                own.or_else(|| {
                    let node = &self.env.nodes[kind.node?];
                    at(&node.state).map(|index| Base::Node(to_id(index)))
                })
            }
            Owner::Node(_) | Owner::Property => None,
        }
    }

    /// Finds or creates an implicit local.
    pub(super) fn assigned(&mut self, name: &str) -> u16 {
        if let Some(local) = self.named.get(name) {
            return *local;
        }
        let variable = Variable::Local(self.code, name.to_string());
        let ty = self.env.type_of(&variable).cloned();
        let number = self.local(name, ty, Some(variable));
        self.named.insert(name.to_string(), number);
        number
    }

    pub(super) fn variable(&self, base: Base) -> Option<Variable> {
        let kind = self.context.kind();
        match base {
            Base::Server(index) => Some(Variable::State(self.context.service()?, index.into())),
            Base::Shared(index) => Some(Variable::Shared(self.context.service()?, index.into())),
            Base::Client(index) => Some(Variable::Client(kind?, index.into())),
            Base::Node(index) => Some(Variable::Node(self.env.kinds[kind?].node?, index.into())),
            Base::Local(local) => self.locals[usize::from(local)].variable.clone(),
        }
    }

    pub(super) fn type_of(&self, base: Base) -> Option<Type> {
        if let Base::Local(local) = base
            && self.locals[usize::from(local)].variable.is_none()
        {
            return self.locals[usize::from(local)].ty.clone();
        }
        self.env.type_of(&self.variable(base)?).cloned()
    }

    /// Whether reachable code uses a local to which nothing but `none` is assigned.
    pub(super) fn is_always_none(&self, base: Base) -> bool {
        self.env.untyped_is_none && !self.dead && self.type_of(base).is_none()
    }

    /// Lowers an expression only to learn its type: its errors and instructions are discarded.
    pub(super) fn tentatively(&mut self, lower: impl FnOnce(&mut Self) -> Ty) -> Ty {
        // Nesting doubles the work at each level. The enclosing statement reports the limit.
        self.env.code_size += 1;
        if self.env.code_size > limits::CODE_SIZE.max {
            return Ty::Unknown;
        }
        let emit = std::mem::take(&mut self.emit);
        let report = std::mem::take(self.report);
        let ty = lower(self);
        (self.emit, *self.report) = (emit, report);
        ty
    }

    /// The source text of a span.
    pub(super) fn written(&self, span: &Span) -> &'p str {
        let source = self.env.decl.sources.get(usize::from(self.text().source));
        source
            .and_then(|it| it.text.get(span.clone()))
            .unwrap_or("…")
    }

    /// Records that code is not lowered, which matters only if it is reachable.
    pub(super) fn omit(&mut self, span: &Span) {
        if !self.dead {
            self.report.omit(span);
        }
    }

    /// The result for an error that the parser or the loader reports.
    pub(super) fn reported_elsewhere(&mut self) -> Typed {
        self.report.has_failed = true;
        Typed::unknown()
    }

    /// Widens a place's type to accept `source`.
    pub(super) fn infer(&mut self, found: &ResolvedPlace, source: &Ty) {
        let Some(variable) = &found.variable else {
            if let (Ty::Is(target), Ty::Is(source)) = (&found.ty, source) {
                self.unify_counters(target, source);
            }
            return;
        };
        let known = self.env.type_of(variable).cloned();
        // Unreachable code still declares the locals it assigns, but does not widen types.
        if self.dead && known.is_some() {
            return;
        }
        match (source, known) {
            (Ty::Is(ty), _) => self.env.infer(variable, &found.parts, ty),
            (Ty::None, Some(known))
                if matches!(variable, Variable::Local(..)) && !can_be_none(&known) =>
            {
                let with_none = optional(&known);
                if with_none != known
                    && let Variable::Local(code, name) = variable
                {
                    self.env.locals.insert((*code, name.clone()), with_none);
                    self.env.changed = true;
                }
            }
            _ => {}
        }
    }

    /// Unifies the counter classes of two types.
    pub(super) fn unify_counters(&mut self, one: &Type, other: &Type) {
        if !self.dead {
            self.env.counters.join_types(one, other);
            self.env.changed |= std::mem::take(&mut self.env.counters.changed);
        }
    }

    pub(super) fn parameter(&mut self, parameter: &Parameter, span: &Span) -> Typed {
        match (&parameter.value, &parameter.one_of) {
            (Constant::YesNo(value), _) => Typed::yes_no(Expr::Value(Literal::YesNo(*value))),
            (Constant::Number(value), _) => self.constant_number(*value, span),
            (Constant::Word(word), Some(words)) => {
                let position = words.iter().position(|one| one == word).unwrap_or(0);
                let ty = Type::Choice {
                    words: words.clone(),
                    optional: false,
                };
                Typed::new(Expr::Value(Literal::Choice(to_id(position))), ty)
            }
            (Constant::Word(_), None) => self.reported_elsewhere(),
        }
    }

    pub(super) fn constant_number(&mut self, value: i64, span: &Span) -> Typed {
        let Some(value) = super::type_exprs::number_in_range(value, span, self.report) else {
            return Typed::unknown();
        };
        let ty = super::types::number(value, value);
        Typed::new(Expr::Value(Literal::Number(value)), ty)
    }

    pub(super) fn constant(&mut self, expr: &SpannedExpr) -> Option<i32> {
        let owner = self.context.owner();
        if let ast::Expr::Name(name) = &expr.node
            && let Some(Symbol::Constant(Literal::Number(number), Type::Number { .. })) =
                self.lookup(name)
        {
            return Some(number);
        }
        type_exprs::constant_number(self.env, &owner, expr, self.report)
    }

    /// Whether a new variable may have this name. If not, the reason is reported.
    pub(super) fn may_declare(&mut self, name: &ast::Name) -> bool {
        let parameters = self.text().parameters.clone();
        if !check_name(name, &parameters, self.report) {
            return false;
        }
        let taken = self.scope.iter().any(|(known, _)| *known == name.node)
            || self.declared_variable(&name.node).is_some()
            || self.named.contains_key(&name.node);
        if taken {
            let title = format!("{} is already the name of a variable", quoted(&name.node));
            self.report
                .error(&name.span, title)
                .help("choose a different name");
        }
        !taken
    }

    /// All names that are in scope, for spelling suggestions.
    pub(super) fn visible(&self) -> Vec<String> {
        let mut names: Vec<String> = self.scope.iter().map(|(name, _)| name.clone()).collect();
        names.extend(self.named.keys().cloned());
        let of_code = self
            .env
            .locals
            .keys()
            .filter(|(code, _)| *code == self.code);
        names.extend(of_code.map(|(_, name)| name.clone()));
        let declared: Vec<&VariableEnv> = match self.context.owner() {
            Owner::Service(service) => self.env.fields(service).collect(),
            Owner::Kind(kind) => self.env.kinds[kind].state.iter().collect(),
            Owner::Node(_) | Owner::Property => Vec::new(),
        };
        names.extend(declared.iter().map(|one| one.name.clone()));
        if let Some(node) = self
            .context
            .kind()
            .and_then(|kind| self.env.kinds[kind].node)
        {
            names.extend(
                self.env.nodes[node]
                    .state
                    .iter()
                    .map(|one| one.name.clone()),
            );
        }
        if self.context == Context::Property {
            names.extend(self.env.clients.iter().map(|it| it.name.clone()));
        }
        names.extend(self.text().parameters.iter().map(|one| one.name.clone()));
        names
    }

    /// Ends the routine with the instruction `ending`. Returns its code and its locals.
    pub(super) fn finish(
        mut self,
        ending: program::Instruction,
    ) -> (Finished, Vec<program::Variable>) {
        self.resolve_gotos();
        self.record_call_failures();
        if self.emit.too_long {
            self.report.exceed(limits::INSTRUCTIONS, &(0..0));
        }
        self.emit.too_long |= self.report.has_exceeded_limit();
        let locals = self.locals.iter().map(|local| {
            let known = local
                .variable
                .as_ref()
                .and_then(|variable| self.env.type_of(variable).cloned());
            let ty = known.or_else(|| local.ty.clone()).unwrap_or(Type::Client);
            program::Variable {
                name: local.name.clone(),
                initial: match &ty {
                    Type::Counter(_) => Literal::None,
                    other => initial(other),
                },
                ty,
                survives: false,
            }
        });
        let locals = locals.collect();
        (self.emit.finish(ending), locals)
    }

    /// Binds each `go to` to its label, which is looked up from the innermost label scope outwards.
    fn resolve_gotos(&mut self) {
        for goto in std::mem::take(&mut self.gotos) {
            let mut scope = Some(goto.from);
            let mut found = None;
            let mut names = Vec::new();
            while let Some(at) = scope {
                let labels = &self.labels[at];
                names.extend(labels.known.keys().map(String::as_str));
                found = labels.known.get(&goto.name.node).map(|(mark, _)| *mark);
                scope = if found.is_none() { labels.outer } else { None };
            }
            match found {
                Some(mark) => self.emit.place_at(goto.mark, mark),
                None => {
                    let title = format!("there is no label {}", quoted(&goto.name.node));
                    self.report
                        .unknown(&goto.name, title, "available labels:", &names);
                }
            }
        }
    }
}
