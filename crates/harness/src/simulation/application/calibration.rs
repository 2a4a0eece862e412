//! The runs without faults that make a pass mean something: no copy, one copy, and all of them.

use std::collections::BTreeSet;

use super::checks::{self, CheckResult, refusals};
use super::{run_copies, timing};
use crate::application::{Application, Baseline};
use crate::error::{Error, Result};
use crate::schedule::{Millis, Schedule, shown_duration, worker_name};
use crate::simulation::lane::Lane;
use crate::simulation::record::Record;
use crate::simulation::run::Timing;
use crate::simulation::worker::ending;

/// Without `recovery`, a lone copy gets so many times a lease and a period to pass the checks.
const MOST_CYCLES: Millis = 8;

struct LoneRun {
    copy: usize,
    record: Record,
    results: Vec<CheckResult>,
}

impl LoneRun {
    fn of(
        lane: &mut Lane<'_>,
        application: &'static Application,
        copy: usize,
        timing: Timing,
    ) -> Result<LoneRun> {
        let record = run_copies(
            lane,
            application,
            &Schedule::of_copies(2),
            timing,
            Some(copy),
        )?;
        if record.early_end.is_some() {
            return Err(lane.workers[copy].error(&format!(
                "reached the limit of steps after {}, running alone. Give it less data, or a shorter lease and period.",
                shown_duration(record.now)
            )));
        }
        let results = checks::run_all(lane, application, record.now)?;
        Ok(LoneRun {
            copy,
            record,
            results,
        })
    }

    /// Fails unless all checks have passed.
    fn require_pass(&self, lane: &Lane<'_>, advice: &str) -> Result<()> {
        let Some(CheckResult { check, seen, .. }) = self.results.iter().find(|it| !it.has_passed)
        else {
            return Ok(());
        };
        let (conduct, output) = match self.record.exits.first() {
            Some(exit) => (ending(exit.status), exit.output.clone()),
            None => (
                "kept running".to_owned(),
                lane.workers[self.copy].output_tail(),
            ),
        };
        Err(Error::new(format!(
            "the check `{}` fails after copy {} has run alone for {}, without a fault\n  Expected:  {}\n  Seen:      {seen}\n  \
             {advice}\n  The copy {conduct}.{}{output}",
            check.name,
            worker_name(self.copy),
            shown_duration(self.record.now.next_multiple_of(1000)),
            check.expected(),
            refusals(&self.record),
        )))
    }
}

pub(in crate::simulation) fn calibrate(
    lane: &mut Lane<'_>,
    application: &'static Application,
) -> Result<Baseline> {
    checks::set_up(lane, application)?;
    let untouched = checks::run_all(lane, application, 0)?;
    let (work, first) = time_work(lane, application)?;
    let pause = application.lease + application.every + work;
    let mut baseline = Baseline {
        work,
        pause,
        recovery: application.recovery.unwrap_or(pause),
        ..Baseline::default()
    };
    for (before, after) in untouched.iter().zip(&first.results) {
        if !before.has_passed {
            baseline.failing_at_first.insert(before.check);
            baseline
                .verbose_checks
                .extend(after.error.as_ref().map(|_| after.check));
        }
        after.require_evidence(&baseline)?;
    }
    if baseline.failing_at_first.is_empty() {
        return Err(Error::new(
            "all checks pass before the program has run, so a program that does nothing would pass the test\n  \
             Add a check that the work is done, and let `setup` leave some work to do.",
        ));
    }
    if first.record.exchanges.is_empty() {
        return Err(lane.workers[0].error(&format!(
            "sent no request to the servers in `[servers]`, so no fault can strike it.{}",
            refusals(&first.record)
        )));
    }

    let usual = timing(application, &baseline, None);
    let longest = Timing {
        recovery: pause + baseline.recovery,
        ..usual
    };
    let second = LoneRun::of(lane, application, 1, longest)?;
    let advice = format!(
        "It passed after {} of copy A. A check must keep passing once the work is done, whichever copy does it.",
        shown_duration(work)
    );
    second.require_pass(lane, &advice)?;
    let idle = second
        .record
        .exchanges
        .iter()
        .filter(|it| it.point.at.time >= work);
    baseline.idle_patterns = idle.map(|it| it.pattern.clone()).collect();

    let copies = lane.options.most_workers();
    let together = run_copies(lane, application, &Schedule::of_copies(copies), usual, None)?;
    (0..copies)
        .try_for_each(|it| require_start(lane, it, &together, [&first.record, &second.record]))?;
    Ok(baseline)
}

/// Doubles the length of a lone run, from one period, until all checks pass.
fn time_work(lane: &mut Lane<'_>, application: &'static Application) -> Result<(Millis, LoneRun)> {
    let limit = application
        .recovery
        .unwrap_or(MOST_CYCLES * (application.lease + application.every));
    let mut work = application.every.min(limit);
    loop {
        // It ends just before the next period begins.
        let timing = Timing {
            every: Some(application.every),
            recovery: work,
            end: Some(work - 1),
            ..Timing::default()
        };
        let run = LoneRun::of(lane, application, 0, timing)?;
        let advice = "Correct the check, `setup` or the program. If the work takes longer, set `recovery` to more than that.";
        match run.require_pass(lane, advice) {
            Err(_) if work < limit => work = limit.min(2 * work),
            result => return result.map(|()| (work, run)),
        }
    }
}

/// A copy may exit because a server says that the lock is taken. One that fails although it has seen only what a lone
/// copy sees, or that sends nothing, is stopped by something on this machine.
fn require_start(
    lane: &Lane<'_>,
    copy: usize,
    together: &Record,
    alone: [&Record; 2],
) -> Result<()> {
    let exit = together.exits.iter().find(|it| it.copy == copy);
    let first_exchanges = |record: &'_ Record, copy: usize| -> BTreeSet<String> {
        let exit = record.exits.iter().find(|it| it.copy == copy);
        let exchanges = record.exchanges.iter().filter(|it| it.point.worker == copy);
        exchanges
            .filter(|it| exit.is_none_or(|exit| it.point.at < exit.at))
            .map(|it| it.text.clone())
            .collect()
    };
    let (seen, usual) = (
        first_exchanges(together, copy),
        &first_exchanges(alone[0], 0) | &first_exchanges(alone[1], 1),
    );
    let fails_alone = alone
        .iter()
        .flat_map(|it| &it.exits)
        .any(|it| !it.status.success());
    let output = exit.map_or_else(|| lane.workers[copy].output_tail(), |it| it.output.clone());
    let conduct = match exit {
        Some(exit) if !exit.status.success() && !fails_alone && seen.is_subset(&usual) => {
            ending(exit.status)
        }
        _ if output.contains("already in use") && (exit.is_some() || seen.is_subset(&usual)) => {
            "found its address in use".to_owned()
        }
        _ if seen.is_empty() && !usual.is_empty() => "sent no request".to_owned(),
        _ => return Ok(()),
    };
    Err(Error::new(format!(
        "copy {} cannot start beside another copy: it {conduct}.\n  \
         The copies share this machine. Let each listen on $PORT, and keep its own files in $TMPDIR.{output}",
        worker_name(copy)
    )))
}
