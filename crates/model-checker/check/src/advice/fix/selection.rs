//! [`Selection`] checks the candidates for a fix in turn, and keeps the best fix.
//!
//! A *candidate* is the user's configuration (`own`) with some settings changed, and the `Assessor` runs its checks. A *rule* is a way
//! in which the storage protects its data, such as checking fencing tokens. A *source* is a variant of the model that does not expect
//! the violation, and so suggests changes. The *price* of a fix is the set of violations that it adds. A fix is *broken by a pause* if
//! the violation returns once a client can pause.

use std::sync::Arc;

use fencepost_loader::{Change, Override};

use super::assessor::Assessor;
use super::candidates::{Configuration, Source, is_of_system};
use super::{pause, switches};
use crate::advice::results::{Candidate, CheckedFix};
use crate::verdict::assessment::Assessment;

enum Trial {
    Fixes(Box<CheckedFix>),
    Refuted,
    Unfinished(Box<Candidate>),
}

#[derive(Default)]
pub(super) struct Selection {
    pub best: Option<CheckedFix>,
    /// The first candidate whose check has not finished.
    pub unchecked: Option<Candidate>,
}

impl Selection {
    /// Whether a better fix is still wanted: there is no fix yet, or a pause breaks the best fix.
    pub(super) fn is_open(&self) -> bool {
        self.best
            .as_ref()
            .is_none_or(CheckedFix::is_broken_by_pause)
    }

    /// Tries the storage's rules, the nearest variants, and then single flags and choices. `repair` has the options that repair the
    /// lock itself, if the lock is broken.
    pub(super) fn search(
        &mut self,
        own: &Configuration,
        repair: &[Override],
        assessor: &mut Assessor,
    ) {
        let repair = Vec::from_iter(repair.iter().map(|option| Change {
            key: option.key().to_owned(),
            value: Some(option.entry().node.value.written()),
        }));
        let mut rules = switches::rules(&own.check.plan);
        // If the lock is broken, only the first rule is tried, because no other rule makes up for a broken lock either.
        rules.truncate(if repair.is_empty() { rules.len() } else { 1 });
        self.try_changes(own, &[], rules.clone(), assessor);
        if !repair.is_empty()
            && self
                .best
                .as_ref()
                .is_some_and(|fix| !fix.effect.failing.is_empty())
        {
            self.try_changes(own, &repair, rules, assessor);
        }
        for source in own.nearest_sources() {
            if self.best.is_none() {
                self.try_variant(own, &source, assessor);
            }
        }
        if let Some(fix) = self.best.as_ref().filter(|fix| fix.is_broken_by_pause()) {
            let kept = fix.candidate.changes.clone();
            self.try_changes(own, &kept, own.defences_against_pauses(), assessor);
        }
        if self.is_open() {
            self.try_changes(
                own,
                &[],
                switches::flags_and_choices(&own.check.plan),
                assessor,
            );
        }
    }

    /// Tries each of the `changes` by itself, on top of the `kept` changes.
    fn try_changes(
        &mut self,
        own: &Configuration,
        kept: &[Change],
        mut changes: Vec<Change>,
        assessor: &mut Assessor,
    ) {
        changes.retain(|change| is_of_system(&change.key, &own.settings));
        let with_kept = |change: &Change| {
            let others = kept.iter().filter(|other| other.key != change.key);
            own.changed(&Vec::from_iter(others.chain([change]).cloned()))
        };
        for candidate in changes.iter().filter_map(with_kept) {
            match trial(own, candidate, assessor) {
                Trial::Fixes(fix) => self.offer(own, *fix, assessor),
                Trial::Unfinished(candidate) => _ = self.unchecked.get_or_insert(*candidate),
                Trial::Refuted => {}
            }
            // This rank means that no pause breaks the fix and no property fails with it, so no other candidate can rank better.
            if self
                .best
                .as_ref()
                .is_some_and(|fix| fix.rank() == (false, false))
            {
                break;
            }
        }
    }

    fn try_variant(&mut self, own: &Configuration, source: &Source, assessor: &mut Assessor) {
        let mut best: Option<CheckedFix> = None;
        for candidate in own.candidates(source) {
            match trial(own, candidate, assessor) {
                Trial::Fixes(fix) => {
                    best = best
                        .into_iter()
                        .chain([*fix])
                        .min_by_key(|fix| fix.effect.flaws());
                }
                Trial::Unfinished(mut candidate) if self.unchecked.is_none() => {
                    own.accept_price(source, &own.expected_price(source), &mut candidate);
                    self.unchecked = Some(*candidate);
                }
                Trial::Unfinished(_) | Trial::Refuted => {}
            }
            if best.as_ref().is_some_and(|fix| fix.effect.flaws() == 0) {
                break;
            }
        }
        if let Some(fix) = best {
            let mut fix = without_needless_settings(own, fix, assessor);
            own.accept_price(source, &fix.effect.new_failures(), &mut fix.candidate);
            fix.effect
                .failing
                .retain(|id| !fix.candidate.plan.accepted.contains(id));
            self.offer(own, fix, assessor);
        }
    }

