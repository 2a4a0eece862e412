//! The symbol table and the inferred types of the resolver, which type-checks a model's code and lowers it to instructions.
//!
//! The resolver lowers all code in repeated *passes* until the types here stop changing. These terms describe a model:
//!
//! - A *service* is a group of servers with the same code. A *kind* is a group of clients with the same code. A *node* is a machine
//!   on which clients run.
//! - A *routine* is one body of code, such as an operation or a thread. A *source* is the index of one code text.
//! - An *implicit local* is a variable that a routine assigns without declaring it.
//! - A *grant* variable stores which client has a lock. A *protected* field has the type `data`, and the checker follows its reads
//!   and writes.
//! - A *choice* is an enumeration of words. A *notice* is an asynchronous notification from a service to a client.
//! - A *counter* is an unbounded number, such as a fencing token. Counters that are compared with one another form a *counter
//!   class*. The classes are tracked with a union-find structure.

use std::collections::{BTreeMap, BTreeSet, HashMap};

use super::annotation_sites::Sites;
use super::constant::Parameters;
use super::duration_table::DurationTable;
use super::growth::Growth;
use super::number::to_id;
use super::types::{can_be_none, duration, is_zero, optional};
use crate::program::{
    ClassId, CrashRule, DataField, DataId, Domain, Literal, Lock, LockId, Machine, PartitionRule,
    ServiceId, Sharing, TiVec, Ticks, Type,
};
use crate::resolve::declaration::{ModelDecl, PropertyDecl};
use crate::syntax::ast::{self, Span};

pub(super) struct Env<'p> {
    pub decl: &'p ModelDecl,
    /// `None` in a model that counts ticks.
    pub durations: Option<&'p DurationTable>,
    pub services: Vec<ServiceEnv<'p>>,
    pub kinds: Vec<KindEnv<'p>>,
    pub nodes: Vec<NodeEnv>,
    pub clients: Vec<ClientEnv>,
    pub locks: TiVec<LockId, Lock>,
    pub sharing: Sharing,
    pub data: TiVec<DataId, DataField>,
    /// The shape of each protected field, by its first value.
    pub shapes: BTreeMap<DataId, Shape>,
    pub notices: Vec<NotificationEnv>,
    pub effects: Vec<String>,
    pub counters: Counters,
    /// The types of locals, by routine and name.
    pub locals: BTreeMap<(usize, String), Type>,
    /// The first assignment of each implicit local.
    pub assigned: BTreeMap<Variable, Assigned>,
    pub read: BTreeSet<Variable>,
    /// The parameters that the code uses. Each is identified by its location key, the number of its position in the TOML.
    pub used: BTreeSet<u32>,
    /// The variables whose initial value names a parameter.
    pub initialised_by_parameter: BTreeSet<String>,
    /// Whether this inference pass changed anything.
    pub changed: bool,
    /// Whether inference has converged once. A local or reply that still has no type can only be `none`.
    pub untyped_is_none: bool,
    /// The field types of record literals without an expected type, by the owner of the code and the name of the record.
    pub records: BTreeMap<(String, String), Vec<(String, Type)>>,
    /// The types of the arguments of procedures, by the source, the procedure's name and the owner of the calling code.
    pub procedure_params: BTreeMap<(u16, String, String), Vec<VariableEnv>>,
    /// The source and the name of each procedure that some code calls.
    pub used_procedures: BTreeSet<(u16, String)>,
    /// The token type of each lock.
    pub tokens: BTreeMap<LockId, Type>,
    /// The line to report if inference does not converge.
    pub growing: Option<Growth>,
    /// For each lock, the longest lease, and whether some lease never expires.
    pub lengths: Vec<(Ticks, bool)>,
    /// For each lock, the longest time for which a lease is guaranteed, and whether some guarantee never expires.
    pub promises: Vec<(Ticks, bool)>,
    /// The most ticks that one expression adds to or subtracts from an instant, which is a clock reading.
    pub shift: Ticks,
    /// The statements and expression nodes lowered in this pass.
    pub code_size: usize,
    /// The values of the variables declared so far, each counted once.
    pub state_size: usize,
    pub crashes: Vec<CrashRule>,
    pub partition: Option<PartitionRule>,
    pub properties: &'p [PropertyDecl],
    /// The scope of the condition being lowered.
    pub property_scope: SourceScope<'p>,
    /// The source and span of each `assert` in this pass.
    pub assertions: Vec<(u16, Span)>,
    /// The lines with `indefinitely` or `under` in this pass.
    pub annotations: Sites,
    /// The names in each thread, by the index of the thread's routine.
    pub thread_names: BTreeMap<usize, ThreadNames>,
}

