//! Decides the properties `lost-update` and `stale-read`, with a number for every version and the full set of its ancestors.
//!
//! The oracle confirms a counterexample from its complete history, independently of the monitors of the search. An update is lost if
//! a write replaces a version that it was not computed from. A read is stale if a client *serves* an outdated version, which means
//! that it answers a request of its own with that version.
//!
//! - A *position* is an index into the records of the history, which are its observations and signals.
//! - A *replica* is one server's copy of a protected value. Each write that a replica accepts creates a *version*.
//! - A *basis* is the version that a thread, call or message has read or written, together with all versions that this version was
//!   computed from, its *ancestors*.
//! - A *snapshot* is a copy of the value in a variable. A *blind* write is not computed from any earlier version.
//! - A write is *acknowledged* when its call has enough positive answers.
//! - A write is *continued* if a thread passes one snapshot to several replicas in separate calls, which count as one write.
//! - On the *instant network*, a service has no delay, so a call is executed without messages in flight.
//!
//! `docs/internals/data-rules.md` has the exact rules.

use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;

use fencepost_document::collections::IntoTree;
use fencepost_language::analysis::repeated_writes::continued_writes;
use fencepost_language::program::{ClientId, DataId, ThreadId};
use fencepost_semantics::interpreter::observation::{Response, Window};
use fencepost_semantics::interpreter::signal::{Agent, Invocation, Signal, SnapshotOf};
use fencepost_semantics::interpreter::{Observation, Provenance};

use super::history::{History, Position, What};
use super::witness::{OutdatedUse, Witness};

/// Finds an accepted write that replaces a version which it does not descend from, or two acknowledged writes that diverge.
pub(super) fn lost_update(history: &History<'_>) -> Option<Witness> {
    outdated_uses(history)
        .find(|(seen, _)| matches!(seen, Observation::Wrote { .. }))
        .map(|(_, it)| Witness::LostUpdate(it))
        .or_else(|| divergences(history).next().map(|it| it.1))
}

/// The steps that acknowledge a write which does not include the previous acknowledged write.
pub(super) fn divergences<'a>(history: &'a History<'a>) -> impl Iterator<Item = (usize, Witness)> {
    let program = history.program;
    let values = program.data.keys();
    // A value with several replicas is followed once, under the id of its first replica.
    let replicated =
        values.filter(|it| matches!(program.replicas(*it)[..], [first, _, ..] if first == *it));
    replicated.flat_map(move |data| {
        let mut versions = Versions::new(history, program.replicas(data));
        (0..history.records.len()).filter_map(move |at| {
            versions.follow(at);
            Some((history.step(at), versions.divergence.take()?))
        })
    })
}

/// Finds a client that serves a version which has been missing the current version of some server ever since its request began.
pub(super) fn stale_read(history: &History<'_>) -> Option<Witness> {
    outdated_uses(history)
        .find(|(seen, _)| matches!(seen, Observation::Served(..)))
        .map(|(_, it)| Witness::StaleRead(it))
}

/// The writes and `serve`s whose basis does not include a current version.
pub(super) fn outdated_uses<'a>(
    history: &'a History<'a>,
) -> impl Iterator<Item = (&'a Observation, OutdatedUse)> {
    let values = history.program.data.keys();
    values.flat_map(move |data| {
        let replicas = history.program.replicas(data);
        // Each value is followed once, under the id of its first replica.
        let records = if replicas[0] == data {
            history.records.len()
        } else {
            0
        };
        let mut versions = Versions::new(history, replicas);
        (0..records).filter_map(move |at| versions.follow(at))
    })
}

/// A version is numbered by the position at which a server accepts it. The initial version is an ancestor of all versions.
type Version = Position;

/// A call is one write, wherever it is applied. It is numbered by the position at which it begins.
type CallNumber = Position;

/// The versions that a value was computed from. Clones share their sets, because every call makes several clones.
#[derive(Clone, Default)]
struct Basis {
    /// The version and its ancestors.
    versions: Rc<BTreeSet<Version>>,
    /// The calls that its thread has made since its last read.
    issued: Rc<BTreeSet<CallNumber>>,
    /// The calls that it descends from, which may still have to reach some replicas.
    inherited: Rc<BTreeSet<CallNumber>>,
    /// Where it was read or written.
    origin: Option<Position>,
    /// Whether it is the snapshot in a variable, of which only the age is known.
    is_snapshot: bool,
    /// The latest write before which this basis, or an ancestor, included the current version of every replica.
    up_to_date_until: Option<Position>,
}

