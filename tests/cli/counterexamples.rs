//! What the text of a counterexample shows: the step that is the bug, in the model's own terms, and little else.

use std::collections::BTreeSet;

use fencepost_test_support::effort::sample;

use crate::process::{check_text, fencepost, stderr, stdout};

/// The counterexample in a report, and its table.
fn counterexample(arguments: &[&str]) -> (String, String) {
    let output = fencepost(&[&["check", "--threads", "1"], arguments].concat());
    parts(&stdout(&output), &stderr(&output))
}

fn parts(report: &str, errors: &str) -> (String, String) {
    let (_, text) = report
        .split_once("\n── ")
        .unwrap_or_else(|| panic!("{report}{errors}"));
    let table = text
        .split("\n\n")
        .find(|it| it.contains("\n----"))
        .unwrap()
        .split("\nFolded")
        .next()
        .unwrap();
    (text.to_string(), table.to_string())
}

fn on_one_line(text: &str) -> String {
    text.split_whitespace().collect::<Vec<_>>().join(" ")
}

/// The cause in the closing block.
fn cause(text: &str) -> String {
    crate::process::field(text, "Cause").expect(text)
}

/// The text of each column of a table, read downwards.
fn columns(table: &str) -> Vec<String> {
    let mut lines = table.lines().skip_while(|it| !it.starts_with("---"));
    let (rule, mut start) = (lines.next().unwrap(), 0);
    let rows: Vec<_> = lines.filter(|it| !it.starts_with('~')).collect();
    let column = |dashes: &str| {
        let cell = |row: &&str| {
            row.chars()
                .skip(start)
                .take(dashes.len())
                .collect::<String>()
        };
        let text = rows.iter().map(cell).collect::<Vec<_>>().join(" ");
        start += dashes.len() + 2;
        on_one_line(&text)
    };
    rule.split("  ").map(column).collect()
}

fn assert_rows(table: &str, expected: &[&str]) {
    let columns = columns(table);
    for text in expected {
        assert!(
            columns.iter().any(|it| it.contains(text)),
            "no {text:?} in\n{table}"
        );
    }
}

