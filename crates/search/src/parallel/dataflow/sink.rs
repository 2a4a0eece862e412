//! Where the successors of a state go: into the store, into a line, or to another worker.

use std::collections::BTreeMap;
use std::sync::Arc;

use fencepost_semantics::next_state::TransitionLabel;
use timely::dataflow::operators::Capability;

use super::handover::{Baton, Waiting};
use super::level::Level;
use super::message::{LETTER, Letter, Output, Stop};
use crate::Limit;
use crate::parallel::Job;
use crate::parallel::compact_set::News;
use crate::parallel::locality::Likeness;
use crate::parallel::queue::Line;
use crate::parallel::store::{BATCH, Root, Store};
use crate::parallel::timestamp::Moment;
use crate::sequential::Cost;

/// Where states go.
pub(super) struct Sink {
    pub(super) worker: usize,
    pub(super) job: Arc<Job>,
    pub(super) store: Store,
    likeness: Likeness,
    /// The level after the one that is open: its moment, and its states that cost no fault more.
    next: Moment,
    next_line: Line,
    next_capability: Option<Capability<Moment>>,
    /// What others have sent for later levels.
    early: BTreeMap<Moment, Early>,
    /// What waits for levels with more faults, by their faults.
    layers: BTreeMap<u32, Layer>,
    /// Whether there are transitions of several faults. Then the first moment at which a state is
    /// pending need not be the lowest.
    leaps: bool,
    /// What this worker keeps, and has not looked up yet.
    batch: Batch,
    /// For each worker the states to be sent, by the faults that they cost.
    outbox: Vec<Vec<Vec<u8>>>,
    pub(super) is_full: bool,
    /// How many states each worker has found, as far as is known here.
    pub(super) found: Vec<u64>,
    /// How many stand in lines.
    pub(super) waiting: usize,
    pub(super) depth: u32,
    pub(super) limit: Option<Limit>,
    words: Vec<u64>,
}

/// Successors that this worker keeps and that are put away together, so that the memory can fetch what
/// is needed for one while another is looked at.
#[derive(Default)]
struct Batch {
    /// How many faults each of the states costs whose roots are wanted.
    faults: Vec<u8>,
    /// Their roots, by the faults that they cost, and which of the states each is.
    roots: Vec<Vec<Root>>,
    places: Vec<Vec<usize>>,
    /// Their numbers, while they have some.
    numbers: Vec<u32>,
}

/// States of levels that are not open yet, all of them with as many faults.
struct Layer {
    /// For the first of the levels, or an earlier moment.
    capability: Capability<Moment>,
    /// By their steps.
    lines: BTreeMap<u32, Line>,
}

/// Letters for a level, each with how many faults its states cost.
struct Early {
    capability: Capability<Moment>,
    letters: Vec<(u8, Vec<u8>)>,
}

impl Sink {
    /// The sink of one worker of so many.
    pub(super) fn new(job: &Arc<Job>, store: Store, worker: usize, workers: usize) -> Sink {
        Sink {
            worker,
            store,
            likeness: job.likeness.clone(),
            words: vec![0; job.packing.words()],
            job: Arc::clone(job),
            next: Moment::default(),
            next_line: Line::default(),
            next_capability: None,
            early: BTreeMap::new(),
            layers: BTreeMap::new(),
            leaps: false,
            batch: Batch::default(),
            outbox: vec![Vec::new(); workers],
            is_full: false,
            found: vec![0; workers],
            waiting: 0,
            depth: 0,
            limit: None,
        }
    }

    /// The initial state is the first level, if this worker keeps it.
    pub(super) fn begin(&mut self, begin: Capability<Moment>) {
        let initial = self.job.initial.clone();
        if self.likeness.keeper(&initial, self.outbox.len()) == self.worker {
            self.add(0, &initial);
            self.put_away(&begin, Cost::default());
        }
    }

    /// Notes no more where states lead: the space is not deep, but wide.
    pub(super) fn forget_graph(&mut self) {
        if let Err(limit) = self.store.forget_graph() {
            self.limit = Some(limit);
        }
    }

    /// Gives away all that waits, a level that was opened first.
    pub(super) fn hand_over(&mut self, level: Level) -> Waiting {
        let layers = std::mem::take(&mut self.layers).into_iter();
        Waiting {
            next: (*level.capability.time(), level.line),
            later: layers.map(|(faults, it)| (faults, it.lines)).collect(),
            leaps: self.leaps,
        }
    }

