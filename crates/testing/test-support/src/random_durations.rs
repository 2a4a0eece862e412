//! Generates small timed models with drift, fractions, backoff, gaps between pauses and bursts of messages.
//!
//! Every duration is a whole number of seconds, so that a coarse grid covers the executions.

use crate::rng::Rng;

const REQUESTS: [&str; 5] = [
    "retry lock.acquire every 1s doubling to 2s",
    "retry lock.acquire every 1s doubling to ttl * 0.75",
    "delay = 1s\nloop\n  if lock.acquire\n    break\n  wait delay\n  delay = min(delay * 2, 3s)",
    "delay = 2s\nloop\n  if lock.acquire\n    break\n  wait 1s..delay\n  delay = max(delay - 1s, 1s)",
    "if not lock.acquire\n  stop",
];

const WORK: [&str; 5] = [
    "hold\nwait ttl * 25%",
    "hold\nwait 0..ttl / 4",
    "hold\nwork: wait 1s",
    "start valid for ttl * 0.5\nhold while valid\nwait until valid is over",
    "hold\nwait 1s\nrepeat 5\n  send lock.ping",
];

const FAULTS: [&str; 8] = [
    "[adversary]\npauses = { count = \"any\", length = \"1s\", gap = \"2s\" }",
    "[adversary]\npauses = { count = 2, length = \"1s\", gap = \"3s\" }",
    "[adversary]\npauses = { count = 2, length = \"2s\", gap = \"ttl * 0.75\", of = \"A\" }",
    "[adversary]\npauses = { count = 2, length = \"1s\", gap = \"4s\" }\nA.restart = 1",
    "[clock.worker]\ndrift = \"50%\"",
    "[clock.lock]\nrate = [0.5, 1.0]",
    "[clock.A]\ndrift = 0.5",
    "[network]\ndelay = \"1s\"",
];

/// A model with one second per step.
pub fn timed(seed: u64) -> String {
    let mut rng = Rng::new(seed);
    let (request, work) = (rng.one(&REQUESTS), rng.one(&WORK));
    let state = if work.contains("valid") {
        "state\n  valid: timer\n"
    } else {
        ""
    };
    let ping = if work.contains("ping") {
        "operation ping\n  refuse unless owner is caller\n"
    } else {
        ""
    };
    let ttl = rng.one(&[4, 4, 8]);
    let arrival = rng.one(&["", "wait any\n"]);
    let faults = rng.one(&FAULTS);
    format!(
        "name = \"random-{seed}\"\n[time]\nstep = \"1s\"\n[parameter]\nttl = \"{ttl}s\"\n\
         [service.lock]\ncode = '''\nstate\n  owner: grant\n\
         operation acquire\n  refuse unless owner is nobody\n  owner = caller for ttl\n{ping}'''\n\
         [client.worker]\ncopies = 2\ncode = '''\n{state}{arrival}want\n{request}\n{work}\ndrop\n'''\n{faults}\n"
    )
}
