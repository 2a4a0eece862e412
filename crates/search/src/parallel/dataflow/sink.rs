//! A worker's frontier: deduplicates and queues the successors it owns, and sends the rest to their
//! owners.
//!
//! Every queued level is covered by a timely capability at or before its cost, so no worker can
//! open a later one first.

use std::collections::BTreeMap;
use std::sync::Arc;

use timely::dataflow::operators::Capability;

use super::handover::{Frontier, Handover};
use super::level::Level;
use super::message::{MESSAGE_BYTES, Message, Output, Stop};
use crate::Limit;
use crate::parallel::Job;
use crate::parallel::columns::BATCH;
use crate::parallel::compact_set::Insertion;
use crate::parallel::queue::Queue;
use crate::parallel::store::Store;
use crate::parallel::timestamp::CostTime;
use crate::parallel::transitions::Transitions;
use crate::parallel::tree::{Input, Root, Scratch, Unfolded};
use crate::sequential::Cost;

pub(super) struct Sink {
    pub(super) worker: usize,
    pub(super) job: Arc<Job>,
    pub(super) store: Store,
    /// The level of the open level's fault-free successors.
    next: CostTime,
    next_queue: Queue,
    next_capability: Option<Capability<CostTime>>,
    /// Messages received for later levels.
    early: BTreeMap<CostTime, Early>,
    /// Pending states, by fault count.
    layers: BTreeMap<u32, Layer>,
    /// Whether some transition costs several faults. A pending state may then be found again more
    /// cheaply.
    has_multi_faults: bool,
    scratch: Scratch,
    /// For each worker, the transitions of a batch that lead to it.
    parts: Vec<Vec<usize>>,
    /// Those that lead to this worker.
    local: Option<Transitions>,
    /// The states of a batch that became pending, each with the faults of its transition.
    deferred: Vec<(u8, Root)>,
    /// Outgoing states, by worker and by the faults of their transition.
    outbox: Vec<Vec<Vec<u8>>>,
    pub(super) is_full: bool,
    /// The last known state count of each worker.
    pub(super) found: Vec<u64>,
    /// Number of queued states.
    pub(super) waiting: usize,
    pub(super) depth: u32,
    pub(super) limit: Option<Limit>,
}

/// Future levels with the same fault count.
struct Layer {
    /// At or before the first level.
    capability: Capability<CostTime>,
    /// Keyed by steps.
    queues: BTreeMap<u32, Queue>,
}

/// Buffered messages for one level, each with its fault count.
struct Early {
    capability: Capability<CostTime>,
    messages: Vec<(u8, Vec<u8>)>,
}

impl Sink {
    pub(super) fn new(job: &Arc<Job>, worker: usize, workers: usize) -> Sink {
        Sink {
            worker,
            store: job.store(),
            job: Arc::clone(job),
            next: CostTime::default(),
            next_queue: Queue::default(),
            next_capability: None,
            early: BTreeMap::new(),
            layers: BTreeMap::new(),
            has_multi_faults: false,
            scratch: Scratch::default(),
            parts: vec![Vec::new(); workers],
            local: None,
            deferred: Vec::new(),
            outbox: vec![Vec::new(); workers],
            is_full: false,
            found: vec![0; workers],
            waiting: 0,
            depth: 0,
            limit: None,
        }
    }

    /// Queues the initial state if this worker owns it.
    pub(super) fn begin(&mut self, begin: Capability<CostTime>) {
        let initial = self.job.initial.clone();
        if self.job.locality.owner_of(&initial, self.outbox.len()) == self.worker {
            self.store(&begin, Cost::default(), initial[..].into(), |_| 0);
        }
    }

    /// Gives up the frontier, starting with the level just opened.
    pub(super) fn hand_over(&mut self, level: Level) -> Frontier {
        let layers = std::mem::take(&mut self.layers).into_iter();
        Frontier {
            next: (*level.capability.time(), level.queue),
            later: layers.map(|(faults, it)| (faults, it.queues)).collect(),
            has_multi_faults: self.has_multi_faults,
        }
    }

