//! Reads the `[[limit]]` tables, which say what values the real system accepts for the model's
//! parameters.
//!
//! The `rule` of a limit is a comparison, such as `2 * heartbeat < ttl`. A limit is *broken* if the
//! comparison is false for the configured values, which gives a warning and not an error.

use fencepost_document::SpecError;
use fencepost_document::fields::{Field, Fields};
use fencepost_document::wording::did_you_mean;
use fencepost_language::resolve::declaration::{Constant, Parameter};

use super::reader::Reader;
use crate::broken_limit::BrokenLimit;
use crate::evaluate::{EvalError, Relation};
use crate::{Warning, keys};

/// Validates all limits, and returns the limits that are broken.
pub(super) fn read_all(reader: &mut Reader<'_>, fields: &Fields<'_>) -> Vec<BrokenLimit> {
    let list = fields.optional("limit");
    let list = list.and_then(|it| reader.errors.take(it.list("tables; write `[[limit]]`")));
    let tables = list.unwrap_or_default().iter();
    tables
        .filter_map(|table| {
            let fields = reader.fields("limit", table, keys::LIMIT)?;
            let broken = read(reader, &fields);
            reader.errors.take(broken)?
        })
        .collect()
}

/// Reads one limit, and evaluates it with the parameters of each client until a client breaks it.
/// Returns `None` if the limit holds or does not apply.
fn read(reader: &Reader<'_>, fields: &Fields<'_>) -> Result<Option<BrokenLimit>, SpecError> {
    let field = fields.required("rule")?;
    let (rule, place) = (field.text()?, &field.node.place);
    let invalid = |why: EvalError| SpecError::at(place, "invalid limit", why.what).help(why.help);
    let relation = Relation::parse(rule, &reader.decl.parameters).map_err(invalid)?;
    let reason = fields.optional("reason").map(|it| it.text()).transpose()?;
    let when = fields.optional("when");
    let when = when.map(|it| flag(reader, &it)).transpose()?;
    // A rule with a real duration does not apply to a model that counts time in ticks.
    if relation.has_duration() && !reader.times.is_timed() {
        return Ok(None);
    }
    for copy in reader.decl.clients.iter().flat_map(|it| &it.copies) {
        // A client's own parameters come first, so they hide those of the model.
        let mut scope = [&copy.parameters[..], &reader.decl.parameters].concat();
        if when.and_then(|it| value(&scope, it)) == Some(&Constant::YesNo(false)) {
            continue;
        }
        let message = match relation.holds(&mut scope) {
            Ok(true) => continue,
            Ok(false) => {
                let setting = |name| Some(format!("{name} = {}", value(&scope, name)?.amount()?));
                let values = Vec::from_iter(relation.parameters().filter_map(setting)).join(", ");
                let reason = reason.map(|it| format!(": {it}")).unwrap_or_default();
                format!("the limit `{rule}` is broken by {values}{reason}")
            }
            // A rule that cannot be evaluated is an error only in a model without overrides
            // (`as_written`) and without other errors. After another error, a parameter can be a
            // placeholder.
            Err(why) if reader.as_written && reader.errors.is_empty() => return Err(invalid(why)),
            Err(why) => format!("the limit `{rule}` cannot be checked: {}", why.what),
        };
        let (line, column) = place.line_and_column();
        return Ok(Some(BrokenLimit {
            rule: rule.to_owned(),
            reason: reason.map(str::to_owned),
            parameters: relation
                .parameters()
                .chain(when)
                .map(str::to_owned)
                .collect(),
            warning: Warning {
                origin: place.text().origin.clone(),
                line,
                column,
                message,
            },
        }));
    }
    Ok(None)
}

fn value<'a>(scope: &'a [Parameter], name: &str) -> Option<&'a Constant> {
    scope.iter().find(|it| it.name == name).map(|it| &it.value)
}

/// Reads the key `when`, which names a boolean parameter. The limit does not apply if that
/// parameter is false.
fn flag<'a>(reader: &Reader<'_>, field: &Field<'a>) -> Result<&'a str, SpecError> {
    let (name, all) = (field.text()?, reader.decl.parameters.iter());
    let flags = all.filter(|it| matches!(it.value, Constant::YesNo(_)));
    let flags = Vec::from_iter(flags.map(|it| it.name.as_str()));
    flags.contains(&name).then_some(name).ok_or_else(|| {
        let error = field.must_be("the name of a parameter that is `true` or `false`");
        error.help(did_you_mean(name, flags))
    })
}
