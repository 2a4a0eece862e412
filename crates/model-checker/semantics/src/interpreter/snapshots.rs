//! Keeps track of which copies of the protected values are out of date.
//!
//! A *protected value* is data whose reads and writes the properties follow. A *snapshot* is a copy of it in a variable, and a
//! *version* identifies one of its states. Each snapshot or version records only whether it is current, or else during which
//! requests it was current, so a write has to visit them all.
//!
//! *Marks* record those requests, with one bit for each thread that needs it. A write sets all marks of the snapshots that it
//! outdates, and a thread clears its own mark when it begins a request. A set mark therefore means that the snapshot was still
//! current during that thread's request.

use std::collections::BTreeSet;

use fencepost_language::program::{DataId, Program, ThreadId, Type};

use super::run::{Frame, Run};
use super::signal::{Signal, SnapshotOf};
use super::state::{Reply, State, Value};

/// Returns the snapshots in some values, with the outdated snapshots first. `mark` is the mark of the thread that takes them.
pub(super) fn snapshots_in<'a>(
    values: impl IntoIterator<Item = (&'a Type, &'a Value)>,
    mark: u8,
) -> BTreeSet<SnapshotOf> {
    let (mut todo, mut found) = (Vec::from_iter(values), BTreeSet::new());
    while let Some(pair) = todo.pop() {
        match pair {
            (
                Type::Copy(_),
                &Value::Snapshot {
                    data,
                    current,
                    marks,
                },
            ) => {
                found.insert(SnapshotOf {
                    is_recent: marks & mark != 0,
                    is_current: current,
                    data,
                });
            }
            (Type::Record(fields), Value::Record(all)) => {
                todo.extend(fields.iter().map(|it| &it.1).zip(all));
            }
            (
                Type::Queue(of, _) | Type::Set(of, _) | Type::Table(_, of),
                Value::List(all) | Value::Table(all),
            ) => todo.extend(all.iter().map(|it| (&**of, it))),
            _ => {}
        }
    }
    found
}

impl Run<'_> {
    /// The bit of a thread's mark, or 0.
    pub(super) fn mark_of(&self, thread: ThreadId) -> u8 {
        let position = self.program().annotations.requests.mark(thread);
        position.map_or(0, |position| 1 << position)
    }

    /// Begins a request of a thread, which removes its mark from the snapshots that it can get.
    pub(super) fn begin_request(&mut self, thread: ThreadId, frame: &mut Frame) {
        self.signal(Signal::BeginsRequest(thread));
        let mark = self.mark_of(thread);
        let unmark = |_: DataId, _: &mut bool, marks: &mut u8| *marks &= !mark;
        visit_in(&mut frame.locals, &unmark);
        if self.program().annotations.requests.has_shared_marks() {
            visit_stored(&mut self.state, &unmark);
        }
    }

    /// Tells the properties of the snapshots in a notice that a thread or handler takes.
    pub(super) fn signal_notice(&mut self, thread: ThreadId, notice: u8, value: &Value) {
        let ty = self.program().notices[usize::from(notice)].value.as_ref();
        let snapshots = snapshots_in(ty.map(|it| (it, value)), self.mark_of(thread));
        self.signal_all(
            snapshots
                .into_iter()
                .map(|it| Signal::NoticeCarries(thread, it)),
        );
    }

    /// Tells the properties what they need to know of the snapshot that a write is from, beyond its age.
    pub(super) fn signal_source(&mut self, thread: ThreadId, target: DataId, snapshot: &Value) {
        let source = match *snapshot {
            Value::Snapshot { data, current, .. } => {
                let replicas = self.program().replicas(target);
                if replicas.len() == 1 {
                    return;
                }
                // Only the age of a snapshot of another value counts.
                let data = if replicas.contains(&data) {
                    data
                } else {
                    target
                };
                Some(SnapshotOf {
                    is_recent: false,
                    is_current: current,
                    data,
                })
            }
            _ => None,
        };
        self.signal(Signal::WritesFrom(thread, target, source));
    }
}

/// A function that visits a snapshot or version. It gets the protected value, whether the snapshot is current, and its marks.
type Visit<'a> = dyn Fn(DataId, &mut bool, &mut u8) + 'a;

/// Outdates the snapshots and versions of a protected value.
pub(super) fn outdate(
    program: &Program,
    data: DataId,
) -> impl Fn(DataId, &mut bool, &mut u8) + use<> {
    let all_marks = program.annotations.requests.all_marks();
    move |of, current, marks| {
        if of == data && *current {
            (*current, *marks) = (false, all_marks);
        }
    }
}

/// Visits the snapshots and versions within some values.
pub(super) fn visit_in<'a>(values: impl IntoIterator<Item = &'a mut Value>, visit: &Visit<'_>) {
    fn descend(value: &mut Value, visit: &Visit<'_>) {
        if let Value::Snapshot {
            data,
            current,
            marks,
        } = value
        {
            visit(*data, current, marks);
        } else if let Some(all) = value.parts_mut() {
            all.iter_mut().for_each(|part| descend(part, visit));
        }
    }
    values.into_iter().for_each(|value| descend(value, visit));
}

/// Visits every snapshot and version in a state.
pub(super) fn visit_stored(state: &mut State, visit: &Visit<'_>) {
    for service in &mut state.services {
        visit_in(service.servers.iter_mut().flatten(), visit);
        visit_in(&mut service.shared, visit);
    }
    for client in &mut state.clients {
        visit_in(&mut client.state, visit);
        let notices = client.notices.iter_mut().flatten();
        visit_in(notices.map(|pending| &mut pending.value), visit);
    }
    visit_in(state.nodes.iter_mut().flatten(), visit);
    for thread in &mut state.threads {
        visit_in(&mut thread.locals, visit);
        for (_, reply) in thread.call.iter_mut().flat_map(|call| &mut call.replies) {
            match reply {
                Reply::Yes(values) => visit_in(values.iter_mut(), visit),
                Reply::Waits(pending) => visit_in(pending.locals.iter_mut(), visit),
                Reply::No | Reply::Silence => {}
            }
        }
    }
    for message in state.messages.iter_mut().flatten() {
        visit_in(message.way.payload_mut().into_iter().flatten(), visit);
    }
}
