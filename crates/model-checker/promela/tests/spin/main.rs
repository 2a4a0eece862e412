//! Differential tests of the export: SPIN must find the checker's states, transitions and violations.

#![allow(clippy::unwrap_used, reason = "test helpers")]

mod harness;
mod names;

use std::assert_matches;

use fencepost_language::program::ClassId;
use fencepost_loader::{Model, ModelFile, Override};
use fencepost_promela::{Head, promela};
use fencepost_search::fast::Reductions;
use fencepost_search::{Engine, Fast, Plain};
use fencepost_semantics::interpreter::cutoff::Cutoff;
use fencepost_semantics::property::{CheckSet, Property, PropertyId};
use fencepost_test_support::effort::sample;
use fencepost_test_support::rng::{each_seed, seeds};
use fencepost_test_support::{
    catalogue, random_data, random_model, random_property, random_sharing, random_threads,
};

use self::harness::{Spin, Summary, compare};

const FAULTS: &str = include_str!("models/faults.toml");
const LATE_UNLOCK: &str = include_str!("models/late-unlock.toml");

fn parse(text: &str) -> ModelFile {
    ModelFile::parse("model.toml", text).unwrap()
}

fn model(text: &str) -> Model {
    parse(text).model(None, &[]).unwrap()
}

fn soundness_case(name: &str) -> Model {
    let path = format!(
        "{}/../../../tests/soundness/{name}.toml",
        env!("CARGO_MANIFEST_DIR")
    );
    model(&std::fs::read_to_string(path).unwrap())
}

fn variants() -> impl Iterator<Item = (String, Model)> {
    catalogue::entries().iter().flat_map(|(name, text)| {
        let file = parse(text);
        file.variants
            .clone()
            .into_iter()
            .map(move |it| {
                (
                    format!("{name}/{}", it.name),
                    file.model(Some(&it.name), &[]).unwrap(),
                )
            })
            .filter(|(_, model)| model.program.timing.is_none())
    })
}

fn safety(model: &Model) -> CheckSet {
    Property::ALL
        .into_iter()
        .filter(|it| !it.is_about_loops() && model.not_asked(*it).is_none())
        .collect()
}

fn export(model: &Model) -> Spin {
    Spin::new(&model.program, safety(model))
}

/// The violated properties, after checking that SPIN and the engine agree.
fn violations(name: &str, model: &Model, engine: &dyn Engine) -> CheckSet {
    match compare(&model.program, safety(model), engine, 10_000_000) {
        Ok(Some(Summary::Complete { violated, .. })) => violated,
        other => panic!("{name}: {other:?}"),
    }
}

fn assert_most_are_complete(results: &[Option<Summary>]) {
    let complete = results
        .iter()
        .filter(|it| matches!(it, Some(Summary::Complete { .. })))
        .count();
    assert!(
        2 * complete > results.len(),
        "only {complete} of {}",
        results.len()
    );
}

#[test]
#[ignore = "slow"]
fn every_catalogue_variant_exports() {
    for (name, model) in sample(variants()) {
        let text = promela(&model.program, safety(&model), &Head::default());
        assert!(text.is_ok(), "{name}: {text:?}");
    }
}

#[test]
fn user_text_cannot_leave_a_comment() {
    let text = "a */ b *\\\n/ c *??/\r/ /*/\n#include <d>";
    let head = Head {
        name: text.to_owned(),
        source: text.to_owned(),
        counts: None,
    };
    let model = model(FAULTS);
    let output = promela(&model.program, safety(&model), &head).unwrap();
    let (header, code) = output.split_once("\n */\n").unwrap();
    assert!(!header.contains("*/") && !header.contains('\r'), "{header}");
    assert!(
        header.lines().skip(1).all(|it| it.starts_with(" *")),
        "{header}"
    );
    assert!(!code.contains("#include"));
}

