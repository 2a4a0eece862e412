//! Step 5: further checks of changed models, which change no verdict and no exit code.

pub mod compare;
pub mod fix;
pub(crate) mod results;
pub(crate) mod storage;
pub(crate) mod try_faults;
