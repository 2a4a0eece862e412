//! Finds, among some periods of time (*spans*), the span that ends last and does not belong to a given client.
//!
//! The checks that compare different clients need this span. It is enough to keep two candidates: the span that ends last, and the
//! span that ends last among the spans of all other clients.

use super::clocks::{Point, Timeline};
use crate::history::{Id, Name};

/// The two candidates: first the span that ends last, and then the span that ends last among the spans of the other clients. Each
/// candidate consists of the span's client, its end and its index.
#[derive(Clone, Copy, Default)]
pub(super) struct Longest([Option<(Name, Point, u32)>; 2]);

impl Longest {
    /// The value for each prefix of `spans`, from the empty prefix on. `key` gives an event of the span's client, and its end.
    pub(super) fn prefixes<T>(
        timeline: &Timeline<'_>,
        spans: &[T],
        key: impl Fn(&T) -> (Id, Point),
    ) -> Vec<Longest> {
        let mut prefixes = vec![Longest::default()];
        for (index, (event, until)) in (0..).zip(spans.iter().map(key)) {
            let client = timeline.client_name(event);
            prefixes.push(prefixes[index as usize].with(client, until, index));
        }
        prefixes
    }

    /// Returns the candidates after adding the span with this `index`, which belongs to `client` and ends at `until`.
    pub(super) fn with(self, client: Name, until: Point, index: u32) -> Longest {
        let ([first, second], new) = (self.0, Some((client, until, index)));
        let beats = |old: Option<(Name, Point, u32)>| old.is_none_or(|it| it.1 < until);
        // `leads` says whether the first candidate already belongs to this client. The two candidates must have different clients.
        let leads = first.is_some_and(|it| it.0 == client);
        Longest(match (beats(first), leads) {
            (true, true) => [new, second],
            (true, false) => [new, first],
            (false, false) if beats(second) => [first, new],
            (false, _) => [first, second],
        })
    }

    /// The end and the index of the span that ends last among the spans that do not belong to `client`.
    pub(super) fn except(&self, client: Name) -> Option<(Point, u32)> {
        let other = self.0.into_iter().flatten().find(|it| it.0 != client);
        other.map(|it| (it.1, it.2))
    }
}
