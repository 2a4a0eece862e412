//! Compares "safe whatever the lock does" with the full search, which runs if a check names the property.

mod random;

use fencepost::{Checker, Property, Verdict};
use fencepost_test_support::rng::{each_seed, seeds};

use self::random::Departure;

/// Enough for the proof of the work alone with any number of clients.
const MAX_STATES: usize = 150_000;

/// What the two checks of a model have in common.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Agreement {
    SafeWhateverTheLockDoes,
    SafeWithThisLock,
    Violated,
    Undecided,
}

fn compare(
    seed: u64,
    departure: Option<Departure>,
    settings: &[(&str, &str)],
) -> Result<Agreement, String> {
    let text = random::text(seed, departure);
    let failure = |reason: String| format!("{departure:?} {settings:?}: {reason}\n{text}");
    let checker = || {
        let checker = Checker::from_toml("model.toml", &text)?;
        let checker =
            (settings.iter()).fold(checker, |checker, (key, value)| checker.set(key, value));
        Ok(checker.threads(1).max_states(MAX_STATES))
    };
    let run = |harms: &[Property]| {
        let named = harms.iter().copied();
        let report = checker().and_then(|checker| named.fold(checker, Checker::property).run());
        report.map_err(|error| failure(error.to_string()))
    };
    let default = run(&[])?;
    let mut harms = vec![Property::LostUpdate, Property::DuplicateEffect];
    harms.retain(|harm| !matches!(default.verdict(*harm), Verdict::NotChecked(_)));
    let full = run(&harms)?;
    let [by_default, in_full] = [&default, &full].map(|report| {
        let text = Vec::from_iter(report.to_string().split_whitespace().map(str::to_owned));
        text.join(" ")
            .contains("The data is safe whatever the lock does")
    });
    assert!(!harms.is_empty() && !in_full, "{text}\n{full}");

    let is_proof = |verdict: &Verdict| verdict.holds() || matches!(verdict, Verdict::Vacuous(_));
    for harm in &harms {
        let (found, expected) = (default.verdict(*harm), full.verdict(*harm));
        if is_proof(&found) && expected == Verdict::Violated
            || found == Verdict::Violated && is_proof(&expected)
        {
            let name = harm.name();
            return Err(failure(format!(
                "{name} is {found}, but {expected} in the full search"
            )));
        }
    }
    let verdicts = Vec::from_iter(harms.iter().map(|harm| full.verdict(*harm)));
    Ok(if verdicts.contains(&Verdict::Violated) {
        Agreement::Violated
    } else if !verdicts.iter().all(Verdict::holds) {
        Agreement::Undecided
    } else if by_default {
        Agreement::SafeWhateverTheLockDoes
    } else {
        Agreement::SafeWithThisLock
    })
}

#[test]
#[ignore = "slow"]
fn the_full_search_confirms_the_proof_without_the_lock() {
    let results = each_seed(seeds(4, 120), |seed| compare(seed, None, &[]));
    let confirmed = results
        .iter()
        .filter(|result| **result == Agreement::SafeWhateverTheLockDoes);
    assert!(2 * confirmed.count() >= results.len(), "{results:?}");
}

#[test]
#[ignore = "slow"]
fn the_proof_without_the_lock_covers_a_late_commit_and_the_rows() {
    let early = [("unlock", "before-commit"), ("storage-timeout", "2")];
    let crash = [("only-fault", "crash"), ("storage-delay", "1")];
    for settings in [&early[..], &crash, &[("only-fault", "lost-answer")]] {
        let results = each_seed(seeds(2, 30), |seed| compare(seed, None, settings));
        let is_confirmed = results.contains(&Agreement::SafeWhateverTheLockDoes);
        assert!(is_confirmed, "{settings:?}: {results:?}");
    }
}

/// Each seed draws models until the departure has done its harm, or has been compared if none is known.
#[test]
#[ignore = "slow"]
fn a_departure_from_the_work_alone_hides_no_violation() {
    const DRAWS: u64 = 20;
    for departure in Departure::ALL {
        each_seed(seeds(1, 8), |seed| {
            for draw in 0..DRAWS {
                match compare(seed * DRAWS + draw, Some(departure), &[])? {
                    Agreement::Violated => return Ok(()),
                    Agreement::Undecided => {}
                    _ if departure.can_harm() => {}
                    _ => return Ok(()),
                }
            }
            Err(format!(
                "{departure:?}: none of {DRAWS} models was decided as expected"
            ))
        });
    }
}
