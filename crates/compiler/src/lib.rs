//! The compiled world: a program as slots and transition groups.
//!
//! Every variable, every place in code and what monitors remember has slots (`layout`). Code is made
//! anew for each thread, and for each server and caller, with everything folded that is known of them
//! (`lower`). What can happen next is a list of groups (`groups`); which slots each reads and writes
//! is found from its code (`sets`), and what it does by executing it (`run`, `calls`, `step`).
//! Time passes in parts (`time`). The interpreter says the same about the same program, shares no code
//! with this, and is held against it by random programs.

mod activity;
mod agree;
mod beginning;
mod bounds;
mod calls;
mod clocks;
mod clockwork;
mod code;
mod cover;
mod crash;
mod double;
mod forgets;
mod groups;
mod kind;
mod known;
mod layout;
mod like;
pub mod lockstep;
mod lower;
mod moved;
mod orphan;
mod parted;
mod partition;
mod picture;
mod post;
mod relay;
mod restarts;
mod run;
mod script;
mod sets;
mod shape;
mod step;
#[cfg(test)]
mod tests;
mod time;
mod up;
mod value;
mod world;

use std::collections::BTreeSet;
use std::ops::Range;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use fencepost_language::program::Program;
use fencepost_semantics::cancel;
use fencepost_semantics::interpreter::cutoff::{Cutoff, Cutoffs};
use fencepost_semantics::interpreter::may_stop_time;
use fencepost_semantics::next_state::{
    AcceptanceCondition, Group, NextState, Slot, SlotSet, SlotType, Slots, TickPart,
    TransitionLabel,
};
use fencepost_semantics::property::{Monitors, Property, PropertySet, marks};

use self::forgets::Forgets;
use self::kind::{Due, GroupKind};
use self::layout::Layout;
use self::lower::Lower;
use self::restarts::Restarts;
use self::run::{Halt, Run};
use self::script::Script;
use self::time::Time;
use self::world::World;

pub use cover::Coverage;
pub use picture::{Described, DescribedGroup, DescribedSlot};

/// What can be chosen when a program is compiled.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Options {
    /// Whether what nobody can read any more is forgotten.
    pub forgets: bool,
    /// Whether servers that always agree are stored once.
    pub merges_servers: bool,
    /// Whether promises are worked out from grant fields where that looks possible. It is checked in
    /// every transition: see [`Compiled::is_underived`].
    pub derives_promises: bool,
}

impl Default for Options {
    fn default() -> Options {
        Options {
            forgets: true,
            merges_servers: true,
            derives_promises: true,
        }
    }
}

/// A program as slots and transition groups.
#[derive(Debug)]
pub struct Compiled {
    world: World,
    kinds: Vec<GroupKind>,
    groups: Vec<Group>,
    /// For each group, the acts whose countdowns may begin or end with it.
    acts: Vec<Vec<usize>>,
    time: Time,
    dues: Vec<Due>,
    due_reads: Vec<SlotSet>,
    tick_reads: SlotSet,
    loops: Vec<AcceptanceCondition>,
    like_clients: Vec<Vec<u8>>,
    like_servers: Vec<u8>,
    derived: Vec<u16>,
    lists: Vec<Range<u16>>,
    judged: Vec<Property>,
}

impl Compiled {
    /// Compiles a program, with monitors of these properties.
    ///
    /// # Errors
    /// If the program has something that cannot be compiled, in words.
    pub fn new(
        program: &Arc<Program>,
        asked: PropertySet,
        options: Options,
    ) -> Result<Compiled, String> {
        let (program, weights) = match options.merges_servers {
            true => agree::merged(program),
            false => (program.clone(), vec![1; program.services.len()]),
        };
        let monitors = Monitors::new(&program, asked);
        let judged: Vec<Property> = asked
            .iter()
            .filter(|property| !property.is_about_loops())
            .collect();
        let memory = monitors.initial();
        let layout = Layout::new(&program, monitors.slots(), &memory, judged.len())?;
        let world = world(program, layout, monitors, judged.clone(), &weights, options)?;
        Ok(finish(world, judged))
    }

