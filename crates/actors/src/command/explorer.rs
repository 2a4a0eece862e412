//! Shows a checked system in stateright's Explorer.

use fencepost_escape::markup;
use stateright::{Model, Path, Property};

use crate::model::Action;
use crate::report::{Entry, Report};
use crate::semantics::handlers::Checkable;
use crate::state::State;
use crate::system::System;

/// The system without its properties: the Explorer says "Safety holds" of any that it has not searched itself. The
/// report's verdicts stand above the drawing instead.
pub(super) struct Viewer<A: Checkable> {
    system: System<A>,
    report: Report,
}

/// Hides the status and the properties of the Explorer's own search, which does not run.
const STYLE: &str = "<style>.main-flex-left > :not(h2, h2 ~ *) { display: none }</style>";

/// The fragment of the address at which the Explorer shows the entry's execution.
pub(super) fn link(entry: &Entry) -> Option<String> {
    let (path, _) = entry.execution.as_ref()?;
    Some(
        path.iter()
            .fold("#/steps/0".to_owned(), |link, it| format!("{link}/{it}")),
    )
}

impl<A: Checkable> Viewer<A> {
    pub(super) fn new(system: System<A>, report: Report) -> Self {
        Viewer { system, report }
    }
}

impl<A: Checkable> Model for Viewer<A> {
    type State = State<A>;
    type Action = Action;

    fn init_states(&self) -> Vec<State<A>> {
        self.system.init_states()
    }

    fn actions(&self, state: &State<A>, actions: &mut Vec<Action>) {
        self.system.actions(state, actions);
    }

    fn next_state(&self, state: &State<A>, action: Action) -> Option<State<A>> {
        self.system.next_state(state, action)
    }

    /// The page fails without a property. This one ends the Explorer's own search at once.
    fn properties(&self) -> Vec<Property<Self>> {
        vec![Property::sometimes(
            "starts; choose Init 0 to see the verdicts",
            |_, _| true,
        )]
    }

    fn format_action(&self, action: &Action) -> String {
        self.system.format_action(action)
    }

    fn format_step(&self, state: &State<A>, action: Action) -> Option<String> {
        self.system.format_step(state, action)
    }

    fn as_svg(&self, path: Path<State<A>, Action>) -> Option<String> {
        let mut html = STYLE.to_owned();
        for entry in &self.report.entries {
            let text = format!("<b>{}</b> {}", markup(&entry.name), markup(&entry.summary));
            html += &match link(entry) {
                Some(link) => format!("<div><a href='{link}'><u>{text}</u></a></div>"),
                None => format!("<div>{text}</div>"),
            };
        }
        html += "<details style='white-space:pre-wrap'><summary>Bounds and assumptions</summary>";
        html.extend(self.report.assumptions.lines().map(|it| markup(it) + "\n"));
        Some(html + "</details>" + &self.system.as_svg(path)?)
    }
}
