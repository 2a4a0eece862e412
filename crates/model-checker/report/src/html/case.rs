//! The HTML section for one counterexample: explanation, drawing, steps, and tables of writes and leases.
//!
//! A `case` is a counterexample that has been replayed, so that all its states are known, and its `row` is the result for the
//! violated property. An *episode* is a range of steps that is shown as one item: a single step, a wait, or steps that repeat.
//! A *comparison* is the same schedule with a fix or with the options of `--compare`.

use std::ops::Range;

use fencepost_check::advice::compare::Comparison;
use fencepost_semantics::property::CheckSet;
use fencepost_trace::escape::markup;
use fencepost_trace::rounding::rounded;
use fencepost_trace::timeline::{self, audit};
use fencepost_trace::{capital, time};

use super::figure::Steps;
use super::moves::marks;
use super::panels::{Panels, Tab};
use super::parts::{cell, prose, table};
use super::severity::{is_failure, notes};
use crate::counterexample::{explanation, finding};
use crate::hints::advice;
use crate::tables::property_table;
use crate::{Invocation, Replayed};

/// Two drawings of this width fill the page.
pub(super) const WIDTH: f64 = 690.0;

/// Renders the section. `is_in_block` says that the closing block above the section already has the counterexample's cause. The
/// section then has only notes, which stand below the drawing.
pub(super) fn section(
    case: &Replayed<'_>,
    comparison: Option<&Comparison>,
    id: &str,
    is_in_block: bool,
    invocation: &Invocation,
) -> String {
    let case = &Replayed {
        trace: rounded(&case.trace).into_owned(),
        ..*case
    };
    let [above, below] = if is_in_block {
        [
            String::new(),
            story(case, &explanation::notes(case.row, &case.trace), invocation),
        ]
    } else {
        [story(case, &case.explanation(), invocation), String::new()]
    };
    [
        format!("<section class=\"case\" id=\"{id}\">\n"),
        heading(case),
        above,
        execution(case, comparison, id, steps(case)),
        below,
        writes(case),
        leases(case),
        "</section>\n".to_string(),
    ]
    .concat()
}

/// An empty bar, which the page's script fills with the selected step and the buttons.
const BAR: &str = "<div class=\"bar\"><h3 class=\"now\" aria-live=\"polite\"></h3><nav aria-label=\"Steps\"></nav></div>\n";

fn heading(case: &Replayed<'_>) -> String {
    format!(
        "<h2>{} <small class=\"hint\">{}</small></h2>\n",
        markup(&capital(&finding::title(case.row, &case.trace))),
        markup(&case.check.plan.configuration_name()),
    )
}

/// Renders the meaning of the violation, its explanation, any advice, and the command that shows it again.
fn story(case: &Replayed<'_>, explanation: &str, invocation: &Invocation) -> String {
    let meaning = property_table::meaning(case.row);
    let advice = advice::of_finding(case.row);
    let advice = advice.map(|advice| format!("<p>{}</p>\n", prose(advice)));
    // The CSS class `beyond` marks a violation that does not fail the check.
    let beyond = if is_failure(case.check, case.row) {
        ""
    } else {
        " beyond"
    };
    format!(
        "<div class=\"story{beyond}\"><p><strong>{}.</strong> {}</p>\n{}\
         <p>Show it again: <code>{}</code></p></div>\n",
        markup(&capital(&meaning)),
        prose(&explanation.replace('\n', " ")),
        advice.unwrap_or_default(),
        markup(&invocation.recheck(&case.row.plan, case.row.id)),
    )
}

/// Renders the drawing with its tabs. A drawing that is too tall for a sheet of paper is printed as a text timeline.
fn execution(
    case: &Replayed<'_>,
    comparison: Option<&Comparison>,
    id: &str,
    steps: String,
) -> String {
    let (trace, check) = (&case.trace, case.row.check());
    let panels = Panels {
        id,
        trace,
        width: WIDTH,
        notes: &notes(case.check),
        violated: Some(check),
        sources: &case.row.model().sources,
        steps: Steps {
            ranges: &trace.episodes(),
            link: &|taken| format!("#{id}/{taken}"),
        },
        comparison,
    };
    // `true` adds the frames that mark where the comparison differs.
    let figure = panels.own(true);
    let html = panels.with(
        &figure,
        Some(Tab {
            name: "walk",
            title: "Steps".to_owned(),
            html: steps,
        }),
    );
    let mut html = format!("<div>{html}{BAR}</div>");
    if figure.is_tall() {
        let marked = CheckSet::from_iter([check]);
        let text = timeline::draw_marked(trace, marked, timeline::Style::default());
        html += &format!("<pre class=\"on-paper\">{}</pre>\n", markup_lines(&text));
    }
    html
}

