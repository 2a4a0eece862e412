//! The `action`s of services.
//!
//! Both a `when` rule and an `action` are an [`InternalAction`]. A rule must run by its deadline. An `action` is
//! *optional*: it has no deadline and no priority, so it never holds up a tick, and no fairness applies to it.

use crate::program::{InternalAction, Program};

/// Whether this is an `action`, and not a `when` rule.
#[must_use]
#[inline]
pub fn is_optional(program: &Program, action: &InternalAction) -> bool {
    program
        .annotations()
        .optional_actions
        .contains(&action.code)
}

/// Whether some service has an `action`.
#[must_use]
#[inline]
pub fn has_actions(program: &Program) -> bool {
    !program.annotations().optional_actions.is_empty()
}
