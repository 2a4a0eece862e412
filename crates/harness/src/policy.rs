//! What the format of an expectations file means for a test: which schedules run, and which findings can fail it.
//!
//! A file is held only to what its format knew. No other module compares formats, and the judge never sees a policy.

use std::collections::BTreeSet;

use fencepost_audit::Property as Audited;

use crate::defect::Defect;
use crate::fault::Trigger;
use crate::fault_kind::Kind;
use crate::findings::{Class, Example, Traits};
use crate::property::{Cause, Property};
use crate::workload::Work;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Policy {
    format: u8,
}

impl Policy {
    /// That of a test without an expectations file.
    pub(crate) const CURRENT: Policy = Policy { format: 6 };
    /// That of a file without a `format`.
    pub(crate) const OLDEST: Policy = Policy { format: 1 };

    pub(crate) fn of_format(format: u8) -> Option<Policy> {
        (Policy::OLDEST.format..=Policy::CURRENT.format)
            .contains(&format)
            .then_some(Policy { format })
    }

    /// The line of an expectations file that selects it.
    pub(crate) fn format_line(self) -> String {
        format!("format = {}", self.format)
    }

    /// Whether a search tries this kind of fault if no option asks for it.
    pub(crate) fn tries(self, kind: Kind) -> bool {
        match self.format {
            1 => kind <= Kind::RestartEmpty,
            2 => kind <= Kind::ServerClockJumpBack,
            3 | 4 => kind <= Kind::LagDemote,
            _ => true,
        }
    }

    /// That of an application. No file before format 4 has described one.
    pub(crate) fn of_application(self) -> Policy {
        Policy {
            format: self.format.max(4),
        }
    }

    /// Whether a search lets an SQL statement time out that cannot conflict with another.
    pub(crate) fn tries_timeouts(self) -> bool {
        self.format >= 5
    }

    /// Whether a test goes on with a longer recovery, if the copies need one.
    pub(crate) fn lengthens_recovery(self) -> bool {
        self.format >= 5
    }

    /// Whether a search ends faults at this event.
    pub(crate) fn tries_end(self, trigger: Trigger) -> bool {
        match trigger {
            Trigger::Hold | Trigger::Read | Trigger::Write => true,
            Trigger::Drop => self.format >= 2,
            Trigger::Store(_) | Trigger::Request(_) => self.format >= 3,
        }
    }

    pub(crate) fn tries_yields(self) -> bool {
        self.format >= 2
    }

    pub(crate) fn varies_rests(self) -> bool {
        self.format >= 3
    }

    /// Whether a search adds schedules with one more worker than its workloads have.
    pub(crate) fn adds_worker(self) -> bool {
        self.format >= 4
    }

    /// Whether a search leaves out schedules that it has without an expectations file.
    pub(crate) fn omits_schedules(self) -> bool {
        self.format < 5
    }

    /// Whether a search adds schedules with two rounds.
    pub(crate) fn adds_round(self) -> bool {
        self.format >= 5
    }

    /// Whether a key that is renewed for ever is taken for the lock's without `--lock-key`.
    pub(crate) fn watches_leaked_key(self) -> bool {
        self.format >= 3
    }

    pub(crate) fn knows_defects(self) -> bool {
        self.format >= 3
    }

    /// Whether a violation of the property is more than a note.
    pub(crate) fn knows(self, property: Property) -> bool {
        match self.format {
            1 => property <= Property::WorkDone && property != Audited::UnlockedWrite.into(),
            2 => property <= Property::WorkerFailure,
            3 => property <= Property::UnreleasedLock,
            4 => !property.warns_older_files(),
            5 => !property.needs_format_6(),
            _ => true,
        }
    }

    /// Whether the property did not cover this example yet: `work-done` began with short work.
    pub(crate) fn predates(self, example: &Example) -> bool {
        let (violation, work) = (&example.violation, &example.schedule.workload.0);
        self.format < 3
            && violation.property == Property::WorkDone
            && violation
                .evidence
                .iter()
                .any(|it| work[it.worker] != Work::Short)
    }

    /// Whether a single server's loss of its data fails a test even if no write is damaged.
    pub(crate) fn counts_data_loss(self) -> bool {
        self.format >= 2
    }

    /// The cause by which a finding counts. Format 1 lists a late grant of a fixed lease only as `hold-after-expiry`.
    pub(crate) fn cause(self, class: &Class, traits: &Traits) -> Cause {
        let is_excused = self.format == 1
            && traits.has_fixed_lease
            && class.cause == Cause::Library
            && class.defects.contains(&Defect::LateGrant)
            && class.property != Audited::HoldAfterExpiry.into();
        if is_excused {
            Cause::Lease
        } else {
            class.cause
        }
    }

    /// Whether a file's kinds of fault include an example. Before format 3, a file may leave out one of unknown cause
    /// if it lists the same property with one fault less.
    pub(crate) fn lists(self, listed: &BTreeSet<String>, example: &Example) -> bool {
        let kinds = example.schedule.kinds();
        let mut fewer = kinds.split('+').chain(["none"]);
        listed.contains(&kinds)
            || self.format < 3
                && example.violation.cause == Cause::Unknown
                && fewer.any(|it| listed.contains(it))
    }

    /// Whether a file would list both as one finding.
    pub(crate) fn is_same(self, a: &Class, b: &Class) -> bool {
        a == b || !self.knows_defects() && (a.property, a.cause) == (b.property, b.cause)
    }

    /// Whether `new` adds nothing to `known`, which needs one fault less.
    pub(crate) fn explains(self, known: &Class, new: &Class) -> bool {
        if self.knows_defects() {
            return known.explains(new);
        }
        self.is_same(known, new)
            || known.property == new.property
                && (known.cause, new.cause) == (Cause::Library, Cause::Server)
    }
}
