//! Finds a small set of faults that is enough for a violation, so that `margin` can name the cause. It turns off one fault at a
//! time, and leaves the fault off if the property is still violated.
//!
//! A *key* is the dotted name of a setting, such as `network.lock.loss`. A *declared* fault is defined by the model's own code. A
//! *sketch* is the events of a counterexample without their times.

use std::collections::{BTreeSet, VecDeque};

use fencepost_check::CheckResult;
use fencepost_language::program::faults::FaultKind::{self, *};
use fencepost_loader::{Override, Settings};
use fencepost_semantics::property::PropertyId;

use super::plan::{Plan, with_setting};
use super::schedule::sketch_of;
use super::trials::Trials;
use super::verdict::Probe;

/// Returns the first part of a fault's keys, and the names that can end them. `clock.rate` is another way to write a drift.
fn keys(kind: FaultKind) -> (&'static str, &'static [&'static str]) {
    match kind {
        Declared => ("adversary", &[]),
        Pause => ("adversary", &["pauses"]),
        Crash => ("adversary", &["crash"]),
        Restart => ("adversary", &["restart"]),
        Partition => ("network", &["partition"]),
        Duplicate => ("network", &["duplicates"]),
        LostAnswer => ("network", &["lost-answers"]),
        LostRequest => ("network", &["loss"]),
        ClockJump => ("clock", &["jump"]),
        Reordering => ("network", &["reorder"]),
        ClockOffset => ("clock", &["offset"]),
        ClockDrift => ("clock", &["drift", "rate"]),
        MessageDelay => ("network", &["delay"]),
    }
}

/// A fault that a configuration allows. A counterexample has the fewest counted faults, so those sort first.
#[derive(Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Fault {
    kind: FaultKind,
    pub(super) key: String,
}

impl Fault {
    /// The fault of a setting, if it has this kind. `network.partition.length` belongs to `network.partition`.
    fn of(setting: &str, kind: FaultKind) -> Option<Fault> {
        let (table, names) = keys(kind);
        let parts = Vec::from_iter(setting.split('.'));
        let last = parts.iter().rposition(|part| names.contains(part))?;
        let key = parts[..=last].join(".");
        (parts[0] == table).then_some(Fault { kind, key })
    }

    /// Returns the settings that turn this fault off, with the preferred setting first.
    fn turned_off(&self) -> impl Iterator<Item = Override> {
        let (table, name) = self.key.rsplit_once('.').unwrap_or_default();
        let (name, values): (_, &[_]) = match self.kind {
            Reordering => (name, &["false"]),
            ClockJump => (name, &["{ahead=0,times=0}"]),
            ClockOffset => (name, &["0"]),
            ClockDrift => ("drift", &["0"]),
            // Other keys of the network can require a delay, which is then as short as possible.
            MessageDelay => (name, &["none", "0"]),
            _ => (name, &["none"]),
        };
        (values.iter()).flat_map(move |value| Override::parse(&format!("{table}.{name}={value}")))
    }

    /// "lost requests (network.lock.loss)".
    pub(super) fn describe(&self) -> String {
        match self.kind {
            Declared => format!("the fault {}", self.key),
            kind => format!("{} ({})", kind.label(), self.key),
        }
    }
}

impl Plan<'_> {
    /// The faults that a check allows, by the keys that turn them on.
    fn faults(&self, check: &CheckResult, property: PropertyId) -> BTreeSet<Fault> {
        let (program, overrides) = (&check.plan.model.program, &check.plan.overrides);
        let settings = self.file.settings(self.variant, overrides);
        let stated = settings.iter().flat_map(Settings::faults);
        // Pauses can be on without a key.
        let stated = stated.map(|(key, _)| key).chain(["adversary.pauses"]);
        let kinds = program.faults();
        let built_in = stated.filter_map(|setting| {
            let all = kinds.iter().flat_map(|(kind, _)| Fault::of(setting, *kind));
            all.max_by_key(|fault| fault.key.len())
        });
        let declared = program.affected_by(Declared).map(|target| Fault {
            kind: Declared,
            key: format!("adversary.{}", target.name),
        });
        let changes_nothing = |setting| {
            let plan = self.check_for(&with_setting(overrides, setting), &[property]);
            matches!(plan, Ok(Some(plan)) if plan.model.program == *program)
        };
        let mut faults = BTreeSet::from_iter(built_in.chain(declared));
        faults.retain(|fault| program.allows(fault.kind));
        // A key can be off although another has turned its kind on.
        faults.retain(|fault| !fault.turned_off().any(changes_nothing));
        faults
    }

    /// Some faults of a check with which the property is still violated when all others are off.
    pub(super) fn sufficient_faults<E>(
        &self,
        check: &CheckResult,
        property: PropertyId,
        trials: &mut Trials<E>,
    ) -> Result<Vec<Fault>, E> {
        let (mut overrides, sketch) = (check.plan.overrides.clone(), sketch_of(check));
        let without = |overrides: &[Override], fault: &Fault| {
            fault.turned_off().find_map(|setting| {
                self.check_for(&with_setting(overrides, setting), &[property])
                    .ok()?
            })
        };
        // The faults that the reported counterexample does not use need no search.
        let mut used = Vec::new();
        for fault in self.faults(check, property) {
            match without(&overrides, &fault) {
                Some(plan) if sketch.is_some_and(|it| it.replays(&plan.model.program)) => {
                    overrides = plan.overrides;
                }
                _ => used.push(fault),
            }
        }
        let mut needed = Vec::new();
        // If a limit stops the search without a fault, the fault gets a second turn, when fewer faults may be left. The flag in each
        // pair is true for the first turn.
        let mut turns = VecDeque::from_iter(used.into_iter().map(|it| (it, true)));
        while let Some((fault, is_first)) = turns.pop_front() {
            trials.begin_question();
            let check = without(&overrides, &fault).map(|it| trials.refute(it, None));
            match check.transpose()?.flatten() {
                Some(it) if Probe::of(&it) == Probe::Violated => {
                    overrides.clone_from(&it.plan.overrides);
                }
                Some(it) if it.cut_off().is_some() && is_first && !turns.is_empty() => {
                    turns.push_back((fault, false));
                }
                _ => needed.push(fault),
            }
        }
        Ok(needed)
    }
}
