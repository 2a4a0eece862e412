//! An empty crate that depends on every third-party dependency of `cargo test`.
//!
//! Cargo chooses features from the packages being built. Every member has this crate as a dev-dependency, so
//! `cargo test -p X` and `cargo test` choose the same features and share one build.
