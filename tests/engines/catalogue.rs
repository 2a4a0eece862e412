//! Checks the built-in models against their expected verdicts and independently known results.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use fencepost_catalogue as catalogue;
use fencepost_check::Options;
use fencepost_document::SpecError;
use fencepost_loader::{Model, ModelFile, Override, STORAGE, Variant};
use fencepost_search::{Engine, Fast, Findings, Limits, Plain, Verdict};
use fencepost_semantics::property::Property;

use crate::common::effort::{sample, scale};
use crate::common::{applicable, asked_of, max_states, search};
use crate::process::{fencepost, stderr};

/// The verdict of a complete search on every applicable property.
fn verdicts(model: &Model, engine: &dyn Engine) -> BTreeMap<Property, Verdict> {
    let outcome = search(engine, model, asked_of(model), &Limits::default());
    of_outcome(model, &outcome.expect("no runtime error"))
}

fn of_outcome(model: &Model, outcome: &Findings) -> BTreeMap<Property, Verdict> {
    let bounds = model.bounds();
    let verdict = |property| (property, outcome.verdict(property, &bounds));
    applicable(model).map(verdict).collect()
}

fn words(verdicts: &BTreeMap<Property, Verdict>) -> BTreeMap<&str, &str> {
    verdicts
        .iter()
        .map(|(property, verdict)| (property.name(), verdict.word()))
        .collect()
}

/// The catalogue expects `unlocked-write` to be reached. A check that requires it calls that a violation.
fn as_example((property, verdict): (Property, Verdict)) -> (Property, Verdict) {
    match verdict {
        Verdict::Violated(Some(path)) if property.is_note() => (property, Verdict::Reached(path)),
        other => (property, other),
    }
}

fn expected(file: &ModelFile, variant: &str) -> BTreeMap<&'static str, &'static str> {
    let variant = file.variant(variant).unwrap();
    let entries = variant.expectations.iter();
    entries
        .filter_map(|(id, it)| Some((id.built_in()?.name(), it.word)))
        .collect()
}

/// Every variant expects a verdict for exactly the properties that apply to it.
#[test]
#[ignore = "slow"]
fn no_expectation_is_missing() {
    for file in catalogue::models() {
        for variant in &file.variants {
            let model = file.model(Some(&variant.name), &[]).unwrap();
            let asked: BTreeSet<_> = applicable(&model).map(Property::name).collect();
            let listed = expected(&file, &variant.name).into_keys().collect();
            assert_eq!(asked, listed, "{}, {}", file.name, variant.name);
        }
    }
}

#[test]
fn small_variants_meet_their_expectations() {
    let mut compared = 0;
    for (name, _) in sample(catalogue::entries()) {
        let file = catalogue::get(name).unwrap();
        for variant in &file.variants {
            let model = file.model(Some(&variant.name), &[]).unwrap();
            let found = search(
                &Fast::default(),
                &model,
                asked_of(&model),
                &max_states(scale(1_000, 3_000)),
            )
            .unwrap();
            if found.limit().is_none() {
                // A check also has the counterexamples that need faster steps.
                let options = Options {
                    variant: Some(variant.name.clone()),
                    property: applicable(&model).map(Into::into).collect(),
                    ..Options::default()
                };
                let check = crate::runs::check(&file, options);
                let verdicts = check
                    .properties()
                    .filter_map(|it| Some((it.id.built_in()?, it.verdict.clone())));
                let mut expected = expected(&file, &variant.name);
                // A proof without the lock does not rely on the lock's bounds.
                if check.without_lock.is_some() {
                    expected.insert(Property::LostUpdate.name(), "proved");
                }
                assert_eq!(
                    words(&verdicts.map(as_example).collect()),
                    expected,
                    "{name}, {}",
                    variant.name
                );
                compared += 1;
            }
        }
    }
    assert!(compared >= scale(3, 130), "only {compared} compared");
}