    /// Goes on with what one worker has found: takes those states that this one keeps.
    pub(super) fn take_over(&mut self, begin: &Capability<Moment>, baton: &Baton) {
        if let Err(limit) = self.take_part(begin, baton) {
            self.limit = Some(limit);
        }
    }

    fn take_part(&mut self, begin: &Capability<Moment>, baton: &Baton) -> Result<(), Limit> {
        let workers = self.outbox.len();
        let mut state = vec![0; self.words.len()];
        for (root, is_pending) in baton.store.entries() {
            baton.store.state(root, &mut state);
            let keeper = self.likeness.keeper(&state, workers);
            self.found[keeper] += u64::from(!is_pending);
            if keeper == self.worker {
                self.store.add(&state, is_pending)?;
            }
        }
        let (moment, line) = &baton.waiting.next;
        self.leaps = baton.waiting.leaps;
        self.next = *moment;
        self.next_line = self.own(line, &baton.store)?;
        if self.next_line.len() > 0 {
            self.next_capability = Some(begin.delayed(moment));
        }
        for (faults, lines) in &baton.waiting.later {
            let mut own = BTreeMap::new();
            for (steps, line) in lines {
                let line = self.own(line, &baton.store)?;
                if line.len() > 0 {
                    own.insert(*steps, line);
                }
            }
            if let Some((steps, _)) = own.first_key_value() {
                let (faults, steps) = (*faults, *steps);
                let first = Moment::of(Cost { faults, steps });
                let capability = begin.delayed(&first);
                let lines = own;
                self.layers.insert(faults, Layer { capability, lines });
            }
        }
        Ok(())
    }

    /// Those of a line that this worker keeps, by their roots in its own store, where they are already.
    fn own(&mut self, line: &Line, store: &Store) -> Result<Line, Limit> {
        let job = Arc::clone(&self.job);
        let mut own = Line::default();
        let mut state = vec![0; self.words.len()];
        for root in line.iter() {
            store.state(root, &mut state);
            if self.likeness.keeper(&state, self.outbox.len()) == self.worker {
                own.push(self.store.root(&state)?, &job.budget)?;
                self.waiting += 1;
            }
        }
        Ok(own)
    }

    /// A number that is the same for states that are alike.
    #[inline]
    pub(super) fn likeness(&mut self, root: Root) -> u64 {
        self.store.state(root, &mut self.words);
        self.likeness.of(&self.words)
    }

    /// Takes the successor of a state: into the batch, or into the outbox if another worker keeps it.
    #[inline]
    pub(super) fn take(&mut self, kind: TransitionLabel, next: &[u64]) {
        let keeper = self.likeness.keeper(next, self.outbox.len());
        if keeper == self.worker {
            return self.add(kind.faults, next);
        }
        let states = of_faults(&mut self.outbox[keeper], kind.faults);
        states.extend(next.iter().flat_map(|word| word.to_le_bytes()));
        self.is_full |= states.len() >= LETTER;
    }

    #[inline]
    fn add(&mut self, faults: u8, state: &[u64]) {
        self.store.want(state);
        self.batch.faults.push(faults);
    }

    /// Whether there is enough in the batch.
    #[inline]
    pub(super) fn is_batch_full(&self) -> bool {
        self.batch.faults.len() >= BATCH
    }

    /// Stores what is in the batch. The states follow one of this cost, and become known at its moment.
    /// At the very beginning there is none that they follow.
    pub(super) fn put_away(&mut self, from: &Capability<Moment>, cost: Cost) {
        let mut batch = std::mem::take(&mut self.batch);
        let is_noted = self.store.graph().is_some();
        batch.numbers.clear();
        if is_noted {
            batch.numbers.resize(batch.faults.len(), 0);
        }
        let mut faults = batch.faults.drain(..).enumerate();
        let found = self.store.roots(|root| {
            let (place, faults) = faults.next().unwrap_or_default();
            of_faults(&mut batch.roots, faults).push(root);
            let places = of_faults(&mut batch.places, faults);
            if is_noted {
                places.push(place);
            }
        });
        drop(faults);
        let mut found = found;
        for (faults, (roots, places)) in
            (0_u32..).zip(batch.roots.iter_mut().zip(&mut batch.places))
        {
            let mut places = places.drain(..);
            let mut note = |number| {
                if let Some(place) = places.next() {
                    batch.numbers[place] = number;
                }
            };
            for some in roots.chunks(BATCH) {
                found = found.and(self.put(from, cost, faults, some, &mut note));
            }
            roots.clear();
        }
        found = found.and(self.store.lead(&batch.numbers));
        if let Err(limit) = found {
            self.limit = Some(limit);
        }
        self.batch = batch;
    }