    /// Takes this worker's partition of a handover.
    pub(super) fn take_over(&mut self, begin: &Capability<CostTime>, handover: &Handover) {
        if let Err(limit) = self.take_part(begin, handover) {
            self.limit = Some(limit);
        }
    }

    fn take_part(
        &mut self,
        begin: &Capability<CostTime>,
        handover: &Handover,
    ) -> Result<(), Limit> {
        let (mut states, mut pending) = (Vec::new(), Vec::new());
        for (root, is_pending) in handover.store.entries() {
            let owner = self.append_if_own(&handover.store, root, &mut states);
            self.found[owner] += u64::from(!is_pending);
            pending.extend((owner == self.worker).then_some(is_pending));
            if pending.len() == BATCH {
                self.store.add(&states, |index| pending[index])?;
                states.clear();
                pending.clear();
            }
        }
        self.store.add(&states, |index| pending[index])?;
        let (timestamp, queue) = &handover.waiting.next;
        self.has_multi_faults = handover.waiting.has_multi_faults;
        self.next = *timestamp;
        self.next_queue = self.own(queue, &handover.store)?;
        if self.next_queue.len() > 0 {
            self.next_capability = Some(begin.delayed(timestamp));
        }
        for (faults, queues) in &handover.waiting.later {
            let mut own = BTreeMap::new();
            for (steps, queue) in queues {
                let queue = self.own(queue, &handover.store)?;
                if queue.len() > 0 {
                    own.insert(*steps, queue);
                }
            }
            if let Some((steps, _)) = own.first_key_value() {
                let (faults, steps) = (*faults, *steps);
                let first = CostTime::of(Cost { faults, steps });
                let capability = begin.delayed(&first);
                let queues = own;
                self.layers.insert(faults, Layer { capability, queues });
            }
        }
        Ok(())
    }

    /// Translates the owned states of `queue` to local roots. They must be stored already.
    fn own(&mut self, queue: &Queue, store: &Store) -> Result<Queue, Limit> {
        let (mut own, mut states) = (Queue::default(), Vec::new());
        for root in queue.iter() {
            self.append_if_own(store, root, &mut states);
        }
        for root in self.store.compress(states[..].into(), &mut self.scratch)? {
            own.push(*root, &self.job.budget)?;
            self.waiting += 1;
        }
        Ok(own)
    }

    /// Returns the owner of a state of another store. If it is this worker, appends the state.
    fn append_if_own(&self, store: &Store, root: Root, states: &mut Vec<u64>) -> usize {
        let first = states.len();
        store.tree().append(root, states);
        let owner = self
            .job
            .locality
            .owner_of(&states[first..], self.outbox.len());
        if owner != self.worker {
            states.truncate(first);
        }
        owner
    }

    /// Stores the targets that this worker owns, and puts the others into their owners' outboxes.
    pub(super) fn take(
        &mut self,
        level: &Capability<CostTime>,
        sources: &Unfolded,
        all: &Transitions,
    ) {
        let store = |sink: &mut Sink, own: &Transitions| {
            let input = Input::of(own, Some(sources));
            sink.store(level, level.time().cost(), input, |index| {
                own.kinds[index].faults
            });
        };
        if self.outbox.len() == 1 {
            return store(self, all);
        }
        self.job.locality.partition(all, &mut self.parts);
        for (owner, numbers) in self
            .parts
            .iter()
            .enumerate()
            .filter(|it| it.0 != self.worker)
        {
            for number in numbers {
                let states = of_faults(&mut self.outbox[owner], all.kinds[*number].faults);
                for word in all.target(*number) {
                    states.extend_from_slice(&word.to_le_bytes());
                }
                self.is_full |= states.len() >= MESSAGE_BYTES;
            }
        }
        let mut local = self
            .local
            .take()
            .unwrap_or_else(|| Transitions::new(all.words));
        local.select(all, &self.parts[self.worker]);
        store(self, &local);
        self.local = Some(local);
    }

