//! The steps of a view: the compiled model's successor function, on two clients and stand-ins for the hidden ones.
//!
//! A *view* is the global state together with two clients. All other clients are *hidden*. A *stand-in* is a client without code,
//! which exists so that a variable can name a hidden client.
//!
//! - A *field* is one value of a view, and its *sort* is the kind of that value, such as a client's name or a counter.
//! - A *group* is one command of the compiled model. Its *actor* is the client that takes the step, if there is such a client.
//! - The *open queue* is a queue of clients of which a view keeps only the head and the places of its own two clients. A *closed*
//!   queue is kept whole.
//! - The *tick* is the transition that advances time. It is blocked while something is *urgent*. A *trap* is a set of states in which
//!   urgent steps *recur* forever, so that time stops.

use std::cmp::Ordering;
use std::sync::Arc;

use fencepost_compiler::{Compiled, Options};
use fencepost_language::program::{ClientId, Instruction, Program, Type};
use fencepost_semantics::next_state::{IDS_PER_POOL, NextState};
use fencepost_semantics::property::CheckSet;

use super::Unsupported;
use super::codec::Codec;
use super::hidden::with_stand_ins;
use super::scope::Scope;
use super::shape::{Normaliser, Sort};
use super::sites;
use super::traps::Candidate;

/// The most fields of one sort in a view.
const MAX_FIELDS: usize = 100;

/// A compiled model with its fields.
#[derive(Debug)]
pub(super) struct Instance {
    pub(super) model: Compiled,
    pub(super) codec: Codec,
}

impl Instance {
    /// The program with all its clients.
    pub(super) fn new(
        program: &Arc<Program>,
        scope: &Scope,
        asked: CheckSet,
    ) -> Result<Instance, Unsupported> {
        let clients = program.clients.len();
        let instance = Instance::of_first(clients, program, scope, asked)?;
        match instance.model.like_clients() {
            [alike] if alike.len() == clients => Ok(instance),
            _ => Err(Unsupported::asymmetry()),
        }
    }

    /// Compiles the program. Only its first `clients` clients get fields.
    fn of_first(
        clients: usize,
        program: &Arc<Program>,
        scope: &Scope,
        asked: CheckSet,
    ) -> Result<Instance, Unsupported> {
        // Each server's promise of the lock is stored instead of derived. A derived promise could be a hidden client's, and would
        // make that client a party to violations.
        let options = Options {
            derives_promises: false,
            ..Options::default()
        };
        let model = Compiled::new(program, asked, options)
            .map_err(|it| Unsupported::new(format!("a model that cannot be compiled ({it})")))?;
        let clients = u8::try_from(clients).expect("clients have 8-bit ids");
        let codec = Codec::new(&model, clients, scope.queue.as_ref())?;
        Ok(Instance { model, codec })
    }

    /// A quick test that rules out most of the groups that are not enabled.
    pub(super) fn may_fire(&self, group: usize, state: &[u16]) -> bool {
        let mut needs = self.model.groups()[group].needs.iter();
        needs.all(|(slot, value)| state[usize::from(*slot)] == *value)
    }

    /// The state after a tick, unless something is urgent.
    pub(super) fn tick(&self, state: &[u16]) -> Option<Vec<u16>> {
        self.model.can_tick(state).then(|| {
            let mut target = state.to_vec();
            (0..self.model.parts().len()).for_each(|part| self.model.tick(part, &mut target));
            target
        })
    }

    /// The properties that the transition into a state has violated.
    pub(super) fn violated(&self, state: &[u16]) -> CheckSet {
        let Some((slot, properties)) = &self.model.system().violated else {
            return CheckSet::EMPTY;
        };
        let bits = properties.iter().enumerate();
        let set = bits.filter(|(bit, _)| state[usize::from(*slot)] >> bit & 1 == 1);
        set.map(|it| *it.1).collect()
    }
}

