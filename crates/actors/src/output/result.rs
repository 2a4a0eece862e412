//! Says in a few sentences whether the lock works and whether the data is safe.
//!
//! An *entry* is the result for one property, which is either built in or the user's *own*. `BuiltIn::HARMS` lists the properties
//! about damage to the data. A *tolerated* violation does not fail the check, and gets a sentence of its own.

use crate::report::{Entry, Verdict};
use crate::semantics::property::BuiltIn::{
    self, BeliefOverlap, DoubleGrant, GrantOverlap, LostUpdate, StaleOverwrite, TokenOrder,
};

const LOCK: [BuiltIn; 4] = [GrantOverlap, DoubleGrant, BeliefOverlap, TokenOrder];

pub(super) fn sentences(entries: &[Entry]) -> String {
    let of = |properties: &[BuiltIn]| {
        let found = properties.iter().filter_map(|&property| {
            let entry = entries
                .iter()
                .find(|entry| entry.built_in == Some(property))?;
            (!entry.is_tolerated).then_some((property, entry.verdict))
        });
        Vec::from_iter(found)
    };
    let (lock, data) = (of(&LOCK), of(&BuiltIn::HARMS));
    let own = Vec::from_iter(entries.iter().filter(|entry| entry.built_in.is_none()));
    // Separate leases alone do not keep clients apart, and the user's own property may show a fault of the lock.
    let is_checked = |wanted| entries.iter().any(|entry| entry.built_in == Some(wanted));
    let can_say_works = is_checked(DoubleGrant)
        && is_checked(BeliefOverlap)
        && own.iter().all(|entry| entry.passes());

    let mut sentences = Vec::new();
    if lock.is_empty() && data.is_empty() {
        sentences.push("No built-in property checks the lock or the data".to_owned());
    } else {
        sentences.push(subject(
            "lock",
            "works",
            "does not work",
            &lock,
            can_say_works,
        ));
        let is_complete = data.len() == BuiltIn::HARMS.len();
        sentences.push(subject(
            "data",
            "is safe",
            "is not safe",
            &data,
            is_complete,
        ));
    }
    sentences.extend(own_properties(&own));
    let passes = entries.iter().all(Entry::passes);
    for entry in entries.iter().filter(|entry| passes && entry.is_tolerated) {
        let harm = entry.built_in.map_or("", phrase_if_violated);
        sentences.push(format!(
            "Tolerated (it does not fail the check), because the data is checked: {harm} ({})",
            entry.name
        ));
    }
    sentences.join(". ") + "."
}

/// Returns the sentence about the lock or the data, which `name` selects. `good` and `bad` are its endings for a pass and a failure.
/// `is_covered` says whether enough was checked to claim `good`. If it is false, a pass names only one proved property.
fn subject(
    name: &str,
    good: &str,
    bad: &str,
    verdicts: &[(BuiltIn, Verdict)],
    is_covered: bool,
) -> String {
    let violated = verdicts
        .iter()
        .find(|(_, verdict)| *verdict == Verdict::Violated);
    match (violated, verdicts.first()) {
        (Some((property, _)), _) => format!("The {name} {bad}: {}", phrase_if_violated(*property)),
        (None, None) => format!("The {name} is not checked"),
        _ if verdicts
            .iter()
            .any(|(_, verdict)| *verdict != Verdict::Proved) =>
        {
            format!("Whether the {name} {good} is not decided")
        }
        _ if is_covered => format!("The {name} {good}"),
        (None, Some((property, _))) => sentence_if_proved(*property).to_owned(),
    }
}

fn own_properties(own: &[&Entry]) -> Option<String> {
    let open = own.iter().filter(|entry| !entry.passes());
    let open = Vec::from_iter(open.map(|entry| format!("`{}` is {}", entry.name, entry.verdict)));
    match own {
        [] => None,
        _ if !open.is_empty() => Some(open.join(", and ")),
        [only] => Some(format!("`{}` holds", only.name)),
        _ => Some("Your own properties hold".to_owned()),
    }
}

fn phrase_if_violated(property: BuiltIn) -> &'static str {
    match property {
        GrantOverlap => "leases can overlap",
        DoubleGrant => "two clients can have a quorum at the same time",
        BeliefOverlap => "two clients can be in the critical section at the same time",
        TokenOrder => "its tokens do not always increase",
        StaleOverwrite => "a stale write can replace a newer one",
        LostUpdate => "an update can be lost",
    }
}

fn sentence_if_proved(property: BuiltIn) -> &'static str {
    match property {
        GrantOverlap => "Leases never overlap",
        DoubleGrant => "Two clients never have a quorum at the same time",
        BeliefOverlap => "Two clients are never in the critical section at the same time",
        TokenOrder => "Each new holder gets a higher token",
        StaleOverwrite => "No stale write replaces a newer one",
        LostUpdate => "No update is lost",
    }
}
