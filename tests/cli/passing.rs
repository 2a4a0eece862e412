//! `check`, `margin`, `sweep` and `Checker` agree on which violations count.

use fencepost::Checker;
use fencepost_loader::template;
use serde_json::Value;

use crate::process::{fencepost, stdout, unwrapped, with_file, words};

/// Runs a subcommand on this model. Returns the exit code, and the output with its lines unwrapped.
fn run(model: &str, line: &str) -> (i32, String) {
    let mut arguments = words(line);
    arguments.splice(1..1, ["model.toml", "--threads", "1"]);
    unwrapped(&with_file("model.toml", model, &arguments))
}

fn json(model: &str, line: &str) -> Value {
    let (_, text) = run(model, line);
    serde_json::from_str(&text).expect(&text)
}

/// The template without variants: a lease, and a store that checks the tokens of reads and writes.
fn fenced(top: &str) -> String {
    let text = template::text("t").replace("ttl    = 5", "ttl    = 3");
    format!("{top}\n{}", text.split_once("[[variant]]").unwrap().0)
}

/// The template with a store that checks only the tokens of writes, so an update can be lost.
fn fenced_writes(top: &str) -> String {
    fenced(top).replacen(
        "  if fenced\n    refuse if token < bar\n    bar = token\n",
        "",
        1,
    )
}

#[track_caller]
fn assert_all_agree(model: &str, passes: bool) {
    let (code, text) = run(model, "check");
    assert_eq!(code, i32::from(!passes), "{text}");
    let margin = json(model, "margin ttl --from 3 --to 3 --format json");
    let verdict = if passes { "safe" } else { "violated" };
    assert_eq!(margin["points"][0]["verdict"], verdict);
    assert_eq!(margin["as_configured"]["verdict"], verdict);
    let sweep = json(model, "sweep ttl=3..3 --json -");
    assert_eq!(sweep["cells"][0]["kind"] == "clean", passes, "{sweep}");
    let report = Checker::from_toml("model.toml", model).unwrap().run();
    assert_eq!(report.unwrap().passed(), passes);
}

#[test]
#[ignore = "slow"]
fn overlapping_beliefs_are_a_note_only_where_harm_is_checked() {
    assert_all_agree(&fenced(""), true);
    let without_data = fenced("").replace("  write value", "  bar = token");
    assert_all_agree(&without_data, false);
    assert!(
        run(&without_data, "check")
            .1
            .contains("belief-overlap violated")
    );
}

#[test]
#[ignore = "slow"]
fn require_replaces_the_default() {
    assert_all_agree(&fenced("require = ['belief-overlap']"), false);
    assert_all_agree(&fenced_writes(""), false);
    assert_all_agree(&fenced_writes("require = ['stale-overwrite']"), true);
    // A holder that releases before its lease expires can take the lock again between two polls of the other client.
    let (code, text) = run(&fenced("require = ['starvation']"), "check --set ttl=5");
    assert!(
        code == 1 && text.contains("FAILED (violated: starvation"),
        "{text}"
    );
}

#[test]
#[ignore = "slow"]
fn user_properties_and_goals_count_unless_require_leaves_them_out() {
    for property in [
        "always = 'not A holds'",
        "reachable = 'ttl is 0 and A holds'",
    ] {
        let model = |top| format!("{}[property.own]\n{property}\n", fenced(top));
        assert_all_agree(&model(""), false);
        assert_all_agree(&model("require = ['lost-update']"), true);
    }
}

#[test]
#[ignore = "slow"]
fn a_parameter_called_fencing_tolerates_nothing() {
    let model = fenced_writes("")
        .replace(
            "fenced = true",
            "fencing = { value = 'on', one-of = ['off', 'on'] }",
        )
        .replace("if fenced", "if fencing is on");
    assert_all_agree(&model, false);
}

#[test]
fn a_note_needs_no_verdict_and_a_requirement_that_does_not_apply_is_named() {
    let model = |top| fenced(top).replace("acquire: want\n           retry", "acquire: retry");
    assert_eq!(run(&model(""), "check").0, 3);
    assert_eq!(run(&model("require = ['lost-update']"), "check").0, 0);
    let unchecked = model("require = ['lost-update', 'stale-read']");
    let (code, text) = run(&unchecked, "check");
    assert_eq!(code, 3, "{text}");
    assert!(text.contains("has a `serve`"), "{text}");
}

