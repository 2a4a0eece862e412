//! Decides whether a proof that was found in a simplified model is meaningful for the real model.
//!
//! The simplified model has more executions than the real model, so its proofs are valid. But a
//! proof is *vacuous* if the situation that the property is about never arises, and that situation
//! might arise only in the additional executions. Real executions must therefore *exercise* the
//! proof, which means that they reach that situation.
//!
//! The *trigger* of a property is the event that a violation needs, such as a write. *Coverage*
//! records which code has run. An *access* is a read, a write or an effect at one place in the
//! code.

use fencepost_language::analysis::constants::{Access, accesses};
use fencepost_language::program::{Instruction, Program};
use fencepost_semantics::coverage::Coverage;
use fencepost_semantics::property::{CheckSet, Property};

use crate::findings::Findings;

/// Whether a search of the real model, however incomplete, has seen everything that is needed to
/// call these proofs not vacuous: the triggers and subjects of the properties, and each write and
/// effect that has run according to `of_proof`.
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
        // If a holder of the lock has made the access in the proof, a holder must have made it in
        // the real search too.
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
    // If a client's belief that it holds the lock always ends in the step in which it begins, no
    // state shows that belief, and the proof of `belief-overlap` says nothing about it.
    let has_instant_section = || {
        proved.contains(Property::BeliefOverlap)
            && coverage.pruned(model).instant_section().is_some()
    };
    proved.iter().all(|id| real.vacuity(id).is_none())
        && !has_instant_section()
        && has_each_access()
}
