//! Arguments and answers, and the correspondence between the model's counters and real tokens.
//!
//! A model numbers its fencing tokens with small *counters*, while a real server returns numbers of its own, such as revisions. The two
//! agree if they are in the same order. Only counters of the same *class* can be compared with each other.

use std::collections::BTreeMap;
use std::fmt;

use fencepost_language::program::ClassId;

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Value {
    None,
    Number(i64),
    /// A client's name or a unique id.
    Text(String),
    /// A counter of the model, with its class and its value. A real server returns a `Number` in its place.
    Counter(ClassId, u16),
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Answer {
    Accepted {
        /// A driver leaves out trailing results that have no real counterpart.
        results: Vec<Value>,
        /// The protected value, if the request read it.
        data: Option<String>,
    },
    Refused,
    /// The server did not respond.
    Silence,
}

impl Answer {
    pub(crate) const OK: Answer = Answer::Accepted {
        results: Vec::new(),
        data: None,
    };

    pub(crate) fn accepted_if(condition: bool) -> Answer {
        if condition {
            Answer::OK
        } else {
            Answer::Refused
        }
    }

    pub(crate) fn number(number: i64) -> Answer {
        Answer::results(vec![Value::Number(number)])
    }

    pub(crate) fn results(results: Vec<Value>) -> Answer {
        Answer::Accepted {
            results,
            data: None,
        }
    }

    pub(crate) fn data(data: String) -> Answer {
        Answer::Accepted {
            results: Vec::new(),
            data: Some(data),
        }
    }
}

/// The real token that a server returned for each counter value of the model.
#[derive(Default)]
pub(crate) struct Tokens(BTreeMap<(ClassId, u16), i64>);

impl Tokens {
    /// Replaces a counter by its real token, if that is known.
    pub(crate) fn translate(&self, value: &Value) -> Value {
        match *value {
            Value::Counter(class, count) => self.0.get(&(class, count)).copied().map(Value::Number),
            _ => None,
        }
        .unwrap_or_else(|| value.clone())
    }

    /// Compares two answers and records their tokens, which must be in the same order as the model's counters.
    pub(crate) fn agree(&mut self, model: &Answer, real: &Answer) -> bool {
        match (model, real) {
            (
                Answer::Accepted {
                    results: expected,
                    data: expected_data,
                },
                Answer::Accepted { results, data },
            ) => {
                data == expected_data
                    && expected
                        .iter()
                        .zip(results)
                        .all(|(model, real)| self.bind(model, real))
            }
            _ => model == real,
        }
    }

    /// Records that a counter corresponds to a real token, and returns whether that agrees with the order of the known pairs.
    fn bind(&mut self, model: &Value, real: &Value) -> bool {
        let (&Value::Counter(class, count), &Value::Number(token)) = (model, real) else {
            return model == real;
        };
        let mut known = self.0.range((class, 0)..=(class, u16::MAX));
        let is_ordered = known.all(|((_, other), real)| count.cmp(other) == token.cmp(real));
        self.0.insert((class, count), token);
        is_ordered
    }
}

impl fmt::Display for Value {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Value::None => f.write_str("none"),
            Value::Number(number) => write!(f, "{number}"),
            Value::Text(text) => f.write_str(text),
            Value::Counter(_, count) => write!(f, "#{count}"),
        }
    }
}

impl fmt::Display for Answer {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Answer::Accepted { results, data } => {
                f.write_str("ok")?;
                results.iter().try_for_each(|it| write!(f, " {it}"))?;
                data.iter().try_for_each(|it| write!(f, " '{it}'"))
            }
            Answer::Refused => f.write_str("refused"),
            Answer::Silence => f.write_str("no answer"),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn tokens_must_have_the_order_of_their_counters() {
        for (class, count, token, agrees) in [
            (0, 2, 40, true),
            (0, 3, 90, true),
            (0, 1, 7, true),
            (1, 3, 7, true),
            (0, 2, 41, false),
            (0, 3, 40, false),
            (0, 3, 39, false),
        ] {
            let mut tokens = Tokens::default();
            assert!(tokens.bind(&Value::Counter(ClassId(0), 2), &Value::Number(40)));
            assert_eq!(
                tokens.translate(&Value::Counter(ClassId(0), 2)),
                Value::Number(40)
            );
            let model = Answer::results(vec![Value::Counter(ClassId(class), count)]);
            assert_eq!(
                tokens.agree(&model, &Answer::number(token)),
                agrees,
                "{model}, {token}"
            );
        }
    }

    #[test]
    fn a_read_must_return_the_models_value() {
        let read = |text: &str| Answer::data(text.to_owned());
        assert!(Tokens::default().agree(&read("A"), &read("A")));
        assert!(!Tokens::default().agree(&read("A"), &read("B")));
        assert!(!Tokens::default().agree(&read("A"), &Answer::OK));
    }
}
