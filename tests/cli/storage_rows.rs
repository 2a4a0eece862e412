//! The table of `--storage`: its rows, their commands, and what it assumes.

use std::process::Output;

use serde_json::Value;

use crate::process::{
    check_text, directory_with, in_formats, run, run_in, shows, stdout, unwrapped,
};

const LABELS: [&str; 7] = [
    "No fault",
    "The holder pauses",
    "The holder crashes",
    "It is cut off from the lock",
    "The lock service restarts",
    "A write arrives late",
    "The answer to a write is lost",
];

/// The first column for `sql` and `s3`, by the letters of [`column`].
const DEFAULTS: [(&str, &str); 16] = [
    ("chubby", ".L.L.L2"),
    ("consul", ".L.LLL2"),
    ("dynamodb-lock-client", ".L.L-L2"),
    ("etcd-election", ".L.L-L2"),
    ("etcd-mutex", ".L.L-L2"),
    ("hazelcast-fenced-lock", ".L.LLL2"),
    ("kubernetes-lease", ".L.L-L2"),
    ("lease", ".L.L-L2"),
    ("postgres-locks", "..LLLL2"),
    ("redis-failover", ".L?LLL2"),
    ("redis-raft", ".L.L.L2"),
    ("redis-single", ".L.LLL2"),
    ("redisson", ".L.LLL2"),
    ("redlock", ".L??LL2"),
    ("shedlock", ".L.L-L2"),
    ("zookeeper", ".L.L-L2"),
];

/// A lease in ticks, with the library's work.
const OWN_MODEL: &str = "format = 9\nname = 'm'\n[storage]\n\
    [service.lock]\nuse = 'library/lock'\nttl = 9\n\
    [service.store]\nuse = 'library/sql'\nfencing = 'off'\n\
    [client.app]\ncopies = 2\ncode = '''\nloop\n  wait any\n  take: want\n  retry lock.acquire\n  \
    hold\n  work-on-storage\n  free: drop\n  lock.release\n'''\n";

/// A letter for each cell of the first column.
fn column(output: &Output) -> String {
    let text = stdout(output);
    let rows = text.lines().skip_while(|line| !line.starts_with(LABELS[0]));
    let rows = rows.take_while(|line| !line.is_empty());
    let labels = LABELS.into_iter().chain(["The configured faults"]);
    let letter = |(row, label): (&str, &str)| {
        assert!(row.starts_with(label), "{text}");
        let mut cells = row.split("  ").filter(|cell| !cell.is_empty());
        match cells.nth(1).unwrap().trim() {
            "safe" => '.',
            "loses an update" => 'L',
            "writes twice" | "sends twice" => '2',
            "undecided" => '?',
            "forgets nothing" => '-',
            "error" => 'E',
            other => panic!("{other}"),
        }
    };
    rows.zip(labels).map(letter).collect()
}

/// For a lock of the catalogue without a rule. An undecided row needs its command.
pub(super) fn assert_defaults(lock: &str, storage: &str, output: &Output) {
    let (found, text) = (column(output), stdout(output));
    if storage != "api" {
        assert!(DEFAULTS.contains(&(lock, &found)), "{text}");
    }
    let commands = text.matches("--set 'only-fault=").count();
    assert_eq!(found.matches('?').count(), commands, "{text}");
}

#[test]
fn the_position_of_only_fault_does_not_change_the_verdict() {
    for options in [
        "only-fault=none --set pause=60s",
        "pause=60s --set only-fault=none",
        "only-fault=none --set network.store.lost-answers=1",
    ] {
        let line = format!("check lease --storage sql --property lost-update --set {options}");
        shows(&run(&line), 0, &[]);
    }
    shows(
        &run("check lease --set only-fault=restart --set forgetful=true"),
        1,
        &["lost-update"],
    );
    let variant = |set: &str| {
        let text = format!(
            "{}\n[[variant]]\nname = 'own'\nset = {{ {set} }}\n",
            fencepost_test_support::catalogue::text("lease")
        );
        check_text(&text, &["--variant", "own", "--property", "lost-update"])
    };
    shows(&variant("only-fault = 'none', pause = '60s'"), 0, &[]);
    shows(&variant("pause = '60s', only-fault = 'none'"), 0, &[]);
}

