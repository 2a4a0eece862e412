//! What a program means: the reference interpreter, the property monitors, and the next-state
//! interface that the compiler implements and the search consumes.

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
