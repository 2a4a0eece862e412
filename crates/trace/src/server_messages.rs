//! Describes server-to-server messages.

use fencepost_language::program::{Program, ServerId, ServiceId};
use fencepost_semantics::interpreter::Observation;

use super::phrase;

/// Whether this is a send by a client thread rather than a server.
pub(super) fn is_own(program: &Program, seen: &Observation) -> bool {
    matches!(seen, Observation::Sent { letter: message_id, .. } if program.sent_by(*message_id).server.is_none())
}

/// A service's sends in one step: "sends copy to 2-3". Senders are named if there are several.
pub(super) fn sent(program: &Program, seen: &[Observation], service: ServiceId) -> Vec<String> {
    let mut all: Vec<(ServerId, ServiceId, u8, Vec<ServerId>)> = Vec::new();
    for seen in seen {
        let Observation::Sent {
            letter: message_id,
            service: to,
            operation,
            server,
            ..
        } = *seen
        else {
            continue;
        };
        let Some((by, from)) = program.sent_by(message_id).server else {
            continue;
        };
        if by != service {
            continue;
        }
        match all
            .iter_mut()
            .find(|it| (it.0, it.1, it.2) == (from, to, operation))
        {
            Some(known) => known.3.push(server),
            None => all.push((from, to, operation, vec![server])),
        }
    }
    let is_one = all.iter().all(|it| it.0 == all[0].0);
    let parts = all.iter().map(|(from, to, operation, servers)| {
        let who = match is_one {
            true => String::new(),
            false => phrase::which(program, service, *from),
        };
        let what = phrase::operation(program, *to, *operation);
        let whom = match *to == service {
            true => phrase::numbers(servers),
            false => {
                let some = phrase::to_some(program, *to, servers).replace(" to", "");
                format!("{}{some}", phrase::service(program, *to))
            }
        };
        format!("{who}sends {what} to {whom}")
    });
    parts.collect()
}
