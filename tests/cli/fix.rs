//! `Fix` is checked in the user's own configuration.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use fencepost_check::{Backend, Conclusion, Options, Session};
use fencepost_loader::template;
use fencepost_pipeline::Stage;
use fencepost_search::{Fast, Limits};
use fencepost_test_support::manual;

use crate::process::{check_text, field, run, run_in, shows, stdout, with_file, words};

const FENCED: &str = "Turn on fenced: `--set fenced=true` (checked). With it, no write is stale and no update is lost. \
                      It breaks no other property. `fenced`: whether the store rejects stale tokens.";

/// A job of 100 s. Its only variant has a lease that is long enough for a shorter job.
const LONG_JOB: &str = r#"
format = 6
name = "job"
[parameter]
ttl = "90s"
work = { value = "100s", configurable = false }
[time]
step = "10ms"
[service.lock]
code = '''
state
  owner: grant

operation acquire
  refuse unless owner is nobody
  owner = caller for ttl

operation release
  if owner is caller
    owner = nobody
'''
[client.worker]
copies = 2
code = '''
loop
  wait any
  take: want
        retry lock.acquire
        hold
  job:  wait work
  free: drop
        lock.release
'''
[[variant]]
name = "short"
set = { ttl = "30s", work = "10s" }
expect = { belief-overlap = "proved" }
"#;

fn check(model: &str, options: &str) -> String {
    stdout(&check_text(model, &words(options)))
}

/// Without one, the report must say so.
fn checked_fix(report: &str) -> Option<String> {
    Some(field(report, "Fix").expect(report)).filter(|it| !it.starts_with("None found: "))
}

fn fix(model: &str, options: &str) -> Option<String> {
    let text = check(model, options);
    assert!(field(&text, "FAILED").is_some(), "{text}");
    checked_fix(&text)
}

fn fix_of(command: &str) -> Option<String> {
    let text = stdout(&run(command));
    assert!(field(&text, "FAILED").is_some(), "{text}");
    checked_fix(&text)
}

/// The template without fencing and with a further parameter. Its only variant sets these keys.
fn unfenced(parameter: &str, set: &str) -> String {
    let model = template::text("t");
    let (model, _) = model.split_once("[[variant]]").unwrap();
    let model = model.replacen("fenced = true", &format!("{parameter}\nfenced = false"), 1);
    format!("{model}[[variant]]\nname = \"other\"\n{set}\n")
}

#[test]
#[ignore = "slow"]
fn a_fix_keeps_the_clients_faults_and_settings_of_the_user() {
    let with = |options| {
        fix(
            &template::text("t"),
            &format!("--variant unfenced {options}"),
        )
    };
    assert_eq!(with("--clients 3 --set ttl=3").unwrap(), FENCED);
    assert_eq!(
        with("--set adversary.worker.crash=1").unwrap(),
        FENCED.replace("lost.", "lost, within the same bounds.")
    );
}

#[test]
fn a_short_form_without_variants_gets_a_fix() {
    let model = r#"
        format = 9
        name = "restarts"
        lock = { servers = 1, expiry = "never", token = "counter", durable = false }
        client = [
            { name = "A", program = ["acquire", "release"] },
            { name = "B", program = ["acquire", "release"] },
        ]
        resource = { fencing = "off" }
        adversary = { pauses = "none", restart = 1 }
    "#;
    let fix = fix(model, "--property double-grant").unwrap();
    assert!(fix.contains("`--set lock.durable=true` (checked)"), "{fix}");
}

#[test]
fn a_stale_expectation_is_no_fix() {
    let model = template::text("t").replacen("    bar = token\n", "", 1);
    let text = check(&model, "--variant unfenced");
    assert!(field(&text, "FAILED").unwrap().contains("lost updates"));
    assert!(!text.contains("fenced=true"), "{text}");
}