/// A transition group.
#[derive(Debug)]
struct Group {
    index: usize,
    has_actor: bool,
    /// Whether it can depend on a member of the open queue behind the head.
    looks_into_queue: bool,
}

/// A transition of a view.
pub(super) struct Step {
    /// The transition group, if the second client acts. Otherwise no client does.
    pub(super) action: Option<usize>,
    /// The abstract successor, before normalisation.
    pub(super) target: Vec<u16>,
    pub(super) violated: CheckSet,
    /// Whether it is neither a fault nor the tick.
    pub(super) is_instant: bool,
    /// Whether it is possible whatever the hidden clients are.
    pub(super) is_certain: bool,
    /// How the length of the open queue compares with its length before the step.
    pub(super) queue: Ordering,
}

/// The model of two clients among any number.
#[derive(Debug)]
pub(super) struct Pair {
    pub(super) instance: Instance,
    /// The transition groups of the second client, and the groups that have no acting client.
    groups: Vec<Group>,
    /// Why a queue of clients is closed. It is reported instead of a run-time error, which may be the overflow of that queue.
    closed_queue: Option<Unsupported>,
    may_stop_time: bool,
}

impl Pair {
    /// `program` has two clients.
    pub(super) fn new(
        program: &Arc<Program>,
        scope: &Scope,
        asked: CheckSet,
    ) -> Result<Pair, Unsupported> {
        let shape = Instance::new(program, scope, asked)?.codec.shape;
        // There must be enough stand-ins for every field to hold a different hidden name or id.
        let mut stand_ins = 0;
        for (sort, fields) in Normaliser::new(&shape.sorts(2)).sorts {
            if fields.len() > MAX_FIELDS {
                return Err(Unsupported::new(format!(
                    "more than {MAX_FIELDS} variables with clients, ids or values of one counter"
                )));
            }
            stand_ins = stand_ins.max(match sort {
                // Two of these fields are the names of the view's own clients. The open queue can get one more hidden member.
                Sort::Name => fields.len() - 2 + usize::from(scope.queue.is_some()),
                // Each client has a pool, half of which is kept for new ids.
                Sort::Id => fields.len() / usize::from(IDS_PER_POOL / 2 - 1),
                _ => 0,
            });
        }
        let extended = Arc::new(with_stand_ins(program, scope, stand_ins));
        let instance = Instance::of_first(2, &extended, scope, asked)?;
        let system = instance.model.system();
        let has_queue = |slots: &[u16]| {
            let queue = instance.codec.queue;
            queue.is_some_and(|queue| slots.iter().any(|it| queue.contains((*it).into())))
        };
        let is_searched = scope.queue.as_ref().is_some_and(|it| it.is_searched);
        let commands = system.commands.iter().zip(&system.groups).enumerate();
        let groups = commands.filter(|(_, it)| matches!(it.0.actor, None | Some(ClientId(1))));
        let groups = groups.map(|(index, (command, group))| Group {
            index,
            has_actor: command.actor.is_some(),
            looks_into_queue: has_queue(&group.writes) || is_searched && has_queue(&group.reads),
        });
        Ok(Pair {
            groups: groups.collect(),
            may_stop_time: !instance.model.recurring_urgencies().is_empty(),
            instance,
            closed_queue: scope.closed_queue.clone(),
        })
    }

    /// A view as a possible part of a trap, without its steps. Returns `None` if time cannot stop in the model, or if the view has
    /// urgent conditions and none of them can recur.
    pub(super) fn candidate(&self, state: &[u16]) -> Option<Candidate> {
        let model = &self.instance.model;
        let is_due = |recurs: bool| {
            let mut urgent = model.system().urgent.iter().enumerate();
            urgent.any(|(at, it)| it.recurs == recurs && model.is_urgent(at, state))
        };
        let is_busy = self.may_stop_time.then(|| is_due(true))?;
        (is_busy || !is_due(false)).then(|| Candidate {
            is_busy,
            steps: Vec::new(),
        })
    }

