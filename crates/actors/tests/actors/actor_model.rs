//! Seeded random actors reach the same states and storage as under stateright's `ActorModel`.

use std::collections::{BTreeSet, HashSet};
use std::hash::{DefaultHasher, Hash, Hasher};
use std::ops::Range;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use fencepost_actors::{Limit::Unlimited, System};
use stateright::Model;
use stateright::actor::{ActorModel, Id, LossyNetwork, Network, model_timeout};

use crate::toy::Input::Msg;
use crate::toy::{SECOND, Toy, toy};

type Reached = BTreeSet<Vec<(u32, Option<u32>)>>;

/// Each reacts three times. The tens of its state count that, and the rest depends on all its inputs.
/// If it `answers_again`, it then still answers each message, without a change of its state.
fn random_actors(seed: u64, timer: &Range<Duration>, answers_again: bool) -> [Toy; 2] {
    [0_usize, 1].map(|actor| {
        let timer = timer.clone();
        toy(move |input, state, o| {
            if *state >= 30 {
                if let Msg(number @ 1..) = input
                    && answers_again
                {
                    o.send(Id::from(1 - actor), number - 1);
                }
                return;
            }
            let mut hasher = DefaultHasher::new();
            (seed, actor, input, *state).hash(&mut hasher);
            let mut below = |bound: u64| {
                hasher.write_u8(0);
                u32::try_from(hasher.finish() % bound).unwrap()
            };
            *state = *state / 10 * 10 + 10 + below(10);
            for _ in 0..2 {
                match below(10) {
                    0..4 => o.send(Id::from(below(2) as usize), below(3)),
                    4 | 5 => o.set_timer(below(2), timer.clone()),
                    6 => o.cancel_timer(below(2)),
                    7 => o.choose_random(below(2).to_string(), vec![below(2), 2]),
                    8 => o.remove_random(below(2).to_string()),
                    _ => o.save(below(3)),
                }
            }
        })
    })
}

/// Compares whole states, because stateright's fingerprints confuse the timers of different actors.
fn theirs(model: ActorModel<Toy>) -> Reached {
    let (mut visited, mut stack) = (HashSet::new(), model.init_states());
    while let Some(state) = stack.pop() {
        if visited.insert(state.clone()) {
            stack.extend(model.next_states(&state));
        }
    }
    let reached = visited.into_iter().map(|state| {
        let states = state.actor_states.iter().map(|it| **it);
        states.zip(state.actor_storages).collect()
    });
    reached.collect()
}

fn ours(system: System<Toy>) -> Reached {
    let reached = Arc::new(Mutex::new(Reached::new()));
    let shared = reached.clone();
    let system = system.invariant("recorded", move |state| {
        let storages = (0..2).map(|id| state.storage(id).copied());
        shared
            .lock()
            .unwrap()
            .insert(state.actors().copied().zip(storages).collect());
        true
    });
    system
        .assume_no_real_clock()
        .check()
        .unwrap()
        .assert_passed();
    reached.lock().unwrap().clone()
}

fn compare(seeds: Range<u64>) {
    let mut compared = 0;
    for seed in seeds.clone() {
        let actors = || random_actors(seed, &(SECOND..2 * SECOND), false);
        let model = |network| {
            ActorModel::new((), ())
                .actors(actors())
                .init_network(network)
        };
        let untimed = || System::untimed().actors(actors());
        let timed = || System::new(SECOND).actors(actors());

        let ordered = theirs(model(Network::new_ordered([])));
        assert_eq!(ours(untimed()), ordered, "seed {seed}");
        compared += ordered.len() as u64;
        // Unlimited pauses undo the clock. This tests that postponing them loses no state.
        assert_eq!(
            ours(timed().pauses([0, 1], Unlimited, Unlimited)),
            ordered,
            "seed {seed}"
        );
        let at_any_time = System::new(SECOND).actors(random_actors(seed, &model_timeout(), false));
        assert_eq!(ours(at_any_time), ordered, "seed {seed}");

        let lossy = model(Network::new_ordered([])).lossy_network(LossyNetwork::Yes);
        assert_eq!(
            ours(untimed().losses(Unlimited)),
            theirs(lossy),
            "seed {seed}"
        );
        let unordered = model(Network::new_unordered_nonduplicating([]));
        assert_eq!(
            ours(untimed().reordering()),
            theirs(unordered),
            "seed {seed}"
        );
        let duplicating = model(Network::new_unordered_duplicating([]));
        assert_eq!(
            ours(untimed().reordering().duplicates(Unlimited)),
            theirs(duplicating),
            "seed {seed}"
        );
        let answering = || random_actors(seed, &model_timeout(), true);
        let default = System::untimed().reordering().duplicates(Unlimited);
        assert_eq!(
            ours(default.actors(answering())),
            theirs(ActorModel::new((), ()).actors(answering())),
            "seed {seed}"
        );
    }
    assert!(compared > 5 * (seeds.end - seeds.start), "{compared}");
}

#[test]
#[ignore = "slow"]
fn a_few_random_actors_agree() {
    compare(0..3);
}

#[test]
#[ignore = "slow"]
fn many_random_actors_agree() {
    compare(3..60);
}
