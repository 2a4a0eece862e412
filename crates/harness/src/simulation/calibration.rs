//! Runs each worker alone, to check that it keeps its contract and to learn how its lock looks.

use super::lane::Lane;
use super::ledger::DATA_KEY;
use super::pool::Pool;
use super::record::Conduct;
use super::run::{Setup, run};
use super::worker::ending;
use crate::error::Result;
use crate::findings::Traits;
use crate::schedule::{Schedule, Work, Workload, worker_name};

struct SoloRun {
    conduct: Conduct,
    /// The keys that existed at `hold` and not at the end.
    lock_keys: Vec<Vec<u8>>,
    server: String,
}

/// Returns the traits, and the version of the lock server.
pub(super) fn calibrate(pool: &mut Pool<'_>, workers: usize) -> Result<(Traits, String)> {
    let solos = pool.map((0..workers).collect(), move |lane, worker| {
        run_alone(lane, *worker, workers)
    })?;
    let is_common = |key: &&Vec<u8>| {
        solos
            .iter()
            .all(|it| it.lock_keys.contains(key) && !it.conduct.is_shared)
    };
    let mut traits = Traits {
        lock_key: solos[0].lock_keys.iter().find(is_common).cloned(),
        renews: false,
        drops_late: false,
        has_tokens: solos.iter().any(|it| it.conduct.has_token),
        writers: (0..workers)
            .filter(|it| solos[*it].conduct.has_written)
            .collect(),
    };
    let lock_key = traits.lock_key.clone();
    let runs = vec![(Work::Long, Some(0)), (Work::Short, None)];
    let records = pool.map(runs, move |lane, &(work, alone)| {
        let schedule = &Schedule::without_faults(Workload::of(work, workers));
        run(
            lane,
            Setup {
                schedule,
                lock_key: lock_key.as_deref(),
                alone,
            },
        )
    })?;
    traits.renews = records[0].workers[0].has_renewed;
    traits.drops_late = records[1].workers.iter().any(|it| it.released_before_drop);
    // If the workers exclude each other and the key says otherwise, it is something else, such as a queue or a counter.
    if records[1].has_holder_without_key && !records[1].has_overlap {
        traits.lock_key = None;
    }
    Ok((traits, solos[0].server.clone()))
}

fn run_alone(lane: &mut Lane<'_>, worker: usize, workers: usize) -> Result<SoloRun> {
    let schedule = &Schedule::without_faults(Workload::of(Work::Short, workers));
    let record = run(
        lane,
        Setup {
            schedule,
            lock_key: None,
            alone: Some(worker),
        },
    )?;
    let conduct = record.workers[worker].clone();
    let data = lane.nodes[0]
        .keys
        .get(DATA_KEY)
        .map(|it| String::from_utf8_lossy(&it.value));
    let name = worker_name(worker);
    let waited = format!("within {} leases of virtual time", lane.options.horizon);
    let breach = match conduct.status {
        Some(status) if !status.success() => Some(ending(status)),
        Some(_) if !conduct.has_held => Some("exited without printing `hold`".to_owned()),
        Some(_) if !conduct.has_dropped => Some("exited without printing `drop`".to_owned()),
        None if !conduct.has_held => Some(format!("did not print `hold` {waited}")),
        None if !conduct.has_dropped => Some(format!("did not print `drop` {waited}")),
        _ => data
            .filter(|it| it.trim_matches([' ', ',', ';', '\n']) != name)
            .map(|_| format!("did not just append its name, {name}, to the string or list `data`")),
    };
    if let Some(breach) = breach {
        return Err(
            lane.workers[worker].error(&format!("{breach}, when it ran alone and without faults"))
        );
    }
    let remaining = lane.majority_keys();
    let lock_keys = conduct
        .keys_at_hold
        .iter()
        .filter(|it| !remaining.contains(it))
        .cloned()
        .collect();
    Ok(SoloRun {
        conduct,
        lock_keys,
        server: lane.nodes[1].version(),
    })
}
