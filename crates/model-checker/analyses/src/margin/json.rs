//! The JSON report of `margin`, specified in `docs/margin.schema.json`.
//!
//! `margin` varies one setting, the *key*, to find where the verdict changes. A *point* is a value with its verdict, and the *edge*
//! is the value whose check the report shows. A *remedy* is a change of settings that was tried against the violation.

use fencepost_check::CheckResult;
use fencepost_loader::Override;
use fencepost_report::{self as report, Invocation};
use serde_json::{Value, json};

use super::inequality::{Reason, Term};
use super::remedy::Remedies;
use super::verdict::Verdict;
use super::{Margin, Plan};

/// The format version. It increases when a field changes meaning or is removed, not when one is added.
const FORMAT: u32 = 1;

/// Renders the result as indented JSON with a trailing newline.
///
/// # Errors
/// If JSON serialisation fails.
pub fn json(margin: &Margin, invocation: &Invocation) -> Result<String, serde_json::Error> {
    let mut report = report(margin, invocation)?;
    report["work"] = json!(margin.meter.total());
    serde_json::to_string_pretty(&report).map(|text| text + "\n")
}

fn report(margin: &Margin, invocation: &Invocation) -> serde_json::Result<Value> {
    let (plan, key) = (&margin.plan, &margin.plan.tunable);
    let intervals = margin
        .intervals()
        .into_iter()
        .map(|it| json!({ "verdict": it.verdict.word(), "from": it.from, "to": it.to }));
    let points = margin.points.keys().map(|&value| {
        json!({ "value": value, "verdict": margin.verdict(value).word(), "vacuous": margin.verdict(value) == Verdict::Vacuous })
    });
    let view = |check| view(check, invocation);
    let edge = match margin
        .shown()
        .and_then(|it| margin.checks.get_key_value(&it))
    {
        Some((value, check)) => json!({ "value": value, "check": view(check)? }),
        _ => Value::Null,
    };
    let as_configured = match margin.configured_check() {
        Some(check) => json!({ "verdict": Verdict::of(check).word(), "check": view(check)? }),
        None => Value::Null,
    };
    let mut tolerate = Value::Null;
    if let Some(it) = &margin.tolerance {
        let any_pause = plan
            .variant_for_any_pause()
            .map(|it| json!({ "variant": it.0.name, "property": it.1.name() }));
        tolerate = remedies(&it.remedies, plan, invocation)?;
        tolerate["value"] = json!(it.value);
        tolerate["verdict"] = json!(Verdict::of(&it.unchanged).word());
        tolerate["any_pause"] = json!(any_pause);
    }
    let cause = match &margin.cause {
        Some(it) => json!({
            "value": it.value,
            "property": it.property.name(),
            "faults": Value::from_iter(it.faults.iter().map(|it| it.key.as_str())),
            "remedies": it.remedies.as_ref().map(|it| remedies(it, plan, invocation)).transpose()?,
        }),
        None => Value::Null,
    };
    Ok(json!({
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
        "explanation_cut_off": margin.explanation_cut_off.map(|limit| limit.to_string()),
        "intervals": Value::from_iter(intervals),
        "points": Value::from_iter(points),
        "edge": edge,
        "reason": margin.reason.as_ref().map(|it| reason(it, plan)),
        "cause": cause,
        "data": margin.data.as_ref().map(|it| report(it, invocation)).transpose()?,
        "tolerate": tolerate,
        "as_configured": as_configured,
        "warnings": Value::from_iter(margin.warnings()),
    }))
}

/// Returns the JSON report of one check, as `fencepost check` would write it.
fn view(check: &CheckResult, invocation: &Invocation) -> serde_json::Result<Value> {
    serde_json::from_str(&report::formats::json::report(
        report::Results::of_model(check),
        invocation,
    )?)
}

/// Sorts the attempted remedies into three lists. A changed duration is a suggestion if it was proved safe, and is otherwise
/// rejected. Any other change is an alternative.
fn remedies(
    remedies: &Remedies,
    plan: &Plan,
    invocation: &Invocation,
) -> serde_json::Result<Value> {
    let (mut suggestions, mut rejected, mut alternatives) = (Vec::new(), Vec::new(), Vec::new());
    for it in &remedies.attempts {
        let check = it
            .is_proved()
            .then(|| view(&it.check, invocation))
            .transpose()?;
        let mut entry = json!({
            "set": it.settings,
            "not_configurable": plan.not_configurable(it),
            "verdict": Verdict::of(&it.check).word(),
            "check": check,
        });
        let Some((value, threshold)) = &it.duration else {
            entry["variant"] = json!(it.variant);
            alternatives.push(entry);
            continue;
        };
        entry["key"] = json!(threshold.key);
        entry["value"] = json!(value);
        entry["set"] = json!(it.settings[0]);
        if it.is_proved() {
            suggestions.push(entry);
        } else {
            rejected.push(entry);
        }
    }
    let forbidden = remedies.forbidden.iter();
    let forbidden =
        forbidden.map(|(set, it)| json!({ "set": set, "rule": it.rule, "reason": it.reason }));
    Ok(json!({
        "suggestions": suggestions,
        "rejected": rejected,
        "alternatives": alternatives,
        "beyond_limits": Value::from_iter(forbidden),
        "incomplete": remedies.is_incomplete,
    }))
}

fn reason(reason: &Reason, plan: &Plan) -> Value {
    let term = |it: &Term| {
        json!({
            "key": it.key,
            "coefficient": it.coefficient().terms(),
            "value": it.value,
            "multiple_of": it.unit,
        })
    };
    match reason {
        Reason::Order(property) => json!({ "property": property.name(), "inequality": null }),
        Reason::Timing(it) => json!({
            "property": it.property.name(),
            "inequality": {
                "text": it.exact(),
                "simplified": it.simplified(plan).in_names,
                "strict": it.is_strict,
                "terms": Value::from_iter(it.terms.iter().map(term)),
            },
        }),
    }
}