    /// The program as it was compiled: servers that always agree are one there.
    #[must_use]
    pub fn program(&self) -> &Arc<Program> {
        &self.world.program
    }

    /// Which lines were executed so far.
    #[must_use]
    pub fn coverage(&self) -> &Coverage {
        &self.world.coverage
    }

    /// Whether a counter was raised that was not the highest of its class. Then ranks do not suffice, and
    /// what was found so far means nothing: the search has to begin again with bounded numbers.
    #[must_use]
    pub fn has_lagged(&self) -> bool {
        self.world
            .lags
            .iter()
            .any(|lags| lags.load(Ordering::Relaxed))
    }

    /// The program with which the search has to begin again if counters have lagged: those of their
    /// classes are not renamed, and bounded.
    #[must_use]
    pub fn bounded(&self, program: &Program) -> Program {
        let mut bounded = program.clone();
        for (class, lags) in bounded.classes.iter_mut().zip(&self.world.lags) {
            class.ranks &= !lags.load(Ordering::Relaxed);
        }
        bounded
    }

    /// Whether a promise turned out to be something else than the grant field says. Then what was found so
    /// far means nothing: the search has to begin again without [`Options::derives_promises`].
    #[must_use]
    pub fn is_underived(&self) -> bool {
        self.world.underived.load(Ordering::Relaxed)
    }

    /// Visits all transitions of a group in choice order. Returns whether a bound removed a fault-free one.
    fn each(
        &self,
        group: usize,
        state: &Slots,
        visit: &mut dyn FnMut(TransitionLabel, &Slots),
    ) -> Result<bool, String> {
        let has = |(slot, number): &(u16, u16)| state[usize::from(*slot)] == *number;
        if !self.groups[group].needs.iter().all(has) {
            return Ok(false);
        }
        let mut is_cut = false;
        let mut script = Script::default();
        let slots = self.world.layout.slots.len();
        let mut outcomes = 0;
        loop {
            cancel::checkpoint_growing(outcomes, size_of_val(state));
            outcomes += 1;
            let mut run = Run::new(&self.world, state, &mut script);
            match run.event(&self.kinds[group], &self.acts[group]) {
                Ok(false) => return Ok(is_cut),
                Ok(true) => {
                    if let Some(violated) = self.world.layout.violated {
                        run.cells[usize::from(violated)] = run.violated;
                    }
                    self.check_derived(&mut run.cells);
                    visit(run.kind, &run.cells[..slots]);
                }
                Err(Halt::Cut) => is_cut |= run.kind.faults == 0,
                Err(Halt::Wrong(words)) => {
                    return Err(format!("{}: {words}", self.groups[group].label));
                }
            }
            if !script.next() {
                return Ok(is_cut);
            }
        }
    }

    /// Whether promises are still what the grant fields say.
    fn check_derived(&self, cells: &mut [u16]) {
        let promises = &self.world.promises;
        let is_so = promises.iter().all(|promise| {
            let is_holder = cells[usize::from(promise.to)] == u16::from(promise.client) + 1;
            let left = promise.left.map_or(0, |left| cells[usize::from(left)]);
            let promised = promise.promised.map_or(0, |slot| cells[usize::from(slot)]);
            cells[usize::from(promise.runs)] == u16::from(is_holder)
                && promised == if is_holder { left } else { 0 }
        });
        if !is_so {
            self.world.underived.store(true, Ordering::Relaxed);
        }
    }

    /// The guards that have tripped so far.
    pub fn cutoffs(&self) -> &Cutoffs {
        &self.world.cutoffs
    }
}

