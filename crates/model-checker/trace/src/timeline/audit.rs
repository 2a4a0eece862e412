//! Renders the table of leases below a timeline, with a sentence that says whether any two leases of one server overlap.
//!
//! A lease is one server's promise to one client. A *shared* lock may have several holders at the same time, so some overlap is
//! allowed for it. This module is not related to the command `audit`.

use fencepost_output::wrap::fill;

use super::cell::{padded, width};
use crate::queries::LeaseGroup;
use crate::{LeaseEnd, LeaseInterval, Trace, phrase, time};

const INDENT: &str = "  ";
const GAP: &str = "  ";

pub(super) fn draw(trace: &Trace, columns: usize) -> String {
    if trace.leases.is_empty() {
        return format!("{}\n", verdict(trace));
    }
    let rows = rows(trace);
    let mut text = "Leases granted (each interval excludes its end):\n".to_string();
    for line in lines(&rows, columns) {
        text.push_str(line.trim_end());
        text.push('\n');
    }
    text.push_str(verdict(trace));
    text.push('\n');
    text
}

/// For each group of identical leases: client, interval, token, ending and servers.
pub fn rows(trace: &Trace) -> Vec<[String; 5]> {
    let groups = trace.lease_groups();
    groups.iter().map(|group| row(trace, group)).collect()
}

fn row(trace: &Trace, LeaseGroup { lease, servers }: &LeaseGroup<'_>) -> [String; 5] {
    let program = trace.program();
    let servers = phrase::servers(servers, phrase::servers_of(program, lease.lock));
    let copy = if lease.is_copy { "copy on " } else { "" };
    let token = lease.token.map(|token| format!("token {token}"));
    [
        phrase::name(program, lease.client),
        time::interval(program, lease.start, lease.end),
        token.unwrap_or_default(),
        ending(trace, lease),
        format!("{copy}{servers}{}", phrase::of_lock(program, lease.lock)),
    ]
}

fn ending(trace: &Trace, lease: &LeaseInterval) -> String {
    let name = |client| phrase::name(trace.program(), client);
    let at = |instant: u64| time::short(trace.program(), instant);
    match lease.ended {
        Some(LeaseEnd::Expired) => match trace.late_expiry(lease) {
            Some(tick) => format!("expired at {}", at(tick)),
            None => "expired".to_string(),
        },
        Some(LeaseEnd::TooEarly(tick)) => format!("expired at {}, too early", at(tick)),
        Some(LeaseEnd::Released) if is_in_time(lease) => "released".to_string(),
        Some(LeaseEnd::Released) => "released late".to_string(),
        Some(LeaseEnd::FreedLate(tick)) => format!("freed late at {}", at(tick)),
        Some(LeaseEnd::FreedFor(client, tick)) => {
            format!("freed by {} at {}", name(client), at(tick))
        }
        Some(LeaseEnd::GrantedOver(client, tick)) => {
            format!("replaced by a lease to {} at {}", name(client), at(tick))
        }
        Some(LeaseEnd::Revoked) => "revoked".to_string(),
        Some(LeaseEnd::Forgotten(tick)) => format!("forgotten at {}", at(tick)),
        None => "not ended".to_string(),
    }
}

/// Whether a lease was released before it expired.
fn is_in_time(lease: &LeaseInterval) -> bool {
    lease.promised.is_none() || lease.end < lease.promised
}

fn lines(rows: &[[String; 5]], columns: usize) -> Vec<String> {
    let widest = |column: usize| {
        rows.iter()
            .map(|row| width(&row[column]))
            .max()
            .unwrap_or(0)
    };
    // Names can be arbitrarily long, so cap their columns.
    let widths = [widest(0).min(16), widest(1), widest(2), widest(3).min(24)];
    rows.iter()
        .flat_map(|row| {
            let mut begin = INDENT.to_string();
            // Skip empty columns, such as tokens.
            for (text, width) in row.iter().zip(widths).filter(|(_, width)| *width > 0) {
                begin.push_str(&padded(text, width));
                begin.push_str(GAP);
            }
            let hanging = " ".repeat(INDENT.len() * 2);
            let options = textwrap::Options::new(columns).subsequent_indent(&hanging);
            fill(&format!("{begin}{}", row[4]), options)
                .lines()
                .map(String::from)
                .collect::<Vec<_>>()
        })
        .collect()
}

/// A sentence on whether any leases overlap.
pub fn verdict(trace: &Trace) -> &'static str {
    let is_shared = trace
        .leases
        .iter()
        .any(|it| trace.program().sharing.is_shared(it.lock));
    match (trace.leases.len(), trace.leases_are_disjoint()) {
        (0, _) => "No lease was granted.",
        (_, false) if is_shared => {
            "Leases of one server OVERLAP beyond what the shared grant allows."
        }
        (2.., true) if is_shared => "Leases overlap only as the shared grant allows.",
        (_, false) => "Two leases of one server OVERLAP.",
        (1, true) => "There is only one lease, so no leases overlap.",
        (_, true) => "No two leases of one server overlap.",
    }
}
