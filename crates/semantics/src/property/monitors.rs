//! All monitors together, as one region of the searched state.

use std::ops::Range;
use std::sync::Arc;

use fencepost_language::program::{ClientId, DataId, LockId, Program, ServerId, ThreadId};

use super::belief_overlap::BeliefOverlap;
use super::context::Moment;
use super::double_grant::DoubleGrant;
use super::duplicate_effect::DuplicateEffect;
use super::facts::View;
use super::false_rejection::FalseRejection;
use super::foreign_release::ForeignRelease;
use super::ghost_state::GhostState;
use super::grant_overlap::GrantOverlap;
use super::layout::{At, Footprint, Layout};
use super::liveness::Liveness;
use super::lost_update::LostUpdate;
use super::stale_overwrite::StaleOverwrite;
use super::stale_read::StaleRead;
use super::token_order::TokenOrder;
use super::unlocked_write::UnlockedWrite;
use super::uses::Uses;
use super::{Monitor, Property, PropertySet, Ruling, ledger};
use crate::interpreter::observation::Observation;
use crate::interpreter::signal::{Activity, Signal};
use crate::next_state::{AcceptanceCondition, Slot, TickPart};

/// The monitors of the properties that were asked for, and the books they share.
///
/// A monitor that was not asked for costs no slots; neither does a book that no monitor looks into that
/// was asked for. A property of which [`Property::not_asked`] says why it is not should not be asked.
#[derive(Clone, Debug)]
pub struct Monitors {
    asked: PropertySet,
    slots: Vec<Slot>,
    books: GhostState,
    monitors: Vec<(Property, Arc<dyn Monitor>)>,
    liveness: Liveness,
    /// The locks whose grants may be renewed after [`Observation::Idle`].
    extensible: Vec<LockId>,
    /// The clients and locks for which `want` begins a new round.
    rounds: Vec<(ClientId, LockId)>,
    parts: Vec<TickPart>,
    lists: Vec<Range<At>>,
}

/// What an observation amounts to.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct MonitorOutput {
    /// What it violates.
    pub violated: PropertySet,
    /// What happens in it as far as infinite executions are concerned: see [`super::marks`].
    pub marks: u32,
    /// The lock and the client whose grant begins. Only known if a monitor that is asked looks into the
    /// ledger.
    pub grant: Option<(LockId, ClientId)>,
    /// Whether there is more to remember than there is room for: one effect has happened for more than
    /// eight jobs whose ids still stand somewhere. `duplicate-effect` can then no longer be proved.
    pub is_full: bool,
}

impl Monitors {
    /// Monitors of these properties, for this program.
    #[must_use]
    pub fn new(program: &Program, asked: PropertySet) -> Monitors {
        let uses = Uses::of(program);
        let mut layout = Layout::default();
        let books = GhostState::new(&mut layout, program, &uses, asked);
        let monitors: Vec<_> = asked
            .iter()
            .filter_map(|property| {
                Some((property, monitor(&mut layout, program, &uses, property)?))
            })
            .collect();

        let locks = || (0..).take(program.locks.len());
        let pairs = (0..)
            .take(program.clients.len())
            .flat_map(|client| locks().map(move |lock| (client, lock)));
        Monitors {
            asked,
            extensible: locks().filter(|lock| program.may_extend(*lock)).collect(),
            rounds: pairs
                .filter(|(client, lock)| program.has_separate_rounds(*client, *lock))
                .collect(),
            slots: layout.finish(),
            liveness: Liveness::new(program, &books, asked),
            parts: books.ledger.parts(),
            lists: monitors
                .iter()
                .flat_map(|(_, monitor)| monitor.lists())
                .collect(),
            books,
            monitors,
        }
    }

    /// The properties that are asked.
    #[must_use]
    pub fn asked(&self) -> PropertySet {
        self.asked
    }

    /// The slots that the monitors remember things in. Those of counters that are renamed to ranks
    /// ([`crate::next_state::SlotType::Rank`]) take any number: whoever knows the whole state knows
    /// how many ranks there can be.
    #[must_use]
    pub fn slots(&self) -> &[Slot] {
        &self.slots
    }

