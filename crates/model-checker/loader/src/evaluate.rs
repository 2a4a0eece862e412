//! Recursive-descent evaluator for arithmetic in TOML values, such as `quorum = "wait-for + 1"`.
//!
//! A name in an expression is a *parameter*, which the model's `[parameter]` table declares. A
//! result is an `Amount`, which is a number or a duration. This file also evaluates the comparisons
//! in `[[limit]]` tables.

use fencepost_document::SpecError;
use fencepost_document::characters::with_plain_spaces;
use fencepost_document::collections::IntoTree;
use fencepost_document::duration;
use fencepost_document::fields::Field;
use fencepost_document::fraction::Fraction;
use fencepost_document::help::Help;
use fencepost_document::node::Value;
use fencepost_document::wording::{did_you_mean, listed, quoted};
use fencepost_language::resolve::declaration::Parameter;
use fencepost_language::settings::amount::Amount;
use fencepost_language::syntax::hints::minus;

#[derive(Debug, PartialEq, Eq)]
pub(super) struct EvalError {
    pub what: String,
    pub help: Option<Help>,
}

/// The deepest nesting of parentheses, which bounds the recursion.
const MAX_DEPTH: usize = 32;

const COMPARISONS: [&str; 5] = ["<", "<=", "=", ">=", ">"];

/// Evaluates a number, or an expression in a string.
pub(super) fn field(field: &Field<'_>, parameters: &mut [Parameter]) -> Result<Amount, SpecError> {
    if let Some(fraction) = field.node.fraction() {
        return Ok(Amount::Number(fraction));
    }
    match &field.node.value {
        Value::Whole(number) => Ok(Amount::number(*number)),
        Value::Text(text) => expression(text, parameters).map_err(|why| {
            let title = format!("{} cannot be evaluated", quoted(&field.path));
            SpecError::at(&field.node.place, title, why.what).help(why.help)
        }),
        _ => Err(field.must_be("a whole number, or a parameter in quotes")),
    }
}

/// Evaluates an expression and marks its parameters as used.
fn expression(text: &str, parameters: &mut [Parameter]) -> Result<Amount, EvalError> {
    // Expressions do not have a unary minus, so a negative duration goes directly to the parser of
    // durations.
    if text.trim().starts_with('-') && duration::has_unit(text) {
        return literal(text);
    }
    evaluate(&tokens(text)?, parameters, Amount::apply)
}

/// Applies `+`, `-`, `*` or `/`.
type Arithmetic = fn(Amount, &str, Amount) -> Result<Amount, String>;

fn evaluate(
    tokens: &[String],
    parameters: &mut [Parameter],
    apply: Arithmetic,
) -> Result<Amount, EvalError> {
    let mut evaluator = Evaluator {
        tokens,
        parameters,
        apply,
        depth: 0,
    };
    let value = evaluator.sum()?;
    match evaluator.tokens.first() {
        None => Ok(value),
        Some(token) => Err(error(format!(
            "{} is not expected at this place in the expression",
            quoted(token)
        ))),
    }
}

/// A chain of comparisons, such as `2 * tick <= session <= 20 * tick`.
pub(super) struct Relation<'a> {
    /// The tokens of each expression.
    sides: Vec<Vec<String>>,
    /// The comparison between each expression and the next.
    signs: Vec<&'a str>,
}

impl<'a> Relation<'a> {
    /// Checks the syntax and the names, but not the units, which differ between configurations.
    pub(super) fn parse(text: &'a str, parameters: &[Parameter]) -> Result<Self, EvalError> {
        let (mut sides, mut signs, mut rest) = (Vec::new(), Vec::new(), text);
        while let Some(start) = rest.find(['<', '>', '=']) {
            let after = rest[start..].trim_start_matches(['<', '>', '=']);
            sides.push(tokens(&rest[..start])?);
            signs.push(&rest[start..rest.len() - after.len()]);
            rest = after;
        }
        sides.push(tokens(rest)?);
        if signs.is_empty() || signs.iter().any(|it| !COMPARISONS.contains(it)) {
            return Err(EvalError {
                what: format!("expected a comparison with {}", listed(COMPARISONS, "or")),
                help: Some(
                    "write a rule such as `10s <= ttl <= 1h` or `2 * heartbeat < ttl`".into(),
                ),
            });
        }
        // A comparison alone does not count as a use of a parameter.
        let mut parameters = parameters.to_vec();
        // Only the syntax and the names are checked, so the arithmetic is replaced by a function that cannot fail.
        for side in &sides {
            evaluate(side, &mut parameters, |left, _, _| Ok(left))?;
        }
        let relation = Relation { sides, signs };
        if relation.parameters().next().is_none() {
            return Err(error("the rule does not mention any parameter"));
        }
        Ok(relation)
    }