    /// Stores and queues states. `cost` is that of their predecessors, or zero for the initial state. `faults` gives the
    /// faults of each one's transition.
    #[inline]
    fn store(
        &mut self,
        from: &Capability<CostTime>,
        cost: Cost,
        input: Input<'_>,
        faults: impl Fn(usize) -> u8,
    ) {
        if let Err(limit) = self.try_store(from, cost, input, faults) {
            self.limit = Some(limit);
        }
        self.deferred.clear();
    }

    #[inline]
    fn try_store(
        &mut self,
        from: &Capability<CostTime>,
        cost: Cost,
        input: Input<'_>,
        faults: impl Fn(usize) -> u8,
    ) -> Result<(), Limit> {
        let budget = &self.job.budget;
        let roots = self.store.compress(input, &mut self.scratch)?;
        self.has_multi_faults |= (0..roots.len()).fold(0, |all, it| all | faults(it)) > 1;
        let before = self.next_queue.len();
        let is_pending = |index: usize| faults(index) > 0;
        let inserted = self.store.insert(roots, is_pending, |index, insertion| {
            match (insertion, faults(index)) {
                (Insertion::Known, _) => {}
                (_, 0) => self.next_queue.push(roots[index], budget)?,
                (Insertion::Pending, _) if !self.has_multi_faults => {}
                (_, faults) => self.deferred.push((faults, roots[index])),
            }
            Ok(())
        });
        self.waiting += self.next_queue.len() - before;
        if self.next_queue.len() > before {
            self.next_capability
                .get_or_insert_with(|| from.delayed(&self.next));
        }
        inserted?;
        for same in self.deferred.chunk_by(|one, next| one.0 == next.0) {
            let (faults, steps) = (cost.faults + u32::from(same[0].0), cost.steps + 1);
            let timestamp = CostTime::of(Cost { faults, steps });
            let layer = self.layers.entry(faults).or_insert_with(|| Layer {
                capability: from.delayed(&timestamp),
                queues: BTreeMap::new(),
            });
            if *layer.capability.time() > timestamp {
                layer.capability = from.delayed(&timestamp);
            }
            let queue = layer.queues.entry(steps).or_default();
            for (_, root) in same {
                queue.push(*root, budget)?;
                self.waiting += 1;
            }
        }
        Ok(())
    }

    pub(super) fn receive(&mut self, at: &Capability<CostTime>, faults: u8, states: Vec<u8>) {
        if *at.time() == self.next {
            return self.store_all(at, faults, &states);
        }
        if let Err(limit) = self.job.budget.claim(states.len()) {
            self.limit = Some(limit);
        }
        let early = self.early.entry(*at.time()).or_insert_with(|| Early {
            capability: at.clone(),
            messages: Vec::new(),
        });
        early.messages.push((faults, states));
    }

    fn store_all(&mut self, at: &Capability<CostTime>, faults: u8, states: &[u8]) {
        let arrived = at.time().cost();
        let cost = Cost {
            steps: arrived.steps.saturating_sub(1),
            ..arrived
        };
        let words = states.as_chunks().0.iter();
        let words: Vec<u64> = words.map(|bytes| u64::from_le_bytes(*bytes)).collect();
        self.store(at, cost, words[..].into(), |_| faults);
    }

    /// The timestamp of the earliest queued level.
    pub(super) fn first(&self) -> Option<CostTime> {
        let next = (self.next_queue.len() > 0).then_some(self.next);
        let layer = self.layers.iter().find_map(|(faults, layer)| {
            let steps = *layer.queues.first_key_value()?.0;
            let faults = *faults;
            Some(CostTime::of(Cost { faults, steps }))
        });
        let early = self
            .early
            .first_key_value()
            .map(|(timestamp, _)| *timestamp);
        next.into_iter().chain(layer).chain(early).min()
    }

    pub(super) fn any_capability(&self) -> Option<Capability<CostTime>> {
        let early = self.early.values().next().map(|early| &early.capability);
        let layer = self.layers.values().next().map(|layer| &layer.capability);
        self.next_capability.as_ref().or(early).or(layer).cloned()
    }

