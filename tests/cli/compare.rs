//! `Replay`: a counterexample's schedule with the checked fix, or in the variant of `--compare`.

use fencepost_loader::template;
use fencepost_test_support::manual;
use serde_json::{Value, json};

use crate::process::{check_text, directory_with, field, run, run_in, shows, stdout, words};

/// A job that outlasts its lease.
const TIMED: &str = r#"
format = 6
name = "job"
[parameter]
ttl = "90s"
retry = "10s"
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
        if lock.acquire
          hold
          job:  wait 100s
          free: drop
                lock.release
        else
          wait retry
'''
[[variant]]
name = "short"
[[variant]]
name = "long"
set = { ttl = "120s" }
[[variant]]
name = "patient"
set = { retry = "20s" }
"#;

const READ_BEFORE_LOCK: &str = include_str!("models/read-before-lock.toml");
const RACING_UPDATE: &str = include_str!("models/racing-update.toml");

fn replay_of(command: &str) -> String {
    let text = stdout(&run(command));
    field(&text, "Replay").unwrap_or_else(|| panic!("{text}"))
}

fn replay(model: &str, options: &str) -> String {
    let output = check_text(model, &words(options));
    field(&stdout(&output), "Replay").unwrap_or_else(|| panic!("{output:?}"))
}

/// The template with a further variant `other`, and a parameter `changed` that only it turns on.
fn changed(old: &str, new: &str, set: &str) -> String {
    let model = template::text("t").replacen("fenced = true", "changed = false\nfenced = true", 1);
    assert!(model.contains(old));
    let model = model.replacen(old, new, 1);
    format!("{model}[[variant]]\nname = \"other\"\nset = {{ changed = true, {set} }}\n")
}

fn report(command: &str) -> Value {
    let output = run(&format!("{command} --format json"));
    serde_json::from_slice::<Value>(&output.stdout).unwrap()["runs"][0].take()
}

fn counterexample<'a>(run: &'a Value, name: &str) -> &'a Value {
    let mut properties = run["properties"].as_array().unwrap().iter();
    &properties.find(|it| it["name"] == name).unwrap()["counterexample"]
}

#[test]
fn the_manual_quotes_the_real_sentence() {
    let page = manual::page("docs/reference/checking.md");
    let (_, quote) = page.split_once("```text\nReplay").unwrap();
    let command = "check study-guide --variant unfenced --compare ask";
    assert!(page.contains(&format!("`{command}`")));
    let text = stdout(&run(command));
    assert!(text.contains(quote.split_once("```").unwrap().0), "{text}");
}

#[test]
#[ignore = "slow"]
fn the_sentence_names_the_outcome_that_a_fix_changes() {
    for (configuration, clause) in [
        (
            "redlock --variant fast-clocks",
            r#""A finds its timer running" becomes "A finds its timer expired" at tick 4."#,
        ),
        (
            "redlock --variant forgetful-restart",
            r#"becomes "B's set on 2 arrives: no answer" at tick 1."#,
        ),
        (
            "shedlock --variant long-task",
            "A's lease has not ended at tick 4.",
        ),
        (
            "fischer-mutex --variant short-wait",
            "cannot happen at tick 4: A waits 1 tick.",
        ),
        // The step that differs comes before the one that goes missing.
        (
            "get-then-del --variant two-commands",
            r#""A calls get: returns seen = A" becomes "A releases: 1 of 1" at tick 2."#,
        ),
        // The fix has one step less before the pause.
        (
            "study-guide --variant ask",
            "A's write at tick 13 is rejected: its token is 1, and the store has seen 2.",
        ),
    ] {
        let sentence = replay_of(&format!("check {configuration}"));
        assert!(sentence.ends_with(clause), "{configuration}: {sentence}");
    }
}

#[test]
fn a_further_step_is_no_difference() {
    let step = "if changed\n             look: store.read(token)\n    save:  store.write(token)";
    let model = changed("save:  store.write(token)", step, "fenced = false");
    let model = model.replacen("\n    if changed", "\n           if changed", 1);
    let same = replay(&model, "--variant unfenced --compare other");
    assert!(
        same.contains(
            "can still happen with the same outcomes, and stale-overwrite is still violated."
        ),
        "{same}"
    );
}

#[test]
#[ignore = "slow"]
fn a_read_that_moves_behind_the_lock_gets_another_value() {
    for options in [
        "",
        "--set time.step=10ms",
        "--set network.delay=1",
        "--set client.run.pace=any",
    ] {
        let sentence = replay(
            READ_BEFORE_LOCK,
            &format!("--variant bug --compare fix {options}"),
        );
        let (before, after) = sentence.split_once(" becomes ").expect(&sentence);
        assert!(
            before.contains("''") && (after.contains("'A'") || after.contains("'B'")),
            "{options}: {sentence}"
        );
    }
}

#[test]
fn an_outcome_that_differs_only_by_a_delay_is_not_named() {
    for options in ["slower", "fix", "fix --set network.delay=1"] {
        let sentence = replay(RACING_UPDATE, &format!("--variant bug --compare {options}"));
        assert!(sentence.contains("further steps take time"), "{sentence}");
    }
    let timed = replay(
        RACING_UPDATE,
        "--variant bug --compare fix --set time.step=10ms",
    );
    assert!(timed.contains("(`put`) at 15 ms is rejected"), "{timed}");
}

#[test]
fn a_refusal_in_the_replay_is_no_proof() {
    let sentence = replay_of("check --variant unfenced --compare ask");
    assert!(sentence.contains("is rejected"), "{sentence}");
    assert!(!sentence.contains("proves"), "{sentence}");
    let stopped = replay_of("check --variant unfenced --compare fenced-reads --max-states 3500");
    assert!(
        stopped.contains("is rejected: its token is 1, and the store has seen 2. A search could not decide stale-overwrite"),
        "{stopped}"
    );
}

#[test]
fn the_sentence_says_whether_a_loop_still_repeats() {
    let with = |variant| {
        replay_of(&format!(
            "check no-expiry --variant unfenced --compare {variant}"
        ))
    };
    for (variant, clause) in [
        (
            "lease",
            "A's lease expires at tick 10, and the loop does not repeat as before. A search proves",
        ),
        (
            "fenced",
            "and a loop still repeats in which stuck-lock is violated.",
        ),
        ("no-pauses", "\"A pauses\" cannot happen at tick 1"),
    ] {
        let sentence = with(variant);
        assert!(sentence.contains(clause), "{sentence}");
    }
}

#[test]
fn a_timed_schedule_keeps_its_times() {
    let options = "--variant short --property belief-overlap --compare";
    let longer = replay(TIMED, &format!("{options} long"));
    assert!(
        longer.contains("A's lease has not ended at 90 s, where the replay stops. A search proves"),
        "{longer}"
    );
    let same = replay(TIMED, &format!("{options} patient"));
    assert!(same.contains("belief-overlap is still violated"), "{same}");
}

#[test]
fn a_fault_that_the_variant_lacks_is_the_obstacle() {
    let sentence =
        replay_of("check majority-of-lost-keys --variant as-reported --compare nothing-lost");
    assert!(
        sentence.contains("cannot happen at tick 0: the configuration allows no such fault then."),
        "{sentence}"
    );
}

#[test]
fn the_options_apply_to_both_sides() {
    let sentence = replay_of("check --variant unfenced --set lock.ttl=4 --compare fenced-reads");
    assert!(
        sentence.contains("A's write at tick 6 is rejected"),
        "{sentence}"
    );
}

#[test]
fn comparing_keeps_the_exit_code_and_the_suggested_commands_repeat_it() {
    shows(
        &run("check --variant unfenced --compare fenced-reads"),
        1,
        &["explore --variant unfenced --compare fenced-reads"],
    );
    shows(
        &run("check --variant fenced-reads --property lost-update --compare unfenced"),
        0,
        &["There is no counterexample to replay in variant unfenced."],
    );
}

#[test]
#[ignore = "slow"]
fn a_comparison_that_cannot_work_is_an_error_with_a_way_out() {
    for (command, message) in [
        (
            "check --variant ask --compare nope",
            "its variants are `unfenced`",
        ),
        ("explore --compare nope", "its variants are `unfenced`"),
        ("check --compare ask", "use --variant"),
        (
            "check --fencing off --compare ask",
            "apply to both configurations",
        ),
        ("check redlock no-expiry --compare fenced", "name one file"),
        (
            "check redlock --variant fenced --compare defaults",
            "without `time.step`",
        ),
        (
            "check redlock --variant defaults --compare fenced",
            "with `time.step`",
        ),
    ] {
        shows(&run(command), 2, &[message]);
    }
}

#[test]
fn json_has_the_fix_and_both_positions() {
    let run = report("check --fencing off");
    assert_eq!(run["fix"]["options"], "--fencing reads");
    assert_eq!(
        run["fix"]["proves"],
        json!(["stale-overwrite", "lost-update"])
    );
    let found = counterexample(&run, "stale-overwrite");
    let comparison = &found["comparison"];
    let event = |of: &Value, index: &str| {
        let index = usize::try_from(comparison[index].as_u64().unwrap()).unwrap();
        of["steps"][index]["event"].clone()
    };
    assert_eq!(event(found, "original_step"), "A writes: accepted");
    assert_eq!(
        event(comparison, "step"),
        "A writes: refused, token 1 < bar 2"
    );
    assert_eq!(
        comparison["verdict"],
        "A search proves that no write is stale with `--fencing reads`."
    );
    // The fix does not prove it.
    assert!(
        counterexample(&run, "belief-overlap")
            .get("comparison")
            .is_none()
    );
}

#[test]
fn an_impossible_step_ends_the_replay() {
    let run = report("check no-expiry --variant unfenced --compare no-pauses");
    let found = counterexample(&run, "stuck-lock");
    let comparison = &found["comparison"];
    let at = comparison["steps"].as_array().unwrap().len();
    assert_eq!(comparison["original_step"], at);
    assert_eq!(found["steps"][at]["event"], "A pauses");
    assert_eq!(comparison["step"], Value::Null);
    assert_eq!(comparison["is_fix"], false);
}

#[test]
#[ignore = "slow"]
fn an_html_report_changes_no_other_report() {
    let (one, other) = (template::text("one"), template::text("other"));
    let directory = directory_with(&[("one.toml", &one), ("other.toml", &other)]);
    let options = "--format human --format html --out r.html --format json --out r.json";
    let output = run_in(&directory, &format!("check one.toml other.toml {options}"));
    assert!(!shows(&output, 0, &["AS EXPECTED"]).contains("Fix"));
    let json = std::fs::read_to_string(directory.path().join("r.json")).unwrap();
    assert!(!json.contains("\"fix\"") && !json.contains("\"comparison\""));
}

#[test]
fn a_replay_stops_at_a_step_of_a_client_that_the_variant_lacks() {
    let model = "format = 6\nname = 'stuck'\n[service.lock]\ncode = '''\nstate\n  owner: grant\n\
                 operation acquire\n  refuse unless owner is nobody\n  owner = caller\n'''\n\
                 [client.worker]\ncopies = 2\ncode = '''\nwait any\ntake: want\n      retry lock.acquire\n      hold\n\
                 free: drop\n'''\n[[variant]]\nname = 'two'\n\
                 [[variant]]\nname = 'one'\nset = { 'client.worker.copies' = 1 }\n";
    let sentence = replay(model, "--variant two --compare one --property stuck-lock");
    assert!(sentence.contains("there is no client B"), "{sentence}");
}

#[test]
fn clocks_that_may_drift_show_true_time_in_a_replay() {
    let model = format!("{TIMED}[[variant]]\nname = 'drift'\nset = {{ 'clock.drift' = '1%' }}\n");
    let options = "--variant short --compare drift --property belief-overlap";
    let sentence = replay(&model, options);
    assert!(sentence.contains("with the same outcomes"), "{sentence}");
}
