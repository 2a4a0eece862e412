//! Step 4: further checks of changed models, which add advice and change no verdict.

pub(crate) mod acceptance;
pub mod compare;
pub(crate) mod derived;
pub mod fix;
pub(crate) mod results;
pub(crate) mod storage;
pub(crate) mod try_faults;
