//! The windows of an automaton's timers in true time, in which pauses can have another length than the program's.
//!
//! A timer's *window* is the range of ages at which the timer can end. It depends on the *rates* (speeds) that are assumed for the
//! clocks. Many states have the same list of timers, so the windows are computed once for each list and cached here.

use std::cell::RefCell;
use std::rc::Rc;
use std::sync::Arc;

use fencepost_language::program::Program;
use fencepost_language::program::timing::{MAX_DURATIONS, Nanos};
use fencepost_semantics::interpreter::Product;
use fencepost_semantics::interpreter::timed::{Site, Timer};
use foldhash::fast::FixedState;
use indexmap::IndexMap;

use super::dbm::Window;
use super::rates::Rates;

/// The windows are kept for this many choices of rates.
const MAX_RATES: usize = 8;

/// The windows of each list of timers, or `None` if they have not been computed yet.
type ByList = Vec<Option<Rc<[Window]>>>;

#[derive(Default)]
pub(super) struct Windows {
    /// The lists of timers, by their numbers in the automaton's store.
    lists: IndexMap<u32, Arc<[Timer]>, FixedState>,
    /// For each list of timers, their windows at any rates.
    pub(super) of_list: Vec<Rc<[Window]>>,
    /// The deadline of all pauses, unless that is the program's.
    pub(super) pause_length: Option<Nanos>,
    /// The list and the position of each pause.
    pauses: Vec<(usize, usize)>,
    /// The windows of some lists at other rates, the latest rates last.
    at_rates: RefCell<Vec<(Rates, ByList)>>,
}

impl Windows {
    /// Gives all pauses this deadline.
    pub(super) fn set_pause_length(&mut self, length: Nanos) {
        self.pause_length = Some(length);
        for &(list, timer) in &self.pauses {
            Rc::make_mut(&mut self.of_list[list])[timer].max = Some(length);
        }
    }

    /// Returns the position of a list of timers, which has this number in the store.
    pub(super) fn add(&mut self, program: &Program, number: u32, timers: &Arc<[Timer]>) -> usize {
        if let Some(list) = self.lists.get_index_of(&number) {
            return list;
        }
        let (list, mut windows) = (self.lists.len(), Rates::Any.windows(program, timers));
        for timer in (0..timers.len()).filter(|it| matches!(timers[*it].site, Site::Pause(_))) {
            let max = &mut Rc::make_mut(&mut windows)[timer].max;
            *max = self.pause_length.or(*max);
            self.pauses.push((list, timer));
        }
        self.of_list.push(windows);
        self.lists.insert(number, Arc::clone(timers));
        list
    }

    pub(super) fn timers(&self, list: usize) -> &[Timer] {
        &self.lists[list]
    }

    /// Returns [`Rates::windows`] of a list of timers. The result is cached, because computing it takes several divisions for each
    /// timer.
    pub(super) fn at_rates(&self, program: &Program, list: usize, rates: &Rates) -> Rc<[Window]> {
        let mut all = self.at_rates.borrow_mut();
        let at = all
            .iter()
            .rposition(|it| it.0 == *rates)
            .unwrap_or_else(|| {
                if all.len() == MAX_RATES {
                    all.remove(0);
                }
                all.push((rates.clone(), Vec::new()));
                all.len() - 1
            });
        let known = &mut all[at].1;
        known.resize(self.lists.len(), None);
        let compute = || rates.windows(program, self.timers(list));
        let windows = known[list].get_or_insert_with(compute);
        debug_assert_eq!(*windows, compute());
        Rc::clone(windows)
    }

    /// The product whose pauses have this length. `None` if its program has no room for another duration.
    pub(super) fn applied_to(&self, product: &Product) -> Option<Product> {
        let Some(length) = self.pause_length else {
            return Some(product.clone());
        };
        let mut program = Program::clone(&product.world.program);
        let durations = &mut program.timing.as_mut()?.durations;
        let index = durations.len().try_into().ok();
        let index = index.filter(|it| *it <= MAX_DURATIONS)?;
        durations.push(length);
        for rule in &mut program.adversary.pauses {
            rule.length = Some(index);
        }
        Some(Product::new(&Arc::new(program), product.asked))
    }
}
