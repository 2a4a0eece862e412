//! Verdicts and state counts: the search engines against each other, stateright and SPIN.

mod actors;
mod against_stateright;
mod cancellation;
mod catalogue;
mod cluster;
mod confirmation;
mod fast;
mod interrupted_violations;
mod limits;
mod meets_its_expectations;
mod messages;
mod ranks;
mod sizes;
mod stopped_time;
mod work;
mod work_alone;
