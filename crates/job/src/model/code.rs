//! [`Code`]: the text of the service, and the meaning of its actions.

use indexmap::IndexMap;

use super::event::Event;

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
