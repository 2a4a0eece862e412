//! Works out which steps of a trace depend on which other steps. This is the dynamic dependence graph of program slicing, with one
//! node for each step. A *slice* is the set of steps on which a violation depends. Steps are identified by their position in the
//! trace.
//!
//! A step has a *control* dependence on the decisions that led its thread to it, and a *data* dependence on the steps that wrote what
//! it reads. The graph also has *potential* dependences: a read depends on a step that could have written the variable but took
//! another branch. This file calls such a step an *omission*. Without potential dependences, a release that has no effect would not be
//! in a slice.
//!
//! A *routine* is the code of a thread, an operation or a rule. A *belief* is a period in which a client believes that it holds a
//! lock.

use std::collections::BTreeMap;

use fencepost_language::program::initial_state::VariableOwner;
use fencepost_language::program::{
    Base, ClientId, CodeId, DataId, Instruction, LockId, Pc, Place, Program, ThreadId, Type,
};
use fencepost_semantics::interpreter::journal::{Entry, Location, Scope};
use fencepost_semantics::interpreter::{Event, Observation, Response};

use crate::calls::{self, Stage, Tracked};
use crate::frame::LeaseKey;
use crate::leases::lease_of;
use crate::queries::is_passive;
use crate::{Step, Trace, queries};

/// Why a step depends on another step.
#[derive(Clone, PartialEq)]
pub(super) enum Kind {
    /// The other step leads the thread to this step.
    Control,
    /// This step reads a location that the other step has written, or could have written.
    Data(Location),
    /// The other step causes this step, or ends what this step has begun.
    Event,
}

/// What steps refer to besides variables.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Subject {
    Lease(LeaseKey),
    Belief(ClientId, LockId),
    Value(DataId),
    LastRead(ThreadId, DataId),
    Notice(ClientId, u8),
    /// Whether a thread runs.
    Status(ThreadId),
}

#[derive(Clone, Default)]
struct ThreadHistory {
    /// The instructions that the thread has executed since it started, without the completed iterations of loops. An instruction that
    /// made a decision is paired with the position of its step.
    path: Vec<(Pc, Option<usize>)>,
    last_step: Option<usize>,
    /// The steps that have advanced the requests of `last_step`.
    answers: Vec<usize>,
    /// Whether one of those requests was refused.
    has_refusal: bool,
}

pub(super) struct Dependences<'a> {
    trace: &'a Trace,
    /// For each step, the other steps that a slice must contain if it contains that step.
    pub edges: Vec<Vec<(usize, Kind)>>,
    /// For a step that follows a `wait`, the step that began the wait.
    pub waits: BTreeMap<usize, usize>,
    /// The last write of each location, as the position of the step and the location.
    stores: Vec<(usize, Location)>,
    /// For each variable and routine, the last step since the variable's last write in which the routine left it unwritten. Each entry
    /// has the position of the step, the variable and the routine.
    omissions: Vec<(usize, Location, CodeId)>,
    /// The step that last began or changed each subject.
    latest: BTreeMap<Subject, usize>,
    threads: Vec<ThreadHistory>,
    /// Maps the number of each request to the position of the step that issued it.
    issued: BTreeMap<usize, usize>,
}