#[test]
fn a_variant_or_an_override_can_set_require() {
    let variant = "[[variant]]\nname = 'strict'\nset = { require = ['belief-overlap'] }";
    assert_eq!(run(&(fenced("") + variant), "check --variant strict").0, 1);
    let short = [
        "check",
        "--fencing",
        "on",
        "--set",
        "require=['lost-update']",
    ];
    assert_eq!(fencepost(&short).status.code(), Some(1));
}

#[test]
fn an_expanded_short_form_still_tolerates_what_its_rule_does() {
    for rule in ["on", "cas"] {
        let expand = ["models", "study-guide", "--expanded", "--fencing", rule];
        let (code, text) = run(&stdout(&fencepost(&expand)), "check");
        assert_eq!(code, 0, "{text}");
    }
}

#[test]
fn an_invalid_require_is_one_located_error() {
    for (model, cause) in [
        (
            fenced("require = ['lost-updat']"),
            "did you mean `lost-update`",
        ),
        (fenced("require = 'lost-update'"), "a list of properties"),
        (fenced("require = []"), "no required property applies"),
        (fenced("require = ['stale-read']"), "has a `serve`"),
    ] {
        let (code, text) = run(&model, "check");
        assert_eq!((code, text.matches("error:").count()), (2, 1), "{text}");
        assert!(
            text.contains(cause) && text.contains("model.toml:1:"),
            "{text}"
        );
    }
}

#[test]
fn margin_checks_a_configuration_that_is_none_of_its_values() {
    // One pause of one tick is harmless, but the model allows any length.
    let model = fenced("").replace("pauses = \"any\"", "pauses = { count = 1, length = 'any' }");
    let line = "margin pause --set fenced=no --set ttl=6 --to 1";
    let (code, text) = run(&model, line);
    assert_eq!(code, 0, "{text}");
    assert!(
        text.contains("As configured, stale-overwrite fails"),
        "{text}"
    );
    let report = json(&model, &format!("{line} --format json"));
    assert_eq!(report["summary"], "violated as configured; safe up to 1");
    assert_eq!(report["as_configured"]["check"]["exit_code"], 1);
}

#[test]
fn a_sweep_is_not_clean_if_an_annotation_is_missing() {
    for (model, kind) in [
        (include_str!("models/healthy-leader.toml"), "other"),
        (include_str!("models/hold-while-in-loop.toml"), "unknown"),
    ] {
        let sweep = json(
            model,
            "sweep network.lock.loss=0..0 --property stuck-lock --json -",
        );
        assert_eq!(sweep["cells"][0]["kind"], kind);
        assert_eq!(sweep["warnings"], serde_json::json!([]));
    }
}

#[test]
fn a_margin_counts_progress_as_its_check_does() {
    let model = include_str!("../../docs/examples/left-over.toml");
    assert_eq!(run(model, "check --variant default").0, 1);
    let report = json(model, "margin pause --variant default --format json");
    assert_eq!(report["summary"], "violated from 0; configured 0");
}

#[test]
fn a_sweep_does_not_count_a_property_in_a_cell_where_it_does_not_apply() {
    // With a budget of 1 the worker has no write, so its refused reads are no failing work.
    let model = include_str!("models/never-saves.toml")
        .replace(
            "  write status blind",
            "  read status\n  refuse if budget is 1",
        )
        .replace("  read result", "  read result\n  refuse if budget is 1")
        .replace("spare is running", "budget > 1 and spare is running");
    let model = format!("accept = ['false-rejection']\n{model}");
    assert_eq!(run(&model, "check --set budget=1").0, 0);
    let sweep = json(&model, "sweep budget=1..9..8 --json -");
    assert_eq!(sweep["cells"][0]["verdicts"]["work-done"], "violated");
    assert_eq!(sweep["cells"][0]["kind"], "clean", "{sweep}");
}

#[test]
fn a_cell_with_a_vacuous_proof_is_unknown() {
    let model =
        include_str!("models/never-saves.toml").replace("write status blind", "read status");
    let (code, text) = run(&model, "sweep budget=1..9..8 --property lost-update");
    assert_eq!(code, 3);
    assert!(text.contains("In 1 cell a proof is vacuous"), "{text}");
}