    /// The steps of the second client. Unless `only_own`, the result also has the steps without an acting client, and the tick.
    pub(super) fn steps(&self, state: &[u16], only_own: bool) -> Result<Vec<Step>, Unsupported> {
        let (mut steps, mut longer) = (Vec::new(), None);
        for group in self.groups.iter().filter(|it| it.has_actor || !only_own) {
            if !self.instance.may_fire(group.index, state) {
                continue;
            }
            let longer = if group.looks_into_queue {
                &longer.get_or_insert_with(|| self.with_longer_queue(state))[..]
            } else {
                &[]
            };
            for source in longer.iter().map(Vec::as_slice).chain([state]) {
                self.fire(group, source, &mut steps)?;
            }
        }
        if !only_own && let Some(target) = self.instance.tick(state) {
            steps.push(self.step(None, &target));
        }
        Ok(steps)
    }

    fn step(&self, action: Option<usize>, target: &[u16]) -> Step {
        Step {
            action,
            target: self.instance.codec.decode(target),
            violated: self.instance.violated(target),
            is_instant: false,
            is_certain: false,
            queue: Ordering::Equal,
        }
    }

    fn fire(
        &self,
        group: &Group,
        source: &[u16],
        steps: &mut Vec<Step>,
    ) -> Result<(), Unsupported> {
        let Instance { model, codec } = &self.instance;
        let length = |state: &[u16]| codec.queue.map(|it| it.members(state).len());
        let mut has_duplicates = false;
        let fired = model.fire(group.index, source, &mut |label, target| {
            has_duplicates |= codec.queue.is_some_and(|it| it.has_duplicates(target));
            steps.push(Step {
                is_instant: label.faults == 0,
                is_certain: !group.looks_into_queue,
                queue: length(target).cmp(&length(source)),
                ..self.step(group.has_actor.then_some(group.index), target)
            });
        });
        // Counters are stored by their order, which is inexact if a counter other than the highest is incremented.
        if model.has_lagged() {
            return Err(self.inexact_counter());
        }
        fired.map_err(|error| {
            let error = Unsupported::new(format!("a possible run-time error ({error})"));
            self.closed_queue.clone().unwrap_or(error)
        })?;
        if has_duplicates {
            Err(Unsupported::new("a client that may be in a queue twice"))
        } else {
            Ok(())
        }
    }

    /// The versions of the state with one more hidden client, named already or not, directly behind the head of the open queue.
    ///
    /// That place is enough: the next head is there, and if a search of the queue finds a member anywhere, it finds the member there.
    fn with_longer_queue(&self, state: &[u16]) -> Vec<Vec<u16>> {
        let codec = &self.instance.codec;
        let Some(queue) = codec.queue.filter(|it| !it.members(state).is_empty()) else {
            return Vec::new();
        };
        // Clients are numbered from 1, and the first two belong to the view. The last number is a client that nothing names yet.
        let hidden = 3..=codec.last_name(state) + 1;
        let with = |member| {
            let mut longer = state.to_vec();
            queue.insert(&mut longer, 1, member);
            longer
        };
        hidden
            .filter(|it| !queue.members(state).contains(it))
            .map(with)
            .collect()
    }

    fn inexact_counter(&self) -> Unsupported {
        const CONSTRUCT: &str = "incrementing a counter that may not be the highest of its class";
        let model = &self.instance.model;
        let classes = model.bounded(model.program()).classes;
        let sites = sites::all(model.program());
        let raise = sites.iter().find(|site| {
            matches!(site.line, Some(Instruction::Raise(place))
                if matches!(place.ty, Type::Counter(it) if !classes[it].ranks))
        });
        raise.map_or_else(
            || Unsupported::new(CONSTRUCT),
            |it| it.unsupported(CONSTRUCT),
        )
    }
}
