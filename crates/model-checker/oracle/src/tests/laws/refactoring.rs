//! A verdict depends on what executes, not on how the code is written.
//!
//! Each law rewrites random models, small variants of the catalogue and some of `tests/soundness`, and compares the
//! verdicts of all built-in properties. A property that is not asked counts as proved.

mod races;
mod rewrites;
mod source;

use std::collections::BTreeMap;
use std::sync::{Arc, LazyLock};

use fencepost_language::program::Program;
use fencepost_loader::{ModelFile, Override};
use fencepost_search::{Fast, Limits};
use fencepost_semantics::property::{CheckSet, Property, PropertyId};
use fencepost_test_support::effort::{sample, scale};
use fencepost_test_support::rng::{Rng, each_seed, seeds};
use fencepost_test_support::{catalogue, random_model, random_sharing};

use super::{Searched, search_with, unless_invalid};
use crate::tests::explore::asked;
use crate::tests::protocols::Protocol;
use crate::tests::{check_program, model};
use source::{Rule, Source};

/// The verdict of each property that is not proved.
type Verdicts = BTreeMap<&'static str, &'static str>;

#[derive(Clone, Copy, PartialEq)]
enum Origin {
    Random,
    Catalogue,
    Soundness,
}

/// Models whose verdicts turn on which thread does what, or on how it waits or is granted the lock.
const SOUNDNESS: [&str; 18] = [
    "leader-elected-by-notice",
    "check-then-write",
    "direct-handover",
    "duelling-leaders",
    "ended-holder",
    "hang-in-a-child-thread",
    "handler-read-is-no-basis",
    "holder-retries",
    "leader-polls-marked",
    "leader-polls-unmarked",
    "leader-watches-marked",
    "marked-loop-around-a-retry",
    "no-want-at-all",
    "old-token-with-under",
    "retried-renewal-without-want",
    "sidecar-with-under",
    "trylock-without-want",
    "write-from-an-old-term",
];

/// A model that is small enough for the laws.
struct Subject {
    origin: Origin,
    source: Source,
    verdicts: Verdicts,
}

fn max_states() -> usize {
    scale(700, 1_500)
}

/// The program of the first variant, if there is one.
fn program(text: &str, overrides: &[Override]) -> Result<Arc<Program>, String> {
    let program = ModelFile::parse("test.toml", text)
        .and_then(|file| file.program(file.variants.first().map(|it| it.name.as_str()), overrides));
    program.map_err(|errors| format!("{}\n{text}", errors[0]))
}

/// `None` if the program is too large, or reaches a cutoff that leaves nothing proved.
fn verdicts(program: &Arc<Program>, max_states: usize) -> Searched<Verdicts> {
    let mut verdicts = Verdicts::new();
    let starvation = PropertyId::Starvation.select(program);
    let searches = [(program, asked(program))].into_iter();
    for (program, asked) in
        searches.chain(starvation.iter().map(|it| (it, CheckSet::selected_in(it))))
    {
        let Some(findings) = search_with(&Fast::default(), program, asked, max_states)? else {
            return Ok(None);
        };
        // What prevents a proof of this property prevents every proof.
        if findings.obstacle(Property::GrantOverlap).is_some() {
            return Ok(None);
        }
        for property in asked.iter() {
            let verdict = findings.verdict(property, &[]);
            let name = property.id(program).name();
            verdicts.extend((!verdict.is_proof()).then_some((name, verdict.word())));
        }
    }
    Ok(Some(verdicts))
}

fn random_text(seed: u64) -> String {
    match seed % 8 {
        0 => races::without_and_with_gap(seed)[1].clone(),
        2 => random_sharing::text(seed / 8),
        4 => random_model::text(seed / 8),
        _ => Protocol::new(seed).text(),
    }
}

/// A model of the catalogue, with only one of its variants. Consecutive seeds cycle through the models.
fn catalogue_text(seed: u64) -> String {
    // The laws compare built-in properties, which need clients.
    let entries = Vec::from_iter(
        catalogue::entries()
            .iter()
            .filter(|it| it.1.contains("[client")),
    );
    let seed = usize::try_from(seed).unwrap();
    let (name, text) = &entries[seed % entries.len()];
    let mut parts = text.split("\n[[variant]]");
    let (base, variants) = (parts.next().unwrap(), Vec::from_iter(parts));
    let variant = variants[(seed % entries.len() + seed / entries.len()) % variants.len()];
    // An expectation for a property that is not asked would make a rewritten model invalid.
    let tables = variant.split("\n[");
    let kept = tables.filter(|it| !it.starts_with("variant.expect"));
    let variant = Vec::from_iter(kept).join("\n[");
    let file = ModelFile::parse(name, &format!("{base}\n[[variant]]{variant}")).unwrap();
    file.expanded(Some(&file.variants[0].name), &[]).unwrap()
}

fn subject(text: &str, origin: Origin) -> Result<Option<Subject>, String> {
    let source = Source::parse(text);
    let program = program(&source.to_string(), &[])?;
    let verdicts = unless_invalid(verdicts(&program, max_states()))
        .map_err(|why| format!("{why}\n{source}"))?;
    Ok(verdicts.map(|verdicts| Subject {
        origin,
        source,
        verdicts,
    }))
}

static SUBJECTS: LazyLock<Vec<Subject>> = LazyLock::new(|| {
    let random = each_seed(seeds(4, 32), |seed| {
        subject(&random_text(seed), Origin::Random)
    });
    let catalogue = each_seed(seeds(3, 40), |seed| {
        subject(&catalogue_text(seed), Origin::Catalogue)
    });
    let soundness = sample(SOUNDNESS).map(|name| {
        let path = format!(
            "{}/../../../tests/soundness/{name}.toml",
            env!("CARGO_MANIFEST_DIR")
        );
        subject(&std::fs::read_to_string(path).unwrap(), Origin::Soundness).unwrap()
    });
    random
        .into_iter()
        .chain(catalogue)
        .chain(soundness)
        .flatten()
        .collect()
});