    /// The names of the parameters in the relation, each once.
    pub(super) fn parameters(&self) -> impl Iterator<Item = &str> {
        let tokens = self.sides.iter().flatten().map(String::as_str);
        tokens
            .filter(|it| it.starts_with(char::is_alphabetic))
            .into_set()
            .into_iter()
    }

    /// Whether the relation contains a literal duration, such as `10s`.
    pub(super) fn has_duration(&self) -> bool {
        let mut tokens = self.sides.iter().flatten();
        tokens.any(|it| duration::parse(it).is_ok() && duration::has_unit(it))
    }

    pub(super) fn holds(&self, parameters: &mut [Parameter]) -> Result<bool, EvalError> {
        let mut holds = true;
        for ([left, right], sign) in self.sides.array_windows().zip(&self.signs) {
            let left = evaluate(left, parameters, Amount::apply)?;
            let right = evaluate(right, parameters, Amount::apply)?;
            let difference = left.apply("-", right);
            // An error about the subtraction is reworded to quote the comparison that the user
            // wrote.
            let difference =
                difference.map_err(|why| error(why.replace(" - ", &format!(" {sign} "))))?;
            // The sign of the difference's numerator gives the order of the two sides. A comparison
            // holds if it contains the character for that order: `<=` holds for `<` and for `=`.
            holds &= sign.contains(match difference.magnitude().terms().0 {
                ..0 => '<',
                0 => '=',
                1.. => '>',
            });
        }
        Ok(holds)
    }
}

fn error(what: impl Into<String>) -> EvalError {
    EvalError {
        what: what.into(),
        help: None,
    }
}

/// Splits an expression into words, numbers and operators. A hyphen between letters belongs to a word.
fn tokens(text: &str) -> Result<Vec<String>, EvalError> {
    let characters: Vec<char> = with_plain_spaces(text).chars().collect();
    let mut tokens = Vec::new();
    let mut place = 0;
    while let Some(&first) = characters.get(place) {
        let rest = &characters[place..];
        let length = if first.is_ascii_alphabetic() {
            word(rest)
        } else if first.is_ascii_digit() {
            numeral(rest)
        } else if "+-*/()".contains(first) || first == ' ' {
            1
        } else {
            return Err(error(format!(
                "{} is not expected at this place in the expression",
                quoted(&first.to_string())
            )));
        };
        if first != ' ' {
            tokens.push(rest[..length].iter().collect());
        }
        place += length;
    }
    Ok(tokens)
}

/// The length of a number, or of a duration or a percentage, which may contain spaces.
fn numeral(characters: &[char]) -> usize {
    let run = characters
        .iter()
        .take_while(|c| c.is_alphanumeric() || ".% ".contains(**c));
    if run.clone().any(|c| c.is_alphabetic() || *c == '%') {
        run.count()
    } else {
        run.take_while(|c| **c != ' ').count()
    }
}

fn literal(text: &str) -> Result<Amount, EvalError> {
    if duration::has_unit(text) {
        return duration::parse(text).map(Amount::duration).map_err(error);
    }
    let number = Fraction::parse(text).map(Amount::Number);
    number.ok_or_else(|| {
        error(format!(
            "{} is not a valid number, or is too large",
            quoted(text)
        ))
    })
}

/// The length of the word at the start.
fn word(characters: &[char]) -> usize {
    let belongs = |place: usize| match characters.get(place) {
        Some('-') => characters
            .get(place + 1)
            .is_some_and(char::is_ascii_alphanumeric),
        Some(character) => character.is_ascii_alphanumeric() || *character == '_',
        None => false,
    };
    (0..).take_while(|place| belongs(*place)).count()
}

struct Evaluator<'a> {
    /// The tokens that have not been read yet.
    tokens: &'a [String],
    parameters: &'a mut [Parameter],
    apply: Arithmetic,
    /// The number of open parentheses.
    depth: usize,
}

