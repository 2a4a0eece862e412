//! Puts the advice of a check into words: its checked fix, or else the commands that may lead to a fix.
//!
//! A *candidate* is a change of the model's settings that may remove a violation. It becomes a *checked fix* once a search of the
//! changed model has proved a property that was violated. The fix's *price* is the list of properties whose verdicts get worse.
//! A *hypothetical* fix is a change that no release of the real system has.
//!
//! A *rule* is the way in which the store tests a write, as `--fencing` selects it. The *table* belongs to a check with `--storage`,
//! and has one row for each single fault.

use fencepost_check::verdict::verdict_words;
use fencepost_check::{Assessment, Candidate, CheckResult, CheckedFix};
use fencepost_document::wording::joined;
use fencepost_loader::origin::is_built_in;
use fencepost_loader::{Change, Fencing};
use fencepost_semantics::property::{Property, PropertyId};
use fencepost_trace::explanation::Symptom;

use crate::closing::outcome;
use crate::counterexample::explanation;
use crate::hints::repair;

use crate::invocation::Invocation;
use crate::tables::property_table::brief_violation;

/// Returns the sentences about the checked fix. With `only`, they are returned only if the fix removes that property's violation.
pub(crate) fn sentences(check: &CheckResult, only: Option<PropertyId>) -> Vec<String> {
    let advice = &check.advice.fix;
    let applies = |fix: &&CheckedFix| {
        only.is_none_or(|id| advice.violated.contains(&id) && fix.effect.proved.contains(&id))
    };
    let Some(fix) = advice.checked.as_ref().filter(applies) else {
        return Vec::new();
    };
    let (action, checked) = (action(&fix.candidate), checked(fix, Some(check)));
    let mut sentences = vec![format!("{action}: {checked}")];
    sentences.extend(instructions(check, &fix.candidate));
    // `false-rejection` is named last, because a rejected write is fixed together with the progress that it prevents.
    let failing = fix.effect.failing.iter().copied();
    let first = failing.min_by_key(|id| *id == Property::FalseRejection.into());
    sentences.extend(first.map(|id| format!("{id} still fails the check.")));
    if fix.effect.has_unsafe_row {
        sentences.push("But with this fix, not every row of the table is safe.".to_owned());
    }
    // Another rule of the store can protect the data, but leaves the tokens as they are.
    if first == Some(Property::TokenOrder.into()) {
        let repair = repair::of_symptoms("token-order", &[Symptom::UnorderedTokens]);
        sentences.push(format!("The usual fix for it (not checked): {repair}"));
    }
    sentences
}

/// The sentence for `Scope` about a fix whose check did not finish.
pub(crate) fn unfinished(check: &CheckResult, only: Option<PropertyId>) -> Option<String> {
    let applies = only.is_none_or(|id| check.advice.fix.violated.contains(&id));
    let arguments = applies.then(|| unchecked(check))??.arguments();
    Some(format!(
        "A limit stopped the check of whether `{arguments}` helps."
    ))
}

/// The best candidate whose check did not finish. There are two exceptions. Another variant's settings are not suggested against a
/// split vote, in which competing clients each get only some of the servers. A storage rule is not suggested if the table has already
/// checked it.
fn unchecked(check: &CheckResult) -> Option<&Candidate> {
    let advice = &check.advice.fix;
    let is_split = || explanation::is_split_vote(&check.properties[&advice.violated[0]]);
    let in_table = check
        .advice
        .storage
        .rule
        .map(|rule| format!("--fencing {rule}"));
    let candidate = advice.unchecked.as_ref().filter(|_| !is_split());
    candidate.filter(|candidate| Some(candidate.arguments()) != in_table)
}

/// What the changes mean for the application, in the model's words.
fn instructions(check: &CheckResult, candidate: &Candidate) -> Vec<String> {
    let described = check.plan.described();
    let instruction = |Change { key, value }: &Change| {
        let parameter = described.iter().find(|known| known.key == *key)?;
        let summary = parameter.summary.trim_end_matches('.');
        let summary = (!summary.is_empty()).then(|| format!("`{key}`: {summary}."));
        let instruction = parameter
            .instructions
            .get(value.as_ref()?.trim_matches('"'));
        summary
            .into_iter()
            .chain(instruction.cloned())
            .reduce(|first, next| first + " " + &next)
    };
    candidate.changes.iter().filter_map(instruction).collect()
}

/// Whether the search for a fix has found nothing. An accepted or harmless violation does not need a fix.
pub(crate) fn is_missing(check: &CheckResult) -> bool {
    let advice = &check.advice.fix;
    advice.checked.is_none()
        && (check.properties()).any(|row| advice.violated.contains(&row.id) && !row.is_accepted())
}

