//! Recognises a request of a lone copy in another run, although the request may contain a process id or a random value.
//!
//! A *copy* is one running instance of the application under test, and a *lone* copy runs without the other copies. The *pattern* of a
//! request is the part of its text that it shares with its repetitions. An *exchange* is a request with its reply.
//!
//! Only the words that differ between two lone runs of the same copy are allowed to vary.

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

/// The words of a pattern. Two ids can have a few hexadecimal digits in common by chance, so short hexadecimal words are left out.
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

    /// Finds the request of the second run that corresponds to a request of the first run. Returns `None` if the pattern has not
    /// changed, or if no request is similar.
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

    /// Builds the expectation for a request of the first run. Of the request's words, only the words in `shared` must recur.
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
