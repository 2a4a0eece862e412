//! No proof of safety rests on lockstep, unless the model or the report says so.

use fencepost_semantics::property::PropertyId;

use super::fixtures::{assert_check, model};
use crate::process::{check_text, directory_with, run, run_in, shows, stdout};
use crate::server::{browse, request};

const WITHOUT_TIME: &str = include_str!("../../docs/examples/commit-after-unlock.toml");
const COMMIT: &str = "  commit: db.commit\n";

fn with_lease() -> String {
    WITHOUT_TIME.replace("expiry = \"never\"", "ttl = 5")
}

fn repaired(text: &str) -> String {
    text.replace(COMMIT, "")
        .replace("  unlock:", &format!("{COMMIT}  unlock:"))
}

/// One client with this code, and a service that counts to 3.
fn with_code(code: &str, tables: &str) -> String {
    format!(
        "format = 9\nname = 'm'\n[service.s]\ncode = '''\nstate\n  n: 0..3\noperation add\n  if n < 3\n    n = n + 1\n'''\n\
         [client.c]\ncode = '''\n{code}\n'''\n{tables}\n"
    )
}

#[test]
fn without_time_an_overtaking_client_fails() {
    let with_steps = WITHOUT_TIME.replace(
        "  unlock:",
        "  one: lock.acquire\n  two: lock.acquire\n  unlock:",
    );
    for text in [WITHOUT_TIME, &with_steps] {
        assert_check(
            text,
            1,
            &[
                "FAILED (violated: stale-overwrite",
                "no faults",
                "runs faster than another",
            ],
        );
        let report = shows(&check_text(&repaired(text), &["--deny-warnings"]), 0, &[]);
        assert!(!report.contains("a step takes"), "{report}");
    }
}

#[test]
fn with_time_an_overtaking_client_fails() {
    assert_check(
        &with_lease(),
        1,
        &["FAILED (violated: stale-overwrite", "less than a tick"],
    );
}

#[test]
fn an_expected_proof_must_hold_with_faster_steps() {
    let text = with_lease() + "[[variant]]\nname = 'v'\nexpect = { stale-overwrite = 'proved' }";
    let options = ["--property", "stale-overwrite"];
    shows(&check_text(&text, &options), 1, &["NOT AS EXPECTED"]);
}

#[test]
fn the_scope_states_the_pace_that_a_proof_needs() {
    let text = repaired(&with_lease());
    assert_check(&text, 0, &["a step takes at most one tick"]);
    let timed = ["--set", "time.step=10ms", "--set", "lock.ttl=30s"];
    shows(
        &check_text(&text, &timed),
        0,
        &["a step takes at most 10 ms"],
    );
}

#[test]
fn a_model_can_state_lockstep() {
    let options = ["--set", "client.*.pace=lockstep", "--deny-warnings"];
    for text in [WITHOUT_TIME, &with_lease()] {
        shows(
            &check_text(text, &options),
            0,
            &["a step takes exactly one tick (lockstep)"],
        );
    }
}

#[test]
fn a_sweep_has_faster_steps_unless_the_model_asks_for_lockstep() {
    let directory = directory_with(&[("m.toml", &with_lease())]);
    let line = "sweep m.toml lock.ttl=5..6 --property stale-overwrite";
    let report = stdout(&run_in(&directory, line));
    assert!(
        !report.contains("in none of") && !report.contains("lockstep"),
        "{report}"
    );
    let output = run_in(&directory, &format!("{line} --set client.*.pace=lockstep"));
    shows(
        &output,
        0,
        &["violated in none of the 2 cells", "assumes lockstep"],
    );
}

#[test]
fn under_unlimited_pauses_a_proof_assumes_no_pace() {
    let report = shows(
        &run("check --fencing reads --property lost-update -v"),
        0,
        &["a proof with clients at any pace"],
    );
    assert!(!report.contains("Assumed pace"), "{report}");
    let code = "state\n  ready: yes/no\nthread first\n  ready = yes\nthread second\n  a: s.add\n  b: s.add\n  c: assert ready";
    assert_check(
        &with_code(code, "[adversary]\npauses = 'any'"),
        1,
        &["FAILED (violated: assertions"],
    );
}

#[test]
fn a_wait_keeps_its_length_and_a_step_does_not() {
    let code =
        |work| format!("state\n  t: timer\nstart t for 2\na: s.add\n{work}\nassert t is over");
    assert_check(&with_code(&code("wait 2"), ""), 0, &[]);
    assert_check(&with_code(&code("wait 1\nwait 1"), ""), 0, &[]);
    assert_check(
        &with_code(&code("b: s.add"), ""),
        1,
        &["FAILED (violated: assertions"],
    );
    assert_check(
        &with_code(&code("b: s.add"), "pace = 'any'"),
        1,
        &["FAILED (violated: assertions"],
    );
}

