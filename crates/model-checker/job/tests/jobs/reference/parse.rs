//! A parser for valid lines in their standard spelling.

use std::collections::BTreeMap;
use std::mem::take;

use super::design::{Action, Change, Design, Job, Part, Place, RowUse, Step, Trigger};

const CHANGES: [&str; 7] = [
    "write",
    "set",
    "insert",
    "increment",
    "decrement",
    "delete",
    "ensure",
];

/// The text between two separators, such as `read pending a, b from replica`.
#[derive(Clone, Copy)]
struct Phrase<'a>(&'a str);

impl<'a> Phrase<'a> {
    fn has(self, clause: &str) -> bool {
        format!("{} ", self.0).contains(&format!(" {clause} "))
    }

    fn verb(self) -> &'a str {
        match self.0 {
            "delete cache" => self.0,
            text => text
                .trim_start_matches("try ")
                .split(' ')
                .next()
                .unwrap_or_default(),
        }
    }

    /// The names between the verb and the first clause.
    fn names(self) -> impl Iterator<Item = &'a str> {
        let words = self.0.trim_start_matches("try ").split(' ').skip(1);
        words
            .skip_while(|word| *word == "pending")
            .take_while(|word| !["per", "in", "from", "if", "with"].contains(word))
            .map(|word| word.trim_end_matches(','))
    }

    fn rows(self) -> Vec<&'a str> {
        let has_rows = self.verb() == "read" || CHANGES.contains(&self.verb());
        self.names().filter(|_| has_rows).collect()
    }

    /// The key of a `lock` or an `unlock`. The plain key has an empty name.
    fn key(self) -> &'a str {
        if self.has("per") {
            "per unit"
        } else {
            self.names().next().unwrap_or_default()
        }
    }
}

/// Gives indices to the names of rows or of keys.
#[derive(Default)]
struct Places<'a> {
    by_name: BTreeMap<&'a str, Place>,
    count: usize,
}

impl<'a> Places<'a> {
    fn get(&mut self, name: &'a str, is_per_unit: bool, units: usize) -> Place {
        *self.by_name.entry(name).or_insert_with(|| {
            let first = self.count;
            self.count += if is_per_unit { units } else { 1 };
            Place { first, is_per_unit }
        })
    }
}

#[derive(Default)]
struct Parser<'a> {
    units: usize,
    rows: Places<'a>,
    keys: Places<'a>,
    rows_per_unit: Vec<&'a str>,
    rows_in_other_stores: Vec<&'a str>,
    part_count: usize,
}

/// Parses jobs for teams of up to `units` units of work.
pub(super) fn design(text: &str, units: usize) -> Design {
    let lines: Vec<_> = text.split(" | ").map(split_line).collect();
    let mut parser = Parser {
        units,
        ..Parser::default()
    };
    for phrase in lines.iter().flat_map(|(_, steps)| steps).flatten() {
        if phrase.has("per") {
            parser.rows_per_unit.extend(phrase.rows());
        }
        if phrase.has("in") && !phrase.has("in database") {
            parser.rows_in_other_stores.extend(phrase.rows());
        }
    }
    let jobs: Vec<Job> = lines
        .into_iter()
        .map(|(trigger, steps)| parser.job(trigger, steps))
        .collect();
    assert!(
        parser.part_count <= 128,
        "a set of parts must fit in 128 bits"
    );
    Design {
        rows: row_uses(&jobs, parser.rows.count, units),
        key_count: parser.keys.count,
        jobs,
    }
}

fn split_line(line: &str) -> (Trigger, Vec<Vec<Phrase<'_>>>) {
    let (trigger, steps) = line.split_once(": ").expect("a line has a trigger");
    let trigger = match trigger {
        "on request" => Trigger::Request,
        "on message" => Trigger::Message,
        "on schedule" => Trigger::Schedule,
        "on schedule with retry" => Trigger::ScheduleWithRetry,
        other => panic!("`{other}` is not a trigger"),
    };
    let steps = steps
        .split("; ")
        .map(|step| step.split(" and ").map(Phrase).collect());
    (trigger, steps.collect())
}

fn row_uses(jobs: &[Job], row_count: usize, units: usize) -> Vec<RowUse> {
    let mut uses = vec![RowUse::default(); row_count];
    for job in jobs {
        for &row in &job.polled_rows {
            uses[row].is_polled = true;
        }
        for (part, unit) in job
            .parts()
            .flat_map(|part| (0..units).map(move |unit| (part, unit)))
        {
            match part.action {
                Action::Read {
                    row,
                    is_pending,
                    from_replica,
                } => {
                    uses[row.of(unit)].is_read_pending |= is_pending;
                    uses[row.of(unit)].is_read_from_replica |= from_replica;
                }
                Action::Change(row, Change::Write { is_blind, .. }) => {
                    uses[row.of(unit)].is_written_blindly |= is_blind;
                }
                _ => {}
            }
        }
    }
    uses
}

impl<'a> Parser<'a> {
    fn uses_main_database(&self, phrase: Phrase) -> bool {
        let is_in_main = |row: &&str| !self.rows_in_other_stores.contains(row);
        ["skip", "mark", "claim", "commit"].contains(&phrase.verb())
            || (phrase.rows().iter().any(is_in_main) && !phrase.has("from replica"))
    }

