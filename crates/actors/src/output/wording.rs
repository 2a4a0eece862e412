//! Puts the steps, events and states of actors into words, for reports and for the Explorer.
//!
//! A *move* is one thing that happens to one actor, and an *event* says what the move means for the lock. A *step* is usually one
//! move. Servers in *lockstep* take their matching moves together, so such a step has a move for each server.

use fencepost_escape::printable;

use crate::event::{Event, Kind};
use crate::limit::Limit::{AtMost, Unlimited};
use crate::semantics::countdown::Countdown;
use crate::semantics::settings::Settings;
use crate::semantics::step::{Input, Move, Step};
use crate::semantics::world::{Process, World};

/// The width of the labels in the closing block.
pub(crate) const LABEL: usize = 13;

/// A move with its events.
pub(crate) type Made = (Move, Vec<Event>);

pub(crate) fn count(number: usize, noun: &str) -> String {
    format!("{number} {noun}{}", if number == 1 { "" } else { "s" })
}

/// Breaks a text between its words. A word that is too long gets a line of its own.
pub(super) fn wrap(text: &str, width: usize) -> Vec<String> {
    let mut lines: Vec<String> = Vec::new();
    for word in text.split(' ') {
        match lines.last_mut() {
            Some(line) if line.chars().count() + word.chars().count() < width => {
                line.extend([" ", word]);
            }
            _ => lines.push(word.to_owned()),
        }
    }
    lines
}

/// Formats a label, followed by a text that starts at column `indent` and is wrapped to 100 columns.
pub(crate) fn field(label: &str, indent: usize, text: &str) -> String {
    let lines = wrap(&printable(text), 100 - indent);
    format!(
        "{label:indent$}{}\n",
        lines.join(&format!("\n{:indent$}", ""))
    )
}

pub(crate) fn step(settings: &Settings, step: &Step) -> String {
    if let Step::Wait(ticks) = step {
        return format!("time passes: {:?}", settings.duration(*ticks));
    }
    let made = Vec::from_iter(step.moves().iter().map(|made| (made.clone(), Vec::new())));
    sentences(settings, &made).join("; ")
}

/// Returns one sentence for each move, or a single sentence if every server in lockstep does the same.
pub(crate) fn sentences(settings: &Settings, made: &[Made]) -> Vec<String> {
    let mut names: Vec<_> = settings.names.iter().map(String::as_str).collect();
    let separate = made.iter().map(|it| sentence(&names, it)).collect();
    let has_fault = made
        .iter()
        .any(|(next, _)| next.is_hold() || next.crash.is_some());
    if has_fault || made.len() < 2 || made.len() != settings.lockstep.len() {
        return separate;
    }
    for server in &settings.lockstep {
        names[*server] = "each server";
    }
    let (_, first) = &made[0];
    // If all moves belong to one actor, that actor is receiving the replies of the servers.
    let is_reply = made.iter().all(|it| it.0.actor == made[0].0.actor);
    let effects =
        |events: &[Event]| -> Vec<_> { events.iter().map(|it| (it.client, it.kind)).collect() };
    if is_reply {
        let events = made.iter().flat_map(|it| it.1.clone()).collect();
        vec![sentence(&names, &(made[0].0.clone(), events))]
    } else if made[0].0.input != Input::Start
        && made.iter().all(|it| effects(&it.1) == effects(first))
    {
        vec![sentence(&names, &made[0])]
    } else {
        separate
    }
}

pub(super) fn sentence(names: &[&str], (made, events): &Made) -> String {
    let action = match &made.input {
        Input::Start => "starts".to_owned(),
        Input::Receive(it) => format!("receives {:?} from {}", it.msg, names[it.src]),
        Input::ReceiveCopy(it) => format!("receives a copy of {:?} from {}", it.msg, names[it.src]),
        Input::Lose(it) => format!("misses {:?} from {}, which is lost", it.msg, names[it.src]),
        Input::Timeout(timer) => match format!("{timer:?}").as_str() {
            "()" => "times out".to_owned(),
            timer => format!("times out ({timer})"),
        },
        Input::Choose(key, choice) => format!("chooses {choice:?} for {key}"),
        Input::Pause(_) => "pauses".to_owned(),
        Input::Hold(_) => "pauses before its messages leave".to_owned(),
        Input::Resume => "resumes".to_owned(),
        Input::Crash => "crashes".to_owned(),
        Input::Restart => "restarts".to_owned(),
    };
    let mut text = format!("{} {action}", names[made.actor]);
    for event in events {
        text += &format!(", {}", event_phrase(names[event.client], event));
        if let Kind::Write(Some(versions)) = event.kind {
            text += &format!(" from version {}", versions.basis);
        }
    }
    if let Some(crash) = made.crash {
        text += if crash.is_before_save {
            ", sends, and crashes before it saves"
        } else {
            ", saves, and crashes before it sends"
        };
    }
    printable(&text)
}

pub(super) fn event_phrase(client: &str, event: &Event) -> String {
    match event.kind {
        Kind::Grant(AtMost(lease)) => format!("grants {client} {lease:?}"),
        Kind::Grant(Unlimited) => format!("grants {client} the lock"),
        Kind::Renew(_) => format!("renews {client}'s lease"),
        Kind::Release => format!("releases {client}"),
        Kind::Token(token) => format!("takes token {token}"),
        Kind::StartWork => "starts work".to_owned(),
        Kind::EndWork => "ends work".to_owned(),
        Kind::Read(Some(version)) => format!("sends {client} version {version}"),
        Kind::Read(None) => format!("sends {client} its value"),
        Kind::Write(_) | Kind::BlindWrite => format!("accepts {client}'s write"),
    }
}

pub(crate) fn actor_state(name: &str, process: &Process) -> String {
    match &process.state {
        Some(state) if process.pause.is_some() => format!("{name} (paused): {state:?}"),
        Some(state) if process.is_unstarted => format!("{name} (not started): {state:?}"),
        Some(state) => format!("{name}: {state:?}"),
        None if process.is_unstarted => format!("{name} has not started"),
        None => format!("{name} is down"),
    }
}

/// Each actor with its storage, its timers, and the messages on their way to it.
pub(crate) fn state(settings: &Settings, world: &World) -> String {
    let within = |latest: Countdown| match latest.ticks() {
        Some(0) => "now".to_owned(),
        Some(ticks) => format!("within {:?}", settings.duration(ticks)),
        None => "at any time".to_owned(),
    };
    let mut lines = Vec::from_iter(world.failure.iter().map(|it| format!("{it:?}")));
    for (actor, process) in world.actors.iter().enumerate() {
        lines.push(actor_state(&settings.names[actor], process));
        lines.extend(process.storage.iter().map(|it| format!("  saved {it:?}")));
        for set in world.timers.iter().filter(|set| set.actor == actor) {
            lines.push(format!(
                "  timer {:?} is due {}",
                set.timer,
                within(set.window.latest)
            ));
        }
        for sent in world
            .network
            .messages
            .iter()
            .filter(|sent| sent.dst == actor)
        {
            lines.push(format!(
                "  {:?} from {} arrives {}",
                sent.msg,
                settings.names[sent.src],
                if sent.is_held {
                    "after its sender resumes".to_owned()
                } else {
                    within(sent.latest)
                }
            ));
        }
    }
    lines.join("\n")
}
