//! Selects the library components that implement `[lock]` and `[resource]`.
//!
//! A short-form model has only settings, and is expanded to a model with code. A *component* is the
//! code of a service from the built-in library.

use super::shape::{Short, Step};
use crate::fencing::Fencing;
use crate::library::{ASKING_STORE, Component, LOCK, LOCK_AND_STORE, STORE, VERSIONED_STORE};

pub(super) struct Service {
    pub name: &'static str,
    pub servers: u8,
    pub component: &'static Component,
    /// Whether a restart loses all state except the protected value.
    is_volatile: bool,
}

/// The services of the model: a lock and a store. With the rule `owner`, a single service is both
/// the lock and the store.
pub(super) fn of(short: &Short) -> Vec<Service> {
    let store = |component| Service {
        name: "store",
        servers: 1,
        component,
        is_volatile: !short.lock.is_durable && short.fencing == Fencing::Owner,
    };
    let lock = Service {
        name: "lock",
        servers: short.lock.servers,
        component: LOCK,
        is_volatile: !short.lock.is_durable,
    };
    let mut steps = short.clients.iter().flat_map(|client| &client.program);
    let has_read = steps.clone().any(|step| *step == Step::Read);
    // `seal` presents the client's token to the store before the client reads.
    let has_token = has_read || steps.any(|step| *step == Step::Seal);
    match short.fencing {
        Fencing::Off | Fencing::On | Fencing::Reads | Fencing::Strict if has_token => {
            vec![lock, store(STORE)]
        }
        Fencing::Cas if has_read => vec![lock, store(VERSIONED_STORE)],
        Fencing::Owner => vec![store(LOCK_AND_STORE)],
        // This store is for the rule `ask`. It is also used if no program would use the token or
        // the version of another store.
        _ => vec![lock, store(ASKING_STORE)],
    }
}

impl Service {
    /// The component's code, without unused operations.
    pub(super) fn code(&self, clients: &[String]) -> String {
        let is_called = |operation: &str| {
            let call = format!("{}.{operation}", self.name);
            clients.iter().any(|code| calls(code, &call))
        };
        let blocks = self.component.code.split("\n\n");
        let kept: Vec<&str> = blocks
            .filter(|block| operation(block).is_none_or(is_called))
            .map(|block| block.trim_end_matches('\n'))
            .collect();
        let code = kept.join("\n\n") + "\n";
        // Make the state volatile, but move the protected value to a durable block of its own.
        if self.is_volatile {
            code.replace("\nstate\n", "\nvolatile state\n")
                .replace("\n  value: data", "\n\nstate\n  value: data")
        } else {
            code
        }
    }
}

/// The name of the operation that a block of code declares, if it declares an operation.
fn operation(block: &str) -> Option<&str> {
    let rest = block.strip_prefix("operation ")?;
    rest.split(['(', ' ', '\n']).next()
}

/// Whether the code contains this call, and not only a call with a longer name that starts the same
/// way.
fn calls(code: &str, call: &str) -> bool {
    let is_name_char = |c: char| c.is_ascii_alphanumeric() || c == '-' || c == '_';
    code.match_indices(call)
        .any(|(place, _)| !code[place + call.len()..].starts_with(is_name_char))
}
