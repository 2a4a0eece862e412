//! The search against the oracle: on small models with known verdicts, the catalogue and random programs.

mod audit;
mod bases;
mod decisions;
mod explore;
mod grid;
mod laws;
mod longer_pauses;
mod pace;
mod protocols;
mod quorums;
mod sharing;
mod stamps;
mod thresholds;
mod timed;
mod timed_progress;
mod user_properties;

use std::sync::Arc;

use fencepost_language::program::Program;
use fencepost_loader::{Model, ModelFile};
use fencepost_search::driver::run_pass;
use fencepost_search::{Engine, Failure, Fast, Findings, Limits, Pass, Plain, StaterightBfs, Task};
use fencepost_semantics::property::{CheckId, CheckSet, Property, PropertyId};
use fencepost_test_support::catalogue;
use fencepost_test_support::effort::{sample, scale};
use fencepost_test_support::random_model::text;
use fencepost_test_support::rng::{each_seed, seeds};

use explore::{Effort, compare};
use protocols::Protocol;

fn model(text: &str) -> Result<Model, String> {
    let model = ModelFile::parse("test.toml", text).and_then(|file| file.model(None, &[]));
    model.map_err(|errors| format!("{}\n{text}", errors[0]))
}

/// The findings, and the program in which their counterexamples replay.
fn check_program(
    engine: &dyn Engine,
    program: &Arc<Program>,
    asked: CheckSet,
    limits: &Limits,
) -> Result<(Findings, Arc<Program>), Failure> {
    let program = Arc::clone(program);
    let checked = fencepost_search::check(engine, &Task { program, asked }, limits)?;
    Ok((checked.findings, checked.program))
}

fn confirm_all(program: &Arc<Program>, findings: &Findings) -> Result<(), String> {
    findings.violations.iter().try_for_each(|(property, it)| {
        crate::confirm(program, *property, &it.choices, it.loop_from)
            .map_err(|why| format!("{} is not confirmed: {why}\n{it:?}", property.id(program)))
    })
}

fn effort() -> Effort {
    Effort {
        states: scale(2_000, 10_000),
        executions: scale(10, 100),
        walks: scale(1, 10),
        length: 100,
    }
}

/// Each file begins with lines `# expect PROPERTY: VERDICT`, and its summary gives the reason.
#[test]
#[ignore = "slow"]
fn small_models_get_their_known_verdicts() {
    let mut checked = 0;
    for entry in std::fs::read_dir(concat!(
        env!("CARGO_MANIFEST_DIR"),
        "/../../../tests/soundness"
    ))
    .unwrap()
    {
        let text = std::fs::read_to_string(entry.unwrap().path()).unwrap();
        let program = model(&text).unwrap().program;
        let mut built_in = Vec::new();
        for expectation in text
            .lines()
            .filter_map(|line| line.strip_prefix("# expect "))
        {
            let (name, verdict) = expectation.split_once(": ").unwrap();
            let (program, property) = match Property::from_name(name) {
                Some(property) => {
                    assert_eq!(property.not_asked(&program), None, "{text}");
                    built_in.push((property, verdict));
                    (program.clone(), property.into())
                }
                None => {
                    let selected = PropertyId::from_name(name).select(&program).unwrap();
                    let property = CheckId::selected_in(&selected).unwrap();
                    (selected, property)
                }
            };
            let engines: [&dyn Engine; 2] = [&Fast::default(), &Plain];
            for engine in &engines[..scale(1, 2)] {
                let (findings, program) = check_program(
                    *engine,
                    &program,
                    CheckSet::from_iter([property]),
                    &Limits::default(),
                )
                .unwrap();
                assert_eq!(findings.verdict(property, &[]).word(), verdict, "{text}");
                assert_eq!(confirm_all(&program, &findings), Ok(()), "{text}");
            }
            checked += 1;
        }
        // The monitors share their ghost state, so one property could disturb another.
        if built_in.len() > 1 {
            let asked = built_in.iter().map(|it| it.0).collect();
            let (findings, _) =
                check_program(&Fast::default(), &program, asked, &Limits::default()).unwrap();
            for (property, expected) in built_in {
                assert_eq!(findings.verdict(property, &[]).word(), expected, "{text}");
            }
        }
    }
    assert!(checked >= 45, "{checked}");
}

#[test]
#[ignore = "slow"]
fn the_oracle_finds_no_leak_in_a_harmless_minority() {
    for text in [
        include_str!("../../../../../tests/soundness/minority-expires.toml"),
        include_str!("../../../../../tests/soundness/minority-keeps-asking.toml"),
        include_str!("../../../../../tests/soundness/minority-leaves-a-quorum.toml"),
    ] {
        let program = PropertyId::LEAKED_LOCK
            .select(&model(text).unwrap().program)
            .unwrap();
        assert!(compare(&program, effort()).unwrap().is_some(), "{text}");
    }
}