    /// Opens the earliest level; `None` if it has no new state.
    pub(super) fn open(&mut self) -> Option<Level> {
        let timestamp = self.first()?;
        let cost = timestamp.cost();
        if let Some(early) = self.early.remove(&timestamp) {
            if self.next != timestamp {
                self.next = timestamp; // The former next level is empty.
                self.next_capability = None;
            }
            for (faults, states) in early.messages {
                self.store_all(&early.capability, faults, &states);
                self.job.budget.release(states.len());
            }
        }
        let mut queue = Queue::default();
        let mut capability = None;
        let next_capability = self.next_capability.take();
        if self.next == timestamp {
            queue = std::mem::take(&mut self.next_queue);
            capability = next_capability;
        }
        if let Some(pending) = self.pending(cost, &mut capability)
            && let Err(limit) = self.settle(pending, &mut queue)
        {
            self.limit = Some(limit);
        }
        self.next = CostTime::of(cost.after(false));
        if queue.len() == 0 {
            return None;
        }
        self.depth = self.depth.max(cost.steps);
        capability.map(|capability| Level { capability, queue })
    }

    /// Removes a level's pending states, and sets `capability` if it is missing.
    fn pending(
        &mut self,
        cost: Cost,
        capability: &mut Option<Capability<CostTime>>,
    ) -> Option<Queue> {
        let layer = self.layers.get_mut(&cost.faults)?;
        let queue = layer.queues.remove(&cost.steps)?;
        if capability.is_none() {
            *capability = Some(layer.capability.delayed(&CostTime::of(cost)));
        }
        match layer.queues.first_key_value() {
            Some((steps, _)) => {
                let next = CostTime::of(Cost {
                    steps: *steps,
                    ..cost
                });
                layer.capability.downgrade(&next);
            }
            None => {
                self.layers.remove(&cost.faults);
            }
        }
        Some(queue)
    }

    /// Settles and queues the states that are still pending.
    fn settle(&mut self, mut pending: Queue, queue: &mut Queue) -> Result<(), Limit> {
        let job = Arc::clone(&self.job);
        let mut roots = Vec::new();
        self.waiting -= pending.len();
        while pending.len() > 0 {
            pending.take(&mut roots, &job.budget);
            let queue_settled = |index: usize, insertion| {
                if insertion != Insertion::Known {
                    queue.push(roots[index], &job.budget)?;
                    self.waiting += 1;
                }
                Ok(())
            };
            self.store.insert(&roots, |_| false, queue_settled)?;
        }
        Ok(())
    }

    pub(super) fn clear(&mut self) {
        self.early.clear();
        self.layers.clear();
        self.next_queue.clear(&self.job.budget);
        self.next_capability = None;
        self.waiting = 0;
    }

    /// The cost and states of the next level.
    pub(super) fn rest(&self) -> (Cost, impl Iterator<Item = Root> + '_) {
        (self.next.cost(), self.next_queue.iter())
    }

    /// Sends every outbox of at least `min` bytes.
    pub(super) fn send(
        &mut self,
        from: &Capability<CostTime>,
        min: usize,
        stop: Option<Stop>,
        output: Output<'_, '_>,
    ) {
        self.is_full = false;
        let mut session = output.session(from);
        for (to, boxes) in self.outbox.iter_mut().enumerate() {
            let mut insertion = stop.filter(|_| to != self.worker);
            if insertion.is_some() && boxes.is_empty() {
                boxes.push(Vec::new());
            }
            for (faults, states) in (0_u8..).zip(boxes) {
                let stop = insertion.take();
                if states.len() >= min || stop.is_some() {
                    session.give(Message {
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

#[inline]
fn of_faults<T: Default>(lists: &mut Vec<T>, faults: u8) -> &mut T {
    let faults = usize::from(faults);
    if lists.len() <= faults {
        lists.resize_with(faults + 1, T::default);
    }
    &mut lists[faults]
}
