//! Each abstraction reaches every state of its model, as far as it keeps the variables and monitors.
//!
//! A missing execution rarely changes a verdict, so these tests compare the states themselves.

use std::collections::{BTreeSet, HashSet};
use std::fmt::Debug;
use std::hash::Hash;
use std::sync::Arc;

use fencepost_compiler::lockstep::{all, whole};
use fencepost_compiler::{Compiled, Options};
use fencepost_language::program::{Base, Program, Ticks};
use fencepost_language::transform::real_time::TICK;
use fencepost_loader::{ModelFile, Override};
use fencepost_semantics::interpreter::cutoff::Cutoff;
use fencepost_semantics::interpreter::{
    Event, Product, ProductState, State, TimeEvent, Value, awaits_lost_call,
};
use fencepost_semantics::next_state::{NextState, SlotType};
use fencepost_semantics::property::{CheckId, CheckSet};
use fencepost_semantics::space::{InterpretedSpace, SlotSpace, StateSpace};
use fencepost_test_support::effort::scale;
use fencepost_test_support::rng::{each_seed, seeds};
use fencepost_test_support::{
    random_calls, random_losses, random_model, random_pairs, random_timers,
};
use indexmap::IndexSet;

use super::load;
use crate::Steps;
use crate::driver::pauses::reduced;
use crate::slice::Slice;
use crate::zones::reachable_locations;

/// Compares a model with one of its abstractions. It returns whether the comparison applies, or what the abstraction lacks.
pub(super) type Comparison = fn(&Arc<Program>) -> Result<bool, String>;

/// All states of a program.
struct Reachable<S> {
    states: IndexSet<S>,
    has_error: bool,
    stops_time: bool,
    cutoffs: BTreeSet<Cutoff>,
}

/// `None` if there are more states than `most`, or their counters are inexact.
fn enumerate<S: StateSpace>(space: &S, most: usize) -> Option<Reachable<S::State>> {
    let mut all = Reachable {
        states: IndexSet::from([space.initial()]),
        has_error: false,
        stops_time: false,
        cutoffs: BTreeSet::new(),
    };
    let mut expanded = 0;
    while let Some(state) = all.states.get_index(expanded) {
        let transitions = space.transitions(state);
        all.stops_time |= space.stops_time(state, &transitions).is_some();
        all.has_error |= transitions.iter().any(Result::is_err);
        (all.states).extend(transitions.into_iter().flatten().map(|(_, next)| next));
        (all.states.len() <= most && space.lagged().is_none()).then_some(())?;
        expanded += 1;
    }
    Some(all)
}

fn interpret(product: Product, most: usize) -> Option<Reachable<ProductState>> {
    let space = InterpretedSpace::new(product);
    let mut all = enumerate(&space, most)?;
    all.cutoffs.extend(space.checked.cutoffs.met());
    Some(all)
}

/// The states of a timed program whose events happen only at whole ticks.
fn interpret_at_ticks(product: &Product, most: usize) -> Option<Reachable<ProductState>> {
    let mut all = Reachable {
        states: IndexSet::from([product.initial()]),
        has_error: false,
        stops_time: false,
        cutoffs: BTreeSet::new(),
    };
    let mut expanded = 0;
    while let Some(node) = all.states.get_index(expanded).cloned() {
        let (mut events, tick) = (product.events(&node), Event::Time(TimeEvent::Delay(TICK)));
        let may_wait = node.state.allows(&product.world.program, &events, &tick);
        events.retain(|event| event.duration() == 0);
        for event in events.iter().chain(may_wait.then_some(&tick)) {
            match product.told(&node, event) {
                Ok(step) if step.lagged.is_some() => return None,
                Ok(step) => _ = all.states.insert(step.node),
                Err(_) => all.has_error = true,
            }
        }
        (all.states.len() <= most).then_some(())?;
        expanded += 1;
    }
    all.cutoffs.extend(product.cutoffs.met());
    Some(all)
}

/// The limit on the states of a model. Its abstraction gets four times as many.
fn most_states() -> usize {
    scale(2_000, 5_000)
}

fn safety() -> CheckSet {
    all().filter(|id| !id.is_liveness())
}

