//! Loading model files and overrides, and the diagnostics for invalid ones.
//!
//! Diagnostics are snapshots, one file per topic, so that they can be reviewed together.

use std::fmt::Write;
use std::fs;

use fencepost_document::SpecError;
use fencepost_language::program::ClientId;
use fencepost_loader::{Arrival, ExpectedVerdict, Fencing, Model, ModelFile, Override};
use proptest::prelude::*;

use crate::common::effort::cases;
use crate::process::{fencepost, stderr, stdout};

/// A valid model that uses every key.
const VALID: &str = include_str!("../common/valid.toml");

/// A snapshot without the expression it comes from, which repeats the test.
macro_rules! snapshot {
    ($($argument:expr),* $(,)?) => {
        insta::with_settings!({ omit_expression => true }, {
            insta::assert_snapshot!($($argument),*);
        })
    };
}

fn valid() -> ModelFile {
    ModelFile::parse("model.toml", VALID).unwrap()
}

/// The valid model with `from` replaced by `to`.
fn changed(from: &str, to: &str) -> String {
    assert!(VALID.contains(from), "{from:?} is not in the model");
    VALID.replacen(from, to, 1)
}

/// The first error of the edited model.
fn first_error(from: &str, to: &str) -> SpecError {
    first(ModelFile::parse("model.toml", &changed(from, to)).expect_err(to))
}

fn first(errors: Vec<SpecError>) -> SpecError {
    errors.into_iter().next().expect("an error")
}

/// Loads the valid file with this variant and these overrides.
fn load(variant: Option<&str>, overrides: &[&str]) -> Result<Model, SpecError> {
    let overrides: Result<Vec<_>, _> = overrides.iter().map(|a| Override::parse(a)).collect();
    valid().model(variant, &overrides?).map_err(first)
}

/// All errors for each edit, concatenated.
fn reports(changes: &[(&str, &str)]) -> String {
    let reports = changes.iter().flat_map(|(from, to)| {
        let errors = match ModelFile::parse("model.toml", &changed(from, to)) {
            Ok(file) => file.variants[0].impossible_expectations.clone(),
            Err(errors) => errors,
        };
        assert!(!errors.is_empty(), "{to}");
        errors
    });
    joined(reports)
}

/// A report for each list of overrides.
fn reports_on_overrides(arguments: &[&[&str]]) -> String {
    let reports = arguments.iter().map(|arguments| load(None, arguments));
    joined(reports.map(|report| report.expect_err("it does not fit")))
}

fn joined(reports: impl Iterator<Item = SpecError>) -> String {
    reports.fold(String::new(), |mut all, report| {
        writeln!(all, "{report}\n").unwrap();
        all
    })
}

#[test]
fn a_valid_file_loads_with_all_its_settings() {
    let file = valid();
    assert_eq!((&*file.name, &*file.source), ("valid", "a test"));
    let model = file.model(None, &[]).unwrap();
    assert_eq!(
        model.line(),
        "3 lock servers, quorum 2; leases of 10 ticks; client A: acquire read check-deadline write \
         release, up to 2 rounds, arriving at 0, never paused; client B: acquire read write release, \
         for ever; fencing off; pauses of any number and length; instant network"
    );
    assert_eq!(model.fencing(), Some(Fencing::Off));
    assert_eq!(model.bounds(), ["at most 2 rounds for A"]);
    assert_eq!(model.arrives(ClientId(0)), Arrival::At(0));
    assert_eq!(model.arrives(ClientId(1)), Arrival::Any);
    assert!(!model.is_pausable(ClientId(0)) && model.is_pausable(ClientId(1)));
}

#[test]
fn a_variant_applies_its_settings_and_records_source_locations() {
    let file = valid();
    let model = file.model(Some("fenced"), &[]).unwrap();
    assert_eq!(model.fencing(), Some(Fencing::On));
    let variant = file.variant("fenced").unwrap();
    let line = |text: &str| {
        VALID
            .lines()
            .position(|line| line.starts_with(text))
            .unwrap()
            + 1
    };
    assert_eq!((variant.line, variant.column), (line("[[variant]]"), 1));
    let expected = Vec::from_iter(variant.expectations.values().map(|entry| entry.expected));
    assert_eq!(expected[0].verdict, ExpectedVerdict::ProvedWithinBounds);
    assert_eq!(expected[1].verdict, ExpectedVerdict::Reached);
    assert_eq!((expected[0].line, expected[0].column), (line("expect"), 31));
}

