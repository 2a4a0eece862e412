//! Clocks that differ from true time: how they are laid out, run, are set and jump.

use fencepost_language::clocks::ClockOwner;
use fencepost_semantics::interpreter::observation::Observation;
use fencepost_semantics::next_state::SlotType;

use super::clocks::{ClockSlots, OnClock};
use super::layout::Lay;
use super::run::{Done, Halt, Run};
use super::value::{Scalar, Sort};
use super::world::World;

impl Lay<'_> {
    /// Slots of the clocks themselves.
    pub(super) fn clocks(&mut self) {
        let clocks = &self.program.adversary.clocks;
        for (number, clock) in clocks.all.iter().enumerate() {
            let belongs = self.belongs_to_clock(clock.of);
            let last = u16::try_from(clock.beats.len() - 1).unwrap_or(u16::MAX);
            let (low, high) = clocks.range(number);
            let shown = Scalar {
                sort: Sort::Instant,
                low,
                high,
                none: false,
                meaning: SlotType::Plain,
            };
            let mut slot = |what: &str, most: u16, first: u16| {
                let name = format!("clock of {}: {what}", clock.name);
                (most > 0).then(|| self.slot(name, most, belongs, SlotType::Plain, first))
            };
            let beat = slot("beat", last, 0);
            // Until it is settled how clocks run, what they show is of no account.
            let first = clock.ahead.first().copied().map_or(low, i32::from) - low;
            let ahead = match clock.is_read {
                true => slot("ahead", shown.most(), u16::try_from(first).unwrap_or(0)),
                false => None,
            };
            self.layout.clocks.push(ClockSlots { beat, ahead, shown });
        }
        for rule in &clocks.jumps {
            let slot = self.budget("clock jumps left", rule.times);
            self.layout.jump_budgets.push(slot);
        }
    }

    /// What is laid out from here on runs on this clock.
    pub(super) fn runs_on(&mut self, owner: ClockOwner) {
        let clocks = &self.program.adversary.clocks;
        let clock = clocks.of(owner).filter(|clock| !clocks.keeps_time(*clock));
        self.on = clock.and_then(|clock| u8::try_from(clock).ok());
    }

    /// A slot that holds how many ticks are left.
    pub(super) fn runs(&mut self, left: u16, over: u16, holder: Option<u16>) {
        self.layout.on_clocks.extend(self.on.map(|clock| OnClock {
            clock,
            left,
            over,
            holder,
        }));
    }
}

/// By how many ticks a clock moves on with its next beat.
pub(super) fn moves(world: &World, clock: u8, state: &[u16]) -> i32 {
    let clock = usize::from(clock);
    let beat = world.layout.clocks[clock].beat;
    let beat = beat.map_or(0, |slot| state[usize::from(slot)]);
    let beats = &world.program.adversary.clocks.all[clock].beats;
    beats[usize::from(beat)].moves.into()
}

/// The next beat of a clock begins.
pub(super) fn beat(world: &World, clock: usize, state: &mut [u16]) {
    if let Some(slot) = world.layout.clocks[clock].beat {
        let cell = &mut state[usize::from(slot)];
        *cell = world.program.adversary.clocks.all[clock].beats[usize::from(*cell)]
            .next
            .into();
    }
}

impl Run<'_> {
    /// Settles how clocks run: in any way that they can.
    pub(super) fn set_clocks(&mut self) -> Done<()> {
        let world = self.world;
        let clocks = &world.program.adversary.clocks;
        let mut all_ahead = Vec::new();
        for ((number, clock), slots) in (0u8..).zip(&clocks.all).zip(&world.layout.clocks) {
            let beat = self.choose(clock.beats.len())?;
            let ahead = clock.ahead[self.choose(clock.ahead.len())?];
            all_ahead.push(ahead);
            if let Some(slot) = slots.beat {
                self.cells[usize::from(slot)] = u16::try_from(beat).unwrap_or(0);
            }
            self.set_ahead(slots, ahead.into());
            self.see(&Observation::ClockSet {
                clock: number,
                rate: clock.beats[beat].rate,
                ahead: ahead.into(),
            });
        }
        if !clocks.go_together(&all_ahead) {
            return Err(Halt::Cut);
        }
        Ok(())
    }

    fn set_ahead(&mut self, slots: &ClockSlots, ahead: i32) {
        if let Some(slot) = slots.ahead {
            self.cells[usize::from(slot)] = u16::try_from(ahead - slots.shown.low).unwrap_or(0);
        }
    }

    /// Whether a clock may jump once more by this rule, and nobody has taken a step in this tick.
    pub(super) fn can_jump(&self, rule: usize) -> bool {
        let budget = self.world.layout.jump_budgets[rule];
        let has_left = budget.is_none_or(|slot| self.cells[usize::from(slot)] > 0);
        has_left && self.nobody_has_acted()
    }

    /// A clock jumps: first ways ahead, then ways back, the shortest first.
    pub(super) fn jump(&mut self, rule: usize, clock: u8) -> Done<()> {
        let world = self.world;
        let known = &world.program.adversary.clocks.jumps[rule];
        let ways = (1..=i32::from(known.ahead)).chain((1..=i32::from(known.back)).map(|by| -by));
        let ways: Vec<i32> = ways.collect();
        let by = ways[self.choose(ways.len())?];
        if let Some(budget) = world.layout.jump_budgets[rule] {
            self.cells[usize::from(budget)] -= 1;
        }
        self.kind.faults += 1;
        self.see(&Observation::Jumped { clock, by });
        let slots = &world.layout.clocks[usize::from(clock)];
        if let Some(slot) = slots.ahead {
            let ahead = slots.shown.low + i32::from(self.cells[usize::from(slot)]);
            self.set_ahead(slots, ahead + by);
        }
        let running = world.layout.on_clocks.iter();
        for slot in running.filter(|slot| slot.clock == clock) {
            slot.pass(by, &mut self.cells);
        }
        self.follow_timers();
        Ok(())
    }

    /// How many ticks of its clock a thread waits. One is the ordinary next tick, however clocks run.
    pub(super) fn pace(&self, thread: u8, ticks: u16) -> u16 {
        let clocks = &self.world.program.adversary.clocks;
        match clocks.of(ClockOwner::Node(self.world.program.node_of(thread))) {
            Some(clock) if ticks == 1 && !clocks.keeps_time(clock) => 0,
            _ => ticks,
        }
    }
}
