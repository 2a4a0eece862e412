//! Delayed, lost and duplicated messages, on models small enough to derive the verdicts by reasoning.

mod relays;

use fencepost_loader::{Model, ModelFile, Override};
use fencepost_search::parallel::cross_checked;
use fencepost_search::{Fast, Limits, Reference, StaterightBfs};
use fencepost_semantics::property::{Property, PropertySet};

use crate::common::{asked_of, model, violable, violated};

/// A lock that is kept until it is given back.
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

/// What somebody does who asks until he has the lock, and gives it back.
const PATIENT: &str = "code = '''
loop
  wait any
  acquire: want
           retry lock.acquire
           hold
  release: drop
           lock.release
'''
";

/// The properties that are violated: the engines agree about them, and about the cost of the cheapest
/// counterexamples.
fn finds(model: &Model) -> PropertySet {
    let limits = Limits::default();
    let asked = asked_of(model);
    let plain = fencepost_search::explore(&Reference, model, asked, &limits).expect("no mistake");
    let fast = cross_checked(|| fencepost_search::explore(&Fast::default(), model, asked, &limits))
        .expect("no mistake");
    let stock = fencepost_search::explore(
        &StaterightBfs { threads: 1 },
        model,
        violable(model),
        &limits,
    );
    let found = violated(&plain);
    assert_eq!(violated(&fast), found);
    for (property, one) in &plain.violations {
        let other = &fast.violations[property];
        assert_eq!(
            one.choices.len(),
            other.choices.len(),
            "{}",
            property.name()
        );
    }
    let stock = violated(&stock.expect("no mistake"));
    let transitions = found.iter().filter(|property| !property.is_about_loops());
    assert_eq!(stock, transitions.collect());
    found
}

fn is_stuck(text: &str) -> bool {
    finds(&model(text)).contains(Property::StuckLock)
}

/// Where only progress is asked for, nobody keeps a ledger of promises.
#[test]
fn progress_can_be_asked_for_alone() {
    let file = ModelFile::parse("redlock.toml", include_str!("redlock.toml"));
    let model = file.expect("no mistake").model(None, &[]);
    let asked = [Property::WorkDone].into_iter().collect();
    let found = fencepost_search::explore(
        &Fast::default(),
        &model.expect("no mistake"),
        asked,
        &Limits::default(),
    );
    assert!(violated(&found.expect("no mistake")).is_empty());
}

/// Each call takes one tick there and one back, and is never given up. One lost answer, and the lock belongs
/// to somebody who does not know it, and is refused by his own lock for ever.
#[test]
fn a_lost_answer_leaves_a_lock_that_nobody_holds() {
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

/// One client gives up before any answer can be there, sends the release after it, and is gone. If all
/// messages take two ticks the release comes second. If some take one, it can overtake the request, because
/// who has given up waiting has ended the connection: then the lock is taken for nobody.
#[test]
fn what_a_call_that_was_given_up_has_left_can_be_overtaken() {
    let clients = "[client.hasty]\ncode = '''
acquire: want
         lock.acquire within 1
release: send lock.release
         stop
'''
";
    let with = |delay: &str| {
        format!("{LOCK}{clients}[client.patient]\n{PATIENT}[network]\ndelay = {delay}\n")
    };
    assert!(!is_stuck(&with("[2, 2]")));
    assert!(is_stuck(&with("[1, 2]")));
}

/// A request for the lock arrives twice. It was refused, and comes again when the lock is free: then the lock is
/// taken for somebody who has asked anew since, and is refused by his own lock for ever.
#[test]
fn a_request_that_arrives_twice_can_take_the_lock_for_nobody() {
    let client = format!("[client.worker]\ncopies = 2\n{PATIENT}");
    let with = |duplicates: u8| {
        let network = "[network]\ndelay = [1, 1]\n[network.lock.acquire]\n";
        format!("{LOCK}{client}{network}duplicates = {duplicates}\n")
    };
    assert!(!is_stuck(&with(0)));
    assert!(is_stuck(&with(1)));
}

/// Who sends the release after the request leaves a free lock behind, unless the first overtakes the second.
#[test]
fn what_was_sent_later_comes_first_only_where_messages_are_reordered() {
    let clients = "[client.hasty]\ncode = '''
acquire: send lock.acquire
release: send lock.release
         stop
