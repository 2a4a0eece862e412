//! [`Problem`]: what is wrong with a step of a job, and how the user can correct it.

pub(crate) struct Problem {
    pub title: String,
    pub help: String,
}

/// Always returns `Some`, so that a check that returns `Option<Problem>` can end with `return problem(…)`.
pub(crate) fn problem(title: impl Into<String>, help: impl Into<String>) -> Option<Problem> {
    Some(Problem {
        title: title.into(),
        help: help.into(),
    })
}
