//! Runs the workers without faults before the search, to check that they follow the test's rules and to learn how their lock behaves.
//!
//! A *worker* is a process that uses the lock library. Its *contract* requires it to print `hold` when it believes that it has the lock,
//! and `drop` before it releases the lock. The time between the two lines is a *hold*. A *grant* is a time in which the servers show that
//! the worker owns the lock's key. A worker *lingers* if it stays alive after its last round.
//!
//! Each worker first runs alone, once with short work and once with endless work. Those runs give the *candidates*: the keys that could
//! be the lock. The candidate that best fits the holds becomes the lock's key. If no key fits, experiments (*probes*) show how the lock
//! ends. The results are the *traits*, on which the judging of all later runs depends.

use std::collections::{BTreeMap, BTreeSet};

use fencepost_document::collections::IntoTree;

use super::contract::{self, FLUSH};
use super::file_checks::check_reset;
use super::judge::is_lock_request;
use super::ledger::shortest_lease;
use super::owner_value::releases_with_owner_value;
use super::renewals::renewals;
use super::setup::Setup;
use super::{Workers, data_port, probes};
use crate::error::{Error, Result};
use crate::fault_kind::Kind;
use crate::findings::{Action, Lifetime, Pattern, Renewal, Step, Traits};
use crate::options::Options;
use crate::runner::lane::Lane;
use crate::runner::pool::Pool;
use crate::runner::record::{End, Hold, Moment, Record};
use crate::server::codec::text::word;
use crate::server_kind::ServerKind;
use crate::time::Millis;
use crate::workload::Work;

/// What one worker's runs alone have shown. Most fields are combined into the field of `Traits` that has the same name.
struct SoloRun {
    hold: Hold,
    /// The keys at `hold` that could be the lock. Such a key is gone at the end of the run, or has a session or a fixed lease term, or
    /// is the only key on a server with conditional writes.
    candidates: Vec<Vec<u8>>,
    key_creations: BTreeMap<Vec<u8>, Moment>,
    writes: bool,
    locks_through_data_port: bool,
    lingers: bool,
    consents: BTreeSet<Kind>,
    has_fixed_lease: bool,
    /// How long after `hold` the worker first sends a request to a lock server.
    first_renewal: Option<Millis>,
    releases: bool,
    stops_alone: bool,
    ignores_work: bool,
    reports_errors: bool,
    accepts_threads: bool,
    usual_exchanges: Vec<Pattern>,
    heartbeats: Vec<Pattern>,
    renewals: Vec<Renewal>,
    setup_requests: usize,
    server: String,
}

/// How well a key explains the holds of runs without faults. Fits are compared field by field, and the smallest fit is the best.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct Fit {
    /// The number of holds and takeovers that do not agree with the key, when the workers compete.
    contradictions: usize,
    /// Whether the key ends while a lone worker holds the lock. A lock that is renewed has a key that does not end.
    lapses: bool,
    /// When the key was created. A lock is taken before the keys that it protects. All times come from one run, since runs may differ.
    created: Option<Moment>,
    /// Whether two workers held the lock at the same time.
    has_overlap: bool,
    drops_late: bool,
    compares_owner: bool,
    constant_owner: Option<String>,
}