/// A model with one service and one client.
fn with_code(service: &str, client: &str) -> Result<Model, String> {
    model(&format!(
        "name = 'm'\nsummary = 'm'\n[service.s]\ncode = '''\n{service}\n'''\n[client.c]\ncopies = 1\ncode = '''\n{client}\n'''"
    ))
}

#[test]
fn storing_an_absent_value_is_the_same_error_in_both_back_ends() {
    let records = "record r\n  a: 0..3\nstate\n  q: queue of r at most 2\n  j: r\noperation op\n";
    for (service, client) in [
        (
            "state\n  y: yes/no\noperation op\n  refuse unless y\n  return 1",
            "state\n  x: 0..3\nx = s.op\neffect e for x",
        ),
        (
            "state\n  q: queue of yes/no at most 2\noperation op\n  x = first of q\n  refuse if x",
            "s.op",
        ),
        (
            &format!("{records}  j = first of q\n  refuse if j in q"),
            "s.op",
        ),
        (
            &format!("{records}  k = first of q\n  push k to q\n  refuse if j in q"),
            "s.op",
        ),
    ] {
        let task = Task {
            program: with_code(service, client).unwrap().program,
            asked: [Property::DuplicateEffect].into_iter().collect(),
        };
        let failure = |engine: &dyn Engine| {
            fencepost_search::check(engine, &task, &Limits::default()).unwrap_err()
        };
        let code = if client == "s.op" { "s.op" } else { "c" };
        assert!(
            failure(&Plain)
                .message
                .starts_with(&format!("in `{code}`: `none` is stored"))
        );
        assert_eq!(failure(&Fast::default()), failure(&Plain));
    }
}

#[test]
fn engines_apply_static_cutoffs_when_called_directly() {
    let text = include_str!("../../../../../tests/soundness/lock-index-unknown.toml");
    let drifting = include_str!("../../../../../tests/soundness/drifting-clock-is-read.toml");
    let engines: [&dyn Engine; 3] = [&Fast::default(), &Plain, &StaterightBfs { threads: 1 }];
    for (text, property) in [
        (text, Property::StuckLock),
        (drifting, Property::DuplicateEffect),
    ] {
        let task = Task {
            program: model(text).unwrap().program,
            asked: [property].into_iter().collect(),
        };
        for engine in engines {
            let findings = run_pass(engine, &Pass::new(&task), &Limits::default()).unwrap();
            assert_eq!(findings.verdict(property, &[]).word(), "unknown");
        }
    }
}

#[test]
fn an_unbounded_duration_is_an_error_at_its_place() {
    for service in [
        "state\n  z: timer\noperation ask\n  start z for left of z + 1",
        "state\n  z: grant\noperation ask\n  z = caller for left of z + 1",
    ] {
        let error = with_code(service, "s.ask").err().unwrap();
        assert!(
            error.contains("an upper limit for this duration") && error.contains("test.toml:8:"),
            "{error}"
        );
    }
}

#[test]
fn a_negative_within_is_an_error() {
    for service in [
        "operation ask\n  notify caller of ready within 0 - 1",
        "state\n  x: yes/no\noperation ask\n  x = yes\nwhen x within 0 - 1\n  x = no",
    ] {
        let error = with_code(service, "s.ask").err().unwrap();
        assert!(
            error.contains("a duration cannot be negative: -1"),
            "{error}"
        );
    }
}

#[test]
fn the_oracle_finds_the_stale_overwrite_and_rejects_a_path_without_one() {
    let model = ModelFile::parse("study-guide", catalogue::text("study-guide"))
        .unwrap()
        .model(
            None,
            &["resource.fencing=off", "lock.ttl=3", "lock.servers=1"]
                .map(|it| fencepost_loader::Override::parse(it).unwrap()),
        )
        .unwrap();
    let found = explore::concrete_violations(
        &model.program,
        Effort {
            walks: 20,
            ..effort()
        },
    );
    assert!(
        found.contains_key(&Property::StaleOverwrite.into())
            && !found.contains_key(&Property::GrantOverlap.into())
    );

    let asked = [Property::StaleOverwrite].into_iter().collect();
    let (mut findings, _) =
        check_program(&Fast::default(), &model.program, asked, &Limits::default()).unwrap();
    assert_eq!(confirm_all(&model.program, &findings), Ok(()));
    findings
        .violations
        .get_mut(&Property::StaleOverwrite.into())
        .unwrap()
        .choices
        .pop();
    let error = confirm_all(&model.program, &findings).unwrap_err();
    assert!(error.contains("does not violate"), "{error}");
}

