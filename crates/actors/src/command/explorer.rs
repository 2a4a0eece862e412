//! Shows a checked system in stateright's Explorer, a web page on which the user steps through executions.
//!
//! The check has already run, and its report has an *entry* for each property. A *path* is the list of steps of an execution, and
//! a *world* is a state of the whole system. A step is either a *move*, in which something happens to an actor, or a *wait*, in
//! which some *ticks* (units of time) pass.

use std::collections::{BTreeSet, HashMap};
use std::sync::Arc;

use fencepost_escape::markup;

use crate::model::Action;
use crate::output::drawing;
use crate::output::timeline::Timeline;
use crate::report::{Entry, Paths, Report};
use crate::semantics::countdown::Countdown;
use crate::semantics::enabled::{can_wait, enabled, starts};
use crate::semantics::reaction::Checkable;
use crate::semantics::step::Step;
use crate::semantics::world::World;
use crate::state::State;
use crate::system::System;
use stateright::{Model, Property};

/// The model that the Explorer shows. It leaves out the system's properties, because the Explorer says "Safety holds" of any
/// property that it has not searched itself. The report's verdicts are shown above the drawing instead.
pub(super) struct Viewer<A: Checkable> {
    system: System<A>,
    report: Report,
    /// The lengths of the waits in the report's executions, by the state in which they begin. The Explorer must offer these
    /// waits, so that a link can lead to each of those executions.
    waits: HashMap<World, BTreeSet<u32>>,
    /// For each entry, the fragment of the address at which the Explorer shows its execution.
    links: Vec<Option<String>>,
}

/// Hides the status and the properties of the Explorer's own search, which does not run.
const STYLE: &str = "<style>.main-flex-left > :not(h2, h2 ~ *) { display: none }</style>";

impl<A: Checkable> Viewer<A> {
    pub(super) fn new(system: System<A>, report: Report, paths: &Paths) -> Self {
        let machine = &system.plan.machine;
        let mut waits = HashMap::<_, BTreeSet<_>>::new();
        for path in paths.iter().flatten() {
            let mut world = machine.before_start();
            for step in path {
                if let Step::Wait(ticks) = step {
                    waits.entry(world.clone()).or_default().insert(*ticks);
                }
                world = machine.next(&world, step);
            }
        }
        let mut viewer = Viewer {
            system,
            report,
            waits,
            links: Vec::new(),
        };
        viewer.links = paths
            .iter()
            .map(|path| Some(viewer.link(path.as_ref()?)))
            .collect();
        viewer
    }

    /// The report's entries, each with the link to its execution if it has an execution.
    pub(super) fn entries(&self) -> impl Iterator<Item = (&Entry, &Option<String>)> {
        self.report.entries.iter().zip(&self.links)
    }

    /// Returns HTML with the verdicts and a drawing of the execution that takes `actions` from the initial state with the index
    /// `start`.
    pub(super) fn drawing(&self, start: usize, actions: &[Action]) -> String {
        let plan = &self.system.plan;
        let mut steps = vec![starts(&plan.machine).swap_remove(start)];
        steps.extend(actions.iter().map(|Action(step)| step.clone()));
        let mut html = STYLE.to_owned();
        for (entry, link) in self.entries() {
            let text = format!("<b>{}</b> {}", markup(&entry.name), markup(&entry.summary));
            html += &match link {
                Some(link) => format!("<div><a href='{link}'><u>{text}</u></a></div>"),
                None => format!("<div>{text}</div>"),
            };
        }
        html += "<details style='white-space:pre-wrap'><summary>Bounds and assumptions</summary>";
        html.extend(
            self.report
                .assumptions
                .lines()
                .map(|line| markup(line) + "\n"),
        );
        html + "</details>" + &drawing::svg(&Timeline::replay(plan, &steps))
    }

    /// The fragment of the Explorer's address for a path. It lists the index of each step among the steps that the Explorer
    /// offers at that point.
    fn link(&self, path: &[Step]) -> String {
        let machine = &self.system.plan.machine;
        let (mut world, mut choices) = (machine.before_start(), starts(machine));
        let mut link = "#/steps".to_owned();
        for step in path {
            let index = choices.iter().position(|choice| choice == step);
            link += &format!("/{}", index.expect("the execution has replayed"));
            world = machine.next(&world, step);
            choices = self.choices(&world);
        }
        link
    }

    /// The steps that the Explorer offers in a state. These are all possible moves and a few waits: one tick, the time until each
    /// countdown runs out or a step is due, and the waits of the report's executions.
    fn choices(&self, world: &World) -> Vec<Step> {
        let machine = &self.system.plan.machine;
        let mut waits = self.waits.get(world).cloned().unwrap_or_default();
        waits.insert(1);
        waits.extend(
            world
                .expiring()
                .filter_map(Countdown::ticks)
                .chain(world.longest_wait()),
        );
        waits.retain(|&ticks| ticks > 0 && can_wait(&machine.settings, world, ticks));
        let mut steps = enabled(machine, world);
        steps.extend(waits.into_iter().map(Step::Wait));
        steps
    }
}

impl<A: Checkable> Model for Viewer<A> {
    type State = State<A>;
    type Action = Action;

    fn init_states(&self) -> Vec<State<A>> {
        let mut states = self.system.init_states();
        for state in &mut states {
            state.settings = Some(Arc::new(self.system.plan.machine.settings.clone()));
        }
        states
    }

    fn actions(&self, state: &State<A>, actions: &mut Vec<Action>) {
        actions.extend(self.choices(&state.world).into_iter().map(Action));
    }

    fn next_state(&self, state: &State<A>, action: Action) -> Option<State<A>> {
        let mut next = self.system.next_state(state, action)?;
        next.settings.clone_from(&state.settings);
        Some(next)
    }

    /// The page fails if the model does not have a property. This property is satisfied in the first state, so the Explorer's own
    /// search ends immediately.
    fn properties(&self) -> Vec<Property<Self>> {
        vec![Property::sometimes(
            "starts; choose Init 0 to see the verdicts",
            |_, _| true,
        )]
    }

    fn format_action(&self, action: &Action) -> String {
        self.system.format_action(action)
    }

    fn format_step(&self, state: &State<A>, action: Action) -> Option<String> {
        self.system.format_step(state, action)
    }
}
