//! How attempts start and end, and the faults that end them.
//!
//! A late request is a copy of its attempt that takes one step. So each step has its code only once.

use indexmap::IndexSet;

use super::code::{Code, any_of, when};
use super::event::Event;
use super::place::Place;
use super::rows::Slot;
use super::variables::Variables;
use crate::design::Fault;
use crate::job::{Job, Position, Trigger};
use crate::operation::{Operation, with_key_name};

const EACH_WORKER: &str = "for any a in 1..workers, when";

impl Variables<'_> {
    /// Whether `variable` is the number of a job that passes the test.
    pub(super) fn is_job(&self, variable: &str, test: impl Fn(&Job) -> bool) -> Option<String> {
        let numbered = (1..).zip(&self.design.jobs);
        let those = numbered.filter(|(_, job)| test(job));
        any_of(those.map(|(number, _)| format!("{variable} is {number}")))
    }

    /// Whether the worker is at one of these steps.
    fn is_at<'p>(&self, places: impl Iterator<Item = Place<'p>>) -> Option<String> {
        let steps = IndexSet::<_>::from_iter(places.map(|place| self.step(place)));
        any_of(steps.iter().map(|step| format!("next[a] is {step}")))
    }

    /// What an attempt remembers.
    fn memory(&self) -> Vec<Memory<'_>> {
        let users = |uses: &dyn Fn(Place<'_>, Position) -> bool| {
            let is_user =
                |place: &Place<'_>| place.positions().any(|position| uses(*place, position));
            Vec::from_iter(self.places().filter(is_user))
        };
        let reads = self.reads.all().into_iter().map(|remembered| Memory {
            slots: self.slots(remembered),
            users: users(&|place, position| {
                self.reads
                    .asked_at(place, position)
                    .any(|asked| asked == remembered)
            }),
        });
        let tokens = self.token_keys.iter().map(|key| Memory {
            slots: vec![Slot::new(self.token(key), self.no_token(key))],
            users: users(&|place, position| {
                place.job.at(position).is_write() || place.job.at(position).has_token()
            }),
        });
        reads.chain(tokens).collect()
    }

    pub(super) fn write_procedures(&self, code: &mut Code) {
        self.write_follow_misses(code);
        let firsts = self.places().filter(|place| place.step == 0);
        let begin = firsts.flat_map(|place| {
            let is_job = format!("job[a] is {}", place.index + 1);
            when(&is_job, &format!("next[a] = {}", self.step(place)))
        });
        code.block(
            "procedure begin-attempt(a: 1..2 * workers)",
            &Vec::from_iter(begin),
        );

        let mut start = vec![
            "started = started + 1".to_owned(),
            "job[started] = last-job".to_owned(),
        ];
        if self.has_pieces() {
            start.extend(
                ["started", "workers + started"]
                    .map(|attempt| format!("piece[{attempt}] = last-piece")),
            );
        }
        start.extend(self.miss_new_piece());
        start.push("begin-attempt(started)".to_owned());
        code.block("procedure start-worker", &start);

        let mut end = self.abandon_keys(false);
        end.extend(self.keys.iter().flat_map(|key| self.release(key)));
        let slots = self.memory().into_iter().flat_map(|memory| memory.slots);
        end.extend(slots.flat_map(|slot| slot.clear()));
        end.push("next[a] = idle".to_owned());
        code.block("procedure end-attempt(a: 1..2 * workers)", &end);

        let retries = self.is_job("job[a]", |job| job.trigger.retries());
        let mut fail = vec!["end-attempt(a)".to_owned()];
        fail.extend(
            retries
                .iter()
                .flat_map(|retries| when(retries, "next[a] = failed")),
        );
        code.block("procedure fail(a: 1..2 * workers)", &fail);

        if self.places().any(|place| self.can_be_late(place)) {
            let body = when("a > workers", "end-attempt(a)");
            code.block("procedure end-if-late(a: 1..2 * workers)", &body);
        }
    }

    /// The search prefers earlier actions, so these come last: a worker goes on for as long as it can before another starts.
    pub(super) fn write_starts_and_ends(&self, code: &mut Code) {
        code.comment("The attempt succeeds.");
        let head = format!("action succeed {EACH_WORKER} next[a] is finish");
        code.event(Event::Finish, &head, &["end-attempt(a)".to_owned()]);
        if self.design.jobs.iter().any(|job| job.trigger.retries()) {
            let head = format!("action start-again {EACH_WORKER} next[a] is failed");
            code.event(Event::Retry, &head, &["begin-attempt(a)".to_owned()]);
        }
        for (index, job) in self.design.jobs.iter().enumerate() {
            let (number, new_piece) = (index + 1, "last-piece = started + 1");
            let mut body = match job.trigger {
                _ if !self.has_pieces() => Vec::new(),
                Trigger::Schedule => when(&format!("last-job is not {number}"), new_piece).into(),
                Trigger::Request | Trigger::Message => vec![new_piece.to_owned()],
            };
            body.extend([format!("last-job = {number}"), "start-worker".to_owned()]);
            let head = format!(
                "action start-job-{number} when started < workers and last-job <= {number}"
            );
            code.event(Event::Start { job: index }, &head, &body);
        }
    }

    /// Returns the names of those that the design enables.
    pub(super) fn write_faults(&self, code: &mut Code) -> Vec<String> {
        let mut enabled = Vec::new();
        let mut fault =
            |kind: Fault, name: &str, event, about: &str, rest: String, body: &[String]| {
                enabled.extend(self.design.faults.contains(&kind).then(|| name.to_owned()));
                code.comment(about);
                code.event(event, &format!("fault {name} {rest}"), body);
            };
        let fail = ["fail(a)".to_owned()];
        for key in &self.keys {
            let (rest, body) = self.freeing(key, |holder| {
                format!("{holder} is not 0 and {holder} <= workers")
            });
            fault(
                Fault::LostLock,
                &self.names.of(&with_key_name("lost lock", key)),
                Event::LostLock {
                    key: (*key).to_owned(),
                },
                "The holder is not told.",
                rest,
                &body,
            );
        }
        fault(
            Fault::Crash,
            "worker-crash",
            Event::Crash,
            "It can follow the last step too.",
            format!("{EACH_WORKER} next[a] is not idle and next[a] is not failed"),
            &[&self.abandon_keys(true)[..], &fail].concat(),
        );
        let requests = self
            .places()
            .filter(|place| !place.has(Operation::uses_lock) || fails_anywhere(place.job));
        if let Some(has_asked) = self.is_at(requests.map(|place| Place {
            step: place.step + 1,
            ..place
        })) {
            fault(
                Fault::LostAnswer,
                "lost-answer",
                Event::LostAnswer,
                "The last step was executed, but the worker gets an error. Losing the next request does the same.",
                format!("{EACH_WORKER} {has_asked}"),
                &fail,
            );
        }
        let times_out = self
            .places()
            .filter(|place| self.can_be_late(*place) || fails_anywhere(place.job));
        if let Some(can_be_late) = self.is_at(times_out) {
            let copy =
                |users: Vec<Place<'_>>, statements: Vec<String>| {
                    let is_used =
                        self.is_at(users.into_iter().filter(|place| self.can_be_late(*place)));
                    let indented = || statements.iter().map(|statement| format!("  {statement}"));
                    Vec::from_iter(is_used.into_iter().flat_map(|is_used| {
                        [format!("if {is_used}")].into_iter().chain(indented())
                    }))
                };
            let mut copies = copy(
                self.places().collect(),
                vec!["next[workers + a] = next[a]".to_owned()],
            );
            for Memory { slots, users } in self.memory() {
                copies.extend(copy(
                    users,
                    slots.iter().flat_map(Slot::copy_to_late_request).collect(),
                ));
            }
            fault(
                Fault::LateRequest,
                "late-request",
                Event::LateRequest,
                "The worker gets an error, and a copy of its attempt takes the step at any later time.",
                format!("{EACH_WORKER} next[workers + a] is idle and {can_be_late}"),
                &[&copies[..], &fail].concat(),
            );
        }
        if let Some(has_message) = self.is_job("last-job", |job| job.trigger == Trigger::Message) {
            fault(
                Fault::Redelivery,
                "redelivery",
                Event::Redelivery,
                "The next worker gets the same piece of work as the last.",
                format!("when started < workers and {has_message}"),
                &["start-worker".to_owned()],
            );
        }
        enabled
    }
}

/// In other jobs, an error at a step without an effect does the same as one at the last step with an effect. In these it does
/// not: a key that stays taken skips the retry, or a lock in the database has that last step refused.
fn fails_anywhere(job: &Job) -> bool {
    job.skipping_keys().next().is_some() || job.operations().any(Operation::is_advisory_lock)
}

struct Memory<'a> {
    slots: Vec<Slot>,
    /// The steps that may read it.
    users: Vec<Place<'a>>,
}