#[test]
fn a_command_can_change_the_fault_of_a_row() {
    let line = "check lease --storage sql --property lost-update --set only-fault.pause=60s --set only-fault=none";
    shows(&run(line), 1, &[]);
    let probe = "--set 'only-fault=late-request' --set 'only-fault.network.store.under-way=1'";
    shows(&run("check lease --storage sql --format json"), 1, &[probe]);
}

#[test]
fn a_lease_has_a_restart_only_if_it_forgets() {
    let output = run("check lease --storage sql");
    assert_defaults("lease", "sql", &output);
    let assumed =
        "A job reads, works for up to 5 s (`work`), and commits before it unlocks (`unlock`).";
    shows(&output, 1, &[assumed]);
    let refused = run("check lease --set only-fault=restart");
    shows(&refused, 2, &["needs `forgetful=true`"]);
    let forgetful = run("check lease --set forgetful=true");
    assert_eq!(column(&forgetful), ".L.LLL2");
    assert!(!stdout(&forgetful).contains("warning"));
}

#[test]
#[ignore = "slow"]
fn the_command_of_a_row_gives_its_answer() {
    let report = stdout(&run("check postgres-locks --storage sql --format json"));
    let (_, rest) = report.split_once("\"single_faults\":").unwrap();
    let mut values = serde_json::Deserializer::from_str(rest).into_iter::<Value>();
    let table = values.next().unwrap().unwrap();
    for row in table["rows"].as_array().unwrap() {
        let command = row["command"].as_str().unwrap().replace('\'', "");
        let (_, command) = command.split_once(' ').unwrap();
        let (code, answer) = match row["as_it_is"].as_str().unwrap() {
            "safe" => (0, "PASSED"),
            "loses an update" => (1, "lost updates can happen"),
            _ => (1, "FAILED (violated: duplicate-effect"),
        };
        shows(&run(command), code, &[answer]);
    }
    // Progress stops under these faults, and Redlock is too large to search.
    for row in [
        "postgres-locks --set only-fault=crash",
        "redlock --set only-fault=late-request",
    ] {
        let output = run(&format!("check {row} --storage sql --fencing cas"));
        shows(&output, 0, &["The data is safe whatever the lock does"]);
    }
}

#[test]
#[ignore = "slow"]
fn lost_renewals_can_still_be_checked_alone() {
    let output = run("check redisson --storage sql --set only-fault=lost-renewals");
    shows(&output, 1, &["lost requests (redis.renew)"]);
}

#[test]
#[ignore = "slow"]
fn faults_that_do_harm_only_together_get_a_row() {
    let output = run("check lease --storage sql --set pause=24s --set drift=10%");
    assert_eq!(column(&output), "...L-L2L");
    assert!(!stdout(&output).contains("no unit"), "{}", stdout(&output));
    shows(
        &output,
        1,
        &[
            "The configured faults loses an update safe",
            "The holder pauses for up to 24 s safe safe",
        ],
    );
}

#[test]
#[ignore = "slow"]
fn the_token_keeps_out_a_late_write_of_any_recorded_job() {
    let output = run(
        "check kubernetes-lease --storage sql --fencing reads --set only-fault=late-request,lost-answer",
    );
    assert_eq!(column(&output), "...?-..");
    shows(
        &output,
        0,
        &["it stops when it may have lost its lock (`stopping=0`)"],
    );
}

#[test]
#[ignore = "slow"]
fn a_setting_that_breaks_the_lock_is_its_fix() {
    let output = run(
        "check redis-single --storage sql --set ttl=10s --set work=15s --set pause=0 \
         --set compare=false --property foreign-release",
    );
    shows(
        &output,
        1,
        &[
            "`--set compare=true` (checked against `foreign-release`)",
            "The data is not safe: it loses an update without any fault.",
        ],
    );
}

#[test]
#[ignore = "slow"]
fn unlocking_before_the_commit_needs_no_fault() {
    let early = "check redisson --set unlock=before-commit --set pause=0 --storage";
    let fix = "Commit before you unlock: `--set unlock=after-commit` (checked";
    for (storage, harm) in [("sql", "loses an update"), ("api", "sends twice")] {
        let row = format!("No fault {harm} safe");
        shows(&run(&format!("{early} {storage}")), 1, &[&row, fix]);
    }
    // The whole model agrees with the proof without the lock.
    let whole = run(&format!(
        "{early} sql --fencing cas --property lost-update --no-reductions"
    ));
    shows(&whole, 0, &["safe within the bounds"]);
}

