//! Somebody who shows where the states of the explored space lead.

use fencepost_semantics::next_state::TransitionLabel;

use super::expand::Expander;
use super::graph::Traits;
use super::space::{Space, Walker};
use crate::cancel;
use crate::sequential::guarded;

/// Shows the traits and the transitions of states: those that were noted, or else it works them out.
pub(super) struct Guide<'a> {
    space: &'a Space,
    expander: Expander,
    /// Is at the state that was asked for last, unless there is a graph.
    walker: Walker,
    at: Option<u32>,
    unpacked: Vec<u16>,
}

impl<'a> Guide<'a> {
    pub(super) fn new(space: &'a Space) -> Guide<'a> {
        Guide {
            space,
            expander: space.job.expander(),
            walker: space.walker(),
            at: None,
            unpacked: Vec::new(),
        }
    }

    /// Goes to a state. The answer is whether there is one of this number.
    #[inline]
    fn go_to(&mut self, number: u32) -> bool {
        if self.at != Some(number) {
            let is_there = self.space.go_to(number, &mut self.walker);
            self.at = is_there.then_some(number);
        }
        self.at.is_some()
    }

    /// The traits of a state. `None` if no state has this number.
    #[inline]
    pub(super) fn traits(&mut self, number: u32) -> Option<Traits> {
        if let Some(graph) = self.space.graph() {
            return Some(graph.traits(number));
        }
        self.go_to(number).then(|| {
            let state = self.walker.state();
            self.space.job.traits(state, &mut self.unpacked)
        })
    }

    /// Shows the transitions of a state: what each is, and the number of the state that it leads to.
    #[inline]
    pub(super) fn steps(&mut self, number: u32, mut visit: impl FnMut(TransitionLabel, u32)) {
        cancel::checkpoint();
        if let Some(graph) = self.space.graph() {
            return graph.steps(number, visit);
        }
        if !self.go_to(number) {
            return;
        }
        let opened = guarded(|| self.expander.open(self.walker.state()), Vec::new);
        if !matches!(opened, Ok(Ok(()))) {
            return; // That was found out when the space was explored.
        }
        for (kind, next) in self.expander.steps() {
            if let Some(to) = self.space.find(&mut self.walker, next) {
                visit(kind, to);
            }
        }
    }
}
