//! Translates (*lowers*) accesses to variables into the intermediate representation: addresses, loads and range-checked stores.
//!
//! A variable is encoded as a sequence of integers, its *cells*, and its *shape* says how. The cells are either *slots*, which are
//! part of the model's state, or locals of the generated procedure, which last for one transition. *Bound* cells are read-only
//! expressions, such as a constant argument. The *actor* is the client, thread or server that executes the code.
//!
//! A store writes the canonical encoding: unused cells are 0, and sets are sorted (by bubble sort) without
//! duplicates. Equal values therefore give equal states.

use std::sync::Arc;

use fencepost_language::program::{Base, CodeId, PathStep, Place, Type, Variable};
use fencepost_semantics::interpreter::cutoff::Cutoff;

use super::builder::Builder;
use super::scope::{Actor, Address, Cells, Index, Scope};
use super::value::{Item, Number, Value};
use crate::ir::{BinOp, Expr, Sort, Stmt, Var, ZERO, sum};
use crate::layout::{Scalar, Shape, Storage, lowest};

impl<'a> Builder<'a> {
    /// Allocates the locals of some code that do not persist in slots. `args` has the encoding of each
    /// constant argument; the other arguments become the procedure's first locals.
    pub(super) fn scope(&mut self, code: CodeId, actor: Actor, args: &[Option<i32>]) -> Scope {
        self.scope_with(code, actor, args, |b, index, initial| {
            let first = b.frame.locals;
            for cell in initial {
                let local = b.local();
                if index >= args.len() && cell != ZERO {
                    b.assign(local, cell);
                }
            }
            Cells::Locals(first)
        })
    }

    /// A scope for a condition, which needs no writable locals.
    pub(super) fn read_only_scope(
        &mut self,
        code: CodeId,
        actor: Actor,
        args: &[Option<i32>],
    ) -> Scope {
        self.scope_with(code, actor, args, |_, _, initial| {
            Cells::Bound(initial.into())
        })
    }

    /// Gives each local variable of a routine an address. For a variable that is neither in slots nor a constant argument,
    /// `allocate` gets the variable's index and its initial cells, and says where the variable is stored.
    fn scope_with(
        &mut self,
        code: CodeId,
        actor: Actor,
        args: &[Option<i32>],
        allocate: impl Fn(&mut Self, usize, Vec<Expr>) -> Cells,
    ) -> Scope {
        let locals = self.program.codes[code].locals.iter().enumerate();
        let locals = locals.map(|(index, variable)| {
            if let Some(storage) = self.persistent_local(actor, index) {
                return Address::of(storage);
            }
            let shape = self.local_shape(variable);
            let cells = if let Some(Some(cell)) = args.get(index) {
                Cells::Bound([Expr::Const(*cell)].into())
            } else {
                let initial = self.literal(&variable.initial, Some(&variable.ty));
                let initial = self.encode(&variable.name, &shape, &initial);
                allocate(self, index, initial)
            };
            Address::new(variable.name.as_str().into(), Arc::new(shape), cells)
        });
        Scope {
            actor,
            code,
            locals: locals.collect(),
        }
    }

    pub(super) fn local_shape(&self, variable: &Variable) -> Shape {
        self.layout.shapes(self.program).of(&variable.ty, true)
    }

