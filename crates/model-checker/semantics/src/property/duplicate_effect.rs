//! `duplicate-effect`: an external effect happens twice for the same job.
//!
//! An *effect* is an action outside the model, such as a payment, and its *job* is the value in `effect … for JOB`. This *monitor*
//! follows an execution, and remembers the completed jobs in numbered *slots* of the state.
//!
//! To keep the state space finite, *normalisation* renumbers the ids and counters that are still stored somewhere, which are
//! called *live*. Such a counter is replaced by its *rank* among the live counters. A *weak* reference does not keep its value live,
//! and becomes 0 when nothing else stores the value.

use std::ops::Range;

use fencepost_language::program::{ClientId, Program, ServerId};

use super::context::Input;
use super::count::count;
use super::ghost_state::GhostState;
use super::jobs::Jobs;
use super::layout::{Footprint, Layout, SlotIndex, get, set};
use super::monitor::{Monitor, MonitorResult};
use super::uses::Uses;
use crate::interpreter::observation::{Observation, ObservedValue};
use crate::slots::{IDS_PER_POOL, Owner, SlotType};

/// The most live ids, or ranked counters, tracked per effect.
const MAX_LIVE_JOBS: u16 = 8;

/// Records the completed jobs of each effect.
///
/// Numbers, words, clients and servers take one bit each. Ids and counters are kept in short sorted
/// lists of weak references ([`SlotType::WeakId`]): a job that nothing else refers to cannot be
/// repeated. Normalisation must be followed by [`super::Monitors::sort`].
#[derive(Debug)]
pub(super) struct DuplicateEffect {
    effects: Vec<Option<JobSlots>>,
}

/// The slots of one effect.
#[derive(Debug, Default)]
struct JobSlots {
    /// The bit for an effect without a job, or whose job is `none`.
    none: Option<SlotIndex>,
    /// The bit for the job `no`. The bit for `yes` is the next slot.
    yes_no: Option<SlotIndex>,
    /// The lowest number, and the bits from there.
    numbers: Option<(i32, Range<SlotIndex>)>,
    words: Range<SlotIndex>,
    clients: Range<SlotIndex>,
    servers: Range<SlotIndex>,
    /// Sorted, zeros first.
    ids: Range<SlotIndex>,
    /// Sorted, zeros first.
    counters: Range<SlotIndex>,
    /// The highest counter that has been a job. This slot keeps its rank live, so that a counter that is reset and raised again is
    /// detected as lagging behind.
    highest: Option<SlotIndex>,
}

impl DuplicateEffect {
    pub(super) fn new(layout: &mut Layout, program: &Program, uses: &Uses<'_>) -> DuplicateEffect {
        let effects = (0..)
            .zip(&program.effects)
            .map(|(effect, name)| {
                Jobs::of(uses, effect).map(|jobs| JobSlots::new(layout, program, name, &jobs))
            })
            .collect();
        DuplicateEffect { effects }
    }

    pub(super) fn lists(&self) -> impl Iterator<Item = Range<SlotIndex>> {
        let done = self.effects.iter().flatten();
        let lists = done.flat_map(|done| [done.ids.clone(), done.counters.clone()]);
        lists.filter(|list| !list.is_empty())
    }

    fn of(&self, effect: u8) -> Option<&JobSlots> {
        self.effects.get(usize::from(effect))?.as_ref()
    }
}

impl JobSlots {
    fn new(layout: &mut Layout, program: &Program, effect: &str, jobs: &Jobs) -> JobSlots {
        let mut bit = |of: String, owner| layout.plain(format!("{effect} done{of}"), 1, owner);
        let none = jobs.none.then(|| bit(String::new(), Owner::World));
        let yes_no = jobs.yes_no.then(|| {
            let no = bit(" for no".to_owned(), Owner::World);
            bit(" for yes".to_owned(), Owner::World);
            no
        });
        let numbers = jobs.numbers.map(|(low, high)| {
            let bits = (low..=high).map(|number| bit(format!(" for {number}"), Owner::World));
            (low, range(bits))
        });
        let words =
            range((0..jobs.words).map(|word| bit(format!(" for word {word}"), Owner::World)));
        let clients = if jobs.clients {
            &program.clients.raw[..]
        } else {
            &[]
        };
        let clients = range(
            ClientId(0)
                .onwards()
                .zip(clients)
                .map(|(client, known)| bit(format!(" for {}", known.name), Owner::Client(client))),
        );
        let servers = range(
            jobs.servers
                .into_iter()
                .flat_map(|service| {
                    let servers = program.services[service].servers;
                    (0..servers).map(move |server| (service, server))
                })
                .map(|(service, server): (_, ServerId)| {
                    let name = &program.services[service].name;
                    bit(
                        format!(" for {name}[{}]", server + 1),
                        Owner::Server(service, server),
                    )
                }),
        );
        let mut list = |of: &str, length, max, meaning| {
            range((1..=length).map(|at| {
                layout.add(
                    format!("{effect} done for {of} {at}"),
                    max,
                    Owner::World,
                    meaning,
                )
            }))
        };
        let pools =
            u16::from(count(program.clients.len())) + u16::from(count(program.services.len()));
        let ids = if jobs.ids {
            list(
                "id",
                MAX_LIVE_JOBS,
                pools * IDS_PER_POOL - 1,
                SlotType::WeakId(0),
            )
        } else {
            0..0
        };
        let counters = jobs.counters.map_or(0..0, |class| {
            let known = &program.classes[class];
            if known.ranks {
                list(
                    "counter",
                    MAX_LIVE_JOBS,
                    u16::MAX,
                    SlotType::WeakRank(class, 1),
                )
            } else {
                list("counter", known.bound, known.bound, SlotType::Plain)
            }
        });
        let ranked = jobs.counters.filter(|class| program.classes[*class].ranks);
        let highest = ranked.map(|class| {
            layout.add(
                format!("{effect}: highest job"),
                u16::MAX,
                Owner::World,
                SlotType::Rank(class, 1),
            )
        });
        JobSlots {
            highest,
            none,
            yes_no,
            numbers,
            words,
            clients,
            servers,
            ids,
            counters,
        }
    }

