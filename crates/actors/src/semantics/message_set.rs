//! stateright's default network, which can deliver each message at any time, in any order and any number of times.
//!
//! A delivery leaves its message in flight, so a loss or a second equal message changes nothing for the actors. The
//! ledger can still tell equal messages apart, by their order and their grants. A check first assumes that no event
//! depends on those, and starts again with each `Need` that an event shows.

use std::mem;

use super::failure::{Failure, Need, Request};
use super::network::{Message, Network};
use super::settings::Settings;
use crate::event::{Event, Kind};

/// Fails if the event depends on something that the network forgets.
pub(super) fn require_needs(
    settings: &Settings,
    event: &Event,
    received: Option<&Message>,
) -> Result<(), Failure> {
    let needs: &[Need] = match (event.kind, received) {
        _ if !settings.network_is_set() => &[],
        (Kind::Write(_) | Kind::BlindWrite, Some(sent)) => {
            &[Need::Write(request(settings, sent)), Need::Grants]
        }
        (Kind::Release, Some(sent)) => &[Need::Release(request(settings, sent))],
        (Kind::Token(_), _) => &[Need::Grants],
        _ => &[],
    };
    let missing = needs.iter().find(|need| !has_need(settings, **need));
    missing.map_or(Ok(()), |need| Err(Failure::Needs(*need)))
}

fn request(settings: &Settings, message: &Message) -> Request {
    Request {
        recipient: settings.representative(message.dst),
        variant: message.msg.variant(),
    }
}

fn has_need(settings: &Settings, need: Need) -> bool {
    let known = settings.needs.as_ref();
    settings.has_events && known.is_none_or(|known| known.contains(&need))
}

/// Clears the parts of the contexts that no event reads.
pub(super) fn forget_unneeded(settings: &Settings, network: &mut Network) {
    let needs_grants = has_need(settings, Need::Grants);
    for link in network.messages.chunk_by_mut(Message::shares_link) {
        let mut last_write: Option<&mut bool> = None;
        for message in link {
            let request = request(settings, message);
            let context = &mut message.context;
            if !needs_grants {
                context.announces = None;
            }
            if !has_need(settings, Need::Release(request)) {
                (context.is_overtaken, context.predates_lease) = (false, false);
            }
            if has_need(settings, Need::Write(request)) {
                last_write = Some(&mut context.ends_basis);
            } else {
                (context.under, context.basis_is_outdated) = (None, false);
                let ends_basis = mem::take(&mut context.ends_basis);
                if let Some(write_ends_basis) = &mut last_write {
                    **write_ends_basis |= ends_basis;
                }
            }
        }
    }
}

/// A release or a write keeps its place on its link, and the messages between those form a set. Equal ones in a row count
/// as one. If a read follows each of them two stay, since one write can then outdate the other.
pub(super) fn merge_copies(settings: &Settings, network: &mut Network) {
    let keeps_place = |message: &Message| {
        let request = request(settings, message);
        has_need(settings, Need::Release(request)) || has_need(settings, Need::Write(request))
    };
    let share_set = |one: &Message, other: &Message| {
        one.shares_link(other) && !keeps_place(one) && !keeps_place(other)
    };
    for set in network.messages.chunk_by_mut(share_set) {
        set.sort_by_key(|sent| (sent.is_held, sent.msg.key(), sent.context));
    }
    let runs = network.messages.chunk_by(Message::eq);
    let kept = runs.flat_map(|run| run.iter().take(1 + usize::from(run[0].context.ends_basis)));
    network.messages = kept.cloned().collect();
}
