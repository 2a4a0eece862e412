//! What a search knows of a world: slots and transition groups, and nothing else.
//!
//! This is the partitioned next-state interface of LTSmin. A state is a vector of small numbers, one for
//! each [`Slot`]. A [`Group`] is a part of the transitions: it looks at the slots that it reads, and
//! changes the slots that it writes, so what it does is the same in all states that agree in what it
//! reads. Time passes in [`TickPart`]s, each of which looks at its own slots only.

use crate::property::PropertySet;

/// A state that is laid out: one number for each slot.
pub type Slots = [u16];

/// A set of slots, by their positions, sorted.
pub type SlotSet = Vec<u16>;

/// One number of a state.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Slot {
    /// What it is called, by the names that the author gave: `lock[2].owner`, `A.token`.
    pub name: String,
    /// The highest number that it can hold; the lowest is 0.
    pub most: u16,
    /// To whom it belongs.
    pub owner: Owner,
    /// What its numbers mean, if not just themselves.
    pub meaning: SlotType,
}

/// To whom a slot belongs. Columns and rows that are interchangeable have corresponding slots, in the
/// same order.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub enum Owner {
    /// To nobody in particular.
    World,
    /// To one server of a service.
    Server(u8, u8),
    /// To one client, its threads included.
    Client(u8),
    /// To one server of a service as far as one client is concerned (`per client`, promises).
    ServerOfClient(u8, u8, u8),
    /// To a pair of clients (a table per client of a client).
    Clients(u8, u8),
}

/// What the numbers of a slot mean. Renaming has to know.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub enum SlotType {
    /// Just numbers.
    Plain,
    /// A client by its position, moved by so many: 0 may be nobody.
    Client(u16),
    /// A server of this service by its position, moved by so many.
    Server(u8, u16),
    /// A set of clients, one bit each.
    Clients,
    /// A number that is renamed to its rank among the numbers of its class, moved by so many: numbers
    /// below that stay as they are, and the lowest of the others becomes just that.
    Rank(u8, u16),
    /// As [`SlotType::Rank`], but that it stands here does not keep the number alive: if it stands nowhere
    /// else, it becomes 0.
    WeakRank(u8, u16),
    /// An id, moved by so many; below that stands `none`, which needs no moving: an id is
    /// [`IDS_PER_POOL`] times its pool, and its number there, which begins with 1. The first pools are
    /// those of the clients, by position, and follow them when they are renamed; behind them come
    /// those of services, for ids that no client made. The numbers of each pool are renamed to ranks.
    Id(u16),
    /// As [`SlotType::Id`], but that it stands here does not keep the id alive: if it stands nowhere
    /// else, it becomes 0.
    WeakId(u16),
}

/// How many numbers a pool of ids has, 0 included, which is none: so many less one can be in use at
/// once.
pub const IDS_PER_POOL: u16 = 16;

/// A part of the transitions.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Group {
    /// What people call it: `A: acquire`, `A pauses`.
    pub label: String,
    /// Those of which it depends whether and how it can happen.
    pub reads: SlotSet,
    /// Those that it may change, apart from renaming.
    pub writes: SlotSet,
    /// Slots with their numbers, without each of which it cannot happen: it need not be tried. The first,
    /// if there is one, belongs to whom the group belongs.
    pub needs: Vec<(u16, u16)>,
}

/// A part of a state that time changes by itself, whatever the rest is.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TickPart {
    /// What people call it: `lock[2].owner`.
    pub label: String,
    /// The slots that it looks at and changes. No slot is in two parts.
    pub slots: SlotSet,
}

/// One transition out of a state.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct TransitionLabel {
    /// How many faults it costs.
    pub faults: u8,
    /// What happens in it, one bit each, as far as infinite executions are concerned: see [`AcceptanceCondition`].
    pub marks: u32,
}