/// For each case: a variant, a property, and the texts of the step that its file names as the bug.
#[rustfmt::skip]
const BUGS: [(&str, &str, &str, &[&str]); 39] = [
    ("child-outlives-its-lock", "as-reported", "lost-update", &["tells A: lost", "delayed = 1 tick left", "child: writes 'A'"]),
    ("commit-record-cleaned-up-too-early", "as-reported", "lost-update", &["calls complete (version = 1)", "life[1] = 1 tick left"]),
    ("elected-by-a-faster-clock", "half-as-fast-again", "double-grant", &["clock runs at 3/2", "checks `unchanged`: expired; acquires via put"]),
    ("every-instance-its-own-name", "as-reported", "lost-update", &["acquires via begin (name = 1)", "acquires via begin (name = 2)"]),
    ("extend-sets-the-key-again", "as-reported", "lost-update", &["acquires via extend"]),
    ("failover-forgets-a-lock", "as-reported", "double-grant", &["server 1 crashes", "primary = server 2", "copy[server 2] = nobody"]),
    ("fence-forgotten-by-a-restart", "as-reported", "lost-update", &["restarts seen = 0"]),
    ("fischer-mutex", "short-wait", "belief-overlap", &["calls is-empty calls sign", "name = B"]),
    ("free-by-anothers-clock", "as-reported", "double-grant", &["lock-until = now + 4", "acquires via lock (told = now + 4)"]),
    ("get-then-del", "two-commands", "foreign-release", &["calls get releases via del", "returns seen = A"]),
    ("granted-after-its-lease-ended", "as-reported", "lost-update", &["runs revoke-lease (c = B)", "B's lock: succeeds without a change"]),
    ("handed-out-past-its-validity", "as-reported", "belief-overlap", &["A's lease expires", "believes it holds the lock"]),
    ("heartbeat-revives-a-released-lock", "as-reported", "belief-overlap", &["finds released = no", "heart: calls heartbeat (old = A's id 1, new = A's id 2); believes it holds the lock"]),
    ("leader-quits-in-an-outage", "as-reported", "leader-stays", &["fault: blackout", "calls put (seen = 1): refused", "reaches quit"]),
    ("lease-judged-by-anothers-length", "as-reported", "double-grant", &["unchanged = 2 ticks left", "written = 6"]),
    ("lease-shorter-than-the-work", "as-reported", "work-done", &["A's lease expires", "via complete: refused"]),
    ("majority-of-lost-keys", "as-reported", "double-grant", &["server 1 restarts A's lease is forgotten"]),
    ("one-path-without-a-fence", "as-reported", "lost-update", &["writes 'AA' via delete-range"]),
    ("paid-twice-after-a-collection", "as-reported", "duplicate-effect", &["pauses before mark", "performs pay for 1"]),
    ("reaper-frees-a-living-lock", "as-reported", "foreign-release", &["calls not-worked-on calls not-queued (owner = A) releases via delete", "job[A] = worked-on"]),
    ("released-while-the-work-runs", "as-reported", "lost-update", &["elector: releases via give-up", "worker: writes 'A'"]),
    ("retried-acquire-counted-twice", "as-reported", "stuck-lock", &["count = 2", "A keeps its lease count = 1", "watchdog: renews via extend"]),
    ("retried-unlock-deletes-the-next-lock", "as-reported", "foreign-release", &["releases via unlock (of = 1, mine = 1)", "second's lease ends"]),
    ("revoked-by-a-deposed-leader", "as-reported", "double-grant", &["runs expire-old-timer A's lease is forgotten"]),
    ("row-moved-on-twice", "as-reported", "duplicate-effect", &["calls select calls update"]),
    ("semaphore-refilled", "reported", "double-grant", &["calls try-set-permits", "free = 0 free = 2"]),
    ("setnx-then-expire", "as-reported", "stuck-lock", &["acquires via setnx pauses before expire"]),
    ("stale-lock-removed-by-two", "as-reported", "lost-update", &["calls look releases via remove-stale"]),
    ("success-before-the-record", "as-reported", "lost-update", &["calls get; believes it holds the lock calls put (seen = 2): refused"]),
    ("tested-by-taking", "as-reported", "stuck-lock", &["acquires cache.overlap via take", "asks cache.overlap via take, denied"]),
    ("token-fetched-before-the-write", "as-reported", "lost-update", &["calls look writes 'A' (token = 2)"]),
    ("token-that-never-rises", "as-reported", "lost-update", &["A [0, 4), token 0", "B [4, 8), token 0"]),
    ("unlock-deletes-anothers-lock", "as-reported", "foreign-release", &["releases via delete", "B's lease ends"]),
    ("updates-lost-under-a-lock", "granted-without-a-lease", "lost-update", &["fault: starve", "lock: succeeds without a change"]),
    ("waiter-overtaken", "reported", "starvation", &["releases acquires", "asks, denied"]),
    ("watch-begins-too-late", "as-reported", "belief-without-end", &["fault: delete-key", "calls watch"]),
    ("write-lands-after-the-fence", "as-reported", "lost-update", &["calls put (epoch = 1): waits", "lowest = 2", "A's put: 'A'"]),
    ("writer-beside-a-reader", "reported", "double-grant", &["via downgrade", "line = [B, A]"]),
    ("zombie-serves-and-fences", "as-reported", "stale-overwrite", &["resumes reads 'B' via take-over"]),
];

