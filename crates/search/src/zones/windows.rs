//! The windows of an automaton's timers in true time, in which pauses can have another length than the program's.

use std::rc::Rc;
use std::sync::Arc;

use fencepost_language::program::Program;
use fencepost_language::program::timing::{MAX_DURATIONS, Nanos};
use fencepost_semantics::interpreter::Product;
use fencepost_semantics::interpreter::timed::Site;

use super::dbm::Window;
use super::rates::Rates;
use super::states::States;

#[derive(Default)]
pub(super) struct Windows {
    /// For each list of timers, their windows at any rates.
    pub(super) of_list: Vec<Rc<[Window]>>,
    /// The deadline of all pauses, unless that is the program's.
    pub(super) pause_length: Option<Nanos>,
}

impl Windows {
    pub(super) fn new(program: &Program, states: &States, pause_length: Option<Nanos>) -> Windows {
        let mut windows = Windows {
            of_list: Vec::new(),
            pause_length,
        };
        windows.extend(program, states);
        windows
    }

    /// Adds the lists of timers that are new.
    pub(super) fn extend(&mut self, program: &Program, states: &States) {
        for list in self.of_list.len()..states.timer_lists() {
            let timers = states.listed_timers(list);
            let mut windows = Rates::Any.windows(program, timers);
            for (window, timer) in Rc::make_mut(&mut windows).iter_mut().zip(timers) {
                if let Site::Pause(_) = timer.site {
                    window.max = self.pause_length.or(window.max);
                }
            }
            self.of_list.push(windows);
        }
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