fn world(
    program: Arc<Program>,
    layout: Layout,
    monitors: Monitors,
    judged: Vec<Property>,
    weights: &[u8],
    options: Options,
) -> Result<World, String> {
    let mut lower = Lower::new(&program, &layout, weights);
    let threads = groups::thread_routines(&mut lower)?;
    let handlers = groups::handler_routines(&mut lower)?;
    let acts = groups::acts(&mut lower)?;
    let faults = groups::faults(&mut lower)?;
    let restarts = Restarts::new(&mut lower)?;
    let calls = groups::calls(&lower, &threads);
    let letters = groups::letters(&mut lower)?;
    let (routines, cells) = (lower.made.all, lower.made.cells);
    let (ready, timed) = groups::ready(&program, &layout, &routines, &threads);
    let first_rests = groups::first_rests(&program)?;
    let promises = match options.derives_promises {
        true => groups::promises(&program, &layout, &monitors),
        false => Vec::new(),
    };
    let numbered = promises.iter().enumerate();
    let promise_at = numbered.flat_map(|(at, promise)| {
        [Some(promise.runs), promise.promised]
            .into_iter()
            .flatten()
            .map(move |slot| (slot, at))
    });
    let promise_at = promise_at.collect();
    Ok(World {
        any_pace: groups::any_pace(&program),
        pauses_of: (0u8..)
            .zip(&program.threads)
            .map(|(at, _)| layout.pauses_of(&program, at))
            .collect(),
        node_pauses: groups::node_pauses(&program, &layout),
        paused_by: layout
            .pauses
            .iter()
            .map(|pause| (pause.of, sets::paused_threads(&program, pause.of)))
            .collect(),
        wants: groups::wants(&program),
        act_marks: groups::act_marks(&program),
        forget: (0u8..)
            .zip(&program.clients)
            .map(|(at, _)| Forgets::new(&program, at))
            .collect(),
        keeps: !options.forgets,
        coverage: Coverage::new(&program),
        rank_slots: rank_slots(&program, &layout),
        may_lag: groups::may_lag(&program, &routines, &layout),
        lags: program
            .classes
            .iter()
            .map(|_| AtomicBool::new(false))
            .collect(),
        underived: AtomicBool::new(false),
        cutoffs: Cutoffs::default(),
        queues: (0..)
            .take(program.clients.len())
            .map(|client| {
                (0..)
                    .take(program.notices.len())
                    .map(|it| program.notice_queue(client, it))
                    .collect()
            })
            .collect(),
        grant_fields: groups::grant_fields(&program, &layout),
        idles_as_holder: groups::idles_as_holder(&program),
        promise_at,
        promises,
        first_rests,
        ready,
        timed,
        calls,
        letters,
        faults,
        restarts,
        acts,
        handlers,
        threads,
        routines,
        cells,
        monitors,
        judged,
        layout,
        program,
    })
}

fn rank_slots(program: &Program, layout: &Layout) -> Vec<Vec<(u16, u16)>> {
    let mut classes = vec![Vec::new(); program.classes.len()];
    for (at, slot) in (0u16..).zip(&layout.slots) {
        if let SlotType::Rank(class, moved) | SlotType::WeakRank(class, moved) = slot.meaning
            && let Some(slots) = classes.get_mut(usize::from(class))
        {
            slots.push((at, moved));
        }
    }
    classes
}

fn finish(world: World, judged: Vec<Property>) -> Compiled {
    let kinds = groups::kinds(&world);
    let mut all = Vec::new();
    let mut acts = Vec::new();
    for kind in &kinds {
        cancel::checkpoint_now();
        let sets = sets::sets_of(&world, kind);
        all.push(Group {
            label: groups::label(&world, kind),
            reads: sets.reads.into_iter().collect(),
            writes: sets.writes.into_iter().collect(),
            needs: groups::needs(&world, kind),
        });
        acts.push(sets.acts);
    }
    let dues = groups::dues(&world);
    let due_reads = dues
        .iter()
        .map(|due| sets::due_reads(&world, *due).into_iter().collect());
    let due_reads: Vec<SlotSet> = due_reads.collect();
    let tick_reads: BTreeSet<u16> = due_reads.iter().flatten().copied().collect();
    let derived = world
        .promises
        .iter()
        .flat_map(|promise| [Some(promise.runs), promise.promised]);
    Compiled {
        derived: derived.flatten().collect(),
        lists: lists(&world),
        time: Time::new(&world),
        tick_reads: tick_reads.into_iter().collect(),
        due_reads,
        dues,
        loops: loops(&world),
        like_clients: like::clients(&world.program),
        like_servers: like::servers(&world.program),
        groups: all,
        kinds,
        acts,
        world,
        judged,
    }
}