'''
";
    let with = |reorder: bool| {
        let network = "[network]\ndelay = [1, 3]\n";
        format!("{LOCK}{clients}[client.patient]\n{PATIENT}{network}reorder = {reorder}\n")
    };
    assert!(!is_stuck(&with(false)));
    assert!(is_stuck(&with(true)));
}

/// The lock is given back only when the store has answered, and nobody can take it before. But who begins anew
/// gives back what an earlier life has left, and a write of that life is still under way. After three ticks it can
/// arrive with that of the next holder, who takes the lock after one tick and writes after two.
#[test]
fn a_write_outlives_who_has_sent_it() {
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
        let found = finds(&model(&format!("{LOCK}{rest}{restarts}\n")));
        found.contains(Property::StaleOverwrite)
    };
    assert!(!is_stale(0));
    assert!(is_stale(1));
}

/// An answer is there after two ticks. Whose clock shows three after the first has given up before.
#[test]
fn whoever_waits_for_an_answer_looks_at_his_own_clock() {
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

/// Redlock, three servers, two clients, any pause. With perfect clocks and servers that forget nothing it keeps
/// its promise for executions of any length, and who stops in time believes nothing wrong. The data are not
/// safe all the same.
#[test]
#[ignore = "exhaustive"]
fn redlock_keeps_its_promise_and_the_data_are_not_safe() {
    let found = |set: &[&str]| {
        let file = ModelFile::parse("redlock.toml", include_str!("redlock.toml"));
        let set = set
            .iter()
            .map(|set| Override::parse(set).expect("a setting"));
        let model = file
            .expect("no mistake")
            .model(None, &set.collect::<Vec<_>>());
        let model = model.expect("no mistake");
        let limits = Limits::default();
        let fast = fencepost_search::explore(&Fast::default(), &model, violable(&model), &limits);
        let fast = fast.expect("no mistake of the model");
        assert!(fast.cut_off.is_none());
        violated(&fast)
    };
    let unsafe_data = [
        Property::StaleOverwrite,
        Property::LostUpdate,
        Property::UnlockedWrite,
    ];
    let mut expected: PropertySet = unsafe_data.into_iter().collect();
    assert_eq!(found(&[]), expected);
    expected.insert(Property::BeliefOverlap);
    assert_eq!(found(&["validity-check=false"]), expected);
}

/// What it remembers of messages depends on what is asked.
#[test]
#[ignore = "exhaustive"]
fn each_property_alone_has_its_verdict() {
    let text = fencepost::catalogue::text("redis-single").expect("a model of the catalogue");
    let file = ModelFile::parse("redis-single.toml", text).expect("it has no mistake");
    let model = file
        .model(Some("plain-delete"), &[])
        .expect("a variant of it");
    let together = fencepost_search::explore(
        &Fast::default(),
        &model,
        asked_of(&model),
        &Limits::default(),
    );
    let together = violated(&together.expect("no mistake"));
    for property in asked_of(&model).iter() {
        let alone = [property].into_iter().collect();
        let alone = fencepost_search::explore(&Fast::default(), &model, alone, &Limits::default());
        let is_violated = violated(&alone.expect("no mistake")).contains(property);
        assert_eq!(
            is_violated,
            together.contains(property),
            "{}",
            property.name()
        );
    }
}

/// Two servers give the lock to everybody: whoever comes second in a tick overlaps the first, and that servers and
/// clients are alike does not hide it.
#[test]
fn whatever_arrives_second_in_a_tick_is_noticed() {
    let found = finds(&model(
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

/// A write and the release of its lock arrive in one tick, each at its own service: either can be first, whichever
/// service the file describes first.
#[test]
fn what_arrives_in_one_tick_does_so_in_any_order() {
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
            finds(&model(&text)).contains(Property::UnlockedWrite),
            "{text}"
        );
    }
}

/// Whoever gives the lock back while he is cut off from it goes on, and it stays taken. He does not, if he asks
/// until he is heard and the partition comes to an end; if it lasts for ever, nobody else gets the lock.
#[test]
fn a_release_that_is_cut_off_leaves_the_lock_taken() {
    let with = |release: &str, partition: &str| {
        let client = PATIENT.replace("lock.release", release);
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

/// A message that arrives while its way is cut is lost. If the partition is between others, it is not.
#[test]
fn a_partition_takes_what_arrives_meanwhile() {
    let client = format!("[client.worker]\ncopies = 2\n{PATIENT}");
    let with = |between: &str| {
        let rest = "[service.other]\ncode = '''\noperation ask\n'''\n[network]\ndelay = [1, 1]\n";
        let partition = format!("{{ between = {between}, times = 1, length = 1 }}");
        is_stuck(&format!("{LOCK}{client}{rest}partition = {partition}\n"))
    };
    assert!(with("[\"worker\", \"lock\"]"));
    assert!(!with("[\"worker\", \"other\"]"));
}

/// A server that the two others do not reach is down for them and itself, though every client reaches it.
#[test]
fn whoever_is_cut_off_from_most_seems_down() {
    let with = |line: &str| {
        let lock = LOCK
            .replace("code", "servers = 3\nquorum = 3\ncode")
            .replace("acquire\n", &format!("acquire\n{line}"));
        let client = PATIENT.replace("lock.acquire", "lock.acquire from all");
        let client = client.replace("lock.release", "lock.release from all");
        is_stuck(&format!(
            "{lock}[client.worker]\n{client}[network]\npartition = {{ between = [\"lock\"], times = 1 }}\n"
        ))
    };
    assert!(!with(""));
    assert!(with("  no answer if me is down\n"));
}

/// An operation that always says yes is answered no by nobody but a server that is down. What the client does then
/// is a way like any other: what it has remembered for it is still there.
#[test]
fn who_asks_a_server_that_is_down_remembers_what_for() {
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
        let found = finds(&model(&format!("{LOCK}{rest}{crashes}\n")));
        found.contains(Property::BeliefOverlap)
    };
    assert!(!with(0));
    assert!(with(1));
}

/// Two numbers that one step takes from a counter are two, whatever stands in a state.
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
        finds(&model(&format!("{LOCK}{counter}{client}"))).contains(Property::BeliefOverlap)
    };
    assert!(!with("one is other"));
    assert!(!with("one > other"));
    assert!(with("one < other"));
}

/// One of two servers is enough. As long as everybody reaches both, they agree; a partition lets each client have
/// one for itself.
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
        finds(&model(&format!("{lock}{client}{network}"))).contains(Property::DoubleGrant)
    };
    assert!(!with(0));
    assert!(with(1));
}
