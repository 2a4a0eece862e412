//! Generates small, valid model files for differential tests, deterministically from a seed.
//!
//! A model has a service `lock`, a service `store` and clients `worker`. It combines `fragments`, each a variable
//! with statements that change it and conditions that test it, in random order and nesting. `data_flow` adds
//! variables with a single read, `annotations` the marks, and `faults` the environment. Consecutive seeds cycle through
//! the fragments and the data flows, so a short range of seeds has them all.

mod annotations;
mod client;
mod data_flow;
mod faults;
mod fragments;
mod service;
mod statement;

use std::ops::Range;

use faults::Faults;
use fragments::Fragment;

use crate::rng::{Rng, each_seed};

/// A tick model.
pub fn text(seed: u64) -> String {
    in_ticks(seed, false)
}

/// A timed model.
pub fn timed(seed: u64) -> String {
    in_seconds(&in_ticks(seed, true))
}

/// The first timed model from this seed on that has `now` or `left of`. It may use them in unsupported ways.
pub fn timed_with_instants(seed: u64) -> String {
    let texts = (seed * 32..).map(|seed| {
        let generator = Generator::new(seed, true);
        Generator {
            measures_time: true,
            ..generator
        }
        .model()
    });
    in_seconds(
        &texts
            .into_iter()
            .find(|it| mentions(it, &["now", "left"]))
            .unwrap(),
    )
}

/// A tick model. With `is_timed`, it has only constructs that [`in_seconds`] can convert.
pub(crate) fn in_ticks(seed: u64, is_timed: bool) -> String {
    Generator::new(seed, is_timed).model()
}

/// Runs a check on the tick model of each seed, as [`each_seed`] does. A failure shows the model.
pub fn each<T>(seeds: Range<u64>, check: impl Fn(&str) -> Result<T, String>) -> Vec<T> {
    each_seed(seeds, |seed| {
        let text = text(seed);
        check(&text).map_err(|why| format!("{why}\n{text}"))
    })
}

/// Turns a tick model into a timed one with one second per tick. Numbers in code already count steps.
pub fn in_seconds(text: &str) -> String {
    let (mut timed, mut key, mut is_code) = (String::new(), "", false);
    for word in text.split_inclusive(|it: char| !it.is_alphanumeric() && it != '-') {
        let (token, rest) = word.split_at(
            word.trim_end_matches(|it: char| !it.is_alphanumeric())
                .len(),
        );
        if token.parse::<i32>().is_ok()
            && !is_code
            && ["delay", "length", "ahead", "back", "offset", "within"].contains(&key)
        {
            timed += &format!("\"{token}s\"{rest}");
            continue;
        }
        timed += word;
        is_code ^= timed.ends_with("\"\"\"") || timed.ends_with("'''");
        key = if token.is_empty() { key } else { token };
    }
    timed + "\n[time]\nstep = \"1s\"\n"
}

struct Generator {
    seed: u64,
    rng: Rng,
    is_timed: bool,
    /// Whether a timed model may have `now` and `left of`.
    measures_time: bool,
    /// The number of lock servers.
    servers: usize,
    clients: usize,
    faults: Faults,
    /// The number of labels so far.
    labels: usize,
    /// The declarations that other code needs in the service `lock`.
    lock_items: Vec<String>,
    /// The declarations that other code needs in the service `store`.
    store_items: Vec<String>,
    /// Whether the parameter `tracing` is used.
    has_unreachable_code: bool,
}

impl Generator {
    fn new(seed: u64, is_timed: bool) -> Generator {
        let mut rng = Rng::new(seed);
        let servers = rng.one(&[1, 1, 1, 1, 1, 1, 2, 3]);
        let faults = Faults::new(&mut rng, servers);
        // Two clients with many faults or with data flows have too many states for most tests.
        let weight =
            faults.count() + usize::from(servers > 1) + 2 * usize::from(has_data_flows(seed));
        Generator {
            seed,
            clients: if rng.below(6) < weight { 1 } else { 2 },
            faults,
            rng,
            is_timed,
            measures_time: false,
            servers,
            labels: 0,
            lock_items: Vec::new(),
            store_items: Vec::new(),
            has_unreachable_code: false,
        }
    }

