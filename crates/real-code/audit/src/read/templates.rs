//! Fills in the messages that Logback and Serilog write as a template, with its values beside it.
//!
//! Logback's JSON has the template in `message` and the values in the array `arguments`. Serilog has the template in `@mt`, and each
//! value in a field of its own.

use std::borrow::Cow;

use serde_json::Value;

use super::entries::Scalar;

/// The path of a field, such as `log.message`, and its value.
type Entry<'a> = (Cow<'a, str>, Scalar<'a>);

/// Fills the template among the fields of one level of nesting.
pub(super) fn fill(entries: &mut [Entry<'_>]) {
    let is_named = |name: &str| entries.iter().position(|(path, _)| path.ends_with(name));
    let field = |outer: &str, key: &str| {
        entries
            .iter()
            .position(|(path, _)| path.strip_prefix(outer) == Some(key))
    };
    if let Some(arguments) = is_named("arguments")
        && let (path, Scalar::Array(values)) = &entries[arguments]
        && let Some(index) = field(path.trim_end_matches("arguments"), "message")
        && let Scalar::Text(template) = &entries[index].1
        && let Ok(values) = serde_json::from_str(values)
    {
        entries[index].1 = Scalar::Text(in_order(template, values).into());
        // An argument can contain `{}`, so each is used only once.
        entries[arguments].1 = Scalar::Absent;
    } else if let Some(index) = is_named("@mt")
        && let (path, Scalar::Text(template)) = &entries[index]
    {
        let outer = path.trim_end_matches("@mt");
        let filled = by_name(template, |name| Some(entries[field(outer, name)?].1.text()));
        entries[index].1 = Scalar::Text(filled.into());
    }
}

/// Each `{}` stands for the next value, unless a backslash precedes it.
fn in_order(template: &str, values: Vec<Value>) -> String {
    let (mut values, mut parts) = (values.into_iter(), template.split("{}"));
    let mut message = parts.next().unwrap_or_default().to_owned();
    for part in parts {
        match (!message.ends_with('\\')).then(|| values.next()).flatten() {
            Some(Value::String(text)) => message += &text,
            Some(value) => message += &value.to_string(),
            None => message += "{}",
        }
        message += part;
    }
    message
}

/// `{Name}`, `{@Name}` and `{Name:l}` stand for the field `Name`.
fn by_name<'a>(template: &str, value: impl Fn(&str) -> Option<Cow<'a, str>>) -> String {
    /// The most placeholders that are filled. Without a limit, a template could repeat a long value any number of times.
    const MOST_VALUES: usize = 32;
    let mut parts = template.splitn(MOST_VALUES + 1, '{');
    let mut message = parts.next().unwrap_or_default().to_owned();
    for part in parts {
        let filled = part.split_once('}').and_then(|(hole, rest)| {
            let name = hole
                .trim_start_matches(['@', '$'])
                .split([':', ','])
                .next()?;
            Some((value(name)?, rest))
        });
        let (text, rest) = filled.unwrap_or(("{".into(), part));
        message.extend([&*text, rest]);
    }
    message
}