/// Returns the traits, and the version of the lock server.
pub(super) fn calibrate(workers: &mut Workers, pool: &mut Pool<'_>) -> Result<(Traits, String)> {
    let solos = run_each_alone(workers, pool)?;
    let workers = &*workers;
    let (options, all) = (&workers.options, 0..workers.options.most_workers());
    let candidates = candidates(options, &solos)?;
    let with_creation = |key: &Vec<u8>| (key.clone(), solos[0].key_creations.get(key).copied());
    let fits = pool.map(workers, candidates.iter().map(with_creation).collect(), fit)?;
    // `best` is a pair of a fit and its key.
    // If the workers exclude each other and a key contradicts that, the key is something else, such as a queue or a counter.
    let best = (fits.iter().zip(&candidates))
        .filter(|(it, _)| it.contradictions == 0 || it.has_overlap || options.lock_key.is_some())
        .min_by_key(|it| it.0);
    let lock_key = best.map(|it| it.1.clone());
    if lock_key.is_none() && options.tries(Kind::DeleteKey) {
        return Err(Error::new(
            "the test did not find a key that shows who holds the lock, so delete-key has \
             nothing to delete; name the key with --lock-key",
        ));
    }
    let lingers = solos.iter().all(|solo| solo.lingers);
    // The longest time that a worker needs to get a free lock.
    let free_wait = solos
        .iter()
        .map(|solo| solo.hold.from.time)
        .fold(0, Millis::max);
    let probes::Ending {
        ends_with_connection,
        lifetime,
    } = match lock_key {
        None => pool.map(
            workers,
            vec![(lingers, free_wait)],
            |workers, lane, &(lingers, free_wait)| {
                probes::ending(workers, lane, lingers, free_wait)
            },
        )?[0],
        Some(_) => probes::Ending::default(),
    };
    // On a lock that needs only its connection, a request after the first lease is the client's own health check.
    let mut renewals = solos.iter().filter_map(|it| it.first_renewal);
    let renews = renewals.any(|it| !ends_with_connection || it <= options.lease);
    let stops_alone = solos.iter().any(|it| it.stops_alone);
    let extends_lease = renews
        && (!stops_alone
            || pool.map(workers, vec![lock_key.clone()], |workers, lane, key| {
                probes::extends_lease(workers, lane, key.as_deref())
            })?[0]);
    // The judge cannot follow two threads that hold at once.
    let has_threads = solos[0].accepts_threads && options.permits() == 1;
    if !has_threads && options.schedule.as_ref().is_some_and(|it| it.has_threads) {
        return Err(Error::new(
            "/threads needs a lock with one permit, and a worker that uses its support file to \
             run threads or tasks",
        ));
    }
    let traits = Traits {
        ends_with_connection,
        // A session that lasts beyond the horizon may well wait for TCP.
        outlives_isolation: ends_with_connection
            && !matches!(lifetime, Lifetime::Timeout(timeout) if timeout <= options.horizon * options.lease),
        lifetime,
        renews,
        extends_lease,
        releases: solos.iter().all(|solo| solo.releases),
        stops_alone,
        has_threads,
        reports_errors: solos.iter().all(|it| it.reports_errors),
        renewals: solos
            .iter()
            .flat_map(|solo| solo.renewals.clone())
            .collect(),
        ignores_work: solos.iter().any(|it| it.ignores_work),
        usual_exchanges: solos
            .iter()
            .flat_map(|it| it.usual_exchanges.clone())
            .into_set(),
        heartbeats: solos.iter().flat_map(|it| it.heartbeats.clone()).into_set(),
        setup_requests: solos[0].setup_requests,
        drops_late: best.is_some_and(|it| it.0.drops_late),
        compares_owner: best.is_some_and(|(fit, _)| fit.compares_owner),
        constant_owner: best.and_then(|(fit, _)| fit.constant_owner.clone()),
        other_keys: candidates
            .into_iter()
            .filter(|it| Some(it) != lock_key.as_ref())
            .collect(),
        lock_key,
        is_semaphore: options.permits() > 1,
        has_fixed_lease: solos.iter().all(|it| it.has_fixed_lease),
        lingers,
        has_fence: false,
        has_tokens: solos.iter().any(|it| it.hold.token.is_some()),
        consents: solos
            .iter()
            .flat_map(|solo| solo.consents.clone())
            .into_set(),
        writers: all.filter(|it| solos[*it].writes).into_set(),
    };
    Ok((traits, solos[0].server.clone()))
}

/// Runs each worker alone, and chooses the port that the workers get for the data.
fn run_each_alone(workers: &mut Workers, pool: &mut Pool<'_>) -> Result<Vec<SoloRun>> {
    let all = Vec::from_iter(0..workers.options.most_workers());
    let solos = pool.map(workers, all.clone(), run_alone)?;
    if !solos.iter().all(|solo| solo.locks_through_data_port) {
        Ok(solos)
    } else if workers.options.shares_store() {
        workers.has_one_port = true;
        pool.map(workers, all, run_alone)
    } else {
        pool.run(workers, data_port::reject_lock_on_store)?;
        Ok(solos)
    }
}

fn candidates(options: &Options, solos: &[SoloRun]) -> Result<Vec<Vec<u8>>> {
    let is_exclusive = options.permits() == 1 && solos.iter().all(|it| !it.hold.is_shared);
    let Some(name) = &options.lock_key else {
        let is_common =
            |key: &&Vec<u8>| is_exclusive && solos.iter().all(|it| it.candidates.contains(key));
        return Ok(solos[0]
            .candidates
            .iter()
            .filter(is_common)
            .cloned()
            .collect());
    };
    let (key, keys) = (name.as_bytes().to_vec(), &solos[0].hold.keys);
    if !is_exclusive {
        Err(Error::new(
            "--lock-key names a key with one owner, so it cannot be used with a shared lock or a \
             semaphore; leave out --lock-key",
        ))
    } else if keys.contains(&key) {
        Ok(vec![key])
    } else {
        let names: Vec<_> = keys
            .iter()
            .map(|it| format!("`{}`", it.escape_ascii()))
            .collect();
        let names = if names.is_empty() {
            "no key".to_owned()
        } else {
            names.join(", ")
        };
        Err(Error::new(format!(
            "--lock-key `{}` does not exist while worker A holds the lock; the servers have \
             {names}",
            word(&key)
        )))
    }
}

