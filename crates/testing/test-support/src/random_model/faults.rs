//! The tables `[adversary]`, `[network]` and `[clock]` of a random model.

use std::collections::BTreeMap;

use crate::rng::Rng;

const PAUSES: [&str; 7] = [
    "pauses = \"any\"",
    "pauses = { count = 1, length = \"any\", of = \"worker.main\" }",
    "pauses = \"any\"",
    "pauses = { count = 1, length = 2 }",
    "pauses = { count = 1, length = \"any\" }",
    "pauses = { count = 2, length = 1 }",
    "pauses = { count = \"any\", length = 2, of = \"worker.main\" }",
];

const DELAYS: [&str; 8] = [
    "delay = 1",
    "delay = [1, 2]\nduplicates = 2",
    "delay = 1",
    "delay = [1, 2]",
    "delay = 2",
    "delay = [1, 2]\nreorder = true",
    "delay = 1\nduplicates = 1",
    "delay = \"any\"\nunder-way = 2",
];

const LOSSES: [(&str, &str); 6] = [
    ("network.lock", "loss = 1"),
    ("network.lock", "lost-answers = 1"),
    ("network.store", "loss = \"any\""),
    ("network.store", "lost-answers = 1"),
    ("network.lock.first", "lost-answers = \"any\""),
    ("network.lock.second", "loss = 1"),
];

const PARTITIONS: [&str; 3] = [
    "partition = 1",
    "partition = { between = [\"worker\", \"lock\"], times = \"any\", length = 2 }",
    "partition = { between = [\"worker\", \"lock\"], times = 2, length = 1 }",
];

const CLOCKS: [&str; 9] = [
    "rate = [\"1/2\"]",
    "rate = [\"2\"]",
    "rate = [\"1\", \"3/2\"]",
    "offset = 1",
    "offset = [0, 1]",
    "offset = [-1, 0]\njump = { ahead = 1, times = 1 }",
    "jump = { ahead = 1, times = 1 }",
    "jump = { back = 1, times = 1 }",
    "jump = { ahead = 2, back = 1, times = 1 }",
];

/// The lines of each table.
pub(super) struct Faults(BTreeMap<&'static str, String>);

impl Faults {
    pub(super) fn new(rng: &mut Rng, servers: usize) -> Faults {
        let mut faults = Faults(BTreeMap::from([("adversary", String::new())]));
        if rng.below(5) < 2 {
            faults.add("adversary", rng.one(&PAUSES));
        }
        if rng.once_in(4) {
            let target = rng.one(&["lock.", "lock.", "worker.", "worker.", "store.", ""]);
            let kinds: [&[&str]; 3] = [&["crash"], &["restart"], &["crash", "restart"]];
            for kind in kinds[rng.one(&[0, 0, 1, 1, 2])] {
                let budget = rng.one(&["1", "1", "2", "\"any\""]);
                faults.add("adversary", &format!("{target}{kind} = {budget}"));
            }
        }
        if rng.once_in(4) {
            let services: [&[&str]; 3] = [
                &["network.lock"],
                &["network.store"],
                &["network.lock", "network.store"],
            ];
            for table in services[rng.one(&[0, 0, 1, 1, 2])] {
                faults.add(table, rng.one(&DELAYS));
            }
        }
        if rng.once_in(5) {
            let (table, line) = rng.one(&LOSSES);
            faults.add(table, line);
        }
        if rng.once_in(7) {
            let line = if servers > 1 && rng.once_in(3) {
                "partition = { between = [\"lock\"], times = 1, length = \"any\" }"
            } else {
                rng.one(&PARTITIONS)
            };
            faults.add("network", line);
        }
        if rng.once_in(4) {
            let table = rng.one(&["clock", "clock.lock", "clock.lock", "clock.worker"]);
            faults.add(table, rng.one(&CLOCKS));
        }
        faults
    }

    pub(super) fn add(&mut self, table: &'static str, line: &str) {
        *self.0.entry(table).or_default() += &format!("{line}\n");
    }

    fn has(&self, table: &str, start: &str) -> bool {
        let lines = self.0.get(table);
        lines.is_some_and(|it| it.lines().any(|line| line.starts_with(start)))
    }

    /// Whether a rule for the service `lock` alone lets a server stay down.
    pub(super) fn can_crash_lock(&self) -> bool {
        self.has("adversary", "lock.crash")
    }

    /// The number of settings.
    pub(super) fn count(&self) -> usize {
        self.0.values().map(|it| it.lines().count()).sum()
    }

    pub(super) fn is_delayed(&self, service: &str) -> bool {
        self.has(&format!("network.{service}"), "delay")
    }

    /// A service with an unbounded delay cannot notify.
    pub(super) fn can_notify(&self) -> bool {
        !self.has("network.lock", "delay = \"any\"")
    }

    pub(super) fn has_clocks(&self) -> bool {
        self.0.keys().any(|it| it.starts_with("clock"))
    }

    /// A clock that drifts cannot be read.
    pub(super) fn has_drift(&self) -> bool {
        self.0.keys().any(|table| self.has(table, "rate"))
    }

    pub(super) fn can_restart(&self, name: &str) -> bool {
        ["crash", "restart"]
            .iter()
            .any(|it| self.has("adversary", it) || self.has("adversary", &format!("{name}.{it}")))
    }

    pub(super) fn text(&self) -> String {
        let tables = self.0.iter();
        tables
            .map(|(table, lines)| format!("\n[{table}]\n{lines}"))
            .collect()
    }
}