#[test]
#[ignore = "slow"]
fn every_case_shows_its_bug() {
    let stem = |it: std::io::Result<std::fs::DirEntry>| {
        it.unwrap()
            .path()
            .file_stem()
            .unwrap()
            .to_string_lossy()
            .into_owned()
    };
    let files: BTreeSet<_> = std::fs::read_dir("models/cases")
        .unwrap()
        .map(stem)
        .filter(|it| it != "README")
        .collect();
    assert_eq!(files, BUGS.iter().map(|it| it.0.to_string()).collect());
    for (model, variant, property, expected) in sample(BUGS) {
        let (text, table) = counterexample(&[model, "--variant", variant, "--property", property]);
        assert!(cause(&text).split(' ').count() <= 80, "{text}");
        assert_rows(&table, expected);
    }
}

const MISMATCH: [&str; 3] = [
    "tests/cli/models/release-of-another-session.toml",
    "--property",
    "stuck-lock",
];

#[test]
fn a_release_without_effect_is_shown_with_its_argument_and_line() {
    let (text, table) = counterexample(&MISMATCH);
    assert_rows(&table, &["acquires (s = 0) calls release (s = 1)", "25 28"]);
    let told = "does not free the lock, after `if owner is caller and session is s` (line 17)";
    assert!(on_one_line(&text).contains(told), "{text}");
}

#[test]
fn verbose_lists_the_code_and_data_of_each_step() {
    let (text, _) = counterexample(&[&MISMATCH[..], &["--verbose"]].concat());
    for line in [
        "  line 17: if owner is caller and session is s\n  call: lock.release(s = 1): yes\n",
        "  changes: lock.owner: nobody → worker (no end)\n",
    ] {
        assert!(text.contains(line), "{text}");
    }
}

#[test]
fn a_renewal_that_shortens_a_lease_is_named() {
    let (text, table) = counterexample(&[
        "tests/cli/models/shortened-lease.toml",
        "--property",
        "grant-overlap",
    ]);
    assert_rows(&table, &["renews via set-ttl; stops"]);
    for told in [
        "A's renewal at tick 1 made its lease end at tick 3",
        "write `revoke owner` before",
    ] {
        assert!(on_one_line(&text).contains(told), "{text}");
    }
}

/// The property reads `level`, which `A` sets after this many calls that nothing depends on.
fn noisy(calls: usize, options: &[&str]) -> (String, String) {
    let hums: String = (0..calls)
        .map(|it| format!("hum{it}: tank.hum\n"))
        .collect();
    let model = format!(
        "name = \"flow\"\n[service.tank]\ncode = '''\nstate\n  level: 0..2\n  step: 0..2\n  noise: yes/no\n\
         operation fill\n  level = step\noperation widen\n  step = 2\noperation hum\n  noise = not noise\n'''\n\
         [client.A]\ncode = '''\n{hums}fill: tank.fill\n'''\n\
         [client.B]\ncode = '''\nwiden: tank.widen\n'''\n[property.low]\nalways = \"tank.level < 2\"\n"
    );
    let output = check_text(&model, options);
    parts(&stdout(&output), &stderr(&output))
}

#[test]
fn unrelated_steps_are_folded_unless_the_trace_is_short_or_verbose() {
    let (text, table) = noisy(30, &[]);
    assert!(!table.contains("hum"), "{table}");
    assert!(
        text.contains("Folded (--verbose shows all): A calls hum ×30."),
        "{text}"
    );
    for (text, table) in [noisy(2, &[]), noisy(30, &["--verbose"])] {
        assert!(table.contains("hum") && !text.contains("Folded"), "{text}");
    }
}

#[test]
fn a_condition_depends_on_what_flows_into_its_variables() {
    let (text, _) = noisy(2, &[]);
    let expected = "B's `widen` sets `step` to 2 at tick 0 (line 11). A's `fill` sets `level` to 2 at tick 2 (line 9).";
    assert!(cause(&text).starts_with(expected), "{text}");
}

#[test]
fn a_write_that_comes_too_late_for_a_read_is_shown() {
    assert_shown(
        "late-unlink",
        &["calls unlink"],
        &["B's `load` reads `index[1]` at tick 4, before A's `unlink` sets it to unlinked"],
    );
}