fn run_alone(workers: &Workers, lane: &mut Lane, &worker: &usize) -> Result<SoloRun> {
    let setup = Setup::alone(worker);
    let short = workers.run_without_faults(lane, Work::Short, setup)?;
    if let Some(breach) = contract::breach(&workers.options, lane, &short, worker) {
        let hint = short.undecoded.first().map(|server| {
            format!(
                ". Some of its traffic is not in the protocol of {server}. TLS is not supported, \
                 and other servers need --server or --store"
            )
        });
        return Err(lane.workers[worker].error(&(breach + &hint.unwrap_or_default())));
    }
    check_reset(workers, lane, &short)?;
    let hold = short.holds[0].clone();
    let remaining = lane.nodes.majority_keys();
    // Node 1 is the first lock server.
    let shows_owner = |key: &[u8]| {
        lane.nodes[1].keys.get(key).is_some_and(|it| {
            it.session.is_some() || it.term.is_some() || it.is_versioned && hold.keys.len() == 1
        })
    };
    let mut candidates: Vec<_> = hold
        .keys
        .iter()
        .filter(|it| !remaining.contains(it) || shows_owner(it))
        .filter(|it| !short.collected_keys.contains(*it))
        .cloned()
        .collect();
    // A leaked lock is never gone, because its worker goes on renewing it.
    let is_leaking = short.changes.last().is_some_and(|it| {
        hold.until
            .is_some_and(|drop| it.at.time > drop.time + workers.options.lease)
    });
    if candidates.is_empty() && is_leaking {
        let expires = |key: &&Vec<u8>| {
            lane.nodes[1]
                .keys
                .get(*key)
                .is_some_and(|it| it.expires.is_some())
        };
        candidates.extend(hold.keys.iter().filter(expires).cloned());
    }

    let buffered = contract::alone(
        "printed `hold` only together with `drop`, after its work",
        &format!("Its output is buffered; {FLUSH}"),
    );
    let buffered = lane.workers[worker].error(&buffered);
    let endless = workers.run_without_faults(lane, Work::Endless, setup)?;
    if contract::is_buffered(&short, &endless) {
        return Err(buffered);
    }
    check_rounds(workers, lane, worker, &short)?;
    let is_silent = |hold: &Hold| endless.workers[worker].last_request <= hold.from.time;
    let usual_steps = usual_steps(&endless, hold.from.time, workers.options.lease);
    let usual_steps = usual_steps.chain(&short.steps[..hold.until.unwrap_or(hold.from).step]);
    let since_hold = |at: &Moment| {
        let hold = endless.holds.iter().find(|it| it.includes(*at))?;
        Some(at.time - hold.from.time)
            .filter(|it| *it > 0 && endless.steps[at.step - 1].action != Action::Notice)
    };
    let length = |hold: &Hold| Some(hold.until?.time - hold.from.time);
    let longest = endless.holds.first().and_then(length);
    let contacts = || endless.workers[worker].contacts.iter();
    Ok(SoloRun {
        first_renewal: contacts().find_map(since_hold),
        heartbeats: contacts()
            .filter(|it| since_hold(it).is_some())
            .filter_map(|it| endless.steps[it.step - 1].pattern.clone())
            .collect(),
        releases: short.workers[worker].contacts.iter().any(|at| {
            hold.until.is_some_and(|dropped| dropped < *at)
                && is_lock_request(&short.steps[at.step - 1])
        }),
        stops_alone: longest.is_some(),
        ignores_work: longest == length(&hold) && !short.workers[worker].reports_errors,
        reports_errors: short.workers[worker].reports_errors,
        renewals: renewals(&short, &endless, workers.options.lease),
        accepts_threads: short.workers[worker].accepts_threads,
        usual_exchanges: usual_steps.filter_map(|it| it.pattern.clone()).collect(),
        setup_requests: setup_requests(&short, &hold),
        locks_through_data_port: data_port::is_used_for_lock(&short),
        hold,
        candidates,
        key_creations: short.key_creations,
        writes: !short.writes.is_empty() || short.workers[worker].has_sent_write,
        consents: short.workers[worker].consents.clone(),
        lingers: short.workers[worker].exit.is_none(),
        has_fixed_lease: endless
            .holds
            .iter()
            .any(|it| it.until.is_none() && is_silent(it)),
        server: lane.nodes[1].version(),
    })
}

