//! Study guide 9: computes the answers to its seven review questions.
//!
//! `render` calls one function for each question. Most answers vary the guide's example, an `Experiment` in which client A pauses
//! until its lease has expired and then overwrites the write of client B. A `Query` instead searches all schedules of a built-in
//! model.

use fencepost_loader::Fencing;
use fencepost_output::terminal::wrapped;
use fencepost_schedule::Execution;
use fencepost_semantics::interpreter::Observation;
use fencepost_semantics::property::Property;
use fencepost_trace::Step;

use super::body::Body;
use super::experiment::{A, B, Experiment};
use super::grid::{self, Leases};
use super::search::{Query, SearchOptions};
use super::table::{table, write_of};
use super::{StudyError, arithmetic, lease_lengths, recheck, servers, strict};

pub(super) fn render(searches: &SearchOptions<'_>) -> Result<Body, StudyError> {
    let answers = [
        holder()?,
        half_open()?,
        shorter_lease()?,
        when_a_check_helps(searches)?,
        fenced_value()?,
        perfect_lock(searches)?,
        without_tokens(searches)?,
    ];
    Ok(Body::new(answers.join("\n")))
}

const INDENT: &str = "   ";

fn indented(text: &str) -> String {
    text.lines()
        .map(|line| format!("{INDENT}{line}\n"))
        .collect()
}

fn answered(question: &str, answer: &str) -> String {
    format!(
        "{}\n{}",
        wrapped(question, "", "   "),
        wrapped(answer, "   ", "   ")
    ) + "\n"
}

fn holder() -> Result<String, StudyError> {
    let execution = Experiment::guide()?.run()?;
    let tick = execution.wrote_at(A).map_or(0, |(tick, _)| tick);
    let who = arithmetic::holder(&execution, tick);
    let contacts = asks_after(&execution, tick);
    Ok(answered(
        "1. Who holds the lock when A's write corrupts the value?",
        &format!(
            "At tick {tick}: {who}. Between its grant and its write, A makes {contacts} requests \
             to the lock service, so a better lock service would not have anything to reject."
        ),
    ))
}

/// Counts A's requests to the lock service after it got the lock, up to this tick.
fn asks_after(execution: &Execution, tick: u64) -> usize {
    let steps = execution.trace.steps.iter();
    let program = &execution.model.program;
    let until_write = steps.filter(|step| step.is_step_of(program, A) && step.tick <= tick);
    let asks_the_lock = |step: &&Step| {
        step.seen.iter().any(|seen| match seen {
            Observation::Called { service, .. } => {
                program.locks.iter().any(|lock| lock.service == *service)
            }
            _ => false,
        })
    };
    // The first request is the one that was granted.
    until_write.filter(asks_the_lock).count().saturating_sub(1)
}

fn half_open() -> Result<String, StudyError> {
    let mut runs = Vec::from_iter(grid::runs(Fencing::Off)?.iter().map(|run| run.leases));
    for count in servers::COUNTS {
        runs.push(Leases::of(&servers::run(count)?));
    }
    let overlapping = runs.iter().filter(|leases| leases.overlap);
    let touching = runs.iter().filter(|leases| leases.touch).count();
    Ok(answered(
        "2. What exactly does \"no leases overlap\" say, and why half-open intervals?",
        &format!(
            "It says that no server has promised the lock to two clients for the same instant, at \
             any time in the run. Of the {} runs of 6.4 and 6.5, {} have leases that overlap. In \
             {touching} of the runs, one lease begins at exactly the tick at which another lease \
             ends. If an interval included its end, these runs would be false alarms.",
            runs.len(),
            overlapping.count(),
        ),
    ))
}

fn shorter_lease() -> Result<String, StudyError> {
    let comes = grid::b_comes()?;
    let mut last_without_effect = 0;
    for ttl in 1..=u16::try_from(2 * comes).unwrap_or(u16::MAX) {
        if lease_lengths::run(ttl)?.acquired_at(B) == Some(comes) {
            last_without_effect = ttl;
        }
    }
    let usual = Experiment::guide()?.model()?.ttl();
    Ok(answered(
        "3. Why does a shorter lease change nothing?",
        &format!(
            "B acquires the lock at max({comes}, ttl), because it arrives at tick {comes}. With \
             every lease from 1 to {last_without_effect} ticks, that is tick {comes}, so the run \
             continues as it does with a lease of {usual}.",
        ),
    ))
}

