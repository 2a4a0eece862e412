//! The rows in which a role, such as that of the primary, passes from one server to another.
//!
//! These rows belong to the *outline*, the short form of a counterexample's timeline. A *role* is a variable of a whole service
//! whose value is a server, such as `primary`.

use fencepost_language::program::Type;
use fencepost_language::program::initial_state::VariableOwner;

use super::{Column, Moment, Outline};
use crate::changes;

/// How a variable that names no server is shown.
const NONE: &str = "none";

impl Outline<'_> {
    /// Adds a row such as "redis 2 becomes the primary" for each change of a role. A change from or to `none`, such as the first
    /// choice of a server, does not get a row.
    pub(super) fn add_changes_of_role(&mut self) {
        let (trace, program) = (self.trace, self.program);
        for position in 0..trace.steps.len() {
            for service in program.services.keys() {
                for change in changes::of_service(trace, position, service) {
                    if change.owner == VariableOwner::Service(service)
                        && matches!(change.ty, Type::Server(_))
                        && change.old != NONE
                        && change.value != NONE
                    {
                        let text = format!("{} becomes the {}", change.value, change.name);
                        self.add(Moment::start(position), Column::Service(service), text);
                    }
                }
            }
        }
    }
}
