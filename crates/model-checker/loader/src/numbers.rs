//! Accessors for a model's numeric settings, used by `sweep`, by schedules and by `study`.
//!
//! Times are in *ticks*, the model's unit of time. A *timed* model has real durations instead, so
//! these accessors do not report its times.

use fencepost_language::program::{Bound, ClientId, Ticks};

use super::Model;
use super::short::{Arrival, Expiry, Short};

impl Model {
    /// The clients, in order.
    pub fn client_ids(&self) -> impl DoubleEndedIterator<Item = ClientId> + use<> {
        (0..self.program.clients.len()).map(ClientId::from)
    }

    /// How long a lease of the first lock lasts at most, in ticks; 0 without a lock, or if leases do not
    /// end by themselves or the model is timed.
    #[must_use]
    pub fn ttl(&self) -> Ticks {
        self.program
            .locks
            .first()
            .filter(|_| self.program.timing.is_none())
            .and_then(|lock| lock.longest)
            .unwrap_or(0)
    }

    /// The number of servers of the first lock; 0 without a lock.
    #[must_use]
    pub fn servers(&self) -> u8 {
        let lock = self.program.locks.first();
        lock.map_or(0, |lock| self.program.services[lock.service].servers)
    }

    /// How many servers must agree to grant the first lock; 0 without a lock.
    #[must_use]
    pub fn quorum(&self) -> u8 {
        self.program.locks.first().map_or(0, |lock| lock.quorum)
    }

    /// The longest pause that any rule allows, in ticks. `None` if there are no rules, if a rule
    /// does not limit the length, or if the model is timed.
    #[must_use]
    pub fn longest_pause(&self) -> Option<Ticks> {
        let lengths = self.program.adversary.pauses.iter().map(|rule| rule.length);
        lengths
            .collect::<Option<Vec<_>>>()?
            .into_iter()
            .max()
            .filter(|_| self.program.timing.is_none())
    }

    /// The numeric keys and their values. Keys whose value is unlimited or a real duration are left
    /// out.
    #[must_use]
    pub fn numbers(&self) -> Vec<(String, u16)> {
        match &self.short {
            Some(short) => of_short(short),
            None => self.set.clone(),
        }
    }
}

/// The numeric settings of a short-form model, which has settings instead of code.
fn of_short(short: &Short) -> Vec<(String, u16)> {
    let lock = &short.lock;
    let ticks = |time: Bound| time.filter(|_| !short.times.is_timed());
    let ttl = lock.ttl.filter(|_| lock.expiry == Expiry::Clock);
    let of_the_model = [
        ("lock.servers", Some(u16::from(lock.servers))),
        ("lock.ttl", ticks(ttl)),
        ("adversary.pauses.count", short.pauses.count),
        ("adversary.pauses.length", ticks(short.pauses.length)),
    ];
    let of_the_model = of_the_model.map(|(key, value)| (key.to_string(), value));
    let of_clients = short.clients.iter().flat_map(|client| {
        let arrives: Bound = match client.arrives {
            Arrival::At(tick) => Some(tick),
            Arrival::Any => None,
        };
        let numbers = [
            ("arrives", ticks(arrives)),
            ("rounds", client.rounds),
            ("attempts", client.attempts),
        ];
        numbers.map(|(key, value)| (format!("client.{}.{key}", client.name), value))
    });
    let all = of_the_model.into_iter().chain(of_clients);
    all.filter_map(|(key, value)| Some((key, value?))).collect()
}
