//! Steps that involve a hidden client.

use fencepost_test_support::catalogue;

use super::seeded::lock;
use super::{Comparison, EXHAUSTIVE, Subject};

fn assert_covered(code: &str) {
    let subject = lock(code, 0, false);
    assert_eq!(
        subject.compare(subject.properties(), usize::MAX, usize::MAX),
        Ok(EXHAUSTIVE)
    );
}

#[test]
fn a_rule_for_a_hidden_client_blocks_nothing() {
    assert_covered(
        "
state
  greeted: yes/no per client
operation register
  broken = greeted[caller]
for any client c, when owner is c and not greeted[c]
  greeted[c] = yes",
    );
}

#[test]
fn a_search_can_find_a_hidden_member_of_a_queue() {
    assert_covered(
        "
state
  line: queue of client at most 4
  ready: yes/no per client
  found: client
operation register
  refuse if found is caller
  found = first k in line where ready[k]
  ready[caller] = line is not empty
  push caller to line",
    );
}

#[test]
#[ignore = "slow"]
fn a_hidden_client_can_have_the_slowest_clock() {
    let subject = Subject {
        variant: Some("clocks-apart".to_owned()),
        ..Subject::new(catalogue::text("shedlock")).unwrap()
    };
    assert!(subject.program(3).unwrap().adversary.clocks.relative);
    let comparison = subject.compare(subject.properties(), usize::MAX, 100);
    assert_eq!(comparison, Ok(Comparison::Checked([false; 2])));
}

#[test]
fn a_lock_that_is_handed_to_the_head_of_a_queue_is_proved() {
    let text = "
name = 'hand-over'
[service.lock]
code = '''
state
  owner: grant
  line: queue of client at most 8
  value: data
operation enter
  push caller to line
operation read
  read value
operation write
  write value
operation release
  owner = first of line
  if owner is not nobody
    remove owner from line
    notify owner of granted
when owner is nobody and line is not empty
  owner = first of line
  remove owner from line
  notify owner of granted
'''
[client.worker]
copies = 2
code = '''
loop
  wait any
  enter:   want
           lock.enter
           await granted
           hold
  read:    lock.read
  write:   lock.write
  release: drop
           lock.release
'''
";
    let subject = Subject::new(text).unwrap();
    let asked = subject.properties();
    assert_eq!(asked.iter().count(), 5);
    assert_eq!(subject.prove(asked).proved, asked);
    assert_eq!(
        subject.compare(asked, usize::MAX, usize::MAX),
        Ok(EXHAUSTIVE)
    );
}