#[test]
fn ambiguous_snapshots_are_rejected() {
    let model = soundness_case("snapshot-of-table");
    let error = promela(&model.program, safety(&model), &Head::default()).unwrap_err();
    assert!(
        error.to_string().contains("snapshots of a table"),
        "{error}"
    );
}

#[test]
fn the_header_states_the_limits_of_a_proof() {
    let plain = export(&model(FAULTS)).text;
    for (name, statement) in [
        ("merged-notices", "Assumed: merging"),
        (
            "set-of-snapshots",
            "not a proof, because outdated snapshots",
        ),
        ("two-pause-rules", "not a proof, because two pause,"),
        ("untracked-jobs", "not a proof, because an effect"),
        ("under-way-stops-time", "only within that bound"),
    ] {
        assert!(
            export(&soundness_case(name)).text.contains(statement),
            "{name}"
        );
        assert!(!plain.contains(statement), "{name}");
    }
}

#[test]
fn the_header_warns_of_an_undeclared_thread() {
    let warning = "not a proof, because a thread does not say";
    let text = |role| {
        format!(
            "name = 'threads'\n[service.lock]\nuse = 'library/lock'\nttl = 3\n[client.worker]\ncopies = 2\ncode = '''\nthread main\n  want\n  retry lock.acquire\n  hold\n  wait 1\n  drop\nthread helper{role}\n  wait 1\n'''"
        )
    };
    assert!(export(&model(&text(""))).text.contains(warning));
    assert!(!export(&model(&text(", background"))).text.contains(warning));
}

#[test]
#[ignore = "needs spin and cc"]
fn cutoffs_fail_an_assertion() {
    for (name, reason) in [
        ("notice-overflow", Cutoff::NoticeQueue.reason()),
        ("counter-job-reused", "a counter cannot be stored as a rank"),
        ("many-ids", "a client has too many live ids"),
    ] {
        let output = export(&soundness_case(name)).verify("", 1_000);
        assert!(
            output.contains(&format!("unknown: {reason}")),
            "{name}: {output}"
        );
        assert!(output.contains("assertion violated"), "{name}: {output}");
    }
}

#[test]
#[ignore = "needs spin and cc"]
fn work_is_tracked_alike() {
    for name in [
        "job-counted-with-timer",
        "work-of-a-contenders-job",
        "work-job-outlasts-timer",
        "work-in-a-handler",
        "work-after-an-inner-section",
        "work-leader-without-drop",
        "work-leader-without-drop-fixed",
        "callback-release-delayed",
        "callback-with-key",
        "job-tests-the-lock",
        "job-without-hold",
    ] {
        let model = soundness_case(name);
        violations(name, &model, &Plain);
        let output = export(&model).verify("", 10_000);
        assert!(!output.contains("unknown: "), "{name}: {output}");
    }
}

#[test]
#[ignore = "needs spin and cc"]
fn spin_agrees_on_stale_decisions() {
    for (name, is_stale) in [
        ("decision-in-a-late-request", true),
        ("decision-committed-before-its-effect", false),
        ("decision-before-its-effect", true),
    ] {
        let violated = violations(name, &soundness_case(name), &Plain);
        assert_eq!(
            violated.contains(Property::StaleDecision),
            is_stale,
            "{name}"
        );
    }
}

#[test]
#[ignore = "needs spin and cc"]
fn a_table_of_counters_is_ranked_per_key() {
    let keyed = |name| {
        let model = soundness_case(name);
        (
            model.program.with_finer_counters(ClassId(0)).unwrap(),
            safety(&model),
        )
    };
    let (program, asked) = keyed("token-per-key");
    let summary = compare(&program, asked, &Plain, 10_000).unwrap();
    assert_matches!(summary, Some(Summary::Complete { violated, .. }) if violated.is_empty());
    for name in ["fence-of-another-key", "counter-per-key-reset"] {
        let (program, asked) = keyed(name);
        let output = Spin::new(&program, asked).verify("", 10_000);
        assert!(
            output.contains("unknown: a counter cannot be stored as a rank"),
            "{output}"
        );
    }
}

