//! [`Variables`]: the state that the jobs need, and its names.
//!
//! A harm depends only on whether a row has changed since it was read, so a flag stands for the value.

use indexmap::IndexSet;

use super::names::Names;
use crate::design::{Design, Harm};
use crate::job::{Job, Operation, Position, with_key_name};

/// A step of one of the jobs.
#[derive(Clone, Copy)]
pub(super) struct Place<'a> {
    pub job: &'a Job,
    /// The index of the job.
    pub index: usize,
    pub step: usize,
}

impl<'a> Place<'a> {
    pub(super) fn has(&self, test: impl Fn(&Operation) -> bool) -> bool {
        self.job.steps[self.step].has(test)
    }

    pub(super) fn positions(self) -> impl Iterator<Item = Position> + 'a {
        let all = self.job.positions();
        all.filter(move |position| position.step == self.step)
    }
}

/// A row that is written blind after a key was taken.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
pub(super) struct GuardedRow<'a> {
    pub row: &'a String,
    pub key: &'a str,
}

pub(super) struct Variables<'a> {
    pub design: &'a Design,
    pub names: Names,
    pub keys: IndexSet<&'a str>,
    /// The keys whose grants need an order.
    pub token_keys: IndexSet<&'a str>,
    /// The rows on whose read something builds.
    pub basis_rows: IndexSet<&'a String>,
    /// Those of them that come from a replica.
    pub replicated_rows: IndexSet<&'a String>,
    pub cached_rows: IndexSet<&'a String>,
    /// The rows that compare tokens.
    pub fenced_rows: IndexSet<&'a String>,
    pub guarded_rows: IndexSet<GuardedRow<'a>>,
}

