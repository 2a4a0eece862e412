//! The one-line summary of a long-form model's settings, shown in reports.
//!
//! The *long form* of a model file declares services and clients with code. Its *adversary* lists
//! the faults that can happen. The module `bounds` has the phrases for faults whose number is
//! limited, and this file adds the phrases for unlimited faults.

use fencepost_document::duration;
use fencepost_language::program::Delay;
use fencepost_language::resolve::declaration::{
    AdversaryDecl, ClientDecl, Constant, CrashDecl, FaultDecl, LossDecl, ModelDecl, Parameter,
    PartitionDecl, PauseDecl, ServiceDecl,
};

use super::bounds;
use crate::times::Times;

pub(super) fn line(decl: &ModelDecl, times: &Times) -> String {
    let adversary = &decl.adversary;
    let parts = [
        each("service", "services", decl.services.iter().map(service)),
        each("client", "clients", decl.clients.iter().map(client)),
        all(decl.parameters.iter().map(setting)),
        times.summary().unwrap_or_default(),
        if decl.clients.is_empty() {
            String::new()
        } else {
            pauses(adversary, times)
        },
        all(adversary.faults.iter().filter_map(fault)),
    ];
    let parts = parts.into_iter().filter(|part| !part.is_empty());
    Vec::from_iter(parts.chain(environment(decl, times))).join("; ")
}

/// The phrases that describe the crashes, the clocks and the network.
pub(super) fn environment(decl: &ModelDecl, times: &Times) -> Vec<String> {
    let adversary = &decl.adversary;
    let parts = [
        all(adversary.losses.iter().map(loss)),
        all(adversary.crashes.iter().map(crash)),
        all(adversary
            .partition
            .iter()
            .flat_map(|it| partition(it, times))),
        all(adversary
            .clocks
            .iter()
            .flat_map(|it| bounds::clocks(it, times))),
        if decl.clients.is_empty() {
            String::new()
        } else {
            network(&decl.services, times)
        },
        all(decl.services.iter().filter_map(bounds::in_flight)),
    ];
    parts.into_iter().filter(|part| !part.is_empty()).collect()
}

/// Describes the message delays, in one phrase if all services have the same delay. An "instant
/// network" has no delay, so every call gets its response immediately.
fn network(services: &[ServiceDecl], times: &Times) -> String {
    let first = services.first().and_then(|service| service.delay);
    if services.iter().all(|service| service.delay == first) {
        return first.map_or("instant network".to_string(), |it| {
            describe_delay(it, times)
        });
    }
    let each = services.iter().map(|service| match service.delay {
        None => format!("no delay to and from {}", service.name),
        Some(delay) => format!(
            "{} to and from {}",
            describe_delay(delay, times),
            service.name
        ),
    });
    all(each)
}

fn describe_delay(delay: Delay, times: &Times) -> String {
    let overtake = if delay.reorders {
        " overtake one another and"
    } else {
        ""
    };
    if delay.endless {
        return format!("messages{overtake} take any time");
    }
    let max = times.described(delay.most);
    if delay.least == delay.most {
        format!("messages{overtake} take {max}")
    } else {
        format!(
            "messages{overtake} take {} to {max}",
            times.brief(delay.least)
        )
    }
}

fn all(parts: impl Iterator<Item = String>) -> String {
    parts.collect::<Vec<_>>().join(", ")
}

/// Lists the parts after a noun. `one` is the singular of the noun, and `several` is its plural.
fn each(one: &str, several: &str, parts: impl Iterator<Item = String>) -> String {
    let parts: Vec<String> = parts.collect();
    match parts.len() {
        0 => String::new(),
        1 => format!("{one} {}", parts[0]),
        _ => format!("{several} {}", parts.join(", ")),
    }
}

fn setting(Parameter { name, value, .. }: &Parameter) -> String {
    let value = match value {
        Constant::Number(number) => number.to_string(),
        Constant::YesNo(true) => "yes".to_string(),
        Constant::YesNo(false) => "no".to_string(),
        Constant::Word(word) => value
            .duration()
            .map_or_else(|| word.clone(), duration::format),
    };
    format!("{name} {value}")
}

fn service(service: &ServiceDecl) -> String {
    let settings = service.parameters.iter().map(setting);
    let servers = match (service.servers, service.quorum) {
        (1, _) => None,
        (servers, Some(quorum)) => Some(format!("{servers} servers, quorum {quorum}")),
        (servers, None) => Some(format!("{servers} servers")),
    };
    let parts: Vec<String> = servers.into_iter().chain(settings).collect();
    in_parentheses(&service.name, &parts)
}

fn client(client: &ClientDecl) -> String {
    let names: Vec<String> = client.copies.iter().map(|copy| copy.name.clone()).collect();
    match &names[..] {
        [only] if *only == client.name => only.clone(),
        _ => in_parentheses(&client.name, &names),
    }
}

fn in_parentheses(name: &str, parts: &[String]) -> String {
    if parts.is_empty() {
        name.to_string()
    } else {
        format!("{name} ({})", parts.join(", "))
    }
}

fn pauses(adversary: &AdversaryDecl, times: &Times) -> String {
    let rules = &adversary.pauses;
    if rules.is_empty() {
        return "no pauses".to_string();
    }
    let rule = |rule: &PauseDecl| {
        crate::short::pauses(rule.count, rule.length, rule.gap, times) + &bounds::owner_suffix(rule)
    };
    let apart = adversary.apart.iter().map(|name| format!("{name} apart"));
    all(rules.iter().map(rule).chain(apart))
}

fn fault(rule: &FaultDecl) -> Option<String> {
    match rule.budget {
        Some(_) => bounds::fault(rule),
        None => Some(format!("any number of {}.{}", rule.service, rule.fault)),
    }
}

fn crash(rule: &CrashDecl) -> String {
    bounds::crash(rule).unwrap_or_else(|| {
        let what = if rule.stays_down {
            "crashes"
        } else {
            "restarts"
        };
        format!("any number of {what} of {}", rule.of.join(", "))
    })
}

fn partition(rule: &PartitionDecl, times: &Times) -> Vec<String> {
    let mut settings = bounds::partition(rule, times);
    if rule.count.is_none() {
        settings.insert(0, "any number of partitions".to_string());
    }
    settings
}

fn loss(rule: &LossDecl) -> String {
    bounds::loss(rule).unwrap_or_else(|| {
        let (what, of) = bounds::lost(rule);
        format!("any number of {what}s of {of}")
    })
}
