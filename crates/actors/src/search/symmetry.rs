//! Symmetry reduction: sorts the servers that the user has declared interchangeable, so that states which differ only in the
//! servers' names are searched once. A *world* is a state without its clock values, and a *zone* is a set of clock values.
//!
//! Any order is sound, because `Handlers`, `Condition` and `Settings` reject anything that distinguishes the servers. The *ledger*,
//! which tracks the lock for the built-in properties, knows the servers only by their leases.

use std::mem;

use fencepost_dbm::Zone;
use smallvec::SmallVec;

use crate::semantics::countdown::Countdown;
use crate::semantics::value::hash;
use crate::semantics::world::World;

/// The new id of each actor, unless nothing has moved.
pub(super) type Renaming = Option<Vec<usize>>;

/// The sort key of a server. It summarises what the world says about the server, and does not depend on the server's name.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
struct Signature {
    /// A hash of the server's state, timers, choices, messages and leases.
    discrete: u64,
    /// Breaks ties by the ages of its clocks.
    age: i64,
}

/// Sorts `servers` by their signatures, and renames them everywhere in `world`.
pub(super) fn sort_servers(servers: &[usize], world: &mut World, zone: &Zone) -> Renaming {
    if servers.is_empty() || world.failure.is_some() {
        return None;
    }
    let signatures = signatures(servers, world, zone);
    if servers.is_sorted_by_key(|server| signatures[*server]) {
        return None;
    }
    let mut sorted: SmallVec<_, 8> = servers
        .iter()
        .map(|&server| (server, mem::take(&mut world.actors[server])))
        .collect();
    sorted.sort_by_key(|(server, _)| signatures[*server]);
    let mut ids = Vec::from_iter(0..world.actors.len());
    for ((old, process), &new) in sorted.into_iter().zip(servers) {
        ids[old] = new;
        world.actors[new] = process;
    }
    let World {
        timers,
        choices,
        deferred,
        network,
        ledger,
        ..
    } = world;
    let rename = |actor: &mut usize| *actor = ids[*actor];
    timers.iter_mut().for_each(|timer| rename(&mut timer.actor));
    timers.sort_by_key(|timer| timer.actor);
    choices
        .iter_mut()
        .for_each(|choice| rename(&mut choice.actor));
    choices.sort_by_key(|choice| choice.actor);
    deferred.iter_mut().for_each(|(actor, _)| rename(actor));
    deferred.sort_by_key(|(actor, _)| *actor);
    for message in &mut network.messages {
        rename(&mut message.src);
        rename(&mut message.dst);
    }
    network
        .messages
        .sort_by_key(|message| (message.src, message.dst));
    ledger
        .leases
        .iter_mut()
        .for_each(|lease| rename(&mut lease.server));
    ledger
        .leases
        .sort_by_key(|lease| (lease.client, lease.server));
    Some(ids)
}

fn signatures(servers: &[usize], world: &World, zone: &Zone) -> SmallVec<Signature, 16> {
    let mut all: SmallVec<_, 16> =
        std::iter::repeat_n(Signature::default(), world.actors.len()).collect();
    let mut add = |actor: usize, part: u64, countdown: Countdown| {
        let own = &mut all[actor];
        own.discrete = hash(&(own.discrete, part, countdown.is_zero()));
        own.age = own.age.wrapping_mul(3).wrapping_add(age(zone, countdown));
    };
    for &server in servers {
        let process = &world.actors[server];
        let is_waiting = process.pause.is_some() || process.is_unstarted;
        let part = hash(&(&process.state, &process.storage, is_waiting));
        add(server, part, Countdown::Never);
    }
    for timer in &world.timers {
        add(timer.actor, timer.timer.key(), timer.window.latest);
    }
    for choice in &world.choices {
        add(
            choice.actor,
            hash(&(&choice.key, &choice.options)),
            Countdown::Never,
        );
    }
    for message in &world.network.messages {
        // An end of the message that is an interchangeable server becomes `None`, so that its name is not hashed.
        let [src, dst] =
            [message.src, message.dst].map(|end| (!servers.contains(&end)).then_some(end));
        let server = if dst.is_none() {
            message.dst
        } else {
            message.src
        };
        add(
            server,
            hash(&(src, dst, &message.msg, message.context)),
            message.latest,
        );
    }
    for lease in &world.ledger.leases {
        add(
            lease.server,
            hash(&(lease.client, lease.predates_crash)),
            lease.ticks_left,
        );
    }
    all
}

/// A number that is higher for a countdown which is ahead of the others.
fn age(zone: &Zone, countdown: Countdown) -> i64 {
    /// Beyond every finite bound, and small enough to add up.
    const FAR: i64 = 1 << 34;
    let Some(clock) = countdown.clock() else {
        return -FAR;
    };
    // The zone is a matrix of bounds on the differences between clocks. Index 0 is the constant zero, so a clock has index `clock +
    // 1`.
    let lead = |other| zone.at(clock + 1, other).min(FAR) - zone.at(other, clock + 1).min(FAR);
    (0..zone.clocks() + 1).map(lead).sum()
}