/// The names in a thread that a property can refer to, including those in unreachable code.
pub(super) struct ThreadNames {
    pub locals: BTreeMap<String, u16>,
    pub labels: BTreeSet<String>,
}

/// The definitions local to one source text.
#[derive(Default)]
pub(super) struct SourceScope<'p> {
    pub source: u16,
    pub parameters: Parameters<'p>,
    pub records: BTreeMap<&'p str, &'p [ast::Declaration]>,
    pub procedures: BTreeMap<&'p str, Procedure<'p>>,
}

#[derive(Clone, Copy)]
pub(super) struct Procedure<'p> {
    pub name: &'p ast::Name,
    pub params: &'p [ast::Param],
    pub body: &'p ast::Block,
}

pub(super) struct ServiceEnv<'p> {
    pub name: &'p str,
    pub servers: u8,
    /// Whether calls may leave out arguments that can be `none`.
    pub lenient: bool,
    pub text: SourceScope<'p>,
    pub state: Vec<VariableEnv>,
    pub shared: Vec<VariableEnv>,
    pub operations: Vec<OperationEnv<'p>>,
}

pub(super) struct OperationEnv<'p> {
    pub name: &'p ast::Name,
    pub params: Vec<VariableEnv>,
    pub body: &'p ast::Block,
    /// For each of its values, the choice that a returned word belongs to, if it returns words.
    pub words: Vec<Option<Type>>,
    /// The reply types; `None` until inferred.
    pub answers: Option<Vec<Type>>,
    /// One entry per value of an unreachable `return`: its optional type if it is a number, a client or `yes/no`. Code that
    /// uses such a reply behind a test for `none` needs that type.
    pub unreachable_values: Vec<Option<Type>>,
    /// Whether none of its `return`s is reachable, which is known once inference has converged.
    pub has_no_reachable_return: bool,
    /// The protected field that it reads, if it reads exactly one.
    pub reads: Option<crate::program::DataPlace>,
    /// Whether a caller keeps the snapshot that it reads.
    pub kept: bool,
}

pub(super) struct KindEnv<'p> {
    pub name: &'p str,
    pub text: SourceScope<'p>,
    pub state: Vec<VariableEnv>,
    pub threads: Vec<ThreadEnv<'p>>,
    /// The index of the node whose variables the code of this kind can use.
    pub node: Option<usize>,
    /// Whether the kind has `pace = "any"`, so that its threads may be arbitrarily slow without counting as a fault.
    pub any_pace: bool,
    /// Whether the kind has `pace = "lockstep"`, so that each of its ready threads takes exactly one step per tick.
    pub is_lockstep: bool,
}

pub(super) struct ThreadEnv<'p> {
    pub name: String,
    /// Whether the thread waits for a `start` before it runs.
    pub stopped: bool,
    /// Whether the thread is declared to do no work under a lock.
    pub background: bool,
    pub body: &'p ast::Block,
}

pub(super) struct NodeEnv {
    pub name: String,
    pub state: Vec<VariableEnv>,
}

pub(super) struct ClientEnv {
    pub name: String,
    pub kind: usize,
    pub node: usize,
}

#[derive(Clone)]
pub(super) struct VariableEnv {
    pub name: String,
    pub ty: Type,
    pub initial: Literal,
    /// Whether the variable keeps its value in a restart.
    pub survives: bool,
    pub span: Span,
    /// The words that it is indexed by, if it is declared `per` a choice.
    pub index_words: Vec<String>,
}

pub(super) struct NotificationEnv {
    pub name: String,
    pub value: Option<Type>,
}