fn when_a_check_helps(searches: &SearchOptions<'_>) -> Result<String, StudyError> {
    let (from, to) = Experiment::guide()?.pause_of_a()?;
    let mut helps = Vec::new();
    for check in from..=to {
        if recheck::run(check)?
            .violated_at(Property::StaleOverwrite)
            .is_empty()
        {
            helps.push(check);
        }
    }
    let found = searches.verdicts(
        &Query::variant("recheck", "before-the-write"),
        &[Property::StaleOverwrite],
    )?;
    let (first, last) = (
        helps.first().copied().unwrap_or(0),
        helps.last().copied().unwrap_or(0),
    );
    Ok(answered(
        "4. When does it help to ask the lock service again before the write?",
        &format!(
            "In the run of 6.1, it helps if A asks from tick {first} to {last}, when its lease \
             has already expired. It does not help if A asks from tick {from} to {}. In general, \
             it helps only if there is no pause between the response and the write, and A cannot \
             guarantee that. Even if A asks in its last step before the write, a search finds \
             stale-overwrite {}.",
            first.saturating_sub(1),
            found.join("")
        ),
    ))
}

fn fenced_value() -> Result<String, StudyError> {
    let fenced = Experiment::guide()?.with("resource.fencing", "on");
    let once = fenced.clone().run()?;
    let again = fenced.a_rounds(2).run()?;
    Ok(answered(
        "5. Fencing makes the value 'B' and not 'AB'. Is that a defect of the fix?",
        &format!(
            "No. A computed its write from a value that B has replaced, so the write must not be \
             applied. With fencing, the value ends as {}, and A is told that its write was \
             rejected. If A then starts again, the value ends as {}, which contains both updates.",
            once.value(),
            again.value()
        ),
    ))
}

fn perfect_lock(searches: &SearchOptions<'_>) -> Result<String, StudyError> {
    let asked = [
        Property::GrantOverlap,
        Property::DoubleGrant,
        Property::TokenOrder,
        Property::StaleOverwrite,
    ];
    let found = searches.verdicts(&Query::variant("server-counts", "servers-1"), &asked)?;
    let commentary: Vec<_> = asked
        .iter()
        .zip(&found)
        .map(|(property, verdict)| format!("{}: {verdict}", property.name()))
        .collect();
    Ok(answered(
        "6. Does a lock service that never forgets make the failure of 6.1 go away?",
        &format!(
            "No. A single server that never fails represents such a service, and every execution \
             with that server was searched ({}). The lock service was never the cause of the \
             failure.",
            commentary.join("; ")
        ),
    ))
}

fn without_tokens(searches: &SearchOptions<'_>) -> Result<String, StudyError> {
    let asked = [Property::StaleOverwrite, Property::LostUpdate];
    let mut rows = Vec::new();
    for (store, variant, rule) in [
        ("accepts every write", "unfenced", Fencing::Off),
        ("compares write tokens", "fenced", Fencing::On),
        ("and read tokens too", "fenced-reads", Fencing::Reads),
        ("compares versions", "cas", Fencing::Cas),
        ("holds the lock too", "owner", Fencing::Owner),
    ] {
        let execution = strict::late_write(rule)?;
        let mut row = vec![
            store.to_string(),
            rule.name().to_string(),
            write_of(&execution, A),
        ];
        row.extend(searches.verdicts(&Query::variant("study-guide", variant), &asked)?);
        rows.push(row);
    }
    let titles = [
        "the store",
        "fencing",
        "A writes",
        "stale-overwrite",
        "lost-update",
    ];
    let commentary = "Use what the store offers. A conditional write is accepted only if the object has not \
         changed since it was read, so it does not lose an update and does not need a token. \
         Otherwise, give each holder its own object, and choose one of the objects in a single \
         step at the end. Or make the work safe to do twice, and use the lock only to save effort.";
    Ok(format!(
        "{}\n{}\n{}",
        wrapped(
            "7. What if the store does not support fencing tokens?",
            "",
            INDENT
        ),
        indented(&table(&titles, rows)),
        wrapped(commentary, INDENT, INDENT) + "\n",
    ))
}