/// A collection sized for two clients overflows within the first few steps of a third.
#[test]
fn every_system_accepts_a_third_client() {
    let mut systems = files_in("models");
    systems.remove("study-guide"); // The short form has no `copies`.
    for name in sample(systems) {
        let mut lines = catalogue::text(&name).unwrap().lines();
        let client = lines
            .find_map(|line| line.strip_circumfix("[client.", ']'))
            .unwrap();
        let three = Override::parse(&format!("client.{client}.copies=3")).unwrap();
        let model = catalogue::get(&name)
            .unwrap()
            .model(None, &[three])
            .unwrap();
        let outcome = search(&Fast::default(), &model, asked_of(&model), &max_states(500));
        assert!(outcome.is_ok(), "{name}: {:?}", outcome.err());
    }
}

/// The names of the model files of a directory of the repository.
pub(super) fn files_in(directory: &str) -> BTreeSet<String> {
    let directory = Path::new(env!("CARGO_MANIFEST_DIR")).join(directory);
    let files = std::fs::read_dir(directory).unwrap();
    files
        .map(|entry| entry.unwrap().file_name().into_string().unwrap())
        .filter_map(|name| Some(name.strip_suffix(".toml")?.to_string()))
        .collect()
}

/// The directories of the catalogue.
pub(super) const DIRECTORIES: [&str; 4] = [
    "models",
    "models/study",
    "models/cases",
    "models/algorithms",
];

#[test]
fn the_catalogue_lists_exactly_the_files_in_its_directories() {
    let files: BTreeSet<String> = DIRECTORIES.into_iter().flat_map(files_in).collect();
    let entries = catalogue::entries().iter();
    let entries: BTreeSet<String> = entries.map(|(name, _)| (*name).to_string()).collect();
    assert_eq!(files, entries);
}

/// Both are optional in a user's model, but required in the catalogue.
#[test]
#[ignore = "slow"]
fn every_model_has_a_summary_and_a_source() {
    for file in catalogue::models() {
        let is_present = |words: &str| !words.trim().is_empty();
        assert!(
            is_present(&file.summary) && is_present(&file.source),
            "{}",
            file.name
        );
    }
}

/// Violations that are not the subject of their case, and remain in its repair.
const UNREPAIRED: [(&str, Property); 2] = [
    ("extend-sets-the-key-again", Property::WorkDone),
    ("write-lands-after-the-fence", Property::BeliefWithoutEnd),
];

/// One variant proves what the first broken variant violates.
#[test]
#[ignore = "slow"]
fn every_case_has_a_broken_and_a_repaired_variant() {
    let cases = files_in("models/cases");
    assert!(cases.len() >= 34, "{cases:?}");
    for name in &cases {
        let file = catalogue::get(name).unwrap();
        let has = |variant: &Variant, word| {
            let all = variant.expectations.iter();
            BTreeSet::from_iter(
                all.filter(|(_, it)| it.word.starts_with(word))
                    .map(|(id, _)| *id),
            )
        };
        let mut violations = file.variants.iter().map(|it| has(it, "violated"));
        let mut broken = violations
            .find(|it| !it.is_empty())
            .unwrap_or_else(|| panic!("{name} is not broken"));
        // A fence repairs a case although a paused client still believes that it holds the lock.
        if broken.len() > 1 {
            broken.remove(&Property::BeliefOverlap.into());
        }
        for (_, property) in UNREPAIRED.iter().filter(|(case, _)| case == name) {
            assert!(
                broken.remove(&(*property).into()) && !broken.is_empty(),
                "{name}"
            );
        }
        // A property may no longer apply, as `foreign-release` does not if each release checks the owner.
        let repairs = |it: &Variant| {
            let proved = has(it, "proved");
            let mut others = broken.difference(&proved);
            !broken.is_disjoint(&proved) && others.all(|id| !it.expectations.contains_key(id))
        };
        assert!(
            file.variants.iter().any(repairs),
            "no variant of {name} proves {broken:?}"
        );
    }
}

#[test]
#[ignore = "slow"]
fn every_entry_parses_and_is_named_like_its_file() {
    for (name, text) in catalogue::entries() {
        let file = ModelFile::parse(name, text).unwrap_or_else(|errors| panic!("{}", errors[0]));
        assert_eq!(file.name, *name);
        assert!(catalogue::get(name).is_some());
    }
    assert!(catalogue::get("no-such-model").is_none());
}

