//! The tick on packed states: whether it is enabled, and its effect, each from cached parts.

use super::Successors;
use crate::parallel::normalise::Ranks;
use crate::parallel::pack::{ExpandError, narrow, sort_fields};
use crate::parallel::plan::{Plan, Urgency};

impl Successors {
    #[inline]
    pub(super) fn can_tick<const N: usize>(&mut self, plan: &Plan) -> bool {
        let last = self.last_due;
        let mut numbers = (last..plan.dues.len()).chain(0..last);
        let due = numbers.find(|number| self.is_due::<N>(plan, *number));
        self.last_due = due.unwrap_or(last);
        due.is_none()
    }

    /// Whether any of these [`Plan::dues`] is due in a packed state.
    pub(in crate::parallel) fn is_any_due(
        &mut self,
        plan: &Plan,
        dues: &[usize],
        state: &[u64],
    ) -> bool {
        self.is_unpacked = false;
        self.before.copy_from_slice(state);
        dues.iter().any(|number| self.is_due::<0>(plan, *number))
    }

    #[inline]
    fn is_due<const N: usize>(&mut self, plan: &Plan, number: usize) -> bool {
        let words = if N == 0 { self.before.len() } else { N };
        let due = &plan.dues[number];
        let Some(dense) = due.dense else {
            return self.find_due::<N>(plan, number, due);
        };
        let place = dense.place(&self.before[..words]);
        if self.due[number][place] == 0 {
            self.due[number][place] = 1 + u8::from(self.ask_due(number));
        }
        self.due[number][place] == 2
    }

    fn find_due<const N: usize>(&mut self, plan: &Plan, number: usize, due: &Urgency) -> bool {
        self.set_key::<N>(&due.mask);
        let name = narrow(plan.bundles.len() + number);
        if let Some(moves) = self.find::<N>(name) {
            return moves.count != 0;
        }
        let is_due = self.ask_due(number);
        // The move count encodes the result.
        self.cache.insert(name, &self.key, is_due.into(), &[]);
        is_due
    }

    #[cold]
    fn ask_due(&mut self, due: usize) -> bool {
        self.unpack();
        match self.rules.dues() {
            [] => !self.unpacked.can_tick(),
            _ => self.rules.is_due(due, &self.unpacked.state),
        }
    }

    pub(super) fn tick<const N: usize>(&mut self, plan: &Plan) -> Result<(), ExpandError> {
        let words = if N == 0 { self.before.len() } else { N };
        let first = self.next.len();
        for at in 0..words {
            self.next.push(self.before[at] & !plan.timed[at]);
        }
        for number in 0..plan.ticks.len() {
            match plan.ticks[number].dense {
                Some(dense) => {
                    let place = dense.place(&self.before[..words]);
                    let mut after = self.dense[number][place];
                    if after == 0 {
                        after = self.learn_dense(plan, number, place)?;
                    }
                    self.next[first + dense.word] |= u64::from(after - 1) << dense.shift;
                }
                None => self.tick_some::<N>(plan, number, first)?,
            }
        }
        self.kinds.push(self.tick_kind);
        for list in &plan.timed_lists {
            sort_fields(list, &mut self.next[first..]);
        }
        if plan.tick_renames {
            self.rename_after_tick(plan, first)?;
        }
        Ok(())
    }

    #[cold]
    fn learn_dense(
        &mut self,
        plan: &Plan,
        number: usize,
        place: usize,
    ) -> Result<u32, ExpandError> {
        self.pack_tick(plan, number)?;
        let tick = &plan.ticks[number];
        let Some(dense) = tick.dense else {
            return Ok(1);
        };
        // A dense index always fits.
        let after = 1 + u32::try_from(dense.place(&self.packed)).unwrap_or(0);
        self.dense[number][place] = after;
        Ok(after)
    }

    /// Ticks parts that are too wide for a lookup table.
    fn tick_some<const N: usize>(
        &mut self,
        plan: &Plan,
        number: usize,
        first: usize,
    ) -> Result<(), ExpandError> {
        let words = self.before.len();
        let tick = &plan.ticks[number];
        self.set_key::<N>(&tick.mask);
        let name = narrow(plan.bundles.len() + plan.dues.len() + number);
        let moves = match self.find::<N>(name) {
            Some(moves) => moves,
            None => {
                self.pack_tick(plan, number)?;
                let after = self.packed.iter().zip(&tick.mask);
                let after: Vec<u64> = after.map(|(after, mask)| after & mask).collect();
                let found = self.cache.insert(name, &self.key, 1, &after);
                found.expect("a full cache is cleared, so one move always fits")
            }
        };
        let set = &self.cache.moves()[moves.range(words)];
        for (next, set) in self.next[first..].iter_mut().zip(set) {
            *next |= set;
        }
        Ok(())
    }

    fn pack_tick(&mut self, plan: &Plan, number: usize) -> Result<(), ExpandError> {
        self.unpack();
        let tick = &plan.ticks[number];
        let next = self.unpacked.tick(&tick.parts);
        self.packing.pack(next, &mut self.packed)?;
        let rest = self.packed.iter().zip(&self.before).zip(&tick.mask);
        if rest
            .into_iter()
            .any(|((after, before), mask)| (after ^ before) & !mask != 0)
        {
            let part = &self.rules.parts()[usize::from(tick.parts[0])];
            return Err(ExpandError::Group(part.label.clone()));
        }
        Ok(())
    }

    /// Normalises after the tick, in which values may have died.
    fn rename_after_tick(&mut self, plan: &Plan, first: usize) -> Result<(), ExpandError> {
        self.bits.fill((0, 0));
        let mut fit = true;
        let fields = plan.strong_fields.iter().zip(&plan.alive);
        for ((named, by_value), before) in fields.zip(&self.alive) {
            let after = by_value[usize::from(named.field.of(&self.next[first..]))];
            self.bits[usize::from(before.word)].1 |= before.bit;
            self.bits[usize::from(after.word)].0 |= after.bit;
            fit &= !after.overflows;
        }
        // The source state was normalised, so nothing changes unless a value died.
        if fit && self.bits.iter().all(|(after, before)| after == before) {
            return Ok(());
        }
        let mut state = Vec::new();
        self.packing.unpack(&self.next[first..], &mut state);
        self.names.rename(&mut state, &mut Ranks::new());
        self.packing.pack(&state, &mut self.next[first..])
    }
}
