//! [`Problem`]: what is wrong with a step, and how to correct it.

pub(crate) struct Problem {
    pub title: String,
    pub help: String,
}

pub(crate) fn problem(title: impl Into<String>, help: impl Into<String>) -> Option<Problem> {
    Some(Problem {
        title: title.into(),
        help: help.into(),
    })
}