fn require_subset<T: Eq + Hash + Debug>(
    of_model: impl IntoIterator<Item = T>,
    of_abstraction: impl IntoIterator<Item = T>,
) -> Result<(), String> {
    let known = HashSet::<_>::from_iter(of_abstraction);
    let missing = of_model.into_iter().find(|state| !known.contains(state));
    missing.map_or(Ok(()), |state| {
        Err(format!("a state is missing:\n{state:?}"))
    })
}

/// Runs a comparison, which returns whether it applies, on each generator. `least` is the share of each in percent.
fn on_random_models(least: [usize; 5], compare: fn(&str) -> Result<bool, String>) {
    let generators = [
        (random_calls::text as fn(u64) -> String, seeds(240, 1_500)),
        (random_model::text, seeds(24, 200)),
        (random_timers::text, seeds(8, 40)),
        (random_losses::text, seeds(4, 10)),
        (random_pairs::text, seeds(40, 2_000)),
    ];
    for ((generate, seeds), least) in generators.into_iter().zip(least) {
        let results = each_seed(seeds, |seed| {
            let text = generate(seed);
            compare(&text).map_err(|why| format!("{why}\n{text}"))
        });
        let compared = results.iter().filter(|is_compared| **is_compared).count();
        assert!(
            100 * compared >= least * results.len(),
            "{compared} of {}",
            results.len()
        );
    }
}

/// What a proof of safety observes of a state.
#[derive(Debug, PartialEq, Eq, Hash)]
enum Observed {
    /// The variables of services and nodes, and one violated property or none.
    Shared(Vec<Value>, Option<CheckId>),
    /// The variables of services, nodes and clients, and the monitors.
    Whole(Vec<Value>, Vec<u16>),
}

/// The comparison of a model with an over-approximation for safety.
struct Simulation<'a> {
    model: &'a Arc<Program>,
    wider: &'a Arc<Program>,
    asked: CheckSet,
    /// Not if the beliefs of `wider` last longer.
    has_equal_monitors: bool,
}

impl Simulation<'_> {
    /// When a variable is dead depends on where the threads wait, which may differ. So the clients' variables and the
    /// monitors are compared in a second run, which resets nothing.
    fn check(&self) -> Result<bool, String> {
        Ok(self.compare(false)? && self.compare(true).map(|_| true)?)
    }

    fn compare(&self, keeps_everything: bool) -> Result<bool, String> {
        let product = |program| {
            let mut product = Product::new(program, self.asked);
            product.world.keeps_everything = keeps_everything;
            product
        };
        let reachable = |product: Product, most| match product.world.program.timing {
            Some(_) => interpret_at_ticks(&product, most),
            None => interpret(product, most),
        };
        let Some(real) = reachable(product(self.model), most_states()) else {
            return Ok(false);
        };
        // The driver discards an abstraction with an error or a cutoff of its own.
        let wider = reachable(product(self.wider), 4 * most_states()).filter(|wider| {
            !wider.has_error && !wider.stops_time && wider.cutoffs.is_subset(&real.cutoffs)
        });
        let Some(wider) = wider else {
            return Ok(false);
        };
        if real.has_error || real.stops_time || real.cutoffs != wider.cutoffs {
            return Err("an error or a cutoff is missing".to_owned());
        }
        let [of_model, of_wider] =
            [(self.model, &real), (self.wider, &wider)].map(|(program, all)| {
                let product = product(program);
                let states = all.states.iter();
                states.flat_map(move |node| self.observe(&product, node))
            });
        require_subset(of_model, of_wider)?;
        if self.wider.timing.is_some() && !keeps_everything {
            self.compare_zones(&real)?;
        }
        Ok(true)
    }

    /// The search that proves in real time has reductions of its own. Its locations do not say how long a lease lasts.
    fn compare_zones(&self, real: &Reachable<ProductState>) -> Result<(), String> {
        let observe = |node: &ProductState| {
            let variables = shared_variables(&node.state, &|_| 0);
            let violated = Vec::from_iter(node.violated.iter().map(Some).chain([None]));
            (violated.into_iter()).map(move |id| Observed::Shared(variables.clone(), id))
        };
        let locations = reachable_locations(self.wider, self.asked);
        require_subset(
            real.states.iter().flat_map(observe),
            locations.iter().flat_map(observe),
        )
    }

    fn observe(&self, product: &Product, node: &ProductState) -> Vec<Observed> {
        let (program, state) = (&product.world.program, &node.state);
        let in_ticks = |left| match program.timing {
            Some(_) => Ticks::try_from(state.time_left(program, left) / TICK).unwrap(),
            None => left,
        };
        let mut variables = shared_variables(state, &in_ticks);
        let violated = node.violated.iter().map(Some).chain([None]);
        let mut observed =
            Vec::from_iter(violated.map(|id| Observed::Shared(variables.clone(), id)));
        // A lost call that fails at once changes the monitors earlier than one that waits.
        let mut threads = program.threads.keys();
        let is_behind = Arc::ptr_eq(program, self.model)
            && threads.any(|thread| awaits_lost_call(program, state, thread));
        if product.world.keeps_everything && !is_behind {
            for (client, own) in self.model.clients.iter().zip(&state.clients) {
                let declared = self.model.kinds[usize::from(client.kind)].state.len();
                variables.extend(
                    own.state[..declared]
                        .iter()
                        .map(|value| without_timers(value, &|left| left)),
                );
            }
            let slots = product.monitors().slots().iter().zip(&node.memory);
            // In real time, a timer keeps what is left of a promise.
            let is_comparable =
                |name: &str| self.wider.timing.is_none() || !name.ends_with(": left");
            let kept = slots.filter(|(slot, _)| {
                self.has_equal_monitors
                    && slot.meaning == SlotType::Plain
                    && is_comparable(&slot.name)
            });
            observed.push(Observed::Whole(
                variables,
                kept.map(|(_, value)| *value).collect(),
            ));
        }
        observed
    }
}

