//! The help of an error: a sentence for the reader, and the changes that an editor can offer.
//!
//! The *underlined* text is the part of the file that the error points to. The *code* of a suggestion is the text that it adds or
//! removes.

/// What to do with the code of a [`Suggestion`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Change {
    /// Write the code in place of the underlined text, one of its words, or its statement.
    Replace,
    /// Remove the code from the underlined line.
    Remove,
    /// Add the code after the underlined text.
    Append,
    /// Add this `key = value` to the underlined table.
    AddKey,
    /// Add this table at the end of the file.
    AddTable,
    /// End the underlined string with these quotes.
    CloseString,
    /// Add this declaration under `state`.
    Declare,
}

/// A change that may correct an error.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Suggestion {
    /// What to do.
    pub change: Change,
    /// The text to add or remove.
    pub code: String,
}

/// Identifies the cause of an error, so that a caller that knows more about the situation can recognise the error and give better
/// help.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Cause {
    /// A duration has a unit, but the model counts ticks.
    NeedsStep,
    /// An option sets the rule of a store, but the model has no such rule.
    NoRuleToSet,
}

/// One line of help. A string converts to help without suggestions.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Help {
    /// The sentence.
    pub text: String,
    /// The suggested changes. They are alternatives, so at most one of them should be applied.
    pub suggestions: Vec<Suggestion>,
    /// The cause that this help is about. It is set only for the causes that callers look for.
    pub cause: Option<Cause>,
}

impl Help {
    /// Suggests the change with each of the `codes`. They also fill any `{}` in the sentence, in order.
    pub fn new(change: Change, sentence: &str, codes: &[&str]) -> Help {
        let mut parts = sentence.splitn(codes.len() + 1, "{}");
        let mut help = Help::from(parts.next().unwrap_or_default());
        for &code in codes {
            help.text
                .extend(parts.next().map(|rest| [code, rest].concat()));
            let code = code.to_owned();
            help.suggestions.push(Suggestion { change, code });
        }
        help
    }

    /// [`Help::new`] for replacements.
    pub fn replace(sentence: &str, codes: &[&str]) -> Help {
        Help::new(Change::Replace, sentence, codes)
    }

    /// A sentence that helps with this cause.
    pub fn with_cause(cause: Cause, sentence: &str) -> Help {
        Help {
            cause: Some(cause),
            ..Help::from(sentence)
        }
    }

    /// Returns the help that tells the user to write `code` instead of the underlined text.
    pub fn write(code: &str) -> Help {
        Help::replace("write `{}`", &[code])
    }
}

impl<T: Into<String>> From<T> for Help {
    fn from(text: T) -> Help {
        Help {
            text: text.into(),
            suggestions: Vec::new(),
            cause: None,
        }
    }
}