#[test]
fn overrides_come_after_the_variant_and_the_last_one_wins() {
    let overrides = ["resource.fencing=reads", "lock.ttl = 25", "lock.ttl=\t26"];
    let model = load(Some("fenced"), &overrides).unwrap();
    assert_eq!(model.fencing(), Some(Fencing::Reads));
    assert!(model.line().contains("leases of 26 ticks"));
    let argument = Override::parse(overrides[1]).unwrap();
    assert_eq!(argument.argument(), "lock.ttl = 25");
}

#[test]
fn an_override_can_be_built_from_a_key_and_a_value() {
    let fencing = Override::new("resource.fencing", "writes");
    assert_eq!(fencing.argument(), "resource.fencing=writes");
    let model = valid().model(None, &[fencing]).unwrap();
    assert_eq!(model.fencing(), Some(Fencing::On));
}

#[test]
fn overrides_reach_clients_pauses_and_keys_that_the_file_leaves_out() {
    let overrides = [
        "client.*.rounds=3",
        "client.B.arrives=12",
        r#"client.B.program=["acquire", "release"]"#,
        "adversary.pauses={count=1,length=14}",
        "adversary.pauses.length=any",
        "summary=three words here",
    ];
    let model = load(None, &overrides).unwrap();
    assert_eq!(model.arrives(ClientId(1)), Arrival::At(12));
    assert_eq!(
        model.line(),
        "3 lock servers, quorum 2; leases of 10 ticks; client A: acquire read check-deadline write \
         release, up to 3 rounds, arriving at 0, never paused; client B: acquire release, up to 3 \
         rounds, arriving at 12; fencing off; 1 pause of any length; instant network"
    );
}

#[test]
fn syntax_errors_are_reported() {
    snapshot!(reports(&[
        ("name    = \"valid\"", "name = valid"),
        ("[lock]", "[lock"),
        ("ttl     = 10", "ttl = 10\nttl = 11"),
        ("# A model", "# A \u{1b}[31mred\u{1b}[0m model"),
    ]));
}

#[test]
fn unknown_and_missing_keys_are_reported() {
    snapshot!(reports(&[
        ("summary =", "sumary ="),
        ("ttl     = 10", "tll = 10"),
        ("[adversary]", "[adversarial]"),
        ("rounds   = 2", "round = 2"),
        ("fencing = \"off\"", "fencing = \"off\"\nbanana = 1"),
        ("pauses = \"any\"", "pauses = { count = 1, size = 2 }"),
        ("summary = \"Only", "sumary = \"Only"),
        ("name    = \"valid\"\n", ""),
        ("ttl     = 10\n", ""),
        ("[resource]\nfencing = \"off\"\n", ""),
        ("name    = \"B\"\n", ""),
        ("pauses = \"any\"", "pauses = { count = 1 }"),
        ("name    = \"fenced\"\n", ""),
    ]));
}

#[test]
fn invalid_values_are_reported() {
    snapshot!(reports(&[
        ("\"valid\"", "\"Not Valid\""),
        ("\"a test\"", "\" \""),
        ("\"a test\"", "2026-01-01"),
        ("servers = 3", "servers = 65"),
        ("servers = 3", "servers = 99999999999999999999"),
        ("ttl     = 10", "ttl = 0"),
        ("ttl     = 10", "ttl = 2.5"),
        ("ttl     = 10", "ttl = \"1O\""),
        ("\"counter\"", "\"zxid\""),
        ("\"clock\"", "\"clocks\""),
        ("reach   = \"all\"", "reach = true"),
        ("[[client]]\nname    = \"B\"", "[[client]]\nname    = \"A\""),
        ("name    = \"B\"", "name = \"2nd\""),
        ("name    = \"B\"", "name = \"a-very-long-name\""),
        ("arrives  = 0", "arrives = -1"),
        ("rounds   = 2", "rounds = 0"),
        ("attempts = \"any\"", "attempts = \"many\""),
        ("pausable = false", "pausable = \"no\""),
        ("fencing = \"off\"", "fencing = \"read\""),
        ("pauses = \"any\"", "pauses = 3"),
        ("pauses = \"any\"", "pauses = { count = 0, length = 1 }"),
        ("[resource]", "[[resource]]"),
    ]));
}

