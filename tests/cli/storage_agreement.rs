//! Under `only-fault`, `margin`, `sweep`, fixes and tried faults call nothing safe at which `check` fails.
//!
//! Such a check also needs progress without faults, and a safe row in its table.

use std::path::Path;

use fencepost_test_support::rng::{Rng, each_seed, seeds};
use serde_json::Value;

use crate::process::{directory_with, outcome, run, run_in, shows, unwrapped};

/// A lease whose holder works for up to 2 s. `before` and `after` surround that work.
fn lease(rule: &str, before: &str, after: &str) -> String {
    format!(
        "name = 'm'
time.step = '100ms'
parameter = {{ ttl = '3s', renew = '500ms' }}
service.store = {{ use = 'library/sql', fencing = '{rule}' }}
[storage]
[service.lock]
code = '''
state
  owner: grant
operation acquire
  refuse unless owner is nobody
  owner = caller for ttl
operation extend
  refuse unless owner is caller
  owner = caller for ttl
operation release
  if owner is caller
    owner = nobody
'''
[client.worker]
copies = 2
code = '''
thread main
  loop
    wait any
    acquire: want
    retry lock.acquire
    hold
    {before}
    work-on-storage
    release: drop
    {after}
thread renewal, stopped, background
  loop
    wait renew
    lock.extend
procedure compute
  wait 0..2s
'''
"
    )
}

const RENEWS: &str = "if renewal is stopped\n      start renewal";

fn json(directory: &Path, line: &str) -> Result<Value, String> {
    let (_, report) = outcome(&run_in(directory, &format!("{line} --format json")));
    serde_json::from_str(&report).map_err(|_| format!("{line}\n{report}"))
}

/// What the comparison at one length of the lease has met.
#[derive(Debug)]
struct Compared {
    code: i32,
    lacks_progress: bool,
    has_fix: bool,
}

/// Whether the report has a checked rule. Pasting it must pass, unless the report says what is left.
fn compare_fix(directory: &Path, line: &str, report: &str) -> Result<bool, String> {
    let rule = (report.split_once("` (checked)."))
        .and_then(|(before, _)| before.rsplit_once("`--fencing "));
    let Some((_, rule)) = rule else {
        return Ok(false);
    };
    let (code, fixed) = outcome(&run_in(directory, &format!("{line} --fencing {rule}")));
    let is_partial =
        report.contains("still fails") || report.contains("not every row of the table is safe");
    if code != i32::from(is_partial) {
        return Err(format!("`{rule}` gives {code}\n{report}\n{fixed}"));
    }
    Ok(true)
}

fn compare(text: &str, options: &str) -> Result<Vec<Compared>, String> {
    let directory = directory_with(&[("m.toml", text)]);
    let directory = directory.path();
    let range = "--from 1s --to 3s --resolution 2s";
    let margin = json(directory, &format!("margin m.toml ttl {range} {options}"))?;
    let sweep = json(directory, &format!("sweep m.toml ttl=1s..3s..2s {options}"))?;
    let mut all = Vec::new();
    for (seconds, cell) in [1, 3].into_iter().zip(sweep["cells"].as_array().unwrap()) {
        let line = format!("check m.toml {options} --set ttl={seconds}s");
        let (code, report) = unwrapped(&run_in(directory, &line));
        let mut points = margin["points"].as_array().unwrap().iter();
        let point = points.find(|point| point["value"] == seconds * 1_000_000_000_i64);
        let of_margin = point.map(|point| match point["verdict"].as_str().unwrap() {
            "safe" => 0,
            "violated" => 1,
            _ => 3,
        });
        let of_sweep = match cell["kind"].as_str().unwrap() {
            "clean" => 0,
            "unknown" => 3,
            _ => 1,
        };
        if of_margin != Some(code) || of_sweep != code {
            return Err(format!(
                "{line}: margin {of_margin:?}, sweep {of_sweep}\n{report}"
            ));
        }
        all.push(Compared {
            code,
            lacks_progress: report.contains("work-done"),
            has_fix: code == 1 && compare_fix(directory, &line, &report)?,
        });
    }
    Ok(all)
}

