//! What stateright's page shows for a state. It inserts the drawing as HTML and the rest as text.

use fencepost_search::Counterexample;
use fencepost_trace::time;

use super::state::State;
use crate::explore::address::fragment;

/// stateright's page has no other place for a style sheet than beside the drawing.
const STYLE: &str = concat!(
    include_str!("../page/diagram.css"),
    include_str!("view.css")
);

/// To open a link, the page requests a drawing of every successor of every prefix. A timed path with more steps is
/// therefore only drawn if it is a whole counterexample.
const MAX_DRAWN_STEPS: usize = 100;

/// The action that led to this state, and the properties it violates.
pub(super) fn label(state: &State) -> String {
    if let Some(error) = &state.error {
        return format!("error: {error}");
    }
    let (trace, mut action) = state
        .content
        .ending(&state.path())
        .expect("the action has been executed");
    if trace.program().timing.is_some() {
        action = format!(
            "[{}] {action}",
            time::short(trace.program(), trace.last_tick())
        );
    }
    let action = state.content.rounding.apply(&action);
    state
        .violated()
        .into_iter()
        .fold(action, |label, property| match property {
            it if it.is_goal() => format!("{label} [reaches {}]", it.id),
            it if it.has_examples() => label,
            it => format!("{label} [violates {}]", it.id),
        })
}

/// The explanation of each counterexample that ends in the state, then its variables.
pub(super) fn text(state: &State) -> String {
    let choices = state.choices();
    let mut text = String::new();
    for finding in state.content.ending_at(&choices) {
        text += &format!("{}: {}\n", finding.property, finding.verdict);
        let loop_from = finding.path.as_ref().and_then(|path| path.loop_from);
        match loop_from.map(|from| choices.len() - from) {
            None | Some(0) => {}
            Some(1) => text += "The last action repeats forever.\n",
            Some(count) => text += &format!("The last {count} actions repeat forever.\n"),
        }
        text.extend(finding.explanation.iter().map(|why| format!("{why}\n")));
        text += "\n";
    }
    text += &state.describe(true);
    if state.content.product.world.program.timing.is_some() {
        text += "\nOnly some delays are offered, so stateright's search proves nothing.\n";
    }
    text
}

/// The timeline of the path to this state, with a link to the same path on the timeline page.
pub(super) fn drawing(state: &State) -> String {
    let choices = state.choices();
    let (content, path) = (&state.content, state.path());
    let steps: usize = path.iter().map(|it| it.events.len()).sum();
    let trace = match content.product.world.program.timing {
        Some(_) if steps > MAX_DRAWN_STEPS => content.counterexample(&choices),
        _ => content.trace(&choices, &path),
    };
    let loop_from = content
        .ending_at(&choices)
        .find_map(|it| it.path.as_ref()?.loop_from);
    let link = format!(
        "<a href=\"/{}\">Open this path in the timeline</a>",
        fragment(&Counterexample { choices, loop_from })
    );
    let Some(trace) = trace else { return link };
    let diagram = content.diagram(&trace).html();
    format!("<style>{STYLE}</style><div class=\"drawing\">{diagram}</div>{link}")
}