#[test]
#[ignore = "needs spin and cc"]
fn exact_notices_reveal_the_violation_that_merging_hides() {
    let model = soundness_case("merged-notices");
    let spin = Spin::new(
        &model.program.without_merged_notices().unwrap(),
        safety(&model),
    );
    assert!(!spin.text.contains("Assumed:"));
    assert!(
        spin.verify("", 1_000)
            .contains("violated: duplicate-effect")
    );
}

#[test]
#[ignore = "needs spin and cc"]
fn a_define_turns_a_property_into_an_assertion() {
    let spin = export(&model(catalogue::text("study-guide")));
    let output = spin.verify("-DCHECK_STALE_OVERWRITE", 10_000);
    assert!(output.contains("assertion violated"), "{output}");
    let trail = spin.spin("-DCHECK_STALE_OVERWRITE -t");
    assert!(trail.contains("violated: stale-overwrite"), "{trail}");
    let output = spin.verify("-DCHECK_GRANT_OVERLAP", 10_000);
    assert!(output.contains("errors: 0"), "{output}");
}

#[test]
#[ignore = "needs spin and cc"]
fn spin_agrees_on_the_study_guide() {
    let two = catalogue::text("study-guide");
    let third = "\n[[client]]\nname = \"C\"\nprogram = [\"acquire\", \"read\", \"write\", \"release\"]\n\n[resource]";
    let three = two.replacen("\n[resource]", third, 1);
    let fast = Fast {
        reductions: Reductions::NONE,
        ..Fast::default()
    };
    let rules = ["on", "off", "reads", "strict", "cas", "owner", "ask"];
    let with_rule = |text, rule| {
        let set = [Override::new("resource.fencing", rule)];
        parse(text).model(None, &set).unwrap()
    };
    for rule in rules {
        violations(rule, &with_rule(two, rule), &Plain);
    }
    for rule in sample(rules) {
        violations(rule, &with_rule(&three, rule), &fast);
    }
}

#[test]
#[ignore = "needs spin and cc"]
fn spin_accepts_the_catalogue_and_agrees_on_small_variants() {
    let (mut compared, mut differences) = (0, Vec::new());
    for (name, model) in variants() {
        match compare(&model.program, safety(&model), &Plain, 2_000) {
            Ok(Some(Summary::Complete { .. })) => compared += 1,
            Ok(None) => assert_eq!(export(&model).spin("-a"), "", "{name}"),
            other => differences.push(format!("{name}: {other:?}")),
        }
    }
    assert!(differences.is_empty(), "{}", differences.join("\n"));
    assert!(compared >= 80, "only {compared} were small enough");
}

#[test]
#[ignore = "needs spin and cc"]
fn spin_agrees_on_delayed_messages_and_initial_states() {
    for text in [
        LATE_UNLOCK,
        include_str!("models/late-write.toml"),
        include_str!("models/asked-again.toml"),
        include_str!("models/left-over.toml"),
        include_str!("models/gossip.toml"),
    ] {
        violations(text, &model(text), &Plain);
    }
}

