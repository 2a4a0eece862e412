//! Reads `rate` and `drift`: the speeds at which a clock can run.
//!
//! A `Rate` is the fraction `own / of`: the clock advances by `own` while true time advances by `of`. In a model that counts ticks,
//! the clock's position within this cycle of `of` ticks is its *phase*. A *timed* model uses real durations instead of ticks.

use fencepost_document::fields::Field;
use fencepost_document::fraction::Fraction;
use fencepost_document::node::{Node, Value};
use fencepost_document::wording::quoted;
use fencepost_language::program::clocks::Rate;
use fencepost_language::settings::amount::Amount;

use super::Reader;
use crate::{keys, times};

/// The initial phase is one nondeterministic choice, which has at most 255 options.
const MAX_PHASES: usize = 255;

/// Reads `rate`, which is one rate or a list of rates.
pub(super) fn listed(reader: &mut Reader<'_>, field: &Field<'_>) -> Option<Vec<Rate>> {
    let mut rates: Vec<Rate> = Vec::new();
    for node in field
        .node
        .list()
        .unwrap_or(std::slice::from_ref(field.node))
    {
        let path = field.path.clone();
        let rate = rate(reader, &Field { path, node })?;
        if !rates.contains(&rate) {
            rates.push(rate);
        }
    }
    let phases = if reader.times.is_timed() {
        rates.len()
    } else {
        rates.iter().map(|rate| usize::from(rate.of)).sum()
    };
    if rates.is_empty() || phases > MAX_PHASES {
        let allowed = "a short list of at least one rate, such as `[\"7/8\", \"1\", \"9/8\"]`";
        reader.errors.push(field.must_be(allowed));
        return None;
    }
    Some(rates)
}

/// Reads one rate, such as `0.99`, `"9/8"`, `"speed/8"` or `"1 + drift"`.
fn rate(reader: &mut Reader<'_>, field: &Field<'_>) -> Option<Rate> {
    let is_timed = reader.times.is_timed();
    let value = match &field.node.value {
        Value::Text(text) => quotient(reader, field, text)?,
        Value::Whole(number) => Some(Fraction::from(*number)),
        _ => field.node.fraction(),
    };
    let rate = value.and_then(|it| represented(it, is_timed));
    if rate.is_none() {
        let range = if is_timed {
            keys::TIMED_RATE
        } else {
            keys::RATE
        };
        let error = field
            .must_be("a rate such as `\"9/8\"` or `0.99`")
            .note(format!(
                "a rate must be positive, and as a fraction its denominator can be at most {}",
                range.end()
            ));
        let is_too_fine = is_timed && value.is_some_and(|it| it > 0.into());
        reader.errors.push(error.help(is_too_fine.then_some(
            "for a smaller difference between clocks, use `drift`, as in `drift = \"10ppm\"`",
        )));
    }
    rate
}

/// Evaluates a rate that is written as a string. If both sides of the first `/` are whole numbers, that `/` separates the numerator
/// from the denominator, so `"speed + 1/8"` is `(speed + 1) / 8`.
///
/// Returns `None` after an error has been reported, and `Some(None)` for a division by 0.
#[allow(clippy::option_option, reason = "the caller reports a division by 0")]
fn quotient(reader: &mut Reader<'_>, field: &Field<'_>, text: &str) -> Option<Option<Fraction>> {
    let term = |text: &str| {
        let node = Node {
            value: Value::Text(text.to_string()),
            ..field.node.clone()
        };
        let path = field.path.clone();
        let amount = crate::evaluate::field(
            &Field { path, node: &node },
            &mut reader.decl.parameters.clone(),
        );
        amount
            .ok()
            .filter(|it| matches!(it, Amount::Number(number) if number.whole().is_some()))
    };
    let terms = text
        .split_once('/')
        .and_then(|(own, of)| term(own).zip(term(of)));
    let as_written = reader.fraction(field)?;
    Some(terms.map_or(Some(as_written), |(own, of)| {
        own.magnitude().over(of.magnitude())
    }))
}

fn represented(value: Fraction, is_timed: bool) -> Option<Rate> {
    let (own, of) = value.terms();
    let (own, of) = (u16::try_from(own).ok()?, u16::try_from(of).ok()?);
    // In ticks, each step of the denominator is a phase of the clock.
    let fits = is_timed || keys::RATE.contains(&of) && own <= 2 * keys::RATE.end();
    (own > 0 && fits).then_some(Rate { own, of })
}

/// Reads `drift`. For example, `drift = "1%"` gives the rates 0.99 and 1.01. A proof in a timed model covers all rates between the
/// two. In a model that counts ticks, the rate 1 is added to the list.
pub(super) fn of_drift(reader: &mut Reader<'_>, field: &Field<'_>) -> Option<Vec<Rate>> {
    let drift = match (&field.node.value, field.node.fraction()) {
        (Value::Text(text), _) if text.trim_start().starts_with('-') => None,
        (Value::Text(_) | Value::Whole(_), _) => Some(reader.fraction(field)?),
        (_, written) => written,
    };
    let one = Fraction::from(1);
    let ends = drift
        .filter(|it| (0.into()..one).contains(it))
        .and_then(|it| one.minus(it).zip(one.plus(it)));
    let Some((slowest, fastest)) = ends else {
        let allowed =
            "a fraction that is at least 0 and less than 100%, such as `\"1%\"` or `\"100ppm\"`";
        reader.errors.push(field.must_be(allowed));
        return None;
    };
    let is_timed = reader.times.is_timed();
    match represented(slowest, is_timed).zip(represented(fastest, is_timed)) {
        _ if slowest == fastest => Some(vec![Rate::TRUE]),
        Some((slow, fast)) if is_timed => Some(vec![slow, fast]),
        Some((slow, fast)) => Some(vec![slow, Rate::TRUE, fast]),
        None => {
            let rates = enclosing(slowest, fastest).filter(|_| is_timed);
            let path = quoted(&field.path);
            match rates {
                Some([slow, fast]) => reader
                    .times
                    .rounded
                    .push(format!("{path} is widened to rates from {slow} to {fast}")),
                None if is_timed => reader
                    .errors
                    .push(times::invalid(field, "it is too close to 100%")),
                None => reader.errors.push(
                    times::invalid(
                        field,
                        "in a model that counts ticks, it must be a fraction \
                         whose denominator is at most 100",
                    )
                    .help(["use a whole percentage, or set `time.step` and give each \
                             duration a unit"]),
                ),
            }
            rates.map(Vec::from)
        }
    }
}

/// Returns the narrowest range of representable rates that includes the range from `slowest` to `fastest`.
fn enclosing(slowest: Fraction, fastest: Fraction) -> Option<[Rate; 2]> {
    let nearest = |value: Fraction, is_above: bool| {
        let (numerator, denominator) = value.terms();
        let candidates = keys::TIMED_RATE.filter_map(|of| {
            let scaled = i128::from(numerator) * i128::from(of);
            let own = (scaled + i128::from(is_above) * i128::from(denominator - 1))
                / i128::from(denominator);
            Some(Rate {
                own: u16::try_from(own).ok().filter(|it| *it > 0)?,
                of,
            })
        });
        // The first of equal rates is in lowest terms.
        candidates.min_by(|a, b| {
            let order =
                (u32::from(a.own) * u32::from(b.of)).cmp(&(u32::from(b.own) * u32::from(a.of)));
            if is_above { order } else { order.reverse() }
        })
    };
    Some([nearest(slowest, false)?, nearest(fastest, true)?])
}