/// A world as a search sees it.
///
/// The transitions of a state are those of the groups in their order, each group's in the order in which
/// [`NextState::fire`] shows them, and the tick last, if [`NextState::can_tick`]. The position of a transition
/// among them is its *choice*; the interpreter lists its events in the same order.
pub trait NextState: Send + Sync + std::fmt::Debug {
    /// The slots.
    fn slots(&self) -> &[Slot];
    /// The groups, in the order in which a state lists its transitions.
    fn groups(&self) -> &[Group];
    /// What time changes.
    fn parts(&self) -> &[TickPart];
    /// The slots of which it depends whether the tick can end.
    fn tick_reads(&self) -> &SlotSet;
    /// The state before anything has happened, renamed.
    fn initial(&self) -> Vec<u16>;
    /// Shows every transition of a group: what it is, and the state that it leads to, before renaming.
    ///
    /// # Errors
    /// If the model does what is an error of the model, in words.
    fn fire(
        &self,
        group: usize,
        state: &Slots,
        visit: &mut dyn FnMut(TransitionLabel, &Slots),
    ) -> Result<(), String>;
    /// Whether the tick can end: every running thread has acted, and nothing is due.
    fn can_tick(&self, state: &Slots) -> bool;
    /// What keeps the tick from ending, where that is several things that each look at a few slots: the
    /// slots of each. If there are any, [`NextState::can_tick`] is that none of them [is due](NextState::is_due);
    /// each can be worked out and remembered for itself.
    fn dues(&self) -> &[SlotSet] {
        &[]
    }
    /// Whether one of [`NextState::dues`] keeps the tick from ending.
    fn is_due(&self, due: usize, state: &Slots) -> bool {
        let _ = due;
        !self.can_tick(state)
    }
    /// Indices of the [`NextState::dues`] that can recur without a tick. Time can only stop in a cycle of states
    /// in each of which one of them is due. If there are none, engines do not look for stopped time.
    fn recurring_dues(&self) -> Vec<usize> {
        Vec::new()
    }
    /// Whether a bound removes a fault-free transition from this state.
    fn is_cut(&self, _: &Slots) -> bool {
        false
    }
    /// Lets time pass for one part of a state.
    fn tick(&self, part: usize, state: &mut Slots);
    /// What the tick is.
    fn tick_kind(&self) -> TransitionLabel;
    /// The slot that says, one bit each, which properties the last transition has violated, and the
    /// properties in the order of its bits. It is 0 before each transition. `None` if no property is asked
    /// that a transition can violate.
    fn violated(&self) -> Option<(u16, Vec<crate::property::Property>)>;
    /// Facts of a state, one bit each, as far as infinite executions are concerned.
    fn facts(&self, state: &Slots) -> u64;
    /// Every slot that [`NextState::facts`] depends on.
    fn fact_reads(&self) -> SlotSet {
        (0..).take(self.slots().len()).collect()
    }
    /// The infinite executions that are looked for.
    fn loops(&self) -> &[AcceptanceCondition];
    /// Sets of clients that are interchangeable, each with at least two.
    fn like_clients(&self) -> &[Vec<u8>];
    /// Services whose servers are interchangeable.
    fn like_servers(&self) -> &[u8];
    /// The slots that can be worked out from others of the same state, and are not stored; in an order in
    /// which each depends on earlier ones and on slots that are stored.
    fn derived(&self) -> &[u16];
    /// Works out the derived slots of a state.
    fn derive(&self, state: &mut Slots);
    /// Ranges of slots that are sorted lists: whoever renames numbers in them sorts them anew.
    fn lists(&self) -> &[std::ops::Range<u16>] {
        &[]
    }

    /// Called by whoever renames a state, with the number of live ids in a pool, which the rules may limit.
    fn note_live_ids(&self, _: usize) {}

    /// The properties that are asked.
    fn asked(&self) -> PropertySet;
    /// What is searched, in words that are the same in every process.
    fn subject(&self) -> String {
        String::new()
    }
    /// What was assumed and turned out not to be so, one bit each: then what was found means nothing, and
    /// whoever made the rules knows how to begin again.
    fn doubts(&self) -> u64 {
        0
    }
    /// What other processes have found not to be so.
    fn doubt(&self, _: u64) {}
    /// What of the code was executed so far, in a form that only the same rules understand.
    fn executed(&self) -> Vec<u8> {
        Vec::new()
    }
    /// What other processes have executed.
    fn execute(&self, _: &[u8]) {}
}

/// An infinite execution that violates a property: a way in, and then a loop without faults that lies in
/// states of a certain kind, has none of some transitions, and at least one of each of some others.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct AcceptanceCondition {
    /// The property that it violates.
    pub property: crate::property::Property,
    /// Facts that all states of the loop have.
    pub with: u64,
    /// Facts that none of them has.
    pub without: u64,
    /// Marks that no transition of the loop has (any of them).
    pub never: u32,
    /// For each of these, at least one transition of the loop has one of the marks.
    pub each: Vec<u32>,
    /// For each of these, at least one transition has one of the marks, or at least one state has one of
    /// the facts: a slow thread goes on, or has nothing to do.
    pub fair: Vec<(u32, u64)>,
}

impl AcceptanceCondition {
    /// Whether it depends on facts of states.
    #[must_use]
    #[inline]
    pub fn needs_facts(&self) -> bool {
        let fair = self.fair.iter().any(|(_, facts)| *facts != 0);
        self.with | self.without != 0 || fair
    }
}