impl Evaluator<'_> {
    fn sum(&mut self) -> Result<Amount, EvalError> {
        let mut value = self.product()?;
        while let Some(sign) = self.next_of(&["+", "-"]) {
            value = (self.apply)(value, &sign, self.product()?).map_err(error)?;
        }
        Ok(value)
    }

    fn product(&mut self) -> Result<Amount, EvalError> {
        let mut value = self.atom()?;
        while let Some(sign) = self.next_of(&["*", "/"]) {
            value = (self.apply)(value, &sign, self.atom()?).map_err(error)?;
        }
        Ok(value)
    }

    fn atom(&mut self) -> Result<Amount, EvalError> {
        let Some((token, rest)) = self.tokens.split_first() else {
            return Err(error("a number or a parameter is missing at the end"));
        };
        self.tokens = rest;
        match token.as_str() {
            "(" => self.in_parentheses(),
            name if name.starts_with(|c: char| c.is_ascii_alphabetic()) => self.parameter(name),
            number if number.starts_with(|c: char| c.is_ascii_digit()) => literal(number),
            sign => Err(error(format!(
                "{} is not expected at this place in the expression",
                quoted(sign)
            ))),
        }
    }

    fn in_parentheses(&mut self) -> Result<Amount, EvalError> {
        self.depth += 1;
        if self.depth > MAX_DEPTH {
            return Err(error("the parentheses are nested too deeply"));
        }
        let value = self.sum()?;
        self.depth -= 1;
        match self.next_of(&[")"]) {
            Some(_) => Ok(value),
            None => Err(error("a `)` is missing")),
        }
    }

    fn parameter(&mut self, name: &str) -> Result<Amount, EvalError> {
        let Some(parameter) = self.parameters.iter_mut().find(|known| known.name == name) else {
            return Err(self.unknown(name));
        };
        parameter.used = true;
        let amount = parameter.value.amount();
        amount.ok_or_else(|| error(format!("the parameter {} is not a number", quoted(name))))
    }

    fn unknown(&self, name: &str) -> EvalError {
        let names = || self.parameters.iter().map(|known| known.name.as_str());
        let known = if self.parameters.is_empty() {
            "the file has no `[parameter]` table".to_string()
        } else {
            format!("the parameters are {}", listed(names(), "and"))
        };
        EvalError {
            what: format!("there is no parameter {}: {known}", quoted(name)),
            help: minus(name, |part| names().any(|known| known == part))
                .or_else(|| did_you_mean(name, names())),
        }
    }

    /// Consumes and returns the next token if it is one of `signs`.
    fn next_of(&mut self, signs: &[&str]) -> Option<String> {
        let (token, rest) = self.tokens.split_first()?;
        if !signs.contains(&token.as_str()) {
            return None;
        }
        self.tokens = rest;
        Some(token.clone())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use fencepost_language::resolve::declaration::Constant;

    fn number(text: &str, parameters: &mut [Parameter]) -> Result<i64, EvalError> {
        expression(text, parameters).map(|amount| match amount {
            Amount::Number(number) => number.whole().unwrap(),
            Amount::Duration(_) => panic!("{text} has no unit"),
        })
    }

    fn parameters() -> Vec<Parameter> {
        let parameter = |name: &str, value| Parameter {
            name: name.into(),
            value,
            one_of: None,
            place: 0,
            used: false,
        };
        vec![
            parameter("wait-for", Constant::Number(2)),
            parameter("ttl", Constant::Number(9)),
            parameter("fast", Constant::YesNo(true)),
        ]
    }

    #[test]
    fn evaluates_arithmetic() {
        let mut known = parameters();
        for (text, value) in [
            ("ttl", 9),
            ("wait-for + 1", 3),
            ("ttl*2 - (wait-for-1)", 17),
            ("ttl * 2 / 3", 6),
            ("2 + 3 * 4", 14),
            ("ttl / 2 * 4", 18),
            ("(ttl + 1) * 0.9", 9),
            ("200 * (1 - 1.5 %)", 197),
        ] {
            let found = number(text, &mut known);
            if text.contains("wait-for-1") {
                let what = found.unwrap_err().what;
                assert!(
                    what.starts_with("there is no parameter `wait-for-1`"),
                    "{what}"
                );
            } else {
                assert_eq!(found, Ok(value), "{text}");
            }
        }
        assert_eq!(number("ttl - (wait-for - 1)", &mut known), Ok(8));
        let used: Vec<_> = known.iter().map(|known| known.used).collect();
        assert_eq!(used, [true, true, false]);
    }

    #[test]
    fn invalid_expressions_are_explained() {
        for (text, why) in [
            ("", "missing"),
            ("1 +", "missing"),
            ("1.2.3", "not a valid number"),
            ("ttl / 0", "divides by zero"),
            ("(1", "`)` is missing"),
            ("1 2", "not expected at this place"),
            ("ttl = 1", "not expected at this place"),
            ("fast", "not a number"),
            ("9223372036854775807 + 1", "too large"),
            ("99999999999999999999", "too large"),
        ] {
            let what = number(text, &mut parameters()).unwrap_err().what;
            assert!(what.contains(why), "{text}: {what}");
        }
        let deep = "(".repeat(100_000);
        assert!(number(&deep, &mut parameters()).is_err());
        let help = number("tll", &mut parameters()).unwrap_err().help;
        assert_eq!(help.unwrap().text, "did you mean `ttl`?");
    }
}
