//! What 0.3.0 adds to the checks of earlier releases, written by `generate.py`.

use super::*;

const _: () = { fn f(a: Checker, b: impl Into<Clients>) -> Checker { <Checker>::clients(a, b) } };

use fencepost::{Clients as _};
const _: () = { fn f(x: &Clients) { match x {
    Clients::Exactly { 0: x0 } => { is::<usize>(x0); }
    Clients::Any => {}
    _ => {}
} } };
const _: () = { fn f() { implements!(Clients: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Copy + Debug + PartialEq + Eq + From<usize> + Display); } };

use fencepost::{LoadError as _};
const _: () = { fn f(x: &LoadError) { match x { LoadError { origin, errors } => { is::<String>(origin); is::<Vec<document::SpecError>>(errors); } } } };
const _: () = { fn f() { implements!(LoadError: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Debug); } };

use fencepost::{Property as _, search::found::Property as _, property::Property as _};
const _: () = { fn f(a: Property, b: &language::program::Program) -> bool { <Property>::was_asked_in_format_3(a, b) } };
const _: () = { fn f() { implements!(search::found::PropertySet: std::iter::FromIterator<Property>); } };

const _: () = { fn f(a: &Report, b: impl Into<PropertyId>) -> Option<Clients> { <Report>::clients(a, b) } };

use fencepost::{audit as _};

use fencepost::{audit::Audit as _};
const _: () = { fn f(x: &audit::Audit) { match x { audit::Audit { .. } => {} } } };
const _: () = { fn f(a: &audit::Audit) -> check::Conclusion { <audit::Audit>::conclusion(a) } };
const _: () = { fn f() { implements!(audit::Audit: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug); } };

use fencepost::{audit::Request as _};
const _: () = { fn f(x: &audit::Request) { match x { audit::Request { files, unit, skew, ttl, properties, examples } => { is::<Vec<std::path::PathBuf>>(files); is::<Option<_>>(unit); is::<Option<String>>(skew); is::<Option<String>>(ttl); is::<Vec<_>>(properties); is::<usize>(examples); } } } };
const _: () = { fn f(a: &audit::Request) { let _: Result<audit::Audit, _> = <audit::Request>::run(a); } };
const _: () = { fn f() { implements!(audit::Request: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug); } };

use fencepost::{audit::ci as _};

use fencepost::{audit::ci::annotations as _};
const _: () = { fn f(a: &audit::Audit, b: &std::path::Path) -> String { audit::ci::annotations(a, b) } };

use fencepost::{audit::ci::error_annotation as _};
const _: () = { fn f(a: &str, c: &std::path::Path) -> String { audit::ci::error_annotation(a, any::<&_>(), c) } };

use fencepost::{audit::ci::error_suite as _};
const _: () = { fn f(a: &str) -> report::formats::test_suite::Suite { audit::ci::error_suite(a, any::<&_>()) } };

use fencepost::{audit::ci::suite as _};
const _: () = { fn f(a: &audit::Audit, b: std::time::Duration) -> report::formats::test_suite::Suite { audit::ci::suite(a, b) } };

use fencepost::{audit::json as _};

use fencepost::{audit::json::report as _};
const _: () = { fn f(a: &audit::Audit) -> String { audit::json::report(a) } };

use fencepost::{audit::text as _};

use fencepost::{audit::text::report as _};
const _: () = { fn f(a: &audit::Audit, b: bool) -> String { audit::text::report(a, b) } };

use fencepost::{check::Answer as _};
const _: () = { fn f(x: &check::Answer) { is::<Result<check::Search, check::RuntimeError>>(x); } };

use fencepost::{check::Budget as _};
const _: () = { fn f(x: &check::Budget) { match x { check::Budget { .. } => {} } } };
const _: () = { fn f<E>(a: &mut check::Budget, b: &[std::sync::Arc<check::CheckPlan>], c: usize, d: impl Fn(&check::Query, &search::Limits) -> Result<check::Answer, E> + Sync) -> Result<Vec<check::CheckResult>, E> where E: Send { <check::Budget>::run_concurrently(a, b, c, d) } };
const _: () = { fn f(a: &search::Limits) -> check::Budget { <check::Budget>::new(a) } };
const _: () = { fn f(a: check::Budget) -> check::Budget { <check::Budget>::without_repeats(a) } };
const _: () = { fn f(a: &mut check::Budget, b: &[std::sync::Arc<check::CheckPlan>]) { <check::Budget>::reserve_for(a, b) } };
const _: () = { fn f<E>(a: &mut check::Budget, b: &[std::sync::Arc<check::CheckPlan>], c: impl FnMut(&check::Query, &search::Limits) -> Result<check::Answer, E>) -> Result<Vec<check::CheckResult>, E> { <check::Budget>::run(a, b, c) } };
const _: () = { fn f<E>(a: &mut check::Budget, b: check::CheckPlan, c: impl FnMut(&check::Query, &search::Limits) -> Result<check::Answer, E>) -> Result<check::CheckResult, E> { <check::Budget>::run_one(a, b, c) } };
const _: () = { fn f() { implements!(check::Budget: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Debug); } };

use fencepost::{check::CheckPlan as _};
const _: () = { fn f(x: &check::CheckPlan) { match x { check::CheckPlan { name, summary, origin, argument, variant, line, column, overrides, settings, model, properties, asked_by_name, .. } => { is::<String>(name); is::<String>(summary); is::<String>(origin); is::<String>(argument); is::<Option<String>>(variant); is::<usize>(line); is::<usize>(column); is::<Vec<document::Override>>(overrides); is::<spec::Settings>(settings); is::<spec::Model>(model); is::<Vec<PropertyId>>(properties); is::<bool>(asked_by_name); } } } };
const _: () = { fn f(a: &check::CheckPlan) -> Vec<check::Query> { <check::CheckPlan>::queries(a) } };
const _: () = { fn f() { implements!(check::CheckPlan: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug); } };