#[test]
fn a_variant_with_fewer_faults_is_no_fix() {
    let model = unfenced("", r#"set = { ttl = 6, "adversary.pauses" = "none" }"#);
    assert_eq!(fix(&model, "--set ttl=5").unwrap(), FENCED);
}

#[test]
fn a_parameter_that_is_no_setting_is_no_fix() {
    let fixed = "fenced = { value = true, configurable = false }";
    let model = template::text("t").replacen("fenced = true", fixed, 1);
    assert_eq!(fix(&model, "--set fenced=false"), None);
}

#[test]
#[ignore = "slow"]
fn settings_that_a_fix_does_not_need_are_dropped() {
    let model = unfenced("", "set = { fenced = true, ttl = 7 }");
    assert_eq!(fix(&model, "--set ttl=4").unwrap(), FENCED);
    for command in [
        "check server-counts --variant servers-1",
        "check --set lock.servers=51",
    ] {
        let fix = fix_of(command).unwrap();
        assert!(fix.contains(": `--fencing reads` (checked)"), "{fix}");
    }
}

#[test]
fn a_fix_keeps_each_setting_that_it_needs() {
    let model = unfenced("reads = false", "set = { fenced = true, reads = true }");
    let model = model.replacen("if fenced", "if fenced and reads", 1);
    let fix = fix(&model, "--set ttl=4").unwrap();
    let both = "`--set fenced=true --set reads=true` (checked)";
    assert!(fix.contains(both), "{fix}");
}

#[test]
#[ignore = "slow"]
fn a_store_that_is_never_written_is_no_fix() {
    for (condition, evidence) in [
        ("writes or token < token", "vacuous:"),
        ("writes", "No data is checked"),
    ] {
        let model = unfenced("writes = true", "set = { writes = false }");
        let guarded = format!("if {condition}\n             store.write(token)");
        let model = model.replacen("store.write(token)", &guarded, 1);
        let idle = check(&model, "--variant other");
        assert!(idle.contains(evidence), "{idle}");
        assert_eq!(fix(&model, "--set ttl=4").unwrap(), FENCED);
    }
}

#[test]
fn the_manual_quotes_a_real_fix() {
    let page = manual::page("docs/reference/checking.md");
    let (_, quoted) = page.split_once("```text\nFix").unwrap();
    let (quoted, _) = quoted.split_once("```").unwrap();
    let text = stdout(&run("check --fencing on --property lost-update"));
    assert!(text.contains(quoted), "{text}");
}

#[test]
fn the_price_is_complete() {
    let fix = fix_of("check kafka-leader --variant acks-of-the-leader").unwrap();
    for name in ["it violates false-rejection", "work-done"] {
        assert!(fix.contains(name), "{fix}");
    }
}

#[test]
fn the_price_includes_properties_that_were_not_asked() {
    let fix = fix_of("check no-expiry --variant lease --property stale-overwrite").unwrap();
    for name in ["it violates stuck-lock", "work-done", "leaked-lock"] {
        assert!(fix.contains(name), "{fix}");
    }
}

#[test]
fn a_fix_never_trades_safety_for_progress() {
    for options in ["", "--property stuck-lock"] {
        let command = format!("check handed-out-past-its-validity --variant compared {options}");
        assert_eq!(fix_of(&command), None);
    }
}

#[test]
#[ignore = "slow"]
fn a_fix_names_what_stays_unknown() {
    let command = "check redis-raft --variant incr-of-grants";
    let fix = fix_of(command).unwrap();
    assert!(fix.contains("Still unknown: belief-without-end"), "{fix}");
    let options = fix.split('`').nth(1).unwrap();
    shows(&run(&format!("{command} {options}")), 3, &[]);
}

#[test]
fn a_partial_fix_names_what_remains() {
    let fix = fix_of("check kafka-leader --variant unclean-election").unwrap();
    assert!(fix.contains("`--set unclean=false` (checked)"), "{fix}");
    assert!(
        fix.contains("Not fixed: false-rejection and work-done.")
            && fix.contains("work-done still fails the check."),
        "{fix}"
    );
}

#[test]
fn a_fix_that_keeps_the_value_in_question_comes_first() {
    let fix = fix_of("check docs/examples/agenda.toml --set longest=6").unwrap();
    assert!(
        fix.contains("--set fence=true") && !fix.contains("longest"),
        "{fix}"
    );
    assert!(fix.contains("No longer checked: foreign-release."), "{fix}");
}

#[test]
fn a_change_of_code_is_offered_as_its_variant() {
    let model = template::text("t");
    let (_, store) = model.split_once("[service.store]\ncode").unwrap();
    let (store, _) = store.split_once("[client.worker]").unwrap();
    let store = store.replace("if fenced", "if not fenced");
    let model = unfenced("", &format!("[variant.set]\n\"store.code\"{store}"));
    let fix = fix(&model, "--set ttl=5").unwrap();
    assert!(fix.contains("`--variant other` (checked)"), "{fix}");
}

#[test]
fn a_candidate_beyond_the_limits_is_only_a_command_to_try() {
    // The check takes 3,179 states, and the candidate 2,289.
    let [one, four] = [1, 4].map(|threads| {
        let command = format!("check --fencing off --max-states 4000 --threads {threads}");
        let text = shows(&run(&command), 1, &["A limit stopped the check of whether"]);
        text.rsplit("\n\n").next().unwrap().to_owned()
    });
    assert_eq!(one, four);
    assert!(one.contains("None found: the search for a fix did not finish."));
    assert!(one.contains("Next    fencepost check --fencing reads\n"));
}

#[test]
fn a_fix_takes_no_states_from_a_later_model() {
    let output = run("check study-guide server-counts --fencing off --max-states 7000");
    let text = shows(&output, 1, &["0 of 2 configurations passed"]);
    assert!(!text.contains("CUT OFF"), "{text}");
}

#[test]
fn a_timed_failure_without_a_fix_points_to_a_margin_that_runs() {
    let directory = tempfile::tempdir().unwrap();
    std::fs::write(directory.path().join("job.toml"), LONG_JOB).unwrap();
    let text = stdout(&run_in(&directory, "check job.toml --clients 2"));
    assert!(text.contains("FAILED (violated: belief-overlap)"), "{text}");
    assert!(!text.contains("ttl=30s"), "{text}");
    let margin = "margin job.toml ttl --clients 2 --property belief-overlap";
    assert!(text.contains(&format!("fencepost {margin}\n")), "{text}");
    shows(&run_in(&directory, margin), 0, &["MARGIN"]);
}

#[test]
fn a_lease_that_covers_the_job_is_a_fix() {
    let model = LONG_JOB.replace("30s", "2m");
    let text = check(&model, "--clients 2");
    let fix = field(&text, "Fix").unwrap();
    assert!(fix.starts_with("Set ttl to 2m: `--set ttl=2m` (checked)"));
    assert!(!text.contains("fencepost margin"), "{text}");
}

#[test]
fn a_parameter_of_the_variants_faults_is_no_candidate() {
    let model = LONG_JOB.replace("\"30s\"", "\"2m\", \"network.delay\" = \"ttl\"");
    assert_eq!(fix(&model, "--clients 2"), None);
}

#[test]
fn ticks_of_the_file_are_no_candidate_for_a_timed_variant() {
    let code = &LONG_JOB[LONG_JOB.find("[service").unwrap()..LONG_JOB.find("[[variant").unwrap()];
    let code = code.replace("wait work", "if work > 0\n          wait work");
    let model = format!(
        "format = 6\nname = 'job'\nparameter = {{ ttl = 3, work = 0 }}\n{code}\
         [[variant]]\nname = 'ticks'\nexpect = {{ belief-overlap = 'proved' }}\n\
         [[variant]]\nname = 'timed'\nset = {{ 'time.step' = '10ms', ttl = '90s', work = '100s' }}"
    );
    assert_eq!(fix(&model, "--variant timed --clients 2"), None);
}

#[test]
fn ci_reports_have_only_the_checked_fix() {
    let model = template::text("t");
    let stale = model.replacen("    bar = token\n", "", 1);
    for format in ["junit", "github"] {
        let command = format!("check m.toml --variant unfenced --format {format}");
        let report = |model| with_file("m.toml", model, &words(&command));
        shows(&report(&model), 1, &["`--set fenced=true` (checked)"]);
        let text = shows(&report(&stale), 1, &["lost-update"]);
        assert!(!text.contains("fenced=true"), "{text}");
    }
}

#[test]
fn the_summary_of_all_variants_has_checked_fixes() {
    let text = check(&template::text("t"), "--verbose");
    let fix = field(&text, "Fix").unwrap();
    assert!(fix.starts_with("unfenced: `--set fenced=true` (checked)"));
}

#[test]
fn the_verdicts_come_before_the_search_for_a_fix_and_outlast_its_interruption() {
    let file = fencepost_catalogue::get("study-guide").unwrap();
    let options = Options {
        variant: Some("unfenced".to_owned()),
        ..Options::default()
    };
    let stop = Arc::new(AtomicBool::new(false));
    let limits = Limits {
        interrupt: Some(Arc::clone(&stop)),
        ..Limits::default()
    };
    let start =
        |_: &fencepost_check::Plans| Ok(Session::new(Backend::Fast(Fast::default()), &limits));
    let mut stages = Vec::new();
    let result = fencepost_pipeline::check::<()>(&[&file], &options, start, |stage, checks| {
        stop.store(true, Ordering::Relaxed);
        stages.push((stage, checks.conclusion()));
        Ok(())
    });
    assert_eq!(
        stages,
        [Stage::Verdicts, Stage::Advice].map(|it| (it, Conclusion::Fails))
    );
    let (reports, _) = result.unwrap();
    let advice = &reports.checks[0].advice.fix;
    assert!(advice.checked.is_none() && advice.unchecked.is_some());
}

/// The check fails, its schedule is refused with the fix, and the check passes with the options of the fix.
fn assert_repaired(configuration: &str, options: &str) {
    let command = format!("check {configuration}");
    let text = shows(&run(&command), 1, &[&format!("`{options}` (checked)")]);
    assert!(
        field(&text, "Replay").unwrap().contains("rejected"),
        "{text}"
    );
    shows(&run(&format!("{command} {options}")), 0, &["PASSED"]);
}

const SQL_FENCE: &str = "--set sql-fence=true";

#[test]
#[ignore = "slow"]
fn a_fix_need_not_accept_a_harmless_price() {
    assert_repaired(
        "tests/cli/released/format-7/models/redis-single.toml --variant as-documented",
        SQL_FENCE,
    );
    // The current model accepts that price.
    assert_repaired("shedlock --variant pauses", SQL_FENCE);
}

#[test]
fn the_fix_of_a_named_property_can_be_added_to_the_command() {
    assert_repaired(
        "shedlock --variant pauses --property lost-update",
        "--set sql-fence=true",
    );
}

#[test]
fn an_unchecked_candidate_accepts_the_price_that_its_variant_expects() {
    let output = run(
        "check tests/cli/released/format-7/models/redis-single.toml --variant as-documented --max-states 5000",
    );
    shows(
        &output,
        1,
        &[
            "None found",
            "--set 'sql-fence=true' --accept false-rejection",
        ],
    );
}

#[test]
fn an_accepted_price_needs_no_fix_and_stays_accepted_in_the_explorer() {
    let output = run(&format!(
        "check shedlock --variant pauses {SQL_FENCE} --accept false-rejection --verbose"
    ));
    let explore =
        "explore shedlock --variant pauses --set 'sql-fence=true' --accept false-rejection";
    let text = shows(
        &output,
        0,
        &["A valid holder's write can be rejected.", explore],
    );
    assert_eq!(field(&text, "Fix"), None);
}

#[test]
#[ignore = "slow"]
fn a_fence_repairs_a_pause_in_redis_redlock_and_kubernetes() {
    for (configuration, options) in [
        ("redis-single --variant as-documented", SQL_FENCE),
        ("redlock --variant as-specified", SQL_FENCE),
        // Only a pause that alone nearly outlasts the TTL can delay the read until the next holder's.
        (
            "redis-single --variant defaults --set pause=24.742s",
            "--set sql-fence=true",
        ),
        ("redis-single --variant defaults --set pause=40s", SQL_FENCE),
        (
            "kubernetes-lease --variant defaults --set pause=8s",
            "--set fenced=true",
        ),
        (
            "kubernetes-lease --variant defaults --set pause=30s",
            "--set fenced=true",
        ),
        (
            "kubernetes-lease --variant defaults-pause --property lost-update",
            "--set fenced=true",
        ),
        (
            "kubernetes-lease --variant pauses --property stale-overwrite",
            "--set fenced=true",
        ),
    ] {
        assert_repaired(configuration, options);
    }
}

#[test]
fn without_a_fix_of_both_harms_one_of_lost_updates_is_offered() {
    let fix = fix_of("check s3-conditional-writes --variant unconditional").unwrap();
    assert!(fix.contains("`--set if-match=true` (checked)"), "{fix}");
    assert!(fix.contains("Not fixed: stale-overwrite"), "{fix}");
}
