//! Translates (*lowers*) the expressions of a model into the intermediate representation (IR).
//!
//! Error checks and nondeterministic choices are emitted as IR statements, in the interpreter's evaluation order and under the
//! same short-circuit conditions. These statements do not write any *slot*, which is one integer of the model's state. The result
//! of an expression is a symbolic `Value`: IR expressions without side effects, which are evaluated during the search.
//!
//! A variable is encoded as one or more integers, its *cells*. The *actor* is the client, thread or server that executes the code.

use fencepost_language::program::clocks::ClockOwner;
use fencepost_language::program::{
    ClientId, Expr as Source, Literal, Place, ServiceId, ThreadId, Type,
};
use fencepost_semantics::next_state::IDS_PER_POOL;

use super::builder::{Builder, Scratch};
use super::scope::{Actor, Cells, Scope};
use super::value::{Item, Number, Value};
use crate::ir::{Expr, MAX_CHOICES, Sort, Stmt, TOO_MANY_CHOICES, TRUE, any, sum, to_i32};
use crate::layout::{MAX_FRESH_IDS, Shape};

/// An expression with more nodes than this is saved in a local variable. Lowering duplicates operands, so nested expressions
/// could otherwise cost exponential time.
const MAX_NODES: usize = 100;

/// A `where` clause: the local that names the member, and the condition.
type Filter = Option<(u16, Box<Source>)>;

