//! What 0.10.0 adds to the checks of earlier releases, written by `generate.py`.

use super::*;

const _: () = { fn f<A>(a: actors::System<A>, b: impl IntoIterator<Item = impl Into<stateright::actor::Id>>) -> actors::System<A> where A: actors::Checkable { <actors::System<A>>::late_starts(a, b) } };
const _: () = { fn f<'a, A>(a: actors::System<A>, b: impl IntoIterator<Item = &'a str>, c: &str) -> actors::System<A> where A: actors::Checkable { <actors::System<A>>::suggest_fix(a, b, c) } };

const _: () = { fn f() { implements!(language::program::Program: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Debug + PartialEq + Clone); } };