/// How many protected values a `data` field has: `count` in total, or `count` on each server if `of_each_server` is set.
#[derive(Clone, Copy, Debug)]
pub(super) struct Shape {
    pub count: u8,
    pub of_each_server: bool,
}

impl Shape {
    /// The number of protected values on all servers together.
    pub(super) fn total(self, servers: u8) -> usize {
        usize::from(self.count) * usize::from(if self.of_each_server { servers } else { 1 })
    }
}

/// Identifies a variable. A number is an index into the corresponding list of `Env`.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Variable {
    /// The service, and the index among the variables of each server.
    State(usize, usize),
    /// The service, and the index among the variables that all of its servers share.
    Shared(usize, usize),
    /// The client kind, and the index among its variables.
    Client(usize, usize),
    /// The node, and the index among its variables.
    Node(usize, usize),
    /// The service, the operation, and the index of the argument.
    Argument(usize, usize, usize),
    /// The routine, and the name of the implicit local.
    Local(usize, String),
}

/// The member of a domain at a position.
pub(super) fn member_at(domain: &Domain, at: usize) -> Literal {
    match domain {
        Domain::Client => Literal::Client(to_id(at)),
        Domain::Server(_) => Literal::Server(to_id(at)),
        Domain::Choice(_) => Literal::Choice(to_id(at)),
        Domain::YesNo => Literal::YesNo(at == 1),
        Domain::Number(low, _) => Literal::Number(low + to_id::<i32>(at)),
    }
}

pub(super) fn members(env: &Env<'_>, domain: &Domain) -> usize {
    match domain {
        Domain::Client => env.clients.len(),
        Domain::Server(service) => usize::from(env.services[usize::from(*service)].servers),
        Domain::Number(low, high) => {
            usize::try_from(i64::from(*high) - i64::from(*low) + 1).unwrap_or(0)
        }
        Domain::Choice(words) => words.len(),
        Domain::YesNo => 2,
    }
}

/// All declared variables of services, client kinds and nodes, each with the source that declares it.
pub(super) fn declared<'e>(env: &'e Env<'_>) -> Vec<(u16, Variable, &'e VariableEnv)> {
    let mut all = Vec::new();
    for (position, service) in env.services.iter().enumerate() {
        let own = |(index, one)| (service.text.source, Variable::State(position, index), one);
        all.extend(service.state.iter().enumerate().map(own));
        let common = |(index, one)| (service.text.source, Variable::Shared(position, index), one);
        all.extend(service.shared.iter().enumerate().map(common));
    }
    for (position, kind) in env.kinds.iter().enumerate() {
        let own = |(index, one)| (kind.text.source, Variable::Client(position, index), one);
        all.extend(kind.state.iter().enumerate().map(own));
    }
    for (position, node) in env.nodes.iter().enumerate() {
        let source = env.decl.nodes.iter().find(|decl| decl.name == node.name);
        let source = source.map_or(0, |decl| decl.source);
        let own = |(index, one)| (source, Variable::Node(position, index), one);
        all.extend(node.state.iter().enumerate().map(own));
    }
    all
}

/// The number of values that `= any` ranges over; `None` if the type does not allow it.
pub(super) fn initial_value_count(env: &Env<'_>, ty: &Type) -> Option<usize> {
    match ty {
        Type::YesNo => Some(2),
        Type::Number { low, high, .. } => {
            usize::try_from(i64::from(*high) - i64::from(*low) + 1).ok()
        }
        Type::Choice { words, .. } => Some(words.len()),
        Type::Client => Some(env.clients.len()),
        Type::Server(service) => Some(env.services[usize::from(*service)].servers.into()),
        _ => None,
    }
}

