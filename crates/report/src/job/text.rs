//! The text report on one configuration with jobs.

use fencepost_check::CheckResult;
use fencepost_trace::escape::printable;

use super::table;
use super::timeline::Timeline;
use crate::closing::outcome::tone_of_result;
use crate::output::block::Block;
use crate::output::options::{ReportOptions, ruled, wrapped};
use crate::output::terminal::{WIDTH, width, with_width};
use crate::scope::searches;
use crate::tables::property_table;

/// The lines of a report without `--verbose`, in a pipe. Commands and steps that do not bear on the harm are left out to keep it.
const USUAL_LINES: usize = 40;

/// Only beyond this many are words of the closing block left out.
const MAX_LINES: usize = 52;

/// The closing block is cut if it leaves the timeline fewer lines.
const MIN_TIMELINE: usize = 8;

/// The usual height of the field `Lock`, whose words are not known when the lines above it are printed.
const LOCK_LINES: usize = 3;

/// A report in the two parts in which it is printed.
pub(crate) struct Parts {
    /// It does not depend on the rows of a named lock.
    pub answer: String,
    /// From the field `Lock` on, or with `--verbose`, the work and the whole closing block.
    pub rest: String,
}

/// `heading` is the first line, and `block` the closing block.
pub(crate) fn report(
    check: &CheckResult,
    heading: &str,
    block: &Block,
    options: &ReportOptions,
    verbose: bool,
) -> Parts {
    let opening = || {
        let heading = wrapped(&printable(heading), "", "  ");
        options.paint().by_result(tone_of_result(check), &heading) + "\n\n"
    };
    let table = || {
        table::of(check)
            .map(|table| table.text())
            .unwrap_or_default()
    };
    let timeline = |timeline: Timeline, height: usize| {
        format!(
            "{}\n{}\n",
            options.paint().bad(&ruled(&timeline.title())),
            timeline.text(width(), height)
        )
    };
    if verbose {
        let timelines = check.rows().filter_map(Timeline::of).map(|own| {
            let cause = wrapped(&own.story.cause(), "", "");
            timeline(own, usize::MAX) + &cause + "\n\n"
        });
        let properties = property_table::render(check, options.paint(), false);
        return Parts {
            answer: opening() + &properties + "\n" + &String::from_iter(timelines) + &table(),
            rest: searches::in_full(check) + "\n" + &block.text(options.color, true),
        };
    }
    let height = |text: &dyn Fn() -> String| with_width(WIDTH, || text().lines().count());
    let mut block = block.clone();
    let lock = std::mem::take(&mut block.lock);
    let for_lock = lock.len() * LOCK_LINES;
    let above = height(&|| opening() + &table()) + MIN_TIMELINE + for_lock;
    let [usual_room, room] = [USUAL_LINES, MAX_LINES].map(|lines| lines.saturating_sub(above));
    // The commands go before any word of the cause or the fix does.
    while height(&|| block.text(false, true)) > usual_room && block.next.pop().is_some() {}
    let is_cut = height(&|| block.text(false, true)) > room;
    let closing = || table() + &block.text_within(options.color, is_cut.then_some(room));
    let taken = height(&|| opening() + &closing()) + for_lock;
    // A narrow terminal gets the same steps in more rows.
    let rows = USUAL_LINES.saturating_sub(taken + 2) * WIDTH.div_ceil(width());
    let first = check.job_failures().first().copied().and_then(Timeline::of);
    let middle = first.map(|own| timeline(own, rows)).unwrap_or_default();
    let ending = Block {
        warnings: std::mem::take(&mut block.warnings),
        scope: std::mem::take(&mut block.scope),
        next: std::mem::take(&mut block.next),
        ..Block::new(block.conclusion, "")
    };
    let room = room.saturating_sub(height(&|| ending.text(false, true)));
    Parts {
        answer: opening()
            + &middle
            + &table()
            + &block.text_within(options.color, is_cut.then_some(room)),
        rest: Block { lock, ..ending }.text(options.color, true),
    }
}
