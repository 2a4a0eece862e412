//! The built-in functions.

/// A built-in function of two numbers or durations.
#[derive(Clone, Copy, Debug)]
pub enum Function {
    /// The smaller one.
    Min,
    /// The larger one.
    Max,
    /// The first, rounded down to a multiple of the second.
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
