//! Describes replies lost on the instant network, where a loss is part of the caller's step rather
//! than a separate event.

use std::collections::BTreeMap;

use fencepost_language::program::{Program, ServerId, ServiceId};
use fencepost_semantics::interpreter::Observation;

use super::phrase;

/// One phrase per service with a lost reply.
pub(super) fn answers(program: &Program, seen: &[Observation]) -> Vec<(ServiceId, String)> {
    let mut asked: BTreeMap<ServerId, ServiceId> = BTreeMap::new();
    let mut lost: BTreeMap<ServiceId, Vec<ServerId>> = BTreeMap::new();
    for observation in seen {
        match observation {
            // A loss is observed before the next call, so it belongs to the latest one.
            Observation::Called {
                service, server, ..
            } => {
                asked.insert(*server, *service);
            }
            Observation::Lost {
                server,
                answer: true,
                ..
            } => {
                if let Some(service) = asked.get(server) {
                    lost.entry(*service).or_default().push(*server);
                }
            }
            _ => {}
        }
    }
    let entries = lost.into_iter();
    entries
        .map(|(service, servers)| (service, describe(program, service, &servers)))
        .collect()
}

fn describe(program: &Program, service: ServiceId, servers: &[ServerId]) -> String {
    let all = program.services[usize::from(service)].servers;
    let numbers = phrase::numbers(servers);
    match servers.len() {
        _ if all == 1 => "the answer is lost".to_string(),
        1 => format!("the answer of server {numbers} is lost"),
        _ => format!("the answers of servers {numbers} are lost"),
    }
}