impl Basis {
    /// Whether nothing was read, written or received.
    fn is_missing(&self) -> bool {
        self.origin.is_none() && !self.is_snapshot && self.versions.is_empty()
    }
}

/// The current request of a thread that serves.
#[derive(Default)]
struct Serving {
    began: Position,
    /// The replicas that have, since the request began, replaced an already outdated version of which the thread may have a
    /// snapshot.
    lagged: BTreeSet<usize>,
    /// The replicas that have answered the thread since their last write, in this request or an earlier one.
    answered: BTreeSet<usize>,
}

/// Who has a basis. This is not the holder of a lock.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Holder {
    /// A thread or handler.
    Agent(Runner),
    /// The call that a thread or handler is making.
    Call(Runner),
    /// What the replica with this index answers to that call on the instant network.
    Answer(Runner, usize),
    /// The first of the equal calls with which a thread brings one write to the replicas.
    Continued(ThreadId),
    /// A message, identified by the position at which it was sent or duplicated.
    Message(Position),
    /// The replica with this index, whose basis is its current version.
    Replica(usize),
}

/// A thread, or `None` for the handler that is running.
type Runner = Option<ThreadId>;

/// A call, or one of its messages.
#[derive(Clone, Copy, Default)]
struct Request {
    call: CallNumber,
    /// Where the thread made this request. That is later than `call` if the request continues an earlier call.
    began: Position,
    has_read: bool,
    /// Whether the request has read or written the value, so that its answer carries a basis.
    has_accessed: bool,
}

/// The versions of one value, and who has which.
struct Versions<'a> {
    history: &'a History<'a>,
    replicas: Vec<DataId>,
    /// The writes that each replica has accepted, in order. Each has its version (`.0`) and the call that made it (`.1`).
    applied: Vec<Vec<(Version, CallNumber)>>,
    /// The [`Request::began`] of each replica's latest write.
    last_began: BTreeMap<usize, Position>,
    /// The number that identifies each thread's latest write in its code, if further calls can continue that write.
    continuing: BTreeMap<ThreadId, u16>,
    bases: BTreeMap<Holder, Basis>,
    requests: BTreeMap<Holder, Request>,
    serving: BTreeMap<ThreadId, Serving>,
    /// The client whose handler is running, if any.
    handler: Option<ClientId>,
    /// The answers that a thread is taking.
    answers: Vec<Basis>,
    /// The basis of the next write, if that write is `from` a variable that is `none` or a snapshot of a replica.
    source: Option<Basis>,
    /// The call whose answers are being taken.
    answered: Option<CallNumber>,
    /// The latest acknowledged write, with the calls that it descends from.
    acknowledged: Option<(CallNumber, Rc<BTreeSet<CallNumber>>)>,
    /// Two acknowledged writes that the latest record has shown to diverge.
    divergence: Option<Witness>,
}

