//! An unchecked repair is printed only if the counterexample shows that the design lacks it.

use super::fixtures::model;
use crate::process::{check_text, field, run, shows, stdout};

const ONE_SOURCE: &str = "(not checked): Take all tokens from one durable counter";

/// The usual repair of a report, if it has one.
fn repair(report: &str) -> Option<String> {
    let fix = field(report, "Fix").expect(report);
    Some(fix.split_once("(not checked): ")?.1.to_owned())
}

/// A lock and a store without variants or flags, so that no fix can be checked.
fn design(grant: &str, store: &str, faults: &str) -> String {
    format!(
        "format = 9
name = 'm'
[service.lock]
code = '''
state
  owner: grant
  last: counter
operation acquire
  refuse unless owner is nobody
  {grant}
  raise last
  return last
operation release
  if owner is caller
    owner = nobody
'''
[service.store]
code = '''
state
  value: data
{store}
'''
[client.worker]
copies = 2
code = '''
loop
  wait any
  ask:  want
        retry token = lock.acquire
        hold with token
  load: if not store.read(token)
          go to free
  save: store.write(token)
  free: drop
        lock.release
'''
{faults}"
    )
}

const LEASE: &str = "owner = caller for 5";
const PAUSES: &str = "[adversary]\npauses = 'any'\n";
const FENCE: &str = "  refuse if token < bar\n  bar = token\n";

fn store(on_read: &str, on_write: &str) -> String {
    let bar = if on_write.is_empty() {
        ""
    } else {
        "  bar: counter\n"
    };
    format!(
        "{bar}operation read(token: counter)\n{on_read}  read value\n\
         operation write(token: counter)\n{on_write}  write value"
    )
}

fn repair_of(model: &str, property: &str) -> Option<String> {
    let output = check_text(model, &["--property", property]);
    repair(&shows(&output, 1, &[]))
}

#[test]
fn a_fence_is_advised_only_where_the_store_has_none() {
    let unfenced = design(LEASE, &store("", ""), PAUSES);
    let advice = repair_of(&unfenced, "lost-update").unwrap();
    assert!(advice.starts_with("Write with compare-and-set"), "{advice}");

    let on_writes = design(LEASE, &store("", FENCE), PAUSES);
    let advice = repair_of(&on_writes, "lost-update").unwrap();
    assert!(advice.starts_with("Let the store check and record the token on reads"));

    // The fence is there, but its test is wrong.
    let test = "  refuse if token > bar and token < bar\n  bar = token\n";
    let broken = design(LEASE, &store(test, test), PAUSES);
    assert_eq!(repair_of(&broken, "lost-update"), None);
    assert_eq!(repair_of(&broken, "stale-overwrite"), None);
}

#[test]
fn a_write_under_a_new_grant_needs_no_fence_on_reads() {
    let rewrites = design(LEASE, &store("", FENCE), PAUSES).replace(
        "save: store.write(token)",
        "save: if not store.write(token)\n          again: retry token = lock.acquire\n          hold with token\n          go to save",
    );
    let fenced = rewrites.replace("  read value", &format!("{FENCE}  read value"));
    assert_eq!(repair_of(&fenced, "lost-update"), None);
}

#[test]
fn a_release_before_the_write_needs_no_fence() {
    let advice = repair_of(&model("cli/models/slow-commit"), "stale-overwrite").unwrap();
    assert!(
        advice.starts_with("Release the lock only after"),
        "{advice}"
    );
}

#[test]
fn an_expiry_is_advised_only_for_a_grant_without_one() {
    let crashes = "[adversary.worker]\ncrash = 1\n";
    let endless = design("owner = caller", &store(FENCE, FENCE), crashes);
    for property in ["stuck-lock", "work-done"] {
        let advice = repair_of(&endless, property).unwrap();
        assert_eq!(advice, "Set an expiry in the request that takes the lock.");
    }
    let report = stdout(&run(
        "check postgres-locks --variant session-lock --storage sql",
    ));
    assert!(!report.contains("lease longer"), "{report}");
}

#[test]
fn two_grants_with_one_token_are_named_and_need_one_source() {
    let same = "The grants of A and B have the same token";
    let output = check_text(&model("cli/models/token-in-memory"), &[]);
    let report = shows(&output, 1, &[same, ONE_SOURCE]);
    assert!(!repair(&report).unwrap().contains("on reads"), "{report}");
}

#[test]
#[ignore = "slow"]
fn tokens_of_independent_servers_need_one_source() {
    let output = run(
        "check --fencing reads --set lock.servers=3 --set lock.reach=any --set client.*.rounds=2 \
         --set client.*.attempts=2 --property lost-update",
    );
    shows(&output, 1, &["have the same token, 2.", ONE_SOURCE]);
}

#[test]
#[ignore = "slow"]
fn a_split_vote_is_called_one_and_gets_no_repair_for_a_stuck_lock() {
    let output = run(
        "check redlock --variant delayed-restart --set adversary.redis.crash=1 \
         --set adversary.redis.restart=0",
    );
    let report = shows(&output, 1, &["so no client gets a quorum (a split vote)."]);
    for wrong in ["is stuck", "usual fix", "silent-restart=false"] {
        assert!(!report.contains(wrong), "{report}");
    }
}

#[test]
fn explain_lists_every_repair_of_a_property() {
    let parts = ["Set an expiry", "after subscribing"];
    shows(&run("explain stuck-lock"), 0, &parts);
}

#[test]
fn a_lock_without_leases_gets_no_advice_about_them() {
    let forgets = |grant| {
        design(
            grant,
            &store(FENCE, FENCE),
            "[adversary.lock]\nrestart = 1\n",
        )
        .replace(
            "operation release",
            "on restart\n  owner = nobody\noperation release",
        )
    };
    let advice = repair_of(&forgets("owner = caller"), "grant-overlap").unwrap();
    assert_eq!(
        advice,
        "Store the grants on disk, so that they survive a restart."
    );
    let advice = repair_of(&forgets(LEASE), "grant-overlap").unwrap();
    assert!(
        advice.ends_with("until the length of one lease has passed."),
        "{advice}"
    );
}
