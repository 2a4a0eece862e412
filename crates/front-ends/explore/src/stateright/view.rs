//! What stateright's page shows for a state. It inserts the result of [`panel`] as HTML, and the rest as text.
//!
//! A *goal* is a property that should be reachable, and a *tolerated* violation does not fail the check. The *listing* has the
//! check's verdicts. An *address* is the URL fragment that opens a path.

use fencepost_check::verdict::verdict_words::TOLERATED;
use fencepost_report::counterexample::address::fragment;
use fencepost_report::html::panels;
use fencepost_search::Counterexample;
use serde::Serialize;

use super::state::State;
use crate::listing::Listing;

pub(crate) const STYLE: [&str; 3] = [
    panels::STYLE,
    include_str!("../page/shared.css"),
    include_str!("view.css"),
];

/// Returns the label of the action with this index, which leads from `from` to `state`, and names the properties that it violates.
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
            it if state.content.is_tolerated(it) => format!("{label} [tolerated: {}]", it.id),
            it => format!("{label} [violates {}]", it.id),
        })
}

/// The counterexamples that end in the state, then its variables.
pub(super) fn text(state: &State) -> String {
    let choices = state.choices();
    let mut text = String::new();
    for finding in state.content.ending_at(&choices) {
        let info = state.content.info(finding.property);
        let verdict = if state.content.is_tolerated(info) && !info.is_goal() {
            TOLERATED
        } else {
            finding.verdict
        };
        text += &format!("{}: {verdict}\n", finding.property);
        match finding.loop_from().map(|from| choices.len() - from) {
            None | Some(0) => {}
            Some(1) => text += "The last action repeats forever.\n",
            Some(count) => text += &format!("The last {count} actions repeat forever.\n"),
        }
    }
    text += &state.describe(true);
    if state.content.product.world.program.timing.is_some() {
        text += "\nOnly some of the possible delays are listed, so stateright's search is not a \
             proof.\n";
    }
    text
}

/// `page.mjs` depends on the field names.
#[derive(Serialize)]
pub(crate) struct Panel {
    pub html: String,
    pub numbers: Vec<String>,
    pub timeline: String,
}

impl Panel {
    /// The result and the verdicts, for the state at this address.
    pub(crate) fn of_listing(listing: &Listing, timeline: String) -> Panel {
        Panel {
            html: format!(
                "<div class=\"entry\">{}{}</div>",
                listing.header, listing.table
            ),
            numbers: Vec::new(),
            timeline,
        }
    }

    /// Returns the panel with its own styles and link, for a client that does not have the page's style sheet and menu.
    pub(crate) fn with_style(&self) -> String {
        format!(
            "<style>{}</style><div class=\"fencepost\"><a href=\"../{}\">Open this path in the timeline</a>{}</div>",
            STYLE.concat(),
            self.timeline,
            self.html
        )
    }
}

/// The verdicts in the initial state, and otherwise the path to this state.
pub(super) fn panel(listing: &Listing, state: &State) -> Panel {
    let content = &state.content;
    let mut path = Counterexample {
        choices: state.choices(),
        loop_from: None,
    };
    let (address, length) = (fragment(&path), path.choices.len());
    let explained =
        (length > 0).then(|| content.explain(&path.choices, &state.path(), state.position()));
    let Some(explained) = explained.flatten() else {
        return Panel::of_listing(listing, address);
    };
    path.loop_from = explained.loop_from;
    let link = |taken| format!("{address}?offset={}", length - taken);
    Panel {
        html: explained.header() + &explained.panels(&link).html(),
        numbers: explained.numbers(),
        timeline: fragment(&path),
    }
}