/// The sorted lists of the monitors.
fn lists(world: &World) -> Vec<Range<u16>> {
    let begin = world.layout.monitors.start;
    let lists = world.monitors.lists().iter();
    lists
        .map(|list| begin + list.start..begin + list.end)
        .collect()
}

/// Threads that are slow for free go on for ever, or have nothing to do.
fn loops(world: &World) -> Vec<AcceptanceCondition> {
    let used = world.monitors.facts_used();
    let mut loops = world.monitors.loops();
    for endless in &mut loops {
        endless.fair.extend(
            slow(world)
                .zip(used..)
                .map(|(thread, bit)| (marks::acted(thread).unwrap_or(0), 1 << bit)),
        );
    }
    loops
}

/// The threads that are slow for free and have a mark and a fact.
fn slow(world: &World) -> impl Iterator<Item = u8> + '_ {
    let threads = (0u8..)
        .zip(&world.any_pace)
        .filter(|(_, any)| **any)
        .map(|(thread, _)| thread);
    let room = 64 - world.monitors.facts_used();
    threads
        .filter(|thread| marks::acted(*thread).is_some())
        .take(room)
}

impl NextState for Compiled {
    fn slots(&self) -> &[Slot] {
        &self.world.layout.slots
    }

    fn groups(&self) -> &[Group] {
        &self.groups
    }

    fn parts(&self) -> &[TickPart] {
        &self.time.parts
    }

    fn tick_reads(&self) -> &SlotSet {
        &self.tick_reads
    }

    fn initial(&self) -> Vec<u16> {
        let mut state = self.world.layout.initial.clone();
        self.world.derive(&mut state);
        let mut script = Script::default();
        let mut run = Run::new(&self.world, &state, &mut script);
        let acts: Vec<usize> = (0..self.world.acts.len()).collect();
        // A condition that cannot be worked out is an error at the first step, which looks at it too.
        let _ = run.count_acts_down(&acts);
        run.cells[..state.len()].to_vec()
    }

    fn fire(
        &self,
        group: usize,
        state: &Slots,
        visit: &mut dyn FnMut(TransitionLabel, &Slots),
    ) -> Result<(), String> {
        self.each(group, state, visit).map(|_| ())
    }

    fn is_cut(&self, state: &Slots) -> bool {
        (0..self.groups.len()).any(|group| self.each(group, state, &mut |_, _| {}) == Ok(true))
    }

    fn recurring_dues(&self) -> Vec<usize> {
        if !may_stop_time(&self.world.program) {
            return Vec::new();
        }
        let recurs = |at: &usize| {
            !matches!(
                self.dues[*at],
                Due::Thread(_) | Due::Link(_) | Due::Beginning
            )
        };
        (0..self.dues.len()).filter(recurs).collect()
    }

    fn can_tick(&self, state: &Slots) -> bool {
        !(0..self.dues.len()).any(|due| self.is_due(due, state))
    }

    fn dues(&self) -> &[SlotSet] {
        &self.due_reads
    }

    fn is_due(&self, due: usize, state: &Slots) -> bool {
        let mut script = Script::default();
        let mut run = Run::new(&self.world, state, &mut script);
        // What cannot be worked out is an error of the model, which the step itself reports.
        run.keeps_tick(self.dues[due]).unwrap_or(true)
    }