impl Env<'_> {
    /// Whether the model has actions in place of clients.
    pub(super) fn has_only_actions(&self) -> bool {
        let mut services = self.decl.services.iter();
        self.clients.is_empty()
            && services.any(|service| self.decl.actions(service.source).next().is_some())
    }

    /// Whether the model lets any machine that satisfies `is_it` crash or restart.
    pub(super) fn can_restart(&self, is_it: impl Fn(&Machine) -> bool) -> bool {
        let rules = self.crashes.iter().filter(|rule| rule.count != Some(0));
        rules.flat_map(|rule| &rule.of).any(is_it)
    }

    /// Whether a server can be down, or partitioned from the majority.
    pub(super) fn can_be_seen_as_down(&self, service: usize) -> bool {
        let is_it = |machine: &Machine| matches!(machine, Machine::Server(of, _) if usize::from(*of) == service);
        let partition = self.partition.iter().filter(|rule| rule.count != Some(0));
        let mut partitions = partition.filter(|_| self.services[service].servers > 1);
        if partitions.any(|rule| rule.of.iter().any(is_it)) {
            return true;
        }
        let mut rules = self.crashes.iter();
        rules.any(|rule| rule.stays_down && rule.count != Some(0) && rule.of.iter().any(is_it))
    }

    pub(super) fn service(&self, name: &str) -> Option<ServiceId> {
        let position = self.services.iter().position(|one| one.name == name)?;
        u8::try_from(position).ok().map(ServiceId)
    }

    pub(super) fn lock(&self, service: usize, field: &str) -> Option<LockId> {
        self.fields(service)
            .find(|variable| variable.name == field)
            .and_then(|variable| match innermost(&variable.ty) {
                Type::Grant(lock) => Some(*lock),
                _ => None,
            })
    }

    /// The number of locks in a grant variable, or in a row of a table of grants. A shared grant is one lock, although it is stored
    /// as a table of its holders.
    pub(super) fn lock_count(&self, ty: &Type) -> usize {
        match ty {
            Type::Table(domain, row) if self.sharing.holders_of(ty).is_none() => {
                members(self, domain).saturating_mul(self.lock_count(row))
            }
            _ => 1,
        }
    }

    pub(super) fn fields(&self, service: usize) -> impl Iterator<Item = &VariableEnv> {
        let service = &self.services[service];
        service.state.iter().chain(&service.shared)
    }

    /// The names of the service and the variable whose first protected value this is.
    pub(super) fn data_name(&self, first: DataId) -> (&str, &str) {
        let service = usize::from(self.data[first].service);
        let mut fields = self.fields(service);
        let field = fields.find(|field| *innermost(&field.ty) == Type::Data(first));
        (
            self.services[service].name,
            field.map_or("…", |field| &field.name),
        )
    }

    pub(super) fn type_of(&self, variable: &Variable) -> Option<&Type> {
        match variable {
            Variable::State(service, index) => Some(&self.services[*service].state[*index].ty),
            Variable::Shared(service, index) => Some(&self.services[*service].shared[*index].ty),
            Variable::Client(kind, index) => Some(&self.kinds[*kind].state[*index].ty),
            Variable::Node(node, index) => Some(&self.nodes[*node].state[*index].ty),
            Variable::Argument(service, operation, index) => {
                Some(&self.services[*service].operations[*operation].params[*index].ty)
            }
            Variable::Local(code, name) => self.locals.get(&(*code, name.clone())),
        }
    }

    pub(super) fn index_words(&self, variable: &Variable) -> &[String] {
        match variable {
            Variable::State(service, index) => &self.services[*service].state[*index].index_words,
            Variable::Shared(service, index) => &self.services[*service].shared[*index].index_words,
            Variable::Client(kind, index) => &self.kinds[*kind].state[*index].index_words,
            Variable::Node(node, index) => &self.nodes[*node].state[*index].index_words,
            Variable::Argument(..) | Variable::Local(..) => &[],
        }
    }

    /// Widens the type at `path` within a variable to accept `source`.
    pub(super) fn infer(&mut self, variable: &Variable, path: &[Part], source: &Type) {
        let declared = !matches!(variable, Variable::Local(..));
        let Some(old) = self.type_of(variable).cloned() else {
            if let Variable::Local(code, name) = variable {
                let ty = value_of(source);
                self.locals.insert((*code, name.clone()), ty);
                self.changed = true;
            }
            return;
        };
        let mut new = old.clone();
        if let Some(part) = part_of(&mut new, path) {
            let merged = self.counters.merged(part, source, declared);
            *part = merged;
        }
        if new != old {
            self.changed = true;
            self.set_type(variable, new);
        }
        self.changed |= std::mem::take(&mut self.counters.changed);
    }

    fn set_type(&mut self, variable: &Variable, ty: Type) {
        match variable {
            Variable::State(service, index) => self.services[*service].state[*index].ty = ty,
            Variable::Shared(service, index) => self.services[*service].shared[*index].ty = ty,
            Variable::Client(kind, index) => self.kinds[*kind].state[*index].ty = ty,
            Variable::Node(node, index) => self.nodes[*node].state[*index].ty = ty,
            Variable::Argument(service, operation, index) => {
                self.services[*service].operations[*operation].params[*index].ty = ty;
            }
            Variable::Local(code, name) => {
                self.locals.insert((*code, name.clone()), ty);
            }
        }
    }

    pub(super) fn for_each_type(&mut self, mut change: impl FnMut(&mut Type)) {
        for service in &mut self.services {
            let variables = service.state.iter_mut().chain(&mut service.shared);
            variables.for_each(|variable| change(&mut variable.ty));
            for operation in &mut service.operations {
                operation
                    .params
                    .iter_mut()
                    .for_each(|param| change(&mut param.ty));
                operation.answers.iter_mut().flatten().for_each(&mut change);
            }
        }
        let kinds = self.kinds.iter_mut().flat_map(|kind| &mut kind.state);
        let nodes = self.nodes.iter_mut().flat_map(|node| &mut node.state);
        kinds
            .chain(nodes)
            .for_each(|variable| change(&mut variable.ty));
        self.locals.values_mut().for_each(&mut change);
        let params = self.procedure_params.values_mut().flatten();
        params.for_each(|param| change(&mut param.ty));
        self.tokens.values_mut().for_each(&mut change);
        let fields = self.records.values_mut().flatten();
        fields.for_each(|(_, field)| change(field));
        self.notices
            .iter_mut()
            .filter_map(|notice| notice.value.as_mut())
            .for_each(change);
    }
}

