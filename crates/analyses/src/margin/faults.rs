//! Finds the faults that are enough for a violation, by turning the others off.

use std::collections::VecDeque;

use fencepost_check::CheckResult;
use fencepost_loader::Override;
use fencepost_semantics::property::PropertyId;
use indexmap::IndexSet;

use super::plan::{Plan, with_setting};
use super::schedule::sketch_of;
use super::trials::Trials;
use super::verdict::Probe;

/// The values of a fault that is off.
const OFF: [&str; 3] = ["none", "0", "false"];

/// The built-in faults by the last part of their key, in the order in which they are turned off. A counterexample has the
/// fewest counted faults, so those go first.
const KINDS: [(&str, &str); 13] = [
    ("pauses", "pauses"),
    ("crash", "crashes"),
    ("restart", "restarts"),
    ("partition", "partitions"),
    ("duplicates", "duplicates"),
    ("lost-answers", "lost answers"),
    ("loss", "lost requests"),
    ("jump", "clock jumps"),
    ("reorder", "reordering"),
    ("offset", "clock offsets"),
    ("rate", "clock drift"),
    ("drift", "clock drift"),
    ("delay", "message delay"),
];

/// A fault that a configuration allows.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Fault {
    pub(super) key: String,
    /// Its position in [`KINDS`], unless the model declares it.
    kind: Option<usize>,
}

impl Fault {
    /// A setting such as `network.partition.length` belongs to the fault `network.partition`.
    fn of(setting: &str) -> Fault {
        let parts = Vec::from_iter(setting.split('.'));
        let kind = |part: &str| KINDS.iter().position(|it| it.0 == part);
        let last = parts.iter().rposition(|it| kind(it).is_some());
        let last = last.unwrap_or(parts.len() - 1);
        Fault {
            key: parts[..=last].join("."),
            kind: kind(parts[last]),
        }
    }

    /// The settings that turn it off, the preferred one first.
    fn turned_off(&self) -> Vec<Override> {
        let (table, name) = self.key.rsplit_once('.').unwrap_or_default();
        let (name, values): (_, &[_]) = match name {
            "reorder" => (name, &["false"]),
            "jump" => (name, &["{ahead=0,times=0}"]),
            "offset" => (name, &["0"]),
            "rate" | "drift" => ("drift", &["0"]),
            // Other keys of the network can require a delay, which is then as short as possible.
            "delay" => (name, &["none", "0"]),
            _ => (name, &["none"]),
        };
        values
            .iter()
            .flat_map(|it| Override::parse(&format!("{table}.{name}={it}")))
            .collect()
    }

    pub(super) fn is_of_clocks(&self) -> bool {
        self.key.starts_with("clock.")
    }

    /// "lost requests (network.lock.loss)".
    pub(super) fn describe(&self) -> String {
        match self.kind {
            Some(kind) => format!("{} ({})", KINDS[kind].1, self.key),
            None => format!("the fault {}", self.key),
        }
    }
}

impl Plan<'_> {
    /// The faults that a check allows.
    pub(super) fn faults(&self, check: &CheckResult) -> Vec<Fault> {
        let settings = self.file.settings(self.variant, &check.plan.overrides);
        let all = settings.iter().flat_map(fencepost_loader::Settings::faults);
        let allowed = all.filter(|(key, value)| {
            !OFF.contains(&value.trim_matches('"')) && !key.ends_with(".under-way")
        });
        // Pauses can be on without a key.
        let pauses = check.plan.model.has_pauses().then_some("adversary.pauses");
        let mut faults: IndexSet<_> = allowed
            .map(|it| it.0)
            .chain(pauses)
            .map(Fault::of)
            .collect();
        faults.sort_by_key(|it| it.kind);
        Vec::from_iter(faults)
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
            let mut settings = fault.turned_off().into_iter();
            settings.find_map(|it| {
                self.check_for(&with_setting(overrides, it), &[property])
                    .ok()?
            })
        };
        // The faults that the reported counterexample does not use need no search.
        let mut used = Vec::new();
        for fault in self.faults(check) {
            match without(&overrides, &fault) {
                Some(plan) if sketch.is_some_and(|it| it.replays(&plan.model.program)) => {
                    overrides = plan.overrides;
                }
                _ => used.push(fault),
            }
        }
        let mut needed = Vec::new();
        // A search that was cut off gets a second turn, when fewer faults may be left.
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
