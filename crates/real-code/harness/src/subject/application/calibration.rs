//! Calibrates the test of an application with runs that have no faults: first without any copy, then with one copy, and then with all.
//!
//! These runs make sure that a pass means something: some check must fail before the program has run, and each copy must be able to
//! make all checks pass. They also measure the `Baseline`, which includes the time that the work takes.
//!
//! A *copy* is one running instance of the application under test, and a *lone* copy runs without the other copies. A *check* is the
//! user's query or command that examines the data after a run. The *period* is how often the program looks for work. A *lane* is the
//! set of servers and processes that one thread of the test uses. Its *spares* are further lanes with their own servers.

use std::collections::BTreeMap;

use fencepost_document::collections::IntoTree;

use super::checks::{self, CheckResult, refusals};
use super::comparison::PassingRuns;
use super::driver::Timing;
use super::runs::conduct;
use super::shortcut::Shortcut;
use super::usual::Usual;
use super::writes::Targets;
use super::{ApplicationTest, second_copy};
use crate::application::{Baseline, Check};
use crate::error::{Error, Result};
use crate::names::worker_name;
use crate::runner::lane::Lane;
use crate::runner::record::Record;
use crate::schedule::Schedule;
use crate::server::ending;
use crate::time::{Millis, shown_duration};

/// If `recovery` is not stated, a lone copy must pass the checks within this many cycles. A cycle is one lease plus one period.
const MOST_CYCLES: Millis = 8;

struct LoneRun {
    copy: usize,
    record: Record,
    results: Vec<CheckResult>,
}

impl LoneRun {
    fn of(test: &ApplicationTest, lane: &mut Lane, copy: usize, timing: Timing) -> Result<LoneRun> {
        let record = test.run_copies(lane, &Schedule::of_copies(copy + 1), timing, Some(copy))?;
        if record.early_end.is_some() {
            return Err(lane.workers[copy].error(&format!(
                "reached the limit of steps after {}, running alone. Give it less data, or a shorter lease and period.",
                shown_duration(record.now)
            )));
        }
        if let Some(exit) = record
            .exits
            .first()
            .filter(|it| !it.status.success() && record.exchanges.is_empty())
        {
            let conduct = format!(
                "{} before it sent a request, running alone.{}",
                ending(exit.status),
                refusals(&record)
            );
            return Err(lane.workers[copy].error(&conduct));
        }
        let results = checks::run_all(test, lane, record.now)?;
        Ok(LoneRun {
            copy,
            record,
            results,
        })
    }

    /// Fails unless all checks have passed.
    fn require_pass(&self, lane: &Lane, advice: &str) -> Result<()> {
        let Some(CheckResult { check, seen, .. }) = self.results.iter().find(|it| !it.has_passed)
        else {
            return Ok(());
        };
        Err(Error::new(format!(
            "the check `{}` fails after copy {} has run alone for {}, without a fault\n  Expected:  {}\n  Seen:      {seen}\n  \
             {advice}\n  {}",
            check.name,
            worker_name(self.copy),
            shown_duration(self.record.now.next_multiple_of(1000)),
            check.expected(),
            conduct(lane, self.copy, &self.record),
        )))
    }
}

