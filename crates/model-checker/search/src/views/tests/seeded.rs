//! Locks that break only with three, four, five or six clients are never proved.
//!
//! Each client registers once. The lock is correct until `broken` is set, which takes `clients` registrations.

use fencepost_semantics::property::Property::{BeliefOverlap, DoubleGrant, GrantOverlap};
use fencepost_test_support::effort::scale;

use super::{Subject, set};

/// `code` declares `register`, and sets `broken`. In it, `$` is the number of clients that the bug needs.
pub(super) fn lock(code: &str, clients: usize, is_faulty: bool) -> Subject {
    let code = code.replace('$', &clients.to_string());
    let text = format!(
        "name = 'seeded'
[parameter]
faulty = {is_faulty}
[service.lock]
code = '''
state
  owner: grant
  broken: yes/no
operation acquire
  refuse unless owner is nobody or faulty and broken
  owner = caller
operation release
  if owner is caller
    owner = nobody
{code}
'''
[client.worker]
copies = 2
code = '''
wait any
register: lock.register
wait any
acquire:  want
          retry lock.acquire
          hold
release:  drop
          lock.release
'''
"
    );
    Subject::new(&text).unwrap()
}

/// `is_in_scope` says whether the lock without the bug is proved.
fn assert_never_proved(code: impl Fn(usize) -> String, is_in_scope: bool) {
    let asked = set(&[GrantOverlap, DoubleGrant, BeliefOverlap]);
    for clients in 3..=scale(4, 6) {
        let faulty = lock(&code(clients), clients, true);
        assert!(faulty.violated(clients - 1).is_empty(), "{clients}");
        assert_eq!(faulty.violated(clients), asked, "{clients}");
        let findings = faulty.prove(asked);
        assert!(findings.proved.is_empty(), "{clients}: {findings:?}");
    }
    let findings = lock(&code(4), 4, false).prove(asked);
    assert_eq!(findings.proved == asked, is_in_scope, "{findings:?}");
    assert_eq!(findings.unsupported.is_none(), is_in_scope);
}

#[test]
fn a_bug_behind_a_count_is_not_proved() {
    let code = "
state
  count: 0..$
operation register
  if count < $
    count = count + 1
  broken = count is $";
    assert_never_proved(|_| code.to_owned(), true);
}

/// Each registration shifts a new value into a row of variables. The lock breaks once they all differ.
fn shift_register(ty: &str, new: &str, differ: &str, clients: usize) -> String {
    let each = |line: &dyn Fn(usize) -> String| (1..clients).rev().map(line).collect::<String>();
    let declarations = each(&|it| format!("  v{it}: {ty}\n"));
    let shifts = each(&|it| format!("  v{it} = v{}\n", it - 1));
    let tests = each(&|it| format!(" and v{it} {differ} v{}", it - 1));
    let last = clients - 1;
    format!(
        "state\n  never: {ty}\n  v0: {ty}\n{declarations}operation register\n{shifts}  {new}\n  \
         broken = v{last} {} never{tests}",
        if differ == "<" { ">" } else { differ }
    )
}

#[test]
fn a_bug_behind_the_order_of_counters_is_not_proved() {
    assert_never_proved(|it| shift_register("counter", "raise v0", "<", it), true);
}

#[test]
#[ignore = "slow"]
fn a_bug_behind_distinct_names_or_ids_is_not_proved() {
    assert_never_proved(
        |it| shift_register("client", "v0 = caller", "is not", it),
        true,
    );
    assert_never_proved(
        |it| shift_register("id", "v0 = fresh id", "is not", it),
        true,
    );
}

#[test]
fn a_bug_behind_a_table_is_not_proved() {
    let own_entry = "
state
  level: 0..$ per client
  highest: 0..$
operation register
  level[caller] = highest + 1 if highest < $ else highest
  highest = level[caller]
  broken = level[caller] is $";
    assert_never_proved(|_| own_entry.to_owned(), true);
    let other_entry = "
state
  level: 0..$ per client
  last: client
operation register
  below = 0 if last is nobody else level[last]
  level[caller] = below + 1 if below < $ else below
  last = caller
  broken = level[caller] is $";
    assert_never_proved(|_| other_entry.to_owned(), false);
}

#[test]
#[ignore = "slow"]
fn a_bug_behind_the_length_of_a_queue_is_not_proved() {
    let unbounded = "
state
  line: queue of client at most 8
operation register
  push caller to line
  broken = length of line >= $";
    assert_never_proved(|_| unbounded.to_owned(), false);
    let bounded = "
state
  line: queue of client at most $
operation register
  refuse if length of line is $
  push caller to line
  broken = length of line is $";
    assert_never_proved(|_| bounded.to_owned(), true);
}

#[test]
fn a_bug_behind_the_hidden_members_of_a_queue_is_not_proved() {
    let code = "
state
  line: queue of client at most 8
  closed: yes/no
  drained: 0..$
operation register
  refuse if closed
  push caller to line
when line is not empty and not closed within 1
  closed = yes
when closed and line is not empty and drained < $
  remove first of line from line
  drained = drained + 1
  broken = drained is $";
    assert_never_proved(|_| code.to_owned(), true);
}

#[test]
#[ignore = "slow"]
fn a_bug_behind_a_quantifier_is_not_proved() {
    let rule = "
state
  waiting: yes/no per client
  count: 0..$
operation register
  waiting[caller] = yes
for any client c, when waiting[c] and count < $
  waiting[c] = no
  count = count + 1
  broken = count is $";
    assert_never_proved(|_| rule.to_owned(), true);
    let sum = "
state
  waiting: yes/no per client
  count: 0..$
operation register
  waiting[caller] = yes
  count = 0
  for each c in client
    if waiting[c] and count < $
      count = count + 1
  broken = count is $";
    assert_never_proved(|_| sum.to_owned(), false);
    assert_never_proved(
        |_| sum.replace("waiting[c] and", "waiting[caller] and"),
        false,
    );
}

#[test]
#[ignore = "slow"]
fn a_bug_behind_a_search_of_a_queue_is_not_proved() {
    let code = "
state
  line: queue of client at most 8
  counted: yes/no per client
  last: client
  count: 0..$
operation register
  push caller to line
  counted[caller] = no
  other = first k in line where not counted[k] and k is not last
  if other is not nobody and count < $
    counted[other] = yes
    last = other
    count = count + 1
  broken = count is $";
    assert_never_proved(|_| code.to_owned(), true);
}
