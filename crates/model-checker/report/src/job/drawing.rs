//! The rows of a sequence diagram of jobs, which has a lane for each worker and for each thing that the jobs touch.
//!
//! A *job* is the user's code, described in one line such as `on request: lock; write row; unlock`.
//! A *story* is a counterexample told as lines of text, and a *playback* has such a line for each
//! step of a path. A *rerun* replays the counterexample with changed jobs, such as the fix.

use fencepost_check::verdict::verdict_words::TOLERATED;
use fencepost_job_story::{Line, LineKind, Playback, Rerun, RerunRow, Story, names};
use fencepost_trace::svg::recorded::{Kind, Step};

fn row(line: &Line) -> Step {
    let kind = match line.kind {
        LineKind::Routine | LineKind::Plain => Kind::Plain,
        LineKind::Lock => Kind::Hold,
        LineKind::Unlock => Kind::Drop,
        LineKind::Refused => Kind::Refused,
        LineKind::Fault => Kind::Fault,
    };
    // A fault changes the lock without a request.
    let mut lanes = line
        .cells
        .iter()
        .filter(|_| kind != Kind::Fault)
        .map(|(thing, _)| thing.to_string());
    Step {
        client: Some(names::worker(line.worker)),
        server: lanes.next(),
        further_servers: lanes.collect(),
        ends_hold: line.ends_attempt,
        is_response_lost: line.is_response_lost,
        ..Step::new(kind, line.with_effects())
    }
}

/// The steps up to the violation, and any later faults.
pub(super) fn of_timeline(story: &Story) -> Vec<Step> {
    // The flags include the unrelated steps before the violation, and leave out the unrelated steps
    // after it. `marked` is the position at which the violation is shown.
    let (lines, marked) = story.timeline(true, false);
    let mut rows = Vec::from_iter(lines.into_iter().map(row));
    rows.insert(
        marked,
        Step::new(Kind::Violation, story.finding.words.to_owned()),
    );
    rows
}

/// One numbered row for each choice of a path.
pub(crate) fn of_path(playback: &Playback) -> Vec<Step> {
    let start = Step::new(Kind::Plain, playback.labels().swap_remove(0));
    let rows = [start]
        .into_iter()
        .chain(playback.lines[playback.starts..].iter().map(row));
    (1..)
        .zip(rows)
        .map(|(number, row): (usize, _)| Step {
            time: number.to_string(),
            ..row
        })
        .collect()
}

/// The rows of a rerun, with the numbers of the counterexample's steps.
pub(crate) fn of_rerun(rerun: &Rerun) -> Vec<Step> {
    let start = Step {
        time: 1.to_string(),
        ..Step::new(Kind::Plain, rerun.start.clone())
    };
    let numbered = |RerunRow { number, line }: &RerunRow| Step {
        time: number.map(|number| number.to_string()).unwrap_or_default(),
        ..row(line)
    };
    [start]
        .into_iter()
        .chain(rerun.rows.iter().map(numbered))
        .collect()
}

/// The rows that follow the step that has done the damage: what does not happen, and the violation.
pub(crate) fn mark(story: &Story, is_tolerated: bool) -> Vec<Step> {
    let words = story.finding.words;
    let missing = story.last_lines().iter().map(|line| Step {
        client: Some(names::worker(line.worker)),
        ..Step::new(Kind::Plain, line.text.clone())
    });
    let violation = if is_tolerated {
        Step::new(Kind::Tolerated, format!("{TOLERATED}: {words}"))
    } else {
        Step::new(Kind::Violation, words.to_owned())
    };
    missing.chain([violation]).collect()
}
