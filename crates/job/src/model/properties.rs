//! Each harm as an invariant.

use super::variables::{Variables, flag};
use crate::design::Harm;
use crate::job::{Job, Operation};

/// Nothing runs or travels. A worker that has not started may never do so.
const AT_REST: &str = "(all a in 1..2 * workers: system.next[a] is idle)";

impl Variables<'_> {
    /// The table `[property.NAME]`.
    pub(super) fn property(&self, harm: Harm) -> String {
        let condition = match flag(harm) {
            Some(flag) => format!("not system.{flag}"),
            None if harm == Harm::LostWork => format!(
                "{AT_REST} implies all a in 1..workers:\n  {}",
                self.is_complete()
            ),
            None if harm == Harm::StaleCache => {
                format!("{AT_REST} implies system.cache is not stale")
            }
            None => self.has_no_deadlock(),
        };
        let always = if condition.contains('\n') {
            format!("'''\n{condition}\n'''")
        } else {
            format!("\"{condition}\"")
        };
        format!(
            "\n[property.{}]\nsummary = \"{}\"\nalways  = {always}\n",
            harm.name(),
            harm.promise()
        )
    }

    fn is_complete(&self) -> String {
        let of_job = |(index, job): (usize, &Job)| {
            let effects = self
                .places()
                .filter(|place| place.index == index && place.has(Operation::is_effect));
            let done = Vec::from_iter(
                effects.map(|place| format!("system.{}[system.piece[a]]", self.did(place))),
            );
            let mut complete = (!done.is_empty()).then(|| done.join(" and "))?;
            if !job.trigger.retries() {
                complete += &format!(" or not ({})", done.join(" or "));
            }
            Some(format!(
                "(system.job[a] is not {} or {complete})",
                index + 1
            ))
        };
        let jobs = self.design.jobs.iter().enumerate();
        Vec::from_iter(jobs.filter_map(of_job)).join("\n  and ")
    }

    /// Only a running attempt holds a key. So if all of them wait for one, they wait in a cycle. Workers outside a cycle
    /// need not start.
    fn has_no_deadlock(&self) -> String {
        let waits = self.places().filter_map(|place| {
            let holder = self.holder(place.job.steps[place.step].locked_key()?);
            Some(format!(
                "\n  and (system.next[a] is not {} or system.{holder} is 0)",
                self.step(place)
            ))
        });
        format!(
            "{AT_REST} or some a in 1..2 * workers: system.next[a] is not idle{}",
            String::from_iter(waits)
        )
    }
}
