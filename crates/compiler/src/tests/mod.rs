//! Tests of the compiler.

mod constructs;
mod dependencies;
mod lockstep;
mod study_guide;
