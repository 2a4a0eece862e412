//! Tests that the monitors' declared read/write sets and slot bounds cover their actual behaviour.

use fencepost_language::program::{
    Base, ClassId, ClientId, DataId, Expr, IdRange, Instruction, Link, LockId, ServiceId, ThreadId,
    Type,
};
use fencepost_test_support::effort::scale;
use fencepost_test_support::rng::Rng;

use super::*;
use crate::interpreter::observation::Observation::*;
use crate::interpreter::observation::Window;
use crate::interpreter::observation::{ClearedBy, ObservedValue, Provenance};
use crate::property::fixtures::{Small, owner, place};
use crate::slots::{Owner, SlotType};

const CLIENTS: u8 = 3;
const SERVERS: u8 = 3;

/// Two locks, two values, three clients, three servers, and jobs of every kind.
fn program(joins: bool) -> Program {
    let mut small = Small {
        servers: SERVERS,
        quorum: 2,
        clients: vec!["A", "B", "C"],
        longest: vec![Some(10), None],
        data: vec![Some(LockId(0)), Some(LockId(1))],
        ..Small::default()
    };
    for ty in [
        Type::Id,
        Type::YesNo,
        Type::Client,
        Type::Number {
            low: 0,
            high: 3,
            optional: true,
        },
        Type::Counter(ClassId(0)),
    ] {
        small.worker.push(Instruction::Effect(
            0,
            Some(Expr::Load(place(Base::Local(0), ty))),
        ));
    }
    small.worker.extend([
        Instruction::Want(LockId(1)),
        Instruction::Hold {
            lock: LockId(1),
            while_: None,
            with: None,
        },
    ]);
    if joins {
        let (to, length, promised) = (Expr::Caller, None, None);
        small.acquire.push(Instruction::Grant {
            place: owner(),
            to,
            length,
            promised,
            joins,
        });
        small.acquire.push(Instruction::Return(Vec::new()));
        small.acquire[0] = Instruction::Branch(
            Expr::Value(fencepost_language::program::Literal::YesNo(true)),
            5,
        );
    }
    small.program()
}

/// One observation of each kind that monitors use, with random arguments.
fn observations(program: &Program, rng: &mut Rng) -> Vec<Observation> {
    let mut below = |limit: usize| u8::try_from(rng.below(limit)).unwrap();
    let (lock, server) = (
        LockId(below(program.locks.len())),
        below(program.services[ServiceId(0)].servers.into()),
    );
    let (thread, data) = (
        ThreadId(below(program.threads_and_messages())),
        DataId(below(program.data.len())),
    );
    let (client, other) = (
        program.client_of(thread),
        ClientId(below(program.clients.len())),
    );
    let (small, now) = (below(4), below(2) == 0);
    let (from, token) = (Provenance::LastRead, Some(small.into()));
    let lease = token.filter(|_| lock == LockId(0) || now);
    let mut all = vec![
        Wanted(client, lock),
        Rests(client),
        Granted {
            lock,
            server,
            client,
            lease,
            thread: Some(thread),
        },
        Joined {
            lock,
            server,
            client,
        },
        GivenBack {
            lock,
            server,
            client,
            thread,
        },
        Held {
            client,
            lock,
            token,
            now,
        },
        Believes { client, lock, now },
        Dropped(client, lock),
        Idle(client, lock),
        Read(thread, data),
        Wrote { thread, data, from },
        WriteRefused(thread, data),
        Forgot(thread, data),
        Served(thread, data, from, Window::Now),
        Served(thread, data, from, Window::Request),
        Stopped(thread),
        Ticked,
    ];
    for by in [
        ClearedBy::Client(client),
        ClearedBy::Client(other),
        ClearedBy::Contract,
    ] {
        all.push(Cleared {
            lock,
            server,
            client,
            by,
            thread: Some(thread),
        });
    }
    let jobs = [
        ObservedValue::None,
        ObservedValue::YesNo(true),
        ObservedValue::Number(small.into()),
        ObservedValue::Client(other),
        ObservedValue::Id(small.into()),
        ObservedValue::Counter(small.into()),
    ];
    all.push(Effect {
        thread,
        effect: 0,
        job: rng.one(&jobs),
    });
    if let Some(link) = program.network.link_of(thread) {
        let Link { first, from, .. } = program.network.links[link];
        all.extend([
            sent(from.thread, thread, now.into()),
            Heard {
                message: thread,
                thread: from.thread,
            },
            Gone(thread),
            duplicated(first, first + 1),
            Renumbered {
                from: first + 1,
                to: first,
            },
        ]);
    }
    all
}

