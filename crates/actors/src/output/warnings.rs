//! What a search may have missed. Each warning is a few lines, of which the last is advice.

use stateright::actor::model_timeout;

use crate::plan::Plan;
use crate::semantics::reaction::Call;
use crate::semantics::settings::Settings;

pub(crate) fn early_sends(plan: &Plan) -> Vec<String> {
    let settings = &plan.machine.settings;
    let mut senders = Vec::from_iter(plan.machine.handlers.early_senders());
    senders.retain(|actor| settings.can_crash(*actor));
    if senders.is_empty() || settings.crashes_before_saves {
        return Vec::new();
    }
    vec![
        format!(
            "a handler of {} sends before it saves",
            settings.list(&senders)
        ),
        "no crash between the two was searched; save first, or add `crashes_before_saves`"
            .to_owned(),
    ]
}

pub(crate) fn common_start(plan: &Plan) -> Vec<String> {
    let settings = &plan.machine.settings;
    let events = plan.machine.handlers.events();
    let only_serves = |actor: usize| {
        settings.interchangeable.contains(&actor)
            || (events.iter().any(|event| event.actor == actor)
                && events.iter().all(|event| event.client != actor))
    };
    let acts_at_start = |&actor: &usize| {
        let start = plan.machine.call(actor, Call::Start { storage: None });
        start.is_ok_and(|start| {
            let commands = &start.effects.commands;
            let mut ranges = commands.timers.values().flat_map(|(_, range)| range);
            !commands.sends.is_empty()
                || (ranges.any(|range| *range != model_timeout()) && !only_serves(actor))
        })
    };
    let starts_with_others = |actor: &usize| {
        !settings.late_starters.contains(actor) && !settings.lockstep.contains(actor)
    };
    let actors = (0..settings.names.len()).filter(starts_with_others);
    let actors = Vec::from_iter(actors.filter(acts_at_start));
    if actors.len() < 2 || settings.tick.is_none() {
        return Vec::new();
    }
    vec![
        format!(
            "{} send or set a timer in `on_start`, all at the same instant",
            settings.list(&actors)
        ),
        format!("that can hide a race; add `late_starts({actors:?})`"),
    ]
}

/// `timers` are names and actors, sorted.
pub(crate) fn cut_timers(settings: &Settings, timers: &[(String, usize)]) -> Vec<String> {
    let mut lines = Vec::new();
    for same in timers.chunk_by(|(one, _), (other, _)| one == other) {
        let (name, _) = &same[0];
        let actors = settings.list(&Vec::from_iter(same.iter().map(|(_, actor)| *actor)));
        lines.push(format!(
            "the timer {name} of {actors} never fires within the boundary"
        ));
    }
    if !lines.is_empty() {
        lines.push("if such a timer can fire later, widen the `boundary`".to_owned());
    }
    lines
}