    fn put(
        &mut self,
        from: &Capability<Moment>,
        cost: Cost,
        faults: u32,
        roots: &[Root],
        mut note: impl FnMut(u32),
    ) -> Result<(), Limit> {
        let (budget, waiting) = (&self.job.budget, &mut self.waiting);
        if faults == 0 {
            let (capability, next) = (&mut self.next_capability, &self.next);
            let line = &mut self.next_line;
            return self.store.insert(roots, false, |root, news, number| {
                note(number);
                if is_news(news) {
                    capability.get_or_insert_with(|| from.delayed(next));
                    line.push(root, budget)?;
                    *waiting += 1;
                }
                Ok(())
            });
        }
        self.leaps |= faults > 1;
        let (faults, steps) = (cost.faults + faults, cost.steps + 1);
        let moment = Moment::of(Cost { faults, steps });
        let layer = self.layers.entry(faults).or_insert_with(|| Layer {
            capability: from.delayed(&moment),
            lines: BTreeMap::new(),
        });
        if *layer.capability.time() > moment {
            layer.capability = from.delayed(&moment);
        }
        let line = layer.lines.entry(steps).or_default();
        let leaps = self.leaps;
        self.store.insert(roots, true, |root, news, number| {
            note(number);
            if news == News::New || news == News::Pending && leaps {
                line.push(root, budget)?;
                *waiting += 1;
            }
            Ok(())
        })
    }

    /// Takes states that other workers have found.
    pub(super) fn receive(&mut self, at: &Capability<Moment>, faults: u8, states: Vec<u8>) {
        if *at.time() == self.next {
            return self.store_all(at, faults, &states);
        }
        if let Err(limit) = self.job.budget.claim(states.len()) {
            self.limit = Some(limit);
        }
        let early = self.early.entry(*at.time()).or_insert_with(|| Early {
            capability: at.clone(),
            letters: Vec::new(),
        });
        early.letters.push((faults, states));
    }

    fn store_all(&mut self, at: &Capability<Moment>, faults: u8, states: &[u8]) {
        let width = size_of::<u64>() * self.words.len();
        let arrived = at.time().cost();
        let cost = Cost {
            steps: arrived.steps.saturating_sub(1),
            ..arrived
        };
        let mut words = std::mem::take(&mut self.words);
        for state in states.chunks_exact(width) {
            for (word, bytes) in words.iter_mut().zip(state.chunks_exact(size_of::<u64>())) {
                *word = bytes
                    .first_chunk()
                    .map_or(0, |bytes| u64::from_le_bytes(*bytes));
            }
            self.add(faults, &words);
            if self.is_batch_full() {
                self.put_away(at, cost);
            }
        }
        self.words = words;
        self.put_away(at, cost);
    }

    /// The moment of the first level that waits.
    pub(super) fn first(&self) -> Option<Moment> {
        let next = (self.next_line.len() > 0).then_some(self.next);
        let layer = self.layers.iter().find_map(|(faults, layer)| {
            let steps = *layer.lines.first_key_value()?.0;
            let faults = *faults;
            Some(Moment::of(Cost { faults, steps }))
        });
        let early = self.early.first_key_value().map(|(moment, _)| *moment);
        next.into_iter().chain(layer).chain(early).min()
    }

    /// A capability for some moment that is not over, if there is one.
    pub(super) fn any_capability(&self) -> Option<Capability<Moment>> {
        let early = self.early.values().next().map(|early| &early.capability);
        let layer = self.layers.values().next().map(|layer| &layer.capability);
        self.next_capability.as_ref().or(early).or(layer).cloned()
    }