/// Random in-range slot values, small enough to be equal often.
fn memory(monitors: &Monitors, rng: &mut Rng) -> Vec<u16> {
    let limit = rng.one(&[1, 2, 5]);
    let values = monitors
        .slots()
        .iter()
        .map(|it| rng.below(usize::from(it.most.min(limit)) + 1));
    values.map(|it| u16::try_from(it).unwrap()).collect()
}

/// `other`, with the values of `one` in `slots`.
fn agreeing(one: &[u16], other: &[u16], slots: &[u16]) -> Vec<u16> {
    let mut mixed = other.to_vec();
    for &at in slots {
        mixed[usize::from(at)] = one[usize::from(at)];
    }
    mixed
}

/// Each property is checked alone, so that another one's read set cannot hide an omission.
#[test]
fn monitors_access_only_their_footprint() {
    let mut delayed = Small::default().program();
    give_up(&mut delayed);
    let rng = &mut Rng::new(1);
    for program in [
        program(false),
        program(true),
        with_delay(delayed),
        liveness::nested_locks(),
    ] {
        for property in Property::ALL {
            let monitors = Monitors::new(&program, [property].into_iter().collect());
            for _ in 0..scale(40, 1_000) {
                let (one, other) = (memory(&monitors, rng), memory(&monitors, rng));
                for seen in observations(&program, rng) {
                    let Footprint { reads, writes } = monitors.touches(&seen);
                    let (mut after, mut twin) = (one.clone(), agreeing(&one, &other, &reads));
                    let is_new = rng.once_in(4);
                    assert_eq!(
                        monitors.observe_with(&mut after, &seen, is_new),
                        monitors.observe_with(&mut twin, &seen, is_new),
                        "{property:?}, {seen:?}"
                    );
                    assert_eq!(
                        after,
                        agreeing(&twin, &one, &writes),
                        "{property:?}, {seen:?}"
                    );
                }
                let twin = agreeing(&one, &other, &monitors.facts_read());
                assert_eq!(
                    monitors.facts(&one, &|_| true),
                    monitors.facts(&twin, &|_| true)
                );
            }
        }
    }
}

#[test]
fn a_tick_equals_the_sequence_of_its_parts() {
    let monitors = Harness::new(&program(false)).monitors;
    for seed in 0..scale(16, 256) {
        let mut whole = memory(&monitors, &mut Rng::new(seed));
        let mut parts = whole.clone();
        let output = monitors.observe(&mut whole, &Ticked);
        (0..monitors.parts().len()).for_each(|part| monitors.tick_part(part, &mut parts));
        assert_eq!(whole, parts);
        assert_eq!(
            output,
            MonitorOutput {
                marks: marks::TICK,
                ..MonitorOutput::default()
            }
        );
    }
}

/// Slots stay in range, derived slots consistent and lists sorted.
#[test]
fn slots_keep_their_invariants() {
    for seed in 0..scale(8, 256) {
        let (program, rng) = (program(seed % 2 == 0), &mut Rng::new(seed));
        let Harness {
            monitors,
            mut memory,
        } = Harness::new(&program);
        assert_eq!(monitors.derived().len(), usize::from(SERVERS * CLIENTS));
        for _ in 0..200 {
            let all = observations(&program, rng);
            monitors.observe(&mut memory, &rng.one(&all));
            for (slot, value) in monitors.slots().iter().zip(&memory) {
                assert!(*value <= slot.most, "seed {seed}: {} = {value}", slot.name);
            }
            for (runs, left) in monitors.derived() {
                assert_eq!(
                    memory[usize::from(runs)] == 1,
                    memory[usize::from(left)] > 0
                );
            }
            for list in monitors.lists() {
                assert!(memory[usize::from(list.start)..usize::from(list.end)].is_sorted());
            }
        }
    }
}

#[test]
fn the_slots_of_a_lease_can_be_looked_up() {
    let monitors = Harness::new(&program(false)).monitors;
    let (runs, left) = monitors.promise(LockId(0), 2, B).unwrap();
    let names = [runs, left.unwrap()].map(|at| &monitors.slots()[usize::from(at)].name);
    assert_eq!(
        names,
        [
            "promise lock.owner0 lock[3] to B",
            "promise lock.owner0 lock[3] to B: left"
        ]
    );
    assert_eq!(monitors.asked(), Property::ALL.into_iter().collect());
}

