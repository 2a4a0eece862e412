//! The report for programs. `docs/reference/test.md` describes it.

use serde_json::{Value, json};

use super::{Group, Report, Status};
use crate::findings::Step;
use crate::property::Property;
use crate::schedule::{Kind, Schedule, name_of, worker_name};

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

impl Report {
    /// The report as JSON, with a trailing newline.
    pub fn json(&self) -> String {
        let (options, findings) = (&self.options, &self.findings);
        let is_search = options.schedule.is_none();
        let kinds = Kind::faults().filter(|it| is_search && options.tries(*it));
        let report = json!({
            "format": FORMAT,
            "command": options.command,
            "server": findings.server,
            "store": name_of(&self.options.store),
            "status": status(self.status()),
            "accept": options.accept.as_ref().map(name_of),
            "exit_code": self.status().exit_code(),
            "bounds": {
                "nodes": options.nodes,
                "lease_ms": options.lease,
                "workloads": options.workloads().iter().map(ToString::to_string).collect::<Vec<_>>(),
                "faults": options.schedule.as_ref().map_or(options.faults.into(), Schedule::fault_count),
                "kinds": kinds.map(|it| name_of(&it)).collect::<Vec<_>>(),
                "yields": if is_search { options.yields() } else { 0 },
                "rounds": options.rounds(),
                "permits": options.permits(),
                "horizon_leases": options.horizon,
                "seed": options.seed,
                "text": self.bounds(),
            },
            "schedules": {
                "run": self.schedules(),
                "over_budget": findings.over_budget,
                "diverged": findings.diverged.len(),
                "cut_short": findings.cut_short.len(),
                "stopped": findings.was_stopped,
                "digest": format!("{:016x}", findings.digest),
            },
            "lock_key": findings.traits.lock_key.as_deref().map(String::from_utf8_lossy),
            "warnings": self.warnings(),
            "properties": Property::all().map(|it| self.property_json(it)).collect::<Vec<_>>(),
            "timeline": findings.single_run.as_ref().map(|it| timeline(&it.timeline)),
        });
        format!("{report:#}\n")
    }

    fn property_json(&self, property: Property) -> Value {
        let (judgement, summary) = self.judge(property);
        json!({
            "name": property.name(),
            "verdict": self.verdict(property).name(),
            "status": status(judgement),
            "summary": summary,
            "findings": self.groups_of(property).iter().flat_map(|it| self.findings_json(it)).collect::<Vec<_>>(),
        })
    }

    fn findings_json(&self, group: &Group<'_>) -> Vec<Value> {
        let findings = group.examples.iter().map(|example| {
            json!({
                "cause": group.cause.name(),
                "decides": group.decides,
                "faults": example.schedule.kinds(),
                "schedule": example.schedule.to_string(),
                "message": example.message,
                "command": self.options.repeat_command(&example.schedule),
                "timeline": timeline(&example.timeline),
            })
        });
        findings.collect()
    }
}
