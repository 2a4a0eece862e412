//! The variables of a service that nothing reads.
//!
//! The search does not need to store such a variable. The *monitors* are the code that checks the properties. A *probe* is a variable
//! that a user's property reads.

use std::collections::HashSet;

use crate::program::initial_state::VariableOwner;
use crate::program::operands::{Access, Operand};
use crate::program::properties::Probe;
use crate::program::{Base, Domain, Expr, Instruction, PathStep, Place, Program, ServiceId, Type};

impl Program {
    /// The variables whose values influence no transition, no monitor and not the selected property.
    #[must_use]
    pub fn unread_variables(&self, id: ServiceId) -> Vec<Base> {
        let (service, reachable) = (&self.services[id], self.reachable_codes());
        let codes = service.codes().filter(|code| reachable.contains(code));
        let lines = codes.flat_map(|code| &self.codes[code].lines);
        let (formulas, others): (Vec<_>, Vec<_>) = lines.partition(|line| formula(line).is_some());
        let in_lines = others.into_iter().flat_map(Instruction::operands);
        let in_lines = in_lines.filter_map(|operand| match operand {
            Operand::Place(place, Access::Read | Access::Update) => Some(place.base),
            _ => None,
        });
        let of_faults = service.faults.iter().flat_map(|fault| &fault.condition);
        let conditions = (service.acts.iter().map(|act| &act.condition)).chain(of_faults);
        let in_conditions = conditions.flat_map(Expr::places).map(|place| place.base);
        let in_property = self.selected_probes().filter_map(|probe| match *probe {
            Probe::Variable(VariableOwner::Service(owner), index) if owner == id => {
                Some(Base::Shared(index))
            }
            Probe::Variable(VariableOwner::Server(owner, _), index) if owner == id => {
                Some(Base::Server(index))
            }
            _ => None,
        });
        let mut read = HashSet::<_>::from_iter(in_lines.chain(in_conditions).chain(in_property));
        // A formula reads its variables only if its own target is read. Locals are always stored.
        let formulas = Vec::from_iter(formulas.into_iter().filter_map(formula));
        let mut known = None;
        // Repeat until the set stops growing.
        while known.replace(read.len()) != Some(read.len()) {
            for Formula { target, value } in &formulas {
                let is_needed =
                    read.contains(&target.base) || matches!(target.base, Base::Local(_));
                read.extend(value.places().filter(|_| is_needed).map(|place| place.base));
            }
        }
        let of_servers = (0..).map(Base::Server).zip(&service.state);
        let all = of_servers.chain((0..).map(Base::Shared).zip(&service.shared));
        all.filter(|(base, variable)| {
            !read.contains(base) && variable.ty.count(matters_unread, self) == 0
        })
        .map(|(base, _)| base)
        .collect()
    }
}

/// An assignment of `and`, `or` and `not` over flags to a flag. It cannot fail, whatever their values are.
struct Formula<'a> {
    target: &'a Place,
    value: &'a Expr,
}

fn formula(line: &Instruction) -> Option<Formula<'_>> {
    match line {
        Instruction::Set(target, value)
            if target.path.is_empty() && target.ty == Type::YesNo && is_logic(value) =>
        {
            Some(Formula { target, value })
        }
        _ => None,
    }
}

fn is_logic(expr: &Expr) -> bool {
    match expr {
        Expr::Not(inner) => is_logic(inner),
        Expr::And(left, right) | Expr::Or(left, right) => is_logic(left) && is_logic(right),
        Expr::Load(place) => place.ty == Type::YesNo && is_always_defined(place),
        _ => false,
    }
}

/// Whether each index is a variable whose type lies within the table's range.
fn is_always_defined(place: &Place) -> bool {
    place.path.iter().all(|step| match step {
        PathStep::Index(Expr::Load(index), Domain::Number(first, last)) => {
            matches!(index.ty, Type::Number { low, high, optional: false } if *first <= low && high <= *last)
                && is_always_defined(index)
        }
        _ => false,
    })
}

/// Whether a stored value has an effect without being read: it expires, a monitor follows it, or it takes part in the renumbering of
/// counters and ids.
fn matters_unread(ty: &Type) -> bool {
    matches!(
        ty,
        Type::Counter(_)
            | Type::Id
            | Type::Timer(_)
            | Type::Instant { .. }
            | Type::Grant(_)
            | Type::Data(_)
    )
}