/// If a violation does not have a checked fix, returns the reason and the usual repair.
pub(crate) fn missing(check: &CheckResult) -> Vec<String> {
    let (advice, plan) = (&check.advice.fix, &check.plan);
    if !is_missing(check) {
        return Vec::new();
    }
    let mut variants = plan.file.as_deref().into_iter().flat_map(|it| &it.variants);
    let reason = if advice.unchecked.is_some() {
        "the search for a fix did not finish"
    } else if plan.model.storage.is_some() {
        "no `--fencing` rule of this storage helps"
    } else if !is_built_in(&plan.origin)
        && plan
            .described()
            .iter()
            .any(|known| !known.choices.is_empty())
    {
        "it does not help to change a single flag or choice, or to use the settings of a similar \
         variant"
    } else if variants.any(|it| Some(&it.name) != plan.variant.as_ref()) {
        "the search tries only the settings of the model's most similar variants"
    } else {
        "the model has no other variant whose settings could be tried"
    };
    let none = format!("None found: {reason}.");
    [none].into_iter().chain(usual_repair(check)).collect()
}

/// Returns the usual repair for the worst violation that the advice is about, if the counterexample shows what the design is missing.
pub(crate) fn usual_repair(check: &CheckResult) -> Option<String> {
    let violated = &check.advice.fix.violated;
    let worst = outcome::worst_row(check).filter(|row| violated.contains(&row.id));
    let row = worst.or_else(|| check.properties.get(violated.first()?))?;
    let repair = repair::of_symptoms(row.name(), &explanation::symptoms(row));
    (!repair.is_empty()).then(|| format!("The usual fix for {} (not checked): {repair}", row.id))
}

/// The commands that may lead to a fix of all violations of the check, or of the violation of the property `only`.
pub(crate) fn commands(
    check: &CheckResult,
    only: Option<PropertyId>,
    invocation: &Invocation,
) -> Vec<String> {
    let (advice, mut commands) = (&check.advice.fix, Vec::new());
    if only.is_some_and(|id| !advice.violated.contains(&id)) {
        return commands;
    }
    if let Some(candidate) = unchecked(check) {
        let named = check.plan.named_properties();
        let applies = |id: &PropertyId| candidate.plan.properties.contains(id);
        let named = Vec::from_iter(named.iter().copied().filter(applies));
        commands.push(invocation.with_accepted("check", &candidate.plan, &named));
    }
    if let Some(key) = &advice.margin_key {
        let row = &check.properties[&advice.violated[0]];
        // `margin` would try other durations, but a deadlock outlasts a lease of any length.
        if !explanation::symptoms(row).contains(&Symptom::Deadlock) {
            commands.push(invocation.margin(&row.plan, key, &advice.violated));
        }
    }
    commands
}

/// Returns a phrase such as "`--fencing reads` prevents that (checked)", for the tolerated violations of a check that passes.
pub(crate) fn of_tolerated(check: &CheckResult, tolerated: &[PropertyId]) -> Option<String> {
    let fix = check.advice.fix.checked.as_ref()?;
    let (candidate, effect) = (&fix.candidate, &fix.effect);
    let mut proved = tolerated.to_vec();
    proved.retain(|id| effect.proved.contains(id));
    let what = match proved.len() {
        0 => return None,
        count if count == tolerated.len() => "that".to_owned(),
        _ => names(&proved),
    };
    let mut text = format!("`{}` prevents {what} ({})", candidate.arguments(), how(fix));
    if !effect.worse.is_empty() {
        text += &format!(", but {}", price(fix, false));
    }
    if !effect.open.is_empty() {
        text += &format!(", and leaves {} unknown", names(&effect.open));
    }
    Some(text)
}

fn how(fix: &CheckedFix) -> &'static str {
    if fix.candidate.is_hypothetical {
        "checked, but no release has it"
    } else {
        "checked"
    }
}

/// Describes the fix of one variant briefly, for a list of several variants.
pub(crate) fn in_brief(check: &CheckResult) -> Option<String> {
    Some(checked(check.advice.fix.checked.as_ref()?, None))
}