fn markup_lines(text: &str) -> String {
    let lines: Vec<_> = text.lines().map(markup).collect();
    lines.join("\n")
}

/// Renders the list of steps. The page's script turns each item into a button that shows the resulting state.
fn steps(case: &Replayed<'_>) -> String {
    let step = |episode: Range<usize>| {
        let step = &case.trace.steps[episode.end - 1];
        let marks = marks(case, step.violated);
        let begins = case.trace.loop_from == Some(episode.start);
        let begins = if begins {
            "<em class=\"mark\">repeats forever from here</em>"
        } else {
            ""
        };
        let number = match episode.len() {
            1 => episode.end.to_string(),
            _ => format!("{}–{}", episode.start + 1, episode.end),
        };
        format!(
            "<li><b class=\"step-number\">{number}</b> <span class=\"time\">t={}</span> <span class=\"what\">{}</span> {marks}{begins}</li>\n",
            time::short(case.trace.program(), step.seen_at()),
            markup(&case.trace.describe_episode(episode))
        )
    };
    let steps = case.trace.episodes().into_iter();
    let list: String = steps.map(step).collect();
    format!(
        "<div class=\"state scrolls\"></div>\n\
         <ol class=\"steps\" aria-label=\"Steps\">\n<li class=\"start\"><span class=\"what\">the beginning</span></li>\n\
         {list}</ol>\n"
    )
}

/// Renders the table of writes. It has only the writes of episodes that consist of a single step.
fn writes(case: &Replayed<'_>) -> String {
    let (program, episodes) = (case.trace.program(), case.trace.episodes());
    let writes = case.trace.writes_at(
        episodes
            .iter()
            .filter(|it| it.len() == 1)
            .map(|it| it.start),
    );
    let hint = program.timing.as_ref().map_or(
        "",
        |_| "<p class=\"hint\">Writes among repeated steps (×N) are not listed.</p>\n",
    );
    if writes.is_empty() {
        return "<h3>Writes</h3>\n<p>Nothing was written.</p>\n".to_string();
    }
    let rows: Vec<_> = writes
        .into_iter()
        .map(|write| {
            let token = write
                .token
                .map_or("none".to_string(), |token| token.to_string());
            let marks = marks(case, write.violated);
            let answer = match write.refused {
                Some(why) => format!("rejected: {why}"),
                None => "accepted".to_string(),
            };
            format!(
                "<tr>{}<th scope=\"row\">{}</th>{}{}{}{}{}<td>{} {marks}</td></tr>",
                cell(&time::short(program, write.tick), "number"),
                markup(&write.client),
                cell(&token, "number"),
                cell(&write.lease, ""),
                cell(&write.read, ""),
                cell(&write.wrote, ""),
                cell(&write.before, ""),
                markup(&answer)
            )
        })
        .collect();
    let time = capital(time::title(program));
    let titles = [
        time.as_str(),
        "Client",
        "Token",
        "Its lease at that instant",
        "Value that it had read",
        "Value that it wrote",
        "Previous value",
        "Response",
    ];
    format!(
        "<h3>Writes, with their clients and tokens</h3>\n{hint}{}",
        table(&titles, &rows)
    )
}

fn leases(case: &Replayed<'_>) -> String {
    if case.trace.program().clients.is_empty() {
        return String::new();
    }
    let rows: Vec<_> = audit::rows(&case.trace)
        .into_iter()
        .map(|[client, interval, token, end, servers]| {
            let token = token.trim_start_matches("token ");
            format!(
                "<tr><th scope=\"row\">{}</th>{}{}{}{}</tr>",
                markup(&client),
                cell(&interval, "number"),
                cell(token, "number"),
                cell(&end, ""),
                cell(&servers, "")
            )
        })
        .collect();
    let titles = ["Client", "Interval", "Token", "How it ended", "Granted by"];
    let list = if rows.is_empty() {
        String::new()
    } else {
        table(&titles, &rows)
    };
    format!(
        "<h3>Leases granted (an interval includes its start, but not its \
         end)</h3>\n{list}<p><strong>{}</strong></p>\n",
        markup(audit::verdict(&case.trace))
    )
}
