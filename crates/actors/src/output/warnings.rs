//! What a search may have missed. Each warning is a few lines, of which the last is advice.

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
    let sends_at_once = |actor: &usize| {
        !settings.late_starters.contains(actor)
            && !settings.lockstep.contains(actor)
            && plan
                .machine
                .call(*actor, Call::Start { storage: None })
                .is_ok_and(|start| !start.effects.commands.sends.is_empty())
    };
    let senders = Vec::from_iter((0..settings.names.len()).filter(sends_at_once));
    if senders.len() < 2 || settings.tick.is_none() {
        return Vec::new();
    }
    vec![
        format!(
            "{} send in `on_start`, all at the same instant",
            settings.list(&senders)
        ),
        format!("that can hide a race; add `late_starts({senders:?})`"),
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
