//! The expression language of `--formula`, which predicts the cells that violate a property.
//!
//! It has integers, axis names, `+ - * /`, `min`, `max`, comparisons, `and`, `or`, `not` and
//! parentheses, so evaluation always terminates. See `docs/reference/sweep.md`.

mod error;
mod evaluate;
mod parse;
mod resolve;
mod tree;

use std::sync::Arc;

use fencepost_document::{SourceText, SpecError};

use super::Axis;
use error::error_at;
use tree::Expr;

const MAX_LENGTH: usize = 1000;

/// A formula over the axes of a sweep.
#[derive(Clone, Debug)]
pub struct Formula {
    text: Arc<SourceText>,
    tree: Expr,
    axes: resolve::Positions,
}

impl Formula {
    /// Parses a formula over these axes.
    ///
    /// # Errors
    /// On a syntax error, an unknown axis or a type error.
    pub fn parse(argument: &str, axes: &[Axis]) -> Result<Formula, SpecError> {
        let text = SourceText::argument("--formula", argument);
        if argument.len() > MAX_LENGTH {
            let title = format!("a formula has at most {MAX_LENGTH} characters");
            return Err(error_at(
                &text,
                MAX_LENGTH..argument.len(),
                &title,
                "too long",
            ));
        }
        let tree = parse::parse(&text)?;
        let axes = resolve::condition(&text, axes, &tree)?;
        Ok(Formula { text, tree, axes })
    }

    /// Evaluates the formula, given one value per axis.
    ///
    /// # Errors
    /// On division by zero or 64-bit overflow.
    pub fn holds(&self, values: &[u16]) -> Result<bool, SpecError> {
        let value = evaluate::value(&self.tree, &self.axes, values);
        value.map(|it| it != 0).map_err(|eval_error| {
            let title = format!("{} in this cell: {values:?}", eval_error.what);
            error_at(&self.text, eval_error.span, &title, "here")
        })
    }

    /// The formula as it was written.
    #[must_use]
    pub fn argument(&self) -> &str {
        &self.text.content
    }
}

