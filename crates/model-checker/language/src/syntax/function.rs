//! The functions that are built into the model language: `min`, `max` and `round-down`.

/// A built-in function of two numbers or durations.
#[derive(Clone, Copy, Debug)]
pub enum Function {
    /// The smaller argument.
    Min,
    /// The larger argument.
    Max,
    /// The first argument, rounded down to a multiple of the second argument.
    RoundDown,
}

impl Function {
    /// The function that code calls by this name.
    #[must_use]
    pub fn named(name: &str) -> Option<Function> {
        match name {
            "min" => Some(Function::Min),
            "max" => Some(Function::Max),
            "round-down" => Some(Function::RoundDown),
            _ => None,
        }
    }
}
