//! Delayed, lost and duplicated messages, on models small enough to derive the verdicts by reasoning.

mod relays;

use fencepost_loader::{Model, ModelFile, Override};
use fencepost_search::parallel::cross_checked;
use fencepost_search::{Fast, Limits, Plain, StaterightBfs};
use fencepost_semantics::property::{CheckSet, Property};

use crate::common::{applicable, asked_of, model, search, violable, violated};

/// A lock without expiry.
const LOCK: &str = "name = \"messages\"
[service.lock]
code = '''
state
  owner: grant

operation acquire
  refuse unless owner is nobody
  owner = caller

operation release
  if owner is caller
    owner = nobody
'''
";

/// A client that retries until it has the lock, then releases it.
const RETRYING_CLIENT: &str = "code = '''
loop
  wait any
  acquire: want
           retry lock.acquire
           hold
  release: drop
           lock.release
'''
";

/// The violated properties. Asserts that the engines agree on them and on the lengths of the
/// counterexamples.
fn violations(model: &Model) -> CheckSet {
    let limits = Limits::default();
    let asked = asked_of(model);
    let plain = search(&Plain, model, asked, &limits).expect("no error");
    let fast = cross_checked(|| search(&Fast::default(), model, asked, &limits)).expect("no error");
    let stateright = search(
        &StaterightBfs { threads: 1 },
        model,
        violable(model),
        &limits,
    );
    let found = violated(&plain);
    assert_eq!(violated(&fast), found);
    for (property, one) in &plain.violations {
        let other = &fast.violations[property];
        assert_eq!(one.choices.len(), other.choices.len(), "{property:?}");
    }
    let stateright = violated(&stateright.expect("no error"));
    assert_eq!(stateright, found.filter(|check| !check.is_liveness()));
    found
}

fn is_stuck(text: &str) -> bool {
    violations(&model(text)).contains(Property::StuckLock)
}

/// With only this property, the monitors keep no ledger of promises.
#[test]
fn work_done_can_be_checked_alone() {
    let file = ModelFile::parse("redlock.toml", include_str!("redlock.toml"));
    let model = file.expect("no error").model(None, &[]);
    let asked = [Property::WorkDone].into_iter().collect();
    let found = search(
        &Fast::default(),
        &model.expect("no error"),
        asked,
        &Limits::default(),
    );
    assert!(violated(&found.expect("no error")).is_empty());
}

/// A request and a reply take one tick each. If a reply is lost, the client owns the lock without
/// knowing it, and its own grant refuses its retries for ever.
#[test]
#[ignore = "slow"]
fn a_lost_reply_leaves_the_lock_stuck() {
    let client = "[client.worker]\ncopies = 2\ncode = '''
loop
  wait any
  acquire: want
           retry lock.acquire within 3
           hold
  release: drop
           lock.release
'''
[network]
delay = [1, 1]
";
    assert!(!is_stuck(&format!("{LOCK}{client}")));
    assert!(is_stuck(&format!(
        "{LOCK}{client}[network.lock.acquire]\nlost-answers = 1\n"
    )));
}

/// A client times out before any reply can arrive, sends a release and stops. If every message
/// takes two ticks, the release arrives second. If some take one, it can overtake the request,
/// because the timeout closed the connection. The lock is then granted to a client that has
/// stopped.
#[test]
fn a_timed_out_request_can_be_overtaken() {
    let clients = "[client.hasty]\ncode = '''
acquire: want
         lock.acquire within 1
release: send lock.release
         stop
'''
";
    let with = |delay: &str| {
        format!("{LOCK}{clients}[client.patient]\n{RETRYING_CLIENT}[network]\ndelay = {delay}\n")
    };
    assert!(!is_stuck(&with("[2, 2]")));
    assert!(is_stuck(&with("[1, 2]")));
}

/// The request is refused, and its duplicate arrives when the lock is free. The client then owns
/// the lock without knowing it, and its retries are refused for ever.
#[test]
#[ignore = "slow"]
fn a_duplicated_request_can_leave_the_lock_stuck() {
    let client = format!("[client.worker]\ncopies = 2\n{RETRYING_CLIENT}");
    let with = |duplicates: u8| {
        let network = "[network]\ndelay = [1, 1]\n[network.lock.acquire]\n";
        format!("{LOCK}{client}{network}duplicates = {duplicates}\n")
    };
    assert!(!is_stuck(&with(0)));
    assert!(is_stuck(&with(1)));
}

/// A release sent after the request frees the lock, unless it overtakes the request.
#[test]
fn messages_overtake_each_other_only_with_reordering() {
    let clients = "[client.hasty]\ncode = '''
acquire: send lock.acquire
release: send lock.release
         stop
