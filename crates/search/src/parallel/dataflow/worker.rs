//! One worker: it expands its states, level by level.

use std::sync::Arc;

use timely::dataflow::operators::Capability;

use super::handover::{Begin, MANY, Waiting};
use super::level::Level;
use super::message::{LETTER, Letter, Output, Stop};
use super::sink::Sink;
use super::worker_result::{Share, Summary, Trouble};
use crate::parallel::Job;
use crate::parallel::expand::Expander;
use crate::parallel::order::{Order, PART};
use crate::parallel::pack::Misfit;
use crate::parallel::store::{Root, Store};
use crate::parallel::timestamp::Moment;
use crate::parallel::zeno::TimeCheck;
use crate::sequential::{Cost, guarded};
use crate::{Progress, cancel};

/// One worker of the search.
pub(super) struct Explorer {
    expander: Expander,
    time_check: Option<TimeCheck>,
    sink: Sink,
    level: Option<Level>,
    order: Order,
    /// The state that is being expanded.
    state: Vec<u64>,
    unpacked: Vec<u16>,
    transitions: u64,
    /// The cost of the first violation of each property.
    first: Vec<Option<Cost>>,
    troubles: Vec<Trouble>,
    stop_after: Option<Moment>,
    stopped: bool,
    has_told: bool,
    /// Whether it hands over when there is enough to do for several.
    is_first: bool,
    /// What it hands over.
    waiting: Option<Waiting>,
}

/// How many states are expanded before a worker looks up.
const SLICE: usize = 1024;

/// In parts of fewer states it makes no difference in which order they are expanded.
const FEW: usize = 64;

impl Explorer {
    pub(super) fn new(job: &Arc<Job>, store: Store, worker: usize, workers: usize) -> Explorer {
        let properties = job.violable.len();
        Explorer {
            expander: job.expander(),
            time_check: TimeCheck::new(job),
            sink: Sink::new(job, store, worker, workers),
            level: None,
            order: Order::default(),
            state: vec![0; job.packing.words()],
            unpacked: Vec::new(),
            transitions: 0,
            first: vec![None; properties],
            troubles: Vec::new(),
            stop_after: None,
            stopped: false,
            has_told: false,
            is_first: false,
            waiting: None,
        }
    }

    /// Begins with what there is to begin with.
    pub(super) fn begin(&mut self, begin: Capability<Moment>, how: &Begin) {
        match how {
            Begin::With(baton) => return self.sink.take_over(&begin, baton),
            Begin::Alone => self.is_first = true,
            Begin::Together => {}
        }
        self.sink.begin(begin);
    }

    pub(super) fn receive(&mut self, capability: &Capability<Moment>, letter: Letter) {
        let found = &mut self.sink.found[usize::try_from(letter.from).unwrap_or(0)];
        *found = letter.found.max(*found);
        match letter.stop {
            Some(Stop::Now) => self.stopped = true,
            Some(Stop::After(moment)) => {
                self.stop_after = Some(self.stop_after.map_or(moment, |other| other.min(moment)));
            }
            None => {}
        }
        if !self.stopped && !letter.states.is_empty() {
            self.sink.receive(capability, letter.faults, letter.states);
        }
    }

    /// Does a part of the work that there is. The answer is whether there is more at once.
    pub(super) fn work(
        &mut self,
        is_complete: impl Fn(&Moment) -> bool,
        output: Output<'_, '_>,
    ) -> bool {
        let mut left = SLICE;
        while left > 0 && !self.stopped {
            self.check_limits(output);
            if self.level.is_none() && !self.open(&is_complete) {
                break;
            }
            left = self.expand(left, output);
        }
        if self.stopped {
            self.look_at_the_rest();
            self.level = None;
            self.sink.clear();
        }
        self.level.is_some()
    }

    /// Opens the next level if it is complete. The answer is whether it is open.
    fn open(&mut self, is_complete: impl Fn(&Moment) -> bool) -> bool {
        while let Some(moment) = self.sink.first() {
            if self.stop_after.is_some_and(|last| moment > last) {
                self.stopped = true;
                return false;
            }
            if self.stopped || !is_complete(&moment) {
                return false;
            }
            self.level = self.sink.open();
            if self.level.as_ref().is_some_and(|it| it.left() >= MANY) {
                self.sink.forget_graph();
                if self.is_first && self.sink.limit.is_none() {
                    let level = self.level.take();
                    self.waiting = level.map(|level| self.sink.hand_over(level));
                    return false;
                }
            }
            if self.level.is_some() {
                return true;
            }
        }
        false
    }

    /// Expands states of the open level, and closes it after the last. The answer is how many states
    /// may still be expanded.
    fn expand(&mut self, most: usize, output: Output<'_, '_>) -> usize {
        let Some(mut level) = self.level.take() else {
            return most;
        };
        let cost = level.capability.time().cost();
        let mut left = most;
        while left > 0 && level.left() > 0 {
            let root = self.choose(&mut level);
            left -= 1;
            self.expand_one(root, cost);
            if self.sink.is_batch_full() {
                self.sink.put_away(&level.capability, cost);
            }
            if self.sink.is_full {
                self.sink.send(&level.capability, LETTER, None, output);
            }
            if self.sink.limit.is_some() {
                break;
            }
        }
        self.sink.put_away(&level.capability, cost);
        if level.left() == 0 {
            self.close(&level, output);
        } else {
            self.level = Some(level);
        }
        left
    }

    /// Which state of a level is next.
    #[inline]
    fn choose(&mut self, level: &mut Level) -> Root {
        if level.cursor == level.part.len() {
            self.prepare(level);
        }
        let at = level.cursor;
        level.cursor += 1;
        self.sink.waiting -= 1;
        match self.order.next() {
            Some(number) => level.part[number as usize],
            None => level.part[at],
        }
    }

