//! Tests of the public API.

#![cfg(test)]

mod actor_model;
mod command;
mod faults;
mod properties;
mod search;
mod toy;
