//! The released form of what a search has established.

use std::collections::BTreeMap;
use std::ops::Deref;

use fencepost_search::result::SearchResult;
use fencepost_search::{self as inner, Counterexample, Undecided};
use fencepost_semantics::property::{CheckId, Property, PropertySet, carrier};

/// [`inner::Findings`] with carriers in place of keys. It dereferences to the other fields and the methods.
#[derive(Clone, Debug, Default)]
#[allow(missing_docs, reason = "see the fields of the same names there")]
pub struct Findings {
    pub asked: PropertySet,
    pub violations: BTreeMap<Property, Counterexample>,
    pub unviolated: PropertySet,
    pub finished: PropertySet,
    pub undecided: BTreeMap<Property, Undecided>,
    pub without_subject: PropertySet,
    rest: inner::Findings,
}

impl Findings {
    /// Leaves out a property whose carrier is asked too.
    pub(crate) fn of(findings: &inner::Findings) -> Findings {
        let rest = findings.renamed(|check| {
            let carrier = CheckId::from(carrier::of(check)?);
            (carrier == check || !findings.asked.contains(carrier)).then_some(carrier)
        });
        Findings {
            asked: rest.asked.into(),
            violations: carrier::table(&rest.violations),
            unviolated: rest.unviolated.into(),
            finished: rest.finished.into(),
            undecided: carrier::table(&rest.undecided),
            without_subject: rest.without_subject.into(),
            rest,
        }
    }

    /// See [`inner::Findings::open`].
    pub fn open(&self) -> PropertySet {
        self.rest.open().into()
    }

    /// See [`inner::Findings::merge`].
    pub fn merge(&mut self, other: Findings) {
        self.rest.merge(other.rest);
        *self = Findings::of(&self.rest);
    }
}

impl Deref for Findings {
    type Target = inner::Findings;

    fn deref(&self) -> &inner::Findings {
        &self.rest
    }
}

impl From<Findings> for SearchResult {
    fn from(findings: Findings) -> SearchResult {
        findings.rest.into()
    }
}
