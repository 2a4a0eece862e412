//! The result of an audit: a verdict for each property, with the findings that support it.
//!
//! A *history* is the list of events in the logs, and *skew* is the difference between the clocks of two hosts. A *grant* is one
//! acquisition of a lock with its renewals. The *certain extent* of a term is the period in which the logs show that a client held
//! the lock, and its *possible extent* is the longest such period that the logs allow. A *profile* is a set of rules for reading a
//! library's own log.

use crate::property::Property;
use crate::time::Nanos;

/// What a history shows about a property. A history never proves that a property holds.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Verdict {
    /// Every execution that fits the history violates the property.
    Violated,
    /// The history shows a violation that skew, an unknown outcome or an unknown order could explain away.
    Possible,
    /// The history shows neither a certain nor a possible violation.
    NotSeen,
    /// The history does not have the fields that the property [needs](Property::needs).
    NotAsked,
}

impl Verdict {
    /// The word in reports.
    pub fn name(self) -> &'static str {
        match self {
            Verdict::Violated => "violated",
            Verdict::Possible => "possible",
            Verdict::NotSeen => "not seen",
            Verdict::NotAsked => "not asked",
        }
    }
}

/// One violation, certain or possible.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Finding {
    /// What happened, in one sentence without a full stop.
    pub message: String,
    /// The events that show the violation, as indexes into the history, in the order of their starts.
    pub events: Vec<usize>,
    /// The event in `events` that commits the violation.
    pub culprit: usize,
    /// The smallest clock skew that would explain the violation away, if any skew would.
    pub skew: Option<Nanos>,
}

/// The verdict on one property.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PropertyResult {
    /// The property.
    pub property: Property,
    /// The verdict on the property.
    pub verdict: Verdict,
    /// Whether the findings of the property are tolerated, and so do not fail an audit.
    pub is_note: bool,
    /// The number of certain violations.
    pub violations: usize,
    /// The number of further violations that are only possible.
    pub possible: usize,
    /// The earliest findings that have the verdict, at most [`Options::examples`](crate::Options::examples).
    pub findings: Vec<Finding>,
}

/// A measure of how close a history came to a violation.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum NearMissKind {
    /// The least guaranteed lease that was left at the end of an accepted write.
    LeaseLeftAtWrite,
    /// The least guaranteed lease that was left at the end of a successful renewal.
    RenewalSlack,
    /// The longest time between two calls of a holder.
    LongestGap,
}

/// The extreme value of a measure.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct NearMiss {
    /// The measure.
    pub kind: NearMissKind,
    /// The measured value. A lease that may have ended has a negative time left.
    pub value: Nanos,
    /// The event at which it was measured.
    pub event: usize,
}

/// A time in which one client held a lock.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Term {
    /// The index of its first event, which names the client and the lock.
    pub event: usize,
    /// The start of its certain extent.
    pub from: Nanos,
    /// The end of its certain extent.
    pub until: Nanos,
    /// The start of its possible extent.
    pub possibly_from: Nanos,
    /// The end of its possible extent.
    pub possibly_until: Nanos,
    /// Whether the term's end is logged.
    pub has_end: bool,
    /// Whether the term has no certain extent. `from` and `until` are then the time of the line that hints at it.
    pub is_only_possible: bool,
}

/// The result of an audit.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Report {
    /// One result for each of [`Property::ALL`].
    pub properties: Vec<PropertyResult>,
    /// The near misses that the history has the fields for.
    pub near_misses: Vec<NearMiss>,
    /// The number of writes that the store rejected.
    pub refused_writes: usize,
    /// The number of grants.
    pub grants: usize,
    /// Who held each lock when, sorted by lock and time. Only a profile for holds or for a server gives terms.
    pub terms: Vec<Term>,
    /// Whether the audit has found an order in which all leases fit one after another. The check of `grant-overlap` compares only
    /// pairs of leases, and three leases may not fit although each pair of them does.
    pub has_legal_order: bool,
    /// What the verdicts assume.
    pub assumptions: Vec<String>,
    /// Signs that the history is incomplete.
    pub warnings: Vec<String>,
}

impl Report {
    /// The result for one property.
    pub fn property(&self, property: Property) -> &PropertyResult {
        &self.properties[property as usize]
    }
}