fn shared_variables(state: &State, in_ticks: &dyn Fn(Ticks) -> Ticks) -> Vec<Value> {
    let of_services =
        (state.services.iter()).flat_map(|service| service.servers.iter().chain([&service.shared]));
    let variables = of_services.chain(&state.nodes).flatten();
    variables
        .map(|value| without_timers(value, in_ticks))
        .collect()
}

/// Leases keep their time. Counters, ids and instants are renamed together with locals, so only their presence counts.
fn without_timers(value: &Value, in_ticks: &dyn Fn(Ticks) -> Ticks) -> Value {
    let parts = |parts: &[Value]| {
        parts
            .iter()
            .map(|part| without_timers(part, in_ticks))
            .collect()
    };
    match value {
        &Value::Grant { to, left } => Value::Grant {
            to,
            left: left.map(in_ticks),
        },
        Value::Timer(_) | Value::Counter(_) | Value::Id { .. } | Value::Instant(_) => Value::Data,
        Value::List(members) => Value::List(parts(members)),
        Value::Record(fields) => Value::Record(parts(fields)),
        Value::Table(entries) => Value::Table(parts(entries)),
        other => other.clone(),
    }
}

/// Whether the model has a slice that may prove something, or how that fails to follow it.
pub(super) fn compare_slice(program: &Arc<Program>) -> Result<bool, String> {
    let model = &Steps::Faster.of(program);
    let Some(slice) = Slice::of(model, safety()) else {
        return Ok(false);
    };
    let simulation = Simulation {
        model,
        wider: &slice.program,
        asked: slice.can_prove,
        has_equal_monitors: model
            .without_timing()
            .is_some_and(|untimed| !untimed.has_longer_holds),
    };
    simulation.check()
}

#[test]
#[ignore = "slow"]
fn the_slice_reaches_every_state() {
    on_random_models([50, 5, 20, 0, 30], |text| compare_slice(&load(text)?));
}

/// Whether the model can be proved in real time, or how that fails to follow it.
pub(super) fn compare_real_time(program: &Arc<Program>) -> Result<bool, String> {
    let model = &Steps::Faster.of(program);
    (model.in_real_time()).map_or(Ok(false), |timed| compare_timed(model, timed))
}

/// Compares a model with its conversion to real time, both in the interpreter and with zones.
pub(super) fn compare_timed(model: &Arc<Program>, timed: Program) -> Result<bool, String> {
    let simulation = Simulation {
        model,
        wider: &Arc::new(timed),
        asked: safety(),
        has_equal_monitors: true,
    };
    simulation.check()
}