    /// What they remember before anything has happened.
    #[must_use]
    pub fn initial(&self) -> Vec<u16> {
        vec![0; self.slots.len()]
    }

    /// Shows an observation to the monitors; `memory` is what they remember, and is brought up to date.
    pub fn observe(&self, memory: &mut [u16], seen: &Observation) -> MonitorOutput {
        self.observe_with(memory, seen, false)
    }

    /// Shows a signal to the monitors.
    pub fn signal(&self, memory: &mut [u16], signal: &Signal) {
        self.books.snapshots.signal(memory, signal);
    }

    /// The slots that the signals of a thread's read can read and write.
    pub fn signal_slots(&self, thread: ThreadId, data: DataId) -> Vec<u16> {
        self.books.snapshots.signal_slots(thread, data)
    }

    /// Whether the liveness properties need more facts or marks than there are bits for.
    pub fn lacks_loops(&self) -> bool {
        self.liveness.is_incomplete
    }

    /// As [`Monitors::observe`]; `is_new` is whether [`Signal::NewGrant`] precedes the observation.
    pub fn observe_with(
        &self,
        memory: &mut [u16],
        seen: &Observation,
        is_new: bool,
    ) -> MonitorOutput {
        if let Some((client, lock)) = self.ends_lapsed_grant(seen) {
            let idle = Observation::Idle(client, lock);
            if !self.books.ledger.holds_quorum(memory, lock, client) {
                self.judge(memory, &idle, false);
            }
            if *seen == idle {
                return MonitorOutput::default();
            }
        }
        self.judge(memory, seen, is_new)
    }

    /// The client and lock whose grant an observation ends, but only if the client has no quorum any more.
    fn ends_lapsed_grant(&self, seen: &Observation) -> Option<(ClientId, LockId)> {
        match *seen {
            Observation::Idle(client, lock) if self.extensible.contains(&lock) => {
                Some((client, lock))
            }
            Observation::Wanted(client, lock) if self.rounds.contains(&(client, lock)) => {
                Some((client, lock))
            }
            _ => None,
        }
    }

    fn judge(&self, memory: &mut [u16], seen: &Observation, is_new: bool) -> MonitorOutput {
        let grant = self.books.ledger.begins(memory, seen, is_new);
        let moment = Moment { seen, grant };
        let mut judged = MonitorOutput {
            marks: self.liveness.marks(&self.books, memory, &moment),
            grant,
            ..MonitorOutput::default()
        };
        for (property, monitor) in &self.monitors {
            match monitor.judge(&self.books, memory, &moment) {
                Ruling::Holds => {}
                Ruling::Violated => judged.violated.insert(*property),
                Ruling::Full => judged.is_full = true,
            }
        }
        self.books.record(memory, &moment);
        judged
    }

    /// Which slots [`Monitors::observe`] can touch for an observation of this shape: with these clients,
    /// locks, servers, threads, protected values, effects and [`By`](crate::interpreter::observation::ClearedBy).
    /// What else it carries (the length of a lease, a token, a job, the kind of a snapshot) does not
    /// matter.
    #[must_use]
    pub fn touches(&self, seen: &Observation) -> Footprint {
        let mut touched = self.touched_by(seen);
        if let Some((client, lock)) = self.ends_lapsed_grant(seen) {
            for at in self.touched_by(&Observation::Idle(client, lock)).writes {
                touched.change(at);
                self.books
                    .ledger
                    .looks_at_all_of(lock, client, &mut touched);
            }
        }
        touched.finish()
    }

    fn touched_by(&self, seen: &Observation) -> Footprint {
        let moment = Moment {
            seen,
            grant: self.books.ledger.could_begin(seen),
        };
        let mut touched = Footprint::default();
        self.books.touches(&moment, &mut touched);
        self.liveness.touches(&self.books, &moment, &mut touched);
        for (_, monitor) in &self.monitors {
            monitor.touches(&self.books, &moment, &mut touched);
        }
        touched
    }

    /// What time changes by itself: one part for each promise that can have an end.
    #[must_use]
    pub fn parts(&self) -> Vec<TickPart> {
        self.parts.clone()
    }

