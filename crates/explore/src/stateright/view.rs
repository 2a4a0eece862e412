//! What stateright's page shows for a state. It inserts the result of [`panel`] as HTML, and the rest as text.

use std::fmt::Write as _;

use fencepost_report::address::fragment;
use fencepost_report::html::panels;
use fencepost_report::html::parts::prose;
use fencepost_search::Counterexample;
use fencepost_semantics::choice::Choice;

use super::state::State;
use crate::explained::Violation;

/// stateright's page has no other place for a style sheet than the panel.
const STYLE: [&str; 2] = [panels::STYLE, include_str!("view.css")];

/// To open a link, the page requests a panel for every successor of every prefix. A timed path with more steps is
/// therefore only drawn if it ends with a violation.
const MAX_DRAWN_STEPS: usize = 100;

/// An action of this state, and the properties it violates.
pub(super) fn label(from: &State, index: usize, state: &State) -> String {
    if let Some(error) = &state.error {
        return format!("error: {error}");
    }
    let action = from.label(index).expect("the action has been executed");
    state
        .violated()
        .into_iter()
        .fold(action.to_owned(), |label, property| match property {
            it if it.is_goal() => format!("{label} [reaches {}]", it.id),
            it if it.has_examples() => label,
            it => format!("{label} [violates {}]", it.id),
        })
}

/// The counterexamples that end in the state, then its variables.
pub(super) fn text(state: &State) -> String {
    let choices = state.choices();
    let mut text = String::new();
    for finding in state.content.ending_at(&choices) {
        text += &format!("{}: {}\n", finding.property, finding.verdict);
        match finding.loop_from().map(|from| choices.len() - from) {
            None | Some(0) => {}
            Some(1) => text += "The last action repeats forever.\n",
            Some(count) => text += &format!("The last {count} actions repeat forever.\n"),
        }
    }
    text += &state.describe(true);
    if state.content.product.world.program.timing.is_some() {
        text += "\nOnly some delays are offered, so stateright's search proves nothing.\n";
    }
    text
}

/// The verdicts in the initial state, and otherwise the path to this state.
pub(super) fn panel(state: &State) -> String {
    let choices = state.choices();
    let body = match choices.is_empty() {
        true => entry(state),
        false => path(state, choices),
    };
    format!(
        "<style>{}</style><div class=\"fencepost\">{body}</div>",
        STYLE.concat()
    )
}

fn entry(state: &State) -> String {
    let search = match state.content.is_small {
        true => "It has started by itself; if it stands still, press <b>Run to completion</b>",
        false => {
            "It says \"Searching\" until you press <b>Run to completion</b>, which can take long"
        }
    };
    format!(
        "<div class=\"entry\">{}<p>These verdicts are those of Fencepost's check, which has ended. Open a counterexample with \
         <i>show</i>, or build a path under <b>Next Action Choices</b>.</p>\
         <p><b>Properties</b> belongs to stateright's own search, which you do not need for that. {search}.</p></div>",
        state.content.overview
    )
}

fn path(state: &State, choices: Vec<Choice>) -> String {
    let (content, actions) = (&state.content, state.path());
    let steps: usize = actions.iter().map(|it| it.events.len()).sum();
    let is_drawn = content.product.world.program.timing.is_none()
        || steps <= MAX_DRAWN_STEPS
        || content.ending_at(&choices).next().is_some()
        || state.violated().iter().any(|it| !it.has_examples());
    let explained = is_drawn.then(|| content.explain(&choices, &actions, state.position()));
    let explained = explained.flatten();
    let mut path = Counterexample {
        choices,
        loop_from: None,
    };
    let (address, length) = (fragment(&path), path.choices.len());
    path.loop_from = explained.as_ref().and_then(|it| it.loop_from);
    let mut html = format!(
        "<p class=\"links\"><a href=\"#/steps/0\">All verdicts</a> \
         <a class=\"timeline\" href=\"/{}\">Open this path in the timeline</a></p>",
        fragment(&path)
    );
    match explained {
        Some(explained) => {
            html += &causes(&explained.violations);
            let link = |taken| format!("{address}?offset={}", length - taken);
            html + &explained.panels(&link).html()
        }
        None => html + "<p>This path is too long to draw here. The timeline draws it.</p>",
    }
}

/// Only the first cause is unfolded.
fn causes(violations: &[Violation]) -> String {
    let mut html = String::new();
    for it in violations {
        let open = if html.is_empty() { " open" } else { "" };
        let _ = write!(
            html,
            "<details class=\"cause\"{open}><summary>{}: <span class=\"verdict {verdict}\">{verdict}</span></summary> {}</details>",
            it.property,
            prose(&it.cause),
            verdict = it.verdict,
        );
    }
    html
}
