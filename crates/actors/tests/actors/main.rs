//! Tests of the public API.

#![cfg(test)]

mod actor_model;
mod command;
mod designs;
mod duplicates;
mod faults;
mod partial_order;
mod properties;
mod protocols;
mod reductions;
mod search;
mod starts;
mod time;
mod toy;
mod verdicts;
mod walks;
mod work;
