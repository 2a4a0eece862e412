//! The user's conditions on the states of the actors.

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
    /// Hashes of the arguments for which every order of the servers gives the same answer.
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