    /// The bit of a job, if it has one.
    fn bit(&self, job: ObservedValue) -> Option<SlotIndex> {
        let nth = |bits: &Range<SlotIndex>, at: u8| bits.clone().nth(usize::from(at));
        match job {
            ObservedValue::None | ObservedValue::Counter(0) => self.none,
            ObservedValue::YesNo(is_true) => self.yes_no.map(|no| no + u16::from(is_true)),
            ObservedValue::Number(number) => {
                let (low, bits) = self.numbers.as_ref()?;
                bits.clone()
                    .nth(usize::try_from(number.checked_sub(*low)?).ok()?)
            }
            ObservedValue::Choice(word) => nth(&self.words, word),
            ObservedValue::Client(client) => nth(&self.clients, client.into()),
            ObservedValue::Server(server) => nth(&self.servers, server),
            _ => None,
        }
    }

    /// The list and entry of an id or counter. Counter 0 is treated as `none`.
    fn name(&self, job: ObservedValue) -> Option<(&Range<SlotIndex>, u16)> {
        match job {
            ObservedValue::Id(id) => Some((&self.ids, id)),
            ObservedValue::Counter(counter) => Some((&self.counters, counter)),
            _ => None,
        }
        .filter(|(list, name)| !list.is_empty() && *name > 0)
    }

    fn all(&self) -> impl Iterator<Item = SlotIndex> {
        let yes_no = self.yes_no.into_iter().flat_map(|no| [no, no + 1]);
        let numbers = self.numbers.iter().flat_map(|(_, bits)| bits.clone());
        let others = [
            &self.words,
            &self.clients,
            &self.servers,
            &self.ids,
            &self.counters,
        ];
        self.none
            .into_iter()
            .chain(self.highest)
            .chain(yes_no)
            .chain(numbers)
            .chain(others.into_iter().flat_map(Range::clone))
    }
}

/// The range of some consecutive slots.
fn range(slots: impl Iterator<Item = SlotIndex>) -> Range<SlotIndex> {
    slots.fold(0..0, |range, at| {
        if range.is_empty() {
            at..at + 1
        } else {
            range.start..at + 1
        }
    })
}

/// Adds an id or a counter to a sorted list of completed jobs. Free entries are 0 and come first, so the list is full if its first
/// entry is not 0.
fn add(memory: &mut [u16], list: &Range<SlotIndex>, name: u16) -> MonitorResult {
    let list = &mut memory[usize::from(list.start)..usize::from(list.end)];
    if list.contains(&name) {
        return MonitorResult::Violated;
    }
    if list[0] != 0 {
        return MonitorResult::Full;
    }
    list[0] = name;
    list.sort_unstable();
    MonitorResult::Holds
}

impl Monitor for DuplicateEffect {
    fn check(&self, _: &GhostState, memory: &mut [u16], input: &Input<'_>) -> MonitorResult {
        let Observation::Effect { effect, job, .. } = *input.seen else {
            return MonitorResult::Holds;
        };
        let Some(done) = self.of(effect) else {
            return MonitorResult::Holds;
        };
        if let (Some(highest), ObservedValue::Counter(job)) = (done.highest, job) {
            set(memory, highest, get(memory, highest).max(job));
        }
        if let Some((list, name)) = done.name(job) {
            return add(memory, list, name);
        }
        let Some(bit) = done.bit(job) else {
            return MonitorResult::Holds;
        };
        let is_done = get(memory, bit) == 1;
        set(memory, bit, 1);
        is_done.into()
    }

    fn add_footprint(&self, _: &GhostState, input: &Input<'_>, footprint: &mut Footprint) {
        if let Observation::Effect { effect, .. } = *input.seen
            && let Some(done) = self.of(effect)
        {
            done.all().for_each(|at| footprint.change(at));
        }
    }

    fn lists(&self) -> Vec<Range<SlotIndex>> {
        DuplicateEffect::lists(self).collect()
    }
}
