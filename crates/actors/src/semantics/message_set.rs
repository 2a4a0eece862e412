//! stateright's default network, which can deliver each message at any time, in any order and any number of times.
//!
//! A delivery leaves its message in flight, so a loss or a second equal message changes nothing for the actors. The
//! ledger can still tell equal messages apart, by their order and their grants. A check first assumes that no event
//! depends on those, and starts again with each `Need` that an event shows.

use super::failure::{Failure, Need};
use super::network::{Context, Message, Network};
use super::settings::Settings;
use crate::event::{Event, Kind};

/// Fails if the event depends on something that the network forgets.
pub(super) fn require_needs(
    settings: &Settings,
    event: &Event,
    is_receipt: bool,
) -> Result<(), Failure> {
    let order = Need::Order(settings.representative(event.actor));
    let needs: &[Need] = match event.kind {
        _ if !settings.network_is_set() => &[],
        Kind::Write(_) | Kind::BlindWrite => &[order, Need::Grants],
        Kind::Release if is_receipt => &[order],
        Kind::Token(_) => &[Need::Grants],
        _ => &[],
    };
    let missing = needs.iter().find(|need| !has_need(settings, **need));
    missing.map_or(Ok(()), |need| Err(Failure::Needs(*need)))
}

fn has_need(settings: &Settings, need: Need) -> bool {
    let known = settings.needs.as_ref();
    settings.has_events && known.is_none_or(|known| known.contains(&need))
}

fn keeps_order(settings: &Settings, recipient: usize) -> bool {
    has_need(settings, Need::Order(settings.representative(recipient)))
}

pub(super) fn forget_unneeded(settings: &Settings, network: &mut Network) {
    let needs_grants = has_need(settings, Need::Grants);
    for Message { dst, context, .. } in &mut network.messages {
        if !needs_grants {
            context.announces = None;
        }
        if !keeps_order(settings, *dst) {
            *context = Context {
                announces: context.announces,
                answer_is_outdated: context.answer_is_outdated,
                predates_grant: context.predates_grant,
                ..Context::default()
            };
        }
    }
}

/// A link that keeps its order keeps two of several equal messages in a row, so that one can overtake the other.
pub(super) fn merge_copies(settings: &Settings, network: &mut Network) {
    let mut kept = Vec::with_capacity(network.messages.len());
    for link in network.messages.chunk_by_mut(Message::shares_link) {
        let most = if keeps_order(settings, link[0].dst) {
            2
        } else {
            link.sort_by_key(|sent| (sent.is_held, sent.msg.key(), sent.context));
            1
        };
        for copies in link.chunk_by(Message::eq) {
            kept.extend(copies.iter().take(most).cloned());
        }
    }
    network.messages = kept;
}
