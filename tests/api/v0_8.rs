//! What 0.8.0 adds to the checks of earlier releases, written by `generate.py`.

use super::*;

use fencepost::{actors as _};

use fencepost::{actors::Action as _};
const _: () = { fn f(x: &actors::Action) { match x { actors::Action { .. } => {} } } };
const _: () = { fn f() { implements!(actors::Action: Send + Sync + Unpin + Clone + Debug + PartialEq); } };

use fencepost::{actors::Checkable as _};
const _: () = { fn f<A>(x: A) -> impl actors::Checkable where A: stateright::actor::Actor + Send + Sync + 'static, A::Msg: Send + Sync, A::State: Send + Sync, A::Timer: Send + Sync, A::Random: Send + Sync, A::Storage: Send + Sync { x } };

use fencepost::{actors::Command as _};
const _: () = { fn f<O>(x: &actors::Command<O>) where O: clap::Args { match x { actors::Command { .. } => {} } } };
const _: () = { fn f<O, A>(a: actors::Command<O>, b: impl FnOnce(O) -> actors::System<A>) -> std::process::ExitCode where O: clap::Args, A: actors::Checkable { <actors::Command<O>>::run(a, b) } };
const _: () = { fn f<O>(x: actors::Command<O>) -> impl Send where O: Send, O: clap::Args { x } };
const _: () = { fn f<O>(x: actors::Command<O>) -> impl Sync where O: Sync, O: clap::Args { x } };
const _: () = { fn f<O>(x: actors::Command<O>) -> impl Unpin where O: Unpin, O: clap::Args { x } };
const _: () = { fn f<O>(x: actors::Command<O>) -> impl UnwindSafe where O: std::panic::UnwindSafe, O: clap::Args { x } };
const _: () = { fn f<O>(x: actors::Command<O>) -> impl RefUnwindSafe where O: std::panic::RefUnwindSafe, O: clap::Args { x } };
const _: () = { fn f<O>(x: actors::Command<O>) -> impl Debug where O: std::fmt::Debug + clap::Args { x } };
const _: () = { fn f<O>(x: actors::Command<O>) -> impl clap::Parser + clap::CommandFactory + clap::FromArgMatches + clap::Subcommand where O: clap::Args { x } };

use fencepost::{actors::Error as _};
const _: () = { fn f(x: &actors::Error) { match x { actors::Error { .. } => {} } } };
const _: () = { fn f() { implements!(actors::Error: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Display + Debug + std::error::Error); } };

use fencepost::{actors::Event as _};
const _: () = { fn f(x: &actors::Event) { match x { actors::Event { .. } => {} } } };
const _: () = { fn f(a: stateright::actor::Id, b: stateright::actor::Id, c: impl Into<actors::Limit<std::time::Duration>>) -> actors::Event { <actors::Event>::grant(a, b, c) } };
const _: () = { fn f(a: stateright::actor::Id, b: stateright::actor::Id, c: impl Into<actors::Limit<std::time::Duration>>) -> actors::Event { <actors::Event>::renew(a, b, c) } };
const _: () = { fn f(a: stateright::actor::Id, b: stateright::actor::Id) -> actors::Event { <actors::Event>::release(a, b) } };
const _: () = { fn f(a: stateright::actor::Id, b: u64) -> actors::Event { <actors::Event>::token(a, b) } };
const _: () = { fn f(a: stateright::actor::Id, b: stateright::actor::Id) -> actors::Event { <actors::Event>::read(a, b) } };
const _: () = { fn f(a: stateright::actor::Id, b: stateright::actor::Id) -> actors::Event { <actors::Event>::write(a, b) } };
const _: () = { fn f(a: stateright::actor::Id, b: stateright::actor::Id) -> actors::Event { <actors::Event>::blind_write(a, b) } };
const _: () = { fn f() { implements!(actors::Event: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Copy + Debug + PartialEq + Eq); } };

use fencepost::{actors::Limit as _};
const _: () = { fn f<T>(x: &actors::Limit<T>) { match x {
    actors::Limit::AtMost { 0: x0 } => { is::<T>(x0); }
    actors::Limit::Unlimited => {}
    _ => {}
} } };
const _: () = { fn f<T>(x: actors::Limit<T>) -> impl Send where T: Send { x } };
const _: () = { fn f<T>(x: actors::Limit<T>) -> impl Sync where T: Sync { x } };
const _: () = { fn f<T>(x: actors::Limit<T>) -> impl Unpin where T: Unpin { x } };
const _: () = { fn f<T>(x: actors::Limit<T>) -> impl UnwindSafe where T: std::panic::UnwindSafe { x } };
const _: () = { fn f<T>(x: actors::Limit<T>) -> impl RefUnwindSafe where T: std::panic::RefUnwindSafe { x } };
const _: () = { fn f<T>(x: actors::Limit<T>) -> impl Clone where T: Clone { x } };
const _: () = { fn f<T>(x: actors::Limit<T>) -> impl Copy where T: Copy { x } };
const _: () = { fn f<T>(x: actors::Limit<T>) -> impl Debug where T: std::fmt::Debug { x } };
const _: () = { fn f<T>(x: actors::Limit<T>) -> impl PartialEq where T: PartialEq { x } };
const _: () = { fn f<T>(x: actors::Limit<T>) -> impl Eq where T: Eq { x } };
const _: () = { fn f<T>(x: actors::Limit<T>) -> impl std::hash::Hash where T: std::hash::Hash { x } };
const _: () = { fn f<T>(x: actors::Limit<T>) -> impl From<T> { x } };

use fencepost::{actors::Observation as _};
const _: () = { fn f<'a, A>(x: &actors::Observation<'a, A>) where A: stateright::actor::Actor { match x {
    actors::Observation::Received { src, dst, msg, state, .. } => { is::<stateright::actor::Id>(src); is::<stateright::actor::Id>(dst); is::<&'a A::Msg>(msg); is::<&'a A::State>(state); }
    actors::Observation::Timeout { id, timer, state, .. } => { is::<stateright::actor::Id>(id); is::<&'a A::Timer>(timer); is::<&'a A::State>(state); }
    actors::Observation::Sent { src, dst, msg, state, .. } => { is::<stateright::actor::Id>(src); is::<stateright::actor::Id>(dst); is::<&'a A::Msg>(msg); is::<&'a A::State>(state); }
    _ => {}
} } };
const _: () = { fn f<'a, A>(x: actors::Observation<'a, A>) -> impl Send + Sync where A::Msg: Sync, A::State: Sync, A::Timer: Sync, A: stateright::actor::Actor { x } };
const _: () = { fn f<'a, A>(x: actors::Observation<'a, A>) -> impl Unpin where A: stateright::actor::Actor { x } };
const _: () = { fn f<'a, A>(x: actors::Observation<'a, A>) -> impl UnwindSafe + RefUnwindSafe where A::Msg: std::panic::RefUnwindSafe, A::State: std::panic::RefUnwindSafe, A::Timer: std::panic::RefUnwindSafe, A: stateright::actor::Actor { x } };
const _: () = { fn f<A>(x: actors::Observation<'_, A>) -> impl Clone + Copy where A: stateright::actor::Actor { x } };

use fencepost::{actors::Report as _};
const _: () = { fn f(x: &actors::Report) { match x { actors::Report { .. } => {} } } };
const _: () = { fn f(a: &actors::Report, b: &str) -> Option<actors::Verdict> { <actors::Report>::verdict(a, b) } };
const _: () = { fn f<'s>(a: &'s actors::Report) -> impl Iterator<Item = (&'s str, actors::Verdict)> { <actors::Report>::verdicts(a) } };
const _: () = { fn f(a: &actors::Report) -> usize { <actors::Report>::states(a) } };
const _: () = { fn f(a: &actors::Report) -> u8 { <actors::Report>::exit_code(a) } };
const _: () = { fn f(a: &actors::Report) { <actors::Report>::assert_passed(a) } };
const _: () = { fn f(a: &actors::Report, b: &str) { <actors::Report>::assert_proved(a, b) } };
const _: () = { fn f(a: &actors::Report, b: &str) { <actors::Report>::assert_violated(a, b) } };
const _: () = { fn f() { implements!(actors::Report: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug + Display); } };

use fencepost::{actors::State as _};
const _: () = { fn f<A>(x: &actors::State<A>) { match x { actors::State { .. } => {} } } };
const _: () = { fn f<'s, A>(a: &'s actors::State<A>, b: impl Into<stateright::actor::Id>) -> Option<&'s A::State> where A: actors::Checkable { <actors::State<A>>::actor(a, b) } };
const _: () = { fn f<'s, A>(a: &'s actors::State<A>) -> impl Iterator<Item = &'s A::State> where A: actors::Checkable { <actors::State<A>>::actors(a) } };
const _: () = { fn f<'s, A>(a: &'s actors::State<A>, b: impl Into<stateright::actor::Id>) -> Option<&'s A::Storage> where A: actors::Checkable { <actors::State<A>>::storage(a, b) } };
const _: () = { fn f<A>(x: actors::State<A>) -> impl Send + Sync + Unpin + PartialEq + Eq + std::hash::Hash + Debug { x } };
const _: () = { fn f<A>(x: actors::State<A>) -> impl Clone where A: actors::Checkable { x } };

use fencepost::{actors::System as _};
const _: () = { fn f<A>(x: &actors::System<A>) where A: actors::Checkable { match x { actors::System { .. } => {} } } };
const _: () = { fn f<A>(a: actors::System<A>) -> std::process::ExitCode where A: actors::Checkable { <actors::System<A>>::main(a) } };
const _: () = { fn f<A>(a: std::time::Duration) -> actors::System<A> where A: actors::Checkable { <actors::System<A>>::new(a) } };
const _: () = { fn f<A>() -> actors::System<A> where A: actors::Checkable { <actors::System<A>>::untimed() } };
const _: () = { fn f<A>(a: actors::System<A>, b: impl IntoIterator<Item = A>) -> actors::System<A> where A: actors::Checkable { <actors::System<A>>::actors(a, b) } };
const _: () = { fn f<A>(a: actors::System<A>, b: impl IntoIterator<Item = impl Into<stateright::actor::Id>>, c: impl Into<actors::Limit<u32>>, d: impl Into<actors::Limit<std::time::Duration>>) -> actors::System<A> where A: actors::Checkable { <actors::System<A>>::pauses(a, b, c, d) } };
const _: () = { fn f<A>(a: actors::System<A>, b: impl Into<actors::Limit<std::time::Duration>>) -> actors::System<A> where A: actors::Checkable { <actors::System<A>>::delay(a, b) } };
const _: () = { fn f<A>(a: actors::System<A>, b: impl Into<actors::Limit<u32>>) -> actors::System<A> where A: actors::Checkable { <actors::System<A>>::losses(a, b) } };
const _: () = { fn f<A>(a: actors::System<A>, b: impl Into<actors::Limit<u32>>) -> actors::System<A> where A: actors::Checkable { <actors::System<A>>::duplicates(a, b) } };
const _: () = { fn f<A>(a: actors::System<A>) -> actors::System<A> where A: actors::Checkable { <actors::System<A>>::reordering(a) } };
const _: () = { fn f<A>(a: actors::System<A>, b: impl IntoIterator<Item = impl Into<stateright::actor::Id>>, c: impl Into<actors::Limit<u32>>) -> actors::System<A> where A: actors::Checkable { <actors::System<A>>::crashes(a, b, c) } };
const _: () = { fn f<A>(a: actors::System<A>, b: impl IntoIterator<Item = impl Into<stateright::actor::Id>>, c: u32) -> actors::System<A> where A: actors::Checkable { <actors::System<A>>::drift(a, b, c) } };
const _: () = { fn f<A, I>(a: actors::System<A>, b: impl Fn(actors::Observation<'_, A>) -> I + Send + Sync + 'static) -> actors::System<A> where A: actors::Checkable, I: IntoIterator<Item = actors::Event> { <actors::System<A>>::events(a, b) } };
const _: () = { fn f<A>(a: actors::System<A>, b: usize) -> actors::System<A> where A: actors::Checkable { <actors::System<A>>::quorum(a, b) } };
const _: () = { fn f<A>(a: actors::System<A>, b: &str, c: impl Fn(&actors::State<A>) -> bool + Send + Sync + 'static) -> actors::System<A> where A: actors::Checkable { <actors::System<A>>::invariant(a, b, c) } };
const _: () = { fn f<'a, A>(a: actors::System<A>, b: impl IntoIterator<Item = &'a str>) -> actors::System<A> where A: actors::Checkable { <actors::System<A>>::skip(a, b) } };
const _: () = { fn f<A>(a: actors::System<A>, b: impl IntoIterator<Item = impl Into<stateright::actor::Id>>) -> actors::System<A> where A: actors::Checkable { <actors::System<A>>::lockstep(a, b) } };
const _: () = { fn f<A>(a: actors::System<A>, b: impl Into<actors::Limit<usize>>) -> actors::System<A> where A: actors::Checkable { <actors::System<A>>::max_states(a, b) } };
const _: () = { fn f<A>(a: actors::System<A>, b: usize) -> actors::System<A> where A: actors::Checkable { <actors::System<A>>::max_in_flight(a, b) } };
const _: () = { fn f<A>(a: actors::System<A>, b: impl Into<actors::Limit<std::time::Duration>>) -> actors::System<A> where A: actors::Checkable { <actors::System<A>>::timeout(a, b) } };
const _: () = { fn f<A>(a: &actors::System<A>) -> Result<actors::Report, actors::Error> where A: actors::Checkable { <actors::System<A>>::check(a) } };
const _: () = { fn f<A>(x: actors::System<A>) -> impl Send + Sync + Unpin + stateright::Model where A: actors::Checkable { x } };

use fencepost::{actors::Verdict as _};
const _: () = { fn f(x: &actors::Verdict) { match x {
    actors::Verdict::Proved => {}
    actors::Verdict::Violated => {}
    actors::Verdict::Vacuous => {}
    actors::Verdict::Unknown => {}
    _ => {}
} } };
const _: () = { fn f() { implements!(actors::Verdict: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Copy + Debug + PartialEq + Eq + std::hash::Hash + Display); } };

const _: () = { fn f(x: &language::diagnostic::Diagnostic) { is::<language::diagnostic::Diagnostic>(x); } };

const _: () = { fn f(x: &language::page::Located) { is::<language::page::Located>(x); } };

use fencepost::{report::files::File as _, report::formats::files::File as _};

use fencepost::{report::files::PAGE as _, report::formats::files::PAGE as _};

use fencepost::{report::files::REPORT as _, report::formats::files::REPORT as _};

use fencepost::{report::files::place as _, report::formats::files::place as _};

const _: () = { fn f(a: &[check::CheckResult], b: check::Conclusion, c: &report::Invocation) -> serde_json::Result<Vec<report::files::File>> { report::formats::files::everything(a, b, c) } };

const _: () = { fn f(a: TraceFormat, b: &[check::CheckResult], c: &report::Invocation) -> serde_json::Result<Vec<report::files::File>> { report::formats::files::in_form(a, b, c) } };

const _: () = { fn f(a: &[check::CheckResult], b: &std::path::Path) -> Result<Vec<report::files::File>, String> { report::formats::schedules::files(a, b) } };

use fencepost::{report::human::failure as _, report::formats::text::failure as _};

use fencepost::{report::human::links as _, report::formats::links::links as _};
const _: () = { fn f(a: &[(&str, &search::Counterexample)], b: &report::ReportOptions) -> String { report::human::links(a, b) } };

use fencepost::{report::json::FORMAT as _, report::formats::json::FORMAT as _};

const _: () = { fn f(x: &search::Counterexample) { match x { search::Counterexample { choices, loop_from } => { is::<Vec<_>>(choices); is::<Option<usize>>(loop_from); } } } };

const _: () = { fn f(x: &search::Failure) { match x { search::Failure { cause, message, choices } => { is::<search::Cause>(cause); is::<String>(message); is::<Vec<_>>(choices); } } } };

const _: () = { fn f(x: &search::found::Choices) { match x { search::found::Choices { choices, loop_from } => { is::<Vec<_>>(choices); is::<Option<usize>>(loop_from); } } } };

use fencepost::{study::experiment as _, study::lab as _};

const _: () = { fn f() { implements!(sweep::TargetError: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Debug + Display + std::error::Error); } };

const _: () = { fn f(a: &world::Checked, c: Option<usize>) -> trace::Trace { <trace::Trace>::of_choices(a, any::<&[_]>(), c) } };

const _: () = { fn f(a: &world::Checked, b: &world::Node) -> Option<world::Event> { <world::Checked>::event(a, b, any::<_>()) } };
const _: () = { fn f(a: &world::Checked, b: &world::Node, c: &world::Event) { let _: Option<_> = <world::Checked>::choice(a, b, c); } };