#[test]
fn a_blocked_waiter_is_named_with_its_line() {
    assert_shown(
        "lost-wakeup",
        &["calls subscribe"],
        &[
            "A's `unlock` reads `listeners` at tick 2, before B's `subscribe`",
            "B waits forever at `await freed` (line 38)",
        ],
    );
}

#[test]
fn a_wait_that_is_too_long_and_a_timer_that_is_too_short_are_named() {
    assert_shown(
        "slow-renewal",
        &["heart waits 11 s"],
        &["A's heart waits at `wait 11s`"],
    );
    assert_shown(
        "short-lock-delay",
        &["delay = 2 s left"],
        &[
            "the notification `lost` (line 18)",
            "`refuse if delay is running`",
        ],
    );
}

#[test]
#[ignore = "slow"]
fn the_report_on_etcd_states_its_cause_within_80_lines() {
    let output = fencepost(&[
        "check",
        "etcd-mutex",
        "--variant",
        "defaults",
        "--property",
        "lost-update",
    ]);
    let report = stdout(&output);
    assert!(report.lines().count() <= 80, "{report}");
    let (text, table) = parts(&report, &stderr(&output));
    assert_eq!(table.matches("no answer").count(), 1, "{report}");
    for fact in [
        "A's `keep-alive` is lost",
        "etcd's rule `revoke-lease` ends A's lease",
        "A's timer `session`",
    ] {
        assert!(cause(&text).contains(fact), "{report}");
    }
}

#[test]
fn the_cause_quotes_the_statement_that_is_the_bug() {
    assert_shown(
        "marked-after-release",
        &[],
        &["A still has to run `db.mark`"],
    );
    assert_shown(
        "half-a-quorum",
        &[],
        &["with 2 of 4 leases, after `retry lock.acquire from 2`"],
    );
    assert_shown(
        "refusal-extends-lease",
        &[],
        &["is rejected but sets life = 4 ticks left"],
    );
}

#[test]
#[ignore = "slow"]
fn the_faults_that_are_off_are_listed_only_with_verbose() {
    let lists = |options: &[&str]| {
        let output = fencepost(&[&["check", "--fencing", "off"], options].concat());
        on_one_line(&stdout(&output)).contains("faults off")
    };
    assert!(!lists(&["--property", "lost-update"]));
    assert!(lists(&["--property", "lost-update", "--verbose"]));
    assert!(!lists(&[]));
}

#[test]
fn a_step_is_at_the_last_label_that_it_enters() {
    let (text, table) = counterexample(&["tests/cli/models/timed-out.toml"]);
    assert_rows(
        &table,
        &["is at step timed-out; stops", "<-- violates no-timeout"],
    );
    assert!(!text.contains("is at step acquire"), "{text}");
}

#[test]
fn an_instant_is_shown_relative_to_now() {
    let (_, table) = counterexample(&["tests/cli/models/returned-instant.toml"]);
    assert_rows(&table, &["returns end = now + 3"]);
}

#[test]
#[ignore = "slow"]
fn a_counter_that_is_never_raised_is_no_token() {
    let (text, _) = counterexample(&[
        "redlock",
        "--variant",
        "forgetful-restart",
        "--property",
        "belief-overlap",
    ]);
    assert!(!text.contains("token"), "{text}");
}

#[test]
fn the_counterexample_of_the_study_guide_takes_at_most_32_lines() {
    let (text, _) = counterexample(&["--fencing", "off"]);
    let (story, _) = text.split_once("\n\nBrowse it").unwrap();
    assert!(story.lines().skip(1).count() <= 32, "{story}");
}

/// Checks a file of `tests/cli/models` for texts in the table of its counterexample, and in its cause.
fn assert_shown(model: &str, rows: &[&str], sentences: &[&str]) {
    let (text, table) = counterexample(&[&format!("tests/cli/models/{model}.toml")]);
    assert_rows(&table, rows);

    for sentence in sentences {
        assert!(
            cause(&text).contains(sentence),
            "no {sentence:?} in\n{text}"
        );
    }
}

