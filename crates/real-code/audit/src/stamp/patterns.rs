//! The regular expressions that find timestamps. Each is compiled when it is first needed.
//!
//! They also match dates that the parser then rejects. Otherwise the time after such a date would be mistaken for a time without a
//! date.

use std::sync::LazyLock;

use regex::Regex;

use super::day::name_patterns;

const DAY: &str = r"\d\d?(?:st|nd|rd|th)?";

/// Matches a time of day up to its seconds, with the date before it if there is a date.
pub(super) static STAMP: LazyLock<Regex> = LazyLock::new(|| {
    let [month, weekday] = name_patterns();
    let whole = whole_date(&month);
    // The forms of a date that may be incomplete, such as `I0304` (klog), `3/4`, `Mar 4` and `4 Mar`.
    let other = format!(
        r"[IWEF]\d{{4}}|\d{{8}}|\d{{1,4}}[-/.]\d\d?(?:[-/.]\d{{1,4}})?|{month}(?: +|-){DAY}|\d\d?[- ]{month}|\d\d?[-/]{month}[-/]\d\d"
    );
    let date = format!(
        r"(?:{weekday},? +)?(?:(?:{whole})(?: {weekday}| at)?(?:[Tt]|[-_:,;|@\[\]\s]+)|(?:{other})(?:[T_]|,?\s+| @ ))"
    );
    // These forms, such as `2026 Mar 4` and `4 Mar 26`, count only at the start of a line or after a weekday. Elsewhere their first
    // number may be something else.
    let leading =
        format!(r"^\[?20\d\d {month} +{DAY} |(?:^\[?\d|\b{weekday},? +\d?)\d {month} \d\d ");
    compile(&format!(r"(?:{leading}|\b(?:{date})?)\d\d?:\d\d:\d\d"))
});

/// A date that follows its time.
pub(super) static LATER_DATE: LazyLock<Regex> = LazyLock::new(|| {
    let [month, weekday] = name_patterns();
    let whole = whole_date(&month);
    compile(&format!(
        r"^[-,|)\[\]\s]+(?:{weekday},? +)?(?:{whole})\b(?:[T ]\d\d?:)?"
    ))
});

/// The end of a text that has a date in another form or language.
pub(super) static OTHER_DATE: LazyLock<Regex> = LazyLock::new(|| {
    compile(
        r"(?:(?:^|[\s\[])20\d\d(?:[-/.][\dW]|[^[:ascii:]])|\d[-/.]20\d\d\b|\d\.?[-/ ][^\s\d][^\s\dA-Z]{2,}[-/ ]20\d\d\b)\S*(?:\s+\S+){0,3}\s*$",
    )
});

/// Matches the times that are accepted only in a field of their own, and not in free text: times without seconds, leading zeros or
/// colons.
pub(super) static SHORT_TIME: LazyLock<Regex> =
    LazyLock::new(|| compile(r"(\d\d?):(\d\d?)(?::(\d\d?))?|T(\d\d)(\d\d)(\d\d)"));

/// The pattern for a date that has a year of four digits, a month and a day. `month` is the pattern for the name of a month.
fn whole_date(month: &str) -> String {
    format!(
        r"\d{{4}}[-/._](?:\d\d?|{month})[-/._]\d\d?|\d\d?[-/.]\d\d?[-/.]\d{{4}}|{DAY}\.?[-/ ]{month},?[-/ ]\d{{4}}|{month} +{DAY},? \d{{4}}|[IWEF]?20\d{{6}}"
    )
}

/// Compiles a pattern in which `\d` and `\b` consider only ASCII characters.
fn compile(text: &str) -> Regex {
    let ascii = text.replace(r"\d", "[0-9]").replace(r"\b", r"(?-u:\b)");
    Regex::new(&ascii).expect("a valid pattern")
}
