//! `fencepost run`: output, diagnostics, and that every schedule is a path of the searched model.

use std::collections::BTreeSet;
use std::fmt::Write;
use std::path::Path;

use fencepost_check::rendered;
use fencepost_document::SpecError;
use fencepost_language::program::ClientId;
use fencepost_loader::Override;
use fencepost_schedule::{Execution, Plan, ScheduleFile, catalogue};
use fencepost_semantics::interpreter::{Event, Product};
use fencepost_semantics::property::CheckSet;
use proptest::prelude::*;

use crate::common::effort::cases;
use crate::process::{fencepost, stderr, stdout};

/// A valid schedule.
const VALID: &str = r#"summary = "a test"
model   = "study-guide"
first   = ["B", "A"]
until   = 30

[[client]]
name    = "A"
arrives = 0
pauses  = [{ from = 2, to = 5 }, { from = 6, to = 8 }]

[[client]]
name  = "B"
steps = ["1 acquire", "12 acquire", "13 read", "20 write"]
"#;

macro_rules! snapshot {
    ($name:expr, $text:expr) => {
        insta::with_settings!({ omit_expression => true }, {
            insta::assert_snapshot!($name, $text);
        })
    };
}

fn parse(text: &str) -> Result<ScheduleFile, Vec<SpecError>> {
    ScheduleFile::parse("story.toml", text, None)
}

/// Parses and executes a schedule.
fn execution(text: &str) -> Result<Execution, String> {
    let execution = parse(text).and_then(|file| file.run(&[]));
    execution.map_err(|errors| rendered(&errors, false))
}

fn changed(from: &str, to: &str) -> String {
    assert!(VALID.contains(from), "{from:?} is not in the schedule");
    VALID.replacen(from, to, 1)
}

/// The error reports for these edits of `VALID`, concatenated.
fn reports(changes: &[(&str, &str)]) -> String {
    changes.iter().fold(String::new(), |mut text, (from, to)| {
        let error = execution(&changed(from, to)).expect_err(to);
        let _ = writeln!(text, "{error}\n");
        text
    })
}

#[test]
fn the_suggested_check_has_an_override_in_place_of_the_setting_of_the_schedule() {
    let directory = tempfile::tempdir().unwrap();
    let file = directory.path().join("story.toml");
    let set = "set = { resource.fencing = 'off', lock.ttl = 9, lock.servers = 1 }";
    std::fs::write(&file, format!("{set}\n{VALID}")).unwrap();
    let path = file.to_str().unwrap();
    let output = fencepost(&[
        "run",
        path,
        "--set=resource.fencing=on",
        "--set=lock.ttl=10",
    ]);
    let expected = " check --set 'lock.servers=1' --fencing on --set 'lock.ttl=10'\n";
    assert!(stdout(&output).ends_with(expected), "{output:?}");
}

#[test]
fn built_in_schedules_match_their_directory_and_cite_a_source() {
    let directory = Path::new(env!("CARGO_MANIFEST_DIR")).join("models/schedules");
    let files: BTreeSet<_> = std::fs::read_dir(directory)
        .unwrap()
        .map(|entry| entry.unwrap().file_name().into_string().unwrap())
        .collect();
    let entries = catalogue::entries().iter();
    let entries: BTreeSet<_> = entries.map(|(name, _)| format!("{name}.toml")).collect();
    assert_eq!(files, entries);
    for (name, text) in catalogue::entries() {
        let file = catalogue::resolve(name).unwrap();
        assert!(file.summary.is_some() && file.source.is_some(), "{name}");
        assert!(text.contains("\n# Try it:\n"), "{name}");
        assert!(text.contains(&format!("fencepost run {name}\n")), "{name}");
    }
}

