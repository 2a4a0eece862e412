//! Gives each action of a state a label, so that no two labels are the same.
//!
//! An *action* is one of the next steps that the user can choose on a page, and a *path* is the
//! list of actions taken so far. If several actions have the same description, their labels get a
//! remark in parentheses about how they differ.

use fencepost_trace::details::StepDetails;
use fencepost_trace::rounding::with_precision;
use fencepost_trace::{Trace, time};

use crate::content::Content;
use crate::position::Action;

/// An action that has been tried at the end of a path.
pub(super) struct Tried {
    /// A replay of the execution that ends with the steps of this action.
    pub trace: Trace,
    pub label: String,
}

impl Tried {
    /// The label, preceded by the time at which the action ends.
    pub(super) fn with_time(&self, content: &Content) -> String {
        let shown = with_precision(&self.trace, &content.precision);
        let time = time::instant(shown.program(), shown.last_tick());
        format!("[{time}] {}", self.label)
    }
}

/// The details that can distinguish two actions, in the order in which they are tried: the calls,
/// the changed variables, and the source lines.
const DIFFERENCES: [fn(&StepDetails) -> Vec<String>; 3] = [
    |it| it.calls.iter().map(ToString::to_string).collect(),
    |it| it.changes.iter().map(ToString::to_string).collect(),
    |it| it.lines.iter().map(|it| it.text.clone()).collect(),
];

impl Content {
    /// Tries each of the `actions` after `path`, and returns one entry for each action. The entry
    /// is `None` if the action causes an error in the model.
    pub(super) fn choices(&self, path: &[Action], actions: &[Action]) -> Vec<Option<Tried>> {
        let choice = |action: &Action| {
            let (trace, label) = self.ending(&[path, std::slice::from_ref(action)].concat())?;
            Some(Tried { trace, label })
        };
        let mut choices = Vec::from_iter(actions.iter().map(choice));
        let mut all = Vec::from_iter(choices.iter_mut().flatten());
        for difference in DIFFERENCES {
            qualify(&mut all, |group| {
                let details = |it: &Trace| self.details(it, 0..it.steps.len());
                let facts = Vec::from_iter(group.iter().map(|it| difference(&details(&it.trace))));
                // A fact helps to distinguish actions only if some action of the group does not
                // have it.
                let is_own = |fact: &&String| facts.iter().any(|it| !it.contains(fact));
                let own = |it: &Vec<String>| Vec::from_iter(it.iter().filter(is_own).cloned());
                facts.iter().map(|it| own(it).join("; ")).collect()
            });
        }
        // Actions that still have the same label are numbered, as in "1 of 2".
        qualify(&mut all, |group| {
            let number = |it| format!("{it} of {}", group.len());
            (1..=group.len()).map(number).collect()
        });
        choices
    }
}

/// Finds each group of actions that share a label, and appends a remark to each label. `remarks`
/// returns one remark for each member of a group.
fn qualify(all: &mut [&mut Tried], remarks: impl Fn(&[&mut Tried]) -> Vec<String>) {
    all.sort_by(|one, other| one.label.cmp(&other.label));
    let groups = all.chunk_by_mut(|one, next| one.label == next.label);
    for group in groups.filter(|it| it.len() > 1) {
        let remarks = remarks(group);
        for (choice, remark) in group.iter_mut().zip(remarks) {
            if !remark.is_empty() {
                choice.label += &format!(" ({remark})");
            }
        }
    }
}
