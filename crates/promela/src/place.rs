//! Where values stand.

use fencepost_language::program::{Base, PathStep, Place, Type};

use super::Unsupported;
use super::addr::{Addr, Named};
use super::flat::{Flat, or};
use super::scope::{Local, Scope};
use super::shape::{Shape, lowest, unsupported};
use super::world::Maker;

impl Maker<'_> {
    /// A place that can be assigned to.
    pub(super) fn place(&mut self, scope: &Scope, place: &Place) -> Result<Addr, Unsupported> {
        match self.named(scope, place)? {
            Named::At(addr) => Ok(addr),
            Named::Value(_) => unsupported("an assignment to what is known"),
        }
    }

    pub(super) fn named(&mut self, scope: &Scope, place: &Place) -> Result<Named, Unsupported> {
        let mut addr = match self.base(scope, place.base)? {
            Named::At(addr) => addr,
            Named::Value(value) => return self.part_of(scope, value, &place.path),
        };
        if let Type::Grant(lock) = place.ty {
            addr.lock = lock;
        }
        let mut indices = Vec::new();
        for step in &place.path {
            match (step, addr.shape.clone()) {
                (PathStep::Field(field), shape) => match shape.field((*field).into()) {
                    Some((at, field)) => addr = addr.part(at, field),
                    None => return unsupported("a field of what has none"),
                },
                (PathStep::Index(index, domain), Shape::Table(_, count, element)) => {
                    let index = self.value(scope, index, None)?;
                    indices.push((count, lowest(domain), index, element.size()));
                    addr.shape = *element;
                }
                (PathStep::Index(..), _) => return unsupported("an index of what has none"),
            }
        }
        // Locks are counted through all indices, the last changing first.
        let mut locks = 1;
        let mut steps = Vec::new();
        for (count, low, index, size) in indices.into_iter().rev() {
            match index.constant() {
                Some(number) if (low..low + super::shape::small(count)).contains(&number) => {
                    let index = usize::try_from(number - low).unwrap_or(0);
                    addr.at += index * size;
                    addr.lock += u8::try_from(index * locks).unwrap_or(0);
                }
                _ => {
                    let number = index.number();
                    let high = low + super::shape::small(count) - 1;
                    addr.bad = or(addr.bad, or(index.bad.clone(), index.leaves(low, high)));
                    let from_0 = match low {
                        0 => number,
                        low => format!("({number} - {low})"),
                    };
                    steps.push(match size {
                        1 => from_0.clone(),
                        size => format!("{size} * {from_0}"),
                    });
                    addr.locks.push((from_0, count, locks));
                }
            }
            locks *= count;
        }
        steps.reverse();
        addr.steps.extend(steps);
        Ok(Named::At(addr))
    }

    /// A part of a value that is known.
    fn part_of(
        &mut self,
        scope: &Scope,
        value: Flat,
        path: &[PathStep],
    ) -> Result<Named, Unsupported> {
        let mut value = value;
        for step in path {
            value = match (step, &value.shape) {
                (PathStep::Field(field), shape) => match shape.field((*field).into()) {
                    Some((at, field)) => value.part(at, field),
                    None => return unsupported("a field of what has none"),
                },
                (PathStep::Index(index, domain), Shape::Table(_, count, element)) => {
                    let index = self.value(scope, index, None)?;
                    let low = lowest(domain);
                    let size = element.size();
                    let mut chosen = value.part((count - 1) * size, element);
                    for at in (0..count - 1).rev() {
                        let number = low + super::shape::small(at);
                        let is_it = format!("({} == {number})", index.number());
                        chosen = Flat::choose(&is_it, &value.part(at * size, element), &chosen);
                    }
                    chosen
                }
                (PathStep::Index(..), _) => return unsupported("an index of what has none"),
            };
        }
        Ok(Named::Value(value))
    }

    fn base(&self, scope: &Scope, base: Base) -> Result<Named, Unsupported> {
        let var = match base {
            Base::Local(local) => {
                return match scope.locals.get(usize::from(local)) {
                    Some(Local::Known(value)) => Ok(Named::Value(value.clone())),
                    Some(Local::At(var)) => Ok(Named::At(var.addr())),
                    None => unsupported("a local that nobody declares"),
                };
            }
            Base::Server(variable) => scope.server.and_then(|(service, server)| {
                self.world.servers[usize::from(service)][usize::from(server)]
                    .get(usize::from(variable))
            }),
            Base::Shared(variable) => scope.server.and_then(|(service, _)| {
                self.world.shared[usize::from(service)].get(usize::from(variable))
            }),
            Base::Client(variable) => scope.client.and_then(|client| {
                self.world.clients[usize::from(client)].get(usize::from(variable))
            }),
            Base::Node(variable) => scope.client.and_then(|client| {
                let node = self.program.clients[usize::from(client)].node;
                self.world.nodes[usize::from(node)].get(usize::from(variable))
            }),
        };
        match var {
            Some(var) => Ok(Named::At(var.addr())),
            None => unsupported("a variable of somebody else"),
        }
    }
}