    fn model(mut self) -> String {
        let (mut of_client, mut of_lock) = (Vec::new(), vec![fragments::OWNER]);
        // With two clients, only the clients or only the lock get fragments.
        let (is_alone, is_clients_turn) = (self.clients == 1, self.rng.once_in(2));
        if is_alone || is_clients_turn {
            of_client = self.fragments(fragments::CLIENT);
        }
        if is_alone || !is_clients_turn {
            of_lock.extend(self.fragments(&[fragments::SERVICE, fragments::LOCK].concat()));
        }
        if of_client.iter().any(Fragment::expects_notices) {
            of_lock.push(fragments::NOTIFIER);
        }
        let on_node = self.rng.once_in(if self.faults.can_restart("worker") {
            2
        } else {
            8
        });
        of_client.extend(on_node.then_some(fragments::NODE));

        let (lock, interface) = self.lock(&of_lock);
        let mut worker = self.worker(&of_client, &interface);
        let store = self.store();
        if self.seed % 7 == 3 {
            self.lock_items
                .push(self.in_turn(fragments::ACTIONS, 7).to_owned());
        }

        let mut text = format!("name = \"random-{}\"\n", self.seed);
        // The other models lack annotations.
        let mut rng = Rng::new(!self.seed);
        if !rng.once_in(6) {
            for item in &mut worker {
                *item = annotations::annotated(item, &mut rng);
            }
        }
        if self.has_unreachable_code {
            text += "\n[parameter]\ntracing = false\n";
        }
        text += &format!("\n[service.lock]\nservers = {}\n", self.servers);
        text += "quorum = \"majority\"\n";
        text += &code(&[lock, self.lock_items.clone()].concat());
        text += "\n[service.store]\n";
        text += &code(&[store, self.store_items.clone()].concat());
        text += "\n[client.worker]\n";
        text += match self.clients {
            1 => "copies = 1\n",
            _ => self.rng.one(&["copies = 2\n", "copies = [\"A\", \"B\"]\n"]),
        };
        if on_node || self.rng.once_in(6) {
            text += "on = \"host\"\n";
        }
        if self.rng.once_in(10) {
            text += "pace = \"any\"\n";
        }
        text += &code(&worker);
        if on_node {
            text += "\n[node.host]\n";
            text += &code(&[self.declaration(&["state"], fragments::NODE.variable)]);
        }
        text + &self.faults.text()
    }

    /// Whether code is allowed in this model.
    fn allows(&self, code: &str) -> bool {
        let rules: [(bool, &[&str]); 3] = [
            (self.is_timed && !self.measures_time, &["now", "left"]),
            (self.faults.has_drift(), &["now"]),
            (!self.faults.can_notify(), &["notify", "notice", "await"]),
        ];
        !rules
            .iter()
            .any(|(applies, words)| *applies && mentions(code, words))
    }

    /// The item at which this seed is in its cycle through `items`, which advances every `period` seeds.
    fn in_turn<T: Copy>(&self, items: &[T], period: u64) -> T {
        items[usize::try_from(self.seed / period % items.len() as u64).unwrap()]
    }

    /// Up to three different fragments.
    fn fragments(&mut self, all: &[Fragment]) -> Vec<Fragment> {
        let mut candidates = vec![self.in_turn(all, 2)];
        for _ in 0..self.rng.one(&[0, 0, 0, 1, 2]) / self.clients {
            candidates.push(self.rng.one(all));
        }
        if self.faults.has_clocks() && self.rng.once_in(2) {
            candidates.extend(all.iter().find(|it| it.variable.ends_with("instant")));
        }
        if self.faults.can_crash_lock() {
            candidates.extend(all.iter().find(|it| it.variable == "primary: server"));
        }
        let mut chosen = Vec::new();
        for fragment in candidates {
            if !chosen.contains(&fragment) && self.adopt(&fragment) {
                chosen.push(fragment);
            }
        }
        chosen
    }

    /// Declares what a fragment needs in the services, unless the fragment is not allowed.
    fn adopt(&mut self, fragment: &Fragment) -> bool {
        let is_allowed = self.allows(fragment.items) && self.allows(fragment.statements[0]);
        if is_allowed {
            declare(&mut self.lock_items, fragment.lock);
            declare(&mut self.store_items, fragment.store);
        }
        is_allowed
    }

    /// A variable in a block of one of these kinds. Some start with any value.
    fn declaration(&mut self, blocks: &[&str], variable: &str) -> String {
        let (_, ty) = variable.split_once(": ").unwrap();
        let is_finite = ["yes/no", "0..", "client", "server"]
            .iter()
            .any(|it| ty.starts_with(it))
            || ty.contains(" or ");
        let initial = if is_finite
            && self.rng.once_in(if variable == fragments::NODE.variable {
                3
            } else {
                10
            }) {
            " = any"
        } else {
            ""
        };
        format!("{}\n  {variable}{initial}", self.rng.one(blocks))
    }
}

impl Fragment {
    fn expects_notices(&self) -> bool {
        mentions(self.items, &["notice"]) || mentions(self.statements[0], &["await"])
    }
}

fn has_data_flows(seed: u64) -> bool {
    seed.is_multiple_of(2)
}

fn declare(items: &mut Vec<String>, item: &str) {
    if !item.is_empty() && !items.iter().any(|it| it == item) {
        items.push(item.to_owned());
    }
}

fn mentions(code: &str, words: &[&str]) -> bool {
    code.split(|it: char| !it.is_alphanumeric() && it != '-')
        .any(|it| words.contains(&it))
}

/// A header with an indented body.
fn nested(header: &str, body: &[String]) -> String {
    format!("{header}\n  {}", body.join("\n").replace('\n', "\n  "))
}

fn code(items: &[String]) -> String {
    format!("code = '''\n{}\n'''\n", items.join("\n\n"))
}
