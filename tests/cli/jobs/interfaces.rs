//! Jobs work wherever a model does.

use fencepost::{Checker, Clients, Property};
use fencepost_check::{Options, WantedFixes};
use fencepost_loader::jobs;
use fencepost_pipeline::Stage;
use fencepost_report::{ReportOptions, Results};

use super::{OUTBOX, check, json, lines_without_needs};
use crate::process::{check_text, command, directory_with, fencepost, fencepost_in, shows, stdout};
use crate::runs::{invocation, session};
use crate::schema::assert_valid;
use crate::server::{Server, request};

fn file(more: &str) -> String {
    format!("name = \"mailer\"\njobs = [\"{OUTBOX}\"]\n{more}")
}

#[test]
fn a_violation_can_be_accepted_or_selected() {
    shows(
        &check(OUTBOX, "--accept duplicate-effect"),
        0,
        &["Accepted: `call mail` can happen twice"],
    );
    shows(&check(OUTBOX, "--accept lost-work,stale-cache"), 1, &[]);
    shows(
        &check(OUTBOX, "--property lost-work"),
        0,
        &["for the named properties"],
    );
    shows(&check(OUTBOX, "--property duplicate-effect"), 1, &[]);
    shows(
        &check(OUTBOX, "--property stale-cache"),
        2,
        &["no job fills the cache"],
    );
    shows(
        &check(OUTBOX, "--set only-fault=none"),
        0,
        &["NOT CHECKED: lost-lock, crash"],
    );
    shows(
        &check(OUTBOX, "--max-states 10"),
        3,
        &["Not decided", "CUT OFF"],
    );
}

#[test]
fn a_file_has_jobs_and_what_it_accepts() {
    shows(
        &check_text(&file(""), &[]),
        1,
        &[
            "mailer: FAILED",
            "\"on schedule: lock; skip if done; call mail with key;",
        ],
    );
    let accepting = file("accept = [\"duplicate-effect\", \"stuck-lock\"]\n");
    shows(&check_text(&accepting, &[]), 0, &[]);
    let directory = directory_with(&[("locks/mailer.toml", &accepting)]);
    shows(
        &fencepost_in(directory.path(), &["check", "locks"]),
        0,
        &["mailer: passed"],
    );
    let expecting = file(
        "[[variant]]\nname = \"calm\"\nset = { only-fault = \"none\" }\nexpect = { duplicate-effect = \"violated\" }\n",
    );
    shows(&check_text(&expecting, &[]), 1, &["NOT AS EXPECTED"]);
}

#[test]
fn three_workers_are_searched() {
    let run = json(OUTBOX, "--clients 3 --set only-fault=lost-lock");
    assert_eq!(run["assumptions"]["clients"], 3);
    assert!(run["states"].as_u64() > json(OUTBOX, "--set only-fault=lost-lock")["states"].as_u64());
}

#[test]
fn every_format_has_the_users_steps() {
    for option in [
        "--format junit",
        "--format markdown",
        "--format html",
        "--format json",
        "--trace-format timeline",
        "--trace-format svg",
        "--trace-format mermaid",
    ] {
        shows(
            &check(OUTBOX, &format!("{option} --property duplicate-effect")),
            1,
            &["skip if done", "sent again"],
        );
    }
}

#[test]
#[ignore = "needs python3-jsonschema"]
fn the_json_report_matches_its_schema() {
    assert_valid(
        "report.schema.json",
        &stdout(&check(OUTBOX, "--format json")),
    );
}

#[test]
#[ignore = "needs python3-jsonschema"]
fn the_json_trace_matches_its_schema() {
    assert_valid(
        "trace.schema.json",
        &stdout(&check(
            OUTBOX,
            "--trace-format json --property duplicate-effect",
        )),
    );
}

#[test]
fn a_command_that_needs_a_model_points_to_the_example() {
    let directory = directory_with(&[("mailer.toml", &file(""))]);
    for arguments in [
        &["models", "--expanded", "--job", OUTBOX][..],
        &["models", "--expanded", "mailer.toml"],
        &["export", "mailer.toml", "--format", "promela"],
        &["margin", "mailer.toml", "clients"],
        &["sweep", "clients=2..3", "mailer.toml"],
    ] {
        shows(
            &fencepost_in(directory.path(), arguments),
            2,
            &["docs/examples/job-with-a-branch.toml"],
        );
    }
    shows(
        &fencepost(&[
            "check",
            concat!(
                env!("CARGO_MANIFEST_DIR"),
                "/docs/examples/job-with-a-branch.toml"
            ),
        ]),
        0,
        &[],
    );
}

#[test]
fn expectations_of_jobs_are_saved_and_checked() {
    let variants =
        "[[variant]]\nname = 'calm'\nset = { only-fault = 'none' }\n[[variant]]\nname = 'rough'\n";
    let directory = directory_with(&[("mailer.toml", &file(variants))]);
    let run = |options: &[&str]| {
        fencepost_in(
            directory.path(),
            &[&["check", "mailer.toml"], options].concat(),
        )
    };
    shows(
        &run(&[]),
        1,
        &[
            "NOT AS EXPECTED in 1 of 2 variants",
            "--variant rough --save-expect",
        ],
    );
    shows(
        &run(&["--save-expect"]),
        0,
        &["The file now expects a violation"],
    );
    shows(
        &run(&[]),
        0,
        &[
            "safe without faults",
            "violates duplicate-effect",
            "AS EXPECTED",
        ],
    );
}