    fn prepare(&mut self, level: &mut Level) {
        let job = Arc::clone(&self.sink.job);
        level.line.take(PART as usize, &mut level.part, &job.budget);
        level.cursor = 0;
        if level.part.len() >= FEW {
            let count = u32::try_from(level.part.len()).unwrap_or(u32::MAX);
            let likeness = |number: u32| self.sink.likeness(level.part[number as usize]);
            self.order.prepare(0..count, likeness);
        } else {
            self.order.clear();
        }
    }

    /// Gives the successors of a state to the sink.
    #[inline]
    fn expand_one(&mut self, root: Root, cost: Cost) {
        self.sink.store.stand_at(root, &mut self.state);
        self.note_violations(cost);
        let opened = match cancel::catch(|| guarded(|| self.open_state(), Vec::new)) {
            Ok(opened) => opened,
            Err(limit) => {
                self.sink.limit = Some(limit);
                return;
            }
        };
        let message = match opened {
            Ok(Ok(())) => {
                self.transitions += self.expander.kinds().len() as u64;
                self.note_steps(root);
                for (kind, next) in self.expander.steps() {
                    self.sink.take(kind, next);
                }
                return;
            }
            Ok(Err(misfit)) => (matches!(misfit, Misfit::Model(_)), misfit.to_string()),
            Err(panicked) => (false, panicked.message),
        };
        self.stop_after = Some(Moment::of(cost));
        self.troubles.push(Trouble {
            cost,
            state: self.state.clone(),
            is_of_model: message.0,
            message: message.1,
        });
    }

    /// Computes the successors of the current state and checks it for stopped time.
    #[inline]
    fn open_state(&mut self) -> Result<(), Misfit> {
        self.expander.open(&self.state)?;
        match &mut self.time_check {
            Some(time) => time.check(&self.sink.job, &self.state, &self.expander),
            None => Ok(()),
        }
    }

    /// Notes where the state leads that was expanded, if somebody will want to know.
    #[inline]
    fn note_steps(&mut self, root: Root) {
        let (job, state, unpacked) = (&self.sink.job, &self.state, &mut self.unpacked);
        let traits = || job.traits(state, unpacked);
        self.sink
            .store
            .note_steps(root, self.expander.kinds(), traits);
    }

    #[inline]
    fn note_violations(&mut self, cost: Cost) {
        let Some(field) = self.sink.job.violated else {
            return;
        };
        let violated = field.of(&self.state);
        if violated != 0 {
            for (bit, first) in self.first.iter_mut().enumerate() {
                if violated >> bit & 1 == 1 && first.is_none_or(|first| cost < first) {
                    *first = Some(cost);
                }
            }
        }
    }

    /// When the search is cut off, states that were found may be violations although they were not
    /// expanded.
    fn look_at_the_rest(&mut self) {
        if self.sink.limit.is_none() && self.stop_after.is_some() {
            return; // What comes after the last level does not count.
        }
        let (next, roots) = self.sink.rest();
        let roots: Vec<(Cost, Root)> = roots.map(|root| (next, root)).collect();
        let level = self.level.take().map(|level| {
            let cost = level.capability.time().cost();
            let rest = level.part.iter().copied().chain(level.line.iter());
            rest.map(|root| (cost, root)).collect::<Vec<_>>()
        });
        for (cost, root) in roots.into_iter().chain(level.unwrap_or_default()) {
            self.sink.store.state(root, &mut self.state);
            self.note_violations(cost);
        }
    }

    /// Sends what is left of a level, and if something was wrong with it that it is the last.
    fn close(&mut self, level: &Level, output: Output<'_, '_>) {
        let tells = self.stop_after.is_some() && !self.has_told && !self.troubles.is_empty();
        self.has_told |= tells;
        let stop = tells.then(|| Stop::After(*level.capability.time()));
        self.sink.send(&level.capability, 1, stop, output);
    }

    /// How far the search is: the states of all workers, and what waits for this one.
    fn extent(&self) -> Progress {
        let found: u64 = self.sink.found.iter().sum();
        let level = self.level.as_ref().map(|level| *level.capability.time());
        let moment = level.or_else(|| self.sink.first());
        Progress {
            states: usize::try_from(found).unwrap_or(usize::MAX),
            depth: moment.map_or(0, |moment| moment.cost().steps as usize),
            waiting: self.sink.waiting,
        }
    }

    fn check_limits(&mut self, output: Output<'_, '_>) {
        self.sink.found[self.sink.worker] = self.sink.store.len();
        let extent = self.extent();
        let limit = self
            .sink
            .limit
            .or_else(|| self.sink.job.budget.exceeded(extent));
        if limit.is_none() {
            return;
        }
        let level = self.level.as_ref().map(|level| level.capability.clone());
        let Some(capability) = level.or_else(|| self.sink.any_capability()) else {
            return; // Nobody could be told now; it is noticed again when there is work.
        };
        self.sink.limit = limit;
        self.stopped = true;
        self.sink.send(&capability, 1, Some(Stop::Now), output);
    }

    pub(super) fn finish(self) -> Share {
        let Sink {
            store,
            limit,
            worker,
            depth,
            ..
        } = self.sink;
        let summary = Summary {
            worker,
            states: store.len(),
            transitions: self.transitions,
            depth,
            first: self.first,
            troubles: self.troubles,
            doubts: 0,
            executed: Vec::new(),
            cut_off: limit,
        };
        Share {
            store,
            summary,
            waiting: self.waiting,
        }
    }
}