#[test]
fn a_lock_that_is_never_released_fails_under_every_choice_of_rows() {
    let stuck = OWN_MODEL
        .replace("ttl = 9\n", "ttl = 9\nexpiry = 'never'\n")
        .replace("  lock.release\n", "");
    for rows in ["none", "pause", "none,crash"] {
        let setting = format!("only-fault={rows}");
        let options = ["--storage", "sql", "--set", &setting];
        let failure = [
            "FAILED (violated: work-done",
            "The lock can get stuck",
            "The data is safe",
        ];
        shows(&check_text(&stuck, &options), 1, &failure);
        let accepting = [&options[..], &["--accept", "work-done"]].concat();
        shows(&check_text(&stuck, &accepting), 0, &[]);
    }
}

#[test]
fn a_row_says_that_it_leaves_out_progress_under_its_fault() {
    let line = "check postgres-locks --variant session-lock --storage sql --set only-fault=pause";
    shows(&run(line), 0, &["progress under faults is not checked"]);
    let asked = run(&format!("{line} --property work-done"));
    shows(&asked, 1, &["FAILED (violated: work-done"]);
}

#[test]
fn a_failure_does_not_name_an_accepted_violation_as_its_reason() {
    let output = run("check lease --storage sql --accept lost-update");
    shows(
        &output,
        1,
        &["The data is not safe: it writes twice if a write arrives late."],
    );
}

#[test]
fn a_pass_with_late_requests_is_not_called_a_pass_without_faults() {
    let check = |fault| {
        run(&format!(
            "check lease --storage sql --fencing cas --set only-fault={fault}"
        ))
    };
    shows(
        &check("late-request"),
        0,
        &["passed within bounds without pauses"],
    );
    shows(&check("none"), 0, &["without faults"]);
}

#[test]
fn a_named_property_is_vacuous_if_the_work_never_runs() {
    let options = Vec::from_iter("--storage sql --fencing cas --property lost-update".split(' '));
    for (test, code, verdict) in [
        ("running", 0, "passed"),
        ("over", 3, "vacuous: lost-update"),
    ] {
        let guarded = format!("start late for 3\n  if late is {test}\n    work-on-storage");
        let text = OWN_MODEL.replace("work-on-storage", &guarded);
        let text = text.replace("loop\n", "state\n  late: timer\nloop\n");
        shows(&check_text(&text, &options), code, &[verdict]);
    }
}

/// Redisson's tokens repeat only after a restart.
#[test]
#[ignore = "slow"]
fn the_token_rule_is_safe_only_under_the_faults_that_keep_tokens_unique() {
    let cells = column(&run("check redisson --storage sql --fencing reads"));
    assert!(
        cells.starts_with("...") && cells.ends_with("L.."),
        "{cells}"
    );
}

#[test]
#[ignore = "slow"]
fn a_third_client_changes_no_cell() {
    let output = run("check redisson --storage sql --clients 3");
    assert_defaults("redisson", "sql", &output);
}

#[test]
fn unlock_needs_one_of_its_values_and_the_work_of_the_library() {
    let output = run("check lease --set unlock=early");
    shows(&output, 2, &["after-commit", "before-commit"]);
    let own = OWN_MODEL.replace("work-on-storage", "r: v = store.read\n  w: store.write(v)");
    let output = check_text(&own, &["--set", "unlock=before-commit"]);
    shows(&output, 2, &["does not call `work-on-storage`"]);
}

#[test]
fn a_lost_answer_changes_no_signature() {
    let calls = "work-on-storage\n  r: v = store.read\n  w: store.write(v)";
    let text = OWN_MODEL.replace("work-on-storage", calls);
    let directory = directory_with(&[("m.toml", &text)]);
    for (rule, code) in [("off", 1), ("cas", 0)] {
        let line = format!("check m.toml --fencing {rule} --set only-fault=lost-answer");
        let output = run_in(&directory, &line);
        shows(&output, code, &["A write takes no time (`storage-delay`)."]);
        assert!(!column(&output).contains('E'));
    }
}