/// Runs the calibration, and returns the test with the measurements filled in.
pub(super) fn calibrate(test: &ApplicationTest, lane: &mut Lane) -> Result<ApplicationTest> {
    let failing_at_first = failing_after_setup(test, lane)?;
    let (work, first) = time_work(test, lane)?;
    let test = ApplicationTest {
        setup_inputs: test.find_setup_inputs(lane)?.map(Into::into),
        ..test.clone()
    };
    let test = &test.with_late_imports(lane, timing_of_work(&test, work), &first.record)?;
    let application = test.application;
    // To take over, a rival must wait for the lease to expire and for its next period, and must then do the work.
    let takeover = application.lease + application.every + work;
    let recovery = test.options.stated_recovery().unwrap_or(takeover);
    let mut baseline = Baseline {
        work,
        pause: takeover.max(recovery),
        recovery,
        failing_at_first,
        ..Baseline::default()
    };
    first
        .results
        .iter()
        .try_for_each(|it| it.require_evidence(&baseline))?;
    if baseline.failing_at_first.is_empty() {
        return Err(Error::new(
            "all checks pass before the program has run, so a program that does nothing would pass the test\n  \
             Add a check that the work is done, and let `setup` leave some work to do.",
        ));
    }
    let failing_again = failing_after_setup(test, lane)?;
    if let Some(check) = baseline
        .failing_at_first
        .keys()
        .find(|it| !failing_again.contains_key(*it))
    {
        return Err(Error::new(format!(
            "the check `{}` still passes after the servers were emptied, so it sees what an earlier run has left\n  \
             Let the program and the check keep their files in $FENCEPOST_DIR.",
            check.name
        )));
    }

    let test = &ApplicationTest {
        baseline: baseline.clone(),
        ..test.clone()
    };
    let (copies, longest) = (test.options.most_workers(), test.longest_timing(None));
    let advice = format!(
        "The check passed after copy A had run for {}. Each copy must be able to do the work \
         alone, and a check must keep passing once the work is done.",
        shown_duration(work)
    );
    let all = Schedule::of_copies(copies);
    // `Some(0)` runs only copy A. `records` gets one lone run for each copy.
    let mut records = vec![test.run_copies(lane, &all, longest, Some(0))?];
    require_request(lane, 0, &records[0])?;
    // The other copies run on other servers, so that their requests share no port or path with A's requests.
    lane.with_spares(copies - 1, |_, spares| {
        (1..).zip(spares).try_for_each(|(copy, spare)| {
            let run = LoneRun::of(test, spare, copy, longest)?;
            run.require_pass(spare, &advice)?;
            require_request(spare, copy, &run.record)?;
            records.push(run.record);
            Ok(())
        })
    })?;
    let exchanges = records[1].exchanges.iter();
    let idle = exchanges.filter(|it| it.point.at.time >= work);
    baseline.idle_patterns = idle.map(|it| it.pattern.clone()).into_set();
    baseline.lone_requests = second_copy::lone_requests(test, lane, &records)?;

    let together = test.run_copies(lane, &all, test.timing(None), None)?;
    let passes_together = together.early_end.is_none()
        && checks::run_all(test, lane, together.now)?
            .iter()
            .all(|it| it.has_passed);
    let writes = together
        .exchanges
        .iter()
        .filter(|it| it.is_write && it.point.at.time < work);
    baseline.has_several_writers = writes.map(|it| it.point.worker).into_set().len() > 1;
    let mut checked = Targets::default();
    first
        .results
        .iter()
        .for_each(|it| checked.merge(&it.targets));
    let mut test = ApplicationTest {
        passing: PassingRuns::of(&records, passes_together.then_some(&together), work).into(),
        shortcut: Shortcut::for_lone_runs(&records),
        checked,
        baseline,
        usual: Usual::of(&records, work),
        ..test.clone()
    };
    test.standbys = test.find_standbys(lane, &all, &together)?;
    Ok(test)
}

fn require_request(lane: &Lane, copy: usize, record: &Record) -> Result<()> {
    if record.exchanges.is_empty() {
        Err(lane.workers[copy].error(&format!(
            "sent no request to the servers in `[servers]`, so the test cannot inject any \
             fault.{}",
            refusals(record)
        )))
    } else {
        Ok(())
    }
}

/// Runs `setup` and then the checks, without any copy. Returns the checks that fail, each with what it has seen.
fn failing_after_setup(
    test: &ApplicationTest,
    lane: &mut Lane,
) -> Result<BTreeMap<&'static Check, String>> {
    test.set_up(lane)?;
    let results = checks::run_all(test, lane, 0)?.into_iter();
    Ok(results
        .filter(|it| !it.has_passed)
        .map(|it| (it.check, it.seen))
        .into_map())
}

/// The run ends just before the next period begins.
fn timing_of_work(test: &ApplicationTest, work: Millis) -> Timing {
    Timing {
        every: Some(test.application.every),
        recovery: work,
        end: Some(work - 1),
        ..Timing::default()
    }
}

/// Doubles the length of a lone run, starting from one period, until all checks pass. Returns that length and the run.
fn time_work(test: &ApplicationTest, lane: &mut Lane) -> Result<(Millis, LoneRun)> {
    let application = test.application;
    let limit = test
        .options
        .stated_recovery()
        .unwrap_or(MOST_CYCLES * (application.lease + application.every));
    let mut work = application.every.min(limit);
    loop {
        let run = LoneRun::of(test, lane, 0, timing_of_work(test, work))?;
        let advice = "Correct the check, `setup` or the program. If the work needs more time, \
             set `recovery` to a longer time than the work takes.";
        match run.require_pass(lane, advice) {
            Err(_) if work < limit => work = limit.min(2 * work),
            result => return result.map(|()| (work, run)),
        }
    }
}