#[test]
fn saving_expectations_decides_every_property_of_a_failing_job() {
    let file = "name = 'pay'\njobs = ['on message: lock; read balance; call pay; write balance; unlock']\nonly-fault = 'lost-lock,late-request,redelivery'\n";
    let directory = directory_with(&[("pay.toml", file)]);
    shows(
        &fencepost_in(directory.path(), &["check", "pay.toml", "--save-expect"]),
        0,
        &["lost-work"],
    );
}

#[test]
fn jobs_and_models_share_one_report() {
    let directory = directory_with(&[("mailer.toml", &file(""))]);
    let run = |options: &[&str]| {
        fencepost_in(
            directory.path(),
            &[&["check", "no-expiry", "mailer.toml"], options].concat(),
        )
    };
    for format in ["human", "markdown", "junit", "html"] {
        shows(
            &run(&["--format", format]),
            1,
            &["no-expiry", "can happen twice"],
        );
    }
    let report: serde_json::Value =
        serde_json::from_slice(&run(&["--format", "json"]).stdout).unwrap();
    let runs = report["runs"].as_array().unwrap();
    assert_eq!(
        [&runs[0]["model"], &runs[runs.len() - 1]["model"]],
        ["no-expiry", "mailer"]
    );
}

#[test]
fn a_named_lock_says_which_faults_lose_it() {
    let slow = check(OUTBOX, "shedlock --set at-most=5m --set work=8m");
    shows(
        &slow,
        1,
        &[
            "shedlock is lost without any fault",
            "lease expires at 300 s",
        ],
    );
    let text = shows(
        &check(OUTBOX, "shedlock --set at-most=5m --set work=1m"),
        1,
        &["shedlock is lost if the holder pauses"],
    );
    assert!(lines_without_needs(&text) <= 42, "{text}");
    shows(
        &check("on request: lock; write row with token", "lease"),
        2,
        &["--storage sql --fencing reads"],
    );
    shows(
        &check(OUTBOX, "lamport-mutex"),
        2,
        &["cannot be used with `--job`"],
    );
    shows(&check(OUTBOX, "lease --set tll=3"), 2, &["ttl"]);
    shows(
        &check(OUTBOX, "lease redis-single"),
        2,
        &["one lock or file at a time"],
    );
    shows(
        &fencepost(&["check", "--job", OUTBOX, "--set", "ttl=3"]),
        2,
        &["durations are settings of a lock"],
    );
}

#[test]
fn the_verdicts_come_before_the_fix_and_the_answer_before_the_rows_of_a_named_lock() {
    let options = Options {
        set: vec![jobs::option(&[OUTBOX.to_owned()])],
        fixes: WantedFixes::All,
        ..Options::default()
    };
    let (style, mut parts) = (ReportOptions::plain(invocation()), Vec::new());
    let show = |stage: Stage, results: Results<'_>| {
        let rows = results.jobs[0].lock.as_ref().unwrap().rows.len();
        let has_fix = results.jobs[0].advice.fix.is_some();
        assert_eq!(results.conclusion(), fencepost_check::Conclusion::Fails);
        parts.push((rows, has_fix, stage.text(results, true, &style, false)));
        Ok::<_, ()>(())
    };
    let lock = fencepost_catalogue::get("lease").unwrap();
    fencepost_pipeline::check(&[&lock], &options, |_| Ok(session()), show).unwrap();
    let [(1, false, _), (1, true, answer), (4, true, rest)] = &parts[..] else {
        panic!("{parts:?}");
    };
    assert!(
        answer.contains("call mail with key") && rest.starts_with("Lock "),
        "{parts:?}"
    );
}

#[test]
fn a_lock_that_is_lost_without_a_fault_counts_under_any_faults() {
    let job = "on request: lock; read row; write row; unlock";
    let options = |work, faults| {
        format!("redis-single --set ttl=30s --set work={work} --set only-fault={faults}")
    };
    for faults in ["none", "crash"] {
        shows(
            &check(job, &options("45s", faults)),
            1,
            &["with these durations your lock can be lost"],
        );
    }
    shows(&check(job, &options("5s", "none")), 0, &[]);
    shows(
        &check(job, &(options("45s", "none") + " --accept lost-update")),
        0,
        &[],
    );
    shows(
        &check(
            "on request: lock; read row; write row if unchanged",
            &options("45s", "none"),
        ),
        0,
        &[],
    );
}