#[test]
#[ignore = "slow"]
fn real_time_reaches_every_state_in_ticks() {
    on_random_models([50, 0, 0, 0, 20], |text| {
        // A model that reads `now` is refused, so a timer takes its place.
        let text = text
            .replace("closes: instant", "closes: timer")
            .replace("closes = now + 3", "start closes for 3")
            .replace("now >= closes", "closes is over");
        compare_real_time(&load(&text)?)
    });
}

#[test]
#[ignore = "slow"]
fn slow_clients_reach_every_state_of_paused_ones() {
    on_random_models([50, 5, 0, 0, 20], |text| {
        let pauses = [Override::parse("adversary.pauses=any").unwrap()];
        let program =
            ModelFile::parse("test.toml", text).and_then(|file| file.program(None, &pauses));
        let model = program.ok().map(|program| Steps::Faster.of(&program));
        let slow = model.as_ref().and_then(|model| reduced(model, safety()));
        let Some((model, slow)) = model.zip(slow) else {
            return Ok(false);
        };
        let simulation = Simulation {
            model: &model,
            wider: &Arc::new(slow),
            asked: safety(),
            has_equal_monitors: true,
        };
        simulation.check()
    });
}

/// Whether the model is small enough to compare, or how faster steps fail to follow its lockstep.
pub(super) fn compare_faster_steps(program: &Arc<Program>) -> Result<bool, String> {
    let faster = Steps::Faster.of(program);
    // Monitors have slots for each message, so both need the same links.
    let mut lockstep = Program::clone(program);
    lockstep.network.links.clone_from(&faster.network.links);
    let real = interpret(Product::new(&Arc::new(lockstep), all()), most_states());
    let wider = || interpret(Product::new(&faster, all()), 4 * most_states());
    let Some((real, wider)) = real.and_then(|real| Some((real, wider()?))) else {
        return Ok(false);
    };
    // Otherwise the driver finishes the search in lockstep.
    let must_stop_time = real.stops_time && program.only_rules_can_stop_time();
    if real.has_error && !wider.has_error
        || must_stop_time && !wider.stops_time
        || !real.cutoffs.is_subset(&wider.cutoffs)
    {
        return Err("an error or a cutoff is missing".to_owned());
    }
    let [of_model, of_wider] = [real, wider].map(|all| {
        all.states.into_iter().map(|mut node| {
            for thread in &mut node.state.threads {
                thread.acted = false;
            }
            node
        })
    });
    require_subset(of_model, of_wider).map(|()| true)
}

#[test]
#[ignore = "slow"]
fn faster_steps_reach_every_state_in_lockstep() {
    on_random_models([80, 20, 20, 0, 50], |text| {
        compare_faster_steps(&load(text)?)
    });
}

/// The names of the variables that the compiler does not store.
fn unread_names(program: &Program) -> Vec<&str> {
    let of_each = program
        .services
        .iter_enumerated()
        .flat_map(|(id, service)| {
            program
                .unread_variables(id)
                .into_iter()
                .map(|base| match base {
                    Base::Server(index) => &*service.state[usize::from(index)].name,
                    Base::Shared(index) => &*service.shared[usize::from(index)].name,
                    _ => unreachable!("a service has no other variables"),
                })
        });
    of_each.collect()
}

#[test]
#[ignore = "slow"]
fn unread_variables_change_no_other_slot() {
    on_random_models([80, 0, 0, 0, 0], |text| {
        let program = Steps::Faster.of(&load(text)?);
        let unread = unread_names(&program);
        let reachable = |omits_unread| {
            let options = Options {
                omits_unread,
                ..whole()
            };
            let compiled = Compiled::new(&program, safety(), options).expect(text);
            let all = enumerate(&SlotSpace { rules: &compiled }, 4 * most_states())?;
            let is_kept = Vec::from_iter(compiled.slots().iter().map(|slot| {
                !(slot.name.split(['.', '[', '(', ' '])).any(|word| unread.contains(&word))
            }));
            let projected = all.states.iter().map(|state| {
                let kept = state.iter().zip(&is_kept).filter(|(_, is_kept)| **is_kept);
                Vec::from_iter(kept.map(|(value, _)| *value))
            });
            Some((all.has_error, BTreeSet::from_iter(projected)))
        };
        match (!unread.is_empty()).then(|| reachable(false)).flatten() {
            Some(full) if reachable(true).as_ref() != Some(&full) => {
                Err("the states differ".to_owned())
            }
            full => Ok(full.is_some()),
        }
    });
}
