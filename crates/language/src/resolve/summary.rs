//! Flow-insensitive effect summaries: what a routine may read, write or release, and whether it
//! waits.

use std::collections::BTreeSet;

use super::env::{Env, members};
use crate::program::{
    Base, Code, DataField, DataId, DataPlace, Expr, Instruction, LockId, Place, Program, Service,
    Type,
};

/// The protected values that a place may refer to.
pub(crate) fn values_of(place: &DataPlace, data: &[DataField]) -> Vec<DataId> {
    let service = data
        .get(usize::from(place.first))
        .map(|field| field.service);
    let servers: BTreeSet<_> = data
        .iter()
        .filter(|field| Some(field.service) == service)
        .filter_map(|field| field.server)
        .collect();
    let blocks = if place.of_each_server {
        servers.len().max(1)
    } else {
        1
    };
    let count = usize::from(place.count) * blocks;
    (usize::from(place.first)..usize::from(place.first) + count)
        .filter_map(|id| DataId::try_from(id).ok())
        .filter(|id| usize::from(*id) < data.len())
        .collect()
}

#[derive(Debug, Default)]
pub(super) struct Summary {
    pub can_write: Vec<DataId>,
    pub can_read: Vec<DataId>,
    pub can_clear: Vec<LockId>,
    pub waits: bool,
    /// The protected place that it reads, if it reads exactly one.
    pub reads: Option<DataPlace>,
}

pub(super) fn summary(lines: &[Instruction], env: &Env<'_>) -> Summary {
    let mut writes = BTreeSet::new();
    let mut reads = BTreeSet::new();
    let mut clears = BTreeSet::new();
    let mut waits = false;
    let mut places: Vec<&DataPlace> = Vec::new();
    for line in lines {
        match line {
            Instruction::Write(place, _) => writes.extend(values_of(place, &env.data)),
            Instruction::Read(place) => {
                reads.extend(values_of(place, &env.data));
                if !places.contains(&place) {
                    places.push(place);
                }
            }
            Instruction::Clear(place) => clears.extend(locks_of(place, env)),
            Instruction::Wait { .. } | Instruction::WaitUntil(_) => waits = true,
            _ => {}
        }
    }
    let reads_one = match places.as_slice() {
        [one] => Some((*one).clone()),
        _ => None,
    };
    Summary {
        can_write: writes.into_iter().collect(),
        can_read: reads.into_iter().collect(),
        can_clear: clears.into_iter().collect(),
        waits,
        reads: reads_one,
    }
}

fn locks_of(place: &Place, env: &Env<'_>) -> Vec<LockId> {
    let Type::Grant(first) = place.ty else {
        return Vec::new();
    };
    let indices = place.path.len() - usize::from(env.sharing.is_shared(first));
    let count: usize = place.path[..indices]
        .iter()
        .map(|step| match step {
            crate::program::PathStep::Index(_, domain) => members(env, domain),
            crate::program::PathStep::Field(_) => 1,
        })
        .product();
    (usize::from(first)..usize::from(first) + count)
        .filter_map(|lock| LockId::try_from(lock).ok())
        .collect()
}

/// Whether an action accesses per-server state.
pub(super) fn is_of_each_server(condition: Option<&Expr>, code: &Code, service: &Service) -> bool {
    if service.servers == 1 && service.state.is_empty() {
        return false;
    }
    let mut found = false;
    if let Some(condition) = condition {
        super::visit::each_part(condition, &mut |expr| found |= is_of_server(expr));
    }
    for line in &code.lines {
        super::visit::each_expr(line, &mut |expr| found |= is_of_server(expr));
        super::visit::each_place(line, &mut |place| {
            found |= matches!(place.base, Base::Server(_));
        });
        if let Instruction::Read(place) | Instruction::Write(place, _) = line {
            found |= place.of_each_server;
        }
    }
    found
}

impl Program {
    /// Whether an internal action, fault or `on restart` of a service creates ids.
    #[must_use]
    pub fn services_make_ids(&self) -> bool {
        let mut found = false;
        for code in self.services.iter().flat_map(Service::other_codes) {
            for line in &self.codes[usize::from(code)].lines {
                super::visit::each_expr(line, &mut |expr| found |= *expr == Expr::FreshId);
            }
        }
        found
    }
}

fn is_of_server(expr: &Expr) -> bool {
    match expr {
        Expr::MeServer => true,
        Expr::Load(place)
        | Expr::IsRunning(place)
        | Expr::LeftOf(place)
        | Expr::LengthOf(place)
        | Expr::In(_, place)
        | Expr::First(place, _)
        | Expr::Pick(place, _) => matches!(place.base, Base::Server(_)),
        Expr::VersionOf(place) | Expr::SnapshotOf(place) => place.of_each_server,
        _ => false,
    }
}
