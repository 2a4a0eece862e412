//! First events of a timed program in which clocks do not drift, although their range of rates does not list 1.
//!
//! Like most delays, these events are enabled but not listed. A search needs only the ends of each range, and a
//! counterexample should have only the drift that it needs.
//!
//! A *timed* program uses real durations instead of ticks. Its first event, `Begin`, chooses each clock's *rate* (its speed
//! relative to true time) from the clock's list `beats`. The index in that list is the *phase*. A clock with the rate 1 is *exact*.
//! A path names each event by a number, so the unlisted events get numbers after the listed events.

use fencepost_document::collections::OrderBy;
use fencepost_language::program::Program;
use fencepost_language::program::clocks::{Clock, Rate};

use crate::choice::{self, Choice};
use crate::interpreter::Event;

/// The choice, and the phase, of a clock that runs at the unlisted rate 1. No listed choice is this large.
const EXACT: u8 = u8::MAX;

/// The rate of a clock in a phase.
#[must_use]
pub fn rate(clock: &Clock, phase: u8) -> Rate {
    match clock.beats.get(usize::from(phase)) {
        Some(listed) => listed.rate,
        None => Rate::TRUE,
    }
}

/// Whether a clock's range of rates contains 1.
#[must_use]
pub fn can_be_exact(clock: &Clock) -> bool {
    let rates = || clock.beats.iter().map(|it| it.rate);
    rates().any(|it| it.own <= it.of) && rates().any(|it| it.own >= it.of)
}

/// The event with these rates, each of which is listed or 1. Only [`Event::Begin`] changes.
#[must_use]
pub fn with_rates(program: &Program, event: &Event, rates: &[Rate]) -> Event {
    let mut event = event.clone();
    for (clock, choice) in rate_choices(program, &mut event) {
        let mut phases = (0..EXACT).zip(&program.adversary.clocks.all[clock].beats);
        let listed = phases.find(|it| it.1.rate == rates[clock]);
        *choice = listed.map_or(EXACT, |it| it.0);
    }
    event
}

/// The enabled events that are not listed, with the fewest drifting clocks first.
pub fn unlisted(program: &Program, listed: Vec<Event>) -> impl Iterator<Item = Event> {
    let first = listed.first().cloned();
    let clocks = first.map_or(0, |mut it| optional_choices(program, &mut it).count());
    let mut sets = Vec::<Choice>::from_iter(1..1 << clocks);
    sets.order_by(|it| it.count_zeros());
    let count = listed.len() as Choice;
    let numbers = sets
        .into_iter()
        .flat_map(move |set| set * count..(set + 1) * count);
    numbers.filter_map(move |it| event(program, &listed, it))
}

/// Returns the unlisted event with a number. The number combines a bit set of exact clocks with the index of the listed event in
/// which these clocks have their first rate.
pub(crate) fn event(program: &Program, listed: &[Event], number: Choice) -> Option<Event> {
    let count = listed.len() as Choice;
    let mut set = number.checked_div(count).filter(|it| *it > 0)?;
    let mut event = choice::listed(listed, number % count)?.clone();
    for choice in optional_choices(program, &mut event) {
        if set & 1 == 1 {
            *choice = (*choice == 0).then_some(EXACT)?;
        }
        set >>= 1;
    }
    (set == 0).then_some(event)
}

/// The inverse of [`event`].
pub(crate) fn number(program: &Program, listed: &[Event], event: &Event) -> Option<Choice> {
    let (mut base, mut set): (_, Choice) = (event.clone(), 0);
    for (bit, choice) in optional_choices(program, &mut base).enumerate() {
        if *choice == EXACT {
            (*choice, set) = (0, set | 1 << bit);
        }
    }
    let index = listed.iter().position(|it| set > 0 && *it == base)?;
    set.checked_mul(listed.len() as Choice)?
        .checked_add(index as Choice)
}

/// The choices of an event that can be [`EXACT`].
fn optional_choices<'a>(
    program: &Program,
    event: &'a mut Event,
) -> impl Iterator<Item = &'a mut u8> {
    let optional = rate_choices(program, event).into_iter().filter(|it| {
        let clock = &program.adversary.clocks.all[it.0];
        can_be_exact(clock) && clock.beats.iter().all(|it| it.rate != Rate::TRUE)
    });
    optional.map(|it| it.1)
}

/// Each choice of a rate, with its clock. The first event ends by choosing the rate and offset of each clock.
fn rate_choices<'a>(program: &Program, event: &'a mut Event) -> Vec<(usize, &'a mut u8)> {
    let (Event::Begin { choices }, Some(_)) = (event, &program.timing) else {
        return Vec::new();
    };
    let (mut choices, mut found) = (choices.iter_mut(), Vec::new());
    for (number, clock) in program.adversary.clocks.all.iter().enumerate().rev() {
        if clock.ahead.len() > 1 {
            choices.next_back();
        }
        if clock.beats.len() > 1 {
            found.extend(choices.next_back().map(|it| (number, it)));
        }
    }
    found
}
