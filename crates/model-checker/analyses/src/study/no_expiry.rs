//! Study guide 5.1: lease expiry trades a stuck lock for stale writes.
//!
//! The section runs the guide's example, in which client A pauses while it holds the lock and client B asks for the lock. It tries
//! the four combinations of whether leases expire and whether A resumes. It then searches all schedules with and without expiry. A
//! *claim* is a statement of the guide, together with whether the searches confirm it.

use fencepost_schedule::Execution;
use fencepost_semantics::property::Property;

use super::StudyError;
use super::body::Body;
use super::experiment::{A, B, Experiment};
use super::search::{SearchOptions, violates};
use super::table::{NONE, or_none, paragraph, table, yes};

/// The tick at which a run that retries forever is stopped.
const CUT: u64 = 100;

fn run(expires: bool, a_returns: bool) -> Result<Execution, StudyError> {
    let guide = Experiment::guide()?;
    let (from, to) = guide.pause_of_a()?;
    let expiry = if expires { "clock" } else { "never" };
    guide
        .with("lock.expiry", expiry)
        .a_paused(&[(from, a_returns.then_some(to))])
        .until(CUT)
        .run()
}

pub(super) fn render(searches: &SearchOptions<'_>) -> Result<Body, StudyError> {
    let mut rows = Vec::new();
    for (expires, returns) in [(true, true), (true, false), (false, true), (false, false)] {
        rows.push(row(&run(expires, returns)?, expires, returns));
    }
    let titles = [
        "leases",
        "A comes back",
        "B acquires",
        "B is denied",
        "value",
        "stale overwrite",
    ];
    // The lock is stuck if leases never expire and A never resumes.
    let stuck = run(false, false)?;
    let denied = stuck.denials(B);
    let commentary = format!(
        "Without expiry the value is safe, because B waits until A releases the lock. But if A \
         never resumes, B is denied the lock in each of the {denied} ticks until the run is cut \
         off at {CUT}, and it would be denied forever. The expiry that lets B continue is also \
         what lets A's write come too late. These are the results of searching every execution, \
         with clients that can start and stop at any time:",
    );
    let asked = [
        Property::StaleOverwrite,
        Property::LostUpdate,
        Property::StuckLock,
    ];
    let variants = [("expire", "lease"), ("never expire", "unfenced")];
    let (verdicts, [expiring, endless]) =
        searches.compare("no-expiry", "leases", variants, &asked)?;
    let text = format!(
        "{}\n{}\n{}",
        table(&titles, rows),
        paragraph(&commentary),
        verdicts
    );
    // The three flags follow the order of `asked`: stale overwrite, lost update and stuck lock.
    let violated = |search| asked.map(|it| violates(search, it));
    Ok(Body::new(text)
        .claim(
            "Without expiry the value is safe, but the lock gets stuck",
            violated(&endless) == [false, false, true],
        )
        .claim(
            "With expiry it never gets stuck, but the value is unsafe",
            violated(&expiring) == [true, true, false],
        ))
}

fn row(execution: &Execution, expires: bool, returns: bool) -> Vec<String> {
    let leases = if expires { "expire" } else { "never expire" };
    let back = execution
        .wrote_at(A)
        .map(|(tick, _)| tick)
        .filter(|_| returns);
    vec![
        leases.to_string(),
        back.map_or("never".to_string(), |tick| format!("at {tick}")),
        or_none(execution.acquired_at(B)),
        times(execution.denials(B)),
        execution.value(),
        yes(!execution.violated_at(Property::StaleOverwrite).is_empty()),
    ]
}

fn times(count: usize) -> String {
    match count {
        0 => NONE.to_string(),
        1 => "once".to_string(),
        count => format!("{count} times"),
    }
}
