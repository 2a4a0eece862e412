//! When the proof of a user property is vacuous, judged from the coverage of its search.

use fencepost_language::program::properties::{Ghost, Probe, PropertyKind, Selection};
use fencepost_language::program::{CodeId, Instruction, Pc, Program};

/// What a proof of the selected user property depends on: some of these instructions must have been
/// executed, or else the sentence is true. A trigger's instruction counts as executed where it holds.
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
