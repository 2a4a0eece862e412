//! The counterexample section of the text report: cause, timeline and commands to reproduce it.
//!
//! A `row` is the result for one property. A counterexample is *drawn* if the report shows its timeline, which is a table of its
//! steps. The *closing block* is the result at the end of the report, with fields such as `Cause` and `Fix`. A *goal* is a property
//! that asks whether a situation can be reached, so it has an example instead of a counterexample.

use fencepost_check::{CheckResult, Conclusion, PropertyResult, Status};
use fencepost_document::wording::counted;
use fencepost_loader::SingleFault;
use fencepost_output::terminal::width;
use fencepost_output::terminal::{ruled, wrapped};
use fencepost_search::Verdict;
use fencepost_semantics::property::Property;
use fencepost_trace::{Trace, timeline};

use crate::counterexample::address;
use crate::counterexample::case::{Replayed, drawing};
use crate::counterexample::explanation::{around, excerpt, notes};
use crate::hints::advice;
use crate::options::ReportOptions;

/// Returns the timeline and its notes, for a CI report.
pub(crate) fn evidence(row: &PropertyResult) -> Option<String> {
    let trace = row.trace()?;
    let drawing = drawing(row, &trace, timeline::Style::default(), false);
    Some(drawing + &notes(row, &trace))
}

/// The counterexample that the closing block explains.
pub(crate) fn first_drawn(check: &CheckResult) -> Option<&PropertyResult> {
    check
        .properties_by_weight()
        .find(|row| is_drawn(row) && row.verdict.counterexample().is_some())
}

/// Whether the report on one configuration has a timeline without `--verbose`. That is so if a property fails the check (rather than
/// a row of a storage's table of faults), or if the user has passed `--property` or `--compare`.
pub(crate) fn draws_by_default(check: &CheckResult) -> bool {
    let plan = &check.plan;
    let fails = check.conclusion() == Conclusion::Fails && check.deciding_row().is_none();
    fails || plan.asked_by_name || plan.compare.is_some()
}

/// How much a report says about its counterexamples.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Detail {
    /// A closing block follows. It has the cause of the first counterexample, and the command for another counterexample.
    BeforeBlock,
    /// Like `BeforeBlock`, but the table of a storage follows, so the first timeline stands alone.
    BeforeTable,
    /// No closing block follows, so this section has the cause, and a command for each counterexample that is not drawn.
    Standalone,
    /// All counterexamples are shown. A closing block has the cause of the first.
    Verbose,
    /// All counterexamples of a variant are shown. A variant does not have a closing block.
    VerboseStandalone,
}

impl Detail {
    pub(crate) fn is_verbose(self) -> bool {
        matches!(self, Detail::Verbose | Detail::VerboseStandalone)
    }
}

/// Renders the counterexamples and examples of the selected properties, the most serious first.
///
/// The first counterexample is shown in full, and the others are offered as commands. If the user has named the properties, all are
/// shown in full. With `--verbose`, only goals and the properties that are not required do not get a timeline.
pub(crate) fn findings(
    check: &CheckResult,
    is_selected: impl Fn(&PropertyResult) -> bool,
    options: &ReportOptions,
    detail: Detail,
) -> String {
    if matches!(detail, Detail::BeforeBlock | Detail::BeforeTable) && !draws_by_default(check) {
        return String::new();
    }
    let verbose = detail.is_verbose();
    let rows = check.properties_by_weight();
    let rows = rows.filter(|row| is_selected(row) && row.verdict.counterexample().is_some());
    let (mut drawn, mut others): (Vec<_>, Vec<_>) = rows.partition(|row| is_drawn(row));
    if !verbose && !check.plan.asked_by_name && drawn.len() > 1 {
        others.splice(0..0, drawn.split_off(1));
    }
    let replayed = |row| Replayed::of(check, row);
    let mut text = String::new();
    let (mut commands, mut above_block) = (Vec::new(), String::new());
    for (index, case) in drawn.into_iter().filter_map(replayed).enumerate() {
        text += &aligned(&commands);
        text += &counterexample(&case, options, index == 0, detail);
        commands = ways_to_see(&case, options, verbose);
        if index == 0 && detail == Detail::BeforeBlock {
            above_block = excerpt(case.row, &case.trace);
        }
    }
    if verbose {
        let notes = others.into_iter().filter_map(replayed);
        return text
            + &aligned(&commands)
            + &notes.map(|it| note(&it, options)).collect::<String>();
    }
    others.retain(|_| detail == Detail::Standalone);
    commands.extend(others.into_iter().map(|row| {
        let command = options.invocation.recheck(&row.plan, row.id);
        (format!("Show {}:", row.name()), command)
    }));
    text + &aligned(&commands) + &above_block
}

/// Returns the Explorer's command and link for the first counterexample, or an empty string if there is no counterexample.
pub(crate) fn explorer_link(check: &CheckResult, options: &ReportOptions) -> String {
    let case = first_drawn(check).and_then(|row| Replayed::of(check, row));
    case.map_or_else(String::new, |it| aligned(&ways_to_see(&it, options, false)))
}

/// Returns the commands and links that show a counterexample again, each as a label and a text.
fn ways_to_see(case: &Replayed, options: &ReportOptions, verbose: bool) -> Vec<(String, String)> {
    let (row, invocation) = (case.row, &options.invocation);
    let again = invocation.recheck(&row.plan, row.id);
    let browse = if case
        .check
        .properties()
        .any(PropertyResult::needs_fast_steps)
    {
        // A path in which each thread takes one step per tick and a path with faster steps may number their messages differently, so
        // the command names only this property.
        invocation.command("explore", &row.plan, &[row.id])
    } else {
        invocation.repeat("explore", &row.plan, &row.search.query.properties)
    };
    let [timeline, stateright] = address::links(invocation.explorer, case.check, row, case.found);
    let all = [
        verbose.then_some(("Show it again:", again)),
        Some(("Browse it:", browse)),
        Some(("then open", stateright)),
        verbose.then_some(("or the timeline", timeline)),
    ];
    let shown = all.into_iter().flatten();
    shown
        .map(|(label, text)| (label.to_owned(), text))
        .collect()
}

