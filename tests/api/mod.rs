//! Compiles only while code written against a released version still compiles.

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
