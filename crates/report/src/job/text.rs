//! The text report on one configuration with jobs.

use fencepost_check::CheckResult;
use fencepost_trace::escape::printable;

use super::table;
use super::timeline::Timeline;
use crate::closing::outcome::tone_of_result;
use crate::counterexample::finding::{draws_by_default, first_drawn};
use crate::output::block::Block;
use crate::output::options::{ReportOptions, ruled, wrapped};
use crate::output::terminal::{WIDTH, width, with_width};
use crate::tables::property_table;

/// The lines of a report without `--verbose`, in a pipe.
const MAX_LINES: usize = 40;

/// The closing block is cut if it leaves the timeline fewer lines.
const MIN_TIMELINE: usize = 9;

/// `heading` is the first line, and `block` the closing block.
pub(crate) fn report(
    check: &CheckResult,
    heading: &str,
    block: &Block,
    options: &ReportOptions,
    verbose: bool,
) -> String {
    let opening = || {
        let heading = wrapped(&printable(heading), "", "  ");
        options.paint().by_result(tone_of_result(check), &heading) + "\n\n"
    };
    let whole = || opening() + &table::text(check) + &block.text(false, true);
    let is_whole =
        verbose || with_width(WIDTH, || whole().lines().count()) + MIN_TIMELINE <= MAX_LINES;
    let closing = || table::text(check) + &block.text(options.color, is_whole);
    let timeline = |timeline: Timeline, height| {
        format!(
            "{}\n{}\n",
            options.paint().bad(&ruled(&timeline.title())),
            timeline.text(width(), height)
        )
    };
    let middle = if verbose {
        let all = check.rows().filter_map(Timeline::of).map(|own| {
            let cause = wrapped(&own.story.cause(), "", "");
            timeline(own, usize::MAX) + &cause + "\n\n"
        });
        property_table::render(check, options.paint(), false) + "\n" + &String::from_iter(all)
    } else {
        let taken = with_width(WIDTH, || (opening() + &closing()).lines().count());
        // A narrow terminal gets the same steps in more rows.
        let height = MAX_LINES.saturating_sub(taken + 2) * WIDTH.div_ceil(width());
        let first = first_drawn(check)
            .filter(|_| draws_by_default(check))
            .and_then(Timeline::of);
        first.map(|own| timeline(own, height)).unwrap_or_default()
    };
    opening() + &middle + &closing()
}
