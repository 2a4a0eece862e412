//! Answers that are lost on the instant network. Where messages travel, each has an event of its own.

use std::collections::BTreeMap;

use fencepost_language::program::{Program, ServerId, ServiceId};
use fencepost_semantics::interpreter::Observation;

use super::phrase;

/// "the answer is lost", for each service of which a step has not heard all answers.
pub(super) fn answers(program: &Program, seen: &[Observation]) -> Vec<(ServiceId, String)> {
    let mut asked: BTreeMap<ServerId, ServiceId> = BTreeMap::new();
    let mut lost: BTreeMap<ServiceId, Vec<ServerId>> = BTreeMap::new();
    for observation in seen {
        match observation {
            // The answers of a call are lost before the next call is made.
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
    let told = lost.into_iter();
    told.map(|(service, servers)| (service, in_words(program, service, &servers)))
        .collect()
}

fn in_words(program: &Program, service: ServiceId, servers: &[ServerId]) -> String {
    let all = program.services[usize::from(service)].servers;
    let numbers = phrase::numbers(servers);
    match servers.len() {
        _ if all == 1 => "the answer is lost".to_string(),
        1 => format!("the answer of server {numbers} is lost"),
        _ => format!("the answers of servers {numbers} are lost"),
    }
}
