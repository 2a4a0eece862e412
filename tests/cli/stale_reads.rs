//! A served value is stale only if it was replaced before the request began.

use super::fixtures::named;
use crate::process::{check_text, shows};

const READER: &str = "wait any\nload: x = db.get\n      serve x\n";

/// Checks the store and the writer of `plain-read` with this reader: in each engine, without a delay and with real durations.
#[track_caller]
fn assert_verdict(reader: &str, code: i32) {
    let mut model = named("plain-read").replace(READER, reader);
    if reader.contains("serve db.row") {
        model = model.replace("return row", "read row");
    }
    if reader.contains("front.accept") {
        model += "[service.front]\ncode = \"operation accept\\n  wait 0..any\"\n";
    }
    let word = if code == 0 {
        "stale-read never"
    } else {
        "violated: stale-read"
    };
    for engine in ["fast", "plain", "stateright"] {
        shows(&check_text(&model, &["--engine", engine]), code, &[word]);
    }
    let instant = model.replace("delay = 1", "");
    let timed = model.replace(
        "delay = 1",
        "delay = ['1ms', '50ms']\n[time]\nstep = '10ms'",
    );
    for model in [instant, timed] {
        shows(&check_text(&model, &[]), code, &[word]);
    }
}

#[test]
fn a_write_during_the_request_makes_no_read_stale() {
    assert_verdict("wait any\nload: x = db.get\nreply: serve x\n", 0);
    assert_verdict("wait any\nload: db.get\nreply: serve db.row\n", 0);
}

#[test]
#[ignore = "slow"]
fn each_request_may_read_anew() {
    assert_verdict(
        "loop\n  wait any\n  load: x = db.get\n  if x is not none\n    reply: serve x\n",
        0,
    );
    assert_verdict(
        "wait any\nloop\n  load: x = db.get\n  if x is not none\n    break\nreply: serve x\n",
        0,
    );
    assert_verdict(
        "loop\n  wait any\n  load: x = db.get\n  reply: serve x\n",
        0,
    );
    assert_verdict("loop\n  load: x = db.get\n  reply: serve x\n", 0);
}

#[test]
fn a_value_from_before_the_request_is_stale() {
    assert_verdict("load: x = db.get\nwait any\nreply: serve x\n", 1);
    assert_verdict("load: db.get\nwait any\nreply: serve db.row\n", 1);
}

#[test]
#[ignore = "slow"]
fn a_cache_is_stale_in_a_later_request() {
    assert_verdict("load: x = db.get\nrepeat 2\n  reply: serve x\n", 1);
    assert_verdict("load: x = db.get\nnext: front.accept\nreply: serve x\n", 1);
    assert_verdict("load: x = db.get\nloop\n  reply: serve x\n", 1);
    let cached = "state\n  cache: copy of db.row\nloop\n  wait any\n  load: if cache is none\n    cache = db.get\n  reply: serve cache\n";
    assert_verdict(cached, 1);
}
