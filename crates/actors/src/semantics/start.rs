//! When an actor starts: at any time, and at the latest when its first message arrives.
//!
//! Until then its messages stay in flight, and one that is due keeps time from passing. Conditions already see the state
//! and the storage that it will start with. That shows them nothing new, since it can start at once.

use std::sync::Arc;

use stateright::actor::model_timeout;

use super::reaction::{Effects, Reaction};
use super::settings::Settings;
use super::world::Process;
use crate::limit::Limit::Unlimited;

/// An actor before the first step, which starts those that are not marked as unstarted.
pub(super) fn before_first_step(
    settings: &Settings,
    actor: usize,
    start: impl FnOnce() -> Option<Arc<Reaction>>,
) -> Process {
    if settings.late_starters.contains(&actor) {
        return Process {
            is_unstarted: true,
            ..Process::default()
        };
    }
    match start() {
        Some(start) if !settings.starts_together && !is_timeless(settings, &start.effects) => {
            waiting_for(&start)
        }
        // The first step reports a handler that fails.
        _ => Process::default(),
    }
}

/// An actor that has yet to start with this reaction.
pub(crate) fn waiting_for(start: &Reaction) -> Process {
    Process {
        state: Some(start.state.clone()),
        storage: start.effects.commands.save.clone(),
        pause: None,
        is_unstarted: true,
    }
}

/// Whether all that a start sets off can take any time. An early start then includes every later one.
fn is_timeless(settings: &Settings, Effects { commands, events }: &Effects) -> bool {
    let mut ranges = commands.timers.values().flat_map(|(_, range)| range);
    events.is_empty()
        && (commands.sends.is_empty() || settings.delay == Unlimited)
        && (settings.tick.is_none() || ranges.all(|range| *range == model_timeout()))
}
