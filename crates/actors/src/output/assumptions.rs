//! Writes the end of a report on actors, which says what the verdicts cover: the sections `Bounds`, `Assumed` and `Not checked`.
//!
//! A *tick* is the unit of time. A *boundary* is a condition with which the user limits the states that are searched. A *watchdog*
//! measures the time limit of a `never_longer_than` property. A *deadline* is a timer that fires even during a pause. Servers in
//! *lockstep* take their matching moves in one step. A client is *at work* while it is in its critical section.

use std::time::Duration;

use fencepost_escape::printable;

use super::wording::{LABEL, count};
use crate::limit::Limit::{AtMost, Unlimited};
use crate::plan::{Plan, Property};
use crate::semantics::property::BuiltIn;
use crate::semantics::settings::{FaultKind, Settings};

/// Returns the three sections. `without_events` lists the built-in properties for which no step had the necessary event.
pub(crate) fn describe(plan: &Plan, without_events: &[BuiltIn]) -> String {
    let settings = &plan.machine.settings;
    let (faults, absent) = faults(settings);
    let actors = format!(
        "{}: {}",
        count(settings.names.len(), "actor"),
        settings.names.join(", ")
    );
    let mut unchecked = vec!["liveness without a time limit".to_owned()];
    if !plan.skipped.is_empty() {
        unchecked.push(format!("{}: skipped", plan.skipped.join(", ")));
    }
    let never_at_work = !(settings.has_events || plan.has_own_belief_overlap());
    let without_events = if never_at_work {
        &[BuiltIn::BeliefOverlap]
    } else {
        without_events
    };
    for alike in without_events.chunk_by(|one, other| one.event() == other.event()) {
        let names = Vec::from_iter(alike.iter().map(|property| property.name())).join(", ");
        let meaning = match alike {
            [BuiltIn::BeliefOverlap] => " (two clients in the critical section at the same time)",
            _ => "",
        };
        let event = alike[0].event();
        unchecked.push(format!("{names}{meaning}: no step had an `Event::{event}`"));
    }
    let boundaries = plan
        .machine
        .boundaries
        .iter()
        .map(|boundary| format!("boundary: {}", boundary.name));
    let sections = [
        (
            "Bounds",
            [vec![actors], faults, boundaries.collect()].concat(),
        ),
        ("Assumed", assumed(plan, &absent)),
        ("Not checked", unchecked),
    ];
    let mut text = String::new();
    for (mut heading, lines) in sections {
        for line in lines {
            text += &format!("{heading:LABEL$}{}\n", printable(&line));
            heading = "";
        }
    }
    text
}

/// Returns a line for each fault that can happen, and the names of the faults that cannot happen.
fn faults(settings: &Settings) -> (Vec<String>, Vec<&'static str>) {
    let mut lines = Vec::new();
    let mut absent = vec!["delay", "losses", "duplicates", "reordering", "crashes"];
    if settings.tick.is_some() {
        absent.extend(["pauses", "drift"]);
    }
    let mut add = |name, bound: String| {
        absent.retain(|it| *it != name);
        lines.push(format!("{name}: {bound}"));
    };
    let length = |limit| match limit {
        AtMost::<Duration>(length) => format!("up to {length:?}"),
        Unlimited => "of any length".to_owned(),
    };
    if settings.delay != AtMost(Duration::ZERO) {
        add("delay", length(settings.delay));
    }
    if settings.reordering {
        add("reordering", "of any messages in flight".to_owned());
    }
    for fault in &settings.faults {
        let times = match fault.count {
            AtMost(0) => continue,
            AtMost(times) => format!("at most {times}"),
            Unlimited => "any number".to_owned(),
        };
        match &fault.kind {
            FaultKind::Pause(actors, limit) => add(
                "pauses",
                format!(
                    "{times}, {}, among {}",
                    length(*limit),
                    settings.list(actors)
                ),
            ),
            FaultKind::Crash(actors) => add(
                "crashes",
                format!("{times}, among {}", settings.list(actors)),
            ),
            FaultKind::Loss => add("losses", times),
            FaultKind::Duplicate => add("duplicates", times),
        }
    }
    for (actors, percent) in settings.drifts.iter().filter(|(_, percent)| *percent > 0) {
        add(
            "drift",
            format!(
                "up to {percent}% of each timer of {}",
                settings.list(actors)
            ),
        );
    }
    (lines, absent)
}

/// Returns the assumptions about when the actors start.
fn starts(plan: &Plan) -> Vec<String> {
    let settings = &plan.machine.settings;
    let late = &settings.late_starters;
    let mut lines = Vec::new();
    if !late.is_empty() {
        let names = settings.list(late);
        lines.push(format!(
            "{names} can start at any time, and miss earlier messages"
        ));
    }
    if late.len() < settings.names.len() {
        let others = if late.is_empty() { "" } else { "other " };
        lines.push(if settings.starts_together {
            format!("all {others}actors start together, which can hide a race")
        } else {
            format!(
                "each {others}actor starts at any time, and at the latest with its first message"
            )
        });
    }
    if !plan.machine.watchdogs.is_empty() {
        lines.push("a time limit starts to count only when all actors have started".to_owned());
    }
    lines
}

fn assumed(plan: &Plan, absent_faults: &[&str]) -> Vec<String> {
    let settings = &plan.machine.settings;
    let atomic = if absent_faults.contains(&"crashes") {
        "is atomic"
    } else {
        "can crash between a send and a save, but not between two sends"
    };
    let mut lines = vec![match settings.tick {
        Some(tick) => format!("a tick is {tick:?}; a handler takes no time, and {atomic}"),
        None => format!("a timer can fire at any time; a handler {atomic}"),
    }];
    lines.extend(starts(plan));
    if settings.tick.is_some() && !absent_faults.contains(&"pauses") {
        lines.push("a pause delays either all of a handler's messages or none of them".to_owned());
    }
    let untested = if plan.tests_for_real_clock {
        ""
    } else {
        " (not tested)"
    };
    lines.push(format!("no handler reads the real clock{untested}"));
    if !plan.machine.deadlines.is_empty() {
        lines.push("an actor sees that a deadline has passed, even during a pause".to_owned());
    }
    if !absent_faults.is_empty() {
        lines.push(format!("no {}", absent_faults.join(", no ")));
    }
    if !settings.lockstep.is_empty() {
        lines.push(format!(
            "these servers always act together (`lockstep`), which hides split votes and \
             different start times: {}",
            settings.list(&settings.lockstep)
        ));
    }
    if plan.checked().any(Property::is_built_in) {
        lines.push(format!(
            "the events are mapped correctly; one lock, with a quorum of {}",
            settings.quorum
        ));
    }
    if plan.checks(BuiltIn::LostUpdate) {
        lines.push(
            "each resource keeps one value; a write is computed from the version that it names, \
             or else from its client's last read or write"
                .to_owned(),
        );
        if !absent_faults.contains(&"duplicates") {
            lines.push(
                "a write sets the value, so accepting it twice in a row is harmless".to_owned(),
            );
        }
    }
    lines
}