'''
";
    let with = |reorder: bool| {
        let network = "[network]\ndelay = [1, 3]\n";
        format!("{LOCK}{clients}[client.patient]\n{RETRYING_CLIENT}{network}reorder = {reorder}\n")
    };
    assert!(!is_stuck(&with(false)));
    assert!(is_stuck(&with(true)));
}

/// A client releases the lock only after the store has replied. But after a restart it releases its
/// earlier grant while the write is still in flight. After three ticks that write can arrive with
/// the one of the next holder, which acquires after one tick and writes after two.
#[test]
#[ignore = "slow"]
fn a_write_in_flight_survives_its_senders_restart() {
    let rest = "[service.store]
code = '''
state
  value: data

operation save
  write value blind
'''
[client.worker]
copies = 2
code = '''
loop
  tidy:    lock.release
           wait any
  acquire: want
           retry lock.acquire
           hold
  save:    store.save
           drop
  release: lock.release
'''
[network.store]
delay = [1, 3]
[adversary]
worker.restart = ";
    let is_stale = |restarts: u8| {
        let found = violations(&model(&format!("{LOCK}{rest}{restarts}\n")));
        found.contains(Property::StaleOverwrite)
    };
    assert!(!is_stale(0));
    assert!(is_stale(1));
}

/// The reply takes two ticks. A client whose clock shows three after one tick times out first.
#[test]
#[ignore = "slow"]
fn a_call_times_out_on_the_callers_clock() {
    let client = "[client.worker]
copies = 2
code = '''
loop
  wait any
  acquire: want
           retry lock.acquire within 3
           hold
  release: drop
           lock.release
'''
[network]
delay = [1, 1]
";
    let with = |clock: &str| format!("{LOCK}{client}{clock}\n");
    assert!(!is_stuck(&with("[clock]\nrate = \"2\"")));
    assert!(!is_stuck(&with("[clock.lock]\nrate = \"3\"")));
    assert!(is_stuck(&with("[clock.worker]\nrate = \"3\"")));
    assert!(is_stuck(&with(
        "[clock.A]\njump = { ahead = 2, times = \"any\" }"
    )));
}

/// Three servers, two clients and any pause. With exact clocks and no restarts, grants never
/// overlap, and with the validity check beliefs do not either. Writes are unprotected all the same.
#[test]
#[ignore = "slow"]
fn redlock_has_exclusive_grants_but_does_not_protect_the_data() {
    let found = |set: &[&str]| {
        let file = ModelFile::parse("redlock.toml", include_str!("redlock.toml"));
        let set = set
            .iter()
            .map(|set| Override::parse(set).expect("a setting"));
        let model = file
            .expect("no error")
            .model(None, &set.collect::<Vec<_>>());
        let model = model.expect("no error");
        let limits = Limits::default();
        let fast = search(&Fast::default(), &model, violable(&model), &limits);
        let fast = fast.expect("no runtime error");
        assert!(fast.limit().is_none());
        violated(&fast)
    };
    let unsafe_data = [
        Property::StaleOverwrite,
        Property::LostUpdate,
        Property::UnlockedWrite,
    ];
    let mut expected: CheckSet = unsafe_data.into_iter().collect();
    assert_eq!(found(&[]), expected);
    expected.insert(Property::BeliefOverlap);
    assert_eq!(found(&["validity-check=false"]), expected);
}

/// The monitors' state for messages depends on the selected properties.
#[test]
#[ignore = "slow"]
fn each_property_has_the_same_verdict_when_checked_alone() {
    let text = fencepost_catalogue::text("redis-single").expect("a model of the catalogue");
    let file = ModelFile::parse("redis-single.toml", text).expect("a valid model");
    let model = file
        .model(Some("plain-delete"), &[])
        .expect("a variant of it");
    let together = search(
        &Fast::default(),
        &model,
        asked_of(&model),
        &Limits::default(),
    );
    let together = violated(&together.expect("no error"));
    for property in applicable(&model) {
        let alone = [property].into_iter().collect();
        let alone = search(&Fast::default(), &model, alone, &Limits::default());
        let is_violated = violated(&alone.expect("no error")).contains(property);
        assert_eq!(
            is_violated,
            together.contains(property),
            "{}",
            property.name()
        );
    }
}

/// Two servers grant the lock to every caller. Server and client symmetry must not hide that the
/// second grant of a tick overlaps the first.
#[test]
fn an_overlap_within_one_tick_is_detected() {
    let found = violations(&model(
        "name = \"everybody\"
[service.lock]
servers = 2
quorum  = \"majority\"
code = '''
state
  owner: grant

operation acquire
  owner = caller for 2
'''

[client.worker]
copies = 2
code = '''
loop
  acquire: lock.acquire from all within 1
'''

[network]
delay = [1, 1]
",
    ));
    assert!(found.contains(Property::GrantOverlap) && found.contains(Property::DoubleGrant));
}

/// A write and a release arrive at different services in the same tick. Either can be first, in
/// whichever order the file declares the services.
#[test]
fn messages_of_one_tick_arrive_in_any_order() {
    let store = "[service.store]
code = '''
state
  value: data

