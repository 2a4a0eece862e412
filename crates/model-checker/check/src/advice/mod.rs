//! Step 5 of a check: gives advice, such as a fix, by running further checks of changed models.
//! Each function borrows the finished result, a [`Decided`](crate::Decided), and returns its own
//! result. The crate's documentation lists all five steps.

pub mod compare;
pub mod fix;
pub(crate) mod results;
pub mod storage;
pub(crate) mod try_faults;
