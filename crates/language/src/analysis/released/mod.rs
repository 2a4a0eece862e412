//! Questions about the syntax of a program that earlier releases offer. No verdict depends on their answers.

mod acquisitions;
mod drops;
mod holding;
mod reads;
mod roles;
