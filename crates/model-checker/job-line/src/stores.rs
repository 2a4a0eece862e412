//! Finds the [`Place`] of each row: which store has the row (`in STORE`), and whether each message has its own row
//! (`per message`).
//!
//! A job's line has to state these phrases only once for a row, and they then apply to every use of the row.

use std::collections::HashMap;

use crate::job::Job;
use crate::place::Place;

/// What the jobs say about each row. If they name several stores for a row, the first store counts.
pub(crate) fn places_of_rows(jobs: &[Job]) -> HashMap<&String, Place> {
    let mut places = HashMap::<_, Place>::new();
    for operation in jobs.iter().flat_map(Job::operations) {
        for (row, stated) in operation.rows().zip(operation.place().into_iter().cycle()) {
            let place = places.entry(row).or_default();
            place.per = place.per.or(stated.per);
            place.store = place.store.take().or_else(|| stated.store.clone());
        }
    }
    places
}

/// Returns a copy of the jobs in which every operation names the store of its rows, provided that some operation names that
/// store.
pub(crate) fn with_stores(jobs: &[Job]) -> Vec<Job> {
    let (places, mut completed) = (places_of_rows(jobs), jobs.to_vec());
    let steps = completed.iter_mut().flat_map(|job| &mut job.steps);
    for operation in steps.flat_map(|step| &mut step.operations) {
        let store = operation.rows().find_map(|row| places[row].store.clone());
        if let Some(place) = operation.place_mut() {
            place.store = place.store.take().or(store);
        }
    }
    completed
}