#[test]
#[ignore = "slow"]
fn margin_sweep_and_fixes_agree_with_check_on_random_leases() {
    let seeds = seeds(3, 60);
    let count = seeds.clone().count();
    let all = each_seed(seeds, |seed| {
        let mut rng = Rng::new(seed);
        let rule = rng.one(&["off", "issued", "issued", "cas"]);
        let (before, after) = rng.one(&[
            ("", "lock.release"),
            ("", ""),
            (RENEWS, "stop renewal\n    lock.release"),
            (RENEWS, ""),
        ]);
        // A later option weakens the fault of the check, but not that of its row.
        let fault = rng.one(&["pause", "crash", "lost-answer", "pause --set pause=0"]);
        let text = lease(rule, before, after);
        compare(&text, &format!("--set only-fault={fault}"))
            .map_err(|error| format!("{error}\n{text}"))
    });
    let all = Vec::from_iter(all.into_iter().flatten());
    assert_eq!(all.len(), 2 * count);
    assert!(all.iter().any(|case| case.code == 0), "{all:?}");
    assert!(
        all.iter().any(|case| case.code == 1 && case.lacks_progress),
        "{all:?}"
    );
    assert!(all.iter().any(|case| case.has_fix), "{all:?}");
}

/// Each holder's read raises the fence. With a lease no longer than the work, they can refuse each other's writes for ever.
#[test]
#[ignore = "slow"]
fn a_lease_that_stops_all_work_is_safe_for_no_command() {
    let options = "--storage sql --fencing issued --set only-fault=crash";
    let check = run(&format!("check lease {options} --set ttl=2s"));
    shows(&check, 1, &["violated: work-done"]);
    let margin = |range| {
        run(&format!(
            "margin lease ttl {options} {range} --resolution 1s"
        ))
    };
    shows(
        &margin("--from 1s --to 10s"),
        0,
        &["violated at 5 s; safe at 6 s"],
    );
    shows(&margin("--from 2s --to 2s"), 0, &["violated at 2 s"]);
    let sweep = run(&format!("sweep lease ttl=2s..6s {options}"));
    shows(
        &sweep,
        0,
        &["another violation: work-done (4 cells)", "fails (1 cell)"],
    );
}

#[test]
#[ignore = "slow"]
fn the_fix_for_a_lease_that_is_never_released_says_that_no_work_gets_done() {
    let directory = directory_with(&[("m.toml", &lease("off", RENEWS, ""))]);
    let line = "check m.toml --set only-fault=pause";
    let fix = ["`--fencing cas` (checked)", "but work-done still fails"];
    shows(&run_in(&directory, line), 1, &fix);
    let fixed = run_in(&directory, &format!("{line} --fencing cas"));
    shows(&fixed, 1, &["violated: work-done"]);
}

/// The renewal outlives the work, so the lock is stuck whatever the storage does.
#[test]
#[ignore = "slow"]
fn a_rule_from_the_table_says_that_the_lock_stays_stuck() {
    let line = "check tests/cli/leaky-renewal.toml --storage api --set only-fault=crash";
    let fix = ["`--fencing idempotency-key`", "but stuck-lock still fails"];
    shows(&run(line), 1, &fix);
    let fixed = run(&format!("{line} --fencing idempotency-key"));
    shows(&fixed, 1, &["The lock can get stuck"]);
}

/// Without a configured pause, the row has one of any length. A lease of 3 s leaves less than 1 s for a pause.
#[test]
#[ignore = "slow"]
fn no_pause_is_not_the_shortest_pause_of_its_row() {
    let directory = directory_with(&[("m.toml", &lease("off", "", "lock.release"))]);
    let run = |line| run_in(&directory, &format!("{line} --set only-fault=pause"));
    shows(&run("check m.toml --set pause=0"), 1, &[]);
    let sweep = run_in(
        &directory,
        "sweep m.toml ttl=3s..4s --set only-fault=pause --set pause=0",
    );
    shows(&sweep, 0, &["lost update (2 cells)"]);
    let margin = run("margin m.toml pause --resolution 100ms");
    shows(&margin, 0, &["safe up to 600 ms; violated from 700 ms"]);
    let line = "check m.toml --set only-fault=pause --set adversary.pauses.length=600ms";
    shows(
        &run_in(&directory, line),
        0,
        &["pauses for up to 600 ms safe"],
    );
}

/// A slow holder outlasts its lease, also without the crash.
#[test]
#[ignore = "slow"]
fn a_tried_fault_that_stops_all_work_is_not_survived() {
    let directory = directory_with(&[("m.toml", &lease("issued", "", "lock.release"))]);
    let run = |option| {
        run_in(
            &directory,
            &format!("check m.toml --set only-fault=crash {option}"),
        )
    };
    shows(
        &run("--try-faults"),
        0,
        &["any slowness of worker breaks: work-done"],
    );
    shows(
        &run("--set client.worker.pace=any"),
        1,
        &["violated: work-done"],
    );
}

#[test]
#[ignore = "slow"]
fn no_fault_is_tried_if_the_table_fails_the_check() {
    let directory = directory_with(&[("m.toml", &lease("off", "", "lock.release"))]);
    let reason = "No further fault was tried: a single fault already causes a violation";
    shows(
        &run_in(&directory, "check m.toml --try-faults"),
        1,
        &[reason],
    );
}
