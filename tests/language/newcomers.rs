//! What newcomers write: it either works, or its error shows what to write instead.

use crate::process::{outcome, with_file};

const STATE: &str = "record job\n  who: client\n  due: timer\n\
                     state\n  last: counter\n  n: 0..3\n  jobs: queue of job at most 2\n  mode: idle or busy\n";

fn model(service: &str, client: &str, rest: &str) -> String {
    format!(
        "format = 9\nname = 'm'\n[service.lock]\nservers = 2\nquorum = 1\ncode = '''\n{service}\n'''\n\
         [client.A]\ncode = '''\n{client}\n'''\n{rest}"
    )
}

fn check(text: &str) -> (i32, String) {
    run(text, &["check", "m.toml", "--threads", "1"])
}

fn run(text: &str, arguments: &[&str]) -> (i32, String) {
    outcome(&with_file("m.toml", text, arguments))
}

fn assert_error(text: &str, expected: &str) {
    let (code, printed) = check(text);
    assert_eq!(code, 2, "{printed}");
    assert!(printed.contains(expected), "no {expected:?} in\n{printed}");
    assert_eq!(printed.matches("error:").count(), 1, "{printed}");
}

#[test]
#[ignore = "slow"]
fn errors_in_an_operation_show_what_to_write() {
    for (line, expected) in [
        ("last += 1", "help: write `raise last`"),
        ("n += n - 1", "help: write `n = n + (n - 1)`"),
        ("n -= 1", "help: write `n = n - 1`"),
        ("n + 1", "help: write `n = n + 1`"),
        ("last -= 1", "help: a counter cannot be decreased"),
        ("jobs += j", "help: write `push j to jobs`"),
        ("jobs[n].due += 1", "`start jobs[n].due for …`"),
        ("mode++", "neither a number nor a counter"),
        ("x += 1", "for a number, write `x = x + 1`"),
        ("seen[caller]++", "write `raise seen[caller]`"),
        ("--n", "write `n = n - 1`"),
        ("return ++last", "write `raise last`"),
        ("x = last++", "write `raise last`"),
        ("last + 1", "write `raise last`"),
        ("last = last + 1", "write `raise last` instead of this line"),
        ("last = 1 + last", "write `raise last` instead of this line"),
        ("x = last + 1", "write `raise last` and then `x = last`"),
        ("return last + 1", "write `raise last` on an earlier line"),
        ("return counter + 1", "declare `last: counter`"),
        ("last = last - 1", "a counter has no numeric value"),
        ("last = last * 2", "a counter has no numeric value"),
        ("refuse if last > 0", "a counter has no numeric value"),
        ("raise n", "write `n = n + 1`"),
        ("return lats", "did you mean `last`?"),
        ("return granted", "must also return another word"),
        ("return true if n > 0 else no", "write `yes`"),
        ("x = busy", "this word is a value of a choice type"),
        ("(first of jobs).who = caller", "can only be read"),
        ("stop first of jobs.due", "can only be read"),
        (
            "refuse if n > 0 and (any p in jobs).who is caller",
            "on an earlier line",
        ),
        ("refuse if call timed out", "only the code of a client"),
        (
            "return\nfor any c in (any p in jobs).all, when n > 0\n  n = 0",
            "on an earlier line",
        ),
        ("refuse if some j in job: j.who is caller", "`jobs`"),
        ("refuse if me is 3", "`lock` does not have a server 3"),
    ] {
        let service = format!("{STATE}operation get\n  {line}");
        assert_error(&model(&service, "lock.get to all", ""), expected);
    }
}

#[test]
fn the_help_for_none_names_a_choice_without_a_match() {
    let service =
        "state\n  n: 0..3\noperation get\n  x = any k in 0..3 where k < n\n  if x > n\n    n = x";
    assert_error(
        &model(service, "lock.get to all", ""),
        "`any` or `first` without a match",
    );
}