impl<'a> Dependences<'a> {
    /// The graph of the first `length` steps.
    pub(super) fn of(trace: &'a Trace, length: usize) -> Dependences<'a> {
        let mut graph = Dependences {
            trace,
            edges: vec![Vec::new(); length],
            waits: BTreeMap::new(),
            stores: Vec::new(),
            omissions: Vec::new(),
            latest: BTreeMap::new(),
            threads: vec![ThreadHistory::default(); trace.program().threads.len()],
            issued: BTreeMap::new(),
        };
        let mut calls = calls::tracked(trace).into_iter().peekable();
        for (position, step) in trace.steps[..length].iter().enumerate() {
            if let Event::Act { thread, .. } = step.event {
                graph.control(position, thread);
            }
            while let Some(call) = calls.next_if(|it| it.position == position) {
                graph.message(&call);
            }
            graph.variables(position);
            graph.events(position);
        }
        graph
    }

    /// The steps that determine the current value of a location.
    pub(super) fn sources(&self, location: &Location) -> impl Iterator<Item = (usize, Location)> {
        let omissions = self.omissions.iter().map(|it| (it.0, &it.1));
        let all = self.stores.iter().map(|it| (it.0, &it.1)).chain(omissions);
        all.filter(|it| it.1.overlaps(location))
            .map(|it| (it.0, location.clone()))
    }

    /// Makes the step `from` depend on the step `to`, if there is such a step and it is a different step.
    fn add(&mut self, from: usize, to: Option<usize>, kind: Kind) {
        let edge = to.filter(|to| *to != from).map(|to| (to, kind));
        let edges = &mut self.edges[from];
        edges.extend(edge.filter(|it| !edges.contains(it)));
    }

    /// Makes a step depend on the latest step that concerns the subject.
    fn add_latest(&mut self, from: usize, subject: Subject, kind: Kind) {
        self.add(from, self.latest.get(&subject).copied(), kind);
    }

    /// A step depends on the decisions on its thread's path. Earlier rounds of a loop matter only through data.
    fn control(&mut self, position: usize, thread: ThreadId) {
        let (program, step) = (self.trace.program(), &self.trace.steps[position]);
        let id = program.threads[thread].code;
        let code = &program.codes[id].lines;
        let mut history = std::mem::take(&mut self.threads[usize::from(thread)]);
        // `step.lines` has pairs of a routine and the index of an instruction. Only the thread's own routine matters here.
        let lines = step.lines.iter().filter(|it| it.0 == id);
        let lines: Vec<_> = lines
            .filter_map(|it| Some((it.1, code.get(usize::from(it.1))?)))
            .collect();
        if let Some((_, Instruction::Call(_))) = lines.first() {
            self.add(position, history.last_step, Kind::Control);
            for answer in &history.answers {
                self.add(position, Some(*answer), Kind::Event);
            }
        }
        let wait = history
            .last_step
            .filter(|it| self.trace.wait_after(*it).is_some());
        self.waits.extend(wait.map(|it| (position, it)));
        let has_failed = step.observes(is_refusal)
            || history.has_refusal
                && !self
                    .trace
                    .before(position)
                    .node
                    .state
                    .has_positive_answer(program, thread);
        let mut has_begun = false;
        for (index, (pc, line)) in lines.iter().enumerate() {
            let is_last = index + 1 == lines.len();
            // The first instruction is the instruction at which the previous step ended. An instruction that is already on the path
            // begins another iteration of a loop, so the earlier iteration is erased.
            if let Some(round) = history
                .path
                .iter()
                .position(|it| it.0 == *pc)
                .filter(|_| !is_last || !is_passive(line))
            {
                history.path.truncate(round);
            }
            // The step depends on the decisions that precede its first instruction that does more than mark or delay.
            if !has_begun && (is_last || !is_passive(line)) {
                has_begun = true;
                for (_, decision) in &history.path {
                    self.add(position, *decision, Kind::Control);
                }
            }
            let decides = match line {
                Instruction::Branch(..) => !program.is_assertion(id, *pc),
                Instruction::Either(_) | Instruction::Under(_) => true,
                Instruction::WaitUntil(_) | Instruction::Await { .. } => index == 0,
                // To continue after a failure is a decision, even if the code does not test for it.
                Instruction::Call(call) => has_failed || index == 0 && program.callee(call).waits,
                _ => false,
            };
            history
                .path
                .extend((!is_last || decides).then_some((*pc, decides.then_some(position))));
        }
        self.add_latest(position, Subject::Status(thread), Kind::Control);
        (history.last_step, history.answers) = (Some(position), Vec::new());
        history.has_refusal = false;
        self.threads[usize::from(thread)] = history;
    }

    /// Makes a stage of a request depend on its previous stage, and notes the responses that the calling thread gets.
    fn message(&mut self, tracked: &Tracked) {
        let position = tracked.position;
        self.add(position, tracked.previous.map(|it| it.0), Kind::Event);
        let issued = *self.issued.entry(tracked.id).or_insert(position);
        let caller = self.trace.program().sender(tracked.call.thread);
        let history = &mut self.threads[usize::from(caller)];
        let is_answer = !matches!(tracked.call.stage, Stage::Executed(_))
            || matches!(self.trace.steps[position].event, Event::Proceed { .. });
        if issued != position && history.last_step == Some(issued) {
            history.answers.extend(is_answer.then_some(position));
            history.has_refusal |= tracked.call.stage == Stage::Executed(Response::No);
        }
    }

    /// Adds the data dependences of a step, and notes what the step writes or omits to write.
    fn variables(&mut self, position: usize) {
        let (program, step) = (self.trace.program(), &self.trace.steps[position]);
        let mut branches = client_branches(program, step);
        for entry in self.trace.journal(position) {
            match entry {
                Entry::Load(location) => {
                    for (source, location) in self.sources(&location).collect::<Vec<_>>() {
                        self.add(position, Some(source), Kind::Data(location));
                    }
                }
                // The locals of an operation follow from the stages of its request.
                Entry::Store { location, .. } if matches!(location.scope, Scope::Routine(_)) => {}
                Entry::Store { location, .. } => {
                    let is_replaced = |it: &Location| {
                        it.overlaps(&location) && it.path.len() >= location.path.len()
                    };
                    self.stores.retain(|it| !is_replaced(&it.1));
                    self.omissions.retain(|it| !it.1.overlaps(&location));
                    self.stores.push((position, location));
                }
                Entry::Status(thread) => {
                    self.add_latest(position, Subject::Status(thread), Kind::Event);
                }
                Entry::Branch(service, server, code) => {
                    branches.push((
                        code,
                        VariableOwner::Server(service, server),
                        VariableOwner::Service(service),
                    ));
                }
            }
        }
        branches.dedup();
        for (code, own, shared) in branches {
            self.omit(position, code, own, shared);
        }
    }

    /// Notes the variables that a routine can write, but has not written in this step.
    fn omit(&mut self, position: usize, code: CodeId, own: VariableOwner, shared: VariableOwner) {
        let (program, step) = (self.trace.program(), &self.trace.steps[position]);
        let lines = &program.codes[code].lines;
        let places = || lines.iter().flat_map(Instruction::written_places);
        // A denied request for a lock does not count as an omission, and neither does a release by a client that has no lease.
        let grants = |it: &Instruction| matches!(it, Instruction::Grant { .. });
        if lines.iter().any(grants) && step.observes(is_refusal) {
            return;
        }
        let has_lease = |service| {
            let holders = &self.trace.before(position).holders;
            step.client(program).is_none_or(|client| {
                queries::locks_of(program, service)
                    .any(|it| holders[usize::from(it)].contains(&Some(client)))
            })
        };
        let can_matter = |place: &&Place| match place.ty {
            Type::Grant(lock) => has_lease(program.locks[lock].service),
            _ => true,
        };
        let written = places().filter(can_matter);
        for location in written.filter_map(|it| variable_of(it, own, shared)) {
            if !self
                .stores
                .iter()
                .any(|it| it.0 == position && it.1.overlaps(&location))
            {
                self.omissions
                    .retain(|it| (&it.1, it.2) != (&location, code));
                self.omissions.push((position, location, code));
            }
        }
    }

    /// Adds the dependences through leases, beliefs, protected values, notifications, and the starts and stops of threads.
    fn events(&mut self, position: usize) {
        use Observation as Seen;
        let step = &self.trace.steps[position];
        if let Event::Arrive { client, notice } = step.event {
            let sent = self
                .latest
                .insert(Subject::Notice(client, notice), position);
            self.add(position, sent, Kind::Event);
        }
        for seen in &step.seen {
            match (seen, lease_of(seen)) {
                (Seen::Granted { .. } | Seen::Joined { .. }, Some(lease)) => {
                    self.latest.insert(Subject::Lease(lease), position);
                }
                (Seen::Expired { .. } | Seen::Cleared { .. }, Some(lease)) => {
                    self.ends(position, Subject::Lease(lease));
                }
                _ => {}
            }
            match *seen {
                Seen::Held { client, lock, .. } => {
                    self.latest.insert(Subject::Belief(client, lock), position);
                }
                Seen::Believes { client, lock, .. } => {
                    self.ends(position, Subject::Belief(client, lock));
                }
                Seen::Read(thread, data) => {
                    self.add_latest(position, Subject::Value(data), Kind::Event);
                    self.latest
                        .insert(Subject::LastRead(thread, data), position);
                }
                Seen::Wrote { thread, data, .. } => {
                    let replaced = self.latest.insert(Subject::Value(data), position);
                    self.add(position, replaced, Kind::Control);
                    let read = Subject::LastRead(self.trace.program().sender(thread), data);
                    self.add_latest(position, read, Kind::Control);
                }
                Seen::Notified(client, notice) => {
                    self.latest
                        .insert(Subject::Notice(client, notice), position);
                }
                Seen::TookNotice(client, notice) => {
                    self.add_latest(position, Subject::Notice(client, notice), Kind::Event);
                }
                Seen::Started(thread) | Seen::Stopped(thread) => {
                    if *seen == Seen::Stopped(thread) {
                        self.ends(position, Subject::Status(thread));
                    }
                    self.latest.insert(Subject::Status(thread), position);
                    self.threads[usize::from(thread)] = ThreadHistory::default();
                }
                _ => {}
            }
        }
    }

    /// A slice that has the beginning of a lease, belief or thread also has its end.
    fn ends(&mut self, position: usize, subject: Subject) {
        if let Some(&began) = self.latest.get(&subject) {
            self.add(began, Some(position), Kind::Event);
        }
    }
}

/// The whole variable that a place is in, unless it is a local. `own` is the server or client that runs the code, and
/// `shared` its service or node.
pub(super) fn variable_of(
    place: &Place,
    own: VariableOwner,
    shared: VariableOwner,
) -> Option<Location> {
    let (owner, variable) = match place.base {
        Base::Server(it) | Base::Client(it) => (own, it),
        Base::Shared(it) | Base::Node(it) => (shared, it),
        Base::Local(_) => return None,
    };
    Some(Location {
        scope: Scope::State(owner),
        variable,
        path: Vec::new(),
    })
}

fn is_refusal(seen: &Observation) -> bool {
    matches!(
        seen,
        Observation::Called {
            answer: Response::No,
            ..
        }
    )
}

/// The client's routine in this step, if it evaluates a branch, with the owners of its variables.
pub(super) fn client_branches(
    program: &Program,
    step: &Step,
) -> Vec<(CodeId, VariableOwner, VariableOwner)> {
    let client = step
        .client(program)
        .filter(|it| step.is_step_of(program, *it));
    let Some((client, &(code, _))) = client.zip(step.lines.first()) else {
        return Vec::new();
    };
    let lines = &program.codes[code].lines;
    let is_branch = |it: &(CodeId, Pc)| {
        it.0 == code && matches!(lines.get(usize::from(it.1)), Some(Instruction::Branch(..)))
    };
    let node = VariableOwner::Node(program.clients[client].node);
    let branches = step.lines.iter().any(is_branch);
    Vec::from_iter(branches.then_some((code, VariableOwner::Client(client), node)))
}
