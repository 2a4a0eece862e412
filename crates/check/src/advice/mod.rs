//! Step 4: further checks of changed models, which change no verdict. Only the table of a storage can change the exit code.

pub(crate) mod acceptance;
pub mod compare;
pub(crate) mod derived;
pub mod fix;
pub(crate) mod job;
pub(crate) mod results;
pub(crate) mod storage;
pub(crate) mod try_faults;