/// The steps that count as usual for a lone holder: all steps up to the end of its first lease, and some later steps. After the first
/// lease, the server rejects the requests of a lock that does not renew properly. A later step therefore counts only if it has the same
/// response as the last renewal within that lease. Its request may differ, as `EVALSHA` does from `EVAL`.
fn usual_steps(record: &Record, held: Millis, lease: Millis) -> impl Iterator<Item = &Step> {
    fn answer(step: &Step) -> Option<&str> {
        let pattern = step.pattern.as_ref().filter(|_| is_lock_request(step))?;
        pattern.answer.as_deref()
    }
    let end = held + shortest_lease(lease);
    let (first, later) = (record.steps).split_at(record.steps.partition_point(|it| it.time <= end));
    let last_renewal = first
        .iter()
        .rev()
        .take_while(|it| it.time > held)
        .find_map(answer);
    let renewals = later
        .iter()
        .filter(move |it| last_renewal.is_some() && answer(it) == last_renewal);
    first.iter().chain(renewals)
}

/// The number of requests before the first that changes a key, or else before the last of the acquisition.
fn setup_requests(record: &Record, hold: &Hold) -> usize {
    let change = record.changes.first().map_or(hold.from, |it| it.at);
    let steps = record.steps[..change.min(hold.from).step].iter();
    let requests = steps.filter(|it| matches!(it.action, Action::Call | Action::Request));
    requests.count().saturating_sub(1)
}

/// Checks that a worker takes all rounds of `--rounds`. If it does exactly the same with several rounds as with one, it ignores them.
fn check_rounds(
    workers: &Workers,
    lane: &mut Lane,
    worker: usize,
    one_round: &Record,
) -> Result<()> {
    let rounds = workers.options.rounds();
    if one_round.holds.len() >= rounds {
        return Ok(());
    }
    let setup = Setup {
        alone: Some(worker),
        rounds,
        lingers: true,
        ..Setup::ONE_ROUND
    };
    let record = workers.run_without_faults(lane, Work::Short, setup)?;
    if record.digest() != one_round.digest() || record.is_waiting(worker, rounds) {
        return Ok(());
    }
    let advice = "With --rounds, it must take the lock FENCEPOST_ROUNDS times";
    Err(lane.workers[worker].error(&contract::alone("did not start another round", advice)))
}

/// Measures how well a candidate fits, by treating it as the lock's key in a lone run and in a run in which the workers compete.
fn fit(
    workers: &Workers,
    lane: &mut Lane,
    (key, created): &(Vec<u8>, Option<Moment>),
) -> Result<Fit> {
    let setup = Setup {
        lock_key: Some(key),
        ..Setup::ONE_ROUND
    };
    let alone = Some(0);
    let endless = workers.run_without_faults(lane, Work::Endless, Setup { alone, ..setup })?;
    let record = workers.run_without_faults(lane, Work::Short, setup)?;
    // A Kubernetes Lease names its holder. A rival that finds its own name there sends nothing else first, so only a run of the rival
    // alone shows which name it uses.
    let has_holder_field = workers.options.server == ServerKind::Kubernetes;
    let owner_value = |record: &Record| record.grants.first()?.owner_value.clone();
    let mut constant_owner = None;
    if has_holder_field {
        let rival = workers.run_without_faults(
            lane,
            Work::Short,
            Setup {
                alone: Some(1),
                ..setup
            },
        )?;
        constant_owner =
            owner_value(&rival).filter(|value| owner_value(&endless).as_ref() == Some(value));
    }
    // How the grant has ended, if it ended while the worker still held the lock. An end is a pair of a moment and a reason.
    let end_under = |record: &Record, hold: &Hold| {
        let end = record
            .end_of_grant(hold)
            .filter(|end| hold.until.is_none_or(|it| end.0 < it));
        end.map(|it| it.1)
    };
    let holds = || record.holds.iter();
    let contradicts = |it: &&Hold| {
        it.grant.is_none() || matches!(end_under(&record, it), Some(End::Expired | End::Replaced))
    };
    Ok(Fit {
        contradictions: holds().filter(contradicts).count(),
        lapses: endless
            .holds
            .iter()
            .any(|it| end_under(&endless, it).is_some()),
        created: *created,
        has_overlap: holds().any(|new| holds().filter(|it| it.includes(new.from)).count() > 1),
        drops_late: holds().any(|it| end_under(&record, it) == Some(End::Released)),
        compares_owner: has_holder_field || releases_with_owner_value(&record),
        constant_owner,
    })
}