#[test]
fn a_step_that_disables_a_rule_is_shown() {
    assert_shown(
        "rule-disabled-stuck-lock",
        &["calls pin", "pinned = yes"],
        &["admin's `pin` sets `pinned` to yes"],
    );
    assert_shown(
        "rule-disabled-response",
        &["calls block", "blocked = yes"],
        &["admin's `block` sets `blocked` to yes"],
    );
}

#[test]
fn an_assignment_that_makes_a_thread_skip_a_call_is_shown() {
    let texts = ["sets quiet = yes", "finds quiet = yes"];
    assert_shown("flag-silences-heartbeat", &texts, &["sets `quiet` to yes"]);
}

#[test]
fn an_assignment_that_blocks_a_thread_is_shown() {
    assert_shown(
        "blocked-wait-until",
        &["sets busy = yes"],
        &[
            "sets `busy` to yes",
            "waits forever at `wait until",
            "with busy = yes",
        ],
    );
}

#[test]
fn a_table_entry_is_named_by_the_word_of_its_choice() {
    assert_shown(
        "choice-index",
        &["busy[red] = yes"],
        &["db.busy[red] = yes"],
    );
}

#[test]
#[ignore = "slow"]
fn the_cause_and_the_drawings_have_the_assignments() {
    assert_shown("slow-holder", &["sets slow = yes"], &["sets `slow` to yes"]);
    for (format, end) in [("svg", "until t="), ("mermaid", " to ")] {
        let model = "tests/cli/models/slow-holder.toml";
        let drawing = stdout(&fencepost(&[
            "check",
            model,
            "--property",
            "belief-overlap",
            "--trace-format",
            format,
        ]));
        assert!(
            drawing.replace('\u{a0}', " ").contains("slow = yes"),
            "{drawing}"
        );
        assert!(drawing.contains(end), "{drawing}");
    }
}

#[test]
fn the_late_watch_is_shown_by_default() {
    let (_, table) = counterexample(&["watch-begins-too-late", "--variant", "as-reported"]);
    assert_rows(&table, &["fault: delete-key", "calls watch"]);
}

/// Saves the counterexample of a check, and runs it with these options.
fn run_saved(check: &[&str], options: &[&str]) -> std::process::Output {
    let directory = tempfile::tempdir().unwrap();
    let file = directory.path().join("bug.toml");
    let file = file.to_str().unwrap();
    let output = fencepost(&[&["check", "--trace-out", file], check].concat());
    assert_eq!(output.status.code(), Some(1), "{}", stderr(&output));
    fencepost(&[&["run", file], options].concat())
}

#[test]
fn run_shows_assignments_and_marks_user_properties() {
    let output = run_saved(
        &["tests/cli/models/choice-index.toml", "--property", "clean"],
        &[],
    );
    assert_rows(&stdout(&output), &["sets k = green", "<-- violates clean"]);
}

#[test]
#[ignore = "slow"]
fn run_requires_the_named_property() {
    let check = ["--fencing", "on", "--property", "belief-overlap"];
    for (options, code) in [
        (&[][..], 0),
        (&["--property", "belief-overlap"], 1),
        (&["--property", "stale-overwrite"], 0),
        (&["--property", "no-such-property"], 2),
    ] {
        assert_eq!(
            run_saved(&check, options).status.code(),
            Some(code),
            "{options:?}"
        );
    }
}

#[test]
fn a_name_that_is_set_heads_the_report() {
    let output = fencepost(&[
        "check",
        "tests/cli/models/choice-index.toml",
        "--set",
        "name=renamed",
    ]);
    assert!(
        stdout(&output).starts_with("renamed"),
        "{}",
        stdout(&output)
    );
}

#[test]
fn the_cause_says_that_a_crashed_holder_came_back() {
    let output = crate::process::run("check tests/cli/models/durable-leader-flag.toml");
    crate::process::shows(&output, 1, &["A crashes at 10 ms. A comes back at 20 ms."]);
}
