//! Step 5: further checks of changed models. Each function borrows a [`Decided`](crate::Decided) and returns its own result.

pub mod compare;
pub mod fix;
pub(crate) mod results;
pub mod storage;
pub(crate) mod try_faults;