#[test]
#[ignore = "slow"]
fn built_in_schedules_match_their_snapshots() {
    let commands: [(&str, &[&str], i32); 8] = [
        ("study_guide", &["study-guide"], 1),
        ("study_guide_fenced", &["study-guide", "--fencing", "on"], 0),
        ("kleppmann_2016", &["kleppmann-2016"], 1),
        (
            "kleppmann_2016_fenced",
            &["kleppmann-2016", "--fencing", "on"],
            0,
        ),
        ("recheck_too_early", &["recheck-too-early"], 1),
        (
            "recheck_in_time",
            &["recheck-too-early", "--set", "lock.ttl=9"],
            0,
        ),
        ("forgotten_fence", &["restart-forgets-the-fence"], 1),
        (
            "remembered_fence",
            &["restart-forgets-the-fence", "--set", "on-disk=yes"],
            0,
        ),
    ];
    for (name, arguments, code) in commands {
        let output = fencepost(&[&["run"], arguments].concat());
        let text = stdout(&output);
        assert_eq!(
            output.status.code(),
            Some(code),
            "{name}: {}",
            stderr(&output)
        );
        let command = text.lines().last().unwrap();
        for line in text.lines().filter(|line| *line != command) {
            assert!(line.chars().count() <= 100, "too wide: {line}");
        }
        snapshot!(name, text);
    }
}

/// A schedule of a catalogue model with these environment events.
fn with_events(model: &str, happens: &str) -> String {
    format!(
        r#"model   = {model}
first   = ["A", "B"]
happens = [{happens}]
until   = 16

[[client]]
name    = "A"
arrives = 0
rounds  = 9

[[client]]
name    = "B"
arrives = 0
rounds  = 9
"#
    )
}

/// Each event of the execution, with its tick.
fn described(text: &str) -> Vec<String> {
    let trace = execution(text)
        .unwrap_or_else(|error| panic!("{error}"))
        .trace;
    let describe = |position: usize| {
        let event = fencepost_trace::describe_event(&trace, position);
        format!("{} {event}", trace.steps[position].tick)
    };
    (0..trace.steps.len()).map(describe).collect()
}