#[test]
fn errors_in_a_client_show_what_to_write() {
    for (code, expected) in [
        ("lock.get at 0", "numbered from 1"),
        ("lock.get at me", "`lock[home]`"),
        ("x = any n in 1..2\nlock.get at lock[x]", "by a constant"),
        ("x = lock[1].get", "write `at lock[1]` after the call"),
        ("if lock.get at 1 is timeout\n  stop", "`call timed out`"),
        ("lock.get at 1\nif timed out\n  stop", "`call timed out`"),
        (
            "send lock.get to 1\nif call was refused\n  stop",
            "but there is no call",
        ),
        ("if lock.get at 1 is up\n  stop", "never `up`"),
        ("loop\n  wait 0..2", "start the range at 1"),
        ("state\n  n: 1..2\nwait 1..n", "constant bounds"),
    ] {
        assert_error(&model("operation get\n  return", code, ""), expected);
    }
}

#[test]
fn the_new_phrases_reserve_no_name() {
    let client = "state\n  call: yes/no\n  was: yes/no\n  refused: yes/no\n  timed: yes/no\n  out: yes/no\n\
                  ask: call = lock.get to all\n     assert call and not (was or refused or timed or out)";
    let (code, printed) = check(&model("operation get\n  return", client, ""));
    assert_eq!(code, 0, "{printed}");
}

#[test]
fn a_field_of_the_first_member_can_follow_a_keyword() {
    let service = "record job\n  who: client\n\nstate\n  jobs: queue of job at most 1\n  seen: set of client at most 1\n\n\
                   operation get\n  push job(who: caller) to jobs\n  push (first of jobs).who to seen\n  \
                   notify (first of jobs).who of done\n  refuse unless caller in seen";
    let text = model(
        service,
        "ask: ok = lock.get at lock[2]\n     await done\n     assert ok",
        "",
    );
    let (code, printed) = check(&text);
    assert_eq!(code, 0, "{printed}");
    assert!(!printed.contains("vacuous"), "{printed}");
    let (code, printed) = run(&text, &["fmt", "--check", "m.toml"]);
    assert_eq!(code, 0, "{printed}");
}

/// A model that passes if the first step of `A` after `wait` comes within the deadline.
fn arrival(wait: &str, deadline: &str, rest: &str) -> i32 {
    let property = format!(
        "[property.arrives]\nwhenever = 'not A at ask'\neventually = 'A at ask'\nwithin = {deadline}\n{rest}"
    );
    let client = format!("{wait}\nask: lock.get to all");
    check(&model("operation get\n  return", &client, &property)).0
}

#[test]
fn a_first_wait_lasts_up_to_its_upper_bound() {
    for wait in ["wait 0..3", "wait 1..3"] {
        assert_eq!([arrival(wait, "3", ""), arrival(wait, "2", "")], [0, 1]);
    }
    assert_eq!(arrival("wait 0..0", "0", ""), 0);
    assert_eq!(arrival("wait 1..any", "9", ""), 1);
    let timed = |deadline| arrival("wait 0..3s", deadline, "[time]\nstep = '1s'");
    assert_eq!([timed("'4s'"), timed("'3999ms'")], [0, 1]);
}

#[test]
fn a_first_wait_from_zero_can_take_no_time() {
    let goal = "[client.B]\ncode = '''\nfirst: lock.get to all\nsecond: lock.get to all\n'''\n\
                [property.before-b]\nreachable = 'A at ask and not B at first and not B at second'";
    for (wait, expected) in [("wait 0..1", 0), ("wait 1..2", 1)] {
        let client = format!("{wait}\nask: lock.get to all");
        let (code, printed) = check(&model("operation get\n  return", &client, goal));
        assert_eq!(code, expected, "{printed}");
    }
}

#[test]
fn a_timed_model_tells_a_refusal_from_a_timeout() {
    let service = "operation get\n  refuse if me is 1\n  return empty";
    for (call, is_timely, reason) in [
        ("at 1 within 3s", true, "call was refused"),
        ("at 1 within 1s", false, "call timed out"),
        ("at 2 within 3s", true, "x is empty"),
    ] {
        let client = format!(
            "ask: x = lock.get {call}\n     assert ({reason}) and (x is empty or x is none)"
        );
        let delay = if is_timely { "[0, '1s']" } else { "'2s'" };
        let rest = format!("[time]\nstep = '1ms'\n[network]\ndelay = {delay}");
        let (code, printed) = check(&model(service, &client, &rest));
        assert_eq!(code, 0, "{printed}");
        let negated = client.replace("assert (", "assert not (");
        assert_eq!(check(&model(service, &negated, &rest)).0, 1);
    }
}