#[test]
fn an_endless_burst_of_messages_needs_a_stated_bound() {
    let tables = "[network]\ndelay = 1\n[property.p]\nalways = 's.n <= 3'";
    let burst = with_code(
        "a: send s.add\nb: send s.add\nc: send s.add\nd: send s.add",
        tables,
    );
    assert_check(&burst, 0, &["Every possible execution was explored"]);
    let endless = with_code("loop\n  a: send s.add", tables);
    assert_check(&endless, 3, &["messages pile up"]);
    let bounded = endless.replace("delay = 1", "delay = 1\nunder-way = 3");
    assert_check(&bounded, 0, &["within bounds", "at most 3 messages"]);
}

#[test]
fn a_model_error_that_needs_faster_steps_is_reported() {
    let code = "state\n  t: timer\n  tries: 0..5\nstart t for 2\nloop\n  a: s.add\n  tries = tries + 1\n  if t is over\n    break\nassert tries > 0";
    let text = with_code(code, "");
    assert_check(&text, 2, &["6 is outside the bounds", "less than a tick"]);
}

#[test]
fn a_search_that_is_cut_off_proves_nothing() {
    // In lockstep, the count follows from the timer.
    let code = "state\n  t: timer\n  k: 0..50\nstart t for 40\ns.add\nloop\n  a: assert k < 50 or t is running or k is 50\n  if k < 50\n    k = k + 1";
    let (text, options) = (with_code(code, ""), ["--max-states", "300"]);
    let phrases = ["assertions unknown", "CUT OFF by the limit of 300 states"];
    shows(&check_text(&text, &options), 3, &phrases);
}

#[test]
fn a_proof_for_any_number_of_clients_covers_faster_steps() {
    let options = ["--clients", "any", "--property", "stale-overwrite"];
    let text = with_lease().replace("copies = 2", "copies = 1");
    shows(
        &check_text(&text, &options),
        1,
        &["FAILED (violated: stale-overwrite"],
    );
    shows(&check_text(&repaired(&text), &options), 0, &["any number"]);
}

#[test]
fn a_fix_must_hold_at_any_pace() {
    let text = model("cli/models/retried-commit");
    for variant in ["bug", "half-fix"] {
        let report = stdout(&check_text(&text, &["--variant", variant]));
        assert!(report.contains("`--set verify=by-history`"), "{report}");
    }
}

#[test]
fn the_counterexample_runs_as_a_schedule() {
    for text in [WITHOUT_TIME, &with_lease()] {
        let directory = directory_with(&[("m.toml", text)]);
        run_in(
            &directory,
            "check m.toml --property stale-overwrite --trace-format schedule --trace-out s.toml",
        );
        shows(&run_in(&directory, "run s.toml"), 1, &["stale-overwrite"]);
    }
}

#[test]
fn the_counterexample_opens_in_the_explorer() {
    let (server, link) = browse("docs/examples/commit-after-unlock.toml");
    let (_, path) = link.split_once(&server.addr.to_string()).unwrap();
    let redirect = request(server.addr, "GET", path);
    let (_, steps) = redirect.split_once("#/steps").unwrap();
    let (before_last, _) = steps.lines().next().unwrap().rsplit_once('/').unwrap();
    let states = request(server.addr, "GET", &format!("/.states{before_last}"));
    assert!(
        states.contains("200 OK") && states.contains("commit"),
        "{states}"
    );
}

#[test]
fn a_check_has_the_counterexample_of_fast_steps_beside_those_of_lockstep() {
    use fencepost::Property::{LostUpdate, StaleOverwrite, StuckLock};
    let check = crate::runs::checked("shedlock", &["clock-of=node", "clock.offset=3"]);
    for property in [LostUpdate, StaleOverwrite] {
        let trace = check.properties[&PropertyId::from(property)].trace();
        assert!(trace.unwrap().violation(property).is_some());
    }
    assert!(check.properties.contains_key(&PropertyId::from(StuckLock)));
}

#[test]
fn unlimited_pauses_do_not_hide_a_branch_that_only_a_fast_client_takes() {
    for test in [
        "if t is running\n  c: s.add",
        "if t is over\n  stop\nc: s.add",
    ] {
        let code = format!("state\n  t: timer\nstart t for 2\na: s.add\nb: s.add\n{test}");
        let tables = "[adversary]\npauses = 'any'\n[property.p]\nalways = 's.n < 3'";
        assert_check(
            &with_code(&code, tables),
            1,
            &["FAILED (violated: p", "less than a tick"],
        );
    }
}
