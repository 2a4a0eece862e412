//! What 0.2.0 adds to the checks of earlier releases, written by `generate.py`.

use super::*;

use fencepost::{Checker as _};
const _: () = { fn f(x: &Checker) { match x { Checker { .. } => {} } } };
const _: () = { fn f(a: impl std::convert::AsRef<std::path::Path>) -> Result<Checker, Error> { <Checker>::from_file(a) } };
const _: () = { fn f(a: &str, b: &str) -> Result<Checker, Error> { <Checker>::from_toml(a, b) } };
const _: () = { fn f(a: &str) -> Result<Checker, Error> { <Checker>::from_catalogue(a) } };
const _: () = { fn f() -> impl Iterator<Item = &'static str> { <Checker>::catalogue() } };
const _: () = { fn f<'s>(a: &'s Checker) -> impl Iterator<Item = &'s str> { <Checker>::variants(a) } };
const _: () = { fn f(a: Checker, b: &str) -> Checker { <Checker>::variant(a, b) } };
const _: () = { fn f(a: Checker, b: &str, c: impl std::fmt::Display) -> Checker { <Checker>::set(a, b, c) } };
const _: () = { fn f(a: Checker, b: impl Into<PropertyId>) -> Checker { <Checker>::property(a, b) } };
const _: () = { fn f(a: Checker, b: usize) -> Checker { <Checker>::threads(a, b) } };
const _: () = { fn f(a: Checker, b: usize) -> Checker { <Checker>::max_states(a, b) } };
const _: () = { fn f(a: Checker, b: usize) -> Checker { <Checker>::max_memory(a, b) } };
const _: () = { fn f(a: Checker, b: std::time::Duration) -> Checker { <Checker>::timeout(a, b) } };
const _: () = { fn f(a: Checker, b: std::sync::Arc<std::sync::atomic::AtomicBool>) -> Checker { <Checker>::cancel_on(a, b) } };
const _: () = { fn f(a: &Checker) -> Result<Report, Error> { <Checker>::run(a) } };
const _: () = { fn f(a: &Checker) -> Result<Vec<Report>, Error> { <Checker>::run_variants(a) } };
const _: () = { fn f() { implements!(Checker: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug); } };

use fencepost::{Counterexample as _};
const _: () = { fn f<'a>(x: &Counterexample<'a>) { match x { Counterexample { .. } => {} } } };
const _: () = { fn f(a: &Counterexample<'_>) -> impl std::iter::ExactSizeIterator<Item = String> { <Counterexample<'_>>::steps(a) } };
const _: () = { fn f(a: &Counterexample<'_>) -> Option<usize> { <Counterexample<'_>>::cycle_start(a) } };
const _: () = { fn f(a: &Counterexample<'_>) -> String { <Counterexample<'_>>::faults(a) } };
const _: () = { fn f(a: &Counterexample<'_>) -> String { <Counterexample<'_>>::explanation(a) } };
const _: () = { fn f(a: &Counterexample<'_>, b: TraceFormat) -> Result<String, Error> { <Counterexample<'_>>::render(a, b) } };
const _: () = { fn f<'a>(x: Counterexample<'a>) -> impl Send + Sync + Unpin + Debug { x } };
const _: () = { fn f() { implements!(Counterexample<'_>: Display); } };

use fencepost::{Error as _};
const _: () = { fn f(x: &Error) { match x { Error { .. } => {} } } };
const _: () = { fn f(a: &Error) -> ErrorKind { <Error>::kind(a) } };
const _: () = { fn f() { implements!(Error: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Display + Debug + std::error::Error); } };

use fencepost::{ErrorKind as _};
const _: () = { fn f(x: &ErrorKind) { match x {
    ErrorKind::Input => {}
    ErrorKind::NotApplicable => {}
    ErrorKind::Runtime => {}
    ErrorKind::Internal => {}
    _ => {}
} } };
const _: () = { fn f() { implements!(ErrorKind: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Copy + Debug + PartialEq + Eq); } };

use fencepost::{Level as _, property::Level as _};
const _: () = { fn f(x: &Level) { match x {
    Level::Grants => {}
    Level::Beliefs => {}
    Level::Effects => {}
    Level::Progress => {}
} } };
const _: () = { fn f() { implements!(Level: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Copy + Debug + PartialEq + Eq + std::hash::Hash + PartialOrd + Ord); } };

use fencepost::{Property as _, property::Property as _, search::found::Property as _};
const _: () = { fn f(x: &Property) { match x {
    Property::GrantOverlap => {}
    Property::DoubleGrant => {}
    Property::TokenOrder => {}
    Property::ForeignRelease => {}
    Property::BeliefOverlap => {}
    Property::StaleOverwrite => {}
    Property::LostUpdate => {}
    Property::StaleRead => {}
    Property::DuplicateEffect => {}
    Property::FalseRejection => {}
    Property::UnlockedWrite => {}
    Property::BeliefWithoutEnd => {}
    Property::StuckLock => {}
    Property::WorkDone => {}
} } };
const _: () = { fn f(a: Property, b: &language::program::Program) -> Option<String> { <Property>::not_asked(a, b) } };
const _: () = { fn f(a: Property, b: &language::program::Program) -> bool { <Property>::was_asked_in_format_2(a, b) } };
const _: () = { fn f(a: &language::program::Program) -> bool { <Property>::has_untracked_jobs(a) } };
const _: () = { fn f() { is::<[Property; 14]>(&<Property>::ALL); } };
const _: () = { fn f(a: Property) -> &'static str { <Property>::name(a) } };
const _: () = { fn f(a: &str) -> Option<Property> { <Property>::from_name(a) } };
const _: () = { fn f(a: Property) -> Level { <Property>::level(a) } };
const _: () = { fn f(a: Property) -> &'static str { <Property>::violation(a) } };
const _: () = { fn f(a: Property) -> &'static str { <Property>::promise(a) } };
const _: () = { fn f(a: Property) -> bool { <Property>::is_note(a) } };
const _: () = { fn f(a: Property) -> bool { <Property>::is_about_loops(a) } };
const _: () = { fn f(a: Property) -> bool { <Property>::reads_ledger(a) } };
const _: () = { fn f() { implements!(Property: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Copy + Debug + PartialEq + Eq + std::hash::Hash + PartialOrd + Ord); } };
const _: () = { fn f() { implements!(PropertyId: From<Property>); } };
const _: () = { fn f() { implements!(property::PropertySet: std::iter::FromIterator<Property>); } };

use fencepost::{PropertyId as _};
const _: () = { fn f(x: &PropertyId) { match x {
    PropertyId::BuiltIn { 0: x0 } => { is::<Property>(x0); }
    PropertyId::Starvation => {}
    PropertyId::Assertions => {}
    PropertyId::Named { 0: x0 } => { is::<&'static str>(x0); }
    _ => {}
} } };
const _: () = { fn f(a: &str) -> PropertyId { <PropertyId>::from_name(a) } };
const _: () = { fn f(a: PropertyId) -> &'static str { <PropertyId>::name(a) } };
const _: () = { fn f(a: &language::program::Program) -> Vec<PropertyId> { <PropertyId>::stated_in(a) } };
const _: () = { fn f() -> impl Iterator<Item = PropertyId> { <PropertyId>::predefined() } };
const _: () = { fn f(a: PropertyId) -> Option<Property> { <PropertyId>::built_in(a) } };
const _: () = { fn f(a: &language::program::Program) -> Option<PropertyId> { <PropertyId>::selected_in(a) } };
const _: () = { fn f(a: &PropertyId, b: &language::program::Program) -> Option<std::sync::Arc<language::program::Program>> { <PropertyId>::select(a, b) } };
const _: () = { fn f<'a>(a: &PropertyId, b: &'a language::program::Program) { let _: Option<&'a _> = <PropertyId>::declaration(a, b); } };
const _: () = { fn f(a: &PropertyId, b: &language::program::Program) -> Option<String> { <PropertyId>::not_asked(a, b) } };
const _: () = { fn f(a: &PropertyId, b: &language::program::Program) -> bool { <PropertyId>::is_goal(a, b) } };
const _: () = { fn f(a: &PropertyId, b: &language::program::Program) -> bool { <PropertyId>::is_liveness(a, b) } };
const _: () = { fn f(a: &PropertyId, b: &language::program::Program) -> String { <PropertyId>::promise(a, b) } };
const _: () = { fn f(a: &PropertyId, b: &language::program::Program) -> String { <PropertyId>::violation(a, b) } };
const _: () = { fn f() { implements!(PropertyId: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Copy + Debug + PartialEq + Eq + std::hash::Hash + PartialOrd + Ord + From<Property> + From<&'static str> + Display); } };

use fencepost::{Report as _};
const _: () = { fn f(x: &Report) { match x { Report { .. } => {} } } };
const _: () = { fn f(a: &Report, b: impl Into<PropertyId>) { <Report>::assert_proved(a, b) } };
const _: () = { fn f(a: &Report, b: impl Into<PropertyId>) { <Report>::assert_holds(a, b) } };
const _: () = { fn f<'s>(a: &'s Report, b: impl Into<PropertyId>) -> Counterexample<'s> { <Report>::assert_violated(a, b) } };
const _: () = { fn f(a: &Report) { <Report>::assert_passed(a) } };
const _: () = { fn f(a: &Report) -> bool { <Report>::passed(a) } };
const _: () = { fn f(a: &Report, b: impl Into<PropertyId>) -> Verdict { <Report>::verdict(a, b) } };
const _: () = { fn f(a: &Report) -> impl Iterator<Item = (PropertyId, Verdict)> { <Report>::verdicts(a) } };
const _: () = { fn f<'s>(a: &'s Report, b: impl Into<PropertyId>) -> Option<Counterexample<'s>> { <Report>::counterexample(a, b) } };
const _: () = { fn f<'s>(a: &'s Report) -> Option<&'s str> { <Report>::variant(a) } };
const _: () = { fn f(a: &Report) -> usize { <Report>::states(a) } };
const _: () = { fn f(a: &Report) -> usize { <Report>::transitions(a) } };
const _: () = { fn f(a: &Report) -> Result<String, Error> { <Report>::to_json(a) } };
const _: () = { fn f(a: &Report) -> Result<String, Error> { <Report>::to_junit(a) } };
const _: () = { fn f(a: &Report) -> Result<String, Error> { <Report>::to_html(a) } };
const _: () = { fn f() { implements!(Report: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Debug + Display); } };

use fencepost::{TraceFormat as _, report::TraceFormat as _, report::Form as _};
const _: () = { fn f(x: &TraceFormat) { match x {
    TraceFormat::Timeline => {}
    TraceFormat::Svg => {}
    TraceFormat::Html => {}
    TraceFormat::Mermaid => {}
    TraceFormat::Itf => {}
    TraceFormat::Json => {}
} } };
const _: () = { fn f() { is::<[TraceFormat; 6]>(&<TraceFormat>::ALL); } };
const _: () = { fn f(a: TraceFormat) -> &'static str { <TraceFormat>::name(a) } };
const _: () = { fn f(a: TraceFormat) -> &'static str { <TraceFormat>::extension(a) } };
const _: () = { fn f(a: &str) -> Option<TraceFormat> { <TraceFormat>::from_name(a) } };
const _: () = { fn f(a: &str) -> Option<TraceFormat> { <TraceFormat>::of_file(a) } };
const _: () = { fn f() { implements!(TraceFormat: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Copy + Debug + PartialEq + Eq); } };

use fencepost::{Verdict as _};
const _: () = { fn f(x: &Verdict) { match x {
    Verdict::Proved => {}
    Verdict::ProvedWithin { 0: x0 } => { is::<Vec<String>>(x0); }
    Verdict::Vacuous { 0: x0 } => { is::<String>(x0); }
    Verdict::Violated => {}
    Verdict::Reached => {}
    Verdict::Unreachable { 0: x0 } => { is::<Vec<String>>(x0); }
    Verdict::Unknown { 0: x0 } => { is::<String>(x0); }
    Verdict::NotChecked { 0: x0 } => { is::<String>(x0); }
    _ => {}
} } };
const _: () = { fn f(a: &Verdict) -> bool { <Verdict>::holds(a) } };
const _: () = { fn f() { implements!(Verdict: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug + PartialEq + Eq + Display); } };

use fencepost::{catalogue as _};

use fencepost::{catalogue::entries as _, spec::catalogue::entries as _};
const _: () = { fn f() -> &'static [(&'static str, &'static str)] { catalogue::entries() } };

use fencepost::{catalogue::get as _, spec::catalogue::get as _};
const _: () = { fn f(a: &str) -> Option<spec::ModelFile> { catalogue::get(a) } };

use fencepost::{catalogue::models as _, spec::catalogue::models as _};
const _: () = { fn f() -> Vec<spec::ModelFile> { catalogue::models() } };

use fencepost::{catalogue::text as _, spec::catalogue::text as _};
const _: () = { fn f(a: &str) -> Result<&'static str, document::SpecError> { catalogue::text(a) } };

use fencepost::{check::Configuration as _};
const _: () = { fn f<'a>(x: &check::Configuration<'a>) { match x { check::Configuration { .. } => {} } } };
const _: () = { fn f<'a>(a: &'a [check::Run]) -> impl Iterator<Item = check::Configuration<'a>> { <check::Configuration<'a>>::all(a) } };
const _: () = { fn f<'a>(a: check::Configuration<'a>) -> Option<&'static str> { <check::Configuration<'a>>::empty_check(a) } };
const _: () = { fn f<'a>(a: check::Configuration<'a>) -> check::Conclusion { <check::Configuration<'a>>::conclusion(a) } };
const _: () = { fn f<'a>(x: check::Configuration<'a>) -> impl Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Copy + Debug { x } };

const _: () = { fn f(x: &check::Job) { match x { check::Job { name, summary, origin, argument, variant, line, column, overrides, settings, model, asked, asked_by_name, judge } => { is::<String>(name); is::<String>(summary); is::<String>(origin); is::<String>(argument); is::<Option<String>>(variant); is::<usize>(line); is::<usize>(column); is::<Vec<document::Override>>(overrides); is::<spec::Settings>(settings); is::<spec::Model>(model); is::<Vec<Property>>(asked); is::<bool>(asked_by_name); is::<check::PassCriterion>(judge); } } } };
const _: () = { fn f(a: &check::Job) -> Option<PropertyId> { <check::Job>::selected(a) } };
const _: () = { fn f(a: &check::Job, b: &check::Job) -> bool { <check::Job>::is_continued_by(a, b) } };

use fencepost::{check::PassCriterion as _, check::Judge as _};
const _: () = { fn f(x: &check::PassCriterion) { match x {
    check::PassCriterion::Expectations { 0: x0 } => { is::<std::collections::BTreeMap<Property, spec::Expected>>(x0); }
    check::PassCriterion::Properties { deciding } => { is::<property::PropertySet>(deciding); }
} } };
const _: () = { fn f() { implements!(check::PassCriterion: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug); } };

const _: () = { fn f(x: &check::PlanError) { match x {
    check::PlanError::Spec { 0: x0 } => { is::<Vec<document::SpecError>>(x0); }
    check::PlanError::Vacuous { model, property, reason } => { is::<String>(model); is::<Property>(property); is::<String>(reason); }
} } };
const _: () = { fn f() { implements!(check::PlanError: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Debug + From<document::SpecError> + From<Vec<document::SpecError>> + Display + std::error::Error + From<check::RequestError>); } };

const _: () = { fn f(x: &check::Remedy) { match x { check::Remedy { price, change } => { is::<Vec<Property>>(price); is::<spec::Change>(change); } } } };

use fencepost::{check::Request as _};
const _: () = { fn f<'a>(x: &check::Request<'a>) { match x { check::Request { .. } => {} } } };
const _: () = { fn f<'a>(a: &'a spec::ModelFile, b: &'a [document::Override], c: &'a [PropertyId]) -> check::Request<'a> { <check::Request<'a>>::new(a, b, c) } };
const _: () = { fn f<'a>(a: &check::Request<'a>, b: Option<&str>) -> Result<Vec<check::Job>, check::RequestError> { <check::Request<'a>>::jobs(a, b) } };
const _: () = { fn f<'a>(a: &check::Request<'a>, b: Option<&str>) -> Result<Vec<check::Job>, check::RequestError> { <check::Request<'a>>::configuration(a, b) } };
const _: () = { fn f<'a>(x: check::Request<'a>) -> impl Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Debug { x } };

use fencepost::{check::RequestError as _};
const _: () = { fn f(x: &check::RequestError) { match x {
    check::RequestError::Spec { 0: x0 } => { is::<Vec<document::SpecError>>(x0); }
    check::RequestError::NotApplicable { 0: x0, 1: x1, 2: x2 } => { is::<String>(x0); is::<PropertyId>(x1); is::<String>(x2); }
    _ => {}
} } };
const _: () = { fn f() { implements!(check::RequestError: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Debug + From<document::SpecError> + From<Vec<document::SpecError>>); } };
const _: () = { fn f() { implements!(check::PlanError: From<check::RequestError>); } };

const _: () = { fn f(x: &check::Row) { match x { check::Row { property, verdict, standing } => { is::<Property>(property); is::<search::Verdict>(verdict); is::<check::Status>(standing); } } } };

const _: () = { fn f(x: &check::Run) { match x { check::Run { job, outcome, rows, mistake } => { is::<check::Job>(job); is::<search::Outcome>(outcome); is::<Vec<check::Row>>(rows); is::<Option<check::RuntimeError>>(mistake); } } } };
const _: () = { fn f(a: check::Job, b: check::RuntimeError) -> check::Run { <check::Run>::mistaken(a, b) } };
const _: () = { fn f(a: &check::Run, b: &check::Row) { let _: _ = <check::Run>::info(a, b); } };
const _: () = { fn f<'s>(a: &'s check::Run, b: Property) -> Option<&'s search::Verdict> { <check::Run>::verdict(a, b) } };
const _: () = { fn f(a: &check::Run, b: Property) -> Option<trace::Trace> { <check::Run>::counterexample(a, b) } };
const _: () = { fn f(a: &check::Run, b: &check::Row) -> bool { <check::Run>::is_warning(a, b) } };

use fencepost::{check::RuntimeError as _, check::Mistake as _};
const _: () = { fn f(x: &check::RuntimeError) { match x { check::RuntimeError { error, path } => { is::<document::SpecError>(error); is::<Vec<String>>(path); } } } };
const _: () = { fn f(a: &search::Failure, b: &spec::Model) -> Option<check::RuntimeError> { <check::RuntimeError>::of(a, b) } };
const _: () = { fn f(a: &check::RuntimeError, b: bool) -> String { <check::RuntimeError>::render(a, b) } };
const _: () = { fn f() { implements!(check::RuntimeError: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug); } };

use fencepost::{check::Status as _, check::Standing as _};
const _: () = { fn f(x: &check::Status) { match x {
    check::Status::Good => {}
    check::Status::Violated => {}
    check::Status::Finding => {}
    check::Status::Note => {}
    check::Status::Unknown => {}
    check::Status::Unexpected { 0: x0 } => { is::<spec::Expected>(x0); }
    check::Status::NoExpectation => {}
} } };
const _: () = { fn f() { implements!(check::Status: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Copy + Debug + PartialEq + Eq); } };

use fencepost::{check::VariantVerdicts as _, check::Known as _};
const _: () = { fn f<'a>(x: &check::VariantVerdicts<'a>) { match x { check::VariantVerdicts { settings, asked, holds, violated } => { is::<&'a spec::Settings>(settings); is::<property::PropertySet>(asked); is::<property::PropertySet>(holds); is::<property::PropertySet>(violated); } } } };
const _: () = { fn f<'a>(a: &'a check::Run) -> check::VariantVerdicts<'a> { <check::VariantVerdicts<'a>>::found(a) } };
const _: () = { fn f<'a>(a: &spec::Variant, b: &'a spec::Settings) -> check::VariantVerdicts<'a> { <check::VariantVerdicts<'a>>::expected(a, b) } };
const _: () = { fn f<'a>(a: &check::VariantVerdicts<'a>, b: Property, c: &[check::VariantVerdicts<'_>]) -> Vec<check::Remedy> { <check::VariantVerdicts<'a>>::remedies(a, b, c) } };
const _: () = { fn f<'a>(x: check::VariantVerdicts<'a>) -> impl Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug { x } };

const _: () = { fn f(a: &spec::ModelFile, b: Option<&str>, c: &[document::Override], d: &[Property]) -> Result<check::Job, check::PlanError> { check::one_world(a, b, c, d) } };

const _: () = { fn f(a: &spec::ModelFile, b: Option<&str>, c: &[document::Override], d: &[Property]) -> Result<Vec<check::Job>, check::PlanError> { check::plan(a, b, c, d) } };

const _: () = { fn f<'s>(a: &'s compile::Compiled) { let _: &'s _ = <compile::Compiled>::cutoffs(a); } };

const _: () = { fn f(a: &str, c: u16) -> document::Override { <document::Override>::number(a, any::<_>(), c, any::<_>()) } };
const _: () = { fn f(a: &str) -> document::Override { <document::Override>::duration(a, any::<_>(), any::<_>(), any::<_>()) } };
const _: () = { fn f<'s>(a: &'s document::Override) -> &'s str { <document::Override>::key(a) } };
const _: () = { fn f<'s>(a: &'s document::Override) { let _: &'s _ = <document::Override>::entry(a); } };

const _: () = { fn f(a: impl Into<String>) -> document::SpecError { <document::SpecError>::new(a) } };
const _: () = { fn f(b: impl Into<String>, c: impl Into<String>) -> document::SpecError { <document::SpecError>::at(any::<&_>(), b, c) } };
const _: () = { fn f(a: document::SpecError, c: impl Into<String>) -> document::SpecError { <document::SpecError>::beside(a, any::<&_>(), c) } };
const _: () = { fn f(a: document::SpecError) -> document::SpecError { <document::SpecError>::because_of(a, any::<&_>()) } };
const _: () = { fn f(a: document::SpecError, b: impl Into<String>) -> document::SpecError { <document::SpecError>::in_file(a, b) } };
const _: () = { fn f(a: document::SpecError, b: impl Into<String>) -> document::SpecError { <document::SpecError>::note(a, b) } };
const _: () = { fn f(a: document::SpecError, b: impl IntoIterator<Item = impl Into<String>>) -> document::SpecError { <document::SpecError>::help(a, b) } };

const _: () = { fn f(x: &explore::Finding) { match x { explore::Finding { property, verdict, explanation } => { is::<Property>(property); is::<search::Verdict>(verdict); is::<Option<String>>(explanation); } } } };

const _: () = { fn f(a: String, b: &spec::Model, c: &search::Outcome, d: impl Fn(Property, &search::Counterexample) -> String) -> explore::Listing { <explore::Listing>::new(a, b, c, d) } };

const _: () = { fn f(a: &explore::Server, b: &explore::Stateright, c: &std::sync::atomic::AtomicBool) -> std::io::Result<()> { <explore::Server>::serve_with(a, b, c) } };

use fencepost::{explore::Stateright as _};
const _: () = { fn f(x: &explore::Stateright) { match x { explore::Stateright { .. } => {} } } };
const _: () = { fn f(a: &[check::Run]) -> std::io::Result<explore::Stateright> { <explore::Stateright>::start(a) } };
const _: () = { fn f<'s>(a: &'s explore::Stateright) -> Vec<(&'s str, &'s search::Counterexample)> { <explore::Stateright>::paths(a) } };
const _: () = { fn f() { implements!(explore::Stateright: Send + Sync + Unpin + Clone + Debug); } };

use fencepost::{explore::stateright_address as _};
const _: () = { fn f(a: std::net::SocketAddr, b: &search::Counterexample) -> String { explore::stateright_address(a, b) } };

use fencepost::{explore::stateright_start as _};
const _: () = { fn f(a: std::net::SocketAddr) -> String { explore::stateright_start(a) } };

const _: () = { fn f(x: &language::ast::Expr) { match x {
    language::ast::Expr::Number { 0: x0 } => { is::<i64>(x0); }
    language::ast::Expr::Yes => {}
    language::ast::Expr::No => {}
    language::ast::Expr::None => {}
    language::ast::Expr::Me => {}
    language::ast::Expr::Caller => {}
    language::ast::Expr::Now => {}
    language::ast::Expr::Name { 0: x0 } => { is::<String>(x0); }
    language::ast::Expr::Index { 0: x0, 1: x1 } => { is::<Box<language::ast::ExprAt>>(x0); is::<Box<language::ast::ExprAt>>(x1); }
    language::ast::Expr::Field { 0: x0, 1: x1 } => { is::<Box<language::ast::ExprAt>>(x0); is::<language::ast::Name>(x1); }
    language::ast::Expr::Not { 0: x0 } => { is::<Box<language::ast::ExprAt>>(x0); }
    language::ast::Expr::Minus { 0: x0 } => { is::<Box<language::ast::ExprAt>>(x0); }
    language::ast::Expr::Binary { 0: x0, 1: x1, 2: x2 } => { is::<Box<language::ast::ExprAt>>(x0); is::<language::ast::At<language::ast::BinaryOp>>(x1); is::<Box<language::ast::ExprAt>>(x2); }
    language::ast::Expr::IsState { 0: x0, 1: x1, 2: x2 } => { is::<Box<language::ast::ExprAt>>(x0); is::<language::ast::At<language::ast::StateWord>>(x1); is::<bool>(x2); }
    language::ast::Expr::In { 0: x0, 1: x1, 2: x2 } => { is::<Box<language::ast::ExprAt>>(x0); is::<Box<language::ast::ExprAt>>(x1); is::<bool>(x2); }
    language::ast::Expr::LeftOf { 0: x0 } => { is::<Box<language::ast::ExprAt>>(x0); }
    language::ast::Expr::VersionOf { 0: x0 } => { is::<Box<language::ast::ExprAt>>(x0); }
    language::ast::Expr::LengthOf { 0: x0 } => { is::<Box<language::ast::ExprAt>>(x0); }
    language::ast::Expr::FreshId => {}
    language::ast::Expr::Pick { 0: x0 } => { is::<Box<language::ast::Pick>>(x0); }
    language::ast::Expr::Call { 0: x0 } => { is::<Box<language::ast::Call>>(x0); }
    language::ast::Expr::Record { 0: x0, 1: x1 } => { is::<language::ast::Name>(x0); is::<Vec<(language::ast::Name, language::ast::ExprAt)>>(x1); }
    language::ast::Expr::Choose { 0: x0, 1: x1, 2: x2 } => { is::<Box<language::ast::ExprAt>>(x0); is::<Box<language::ast::ExprAt>>(x1); is::<Box<language::ast::ExprAt>>(x2); }
    language::ast::Expr::Formula { 0: x0 } => { is::<Box<_>>(x0); }
    language::ast::Expr::Error => {}
} } };

const _: () = { fn f(x: &language::ast::Stmt) { match x {
    language::ast::Stmt::Label { name, body } => { is::<language::ast::Name>(name); is::<language::ast::Block>(body); }
    language::ast::Stmt::Assign { targets, value } => { is::<Vec<language::ast::ExprAt>>(targets); is::<language::ast::ExprAt>(value); }
    language::ast::Stmt::Grant { target, to, joins, length, promised } => { is::<language::ast::ExprAt>(target); is::<language::ast::ExprAt>(to); is::<bool>(joins); is::<Option<language::ast::ExprAt>>(length); is::<Option<language::ast::ExprAt>>(promised); }
    language::ast::Stmt::Revoke { 0: x0 } => { is::<language::ast::ExprAt>(x0); }
    language::ast::Stmt::Raise { 0: x0 } => { is::<language::ast::ExprAt>(x0); }
    language::ast::Stmt::StartTimer { timer, length } => { is::<language::ast::ExprAt>(timer); is::<language::ast::ExprAt>(length); }
    language::ast::Stmt::StartThread { 0: x0 } => { is::<language::ast::Name>(x0); }
    language::ast::Stmt::Stop { 0: x0 } => { is::<Option<language::ast::ExprAt>>(x0); }
    language::ast::Stmt::Push { value, to } => { is::<language::ast::ExprAt>(value); is::<language::ast::ExprAt>(to); }
    language::ast::Stmt::Remove { value, from } => { is::<language::ast::ExprAt>(value); is::<language::ast::ExprAt>(from); }
    language::ast::Stmt::Read { 0: x0 } => { is::<language::ast::ExprAt>(x0); }
    language::ast::Stmt::Write { data, basis } => { is::<language::ast::ExprAt>(data); is::<language::ast::Basis>(basis); }
    language::ast::Stmt::Refuse { 0: x0 } => { is::<language::ast::Guard>(x0); }
    language::ast::Stmt::NoAnswer { 0: x0 } => { is::<language::ast::Guard>(x0); }
    language::ast::Stmt::Return { 0: x0 } => { is::<Vec<language::ast::ExprAt>>(x0); }
    language::ast::Stmt::Do { 0: x0 } => { is::<language::ast::ExprAt>(x0); }
    language::ast::Stmt::Send { 0: x0 } => { is::<language::ast::Call>(x0); }
    language::ast::Stmt::Retry { targets, call } => { is::<Vec<language::ast::ExprAt>>(targets); is::<language::ast::Call>(call); }
    language::ast::Stmt::RetryEvery { targets, call, interval } => { is::<Vec<language::ast::ExprAt>>(targets); is::<language::ast::Call>(call); is::<language::ast::ExprAt>(interval); }
    language::ast::Stmt::Notify { client, notice, value, within } => { is::<language::ast::ExprAt>(client); is::<language::ast::Name>(notice); is::<Option<language::ast::ExprAt>>(value); is::<Option<language::ast::ExprAt>>(within); }
    language::ast::Stmt::Await { targets, notice, within } => { is::<Vec<language::ast::ExprAt>>(targets); is::<language::ast::Name>(notice); is::<Option<language::ast::ExprAt>>(within); }
    language::ast::Stmt::If { arms, otherwise } => { is::<Vec<(language::ast::ExprAt, language::ast::Block)>>(arms); is::<Option<language::ast::Block>>(otherwise); }
    language::ast::Stmt::Loop { 0: x0 } => { is::<language::ast::Block>(x0); }
    language::ast::Stmt::Repeat { times, body, otherwise } => { is::<language::ast::ExprAt>(times); is::<language::ast::Block>(body); is::<Option<language::ast::Block>>(otherwise); }
    language::ast::Stmt::Either { 0: x0 } => { is::<Vec<language::ast::Block>>(x0); }
    language::ast::Stmt::ForEach { binder, body } => { is::<language::ast::Binder>(binder); is::<language::ast::Block>(body); }
    language::ast::Stmt::Break => {}
    language::ast::Stmt::Continue => {}
    language::ast::Stmt::GoTo { 0: x0 } => { is::<language::ast::Name>(x0); }
    language::ast::Stmt::Wait { least, most } => { is::<language::ast::ExprAt>(least); is::<Option<language::ast::Most>>(most); }
    language::ast::Stmt::WaitUntil { 0: x0 } => { is::<language::ast::ExprAt>(x0); }
    language::ast::Stmt::WaitAny => {}
    language::ast::Stmt::Want { 0: x0 } => { is::<Option<language::ast::ExprAt>>(x0); }
    language::ast::Stmt::Hold { lock, while_, with } => { is::<Option<language::ast::ExprAt>>(lock); is::<Option<language::ast::ExprAt>>(while_); is::<Option<language::ast::ExprAt>>(with); }
    language::ast::Stmt::Drop { 0: x0 } => { is::<Option<language::ast::ExprAt>>(x0); }
    language::ast::Stmt::Serve { 0: x0 } => { is::<language::ast::ExprAt>(x0); }
    language::ast::Stmt::Effect { name, job } => { is::<language::ast::Name>(name); is::<Option<language::ast::ExprAt>>(job); }
    language::ast::Stmt::Error => {}
} } };

const _: () = { fn f(x: &language::ast::TypeExpr) { match x {
    language::ast::TypeExpr::YesNo => {}
    language::ast::TypeExpr::Range { 0: x0, 1: x1 } => { is::<Box<language::ast::ExprAt>>(x0); is::<Box<language::ast::ExprAt>>(x1); }
    language::ast::TypeExpr::Choice { 0: x0 } => { is::<Vec<language::ast::Name>>(x0); }
    language::ast::TypeExpr::Client => {}
    language::ast::TypeExpr::Server { 0: x0 } => { is::<Option<language::ast::Name>>(x0); }
    language::ast::TypeExpr::Id => {}
    language::ast::TypeExpr::Counter => {}
    language::ast::TypeExpr::Timer => {}
    language::ast::TypeExpr::Instant => {}
    language::ast::TypeExpr::Grant => {}
    language::ast::TypeExpr::SharedGrant { permits, excluding } => { is::<Option<Box<language::ast::ExprAt>>>(permits); is::<Option<language::ast::Name>>(excluding); }
    language::ast::TypeExpr::Data => {}
    language::ast::TypeExpr::Copy { 0: x0 } => { is::<Box<language::ast::ExprAt>>(x0); }
    language::ast::TypeExpr::Queue { 0: x0, 1: x1 } => { is::<Box<language::ast::At<language::ast::TypeExpr>>>(x0); is::<Option<Box<language::ast::ExprAt>>>(x1); }
    language::ast::TypeExpr::Set { 0: x0, 1: x1 } => { is::<Box<language::ast::At<language::ast::TypeExpr>>>(x0); is::<Option<Box<language::ast::ExprAt>>>(x1); }
    language::ast::TypeExpr::Named { 0: x0 } => { is::<String>(x0); }
} } };

const _: () = { fn f() -> language::page::Constant { <language::page::Constant>::of_duration(any::<_>()) } };
const _: () = { fn f(a: &language::page::Constant) { let _: Option<_> = <language::page::Constant>::duration(a); } };

const _: () = { fn f<'s>(a: &'s language::program::Act) -> Option<&'s str> { <language::program::Act>::given_name(a) } };
const _: () = { fn f<'s>(a: &'s language::program::Act) -> &'s str { <language::program::Act>::trigger(a) } };

const _: () = { fn f(a: &language::program::Call) -> bool { <language::program::Call>::stores_in_state(a) } };

const _: () = { fn f<'s>(a: &'s language::program::Code, b: language::program::Pc) -> Option<&'s str> { <language::program::Code>::label_of_step(a, b) } };
const _: () = { fn f(a: &language::program::Code, b: language::program::Pc, c: language::program::ServerId) -> Vec<language::program::DataId> { <language::program::Code>::written_before(a, b, c) } };
const _: () = { fn f(a: &language::program::Code) -> bool { <language::program::Code>::has_unreturned_read(a) } };
const _: () = { fn f(a: &language::program::Code, b: language::program::Pc) -> bool { <language::program::Code>::is_retry(a, b) } };
const _: () = { fn f(a: &language::program::Code, b: language::program::Pc, c: language::program::Pc) -> Option<language::program::Pc> { <language::program::Code>::completed_call(a, b, c) } };
const _: () = { fn f(a: &language::program::Code, b: language::program::Pc) -> Option<language::program::Pc> { <language::program::Code>::retry_before(a, b) } };

const _: () = { fn f(a: &language::program::Expr) -> Option<language::program::ClassId> { <language::program::Expr>::counter_class(a) } };

const _: () = { fn f(x: &language::program::Program) { match x { language::program::Program { services, clients, kinds, nodes, threads, codes, locks, sharing, data, notices, effects, classes, adversary, timing, network, properties } => { is::<Vec<language::program::Service>>(services); is::<Vec<language::program::Client>>(clients); is::<Vec<language::program::ClientKind>>(kinds); is::<Vec<language::program::Node>>(nodes); is::<Vec<language::program::Thread>>(threads); is::<Vec<language::program::Code>>(codes); is::<Vec<language::program::Lock>>(locks); is::<_>(sharing); is::<Vec<language::program::DataField>>(data); is::<Vec<language::program::Notice>>(notices); is::<Vec<String>>(effects); is::<Vec<language::program::Class>>(classes); is::<language::program::Adversary>(adversary); is::<Option<_>>(timing); is::<language::program::Network>(network); is::<_>(properties); } } } };
const _: () = { fn f(a: &language::program::Program) { let _: _ = <language::program::Program>::acquisitions(a); } };
const _: () = { fn f(a: &language::program::Program, b: language::program::LockId) -> Vec<(language::program::ThreadId, language::program::Pc)> { <language::program::Program>::retries_of(a, b) } };
const _: () = { fn f(a: &language::program::Program, b: language::program::ClientId, c: language::program::LockId) -> Vec<(language::program::ThreadId, language::program::Pc)> { <language::program::Program>::polls_of(a, b, c) } };
const _: () = { fn f(a: &language::program::Program, b: &mut dyn FnMut(language::program::CodeId, &language::program::Expr)) { <language::program::Program>::each_expression(a, b) } };
const _: () = { fn f(a: &language::program::Program) -> bool { <language::program::Program>::compares_snapshots(a) } };
const _: () = { fn f(a: &language::program::Program) -> bool { <language::program::Program>::has_buffered_snapshots(a) } };
const _: () = { fn f(a: &language::program::Program) -> bool { <language::program::Program>::has_ambiguous_snapshots(a) } };
const _: () = { fn f(a: &language::program::Program) -> language::program::Program { <language::program::Program>::concrete(a) } };
const _: () = { fn f(a: &language::program::Program, b: language::program::ThreadId, c: language::program::Pc) -> bool { <language::program::Program>::may_idle_as_holder(a, b, c) } };
const _: () = { fn f(a: &language::program::Program, b: language::program::LockId, c: language::program::LockId) -> bool { <language::program::Program>::may_want_as_holder(a, b, c) } };
const _: () = { fn f(a: &language::program::Program, c: language::program::LockId) -> bool { <language::program::Program>::may_call_as_holder(a, any::<_>(), c) } };
const _: () = { fn f(a: &language::program::Program, b: language::program::ThreadId, c: language::program::LockId) -> Vec<language::program::Pc> { <language::program::Program>::stalling_calls(a, b, c) } };
const _: () = { fn f(a: &language::program::Program, b: language::program::ClientId, c: language::program::LockId) -> bool { <language::program::Program>::has_separate_rounds(a, b, c) } };
const _: () = { fn f(a: &language::program::Program) -> bool { <language::program::Program>::instants_overflow(a) } };
const _: () = { fn f(a: &language::program::Program, b: language::program::LockId) -> bool { <language::program::Program>::may_extend(a, b) } };
const _: () = { fn f(a: &language::program::Program, b: language::program::ThreadId) -> Vec<language::program::Forget> { <language::program::Program>::forgets_by_rest(a, b) } };
const _: () = { fn f(a: &language::program::Program, b: language::program::ThreadId) -> language::program::Forget { <language::program::Program>::forget_when_stopped(a, b) } };
const _: () = { fn f(a: &mut language::program::Program) { <language::program::Program>::queue_notices(a) } };
const _: () = { fn f(a: &language::program::Program) -> Option<language::program::Program> { <language::program::Program>::with_repeated_handlers(a) } };
const _: () = { fn f(a: &language::program::Program) -> Option<language::program::Program> { <language::program::Program>::without_merged_notices(a) } };
const _: () = { fn f(a: &language::program::Program, b: language::program::ClientId, c: u8) -> Option<u16> { <language::program::Program>::notice_delay(a, b, c) } };
const _: () = { fn f(a: &language::program::Program, b: language::program::ClientId, c: u8) { let _: _ = <language::program::Program>::notice_queue(a, b, c); } };
const _: () = { fn f<'s>(a: &'s language::program::Program, b: u8) -> impl Iterator<Item = language::program::ClientId> + 's { <language::program::Program>::inhabitants(a, b) } };
const _: () = { fn f(a: &language::program::Program) -> language::program::Program { <language::program::Program>::select(a, any::<_>()) } };
const _: () = { fn f(a: &language::program::Program, b: language::program::CodeId, c: language::program::Pc) -> bool { <language::program::Program>::is_assertion(a, b, c) } };
const _: () = { fn f(a: &language::program::Program, b: language::program::CodeId, c: language::program::Pc) -> bool { <language::program::Program>::checks_assertion(a, b, c) } };
const _: () = { fn f<'s>(a: &'s language::program::Program, b: language::program::CodeId, c: language::program::Base) -> Option<&'s language::program::Variable> { <language::program::Program>::probed_variable(a, b, c) } };
const _: () = { fn f(a: &language::program::Program, b: language::program::CodeId) -> bool { <language::program::Program>::is_condition(a, b) } };
const _: () = { fn f(a: &language::program::Program) -> bool { <language::program::Program>::checks_starvation(a) } };
const _: () = { fn f<'s>(a: &'s language::program::Program) { let _: Option<&'s _> = <language::program::Program>::selected_property(a); } };
const _: () = { fn f(a: &language::program::Program) -> std::collections::BTreeSet<language::program::CodeId> { <language::program::Program>::reachable_codes(a) } };
const _: () = { fn f<'s>(a: &'s language::program::Program) -> impl Iterator<Item = &'s language::program::Line> { <language::program::Program>::reachable_lines(a) } };
const _: () = { fn f(a: &language::program::Program, b: std::collections::BTreeSet<language::program::CodeId>) -> std::collections::BTreeSet<language::program::CodeId> { <language::program::Program>::with_callees(a, b) } };
const _: () = { fn f<'s>(a: &'s language::program::Program, b: language::program::ThreadId) -> &'s language::program::Code { <language::program::Program>::thread_code(a, b) } };
const _: () = { fn f<'s>(a: &'s language::program::Program, b: &language::program::Call) -> &'s language::program::Operation { <language::program::Program>::callee(a, b) } };
const _: () = { fn f<'s>(a: &'s language::program::Program) -> impl Iterator<Item = &'s language::program::Call> { <language::program::Program>::instant_broadcasts(a) } };
const _: () = { fn f(a: &language::program::Program, b: language::program::ThreadId) -> std::ops::Range<language::program::ThreadId> { <language::program::Program>::siblings(a, b) } };
const _: () = { fn f<'s>(a: &'s language::program::Program, b: language::program::ThreadId) -> impl Iterator<Item = &'s language::program::Line> { <language::program::Program>::lines_of(a, b) } };
const _: () = { fn f(a: &language::program::Program, b: language::program::ThreadId, c: language::program::DataId) -> bool { <language::program::Program>::borrows_reads(a, b, c) } };
const _: () = { fn f(a: &language::program::Program, b: language::program::ThreadId, c: language::program::DataId) -> bool { <language::program::Program>::uses_reads_of_siblings(a, b, c) } };
const _: () = { fn f(a: &language::program::Program, b: &language::program::Call) -> bool { <language::program::Program>::only_reads(a, b) } };
const _: () = { fn f(a: &language::program::Program, b: &language::program::Call) -> bool { <language::program::Program>::send_is_read(a, b) } };
const _: () = { fn f(a: &language::program::Program, b: language::program::ThreadId, c: language::program::DataId) -> bool { <language::program::Program>::read_can_go_unanswered(a, b, c) } };
const _: () = { fn f(a: &language::program::Program, b: language::program::ThreadId) -> bool { <language::program::Program>::is_working_thread(a, b) } };
const _: () = { fn f(a: &language::program::Program, b: language::program::ClientId) -> Option<Vec<language::program::ThreadId>> { <language::program::Program>::threads_that_end_work(a, b) } };
const _: () = { fn f(a: &language::program::Program, b: language::program::ThreadId, c: language::program::Pc) -> bool { <language::program::Program>::hands_over_attempt(a, b, c) } };
const _: () = { fn f(a: &language::program::Program, b: &language::program::Call) -> bool { <language::program::Program>::uses_surplus_replies(a, b) } };
const _: () = { fn f<'s>(a: &'s language::program::Program, b: language::program::ThreadId) -> &'s language::program::ClientKind { <language::program::Program>::kind_of_thread(a, b) } };
const _: () = { fn f(a: &language::program::Program, b: &language::program::Link, c: language::program::DataId) -> bool { <language::program::Program>::is_ordered(a, b, c) } };
const _: () = { fn f(a: &language::program::Program, b: language::program::ThreadId) -> bool { <language::program::Program>::can_be_stopped(a, b) } };
const _: () = { fn f(a: &language::program::Program, b: language::program::ThreadId, c: u8) -> bool { <language::program::Program>::can_disconnect(a, b, c) } };
const _: () = { fn f(a: &language::program::Program, b: language::program::LockId, c: usize) -> language::program::LockId { <language::program::Program>::lock_at(a, b, c) } };
const _: () = { fn f(a: &language::program::Program, b: language::program::Ticks) -> String { <language::program::Program>::describe_time(a, b) } };
const _: () = { fn f(a: &language::program::Program) -> Option<language::program::Program> { <language::program::Program>::without_timers(a) } };

const _: () = { fn f(a: &language::program::Type, b: fn(&language::program::Type) -> bool, c: &language::program::Program) -> usize { <language::program::Type>::count(a, b, c) } };
const _: () = { fn f(a: &language::program::Type) -> bool { <language::program::Type>::is_duration(a) } };

use fencepost::{margin as _};

use fencepost::{margin::Margin as _};
const _: () = { fn f<'a>(x: &margin::Margin<'a>) { match x { margin::Margin { .. } => {} } } };
const _: () = { fn f(a: &margin::Margin<'_>) -> check::Conclusion { <margin::Margin<'_>>::conclusion(a) } };
const _: () = { fn f<'a>(x: margin::Margin<'a>) -> impl Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Debug { x } };

use fencepost::{margin::Plan as _};
const _: () = { fn f<'a>(x: &margin::Plan<'a>) { match x { margin::Plan { .. } => {} } } };
const _: () = { fn f<'a>(a: &'a spec::ModelFile, b: Option<&'a str>, c: &'a [document::Override], d: &str, e: &'a [PropertyId]) -> Result<margin::Plan<'a>, check::RequestError> { <margin::Plan<'a>>::new(a, b, c, d, e) } };
const _: () = { fn f<'a>(a: &margin::Plan<'a>, b: Option<&str>, c: Option<&str>, d: Option<&str>) -> Result<margin::Range, document::SpecError> { <margin::Plan<'a>>::range(a, b, c, d) } };
const _: () = { fn f<'a>(a: &margin::Plan<'a>, b: margin::Range) -> Result<(), check::RequestError> { <margin::Plan<'a>>::validate(a, b) } };
const _: () = { fn f<'a, E>(a: margin::Plan<'a>, b: margin::Range, c: impl Fn(&[check::Job]) -> Result<Vec<check::Run>, E>) -> Result<margin::Margin<'a>, E> { <margin::Plan<'a>>::measure(a, b, c) } };
const _: () = { fn f<'a>(x: margin::Plan<'a>) -> impl Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Debug { x } };

use fencepost::{margin::Range as _};
const _: () = { fn f(x: &margin::Range) { match x { margin::Range { .. } => {} } } };
const _: () = { fn f() { implements!(margin::Range: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Copy + Debug); } };

use fencepost::{margin::json as _};
const _: () = { fn f(a: &margin::Margin<'_>, b: &report::Invocation) -> Result<String, serde_json::Error> { margin::json(a, b) } };

use fencepost::{margin::text as _};
const _: () = { fn f(a: &margin::Margin<'_>, b: &report::human::ReportOptions) -> String { margin::text(a, b) } };

const _: () = { fn f(a: &property::Monitors, b: &mut [u16]) { <property::Monitors>::signal(a, b, any::<&_>()) } };
const _: () = { fn f(a: &property::Monitors, b: language::program::ThreadId, c: language::program::DataId) -> Vec<u16> { <property::Monitors>::signal_slots(a, b, c) } };
const _: () = { fn f(a: &property::Monitors, b: &[u16]) -> u32 { <property::Monitors>::call_marks(a, b, any::<_>(), any::<_>()) } };
const _: () = { fn f(a: &property::Monitors) -> Option<Vec<u16>> { <property::Monitors>::call_reads(a, any::<_>(), any::<_>()) } };
const _: () = { fn f(a: &property::Monitors) -> bool { <property::Monitors>::names_clients(a) } };
const _: () = { fn f(a: &property::Monitors) -> bool { <property::Monitors>::lacks_loops(a) } };
const _: () = { fn f(a: &property::Monitors, b: &mut [u16], c: &world::Observation, d: bool) -> property::Judged { <property::Monitors>::observe_with(a, b, c, d) } };
const _: () = { fn f(a: &property::Monitors, b: &[u16], c: &dyn Fn(language::program::ClientId) -> bool) -> u64 { <property::Monitors>::facts_with(a, b, c, any::<&dyn Fn(language::program::ThreadId) -> _>()) } };

const _: () = { fn f(a: &mut property::PropertySet, b: Property) { <property::PropertySet>::insert(a, b) } };
const _: () = { fn f(a: property::PropertySet, b: Property) -> bool { <property::PropertySet>::contains(a, b) } };
const _: () = { fn f(a: property::PropertySet) -> impl Iterator<Item = Property> { <property::PropertySet>::iter(a) } };
const _: () = { fn f() { implements!(property::PropertySet: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Copy + Debug + Default + PartialEq + Eq + std::hash::Hash + PartialOrd + Ord + std::iter::FromIterator<Property>); } };

const _: () = { fn f(a: &report::Invocation, b: &check::Job, c: Property) -> String { <report::Invocation>::check(a, b, c) } };

const _: () = { fn f(a: TraceFormat, b: &[check::Run], c: &report::Invocation) -> serde_json::Result<Vec<report::files::File>> { report::files::in_form(a, b, c) } };

use fencepost::{report::human::ReportOptions as _, report::human::Look as _};
const _: () = { fn f(x: &report::human::ReportOptions) { match x { report::human::ReportOptions { color, invocation } => { is::<bool>(color); is::<report::Invocation>(invocation); } } } };
const _: () = { fn f(a: report::Invocation) -> report::human::ReportOptions { <report::human::ReportOptions>::plain(a) } };
const _: () = { fn f() { implements!(report::human::ReportOptions: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug); } };

const _: () = { fn f(a: &check::Run, b: &report::human::ReportOptions) -> String { report::human::exploring(a, b) } };

use fencepost::{report::human::links as _};
const _: () = { fn f(a: &[(&str, &search::Counterexample)], b: &report::human::ReportOptions) -> String { report::human::links(a, b) } };

const _: () = { fn f(a: &check::Run, b: &report::human::ReportOptions) -> String { report::human::model_heading(a, b) } };

use fencepost::{report::human::models as _};
const _: () = { fn f(a: &[check::Run], b: &report::human::ReportOptions, c: bool) -> String { report::human::models(a, b, c) } };

const _: () = { fn f(a: &check::Run, b: Option<&check::Run>, c: &report::human::ReportOptions) -> String { report::human::next_run(a, b, c) } };

const _: () = { fn f(a: &[check::Run], b: &report::human::ReportOptions) -> String { report::human::report(a, b) } };

const _: () = { fn f(a: &check::Run, b: &report::human::ReportOptions) -> String { report::human::run(a, b) } };

const _: () = { fn f(a: &[check::Run], b: &report::human::ReportOptions) -> String { report::human::summary(a, b) } };

use fencepost::{report::sanitise as _};

use fencepost::{report::sanitise::Sanitised as _, report::door::Shown as _};
const _: () = { fn f(x: &report::sanitise::Sanitised) { match x { report::sanitise::Sanitised { .. } => {} } } };
const _: () = { fn f(a: &str) -> report::sanitise::Sanitised { <report::sanitise::Sanitised>::plain(a) } };
const _: () = { fn f(a: bool, b: impl Fn(bool) -> String) -> report::sanitise::Sanitised { <report::sanitise::Sanitised>::painted(a, b) } };
const _: () = { fn f(a: &str) -> report::sanitise::Sanitised { <report::sanitise::Sanitised>::ours(a) } };
const _: () = { fn f(a: &str) -> report::sanitise::Sanitised { <report::sanitise::Sanitised>::json(a) } };
const _: () = { fn f(a: &str) -> report::sanitise::Sanitised { <report::sanitise::Sanitised>::annotations(a) } };
const _: () = { fn f<'s>(a: &'s report::sanitise::Sanitised) -> &'s str { <report::sanitise::Sanitised>::as_str(a) } };
const _: () = { fn f() { implements!(report::sanitise::Sanitised: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug + PartialEq + Eq); } };
const _: () = { fn f<T>(x: report::sanitise::Sanitised) -> impl From<&'static T> where T: std::convert::AsRef<str> + ?Sized { x } };

const _: () = { fn f(a: &str, b: &schedule::ScheduleFile, c: &str, d: &schedule::Execution, e: &report::human::ReportOptions) -> String { report::schedule::run(a, b, c, d, e) } };

const _: () = { fn f(a: &schedule::ScheduleFile, b: &[document::Override], c: &schedule::Execution, d: &report::Invocation) -> Result<String, document::SpecError> { report::schedule::search(a, b, c, d) } };

use fencepost::{resolve as _, spec::resolve as _};
const _: () = { fn f(a: &str) -> Result<Vec<spec::ModelFile>, Vec<document::SpecError>> { resolve(a) } };

use fencepost::{schedule::ClientSchedule as _, schedule::Course as _};
const _: () = { fn f(x: &schedule::ClientSchedule) { match x {
    schedule::ClientSchedule::Away => {}
    schedule::ClientSchedule::Free { 0: x0 } => { is::<schedule::FreeRunning>(x0); }
    schedule::ClientSchedule::Steps { 0: x0 } => { is::<Vec<schedule::ScheduledStep>>(x0); }
} } };
const _: () = { fn f() { implements!(schedule::ClientSchedule: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug + PartialEq + Eq); } };

use fencepost::{schedule::Execution as _, schedule::Ran as _};
const _: () = { fn f(x: &schedule::Execution) { match x { schedule::Execution { model, asked, trace } => { is::<spec::Model>(model); is::<property::PropertySet>(asked); is::<trace::Trace>(trace); } } } };
const _: () = { fn f(a: spec::Model, b: &schedule::Plan) -> Result<schedule::Execution, schedule::Obstacle> { <schedule::Execution>::of(a, b) } };
const _: () = { fn f(a: &schedule::Execution) -> bool { <schedule::Execution>::passed(a) } };
const _: () = { fn f(a: spec::Model, b: &schedule::Plan, c: impl IntoIterator<Item = Property>) -> Result<schedule::Execution, schedule::Obstacle> { <schedule::Execution>::watched(a, b, c) } };
const _: () = { fn f(a: &schedule::Execution) -> property::PropertySet { <schedule::Execution>::deciding_violations(a) } };
const _: () = { fn f(a: &schedule::Execution) -> property::PropertySet { <schedule::Execution>::violations(a) } };
const _: () = { fn f(a: &schedule::Execution, b: Property) -> Vec<u64> { <schedule::Execution>::violated_at(a, b) } };
const _: () = { fn f(a: &schedule::Execution) -> String { <schedule::Execution>::value(a) } };
const _: () = { fn f(a: &schedule::Execution, b: impl Fn(&world::Observation) -> bool) -> Option<u64> { <schedule::Execution>::first(a, b) } };
const _: () = { fn f(a: &schedule::Execution, b: language::program::ClientId) -> Option<u64> { <schedule::Execution>::asked_at(a, b) } };
const _: () = { fn f(a: &schedule::Execution, b: language::program::ClientId) -> Option<u64> { <schedule::Execution>::acquired_at(a, b) } };
const _: () = { fn f(a: &schedule::Execution, b: language::program::ClientId) -> Option<u64> { <schedule::Execution>::read_at(a, b) } };
const _: () = { fn f(a: &schedule::Execution, b: language::program::ClientId) -> Vec<(u64, bool)> { <schedule::Execution>::writes(a, b) } };
const _: () = { fn f(a: &schedule::Execution, b: language::program::ClientId) -> Option<(u64, bool)> { <schedule::Execution>::wrote_at(a, b) } };
const _: () = { fn f(a: &schedule::Execution, b: language::program::ClientId) -> Option<u64> { <schedule::Execution>::waited(a, b) } };
const _: () = { fn f(a: &schedule::Execution, b: language::program::ClientId) -> usize { <schedule::Execution>::denials(a, b) } };
const _: () = { fn f(a: &schedule::Execution, b: language::program::ClientId) -> Option<u16> { <schedule::Execution>::token(a, b) } };
const _: () = { fn f<'s>(a: &'s schedule::Execution, b: language::program::ClientId) -> Option<&'s trace::LeaseInterval> { <schedule::Execution>::lease(a, b) } };
const _: () = { fn f(a: &schedule::Execution, b: &str) -> Option<language::program::ClientId> { <schedule::Execution>::client(a, b) } };
const _: () = { fn f() { implements!(schedule::Execution: Send + Sync + Unpin + Clone + Debug); } };

use fencepost::{schedule::FreeRunning as _, schedule::Free as _};
const _: () = { fn f(x: &schedule::FreeRunning) { match x { schedule::FreeRunning { arrives, rounds, pauses } => { is::<u64>(arrives); is::<u16>(rounds); is::<Vec<schedule::Pause>>(pauses); } } } };
const _: () = { fn f() { implements!(schedule::FreeRunning: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug + PartialEq + Eq); } };

const _: () = { fn f(x: &schedule::Obstacle) { match x { schedule::Obstacle { client, tick, spot, .. } => { is::<language::program::ClientId>(client); is::<u64>(tick); is::<schedule::SchedulePart>(spot); } } } };
const _: () = { fn f() { implements!(study::StudyError: From<schedule::Obstacle>); } };

use fencepost::{schedule::Pause as _, schedule::Stop as _};
const _: () = { fn f(x: &schedule::Pause) { match x { schedule::Pause { from, to } => { is::<u64>(from); is::<Option<u64>>(to); } } } };
const _: () = { fn f() { implements!(schedule::Pause: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Copy + Debug + PartialEq + Eq); } };

const _: () = { fn f(x: &schedule::Plan) { match x { schedule::Plan { order, courses, happens, until } => { is::<Vec<language::program::ClientId>>(order); is::<Vec<schedule::ClientSchedule>>(courses); is::<Vec<schedule::ScheduledEvent>>(happens); is::<Option<u64>>(until); } } } };

const _: () = { fn f(a: &schedule::ScheduleFile, b: &[document::Override]) -> Result<schedule::Execution, Vec<document::SpecError>> { <schedule::ScheduleFile>::run(a, b) } };

use fencepost::{schedule::SchedulePart as _, schedule::Spot as _};
const _: () = { fn f(x: &schedule::SchedulePart) { match x {
    schedule::SchedulePart::Client => {}
    schedule::SchedulePart::Pause { 0: x0 } => { is::<usize>(x0); }
    schedule::SchedulePart::Step { 0: x0 } => { is::<usize>(x0); }
    schedule::SchedulePart::Happening { 0: x0 } => { is::<usize>(x0); }
} } };
const _: () = { fn f() { implements!(schedule::SchedulePart: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Copy + Debug + PartialEq + Eq); } };

use fencepost::{schedule::ScheduledEvent as _, schedule::Happening as _};
const _: () = { fn f(x: &schedule::ScheduledEvent) { match x { schedule::ScheduledEvent { tick, what } => { is::<u64>(tick); is::<String>(what); } } } };
const _: () = { fn f() { implements!(schedule::ScheduledEvent: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug + PartialEq + Eq); } };

use fencepost::{schedule::ScheduledStep as _, schedule::WrittenStep as _};
const _: () = { fn f(x: &schedule::ScheduledStep) { match x { schedule::ScheduledStep { tick, step } => { is::<u64>(tick); is::<String>(step); } } } };
const _: () = { fn f() { implements!(schedule::ScheduledStep: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug + PartialEq + Eq); } };

const _: () = { #[derive(Debug)] struct Own; impl search::Engine for Own {
    fn explore(self: &Self, task: &search::Task, limits: &search::Limits) -> Result<search::Outcome, search::Failure> { unreachable!() }
    fn local(self: &Self) -> Option<Box<dyn search::Engine>> { unreachable!() }
    fn explore_and_rule_out(self: &Self, task: &search::Task, liveness: property::PropertySet, limits: &search::Limits) -> Result<(search::Outcome, property::PropertySet), search::Failure> { unreachable!() }
} };

const _: () = { fn f(a: &search::Limits, b: usize) -> Option<search::Limit> { <search::Limits>::too_many(a, b) } };
const _: () = { fn f(a: &search::Limits, b: std::time::Instant) -> Option<search::Limit> { <search::Limits>::is_over(a, b) } };

const _: () = { fn f(x: &search::Outcome) { match x { search::Outcome { asked, states, transitions, depth, cut_off, violations, cheapest, reduced, bounds, coverage, lagged, time } => { is::<property::PropertySet>(asked); is::<usize>(states); is::<usize>(transitions); is::<usize>(depth); is::<Option<search::Limit>>(cut_off); is::<std::collections::BTreeMap<Property, search::Counterexample>>(violations); is::<bool>(cheapest); is::<bool>(reduced); is::<Vec<String>>(bounds); is::<Option<search::Coverage>>(coverage); is::<Option<language::program::ClassId>>(lagged); is::<std::time::Duration>(time); } } } };
const _: () = { fn f(a: &search::Outcome) -> bool { <search::Outcome>::has_met(a, any::<_>()) } };
const _: () = { fn f(a: &search::Outcome, b: Property) -> Option<&'static str> { <search::Outcome>::vacuity(a, b) } };
const _: () = { fn f(a: &search::Outcome, b: &language::program::Program) -> Option<&'static str> { <search::Outcome>::selected_vacuity(a, b) } };
const _: () = { fn f(a: &search::Outcome, b: Property) -> Option<&'static str> { <search::Outcome>::undecided(a, b) } };
const _: () = { fn f(a: &search::Outcome, b: Property, c: &[String]) -> search::Verdict { <search::Outcome>::verdict(a, b, c) } };

const _: () = { fn f(a: Property) -> (search::coverage::Deed, &'static str) { <search::coverage::Deed>::needed_by(a) } };

const _: () = { fn f(x: &search::found::Found) { match x { search::found::Found { asked, states, transitions, depth, cut_off, violations, cheapest, reduced, open, time } => { is::<property::PropertySet>(asked); is::<usize>(states); is::<usize>(transitions); is::<usize>(depth); is::<Option<search::Limit>>(cut_off); is::<std::collections::BTreeMap<Property, search::found::Choices>>(violations); is::<bool>(cheapest); is::<bool>(reduced); is::<property::PropertySet>(open); is::<std::time::Duration>(time); } } } };

const _: () = { fn f(x: &search::rules::Loop) { match x { search::rules::Loop { property, with, without, never, each, fair } => { is::<Property>(property); is::<u64>(with); is::<u64>(without); is::<u32>(never); is::<Vec<u32>>(each); is::<Vec<(u32, u64)>>(fair); } } } };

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
    fn asked(self: &Self) -> property::PropertySet { unreachable!() }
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
    fn asked(self: &Self) -> property::PropertySet { unreachable!() }
    fn needs_nonzero(self: &Self, _: usize) -> Option<u16> { unreachable!() }
    fn dues(self: &Self) -> &[search::rules::SlotSet] { unreachable!() }
    fn is_due(self: &Self, due: usize, state: &search::rules::Slots) -> bool { unreachable!() }
    fn recurring_dues(self: &Self) -> Vec<usize> { unreachable!() }
    fn is_cut(self: &Self, _: &search::rules::Slots) -> bool { unreachable!() }
    fn fact_reads(self: &Self) -> search::rules::SlotSet { unreachable!() }
    fn lists(self: &Self) -> &[std::ops::Range<u16>] { unreachable!() }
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
    fn violated(self: &Self, state: &Self::State) -> property::PropertySet { unreachable!() }
    fn facts(self: &Self, state: &Self::State) -> u64 { unreachable!() }
    fn loops(self: &Self) -> Vec<search::rules::Loop> { unreachable!() }
    fn lagged(self: &Self) -> Option<language::program::ClassId> { unreachable!() }
    fn stops_time(self: &Self, _: &Self::State, _: &[search::space::Transition<Self::State>]) -> Option<String> { unreachable!() }
} };

const _: () = { fn f(x: &search::stock::ToTheEnd) { match x { search::stock::ToTheEnd { checked, property, .. } => { is::<world::Checked>(checked); is::<Property>(property); } } } };
const _: () = { fn f(a: world::Checked, b: Property) -> search::stock::ToTheEnd { <search::stock::ToTheEnd>::of(a, b) } };

const _: () = { fn f(x: &spec::Model) { match x { spec::Model { program, sources, parameters, format, expected, expected_unknown, .. } => { is::<std::sync::Arc<language::program::Program>>(program); is::<std::sync::Arc<[spec::Source]>>(sources); is::<Vec<language::page::Parameter>>(parameters); is::<_>(format); is::<property::PropertySet>(expected); is::<property::PropertySet>(expected_unknown); } } } };
const _: () = { fn f(a: &spec::Model, b: Property) -> bool { <spec::Model>::format_asks(a, b) } };
const _: () = { fn f(a: &spec::Model, b: Property) -> Option<String> { <spec::Model>::not_asked(a, b) } };
const _: () = { fn f(a: &spec::Model, b: PropertyId) -> Option<String> { <spec::Model>::why_inapplicable(a, b) } };
const _: () = { fn f(a: &spec::Model, b: PropertyId) -> Option<spec::Model> { <spec::Model>::select(a, b) } };
const _: () = { fn f(a: &spec::Model, b: PropertyId, c: impl FnOnce(String) -> document::SpecError) -> Result<(), document::SpecError> { <spec::Model>::check_name(a, b, c) } };
const _: () = { fn f(a: &spec::Model, b: Property) -> bool { <spec::Model>::notes(a, b) } };
const _: () = { fn f(a: &spec::Model, b: Property) -> bool { <spec::Model>::decides(a, b) } };

const _: () = { fn f(a: &spec::ModelFile, c: &[document::Override]) -> Result<spec::Model, Vec<document::SpecError>> { <spec::ModelFile>::of_schedule(a, any::<&[_]>(), c) } };
const _: () = { fn f(a: &spec::ModelFile, b: &str) { let _: Option<_> = <spec::ModelFile>::quantity(a, b); } };

const _: () = { fn f(a: &spec::Settings) -> Vec<document::Override> { <spec::Settings>::smaller(a) } };

const _: () = { fn f(a: &spec::Source, b: &language::ast::Span) { let _: _ = <spec::Source>::place(a, b); } };

const _: () = { fn f(x: &spec::Variant) { match x { spec::Variant { name, summary, expect, expectations, line, column, .. } => { is::<String>(name); is::<Option<String>>(summary); is::<std::collections::BTreeMap<Property, spec::Expected>>(expect); is::<std::collections::BTreeMap<PropertyId, _>>(expectations); is::<usize>(line); is::<usize>(column); } } } };

use fencepost::{study::SearchOptions as _, study::Effort as _};
const _: () = { fn f<'a>(x: &study::SearchOptions<'a>) { match x { study::SearchOptions { .. } => {} } } };
const _: () = { fn f<'a>(a: &'a dyn search::Engine, b: search::Limits) -> study::SearchOptions<'a> { <study::SearchOptions<'a>>::new(a, b) } };
const _: () = { fn f<'a>(x: study::SearchOptions<'a>) -> impl Unpin { x } };

use fencepost::{study::StudyError as _, study::Untold as _};
const _: () = { fn f(x: &study::StudyError) { match x {
    study::StudyError::Defect { 0: x0 } => { is::<String>(x0); }
    study::StudyError::CutOff { 0: x0 } => { is::<search::Limit>(x0); }
} } };
const _: () = { fn f() { implements!(study::StudyError: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug + PartialEq + Eq + Display + std::error::Error + From<document::SpecError> + From<Vec<document::SpecError>> + From<schedule::Obstacle> + From<search::Failure>); } };

use fencepost::{study::experiment as _};

use fencepost::{study::experiment::A as _, study::lab::A as _};
const _: () = { fn f() { is::<language::program::ClientId>(&study::experiment::A); } };

use fencepost::{study::experiment::B as _, study::lab::B as _};
const _: () = { fn f() { is::<language::program::ClientId>(&study::experiment::B); } };

use fencepost::{study::experiment::Experiment as _, study::lab::Experiment as _};
const _: () = { fn f(x: &study::experiment::Experiment) { match x { study::experiment::Experiment { .. } => {} } } };
const _: () = { fn f() -> Result<study::experiment::Experiment, study::StudyError> { <study::experiment::Experiment>::guide() } };
const _: () = { fn f(a: study::experiment::Experiment, b: &str, c: impl std::string::ToString) -> study::experiment::Experiment { <study::experiment::Experiment>::with(a, b, c) } };
const _: () = { fn f(a: study::experiment::Experiment, b: &[(u64, Option<u64>)]) -> study::experiment::Experiment { <study::experiment::Experiment>::a_paused(a, b) } };
const _: () = { fn f(a: study::experiment::Experiment, b: u16) -> study::experiment::Experiment { <study::experiment::Experiment>::a_rounds(a, b) } };
const _: () = { fn f(a: study::experiment::Experiment, b: u64) -> study::experiment::Experiment { <study::experiment::Experiment>::b_arrives(a, b) } };
const _: () = { fn f(a: study::experiment::Experiment) -> study::experiment::Experiment { <study::experiment::Experiment>::without_b(a) } };
const _: () = { fn f(a: study::experiment::Experiment, b: u64) -> study::experiment::Experiment { <study::experiment::Experiment>::until(a, b) } };
const _: () = { fn f(a: &study::experiment::Experiment) -> Result<(u64, u64), study::StudyError> { <study::experiment::Experiment>::pause_of_a(a) } };
const _: () = { fn f(a: &study::experiment::Experiment) -> Result<spec::Model, study::StudyError> { <study::experiment::Experiment>::model(a) } };
const _: () = { fn f(a: &study::experiment::Experiment) -> Result<schedule::Execution, study::StudyError> { <study::experiment::Experiment>::run(a) } };
const _: () = { fn f() { implements!(study::experiment::Experiment: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug); } };

const _: () = { fn f() -> Result<u64, study::StudyError> { study::grid::b_comes() } };

const _: () = { fn f(a: u16, b: u16, c: spec::Fencing) -> Result<schedule::Execution, study::StudyError> { study::grid::run(a, b, c) } };

const _: () = { fn f(a: u16, b: u16, c: spec::Fencing, d: &study::SearchOptions<'_>) -> Result<study::grid::Outcome, study::StudyError> { study::grid::search(a, b, c, d) } };

const _: () = { fn f(a: spec::Fencing, b: &study::SearchOptions<'_>) -> Result<Vec<study::grid::Cell>, study::StudyError> { study::grid::searched(a, b) } };

const _: () = { fn f(a: spec::Fencing) -> Result<Vec<study::grid::Cell>, study::StudyError> { study::grid::written(a) } };

const _: () = { fn f(a: study::Section, b: &report::human::ReportOptions) -> String { study::heading(a, b) } };

const _: () = { fn f(a: study::Section, b: &report::human::ReportOptions, c: &study::SearchOptions<'_>) -> Result<String, study::StudyError> { study::tell(a, b, c) } };

const _: () = { fn f(a: &sweep::Cell, b: Property) -> Option<bool> { <sweep::Cell>::is_violated(a, b) } };
const _: () = { fn f(a: &sweep::Cell, b: Property) -> &'static str { <sweep::Cell>::word(a, b) } };

const _: () = { fn f(a: &sweep::Plan, b: &sweep::SweepOptions<'_>) -> Result<sweep::Grid, sweep::CellFailure> { <sweep::Plan>::compute(a, b) } };
const _: () = { fn f(a: &spec::ModelFile, b: Option<&str>, c: &[document::Override], d: Vec<sweep::Axis>, e: &[Property], f: &search::Limits) -> Result<sweep::Plan, check::PlanError> { <sweep::Plan>::new(a, b, c, d, e, f) } };
const _: () = { fn f(a: &spec::ModelFile, b: Option<&str>, c: &[document::Override], d: Vec<sweep::Axis>, e: &[PropertyId], f: &search::Limits) -> Result<sweep::Plan, check::PlanError> { <sweep::Plan>::for_properties(a, b, c, d, e, f) } };
const _: () = { fn f(a: &sweep::Plan) -> bool { <sweep::Plan>::is_timed(a) } };

use fencepost::{sweep::SweepOptions as _, sweep::Effort as _};
const _: () = { fn f<'a>(x: &sweep::SweepOptions<'a>) { match x { sweep::SweepOptions { engine, limits, threads, stop, on_cell } => { is::<&'a (dyn search::Engine + Sync)>(engine); is::<search::Limits>(limits); is::<Option<std::num::NonZeroUsize>>(threads); is::<&'a std::sync::atomic::AtomicBool>(stop); is::<&'a (dyn Fn() + Sync)>(on_cell); } } } };
const _: () = { fn f<'a>(x: sweep::SweepOptions<'a>) -> impl Send + Sync + Unpin { x } };

use fencepost::{sweep::SweepReport as _, sweep::Measured as _};
const _: () = { fn f(x: &sweep::SweepReport) { match x { sweep::SweepReport { grid, comparison } => { is::<sweep::Grid>(grid); is::<Option<sweep::Comparison>>(comparison); } } } };
const _: () = { fn f(a: &sweep::SweepReport) -> check::Conclusion { <sweep::SweepReport>::conclusion(a) } };
const _: () = { fn f() { implements!(sweep::SweepReport: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug); } };

const _: () = { fn f(x: &sweep::boundary::Boundary) { match x { sweep::boundary::Boundary { property, violated, known, shape } => { is::<Property>(property); is::<usize>(violated); is::<usize>(known); is::<sweep::boundary::Shape>(shape); } } } };

const _: () = { fn f(a: &sweep::Grid, b: Property) -> sweep::boundary::Boundary { sweep::boundary::boundary(a, b) } };

const _: () = { fn f(a: &sweep::SweepReport) -> Result<String, serde_json::Error> { sweep::json(a) } };

const _: () = { fn f(a: &sweep::SweepReport, b: bool) -> String { sweep::report(a, b) } };

const _: () = { fn f(a: &trace::Trace) -> Vec<std::ops::Range<usize>> { <trace::Trace>::episodes(a) } };
const _: () = { fn f(a: &trace::Trace, b: std::ops::Range<usize>) -> String { <trace::Trace>::describe_episode(a, b) } };
const _: () = { fn f(a: &trace::Trace, b: std::ops::Range<usize>) -> String { <trace::Trace>::describe_with_time(a, b) } };
const _: () = { fn f(a: &trace::Trace) { let _: Option<_> = <trace::Trace>::evidence(a); } };
const _: () = { fn f(a: &trace::Trace, b: usize) -> u64 { <trace::Trace>::time_before(a, b) } };
const _: () = { fn f(a: &trace::Trace, b: Property) -> Option<usize> { <trace::Trace>::violation(a, b) } };
const _: () = { fn f<'s>(a: &'s trace::Trace) -> impl Iterator<Item = &'s trace::Grant> { <trace::Trace>::grants(a) } };
const _: () = { fn f(a: &trace::Trace, b: Property) -> &'static str { <trace::Trace>::property_name(a, b) } };
const _: () = { fn f(a: &trace::Trace, b: usize, c: &[world::Event]) -> Result<trace::Trace, world::ModelError> { <trace::Trace>::branch(a, b, c) } };
const _: () = { fn f(a: &trace::Trace) { let _: Vec<_> = <trace::Trace>::situations(a); } };
const _: () = { fn f(a: &trace::Trace, b: impl Iterator<Item = usize>) { let _: Vec<_> = <trace::Trace>::situations_after(a, b); } };
const _: () = { fn f(a: &trace::Trace) { let _: Vec<_> = <trace::Trace>::writes(a); } };
const _: () = { fn f(a: &trace::Trace, b: impl Iterator<Item = usize>) { let _: Vec<_> = <trace::Trace>::writes_at(a, b); } };

const _: () = { fn f(a: &trace::Trace, b: Property) -> String { trace::mermaid::draw(a, b) } };

const _: () = { fn f(a: &trace::Trace, b: Property, c: trace::timeline::Style) -> String { trace::timeline::draw(a, b, c) } };

const _: () = { fn f(a: &trace::Trace, b: Property) -> String { trace::words::explain(a, b) } };

const _: () = { fn f(x: &world::Checked) { match x { world::Checked { world, asked, cutoffs, .. } => { is::<world::World>(world); is::<property::PropertySet>(asked); is::<std::sync::Arc<_>>(cutoffs); } } } };
const _: () = { fn f(a: &world::Checked, b: &world::Node, c: &world::Event) { let _: Result<Vec<(usize, _)>, world::ModelError> = <world::Checked>::signals(a, b, c); } };
const _: () = { fn f(a: &world::Checked, b: &world::Node, c: &[u16], d: &world::Event) -> Vec<(world::Event, Result<world::Told, world::ModelError>)> { <world::Checked>::outcomes(a, b, c, d, any::<&_>()) } };
const _: () = { fn f(a: &world::Checked, b: &world::Node) -> Vec<u16> { <world::Checked>::highest(a, b) } };
const _: () = { fn f(a: &world::Checked, b: &world::Node, c: usize) -> Option<world::Event> { <world::Checked>::event(a, b, c) } };
const _: () = { fn f(a: &world::Checked, b: &world::Node, c: &world::Event) -> Option<usize> { <world::Checked>::choice(a, b, c) } };
const _: () = { fn f(a: &world::Checked, b: &world::Node) -> (Vec<world::Event>, bool) { <world::Checked>::untimed_events(a, b) } };
const _: () = { fn f(a: &world::Checked, b: &world::Node) -> bool { <world::Checked>::is_trapped(a, b, any::<&_>()) } };
const _: () = { fn f(a: &world::Checked, b: &world::Node) { let _: Option<_> = <world::Checked>::stopped_time(a, b); } };

const _: () = { fn f(a: &world::Event) { let _: Option<_> = <world::Event>::as_time(a); } };
const _: () = { fn f(a: &world::Event) -> u64 { <world::Event>::duration(a) } };

const _: () = { fn f(x: &world::State) { match x { world::State { services, clients, nodes, threads, letters, paused, pauses_left, losses_left, down, crashes_left, partition, partitions_left, clocks, has_begun, timers } => { is::<Vec<world::ServiceState>>(services); is::<Vec<world::ClientState>>(clients); is::<Vec<Vec<world::Held>>>(nodes); is::<Vec<world::ThreadState>>(threads); is::<Vec<Vec<world::Letter>>>(letters); is::<Vec<world::PausedState>>(paused); is::<Vec<language::program::Bound>>(pauses_left); is::<Vec<language::program::Bound>>(losses_left); is::<Vec<language::program::Machine>>(down); is::<Vec<language::program::Bound>>(crashes_left); is::<Option<world::Partition>>(partition); is::<language::program::Bound>(partitions_left); is::<world::ClocksState>(clocks); is::<bool>(has_begun); is::<Vec<_>>(timers); } } } };
const _: () = { fn f(a: &world::State, b: &language::program::Program) -> Result<Vec<bool>, world::ModelError> { <world::State>::satisfies(a, b, any::<&_>(), any::<&dyn Fn(&_) -> bool>()) } };
const _: () = { fn f(a: &world::State, b: &language::program::Program, c: language::program::ThreadId) -> bool { <world::State>::has_nothing_to_do(a, b, c) } };
const _: () = { fn f(a: &world::State, b: &language::program::Program, c: language::program::ThreadId) -> bool { <world::State>::has_positive_answer(a, b, c) } };
const _: () = { fn f(a: &world::State, b: &language::program::Program, c: &world::Event) -> bool { <world::State>::ignores_reply(a, b, c) } };
const _: () = { fn f(a: &mut world::State, b: &language::program::Program) { <world::State>::skip_empty_waits(a, b) } };
const _: () = { fn f(a: &world::State, b: &language::program::Program, c: &world::Event) -> Option<usize> { <world::State>::awaited_timer(a, b, c) } };
const _: () = { fn f(a: &world::State, b: &language::program::Program, c: &[world::Event], d: &world::Event) -> bool { <world::State>::allows(a, b, c, d) } };
const _: () = { fn f(a: &world::State, b: &language::program::Program) -> Vec<language::clocks::Rate> { <world::State>::rates(a, b) } };
const _: () = { fn f(a: &world::State, b: &language::program::Program, c: u16) { let _: _ = <world::State>::time_left(a, b, c); } };