/// The axis's short name, quoted unless it is a plain identifier.
pub(super) fn name_of(axis: &Axis) -> String {
    let name = axis.short();
    if parse::is_plain_name(name) {
        name.to_string()
    } else {
        format!("\"{name}\"")
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    fn axes() -> Vec<Axis> {
        ["pause=1..40", "ttl=1..40"]
            .map(|axis| Axis::parse(axis).unwrap())
            .to_vec()
    }

    fn holds(formula: &str, pause: u16, ttl: u16) -> bool {
        let formula = Formula::parse(formula, &axes()).unwrap_or_else(|error| panic!("{error}"));
        formula.holds(&[pause, ttl]).unwrap()
    }

    fn error(formula: &str) -> SpecError {
        match Formula::parse(formula, &axes()) {
            Err(error) => error,
            Ok(formula) => formula.holds(&[1, 1]).unwrap_err(),
        }
    }

    #[test]
    fn formulas_evaluate_with_the_usual_precedence() {
        for (formula, pause, ttl, is_true) in [
            ("pause > max(12, ttl)", 13, 12, true),
            ("pause > max(12, ttl)", 12, 12, false),
            ("pause>=max( 12 ,ttl )-1", 11, 12, true),
            ("adversary.pauses.length = lock.ttl", 7, 7, true),
            ("\"lock.ttl\" == 7 and length != 7", 8, 7, true),
            ("not pause < 5 or ttl = 1", 5, 2, true),
            ("not (pause < 5 or ttl = 1)", 5, 1, false),
            ("pause < 5 or ttl = 1 and pause > 100", 4, 1, true),
            ("1 + 2 * pause - 3 = 8", 5, 1, true),
            ("10 - 3 - 2 = pause", 5, 1, true),
            ("-7 / 2 = -4", 1, 1, true),
            ("7 / 2 = 3 and -(-3) = 3", 1, 1, true),
            ("min(pause, ttl, 3) <= 2", 9, 2, true),
            ("max(pause) = 9", 9, 2, true),
            ("((((pause)))) > - - 8", 9, 2, true),
        ] {
            assert_eq!(holds(formula, pause, ttl), is_true, "{formula}");
        }
    }

    #[test]
    fn errors_underline_their_span() {
        for (formula, fragment, underlined) in [
            ("", "expected", ""),
            ("pause >", "expected", ""),
            ("pause > > 3", "expected", "> 3"),
            ("pause ttl", "expected", "ttl"),
            ("pause", "expected a condition", "pause"),
            ("pause + 1", "expected a condition", "pause + 1"),
            ("tll > 3", "did you mean `ttl`?", "tll"),
            ("1 < pause < 5", "`and`", "< 5"),
            ("(pause > 3) + 1 > 2", "a number", "(pause > 3)"),
            ("not pause", "expected a condition", "pause"),
            ("min() > 3", "expected", ") > 3"),
            ("(pause > 3", "expected", ""),
            ("pause > 3)", "expected", ")"),
            ("pause & ttl", "expected", "& ttl"),
            (
                "pause > 99999999999999999999",
                "expected",
                "99999999999999999999",
            ),
            ("3 / (pause - 1) > 1", "divides by zero", "3 / (pause - 1)"),
            (
                "9223372036854775807 + pause > 1",
                "64 bits",
                "9223372036854775807 + pause",
            ),
        ] {
            let error = error(formula);
            let message = error.to_string();
            assert!(message.contains(fragment), "{formula}: {message}");
            assert_eq!(&formula[error.span().unwrap()], underlined, "{message}");
        }
    }

    #[test]
    fn a_formula_too_long_or_too_deep_is_refused() {
        assert!(error(&"1+".repeat(600)).to_string().contains("at most"));
        let deep = format!("{}1{} = 1", "(".repeat(400), ")".repeat(400));
        assert!(error(&deep).to_string().contains("deep"));
        assert!(holds(&format!("{}pause = 1", "not ".repeat(240)), 1, 1));
    }

    #[test]
    fn a_name_that_both_axes_have_is_ambiguous() {
        let axes = ["A.arrives=0..3", "B.arrives=0..3"].map(|axis| Axis::parse(axis).unwrap());
        let error = Formula::parse("arrives > 3", &axes).unwrap_err();
        assert!(error.to_string().contains("A.arrives"), "{error}");
        let formula = Formula::parse("A.arrives > B.arrives", &axes).unwrap();
        assert!(formula.holds(&[3, 2]).unwrap());
    }

    fn any_formula() -> impl Strategy<Value = String> {
        let whole = prop_oneof![
            (0..50_u16).prop_map(|number| number.to_string()),
            Just("pause".to_string()),
            Just("lock.ttl".to_string()),
        ]
        .prop_recursive(4, 16, 2, |inner| {
            let op = prop::sample::select(vec!["+", "-", "*"]);
            prop_oneof![
                (inner.clone(), op, inner.clone()).prop_map(|(a, op, b)| format!("({a} {op} {b})")),
                (inner.clone(), inner.clone()).prop_map(|(a, b)| format!("max({a}, {b})")),
                (inner.clone(), inner.clone()).prop_map(|(a, b)| format!("min({a},{b})")),
                inner.prop_map(|a| format!("-{a}")),
            ]
        });
        let op = prop::sample::select(vec!["<", "<=", ">", ">=", "=", "!="]);
        let compare = (whole.clone(), op, whole).prop_map(|(a, op, b)| format!("{a} {op} {b}"));
        compare.prop_recursive(3, 8, 2, |inner| {
            prop_oneof![
                (inner.clone(), inner.clone()).prop_map(|(a, b)| format!("({a}) and ({b})")),
                (inner.clone(), inner.clone()).prop_map(|(a, b)| format!("{a} or {b}")),
                inner.prop_map(|a| format!("not ({a})")),
            ]
        })
    }

    proptest! {
        #[test]
        fn arbitrary_text_does_not_panic(text in ".{0,60}", pause in 0..50_u16) {
            if let Ok(formula) = Formula::parse(&text, &axes()) {
                let _ = formula.holds(&[pause, 3]);
            }
        }

        #[test]
        fn arbitrary_tokens_do_not_panic(
            words in prop::collection::vec(
                prop::sample::select(vec![
                    "pause", "ttl", "min(", "max(", "(", ")", ",", "+", "-", "*", "/", "<", ">=", "=",
                    "!=", "and", "or", "not", "0", "7", "\"", ".", " ", "é",
                ]),
                0..12,
            ),
        ) {
            let text = words.join(" ");
            if let Err(error) = Formula::parse(&text, &axes()) {
                let _ = error.render(true);
            }
        }

        #[test]
        fn not_inverts_any_formula(
            text in any_formula(), pause in 0..50_u16, ttl in 0..50_u16,
        ) {
            let negated = format!("not ({text})");
            prop_assume!(negated.len() <= MAX_LENGTH);
            let value = |text| Formula::parse(text, &axes()).unwrap().holds(&[pause, ttl]).ok();
            prop_assert_eq!(value(&negated), value(&text).map(|it| !it));
        }
    }
}
