//! Differential tests: the engines must agree on small, random and mutated models.

mod engines;
mod initial_state;
mod mutated;
mod parallel;
mod regressions;
mod symbolic;
mod user_properties;
mod zeno;