impl<'a> Variables<'a> {
    pub(super) fn of(design: &'a Design) -> Variables<'a> {
        let mut all = Variables {
            design,
            names: Names::default(),
            keys: design
                .operations()
                .filter_map(Operation::locked_key)
                .collect(),
            token_keys: IndexSet::new(),
            basis_rows: IndexSet::new(),
            replicated_rows: IndexSet::new(),
            cached_rows: IndexSet::new(),
            fenced_rows: IndexSet::new(),
            guarded_rows: IndexSet::new(),
        };
        for job in &design.jobs {
            for position in job.positions() {
                all.add(job, position);
            }
        }
        all
    }

    fn add(&mut self, job: &'a Job, position: Position) {
        let operation = job.at(position);
        self.basis_rows.extend(job.basis(position));
        self.replicated_rows.extend(replicated(job, position));
        if *operation == Operation::FillCache {
            self.cached_rows.extend(job.basis(position));
        }
        if operation.has_token() {
            self.fenced_rows.extend(operation.rows());
            self.token_keys.extend(job.granted_keys(position.step));
        }
        for row in job.blind_rows(position) {
            for key in job.granted_keys(position.step) {
                self.guarded_rows.insert(GuardedRow { row, key });
                self.token_keys.insert(key);
            }
        }
    }

    pub(super) fn places(&self) -> impl Iterator<Item = Place<'a>> + use<'a> {
        let jobs = self.design.jobs.iter().enumerate();
        jobs.flat_map(|(index, job)| {
            (0..job.steps.len()).map(move |step| Place { job, index, step })
        })
    }

    pub(super) fn has_harm(&self, harm: Harm) -> bool {
        self.design.harms().any(|own| own == harm)
    }

    /// Without a test, nothing depends on the record.
    pub(super) fn has_record(&self) -> bool {
        self.design.operations().any(Operation::tests_record)
    }

    /// A step that changes nothing which another reads has no effect when it is late. It only fails its attempt, as a lost
    /// answer to the last change does.
    pub(super) fn can_be_late(&self, place: Place<'_>) -> bool {
        place.has(|operation| {
            operation.is_effect()
                || operation.has_token()
                || operation.sets_record() && self.has_record()
                || operation.uses_cache() && !self.cached_rows.is_empty()
        })
    }

    pub(super) fn has_pieces(&self) -> bool {
        self.has_record() || self.has_harm(Harm::LostWork)
    }

    /// A name for the step that begins with `prefix`.
    pub(super) fn about_step(&self, prefix: &str, place: Place<'_>) -> String {
        let step = &place.job.steps[place.step];
        let phrase = format!("{prefix} {step}#{}.{}", place.index, place.step);
        self.names.of(&phrase)
    }

    /// The value of `next` before the step, which is `finish` after the last.
    pub(super) fn step(&self, place: Place<'_>) -> String {
        if place.step < place.job.steps.len() {
            self.about_step("", place)
        } else {
            "finish".to_owned()
        }
    }

    pub(super) fn did(&self, place: Place<'_>) -> String {
        self.about_step("did", place)
    }

    pub(super) fn holder(&self, key: &str) -> String {
        self.names.of(&with_key_name("holder", key))
    }

    pub(super) fn token(&self, key: &str) -> String {
        self.names.of(&with_key_name("token", key))
    }

    /// Each key has its own, because the checker ranks together the counters that meet.
    pub(super) fn no_token(&self, key: &str) -> String {
        self.names.of(&with_key_name("no token", key))
    }

    pub(super) fn last_token(&self, key: &str) -> String {
        self.names.of(&with_key_name("last token", key))
    }

    pub(super) fn current(&self, row: &str) -> String {
        self.names.of(&format!("current {row}"))
    }

    pub(super) fn changed(&self, row: &str) -> String {
        self.names.of(&format!("changed {row}"))
    }

    pub(super) fn fence(&self, row: &str) -> String {
        self.names.of(&format!("fence {row}"))
    }

    pub(super) fn copy_of(&self, row: &str) -> String {
        self.names.of(&format!("copy of {row}"))
    }

    pub(super) fn writer(&self, guarded: GuardedRow<'_>) -> String {
        let phrase = format!("writer {} {}", guarded.row, guarded.key);
        self.names.of(&phrase)
    }

    /// The block `state`.
    pub(super) fn declarations(&self) -> Vec<String> {
        let mut lines = vec!["state".to_owned()];
        let mut declare = |about: &str, variables: Vec<String>| {
            let comment = (!variables.is_empty()).then(|| format!("# {about}"));
            lines.extend(
                comment
                    .into_iter()
                    .chain(variables)
                    .map(|line| format!("  {line}")),
            );
        };
        let only_if =
            |is_needed: bool, line: &str| Vec::from_iter(is_needed.then(|| line.to_owned()));
        let each_row = |rows: &IndexSet<&String>, line: &dyn Fn(&str) -> String| {
            Vec::from_iter(rows.iter().map(|row| line(row)))
        };
        let each_key = |keys: &IndexSet<&str>, line: &dyn Fn(&str) -> String| {
            Vec::from_iter(keys.iter().map(|key| line(key)))
        };
        let (jobs, steps) = (
            self.design.jobs.len(),
            self.places().map(|place| self.step(place)),
        );
        let steps = Vec::from_iter(steps).join(" or ");
        declare(
            "The step that each attempt takes next, and the number of its worker's job.",
            vec![
                format!("next: idle or failed or {steps} or finish per 1..2 * workers"),
                format!("job: 0..{jobs} per 1..2 * workers"),
            ],
        );
        declare(
            "The workers start in the order of their jobs, which loses no execution.",
            vec![
                "started: 0..workers".to_owned(),
                format!("last-job: 0..{jobs}"),
            ],
        );
        declare(
            "A piece of work has the number of the first worker that attempts it.",
            Vec::from_iter(
                [
                    "piece: 1..workers per 1..2 * workers",
                    "last-piece: 1..workers",
                ]
                .map(|line| only_if(self.has_pieces(), line))
                .concat(),
            ),
        );
        declare(
            "Whether each piece of work is recorded.",
            only_if(self.has_record(), "done: yes/no per 1..workers"),
        );
        declare(
            "The worker that has the lock, or 0.",
            each_key(&self.keys, &|key| {
                format!("{}: 0..workers", self.holder(key))
            }),
        );
        declare(
            "The newest grant, that of each attempt, and a value below all of them.",
            [
                each_key(&self.token_keys, &|key| {
                    format!("{}: counter", self.last_token(key))
                }),
                each_key(&self.token_keys, &|key| {
                    format!("{}: counter per 1..2 * workers", self.token(key))
                }),
                each_key(&self.token_keys, &|key| {
                    format!("{}: counter", self.no_token(key))
                }),
            ]
            .concat(),
        );
        declare(
            "Whether the attempt has read the value that the row has now.",
            each_row(&self.basis_rows, &|row| {
                format!("{}: yes/no per 1..2 * workers", self.current(row))
            }),
        );
        declare(
            "Whether the row has an earlier value, which a replica can show.",
            each_row(&self.replicated_rows, &|row| {
                format!("{}: yes/no", self.changed(row))
            }),
        );
        declare(
            "The highest token that the row has seen.",
            each_row(&self.fenced_rows, &|row| {
                format!("{}: counter", self.fence(row))
            }),
        );
        let writers = self
            .guarded_rows
            .iter()
            .map(|guarded| self.writer(*guarded));
        declare(
            "The grant under which the row was last written.",
            writers.map(|name| format!("{name}: counter")).collect(),
        );
        let copies = each_row(&self.cached_rows, &|row| self.copy_of(row)).join(" or ");
        declare(
            "The entry of the cache.",
            only_if(
                !copies.is_empty(),
                &format!("cache: absent or stale or {copies}"),
            ),
        );
        let effects = self
            .places()
            .filter(|place| place.has(Operation::is_effect));
        declare(
            "For the properties: the writes and calls that each piece of work has had.",
            effects
                .map(|place| format!("{}: yes/no per 1..workers", self.did(place)))
                .collect(),
        );
        let flags = self.design.harms().filter_map(flag);
        declare(
            "For the properties: the harms that have happened.",
            flags.map(|name| format!("{name}: yes/no")).collect(),
        );
        lines
    }
}

/// The variable that records a harm which one step does.
pub(super) fn flag(harm: Harm) -> Option<&'static str> {
    match harm {
        Harm::LostUpdate => Some("has-lost-update"),
        Harm::StaleOverwrite => Some("has-overwritten"),
        Harm::DuplicateEffect => Some("has-repeated"),
        Harm::LostWork | Harm::StaleCache | Harm::StuckLock => None,
    }
}

/// The rows that the operation reads from a replica, and on which something builds.
pub(super) fn replicated(job: &Job, position: Position) -> IndexSet<&String> {
    let operation = job.at(position);
    let rows = operation.read_rows().iter();
    rows.filter(|row| operation.is_from_replica() && job.is_read_needed(row, position))
        .collect()
}