/// Phrases a candidate as an instruction, such as "Check tokens on reads and writes" or "Turn on fenced, and set ttl to 8".
fn action(candidate: &Candidate) -> String {
    if candidate.options.is_empty() {
        let keys = candidate.changes.iter().map(|it| it.key.clone());
        return format!(
            "Take {} from another variant",
            joined(keys.collect(), "and")
        );
    }
    let phrase = |Change { key, value }: &Change| {
        let value = value.as_deref().unwrap_or_default().trim_matches('"');
        // Only `fencing` has known values. A parameter that the model defines itself means whatever the model's code says.
        let is_rule = key.ends_with(".fencing");
        let rule = Fencing::named(value).filter(|_| is_rule);
        match (rule, value) {
            (Some(rule), _) => rule_in_words(rule).to_owned(),
            (_, "issued") if is_rule => "let the database issue tokens".to_owned(),
            (_, "idempotency-key") if is_rule => "make the call idempotent".to_owned(),
            _ if is_rule => "make the write conditional".to_owned(),
            (_, "true") => format!("turn on {key}"),
            (_, "false") => format!("turn off {key}"),
            _ if value.starts_with('[') => format!("change {key}"),
            _ => format!("set {key} to {value}"),
        }
    };
    let phrases = Vec::from_iter(candidate.changes.iter().map(phrase));
    fencepost_trace::capital(&phrases.join(", and "))
}

fn rule_in_words(rule: Fencing) -> &'static str {
    match rule {
        Fencing::Off => "accept every write",
        Fencing::On => "check tokens on writes",
        Fencing::Reads => "check tokens on reads and writes",
        Fencing::Strict => "accept each token for one write only",
        Fencing::Cas => "compare versions on writes",
        Fencing::Owner => "check the lock in the same step as the write",
        Fencing::Ask => "ask the lock service before each write",
    }
}

/// Returns a text such as "`--fencing reads` (checked). With it, no update is lost. It breaks no other property." If `explained`
/// gives the check that is being fixed, the text also explains the new violations and the bounds.
///
/// The price comes first, because a long field is cut at its end.
fn checked(fix: &CheckedFix, explained: Option<&CheckResult>) -> String {
    let (candidate, effect) = (&fix.candidate, &fix.effect);
    let mut text = format!("`{}` ({}).", candidate.arguments(), how(fix));
    if !effect.worse.is_empty() {
        text += &format!(" The price: {}.", price(fix, explained.is_some()));
    }
    let claims = verdict_words::claims(&effect.proved, &candidate.plan.model.program);
    text += &format!(" With it, {claims}");
    match explained {
        _ if effect.bounds.is_empty() => {}
        Some(check) if effect.bounds == check.bounds() => text += ", within the same bounds",
        Some(_) => text += &format!(", within bounds ({})", effect.bounds.join("; ")),
        None => text += ", within bounds",
    }
    text += if effect.worse.is_empty() {
        ". It breaks no other property."
    } else {
        "."
    };
    text += match fix.with_pause {
        Some(Assessment::Holds) if effect.proved.contains(&Property::LostUpdate.into()) => {
            " With one pause added, no update is lost either."
        }
        Some(Assessment::Holds) => " With one pause added, there is no violation either.",
        Some(_) => " But one pause still causes a violation.",
        None if candidate.plan.lacks_pauses() => " This fix was not checked with pauses.",
        None => "",
    };
    for (label, properties) in [
        ("Not fixed", &effect.remaining),
        ("Still unknown", &effect.open),
        ("No longer checked", &effect.lapsed),
    ] {
        if !properties.is_empty() {
            text += &format!(" {label}: {}.", names(properties));
        }
    }
    text
}

/// Lists what the fix makes worse, as in "it violates stuck-lock and work-done; token-order no longer applies". With `explains`, each
/// violated property is followed by its meaning.
fn price(fix: &CheckedFix, explains: bool) -> String {
    let program = &fix.candidate.plan.model.program;
    let (mut violated, mut losses) = (Vec::new(), Vec::new());
    for &(id, assessment) in &fix.effect.worse {
        match assessment {
            Assessment::Violated if id.is_goal(program) => {
                losses.push(format!("{id} becomes unreachable"));
            }
            Assessment::Violated if explains => {
                violated.push(format!("{id} ({})", brief_violation(id, program)));
            }
            Assessment::Violated => violated.push(id.to_string()),
            Assessment::Vacuous => losses.push(format!("the check of {id} becomes vacuous")),
            Assessment::Inapplicable => losses.push(format!("{id} no longer applies")),
            _ => losses.push(format!("{id} becomes unknown")),
        }
    }
    if !violated.is_empty() {
        losses.insert(0, format!("it violates {}", joined(violated, "and")));
    }
    losses.join("; ")
}

fn names(properties: &[PropertyId]) -> String {
    joined(properties.iter().map(ToString::to_string).collect(), "and")
}