    /// Completes the checks of a fix, and keeps the fix if it ranks better than the best fix so far.
    fn offer(&mut self, own: &Configuration, mut fix: CheckedFix, assessor: &mut Assessor) {
        decide(own, &mut fix, assessor);
        fix.with_pause = fix
            .with_pause
            .or_else(|| pause::assess(&fix, &own.check.plan, assessor));
        self.best = self
            .best
            .take()
            .into_iter()
            .chain([fix])
            .min_by_key(CheckedFix::rank);
    }
}

/// For a fix whose verdicts pass, runs the further checks that decide the exit code of the user's command. There are such checks only
/// with a storage or with `--deny-warnings`.
fn decide(own: &Configuration, fix: &mut CheckedFix, assessor: &mut Assessor) {
    let (asked, effect) = (&own.check.as_asked().plan, &mut fix.effect);
    let has_steps = asked.has_storage_table() || asked.denies_warnings;
    let is_unfinished = (effect.worse.iter()).any(|(_, now)| *now == Assessment::Unfinished);
    if !has_steps || asked.checks_expectations() || is_unfinished || !effect.failing.is_empty() {
        return;
    }
    let Some(plan) = own.command_with(&fix.candidate) else {
        return effect.add_open(asked.deciding.iter().copied());
    };
    match assessor.decide(&plan) {
        Some(check) => effect.add_decision(&check),
        None => effect.add_open(plan.properties.into_iter()),
    }
}

/// Drops each setting without which the fix is as good, the least promising first.
fn without_needless_settings(
    own: &Configuration,
    mut fix: CheckedFix,
    assessor: &mut Assessor,
) -> CheckedFix {
    for index in (0..fix.candidate.changes.len()).rev() {
        let mut rest = fix.candidate.changes.clone();
        rest.remove(index);
        if let Some(candidate) = own.changed(&rest)
            && let Trial::Fixes(smaller) = trial(own, candidate, assessor)
            && smaller.effect.is_as_good_as(&fix.effect)
        {
            fix = *smaller;
        }
    }
    fix
}

/// Checks one candidate, and compares its verdicts with the verdicts of the user's configuration.
fn trial(own: &Configuration, mut candidate: Candidate, assessor: &mut Assessor) -> Trial {
    let has_storage = candidate.plan.model.storage.is_some();
    if has_storage {
        let plan = Arc::make_mut(&mut candidate.plan);
        plan.properties
            .retain(|id| !plan.model.is_note(*id) || own.check.plan.requires(*id));
    }
    let (plan, goal) = (&candidate.plan, &own.goal);
    if !goal.needed().all(|id| plan.properties.contains(&id)) {
        return Trial::Refuted;
    }
    let after = assessor.check(plan, goal.needed().collect());
    let required = own
        .assessments
        .only(&plan.properties)
        .filter(|_| has_storage);
    let mut before = required.unwrap_or_else(|| own.assessments.clone());
    if goal.is_refuted(&before, &after) {
        return Trial::Refuted;
    }
    // A rule that protects the data without the lock is worth reporting even if the lock is too large to check its progress.
    if after.without_lock.is_some() && goal.needed().all(|id| after.get(id) == Assessment::Holds) {
        let effect = goal.effect(&before, &after, &plan.model);
        return Trial::Fixes(Box::new(CheckedFix {
            candidate,
            effect,
            with_pause: Some(Assessment::Holds),
        }));
    }
    if !after.is_complete() {
        return Trial::Unfinished(Box::new(candidate));
    }
    // With `--property` or a limit, the check has not said what holds without the candidate.
    let mut earlier = (*own.check.plan).clone();
    earlier.properties = before.missing(&earlier.model, &after);
    earlier.settings = own.settings.clone();
    if !earlier.properties.is_empty() && !has_storage {
        before.extend(&assessor.check(&earlier, Vec::new()), &earlier.properties);
        if goal.is_refuted(&before, &after) {
            return Trial::Refuted;
        }
        if !before.missing(&earlier.model, &after).is_empty() {
            return Trial::Unfinished(Box::new(candidate));
        }
    }
    let (mut effect, asked) = (goal.effect(&before, &after, &plan.model), &own.check.plan);
    effect.failing.retain(|id| !asked.accepted.contains(id));
    if asked.asked_by_name {
        effect.failing = after.violated().filter(|id| asked.requires(*id)).collect();
    }
    Trial::Fixes(Box::new(CheckedFix {
        candidate,
        effect,
        with_pause: None,
    }))
}