impl<'a> Versions<'a> {
    fn new(history: &'a History<'a>, replicas: Vec<DataId>) -> Versions<'a> {
        Versions {
            history,
            applied: vec![Vec::new(); replicas.len()],
            replicas,
            last_began: BTreeMap::new(),
            continuing: BTreeMap::new(),
            bases: BTreeMap::new(),
            requests: BTreeMap::new(),
            serving: BTreeMap::new(),
            handler: None,
            answers: Vec::new(),
            source: None,
            answered: None,
            acknowledged: None,
            divergence: None,
        }
    }

    /// If the call whose answers are being taken is a write, compares it with the latest acknowledged write. The two diverge if the
    /// new write is computed from something, but does not descend from the earlier write.
    fn acknowledge(&mut self, invocation: Invocation) -> Option<()> {
        let (history, call) = (self.history, self.answered?);
        let ancestors = self
            .answers
            .iter()
            .cloned()
            .reduce(|a, b| self.newer(a, b))?
            .inherited;
        let action = |call| {
            let (at, _) = self
                .applied
                .iter()
                .flatten()
                .filter(|it| it.1 == call)
                .min()?;
            Some(history.action(history.issuer(*at)?.client(history.program), *at))
        };
        // Skip a call that has not written, and a call that the latest acknowledged write already includes.
        if !ancestors.contains(&call)
            || self
                .acknowledged
                .as_ref()
                .is_some_and(|it| it.1.contains(&call))
        {
            return None;
        }
        if let Some((latest, _)) = self.acknowledged
            && !ancestors.contains(&latest)
            && history
                .program
                .computes_write(invocation.service, invocation.operation)
        {
            self.divergence = Some(Witness::Diverged(
                self.replicas[0],
                [action(latest)?, action(call)?],
            ));
        }
        self.acknowledged = Some((call, ancestors));
        Some(())
    }

    /// Whether two calls are the same, or the thread has only repeated the earlier call since that call failed.
    fn is_repeated(&self, a: CallNumber, b: CallNumber) -> bool {
        let (history, program, first) = (self.history, self.history.program, a.min(b));
        let [
            What::Signal(Signal::CallBegins(call)),
            What::Signal(Signal::CallBegins(other)),
        ] = [a, b].map(|it| history.records[it].what)
        else {
            return false;
        };
        // Equal writes in a thread's code have the same number. 0 stands for a write that repeats no other write, and for a line
        // that changes the arguments of a write.
        let number = |what| match what {
            What::Signal(&Signal::Issues(thread, number)) if thread == call.thread => Some(number),
            _ => None,
        };
        let own = history.records[..first]
            .iter()
            .rev()
            .find_map(|it| number(it.what));
        let ends_it = |what| match what {
            What::Signal(Signal::Acknowledged(it)) => it == call,
            What::Seen(Observation::Stopped(it)) => *it == call.thread,
            What::Seen(Observation::Restarted(it)) => *it == program.home(call.thread),
            _ => number(what).is_some_and(|it| it == 0 || Some(it) != own),
        };
        call == other
            && own.is_some()
            && !history.records[first..a.max(b)]
                .iter()
                .any(|it| ends_it(it.what))
    }

    /// Follows one record, and returns it if it uses an outdated version.
    fn follow(&mut self, at: Position) -> Option<(&'a Observation, OutdatedUse)> {
        let message = self.history.records[at].message.map(Holder::Message);
        let seen = match self.history.records[at].what {
            What::Seen(seen) => seen,
            What::Signal(signal) => {
                self.follow_signal(at, signal);
                return None;
            }
        };
        let request = |thread| message.unwrap_or(Holder::Call(self.runner(thread)));
        match *seen {
            Observation::Read(thread, data) => {
                let (by, replica) = (request(thread), self.replica(data)?);
                self.requests.entry(by).or_default().has_read = true;
                self.access(at, by, replica);
            }
            Observation::Wrote { thread, data, from } => {
                let (by, replica) = (request(thread), self.replica(data)?);
                self.before_write(at, replica);
                let outdated = self.write(at, thread, by, replica, from);
                return Some((seen, self.blame(at, thread, outdated?)));
            }
            Observation::Served(thread, data, from, window) => {
                return Some((
                    seen,
                    self.serve(at, thread, self.replica(data)?, from, window)?,
                ));
            }
            Observation::Called {
                thread,
                service,
                operation,
                server,
                answer: Response::Yes,
                ..
            } => {
                let (program, data) = (self.history.program, self.replicas[0]);
                let serving = self.serving.get_mut(&program.sender(thread))?;
                if service == program.data[data].service
                    && program
                        .operations_with(data)
                        .contains_key(&(service, operation))
                {
                    serving.answered.insert(server.into());
                }
            }
            Observation::Sent { thread, .. }
            | Observation::Doubled {
                message: thread, ..
            } => {
                let (from, to) = (request(thread), Holder::Message(at));
                let mut request = *self.requests.get(&from)?;
                if matches!(seen, Observation::Doubled { .. }) {
                    (request.has_read, request.has_accessed) = (false, false);
                }
                self.requests.insert(to, request);
                self.bases.insert(to, self.basis(from));
            }
            Observation::Heard { .. } => {
                self.answered = self.requests.get(&message?).map(|it| it.call);
                self.take_answer(message?);
            }
            Observation::Stopped(thread) => self.end_continued(thread),
            Observation::Crashed(machine) | Observation::Restarted(machine) => {
                let program = self.history.program;
                let threads = program.threads.keys();
                threads
                    .filter(|it| program.home(*it) == machine)
                    .for_each(|it| self.end_continued(it));
            }
            // In a concrete execution, only a crash makes a thread forget its basis.
            Observation::Forgot(thread, _) => {
                self.bases.remove(&Holder::Agent(Some(thread)));
            }
            _ => {}
        }
        None
    }

    /// Records which bases are still up to date just before a write to `replica`.
    fn before_write(&mut self, at: Position, replica: usize) {
        for replica in 0..self.replicas.len() {
            self.bases.entry(Holder::Replica(replica)).or_default();
        }
        let last = self.applied.iter().filter_map(|applied| applied.last());
        let current = last.map(|(version, _)| *version).into_set();
        let known = self
            .bases
            .iter_mut()
            .filter(|(holder, basis)| matches!(holder, Holder::Replica(_)) || !basis.is_missing());
        let source = self.source.as_mut().filter(|basis| !basis.is_missing());
        for basis in known.map(|(_, basis)| basis).chain(source) {
            if basis.versions.is_superset(&current) {
                basis.up_to_date_until = Some(at);
            }
        }
        let until = self.basis(Holder::Replica(replica)).up_to_date_until;
        for serving in self.serving.values_mut() {
            let may_have = serving.answered.remove(&replica)
                || !self.history.program.snapshots_come_from_own_calls();
            if may_have && until < Some(serving.began) {
                serving.lagged.insert(replica);
            }
        }
    }

    /// The writes that a `serve` has missed. It is `None` if the served version is current. With `Window::Request`, it is also
    /// `None` if that version was up to date at some time since the thread's request began.
    fn serve(
        &self,
        at: Position,
        thread: ThreadId,
        replica: usize,
        from: Provenance,
        window: Window,
    ) -> Option<OutdatedUse> {
        let basis = match from {
            Provenance::Kept(is_current) => self.snapshot(replica, is_current),
            _ => self.basis(Holder::Agent(self.runner(thread))),
        };
        let serving = self
            .runner(thread)
            .and_then(|thread| self.serving.get(&thread));
        let is_recent = serving.is_some_and(|serving| match from {
            // `Kept(false)` is a snapshot that is no longer current.
            Provenance::Kept(false) => !serving.lagged.contains(&replica),
            _ => basis.up_to_date_until > Some(serving.began),
        });
        if window == Window::Request && is_recent {
            return None;
        }
        let replica = (0..self.replicas.len()).find(|replica| self.lacks(&basis, *replica))?;
        Some(OutdatedUse {
            request_began: serving.map(|serving| self.history.step(serving.began)),
            ..self.blame(at, thread, self.missed(basis, replica))
        })
    }

    fn follow_signal(&mut self, at: Position, signal: &Signal) {
        match *signal {
            Signal::CallBegins(call) => self.begin_call(at, call),
            Signal::Issues(thread, number) if self.continuing.get(&thread) != Some(&number) => {
                self.end_continued(thread);
                if self.continued_writes(thread).contains(&number) {
                    self.continuing.insert(thread, number);
                }
            }
            Signal::ReplyArrives(call, server) => {
                let runner = self.runner(call.thread);
                self.answered = self.requests.get(&Holder::Call(runner)).map(|it| it.call);
                let service = self.history.program.data[self.replicas[0]].service;
                if self.replicas.len() > 1 && call.service == service {
                    let answer = self.bases.get(&Holder::Answer(runner, server.into()));
                    self.answers.extend(answer.cloned());
                } else {
                    self.take_answer(Holder::Call(runner));
                }
            }
            Signal::ReplyCarries(_, snapshot) => self.answers.extend(self.carried(at, snapshot)),
            Signal::Acknowledged(call) if self.replicas.len() > 1 => {
                self.acknowledge(call);
            }
            Signal::CallEnds(call) => {
                self.answered = None;
                let (runner, answers) =
                    (self.runner(call.thread), std::mem::take(&mut self.answers));
                if let Some(newest) = answers.into_iter().reduce(|a, b| self.newer(a, b)) {
                    self.bases.insert(Holder::Agent(runner), newest);
                }
                self.end_call(runner);
            }
            Signal::NoticeCarries(thread, snapshot) => {
                if let Some(basis) = self.carried(at, snapshot) {
                    self.bases.insert(Holder::Agent(self.runner(thread)), basis);
                }
            }
            Signal::WritesFrom(_, data, snapshot) if self.replicas.contains(&data) => {
                self.source = Some(
                    snapshot
                        .and_then(|it| self.carried(at, it))
                        .unwrap_or_default(),
                );
            }
            Signal::Starts(starter, thread) => {
                let starter = match starter {
                    Agent::Thread(starter) => Some(starter),
                    Agent::Handler(_) => None,
                };
                let basis = self.basis(Holder::Agent(starter));
                self.bases.insert(Holder::Agent(Some(thread)), basis);
            }
            Signal::BeginsRequest(thread) => {
                let serving = self.serving.entry(thread).or_default();
                serving.began = at;
                serving.lagged.clear();
            }
            Signal::HandlerBegins(client) => self.handler = Some(client),
            Signal::HandlerEnds(_) => {
                self.handler = None;
                self.bases.remove(&Holder::Agent(None));
            }
            _ => {}
        }
    }

    /// Gives a new call the basis of its thread. A call that continues a write gets the number and the basis of the first call.
    fn begin_call(&mut self, at: Position, call: Invocation) {
        let runner = self.runner(call.thread);
        self.end_call(runner);
        let basis = self.bases.entry(Holder::Agent(runner)).or_default();
        Rc::make_mut(&mut basis.issued).insert(at);
        let mut basis = basis.clone();
        let mut request = Request {
            call: at,
            began: at,
            ..Request::default()
        };
        let writes = || {
            // `operations_with` maps each operation that accesses the value to whether it can write the value.
            let operations = self.history.program.operations_with(self.replicas[0]);
            operations.get(&(call.service, call.operation)) == Some(&true)
        };
        if self.continuing.contains_key(&call.thread) && writes() {
            let first = Holder::Continued(call.thread);
            request.call = self.requests.entry(first).or_insert(request).call;
            basis = self.bases.entry(first).or_insert(basis).clone();
        }
        self.bases.insert(Holder::Call(runner), basis);
        self.requests.insert(Holder::Call(runner), request);
    }

    fn continued_writes(&self, thread: ThreadId) -> BTreeSet<u16> {
        let program = self.history.program;
        continued_writes(program, program.sender(thread), self.replicas[0])
    }

    fn end_continued(&mut self, thread: ThreadId) {
        self.continuing.remove(&thread);
        self.requests.remove(&Holder::Continued(thread));
        self.bases.remove(&Holder::Continued(thread));
    }

    fn runner(&self, thread: ThreadId) -> Runner {
        self.handler.is_none().then_some(thread)
    }

    fn replica(&self, data: DataId) -> Option<usize> {
        self.replicas.iter().position(|it| *it == data)
    }

    fn basis(&self, of: Holder) -> Basis {
        self.bases.get(&of).cloned().unwrap_or_default()
    }

    fn end_call(&mut self, runner: Runner) {
        self.requests.remove(&Holder::Call(runner));
        self.bases.retain(
            |it, _| !matches!(*it, Holder::Call(of) | Holder::Answer(of, _) if of == runner),
        );
    }

    fn take_answer(&mut self, request: Holder) {
        if self
            .requests
            .get(&request)
            .is_some_and(|it| it.has_accessed)
        {
            self.answers.push(self.basis(request));
        }
    }

    /// Whether a basis does not include the current version of a replica.
    fn lacks(&self, basis: &Basis, replica: usize) -> bool {
        let current = self.applied[replica].last();
        current.is_some_and(|(version, _)| !basis.versions.contains(version))
    }

    /// The newer of two answers. If each answer is missing a current version that the other has, the result is their common
    /// ancestors.
    fn newer(&self, a: Basis, b: Basis) -> Basis {
        let is_behind =
            |a, b| (0..self.replicas.len()).any(|it| self.lacks(a, it) && !self.lacks(b, it));
        let conflict = is_behind(&a, &b) && is_behind(&b, &a);
        let merge = |a: &BTreeSet<Position>, b: &BTreeSet<Position>| {
            Rc::new(if conflict { a & b } else { a | b })
        };
        Basis {
            versions: merge(&a.versions, &b.versions),
            issued: merge(&a.issued, &b.issued),
            inherited: merge(&a.inherited, &b.inherited),
            up_to_date_until: if conflict {
                a.up_to_date_until.min(b.up_to_date_until)
            } else {
                a.up_to_date_until.max(b.up_to_date_until)
            },
            ..if is_behind(&a, &b) { b } else { a }
        }
    }

    /// The basis of a snapshot that an answer, a notification or a write carries. It is `None` for a snapshot of another value.
    fn carried(&self, at: Position, snapshot: SnapshotOf) -> Option<Basis> {
        let mut basis = self.snapshot(self.replica(snapshot.data)?, snapshot.is_current);
        if snapshot.is_recent && self.replicas.len() == 1 {
            // Only the request is known in which it was replaced.
            basis.up_to_date_until = Some(at);
        }
        Some(basis)
    }

    /// The basis of a snapshot. All that is known about an outdated snapshot is that it does not include the current version of
    /// its own replica.
    fn snapshot(&self, replica: usize, is_current: bool) -> Basis {
        let mut basis = self.basis(Holder::Replica(replica));
        if !is_current {
            basis.up_to_date_until = None;
            basis.inherited = Rc::new(self.acknowledged.iter().map(|it| it.0).into_set());
            basis.versions = Rc::new(self.applied.iter().flatten().map(|it| it.0).into_set());
            if let Some((current, _)) = self.applied[replica].last() {
                Rc::make_mut(&mut basis.versions).remove(current);
            }
        }
        Basis {
            origin: None,
            is_snapshot: true,
            ..basis
        }
    }

    /// Gives a request the version of the replica that it has just read or written.
    fn access(&mut self, at: Position, by: Holder, replica: usize) {
        let request = self.requests.entry(by).or_default();
        request.has_accessed = true;
        let basis = Basis {
            issued: Rc::new([request.call].into()),
            origin: Some(at),
            ..self.basis(Holder::Replica(replica))
        };
        if let Holder::Call(runner) = by {
            self.bases
                .insert(Holder::Answer(runner, replica), basis.clone());
        }
        self.bases.insert(by, basis);
    }

    /// Applies a write to a replica, and returns the versions that it loses. `by` is the call or message that makes the write, and
    /// `from` says what the written value was computed from.
    fn write(
        &mut self,
        at: Position,
        thread: ThreadId,
        by: Holder,
        replica: usize,
        from: Provenance,
    ) -> Option<Missed> {
        let request = *self.requests.entry(by).or_default();
        let (call, own) = (request.call, self.basis(by));
        // The current version of a replica, if this call has made it.
        let stores_it = |applied: &Vec<(Version, CallNumber)>| {
            applied.last().filter(|it| it.1 == call).map(|it| it.0)
        };
        let replaced = self.basis(Holder::Replica(replica));
        let is_duplicate = stores_it(&self.applied[replica]).is_some() && !request.has_accessed;
        // Whether this is the same version as wherever else the call is applied.
        let is_shared =
            self.replicas.len() > 1 && (is_duplicate || !replaced.inherited.contains(&call));
        let is_blind = from == Provenance::Nothing && self.source.is_none();
        // Whether this write has already reached another replica, and reaches this replica at a later time.
        let arrives_later = self.replicas.len() > 1
            && (matches!(by, Holder::Message(_))
                || self.history.program.has_blocking_write(self.replicas[0]))
            && own.inherited.contains(&call);
        let mut basis = match (from, self.source.take()) {
            (Provenance::LastRead, _) => Basis {
                inherited: Rc::new(&*own.inherited | &*own.issued),
                ..own
            },
            (Provenance::Kept(_), _) if is_shared && own.inherited.contains(&call) => own,
            (_, Some(source)) => source,
            (Provenance::Kept(is_current), None) => self.snapshot(replica, is_current),
            (Provenance::Nothing, None) if arrives_later => own,
            (Provenance::Nothing, None) => replaced,
        };
        // A write from a snapshot that is retried unchanged only replaces its own earlier copy, and so loses nothing.
        let is_copy = matches!(from, Provenance::Kept(_))
            && self
                .last_began
                .get(&replica)
                .is_some_and(|it| self.is_repeated(*it, request.began));
        let mut source = basis.clone();
        // At one replica, a continued write is a second update from the same snapshot.
        if let (Provenance::Kept(_), Some(first)) = (from, stores_it(&self.applied[replica]))
            && !self.continued_writes(thread).is_empty()
        {
            Rc::make_mut(&mut source.versions).remove(&first);
        }
        let lost = !is_blind && !is_copy && self.lacks(&source, replica);
        let lost = lost.then(|| self.missed(source, replica));
        self.last_began.insert(replica, request.began);

        // Two kinds of basis gain the new version: a basis whose thread has issued this call, unless the call has read the value
        // itself, and a basis that descends from the same write at another replica.
        for (holder, other) in &mut self.bases {
            let is_own = other.issued.contains(&call) && !request.has_read;
            if is_own || is_shared && other.inherited.contains(&call) {
                Rc::make_mut(&mut other.versions).insert(at);
            }
            if is_own && matches!(holder, Holder::Agent(_)) {
                other.origin = Some(at);
            }
        }
        Rc::make_mut(&mut basis.versions).insert(at);
        if is_shared {
            Rc::make_mut(&mut basis.versions).extend(self.applied.iter().filter_map(stores_it));
        }
        Rc::make_mut(&mut basis.inherited).insert(call);
        basis.issued = Rc::default();
        basis.is_snapshot = false;
        self.applied[replica].push((at, call));
        self.bases.insert(Holder::Replica(replica), basis.clone());
        self.access(at, by, replica);
        // The requests of this call that have not reached a replica yet carry the same write, so they get its basis.
        if self.replicas.len() > 1 && from != Provenance::LastRead {
            let others = self.requests.iter();
            for (other, _) in others.filter(|(_, it)| it.call == call && !it.has_accessed) {
                let issued = self.bases.remove(other).unwrap_or_default().issued;
                let basis = basis.clone();
                self.bases.insert(*other, Basis { issued, ..basis });
            }
        }
        lost
    }

    fn missed(&self, basis: Basis, replica: usize) -> Missed {
        let newest_first = self.applied[replica].iter().rev().map(|it| it.0);
        let mut versions: Vec<_> = newest_first
            .take_while(|it| !basis.versions.contains(it))
            .collect();
        versions.reverse();
        Missed {
            basis,
            replica,
            versions,
        }
    }

    /// Describes for the report which read the write or `serve` at `at` was based on, and which writes it has missed.
    fn blame(&self, at: Position, thread: ThreadId, missed: Missed) -> OutdatedUse {
        let history = self.history;
        let action = |at: Position| match history.records[at].what {
            What::Seen(&Observation::Read(thread, _) | &Observation::Wrote { thread, .. }) => {
                Some(history.action(history.program.client_of(thread), at))
            }
            _ => None,
        };
        let has_failed = |write: &Version| {
            let mut later = history.signals().filter(|it| it.0 > history.issued(*write));
            let answer = later.find_map(|(_, signal)| match *signal {
                Signal::Answered(agent, is_enough) if Some(agent) == history.issuer(*write) => {
                    Some(is_enough)
                }
                _ => None,
            });
            answer == Some(false)
        };
        OutdatedUse {
            data: self.replicas[missed.replica],
            basis: missed.basis.origin.and_then(action),
            has_no_basis: missed.basis.origin.is_none() && !missed.basis.is_snapshot,
            misses_only_failed_calls: missed.versions.iter().all(has_failed),
            missed: missed.versions.into_iter().filter_map(action).collect(),
            used: history.action(history.program.client_of(thread), at),
            request_began: None,
        }
    }
}

/// The latest versions of a replica that a basis does not include.
struct Missed {
    basis: Basis,
    replica: usize,
    versions: Vec<Version>,
}
