//! Renders the report of `fencepost test` as JSON. `docs/reference/test.md` describes the fields.
//!
//! A *schedule* is the work and the faults of one run, and an *example* is a violation with the schedule that shows it. The
//! *evidence* for a violation is a *defect* (a known kind of bug), an *excuse* (a reason, such as a pause, for which the library is
//! not to blame) or a *clue* (an observation that may explain the violation).

use serde_json::{Value, json};

use super::defects::Found;
use super::{Report, Status};
use crate::defect::{Defect, Evidence, Reason};
use crate::fault_kind::Kind;
use crate::findings::{Example, Step};
use crate::names::{name_of, worker_name};
use crate::property::Property;
use crate::schedule::Schedule;

/// The version of the JSON format, which is the value of the field `format`.
const FORMAT: u32 = 1;

fn status(status: Status) -> &'static str {
    match status {
        Status::Passed => "passed",
        Status::Unknown => "unknown",
        Status::Failed => "failed",
    }
}

fn timeline(steps: &[Step]) -> Vec<Value> {
    let step =
        |it: &Step| json!({ "ms": it.time, "worker": it.worker.map(worker_name), "text": it.text });
    steps.iter().map(step).collect()
}

fn names(defects: impl IntoIterator<Item = Defect>) -> Vec<String> {
    defects.into_iter().map(|it| it.to_string()).collect()
}

fn evidence(evidence: &Evidence) -> Value {
    let kind = match evidence.reason {
        Reason::Defect(_) => "defect",
        Reason::Excuse(_) => "excuse",
        Reason::Clue(_) => "clue",
    };
    json!({
        "kind": kind,
        "name": evidence.reason.name(),
        "worker": worker_name(evidence.worker),
        "ms": evidence.time,
        "text": evidence.to_string(),
    })
}

impl Report {
    /// The report as JSON, with a trailing newline.
    pub fn json(&self) -> String {
        let (options, findings) = (&self.options, &self.findings);
        let is_search = options.schedule.is_none();
        let kinds = Kind::faults().filter(|it| is_search && options.tries(*it));
        let mut report = json!({
            "format": FORMAT,
            "command": options.command,
            "server": findings.server,
            "store": name_of(&self.options.store),
            "status": status(self.status()),
            "accept": options.accepts_lease().then_some("lease"),
            "accepted": options.accept.iter().map(name_of).collect::<Vec<_>>(),
            "exit_code": self.status().exit_code(),
            "bounds": {
                "nodes": options.nodes,
                "lease_ms": options.lease,
                "workloads": options.workloads().iter().map(ToString::to_string).collect::<Vec<_>>(),
                "faults": options.schedule.as_ref().map_or(options.faults.into(), Schedule::fault_count),
                "kinds": kinds.map(|it| name_of(&it)).collect::<Vec<_>>(),
                "yields": if is_search { options.yields() } else { 0 },
                "rounds": options.schedule.as_ref().map_or(options.rounds(), |it| options.rounds_in(it)),
                "permits": options.permits(),
                "horizon_leases": options.horizon,
                "seed": options.seed,
                "partition": { "number": options.partition().number, "count": options.partition().count },
                "text": self.bounds(),
            },
            "schedules": {
                "run": self.schedules(),
                "over_budget": findings.over_budget,
                "diverged": findings.diverged.len(),
                "cut_short": findings.cut_short.len(),
                "rival_gave_up": findings.gave_up.len(),
                "stopped": findings.was_stopped,
                "digest": format!("{:016x}", findings.digest),
            },
            "lock_key": findings.traits.lock_key.as_deref().map(String::from_utf8_lossy),
            "has_fence": findings.traits.has_fence,
            "measured": self.measurements_json(),
            "warnings": self.warnings(),
            "untested": self.untested().iter().map(|it| name_of(&it.0)).collect::<Vec<_>>(),
            "failures": self.rules().failing_names(),
            "defects": self.defects().iter().map(|it| self.defect_json(it)).collect::<Vec<_>>(),
            "new_defects": names(self.rules().new_defects()),
            "gone_defects": names(self.gone_defects()),
            "properties": self.properties().map(|it| self.property_json(it)).collect::<Vec<_>>(),
            "timeline": findings.single_run.as_ref().map(|it| timeline(&it.timeline)),
        });
        if let Some(application) = options.application {
            let baseline = &findings.baseline;
            report["store"] = json!("");
            report["bounds"]["horizon_leases"] = json!(baseline.recovery / options.lease);
            report["application"] = json!({
                "file": application.path,
                "every_ms": application.every,
                "work_ms": baseline.work,
                "pause_ms": baseline.pause,
                "recovery_ms": baseline.recovery,
                "refused": Vec::from_iter(findings.refused.iter().map(ToString::to_string)),
            });
        }
        format!("{report:#}\n")
    }

    fn property_json(&self, property: Property) -> Value {
        let (judgement, summary) = self.judge(property);
        json!({
            "name": property.name(),
            "verdict": self.verdict(property).name(),
            "status": status(judgement),
            "summary": summary,
            "findings": self.examples_of(property).iter().map(|it| self.finding_json(it)).collect::<Vec<_>>(),
        })
    }

    fn defect_json(&self, found: &Found<'_>) -> Value {
        let example = found.shown[0];
        json!({
            "name": found.defect.to_string(),
            "status": found.standing.name(),
            "summary": found.defect.summary(),
            "repair": example.repair(Some(found.defect)).unwrap_or_else(|| found.defect.repair().to_owned()),
            "properties": found.properties,
            "faults": found.kinds,
            "schedule": example.schedule.to_string(),
            "command": self.options.repeat_command(&example.schedule),
            "timeline": timeline(&example.steps),
        })
    }

    fn finding_json(&self, example: &Example) -> Value {
        let violation = &example.violation;
        let mut finding = json!({
            "cause": violation.cause.name(),
            "defects": names(violation.defects()),
            "evidence": violation.evidence.iter().map(evidence).collect::<Vec<_>>(),
            "decides": self.rules().decides(&violation.class()),
            "faults": example.schedule.kinds(),
            "schedule": example.schedule.to_string(),
            "message": violation.message,
            "command": self.options.repeat_command(&example.schedule),
            "timeline": timeline(&example.steps[..example.violation_position()]),
        });
        if let (Property::Check(check), Some(failure)) = (violation.property, &example.failure) {
            finding["check"] = json!({
                "expected": check.expected(),
                "seen": failure.seen,
                "explanation": failure.explanation(example),
                "repair": failure.repair(example),
                "schedules": self.failing_schedules(example),
            });
        }
        finding
    }
}
