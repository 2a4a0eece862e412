//! Tests that the monitors' declared read/write sets and slot bounds cover their actual behaviour.

use fencepost_language::program::{Base, Expr, Instruction, Type};
use fencepost_test_support::effort::cases;
use proptest::prelude::*;

use super::*;
use crate::interpreter::observation::Observation::*;
use crate::interpreter::observation::{ClearedBy, ObservedValue, Provenance};
use crate::next_state::{Owner, SlotType};
use crate::property::fixtures::{Small, owner, place};

const CLIENTS: u8 = 3;
const SERVERS: u8 = 3;

/// Two locks, two values, three clients, three servers, and jobs of every kind.
fn program(joins: bool) -> Program {
    let mut small = Small {
        servers: SERVERS,
        quorum: 2,
        clients: vec!["A", "B", "C"],
        longest: vec![Some(10), None],
        data: vec![Some(0), Some(1)],
        ..Small::default()
    };
    for ty in [
        Type::Id,
        Type::Client,
        Type::Number {
            low: 0,
            high: 3,
            optional: true,
        },
        Type::Counter(0),
    ] {
        small.worker.push(Instruction::Effect(
            0,
            Some(Expr::Load(place(Base::Local(0), ty))),
        ));
    }
    small.worker.extend([
        Instruction::Want(1),
        Instruction::Hold {
            lock: 1,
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

fn observations() -> impl Strategy<Value = Observation> {
    let (lock, server, client, data) = (|| 0..2_u8, || 0..SERVERS, || 0..CLIENTS, || 0..2_u8);
    let froms = || {
        prop_oneof![
            Just(Provenance::LastRead),
            any::<bool>().prop_map(Provenance::Kept),
            Just(Provenance::Nothing)
        ]
    };
    let bys = prop_oneof![
        client().prop_map(ClearedBy::Client),
        Just(ClearedBy::Contract),
        Just(ClearedBy::Nobody)
    ];
    let jobs = prop_oneof![
        Just(ObservedValue::None),
        (0..4).prop_map(ObservedValue::Number),
        client().prop_map(ObservedValue::Client),
        (1..48_u16).prop_map(ObservedValue::Id),
        (0..9_u16).prop_map(ObservedValue::Counter),
    ];
    let leases = prop_oneof![Just(None), (0..10_u16).prop_map(Some)];
    prop_oneof![
        (client(), lock()).prop_map(|(client, lock)| Wanted(client, lock)),
        client().prop_map(Rests),
        (lock(), server(), client(), leases).prop_map(|(lock, server, client, lease)| Granted {
            lock,
            server,
            client,
            lease,
            thread: Some(client),
        }),
        (lock(), server(), client()).prop_map(|(lock, server, client)| Joined {
            lock,
            server,
            client
        }),
        (lock(), server(), client(), bys).prop_map(|(lock, server, client, by)| Cleared {
            lock,
            server,
            client,
            by,
            thread: Some(client),
        }),
        (lock(), server(), client()).prop_map(|(lock, server, client)| GivenBack {
            lock,
            server,
            client,
            thread: client,
        }),
        (lock(), server(), client()).prop_map(|(lock, server, client)| Expired {
            lock,
            server,
            client
        }),
        (client(), lock(), proptest::option::of(0..9_u16)).prop_map(|(client, lock, token)| Held {
            now: true,
            client,
            lock,
            token
        }),
        (client(), lock(), any::<bool>()).prop_map(|(client, lock, now)| Believes {
            client,
            lock,
            now
        }),
        (client(), lock()).prop_map(|(client, lock)| Dropped(client, lock)),
        (client(), lock()).prop_map(|(client, lock)| Idle(client, lock)),
        (client(), data()).prop_map(|(thread, data)| Read(thread, data)),
        (client(), data(), froms()).prop_map(|(thread, data, from)| Wrote { thread, data, from }),
        (client(), data()).prop_map(|(thread, data)| WriteRefused(thread, data)),
        (client(), data()).prop_map(|(thread, data)| Forgot(thread, data)),
        (client(), data(), froms()).prop_map(|(thread, data, from)| Served(thread, data, from)),
        (client(), jobs).prop_map(|(thread, job)| Effect {
            thread,
            effect: 0,
            job
        }),
        Just(Ticked),
    ]
}

/// The same program with message delays.
fn delayed() -> Program {
    let mut program = program(false);
    let delay = fencepost_language::program::Delay::new(1, 2);
    program.network.delays = vec![Some(delay), Some(delay)];
    give_up(&mut program);
    program.make_links().expect("there are few messages");
    program
}

/// Observations about messages and their operations.
fn messages() -> impl Strategy<Value = Observation> {
    let last = u8::try_from(delayed().threads_and_letters()).expect("there are few");
    let (letter, thread, data) = (move || CLIENTS..last, || 0..CLIENTS, || 0..2_u8);
    let sent = |(letter, thread, operation)| Sent {
        letter,
        thread,
        service: 1,
        operation,
        server: 0,
        args: crate::interpreter::Values::new(),
        awaited: true,
    };
    let sender = |letter| delayed().client_of(letter);
    let granted = move |(letter, lock, server)| Granted {
        lock,
        server,
        client: sender(letter),
        lease: Some(3),
        thread: Some(letter),
    };
    let cleared = move |(letter, lock, server)| Cleared {
        lock,
        server,
        client: sender(letter),
        by: ClearedBy::Client(sender(letter)),
        thread: Some(letter),
    };
    let wrote = |(thread, data)| Wrote {
        thread,
        data,
        from: Provenance::LastRead,
    };
    prop_oneof![
        (letter(), thread(), 0..2_u8).prop_map(sent),
        (letter(), thread()).prop_map(|(letter, thread)| Heard { letter, thread }),
        letter().prop_map(Gone),
        (CLIENTS + 1..last).prop_map(|from| Renumbered { from, to: from - 1 }),
        (letter(), 0..2_u8, 0..SERVERS).prop_map(granted),
        (letter(), 0..2_u8, 0..SERVERS).prop_map(cleared),
        (letter(), data()).prop_map(|(thread, data)| Read(thread, data)),
        (letter(), data()).prop_map(wrote),
        (letter(), data()).prop_map(|(thread, data)| WriteRefused(thread, data)),
        observations(),
    ]
}

/// Some properties, by the bits of a number.
fn some_properties(bits: u16) -> PropertySet {
    let chosen = |at: &usize| bits >> at & 1 == 1;
    let all = Property::ALL.into_iter().enumerate();
    all.filter(|(at, _)| chosen(at))
        .map(|(_, property)| property)
        .collect()
}

/// Arbitrary in-range slot values.
fn memory(monitors: &Monitors, numbers: &[u16]) -> Vec<u16> {
    let slots = monitors.slots().iter().zip(numbers.iter().cycle());
    slots
        .map(|(slot, number)| number % (slot.most.min(12) + 1))
        .collect()
}

/// Checks the footprint on two memories that agree only on the read set.
fn touches_what_it_says(
    program: &Program,
    bits: u16,
    seen: &Observation,
    one: &[u16],
    other: &[u16],
) -> Result<(), TestCaseError> {
    let monitors = Monitors::new(program, some_properties(bits));
    let footprint = monitors.touches(seen);
    let before = memory(&monitors, one);
    let mut alike = memory(&monitors, other);
    for at in &footprint.reads {
        alike[usize::from(*at)] = before[usize::from(*at)];
    }
    let (mut after, mut after_alike) = (before.clone(), alike.clone());
    let output = monitors.observe(&mut after, seen);
    prop_assert_eq!(output, monitors.observe(&mut after_alike, seen));
    for (at, slot) in (0..).zip(monitors.slots()) {
        let place = usize::from(at);
        if footprint.writes.contains(&at) {
            prop_assert_eq!(
                after[place],
                after_alike[place],
                "{} depends on more",
                &slot.name
            );
        } else {
            prop_assert_eq!(before[place], after[place], "{} was written", &slot.name);
        }
    }
    Ok(())
}

proptest! {
    #![proptest_config(cases(64, 256))]

    /// A slot that is not among those read makes no difference, and one that is not among those
    /// written stays as it is.
    #[test]
    fn nothing_else_is_touched(
        joins in any::<bool>(),
        bits in any::<u16>(),
        seen in observations(),
        one in proptest::collection::vec(any::<u16>(), 97),
        other in proptest::collection::vec(any::<u16>(), 89),
    ) {
        touches_what_it_says(&program(joins), bits, &seen, &one, &other)?;
    }

    /// The same for in-flight messages.
    #[test]
    fn messages_touch_nothing_else(
        bits in any::<u16>(),
        seen in messages(),
        one in proptest::collection::vec(any::<u16>(), 97),
        other in proptest::collection::vec(any::<u16>(), 89),
    ) {
        touches_what_it_says(&delayed(), bits, &seen, &one, &other)?;
    }

    #[test]
    fn a_tick_is_all_of_its_parts(
        bits in any::<u16>(),
        numbers in proptest::collection::vec(any::<u16>(), 97),
    ) {
        let monitors = Monitors::new(&program(false), some_properties(bits));
        let mut whole = memory(&monitors, &numbers);
        let mut parts = whole.clone();
        let output = monitors.observe(&mut whole, &Ticked);
        (0..monitors.parts().len()).for_each(|part| monitors.tick_part(part, &mut parts));
        prop_assert_eq!(whole, parts);
        prop_assert_eq!(output, MonitorOutput { marks: marks::TICK, ..MonitorOutput::default() });
    }

    /// Facts depend only on their declared read set.
    #[test]
    fn facts_read_what_they_say(
        one in proptest::collection::vec(any::<u16>(), 97),
        other in proptest::collection::vec(any::<u16>(), 89),
        running in any::<[bool; 3]>(),
    ) {
        let monitors = Monitors::new(&program(false), Property::ALL.into_iter().collect());
        let before = memory(&monitors, &one);
        let mut alike = memory(&monitors, &other);
        for at in monitors.facts_read() {
            alike[usize::from(at)] = before[usize::from(at)];
        }
        let is_running = |client: ClientId| running[usize::from(client)];
        prop_assert_eq!(monitors.facts(&before, &is_running), monitors.facts(&alike, &is_running));
    }

    /// Slots stay in range, derived slots consistent and lists sorted.
    #[test]
    fn bounds_are_kept(
        joins in any::<bool>(),
        history in proptest::collection::vec(observations(), 0..60),
    ) {
        let monitors = Monitors::new(&program(joins), Property::ALL.into_iter().collect());
        let mut memory = monitors.initial();
        for seen in &history {
            if let Granted { lock: 0, lease: None, .. } = seen {
                continue; // The first lock's promises have an end.
            }
            monitors.observe(&mut memory, seen);
            for (slot, number) in monitors.slots().iter().zip(&memory) {
                prop_assert!(*number <= slot.most, "{} = {number} after {seen:?}", &slot.name);
            }
            for (runs, left) in monitors.derived() {
                prop_assert_eq!(memory[usize::from(runs)] == 1, memory[usize::from(left)] > 0);
            }
            for list in monitors.lists() {
                prop_assert!(memory[usize::from(list.start)..usize::from(list.end)].is_sorted());
            }
        }
    }
}

#[test]
fn how_long_a_promise_still_runs_only_matters_to_its_own_client() {
    let monitors = Monitors::new(&program(false), Property::ALL.into_iter().collect());
    let is_left = |at: &u16| monitors.slots()[usize::from(*at)].name.ends_with(": left");
    let lefts = |slots: &[u16]| slots.iter().filter(|at| is_left(at)).count();
    let granted = monitors.touches(&granted_by(1, A, Some(3)));
    assert_eq!((lefts(&granted.reads), lefts(&granted.writes)), (1, 1));
    for seen in [wrote(A), WriteRefused(A, 0), held(A, 1), Dropped(A, 0)] {
        let footprint = monitors.touches(&seen);
        assert_eq!(
            (lefts(&footprint.reads), lefts(&footprint.writes)),
            (0, 0),
            "{seen:?}"
        );
    }
    let ended = Cleared {
        lock: 0,
        server: 1,
        client: A,
        by: ClearedBy::Client(A),
        thread: Some(A),
    };
    let ended = monitors.touches(&ended);
    assert_eq!((ended.reads.len(), ended.writes.len()), (0, 2));
}

#[test]
fn what_nobody_looks_at_is_not_touched() {
    let monitors = Monitors::new(&program(false), Property::ALL.into_iter().collect());
    for seen in [
        Started(0),
        Paused(fencepost_language::program::PauseTarget::Node(0)),
        Acted {
            service: 0,
            server: 0,
            act: 0,
        },
    ] {
        assert_eq!(monitors.touches(&seen), Footprint::default());
    }
}

#[test]
fn only_what_is_asked_costs_slots() {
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
    assert_eq!(
        names(Property::LostUpdate),
        [
            "A: last read of store.value0",
            "B: last read of store.value0"
        ]
    );
    assert_eq!(names(Property::DuplicateEffect), ["pay done"]);
}

#[test]
fn who_is_never_promised_the_lock_costs_nothing() {
    let mut program = Small::default().program();
    let operator = fencepost_language::program::ClientKind {
        threads: Vec::new(),
        ..program.kinds[0].clone()
    };
    program.kinds.push(operator);
    program.clients[1].kind = 1;
    program.threads.pop();
    program.clients[1].threads = 1..1;
    let monitors = Monitors::new(&program, Property::ALL.into_iter().collect());
    assert!(
        monitors.slots().iter().all(|slot| !slot.name.contains('B')),
        "{:?}",
        monitors.slots()
    );
}

#[test]
fn slots_say_whose_they_are_and_what_they_mean() {
    let monitors = Monitors::new(&program(false), Property::ALL.into_iter().collect());
    let slot = |name: &str| {
        let mut slots = monitors.slots().iter();
        slots
            .find(|slot| slot.name == name)
            .map(|slot| (slot.most, slot.owner, slot.meaning))
    };
    assert_eq!(
        slot("promise lock.owner0 lock[2] to A: left"),
        Some((10, Owner::ServerOfClient(0, 2, 0), SlotType::Plain))
    );
    assert_eq!(
        slot("highest token lock.owner0"),
        Some((u16::MAX, Owner::World, SlotType::Rank(0, 2)))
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
        Some((1, Owner::Client(1), SlotType::Plain))
    );
}