#[test]
fn only_a_clients_own_lease_events_access_its_remaining_time() {
    let monitors = Monitors::new(&program(false), Property::ALL.into_iter().collect());
    let is_left = |at: &u16| monitors.slots()[usize::from(*at)].name.ends_with(": left");
    let remaining_slots = |slots: &[u16]| slots.iter().filter(|at| is_left(at)).count();
    let granted = monitors.touches(&granted_by(1, A, Some(3)));
    assert_eq!(
        (
            remaining_slots(&granted.reads),
            remaining_slots(&granted.writes)
        ),
        (1, 1)
    );
    for seen in [
        wrote(A),
        WriteRefused(thread_of(A), DataId(0)),
        held(A, 1),
        Dropped(A, LockId(0)),
    ] {
        let footprint = monitors.touches(&seen);
        assert_eq!(
            (
                remaining_slots(&footprint.reads),
                remaining_slots(&footprint.writes)
            ),
            (0, 0),
            "{seen:?}"
        );
    }
    let ended = Cleared {
        lock: LockId(0),
        server: 1,
        client: A,
        by: ClearedBy::Client(A),
        thread: Some(thread_of(A)),
    };
    let ended = monitors.touches(&ended);
    assert_eq!((ended.reads.len(), ended.writes.len()), (0, 2));
}

#[test]
fn unmonitored_observations_have_an_empty_footprint() {
    let monitors = Monitors::new(&program(false), Property::ALL.into_iter().collect());
    for seen in [
        Started(ThreadId(0)),
        Paused(fencepost_language::program::PauseTarget::Node(0)),
        Acted {
            service: ServiceId(0),
            server: 0,
            act: 0,
        },
    ] {
        assert_eq!(monitors.touches(&seen), Footprint::default());
    }
}

#[test]
fn only_selected_properties_need_slots() {
    let names = |property: Property| {
        let monitors = Monitors::new(
            &Small::default().program(),
            [property].into_iter().collect(),
        );
        monitors
            .slots()
            .iter()
            .map(|slot| slot.name.clone())
            .collect::<Vec<_>>()
    };
    assert_eq!(
        names(Property::GrantOverlap),
        [
            "promise lock to A",
            "promise lock to A: left",
            "promise lock to B",
            "promise lock to B: left"
        ]
    );
    assert_eq!(
        names(Property::BeliefOverlap),
        [
            "A believes it holds the lock",
            "B believes it holds the lock"
        ]
    );
    let bases = names(Property::LostUpdate);
    assert!(
        !bases.is_empty() && bases.iter().all(|it| it.contains("store.value0")),
        "{bases:?}"
    );
    assert_eq!(names(Property::DuplicateEffect), ["pay done"]);
}

#[test]
fn a_client_that_is_never_granted_the_lock_needs_no_slots() {
    let mut program = Small::default().program();
    let operator = fencepost_language::program::ClientKind {
        threads: Vec::new(),
        ..program.kinds[0].clone()
    };
    program.kinds.push(operator);
    program.clients[ClientId(1)].kind = 1;
    program.threads.pop();
    program.clients[ClientId(1)].threads = IdRange::new(ThreadId(1), ThreadId(1));
    let monitors = Monitors::new(&program, Property::ALL.into_iter().collect());
    assert!(
        monitors.slots().iter().all(|slot| !slot.name.contains('B')),
        "{:?}",
        monitors.slots()
    );
}

#[test]
fn slots_have_a_range_an_owner_and_a_type() {
    let monitors = Monitors::new(&program(false), Property::ALL.into_iter().collect());
    let slot = |name: &str| {
        let mut slots = monitors.slots().iter();
        slots
            .find(|slot| slot.name == name)
            .map(|slot| (slot.most, slot.owner, slot.meaning))
    };
    assert_eq!(
        slot("promise lock.owner0 lock[3] to A: left"),
        Some((
            10,
            Owner::ServerOfClient(ServiceId(0), 2, ClientId(0)),
            SlotType::Plain
        ))
    );
    assert_eq!(
        slot("highest token lock.owner0"),
        Some((u16::MAX, Owner::World, SlotType::Rank(ClassId(0), 2)))
    );
    assert_eq!(
        slot("highest token lock.owner1"),
        None,
        "its tokens are not shown"
    );
    assert_eq!(
        slot("pay done for id 1"),
        Some((79, Owner::World, SlotType::WeakId(0)))
    );
    assert_eq!(
        slot("pay done for B"),
        Some((1, Owner::Client(ClientId(1)), SlotType::Plain))
    );
}
