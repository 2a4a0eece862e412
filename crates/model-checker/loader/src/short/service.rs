//! Selects the library components that implement `[lock]` and `[resource]`.

use super::shape::{Short, Step};
use crate::fencing::Fencing;
use crate::library::{ASKING_STORE, Component, LOCK, LOCK_AND_STORE, STORE, VERSIONED_STORE};

pub(super) struct Service {
    pub name: &'static str,
    pub servers: u8,
    pub component: &'static Component,
    /// Whether a restart loses all but the protected value.
    is_volatile: bool,
}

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
    let has_token = has_read || steps.any(|step| *step == Step::Seal);
    match short.fencing {
        Fencing::Off | Fencing::On | Fencing::Reads | Fencing::Strict if has_token => {
            vec![lock, store(STORE)]
        }
        Fencing::Cas if has_read => vec![lock, store(VERSIONED_STORE)],
        Fencing::Owner => vec![store(LOCK_AND_STORE)],
        // For `ask`, and in place of a store whose token or version no program would use.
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
        if self.is_volatile {
            code.replace("\nstate\n", "\nvolatile state\n")
                .replace("\n  value: data", "\n\nstate\n  value: data")
        } else {
            code
        }
    }
}

fn operation(block: &str) -> Option<&str> {
    let rest = block.strip_prefix("operation ")?;
    rest.split(['(', ' ', '\n']).next()
}

/// Whether code has this call, and not just a longer one.
fn calls(code: &str, call: &str) -> bool {
    let is_name_char = |c: char| c.is_ascii_alphanumeric() || c == '-' || c == '_';
    code.match_indices(call)
        .any(|(place, _)| !code[place + call.len()..].starts_with(is_name_char))
}
