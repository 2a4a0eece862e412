//! Enumerates the instances of internal actions and declared faults: one per server and binder
//! valuation.

use fencepost_language::program::{Domain, Program, ServerId, ServiceId};

use super::Choices;
use super::domain::size;

/// An internal action or fault with its server and binder values.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Instance {
    pub(super) service: ServiceId,
    pub(super) server: ServerId,
    /// Its index in the service.
    pub(super) number: u8,
    pub(super) bound: Choices,
}

pub(super) fn countdowns(program: &Program, service: ServiceId) -> usize {
    acts(program, service).count()
}

pub(super) fn acts(program: &Program, service: ServiceId) -> impl Iterator<Item = Instance> + '_ {
    let it = &program.services[usize::from(service)];
    (0..).zip(&it.acts).flat_map(move |(number, act)| {
        let servers = if act.of_each_server { it.servers } else { 1 };
        instances(program, service, number, servers, &act.binders)
    })
}

pub(super) fn faults(program: &Program, service: ServiceId) -> impl Iterator<Item = Instance> + '_ {
    let it = &program.services[usize::from(service)];
    (0..).zip(&it.faults).flat_map(move |(number, fault)| {
        let servers = if fault.of_each_server { it.servers } else { 1 };
        instances(program, service, number, servers, &fault.binders)
    })
}

fn instances(
    program: &Program,
    service: ServiceId,
    number: u8,
    servers: u8,
    binders: &[Domain],
) -> Vec<Instance> {
    let mut bounds = vec![Choices::new()];
    for binder in binders {
        let positions = 0..u8::try_from(size(program, binder)).unwrap_or(u8::MAX);
        bounds = bounds
            .into_iter()
            .flat_map(|bound| {
                positions.clone().map(move |position| {
                    let mut more = bound.clone();
                    more.push(position);
                    more
                })
            })
            .collect();
    }
    let each = (0..servers).flat_map(|server| {
        bounds.iter().map(move |bound| Instance {
            service,
            server,
            number,
            bound: bound.clone(),
        })
    });
    each.collect()
}