impl Builder<'_> {
    pub(super) fn condition(&mut self, scope: &Scope, source: &Source) -> Expr {
        self.value(scope, source, None).is_true()
    }

    /// Lowers an expression that is used as a duration, and checks that the duration is not `none` and fits into a slot.
    pub(super) fn duration(&mut self, scope: &Scope, source: &Source) -> Number {
        let value = self.value(scope, source, None);
        let ticks = self.require_number(&value, "a duration is `none`");
        self.fail_if(
            ticks.is_outside(0, u16::MAX.into()),
            "a duration is out of range",
        );
        ticks
    }

    pub(super) fn literal(&self, literal: &Literal, ty: Option<&Type>) -> Value {
        Value::constant(&self.layout.shapes(self.program).constant(literal, ty))
    }

    /// Lowers an expression. `ty` is the expected type, which is needed to encode some literals.
    pub(super) fn value(&mut self, scope: &Scope, source: &Source, ty: Option<&Type>) -> Value {
        // The recursion is as deep as the user's expression, so allocate 4 MB of new stack when less than 256 KB remain.
        let value = stacker::maybe_grow(256 << 10, 4 << 20, || self.translate(scope, source, ty));
        value.map(&mut |it| {
            if it.fits(&mut { MAX_NODES }) {
                it.clone()
            } else {
                self.save(it)
            }
        })
    }

    fn translate(&mut self, scope: &Scope, source: &Source, ty: Option<&Type>) -> Value {
        // `some` and `all` are resolved as `0 < count`, so that each member is checked for errors. The value needs no sum.
        if let Source::Less(zero, count) = source
            && **zero == Source::Value(Literal::Number(0))
            && let Some(conditions) = counted(count)
        {
            let values = Vec::from_iter(conditions.iter().map(|it| self.condition(scope, it)));
            return Value::boolean(any(values));
        }
        let actor = scope.actor;
        match source {
            Source::Value(literal) => self.literal(literal, ty),
            Source::Load(place) => self.load_place(scope, place),
            Source::Caller | Source::MeClient => Value::int(self.client(actor)),
            Source::MeServer => Value::int(self.server(actor).1),
            Source::Now => self.now(actor),
            Source::Not(inner) => Value::boolean(self.condition(scope, inner).not()),
            Source::And(left, right) => {
                let left = self.condition(scope, left);
                Value::boolean(self.and_then(left, |b| b.condition(scope, right)))
            }
            Source::Or(left, right) => {
                let left = self.condition(scope, left);
                Value::boolean(self.or_else(left, |b| b.condition(scope, right)))
            }
            Source::Is(left, right) => {
                let first = self.value(scope, left, type_of(right));
                let second = self.value(scope, right, type_of(left));
                self.check_keys(left, &first, &second);
                let (one, other) = ((&**left, &first), (&**right, &second));
                // `in_time` is `Some` only if a timed model compares `left of` with a duration. The two are equal if neither is less.
                let in_time = self
                    .is_less_in_time(one, other)
                    .zip(self.is_less_in_time(other, one));
                Value::boolean(match in_time {
                    Some((is_less, is_more)) => (first.is_none().or(second.is_none()))
                        .if_else(first.equals(&second), is_less.or(is_more).not()),
                    None => first.equals(&second),
                })
            }
            Source::Less(left, right) | Source::Plus(left, right) | Source::Minus(left, right) => {
                let operands = [
                    self.value(scope, left, type_of(right)),
                    self.value(scope, right, type_of(left)),
                ];
                self.check_keys(left, &operands[0], &operands[1]);
                let [a, b] = (operands.each_ref())
                    .map(|it| self.require_number(it, "`none` is used as a number"));
                match source {
                    Source::Less(..) => {
                        let in_time =
                            self.is_less_in_time((left, &operands[0]), (right, &operands[1]));
                        Value::boolean(in_time.unwrap_or_else(|| a.expr.lt(b.expr)))
                    }
                    Source::Plus(..) => Value::number(
                        a.expr.plus(b.expr),
                        a.low.saturating_add(b.low),
                        a.high.saturating_add(b.high),
                    ),
                    _ => Value::number(
                        a.expr.minus(b.expr),
                        a.low.saturating_sub(b.high),
                        a.high.saturating_sub(b.low),
                    ),
                }
            }
            Source::Choose(condition, then, otherwise) => {
                let condition = self.condition(scope, condition);
                let (mut yes, mut no) = (Value::None, Value::None);
                self.branch(
                    condition.clone(),
                    |b| yes = b.value(scope, then, ty),
                    |b| no = b.value(scope, otherwise, ty),
                );
                Value::select(&condition, &[&no, &yes])
            }
            Source::IsRunning(place) => {
                let address = self.address(scope, place);
                Value::boolean(self.cell(&address, 0).gt(0))
            }
            Source::LeftOf(place) => self.time_left(scope, place),
            // The state does not store the content of a snapshot, only whether the snapshot is current. The value 1 means current.
            Source::VersionOf(_) | Source::SnapshotOf(_) => Value::int(1),
            Source::IsStopped(thread) => {
                let thread = self.sibling(actor, *thread);
                Value::boolean(self.is_stopped(thread))
            }
            Source::IsUp(server) => {
                let (service, _) = self.server(actor);
                let server = self.value(scope, server, Some(&Type::Server(service)));
                Value::boolean(self.is_in_majority(service, &server))
            }
            Source::LengthOf(place) => {
                let address = self.address(scope, place);
                // The first cell of a queue or set holds its length.
                if let Shape::Queue(_, capacity) | Shape::Set(_, capacity) = *address.shape {
                    return Value::number(self.cell(&address, 0), 0, capacity.into());
                }
                let members = self.members_at(&address);
                Value::number(
                    sum(members.iter().map(|it| &it.0)),
                    0,
                    to_i32(members.len()),
                )
            }
            Source::In(member, place) => {
                let member = self.value(scope, member, member_type(place));
                let address = self.address(scope, place);
                Value::boolean(any(self
                    .members_at(&address)
                    .iter()
                    .map(|(exists, it)| exists.and(it.equals(&member)))))
            }
            Source::First(place, filter) => {
                let collection = self.load_place(scope, place);
                self.first(scope, &collection, filter)
            }
            Source::Pick(place, filter) => {
                let address = self.address(scope, place);
                self.pick(scope, &self.members_at(&address), filter)
            }
            Source::AnyOf(domain, filter) => {
                let members = self.layout.shapes(self.program).members(domain);
                self.pick(
                    scope,
                    Value::record(members.map(Value::int)).items(),
                    filter,
                )
            }
            Source::FreshId => self.fresh_id(actor),
            Source::Record(fields) => {
                Value::record(fields.iter().enumerate().map(|(index, field)| match ty {
                    Some(Type::Record(types)) => {
                        self.value(scope, field, types.get(index).map(|it| &it.1))
                    }
                    _ => self.value(scope, field, None),
                }))
            }
        }
    }

    fn load_place(&mut self, scope: &Scope, place: &Place) -> Value {
        let address = self.address(scope, place);
        self.load(&address)
    }

    pub(super) fn client(&mut self, actor: Actor) -> ClientId {
        self.fail_if(actor.client.is_none().into(), "there is no client here");
        actor.client.unwrap_or_default()
    }

    /// The service of the executing server, and the server's number in that service.
    fn server(&mut self, actor: Actor) -> (ServiceId, u8) {
        self.fail_if(actor.server.is_none().into(), "there is no server here");
        actor.server.unwrap_or_default()
    }

    /// The id of a thread of the executing client.
    pub(super) fn sibling(&mut self, actor: Actor, thread: u8) -> ThreadId {
        self.program.clients[self.client(actor)].threads.start + thread
    }

    /// The executor's clock, as an offset from true time.
    fn now(&mut self, actor: Actor) -> Value {
        let owner = match actor.server {
            Some((service, server)) => ClockOwner::Server(service, server),
            None => ClockOwner::Node(self.program.clients[self.client(actor)].node),
        };
        let clocks = &self.program.adversary.clocks;
        clocks.of(owner).map_or(Value::int(0), |clock| {
            let (low, high) = clocks.range(clock);
            let offset = self.layout.clocks[clock].offset;
            Value::number(
                offset.map_or(0.into(), |it| self.get(it)).plus(low),
                low,
                high,
            )
        })
    }

    /// Lowers `left of`, the remaining time of a timer or lease. It is 0 for a free lock, and `none` for a grant without expiry.
    ///
    /// Cell 0 of a lock's field holds the holder, or 0 if the lock is free. Cell 1 holds the remaining time of the lease.
    fn time_left(&mut self, scope: &Scope, place: &Place) -> Value {
        let address = self.address(scope, place);
        let Shape::Grant { max_lease, .. } = *address.shape else {
            return self.load(&address);
        };
        let left = if max_lease > 0 {
            self.cell(&address, 1)
        } else {
            0.into()
        };
        let lease = Value::number(left.clone(), 0, max_lease.into()).only_if(&left.gt(0));
        Value::select(&self.cell(&address, 0).gt(0), &[&Value::int(0), &lease])
    }

    /// Lowers `fresh id`. The new id is higher than every id of its pool that a state can hold, so no slot has to be read to find it.
    ///
    /// Each client has its own pool of ids, and one more pool serves the code that runs without a client.
    fn fresh_id(&mut self, actor: Actor) -> Value {
        let pool = actor
            .client
            .map_or(to_i32(self.program.clients.len()), i32::from);
        let first =
            pool * i32::from(IDS_PER_POOL) + i32::from(self.layout.shapes(self.program).fresh_id());
        let count = self.scratch(Scratch::FreshIds);
        self.defer_to_interpreter_if(count.get().is(MAX_FRESH_IDS));
        let id = self.save(&count.get().plus(first));
        self.increment(count, 1);
        Value::number(id, first, first + i32::from(MAX_FRESH_IDS) - 1)
    }

    /// Evaluates a condition with a local bound to a value.
    pub(super) fn condition_for(
        &mut self,
        scope: &Scope,
        local: u16,
        value: &Value,
        condition: &Source,
    ) -> Expr {
        let mut scope = scope.clone();
        let local = &mut scope.locals[usize::from(local)];
        local.cells = Cells::Bound(self.encode(&local.name, &local.shape, value).into());
        local.offset = 0;
        self.condition(&scope, condition)
    }

    /// Whether a member exists and satisfies the `where` clause, if there is a clause.
    fn passes(&mut self, scope: &Scope, exists: Expr, member: &Value, filter: &Filter) -> Expr {
        match filter {
            Some((local, condition)) => self.and_then(exists, |b| {
                b.condition_for(scope, *local, member, condition)
            }),
            None => exists,
        }
    }

    /// The first member of a collection that satisfies the filter, or `none`.
    fn first(&mut self, scope: &Scope, collection: &Value, filter: &Filter) -> Value {
        if filter.is_none() && collection.is_dense() {
            let (exists, head) = collection.item(0);
            return head.only_if(exists);
        }
        let items = collection.items();
        let found = self.variable(items.len());
        for (index, (exists, member)) in items.iter().enumerate() {
            let passes = self.passes(
                scope,
                found.get().is(items.len()).and(exists),
                member,
                filter,
            );
            self.when(passes, |b| b.assign(found, index));
        }
        member_at(&found.get(), items)
    }

    /// A nondeterministically chosen member that satisfies the filter, or `none` if no member satisfies it.
    fn pick(&mut self, scope: &Scope, items: &[Item], filter: &Filter) -> Value {
        let eligible: Vec<Expr> = items
            .iter()
            .map(|(exists, it)| self.passes(scope, exists.clone(), it, filter))
            .collect();
        if !items.is_empty() && eligible.iter().all(|it| *it == TRUE) {
            let members: Vec<&Value> = items.iter().map(|it| &it.1).collect();
            return Value::select(&self.choose(items.len()), &members);
        }
        if to_i32(items.len()) > MAX_CHOICES {
            self.fail_if(sum(&eligible).gt(MAX_CHOICES), TOO_MANY_CHOICES);
        }
        let found = self.local();
        self.emit(Stmt::Pick(found, eligible));
        member_at(&found.get(), items)
    }

    /// The scalar type of an expression, if it can be inferred.
    pub(super) fn sort_of(&self, source: &Source) -> Option<Sort> {
        match source {
            Source::Value(Literal::Choice(_)) => Some(Sort::Choice),
            Source::Value(Literal::Client(_)) | Source::Caller | Source::MeClient => {
                Some(Sort::Client)
            }
            Source::FreshId => Some(Sort::Id),
            Source::Value(Literal::Number(_))
            | Source::Plus(..)
            | Source::Minus(..)
            | Source::LengthOf(_) => Some(Sort::Number),
            Source::Value(Literal::YesNo(_))
            | Source::Not(_)
            | Source::And(..)
            | Source::Or(..)
            | Source::Is(..)
            | Source::Less(..)
            | Source::In(..)
            | Source::IsRunning(_)
            | Source::IsStopped(_)
            | Source::IsUp(_) => Some(Sort::YesNo),
            Source::Choose(_, a, b) => self.sort_of(a).or_else(|| self.sort_of(b)),
            _ => match type_of(source)? {
                Type::Grant(_) => Some(Sort::Client),
                ty => self
                    .layout
                    .shapes(self.program)
                    .scalar(ty)
                    .map(|it| it.sort),
            },
        }
    }
}