/// The catalogue builds a variant only when it is used, and leaves its validation to this test.
#[test]
#[ignore = "slow"]
fn validating_an_entry_does_not_change_its_variants() {
    for (name, text) in catalogue::entries() {
        let unvalidated = catalogue::get(name).unwrap();
        let validated = ModelFile::parse(&unvalidated.origin, text).unwrap();
        let [one, other] = [&validated, &unvalidated].map(|file| {
            let described = file.variants.iter().map(|variant| {
                let model = file.model(Some(&variant.name), &[]).unwrap();
                let required = Property::ALL.map(|property| model.requires(property.into()));
                let expected = variant.expectations.clone();
                (
                    expected,
                    required,
                    model.warnings().len(),
                    model.omissions,
                    model.program,
                )
            });
            described.collect::<Vec<_>>()
        });
        assert!(one == other, "{name}");
    }
}

/// The header gives the system, its source, the assumptions and commands to try, and every variant
/// has a summary.
#[test]
#[ignore = "slow"]
fn every_entry_has_the_standard_header_sections() {
    for (name, text) in catalogue::entries() {
        assert!(
            text.contains("\n# System. ") || files_in("models/cases").contains(*name),
            "{name} does not say what it is about"
        );
        for part in ["# ", "\n# Source. ", "\n# Assumptions. ", "\n# Try it:"] {
            assert!(text.contains(part), "{name} has no {part:?}");
        }
        let file = catalogue::get(name).unwrap();
        let unexplained = file.variants.iter().find(|v| v.summary.is_none());
        assert!(unexplained.is_none(), "{name}: {unexplained:?}");
    }
}

/// `tests/cli/sweep` runs the suggested sweeps.
#[test]
#[ignore = "slow"]
fn suggested_commands_have_valid_arguments() {
    let mut tried = 0;
    for (name, text) in catalogue::entries() {
        let commands = text.lines();
        let commands = commands.filter_map(|line| line.strip_prefix("#     fencepost check "));
        for command in commands {
            validate_command(command).unwrap_or_else(|wrong| panic!("{name}: {command}\n{wrong}"));
            tried += 1;
        }
    }
    assert!(tried > catalogue::entries().len());
}

fn validate_command(command: &str) -> Result<(), String> {
    let mut arguments = command.split(' ').map(|it| it.trim_matches('\''));
    let model = arguments.next().unwrap_or_default();
    let file = catalogue::get(model).ok_or("no such model")?;
    let mut variants: Vec<_> = file.variants.iter().map(|it| it.name.as_str()).collect();
    let mut set = Vec::new();
    while let Some(argument) = arguments.next() {
        let value = arguments.next().ok_or("an option without a value")?;
        match argument {
            "--set" => set.push(Override::parse(value).map_err(|error| error.to_string())?),
            "--storage" => set.insert(0, Override::new(STORAGE, value)),
            "--variant" => variants = vec![value],
            "--property" => file
                .model(None, &[])
                .unwrap()
                .check_name(value.into(), SpecError::new)
                .map_err(|error| error.to_string())?,
            _ => return Err(format!("{argument} {value}")),
        }
    }
    for variant in variants {
        let model = file.model(Some(variant), &set);
        model.map_err(|errors| errors[0].to_string())?;
    }
    Ok(())
}