    /// Moves each step that changes the main database to the place of the next `commit`.
    fn move_to_commits(&self, steps: Vec<Vec<Phrase<'a>>>) -> Vec<Vec<Phrase<'a>>> {
        let commits = |step: &Vec<Phrase>| step.iter().any(|phrase| phrase.verb() == "commit");
        let changes = |phrase: &Phrase| {
            self.uses_main_database(*phrase) && !["read", "skip"].contains(&phrase.verb())
        };
        let last_commit = steps.iter().rposition(commits);
        let (mut moved, mut waiting) = (Vec::new(), Vec::new());
        for (index, step) in steps.into_iter().enumerate() {
            if commits(&step) {
                waiting.extend(step);
                moved.push(take(&mut waiting));
            } else if Some(index) < last_commit && step.iter().any(changes) {
                waiting.extend(step);
            } else {
                moved.push(step);
            }
        }
        moved
    }

    fn key(&mut self, phrase: Phrase<'a>) -> Place {
        self.keys.get(phrase.key(), phrase.has("per"), self.units)
    }

    fn job(&mut self, trigger: Trigger, steps: Vec<Vec<Phrase<'a>>>) -> Job {
        let mut job = Job {
            trigger,
            steps: Vec::new(),
            polled_rows: Vec::new(),
        };
        let mut open_locks: Vec<Phrase> = Vec::new();
        let mut rows_read = Vec::new();
        for phrases in self.move_to_commits(steps) {
            let first = phrases[0];
            job.steps.push(match first.verb() {
                "lock" | "unlock" if phrases.len() > 1 => {
                    panic!("`{}` must be a step of its own", first.0)
                }
                "lock" => {
                    open_locks.push(first);
                    Step::Lock {
                        key: self.key(first),
                        waits: !first.0.starts_with("try "),
                    }
                }
                "unlock" => {
                    let named = open_locks
                        .iter()
                        .rposition(|lock| lock.key() == first.key());
                    let lock = open_locks.remove(named.unwrap_or(open_locks.len() - 1));
                    Step::Unlock(self.key(lock))
                }
                _ => self.transaction(&phrases, &open_locks, &mut rows_read),
            });
        }
        if matches!(trigger, Trigger::Schedule | Trigger::ScheduleWithRetry) {
            let polled = job.parts().filter_map(|part| match part.action {
                Action::Read {
                    row,
                    is_pending: true,
                    ..
                } => Some(row.first),
                _ => None,
            });
            job.polled_rows = polled.collect();
        }
        job
    }

    fn transaction(
        &mut self,
        phrases: &[Phrase<'a>],
        open_locks: &[Phrase<'a>],
        rows_read: &mut Vec<&'a str>,
    ) -> Step {
        let mut are_writes_blind = true;
        for phrase in phrases {
            match phrase.verb() {
                "read" => rows_read.extend(phrase.rows()),
                "write" => {
                    are_writes_blind &= !phrase.rows().iter().any(|row| rows_read.contains(row));
                }
                _ => {}
            }
        }
        let mut parts = Vec::new();
        for &phrase in phrases {
            let token = phrase.has("with token").then(|| {
                let shared = open_locks.iter().rfind(|lock| !lock.has("per"));
                self.key(*shared.expect("a token needs a shared key"))
            });
            for action in self.actions(phrase, are_writes_blind) {
                parts.push(Part {
                    id: self.part_count,
                    action,
                    token,
                });
                self.part_count += 1;
            }
        }
        let is_guarded = phrases
            .iter()
            .any(|phrase| self.uses_main_database(*phrase));
        let guards = open_locks
            .iter()
            .filter(|lock| is_guarded && lock.has("in database"));
        Step::Transaction {
            parts,
            guards: guards.map(|lock| self.key(*lock)).collect(),
        }
    }

    fn actions(&mut self, phrase: Phrase<'a>, is_blind: bool) -> Vec<Action> {
        let rows = phrase.rows().into_iter().map(|name| {
            self.rows
                .get(name, self.rows_per_unit.contains(&name), self.units)
        });
        let change = match phrase.verb() {
            "write" => Change::Write {
                if_unchanged: phrase.has("if unchanged"),
                is_blind,
            },
            "set" => Change::Set,
            "delete" => Change::Delete,
            "insert" => Change::Insert,
            "increment" | "decrement" => Change::Count,
            "ensure" => Change::Ensure,
            "read" => {
                let (is_pending, from_replica) =
                    (phrase.has("pending"), phrase.has("from replica"));
                return rows
                    .map(|row| Action::Read {
                        row,
                        is_pending,
                        from_replica,
                    })
                    .collect();
            }
            "call" | "publish" => {
                return vec![Action::Call {
                    keeps_first: phrase.has("with key") || phrase.has("at least once"),
                    may_be_lost: phrase.has("at most once"),
                }];
            }
            "fill" => {
                return vec![Action::FillCache {
                    has_ttl: phrase.has("with ttl"),
                }];
            }
            "delete cache" => return vec![Action::DeleteCache],
            "skip" => return vec![Action::SkipIfDone],
            "mark" => return vec![Action::MarkDone],
            "claim" => return vec![Action::SkipIfDone, Action::MarkDone],
            "commit" => return Vec::new(),
            _ => panic!("`{}` is not a step", phrase.0),
        };
        rows.map(|row| Action::Change(row, change)).collect()
    }
}
