//! Renders the table of who held each lock when.
//!
//! A *term* is one period in which a client held a lock. The client certainly held it between `from` and `until`, and may have held
//! it for longer, between `possibly_from` and `possibly_until`.

use fencepost_document::collections::OrderBy;
use fencepost_document::wording::counted;
use fencepost_escape::printable;
use fencepost_output::terminal::ruled;

use super::Audit;
use super::findings::{rounded, time};
use crate::{Nanos, Term};

/// Without `--verbose`, the report has this many locks, and the last rows of each.
const MOST_LOCKS: usize = 3;
const MOST_ROWS: usize = 10;

struct Period {
    from: Nanos,
    until: Nanos,
    holder: String,
}

pub(super) fn tables(audit: &Audit, verbose: bool) -> String {
    let lock = |it: &Term| audit.history.event(it.event).lock;
    let mut locks = audit
        .report
        .terms
        .chunk_by(|a, b| audit.summary.locks == 1 || lock(a) == lock(b));
    let [most_locks, most_rows] = if verbose {
        [usize::MAX; 2]
    } else {
        [MOST_LOCKS, MOST_ROWS]
    };
    let mut text = String::new();
    for terms in locks.by_ref().take(most_locks) {
        let name = terms.iter().find_map(lock).unwrap_or("the lock".into());
        text += &format!("\n{}\n\n", ruled(&format!("who held {}", printable(&name))));
        let periods = periods(audit, terms);
        let omitted = periods.len().saturating_sub(most_rows);
        text += &omission(omitted, "earlier row");
        text += &rows(audit, &periods[omitted..]);
    }
    text + &omission(locks.count(), "more lock")
}

fn omission(count: usize, noun: &str) -> String {
    match count {
        0 => String::new(),
        _ => format!("  ({}; -v shows all)\n", counted(count, noun)),
    }
}

/// The certain and possible parts of the terms, and the gaps between them, in the order of their starts.
fn periods(audit: &Audit, terms: &[Term]) -> Vec<Period> {
    let mut held = Vec::new();
    for term in terms {
        let client = printable(&audit.history.event(term.event).client);
        if term.is_only_possible {
            held.push(Period {
                from: term.possibly_from,
                until: term.possibly_until,
                holder: format!("possibly {client}"),
            });
            continue;
        }
        let remark = if term.has_end { "" } else { " (no end logged)" };
        held.push(Period {
            from: term.from,
            until: term.until,
            holder: format!("{client}{remark}"),
        });
        for (from, until) in [
            (term.possibly_from, term.from),
            (term.until, term.possibly_until),
        ] {
            if from < until {
                held.push(Period {
                    from,
                    until,
                    holder: format!("possibly {client}"),
                });
            }
        }
    }
    held.order_by(|it| it.from);
    let (mut periods, mut covered) = (Vec::new(), None);
    for period in held {
        if let Some(from) = covered.filter(|it| *it < period.from) {
            periods.push(Period {
                from,
                until: period.from,
                holder: "gap: no known holder".to_owned(),
            });
        }
        covered = covered.max(Some(period.until));
        periods.push(period);
    }
    periods
}

fn rows(audit: &Audit, periods: &[Period]) -> String {
    let cells = |it: &Period| {
        [
            time(audit, it.from),
            time(audit, it.until),
            rounded(it.until.saturating_sub(it.from)),
        ]
    };
    let rows = Vec::from_iter(periods.iter().map(cells));
    let [starts, ends, lengths] =
        [0, 1, 2].map(|column| rows.iter().map(|it| it[column].len()).max().unwrap_or(0));
    let lines = rows
        .iter()
        .zip(periods)
        .map(|([from, until, length], Period { holder, .. })| {
            format!("  {from:starts$} to {until:ends$}  {length:>lengths$}  {holder}\n")
        });
    lines.collect()
}
