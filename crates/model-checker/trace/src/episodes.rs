//! Condenses a timed trace, in which a busy loop can run for thousands of rounds.
//!
//! Loops with different periods interleave irregularly, so rounds are not matched as sequences. Instead, steps are
//! classified by what they do. The first and last step of each class stand alone, and those in between are counted.
//!
//! A *timed* trace has real durations instead of ticks. A *busy loop* is a cycle that one thread can run alone, such as polling,
//! and a *round* is one pass through that cycle. An *episode* is a range of steps that is shown as one line.

use std::collections::HashMap;
use std::hash::Hash;
use std::mem::discriminant;
use std::ops::Range;

use fencepost_language::program::Program;
use fencepost_semantics::interpreter::{Event, Observation, State};

use crate::losses::{LossRuns, MIN_REPEATS};
use crate::narrate::grouped;
use crate::{Step, Trace, describe_event, time};

impl Step {
    /// Whether this is a delay or the expiry of a timer, without a visible effect.
    pub(crate) fn is_silent(&self) -> bool {
        self.event.as_time().is_some() && self.seen.is_empty() && self.violated.is_empty()
    }

    /// The class of the step, which is equal for steps that differ only in times and values.
    fn class(&self, program: &Program) -> impl Eq + Hash {
        let (link, event) = match self.event {
            Event::Deliver {
                message: message_id,
                ..
            } => (program.network.link_of(message_id), None),
            Event::Time(_) => (None, None),
            _ => (None, Some(&self.event)),
        };
        let seen = self.seen.iter().filter_map(|seen| match *seen {
            Observation::Gone(_) | Observation::Renumbered { .. } | Observation::Forgot(..) => None,
            Observation::Expired { client, lock, .. }
            | Observation::Believes { client, lock, .. } => {
                Some((discriminant(seen), Some((client, lock))))
            }
            _ => Some((discriminant(seen), None)),
        });
        (
            link,
            event,
            &self.lines,
            seen.collect::<Vec<_>>(),
            self.faults,
            self.began.len(),
            self.violated,
        )
    }
}

impl Trace {
    /// Partitions the steps into ranges that are each shown as one line: a single step, a wait, or repeated steps. No range spans
    /// the start of the counterexample's loop. A trace in ticks has only single steps.
    #[must_use]
    pub fn episodes(&self) -> Vec<Range<usize>> {
        let positions: Vec<_> = (0..self.steps.len()).collect();
        let mut is_separate = vec![self.program().timing.is_none(); positions.len()];
        for class in self.similar(positions.iter().copied()) {
            for (index, position) in class.iter().enumerate() {
                is_separate[*position] |=
                    class.len() < MIN_REPEATS || index == 0 || index == class.len() - 1;
            }
        }
        let losses = LossRuns::of(self);
        for position in positions
            .iter()
            .filter(|it| losses.covers(**it) || losses.starting_at(**it).is_some())
        {
            is_separate[*position] = self.program().timing.is_none();
        }
        let is_silent = |position: &usize| self.steps[*position].is_silent();
        let mut episodes = Vec::new();
        for run in positions.chunk_by(|one, next| {
            !is_separate[*one] && !is_separate[*next] && self.loop_from != Some(*next)
        }) {
            let visible: Vec<_> = run.iter().copied().filter(|it| !is_silent(it)).collect();
            let repeated = match visible.len() {
                ..MIN_REPEATS => 0..0,
                count => visible[0]..visible[count - 1],
            };
            let parts = run
                .chunk_by(|one, next| repeated.contains(one) || is_silent(one) && is_silent(next));
            episodes.extend(parts.map(|it| it[0]..it[0] + it.len()));
        }
        episodes
    }

    /// Groups the visible steps at these positions by class, in order of first occurrence.
    pub(crate) fn similar(&self, positions: impl Iterator<Item = usize>) -> Vec<Vec<usize>> {
        let mut classes = HashMap::<_, Vec<usize>>::new();
        for position in positions.filter(|it| !self.steps[*it].is_silent()) {
            classes
                .entry(self.steps[position].class(self.program()))
                .or_default()
                .push(position);
        }
        let mut classes: Vec<_> = classes.into_values().collect();
        classes.sort_unstable();
        classes
    }

