//! The cutoffs that follow from the text of a program, before any search.
//!
//! A *cutoff* is a reason why a search leaves out some executions or cannot judge them. It prevents the proof of each property
//! that it affects.

use fencepost_language::failed_calls::timeout_in_handler;
use fencepost_language::program::clocks::Rate;
use fencepost_language::program::{CrashRule, PauseRule, Program};

use crate::interpreter::cutoff::Cutoff;
use crate::property::{CheckId, CheckSet, Monitors, Property, Workers};

/// The cutoffs that are known before any search and that apply to a check of the `asked` properties.
pub fn known_in_advance(program: &Program, asked: CheckSet) -> Vec<Cutoff> {
    let work = &program.annotations.work;
    let guards =
        [
            (Cutoff::InstantRange, program.instants_overflow()),
            (Cutoff::Snapshots, program.compares_snapshots()),
            (Cutoff::BufferedSnapshot, program.has_buffered_snapshots()),
            (
                Cutoff::PauseRules,
                depends_on_order(&program.adversary.pauses)
                    || crash_rules_compete(&program.adversary.crashes),
            ),
            (
                Cutoff::ClockDrift,
                program.timing.is_none()
                    && program.adversary.clocks.all.iter().any(|it| {
                        it.is_read && it.beats.iter().any(|phase| phase.rate != Rate::TRUE)
                    }),
            ),
            (
                Cutoff::MissingWant,
                asked.iter().any(CheckId::is_progress) && program.missing_want().is_some(),
            ),
            (
                Cutoff::InstantSection,
                asked.contains(Property::BeliefOverlap) && program.instant_section().is_some(),
            ),
            (Cutoff::UnclearHolder, program.unclear_holder().is_some()),
            (
                Cutoff::UndeclaredThread,
                Workers::are_read(asked) && !work.undeclared.is_empty(),
            ),
            (Cutoff::UnclearWork, !work.unclear.is_empty()),
            (
                Cutoff::UnnamedMark,
                asked.iter().any(CheckId::is_progress) && program.unnamed_mark().is_some(),
            ),
            (
                Cutoff::HandlerTimeout,
                timeout_in_handler(program).is_some(),
            ),
            (Cutoff::ReplicaRead, program.reads_at_some_replicas()),
            (Cutoff::Jobs, Property::has_untracked_jobs(program)),
            (
                Cutoff::Progress,
                Monitors::new(program, asked).lacks_loops(),
            ),
        ];
    let met = guards.into_iter().filter(|(_, is_met)| *is_met);
    met.map(|(cutoff, _)| cutoff).collect()
}

/// Whether a crash can be charged to a bounded rule that another machine needs, although a later rule allows it too.
fn crash_rules_compete(rules: &[CrashRule]) -> bool {
    rules.iter().enumerate().any(|(at, first)| {
        rules[at + 1..].iter().any(|later| {
            let shared = first.of.iter().filter(|it| later.of.contains(it)).count();
            first.stays_down == later.stays_down
                && first.count > Some(0)
                && later.count != Some(0)
                && (1..first.of.len()).contains(&shared)
        })
    })
}

/// Whether taking each pause from the first rule that has one left can lose an execution.
fn depends_on_order(rules: &[PauseRule]) -> bool {
    let rules: Vec<&PauseRule> = rules.iter().filter(|it| it.count != Some(0)).collect();
    let length = |rule: &PauseRule| rule.length.map_or(u32::MAX, u32::from);
    rules.iter().enumerate().any(|(at, first)| {
        rules[at + 1..].iter().any(|later| {
            let dominates = match first.count {
                None => length(first) >= length(later),
                Some(_) => {
                    first.length == later.length && first.of.iter().all(|it| later.of.contains(it))
                }
            };
            !dominates && first.of.iter().any(|it| later.of.contains(it))
        })
    })
}
