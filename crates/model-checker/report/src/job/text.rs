//! Prints the text report on jobs, which are pieces of code that `--job` describes in one line each.
//!
//! The report has a heading, the timeline of the first failure, a table of faults, and the *closing block*, which is the result
//! followed by labelled fields such as `Cause` and `Fix`. The field `Needs` lists the conditions of a proof, and the field `Lock` says
//! which faults make a client lose a lock that the user has named. Most of this file keeps the report short without `--verbose`.
//! Heights are measured at the standard width, which is the width of output to a pipe.

use fencepost_check::job::JobCheck;
use fencepost_document::wording::{counted, grouped};
use fencepost_output::block::Field;
use fencepost_output::terminal::wrapped;
use fencepost_output::terminal::{WIDTH, width, with_width};
use fencepost_trace::escape::printable;

use super::{JobCase, closing, table, timeline, verdicts};
use crate::options::ReportOptions;
use crate::scope::searches;

/// The intended height of a report without `--verbose`, in a pipe, apart from the field `Needs`. To keep this height, the report leaves
/// out suggested commands and the steps that do not matter for the violation.
const USUAL_LINES: usize = 40;

/// Words of the closing block are left out only if the report would have more lines than this.
const MAX_LINES: usize = 52;

/// The closing block is cut if it leaves the timeline fewer lines.
const MIN_TIMELINE: usize = 8;

/// The usual height of the field `Lock`, whose words are not known when the lines above it are printed.
const LOCK_LINES: usize = 3;

/// A report in the two parts in which it is printed.
pub(crate) struct Parts {
    /// The first part, which does not depend on the rows of a named lock.
    pub answer: String,
    /// The second part. It begins at the field `Lock`, or with `--verbose` it has the work and the whole closing block.
    pub rest: String,
}

/// Formats the number of states and the time of all searches together, and of the searches for each part of the report.
fn work(check: &JobCheck) -> String {
    let parts = check
        .searches
        .iter()
        .filter(|part| part.searches > 0)
        .map(|part| {
            let states = counted(grouped(part.states), "state");
            format!(
                "  for {}: {states}, {:.2} s\n",
                part.purpose,
                part.time.as_secs_f64()
            )
        });
    searches::total(check.work()) + &String::from_iter(parts)
}

pub(crate) fn of_configuration(check: &JobCheck, options: &ReportOptions, verbose: bool) -> Parts {
    let variant = check
        .plan
        .variant
        .as_ref()
        .map(|name| format!(", variant {name}"));
    let heading = format!(
        "{}{}: {}",
        check.plan.name,
        variant.unwrap_or_default(),
        closing::result_in_brief(check)
    );
    let mut block = closing::with_commands(check, &options.invocation);
    let opening = || {
        options
            .paint()
            .by_result(block.tone, &wrapped(&printable(&heading), "", "  "))
            + "\n\n"
    };
    let table = table::of(check)
        .map(|table| table.text())
        .unwrap_or_default();
    if verbose {
        let timelines = String::from_iter(
            JobCase::all(check).map(|case| timeline::with_cause(&case.story, options)),
        );
        return Parts {
            answer: opening()
                + &verdicts::table(check, options.paint())
                + "\n"
                + &timelines
                + &table,
            rest: work(check) + "\n" + &block.text(options.color, true),
        };
    }
    let height = |text: &dyn Fn() -> String| with_width(WIDTH, || text().lines().count());
    let (above, opening) = (height(&|| opening() + &table), opening());
    let lock = block.split_off(&[Field::Lock]);
    // A result without one of its conditions would be false, so the conditions are never cut and do not count towards the height.
    let needs = block.split_off(&[Field::Needs]);
    let for_lock = lock.items(Field::Lock).len() * LOCK_LINES;
    let [usual_room, room] =
        [USUAL_LINES, MAX_LINES].map(|lines| lines.saturating_sub(above + MIN_TIMELINE + for_lock));
    // Suggested commands are dropped before any word of the cause or the fix is cut. `text(false, true)` is the uncut block without
    // colours.
    while height(&|| block.text(false, true)) > usual_room && block.next.pop().is_some() {}
    let is_cut = height(&|| block.text(false, true)) > room;
    let taken = above + height(&|| block.text_within(false, is_cut.then_some(room))) + for_lock;
    // A narrow terminal gets the same steps in more rows.
    let rows = USUAL_LINES.saturating_sub(taken + 2) * WIDTH.div_ceil(width());
    let first = JobCase::first_failure(check);
    let middle = first.map(|JobCase { story, .. }| {
        timeline::titled(&story, &timeline::folded(&story, width(), rows), options)
    });
    let next = std::mem::take(&mut block.next);
    let ending = block
        .split_off(&[Field::Warning, Field::Scope])
        .with_commands(next);
    let questions = block.split_off(&[Field::Or]);
    let below = height(&|| questions.text(false, true) + &ending.text(false, true));
    let room = room.saturating_sub(below);
    Parts {
        answer: opening
            + &middle.unwrap_or_default()
            + &table
            + &block.text_within(options.color, is_cut.then_some(room))
            + &needs.text(options.color, true)
            + &questions.text(options.color, true),
        rest: lock.text(options.color, true) + &ending.text(options.color, true),
    }
}
