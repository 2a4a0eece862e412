//! Hints that translate syntax from other programming languages, for error messages.

use fencepost_document::help::{Change, Help};

/// If the text starts with a C-style operator, returns that operator and the keywords that the model language uses instead.
pub(crate) fn operator(text: &str) -> Option<(&'static str, &'static [&'static str])> {
    const OPERATORS: [(&str, &[&str]); 5] = [
        ("==", &["is"]),
        ("!=", &["is", "not"]),
        ("&&", &["and"]),
        ("||", &["or"]),
        ("!", &["not"]),
    ];
    OPERATORS
        .into_iter()
        .find(|(sign, _)| text.starts_with(sign))
}

pub(crate) const FAILED_CALL: &str =
    "to find out why a call failed, test `call was refused` or `call timed out` after the call";

/// Returns the help for a word that other languages have, but the model language does not.
pub(crate) fn instead_of(word: &str) -> Option<Help> {
    Some(match word {
        "true" => Help::write("yes"),
        "false" => Help::write("no"),
        "null" | "nil" | "undefined" => Help::write("none"),
        "bool" | "boolean" => Help::write("yes/no"),
        "number" | "int" | "integer" | "nat" | "uint" => {
            "write the type of a number as a range, such as `0..9`".into()
        }
        "elif" | "elsif" | "elseif" => Help::write("else if"),
        "goto" => Help::write("go to"),
        "while" => "use `loop` with `break`, or `wait until`".into(),
        "then" | "do" | "begin" | "end" => Help::new(
            Change::Remove,
            "leave out this word: blocks are marked by indentation",
            &[word],
        ),
        "sleep" => Help::write("wait"),
        "exit" => Help::write("stop"),
        "refused" | "refusal" | "timeout" | "timed-out" | "timed_out" | "timedout" => {
            FAILED_CALL.into()
        }
        "let" | "var" | "const" => Help::new(
            Change::Remove,
            "leave out this word: assigning to a new name declares a local variable",
            &[word],
        ),
        "def" | "func" | "function" | "fn" | "method" => {
            "write `operation` for a request that a service handles, or `procedure` for code \
             that is used in several places"
                .into()
        }
        _ => return None,
    })
}

/// Returns the hint for an unknown name that was probably meant as a subtraction. For example, `ttl-1` is one name, because names
/// can contain hyphens. The part before the hyphen must be a known name, and the part after it must be a known name or a number.
pub fn minus(name: &str, is_known: impl Fn(&str) -> bool) -> Option<Help> {
    let is_value = |part: &str| is_known(part) || part.parse::<u32>().is_ok();
    let hyphens = name.match_indices('-').map(|(at, _)| at);
    let parts = hyphens.map(|at| (&name[..at], &name[at + 1..]));
    let (one, other) = parts
        .into_iter()
        .find(|(one, other)| is_known(one) && is_value(other))?;
    Some(Help::replace(
        "a hyphen is part of a name; to subtract, put spaces around it: `{}`",
        &[&format!("{one} - {other}")],
    ))
}

#[cfg(test)]
mod tests {
    use crate::parse;

    fn hints(line: &str) -> Vec<String> {
        let (_, errors) = parse(&format!("operation x\n  {line}\n    return\n"));
        errors
            .into_iter()
            .flat_map(|error| error.help)
            .map(|it| it.text)
            .collect()
    }

    #[test]
    fn foreign_syntax_gets_a_hint() {
        let pairs = [
            ("if a && b", "write `and`"),
            ("if a || b", "write `or`"),
            ("if !a", "write `not`"),
            (
                "if a = b",
                "`=` is an assignment; to compare two values, write `is`",
            ),
            (
                "if a:",
                "leave out the colon: blocks are marked by indentation",
            ),
            ("loop:", "leave out the colon"),
            ("if a // why", "a comment begins with `#`"),
            ("while a", "use `loop` with `break`, or `wait until`"),
        ];
        for (line, hint) in pairs {
            assert_eq!(
                hints(line).first().map(String::as_str),
                Some(hint),
                "{line}"
            );
        }
    }

    #[test]
    fn a_minus_without_spaces_gets_a_hint() {
        let known = |part: &str| ["ttl", "retry-period", "drift"].contains(&part);
        let hint = |name| super::minus(name, known).map(|it| it.text);
        assert_eq!(
            hint("ttl-1").as_deref(),
            Some("a hyphen is part of a name; to subtract, put spaces around it: `ttl - 1`")
        );
        assert_eq!(
            hint("retry-period-drift").as_deref(),
            Some(
                "a hyphen is part of a name; to subtract, put spaces around it: \
                 `retry-period - drift`"
            )
        );
        assert_eq!(hint("time-to-live"), None);
    }
}
