//! Study guide 6.4: repeats the baseline run with 1 to 51 lock servers.
//!
//! In the *baseline run*, client A acquires the lock and pauses, client B gets the lock and writes,
//! and A then writes too late. The section shows that the number of servers does not change this
//! outcome.

use fencepost_schedule::Execution;
use fencepost_semantics::property::Property;

use super::StudyError;
use super::body::Body;
use super::experiment::{A, B, Experiment};
use super::table::{lease_of, paragraph, table, write_of, yes};

/// The numbers of lock servers that are tried. The built-in model `server-counts` has the same
/// numbers.
pub(super) const COUNTS: [u8; 6] = [1, 2, 3, 5, 9, 51];

pub(super) fn run(servers: u8) -> Result<Execution, StudyError> {
    Experiment::guide()?.with("lock.servers", servers).run()
}

pub(super) fn render() -> Result<Body, StudyError> {
    let runs = COUNTS.map(run).into_iter().collect::<Result<Vec<_>, _>>()?;
    let outcomes: Vec<_> = runs.iter().map(outcome).collect();
    let row = |(execution, outcome): (&Execution, &Vec<String>)| {
        let mut row = vec![
            execution.model.servers().to_string(),
            execution.model.quorum().to_string(),
        ];
        row.extend(outcome.iter().cloned());
        row
    };
    let titles = [
        "servers",
        "quorum",
        "A's lease",
        "B's lease",
        "B writes",
        "A writes",
        "value",
        "overlap",
        "stale",
    ];
    let rows = runs.iter().zip(&outcomes).map(row).collect();
    let same = outcomes.array_windows().all(|[one, next]| one == next);
    let commentary = if same {
        "Only the quorum changes. A majority protects against servers that fail or disagree, but \
         here no server fails or disagrees. Every response was correct when it was given, and \
         became outdated while the client was paused."
    } else {
        "The number of servers makes a difference."
    };
    let text = format!("{}\n{}", table(&titles, rows), paragraph(commentary));

    Ok(Body::new(text).claim("More lock servers do not help", same))
}

/// The cells of a row after the number of servers and the quorum. They should be equal in all runs.
fn outcome(execution: &Execution) -> Vec<String> {
    vec![
        lease_of(execution, A),
        lease_of(execution, B),
        write_of(execution, B),
        write_of(execution, A),
        execution.value(),
        yes(!execution.trace.leases_are_disjoint()),
        yes(!execution.violated_at(Property::StaleOverwrite).is_empty()),
    ]
}
