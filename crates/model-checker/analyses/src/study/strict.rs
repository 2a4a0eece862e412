//! Study guide 7.3: compares `<` and `<=` as the test that rejects a token.
//!
//! The storage compares the fencing token of a write with `bar`, the highest token that it has
//! seen. `Fencing::On` rejects a token below `bar`, and `Fencing::Strict` also rejects an equal
//! token. A *false rejection* is the rejection of a write from the client that really holds the
//! lock.

use fencepost_loader::Fencing;
use fencepost_schedule::Execution;
use fencepost_semantics::property::Property;

use super::StudyError;
use super::body::Body;
use super::experiment::{A, Experiment};
use super::table::{paragraph, table, yes};

/// The guide's run, in which A pauses and then writes after B has written.
pub(super) fn late_write(rule: Fencing) -> Result<Execution, StudyError> {
    Experiment::guide()?
        .with("resource.fencing", rule.name())
        .run()
}

/// A run in which A is the only client, is never paused, and writes twice under one lease.
pub(super) fn two_writes(rule: Fencing) -> Result<Execution, StudyError> {
    Experiment::guide()?
        .without_b()
        .a_paused(&[])
        .with("resource.fencing", rule.name())
        .with(
            "client.A.program",
            r#"["acquire", "read", "write", "write", "release"]"#,
        )
        .run()
}

pub(super) fn render() -> Result<Body, StudyError> {
    let mut rows = Vec::new();
    for (case, run) in [
        ("A's late write", late_write as fn(Fencing) -> _),
        ("two writes", two_writes),
    ] {
        for (refuses, rule) in [
            ("token <  bar", Fencing::On),
            ("token <= bar", Fencing::Strict),
        ] {
            rows.push(row(case, refuses, &run(rule)?));
        }
    }
    let titles = ["case", "rejects", "A's writes", "value", "false rejection"];
    let commentary = "`bar` is the highest token that the store has seen. A stale token is lower, so both \
         comparisons reject it. They differ for a token that is equal to `bar`: with <=, a holder \
         can write only once per lease, because its own first write makes the store reject its \
         token.";
    let text = format!("{}\n{}", table(&titles, rows), paragraph(commentary));
    let accepted = |rule| {
        let writes = two_writes(rule)?.writes(A);
        Ok::<_, StudyError>(writes.iter().filter(|(_, accepted)| *accepted).count())
    };
    Ok(Body::new(text).claim(
        "Only < lets a holder write twice under one lease",
        accepted(Fencing::On)? == 2 && accepted(Fencing::Strict)? == 1,
    ))
}

fn row(case: &str, refuses: &str, execution: &Execution) -> Vec<String> {
    let writes: Vec<_> = execution
        .writes(A)
        .into_iter()
        .map(|(tick, accepted)| {
            let fate = if accepted { "accepted" } else { "rejected" };
            format!("{tick} {fate}")
        })
        .collect();
    vec![
        case.to_string(),
        refuses.to_string(),
        writes.join(", "),
        execution.value(),
        yes(!execution.violated_at(Property::FalseRejection).is_empty()),
    ]
}
