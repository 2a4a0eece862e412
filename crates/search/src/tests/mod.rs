//! Differential tests: the engines must agree on small, random and mutated models.

mod beginning;
mod engines;
mod found;
mod mutated;
mod searched;
mod sets;
mod stopped;
