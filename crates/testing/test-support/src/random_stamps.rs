//! Generates small timed locks whose verdicts depend on instants, `left of`, clock offsets and jumps, pause gaps and
//! the number of messages in flight. All durations are whole seconds.

use crate::rng::Rng;

/// When the service considers the lock free. `time` is its own reading or the caller's.
const IS_FREE: [&str; 9] = [
    "until is none or until <= time",
    "until is none or until < time",
    "until is none or until + 1s <= time",
    "until is none or until <= time + 1s",
    "until is none or until is time",
    "until is none or until <= now and told <= now + 1s",
    "owner is nobody",
    "left of owner < 1s",
    "life is over or left of life is 1s",
];

/// The end of a new lease.
const ENDS: [&str; 4] = [
    "time + ttl",
    "time + ttl",
    "now + ttl + 1s",
    "time + (ttl if until is none else 1s)",
];

const RELEASE: &str =
    "operation release\n  refuse unless owner is caller\n  owner = nobody\n  until = none";

const WATCH: &str = "operation watch\n  wait until owner is not caller";

const RULES: [&str; 5] = [
    "",
    "",
    "rule expire when until is not none and until <= now\n  until = none\n  owner = nobody",
    "rule expire when until is not none and until < now within 1s\n  until = none",
    "rule shorten when owner is not nobody and left of owner <= 1s\n  revoke owner\n  until = none",
];

/// What the holder does between its read and its write. `began` is its own reading, and `ends` the service's result.
const WORK: [&str; 14] = [
    "wait 0..1s",
    "wait 0..1s",
    "wait until now >= began + 2s",
    "wait until now > ends - 2s",
    "if now >= ends - 1s\n  go to leave",
    "if now > began + 2s\n  go to leave",
    "if began + ttl < ends\n  go to leave",
    "if left of valid <= 1s\n  go to leave",
    "if 2s > left of valid\n  go to leave",
    "start rest for left of valid\nif left of rest < 2s\n  go to leave",
    "wait left of valid",
    "look: lock.watch within left of valid",
    "look: lock.watch within left of valid\nif call timed out and valid is over\n  go to leave",
    "look: lock.watch within 1s",
];

const FENCES: [&str; 6] = [
    "",
    "",
    "",
    "refuse if stamp < now",
    "refuse if newest is not none and stamp < newest\n  newest = stamp",
    "refuse if newest is not none and stamp <= newest + 1s\n  newest = stamp",
];

const CLOCKS: [&str; 11] = [
    "",
    "",
    "[clock]\noffset = \"2s\"",
    "[clock]\noffset = \"1s\"",
    "[clock.lock]\noffset = \"2s\"",
    "[clock.worker]\noffset = [\"-1s\", 0]",
    "[clock.lock]\njump = { ahead = \"2s\", times = 1 }",
    "[clock.worker]\njump = { ahead = \"2s\", times = 1 }",
    "[clock.lock]\njump = { back = \"2s\", times = 1 }",
    "[clock.lock]\nrate = [\"1\", \"2\"]",
    "[clock.worker]\nrate = [\"1/2\"]",
];

const ENVIRONMENTS: [&str; 8] = [
    "",
    "",
    "",
    "[adversary]\npauses = { count = 1, length = \"2s\" }",
    "[adversary]\npauses = { count = \"any\", length = \"1s\", gap = \"3s\" }",
    "[adversary]\npauses = { count = 2, length = \"2s\", gap = \"1s\" }",
    "[network.lock]\ndelay = [0, \"1s\"]",
    "[network.store]\ndelay = \"1s\"",
];

/// A timed model that loads. Some compare clocks that drift, which is an error of the search.
pub fn text(seed: u64) -> String {
    let mut rng = Rng::new(seed);
    let clock = rng.one(&CLOCKS);
    // Most programs on a drifting clock compare only its own readings.
    let is_local = clock.contains("rate") && !rng.once_in(6);
    let mut pick = |all: &[&'static str]| loop {
        let code = rng.one(all);
        let is_foreign = ["told", "ends", "stamp < now"]
            .iter()
            .any(|it| code.contains(it));
        let compares_left =
            code.contains("left of") && code.contains(['<', '>']) || code.contains(" is 1s");
        if !(is_local && is_foreign || clock.contains("back") && compares_left) {
            break code;
        }
    };
    let (time, is_free, ends) = (pick(&["now", "now", "told"]), pick(&IS_FREE), pick(&ENDS));
    let (rule, work, fence) = (pick(&RULES), pick(&WORK), pick(&FENCES));
    let release = pick(&["", "", "lock.release"]);
    let (environment, ttl) = (rng.one(&ENVIRONMENTS), rng.one(&[2, 3, 3, 4]));
    let work = work.replace('\n', "\n  ");
    let again = if rng.once_in(4) { "continue" } else { "stop" };
    let burst = if environment.contains("store") && rng.once_in(2) {
        "send store.ping\n  ".repeat(5)
    } else {
        String::new()
    };
    let copies = if burst.is_empty() && !rng.once_in(5) {
        2
    } else {
        1
    };
    let [store, load, save] = if fence.is_empty() && !environment.contains("store") {
        [String::new(), String::new(), "wait 0..1s".into()]
    } else {
        [
            store(fence, &burst),
            "load: store.read".into(),
            "save: store.write(ends)".into(),
        ]
    };
    format!(
        "name = \"stamps-{seed}\"

[time]
step = \"1s\"

[parameter]
ttl = \"{ttl}s\"

[service.lock]
code = '''
state
  owner: grant
  until: instant
  {life}

operation acquire(told: instant)
  {time}
  refuse unless {is_free}
  until = {ends}
  owner = caller for ttl
  {start_life}
  return until

{release_operation}

{watch}

{rule}
'''

{store}
[client.worker]
copies = {copies}
code = '''
{timers}

loop
  wait any
  acquire: want
  began = now
  {start_valid}
  ends = lock.acquire(began)
  if ends is none
    {again}
  hold
  {burst}{load}
  {work}
  {save}
  leave: drop
  {release}
  {again}
'''

{clock}

{environment}
",
        life = only_if(is_free, "life", "life: timer"),
        start_life = only_if(is_free, "life", "start life for left of owner"),
        time = only_if(&[is_free, ends].concat(), "time", &format!("time = {time}")),
        release_operation = only_if(release, "release", RELEASE),
        watch = only_if(&work, "watch", WATCH),
        timers = only_if(&work, "valid", "state\n  valid: timer")
            + &only_if(&work, "rest", "\n  rest: timer"),
        start_valid = only_if(&work, "valid", "start valid for ttl"),
    )
}

fn store(fence: &str, burst: &str) -> String {
    format!(
        "[service.store]
code = '''
state
  value:  data
  {newest}

{ping}

operation read
  read value

operation write(stamp: instant)
  {fence}
  write value
'''
",
        newest = only_if(fence, "newest", "newest: instant"),
        ping = only_if(burst, "ping", "operation ping\n  read value"),
    )
}

/// A declaration, if code uses it.
fn only_if(code: &str, name: &str, declaration: &str) -> String {
    if code.contains(name) { declaration } else { "" }.to_owned()
}