/// The member at an index, or `none` past the end.
fn member_at(index: &Expr, items: &[Item]) -> Value {
    let members: Vec<&Value> = items.iter().map(|it| &it.1).chain([&Value::None]).collect();
    Value::select(index, &members)
}

/// The declared type of an expression that reads a variable.
pub(super) fn type_of(source: &Source) -> Option<&Type> {
    match source {
        Source::Load(place) => Some(&place.ty),
        Source::First(place, _) | Source::Pick(place, _) => member_type(place),
        Source::Choose(_, a, b) => type_of(a).or_else(|| type_of(b)),
        _ => None,
    }
}

pub(super) fn member_type(place: &Place) -> Option<&Type> {
    match &place.ty {
        Type::Queue(member, _) | Type::Set(member, _) => Some(member),
        // The holders of a shared grant.
        Type::Table(..) => Some(&Type::Client),
        _ => None,
    }
}

/// If an expression is a sum that counts how many conditions hold, returns these conditions in order.
fn counted(sum: &Source) -> Option<Vec<&Source>> {
    let number = |it| Source::Value(Literal::Number(it));
    let (mut conditions, mut addends) = (Vec::new(), vec![sum]);
    while let Some(addend) = addends.pop() {
        match addend {
            Source::Plus(left, right) => addends.extend([&**right, &**left]),
            Source::Choose(condition, yes, no) if **yes == number(1) && **no == number(0) => {
                conditions.push(&**condition);
            }
            _ => return None,
        }
    }
    Some(conditions)
}
