//! What 0.9.0 adds to the checks of earlier releases, written by `generate.py`.

use super::*;

const _: () = { fn f(a: stateright::actor::Id, b: stateright::actor::Id, c: u64) -> actors::Event { <actors::Event>::versioned_read(a, b, c) } };
const _: () = { fn f(a: stateright::actor::Id, b: stateright::actor::Id, c: u64, d: u64) -> actors::Event { <actors::Event>::versioned_write(a, b, c, d) } };

const _: () = { fn f<A>(a: actors::System<A>, b: impl Fn(&A::Timer) -> bool + Send + Sync + 'static) -> actors::System<A> where A: actors::Checkable { <actors::System<A>>::deadlines(a, b) } };
const _: () = { fn f<A>(a: actors::System<A>) -> actors::System<A> where A: actors::Checkable { <actors::System<A>>::assume_no_real_clock(a) } };
const _: () = { fn f<A>(a: actors::System<A>) -> actors::System<A> where A: actors::Checkable { <actors::System<A>>::crashes_before_saves(a) } };
const _: () = { fn f<A>(a: actors::System<A>, b: &str, c: std::time::Duration, d: impl Fn(&actors::State<A>) -> bool + Send + Sync + 'static) -> actors::System<A> where A: actors::Checkable { <actors::System<A>>::never_longer_than(a, b, c, d) } };
const _: () = { fn f<A>(a: actors::System<A>, b: &str, c: impl Fn(&actors::State<A>) -> bool + Send + Sync + 'static) -> actors::System<A> where A: actors::Checkable { <actors::System<A>>::sometimes(a, b, c) } };
const _: () = { fn f<A>(a: actors::System<A>, b: &str, c: impl Fn(&actors::State<A>) -> bool + Send + Sync + 'static) -> actors::System<A> where A: actors::Checkable { <actors::System<A>>::boundary(a, b, c) } };
const _: () = { fn f<A>(a: actors::System<A>, b: impl IntoIterator<Item = impl Into<stateright::actor::Id>>) -> actors::System<A> where A: actors::Checkable { <actors::System<A>>::interchangeable(a, b) } };
const _: () = { fn f<A>(a: actors::System<A>, b: impl Into<actors::Limit<usize>>) -> actors::System<A> where A: actors::Checkable { <actors::System<A>>::max_memory(a, b) } };

const _: () = { fn f() { implements!(search::Cause: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Copy + Debug + PartialEq + Eq + serde::Serialize); } };
const _: () = { fn f<'de>(x: search::Cause) -> impl serde::de::DeserializeOwned { x } };

const _: () = { fn f() { implements!(search::Counterexample: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug + PartialEq + Eq + serde::Serialize); } };
const _: () = { fn f<'de>(x: search::Counterexample) -> impl serde::de::DeserializeOwned { x } };

const _: () = { fn f() { implements!(search::Coverage: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug + Default + PartialEq + Eq + serde::Serialize); } };
const _: () = { fn f<'de>(x: search::Coverage) -> impl serde::de::DeserializeOwned { x } };

const _: () = { fn f() { implements!(search::Failure: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug + PartialEq + Eq + serde::Serialize + Display + std::error::Error); } };
const _: () = { fn f<'de>(x: search::Failure) -> impl serde::de::DeserializeOwned { x } };

const _: () = { fn f() { implements!(search::coverage::Deed: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Copy + Debug + PartialEq + Eq + PartialOrd + Ord + serde::Serialize); } };
const _: () = { fn f<'de>(x: search::coverage::Deed) -> impl serde::de::DeserializeOwned { x } };

const _: () = { fn f() { implements!(search::coverage::Untaken: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug + PartialEq + Eq + PartialOrd + Ord + serde::Serialize); } };
const _: () = { fn f<'de>(x: search::coverage::Untaken) -> impl serde::de::DeserializeOwned { x } };

const _: () = { fn f() { implements!(search::coverage::What: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug + PartialEq + Eq + PartialOrd + Ord + serde::Serialize); } };
const _: () = { fn f<'de>(x: search::coverage::What) -> impl serde::de::DeserializeOwned { x } };