operation save
  write value blind
'''
";
    let client = "[client.worker]
code = '''
acquire: lock.acquire
save:    send store.save
release: send lock.release
         stop
'''

[network.lock]
delay = [1, 1]

[network.store]
delay = [2, 2]
";
    let (name, lock) = LOCK.split_once('\n').expect("two lines");
    for services in [[lock, store], [store, lock]] {
        let text = format!("{name}\n{}{client}", services.concat());
        assert!(
            violations(&model(&text)).contains(Property::UnlockedWrite),
            "{text}"
        );
    }
}

/// The client continues after its release fails. Retrying helps only if the partition heals.
#[test]
#[ignore = "slow"]
fn a_release_lost_to_a_partition_leaves_the_lock_stuck() {
    let with = |release: &str, partition: &str| {
        let client = RETRYING_CLIENT.replace("lock.release", release);
        is_stuck(&format!(
            "{LOCK}[client.worker]\ncopies = 2\n{client}[network]\npartition = {partition}\n"
        ))
    };
    assert!(!with("lock.release", "0"));
    assert!(with("lock.release", "1"));
    assert!(with("lock.release", "{ times = 1, length = 1 }"));
    assert!(!with("retry lock.release", "{ times = 1, length = 1 }"));
    assert!(with("retry lock.release", "1"));
}

/// A partition between other nodes does not affect the message.
#[test]
#[ignore = "slow"]
fn a_partition_drops_messages_that_arrive_during_it() {
    let client = format!("[client.worker]\ncopies = 2\n{RETRYING_CLIENT}");
    let with = |between: &str| {
        let rest = "[service.other]\ncode = '''\noperation ask\n'''\n[network]\ndelay = [1, 1]\n";
        let partition = format!("{{ between = {between}, times = 1, length = 1 }}");
        is_stuck(&format!("{LOCK}{client}{rest}partition = {partition}\n"))
    };
    assert!(with("[\"worker\", \"lock\"]"));
    assert!(!with("[\"worker\", \"other\"]"));
}

/// This holds although every client still reaches the server.
#[test]
fn a_server_cut_off_from_the_majority_counts_as_down() {
    let with = |line: &str| {
        let lock = LOCK
            .replace("code", "servers = 3\nquorum = 3\ncode")
            .replace("acquire\n", &format!("acquire\n{line}"));
        let client = RETRYING_CLIENT.replace("lock.acquire", "lock.acquire from all");
        let client = client.replace("lock.release", "lock.release from all");
        is_stuck(&format!(
            "{lock}[client.worker]\n{client}[network]\npartition = {{ between = [\"lock\"], times = 1 }}\n"
        ))
    };
    assert!(!with(""));
    assert!(with("  no answer if me is down\n"));
}

/// An operation that never refuses still fails if its server is down. A variable that only the
/// failure branch reads must not be reset as dead.
#[test]
fn variables_stay_live_on_the_failure_branch_of_a_call() {
    let with = |crashes: u8| {
        let rest = "[service.other]
code = '''
operation ping
'''
[client.worker]
copies = 2
code = '''
loop
  first: sure = yes
  ask:   if not other.ping
           if sure
             hold
  lock:  lock.acquire
  free:  lock.release
'''
[adversary]
other.crash = ";
        let found = violations(&model(&format!("{LOCK}{rest}{crashes}\n")));
        found.contains(Property::BeliefOverlap)
    };
    assert!(!with(0));
    assert!(with(1));
}

/// Normalising counters to ranks must keep the two values apart.
#[test]
fn a_counter_that_is_raised_twice_in_a_step_gives_two_numbers() {
    let with = |condition: &str| {
        let counter = "[service.sequence]
code = '''
state
  last: counter

operation two
  raise last
  one = last
  raise last
  return one, last
'''
";
        let client = format!(
            "[client.worker]
copies = 2
code = '''
loop
  draw: one, other = sequence.two
        if {condition}
          hold
  lock: lock.acquire
  free: lock.release
'''
"
        );
        violations(&model(&format!("{LOCK}{counter}{client}"))).contains(Property::BeliefOverlap)
    };
    assert!(!with("one is other"));
    assert!(!with("one > other"));
    assert!(with("one < other"));
}

/// The quorum is one of two servers. They agree while every client reaches both; a partition gives
/// each client a server of its own.
#[test]
fn a_partition_between_servers_splits_the_lock() {
    let lock = LOCK.replace("code", "servers = 2\nquorum = 1\ncode");
    let client = "[client.worker]\ncopies = 2\ncode = '''
wait any
acquire: if lock.acquire from any
           hold
'''
";
    let with = |partitions: u8| {
        let network = format!("[network]\npartition = {partitions}\n");
        violations(&model(&format!("{lock}{client}{network}"))).contains(Property::DoubleGrant)
    };
    assert!(!with(0));
    assert!(with(1));
}
