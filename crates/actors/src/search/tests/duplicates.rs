//! Seeded random actors that answer copies again lose nothing if equal messages are merged or folded.

use std::borrow::Cow;
use std::collections::{BTreeSet, HashSet, VecDeque};
use std::ops::Range;
use std::sync::{Arc, Mutex};

use stateright::actor::{Actor, Id, Out};

use super::{SECOND, dice};
use crate::event::{Event, Observation};
use crate::limit::Limit::{self, AtMost, Unlimited};
use crate::plan::Plan;
use crate::report::Report;
use crate::search::findings::{Confirmed, Fact};
use crate::search::pass::search;
use crate::semantics::enabled::{can_wait, enabled, starts};
use crate::semantics::step::Step;
use crate::semantics::value::hash;
use crate::system::System;

/// It is also the resource. The other two actors are clients.
const SERVER: usize = 0;
const START: u32 = 9;
const MAX_STATES: usize = 4_000;
const LONGEST_LINK: usize = 4;

/// The network tells variants apart.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
enum Msg {
    AcquireOrGrant,
    ReleaseOrValue,
    Write,
}

const MESSAGES: [Msg; 3] = [Msg::AcquireOrGrant, Msg::ReleaseOrValue, Msg::Write];

/// The tens of the state count its changes. A reaction without a change can repeat for ever.
struct Random {
    seed: u64,
}

impl Random {
    fn react(&self, id: Id, state: &mut u32, input: u32, src: Id, o: &mut Out<Self>) {
        let is_server = id == SERVER.into();
        let mut roll = dice((self.seed, is_server, *state, input));
        let changes = input == START || (*state < 20 && roll(2) == 0);
        if changes {
            *state = *state / 10 * 10 + 10 + roll(2);
        }
        let messages = match (is_server, changes) {
            (true, _) if input == START => 0,
            (true, true) => 1,
            (true, false) => roll(2),
            (false, true) => 1 + roll(2),
            (false, false) => roll(6) / 5,
        };
        for _ in 0..messages {
            o.send(src, MESSAGES[roll(3) as usize]);
        }
    }
}

impl Actor for Random {
    type Msg = Msg;
    type State = u32;
    type Timer = ();
    type Random = ();
    type Storage = ();

    fn on_start(&self, id: Id, _: &Option<()>, o: &mut Out<Self>) -> u32 {
        let mut state = 0;
        self.react(id, &mut state, START, SERVER.into(), o);
        state
    }

    fn on_msg(&self, id: Id, state: &mut Cow<u32>, src: Id, msg: Msg, o: &mut Out<Self>) {
        self.react(id, state.to_mut(), msg as u32, src, o);
    }
}

/// Most systems lack some kind of event, so that the network can forget more.
fn event(seed: u64, seen: Observation<Random>) -> Option<Event> {
    let has = |kind: &str| dice((seed, kind))(3) > 0;
    match seen {
        Observation::Sent { src, dst, msg, .. } if src == SERVER.into() => match msg {
            Msg::AcquireOrGrant => Some(Event::grant(src, dst, Unlimited)),
            Msg::ReleaseOrValue => has("read").then(|| Event::read(src, dst)),
            Msg::Write => None,
        },
        Observation::Sent {
            src,
            msg: Msg::Write,
            state,
            ..
        } => has("token").then(|| Event::token(src, u64::from(state % 10))),
        Observation::Received { src, dst, msg, .. } if dst == SERVER.into() => match msg {
            Msg::ReleaseOrValue => has("release").then(|| Event::release(dst, src)),
            Msg::Write => has("write").then(|| Event::write(dst, src)),
            Msg::AcquireOrGrant => None,
        },
        _ => None,
    }
}