    /// Lets time pass for one of the [`Monitors::parts`]. All of them together are what the monitors
    /// remember of [`Observation::Ticked`].
    pub fn tick_part(&self, part: usize, memory: &mut [u16]) {
        if let [runs, left] = self.parts[part].slots[..] {
            ledger::tick(memory, runs, left);
        }
    }

    /// Slots that say nothing new, each with the slot that says it: the first is 1 if the second is not
    /// 0, and 0 otherwise. They are there because few steps look at the second.
    #[must_use]
    pub fn derived(&self) -> Vec<(u16, u16)> {
        self.books.ledger.derived()
    }

    /// The slot that says whether a server's promise to a client runs, and the slot that says for how long
    /// if there is one. `None` if no monitor that is asked looks into the ledger.
    #[must_use]
    pub fn promise(
        &self,
        lock: LockId,
        server: ServerId,
        client: ClientId,
    ) -> Option<(u16, Option<u16>)> {
        self.books.ledger.place(lock, server, client)
    }

    /// Ranges of slots that are sorted lists. Whoever renames what stands in them sorts them anew.
    #[must_use]
    pub fn lists(&self) -> &[Range<u16>] {
        &self.lists
    }

    /// Sorts the [`Monitors::lists`] anew.
    pub fn sort(&self, memory: &mut [u16]) {
        for list in &self.lists {
            memory[usize::from(list.start)..usize::from(list.end)].sort_unstable();
        }
    }

    /// Facts of a state, one bit each, as far as infinite executions are concerned. A client is running
    /// if neither its node nor all of its threads are paused.
    #[must_use]
    pub fn facts(&self, memory: &[u16], is_running: &dyn Fn(ClientId) -> bool) -> u64 {
        self.facts_with(memory, is_running, &|_| Activity::Active)
    }

    /// As [`Monitors::facts`], given what each thread is doing.
    pub fn facts_with(
        &self,
        memory: &[u16],
        is_running: &dyn Fn(ClientId) -> bool,
        activity: &dyn Fn(ThreadId) -> Activity,
    ) -> u64 {
        let view = View {
            books: &self.books,
            memory,
            is_running,
            activity,
        };
        let bits = self
            .liveness
            .facts
            .iter()
            .enumerate()
            .map(|(at, fact)| u64::from(view.has(fact)) << at);
        bits.fold(0, |all, bit| all | bit)
    }

    /// How many facts there are: bits from there on are free for others. At most
    /// [`super::MOST_FACTS`].
    #[must_use]
    pub fn facts_used(&self) -> usize {
        self.liveness.facts.len()
    }

    /// Which slots [`Monitors::facts`] looks at.
    #[must_use]
    pub fn facts_read(&self) -> Vec<u16> {
        let mut touched = Footprint::default();
        self.liveness
            .facts
            .iter()
            .for_each(|fact| fact.touches(&self.books, &mut touched));
        touched.finish().reads
    }

    /// The infinite executions that violate a property. Whoever knows of slow threads adds what is fair
    /// to each ([`AcceptanceCondition::fair`]).
    #[must_use]
    pub fn loops(&self) -> Vec<AcceptanceCondition> {
        self.liveness.loops.clone()
    }
}

/// The monitor of a property, if single observations violate it.
fn monitor(
    layout: &mut Layout,
    program: &Program,
    uses: &Uses<'_>,
    property: Property,
) -> Option<Arc<dyn Monitor>> {
    Some(match property {
        Property::GrantOverlap => Arc::new(GrantOverlap),
        Property::DoubleGrant => Arc::new(DoubleGrant),
        Property::TokenOrder => Arc::new(TokenOrder::new(layout, program, uses)),
        Property::ForeignRelease => Arc::new(ForeignRelease),
        Property::BeliefOverlap => Arc::new(BeliefOverlap),
        Property::StaleOverwrite => Arc::new(StaleOverwrite::new(layout, program, uses)),
        Property::LostUpdate => Arc::new(LostUpdate),
        Property::StaleRead => Arc::new(StaleRead),
        Property::DuplicateEffect => Arc::new(DuplicateEffect::new(layout, program, uses)),
        Property::FalseRejection => Arc::new(FalseRejection),
        Property::UnlockedWrite => Arc::new(UnlockedWrite),
        Property::BeliefWithoutEnd | Property::StuckLock | Property::WorkDone => return None,
    })
}