#[test]
fn messages_arrive_as_scheduled_or_else_as_early_as_possible() {
    let slow = "\"redis-single\"\nset = { \"network.delay\" = [1, 3] }";
    let set = |happens: &str| {
        let described = described(&with_events(slow, happens));
        let arrives = |event: &&String| event.contains("A's set arrives");
        described.iter().find(arrives).unwrap().clone()
    };
    assert_eq!(set(""), "1 A's set arrives: A [1, 9)");
    assert_eq!(
        set(r#""3 A's set arrives""#),
        "3 A's set arrives: refused, owner is B",
        "B was faster"
    );
}

#[test]
fn clock_rates_and_restarts_follow_the_schedule() {
    let clocks = "\"elected-by-a-faster-clock\"\nset = { speed = 4 }";
    assert_eq!(
        described(&with_events(clocks, ""))[0],
        "0 all clocks show true time"
    );
    let events = described(&with_events(clocks, r#""0 B's clock runs at 2""#));
    assert_eq!(events[0], "0 B's clock runs at 2");
    let restarts = with_events(
        r#""fence-forgotten-by-a-restart""#,
        r#""3 node restarts", "5 node restarts""#,
    );
    let events = described(&restarts);
    let restarts = events
        .iter()
        .filter(|event| event.ends_with("node restarts"));
    assert_eq!(restarts.count(), 2, "{events:?}");
}

#[test]
#[ignore = "slow"]
fn impossible_events_are_errors() {
    let redis = r#""redis-single""#;
    let texts = [
        with_events(redis, r#""3 redis crashes""#),
        with_events(redis, r#""1 B's save arrives""#),
        with_events(redis, r#""16 A's set arrives""#),
        with_events(redis, r#""soon A's set arrives", 7"#),
    ];
    let described = texts.iter().fold(String::new(), |mut described, text| {
        let _ = writeln!(described, "{}\n", execution(text).expect_err(text));
        described
    });
    snapshot!("impossible_events", described);
}

/// The possible partitions are listed in full, the closest match first.
#[test]
fn an_impossible_partition_lists_the_possible_ones() {
    let redis = "\"redis-failover\"\nset = { \"network.partition.times\" = 1 }";
    let wrong = "A and redis 2 are cut off from B, redis 1 and redis 3";
    let described =
        execution(&with_events(redis, &format!("\"0 {wrong}\""))).expect_err("it cannot be");
    let right = "`A and redis 2 are cut off from B and redis 1, 3`";
    assert!(
        described.contains(right) && described.contains(" more"),
        "{described}"
    );
    let right = right.trim_matches('`');
    let events = self::described(&with_events(redis, &format!("\"0 {right}\"")));
    assert!(events.contains(&format!("0 {right}")), "{events:?}");
}

/// A step can be written as `check` shows it.
#[test]
#[ignore = "slow"]
fn steps_can_be_named_by_label_or_by_timeline_text() {
    let steps = |steps: &str| {
        format!("model = \"redis-single\"\n[[client]]\nname = \"A\"\nsteps = [{steps}]\n")
    };
    let by_label = described(&steps(r#""0 acquire", "2 acquire""#));
    let by_words = described(&steps(r#""0 sends set", "2 acts as holder""#));
    assert_eq!(by_label, by_words);
    let wrong = execution(&steps(r#""0 sends set", "2 sends save""#)).expect_err("it holds first");
    assert!(
        wrong.contains("`2 acquire`") && wrong.contains("`believes it holds the lock`"),
        "{wrong}"
    );
}

/// The command checks the schedule's model.
#[test]
#[ignore = "slow"]
fn the_suggested_check_command_finds_a_violation() {
    for (name, _) in catalogue::entries() {
        let text = stdout(&fencepost(&["run", name]));
        let words = shlex::split(text.lines().last().unwrap()).unwrap();
        let arguments: Vec<_> = words.iter().skip(1).map(String::as_str).collect();
        let output = fencepost(&arguments);
        assert_eq!(
            output.status.code(),
            Some(1),
            "{words:?}: {}",
            stderr(&output)
        );
    }
}

#[test]
fn a_schedule_is_executed_as_written() {
    let execution = execution(VALID).unwrap();
    let acts: Vec<_> = execution
        .trace
        .steps
        .iter()
        .filter_map(|step| match &step.event {
            Event::Tick => None,
            event => Some(format!("{} {event:?}", step.tick)),
        })
        .map(|line| line.split(", reaches").next().unwrap().to_string())
        .collect();
    snapshot!("as_written", acts.join("\n"));
}

/// Within a tick the order is that of `first`, then that of the model.
#[test]
fn client_order_within_a_tick_decides_the_first_grant() {
    let schedule_text = |first: &str| {
        format!(
            "model = \"study-guide\"\n{first}\n[[client]]\nname = \"B\"\narrives = 0\n\
             [[client]]\nname = \"A\"\narrives = 0\n"
        )
    };
    let token_of_a = |first: &str| execution(&schedule_text(first)).unwrap().token(ClientId(0));
    assert_eq!(
        token_of_a(""),
        Some(1),
        "the order of the model, not of the schedule"
    );
    assert_eq!(token_of_a("first = [\"A\", \"B\"]"), Some(1));
    assert_eq!(token_of_a("first = [\"B\"]"), Some(2));
}

#[test]
fn a_pause_can_last_up_to_the_models_maximum() {
    let schedule_text = |length: u16| {
        format!(
            "model = \"study-guide\"\nset = {{ \"adversary.pauses\" = {{ count = 1, length = {length} }} }}\n\
             [[client]]\nname = \"A\"\narrives = 0\npauses = [{{ from = 2, to = 16 }}]\n"
        )
    };
    for length in [14, 15] {
        let execution = execution(&schedule_text(length)).unwrap();
        assert_eq!(execution.writes(ClientId(0)), [(16, true)], "{length}");
    }
    let error = execution(&schedule_text(13)).unwrap_err();
    assert!(error.contains("at most 13 ticks"), "{error}");
}

#[test]
#[ignore = "slow"]
fn schedule_errors_point_at_their_source() {
    snapshot!(
        "errors_in_the_file",
        reports(&[
            ("model   = \"study-guide\"\n", ""),
            ("\"study-guide\"", "\"study-gide\""),
            ("\"study-guide\"", "\"no/such.toml\""),
            ("until   = 30", "until   = 0"),
            ("until   = 30", "untill  = 30"),
            ("until   = 30", "until   = 15"),
            ("until   = 30", "set     = { \"lock.tll\" = 3 }"),
            ("first   = [\"B\", \"A\"]", "first   = [\"B\", \"C\"]"),
            ("first   = [\"B\", \"A\"]", "first   = [\"B\", \"B\"]"),
            ("name    = \"A\"", "name    = \"C\""),
            ("name    = \"A\"", "name    = \"B\""),
            ("[[client]]\nname    = \"A\"", "[client]\nname    = \"A\""),
        ])
    );
    snapshot!(
        "errors_in_clients",
        reports(&[
            ("arrives = 0\n", ""),
            ("arrives = 0", "arrives = 3"),
            ("from = 6, to = 8", "from = 4, to = 10"),
            ("from = 6, to = 8", "from = 5, to = 10"),
            ("from = 6, to = 8", "from = 8, to = 8"),
            ("from = 6, to = 8", "to = 10"),
            ("from = 2, to = 5", "from = 2"),
            ("name  = \"B\"", "name  = \"B\"\narrives = 1"),
            ("12 acquire", "1 acquire"),
            ("12 acquire", "acquire 12"),
            ("12 acquire", "12 aquire"),
            ("12 acquire", "99999 acquire"),
            ("\"12 acquire\"", "12"),
        ])
    );
}

#[test]
#[ignore = "slow"]
fn steps_that_the_model_forbids_point_at_their_source() {
    let set = |set: &str| format!("until   = 30\nset     = {{ {set} }}");
    let no_pauses = set("\"adversary.pauses\" = \"none\"");
    let not_pausable = set("\"client.B.pausable\" = false");
    let short = set("\"adversary.pauses\" = { count = \"any\", length = 2 }");
    let later = set("\"client.A.arrives\" = 4");
    let earlier = set("\"client.B.arrives\" = 0");
    let one_round = set("\"client.A.rounds\" = 1");
    let again = set("\"client.A.arrives\" = 0");
    let stuck = "set     = { \"lock.expiry\" = \"never\" }";
    snapshot!(
        "forbidden_steps",
        reports(&[
            ("13 read", "13 write"),
            ("12 acquire", "2 read"),
            ("20 write\"", "20 write\", \"21 write\""),
            ("until   = 30", &no_pauses),
            ("until   = 30", &not_pausable),
            ("until   = 30", &short),
            ("until   = 30", &later),
            ("until   = 30", &earlier),
            ("until   = 30", &again),
            ("arrives = 0", "arrives = 2"),
            ("{ from = 6, to = 8 }", "{ from = 20, to = 21 }"),
            (
                "until   = 30",
                "set     = { \"client.B.attempts\" = 1, \"client.B.rounds\" = 1 }"
            ),
        ])
    );
    assert!(execution(&changed("until   = 30", &one_round)).is_ok());
    let two =
        changed("until   = 30", &one_round).replacen("arrives = 0", "arrives = 0\nrounds  = 2", 1);
    let endless = VALID
        .replacen("until   = 30", stuck, 1)
        .replacen(
            "{ from = 2, to = 5 }, { from = 6, to = 8 }",
            "{ from = 2 }",
            1,
        )
        .replacen(
            "steps = [\"1 acquire\", \"12 acquire\", \"13 read\", \"20 write\"]",
            "arrives = 3",
            1,
        );
    let more = [two, endless].map(|text| execution(&text).unwrap_err());
    snapshot!("forbidden_rounds_and_endless_runs", more.join("\n\n"));
}

/// Each case prints one message on standard error and exits with 2.
#[test]
fn invalid_arguments_give_one_error() {
    let directory = tempfile::tempdir().unwrap();
    let path = |name: &str, text: &str| {
        let path = directory.path().join(name);
        std::fs::write(&path, text).unwrap();
        path.to_str().unwrap().to_string()
    };
    let wrong_order = path("order.toml", &changed("13 read", "13 write"));
    let model = path(
        "model.toml",
        &changed("\"study-guide\"", "\"missing.toml\""),
    );
    let zero = path("zero.toml", &changed("until   = 30", "until = 0"));
    let schedule_text = path("a story.toml", VALID);
    let model_path = path("a model.toml", include_str!("../common/valid.toml"));
    let folder = directory.path().to_str().unwrap();
    let schedules = format!("{folder}/schedules");
    std::fs::create_dir(&schedules).unwrap();
    path("schedules/only.toml", VALID);
    let cases: [(&[&str], &[&str]); 14] = [
        (&["run"], &["SCHEDULE"]),
        (
            &["run", "study-gide"],
            &["study-gide", "did you mean `study-guide`"],
        ),
        (&["run", folder], &["schedule", "cannot be read"]),
        (
            &["run", &wrong_order],
            &["`write`", "`read`", "order.toml:13"],
        ),
        (&["run", &model], &["missing.toml", "no such file"]),
        (&["run", &zero], &["until", "1 to 10000"]),
        (
            &["run", "study-guide", "--set", "lock.tll=3"],
            &["lock.tll", "did you mean `lock.ttl`"],
        ),
        (
            &["run", "study-guide", "--fencing", "maybe"],
            &["maybe", "off", "owner"],
        ),
        (
            &["run", "study-guide", "--set", "adversary.pauses=none"],
            &["cannot be paused", "study-guide.toml"],
        ),
        (
            &["check", &schedule_text],
            &[
                "this is a schedule, not a model",
                "a story.toml:2",
                "fencepost run '",
                "a story.toml'",
            ],
        ),
        (&["check", &schedules], &["fencepost run ", "only.toml"]),
        (
            &["run", &model_path],
            &["this is a model, not a schedule", "fencepost check '"],
        ),
        (&["run", "no-expiry"], &["fencepost check no-expiry"]),
        (
            &["study", "8.1"],
            &["8.1", "6.5", "When the corruption disappears"],
        ),
    ];
    for (arguments, fragments) in cases {
        let output = fencepost(arguments);
        let message = stderr(&output);
        assert_eq!(output.status.code(), Some(2), "{arguments:?}: {message}");
        assert_eq!(stdout(&output), "", "{arguments:?}");
        assert_eq!(message.matches("error:").count(), 1, "{message}");
        for fragment in fragments {
            assert!(message.contains(fragment), "no {fragment:?} in: {message}");
        }
    }
}

#[test]
fn a_model_path_is_relative_to_the_schedule() {
    let directory = tempfile::tempdir().unwrap();
    let file = directory.path().join("story.toml");
    std::fs::write(&file, changed("\"study-guide\"", "\"mine.toml\"")).unwrap();
    let model = include_str!("../../models/study-guide.toml");
    std::fs::write(directory.path().join("mine.toml"), model).unwrap();
    let output = fencepost(&["run", file.to_str().unwrap()]);
    assert_eq!(stderr(&output), "");
    assert_eq!(output.status.code(), Some(0));
    assert!(stdout(&output).contains("mine.toml"), "{}", stdout(&output));
}

#[test]
#[ignore = "slow"]
fn study_prints_all_sections_and_succeeds() {
    let output = fencepost(&["study", "--verbose"]);
    let text = stdout(&output);
    assert_eq!(output.status.code(), Some(0), "{}", stderr(&output));
    for section in fencepost_analyses::study::GuideSection::ALL {
        assert!(text.contains(&format!("── {}  ", section.number)));
    }
    let page = fencepost_test_support::manual::page("docs/guides/study.md");
    let claims = stdout(&fencepost(&["study"]));
    assert!(claims.lines().count() < 30, "{claims}");
    let (_, quoted) = page.split_once("```text\n").unwrap();
    for row in quoted.split_once("```").unwrap().0.lines() {
        assert!(claims.lines().any(|line| line == row), "{row}\n{claims}");
    }
    let mut rows = claims.lines().skip(1);
    assert!(rows.all(|row| row.len() <= 80), "{claims}");
    let one = fencepost(&["study", "6.2"]);
    assert!(text.contains(&stdout(&one)));
}

/// Whether each event of the execution is enabled in its state. Panics if the schedule cannot be executed.
fn is_a_path(plan: &Plan, file: &ScheduleFile, overrides: &[Override]) -> bool {
    let model = file.in_model(overrides).unwrap();
    let events = fencepost_schedule::execute(&model, plan).unwrap();
    assert!(!events.is_empty());
    let checked = Product::new(&model.program, CheckSet::EMPTY);
    let mut node = checked.initial();
    events.into_iter().all(|event| {
        let possible = checked.events(&node).contains(&event);
        node = checked.step(&node, &event).unwrap();
        possible
    })
}

#[test]
fn every_built_in_schedule_is_a_path_of_its_model() {
    for (name, _) in catalogue::entries() {
        let file = catalogue::resolve_built_in(name).unwrap();
        let plan = file.plan(&file.in_model(&[]).unwrap()).unwrap();
        assert!(is_a_path(&plan, &file, &[]), "{name}");
    }
}

proptest! {
    #![proptest_config(cases(8, 64))]
    /// A releases in tick 3, so it cannot pause later.
    #[test]
    #[ignore = "slow"]
    fn random_schedules_are_paths_of_the_model(
        ttl in 1..30_u16, from in 1..=3_u64, length in 1..30_u64, arrives in 0..40_u64, b_first: bool,
    ) {
        let file = catalogue::resolve_built_in("study-guide").unwrap();
        let overrides = [Override::parse(&format!("lock.ttl={ttl}")).unwrap()];
        let schedule_text = format!(
            "model = \"study-guide\"\nfirst = [{}]\n[[client]]\nname = \"A\"\narrives = 0\n\
             pauses = [{{ from = {from}, to = {} }}]\n[[client]]\nname = \"B\"\narrives = {arrives}\n",
            if b_first { "\"B\"" } else { "\"A\"" },
            from + length,
        );
        let plan = parse(&schedule_text).unwrap().plan(&file.in_model(&[]).unwrap()).unwrap();
        prop_assert!(is_a_path(&plan, &file, &overrides));
    }

    #[test]
    fn mutated_schedules_do_not_panic(text in "\\PC*", position in 0..VALID.len()) {
        let mut mangled = VALID.to_string();
        if mangled.is_char_boundary(position) {
            mangled.insert_str(position, &text);
        }
        let _ = execution(&mangled);
    }
}

/// The errors are independent of one another.
#[test]
fn all_errors_in_a_schedule_are_reported_together() {
    let text = "model = \"study-guide\"\nspeed = 3\nfirst = [\"Z\"]\nuntil = \"late\"\n\
                [[client]]\nname = \"A\"\narrives = 0\nrounds = 0\npauses = [{ from = 2 }, { to = 3 }]\n\
                [[client]]\nname = \"B\"\nsteps = [\"1 acquire\", \"2 jump\", \"1 read\"]\n";
    let errors = parse(text).unwrap_err();
    let lines: Vec<_> = errors.iter().map(SpecError::line_and_column).collect();
    let lines: Vec<_> = lines.into_iter().flatten().map(|(line, _)| line).collect();
    assert_eq!(
        lines,
        [2, 3, 4, 8, 9, 12, 12],
        "{}",
        rendered(&errors, false)
    );
}

/// A client needs no step while it waits or after it has stopped.
#[test]
fn a_wait_statement_needs_no_scheduled_step() {
    let directory = tempfile::tempdir().unwrap();
    let write = |name: &str, text: &str| std::fs::write(directory.path().join(name), text).unwrap();
    write(
        "slow.toml",
        "name = \"slow\"\nsummary = \"It takes its time\"\n[service.store]\ncode = '''\nstate\n  value: data\n\
         operation load\n  read value\noperation save\n  write value\n'''\n[client.worker]\ncode = '''\n\
         first:  store.load\n        wait 3\nsecond: store.save\n        stop\n'''\n",
    );
    write(
        "run.toml",
        "model = \"slow.toml\"\nsummary = \"x\"\n[[client]]\nname = \"worker\"\narrives = 0\n",
    );
    let path = directory.path().join("run.toml");
    let output = fencepost(&["run", path.to_str().unwrap()]);
    assert_eq!(output.status.code(), Some(0), "{}", stderr(&output));
    assert!(
        stdout(&output).contains("\n3     16    writes"),
        "{}",
        stdout(&output)
    );
}

#[test]
fn a_schedule_passes_a_label_that_takes_no_time() {
    let directory = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/soundness");
    for step in ["3 load", "3 sends write"] {
        let text = format!(
            "model = 'check-then-write.toml'\n[[client]]\nname = 'A'\nsteps = ['0 take', '1 load', '{step}']"
        );
        let file = ScheduleFile::parse("story.toml", &text, Some(&directory)).unwrap();
        let execution = file.run(&[]).unwrap();
        let steps = execution.trace.steps.iter();
        let acts = steps.filter(|it| matches!(it.event, Event::Act { .. }));
        let ticks: Vec<_> = acts.map(|it| it.tick).take(4).collect();
        assert_eq!(ticks, [0, 1, 3, 3], "{step}");
    }
}