#[test]
fn a_file_can_name_its_real_lock() {
    let slow = file(
        "only-fault = 'none'\nlock = { model = 'shedlock', set = { at-most = '5m', work = '8m' } }",
    );
    shows(
        &check_text(&slow, &[]),
        1,
        &["mailer: FAILED", "shedlock is lost without any fault"],
    );
    shows(
        &check_text(&slow, &["--set", "work=1m"]),
        0,
        &["shedlock is lost if the holder pauses"],
    );
    shows(
        &check_text(&file("lock = 'lease'"), &[]),
        1,
        &["lease is lost if"],
    );
    shows(
        &check_text(&file("lock = 'redis-singel'"), &[]),
        2,
        &["model.toml:3:8", "redis-single"],
    );
    shows(
        &check_text(&file("lock = { name = 'lease' }"), &[]),
        2,
        &["model.toml:3"],
    );
    shows(
        &check_text(
            &file("lock = { model = 'lease', set = { tll = '3s' } }"),
            &[],
        ),
        2,
        &["model.toml:3", "ttl"],
    );
}

#[test]
fn an_accepted_violation_that_needs_no_fault_gets_a_warning() {
    let options = "--accept duplicate-effect --deny-warnings";
    shows(
        &check("on schedule: call mail", options),
        1,
        &["accept duplicate-effect, but it can happen without any fault"],
    );
    shows(&check(OUTBOX, options), 0, &[]);
}

#[test]
fn a_page_names_the_job_of_each_counterexample_and_begins_with_a_failure() {
    let directory = directory_with(&[
        ("jobs/a.toml", &file("accept = ['duplicate-effect']")),
        (
            "jobs/b.toml",
            "name = 'stock'\njobs = ['on request: read stock; write stock']",
        ),
    ]);
    let page = stdout(&fencepost_in(
        directory.path(),
        &["check", "jobs", "--format", "html"],
    ));
    let headings = Vec::from_iter(
        page.lines()
            .filter(|line| line.contains("<section class=\"job\"")),
    );
    assert!(
        headings[0].contains(">stock · ") && headings[1].contains(">mailer · "),
        "{headings:?}"
    );
}

#[test]
fn the_explorer_shows_the_counterexample_in_the_users_steps() {
    let server = Server::launch(command(&[
        "explore",
        "--job",
        OUTBOX,
        "--addr",
        "127.0.0.1:0",
    ]));
    let page = request(server.addr, "GET", "/");
    assert!(
        page.contains("sends twice") && page.contains("loses the lock"),
        "{page}"
    );
    let link = request(server.addr, "GET", "/stateright/path/duplicate-effect");
    assert!(link.contains("/stateright/#/steps/0/"), "{link}");
    let choices = request(server.addr, "GET", "/.states/0/0");
    assert!(
        choices.contains("A: lock") && choices.contains("A: crashes"),
        "{choices}"
    );
}

#[test]
fn the_library_checks_jobs() {
    let report = Checker::from_job(OUTBOX).unwrap().run().unwrap();
    assert!(
        report
            .assert_violated(Property::DuplicateEffect)
            .explanation()
            .contains("calls mail")
    );
    report.assert_holds("lost-work");
    assert_eq!(report.clients("lost-work"), Some(Clients::Exactly(2)));
    let cache = Checker::from_job("on request: read row; fill cache").unwrap();
    cache
        .job("on request: write row; delete cache")
        .run()
        .unwrap()
        .assert_violated("stale-cache");
    assert!(Checker::from_job("on request: fill cache").is_err());
}

#[test]
fn a_violation_in_the_table_fails_a_check_that_a_limit_has_stopped() {
    let output = check(
        OUTBOX,
        "--clients 5 --max-states 3000 --property duplicate-effect",
    );
    shows(&output, 1, &["sends twice", "can happen twice"]);
}

#[test]
fn junit_has_the_table_of_faults() {
    shows(
        &check(OUTBOX, "--format junit"),
        1,
        &["<system-out>", "The lock holds"],
    );
}

#[test]
fn a_short_timeline_has_the_steps_of_its_cause() {
    let job = "on message: lock; read balance; call charge; write balance; unlock";
    let text = shows(
        &check(job, "redis-single --set ttl=30s --set work=45s"),
        1,
        &[],
    );
    assert!(
        !text.contains("omitted") && text.contains("loses the lock"),
        "{text}"
    );
}

#[test]
fn a_replay_names_a_step_that_differs() {
    let page = check(
        "on request: insert orders; publish created",
        "--format html",
    );
    shows(&page, 1, &["With the fix, step 2 (", "insert outbox"]);
}

#[test]
fn explorer_offers_no_fix_if_no_edit_passes() {
    let server = Server::launch(command(&[
        "explore",
        "--job",
        "on request: lock; read row; write row; unlock; write copy in redis",
        "--addr",
        "127.0.0.1:0",
    ]));
    let page = request(server.addr, "GET", "/stateright/");
    assert!(
        page.contains("Show the counterexample") && !page.contains("Open the fix"),
        "{page}"
    );
}

#[test]
fn a_drawing_ends_with_what_does_not_happen() {
    let lost = check(
        "on request: insert orders; publish created",
        "--format html",
    );
    shows(&lost, 1, &["never: publish created"]);
    let deadlock = fencepost(&[
        "check",
        "--job",
        "on request: lock a; lock b; increment row",
        "--job",
        "on request: lock b; lock a; increment row",
        "--format=html",
    ]);
    shows(&deadlock, 1, &["waits for lock a", "waits for lock b"]);
}
