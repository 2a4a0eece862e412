//! The JSON report of `margin`, specified in `docs/reference/margin.md`.

use fencepost_loader::Override;
use serde_json::{Value, json};

use super::inequality::{Reason, Term};
use super::{Margin, Verdict};
use crate::check::CheckResult;
use crate::report::{self, Invocation};

/// The format version. It increases when a field changes meaning or is removed, not when one is added.
const FORMAT: u32 = 1;

/// Renders the result as indented JSON with a trailing newline.
///
/// # Errors
/// If JSON serialisation fails.
pub fn json(margin: &Margin, invocation: &Invocation) -> Result<String, serde_json::Error> {
    let (plan, key) = (&margin.plan, &margin.plan.tunable);
    let intervals = margin
        .intervals()
        .into_iter()
        .map(|it| json!({ "verdict": it.verdict.word(), "from": it.from, "to": it.to }));
    let points = margin.points.keys().map(|&value| {
        json!({ "value": value, "verdict": margin.verdict(value).word(), "vacuous": margin.is_vacuous(value) })
    });
    let view = |check: &CheckResult| {
        let checks = std::slice::from_ref(check);
        let text = report::formats::json::report(checks, check.conclusion(), invocation)?;
        serde_json::from_str::<Value>(&text)
    };
    let edge = match margin.shown() {
        Some((value, [check])) => json!({ "value": value, "check": view(check)? }),
        _ => Value::Null,
    };
    let as_configured = match margin.configured_check() {
        Some(check) => json!({ "verdict": Verdict::reported(check).word(), "check": view(check)? }),
        None => Value::Null,
    };
    let mut tolerate = Value::Null;
    if let Some(remedies) = &margin.remedies {
        let (mut suggestions, mut rejected) = (Vec::new(), Vec::new());
        for it in &remedies.attempts {
            let list = if it.is_proved() {
                &mut suggestions
            } else {
                &mut rejected
            };
            list.push(json!({
                "key": it.key,
                "value": it.value,
                "set": it.setting(),
                "verdict": Verdict::reported(&it.check).word(),
                "check": it.is_proved().then(|| view(&it.check)).transpose()?,
            }));
        }
        let any_pause = margin
            .variant_for_any_pause()
            .map(|it| json!({ "variant": it.0.name, "property": it.1.name() }));
        tolerate = json!({
            "value": remedies.value,
            "verdict": Verdict::reported(&remedies.unchanged).word(),
            "suggestions": suggestions,
            "rejected": rejected,
            "any_pause": any_pause,
        });
    }
    let report = json!({
        "format": FORMAT,
        "fencepost": env!("CARGO_PKG_VERSION"),
        "exit_code": margin.conclusion().exit_code(),
        "model": plan.file.name,
        "variant": plan.variant,
        "set": Value::from_iter(plan.overrides.iter().map(Override::argument)),
        "key": key.key,
        "unit": key.is_duration.then_some("ns").or(key.is_fraction.then_some("ppm")),
        "configured": key.configured,
        "from": margin.range.from,
        "to": margin.range.to,
        "resolution": margin.range.resolution,
        "properties": margin.properties(),
        "monotone": plan.is_monotone,
        "summary": margin.summary(),
        "cut_off": margin.cut_off().map(|limit| limit.to_string()),
        "intervals": Value::from_iter(intervals),
        "points": Value::from_iter(points),
        "edge": edge,
        "reason": margin.reason.as_ref().map(reason),
        "tolerate": tolerate,
        "as_configured": as_configured,
        "warnings": Value::from_iter(margin.warnings()),
    });
    serde_json::to_string_pretty(&report).map(|text| text + "\n")
}

fn reason(reason: &Reason) -> Value {
    let term = |it: &Term| {
        json!({
            "key": it.key,
            "coefficient": it.coefficient.terms(),
            "value": it.value,
            "multiple_of": it.unit,
        })
    };
    match reason {
        Reason::Order(property) => json!({ "property": property.name(), "inequality": null }),
        Reason::Timing(it) => json!({
            "property": it.property.name(),
            "inequality": {
                "text": it.to_string(),
                "strict": it.is_strict,
                "terms": Value::from_iter(it.terms.iter().map(term)),
            },
        }),
    }
}
