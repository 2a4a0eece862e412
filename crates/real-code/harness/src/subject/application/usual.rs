//! Learns which requests a copy of an application keeps sending when it runs alone and its work is done, and finds where a copy deviates
//! from that behaviour.
//!
//! A *copy* is one running instance of the application under test, and a *lone* copy runs without the other copies. An *operation* is a
//! server together with the name or the general form of a request, by which repetitions are recognised. A request is *open* if it is a
//! subscription, or still waits for its reply. An *exchange* is a request with its reply.

use std::collections::{BTreeMap, BTreeSet, HashMap, HashSet};

use fencepost_document::collections::IntoTree;

use crate::runner::record::{Exchange, Exit, Operation, Record};
use crate::time::Millis;

#[derive(Clone, Debug)]
pub(super) struct UsualRequest {
    /// The longest time between two of these requests. It is `None` for a request that stays open.
    pub(super) interval: Option<Millis>,
    /// The text of one such request, as an example.
    pub(super) text: String,
}

#[derive(Clone, Debug, Default)]
pub(super) struct Usual {
    pub(super) requests: BTreeMap<Operation, UsualRequest>,
    /// The exit codes that lone copies have, and 0. A job may exit with an error if there is nothing to do.
    exit_codes: BTreeSet<Option<i32>>,
}

/// The open requests of a copy.
pub(super) fn open_exchanges(record: &Record, copy: usize) -> impl Iterator<Item = &Exchange> {
    let open = record
        .open_requests
        .iter()
        .map(|it| &record.exchanges[it.exchange]);
    open.filter(move |it| it.point.worker == copy)
}

/// The requests that a lone copy repeats from the end of its `work` to the end of its run, or has left open.
fn usual_requests(record: &Record, work: Millis) -> BTreeMap<Operation, UsualRequest> {
    let usual = |exchange: &Exchange, interval| UsualRequest {
        interval,
        text: exchange.request.clone(),
    };
    let mut requests = BTreeMap::new();
    for open in record.open_requests.iter().filter(|it| it.is_last) {
        let exchange = &record.exchanges[open.exchange];
        requests.extend(
            exchange
                .operations
                .iter()
                .map(|it| (it.clone(), usual(exchange, None))),
        );
    }
    let mut repetitions = BTreeMap::<_, Vec<_>>::new();
    for exchange in record
        .exchanges
        .iter()
        .filter(|it| it.point.at.time >= work)
    {
        for operation in &exchange.operations {
            repetitions.entry(operation).or_default().push(exchange);
        }
    }
    for (operation, exchanges) in repetitions {
        let gaps = exchanges
            .array_windows()
            .map(|[earlier, later]| later.point.at.time - earlier.point.at.time);
        if let (Some(gap @ 1..), Some(last)) = (gaps.max(), exchanges.last())
            && record.now - last.point.at.time <= with_jitter(gap)
        {
            requests.insert(operation.clone(), usual(last, Some(gap)));
        }
    }
    requests
}

/// The interval with a tolerance of a quarter, for programs that do not poll at exactly regular times.
fn with_jitter(interval: Millis) -> Millis {
    interval + interval / 4
}

impl Usual {
    /// Learns the usual behaviour from a lone run of each copy. Whatever these runs do not share may contain a name or a random value.
    pub(super) fn of(records: &[Record], work: Millis) -> Usual {
        let all = records.iter().map(|it| usual_requests(it, work));
        let shared = all.reduce(|mut shared, other| {
            shared.retain(|it, _| other.contains_key(it));
            for (operation, request) in &mut shared {
                request.interval = request.interval.max(other[operation].interval);
            }
            shared
        });
        let exits = records.iter().flat_map(|it| &it.exits);
        Usual {
            requests: shared.unwrap_or_default(),
            exit_codes: exits.map(|it| it.status.code()).chain([Some(0)]).into_set(),
        }
    }

    /// The last exit of a copy, if it is an unusual error after that time.
    pub(super) fn failure<'a>(
        &self,
        record: &'a Record,
        copy: usize,
        after: Millis,
    ) -> Option<&'a Exit> {
        let exit = record.exits.iter().rfind(|it| it.copy == copy)?;
        (exit.at.time > after && !self.has_exit(exit)).then_some(exit)
    }

    pub(super) fn has_exit(&self, exit: &Exit) -> bool {
        self.exit_codes.contains(&exit.status.code())
    }

    /// The usual requests that a copy has neither sent lately nor left open.
    pub(super) fn overdue(&self, record: &Record, copy: usize) -> BTreeSet<Operation> {
        let mut last_sent = HashMap::new();
        for exchange in record.exchanges.iter().filter(|it| it.point.worker == copy) {
            last_sent.extend(
                exchange
                    .operations
                    .iter()
                    .map(|it| (it, exchange.point.at.time)),
            );
        }
        let open =
            HashSet::<_>::from_iter(open_exchanges(record, copy).flat_map(|it| &it.operations));
        let overdue = self.requests.iter().filter(|(operation, request)| {
            let silence = record.now - last_sent.get(operation).unwrap_or(&0);
            !open.contains(operation) && request.interval.is_none_or(|it| silence > with_jitter(it))
        });
        overdue.map(|it| it.0.clone()).into_set()
    }
}