#[test]
fn invalid_client_programs_are_reported() {
    const B: &str = r#"name    = "B"
program = ["acquire", "read", "write", "release"]"#;
    let program = |program: &str| format!("name = \"B\"\nprogram = {program}");
    let long = format!("[\"acquire\"{}]", ", \"read\"".repeat(32));
    let programs = [
        "\"acquire\"",
        "[]",
        "[\"read\", \"write\"]",
        "[\"acquire\", \"raed\"]",
        "[\"acquire\", 1]",
        "[\"acquire\", \"write\", \"read\"]",
        "[\"acquire\", \"read\", \"acquire\"]",
        &long,
    ]
    .map(program);
    let changes: Vec<_> = programs.iter().map(|program| (B, &**program)).collect();
    snapshot!(reports(&changes));
}

#[test]
fn too_few_or_too_many_clients_are_reported() {
    let (before, rest) = VALID.split_once("[[client]]").unwrap();
    let (_, after) = rest.split_once("[resource]").unwrap();
    let with = |clients: &str| {
        let text = format!("{before}{clients}\n[resource]{after}");
        first(ModelFile::parse("model.toml", &text).expect_err(clients))
    };
    let many: String = (1..=9)
        .map(|n| format!("[[client]]\nname = \"C{n}\"\nprogram = [\"acquire\"]\n"))
        .collect();
    let reports = [
        with(""),
        with("[client]\nname = \"A\"\nprogram = [\"acquire\"]\n"),
        with(&many),
    ];
    snapshot!(joined(reports.into_iter()));
    let inline = format!("client = []\n{before}[resource]{after}");
    let error = first(ModelFile::parse("model.toml", &inline).unwrap_err());
    snapshot!("a_list_without_clients", error);
}

#[test]
fn invalid_variants_and_expectations_are_reported() {
    snapshot!(reports(&[
        ("name    = \"fenced\"", "name = \"Fenced!\""),
        (
            "[[variant]]",
            "[[variant]]\nname = \"fenced\"\n\n[[variant]]"
        ),
        ("[[variant]]", "[variant]"),
        (
            "\"resource.fencing\" = \"on\"",
            "\"resource.fencing\" = \"onn\""
        ),
        (
            "\"resource.fencing\" = \"on\"",
            "\"resource.fence\" = \"on\""
        ),
        ("\"resource.fencing\" = \"on\"", "resource.fence = \"on\""),
        ("\"resource.fencing\" = \"on\"", "lock = 3"),
        ("\"resource.fencing\" = \"on\"", "\"client.C.rounds\" = 1"),
        (
            "\"resource.fencing\" = \"on\"",
            "\"adversary.pauses.length\" = 1"
        ),
        (
            "\"resource.fencing\" = \"on\"",
            "\"lock.expiry\" = \"never\""
        ),
        ("set     = {", "set = ["),
        ("set     = { \"resource.fencing\" = \"on\" }", "set = 1"),
        ("false-rejection =", "false-rejecton ="),
        ("\"proved within bounds\"", "\"reached\""),
        ("\"proved within bounds\"", "\"prooved\""),
        ("\"proved within bounds\"", "\"proved\""),
        ("set     = {", "set = { \"client.A.rounds\" = \"any\","),
    ]));
}

#[test]
fn conflicting_settings_are_reported() {
    let mut all = reports(&[
        ("reach   = \"all\"", "reach = \"any\""),
        ("expiry  = \"clock\"", "expiry = \"never\""),
    ]);
    all += &reports_on_overrides(&[
        &["lock.reach=any"],
        &["lock.reach=any", "client.*.attempts=2"],
        &[
            "client.*.attempts=2",
            "client.*.rounds=2",
            "lock.reach=any",
            "client.B.rounds=any",
        ],
        &[
            "client.*.attempts=2",
            "client.*.rounds=2",
            "lock.reach=any",
            "lock.servers=7",
        ],
        &["lock.servers=7", "lock.reach=any"],
        &["lock.expiry=never"],
        &[
            "lock.expiry=never",
            r#"client.A.program=["acquire", "check-deadline"]"#,
        ],
    ]);
    snapshot!(all);
}

#[test]
fn invalid_overrides_are_reported() {
    snapshot!(reports_on_overrides(&[
        &["lock.ttl"],
        &["=10"],
        &["lock.ttl=ten"],
        &["lock.ttl="],
        &["lock.ttl=0"],
        &["lock.tll=10"],
        &["lok.ttl=10"],
        &["ttl=10"],
        &["rounds=10"],
        &["lock=1"],
        &["client=[]"],
        &["client.A={}"],
        &["client.C.rounds=1"],
        &["client.A.round=1"],
        &["client.B.name=A"],
        &["client.*.program=acquire"],
        &["variant.fenced.name=x"],
        &["adversary.pauses=some"],
        &["adversary.pauses.length=14"],
        &["adversary.pauses={count=1,length=14"],
        &["adversary.pauses={count=1}"],
        &["resource.fencing=true"],
        &["summary=10"],
        &["\u{1b}[2J=\u{9b}"],
    ]));
}