    /// Opens the first level that waits, if any of its states are new.
    pub(super) fn open(&mut self) -> Option<Level> {
        let moment = self.first()?;
        let cost = moment.cost();
        if let Some(early) = self.early.remove(&moment) {
            if self.next != moment {
                self.next = moment; // Nothing waits for the level that was next.
                self.next_capability = None;
            }
            for (faults, states) in early.letters {
                self.store_all(&early.capability, faults, &states);
                self.job.budget.release(states.len());
            }
        }
        let mut line = Line::default();
        let mut capability = None;
        let next_capability = self.next_capability.take();
        if self.next == moment {
            line = std::mem::take(&mut self.next_line);
            capability = next_capability;
        }
        if let Some(pending) = self.pending(cost, &mut capability)
            && let Err(limit) = self.settle(pending, &mut line)
        {
            self.limit = Some(limit);
        }
        self.next = Moment::of(cost.after(false));
        if line.len() == 0 {
            return None;
        }
        self.depth = self.depth.max(cost.steps);
        Some(Level::new(capability?, line))
    }

    /// The line of a level in its layer, which is taken out. If there is no capability for it yet, this
    /// finds one.
    fn pending(&mut self, cost: Cost, capability: &mut Option<Capability<Moment>>) -> Option<Line> {
        let layer = self.layers.get_mut(&cost.faults)?;
        let line = layer.lines.remove(&cost.steps)?;
        if capability.is_none() {
            *capability = Some(layer.capability.delayed(&Moment::of(cost)));
        }
        match layer.lines.first_key_value() {
            Some((steps, _)) => {
                let next = Moment::of(Cost {
                    steps: *steps,
                    ..cost
                });
                layer.capability.downgrade(&next);
            }
            None => {
                self.layers.remove(&cost.faults);
            }
        }
        Some(line)
    }

    /// Settles those that are pending still, and puts them into the line of their level.
    fn settle(&mut self, mut pending: Line, line: &mut Line) -> Result<(), Limit> {
        let job = Arc::clone(&self.job);
        let mut roots = Vec::new();
        self.waiting -= pending.len();
        while pending.len() > 0 {
            pending.take(BATCH, &mut roots, &job.budget);
            let waiting = &mut self.waiting;
            for roots in roots.chunks(BATCH) {
                self.store.insert(roots, false, |root, news, _| {
                    if is_news(news) {
                        line.push(root, &job.budget)?;
                        *waiting += 1;
                    }
                    Ok(())
                })?;
            }
        }
        Ok(())
    }

    /// Nothing waits any more.
    pub(super) fn clear(&mut self) {
        self.early.clear();
        self.layers.clear();
        self.next_line.clear(&self.job.budget);
        self.next_capability = None;
        self.waiting = 0;
    }

    /// The states of the level that would have been opened next, and its cost.
    pub(super) fn rest(&self) -> (Cost, impl Iterator<Item = Root> + '_) {
        (self.next.cost(), self.next_line.iter())
    }

    /// Sends what there is for other workers, if it is so many bytes.
    pub(super) fn send(
        &mut self,
        from: &Capability<Moment>,
        least: usize,
        stop: Option<Stop>,
        output: Output<'_, '_>,
    ) {
        self.is_full = false;
        let mut session = output.session(from);
        for (to, boxes) in self.outbox.iter_mut().enumerate() {
            let mut news = stop.filter(|_| to != self.worker);
            if news.is_some() && boxes.is_empty() {
                boxes.push(Vec::new());
            }
            for (faults, states) in (0_u8..).zip(boxes) {
                let stop = news.take();
                if states.len() >= least || stop.is_some() {
                    session.give(Letter {
                        to: to as u64,
                        from: self.worker as u64,
                        found: self.store.len(),
                        stop,
                        faults,
                        states: std::mem::take(states),
                    });
                }
            }
        }
    }
}

/// Whether a state belongs to its level now, and did not before.
#[inline]
fn is_news(news: News) -> bool {
    matches!(news, News::New | News::Settled)
}

/// The list for so many faults.
#[inline]
fn of_faults<T: Default>(lists: &mut Vec<T>, faults: u8) -> &mut T {
    let faults = usize::from(faults);
    if lists.len() <= faults {
        lists.resize_with(faults + 1, T::default);
    }
    &mut lists[faults]
}
