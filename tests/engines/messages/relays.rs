//! Server-to-server messages in flight, on models small enough to derive the verdicts by reasoning.

use fencepost_semantics::property::{Property, PropertySet};

use crate::common::model;

/// The properties that are violated: the engines agree.
fn finds(text: &str) -> PropertySet {
    super::finds(&model(text))
}

/// A lock that is over after four ticks.
const LOCK: &str = "[service.lock]
code = '''
state
  owner: grant

operation acquire
  refuse unless owner is nobody
  owner = caller for 4
";

/// Two clients write one after the other, and a mirror is told of both. A third gets the lock as soon as the mirror
/// has what was written last.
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

/// They are sent on behalf of different clients, and still the second cannot overtake the first.
#[test]
fn between_two_servers_messages_keep_their_order() {
    let is_stuck = |more: &str| finds(&format!("{MIRROR}{more}")).contains(Property::StuckLock);
    assert!(!is_stuck(""));
    assert!(is_stuck("reorder = true\n"));
}

#[test]
fn a_message_between_servers_can_be_lost() {
    let lost = "[network.mirror.note]\nloss = 1\n";
    assert!(finds(&format!("{MIRROR}{lost}")).contains(Property::StuckLock));
}

/// A gateway hands writes on. Each client asks in time, and what it has asked for may be done when its lease of four
/// ticks is over, and another client's write before it. Through one gateway they keep their order.
#[test]
#[ignore = "exhaustive"]
fn a_write_that_is_handed_on_is_judged_by_when_its_client_asked() {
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
    assert!(!finds(&with(2, "[1, 2]")).contains(Property::StaleOverwrite));
    assert!(!finds(&with(1, "[1, 6]")).contains(Property::StaleOverwrite));
    assert!(finds(&with(2, "[1, 6]")).contains(Property::StaleOverwrite));
}

/// An unlock is handed on, and its client has the lock anew when it arrives. It means what it meant when its client
/// sent it, wherever it has taken its time.
#[test]
#[ignore = "exhaustive"]
fn an_unlock_that_is_handed_on_can_come_too_late() {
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
    let is_late = |text: &str| finds(text).contains(Property::ForeignRelease);
    assert!(!is_late(&with(1, "[1, 1]")));
    assert!(is_late(&with(1, "[1, 5]")));
    assert!(is_late(&with(4, "[1, 1]")));
}
