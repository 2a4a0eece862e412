//! Lockstep and dependency checks on constructs that random models rarely have.

use fencepost_test_support::rng::Rng;

use super::dependencies::check;
use super::load;
use crate::Compiled;
use crate::lockstep::{all, lockstep, whole};

fn assert_matches_interpreter(servers: u8, service: &str, client: &str, min_states: usize) {
    let text = format!(
        "name = 'test'\n[service.s]\nservers = {servers}\ncode = '''{service}'''\n[client.c]\ncopies = 1\ncode = '''{client}'''"
    );
    let program = load(&text).unwrap();
    let states = lockstep(&program, all(), whole(), 300).unwrap_or_else(|it| panic!("{it}"));
    assert!(states >= min_states, "only {states} states");
    check(
        &Compiled::new(&program, all(), whole()).unwrap(),
        &mut Rng::new(1),
        100,
    )
    .unwrap();
}

#[test]
fn sends_in_a_loop_keep_their_order() {
    let service = "
state
  todo: queue of 0..3 at most 2
  log: queue of 0..3 at most 4
operation add(x: 0..3)
  push x to todo
operation note(x: 0..3)
  push x to log
operation flush
  for each x in todo
    send note(x) to others
    if x > 1
      send note(0) to others
operation replay
  for each x in log
    effect seen for x
    refuse if x is 0
";
    let client = "
state
  m: 0..3 = any
  n: 0..3 = any
a: send s.add(m) to all
b: send s.add(n) to all
c: send s.flush to all
d: send s.replay to all
";
    assert_matches_interpreter(2, service, client, 100);
}

#[test]
fn recursive_sends_have_their_own_locals() {
    let service = "
state
  total: 0..40
operation count(n: 0..3)
  total = total + n
  if n > 0
    send count(n - 1) to others
    send count(n - 1) to others
";
    assert_matches_interpreter(
        2,
        service,
        "state\n  n: 0..3 = any\na: send s.count(n) to all",
        8,
    );
}

#[test]
#[ignore = "slow"]
fn sets_of_records_stay_sorted_and_distinct() {
    let service = "
record pair
  a: 0..1
  b: 0..1
state
  pairs: set of pair at most 4
operation add(x: 0..1, y: 0..1)
  push pair(a: x, b: y) to pairs
operation take(y: 0..1)
  for each p in pairs
    if p.b is y
      remove p from pairs
      return
";
    let client = "
loop
  wait 1
  either
    send s.add(0, 0) to all
  or
    send s.add(0, 1) to all
  or
    send s.add(1, 0) to all
  or
    send s.add(1, 1) to all
  or
    send s.take(0) to all
  or
    send s.take(1) to all
";
    assert_matches_interpreter(2, service, client, 32);
}

#[test]
fn a_write_before_a_wait_makes_the_callers_snapshot_stale() {
    let service = "
state
  value: data
operation get
  return value
operation put
  write value blind
  wait 1
";
    assert_matches_interpreter(1, service, "a: x = s.get\nb: s.put\nc: serve x", 6);
}

#[test]
fn a_write_makes_a_handlers_local_snapshot_stale() {
    let service = "
state
  value: data
operation get
  notify caller of ready
  return value
operation put
  write value blind
";
    let client = "
state
  kept: copy of s.value
on notice ready
  x = kept
  s.put
  kept = x
a: kept = s.get
wait 2
b: serve kept
";
    assert_matches_interpreter(1, service, client, 7);
}

#[test]
fn tokens_of_a_lagging_counter_are_bounded() {
    let service = "
state
  owner: grant
  source: counter
  follower: counter
operation acquire
  owner = caller for 1
  raise source
  raise source
  if follower < source
    raise follower
  return follower
";
    let client = "
loop
  a: retry x = s.acquire
     hold with x
  b: drop
";
    assert_matches_interpreter(1, service, client, 20);
}
