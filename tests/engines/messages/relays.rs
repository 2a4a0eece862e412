//! Server-to-server messages in flight, on models small enough to derive the verdicts by reasoning.

use fencepost_semantics::property::{CheckSet, Property};

use crate::common::model;

/// The violated properties, on which the engines must agree.
fn violations(text: &str) -> CheckSet {
    super::violations(&model(text))
}

/// A lock with a lease of four ticks.
const LOCK: &str = "[service.lock]
code = '''
state
  owner: grant

operation acquire
  refuse unless owner is nobody
  owner = caller for 4
";

/// Two clients write in turn, and each write is forwarded to a mirror. A third client gets the lock
/// once the mirror has the last write.
const MIRROR: &str = "name = \"mirror\"
[service.log]
code = '''
state
  last: client

operation put
  last = caller
  send mirror.note

operation latest
  return last
'''
[service.mirror]
code = '''
state
  owner: grant
  seen:  client

operation note
  seen = caller

operation acquire(last: client)
  refuse unless seen is last
  owner = caller
'''
[client.writer]
copies = 2
code = '''
put: log.put
     stop
'''
[client.reader]
code = '''
look:    want
         x = log.latest
acquire: if not mirror.acquire(x)
           go to look
         hold
         stop
'''
[network.mirror]
delay = [1, 2]
";

/// The order holds even for messages sent on behalf of different clients.
#[test]
fn between_two_servers_messages_keep_their_order() {
    let is_stuck =
        |more: &str| violations(&format!("{MIRROR}{more}")).contains(Property::StuckLock);
    assert!(!is_stuck(""));
    assert!(is_stuck("reorder = true\n"));
}

#[test]
fn a_message_between_servers_can_be_lost() {
    let lost = "[network.mirror.note]\nloss = 1\n";
    assert!(violations(&format!("{MIRROR}{lost}")).contains(Property::StuckLock));
}

/// A gateway forwards writes. Each client sends in time, but its write can land after its lease has
/// expired and after another client's write. A single gateway keeps them in order.
#[test]
#[ignore = "slow"]
fn a_forwarded_write_belongs_to_the_grant_under_which_it_was_sent() {
    let with = |gateways: u8, delay: &str| {
        format!(
            "name = \"gateway\"
{LOCK}'''
[service.gateway]
servers = {gateways}
code = '''
operation write
  send store.write
'''
[service.store]
code = '''
state
  value: data

operation write
  write value blind
'''
[client.worker]
copies = 2
code = '''
loop
  wait any
  acquire: want
           retry lock.acquire
           hold
  save:    gateway.write at any server
           drop
'''
[network.store]
delay = {delay}
"
        )
    };
    assert!(!violations(&with(2, "[1, 2]")).contains(Property::StaleOverwrite));
    assert!(!violations(&with(1, "[1, 6]")).contains(Property::StaleOverwrite));
    assert!(violations(&with(2, "[1, 6]")).contains(Property::StaleOverwrite));
}

/// The client has reacquired the lock when its forwarded release arrives. The release still refers
/// to the earlier grant, on whichever hop it was delayed.
#[test]
#[ignore = "slow"]
fn a_forwarded_release_can_end_a_later_grant() {
    let with = |to_desk: u8, delay: &str| {
        format!(
            "name = \"desk\"
[service.desk]
code = '''
operation leave
  send lock.release
'''
{LOCK}
operation release
  if owner is caller
    owner = nobody
'''
[client.worker]
copies = 2
code = '''
loop
  wait any
  acquire: want
           retry lock.acquire within 3
           hold
  release: drop
           send desk.leave
           wait 1
'''
[network.desk]
delay = {to_desk}
[network.lock]
delay = {delay}
"
        )
    };
    let is_late = |text: &str| violations(text).contains(Property::ForeignRelease);
    assert!(!is_late(&with(1, "[1, 1]")));
    assert!(is_late(&with(1, "[1, 5]")));
    assert!(is_late(&with(4, "[1, 1]")));
}
