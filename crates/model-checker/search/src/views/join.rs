//! The join of a view with the effects that an outsider's step has on each of its clients.
//!
//! Each effect relates the new global values to the old values of one client, and the view relates the two clients.
//! That determines the successor, because all relations are between two fields.
//!
//! A *view* is the global state together with two clients. It stands for states with any number of further clients, the
//! *outsiders*. A *single* is the global state together with one client. An *effect* is a client's single before and after another
//! client's step. A *join* computes the view after an outsider's step. A *sort* is a kind of value, such as ids or counters, of
//! which only equality or order is kept. The view and the two effects each number these values in their own way, so the join first
//! has to match their numbers.

use smallvec::SmallVec;

use super::Unsupported;
use super::shape::{FIRST, Normaliser, Shape, Sort};

/// For each value of an effect, its number in the successor; 0 if it has none yet.
type Numbers = SmallVec<u16, 32>;

#[derive(Debug)]
pub(super) struct Joiner {
    globals: usize,
    /// The number of fields of a single.
    width: usize,
    sorts: Vec<(Sort, Vec<usize>)>,
}

impl Joiner {
    pub(super) fn new(shape: &Shape) -> Joiner {
        let single = shape.sorts(1);
        Joiner {
            globals: shape.global.len(),
            width: single.len(),
            sorts: Normaliser::new(&single).sorts,
        }
    }

    /// Returns the successor of a normalised view, before normalisation. Returns `None` if the view and the two effects contradict
    /// each other.
    pub(super) fn join(
        &self,
        view: &[u16],
        effects: [&[u16]; 2],
    ) -> Result<Option<Vec<u16>>, Unsupported> {
        let after = effects.map(|it| &it[self.width..]);
        let mut target = [after[0], &after[1][self.globals..]].concat();
        for (sort, fields) in &self.sorts {
            let Some(numbers) = self.numbers(*sort, fields, view, effects) else {
                return Ok(None);
            };
            for side in 0..2 {
                for &field in fields.iter().filter(|it| after[side][**it] >= FIRST) {
                    // A value without a number is rejected, because its relation to the values of the other client would be
                    // unknown.
                    target[self.in_view(field, side)] = match numbers[side]
                        [usize::from(after[side][field])]
                    {
                        0 => {
                            return Err(Unsupported::new(
                                "a step that gives another client a name, id or counter that no \
                                 server stores",
                            ));
                        }
                        number => number,
                    };
                }
            }
        }
        Ok(Some(target))
    }

    /// The index in a view of a field of one of its singles.
    fn in_view(&self, field: usize, side: usize) -> usize {
        if field < self.globals {
            field
        } else {
            field + side * (self.width - self.globals)
        }
    }

    /// Puts the old values and the new global values of one sort on a common scale.
    fn numbers(
        &self,
        sort: Sort,
        fields: &[usize],
        view: &[u16],
        effects: [&[u16]; 2],
    ) -> Option<[Numbers; 2]> {
        let globals = fields.iter().filter(|it| **it < self.globals);
        let mut new: SmallVec<[u16; 2], 8> = globals
            .map(|field| effects.map(|it| it[self.width + field]))
            .filter(|it| it[0] >= FIRST)
            .collect();
        new.sort_unstable();
        // The gaps between the old values have room for all new ones.
        let stride = u16::try_from(new.len() + 1).expect("the number of fields is limited");
        let mut numbers = [0, 1].map(|side| {
            let mut numbers: Numbers =
                std::iter::repeat_n(0, usize::from(FIRST) + 2 * fields.len()).collect();
            for &field in fields.iter().filter(|it| effects[side][**it] >= FIRST) {
                numbers[usize::from(effects[side][field])] =
                    view[self.in_view(field, side)] * stride;
            }
            numbers
        });
        for [a, b] in new.into_iter().map(|it| it.map(usize::from)) {
            let number = match (numbers[0][a], numbers[1][b]) {
                (0, 0) => {
                    let lower = if sort.is_ordered() {
                        [&numbers[0][..a], &numbers[1][..b]]
                    } else {
                        [&numbers[0][..], &numbers[1][..]]
                    };
                    lower
                        .into_iter()
                        .flatten()
                        .fold(FIRST, |number, it| number.max(it + 1))
                }
                (0, number) | (number, 0) => number,
                (one, other) => (one == other).then_some(one)?,
            };
            (numbers[0][a], numbers[1][b]) = (number, number);
        }
        // The new numbers must keep distinct values distinct, and ordered values in their order.
        let is_faithful = |numbers: &Numbers| {
            let mut known: Numbers = numbers.iter().copied().filter(|it| *it > 0).collect();
            if !sort.is_ordered() {
                known.sort_unstable();
            }
            known.is_sorted_by(|a, b| a < b)
        };
        numbers.iter().all(is_faithful).then_some(numbers)
    }
}