#[test]
fn a_release_that_assigns_a_variable_is_a_release() {
    let service = "state\n  owner: grant\n  next: client\n\
                   operation get\n  owner = caller\noperation put\n  owner = next";
    let client = "a: lock.get to all\nb: lock.put to all";
    let text = model(service, client, "[client.B]\ncode = 'stop'");
    let (_, printed) = run(&text, &["check", "m.toml", "--verbose"]);
    assert!(printed.contains("foreign-release     never"), "{printed}");
    assert!(!printed.contains("released in this model"), "{printed}");
    let skipping = "a: if not lock.get to all\n     b: lock.put to all";
    let (_, printed) = check(&model(service, skipping, "[client.B]\ncode = 'stop'"));
    assert!(printed.contains("released in this model"), "{printed}");
}

#[test]
fn a_timeline_counts_servers_from_one() {
    let service = "state\n  value: data\noperation put\n  write value";
    let other = "[client.B]\ncode = 'lock.put at 2'";
    let (_, printed) = check(&model(service, "lock.put at 2", other));
    assert!(printed.contains("lock[2].value"), "{printed}");
    assert!(!printed.contains("lock[1].value"), "{printed}");
}

#[test]
fn an_await_separates_two_calls() {
    let service =
        "state\n  n: 0..2\noperation get\n  n = n + 1\n  notify caller of done\n  return n";
    let client = "ask: lock.get at 1\n     await done\n     x = lock.get at 1\n     assert x is 2";
    for network in ["", "[network]\ndelay = 1"] {
        for engine in ["fast", "plain"] {
            let text = model(service, client, network);
            let (code, printed) = run(&text, &["check", "m.toml", "--engine", engine]);
            assert_eq!(code, 0, "{printed}");
            assert!(!printed.contains("vacuous"), "{printed}");
        }
    }
}

#[test]
fn parentheses_can_follow_a_keyword() {
    assert_eq!(
        ["3", "2"].map(|it| arrival("wait (3 - 2) * 3", it, "")),
        [0, 1]
    );
    let service = "state\n  n: 0..3\n  q: queue of 1..4 at most 1\n\n\
                   procedure push(k: 0..3)\n  n = k\n\n\
                   operation get\n  push(2)\n  push (n + 1) to q\n  return (first of q)";
    let text = model(service, "ask: x = lock.get at 1\n     assert x is 3", "");
    for command in [&["check", "m.toml"][..], &["fmt", "--check", "m.toml"]] {
        let (code, printed) = run(&text, command);
        assert_eq!(code, 0, "{printed}");
    }
}

#[test]
fn a_field_before_a_clause_is_no_call() {
    let service = "record job\n  n: 0..1\n  done: yes/no\n\
                   state\n  j: job\n  jobs: job per client\n  q: queue of job at most 1\n  x: 0..1\n\
                   operation get\n  j = job(n: 1, done: yes)\n  jobs[caller] = j\n  push j to q\n  \
                   remove first p in q where p.done from q\n  notify caller of hello j.n within 1\n\
                   operation look\n  return x\n\
                   when x is not j.n within 5\n  x = 1\n\
                   for any client c, when jobs[c].done within 2\n  jobs[c].done = no";
    let client = "record route\n  via: server of lock\nstate\n  r: route\n\
                  thread main\n  r.via = lock[1]\n  ask: lock.get at r.via within 3\n  \
                  v = await hello\n  wait WAIT\n  x = lock.look at 1\n  assert v is 1 and x is 1";
    let exit_code = |wait| {
        let (code, printed) = check(&model(service, &client.replace("WAIT", wait), ""));
        assert_ne!(code, 2, "{printed}");
        code
    };
    assert_eq!(["6", "1"].map(exit_code), [0, 1]);
}
