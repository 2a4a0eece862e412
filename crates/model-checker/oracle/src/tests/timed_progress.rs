//! Progress in timed models: beside safety, and with lassos from a reduced automaton.

use std::time::Duration;

use fencepost_loader::{Model, ModelFile, Override};
use fencepost_search::driver::{Steps, check_with};
use fencepost_search::{Fast, Findings, Hints, Limits, PauseRange, Task, Until};
use fencepost_semantics::property::{CheckId, CheckSet, Property};
use fencepost_test_support::rng::{each_seed, seeds};
use fencepost_test_support::{catalogue, random_model};

use super::thresholds::SINGLE;
use super::{check_program, confirm_all};

fn model(text: &str, variant: Option<&str>, settings: &[&str]) -> Model {
    let settings = Vec::from_iter(settings.iter().map(|it| Override::parse(it).unwrap()));
    let model = ModelFile::parse("test.toml", text).and_then(|it| it.model(variant, &settings));
    model.expect(text)
}

fn applicable(model: &Model) -> CheckSet {
    let all = Property::ALL.into_iter();
    all.filter(|it| model.not_asked(*it).is_none()).collect()
}

/// `None` after an error of the model. The oracle has confirmed the counterexamples.
fn check(model: &Model, asked: CheckSet, zones: Option<usize>) -> Option<Findings> {
    let limits = Limits {
        states: zones,
        ..Limits::default()
    };
    let result = check_program(&Fast::default(), &model.program, asked, &limits);
    let (findings, program) = result.ok()?;
    assert_eq!(confirm_all(&program, &findings), Ok(()));
    Some(findings)
}

/// Asserts that one search proves `grant-overlap` and `stuck-lock`.
fn assert_proved_by_one_search(model: &Model, asked: CheckSet) {
    let (program, hints) = (model.program.clone(), Hints::default());
    let task = Task { program, asked };
    let limits = Limits {
        states: Some(150_000),
        ..Limits::default()
    };
    let checked = check_with(
        &Fast::default(),
        &task,
        Steps::AsGiven,
        Until::AllViolated,
        &hints,
        &limits,
    )
    .unwrap();
    assert_eq!(confirm_all(&checked.program, &checked.findings), Ok(()));
    for property in [Property::GrantOverlap, Property::StuckLock] {
        assert_eq!(checked.findings.verdict(property, &[]).word(), "proved");
    }
    assert_eq!(hints.meter.total().searches, 1);
}

#[test]
fn one_search_proves_safety_and_progress() {
    let asked = [Property::GrantOverlap, Property::StuckLock];
    assert_proved_by_one_search(&model(SINGLE, None, &[]), asked.into_iter().collect());
}

#[test]
fn only_the_proofs_of_safety_extend_to_longer_pauses() {
    let pause = "adversary.pauses={ count = 1, length = '1ms' }";
    let task = Task {
        program: model(SINGLE, None, &[pause]).program,
        asked: [Property::GrantOverlap, Property::StuckLock]
            .into_iter()
            .collect(),
    };
    let hints = Hints {
        sketch: None,
        pauses: Some(PauseRange {
            longest: 2_000_000,
            resolution: 1_000_000,
        }),
        ..Hints::default()
    };
    let checked = check_with(
        &Fast::default(),
        &task,
        Steps::AsGiven,
        Until::AnyViolated,
        &hints,
        &Limits::default(),
    )
    .unwrap();
    let extended = checked.findings.longest_pause.unwrap().proved;
    assert_eq!(
        Vec::from_iter(extended.iter()),
        [Property::GrantOverlap.into()]
    );
}

#[test]
#[ignore = "slow"]
fn safety_and_progress_have_the_same_verdicts_together_and_apart() {
    let compared = each_seed(seeds(40, 400), |seed| {
        let text = random_model::timed(seed);
        let model = model(&text, None, &[]);
        let (all, mut liveness) = (applicable(&model), Vec::new());
        let Some(together) = check(&model, all, Some(1_000)) else {
            return Ok(liveness);
        };
        for part in [
            all.filter(|it| !it.is_liveness()),
            all.filter(CheckId::is_liveness),
        ] {
            let Some(apart) = check(&model, part, Some(1_000)) else {
                continue;
            };
            for property in part.iter() {
                match [&together, &apart].map(|it| it.violations.contains_key(&property)) {
                    [true, false] if apart.verdict(property, &[]).word() == "proved" => {}
                    [false, true] if together.verdict(property, &[]).word() == "proved" => {}
                    _ => {
                        let word = together.verdict(property, &[]).word();
                        liveness.extend(property.is_liveness().then_some(word));
                        continue;
                    }
                }
                return Err(format!("{property:?}\n{text}"));
            }
        }
        Ok(liveness)
    });
    for word in ["proved", "violated"] {
        let count = compared.iter().filter(|it| it.contains(&word)).count();
        assert!(40 * count >= compared.len(), "{count} are {word}");
    }
}

/// Each of three clients can win one of the three servers. With a fixed backoff, they can do so for ever.
#[test]
#[ignore = "slow"]
fn three_clients_split_the_votes_of_redlock() {
    let settings = ["client.worker.copies=3"];
    let model = model(catalogue::text("redlock"), Some("defaults"), &settings);
    for asked in [
        applicable(&model),
        [Property::StuckLock].into_iter().collect(),
    ] {
        // The automaton without reductions has over 300,000.
        let findings = check(&model, asked, Some(40_000)).unwrap();
        assert_eq!(
            findings.verdict(Property::StuckLock, &[]).word(),
            "violated"
        );
    }
}

/// With drifting clocks, the cycles of the reduced automaton have no lasso. The search must go on with fewer reductions.
#[test]
#[ignore = "slow"]
fn a_lasso_is_found_where_no_reduced_cycle_has_one() {
    let settings = [
        "network.delay=['1ms', '50ms']",
        "network.redis.delay=['1ms', '50ms']",
        "adversary.pauses={ count = 1, length = '8s' }",
        "clock.drift=1%",
    ];
    let model = model(catalogue::text("redlock"), Some("defaults"), &settings);
    // An endless search for a lasso stores no further zones, so only a timeout ends it.
    let limits = Limits {
        time: Some(Duration::from_mins(10)),
        ..Limits::default()
    };
    let asked = [Property::StuckLock].into_iter().collect();
    let (findings, program) =
        check_program(&Fast::default(), &model.program, asked, &limits).unwrap();
    assert_eq!(confirm_all(&program, &findings), Ok(()));
    assert_eq!(
        findings.verdict(Property::StuckLock, &[]).word(),
        "violated"
    );
}

/// The untimed relaxation would prove safety with over twice as many zones, and leave progress to a second search.
#[test]
#[ignore = "slow"]
fn one_search_decides_etcd_with_three_clients() {
    let settings = ["client.worker.copies=3"];
    let model = model(catalogue::text("etcd-mutex"), Some("defaults"), &settings);
    assert_proved_by_one_search(&model, applicable(&model));
}
