//! Snapshots and versions of protected values. Each records only whether it is current, so a write visits them all.

use std::collections::BTreeSet;

use fencepost_language::program::{DataId, ThreadId, Type};

use super::run::{Frame, Run};
use super::signal::{Signal, SnapshotOf};
use super::state::{Reply, State, Value};

/// The snapshots in some values, outdated ones first.
pub(super) fn snapshots_in<'a>(
    values: impl IntoIterator<Item = (&'a Type, &'a Value)>,
) -> BTreeSet<SnapshotOf> {
    let (mut todo, mut found) = (Vec::from_iter(values), BTreeSet::new());
    while let Some(pair) = todo.pop() {
        match pair {
            (Type::Copy(_), &Value::Snapshot { data, current }) => {
                found.insert(SnapshotOf {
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
    /// Tells the properties of the snapshots in a notice that a thread or handler takes.
    pub(super) fn signal_notice(&mut self, thread: ThreadId, notice: u8, value: &Value) {
        let ty = self.program().notices[usize::from(notice)].value.as_ref();
        let snapshots = snapshots_in(ty.map(|it| (it, value)));
        self.signal_all(
            snapshots
                .into_iter()
                .map(|it| Signal::NoticeCarries(thread, it)),
        );
    }

    /// Tells the properties what they need to know of the snapshot that a write is from, beyond its age.
    pub(super) fn signal_source(&mut self, thread: ThreadId, target: DataId, snapshot: &Value) {
        let source = match *snapshot {
            Value::Snapshot { data, current } => {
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
                    is_current: current,
                    data,
                })
            }
            _ => None,
        };
        self.signal(Signal::WritesFrom(thread, target, source));
    }
}

/// Marks the snapshots and versions of a protected value within one variable as outdated.
pub(super) fn outdate_in(value: &mut Value, data: DataId) {
    if let Value::Snapshot { data: of, current } = value {
        *current &= *of != data;
    } else if let Some(all) = value.parts_mut() {
        all.iter_mut().for_each(|part| outdate_in(part, data));
    }
}

/// Marks every stored snapshot and version of a value as outdated.
pub(super) fn outdate(state: &mut State, frame: &mut Frame, data: DataId) {
    let services = state
        .services
        .iter_mut()
        .flat_map(|it| it.servers.iter_mut().chain([&mut it.shared]));
    services.flatten().for_each(|value| outdate_in(value, data));
    for client in &mut state.clients {
        client
            .state
            .iter_mut()
            .for_each(|value| outdate_in(value, data));
        let notices = client.notices.iter_mut().flatten();
        notices.for_each(|pending| outdate_in(&mut pending.value, data));
    }
    state
        .nodes
        .iter_mut()
        .flatten()
        .for_each(|value| outdate_in(value, data));
    for thread in &mut state.threads {
        thread
            .locals
            .iter_mut()
            .for_each(|value| outdate_in(value, data));
        for (_, reply) in thread.call.iter_mut().flat_map(|call| &mut call.replies) {
            match reply {
                Reply::Yes(values) => values.iter_mut().for_each(|value| outdate_in(value, data)),
                Reply::Waits(pending) => {
                    pending
                        .locals
                        .iter_mut()
                        .for_each(|value| outdate_in(value, data));
                }
                Reply::No | Reply::Silence => {}
            }
        }
    }
    for message in state.letters.iter_mut().flatten() {
        let value = message.way.payload_mut().into_iter().flatten();
        value.for_each(|value| outdate_in(value, data));
    }
    frame
        .locals
        .iter_mut()
        .for_each(|value| outdate_in(value, data));
}
