//! The writes of a run that took effect, and the keys and tables that a check reads.
//!
//! A *check* is the user's query or command that examines the data after a run. The keys and tables that a request names are its
//! *targets*. An *exchange* is a request with its reply, and an *access* is one command or statement of that request. The *pattern* of
//! a request is the part of its text that it shares with its repetitions. A *node* is a server.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;

use fencepost_document::collections::IntoTree;

use crate::names::worker_name;
use crate::runner::record::{Access, Exchange, FaultPoint, Record};
use crate::server::codec::Completion;
use crate::server::codec::text::{shortened_request, without_identifiers};

const LONGEST_WRITE: usize = 100;

/// The node of a write, and its pattern without numbers and random identifiers.
pub(super) type WriteKind = (usize, String);

#[derive(Clone, Debug)]
pub(super) struct Write {
    pub(super) point: FaultPoint,
    pub(super) access: Access,
    pub(super) kind: WriteKind,
}

impl Write {
    pub(super) fn names(&self, node: usize, key: &String) -> bool {
        self.point.node == node && self.access.targets.contains(key)
    }

    /// The number of steps in the run up to and including this write.
    pub(super) fn position(&self) -> usize {
        self.point.at.step + 1
    }
}

impl fmt::Display for Write {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        out.write_str(&quoted(&self.access.text))
    }
}

/// The start of a request or a reply, in backticks.
pub(super) fn quoted(text: &str) -> String {
    let text = shortened_request(text, LONGEST_WRITE);
    let unquoted = text.strip_prefix('"').and_then(|it| {
        it.strip_suffix('"')
            .or((!it.contains("\" with ")).then_some(it))
    });
    format!("`{}`", unquoted.unwrap_or(&text))
}

/// Names a request in a report, as in `A's #3`.
pub(super) fn place(point: FaultPoint) -> String {
    format!("{}'s #{}", worker_name(point.worker), point.request)
}

/// Whether the exchange with this index took effect. It did not if the server rejected it, or its transaction has not committed.
fn has_effect(record: &Record, index: usize) -> bool {
    let write = &record.exchanges[index];
    let was_in_transaction = || {
        let mut earlier = record.exchanges[..index].iter();
        let previous = earlier.rfind(|it| it.connection == write.connection);
        previous.is_some_and(|it| it.is_in_transaction == Some(true))
    };
    // `is_in_transaction` is `None` if the reply came later, and `operations` is empty if the reply was an error.
    if write.is_in_transaction.is_none() && write.completion != Some(Completion::Done)
        || write.operations.is_empty()
    {
        return false;
    }
    let mut later = record.exchanges[index + 1..]
        .iter()
        .filter(|it| it.connection == write.connection);
    let is_end = |it: &&Exchange| {
        it.is_in_transaction
            .map_or(it.accesses.iter().all(|it| !it.can_write), |it| !it)
    };
    // Within a transaction, the request that ends the transaction must neither fail nor roll back.
    !write.is_in_transaction.unwrap_or_else(was_in_transaction)
        || later.find(is_end).is_some_and(|it| {
            !it.operations.is_empty() && it.completion != Some(Completion::RolledBack)
        })
}

pub(super) fn writes(record: &Record) -> Vec<Write> {
    let exchanges = record.exchanges.iter().enumerate();
    let effective = exchanges.filter(|(index, it)| it.is_write && has_effect(record, *index));
    let writes = effective.flat_map(|(_, exchange)| {
        let accesses = exchange.accesses.iter().filter(|it| it.can_write);
        accesses.map(|access| Write {
            point: exchange.point,
            access: access.clone(),
            kind: (exchange.point.node, without_identifiers(&access.pattern)),
        })
    });
    writes.collect()
}

/// A set of keys and tables for each node. An empty set stands for all data of that node.
#[derive(Clone, Debug, Default)]
pub(super) struct Targets(BTreeMap<usize, BTreeSet<String>>);

impl Targets {
    pub(super) fn of<'a>(exchanges: impl IntoIterator<Item = &'a Exchange>) -> Targets {
        let mut targets = Targets::default();
        for exchange in exchanges {
            targets.add(
                exchange.point.node,
                exchange.accesses.iter().flat_map(|it| it.targets.clone()),
            );
        }
        targets
    }

    pub(super) fn of_write(write: &Write) -> Targets {
        Targets(
            [(
                write.point.node,
                write.access.targets.iter().cloned().into_set(),
            )]
            .into(),
        )
    }

    pub(super) fn add(&mut self, node: usize, names: impl IntoIterator<Item = String>) {
        self.0.entry(node).or_default().extend(names);
    }

    pub(super) fn merge(&mut self, other: &Targets) {
        other
            .0
            .iter()
            .for_each(|(node, names)| self.add(*node, names.clone()));
    }

    pub(super) fn has_server(&self, node: usize) -> bool {
        self.0.contains_key(&node)
    }

    pub(super) fn has(&self, node: usize, access: &Access) -> bool {
        let names = self.0.get(&node);
        names.is_some_and(|names| {
            names.is_empty() || access.targets.iter().any(|it| names.contains(it))
        })
    }

    pub(super) fn has_any_of(&self, exchange: &Exchange) -> bool {
        exchange
            .accesses
            .iter()
            .any(|it| self.has(exchange.point.node, it))
    }

    /// Whether one of the write's targets is listed by name. An empty set, which stands for a whole server, does not count.
    pub(super) fn names(&self, write: &Write) -> bool {
        !write.access.targets.is_empty()
            && self
                .0
                .get(&write.point.node)
                .is_some_and(|it| !it.is_empty())
            && self.has(write.point.node, &write.access)
    }
}