fn random_system(seed: u64, duplicates: Limit<u32>) -> System<Random> {
    let system = match seed % 8 {
        0 => System::untimed(),
        1 => System::new(SECOND).start_together(),
        2 => System::new(SECOND).reordering(),
        3 => System::new(SECOND).delay(Unlimited).reordering(),
        _ => System::untimed().reordering(),
    };
    let system = system.duplicates(duplicates).assume_no_real_clock();
    let system = match seed % 8 {
        3 => system.pauses([1], 1, SECOND).crashes([1], 1),
        4 => system.losses(1).late_starts([SERVER]),
        _ => system,
    };
    system
        .actors((0..2 + dice(seed)(2)).map(|_| Random { seed }))
        .events(move |seen| event(seed, seen))
        .max_states(MAX_STATES)
        .max_in_flight(LONGEST_LINK + 2)
}

/// Searches a plan whose first fault is one duplicate, which each step gets anew. So no message is merged or folded.
/// Also returns whether it has covered everything.
fn search_each_copy(plan: &Plan) -> (Confirmed, bool) {
    let machine = &plan.machine;
    let started = |start| machine.next(&machine.before_start(), &start);
    let mut open = VecDeque::from_iter(starts(machine).into_iter().map(started));
    let (mut visited, mut confirmed) = (HashSet::new(), Confirmed::new(plan));
    let mut is_complete = true;
    while let Some(mut world) = open.pop_front() {
        world.faults_left[0] = AtMost(1);
        let is_long = world.network.links().any(|link| link.len() > LONGEST_LINK);
        if is_long || visited.len() > MAX_STATES {
            is_complete = false;
        } else if visited.insert(hash(&world)) {
            for fact in Fact::all_of(plan, &world) {
                confirmed.add(fact, Vec::new());
            }
            let mut steps = enabled(machine, &world);
            steps.extend(can_wait(&machine.settings, &world, 1).then_some(Step::Wait(1)));
            open.extend(steps.iter().map(|step| machine.next(&world, step)));
        }
    }
    (confirmed, is_complete)
}

/// Returns whether the search of each copy was complete, unless the check itself is not.
fn compare(seed: u64) -> Option<bool> {
    let reached = Arc::new(Mutex::new(BTreeSet::new()));
    let take_reached = || std::mem::take(&mut *reached.lock().unwrap());
    let plan = |duplicates| {
        let reached = reached.clone();
        let system = random_system(seed, duplicates).invariant("recorded", move |state| {
            let states = Vec::from_iter(state.actors().copied());
            reached.lock().unwrap().insert(states);
            true
        });
        Plan {
            has_named_properties: true,
            ..system.plan
        }
    };
    let mut unlimited = plan(Unlimited);
    // The check finds out what the events need.
    _ = Report::check(&mut unlimited, |_, _, _| {}).unwrap();
    take_reached();
    let found = search(&unlimited, |_, _, _| {});
    let found_states = take_reached();
    if !found.covers_everything() {
        return None;
    }
    let (expected, is_complete) = search_each_copy(&plan(AtMost(1)));
    let expected_states = take_reached();
    for property in (0..expected.evidence.len()).filter(|index| !found.is_in_doubt(*index)) {
        let [found, expected] = [&found.confirmed, &expected].map(|all| all.worst(property));
        assert!(
            found == expected || (found > expected && !is_complete),
            "seed {seed}, property {property}: {found:?} instead of {expected:?}"
        );
    }
    assert!(found_states.is_superset(&expected_states), "seed {seed}");
    if is_complete && unlimited.machine.settings.network_is_set() {
        assert_eq!(found_states, expected_states, "seed {seed}");
    }
    Some(is_complete)
}

fn compare_all(seeds: Range<u64>) {
    let results = Vec::from_iter(seeds.clone().filter_map(compare));
    let finite = results.iter().filter(|is_complete| **is_complete).count();
    let endless = results.len() - finite;
    assert!(
        10 * finite.min(endless) > seeds.count(),
        "only {finite} finite and {endless} endless systems were compared"
    );
}

#[test]
#[ignore = "slow"]
fn random_actors_agree_with_the_search_of_each_copy() {
    compare_all(0..160);
}
