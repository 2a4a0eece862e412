//! Random models of a lock whose sessions have timers, and whose holders renew them in a thread of their own.

use crate::rng::Rng;

/// A tick model. The renewing thread often serves only timers, and otherwise differs from such a thread in one line.
pub fn text(seed: u64) -> String {
    let rng = &mut Rng::new(seed);
    let renewal = rng.one(&[
        "",
        "",
        "",
        "",
        "\n  owner = caller",
        "\n  mark = yes",
        "\n  read value",
    ]);
    let fence = rng.one(&[
        "refuse unless owner is caller",
        "refuse unless owner is caller",
        "refuse unless owner is caller and alive is running",
        "refuse unless owner is caller or mark",
        "refuse if alive is over",
    ]);
    let expiry = rng.one(&[
        "revoke owner",
        "revoke owner",
        "revoke owner\n  start alive for 1",
        "if not mark\n    revoke owner",
    ]);
    let hold = rng.one(&["hold", "hold", "hold while valid"]);
    let work = rng.one(&[
        "wait 1",
        "wait 1..2",
        "wait any",
        "wait until valid is over",
        "wait 1\n  ping: lock.renew within 2",
    ]);
    let guard = rng.one(&[
        "valid is running",
        "valid is over",
        "valid is running or valid is over",
        "renewer is running and valid is running",
    ]);
    let on_failure = rng.one(&["stop", "stop", "stop valid", "stop valid", "drop"]);
    let stop = rng.one(&["stop renewer", "stop renewer", "stop renewer", "stop valid"]);
    let faults = rng.one(&[
        "",
        "[network.lock]\nloss = 1",
        "[network.lock]\nlost-answers = 1",
        "[network.lock.renew]\nloss = 'any'",
        "[adversary]\npauses = { count = 1, length = 3 }",
        "[adversary]\nworker.restart = 1",
    ]);
    format!(
        "name = 'sessions'
[service.lock]
code = '''
state
  owner: grant
  alive: timer
  mark: yes/no
  value: data
operation acquire
  refuse if mark and owner is caller
  refuse unless owner is nobody
  owner = caller
  start alive for 2
operation renew
  refuse if alive is over
  start alive for 2{renewal}
operation load
  {fence}
  read value
operation save
  {fence}
  write value
operation release
  if owner is caller
    owner = nobody
rule expire when owner is not nobody and alive is over
  {expiry}
'''
[client.worker]
copies = 2
code = '''
state
  valid: timer
thread main
 loop
  wait any
  take: want
        if not lock.acquire
          continue
        start valid for 2
        {hold}
        start renewer
  load: if not lock.load
          go to free
  {work}
  save: if {guard}
          lock.save
  free: drop
        {stop}
        lock.release
thread renewer, stopped, background
  loop
    wait 1
    renew: if lock.renew within 1
             start valid for 2
           else
             {on_failure}
'''
{faults}
"
    )
}
