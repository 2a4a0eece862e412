//! The documented Rust API: its names, and how it behaves.

mod documented;
mod facade;
