//! Makes sure that only the servers keep the copies apart.
//!
//! The copies share a machine, so a port or a lock on a file can shut one out, and hide a bug that several machines would
//! have. Copy A is therefore frozen at each of its requests, with all that it holds on this machine. Each further copy gets
//! servers of its own, must come to send that request too, and is frozen there in turn.
//!
//! A *copy* is one running instance of the application under test, and a *lone* copy runs without the other copies. To *freeze* a copy
//! is to stop advancing its run, while its process stays alive. A *lane* is the set of servers and processes that one thread of the
//! test uses. Its *spares* are further lanes with their own servers. The *pattern* of a request is the part of its text that it shares
//! with its repetitions.

use super::ApplicationTest;
use super::driver::Copies;
use super::environment::share_files;
use super::expected_request::{LoneRuns, patterns};
use super::plan::distinct_exchanges;
use super::runs::conduct;
use crate::application::{ExpectedRequest, LoneRequest};
use crate::error::{Error, Result};
use crate::names::worker_name;
use crate::runner::lane::Lane;
use crate::runner::pool::Pool;
use crate::runner::record::{Exchange, Record};
use crate::runner::run::Run;
use crate::runner::worker::shortened;
use crate::schedule::Schedule;
use crate::time::Millis;

/// The requests in the lone run of another copy that correspond to a request of A. If that run has no request with the same pattern,
/// perhaps because the request contains the copy's name, any of its requests may correspond.
fn counterparts<'a>(request: &Exchange, lone: &'a Record, work: Millis) -> Vec<&'a Exchange> {
    let exchanges = lone.exchanges.iter();
    match request.most_alike(exchanges.filter(|it| it.pattern == request.pattern)) {
        Some(most_alike) => vec![most_alike],
        None => distinct_exchanges(&Vec::from_iter(&lone.exchanges), work),
    }
}

/// Lists the distinct requests of A, each with what the other copies must send. `records` has a lone run of each copy.
pub(super) fn lone_requests(
    test: &ApplicationTest,
    lane: &mut Lane,
    records: &[Record],
) -> Result<Vec<LoneRequest>> {
    let (work, all) = (test.baseline.work, Schedule::of_copies(records.len()));
    let requests = distinct_exchanges(&Vec::from_iter(&records[0].exchanges), work);
    let lone_request = |request: &&Exchange| LoneRequest {
        number: request.point.request,
        is_write: request.is_write,
        of_others: Vec::new(),
    };
    let mut lone_requests = Vec::from_iter(requests.iter().map(lone_request));
    for (copy, lone) in records.iter().enumerate().skip(1) {
        // A pattern that two copies share does not vary. The second run comes before any copy is frozen, which could
        // leave a marker, and so make a difference seem to be chance.
        let known = patterns(lone);
        let again = if requests.iter().all(|it| known.contains(&it.pattern[..])) {
            None
        } else {
            Some(lane.with_spares(copy, |_, spares| {
                test.run_copies(
                    &mut spares[copy - 1],
                    &all,
                    test.longest_timing(None),
                    Some(copy),
                )
            })?)
        };
        let runs = LoneRuns::new(lone, again.as_ref().unwrap_or(lone));
        for (request, lone_request) in requests.iter().zip(&mut lone_requests) {
            let counterparts = counterparts(request, lone, work).into_iter();
            let expected = counterparts.map(|it| runs.expect(it, &request.words, work));
            lone_request.of_others.push(expected.collect());
        }
    }
    Ok(lone_requests)
}

/// Fails unless all copies can be at each of these requests at once.
pub(super) fn require(
    test: &ApplicationTest,
    pool: &mut Pool<'_>,
    requests: &[LoneRequest],
) -> Result<()> {
    // This is a single job, because parallel lanes would compete for the same port or file.
    pool.map(test, vec![requests.to_vec()], |test, lane, requests| {
        lane.news
            .begin("checking that the copies can work side by side");
        requests.iter().try_for_each(|request| {
            lane.with_spares(request.of_others.len(), |lane, spares| {
                compare(test, lane, spares, request)
            })
        })
    })
    .map(drop)
}

fn first_missing<'a>(
    expected: &'a [ExpectedRequest],
    record: &Record,
) -> Option<&'a ExpectedRequest> {
    expected.iter().find(|it| !it.is_in(record))
}

/// Freezes A at `request`, and fails unless each further copy then gets as far on a spare lane.
fn compare(
    test: &ApplicationTest,
    lane: &mut Lane,
    spares: &mut [Lane],
    request: &LoneRequest,
) -> Result<()> {
    let (number, schedule) = (request.number, Schedule::of_copies(1 + spares.len()));
    let driver = |end| Copies::new(test, test.longest_timing(end));
    // Set up all lanes before any copy starts, because `setup` may remove a lock file.
    for spare in spares.iter_mut() {
        test.set_up(spare)?;
    }
    test.set_up(lane)?;

    let has_arrived = |it: &Record| it.exchanges.iter().any(|it| it.point.request >= number);
    let mut frozen =
        vec![Run::start(driver(None), lane, &schedule, Some(0))?.freeze(&has_arrived)?];
    if !has_arrived(&frozen[0].record) {
        return Err(Error::new(format!(
            "copy A does not repeat itself: it sent request #{number} when it first ran alone, \
             but not when it ran again\n  Keep the program's state in the servers or in \
             $TMPDIR, because the project's files are not reset between runs.\n  {}",
            conduct(lane, 0, &frozen[0].record)
        )));
    }
    for (copy, (spare, expected)) in (1..).zip(spares.iter_mut().zip(&request.of_others)) {
        share_files(spare, lane)?;
        let driver = driver(expected.iter().map(|it| it.due).max());
        let is_over = |it: &Record| first_missing(expected, it).is_none();
        let run = Run::start(driver, spare, &schedule, Some(copy))?.freeze(&is_over)?;
        if let Some(missing) = first_missing(expected, &run.record) {
            return Err(Error::new(format!(
                "copy {name} cannot work beside {}: something on this machine stops or changes it\n  \
                 The test froze A at its request #{number}, and started {name} on fresh servers. {name} sends this request when it runs alone, but now did not:\n  | {}\n  \
                 Let each copy listen on $PORT, and keep its lock files in $TMPDIR. Let the copies share data only through servers.\n  {}",
                if copy == 1 { "copy A" } else { "the others" },
                shortened(&missing.text),
                conduct(spare, copy, &run.record),
                name = worker_name(copy),
            )));
        }
        frozen.push(run);
    }
    let mut lanes = std::iter::once(lane).chain(spares).enumerate();
    lanes.try_for_each(|(copy, lane)| lane.workers[copy].kill())
}