use fencepost::{check::CheckResult as _};
const _: () = { fn f(x: &check::CheckResult) { match x { check::CheckResult { .. } => {} } } };
const _: () = { fn f(a: &check::CheckResult) -> Result<Vec<(PropertyId, String)>, String> { <check::CheckResult>::decided(a) } };
const _: () = { fn f<'s>(a: &'s check::CheckResult) -> &'s check::CheckPlan { <check::CheckResult>::plan(a) } };
const _: () = { fn f<'s>(a: &'s check::CheckResult) -> Option<&'s check::RuntimeError> { <check::CheckResult>::model_error(a) } };
const _: () = { fn f<'s>(a: &'s check::CheckResult) -> Option<&'s check::Search> { <check::CheckResult>::stopped_search(a) } };
const _: () = { fn f(a: &check::CheckResult) -> bool { <check::CheckResult>::was_interrupted(a) } };
const _: () = { fn f(a: &check::CheckResult) -> Option<&'static str> { <check::CheckResult>::empty_check(a) } };
const _: () = { fn f(a: &check::CheckResult) -> check::Conclusion { <check::CheckResult>::conclusion(a) } };
const _: () = { fn f() { implements!(check::CheckResult: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Debug); } };

const _: () = { fn f(x: &check::PassCriterion) { match x {
    check::PassCriterion::Expectations { 0: x0 } => { is::<std::collections::BTreeMap<Property, spec::Expected>>(x0); }
    check::PassCriterion::Properties { deciding } => { is::<search::found::PropertySet>(deciding); }
} } };

use fencepost::{check::PropertyResult as _};
const _: () = { fn f(x: &check::PropertyResult) { match x { check::PropertyResult { .. } => {} } } };
const _: () = { fn f() { implements!(check::PropertyResult: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Debug); } };

use fencepost::{check::Query as _};
const _: () = { fn f(x: &check::Query) { match x { check::Query { model, properties, .. } => { is::<spec::Model>(model); is::<Vec<PropertyId>>(properties); } } } };
const _: () = { fn f(a: &check::Query, b: PropertyId) -> Property { <check::Query>::carrier(a, b) } };
const _: () = { fn f(a: &check::Query) -> search::Task { <check::Query>::task(a) } };
const _: () = { fn f(a: &check::Query, c: &search::Limits) -> Result<check::Search, search::Failure> { <check::Query>::search(a, any::<&_>(), c) } };
const _: () = { fn f() { implements!(check::Query: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug); } };

const _: () = { fn f(a: &check::Request<'_>, b: Option<&str>) -> Result<Vec<check::Job>, check::RequestError> { <check::Request<'_>>::jobs(a, b) } };
const _: () = { fn f(a: &check::Request<'_>, b: Option<&str>) -> Result<Vec<check::Job>, check::RequestError> { <check::Request<'_>>::configuration(a, b) } };
const _: () = { fn f<'a>(a: &check::Request<'a>, b: Option<&str>) -> Result<Vec<check::CheckPlan>, check::RequestError> { <check::Request<'a>>::plans(a, b) } };
const _: () = { fn f<'a>(a: &check::Request<'a>, b: Option<&str>) -> Result<check::CheckPlan, check::RequestError> { <check::Request<'a>>::plan(a, b) } };

use fencepost::{check::Search as _};
const _: () = { fn f(x: &check::Search) { match x { check::Search { query, findings, .. } => { is::<check::Query>(query); is::<_>(findings); } } } };
const _: () = { fn f() { implements!(check::Search: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Debug); } };

const _: () = { fn f<'a>(x: &check::VariantVerdicts<'a>) { match x { check::VariantVerdicts { settings, asked, holds, violated } => { is::<&'a spec::Settings>(settings); is::<search::found::PropertySet>(asked); is::<search::found::PropertySet>(holds); is::<search::found::PropertySet>(violated); } } } };

const _: () = { fn f(a: &std::sync::Arc<language::program::Program>, b: search::found::PropertySet, c: compile::Options) -> Result<compile::Compiled, String> { <compile::Compiled>::new(a, b, c) } };
const _: () = { fn f<'s>(a: &'s compile::Compiled) { let _: &'s _ = <compile::Compiled>::system(a); } };
const _: () = { fn f(a: &compile::Compiled) -> search::found::PropertySet { <compile::Compiled>::without_subject(a) } };

const _: () = { fn f(a: &str, c: &str) -> document::Override { <document::Override>::literal(a, any::<_>(), c, any::<_>()) } };

const _: () = { fn f(a: &document::SpecError, b: &str) -> bool { <document::SpecError>::suggests(a, b) } };
const _: () = { fn f<'s>(a: &'s document::SpecError) { let _: Option<(&'s _, &'s str)> = <document::SpecError>::primary(a); } };
const _: () = { fn f<'s>(a: &'s document::SpecError) { let _: Option<(&'s _, &'s str)> = <document::SpecError>::secondary(a); } };
const _: () = { fn f<'s>(a: &'s document::SpecError) -> &'s [String] { <document::SpecError>::notes(a) } };
const _: () = { fn f<'s>(a: &'s document::SpecError) -> &'s [String] { <document::SpecError>::suggestions(a) } };

use fencepost::{explore::Reloadable as _};
const _: () = { fn f(x: &explore::Reloadable) { match x { explore::Reloadable { .. } => {} } } };
const _: () = { fn f(a: explore::Stateright) -> explore::Reloadable { <explore::Reloadable>::new(a) } };
const _: () = { fn f(a: &explore::Reloadable) { <explore::Reloadable>::begin_check(a) } };
const _: () = { fn f(a: &explore::Reloadable, b: &str) { <explore::Reloadable>::show_error(a, b) } };
const _: () = { fn f(a: &explore::Reloadable, b: explore::Stateright) { <explore::Reloadable>::replace(a, b) } };
const _: () = { fn f() { implements!(explore::Reloadable: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug); } };

const _: () = { fn f(a: &explore::Server, b: &explore::Reloadable, c: &std::sync::atomic::AtomicBool) -> std::io::Result<()> { <explore::Server>::serve_reloadable(a, b, c) } };

const _: () = { fn f(a: &check::CheckResult) -> std::io::Result<explore::Stateright> { <explore::Stateright>::serve(a) } };

const _: () = { fn f(a: &language::program::Program, b: search::found::PropertySet, c: &export::Head) -> Result<String, export::Unsupported> { export::promela(a, b, c) } };

const _: () = { fn f(a: &language::page::Constant) { let _: Option<_> = <language::page::Constant>::amount(a); } };

const _: () = { fn f<'s>(a: &'s language::program::Call) -> &'s [language::program::Place] { <language::program::Call>::results(a) } };
const _: () = { fn f<'s>(a: &'s language::program::Call) -> Option<&'s language::program::Place> { <language::program::Call>::failure(a) } };
const _: () = { fn f(a: &language::program::Call) -> bool { <language::program::Call>::waits_for_all(a) } };
const _: () = { fn f(a: &language::program::Call, b: usize, c: usize, d: usize) { let _: Option<_> = <language::program::Call>::failure_of(a, b, c, d); } };

const _: () = { fn f(a: &language::program::Code) { let _: Option<_> = <language::program::Code>::first_wait(a); } };
const _: () = { fn f(a: &language::program::Code) -> Option<u16> { <language::program::Code>::written_flag(a) } };

const _: () = { fn f(a: &language::program::Domain, b: &language::program::Program) -> usize { <language::program::Domain>::size(a, b) } };

const _: () = { fn f(a: &language::program::Expr) { let _: Vec<_> = <language::program::Expr>::operands(a); } };
const _: () = { fn f<'s>(a: &'s language::program::Expr) -> impl Iterator<Item = &'s language::program::Expr> { <language::program::Expr>::subexpressions(a) } };
const _: () = { fn f<'s>(a: &'s language::program::Expr) -> impl Iterator<Item = &'s language::program::Place> { <language::program::Expr>::places(a) } };

const _: () = { fn f<'s>(a: &'s language::program::Line) -> Option<&'s language::program::Call> { <language::program::Line>::request(a) } };
const _: () = { fn f(a: &language::program::Line, b: language::program::LockId) -> bool { <language::program::Line>::holds(a, b) } };
const _: () = { fn f(a: &language::program::Line) -> bool { <language::program::Line>::can_wait(a) } };
const _: () = { fn f(a: &language::program::Line) -> bool { <language::program::Line>::ends_step(a) } };
const _: () = { fn f(a: &language::program::Line) { let _: _ = <language::program::Line>::operands(a); } };
const _: () = { fn f<'s>(a: &'s language::program::Line) -> impl Iterator<Item = &'s language::program::Expr> { <language::program::Line>::expressions(a) } };
const _: () = { fn f<'s>(a: &'s language::program::Line) -> impl Iterator<Item = &'s language::program::Place> { <language::program::Line>::written_places(a) } };
const _: () = { fn f(a: &language::program::Line) -> impl Iterator<Item = language::program::Pc> { <language::program::Line>::targets(a) } };

const _: () = { fn f(a: language::program::PauseOf) { let _: _ = <language::program::PauseOf>::scope(a); } };

const _: () = { fn f(a: &language::program::Program, b: &language::program::Place) -> std::ops::Range<language::program::LockId> { <language::program::Program>::locks_of(a, b) } };
const _: () = { fn f(a: &language::program::Program, b: language::program::CodeId) -> std::collections::BTreeSet<language::program::LockId> { <language::program::Program>::granted_by(a, b) } };
const _: () = { fn f(a: &language::program::Program, b: language::program::CodeId) -> std::collections::BTreeSet<language::program::LockId> { <language::program::Program>::cleared_by(a, b) } };
const _: () = { fn f(a: &language::program::Program, b: language::program::CodeId) -> std::collections::BTreeSet<language::program::LockId> { <language::program::Program>::guards_of_writes(a, b) } };
const _: () = { fn f(a: &language::program::Program, b: language::program::LockId) -> bool { <language::program::Program>::is_granted_to_others(a, b) } };
const _: () = { fn f(a: &language::program::Program, b: language::program::ClientId) -> impl Iterator<Item = language::program::CodeId> { <language::program::Program>::codes_of(a, b) } };
const _: () = { fn f(a: &language::program::Program, b: language::program::ClientId, c: language::program::LockId) -> bool { <language::program::Program>::uses_lock_in_one_thread(a, b, c) } };
const _: () = { fn f(a: &language::program::Program, b: language::program::ThreadId, c: language::program::LockId) -> bool { <language::program::Program>::is_only_asker(a, b, c) } };
const _: () = { fn f(a: &language::program::Program, b: language::program::ClientId, c: language::program::LockId) -> bool { <language::program::Program>::can_release_missed_grant(a, b, c) } };
const _: () = { fn f(a: &language::program::Program, b: language::program::CodeId, c: language::program::LockId) -> bool { <language::program::Program>::shows_token(a, b, c) } };
const _: () = { fn f(a: &language::program::Program, b: language::program::ClientId, c: language::program::LockId) -> bool { <language::program::Program>::has_one_grant_user(a, b, c) } };
const _: () = { fn f(a: &language::program::Program, b: language::program::ClientId, c: language::program::LockId) -> bool { <language::program::Program>::can_miss_grants(a, b, c) } };
const _: () = { fn f(a: &language::program::Program, b: language::program::ClientId, c: language::program::LockId) -> bool { <language::program::Program>::may_forget_grant(a, b, c) } };
const _: () = { fn f(a: &language::program::Program, b: language::program::ClientId, c: language::program::LockId) -> bool { <language::program::Program>::grant_dies_at_want(a, b, c) } };
const _: () = { fn f(a: &language::program::Program) -> Option<language::program::Program> { <language::program::Program>::with_kept_grants(a) } };
const _: () = { fn f(a: &language::program::Program, b: language::program::DataId) -> bool { <language::program::Program>::uses_initial_basis(a, b) } };
const _: () = { fn f(a: &language::program::Program) { let _: Option<_> = <language::program::Program>::missing_want(a); } };
const _: () = { fn f(a: &language::program::Program) { let _: std::collections::BTreeSet<_> = <language::program::Program>::requests_without_want(a); } };
const _: () = { fn f(a: &language::program::Program) { let _: std::collections::BTreeSet<_> = <language::program::Program>::writes_without_under(a); } };
const _: () = { fn f(a: &language::program::Program) -> bool { <language::program::Program>::reads_at_some_replicas(a) } };
const _: () = { fn f(a: &language::program::Program, b: language::program::DataId) -> Vec<language::program::DataId> { <language::program::Program>::replicas(a, b) } };
const _: () = { fn f(a: &language::program::Program, b: language::program::DataId) -> std::collections::BTreeMap<(language::program::ServiceId, u8), bool> { <language::program::Program>::operations_with(a, b) } };
const _: () = { fn f(a: &language::program::Program, b: language::program::DataId) -> bool { <language::program::Program>::has_blocking_write(a, b) } };
const _: () = { fn f(a: &language::program::Program, b: &language::program::Operation) -> bool { <language::program::Program>::returns_stored_snapshot(a, b) } };
const _: () = { fn f(a: &language::program::Program) -> bool { <language::program::Program>::can_answer_without_writing(a) } };
const _: () = { fn f(a: &language::program::Program, b: language::program::ThreadId, c: language::program::Pc, d: language::program::LockId) -> bool { <language::program::Program>::is_in_attempt(a, b, c, d) } };
const _: () = { fn f(a: &language::program::Program, b: language::program::CodeId) -> Vec<language::program::Pc> { <language::program::Program>::atomic_time_tests(a, b) } };
const _: () = { fn f(a: &language::program::Program, b: &language::program::Call) -> bool { <language::program::Program>::only_counts_replies(a, b) } };
const _: () = { fn f(a: &language::program::Program, b: &language::program::Call) -> bool { <language::program::Program>::can_reach_several_servers(a, b) } };
const _: () = { fn f(a: &language::program::Program, b: &language::program::Call) -> bool { <language::program::Program>::can_time_out(a, b) } };
const _: () = { fn f(a: &language::program::Program) { let _: Vec<_> = <language::program::Program>::unassigned_reads(a); } };
const _: () = { fn f<'s>(a: &'s language::program::Program) { let _: &'s _ = <language::program::Program>::annotations(a); } };
const _: () = { fn f(a: &language::program::Program, b: language::program::CodeId, c: language::program::Pc) -> bool { <language::program::Program>::gives_up(a, b, c) } };
const _: () = { fn f<'s>(a: &'s language::program::Program, b: Option<&str>, c: &language::program::Type, d: usize) -> Option<&'s str> { <language::program::Program>::index_word(a, b, c, d) } };
const _: () = { fn f(a: &language::program::Program, b: language::program::ClientId) -> language::program::PauseOf { <language::program::Program>::client_pause(a, b) } };
const _: () = { fn f(a: &language::program::Program, b: language::program::ClientId) -> [language::program::PauseOf; 2] { <language::program::Program>::pauses_of_client(a, b) } };
const _: () = { fn f(a: &language::program::Program, b: language::program::ThreadId) -> [language::program::PauseOf; 3] { <language::program::Program>::pauses_of_thread(a, b) } };
const _: () = { fn f(a: &language::program::Program, b: language::program::ClientId) -> impl Iterator<Item = language::program::PauseOf> + use<> { <language::program::Program>::pause_targets(a, b) } };
const _: () = { fn f<'s>(a: &'s language::program::Program, b: language::program::PauseOf) -> impl Iterator<Item = language::program::ThreadId> + 's { <language::program::Program>::threads_paused_by(a, b) } };
const _: () = { fn f<'s>(a: &'s language::program::Program, b: language::program::PauseOf) -> impl Iterator<Item = language::program::ClientId> + 's { <language::program::Program>::clients_paused_by(a, b) } };
const _: () = { fn f(a: &language::program::Program, b: &[language::program::PauseOf]) -> bool { <language::program::Program>::allows_pause(a, b) } };
const _: () = { fn f(a: &language::program::Program, b: language::program::PauseOf) { let _: Option<_> = <language::program::Program>::pause_gap(a, b); } };
const _: () = { fn f(a: &language::program::Program, b: language::program::PauseOf, c: language::program::PauseOf) -> bool { <language::program::Program>::pauses_overlap(a, b, c) } };
const _: () = { fn f(a: &language::program::Program, b: language::program::PauseOf) -> u8 { <language::program::Program>::node_of_pause(a, b) } };
const _: () = { fn f(a: &language::program::Program, b: language::program::PauseOf) -> String { <language::program::Program>::pause_name(a, b) } };
const _: () = { fn f<'s>(a: &'s language::program::Program) { let _: Option<&'s _> = <language::program::Program>::stamps(a); } };
const _: () = { fn f(a: &language::program::Program, b: u8) -> bool { <language::program::Program>::drifts(a, b) } };
const _: () = { fn f(a: &language::program::Program) -> Option<language::program::Program> { <language::program::Program>::with_clock_ranges(a) } };
const _: () = { fn f(a: &language::program::Program, b: language::program::ClassId) -> u16 { <language::program::Program>::counter_keys(a, b) } };
const _: () = { fn f(a: &language::program::Program) -> impl Iterator<Item = language::program::ClassId> { <language::program::Program>::keyed_classes(a) } };
const _: () = { fn f(a: &language::program::Program, b: language::program::ClassId) -> Option<language::program::Program> { <language::program::Program>::with_finer_counters(a, b) } };
const _: () = { fn f(a: &mut language::program::Program, b: language::program::ClassId) -> bool { <language::program::Program>::add_counter_keys(a, b) } };
const _: () = { fn f(a: &mut language::program::Program) { <language::program::Program>::remove_counter_keys(a) } };
const _: () = { fn f(a: &language::program::Program, b: &language::program::Domain) -> bool { <language::program::Program>::has_counter_keys_in(a, b) } };
const _: () = { fn f(a: &language::program::Program, b: language::program::ClassId, c: language::program::LockId) -> u16 { <language::program::Program>::token_key(a, b, c) } };
const _: () = { fn f(a: &language::program::Program) -> Option<u8> { <language::program::Program>::assumed_capacity(a) } };
const _: () = { fn f(a: &language::program::Program) -> Option<language::program::Program> { <language::program::Program>::with_larger_links(a) } };
const _: () = { fn f(a: &language::program::Program) -> language::program::Program { <language::program::Program>::at_any_pace(a) } };
const _: () = { fn f(a: &language::program::Program) -> bool { <language::program::Program>::has_unlimited_pauses(a) } };
const _: () = { fn f(a: &mut language::program::Program, b: impl FnMut(&mut language::program::Expr)) { <language::program::Program>::rewrite_expressions(a, b) } };

const _: () = { fn f<'a, E>(a: margin::Plan<'a>, b: margin::Range, c: impl FnMut(check::CheckPlan) -> Result<Option<check::CheckResult>, E>) -> Result<margin::Margin<'a>, E> { <margin::Plan<'a>>::bisect(a, b, c) } };

const _: () = { fn f(a: &margin::Margin<'_>, b: &report::ReportOptions) -> String { margin::text(a, b) } };

use fencepost::{model_paths as _};
const _: () = { fn f(a: &std::path::Path) -> Vec<std::path::PathBuf> { model_paths(a) } };

const _: () = { fn f(x: &property::Judged) { match x { property::Judged { violated, marks, grant, is_full } => { is::<search::found::PropertySet>(violated); is::<u32>(marks); is::<Option<(language::program::LockId, language::program::ClientId)>>(grant); is::<bool>(is_full); } } } };

const _: () = { fn f(a: &language::program::Program, b: search::found::PropertySet) -> property::Monitors { <property::Monitors>::new(a, b) } };
const _: () = { fn f(a: &property::Monitors) -> search::found::PropertySet { <property::Monitors>::asked(a) } };
const _: () = { fn f<'s>(a: &'s property::Monitors) { let _: &'s _ = <property::Monitors>::subjects(a); } };
const _: () = { fn f(a: &property::Monitors, b: &mut [u16]) { let _: _ = <property::Monitors>::observe_signal(a, b, any::<&_>()); } };
const _: () = { fn f(a: &property::Monitors) -> Option<property::Touched> { <property::Monitors>::signal_footprint(a, any::<&_>()) } };
const _: () = { fn f(a: &property::Monitors) { let _: _ = <property::Monitors>::grant_orders(a); } };
const _: () = { fn f(a: &property::Monitors) -> Vec<search::rules::Loop> { <property::Monitors>::relaxed_loops(a) } };
const _: () = { fn f(a: &property::Monitors, b: &[u16], d: bool) -> u32 { <property::Monitors>::call_marks(a, b, any::<_>(), d) } };
const _: () = { fn f(a: &property::Monitors, c: bool) -> Option<Vec<u16>> { <property::Monitors>::call_reads(a, any::<_>(), c) } };

use fencepost::{report::ReportOptions as _, report::human::ReportOptions as _, report::human::Look as _};
const _: () = { fn f(x: &report::ReportOptions) { match x { report::ReportOptions { color, invocation } => { is::<bool>(color); is::<report::Invocation>(invocation); } } } };
const _: () = { fn f(a: report::Invocation) -> report::ReportOptions { <report::ReportOptions>::plain(a) } };
const _: () = { fn f() { implements!(report::ReportOptions: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug); } };

use fencepost::{report::catalogue::list as _};
const _: () = { fn f(a: &[spec::ModelFile]) -> String { report::catalogue::list(a) } };

use fencepost::{report::catalogue::pages as _};
const _: () = { fn f(a: &[spec::ModelFile]) -> Result<Vec<(String, String)>, serde_json::Error> { report::catalogue::pages(a) } };

const _: () = { fn f(a: &[check::Run], b: check::Conclusion, c: &report::Invocation) -> serde_json::Result<Vec<report::formats::files::File>> { report::files::everything(a, b, c) } };

const _: () = { fn f(a: TraceFormat, b: &[check::Run], c: &report::Invocation) -> serde_json::Result<Vec<report::formats::files::File>> { report::files::in_form(a, b, c) } };

use fencepost::{report::formats as _};

use fencepost::{report::formats::annotation as _};

use fencepost::{report::formats::annotation::Annotation as _};
const _: () = { fn f<'a>(x: &report::formats::annotation::Annotation<'a>) { match x { report::formats::annotation::Annotation { severity, place, title, message, command } => { is::<report::formats::annotation::Severity>(severity); is::<(&'a str, usize, usize)>(place); is::<String>(title); is::<String>(message); is::<Option<String>>(command); } } } };
const _: () = { fn f<'a>(a: &'a document::SpecError, b: String, c: (&'a str, usize, usize)) -> report::formats::annotation::Annotation<'a> { <report::formats::annotation::Annotation<'a>>::of_error(a, b, c) } };
const _: () = { fn f<'a>(a: &report::formats::annotation::Annotation<'a>, b: &std::path::Path) -> String { <report::formats::annotation::Annotation<'a>>::render(a, b) } };
const _: () = { fn f<'a>(x: report::formats::annotation::Annotation<'a>) -> impl Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug { x } };

use fencepost::{report::formats::annotation::Severity as _};
const _: () = { fn f(x: &report::formats::annotation::Severity) { match x {
    report::formats::annotation::Severity::Error => {}
    report::formats::annotation::Severity::Warning => {}
} } };
const _: () = { fn f() { implements!(report::formats::annotation::Severity: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Copy + Debug + PartialEq + Eq); } };

use fencepost::{report::formats::files as _};

use fencepost::{report::formats::files::File as _, report::files::File as _};
const _: () = { fn f(x: &report::formats::files::File) { match x { report::formats::files::File { name, content } => { is::<String>(name); is::<String>(content); } } } };
const _: () = { fn f() { implements!(report::formats::files::File: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug + PartialEq + Eq); } };

use fencepost::{report::formats::files::PAGE as _, report::files::PAGE as _};
const _: () = { fn f() { is::<&str>(&report::formats::files::PAGE); } };

use fencepost::{report::formats::files::REPORT as _, report::files::REPORT as _};
const _: () = { fn f() { is::<&str>(&report::formats::files::REPORT); } };

use fencepost::{report::formats::files::everything as _};
const _: () = { fn f(a: &[check::CheckResult], b: check::Conclusion, c: &report::Invocation) -> serde_json::Result<Vec<report::formats::files::File>> { report::formats::files::everything(a, b, c) } };

use fencepost::{report::formats::files::in_form as _};
const _: () = { fn f(a: TraceFormat, b: &[check::CheckResult], c: &report::Invocation) -> serde_json::Result<Vec<report::formats::files::File>> { report::formats::files::in_form(a, b, c) } };

use fencepost::{report::formats::files::place as _, report::files::place as _};
const _: () = { fn f(a: &std::path::Path) -> std::path::PathBuf { report::formats::files::place(a) } };

use fencepost::{report::formats::github as _};

use fencepost::{report::formats::github::load_errors as _};
const _: () = { fn f(a: &[LoadError], b: &std::path::Path) -> String { report::formats::github::load_errors(a, b) } };

use fencepost::{report::formats::github::report as _};
const _: () = { fn f(a: &[check::CheckResult], b: &std::path::Path, c: &report::Invocation) -> String { report::formats::github::report(a, b, c) } };

use fencepost::{report::formats::json as _};

use fencepost::{report::formats::json::FORMAT as _, report::json::FORMAT as _};
const _: () = { fn f() { is::<u32>(&report::formats::json::FORMAT); } };

use fencepost::{report::formats::json::report as _};
const _: () = { fn f(a: &[check::CheckResult], b: check::Conclusion, c: &report::Invocation) -> Result<String, serde_json::Error> { report::formats::json::report(a, b, c) } };

use fencepost::{report::formats::junit as _};

use fencepost::{report::formats::junit::load_errors as _};
const _: () = { fn f(a: &[LoadError]) -> Result<String, quick_junit::SerializeError> { report::formats::junit::load_errors(a) } };

use fencepost::{report::formats::junit::report as _};
const _: () = { fn f(a: &[check::CheckResult], b: &report::Invocation) -> Result<String, quick_junit::SerializeError> { report::formats::junit::report(a, b) } };

use fencepost::{report::formats::links as _};

use fencepost::{report::formats::links::links as _, report::human::links as _};
const _: () = { fn f(a: &[(&str, &search::Counterexample)], b: &report::ReportOptions) -> String { report::formats::links::links(a, b) } };

use fencepost::{report::formats::schedules as _};

use fencepost::{report::formats::schedules::EXTENSION as _};
const _: () = { fn f() { is::<&str>(&report::formats::schedules::EXTENSION); } };

use fencepost::{report::formats::schedules::files as _};
const _: () = { fn f(a: &[check::CheckResult], b: &std::path::Path) -> Result<Vec<report::formats::files::File>, String> { report::formats::schedules::files(a, b) } };

use fencepost::{report::formats::test_suite as _};

use fencepost::{report::formats::test_suite::Case as _};
const _: () = { fn f(x: &report::formats::test_suite::Case) { match x { report::formats::test_suite::Case { class, name, time, outcome } => { is::<String>(class); is::<String>(name); is::<Option<std::time::Duration>>(time); is::<report::formats::test_suite::Outcome>(outcome); } } } };
const _: () = { fn f() { implements!(report::formats::test_suite::Case: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug); } };

use fencepost::{report::formats::test_suite::Outcome as _};
const _: () = { fn f(x: &report::formats::test_suite::Outcome) { match x {
    report::formats::test_suite::Outcome::Passed { 0: x0 } => { is::<String>(x0); }
    report::formats::test_suite::Outcome::Failure { 0: x0 } => { is::<report::formats::test_suite::Problem>(x0); }
    report::formats::test_suite::Outcome::Error { 0: x0 } => { is::<report::formats::test_suite::Problem>(x0); }
} } };
const _: () = { fn f() { implements!(report::formats::test_suite::Outcome: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug); } };

use fencepost::{report::formats::test_suite::Problem as _};
const _: () = { fn f(x: &report::formats::test_suite::Problem) { match x { report::formats::test_suite::Problem { kind, message, details } => { is::<String>(kind); is::<String>(message); is::<Option<String>>(details); } } } };
const _: () = { fn f() { implements!(report::formats::test_suite::Problem: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug); } };

use fencepost::{report::formats::test_suite::Suite as _};
const _: () = { fn f(x: &report::formats::test_suite::Suite) { match x { report::formats::test_suite::Suite { name, time, cases } => { is::<String>(name); is::<std::time::Duration>(time); is::<Vec<report::formats::test_suite::Case>>(cases); } } } };
const _: () = { fn f() { implements!(report::formats::test_suite::Suite: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug); } };

use fencepost::{report::formats::test_suite::xml as _};
const _: () = { fn f(a: &[report::formats::test_suite::Suite]) -> Result<String, quick_junit::SerializeError> { report::formats::test_suite::xml(a) } };

use fencepost::{report::formats::text as _};

use fencepost::{report::formats::text::failure as _, report::human::failure as _};
const _: () = { fn f(a: &search::Failure, b: &spec::Model) -> String { report::formats::text::failure(a, b) } };

use fencepost::{report::formats::text::models as _};
const _: () = { fn f(a: &[check::CheckResult], b: &report::ReportOptions, c: bool) -> String { report::formats::text::models(a, b, c) } };

use fencepost::{report::formats::text::report as _};
const _: () = { fn f(a: &[check::CheckResult], b: &report::ReportOptions) -> String { report::formats::text::report(a, b) } };

use fencepost::{report::formats::text::summary as _};
const _: () = { fn f(a: &[check::CheckResult], b: &report::ReportOptions) -> String { report::formats::text::summary(a, b) } };

const _: () = { fn f(a: &check::Run, b: &report::ReportOptions) -> String { report::human::exploring(a, b) } };

const _: () = { fn f(a: &check::Run, b: &report::ReportOptions) -> String { report::human::model_heading(a, b) } };

const _: () = { fn f(a: &[check::Run], b: &report::ReportOptions, c: bool) -> String { report::human::models(a, b, c) } };

const _: () = { fn f(a: &check::Run, b: Option<&check::Run>, c: &report::ReportOptions) -> String { report::human::next_run(a, b, c) } };

const _: () = { fn f(a: &[check::Run], b: &report::ReportOptions) -> String { report::human::report(a, b) } };

const _: () = { fn f(a: &check::Run, b: &report::ReportOptions) -> String { report::human::run(a, b) } };

const _: () = { fn f(a: &[check::Run], b: &report::ReportOptions) -> String { report::human::summary(a, b) } };

const _: () = { fn f(a: &[check::Run], b: check::Conclusion, c: &report::Invocation) -> serde_json::Result<String> { report::json::report(a, b, c) } };

const _: () = { fn f(a: &str, b: &schedule::ScheduleFile, c: &str, d: &schedule::Execution, e: &report::ReportOptions) -> String { report::schedule::run(a, b, c, d, e) } };

use fencepost::{report::schedule::run as _};
const _: () = { fn f(a: &str, b: &schedule::ScheduleFile, c: &str, d: &schedule::Execution, e: &report::ReportOptions, f: bool) -> String { report::schedule::run(a, b, c, d, e, f) } };

use fencepost::{resolve_each as _};
const _: () = { fn f(a: &str) -> Vec<Result<spec::ModelFile, LoadError>> { resolve_each(a) } };

const _: () = { fn f(x: &schedule::Execution) { match x { schedule::Execution { model, asked, trace } => { is::<spec::Model>(model); is::<search::found::PropertySet>(asked); is::<trace::Trace>(trace); } } } };
const _: () = { fn f(a: &schedule::Execution) -> search::found::PropertySet { <schedule::Execution>::deciding_violations(a) } };
const _: () = { fn f(a: &schedule::Execution) -> search::found::PropertySet { <schedule::Execution>::violations(a) } };

const _: () = { #[derive(Debug)] struct Own; impl search::Engine for Own {
    fn explore(self: &Self, task: &search::Task, limits: &search::Limits) -> Result<search::Outcome, search::Failure> { unreachable!() }
    fn local(self: &Self) -> Option<Box<dyn search::Engine>> { unreachable!() }
    fn explore_and_rule_out(self: &Self, task: &search::Task, liveness: search::found::PropertySet, limits: &search::Limits) -> Result<(search::Outcome, search::found::PropertySet), search::Failure> { unreachable!() }
} };

const _: () = { fn f(a: search::Cause, b: impl Into<String>) -> search::Failure { <search::Failure>::new(a, b) } };

const _: () = { fn f(a: &search::Fast, b: &search::Task, c: search::found::PropertySet, d: &search::Limits, e: &search::swift::cluster::Team) -> Result<search::Outcome, search::Failure> { <search::Fast>::rule_out_together(a, b, c, d, e) } };

const _: () = { fn f(x: &search::Outcome) { match x { search::Outcome { asked, states, transitions, depth, cut_off, violations, cheapest, reduced, bounds, coverage, lagged, time } => { is::<search::found::PropertySet>(asked); is::<usize>(states); is::<usize>(transitions); is::<usize>(depth); is::<Option<search::Limit>>(cut_off); is::<std::collections::BTreeMap<Property, search::Counterexample>>(violations); is::<bool>(cheapest); is::<bool>(reduced); is::<Vec<String>>(bounds); is::<Option<search::Coverage>>(coverage); is::<Option<language::program::ClassId>>(lagged); is::<std::time::Duration>(time); } } } };

const _: () = { fn f() { implements!(search::Reference: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Copy + Debug + Default); } };

const _: () = { fn f() { implements!(search::Stock: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Copy + Debug); } };

const _: () = { fn f(x: &search::Task) { match x { search::Task { program, asked } => { is::<std::sync::Arc<language::program::Program>>(program); is::<search::found::PropertySet>(asked); } } } };

const _: () = { fn f(a: &(impl search::Engine + ?Sized), b: &spec::Model, c: search::found::PropertySet, d: &search::Limits) -> Result<search::Outcome, search::Failure> { search::explore(a, b, c, d) } };

const _: () = { fn f(x: &search::found::Found) { match x { search::found::Found { asked, states, transitions, depth, cut_off, violations, cheapest, reduced, open, time } => { is::<search::found::PropertySet>(asked); is::<usize>(states); is::<usize>(transitions); is::<usize>(depth); is::<Option<search::Limit>>(cut_off); is::<std::collections::BTreeMap<Property, search::found::Choices>>(violations); is::<bool>(cheapest); is::<bool>(reduced); is::<search::found::PropertySet>(open); is::<std::time::Duration>(time); } } } };

use fencepost::{search::found::PropertySet as _, property::PropertySet as _};
const _: () = { fn f(x: &search::found::PropertySet) { match x { search::found::PropertySet { .. } => {} } } };
const _: () = { fn f() { is::<search::found::PropertySet>(&<search::found::PropertySet>::EMPTY); } };
const _: () = { fn f(a: &mut search::found::PropertySet, b: Property) { <search::found::PropertySet>::insert(a, b) } };
const _: () = { fn f(a: search::found::PropertySet, b: Property) -> bool { <search::found::PropertySet>::contains(a, b) } };
const _: () = { fn f(a: search::found::PropertySet, b: search::found::PropertySet) -> search::found::PropertySet { <search::found::PropertySet>::union(a, b) } };
const _: () = { fn f(a: search::found::PropertySet) -> bool { <search::found::PropertySet>::is_empty(a) } };
const _: () = { fn f(a: search::found::PropertySet) -> impl Iterator<Item = Property> { <search::found::PropertySet>::iter(a) } };
const _: () = { fn f() { implements!(search::found::PropertySet: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Copy + Debug + Default + PartialEq + Eq + std::hash::Hash + PartialOrd + Ord + std::iter::FromIterator<Property>); } };

const _: () = { fn f<S>(a: &S, b: search::found::PropertySet, c: &search::Limits) -> Result<search::Outcome, search::Failure> where S: search::space::Space { search::reference::walk(a, b, c) } };

const _: () = { #[derive(Debug)] struct Own; impl search::rules::Rules for Own {
    fn slots(self: &Self) -> &[search::rules::Slot] { unreachable!() }
    fn groups(self: &Self) -> &[search::rules::Group] { unreachable!() }
    fn parts(self: &Self) -> &[search::rules::Part] { unreachable!() }
    fn tick_reads(self: &Self) -> &search::rules::SlotSet { unreachable!() }
    fn initial(self: &Self) -> Vec<u16> { unreachable!() }
    fn fire(self: &Self, group: usize, state: &search::rules::Slots, visit: &mut dyn FnMut(search::rules::Kind, &search::rules::Slots)) -> Result<(), String> { unreachable!() }
    fn can_tick(self: &Self, state: &search::rules::Slots) -> bool { unreachable!() }
    fn tick(self: &Self, part: usize, state: &mut search::rules::Slots) { unreachable!() }
    fn tick_kind(self: &Self) -> search::rules::Kind { unreachable!() }
    fn violated(self: &Self) -> Option<(u16, Vec<Property>)> { unreachable!() }
    fn facts(self: &Self, state: &search::rules::Slots) -> u64 { unreachable!() }
    fn loops(self: &Self) -> &[search::rules::Loop] { unreachable!() }
    fn like_clients(self: &Self) -> &[Vec<u8>] { unreachable!() }
    fn like_servers(self: &Self) -> &[u8] { unreachable!() }
    fn derived(self: &Self) -> &[u16] { unreachable!() }
    fn derive(self: &Self, state: &mut search::rules::Slots) { unreachable!() }
    fn asked(self: &Self) -> search::found::PropertySet { unreachable!() }
} };
const _: () = { #[derive(Debug)] struct Own; impl search::rules::Rules for Own {
    fn slots(self: &Self) -> &[search::rules::Slot] { unreachable!() }
    fn groups(self: &Self) -> &[search::rules::Group] { unreachable!() }
    fn parts(self: &Self) -> &[search::rules::Part] { unreachable!() }
    fn tick_reads(self: &Self) -> &search::rules::SlotSet { unreachable!() }
    fn initial(self: &Self) -> Vec<u16> { unreachable!() }
    fn fire(self: &Self, group: usize, state: &search::rules::Slots, visit: &mut dyn FnMut(search::rules::Kind, &search::rules::Slots)) -> Result<(), String> { unreachable!() }
    fn can_tick(self: &Self, state: &search::rules::Slots) -> bool { unreachable!() }
    fn tick(self: &Self, part: usize, state: &mut search::rules::Slots) { unreachable!() }
    fn tick_kind(self: &Self) -> search::rules::Kind { unreachable!() }
    fn violated(self: &Self) -> Option<(u16, Vec<Property>)> { unreachable!() }
    fn facts(self: &Self, state: &search::rules::Slots) -> u64 { unreachable!() }
    fn loops(self: &Self) -> &[search::rules::Loop] { unreachable!() }
    fn like_clients(self: &Self) -> &[Vec<u8>] { unreachable!() }
    fn like_servers(self: &Self) -> &[u8] { unreachable!() }
    fn derived(self: &Self) -> &[u16] { unreachable!() }
    fn derive(self: &Self, state: &mut search::rules::Slots) { unreachable!() }
    fn asked(self: &Self) -> search::found::PropertySet { unreachable!() }
    fn needs_nonzero(self: &Self, _: usize) -> Option<u16> { unreachable!() }
    fn disabling_values(self: &Self, _: usize) -> &[u16] { unreachable!() }
    fn dues(self: &Self) -> &[search::rules::SlotSet] { unreachable!() }
    fn is_due(self: &Self, index: usize, state: &search::rules::Slots) -> bool { unreachable!() }
    fn recurring_dues(self: &Self) -> Vec<usize> { unreachable!() }
    fn is_cut(self: &Self, _: &search::rules::Slots) -> bool { unreachable!() }
    fn fact_reads(self: &Self) -> search::rules::SlotSet { unreachable!() }
    fn relaxed_loops(self: &Self) -> &[search::rules::Loop] { unreachable!() }
    fn lists(self: &Self) -> &[std::ops::Range<u16>] { unreachable!() }
    fn key_stride(self: &Self, _: u8) -> u16 { unreachable!() }
    fn note_live_ids(self: &Self, _: usize) { unreachable!() }
    fn subject(self: &Self) -> String { unreachable!() }
    fn doubts(self: &Self) -> u64 { unreachable!() }
    fn doubt(self: &Self, _: u64) { unreachable!() }
    fn executed(self: &Self) -> Vec<u8> { unreachable!() }
    fn execute(self: &Self, _: &[u8]) { unreachable!() }
} };

const _: () = { #[derive(Debug)] struct Own; impl search::space::Space for Own {
    type State = u8;
    fn initial(self: &Self) -> Self::State { unreachable!() }
    fn transitions(self: &Self, state: &Self::State) -> Vec<search::space::Transition<Self::State>> { unreachable!() }
    fn violated(self: &Self, state: &Self::State) -> search::found::PropertySet { unreachable!() }
    fn facts(self: &Self, state: &Self::State) -> u64 { unreachable!() }
    fn loops(self: &Self) -> Vec<search::rules::Loop> { unreachable!() }
    fn lagged(self: &Self) -> Option<language::program::ClassId> { unreachable!() }
} };
const _: () = { #[derive(Debug)] struct Own; impl search::space::Space for Own {
    type State = u8;
    fn initial(self: &Self) -> Self::State { unreachable!() }
    fn transitions(self: &Self, state: &Self::State) -> Vec<search::space::Transition<Self::State>> { unreachable!() }
    fn violated(self: &Self, state: &Self::State) -> search::found::PropertySet { unreachable!() }
    fn facts(self: &Self, state: &Self::State) -> u64 { unreachable!() }
    fn loops(self: &Self) -> Vec<search::rules::Loop> { unreachable!() }
    fn lagged(self: &Self) -> Option<language::program::ClassId> { unreachable!() }
    fn stops_time(self: &Self, _: &Self::State, _: &[search::space::Transition<Self::State>]) -> Option<String> { unreachable!() }
} };

const _: () = { fn f(a: search::found::PropertySet) -> Vec<search::found::PropertySet> { search::walks(a) } };

const _: () = { fn f(x: &spec::Model) { match x { spec::Model { program, sources, parameters, format, expected, expected_unknown, .. } => { is::<std::sync::Arc<language::program::Program>>(program); is::<std::sync::Arc<[spec::Source]>>(sources); is::<Vec<language::page::Parameter>>(parameters); is::<_>(format); is::<search::found::PropertySet>(expected); is::<search::found::PropertySet>(expected_unknown); } } } };
const _: () = { fn f<'s>(a: &'s spec::Model) -> &'s [String] { <spec::Model>::rounded(a) } };
const _: () = { fn f<'s>(a: &'s spec::Model) { let _: &'s [_] = <spec::Model>::warnings(a); } };
const _: () = { fn f(a: &spec::Model) -> bool { <spec::Model>::has_unclear_request(a) } };
const _: () = { fn f(a: &spec::Model) -> Option<spec::Model> { <spec::Model>::with_assumed_annotations(a) } };
const _: () = { fn f() { is::<[Property; 4]>(&<spec::Model>::HARM); } };
const _: () = { fn f(a: &spec::Model, b: PropertyId) -> bool { <spec::Model>::requires(a, b) } };
const _: () = { fn f(a: &spec::Model, b: PropertyId) -> bool { <spec::Model>::is_note(a, b) } };
const _: () = { fn f(a: &spec::Model, b: PropertyId) -> bool { <spec::Model>::requires_by_older_format(a, b) } };
const _: () = { fn f<'s>(a: &'s spec::Model) -> &'s [PropertyId] { <spec::Model>::listed_requirements(a) } };
const _: () = { fn f(a: spec::Model, b: &[PropertyId]) -> spec::Model { <spec::Model>::requiring(a, b) } };

const _: () = { fn f(a: &spec::ModelFile, b: &document::Override) -> bool { <spec::ModelFile>::counts_clients(a, b) } };
const _: () = { fn f(a: &spec::ModelFile, b: Option<&str>, c: &[document::Override]) -> bool { <spec::ModelFile>::asks_for_any_clients(a, b, c) } };

const _: () = { fn f() -> spec::Source { <spec::Source>::whole(any::<&std::sync::Arc<_>>()) } };
const _: () = { fn f() -> spec::Source { <spec::Source>::of_string(any::<&_>()) } };
const _: () = { fn f(a: &spec::Source) -> bool { <spec::Source>::has_escapes(a) } };
const _: () = { fn f(a: &spec::Source, b: &language::diagnostic::Diagnostic) -> document::SpecError { <spec::Source>::to_spec_error(a, b) } };

const _: () = { fn f(x: &spec::Variant) { match x { spec::Variant { name, summary, kind, expect, expectations, line, column, .. } => { is::<String>(name); is::<Option<String>>(summary); is::<Option<_>>(kind); is::<std::collections::BTreeMap<Property, spec::Expected>>(expect); is::<std::collections::BTreeMap<PropertyId, _>>(expectations); is::<usize>(line); is::<usize>(column); } } } };

const _: () = { fn f(a: study::Section, b: &report::ReportOptions) -> String { study::heading(a, b) } };

const _: () = { fn f(a: study::Section, b: &report::ReportOptions, c: &study::SearchOptions<'_>) -> Result<String, study::StudyError> { study::tell(a, b, c) } };

const _: () = { fn f(x: &sweep::Cell) { match x { sweep::Cell { violated, proved, is_bounded, states, cut_off } => { is::<search::found::PropertySet>(violated); is::<search::found::PropertySet>(proved); is::<bool>(is_bounded); is::<usize>(states); is::<Option<search::Limit>>(cut_off); } } } };
const _: () = { fn f(a: &sweep::Cell, b: search::found::PropertySet) -> Option<bool> { <sweep::Cell>::violates_any(a, b) } };

const _: () = { fn f(x: &sweep::Comparison) { match x { sweep::Comparison { formula, properties, differences, unknown } => { is::<String>(formula); is::<search::found::PropertySet>(properties); is::<Vec<_>>(differences); is::<usize>(unknown); } } } };

const _: () = { fn f(a: &sweep::Grid) -> search::found::PropertySet { <sweep::Grid>::asked(a) } };
const _: () = { fn f(a: &sweep::Grid) -> search::found::PropertySet { <sweep::Grid>::topics(a) } };

const _: () = { fn f(x: &trace::Step) { match x { trace::Step { tick, event, faults, seen, after, violated, began, lines } => { is::<u64>(tick); is::<world::Event>(event); is::<u32>(faults); is::<Vec<world::Observation>>(seen); is::<trace::Moment>(after); is::<search::found::PropertySet>(violated); is::<Vec<trace::Grant>>(began); is::<Vec<(language::program::CodeId, language::program::Pc)>>(lines); } } } };

const _: () = { fn f(a: &trace::Trace, b: usize, c: &[spec::Source]) { let _: _ = <trace::Trace>::details(a, b, c); } };

const _: () = { fn f(a: &trace::Trace, b: search::found::PropertySet, c: trace::timeline::Style) -> String { trace::timeline::draw_marked(a, b, c) } };

const _: () = { fn f(x: &world::Checked) { match x { world::Checked { world, asked, cutoffs, .. } => { is::<world::World>(world); is::<search::found::PropertySet>(asked); is::<std::sync::Arc<_>>(cutoffs); } } } };
const _: () = { fn f(a: &world::Checked, b: &world::Node, c: &world::Event) { let _: Result<Vec<_>, world::ModelError> = <world::Checked>::journal(a, b, c); } };
const _: () = { fn f(a: &std::sync::Arc<language::program::Program>, b: search::found::PropertySet) -> world::Checked { <world::Checked>::new(a, b) } };
const _: () = { fn f(a: &world::Checked, b: &world::Node, c: &world::Event) -> bool { <world::Checked>::continues(a, b, c) } };
const _: () = { fn f(a: &world::Checked, b: &mut world::Node) -> Vec<u16> { <world::Checked>::highest_in_place(a, b) } };
const _: () = { fn f(a: &world::Checked, b: &[world::Event]) -> bool { <world::Checked>::ends_with_round(a, b, any::<_>()) } };

const _: () = { fn f(a: &world::Event) -> world::Event { <world::Event>::without_choices(a) } };
const _: () = { fn f(a: &world::Event) { let _: Option<_> = <world::Event>::as_repetition(a); } };

const _: () = { fn f(a: &world::Held) { let _: Option<_> = <world::Held>::distance_from_now(a); } };

const _: () = { fn f(x: &world::Node) { match x { world::Node { state, memory, violated, is_mistake } => { is::<world::State>(state); is::<Vec<u16>>(memory); is::<search::found::PropertySet>(violated); is::<bool>(is_mistake); } } } };

const _: () = { fn f(a: &world::State, b: &language::program::Program, c: &world::Event) -> bool { <world::State>::only_wakes_thread(a, b, c) } };
const _: () = { fn f(a: &mut world::State, b: &language::program::Program) -> bool { <world::State>::deliver_early_replies(a, b) } };
const _: () = { fn f(a: &world::State, b: &world::State) -> bool { <world::State>::is_round_after(a, b, any::<_>()) } };
const _: () = { fn f(a: &world::State, b: &language::program::Program, c: &world::Event) -> Option<language::program::ThreadId> { <world::State>::woken_by(a, b, c) } };
const _: () = { fn f(a: &mut world::State, b: &language::program::Program) { <world::State>::postpone_wakeups(a, b) } };
