//! The variables of a service that nothing reads.

use std::collections::HashSet;

use crate::program::initial_state::VariableOwner;
use crate::program::operands::{Access, Operand};
use crate::program::properties::Probe;
use crate::program::{Base, Expr, Instruction, Program, ServiceId, Type};

impl Program {
    /// The variables whose values influence no transition, no monitor and not the selected property.
    #[must_use]
    pub fn unread_variables(&self, id: ServiceId) -> Vec<Base> {
        let (service, reachable) = (&self.services[usize::from(id)], self.reachable_codes());
        let codes = service.codes().filter(|code| reachable.contains(code));
        let lines = codes.flat_map(|code| &self.codes[usize::from(code)].lines);
        let in_lines = lines.flat_map(Instruction::operands);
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
        let read = HashSet::<_>::from_iter(in_lines.chain(in_conditions).chain(in_property));
        let of_servers = (0..).map(Base::Server).zip(&service.state);
        let all = of_servers.chain((0..).map(Base::Shared).zip(&service.shared));
        all.filter(|(base, variable)| {
            !read.contains(base) && variable.ty.count(matters_unread, self) == 0
        })
        .map(|(base, _)| base)
        .collect()
    }
}

/// Whether a stored value has an effect without being read: it expires, a monitor follows it, or it takes part in renaming.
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
