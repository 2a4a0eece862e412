//! Recognises a request of a lone copy in another run, although it may hold a process id or a random value.
//!
//! Only the words that differ between two lone runs of the same copy are excused.

use std::cmp::Reverse;
use std::collections::BTreeSet;

use fencepost_document::collections::IntoTree;

use super::driver::split_words;
use crate::application::{ExpectedRequest, Variation};
use crate::runner::record::{Exchange, Record, Words};
use crate::time::Millis;

pub(super) fn patterns(record: &Record) -> BTreeSet<&str> {
    record.exchanges.iter().map(|it| &it.pattern[..]).into_set()
}

/// Two ids can have a few digits of hexadecimal in common by chance, so short words of those do not count.
fn pattern_words(pattern: &str) -> Words {
    let is_name = |it: &String| it.len() > 4 || !it.bytes().all(|it| it.is_ascii_hexdigit());
    split_words(pattern).filter(is_name).into_set()
}

/// Two runs of one copy, alone.
pub(super) struct LoneRuns<'a> {
    first: &'a Record,
    second: &'a Record,
    /// The patterns that both have.
    steady: BTreeSet<&'a str>,
}

impl<'a> LoneRuns<'a> {
    pub(super) fn new(first: &'a Record, second: &'a Record) -> Self {
        let steady = &patterns(first) & &patterns(second);
        LoneRuns {
            first,
            second,
            steady,
        }
    }

    /// What a request of the first run has become in the second, if its pattern has changed.
    fn twin(&self, request: &Exchange) -> Option<&'a Exchange> {
        let varies = |it: &Exchange| !self.steady.contains(&it.pattern[..]);
        // A pattern starts with the server and the command.
        let start =
            |it: &'_ Exchange| Vec::from_iter(it.pattern.split(' ').take(2).map(String::from));
        let candidates = varies(request).then_some(&self.second.exchanges)?.iter();
        let candidates = candidates.filter(|it| varies(it) && start(it) == start(request));
        let words = pattern_words(&request.pattern);
        candidates.min_by_key(|it| {
            let shared = pattern_words(&it.pattern).intersection(&words).count();
            (
                Reverse(shared),
                it.point.request.abs_diff(request.point.request),
            )
        })
    }

    /// Expects a request of the first run, with those of its words that are among `shared`.
    pub(super) fn expect(
        &self,
        request: &Exchange,
        shared: &Words,
        work: Millis,
    ) -> ExpectedRequest {
        let mut expected = ExpectedRequest {
            pattern: request.pattern.clone(),
            text: request.text(),
            words: &**request.words & shared,
            variation: None,
            due: request.point.at.time + work,
        };
        if let Some(twin) = self.twin(request) {
            expected.words = &expected.words & &**twin.words;
            let words = &pattern_words(&request.pattern) & &pattern_words(&twin.pattern);
            let others = self
                .steady
                .iter()
                .filter(|it| pattern_words(it).is_superset(&words));
            let mut variation = Variation {
                node: request.point.node,
                others: others.map(|it| (*it).to_owned()).into_set(),
                words,
                count: 0,
            };
            let earlier = self
                .first
                .exchanges
                .iter()
                .filter(|it| it.point.at <= request.point.at);
            let alike =
                earlier.filter(|it| variation.matches(it) && it.words.is_superset(&expected.words));
            variation.count = alike.count();
            expected.variation = Some(variation);
        }
        expected
    }
}

impl Variation {
    fn matches(&self, request: &Exchange) -> bool {
        request.point.node == self.node
            && self.words.iter().all(|it| request.pattern.contains(it))
            && !self.others.contains(&request.pattern)
            && pattern_words(&request.pattern).is_superset(&self.words)
    }
}

impl ExpectedRequest {
    pub(super) fn is_in(&self, record: &Record) -> bool {
        let variation = self.variation.as_ref();
        let sent = record.exchanges.iter().filter(|it| {
            variation.map_or(it.pattern == self.pattern, |variation| {
                variation.matches(it)
            }) && it.words.is_superset(&self.words)
        });
        let count = variation.map_or(1, |it| it.count);
        sent.take(count).count() == count
    }
}
