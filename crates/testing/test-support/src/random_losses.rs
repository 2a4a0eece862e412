//! Random leases whose calls can be lost, with unlimited pauses and many reactions to a failure.

use crate::rng::Rng;

const SERVICES: &str = "[service.lock]
code = '''
state
  owner: grant
  value: data
operation acquire
  refuse unless owner is nobody
  owner = caller for 3
operation renew
  refuse unless owner is caller
  owner = caller for 3
operation release
  refuse unless owner is caller
  owner = nobody
operation read
  read value
operation write
  write value
operation guarded-write
  refuse unless owner is caller
  write value
'''";

/// The text of a model file.
pub fn text(seed: u64) -> String {
    let mut rng = Rng::new(seed);
    let [take, load, probe] = ["take", "load", "save"].map(|label| {
        let again = format!("go to {label}");
        let later = format!("wait 1..2\n            {again}");
        let noted = format!("failed = yes\n            {again}");
        rng.one::<&str>(&[
            &again,
            &later,
            &noted,
            "go to done",
            "continue",
            "failed = yes",
        ])
        .to_owned()
    });
    let hold = rng.one(&["hold", "hold while valid"]);
    let guard = rng.one(&["or failed", "and failed", "and not failed"]);
    let write = rng.one(&["write", "guarded-write"]);
    let call = if rng.once_in(2) {
        format!("      send lock.{write}")
    } else {
        format!("keep: lock.{write} within 2")
    };
    let (start, stop, renewer) = if rng.once_in(4) {
        let thread = "thread renewer, stopped, background\n  loop\n    wait 1\n    \
                      renew: if lock.renew within 2\n             start valid for 3\n";
        ("start renewer", "stop renewer", thread)
    } else {
        ("", "", "")
    };
    let lossy = rng
        .one(&[
            "",
            "",
            "",
            ".acquire",
            ".read",
            ".renew",
            &format!(".{write}"),
        ])
        .to_owned();
    let (kind, count) = (rng.one(&["loss", "lost-answers"]), rng.one(&["1", "'any'"]));
    format!(
        "name = 'losses-{seed}'
{SERVICES}
[client.worker]
copies = 2
code = '''
state
  valid: timer
thread main
  loop
    wait any
    take: want
          {stop}
          failed = no
          start valid for 3
          if not lock.acquire within 2
            {take}
          {hold}
          {start}
    load: if not lock.read within 2
            {load}
    save: if valid is over {guard}
            go to done
          if not lock.renew within 4
            {probe}
    {call}
    done: drop
          {stop}
          lock.release within 2
{renewer}'''
[network.lock{lossy}]
{kind} = {count}
[adversary]
pauses = 'any'
"
    )
}
