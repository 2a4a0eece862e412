//! The size of the finite domains over which tables and binders range.

use fencepost_language::program::{Domain, Program};

pub(super) fn size(program: &Program, domain: &Domain) -> usize {
    match domain {
        Domain::Client => program.clients.len(),
        Domain::Server(service) => usize::from(program.services[usize::from(*service)].servers),
        Domain::Number(low, high) => usize::try_from(high - low + 1).unwrap_or(0),
        Domain::Choice(words) => usize::from(*words),
        Domain::YesNo => 2,
    }
}