/// A step from a type to a part of it.
#[derive(Clone, Copy, Debug)]
pub(super) enum Part {
    Member,
    Field(usize),
}

fn part_of<'t>(ty: &'t mut Type, path: &[Part]) -> Option<&'t mut Type> {
    let Some((first, rest)) = path.split_first() else {
        return Some(ty);
    };
    match (first, ty) {
        (Part::Member, Type::Table(_, member) | Type::Queue(member, _) | Type::Set(member, _)) => {
            part_of(member, rest)
        }
        (Part::Field(index), Type::Record(fields)) => part_of(&mut fields.get_mut(*index)?.1, rest),
        _ => None,
    }
}

/// The element type of nested tables.
pub(super) fn innermost(ty: &Type) -> &Type {
    match ty {
        Type::Table(_, member) => innermost(member),
        other => other,
    }
}

/// The type of a value that is read from a variable of this type. A grant gives its holder, and `data` gives a snapshot.
pub(super) fn value_of(ty: &Type) -> Type {
    match ty {
        Type::Grant(_) => Type::Client,
        Type::Data(data) => Type::Copy(*data),
        other => other.clone(),
    }
}

/// Union-find over counters that are compared with or assigned to one another.
#[derive(Debug, Default)]
pub(super) struct Counters {
    parents: Vec<ClassId>,
    names: Vec<String>,
    pub changed: bool,
}

impl Counters {
    /// `None` if the class ids have run out.
    pub(super) fn add(&mut self, name: impl Into<String>) -> Option<ClassId> {
        let class = u8::try_from(self.parents.len()).map(ClassId).ok()?;
        self.parents.push(class);
        self.names.push(name.into());
        Some(class)
    }

    pub(super) fn find(&self, class: ClassId) -> ClassId {
        let mut class = class;
        while self.parents[usize::from(class)] != class {
            class = self.parents[usize::from(class)];
        }
        class
    }

    pub(super) fn join(&mut self, one: ClassId, other: ClassId) {
        let (one, other) = (self.find(one), self.find(other));
        if one != other {
            self.parents[usize::from(one.max(other))] = one.min(other);
            self.changed = true;
        }
    }

