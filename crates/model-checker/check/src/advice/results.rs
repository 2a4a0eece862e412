//! [`Advice`] holds the results of the searches that run after the exit code is decided, such as the search for a fix.
//!
//! A *harm* is a violation that damages data or repeats an effect. A *note* is a finding that does not fail a check. A check with
//! `--storage` has a *table* with one row for each single fault. Its first column has the results as configured, and its second
//! column has the results with a better *rule*, which is the way in which the storage rejects writes (`--fencing`). A *hypothetical*
//! variant describes a repair or a defect that no release of the real system has.

use std::sync::Arc;

use fencepost_document::wording::for_a_shell;
use fencepost_loader::{Change, Override};
use fencepost_search::Limit;
use fencepost_semantics::property::PropertyId;

use crate::advice::try_faults::table::FaultTable;
use crate::plan::arguments;
use crate::table::storage::answer::{Cell, StorageTable};
use crate::verdict::assessment::Assessment;
use crate::verdict::searched::Searched;
use crate::{CheckPlan, WithoutLock};

/// Everything that a report shows beyond the decision. A part is empty if it was not searched for.
#[derive(Debug, Default)]
pub struct Advice {
    pub fix: FixAdvice,
    pub storage: StorageAdvice,
    /// The check of the variant that `--compare` names, for the properties that have a counterexample.
    pub compared: Option<Box<Searched>>,
    /// The result of `--try-faults`.
    pub fault_table: Option<FaultTable>,
}

/// The advice beside the table of a storage.
#[derive(Debug, Default)]
pub struct StorageAdvice {
    /// The table of a check whose verdicts have failed.
    pub table: Option<StorageTable>,
    /// The rule of the second column. It is present only if a cell of the first column does not pass.
    pub rule: Option<&'static str>,
    /// The second column, with one cell for each row. It is empty without a rule.
    pub with_rule: Vec<Cell>,
    /// Whether the lock excludes others and stays available, without any fault.
    pub lock: Cell,
    /// The options that repair the lock, if it is broken without any fault.
    pub repair: Vec<Override>,
    /// The user's options that break the lock with the configured faults.
    pub restored: Vec<Restored>,
    /// The limit or the interruption that has ended the searches for this advice.
    pub cut_off: Option<Limit>,
}

/// A parameter with the value that it has without the user's option.
#[derive(Debug)]
pub struct Restored {
    pub option: Override,
    /// The violated properties that hold once this value is restored.
    pub ends: Vec<PropertyId>,
}

/// What to do about the violations of a check.
#[derive(Debug, Default)]
pub struct FixAdvice {
    /// The violations that it is about.
    pub violated: Vec<PropertyId>,
    pub checked: Option<CheckedFix>,
    /// Without a fix: the best candidate whose check did not finish.
    pub unchecked: Option<Candidate>,
    /// Without a fix for a timed failure: a key that `margin` accepts.
    pub margin_key: Option<String>,
}

/// Settings with which a search has proved a violated property.
#[derive(Debug)]
pub struct CheckedFix {
    pub candidate: Candidate,
    pub effect: Effect,
    /// For a configuration without pauses, whether the harms that the fix prevents stay impossible if a client can pause.
    pub with_pause: Option<Assessment>,
}

impl CheckedFix {
    pub(crate) fn is_broken_by_pause(&self) -> bool {
        self.with_pause == Some(Assessment::Violated)
    }

    /// Returns a sort key, where lower is better. Surviving a pause matters most, and then leaving no failing violation.
    pub(crate) fn rank(&self) -> (bool, bool) {
        (self.is_broken_by_pause(), !self.effect.failing.is_empty())
    }
}

/// The user's configuration with some settings changed.
#[derive(Debug)]
pub struct Candidate {
    /// The check of all its properties.
    pub plan: Arc<CheckPlan>,
    /// The options that make the changes. Empty if only the plan's variant can make them, as with a change of code.
    pub options: Vec<Override>,
    /// The changed settings, with the most promising change first.
    pub changes: Vec<Change>,
    /// Whether a change comes from hypothetical variants alone.
    pub is_hypothetical: bool,
}

impl Candidate {
    /// What to add to the command line: "--fencing reads".
    pub fn arguments(&self) -> String {
        let changes = match (&self.options[..], &self.plan.variant) {
            ([], Some(variant)) => format!("--variant {}", for_a_shell(variant)),
            (options, _) => Vec::from_iter(options.iter().map(arguments::option)).join(" "),
        };
        let accepted = self.plan.accepted.iter();
        changes + &String::from_iter(accepted.map(|id| format!(" --accept {id}")))
    }
}

/// What a fix changes.
#[derive(Clone, Debug)]
pub struct Effect {
    /// The violated properties that are proved with the fix. If one of them is a harm, the other proved harms are listed too.
    pub proved: Vec<PropertyId>,
    /// The bounds of the proofs.
    pub bounds: Vec<String>,
    /// Each property whose result gets worse with the fix, and its new assessment.
    pub worse: Vec<(PropertyId, Assessment)>,
    /// The violations that remain, except notes.
    pub remaining: Vec<PropertyId>,
    /// The required properties that stay unknown, although their search has finished.
    pub open: Vec<PropertyId>,
    /// The violated properties that become vacuous or no longer apply.
    pub lapsed: Vec<PropertyId>,
    /// The violations that fail the user's command with the fix.
    pub failing: Vec<PropertyId>,
    /// Whether a row of the storage's table keeps that command from passing.
    pub has_unsafe_row: bool,
    /// Present if the fix prevents the harm whatever the lock does.
    pub without_lock: Option<WithoutLock>,
}

impl Effect {
    pub(crate) fn new_failures(&self) -> Vec<PropertyId> {
        let violated = self.worse.iter().filter(|it| it.1 == Assessment::Violated);
        violated
            .map(|(id, _)| *id)
            .filter(|id| self.failing.contains(id))
            .collect()
    }

    pub(crate) fn flaws(&self) -> usize {
        self.worse.len() + self.remaining.len()
    }

    pub(crate) fn is_as_good_as(&self, other: &Effect) -> bool {
        other.proved.iter().all(|it| self.proved.contains(it))
            && self.bounds.iter().all(|it| other.bounds.contains(it))
            && self.worse.iter().all(|it| other.worse.contains(it))
            && self.remaining.iter().all(|it| other.remaining.contains(it))
    }
}
