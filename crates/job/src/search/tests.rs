//! The search against stateright's. `tests/reductions.rs` of this crate compares it with the search without reductions.

use stateright::{Checker, Model, Property};

use super::state::State;
use super::*;
use crate::Fault;

const FENCED: &str = "on schedule: lock; read cursor with token; read batch with token; call export with key; \
                      write batch with token; write cursor with token; publish exported with key; unlock";

struct Owned {
    program: Program,
    team: Team,
}

impl Owned {
    fn system(&self) -> System<'_> {
        System {
            program: &self.program,
            team: &self.team,
        }
    }
}

impl Model for Owned {
    type State = State;
    type Action = State;

    fn init_states(&self) -> Vec<State> {
        vec![self.system().initial()]
    }

    fn actions(&self, state: &State, actions: &mut Vec<State>) {
        self.system()
            .each_successor(state, &mut |next| actions.push(next));
    }

    fn next_state(&self, _: &State, action: State) -> Option<State> {
        Some(action)
    }

    fn properties(&self) -> Vec<Property<Self>> {
        vec![Property::always("no goal", |owned: &Owned, state| {
            !owned.system().has_goal(state)
        })]
    }
}

#[test]
fn stateright_visits_the_same_states() {
    let unfenced = FENCED.replace(" with token", "");
    for (text, is_safe) in [(FENCED, true), (&unfenced, false)] {
        let jobs = crate::parse(&[text]).unwrap();
        let search = Search::new(&Design {
            faults: Fault::possible(&jobs),
            jobs,
            workers: 2,
        });
        let goal = Goal::all(Harm::LostUpdate, &search.design, &search.accesses)[0];
        let program = search.programs(goal).pop().unwrap();
        let team = Team::with_one_piece(&program, 2).next().unwrap();
        let owned = Owned { program, team };
        let mut visited = Visited::default();
        assert_eq!(owned.system().is_safe(&mut visited, &mut |_| true), is_safe);
        let checker = owned.checker().spawn_bfs().join();
        assert_eq!(checker.discoveries().is_empty(), is_safe);
        assert!(!is_safe || checker.unique_state_count() == visited.states);
    }
}
