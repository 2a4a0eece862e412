//! [`JobModel`]: jobs as a [`stateright::Model`].
//!
//! A *team* is a set of workers, and says which job and which unit of work (a request, a message or a scheduled run) each worker has.
//! The model's first action chooses the team. A *serial order* runs the units of work one after another, and the outcomes of the
//! serial orders are the correct outcomes.

use std::ops::Range;
use std::sync::{Arc, OnceLock};

use fencepost_job_line::program::Program;
use fencepost_job_line::{Design, Fault, Harm, Harms};
use stateright::{Model, Property};

use crate::action::Action;
use crate::execution::{Execution, Path};
use crate::reductions::is_connected;
use crate::state::{Member, State};
use crate::team::{Team, add_teams};
use crate::value::Values;

/// Every execution of every team of up to [`Design::workers`] workers.
#[derive(Debug)]
pub struct JobModel {
    pub design: Design,
    pub program: Arc<Program>,
    /// The teams of each size, from one worker on. They are listed when they are first needed.
    sizes: Vec<OnceLock<Vec<Roster>>>,
    has_all_teams: bool,
}

/// The members of a team, and the team itself, which is built when it first starts. The team is `None` if it has too many serial
/// orders.
type Roster = (Vec<Member>, OnceLock<Option<Arc<Team>>>);

/// The index of the team and its state, once a team has been chosen.
pub type ModelState = Option<(usize, State)>;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Choice {
    /// The first action: the team with this index starts.
    Start(usize),
    Act(Action),
}

impl JobModel {
    /// Leaves out the teams whose workers fall into groups that share nothing, because each group is a smaller team.
    pub fn new(design: &Design) -> JobModel {
        JobModel {
            has_all_teams: false,
            ..JobModel::with_all_teams(design)
        }
    }

    pub fn with_all_teams(design: &Design) -> JobModel {
        JobModel {
            design: design.clone(),
            program: Arc::new(Program::of(&design.jobs)),
            sizes: std::iter::repeat_with(OnceLock::new)
                .take(design.workers)
                .collect(),
            has_all_teams: true,
        }
    }

    fn rosters(&self, size: usize) -> &[Roster] {
        self.sizes[size - 1].get_or_init(|| {
            let mut teams = Vec::new();
            add_teams(
                &self.program,
                self.design.faults.contains(&Fault::Redelivery),
                &[],
                size,
                &mut teams,
            );
            teams.retain(|members| self.has_all_teams || is_connected(&self.program, members));
            teams
                .into_iter()
                .map(|members| (members, OnceLock::new()))
                .collect()
        })
    }

    /// The indexes of the teams with this many workers. The smallest teams come first.
    pub(crate) fn teams_of_size(&self, size: usize) -> Range<usize> {
        let start = (1..size).map(|smaller| self.rosters(smaller).len()).sum();
        start..start + self.rosters(size).len()
    }

    fn all_rosters(&self) -> impl Iterator<Item = &Roster> {
        (1..=self.design.workers).flat_map(|size| self.rosters(size))
    }

    pub fn team_count(&self) -> usize {
        self.teams_of_size(self.design.workers).end
    }

    /// `None` if there is no such team, or if it has too many serial orders.
    pub fn team(&self, index: usize) -> Option<&Arc<Team>> {
        let (members, team) = self.all_rosters().nth(index)?;
        team.get_or_init(|| Team::new(&self.program, members).map(Arc::new))
            .as_ref()
    }

    pub fn violations(&self, state: &ModelState) -> Harms {
        let judge = |(index, state): &(usize, State)| {
            let team = self.team(*index)?;
            Some(team.judge(state, &mut Values::Known(&team.known)).harms)
        };
        state.as_ref().and_then(judge).unwrap_or_default()
    }

    /// The index of each of the execution's choices among the enabled choices, as in a link of stateright's Explorer.
    pub fn indexes(&self, execution: &Execution) -> Option<Vec<usize>> {
        let mut indexes = vec![
            self.all_rosters()
                .position(|(members, _)| *members == execution.team.members)?,
        ];
        for (event, state) in execution.events.iter().zip(&execution.states) {
            let mut actions = Vec::new();
            execution
                .team
                .actions(state, &self.design.faults, &mut actions);
            indexes.push(actions.iter().position(|action| *action == event.action)?);
        }
        Some(indexes)
    }

    /// The path of these choices, which start in the initial state. `None` if they do not start a team.
    pub fn path(&self, choices: &[Choice]) -> Option<Path> {
        let [Choice::Start(index), rest @ ..] = choices else {
            return None;
        };
        let action = |choice: &Choice| match choice {
            Choice::Act(action) => Some(*action),
            Choice::Start(_) => None,
        };
        Some(Path {
            team: Arc::clone(self.team(*index)?),
            actions: rest.iter().map(action).collect::<Option<_>>()?,
        })
    }
}

impl Model for JobModel {
    type State = ModelState;
    type Action = Choice;

    fn init_states(&self) -> Vec<ModelState> {
        vec![None]
    }

    fn actions(&self, state: &ModelState, choices: &mut Vec<Choice>) {
        let Some((index, state)) = state else {
            return choices.extend((0..self.team_count()).map(Choice::Start));
        };
        let mut actions = Vec::new();
        if let Some(team) = self.team(*index) {
            team.actions(state, &self.design.faults, &mut actions);
        }
        choices.extend(actions.into_iter().map(Choice::Act));
    }

    fn next_state(&self, state: &ModelState, choice: Choice) -> Option<ModelState> {
        match (state, choice) {
            (None, Choice::Start(index)) => Some(Some((index, self.team(index)?.initial()))),
            (Some((index, state)), Choice::Act(action)) => {
                let (team, mut next) = (self.team(*index)?, state.clone());
                team.apply(&mut next, action, &mut Values::Known(&team.known));
                Some(Some((*index, next)))
            }
            _ => None,
        }
    }

    fn properties(&self) -> Vec<Property<JobModel>> {
        // stateright takes a condition as a function pointer, so each property needs a function of its own.
        fn never<const HARM: usize>() -> Property<JobModel> {
            Property::always(Harm::ALL[HARM].name(), |model: &JobModel, state| {
                !model.violations(state).contains(Harm::ALL[HARM])
            })
        }
        let all: [_; Harm::ALL.len()] = [
            never::<0>, never::<1>, never::<2>, never::<3>, never::<4>, never::<5>, never::<6>,
            never::<7>,
        ];
        all.iter()
            .map(|property: &fn() -> Property<JobModel>| property())
            .collect()
    }
}