    /// The slots of a local that lives across transitions.
    pub(super) fn persistent_local(&self, actor: Actor, index: usize) -> Option<&'a Storage> {
        match actor.server {
            Some(_) => self.continuation(actor)?.locals.get(index),
            None => self.layout.threads[actor.thread?].locals[index].as_ref(),
        }
    }

    /// The address of a variable or of a part of it. If the actor cannot access the variable, this emits a model error.
    pub(super) fn address(&mut self, scope: &Scope, place: &Place) -> Address {
        self.resolve(scope, place).unwrap_or_else(|| {
            self.fail("a variable is not accessible here");
            Address::new("".into(), Arc::new(Shape::Empty), Cells::Slots)
        })
    }

    fn resolve(&mut self, scope: &Scope, place: &Place) -> Option<Address> {
        let layout = self.layout;
        let client = scope.actor.client;
        // The index of the executing service, and the index of the server in that service.
        let server = scope
            .actor
            .server
            .map(|(a, b)| (usize::from(a), usize::from(b)));
        let stored = |all: &[Storage], index: u16| all.get(usize::from(index)).map(Address::of);
        let mut address = match place.base {
            Base::Local(index) => scope.locals.get(usize::from(index)).cloned(),
            Base::Server(index) => stored(&layout.servers[server?.0][server?.1], index),
            Base::Shared(index) => stored(&layout.shared[server?.0], index),
            Base::Client(index) => stored(&layout.clients[client?], index),
            Base::Node(index) => stored(
                &layout.nodes[usize::from(self.program.clients[client?].node)],
                index,
            ),
        }?;
        if let Type::Grant(lock) = place.ty {
            address.lock = lock;
        }
        for step in &place.path {
            if let Shape::Record { optional: true, .. } = *address.shape {
                address.record = Some(address.clone().into());
            }
            address.shape = match (step, &*address.shape) {
                // The members follow the cell that holds the length. The cells of an absent member are 0, and so are the cells of
                // a record that is `none`.
                (PathStep::Field(at), Shape::Queue(member, _) | Shape::Set(member, _)) => {
                    address.offset += 1 + u16::from(*at) * member.size();
                    member.clone()
                }
                (PathStep::Field(field), shape) => {
                    let (offset, field) = shape.field((*field).into())?;
                    address.offset += offset;
                    Arc::new(field.clone())
                }
                (PathStep::Index(index, domain), Shape::Table(count, element)) => {
                    let index = self.value(scope, index, None);
                    let value = self.index(&address.name, &index, lowest(domain), *count);
                    address.indices.push(Index {
                        value,
                        count: *count,
                        stride: element.size(),
                    });
                    element.clone()
                }
                (PathStep::Index(..), _) => return None,
            };
        }
        Some(address)
    }

    /// Checks an index, and makes it zero-based.
    pub(super) fn index(&mut self, name: &str, index: &Value, low: i32, count: u16) -> Expr {
        let index = self.require_number(index, format_args!("an index of `{name}` is `none`"));
        let outside = index.is_outside(low, low + i32::from(count) - 1);
        self.fail_if(
            outside,
            format_args!("an index of `{name}` is out of range"),
        );
        index.expr.minus(low)
    }

    /// Returns a value as a number that cannot be `none`. The generated code fails with `error` if the value is anything else.
    pub(super) fn require_number(&mut self, value: &Value, error: impl ToString) -> Number {
        let Value::Number(number) = value else {
            self.fail(error);
            return Number::new(ZERO, 0, 0);
        };
        self.fail_if(value.is_none(), error);
        Number {
            optional: false,
            ..number.clone()
        }
    }

    /// The content of one cell of a variable.
    pub(super) fn cell(&self, address: &Address, cell: u16) -> Expr {
        self.indexed_cell(&address.cells, address.offset + cell, &address.indices)
    }

    fn indexed_cell(&self, cells: &Cells, offset: u16, indices: &[Index]) -> Expr {
        match (indices, cells) {
            ([], Cells::Slots) => self.get(offset),
            ([], Cells::Locals(first)) => Var::Local(first + usize::from(offset)).get(),
            ([], Cells::Bound(cells)) => cells[usize::from(offset)].clone(),
            ([index, rest @ ..], _) => {
                let element = |it: u16| self.indexed_cell(cells, offset + it * index.stride, rest);
                match index.value.constant().map(u16::try_from) {
                    Some(Ok(it)) if it < index.count => element(it),
                    _ => index.value.select((0..index.count).map(element)),
                }
            }
        }
    }

    pub(super) fn load(&self, address: &Address) -> Value {
        let cells: Vec<Expr> = (0..address.shape.size())
            .map(|it| self.cell(address, it))
            .collect();
        Value::decode(&address.shape, &cells)
    }

    /// The members of a queue or set, or the holders of a shared grant.
    pub(super) fn members_at(&self, address: &Address) -> Vec<Item> {
        let Shape::Table(clients, field) = &*address.shape else {
            return self.load(address).items().to_vec();
        };
        let holder = |client| {
            (
                self.cell(address, client * field.size()).gt(0),
                Value::int(i32::from(client)),
            )
        };
        (0..*clients).map(holder).collect()
    }

    /// Emits a branch for each possible value of the address's table indices, and `body` with the constant address in each branch.
    pub(super) fn with_target(
        &mut self,
        address: &Address,
        body: &mut dyn FnMut(&mut Self, &Address),
    ) {
        let [index, rest @ ..] = &address.indices[..] else {
            return body(self, address);
        };
        self.switch(index.value.clone(), 0..index.count, |b, position| {
            let mut element = Address {
                offset: address.offset + position * index.stride,
                indices: rest.to_vec(),
                ..address.clone()
            };
            // Each entry of a table of locks is a separate lock with its own id.
            if let Shape::Grant { .. } = *address.shape {
                let skipped = position * rest.iter().map(|it| it.count).product::<u16>();
                element.lock = b.program.lock_at(address.lock, skipped.into());
            }
            b.with_target(&element, body);
        });
    }

    pub(super) fn store(&mut self, address: &Address, value: &Value) {
        let mut cells = self.encode(&address.name, &address.shape, value);
        // With several writes, the new cells are evaluated first, because they may read the cells that are overwritten.
        if cells.len() > 1 || address.record.is_some() {
            cells = cells.iter().map(|it| self.save(it)).collect();
        }
        self.store_cells(address, &cells);
    }

    fn store_cells(&mut self, address: &Address, cells: &[Expr]) {
        if let Some(record) = &address.record {
            // Assigning a field of `none` creates the record.
            self.store_cells(record, &[true.into()]);
        }
        self.with_target(address, &mut |b, target| {
            for (offset, cell) in (target.offset..).zip(cells) {
                match target.cells {
                    Cells::Slots => b.set(offset, cell),
                    Cells::Locals(first) => b.assign(Var::Local(first + usize::from(offset)), cell),
                    Cells::Bound(_) => b.fail(format_args!("`{}` is read-only", target.name)),
                }
            }
        });
    }

    /// Checks that a value fits a shape, and returns its cells.
    pub(super) fn encode(&mut self, name: &str, shape: &Shape, value: &Value) -> Vec<Expr> {
        let optional = match shape {
            Shape::Empty | Shape::Grant { .. } => true,
            Shape::Scalar(Scalar { optional, .. }) | Shape::Record { optional, .. } => *optional,
            _ => false,
        };
        if !optional {
            self.fail_if(value.is_none(), format_args!("`{name}` cannot be `none`"));
        }
        let mut cells = Vec::new();
        match shape {
            Shape::Empty => {}
            Shape::Scalar(scalar) | Shape::Grant { holder: scalar, .. } => {
                cells.push(self.encode_scalar(name, scalar, value));
            }
            Shape::Record { fields, .. } => {
                let present = value.is_none().not().or(!optional);
                cells.extend(optional.then(|| present.clone()));
                for (index, field) in fields.iter().enumerate() {
                    cells.extend(self.encode_if(&present, name, field, value.item(index).1));
                }
            }
            Shape::Table(count, element) => {
                for index in 0..usize::from(*count) {
                    cells.extend(self.encode(name, element, value.item(index).1));
                }
            }
            // A set of clients is one cell, with a bit for each client.
            Shape::ClientSet { clients, capacity } => {
                let mut bits = ZERO;
                for (exists, member) in value.items() {
                    self.fail_if(
                        exists.and(member.is_none()),
                        format_args!("`{name}` holds only clients"),
                    );
                    let bit = member.number_or(-1).select((0..*clients).map(|it| 1 << it));
                    bits = bits.binary(BinOp::BitOr, exists.if_else(bit, 0));
                }
                let bits = self.save(&bits);
                let count = sum((0..*clients).map(|it| bits.binary(BinOp::Bit, it)));
                self.fail_if(
                    count.gt(*capacity).and(clients > capacity),
                    format_args!("`{name}` is full"),
                );
                cells.push(bits);
            }
            Shape::Queue(member, capacity) | Shape::Set(member, capacity) => {
                // Each member becomes a row: a cell that says whether the member exists, followed by the member's own cells.
                let rows = value.items().iter().map(|(exists, it)| {
                    [
                        vec![exists.clone()],
                        self.encode_if(exists, name, member, it),
                    ]
                    .concat()
                });
                let mut rows: Vec<Vec<Expr>> = rows.collect();
                let is_set = matches!(shape, Shape::Set(..));
                if rows.len() > 1 && (is_set || !value.is_dense()) {
                    rows = self.normalise(&rows, is_set.then_some(member));
                }
                if let Some(excess) = rows.get(usize::from(*capacity)) {
                    self.fail_if(excess[0].clone(), format_args!("`{name}` is full"));
                }
                cells.push(sum(rows.iter().map(|row| &row[0])));
                cells.extend(rows.iter().flat_map(|row| &row[1..]).cloned());
            }
        }
        cells.resize(shape.size().into(), ZERO);
        cells
    }

    /// Encodes a value only where `exists` holds. Otherwise the value is not checked, and its cells are 0.
    fn encode_if(&mut self, exists: &Expr, name: &str, shape: &Shape, value: &Value) -> Vec<Expr> {
        match self.when(exists.clone(), |b| b.encode(name, shape, value)) {
            Some(cells) => cells.iter().map(|it| exists.if_else(it, 0)).collect(),
            None => vec![ZERO; shape.size().into()],
        }
    }

    /// Checks the range of a scalar, and returns its cell. The cell 0 stands for the lowest value, or for `none` if that is allowed.
    ///
    /// A clock reading or counter that is too high exceeds a bound of the search, so the transition is discarded. Any other value
    /// that is too high is an error in the model.
    fn encode_scalar(&mut self, name: &str, scalar: &Scalar, value: &Value) -> Expr {
        let Value::Number(number) = value else {
            self.fail_if(
                value.is_none().not(),
                format_args!("`{name}` cannot hold an aggregate"),
            );
            return ZERO;
        };
        self.when(number.is_outside(i32::MIN, scalar.high), |b| {
            match scalar.sort {
                Sort::Instant => b.emit(Stmt::Discard(Some(Cutoff::InstantRange))),
                Sort::Counter(_) => b.emit(Stmt::Discard(Some(Cutoff::CounterBound))),
                _ => b.fail(format_args!("`{name}` is out of range")),
            }
        });
        let too_low = number.is_outside(scalar.low, i32::MAX);
        let zero = scalar.low - i32::from(scalar.optional);
        if scalar.sort == Sort::Instant {
            // No comparison in the program can distinguish instants older than the lower bound.
            return too_low
                .if_else(scalar.low, value.number_or(zero))
                .minus(zero);
        }
        self.fail_if(too_low, format_args!("`{name}` is out of range"));
        value.number_or(zero).minus(zero)
    }

    /// Moves the rows that exist (first cell 1) to the front. Given a shape, also sorts and deduplicates them.
    fn normalise(&mut self, rows: &[Vec<Expr>], sort_as: Option<&Shape>) -> Vec<Vec<Expr>> {
        let rows: Vec<Vec<Var>> = rows
            .iter()
            .map(|row| row.iter().map(|it| self.variable(it)).collect())
            .collect();
        let read = |row: &[Var]| row.iter().map(|it| it.get()).collect::<Vec<_>>();
        let (changed, temporary) = (self.variable(true), self.local());
        self.repeat_while(changed.get(), |b| {
            b.assign(changed, false);
            for (left, right) in rows.iter().zip(&rows[1..]) {
                let mut swap = left[0].get().not();
                if let Some(shape) = sort_as {
                    let [first, second] =
                        [left, right].map(|row| Value::decode(shape, &read(&row[1..])));
                    let duplicate = right[0].get().and(first.equals(&second));
                    b.when(duplicate, |b| left.iter().for_each(|it| b.assign(*it, 0)));
                    swap = swap.or(second.precedes(&first));
                }
                b.when(right[0].get().and(swap), |b| {
                    b.assign(changed, true);
                    for (left, right) in left.iter().zip(right) {
                        b.assign(temporary, *left);
                        b.assign(*left, *right);
                        b.assign(*right, temporary);
                    }
                });
            }
        });
        rows.iter().map(|row| read(row)).collect()
    }
}
