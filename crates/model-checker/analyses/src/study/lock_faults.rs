//! Study guide 5.2, 7.5 and 8: the failures of the lock service itself, which the guide names but does not run.
//!
//! Each section searches several variants of a built-in model and prints a table of their verdicts.
//! A *variant* is a named set of settings, and is given here as a pair of its label in the table
//! and its name. `broken` is the variant whose counterexample the section explains.

use fencepost_check::Search;
use fencepost_semantics::property::Property::{
    self, DoubleGrant, GrantOverlap, StaleOverwrite, TokenOrder,
};

use super::StudyError;
use super::body::Body;
use super::search::{SearchOptions, cause, violates};
use super::table::paragraph;

/// Section 5.2: tokens that come from a separate counter on each server.
pub(super) fn counters(searches: &SearchOptions<'_>) -> Result<Body, StudyError> {
    let introduction = "Three servers each count their own grants. A client's token is the highest count that it \
         gets, and the store compares tokens. These are the results of searching every execution, \
         with two attempts for each client:";
    let (model, broken) = ("independent-counters", "fenced");
    let variants = [("all servers", "in-step"), ("any of the servers", broken)];
    let (table, [all, some]) = searches.compare(
        model,
        "an attempt reaches",
        variants,
        &[TokenOrder, StaleOverwrite],
    )?;
    let example = example(&some, TokenOrder, model, broken);
    Ok(body(introduction, &table, &example).claim(
        "Tokens from independent counters can be out of order",
        violates(&some, TokenOrder) && !violates(&all, TokenOrder),
    ))
}

/// Section 7.5: servers whose clocks run fast or jump.
pub(super) fn clocks(searches: &SearchOptions<'_>) -> Result<Body, StudyError> {
    let introduction = "The guide's clocks are perfect. With other clocks, the lock itself can fail, even if no \
         client pauses. These are the results of searching every execution of Redlock on three \
         servers:";
    let (model, broken) = ("redlock", "clock-jump");
    let variants = [
        ("are exact", "as-specified"),
        ("run fast", "fast-clocks"),
        (
            "run fast, and clients allow for it",
            "fast-clocks-allowed-for",
        ),
        ("jump ahead, once on one server", broken),
    ];
    let (table, [exact, fast, _, jump]) = searches.compare(
        model,
        "the servers' clocks",
        variants,
        &[GrantOverlap, DoubleGrant],
    )?;
    let example = example(&jump, DoubleGrant, model, broken);
    Ok(body(introduction, &table, &example).claim(
        "Clock drift lets the lock grant overlapping leases",
        violates(&fast, GrantOverlap) && !violates(&exact, GrantOverlap),
    ))
}

/// Section 8: a server that forgets its leases in a restart.
pub(super) fn restarts(searches: &SearchOptions<'_>) -> Result<Body, StudyError> {
    let introduction = "The guide's servers never forget a lease. These are the results of searching every \
         execution of Redlock on three servers, with one restart and no pause:";
    let (model, broken) = ("redlock", "forgetful-restart");
    let variants = [
        ("responds immediately", broken),
        ("waits until its leases are over", "delayed-restart"),
    ];
    let (table, [at_once, _]) = searches.compare(
        model,
        "the restarted server",
        variants,
        &[GrantOverlap, DoubleGrant],
    )?;
    let example = example(&at_once, DoubleGrant, model, broken);
    Ok(body(introduction, &table, &example).claim(
        "A server that restarts empty can grant a held lock again",
        violates(&at_once, DoubleGrant),
    ))
}

fn body(introduction: &str, table: &str, example: &str) -> Body {
    Body::new(format!("{}\n{table}\n{example}", paragraph(introduction)))
}

/// The counterexample in words, and the command that draws it.
fn example(search: &Search, property: Property, model: &str, variant: &str) -> String {
    let Some(cause) = cause(search, property) else {
        return String::new();
    };
    format!(
        "{}  fencepost check {model} --variant {variant} --property {}\n",
        paragraph(&format!("{cause} To see the timeline, run:")),
        property.name()
    )
}
