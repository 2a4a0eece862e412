//! The report section that lists single-setting fixes for each variant's violations.

use std::collections::{BTreeMap, BTreeSet};

use fencepost_semantics::property::PropertyId;
use fencepost_trace::escape::printable;

use super::options::wrapped;
use crate::check::{CheckResult, Fix, Verdicts, harm_first};

/// Empty unless the configurations are two or more variants of one model.
pub(super) fn section(configurations: &[&CheckResult]) -> String {
    let of_one_model = configurations
        .iter()
        .all(|check| check.plan.origin == configurations[0].plan.origin);
    if configurations.len() < 2 || !of_one_model {
        return String::new();
    }
    let known: Vec<_> = configurations
        .iter()
        .map(|check| Verdicts::found(check))
        .collect();
    let mut fixed = String::new();
    let mut unfixed: BTreeMap<PropertyId, usize> = BTreeMap::new();
    for (check, of) in configurations.iter().zip(&known) {
        let mut by_fixes = by_fixes(of, &known);
        for property in by_fixes.remove(&Vec::new()).unwrap_or_default() {
            *unfixed.entry(property).or_default() += 1;
        }
        if !by_fixes.is_empty() {
            let variant = check.plan.variant.as_deref().unwrap_or_default();
            fixed.push_str(&format!("  {}\n", printable(variant)));
            let mut lines = Vec::from_iter(&by_fixes);
            lines.sort_by_key(|(_, of)| of.iter().map(|id| (harm_first(*id), *id)).min());
            fixed.extend(lines.into_iter().map(|(fixes, of)| line(of, fixes)));
        }
    }
    if !fixed.is_empty() {
        let heading = "Violations that one setting fixes, as shown by another variant:\n";
        fixed.insert_str(0, heading);
    }
    fixed + &unfixed_line(&unfixed)
}

fn by_fixes(of: &Verdicts, others: &[Verdicts]) -> BTreeMap<Vec<Fix>, Vec<PropertyId>> {
    let mut by_fixes: BTreeMap<_, Vec<_>> = BTreeMap::new();
    for property in of.violated() {
        let fixes = of.fixes(property, others);
        by_fixes.entry(fixes).or_default().push(property);
    }
    by_fixes
}

/// `lost-update: fence = "reads" or "owner"`
fn line(properties: &[PropertyId], fixes: &[Fix]) -> String {
    let text = format!("{}: {}{}", names(properties), in_words(fixes), price(fixes));
    wrapped(&printable(&text), "    ", "      ") + "\n"
}

fn names(properties: &[PropertyId]) -> String {
    let mut properties = properties.to_vec();
    properties.sort_by_key(|id| harm_first(*id));
    let names: Vec<_> = properties.iter().map(|it| it.name()).collect();
    names.join(", ")
}

/// `, but then work-done is violated`
pub(super) fn price(fixes: &[Fix]) -> String {
    match fixes.first().map(|fix| &fix.price[..]) {
        None | Some([]) => String::new(),
        Some([only]) => format!(", but then {} is violated", only.name()),
        Some(several) => format!(", but then {} are violated", names(several)),
    }
}

/// Groups values by key: `fence = "reads" or "owner", or drift = 1`.
pub(super) fn in_words(fixes: &[Fix]) -> String {
    let changes = fixes.iter().map(|fix| &fix.change);
    let keys = changes.clone().map(|change| change.key.as_str());
    let keys: BTreeSet<&str> = keys.collect();
    let of_key = |key: &str| {
        let values = changes.clone().filter(|change| change.key == key);
        let values: Option<Vec<_>> = values.map(|change| change.value.as_deref()).collect();
        match values {
            Some(values) => format!("{key} = {}", values.join(" or ")),
            None => format!("no {key}"),
        }
    };
    let fixes: Vec<_> = keys.into_iter().map(of_key).collect();
    fixes.join(", or ")
}

fn unfixed_line(unfixed: &BTreeMap<PropertyId, usize>) -> String {
    if unfixed.is_empty() {
        return String::new();
    }
    let name = |(property, count): (&PropertyId, &usize)| match count {
        1 => property.name().to_string(),
        count => format!("{} (in {count} variants)", property.name()),
    };
    let mut unfixed = Vec::from_iter(unfixed);
    unfixed.sort_by_key(|(id, _)| harm_first(**id));
    let names: Vec<_> = unfixed.into_iter().map(name).collect();
    let line = format!(
        "Not fixed by any variant with the same faults and one other setting: {}",
        names.join(", ")
    );
    wrapped(&line, "", "  ") + "\n"
}