#[test]
fn unknown_variants_are_reported() {
    let reports = ["fence", "banana"].map(|name| load(Some(name), &[]).unwrap_err());
    let (model, _) = VALID.split_once("[[variant]]").unwrap();
    let none = ModelFile::parse("model.toml", model).unwrap();
    let none = first(none.model(Some("fenced"), &[]).unwrap_err());
    snapshot!(joined(reports.into_iter().chain([none])));
}

#[test]
fn errors_are_coloured_only_on_request() {
    let error = first_error("ttl     = 10", "ttl = 0");
    assert!(error.render(true).contains("\u{1b}["));
    assert!(!error.render(false).contains('\u{1b}'));
    assert_eq!(error.origin(), Some("model.toml"));
    assert_eq!(error.line_and_column(), Some((8, 7)));
}

/// Terminals interpret control characters, and some editors interpret bidirectional overrides.
#[test]
fn errors_escape_control_characters() {
    let hostile = "\u{9b}31m\u{202e}\u{200b}";
    let errors = [
        first_error("\"a test\"", &format!("3 # {hostile}")),
        first_error("\"off\"", &format!("\"{hostile}\"")),
        first_error("ttl     =", &format!("\"{hostile}\" = 1\nttl =")),
        first_error("# A model", "# \u{1b}]0;title\u{7}"),
        first(ModelFile::parse(&format!("{hostile}.toml"), "").unwrap_err()),
        load(Some(hostile), &[]).unwrap_err(),
    ];
    let reports = errors.iter().map(|error| error.render(false));
    for report in reports.chain([rejection(&format!("{hostile}/\u{1b}[2J"))]) {
        let raw = |c: char| (c.is_control() && c != '\n') || hostile.contains(c) && !c.is_ascii();
        assert!(!report.contains(raw), "{report:?}");
    }
}

/// The error of `check` on an argument that names no valid model, with an empty line below it.
fn rejection(argument: &str) -> String {
    let output = fencepost(&["check", argument]);
    assert_eq!(output.status.code(), Some(2), "{argument}");
    format!("{}\n\n", stderr(&output).trim_end())
}

/// A field of each run in the JSON report of `check` on this argument.
fn of_each_run(argument: &str, field: &str) -> Vec<String> {
    let options = ["--set=lock.ttl=3", "--max-states=1", "--format=json"];
    let output = fencepost(&[&["check", argument], &options[..]].concat());
    let report: serde_json::Value = serde_json::from_str(&stdout(&output)).unwrap();
    let runs = report["runs"].as_array().unwrap().iter();
    runs.map(|run| run[field].as_str().unwrap().to_owned())
        .collect()
}

#[test]
fn paths_resolve_to_models_or_errors() {
    let directory = tempfile::tempdir().unwrap();
    let path = |name: &str| directory.path().join(name);
    fs::create_dir(path("empty")).unwrap();
    fs::create_dir(path("models")).unwrap();
    fs::create_dir(path("models/nested.toml")).unwrap();
    fs::write(path("models/b.toml"), changed("\"valid\"", "\"b\"")).unwrap();
    fs::write(path("models/a.toml"), changed("\"valid\"", "\"a\"")).unwrap();
    fs::write(path("models/notes.txt"), "not a model").unwrap();
    fs::write(path("latin1.toml"), b"# caf\xe9\nname = \"x\"").unwrap();
    fs::write(path("no-model.toml"), "[package]\nname = \"x\"").unwrap();
    fs::write(path("large.toml"), " ".repeat((1 << 20) + 1)).unwrap();

    let names = |name: &str| of_each_run(path(name).to_str().unwrap(), "model");
    assert_eq!(names("models"), ["a", "b"]);
    assert_eq!(names("models/b.toml"), ["b"]);

    let wrong = [
        "empty",
        "latin1.toml",
        "no-model.toml",
        "large.toml",
        "missing.toml",
    ];
    let reports = wrong
        .map(|name| rejection(path(name).to_str().unwrap()))
        .concat();
    let reports = reports.replace(path("").to_str().unwrap(), "DIR/");
    snapshot!(reports);
    assert!(ModelFile::read(&path("empty")).is_err());
}

