//! Lays out and draws a diagram's legend, which lists only the symbols that occur in the diagram. All lengths are in pixels.
//!
//! A *mark* is the symbol of a single event, an *arrow* is a message, and a *bar* is a period such as a pause or a lease.

use std::collections::BTreeMap;

use super::elements::{Condition, Fate, Symbol};
use super::figures::Figures;
use super::lanes::Lanes;
use super::paint::{Canvas, Colour, Point, text_width};
use super::rows::Rows;
use crate::timeline::cell::TextStyle;

const MARGIN: f64 = 10.0;
const LINE: f64 = 22.0;
/// The width of a symbol, with the space after it.
const SYMBOL: f64 = 26.0;
const GAP: f64 = 14.0;

/// Something that is drawn and needs an explanation.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Sign {
    Number,
    Mark(Symbol),
    /// A message. The flag is true for a reply, and false for a request.
    Arrow(Fate, bool),
    Bar(Condition),
    /// Grey text, for a step on which the violation does not depend.
    Unrelated,
}

impl Sign {
    pub(super) fn meaning(self) -> &'static str {
        match self {
            Sign::Number => "step number",
            Sign::Mark(Symbol::Step) => "step",
            Sign::Mark(Symbol::Read(_)) => "read with that fencing token",
            Sign::Mark(Symbol::Write(None)) => "write",
            Sign::Mark(Symbol::Write(Some(_))) => "write with that fencing token",
            Sign::Mark(Symbol::Refused) => "refused",
            Sign::Mark(Symbol::Fault) => "fault",
            Sign::Mark(Symbol::Crash) => "crash or restart",
            Sign::Arrow(Fate::Arrives, false) => "request",
            Sign::Arrow(Fate::Arrives, true) => "response",
            Sign::Arrow(Fate::Lost, _) => "lost or too late",
            Sign::Arrow(Fate::InFlight, _) => "in flight",
            Sign::Bar(Condition::Paused) => "paused",
            Sign::Bar(Condition::Down) => "down",
            Sign::Bar(Condition::Holder(..)) => "believes it holds the lock",
            Sign::Bar(Condition::Lease(..)) => "lease",
            Sign::Bar(Condition::Promise(..)) => "valid lease that the server has dropped",
            Sign::Bar(Condition::Timer(..)) => "timer",
            Sign::Unrelated => "grey text: the violation does not depend on it",
        }
    }
}

pub(super) struct Legend {
    /// Each sign, with the middle of its left edge.
    entries: Vec<(Sign, Point)>,
    pub bottom: f64,
}

impl Legend {
    pub(super) fn new(
        rows: &Rows<'_>,
        figures: &Figures,
        lanes: &Lanes,
        top: f64,
        width: f64,
    ) -> Legend {
        let marks = figures.marks.values().map(|it| Sign::Mark(*it));
        let arrows = figures.arrows.iter();
        let arrows = arrows.map(|it| Sign::Arrow(it.fate, it.is_reply));
        let spans = lanes.all.iter().flat_map(|it| &it.spans);
        // Signs with the same meaning, such as the leases of different clients, share one entry.
        let mut first = BTreeMap::new();
        for sign in marks
            .chain(arrows)
            .chain(spans.map(|it| Sign::Bar(it.condition)))
        {
            first.entry(sign.meaning()).or_insert(sign);
        }
        let mut signs: Vec<_> = first.into_values().collect();
        signs.extend(rows.all.first().map(|_| Sign::Number));
        signs.sort_unstable();
        let has_unrelated = (0..rows.all.len()).any(|it| rows.is_unrelated(it));
        signs.extend(has_unrelated.then_some(Sign::Unrelated));
        Legend::of_signs(signs, top, width)
    }

    pub(super) fn of_signs(signs: impl IntoIterator<Item = Sign>, top: f64, width: f64) -> Legend {
        let (mut entries, mut x, mut y) = (Vec::new(), MARGIN, top + 4.0 + LINE / 2.0);
        for sign in signs {
            let needed = SYMBOL + text_width(sign.meaning());
            if x + needed > width - MARGIN {
                (x, y) = (MARGIN, y + LINE);
            }
            entries.push((sign, (x, y)));
            x += needed + GAP;
        }
        Legend {
            entries,
            bottom: y + LINE / 2.0 + 4.0,
        }
    }

    pub(super) fn draw(&self, canvas: &mut Canvas) {
        let colour = Colour::SERVER;
        for &(sign, (x, y)) in &self.entries {
            match sign {
                Sign::Mark(symbol) => canvas.symbol((x + 13.0, y), symbol, colour),
                Sign::Arrow(fate, is_reply) => {
                    canvas.arrow([(x, y), (x + 16.0, y)], is_reply, fate, colour);
                }
                Sign::Bar(condition) => {
                    canvas.bar(x + 13.0, (y - 8.0, y + 8.0), condition);
                    if let Condition::Timer(..) = condition {
                        canvas.timer_end((x + 13.0, y + 8.0), false, Colour::of_bar(condition));
                    }
                }
                Sign::Number => canvas.number((x + 17.0, y), "1"),
                Sign::Unrelated => {}
            }
            let style = match sign {
                Sign::Unrelated => TextStyle::Idle,
                _ => TextStyle::Plain,
            };
            canvas.text((x + SYMBOL, y), "", sign.meaning(), style);
        }
    }
}
