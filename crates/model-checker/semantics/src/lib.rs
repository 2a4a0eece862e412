//! Defines what a *program*, the checked and resolved form of a model file, means.
//!
//! The `interpreter` executes a program step by step, and is the reference against which the compiled form is tested. The
//! *monitors* in `property` follow an execution and detect violations. `next_state` is the interface that the compiler implements
//! and that the search engines use.

pub mod cancel;
pub mod choice;
pub mod coverage;
pub mod coverage_bits;
pub mod exact_rates;
pub mod fairness;
pub mod interpreter;
pub mod naive;
pub mod next_state;
pub mod property;
mod slots;
pub mod space;
pub mod static_cutoffs;
pub mod trap;
pub mod vacuity;
