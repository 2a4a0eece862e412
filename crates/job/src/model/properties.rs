//! Each harm as an invariant.

use super::code::flag;
use super::variables::Variables;
use crate::harm::Harm;
use crate::job::Job;
use crate::operation::Operation;

/// Nothing runs or travels. A worker that has not started may never do so.
const AT_REST: &str = "(all a in 1..2 * workers: system.next[a] is idle)";

impl Variables<'_> {
    /// The table `[property.NAME]`.
    pub(super) fn property(&self, harm: Harm) -> String {
        let condition = match flag(harm) {
            Some(flag) if harm == Harm::StaleDecision && self.has_misses() => {
                format!("not system.{flag} and all p in 1..workers: not system.misses[p][p]")
            }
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
            let losses = self
                .places()
                .filter(|place| place.index == index)
                .flat_map(|place| self.losses(place));
            complete.extend(losses.map(|name| format!(" and not system.{name}[system.piece[a]]")));
            let nothing = format!("not ({})", done.join(" or "));
            if !job.trigger.retries() {
                complete += &format!(" or {nothing}");
            } else if job
                .operations()
                .any(|operation| !operation.pending_rows().is_empty())
            {
                complete += &format!(" or system.found-finished[system.piece[a]] and {nothing}");
            }
            Some(format!(
                "(system.job[a] is not {} or {complete})",
                index + 1
            ))
        };
        let jobs = self.design.jobs.iter().enumerate();
        Vec::from_iter(jobs.filter_map(of_job)).join("\n  and ")
    }

    /// A key is held by a running attempt, or else it will expire. So if all of them wait for a held key, they wait in a cycle. Workers outside a cycle
    /// need not start.
    fn has_no_deadlock(&self) -> String {
        let waits = self.places().filter_map(|place| {
            let key = place.job.steps[place.step].awaited_key()?;
            let holder = format!(
                "system.{}",
                self.own_holder(key).replace("[piece", "[system.piece")
            );
            let expires = self
                .design
                .shows_expiry(key)
                .then(|| format!(" or {holder} > workers"));
            Some(format!(
                "\n  and (system.next[a] is not {} or {holder} is 0{})",
                self.step(place),
                expires.unwrap_or_default()
            ))
        });
        format!(
            "{AT_REST} or some a in 1..2 * workers: system.next[a] is not idle{}",
            String::from_iter(waits)
        )
    }
}
