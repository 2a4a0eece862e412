//! Whether real executions show that a proof about other executions is not vacuous.

use fencepost_language::analysis::constants::{Access, accesses};
use fencepost_language::program::{Instruction, Program};
use fencepost_semantics::coverage::Coverage;
use fencepost_semantics::property::{CheckSet, Property};

use crate::findings::Findings;

/// Whether a search of the model, however incomplete, has seen all that the judgement of these proofs depends on: the
/// triggers and subjects of the properties, and each write and effect that the coverage of the proofs has.
pub(crate) fn exercises(
    model: &Program,
    real: &Findings,
    proved: CheckSet,
    of_proof: &Coverage,
) -> bool {
    let Some(coverage) = &real.coverage else {
        return false;
    };
    let has_each_access = || {
        let executed = accesses(&coverage.executed(model));
        let is_executed = |access: &Access| {
            executed.iter().any(|own| {
                (own.client, own.code, own.pc) == (access.client, access.code, access.pc)
                    && own.is_by_holder >= access.is_by_holder
            })
        };
        let is_read = |access: &Access| matches!(access.line(model), Instruction::Read(_));
        let possible = accesses(&of_proof.executed(model));
        (possible.iter()).all(|access| is_read(access) || is_executed(access))
    };
    let has_instant_section = || {
        proved.contains(Property::BeliefOverlap)
            && coverage.pruned(model).instant_section().is_some()
    };
    proved.iter().all(|id| real.vacuity(id).is_none())
        && !has_instant_section()
        && has_each_access()
}