    /// Joins the counter classes that are at the same positions in two types.
    pub(super) fn join_types(&mut self, one: &Type, other: &Type) {
        self.merged(one, other, true);
    }

    /// Renumbers the classes densely. Returns the new number of each old class, and the names of each new class's members.
    pub(super) fn close(&mut self) -> (Vec<ClassId>, Vec<Vec<String>>) {
        let mut members: Vec<Vec<String>> = Vec::new();
        let mut numbers: HashMap<ClassId, ClassId> = HashMap::new();
        let mut map = Vec::new();
        for (position, name) in self.names.iter().enumerate() {
            let root = self.find(ClassId::from(position));
            let number = *numbers.entry(root).or_insert_with(|| {
                members.push(Vec::new());
                ClassId::from(members.len() - 1)
            });
            let class = &mut members[usize::from(number)];
            if !class.contains(name) {
                class.push(name.clone());
            }
            map.push(number);
        }
        // Each class is now its own representative.
        self.parents = ClassId(0).onwards().take(members.len()).collect();
        (map, members)
    }

    /// The type that `target` needs to hold a value of `source`. It also joins the counter classes of the two types. If `declared`
    /// is set, the user has written the target's type, so its range does not widen and it does not become optional.
    pub(super) fn merged(&mut self, target: &Type, source: &Type, declared: bool) -> Type {
        match (target, source) {
            (
                Type::Number {
                    low,
                    high,
                    optional,
                },
                Type::Number {
                    low: low_too,
                    high: high_too,
                    optional: optional_too,
                },
            ) if !declared => Type::Number {
                low: *low.min(low_too),
                high: *high.max(high_too),
                optional: *optional || *optional_too,
            },
            // The number 0 is also a duration, so a local that is assigned both 0 and a duration is a duration.
            _ if !declared
                && (is_zero(target) && source.is_duration()
                    || target.is_duration() && is_zero(source)) =>
            {
                if can_be_none(target) || can_be_none(source) {
                    optional(&duration())
                } else {
                    duration()
                }
            }
            (Type::Choice { .. }, Type::Choice { optional: true, .. })
            | (Type::Duration { .. }, Type::Duration { optional: true })
                if !declared =>
            {
                optional(target)
            }
            (Type::Counter(one), Type::Counter(other)) => {
                self.join(*one, *other);
                Type::Counter(self.find(*one))
            }
            (Type::Timer(one), Type::Timer(other)) => Type::Timer(*one.max(other)),
            (Type::Queue(one, max), Type::Queue(other, _)) => {
                Type::Queue(Box::new(self.merged(one, other, declared)), *max)
            }
            (Type::Set(one, max), Type::Set(other, _)) => {
                Type::Set(Box::new(self.merged(one, other, declared)), *max)
            }
            (Type::Table(domain, one), Type::Table(_, other)) => {
                Type::Table(domain.clone(), Box::new(self.merged(one, other, declared)))
            }
            (Type::Record(fields), Type::Record(others)) if fields.len() == others.len() => {
                let merged = fields.iter().zip(others).map(|((name, one), (_, other))| {
                    (name.clone(), self.merged(one, other, declared))
                });
                Type::Record(merged.collect())
            }
            (target, _) => target.clone(),
        }
    }
}

pub(super) fn for_each_class(ty: &mut Type, change: &mut impl FnMut(&mut ClassId)) {
    match ty {
        Type::Counter(class) => change(class),
        Type::Queue(member, _) | Type::Set(member, _) | Type::Table(_, member) => {
            for_each_class(member, change);
        }
        Type::Record(fields) => fields
            .iter_mut()
            .for_each(|(_, field)| for_each_class(field, change)),
        _ => {}
    }
}

/// The first assignment of an implicit local.
#[derive(Clone, Debug)]
pub(super) struct Assigned {
    pub source: u16,
    pub span: Span,
    /// Whether it receives a reply, so that the assignment could be omitted.
    pub is_answer: bool,
    /// Candidates for a spelling suggestion.
    pub others: Vec<String>,
}