    fn tick(&self, part: usize, state: &mut Slots) {
        self.time.tick(&self.world, part, state);
    }

    fn tick_kind(&self) -> TransitionLabel {
        TransitionLabel {
            faults: 0,
            marks: marks::TICK,
        }
    }

    fn violated(&self) -> Option<(u16, Vec<Property>)> {
        let slot = self.world.layout.violated?;
        Some((slot, self.judged.clone()))
    }

    fn facts(&self, state: &Slots) -> u64 {
        let world = &self.world;
        let is_paused = |slots: &[u16]| slots.iter().any(|slot| state[usize::from(*slot)] > 0);
        let is_running = |client: u8| {
            let mut threads = world.program.clients[usize::from(client)].threads.clone();
            !threads.all(|thread| is_paused(&world.pauses_of[usize::from(thread)]))
        };
        let memory =
            usize::from(world.layout.monitors.start)..usize::from(world.layout.monitors.end);
        let facts = world
            .monitors
            .facts_with(&state[memory], &is_running, &|thread| {
                world.activity(thread, state)
            });
        let idle = slow(world).zip(world.monitors.facts_used()..);
        idle.fold(facts, |facts, (thread, bit)| {
            facts | u64::from(world.has_nothing_to_do(thread, state)) << bit
        })
    }

    fn fact_reads(&self) -> SlotSet {
        let first = self.world.layout.monitors.start;
        let remembered = self.world.monitors.facts_read().into_iter();
        let remembered = remembered.map(|slot| first + slot);
        // Whether a client is running.
        let pauses = self.world.pauses_of.iter().flatten().copied();

        let idle = slow(&self.world).flat_map(|thread| sets::readiness_reads(&self.world, thread));
        let all: BTreeSet<u16> = remembered
            .chain(pauses)
            .chain(idle)
            .chain(self.world.activity_reads())
            .collect();
        all.into_iter().collect()
    }

    fn loops(&self) -> &[AcceptanceCondition] {
        &self.loops
    }

    fn like_clients(&self) -> &[Vec<u8>] {
        &self.like_clients
    }

    fn like_servers(&self) -> &[u8] {
        &self.like_servers
    }

    fn derived(&self) -> &[u16] {
        &self.derived
    }

    fn derive(&self, state: &mut Slots) {
        self.world.derive(state);
    }

    fn lists(&self) -> &[Range<u16>] {
        &self.lists
    }

    fn asked(&self) -> PropertySet {
        self.world.monitors.asked()
    }

    fn subject(&self) -> String {
        format!("{:?}", self.world.program)
    }

    fn doubts(&self) -> u64 {
        let lags = (1..64).zip(&self.world.lags);
        let lags = lags.map(|(bit, lags)| u64::from(lags.load(Ordering::Relaxed)) << bit);
        lags.fold(u64::from(self.is_underived()), |all, bit| all | bit)
    }

    fn doubt(&self, doubts: u64) {
        if doubts & 1 != 0 {
            self.world.underived.store(true, Ordering::Relaxed);
        }
        for (bit, lags) in (1..64).zip(&self.world.lags) {
            if doubts >> bit & 1 != 0 {
                lags.store(true, Ordering::Relaxed);
            }
        }
    }

    fn executed(&self) -> Vec<u8> {
        [
            &self.world.cutoffs.bits().to_le_bytes()[..],
            &self.world.coverage.all(),
        ]
        .concat()
    }

    fn execute(&self, executed: &[u8]) {
        if let Some((cutoffs, lines)) = executed.split_first_chunk() {
            self.world.cutoffs.merge(u16::from_le_bytes(*cutoffs));
            self.world.coverage.add_all(lines);
        }
    }

    fn note_live_ids(&self, count: usize) {
        if count
            >= self
                .world
                .layout
                .shapes(&self.world.program)
                .fresh_id()
                .into()
        {
            self.world.cutoffs.note(Cutoff::LiveIds);
        }
    }
}