#[test]
#[ignore = "needs spin and cc"]
fn spin_agrees_under_each_fault() {
    assert_eq!(
        violations("no fault", &model(FAULTS), &Plain),
        CheckSet::EMPTY
    );
    let with = |fault: &str| format!("{FAULTS}{fault}\n");
    let slow =
        with("[network.store]\ndelay = 1").replace("  write value", "  wait 5\n  write value");
    let gateway = with("[service.gateway]\ncode = '''\noperation save\n  send store.save\n'''\n[network.store]\ndelay = [1, 3]")
        .replace("save:    store.save", "save:    gateway.save");
    let once = with("[network.store]\ndelay = 1\nduplicates = 1")
        .replace("copies = 2", "copies = 1")
        .replace("  write value", "  write value\n  effect pay")
        .replace("send lock.release", "stop");
    for (text, property) in [
        // The server forgets the lease, or ends it early.
        (
            with("[adversary]\nlock.restart = 1").replacen("state", "volatile state", 1),
            Property::DoubleGrant,
        ),
        (
            with("[clock.lock]\nrate = [\"1\", \"3\"]"),
            Property::DoubleGrant,
        ),
        // The write arrives after the lease has ended.
        (
            with("[network]\npartition = 1").replace("save:    store", "save:    retry store"),
            Property::UnlockedWrite,
        ),
        (
            with("[network.store]\ndelay = \"any\"\nunder-way = 1"),
            Property::UnlockedWrite,
        ),
        (slow, Property::UnlockedWrite),
        (gateway, Property::UnlockedWrite),
        // A restarted client repeats its request, also when it restarts just as a message is due.
        (
            once.replace("duplicates = 1", "[adversary]\nA.restart = 1"),
            Property::DuplicateEffect,
        ),
        // The only request arrives twice.
        (once, Property::DuplicateEffect),
        // A client's next request overtakes its release.
        (
            with("[network.lock]\ndelay = [1, 4]\nreorder = true")
                .replace("copies = 2", "copies = 1"),
            Property::ForeignRelease,
        ),
    ] {
        assert!(
            violations(&text, &model(&text), &Plain).contains(property),
            "{text}"
        );
    }
}

#[test]
#[ignore = "needs spin and cc"]
fn spin_agrees_on_random_programs() {
    assert_most_are_complete(&each_seed(seeds(4, 28), |seed| {
        let model = model(&random_model::text(seed));
        if model.program.has_ambiguous_snapshots() {
            return Ok(None);
        }
        // Every other program also gets the monitors of the properties that do not apply to it.
        let asked = match seed % 2 {
            0 => Property::ALL.into_iter().collect(),
            _ => safety(&model),
        };
        compare(&model.program, asked, &Plain, 5_000)
    }));
}

#[test]
#[ignore = "needs spin and cc"]
fn spin_agrees_on_random_models_of_data() {
    let results = each_seed(seeds(4, 28), |seed| {
        let model = model(&random_data::text(seed));
        if model.program.has_ambiguous_snapshots() {
            Ok(None)
        } else {
            compare(&model.program, safety(&model), &Plain, 5_000)
        }
    });
    assert!(
        results
            .iter()
            .any(|it| matches!(it, Some(Summary::Complete { .. })))
    );
}

#[test]
#[ignore = "needs spin and cc"]
fn spin_agrees_on_random_user_properties() {
    assert_most_are_complete(&each_seed(seeds(4, 8), |seed| {
        let program = parse(&random_property::text(seed))
            .program(None, &[])
            .unwrap();
        let name =
            ["assertions", "always", "reachable", "deadline"][usize::try_from(seed % 4).unwrap()];
        let program = PropertyId::from_name(name).select(&program).unwrap();
        compare(&program, CheckSet::selected_in(&program), &Plain, 5_000)
    }));
}

#[test]
#[ignore = "needs spin and cc"]
fn spin_agrees_on_shared_grants() {
    assert_most_are_complete(&each_seed(seeds(4, 8), |seed| {
        let model = model(&random_sharing::text(seed));
        compare(&model.program, safety(&model), &Plain, 5_000)
    }));
}

#[test]
#[ignore = "needs spin and cc"]
fn spin_agrees_on_rival_threads() {
    assert_most_are_complete(&each_seed(seeds(4, 6), |seed| {
        let model = model(&random_threads::text(seed));
        compare(&model.program, safety(&model), &Plain, 5_000)
    }));
}

#[test]
#[ignore = "needs spin and cc"]
fn actions_and_quantifiers_have_the_same_states() {
    for text in (0..5).map(fencepost_test_support::random_actions::text) {
        assert_eq!(violations(&text, &model(&text), &Plain), CheckSet::EMPTY);
    }
}