#[test]
fn names_resolve_to_built_in_models_or_errors() {
    assert_eq!(
        of_each_run("study-guide", "origin"),
        ["models/study-guide.toml (built in)"]
    );
    let wrong = ["study-giude", "models/recheck", "banana", ""];
    snapshot!(wrong.map(rejection).concat());
}

/// Parsing must not panic, and every error must point into the text.
fn parse_anything(text: &str) {
    let Err(errors) = ModelFile::parse("model.toml", text) else {
        return;
    };
    assert!(!errors.is_empty());
    for error in errors {
        assert_located(&error, text);
    }
}

fn assert_located(error: &SpecError, text: &str) {
    let span = error.span().unwrap();
    assert!(text.get(span.clone()).is_some(), "{span:?}");
    let (line, column) = error.line_and_column().unwrap();
    assert!(line >= 1 && line <= text.matches('\n').count() + 1 && column >= 1);
    assert!(!error.render(true).is_empty() && !error.render(false).is_empty());
}

/// Words that mean something in a model file, so that mutations reach deep into the reader.
const WORDS: &[&str] = &[
    "\"any\"",
    "\"none\"",
    "\"never\"",
    "[]",
    "{}",
    "0",
    "1",
    "65",
    "-1",
    "1e9",
    "true",
    "\"\"",
    "\"é\"",
    "[[client]]\n",
    "[lock]\n",
    "[[variant]]\n",
    "= ",
    "\"",
    "'''",
    "\r\n",
    "\u{feff}",
    "\u{1b}",
    "\n",
    ".",
    "\"acquire\"",
    "1979-05-27",
    "0x10",
    "{ count = 1, length = 1 }",
];

proptest! {
    #![proptest_config(cases(32, 512))]

    #[test]
    fn random_text_does_not_panic(text in any::<String>()) {
        parse_anything(&text);
    }

    #[test]
    fn random_deletions_do_not_panic(
        cuts in prop::collection::vec((0..VALID.len(), 0..40usize), 1..4),
    ) {
        let mut text = VALID.to_string();
        for (from, length) in cuts {
            let from = from.min(text.len());
            let to = (from + length).min(text.len());
            text.replace_range(from..to, "");
        }
        parse_anything(&text);
    }

    #[test]
    fn random_insertions_do_not_panic(
        at in 0..VALID.len(),
        over in 0..12usize,
        word in prop::sample::select(WORDS),
    ) {
        let mut text = VALID.to_string();
        text.replace_range(at..(at + over).min(text.len()), word);
        parse_anything(&text);
    }

    #[test]
    #[ignore = "slow"]
    fn random_overrides_do_not_panic(
        key in "(lock|client|resource|adversary|A|\\*|ttl|pauses|rounds|\\.|[a-z]){0,6}",
        value in "\\PC{0,12}",
    ) {
        let argument = format!("{key}={value}");
        let outcome = Override::parse(&argument)
            .and_then(|change| valid().model(Some("fenced"), &[change]).map_err(first));
        if let Err(error) = outcome {
            prop_assert!(!error.render(false).is_empty());
            if error.origin() == Some("--set") {
                prop_assert!(argument.get(error.span().unwrap()).is_some());
            }
        }
    }
}

/// The errors are in the TOML settings, in two programs and in a variant.
#[test]
fn independent_errors_are_reported_together() {
    let text = "name = \"two words\"
[service.lock]
servers = 0
code = '''
state
  owner: grant
operation acquire
  refuse unless owner is nobody
  owner = caller for tll
'''
[client.worker]
code = '''
loop
  wait any
  if
'''
[adversary]
pauses = \"some\"
[[variant]]
name = \"a\"
[variant.expect]
lost-updat = \"proved\"
";
    let errors = ModelFile::parse("model.toml", text).unwrap_err();
    let lines = errors.iter().filter_map(SpecError::line_and_column);
    let lines: Vec<_> = lines.map(|(line, _)| line).collect();
    let report = joined(errors.clone().into_iter());
    assert_eq!(lines, [1, 3, 9, 15, 18, 22], "{report}");
}

#[test]
fn the_stored_schema_is_up_to_date() {
    assert!(
        fencepost_loader::schema::text().unwrap() == include_str!("../../docs/model.schema.json"),
        "docs/model.schema.json has drifted: cargo run -- schema > docs/model.schema.json"
    );
}
