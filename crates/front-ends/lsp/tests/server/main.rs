//! The server as an editor sees it.

#![allow(clippy::unwrap_used, reason = "a test may panic")]

mod client;
mod completion;
mod diagnostics;
mod files;
mod fixes;
mod half_typed;
mod highlighting;
mod navigation;
mod positions;
mod protocol;
#[cfg(unix)]
mod uris;

/// A valid model with characters of two, three and four bytes.
const MODEL: &str = r#"format  = 4
name    = "sample"
summary = "Ein Schloß – 🔒"

[parameter]
lease-time = 5 # in ticks

[service.lock]
code = '''
record job
  by: client

state
  owner: grant    # der Träger 🔒
  last: counter
  phase: idle or busy
  newest: job

operation acquire
  refuse unless owner is nobody
  owner = caller for lease-time
  raise last
  phase = busy
  newest = job(by: caller)
  return last

operation release
  if owner is caller and phase is busy and newest.by is caller
    owner = nobody
  else
    notify caller of too-late

for any client c, when owner is c and phase is idle
  revoke owner
'''

[service.store]
use     = "library/store"
fencing = "on"

[client.worker]
copies = ["A", "B"]
code = '''
thread main
  loop
    wait any
    take: want
          retry token = lock.acquire
          hold with token
    load: if not store.read(token)
            go to give-back
    save: store.write(token)
    give-back: drop
               lock.release

on notice too-late
  drop
'''

[property.one-holder]
summary = "nobody saves alone"
always  = "all c in worker: c at save implies lock.owner is not nobody"
"#;

/// The model with one change.
fn changed(old: &str, new: &str) -> String {
    assert!(MODEL.contains(old), "{old}");
    MODEL.replacen(old, new, 1)
}
