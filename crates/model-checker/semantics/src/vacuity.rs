//! Decides when the proof of a user's property is *vacuous*, which means that the property holds only because the situation that
//! it is about never arises. The decision uses the *coverage* of the search, the set of instructions that it has executed.
//!
//! The *trigger* of a property is the condition of its `whenever`, or the left side of its `implies`. A *probe* is a part of the
//! state that the property's condition reads.

use fencepost_language::program::properties::{Ghost, Probe, PropertyKind, Selection};
use fencepost_language::program::{CodeId, Instruction, Pc, Program};

/// Returns a list of instructions and a sentence for the selected user property. The proof is vacuous unless at least one of the
/// instructions was executed, and the sentence then gives the reason. A trigger's first instruction counts as executed in a state
/// in which the trigger holds. Returns `None` if the property does not have such a requirement.
pub fn requirement(program: &Program) -> Option<(Vec<(CodeId, Pc)>, &'static str)> {
    let lines = |test: &dyn Fn(CodeId, Pc, &Instruction) -> bool| {
        let all = program
            .codes
            .iter_enumerated()
            .flat_map(|(id, code)| (0..).zip(&code.lines).map(move |(pc, line)| (id, pc, line)));
        all.filter(|(code, pc, line)| test(*code, *pc, line))
            .map(|(code, pc, _)| (code, pc))
            .collect()
    };
    if program.properties.selected == Some(Selection::Assertions) {
        return Some((
            lines(&|code, pc, _| program.is_assertion(code, pc)),
            "no `assert` is ever reached",
        ));
    }
    let property = program.selected_property()?;
    Some(match (property.kind, &property.trigger) {
        (PropertyKind::Reachable, _) => return None,
        // A condition that reads nothing is always vacuous, so its list is empty.
        _ if property.probes().next().is_none() => (Vec::new(), "the condition is constant"),
        (PropertyKind::Always, Some(premise)) => (
            vec![(premise.code, 0)],
            "the left side of `implies` is never true",
        ),
        (_, Some(trigger)) => (
            vec![(trigger.code, 0)],
            "the condition of `whenever` is never true",
        ),
        _ if property
            .probes()
            .all(|it| matches!(it, Probe::Ghost(Ghost::Holds(..)))) =>
        {
            (
                lines(&|_, _, line| matches!(line, Instruction::Hold { .. })),
                "no client ever believes that it holds the lock",
            )
        }
        _ => return None,
    })
}
