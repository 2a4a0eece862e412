//! [`Code`]: the text of the service, and the meaning of its actions.

use indexmap::IndexMap;

use super::event::Event;
use crate::harm::Harm;

#[derive(Default)]
pub(super) struct Code {
    pub text: String,
    /// By the name of the action or fault.
    pub events: IndexMap<String, Event>,
}

impl Code {
    /// A comment above the next block.
    pub(super) fn comment(&mut self, text: &str) {
        self.text += &format!("\n# {text}");
    }

    pub(super) fn block(&mut self, head: &str, body: &[String]) {
        self.text += &format!("\n{head}\n");
        self.text
            .extend(body.iter().map(|line| format!("  {line}\n")));
    }

    /// `head` is `action NAME` or `fault NAME`, and then its binders and its condition.
    pub(super) fn event(&mut self, event: Event, head: &str, body: &[String]) {
        let name = head.split(' ').nth(1).unwrap_or_default();
        self.events.insert(name.to_owned(), event);
        self.block(head, body);
    }
}

/// An `if` with one statement.
pub(super) fn when(condition: &str, statement: &str) -> [String; 2] {
    [format!("if {condition}"), format!("  {statement}")]
}

/// In parentheses if there are several. `None` if there is none.
pub(super) fn any_of(conditions: impl IntoIterator<Item = String>) -> Option<String> {
    match &Vec::from_iter(conditions)[..] {
        [] => None,
        [only] => Some(only.clone()),
        all => Some(format!("({})", all.join(" or "))),
    }
}

/// The variable that records a harm which one step does.
pub(super) fn flag(harm: Harm) -> Option<&'static str> {
    match harm {
        Harm::LostUpdate => Some("has-lost-update"),
        Harm::StaleOverwrite => Some("has-overwritten"),
        Harm::StaleDecision => Some("has-acted-late"),
        Harm::DuplicateEffect => Some("has-repeated"),
        Harm::LostWork | Harm::StaleCache | Harm::StuckLock => None,
    }
}

/// Without a branch, so that the search for another harm can leave out what only this one reads.
pub(super) fn record(harm: Harm, condition: &str) -> String {
    let flag = flag(harm).unwrap_or_default();
    format!("{flag} = {flag} or {condition}")
}