#[test]
#[ignore = "slow"]
fn a_harmful_cell_fails_the_check_unless_its_row_is_left_out() {
    let line = "check redis-single --storage sql --fencing reads";
    let harm = "loses an update if the lock service restarts";
    let formats = ["human", "github", "junit"];
    for (code, report) in in_formats(&formats, |options| run(&format!("{line} {options}"))) {
        let report = Vec::from_iter(report.split_whitespace()).join(" ");
        assert!(code == 1 && report.contains(harm), "{report}");
    }
    let with_rows = |rows| run(&format!("{line} --set only-fault={rows}"));
    shows(&with_rows("pause,crash"), 0, &[]);
    shows(&with_rows("restart,pause"), 1, &[harm]);
    shows(&with_rows("pause,reboot"), 2, &["restart"]);
    for options in [
        "only-fault=pause --set pause=0",
        "pause=0 --set only-fault=pause",
    ] {
        shows(
            &run(&format!("check lease --storage sql --set {options}")),
            1,
            &[],
        );
    }
    let margin = run("margin redis-single pause --storage sql --fencing reads --to 1s");
    shows(&margin, 0, &["covers only the configured faults"]);
}

#[test]
#[ignore = "slow"]
fn an_uncommitted_token_repeats_after_a_crash_of_postgresql() {
    let line = "check postgres-locks --storage sql --fencing reads --set only-fault=restart";
    shows(&run(line), 0, &[]);
    let uncommitted = run(&format!("{line} --set locking=transaction"));
    shows(&uncommitted, 1, &["violated: lost-update"]);
}

#[test]
fn a_row_that_does_not_load_says_so() {
    let text = OWN_MODEL.replace("[storage]", "[storage]\nrestart = 'lock.evict'");
    let row = ["The lock service restarts error", "'only-fault=restart'"];
    shows(&check_text(&text, &[]), 1, &row);
    let output = check_text(&text, &["--set", "only-fault=restart"]);
    shows(&output, 2, &["evict"]);
}

#[test]
#[ignore = "slow"]
fn a_process_that_comes_back_gets_its_whole_lease_for_the_work() {
    // The read, the work and the write take 29.8 of the lease's 30 seconds.
    let settings =
        "--set pause=0 --set work=28900ms --set storage-delay=300ms --set only-fault=crash";
    shows(
        &run(&format!("check lease --storage sql {settings}")),
        0,
        &["PASSED"],
    );
}

#[test]
#[ignore = "slow"]
fn an_early_unlock_that_needs_a_fault_to_do_harm_is_still_offered_back() {
    let output =
        run("check kubernetes-lease --storage s3 --set pause=0 --set unlock=before-commit");
    shows(
        &output,
        1,
        &["Commit before you unlock: `--set unlock=after-commit`"],
    );
}

#[test]
#[ignore = "slow"]
fn a_rule_is_not_the_fix_for_work_that_stops() {
    let output = run("check postgres-locks --variant session-lock --storage sql");
    let text = shows(&output, 1, &["FAILED (violated: work-done"]);
    assert!(!text.contains("--fencing cas"), "{text}");
}

#[test]
#[ignore = "slow"]
fn a_job_that_is_sent_under_two_keys_pays_twice_in_either_order() {
    let (by_id, by_token) = ("store.call(job)", "store.call-with-key(job, token)");
    let also_by_id = "store.call-with-key(job, job)";
    for (first, second, code) in [
        (by_token, by_id, 1),
        (by_id, by_token, 1),
        (by_token, also_by_id, 1),
        (by_id, also_by_id, 0),
    ] {
        let model = OWN_MODEL
            .replace("library/sql'\nfencing = 'off'", "library/api'\nfencing = 'idempotency-key'")
            .replace("retry lock.acquire", "retry token = lock.acquire")
            .replace("work-on-storage", &format!("a: job = store.read(token)\n  b: {first}\n  c: {second}\n  d: store.record(job)"));
        shows(
            &check_text(
                &model,
                &["--property", "duplicate-effect", "--set", "only-fault=none"],
            ),
            code,
            &[],
        );
    }
}

#[test]
fn a_harm_without_a_fault_is_not_repeated_for_each_fault() {
    let long_job = "check lease --storage sql --set work=45s";
    let hint =
        "To see which faults still cause a violation after the lock is fixed, use `--set ttl=90s`.";
    for (forgetful, rest) in [
        (true, "Any single fault"),
        (
            false,
            "The lock service restarts forgets nothing safe Any other fault",
        ),
    ] {
        let rows = format!("No fault loses an update safe {rest} loses an update safe {hint}");
        shows(
            &run(&format!("{long_job} --set forgetful={forgetful}")),
            1,
            &[&rows],
        );
    }
}