/// Runs a comparison for each subject whose text a change affects. It says whether it has decided anything, which in
/// the exhaustive run it must for `least` random models and catalogue variants.
fn law(
    least: [usize; 2],
    change: impl Fn(&mut Source, &mut Rng),
    compare: impl Fn(&Subject, &str) -> Result<bool, String>,
) {
    let compared = each_seed(0..SUBJECTS.len() as u64, |seed| {
        let subject = &SUBJECTS[usize::try_from(seed).unwrap()];
        let (old, mut new) = (&subject.source, subject.source.clone());
        change(&mut new, &mut Rng::new(seed));
        if new == *old {
            return Ok(None);
        }
        let is_compared =
            compare(subject, &new.to_string()).map_err(|why| format!("{why}\n{old}\n{new}"))?;
        Ok(is_compared.then_some(subject.origin))
    });
    let count = |origin| compared.iter().filter(|it| **it == Some(origin)).count();
    let counts = [Origin::Random, Origin::Catalogue].map(count);
    println!(
        "{counts:?} random and catalogue models of {} compared",
        compared.len()
    );
    let least = scale([1, 0], least);
    assert!(counts[0] >= least[0] && counts[1] >= least[1], "{counts:?}");
}

fn changes_no_verdict(least: [usize; 2], change: impl Fn(&mut Source, &mut Rng)) {
    law(least, change, |subject, changed| {
        match verdicts(&program(changed, &[])?, 10 * max_states()).map_err(|it| it.message)? {
            Some(after) if after != subject.verdicts => {
                Err(format!("{:?} becomes {after:?}", subject.verdicts))
            }
            after => Ok(after.is_some()),
        }
    });
}

fn at_some_sites(rule: Rule) -> impl Fn(&mut Source, &mut Rng) {
    move |source, rng| source.rewrite(rule, scale(3, 8), rng)
}

#[test]
#[ignore = "slow"]
fn moving_code_into_procedures_changes_no_verdict() {
    changes_no_verdict([12, 10], |source, rng| {
        at_some_sites(rewrites::grant_into_procedure)(source, rng);
        at_some_sites(rewrites::into_procedure)(source, rng);
    });
}

#[test]
#[ignore = "slow"]
fn writing_retry_as_a_loop_changes_no_verdict() {
    changes_no_verdict([6, 4], at_some_sites(rewrites::retry_as_loop));
}

#[test]
#[ignore = "slow"]
fn reordering_threads_handlers_and_declarations_changes_no_verdict() {
    changes_no_verdict([12, 10], rewrites::reorder);
}

#[test]
#[ignore = "slow"]
fn adding_an_idle_thread_changes_no_verdict() {
    changes_no_verdict([12, 10], rewrites::add_idle_thread);
}

#[test]
#[ignore = "slow"]
fn copying_a_tested_value_changes_no_verdict() {
    changes_no_verdict([12, 10], at_some_sites(rewrites::copy_tested_value));
}

#[test]
#[ignore = "slow"]
fn rewriting_a_condition_changes_no_verdict() {
    changes_no_verdict([12, 10], at_some_sites(rewrites::equivalent_condition));
}

/// With bounded pauses, a delay can move a write out of the only ticks in which it does harm.
#[test]
#[ignore = "slow"]
fn a_label_or_delay_before_a_write_hides_no_race_under_unlimited_pauses() {
    const RACES: [Property; 2] = [Property::LostUpdate, Property::StaleOverwrite];
    let search = |text: &str, among: CheckSet, max_states| {
        let program = program(text, &[Override::parse("adversary.pauses=any").unwrap()]).ok()?;
        let asked = asked(&program)
            .iter()
            .filter(|it| among.contains(*it))
            .collect();
        let limits = Limits {
            states: Some(max_states),
            ..Limits::default()
        };
        Some(
            check_program(&Fast::default(), &program, asked, &limits)
                .ok()?
                .0,
        )
    };
    law(
        [5, 3],
        at_some_sites(races::gap_before_write),
        |subject, changed| {
            let before = search(
                &subject.source.to_string(),
                RACES.into_iter().collect(),
                2 * max_states(),
            );
            let found: CheckSet = before
                .into_iter()
                .flat_map(|it| it.violations.into_keys())
                .collect::<CheckSet>();
            let Some(after) = (!found.is_empty())
                .then(|| search(changed, found, 10 * max_states()))
                .flatten()
            else {
                return Ok(false);
            };
            match found.iter().find(|it| after.verdict(*it, &[]).is_proof()) {
                Some(property) => Err(format!("{property:?} becomes proved")),
                None => Ok(!after.violations.is_empty()),
            }
        },
    );
}

#[test]
fn a_label_or_delay_between_a_test_and_a_write_is_a_race() {
    each_seed(seeds(2, 24), |seed| {
        let texts = races::without_and_with_gap(seed);
        for (text, expected) in texts.iter().zip(["proved", "violated"]) {
            let asked = [Property::LostUpdate].into_iter().collect();
            let findings =
                search_with(&Fast::default(), &model(text)?.program, asked, 100_000).unwrap();
            let verdict = findings.map(|it| it.verdict(Property::LostUpdate, &[]).word());
            if verdict != Some(expected) {
                return Err(format!("{verdict:?} instead of {expected}\n{text}"));
            }
        }
        Ok(())
    });
}
