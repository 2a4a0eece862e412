//! What 0.4.0 adds to the checks of earlier releases, written by `generate.py`.

use super::*;

const _: () = { fn f() { is::<PropertyId>(&<PropertyId>::LEAKED_LOCK); } };
const _: () = { fn f(a: PropertyId, b: &language::program::Program) -> bool { <PropertyId>::is_leak(a, b) } };

const _: () = { fn f(a: &audit::Request) { let _: Result<audit::Audit, _> = <audit::Request>::run_with(a, any::<_>()); } };

use fencepost::{audit::html as _};

use fencepost::{audit::html::report as _};
const _: () = { fn f(a: &audit::Audit) -> String { audit::html::report(a) } };

const _: () = { fn f(a: &language::program::Call, b: usize, c: usize) -> bool { <language::program::Call>::is_decided_by(a, b, c) } };

const _: () = { fn f(a: &language::program::Code, b: language::program::LockId) -> Vec<language::program::Pc> { <language::program::Code>::inner_wants(a, b) } };
const _: () = { fn f(a: &language::program::Code, b: language::program::LockId) -> i32 { <language::program::Code>::max_depth(a, b) } };
const _: () = { fn f(a: &language::program::Code, b: language::program::Pc, c: language::program::LockId) -> bool { <language::program::Code>::is_inner_drop(a, b, c) } };

const _: () = { fn f<'s>(a: &'s language::program::Program, b: language::program::ThreadId, c: language::program::LockId) { let _: Option<&'s _> = <language::program::Program>::contender(a, b, c); } };
const _: () = { fn f<'s>(a: &'s language::program::Program, b: language::program::ClientId, c: language::program::LockId) { let _: _ = <language::program::Program>::contenders(a, b, c); } };
const _: () = { fn f(a: &language::program::Program, b: language::program::ThreadId, c: language::program::LockId) -> bool { <language::program::Program>::is_rival(a, b, c) } };
const _: () = { fn f(a: &language::program::Program, b: language::program::ClientId, c: language::program::LockId) -> impl Iterator<Item = language::program::ThreadId> { <language::program::Program>::rivals(a, b, c) } };
const _: () = { fn f(a: &language::program::Program, b: language::program::ThreadId) -> bool { <language::program::Program>::shares_connection(a, b) } };
const _: () = { fn f(a: &language::program::Program) { let _: Option<_> = <language::program::Program>::unclear_holder(a); } };
const _: () = { fn f(a: &language::program::Program, b: language::program::CodeId, c: language::program::LockId) { let _: Option<_> = <language::program::Program>::delegation(a, b, c); } };
const _: () = { fn f(a: &language::program::Program, b: language::program::ServiceId, c: u8) -> bool { <language::program::Program>::computes_write(a, b, c) } };
const _: () = { fn f(a: &language::program::Program) { let _: Option<(_, language::program::CodeId)> = <language::program::Program>::unheeded_drop(a); } };
const _: () = { fn f(a: &language::program::Program) { let _: Option<(_, language::program::CodeId)> = <language::program::Program>::marked_watchdog(a); } };
const _: () = { fn f(a: &language::program::Program) { let _: Option<_> = <language::program::Program>::instant_section(a); } };
const _: () = { fn f(a: &language::program::Program, b: language::program::ClientId, c: language::program::LockId) -> bool { <language::program::Program>::can_hold_for_no_time(a, b, c) } };
const _: () = { fn f(a: &language::program::Program, b: language::program::CodeId, c: language::program::Pc) -> Vec<Vec<language::program::LockId>> { <language::program::Program>::marked_locks(a, b, c) } };
const _: () = { fn f(a: &language::program::Program) -> Option<(language::program::CodeId, language::program::Pc, language::program::LockId)> { <language::program::Program>::unnamed_mark(a) } };
const _: () = { fn f(a: &language::program::Program) -> bool { <language::program::Program>::checks_leaks(a) } };

const _: () = { fn f<E>(a: &mut margin::Margin<'_>, b: margin::Target, c: impl FnMut(check::CheckPlan) -> Result<check::CheckResult, E>) -> Result<(), E> { <margin::Margin<'_>>::tolerate(a, b, c) } };

const _: () = { fn f<'a>(a: &margin::Plan<'a>, b: Option<&str>) -> Result<Option<margin::Target>, check::RequestError> { <margin::Plan<'a>>::target(a, b) } };

use fencepost::{margin::Target as _};
const _: () = { fn f(x: &margin::Target) { match x { margin::Target { .. } => {} } } };
const _: () = { fn f() { implements!(margin::Target: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Debug); } };

use fencepost::{report::html::findings as _};

use fencepost::{report::html::findings::of_error as _};
const _: () = { fn f(a: &str) -> String { report::html::findings::of_error(a) } };

use fencepost::{report::html::findings::of_test as _};
const _: () = { fn f() -> String { report::html::findings::of_test(any::<&_>()) } };

use fencepost::{report::html::render as _};
const _: () = { fn f(a: &[check::CheckResult], b: &report::Invocation) -> serde_json::Result<String> { report::html::render(a, b) } };

const _: () = { fn f(a: &search::Coverage, b: &language::program::Program) -> language::program::Program { <search::Coverage>::pruned(a, b) } };

const _: () = { fn f(x: &spec::Model) { match x { spec::Model { program, sources, parameters, format, expected, expected_unknown, must_not_leak, .. } => { is::<std::sync::Arc<language::program::Program>>(program); is::<std::sync::Arc<[spec::Source]>>(sources); is::<Vec<language::page::Parameter>>(parameters); is::<_>(format); is::<search::found::PropertySet>(expected); is::<search::found::PropertySet>(expected_unknown); is::<bool>(must_not_leak); } } } };
const _: () = { fn f(a: &spec::Model) -> spec::Model { <spec::Model>::with_shared_holds(a) } };

const _: () = { fn f(a: &spec::ModelFile, b: Option<&str>, c: &[document::Override], d: &spec::Model) -> Option<(String, String)> { <spec::ModelFile>::reused_count(a, b, c, d) } };

const _: () = { fn f(a: &world::Checked, c: &world::Node, d: &[u16], e: &world::Event) -> Vec<(world::Event, Result<world::Told, world::ModelError>)> { <world::Checked>::outcomes_in(a, any::<&mut _>(), c, d, e, any::<&_>()) } };

const _: () = { fn f(a: &world::World, b: &world::State, c: language::program::ThreadId) -> Vec<world::Event> { <world::World>::steps_and_pauses(a, b, c) } };