/// Known results for `grant-overlap`, `stale-overwrite`, `lost-update` and `false-rejection`: the
/// first letter of the verdict, or `-` if none is known. They were measured with other programs.
struct Known(&'static str, &'static [&'static str], [char; 4]);

const KNOWN: &[Known] = &[
    Known("study-guide", &["unfenced"], ['p', 'v', 'v', '-']),
    Known("study-guide", &["fenced"], ['p', 'p', 'v', 'p']),
    Known("study-guide", &["fenced-reads"], ['p', 'p', 'p', 'p']),
    Known("strict-two-writes", &["strict"], ['p', 'p', '-', 'v']),
    Known(
        "server-counts",
        &["servers-1", "servers-3", "servers-5", "servers-51"],
        ['p', 'v', 'v', '-'],
    ),
    Known(
        "lease-lengths",
        &[
            "ttl-1", "ttl-3", "ttl-10", "ttl-13", "ttl-17", "ttl-25", "ttl-100",
        ],
        ['p', 'v', 'v', '-'],
    ),
    Known(
        "recheck",
        &[
            "before-the-write",
            "before-the-read",
            "again-and-again",
            "deadline",
        ],
        ['p', 'v', 'v', '-'],
    ),
    Known("no-expiry", &["unfenced"], ['p', 'p', 'p', '-']),
    Known(
        "independent-counters",
        &["fenced", "fenced-reads"],
        ['p', 'v', 'v', 'v'],
    ),
];

#[test]
fn expectations_match_independently_known_results() {
    let columns = [
        "grant-overlap",
        "stale-overwrite",
        "lost-update",
        "false-rejection",
    ];
    for Known(name, variants, cells) in KNOWN {
        let file = catalogue::get(name).unwrap();
        for variant in *variants {
            let expected = expected(&file, variant);
            for (property, cell) in columns.into_iter().zip(cells) {
                let found = expected.get(property).and_then(|word| word.chars().next());
                assert!(
                    *cell == '-' || found == Some(*cell),
                    "{name}, {variant}, {property}: known to be {cell}, found {found:?}"
                );
            }
        }
    }
    let no_expiry = catalogue::get("no-expiry").unwrap();
    assert_eq!(expected(&no_expiry, "unfenced")["stuck-lock"], "violated");
}

fn fails(verdict: &Verdict) -> bool {
    matches!(verdict, Verdict::Violated(_) | Verdict::Reached(_))
}

/// The properties that fail in a model.
fn failures(model: &Model) -> BTreeSet<Property> {
    let verdicts = verdicts(model, &Plain).into_iter();
    verdicts
        .filter(|(_, verdict)| fails(verdict))
        .map(|(property, _)| property)
        .collect()
}

/// Every defect violates some property, and every property is violated by some defect. The baseline
/// is the same variant with `defect=none-at-all`.
#[test]
#[ignore = "slow"]
fn every_property_is_violated_by_a_seeded_fault_and_holds_without_it() {
    let file = catalogue::get("seeded-faults").unwrap();
    let repaired = [Override::parse("defect=none-at-all").unwrap()];
    let mut broken = BTreeSet::new();
    for variant in &file.variants {
        let with = failures(&file.model(Some(&variant.name), &[]).unwrap());
        let without = failures(&file.model(Some(&variant.name), &repaired).unwrap());
        let by_fault: BTreeSet<_> = with.difference(&without).copied().collect();
        let is_repaired = variant.name.starts_with("no-defect");
        assert_eq!(
            by_fault.is_empty(),
            is_repaired,
            "{}: {by_fault:?}",
            variant.name
        );
        // A pause that outlasts a lease causes overlapping beliefs and an unlocked write in any
        // protocol.
        let pauses_alone = BTreeSet::from([Property::BeliefOverlap, Property::UnlockedWrite]);
        assert!(
            without.is_subset(&pauses_alone),
            "{}: {without:?}",
            variant.name
        );
        broken.extend(by_fault);
    }
    assert_eq!(broken, BTreeSet::from(Property::ALL));
}

/// Every word of the parameter but the first is a defect, and has a variant of its name.
#[test]
fn every_seeded_fault_has_its_variant() {
    let text = catalogue::entries()
        .iter()
        .find(|(name, _)| *name == "seeded-faults")
        .unwrap()
        .1;
    let words = text.split("one-of = [").nth(1).unwrap();
    let words = words.split(']').next().unwrap().lines();
    let defects: BTreeSet<&str> = words
        .filter_map(|line| line.trim().strip_prefix('"')?.split('"').next())
        .filter(|word| *word != "none-at-all")
        .collect();
    let file = catalogue::get("seeded-faults").unwrap();
    let variants = file.variants.iter().map(|variant| &*variant.name);
    let variants: BTreeSet<&str> = variants
        .filter(|name| !name.starts_with("no-defect"))
        .collect();
    assert_eq!(defects, variants);
}

/// The verdicts on stale writes and lost updates of a model with these overrides.
fn corruption(name: &str, overrides: &[&str]) -> [&'static str; 2] {
    let overrides: Vec<_> = overrides
        .iter()
        .map(|argument| Override::parse(argument).unwrap())
        .collect();
    let file = catalogue::get(name).unwrap();
    let verdicts = verdicts(&file.model(None, &overrides).unwrap(), &Plain);
    [Property::StaleOverwrite, Property::LostUpdate].map(|property| verdicts[&property].word())
}

/// A client writes two ticks after its grant, and at most the length of the one pause later. So a
/// lease that is longer than both together is never outlived.
#[test]
#[ignore = "slow"]
fn a_lease_that_outlasts_the_only_pause_is_safe_within_that_bound() {
    let with_ttl = |ttl: &str| {
        let pauses = "adversary.pauses={count=1,length=30}";
        corruption("lease-lengths", &[&format!("lock.ttl={ttl}"), pauses])
    };
    assert_eq!(with_ttl("33"), ["proved within bounds"; 2]);
    assert_eq!(with_ttl("40"), ["proved within bounds"; 2]);
    assert_eq!(with_ttl("10"), ["violated"; 2]);
}

/// A, paused for 14 ticks, writes at tick 16 at the latest. B, which comes after A's lease is over,
/// reads one tick after it has come and writes one tick later. A write lands on B's if it can come
/// after it, and B's write loses that of A if B can read before it; inside a tick either can be first.
#[test]
fn the_competitors_arrival_tick_decides_the_corruption() {
    let with_b_arriving_at =
        |tick: u16| corruption("idle-competitor", &[&format!("client.B.arrives={tick}")]);
    assert_eq!(with_b_arriving_at(14), ["violated", "violated"]);
    assert_eq!(with_b_arriving_at(15), ["proved within bounds", "violated"]);
    assert_eq!(with_b_arriving_at(16), ["proved within bounds"; 2]);
}

#[test]
fn a_timed_variant_does_not_rule_out_another_engine_for_the_rest() {
    let output = fencepost(&[
        "check",
        "redis-single",
        "--engine",
        "plain",
        "--max-states",
        "10",
    ]);
    assert_eq!(output.status.code(), Some(3), "{}", stderr(&output));
}

#[test]
fn an_s3_client_whose_read_fails_loses_no_update() {
    let verdicts = corruption("s3-conditional-writes", &["network.s3.get.loss=1"]);
    assert_eq!(verdicts, ["proved within bounds"; 2]);
}

#[test]
fn a_part_of_a_name_suggests_the_models_that_have_it() {
    let redis = "`redis-single`, `redis-failover`, `redis-raft` or `redisson`?";
    for (arguments, names) in [
        (&["check", "redis"][..], redis),
        (&["models", "Redis"], redis),
        (&["margin", "postgres", "pause"], "`postgres-locks`?"),
        (&["check", "s3"], "`s3-conditional-writes`?"),
    ] {
        let error = stderr(&fencepost(arguments));
        assert!(error.contains(&format!("did you mean {names}")), "{error}");
    }
}

#[test]
fn the_short_key_pause_sets_the_length_and_keeps_the_number_of_pauses() {
    for name in ["study-guide", "redis-single"] {
        let file = catalogue::get(name).unwrap();
        let settings = |rule: &str, more: &[&str]| {
            let rule = format!("adversary.pauses={rule}");
            let all = [&*rule].into_iter().chain(more.iter().copied());
            let all = Vec::from_iter(all.map(|it| Override::parse(it).unwrap()));
            file.model(None, &all).unwrap();
            file.settings(None, &all).unwrap()
        };
        for (before, setting, after) in [
            ("none", "pause=8", "{count=1,length=8}"),
            ("any", "pause=8", "{count='any',length=8}"),
            ("{count=2,length=3}", "pause=8", "{count=2,length=8}"),
            ("any", "pause=0", "none"),
        ] {
            assert_eq!(settings(before, &[setting]), settings(after, &[]));
        }
    }
}
