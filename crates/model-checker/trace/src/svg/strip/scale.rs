//! Computes the time axis of a *strip*, the diagram in which time runs from left to right.
//!
//! The axis is linear, but is stretched where events would be too close to show their order. A stretched range is a *break*. A
//! *mark* is the symbol of a single event, a *bar* is a period, and a *stop* is an instant at which something is drawn.

use std::collections::BTreeMap;

use super::story::Instant;

/// The least distance between two marks, in pixels. Half of it separates a mark from either end of a bar.
pub(super) const MARK: f64 = 18.0;
/// The least length of a bar, and of the overlap of two bars.
const BAR: f64 = 8.0;
/// The share of the axis that stretching may take. If that is not enough for all events, only the last events are spread out.
const MAX_STRETCHED: f64 = 0.7;

/// What is drawn at an instant.
#[derive(Clone, Copy, Default)]
pub(super) struct Stop {
    pub has_mark: bool,
    pub starts_bar: bool,
    pub ends_bar: bool,
}

pub(super) struct Scale {
    pub places: BTreeMap<Instant, f64>,
    /// The x ranges that are not to scale, in order.
    pub breaks: Vec<(f64, f64)>,
}

impl Scale {
    /// Places the first stop at `left`, and the last at `right`.
    pub(super) fn new(stops: &BTreeMap<Instant, Stop>, (left, right): (f64, f64)) -> Scale {
        let (mut stops, width) = (Vec::from_iter(stops.clone()), right - left);
        let extent = |stops: &[_], rate| offsets(stops, rate).last().copied().unwrap_or(0.0);
        // The first `crowded` stops get no minimum distance, so that the later stops fit into the share for stretching.
        let crowded = Vec::from_iter(0..stops.len())
            .partition_point(|it| extent(&stops[*it..], 0.0) > MAX_STRETCHED * width);
        for stop in &mut stops[..crowded] {
            stop.1 = Stop::default();
        }

        // Bisects for the most pixels per unit of time that fit.
        let duration = stops.last().map_or(0, |it| it.0.time).max(1);
        let (mut rate, mut too_high) = (0.0, width / duration as f64);
        for _ in 0..24 {
            let middle = f64::midpoint(rate, too_high);
            if extent(&stops, middle) <= width {
                rate = middle;
            } else {
                too_high = middle;
            }
        }
        // This is 1, unless no time passes.
        let zoom = width / extent(&stops, rate).max(1.0);
        let places = offsets(&stops, rate).into_iter().map(|it| left + zoom * it);
        let places = Vec::from_iter(stops.iter().map(|it| it.0).zip(places));

        let mut breaks: Vec<(f64, f64)> = Vec::new();
        for &[(earlier, from), (later, to)] in places.array_windows() {
            if to - from > rate * (later.time - earlier.time) as f64 + 1.0 {
                match breaks.last_mut() {
                    Some(last) if from - last.1 < 1.0 => last.1 = to,
                    _ => breaks.push((from, to)),
                }
            }
        }
        Scale {
            places: BTreeMap::from_iter(places),
            breaks,
        }
    }
}

/// The distance of each stop from the first, at this many pixels per unit of time.
fn offsets(stops: &[(Instant, Stop)], rate: f64) -> Vec<f64> {
    let (mut x, mut time) = (0.0, stops.first().map_or(0, |it| it.0.time));
    // The x of the last mark, of the last start of a bar, and of the last start or end of a bar.
    let [mut mark, mut start, mut edge] = [f64::NEG_INFINITY; 3];
    let place = |&(at, stop): &(Instant, Stop)| {
        let is_edge = stop.starts_bar || stop.ends_bar;
        x += rate * (at.time - std::mem::replace(&mut time, at.time)) as f64;
        for (applies, least) in [
            (stop.has_mark, mark + MARK),
            (stop.has_mark, edge + MARK / 2.0),
            (is_edge, mark + MARK / 2.0),
            (stop.ends_bar, start + BAR),
        ] {
            if applies {
                x = least.max(x);
            }
        }
        for (applies, last) in [
            (stop.has_mark, &mut mark),
            (stop.starts_bar, &mut start),
            (is_edge, &mut edge),
        ] {
            if applies {
                *last = x;
            }
        }
        x
    };
    stops.iter().map(place).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The places of marks at these times on an axis of 300 pixels, and its breaks.
    fn of_marks(times: impl IntoIterator<Item = u64>) -> (Vec<f64>, Vec<(f64, f64)>) {
        let stop = Stop {
            has_mark: true,
            ..Stop::default()
        };
        let stops = times.into_iter().enumerate();
        let stops = stops.map(|(taken, time)| (Instant { time, taken }, stop));
        let Scale { places, breaks } = Scale::new(&stops.collect(), (0.0, 300.0));
        let breaks = breaks.iter().map(|it| (it.0.round(), it.1.round()));
        (
            places.values().map(|it| it.round()).collect(),
            breaks.collect(),
        )
    }

    #[test]
    fn distant_events_are_to_scale() {
        assert_eq!(
            of_marks([0, 1, 4, 10]),
            (vec![0.0, 30.0, 120.0, 300.0], vec![])
        );
    }

    #[test]
    fn close_events_share_one_break_and_the_rest_stays_to_scale() {
        let (places, breaks) = of_marks([0, 10_000, 10_000, 10_001, 30_001]);
        assert_eq!(places, [0.0, 88.0, 106.0, 124.0, 300.0]);
        assert_eq!(breaks, [(88.0, 124.0)]);
    }

    #[test]
    fn without_time_the_whole_axis_is_a_break() {
        assert_eq!(
            of_marks([0, 0, 0]),
            (vec![0.0, 150.0, 300.0], vec![(0.0, 300.0)])
        );
    }

    #[test]
    fn of_too_many_events_the_last_stay_apart() {
        let (places, breaks) = of_marks(0..1000);
        assert!(places.is_sorted());
        assert_eq!(places[998..], [282.0, 300.0]);
        assert_eq!(breaks, [(102.0, 300.0)]);
    }
}