    /// The classes of steps worth naming, each as its last position and its size. Ordinary deliveries are
    /// implied by the calls.
    pub(crate) fn repeated(&self, mut classes: Vec<Vec<usize>>) -> Vec<(usize, u64)> {
        let is_named = |class: &Vec<usize>| {
            let step = &self.steps[class[0]];
            step.faults > 0
                || !step.began.is_empty()
                || !matches!(step.event, Event::Deliver { .. } | Event::Proceed { .. })
        };
        if classes.iter().any(is_named) {
            classes.retain(is_named);
        }
        classes
            .iter()
            .map(|it| (it[it.len() - 1], self.occurrences(it)))
            .collect()
    }

    /// How often the steps at these positions happen. A step in a round that repeats also counts once for each repetition.
    pub(crate) fn occurrences(&self, positions: &[usize]) -> u64 {
        let repetitions = self.steps.iter().enumerate().filter_map(|(end, step)| {
            let time = step.event.as_repetition()?.unsigned_abs();
            let round = self.repeated_round(end)?;
            let repeated = positions.iter().filter(|it| round.contains(it));
            Some(repeated.count() as u64 * (time / (step.tick - self.steps[round.start].tick)))
        });
        positions.len() as u64 + repetitions.sum::<u64>()
    }

    /// If the step at `end` stands for repetitions of a round, the steps of that round.
    pub(crate) fn repeated_round(&self, end: usize) -> Option<Range<usize>> {
        let step = self.steps.get(end)?;
        let time = step.event.as_repetition()?;
        let state = |position| &self.before(position).node.state;
        let last = self.normalised_without_timers(end)?;
        let start = (0..end).rfind(|start| {
            let period = (step.tick - self.steps[*start].tick).cast_signed();
            // A part of a round can have the same timers too.
            state(end).is_round_after(state(*start), period)
                && time % period == 0
                && self.normalised_without_timers(*start).as_ref() == Some(&last)
        })?;
        Some(start..end)
    }

    /// The state before a step as a search has it, so that a round's new ids and tokens make no difference.
    fn normalised_without_timers(&self, position: usize) -> Option<State> {
        let previous = position.checked_sub(1)?;
        let (node, event) = (&self.before(previous).node, &self.steps[previous].event);
        let mut state = self.model.step(node, event).ok()?.state;
        state.timers.clear();
        Some(state)
    }

    /// One of the [`Trace::episodes`] in one line.
    #[must_use]
    pub fn describe_episode(&self, episode: Range<usize>) -> String {
        if episode.len() == 1 {
            return describe_event(self, episode.start);
        }
        let (start, end) = (
            self.steps[episode.start].tick,
            self.steps[episode.end - 1].seen_at(),
        );
        let repeated = self.repeated(self.similar(episode)).into_iter();
        let texts: Vec<_> =
            grouped(repeated.map(|(last, count)| (describe_event(self, last), count)))
                .into_iter()
                .map(|(text, counts)| format!("{text} ×{}", counts.iter().sum::<u64>()))
                .collect();
        match texts.is_empty() {
            true if start == end => "timers expire".to_string(),
            true => time::passes(self.program(), end - start),
            false => format!(
                "until {}: {}",
                time::instant(self.program(), end),
                texts.join("; ")
            ),
        }
    }

    /// Like [`Trace::describe_episode`]. In a timed trace, the line starts with its time.
    #[must_use]
    pub fn describe_with_time(&self, episode: Range<usize>) -> String {
        let start = time::instant(self.program(), self.steps[episode.start].tick);
        let text = self.describe_episode(episode);
        match self.program().timing {
            Some(_) => format!("at {start}, {text}"),
            None => text,
        }
    }
}