#[test]
fn a_pass_without_faults_says_so() {
    let output = run("check lease --storage sql --set only-fault=none");
    shows(
        &output,
        0,
        &["The data is safe only while nothing fails: it loses an update if"],
    );
}

#[test]
#[ignore = "slow"]
fn a_fenced_design_is_headed_by_its_rule_and_explains_its_harm() {
    let parts = [
        "With the lock's token With a version column No fault safe safe",
        "Cause The `--fencing` rule needs tokens that never repeat, but the lock can give out the same token twice if the lock service restarts.",
    ];
    shows(
        &run("check redis-single --storage sql --fencing reads"),
        1,
        &parts,
    );
}

#[test]
#[ignore = "slow"]
fn a_fault_of_all_operations_names_only_their_service() {
    let scope = "faults: pauses, lost requests (consul), lost answers (consul) (--verbose";
    shows(&run("check consul --storage sql"), 1, &[scope]);
}

/// A timed lock. If it `reenters`, its owner gets the same token again. If it `forgets`, a restart resets it.
const REENTRANT: &str = "name = 'm'\n[time]\nstep = '10ms'\n[storage]\nrestart = 'lock.restart'\n\
    [parameter]\nforgets = false\nreenters = true\n\
    [service.lock]\ncode = '''\nstate\n  owner: grant\n  last: counter\n\
    operation acquire\n  if reenters and owner is caller\n    return last\n  refuse unless owner is nobody\n  \
    owner = caller for 30s\n  raise last\n  return last\n\
    operation release\n  if owner is caller\n    owner = nobody\n\
    on restart\n  if forgets\n    owner = nobody\n    last = none\n'''\n\
    [service.store]\nuse = 'library/sql'\nfencing = 'off'\n\
    [client.app]\ncopies = 2\ncode = '''\nloop\n  wait any\n  take: want\n        retry token = lock.acquire\n        \
    hold with token\n  work-on-storage(token)\n  free: drop\n        lock.release\n'''\n";

fn check_reentrant(settings: &str) -> Output {
    let arguments = format!("--storage sql --fencing reads {settings}");
    check_text(REENTRANT, &Vec::from_iter(arguments.split(' ')))
}

/// The process comes back, gets its token again, and reads before its old write lands.
#[test]
#[ignore = "slow"]
fn a_crashed_process_can_overtake_its_slow_write() {
    let has_passed = |delay: &str| {
        let settings = format!("--set storage-delay={delay} --set only-fault=crash");
        let output = check_reentrant(&settings);
        let has_passed = output.status.success();
        let (code, report) = unwrapped(&output);
        assert_eq!(code, i32::from(!has_passed), "{report}");
        let assumption = "A crashed process restarts only after its write has arrived.";
        assert_eq!(report.contains(assumption), has_passed, "{report}");
        has_passed
    };
    assert_eq!(["50ms", "1s", "5s"].map(has_passed), [true, false, false]);
}

#[test]
#[ignore = "slow"]
fn a_parameter_that_changes_only_a_row_has_an_effect() {
    let output = check_reentrant("--set reenters=false --set forgets=true");
    let report = shows(&output, 1, &["The lock service restarts loses an update"]);
    assert!(!report.contains("NO EFFECT"), "{report}");
}

/// Two threads of a client do the work under one grant.
#[test]
#[ignore = "slow"]
fn a_rule_is_not_called_safe_if_its_column_has_a_harm() {
    let model = REENTRANT
        .replace(
            "loop\n  wait any\n",
            "state\n  token: counter\nthread main\n  wait any\n",
        )
        .replace(
            "hold with token\n",
            "hold with token\n        start helper\n",
        )
        .replace(
            "  free: drop",
            "  join: wait until helper is stopped\n  free: drop",
        )
        .replace(
            "lock.release\n",
            "lock.release\nthread helper, stopped\n  work-on-storage(token)\n",
        );
    let output = check_text(&model, &["--storage", "sql", "--fencing", "reads"]);
    let fix = "`--fencing cas` (checked). That prevents this violation, but not every row of the table is safe with it.";
    shows(&output, 1, &[fix]);
}

#[test]
#[ignore = "slow"]
fn two_late_renewals_cost_the_lease_under_late_messages_as_under_cut_off() {
    for fault in ["late-messages", "cut-off"] {
        let command =
            format!("check redisson --storage api --set pause=2s --set only-fault={fault}");
        let parts = ["duplicate-effect with the fewest faults: only message delays"];
        shows(&run(&command), 1, &parts);
    }
}