/// The catalogue's own test checks that the search gives the expected verdicts.
#[test]
#[ignore = "slow"]
fn no_concrete_execution_violates_what_the_catalogue_expects_to_be_proved() {
    let mut proofs = 0;
    for (name, _) in sample(catalogue::entries()) {
        let file = ModelFile::parse(name, catalogue::text(name)).unwrap();
        for variant in sample(&file.variants) {
            let model = file.model(Some(&variant.name), &[]).unwrap();
            let found = explore::concrete_violations(&model.program, effort());
            let proved = variant
                .expectations
                .iter()
                .filter(|(_, expected)| expected.word.starts_with("proved"));
            for property in proved.filter_map(|(id, _)| id.built_in()) {
                assert!(
                    !found.contains_key(&property.into()),
                    "{name}, {}, {property:?}\n{}",
                    variant.name,
                    found[&property.into()]
                );
                proofs += 1;
            }
        }
    }
    assert!(proofs >= scale(20, 1_500), "{proofs}");
}

#[test]
#[ignore = "slow"]
fn every_generator_writes_valid_models() {
    use fencepost_test_support::*;
    let generators: [fn(u64) -> String; 10] = [
        |seed| Protocol::new(seed).text(),
        random_clients::text,
        random_data::text,
        random_decisions::text,
        random_durations::timed,
        random_model::text,
        random_model::timed,
        random_sharing::text,
        random_stamps::text,
        random_threads::text,
    ];
    for generator in generators {
        let is_complete = each_seed(seeds(8, 100), |seed| {
            // The generators of timed models count steps.
            let omissions = model(&generator(seed))?.omissions;
            Ok(omissions
                .iter()
                .all(|omission| omission.to_string().contains("has no unit")))
        });
        assert!(is_complete.contains(&true));
    }
}

#[track_caller]
fn assert_most_were_compared(compared: &[bool]) {
    let count = compared.iter().filter(|it| **it).count();
    assert!(2 * count > compared.len(), "{count} of {}", compared.len());
    println!("{count} of {} programs compared", compared.len());
}

#[test]
#[ignore = "slow"]
fn the_oracle_agrees_on_random_texts() {
    assert_most_were_compared(&each_seed(seeds(8, 200), |seed| {
        let text = text(seed);
        let model = model(&text)?;
        Ok(compare(&model.program, effort())
            .map_err(|why| format!("{why}\n{text}"))?
            .is_some())
    }));
}

#[test]
fn the_oracle_agrees_on_random_protocols() {
    assert_most_were_compared(&each_seed(seeds(8, 300), |seed| {
        let text = Protocol::new(seed).text();
        Ok(compare(&model(&text)?.program, effort())
            .map_err(|why| format!("{why}\n{text}"))?
            .is_some())
    }));
}

#[test]
#[ignore = "slow"]
fn all_engines_agree_on_random_protocols() {
    use fencepost_compiler::lockstep::{all, lockstep, whole};
    assert_most_were_compared(&each_seed(seeds(6, 150), |seed| {
        let text = Protocol::new(seed).text();
        let states = lockstep(&model(&text)?.program, all(), whole(), scale(100, 600));
        Ok(states.map_err(|why| format!("{why}\n{text}"))? > 20)
    }));
}

#[test]
fn one_search_with_merged_notices_proves_nothing() {
    let program = model(include_str!(
        "../../../../../tests/soundness/merged-notices-too-few.toml"
    ))
    .unwrap()
    .program;
    let task = Task {
        program,
        asked: [Property::DuplicateEffect].into_iter().collect(),
    };
    let findings = run_pass(&Plain, &Pass::new(&task), &Limits::default()).unwrap();
    assert_eq!(
        findings.verdict(Property::DuplicateEffect, &[]).word(),
        "unknown"
    );
}

#[test]
fn both_back_ends_allow_255_alternatives_and_no_more() {
    for (highest, is_allowed) in [(254, true), (255, false)] {
        let client = format!("x = any n in 0..{highest} where n >= 0\neffect e for x");
        let task = Task {
            program: with_code("operation op\n  return", &client)
                .unwrap()
                .program,
            asked: [Property::DuplicateEffect].into_iter().collect(),
        };
        let engines: [&dyn Engine; 2] = [&Fast::default(), &Plain];
        for engine in engines {
            let error = fencepost_search::check(engine, &task, &Limits::default()).err();
            assert_eq!(
                error.map(|it| it.message.contains("at most 255")),
                (!is_allowed).then_some(true)
            );
        }
    }
}
