//! Compiles only while code written against a released version still compiles.
//!
//! At a release, run these commands with Rust 1.95, add the new module below, and empty `hidden-allowed.txt`:
//!
//! ```sh
//! RUSTDOC=$PWD/tests/api/rustdoc-json cargo doc --workspace --lib --no-deps
//! python3 tests/api/generate.py target/doc tests/api/v0_{1..10}.rs > tests/api/v0_11.rs
//! python3 tests/api/hidden.py target/doc --list > tests/api/hidden-released.txt
//! ```
//!
//! Also copy a sample of the release's models, schedules, schemas, histories, log profiles and application files to
//! `tests/cli/released`, and list them and its new flags in `tests/cli/compatibility.rs`. Workers, support files,
//! server files and expectations go to `crates/harness/tests/released`.

#![allow(
    unused,
    deprecated,
    clippy::all,
    clippy::pedantic,
    reason = "generated code that is type-checked and never run"
)]

use std::fmt::{Debug, Display};
use std::panic::{RefUnwindSafe, UnwindSafe};

use fencepost::*;

/// Requires exactly the type `&T`; a plain `&T` parameter would allow coercions.
fn is<T: ?Sized>(_: impl std::ops::Deref<Target = T>) {}

/// Stands for an argument whose type has no public path.
const fn any<T>() -> T {
    unreachable!()
}

macro_rules! implements {
    ($type:ty: $($bounds:tt)+) => {
        fn check<Checked: $($bounds)+>() {}
        check::<$type>();
    };
}

#[warn(unused, clippy::all)]
mod facade;
#[rustfmt::skip]
mod v0_1;
#[rustfmt::skip]
mod v0_2;
#[rustfmt::skip]
mod v0_3;
#[rustfmt::skip]
mod v0_4;
#[rustfmt::skip]
mod v0_5;
#[rustfmt::skip]
mod v0_6;
#[rustfmt::skip]
mod v0_7;
#[rustfmt::skip]
mod v0_8;
#[rustfmt::skip]
mod v0_9;
#[rustfmt::skip]
mod v0_10;
