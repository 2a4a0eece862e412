//! With `--itf-dialect apalache`, each value has the type that the trace declares, as Apalache's reader requires.

use std::process::Command;

use serde_json::Value;

/// Splits at the separators outside brackets.
fn split(text: &str, separator: char) -> Vec<&str> {
    let mut depth = 0;
    let parts = text.split(|it| {
        depth += i32::from(matches!(it, '(' | '{')) - i32::from(matches!(it, ')' | '}'));
        it == separator && depth == 0
    });
    parts.map(str::trim).collect()
}

fn argument<'a>(ty: &'a str, constructor: &str) -> Option<&'a str> {
    ty.strip_prefix(constructor)?
        .strip_prefix('(')?
        .strip_suffix(')')
}

fn all(list: &Value, test: impl Fn(&Value) -> bool) -> bool {
    list.as_array().is_some_and(|it| it.iter().all(test))
}

fn has_type(value: &Value, ty: &str) -> bool {
    if let Some(fields) = ty.strip_circumfix('{', '}') {
        let fields = split(fields, ',');
        let has = |field: &&str| {
            let (name, ty) = field.split_once(": ").unwrap();
            has_type(&value[name], ty)
        };
        return value.as_object().unwrap().len() == fields.len() && fields.iter().all(has);
    }
    if let Some(tag) = value["tag"].as_str() {
        let mut cases = split(ty, '|')
            .into_iter()
            .filter_map(|it| argument(it, tag));
        return cases.any(|ty| has_type(&value["value"], ty));
    }
    match (ty, argument(ty, "Seq"), argument(ty, "Set")) {
        (_, Some(ty), _) => all(value, |it| has_type(it, ty)),
        (_, _, Some(ty)) => all(&value["#set"], |it| has_type(it, ty)),
        ("Str -> Str", ..) => all(&value["#map"], |pair| all(pair, Value::is_string)),
        ("Int", ..) => value["#bigint"].is_string(),
        ("Str", ..) => value.is_string(),
        ("UNIT", ..) => value.as_str().is_some_and(|it| it.ends_with("_OF_UNIT")),
        _ => panic!("unknown type {ty}"),
    }
}

fn is_well_typed(dialect: &str) -> bool {
    let output = Command::new(env!("CARGO_BIN_EXE_fencepost"))
        .args(["check", "--fencing", "off", "--set", "lock.servers=1"])
        .args(["--property", "lost-update", "--trace-format", "itf"])
        .args(["--itf-dialect", dialect])
        .output();
    let trace: Value = serde_json::from_slice(&output.unwrap().stdout).unwrap();
    let types = trace["#meta"]["varTypes"].as_object().unwrap();
    all(&trace["states"], |state| {
        let mut types = types.iter();
        types.all(|(name, ty)| has_type(&state[name], ty.as_str().unwrap()))
    })
}

#[test]
fn only_the_dialect_of_apalache_has_the_declared_types() {
    assert!(is_well_typed("apalache"));
    assert!(!is_well_typed("quint"));
}