/// Renders labels and texts as two columns. Without any lines, the result is empty.
fn aligned(lines: &[(String, String)]) -> String {
    let Some(width) = lines.iter().map(|(label, _)| label.len()).max() else {
        return String::new();
    };
    let lines = lines
        .iter()
        .map(|(label, text)| format!("{label:width$} {text}\n"));
    format!("\n{}", lines.collect::<String>())
}

/// Whether the property can get a timeline. A property that is not required, or has the desired verdict, must have been named.
fn is_drawn(row: &PropertyResult) -> bool {
    !matches!(row.status, Status::Note | Status::Good) || row.plan.asked_by_name
}

/// Describes a counterexample without its timeline, and gives the command that shows the timeline.
fn note(case: &Replayed, options: &ReportOptions) -> String {
    let row = case.row;
    let title = format!(
        "{} is {}, with {}",
        row.name(),
        row.label(),
        cost(row, &case.trace)
    );
    format!(
        "\n{}\n\n{}\n{}\nShow it:  {}\n",
        heading(row, &title, options),
        wrapped(&case.explanation(), "", ""),
        advice_on(row),
        options.invocation.recheck(&row.plan, row.id)
    )
}

/// Renders one counterexample with its timeline. The parts that a following block or table has are left out.
fn counterexample(
    case: &Replayed,
    options: &ReportOptions,
    is_first: bool,
    detail: Detail,
) -> String {
    let (row, verbose) = (case.row, detail.is_verbose());
    let style = timeline::Style {
        width: width(),
        color: options.color,
        legend: is_first && verbose,
    };
    let heading = heading(row, &title(row, &case.trace), options);
    let drawing = case.timeline(style, verbose);

    // The drawing consists of the timeline, an empty line and the list of leases.
    let without_leases = || {
        let (timeline, _leases) = drawing
            .split_once("\n\n")
            .unwrap_or((drawing.trim_end(), ""));
        format!("{timeline}\n")
    };
    let is_about_leases = matches!(
        row.id.built_in(),
        Some(Property::GrantOverlap | Property::DoubleGrant)
    );
    let narrative = match detail {
        Detail::BeforeTable => {
            return format!("\n{heading}\n{}", without_leases());
        }
        Detail::BeforeBlock if is_first && !is_about_leases => {
            without_leases() + &notes(row, &case.trace)
        }
        Detail::BeforeBlock if is_first => drawing + &notes(row, &case.trace),
        Detail::Verbose if is_first => {
            drawing + &notes(row, &case.trace) + &excerpt(row, &case.trace)
        }
        _ => around(&drawing, row, &case.trace) + &excerpt(row, &case.trace),
    };
    format!("\n{heading}\n{narrative}{}", advice_on(row))
}

/// Returns a title such as "the shortest counterexample to lost-update: 1 pause, 20 steps". It claims only what the search
/// guarantees.
pub(crate) fn title(row: &PropertyResult, trace: &Trace) -> String {
    let (name, is_cheapest) = (row.name(), !row.search.found.may_be_suboptimal);
    let what = match row.verdict {
        Verdict::Reached(_) => format!("an example of {name}"),
        _ if trace.program().timing.is_some() => {
            if is_cheapest || trace.faults().total() == 0 {
                format!("a counterexample to {name} with the fewest faults")
            } else {
                format!("a counterexample to {name}, perhaps not with the fewest faults")
            }
        }
        // For a counterexample that ends in an endless loop, the search minimises the faults and steps before the loop. Another
        // counterexample may have a shorter loop.
        _ if is_cheapest && trace.loop_from.is_some() => {
            format!("the counterexample to {name} that reaches its loop soonest")
        }
        _ if is_cheapest => format!("the shortest counterexample to {name}"),
        _ => format!("a counterexample, perhaps not the shortest, to {name}"),
    };
    format!("{what}: {}", cost(row, trace))
}

fn heading(row: &PropertyResult, title: &str, options: &ReportOptions) -> String {
    let paint = options.paint();
    let heading = ruled(title);
    match row.status {
        Status::Finding | Status::Note => paint.note(&heading),
        Status::Good => paint.good(&heading),
        _ => paint.bad(&heading),
    }
}

/// Returns the faults and the length of a counterexample, such as "1 pause, 20 steps". The timeline of a storage check shows only a
/// few of the steps, so the steps are not counted there.
fn cost(row: &PropertyResult, trace: &Trace) -> String {
    let steps = counted(trace.steps.len(), "step");
    let store = trace.program().storage;
    let delay = store.and_then(|store| trace.program().network.delay(store));
    let only_fault = row.model().storage_faults.only;
    let has_late_messages = delay.is_some_and(|delay| delay.endless)
        || matches!(
            only_fault,
            Some(SingleFault::CutOff | SingleFault::LateMessages)
        );
    if !fencepost_check::plan::faults::are_relevant(trace.program()) {
        steps
    } else if trace.faults().total() == 0 && has_late_messages {
        "only message delays".to_owned()
    } else if store.is_some() {
        trace.faults().to_string()
    } else {
        format!("{}, {steps}", trace.faults())
    }
}

fn advice_on(row: &PropertyResult) -> String {
    match advice::of_finding(row) {
        Some(advice) => format!("\n{}\n", wrapped(advice, "", "")),
        None => String::new(),
    }
}
