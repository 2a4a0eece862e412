//! Study guide 7.2: rechecking the lock before a write fails if a pause follows the check.
//!
//! The section varies the guide's example, in which client A pauses until its lease has expired and then overwrites the write of
//! client B. Here A first asks the lock servers whether it still holds the lock. A *claim* is a statement of the guide, together
//! with whether the searches confirm it.

use fencepost_language::program::ServiceId;
use fencepost_schedule::Execution;
use fencepost_semantics::interpreter::{Observation, Response};
use fencepost_semantics::property::Property;
use fencepost_trace::Step;

use super::StudyError;
use super::body::Body;
use super::experiment::{A, Experiment};
use super::search::{SearchOptions, violates};
use super::table::{NONE, paragraph, table, write_of, yes};

/// The guide's recheck ticks, plus the first tick after A's lease expires.
const CHECKS: [u64; 5] = [2, 5, 9, 10, 16];

/// The baseline run with a recheck at tick `check`, which splits A's pause in two.
pub(super) fn run(check: u64) -> Result<Execution, StudyError> {
    let guide = Experiment::guide()?;
    let (from, to) = guide.pause_of_a()?;
    let program = r#"["acquire", "read", "check", "write", "release"]"#;
    let mut pauses = vec![(from, Some(check))];
    if check < to {
        pauses.push((check + 1, Some(to)));
    }
    guide
        .with("client.A.program", program)
        .a_paused(&pauses)
        .run()
}

/// Whether a quorum of the servers told A that it still holds the lock. Returns `None` if A never asked.
pub(super) fn answer(execution: &Execution) -> Option<bool> {
    let program = &execution.model.program;
    let checks = |service: ServiceId, operation: u8| {
        let operations = &program.services[service].operations;
        operations[usize::from(operation)].name == "check"
    };
    let answers = |step: &Step| {
        let answers = step.seen.iter().filter_map(|seen| match seen {
            Observation::Called {
                thread,
                service,
                operation,
                answer,
                ..
            } => {
                let is_a = program.threads[*thread].client == A;
                (is_a && checks(*service, *operation)).then_some(*answer == Response::Yes)
            }
            _ => None,
        });
        answers.collect::<Vec<_>>()
    };
    let first = execution
        .trace
        .steps
        .iter()
        .map(answers)
        .find(|answers| !answers.is_empty())?;
    let yes = first.iter().filter(|yes| **yes).count();
    Some(yes >= usize::from(execution.model.quorum()))
}

pub(super) fn render(searches: &SearchOptions<'_>) -> Result<Body, StudyError> {
    let mut rows = Vec::new();
    for check in CHECKS {
        let execution = run(check)?;
        rows.push(vec![
            check.to_string(),
            answer(&execution).map_or(NONE.to_string(), yes),
            write_of(&execution, A),
            execution.value(),
            yes(!execution.violated_at(Property::StaleOverwrite).is_empty()),
        ]);
    }
    let titles = [
        "A asks at",
        "holds the lock?",
        "A writes",
        "value",
        "stale overwrite",
    ];
    let first = "The step in which A asks the lock service splits A's pause in two. Every response is \
         true at the tick in which it is given. But the response helps only if the write follows \
         immediately, which A cannot guarantee. Wherever A asks, a search finds an execution with \
         a pause after the response:";
    let second = "Only the last row helps: the store itself checks the lock, in the same step in which it \
         writes.";
    let asked = [Property::StaleOverwrite, Property::LostUpdate];
    let variants = [
        ("the client, right before the write", "before-the-write"),
        ("the client, three times", "again-and-again"),
        ("the store, in the step of the write", "owner"),
    ];
    let (verdicts, [once, thrice, store]) =
        searches.compare("recheck", "who asks", variants, &asked)?;
    let text = format!(
        "{}\n{}\n{}\n{}",
        table(&titles, rows),
        paragraph(first),
        verdicts,
        paragraph(second)
    );
    let is_stale = |search| violates(search, Property::StaleOverwrite);
    Ok(Body::new(text)
        .claim(
            "Checking the lock again before the write does not help",
            is_stale(&once) && is_stale(&thrice),
        )
        .claim(
            "A check by the store, as it writes, does help",
            !is_stale(&store),
        ))
}
