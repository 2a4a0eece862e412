//! Fencepost explores every schedule of a distributed lock, its clients and the resource they
//! protect, and says which promises hold, with the cheapest schedule that breaks each one that does
//! not.
//!
//! Data flows one way: a model file becomes a [`document`] and a [`spec`], its code a syntax tree and a
//! program ([`language`]); what a program does is said by a [`world`], and the same is [`compile`]d to slots
//! and transition groups; a [`search`] walks those and feeds [`property`] monitors, an outcome becomes a
//! [`trace`], a trace becomes a [`report`], or is walked through in a browser ([`explore`]). [`check`] leads
//! from one end to the other. Nothing knows what comes after it.
//!
//! # In a test of your own
//!
//! A model is loaded ([`spec::ModelFile::read`]) or built from text, its parameters are set, and it is
//! checked. The verdicts are values, a counterexample is a [`trace::Trace`], and both can be had as text.
//!
//! ```
//! use fencepost::check::{Run, one_world};
//! use fencepost::property::Property;
//! use fencepost::search::{Fast, Limits, Verdict};
//! use fencepost::spec::{ModelFile, Override};
//! use fencepost::trace::{timeline, words};
//!
//! const LOCK: &str = r#"
//! name    = "lock"
//! summary = "A lock with a lease, and a store that may look at tokens"
//!
//! [parameter]
//! ttl    = 5
//! fenced = true
//!
//! [service.lock]
//! code = """
//! state
//!   owner: grant
//!   last: counter
//!
//! operation acquire
//!   refuse unless owner is nobody
//!   owner = caller for ttl
//!   raise last
//!   return last
//!
//! operation release
//!   if owner is caller
//!     owner = nobody
//! """
//!
//! [service.store]
//! code = """
//! state
//!   value: data
//!   bar: counter
//!
//! operation read(token: counter)
//!   if fenced
//!     refuse if token < bar
//!     bar = token
//!   read value
//!
//! operation write(token: counter)
//!   if fenced
//!     refuse if token < bar
//!     bar = token
//!   write value
//! """
//!
//! [client.worker]
//! copies = 2
//! code = """
//! loop
//!   wait any
//!   acquire: want
//!            retry token = lock.acquire
//!            hold with token
//!   read:    if not store.read(token)
//!              go to release
//!   write:   store.write(token)
//!   release: drop
//!            lock.release
//! """
//!
//! [adversary]
//! pauses = "any"
//! "#;
//!
//! // Paste this into your tests, with the model of your lock.
//! #[test]
//! fn no_update_is_lost() {
//!     let run = checked(&[]);
//!     assert!(matches!(run.verdict(Property::LostUpdate), Some(Verdict::Proved)));
//! }
//!
//! fn checked(settings: &[&str]) -> Run {
//!     let file = ModelFile::parse("lock.toml", LOCK).expect("no mistake");
//!     let settings = settings.iter().map(|set| Override::parse(set));
//!     let settings: Vec<_> = settings.collect::<Result<_, _>>().expect("settings");
//!     let job = one_world(&file, None, &settings, &[]).expect("a model");
//!     Run::of(job, &Fast::default(), &Limits::default()).expect("no mistake")
//! }
//!
//! assert!(matches!(checked(&[]).verdict(Property::LostUpdate), Some(Verdict::Proved)));
//!
//! let unfenced = checked(&["fenced=false", "ttl=3"]);
//! let trace = unfenced.counterexample(Property::LostUpdate).expect("a counterexample");
//! assert_eq!(trace.faults().to_string(), "1 pause");
//! println!("{}", timeline::draw(&trace, Property::LostUpdate, timeline::Style::default()));
//! println!("{}", words::explain(&trace, Property::LostUpdate));
//! ```
//!
//! The same as a report for people, JUnit, JSON or a page is in [`report`].
//!
//! A [`schedule`] is one path of a world, written down by a person instead of found by a search; the
//! [`study`] of the guide that the project starts from is made of them.

#![allow(
    clippy::test_attr_in_doctest,
    reason = "the test above is there to be pasted; what is behind it runs"
)]

/// The samples of the README, which are run as those of this page are.
#[cfg(doctest)]
#[doc = include_str!("../README.md")]
struct Readme;

pub mod catalogue;
pub mod check;
mod compat;
pub mod explore;
pub mod report;
mod resolve;
pub mod schedule;
pub mod study;
pub mod sweep;

pub use compat::*;
pub use resolve::resolve;
