//! Evaluates the user's conditions on the states of the actors, such as invariants.
//!
//! The user can declare servers *interchangeable*. The search then treats two states as equal if they differ only in the order of
//! those servers. That is correct only if every condition has the same value for every order, so this module tests that too.

use std::collections::HashSet;
use std::sync::{Arc, Mutex};

use fencepost_escape::printable;

use super::failure::{Failure, asymmetric, catch_panic};
use super::settings::Settings;
use super::value::hash;
use super::world::{Process, World};
use foldhash::fast::FixedState;

type Predicate = dyn Fn(&[Process]) -> bool + Send + Sync;

#[derive(Clone)]
pub(crate) struct Condition {
    pub(crate) name: String,
    predicate: Arc<Predicate>,
    /// A cache with the hashes of the arguments for which every order of the servers is known to give the same result.
    symmetric: Arc<Mutex<HashSet<u64, FixedState>>>,
}

impl Condition {
    pub(crate) fn new(name: &str, predicate: Arc<Predicate>) -> Self {
        Condition {
            name: name.to_owned(),
            predicate,
            symmetric: Arc::default(),
        }
    }

    /// Evaluates the condition in a state. Fails if the user's code panics, or if the result depends on the order of
    /// interchangeable servers.
    pub(crate) fn holds(&self, settings: &Settings, world: &World) -> Result<bool, Failure> {
        let answer = catch_panic(|| (self.predicate)(&world.actors))?;
        let servers = &settings.interchangeable;
        if !servers.is_empty() {
            let key = hash(&(servers, &world.actors));
            let mut symmetric = self.symmetric.lock().expect("panics are caught");
            if !symmetric.contains(&key) {
                self.require_in_every_order(servers, &mut world.actors.clone(), answer)?;
                symmetric.insert(key);
            }
        }
        Ok(answer)
    }

    /// Fails unless the condition returns `answer` for every permutation of the `servers` within `actors`. Each level of the
    /// recursion chooses the server for the position `servers[0]`.
    fn require_in_every_order(
        &self,
        servers: &[usize],
        actors: &mut [Process],
        answer: bool,
    ) -> Result<(), Failure> {
        if servers.is_empty() && catch_panic(|| (self.predicate)(actors)) != Ok(answer) {
            return asymmetric(&format!(
                "\"{}\" changes when the servers are swapped; make it treat all servers alike",
                printable(&self.name)
            ));
        }
        for (index, &server) in servers.iter().enumerate() {
            // Skip a server whose state equals the state of a server that was already tried, because it gives the same
            // permutations.
            if servers[..index]
                .iter()
                .all(|&tried| actors[tried] != actors[server])
            {
                actors.swap(servers[0], server);
                self.require_in_every_order(&servers[1..], actors, answer)?;
                actors.swap(servers[0], server);
            }
        }
        Ok(())
    }
}
