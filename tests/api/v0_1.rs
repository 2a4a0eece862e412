//! The public API of 0.1.0, written by `generate.py`.

use super::*;

use fencepost::{check as _};

use fencepost::{check::Conclusion as _};
const _: () = { fn f(x: &check::Conclusion) { match x {
    check::Conclusion::Holds => {}
    check::Conclusion::Unknown => {}
    check::Conclusion::Fails => {}
    check::Conclusion::Mistaken => {}
} } };
const _: () = { fn f(a: check::Conclusion) -> u8 { <check::Conclusion>::exit_code(a) } };
const _: () = { fn f() { implements!(check::Conclusion: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Copy + Debug + PartialEq + Eq + PartialOrd + Ord); } };

use fencepost::{check::Job as _};
const _: () = { fn f(x: &check::Job) { match x { check::Job { name, summary, origin, argument, variant, line, column, overrides, settings, model, asked, asked_by_name, judge } => { is::<String>(name); is::<String>(summary); is::<String>(origin); is::<String>(argument); is::<Option<String>>(variant); is::<usize>(line); is::<usize>(column); is::<Vec<document::Override>>(overrides); is::<spec::Settings>(settings); is::<spec::Model>(model); is::<Vec<property::Property>>(asked); is::<bool>(asked_by_name); is::<check::Judge>(judge); } } } };
const _: () = { fn f() { implements!(check::Job: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug); } };

use fencepost::{check::Judge as _};
const _: () = { fn f(x: &check::Judge) { match x {
    check::Judge::Expectations { 0: x0 } => { is::<std::collections::BTreeMap<property::Property, spec::Expected>>(x0); }
    check::Judge::Properties { deciding } => { is::<property::PropertySet>(deciding); }
} } };
const _: () = { fn f() { implements!(check::Judge: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug); } };

use fencepost::{check::Known as _};
const _: () = { fn f<'a>(x: &check::Known<'a>) { match x { check::Known { settings, asked, holds, violated } => { is::<&'a spec::Settings>(settings); is::<property::PropertySet>(asked); is::<property::PropertySet>(holds); is::<property::PropertySet>(violated); } } } };
const _: () = { fn f<'a>(a: &'a check::Run) -> check::Known<'a> { <check::Known<'a>>::found(a) } };
const _: () = { fn f<'a>(a: &spec::Variant, b: &'a spec::Settings) -> check::Known<'a> { <check::Known<'a>>::expected(a, b) } };
const _: () = { fn f<'a>(a: &check::Known<'a>, b: property::Property, c: &[check::Known<'_>]) -> Vec<check::Remedy> { <check::Known<'a>>::remedies(a, b, c) } };
const _: () = { fn f<'a>(x: check::Known<'a>) -> impl Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug { x } };

use fencepost::{check::Mistake as _};
const _: () = { fn f(x: &check::Mistake) { match x { check::Mistake { error, path } => { is::<document::SpecError>(error); is::<Vec<String>>(path); } } } };
const _: () = { fn f(a: &search::Failure, b: &spec::Model) -> Option<check::Mistake> { <check::Mistake>::of(a, b) } };
const _: () = { fn f(a: &check::Mistake, b: bool) -> String { <check::Mistake>::render(a, b) } };
const _: () = { fn f() { implements!(check::Mistake: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug); } };

use fencepost::{check::PlanError as _};
const _: () = { fn f(x: &check::PlanError) { match x {
    check::PlanError::Spec { 0: x0 } => { is::<Vec<document::SpecError>>(x0); }
    check::PlanError::Vacuous { model, property, reason } => { is::<String>(model); is::<property::Property>(property); is::<String>(reason); }
} } };
const _: () = { fn f(a: &check::PlanError, b: bool) -> String { <check::PlanError>::render(a, b) } };
const _: () = { fn f() { implements!(check::PlanError: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Debug + From<document::SpecError> + From<Vec<document::SpecError>> + Display + std::error::Error); } };

use fencepost::{check::Remedy as _};
const _: () = { fn f(x: &check::Remedy) { match x { check::Remedy { price, change } => { is::<Vec<property::Property>>(price); is::<spec::Change>(change); } } } };
const _: () = { fn f() { implements!(check::Remedy: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug + PartialEq + Eq + PartialOrd + Ord); } };

use fencepost::{check::Row as _};
const _: () = { fn f(x: &check::Row) { match x { check::Row { property, verdict, standing } => { is::<property::Property>(property); is::<search::Verdict>(verdict); is::<check::Standing>(standing); } } } };
const _: () = { fn f() { implements!(check::Row: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Debug); } };

use fencepost::{check::Run as _};
const _: () = { fn f(x: &check::Run) { match x { check::Run { job, outcome, rows, mistake } => { is::<check::Job>(job); is::<search::Outcome>(outcome); is::<Vec<check::Row>>(rows); is::<Option<check::Mistake>>(mistake); } } } };
const _: () = { fn f(a: check::Job, b: &dyn search::Engine, c: &search::Limits) -> Result<check::Run, search::Failure> { <check::Run>::of(a, b, c) } };
const _: () = { fn f(a: check::Job, b: check::Mistake) -> check::Run { <check::Run>::mistaken(a, b) } };
const _: () = { fn f<'s>(a: &'s check::Run) -> impl Iterator<Item = (usize, &'s check::Row)> { <check::Run>::rows_by_weight(a) } };
const _: () = { fn f<'s>(a: &'s check::Run, b: property::Property) -> Option<&'s search::Verdict> { <check::Run>::verdict(a, b) } };
const _: () = { fn f(a: &check::Run, b: property::Property) -> Option<trace::Trace> { <check::Run>::counterexample(a, b) } };
const _: () = { fn f(a: &check::Run, b: &search::Counterexample) -> trace::Trace { <check::Run>::trace(a, b) } };
const _: () = { fn f(a: &check::Run) -> check::Conclusion { <check::Run>::conclusion(a) } };
const _: () = { fn f() { implements!(check::Run: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Debug); } };

use fencepost::{check::Standing as _};
const _: () = { fn f(x: &check::Standing) { match x {
    check::Standing::Good => {}
    check::Standing::Violated => {}
    check::Standing::Finding => {}
    check::Standing::Note => {}
    check::Standing::Unknown => {}
    check::Standing::Unexpected { 0: x0 } => { is::<spec::Expected>(x0); }
    check::Standing::NoExpectation => {}
} } };
const _: () = { fn f() { implements!(check::Standing: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Copy + Debug + PartialEq + Eq); } };

use fencepost::{check::one_world as _};
const _: () = { fn f(a: &spec::ModelFile, b: Option<&str>, c: &[document::Override], d: &[property::Property]) -> Result<check::Job, check::PlanError> { check::one_world(a, b, c, d) } };

use fencepost::{check::plan as _};
const _: () = { fn f(a: &spec::ModelFile, b: Option<&str>, c: &[document::Override], d: &[property::Property]) -> Result<Vec<check::Job>, check::PlanError> { check::plan(a, b, c, d) } };

use fencepost::{check::rendered as _};
const _: () = { fn f(a: &[document::SpecError], b: bool) -> String { check::rendered(a, b) } };

use fencepost::{compile as _};

use fencepost::{compile::Compiled as _};
const _: () = { fn f(x: &compile::Compiled) { match x { compile::Compiled { .. } => {} } } };
const _: () = { fn f(a: &compile::Compiled) -> compile::Described { <compile::Compiled>::describe(a) } };
const _: () = { fn f(a: &std::sync::Arc<language::program::Program>, b: property::PropertySet, c: compile::Options) -> Result<compile::Compiled, String> { <compile::Compiled>::new(a, b, c) } };
const _: () = { fn f<'s>(a: &'s compile::Compiled) -> &'s std::sync::Arc<language::program::Program> { <compile::Compiled>::program(a) } };
const _: () = { fn f<'s>(a: &'s compile::Compiled) -> &'s compile::Coverage { <compile::Compiled>::coverage(a) } };
const _: () = { fn f(a: &compile::Compiled) -> bool { <compile::Compiled>::has_lagged(a) } };
const _: () = { fn f(a: &compile::Compiled, b: &language::program::Program) -> language::program::Program { <compile::Compiled>::bounded(a, b) } };
const _: () = { fn f(a: &compile::Compiled) -> bool { <compile::Compiled>::is_underived(a) } };
const _: () = { fn f() { implements!(compile::Compiled: Send + Sync + Unpin + Debug + search::rules::Rules); } };

use fencepost::{compile::Coverage as _};
const _: () = { fn f(x: &compile::Coverage) { match x { compile::Coverage { .. } => {} } } };
const _: () = { fn f(a: &language::program::Program) -> compile::Coverage { <compile::Coverage>::new(a) } };
const _: () = { fn f(a: &compile::Coverage, b: language::program::CodeId, c: language::program::Pc) -> bool { <compile::Coverage>::was_executed(a, b, c) } };
const _: () = { fn f(a: &compile::Coverage, b: language::program::CodeId, c: language::program::Pc) -> (bool, bool) { <compile::Coverage>::sides(a, b, c) } };
const _: () = { fn f() { implements!(compile::Coverage: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Debug); } };

use fencepost::{compile::Described as _};
const _: () = { fn f(x: &compile::Described) { match x { compile::Described { slots, groups } => { is::<Vec<compile::DescribedSlot>>(slots); is::<Vec<compile::DescribedGroup>>(groups); } } } };
const _: () = { fn f(a: &compile::Described) -> u32 { <compile::Described>::bits(a) } };
const _: () = { fn f(a: &compile::Described) -> String { <compile::Described>::text(a) } };
const _: () = { fn f() { implements!(compile::Described: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug + PartialEq + Eq); } };

use fencepost::{compile::DescribedGroup as _};
const _: () = { fn f(x: &compile::DescribedGroup) { match x { compile::DescribedGroup { label, reads, writes } => { is::<String>(label); is::<Vec<u16>>(reads); is::<Vec<u16>>(writes); } } } };
const _: () = { fn f() { implements!(compile::DescribedGroup: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug + PartialEq + Eq); } };

use fencepost::{compile::DescribedSlot as _};
const _: () = { fn f(x: &compile::DescribedSlot) { match x { compile::DescribedSlot { name, values, bits, owner, meaning, is_derived } => { is::<String>(name); is::<u32>(values); is::<u32>(bits); is::<search::rules::Owner>(owner); is::<search::rules::Meaning>(meaning); is::<bool>(is_derived); } } } };
const _: () = { fn f() { implements!(compile::DescribedSlot: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug + PartialEq + Eq); } };

use fencepost::{compile::Options as _};
const _: () = { fn f(x: &compile::Options) { match x { compile::Options { forgets, merges_servers, derives_promises } => { is::<bool>(forgets); is::<bool>(merges_servers); is::<bool>(derives_promises); } } } };
const _: () = { fn f() { implements!(compile::Options: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Copy + Debug + PartialEq + Eq + Default); } };

use fencepost::{document as _};

use fencepost::{document::DEFAULT_MODEL as _, spec::DEFAULT_MODEL as _};
const _: () = { fn f() { is::<&str>(&document::DEFAULT_MODEL); } };

use fencepost::{document::Override as _, spec::Override as _};
const _: () = { fn f(x: &document::Override) { match x { document::Override { .. } => {} } } };
const _: () = { fn f(a: &str) -> Result<document::Override, document::SpecError> { <document::Override>::parse(a) } };
const _: () = { fn f(a: &str, b: &str) -> document::Override { <document::Override>::new(a, b) } };
const _: () = { fn f(a: &document::Override) -> String { <document::Override>::argument(a) } };
const _: () = { fn f() { implements!(document::Override: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug); } };

use fencepost::{document::SpecError as _, spec::SpecError as _};
const _: () = { fn f(x: &document::SpecError) { match x { document::SpecError { .. } => {} } } };
const _: () = { fn f<'s>(a: &'s document::SpecError) -> &'s str { <document::SpecError>::title(a) } };
const _: () = { fn f<'s>(a: &'s document::SpecError) -> Option<&'s str> { <document::SpecError>::origin(a) } };
const _: () = { fn f(a: &document::SpecError) -> Option<std::ops::Range<usize>> { <document::SpecError>::span(a) } };
const _: () = { fn f(a: &document::SpecError) -> Option<(usize, usize)> { <document::SpecError>::line_and_column(a) } };
const _: () = { fn f(a: &document::SpecError, b: bool) -> String { <document::SpecError>::render(a, b) } };
const _: () = { fn f() { implements!(document::SpecError: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug + PartialEq + Eq + Display + std::error::Error); } };
const _: () = { fn f() { implements!(check::PlanError: From<document::SpecError>); } };
const _: () = { fn f() { implements!(study::Untold: From<document::SpecError>); } };

use fencepost::{document::read as _};

use fencepost::{document::read::STANDARD_INPUT as _};
const _: () = { fn f() { is::<&str>(&document::read::STANDARD_INPUT); } };

use fencepost::{document::read::standard_input as _};
const _: () = { fn f() -> Result<String, document::SpecError> { document::read::standard_input() } };

use fencepost::{document::read::text as _};
const _: () = { fn f(a: &std::path::Path, b: &str) -> Result<String, document::SpecError> { document::read::text(a, b) } };

use fencepost::{explore as _};

use fencepost::{explore::Address as _};
const _: () = { fn f(x: &explore::Address) { match x { explore::Address { .. } => {} } } };
const _: () = { fn f() { implements!(explore::Address: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug + PartialEq + Eq + std::str::FromStr + From<std::net::SocketAddr> + Display); } };

use fencepost::{explore::Finding as _};
const _: () = { fn f(x: &explore::Finding) { match x { explore::Finding { property, verdict, explanation } => { is::<property::Property>(property); is::<search::Verdict>(verdict); is::<Option<String>>(explanation); } } } };
const _: () = { fn f() { implements!(explore::Finding: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug); } };

use fencepost::{explore::Listing as _};
const _: () = { fn f(x: &explore::Listing) { match x { explore::Listing { world, findings } => { is::<String>(world); is::<Vec<explore::Finding>>(findings); } } } };
const _: () = { fn f(a: String, b: &spec::Model, c: &search::Outcome, d: impl Fn(property::Property, &search::Counterexample) -> String) -> explore::Listing { <explore::Listing>::new(a, b, c, d) } };
const _: () = { fn f() { implements!(explore::Listing: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug); } };

use fencepost::{explore::ServeError as _};
const _: () = { fn f(x: &explore::ServeError) { match x { explore::ServeError { .. } => {} } } };
const _: () = { fn f() { implements!(explore::ServeError: Send + Sync + Unpin + Debug + Display + std::error::Error); } };

use fencepost::{explore::Server as _};
const _: () = { fn f(x: &explore::Server) { match x { explore::Server { .. } => {} } } };
const _: () = { fn f(a: &explore::Address) -> Result<explore::Server, explore::ServeError> { <explore::Server>::listen(a) } };
const _: () = { fn f(a: &explore::Server) -> std::net::SocketAddr { <explore::Server>::addr(a) } };
const _: () = { fn f(a: &explore::Server, b: world::Checked, c: &explore::Listing, d: &std::sync::atomic::AtomicBool) -> Result<(), serde_json::Error> { <explore::Server>::serve(a, b, c, d) } };
const _: () = { fn f() { implements!(explore::Server: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Debug); } };

use fencepost::{explore::address as _};
const _: () = { fn f(a: std::net::SocketAddr, b: &search::Counterexample) -> String { explore::address(a, b) } };

use fencepost::{explore::start as _};
const _: () = { fn f(a: std::net::SocketAddr) -> String { explore::start(a) } };

use fencepost::{export as _};

use fencepost::{export::Head as _};
const _: () = { fn f(x: &export::Head) { match x { export::Head { name, source, counts } => { is::<String>(name); is::<String>(source); is::<Option<(u64, u64)>>(counts); } } } };
const _: () = { fn f() { implements!(export::Head: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug + Default + PartialEq + Eq); } };

use fencepost::{export::Unsupported as _};
const _: () = { fn f(x: &export::Unsupported) { match x { export::Unsupported { 0: x0 } => { is::<String>(x0); } } } };
const _: () = { fn f() { implements!(export::Unsupported: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug + PartialEq + Eq + Display + std::error::Error); } };

use fencepost::{export::promela as _};
const _: () = { fn f(a: &language::program::Program, b: property::PropertySet, c: &export::Head) -> Result<String, export::Unsupported> { export::promela(a, b, c) } };

use fencepost::{language as _};

use fencepost::{language::ast as _};

use fencepost::{language::ast::At as _};
const _: () = { fn f<T>(x: &language::ast::At<T>) { match x { language::ast::At { node, span } => { is::<T>(node); is::<language::ast::Span>(span); } } } };
const _: () = { fn f<T>(x: language::ast::At<T>) -> impl Send where T: Send { x } };
const _: () = { fn f<T>(x: language::ast::At<T>) -> impl Sync where T: Sync { x } };
const _: () = { fn f<T>(x: language::ast::At<T>) -> impl Unpin where T: Unpin { x } };
const _: () = { fn f<T>(x: language::ast::At<T>) -> impl UnwindSafe where T: std::panic::UnwindSafe { x } };
const _: () = { fn f<T>(x: language::ast::At<T>) -> impl RefUnwindSafe where T: std::panic::RefUnwindSafe { x } };
const _: () = { fn f<T>(x: language::ast::At<T>) -> impl Clone where T: Clone { x } };
const _: () = { fn f<T>(x: language::ast::At<T>) -> impl Debug where T: std::fmt::Debug { x } };
const _: () = { fn f<T>(x: language::ast::At<T>) -> impl PartialEq where T: PartialEq { x } };
const _: () = { fn f<T>(x: language::ast::At<T>) -> impl Eq where T: Eq { x } };

use fencepost::{language::ast::Basis as _};
const _: () = { fn f(x: &language::ast::Basis) { match x {
    language::ast::Basis::LastRead => {}
    language::ast::Basis::Copy { 0: x0 } => { is::<language::ast::ExprAt>(x0); }
    language::ast::Basis::Blind => {}
} } };
const _: () = { fn f() { implements!(language::ast::Basis: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug + PartialEq + Eq); } };

use fencepost::{language::ast::BinaryOp as _};
const _: () = { fn f(x: &language::ast::BinaryOp) { match x {
    language::ast::BinaryOp::And => {}
    language::ast::BinaryOp::Or => {}
    language::ast::BinaryOp::Is => {}
    language::ast::BinaryOp::IsNot => {}
    language::ast::BinaryOp::Less => {}
    language::ast::BinaryOp::AtMost => {}
    language::ast::BinaryOp::Greater => {}
    language::ast::BinaryOp::AtLeast => {}
    language::ast::BinaryOp::Plus => {}
    language::ast::BinaryOp::Minus => {}
    language::ast::BinaryOp::Times => {}
    language::ast::BinaryOp::Over => {}
} } };
const _: () = { fn f() { implements!(language::ast::BinaryOp: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Copy + Debug + PartialEq + Eq); } };

use fencepost::{language::ast::Binder as _};
const _: () = { fn f(x: &language::ast::Binder) { match x { language::ast::Binder { name, over } => { is::<language::ast::Name>(name); is::<language::ast::Domain>(over); } } } };
const _: () = { fn f() { implements!(language::ast::Binder: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug + PartialEq + Eq); } };

use fencepost::{language::ast::Block as _};
const _: () = { fn f(x: &language::ast::Block) { is::<Vec<language::ast::At<language::ast::Stmt>>>(x); } };

use fencepost::{language::ast::Call as _};
const _: () = { fn f(x: &language::ast::Call) { match x { language::ast::Call { service, operation, args, to, enough, gather, within } => { is::<Option<language::ast::Name>>(service); is::<language::ast::Name>(operation); is::<Vec<language::ast::ExprAt>>(args); is::<language::ast::Whom>(to); is::<Option<language::ast::Enough>>(enough); is::<Option<language::ast::At<language::ast::Gather>>>(gather); is::<Option<Box<language::ast::ExprAt>>>(within); } } } };
const _: () = { fn f() { implements!(language::ast::Call: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug + PartialEq + Eq); } };

use fencepost::{language::ast::Code as _};
const _: () = { fn f(x: &language::ast::Code) { match x { language::ast::Code { items } => { is::<Vec<language::ast::At<language::ast::Item>>>(items); } } } };
const _: () = { fn f() { implements!(language::ast::Code: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug + Default + PartialEq + Eq); } };

use fencepost::{language::ast::Declaration as _};
const _: () = { fn f(x: &language::ast::Declaration) { match x { language::ast::Declaration { name, ty, per, guarded_by, initial } => { is::<language::ast::Name>(name); is::<language::ast::At<language::ast::TypeExpr>>(ty); is::<Vec<language::ast::At<language::ast::TypeExpr>>>(per); is::<Option<language::ast::ExprAt>>(guarded_by); is::<Option<language::ast::ExprAt>>(initial); } } } };
const _: () = { fn f() { implements!(language::ast::Declaration: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug + PartialEq + Eq); } };

use fencepost::{language::ast::Domain as _};
const _: () = { fn f(x: &language::ast::Domain) { match x {
    language::ast::Domain::Type { 0: x0 } => { is::<language::ast::At<language::ast::TypeExpr>>(x0); }
    language::ast::Domain::Members { 0: x0 } => { is::<language::ast::ExprAt>(x0); }
} } };
const _: () = { fn f() { implements!(language::ast::Domain: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug + PartialEq + Eq); } };

use fencepost::{language::ast::Enough as _};
const _: () = { fn f(x: &language::ast::Enough) { match x {
    language::ast::Enough::Majority => {}
    language::ast::Enough::All => {}
    language::ast::Enough::Any => {}
    language::ast::Enough::Number { 0: x0 } => { is::<Box<language::ast::ExprAt>>(x0); }
} } };
const _: () = { fn f() { implements!(language::ast::Enough: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug + PartialEq + Eq); } };

use fencepost::{language::ast::Expr as _};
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
    language::ast::Expr::Error => {}
    // EXCEPTION language::ast::Expr: gains one variant for all operators of properties.
    language::ast::Expr::Formula(_) => {}
} } };
const _: () = { fn f() { implements!(language::ast::Expr: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug + PartialEq + Eq); } };

use fencepost::{language::ast::ExprAt as _};
const _: () = { fn f(x: &language::ast::ExprAt) { is::<language::ast::At<language::ast::Expr>>(x); } };

use fencepost::{language::ast::Gather as _};
const _: () = { fn f(x: &language::ast::Gather) { match x {
    language::ast::Gather::Highest => {}
    language::ast::Gather::Lowest => {}
    language::ast::Gather::Count => {}
    language::ast::Gather::Same => {}
    language::ast::Gather::Each => {}
} } };
const _: () = { fn f() { implements!(language::ast::Gather: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Copy + Debug + PartialEq + Eq); } };

use fencepost::{language::ast::Guard as _};
const _: () = { fn f(x: &language::ast::Guard) { match x {
    language::ast::Guard::Always => {}
    language::ast::Guard::If { 0: x0 } => { is::<language::ast::ExprAt>(x0); }
    language::ast::Guard::Unless { 0: x0 } => { is::<language::ast::ExprAt>(x0); }
    language::ast::Guard::While { 0: x0 } => { is::<language::ast::ExprAt>(x0); }
} } };
const _: () = { fn f() { implements!(language::ast::Guard: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug + PartialEq + Eq); } };

use fencepost::{language::ast::Item as _};
const _: () = { fn f(x: &language::ast::Item) { match x {
    language::ast::Item::State { kind, fields } => { is::<language::ast::StateKind>(kind); is::<Vec<language::ast::Declaration>>(fields); }
    language::ast::Item::Record { name, fields } => { is::<language::ast::Name>(name); is::<Vec<language::ast::Declaration>>(fields); }
    language::ast::Item::Operation { name, params, body } => { is::<language::ast::Name>(name); is::<Vec<language::ast::Param>>(params); is::<language::ast::Block>(body); }
    language::ast::Item::Procedure { name, params, body } => { is::<language::ast::Name>(name); is::<Vec<language::ast::Param>>(params); is::<language::ast::Block>(body); }
    language::ast::Item::When { binders, condition, within, body } => { is::<Vec<language::ast::Binder>>(binders); is::<language::ast::ExprAt>(condition); is::<Option<language::ast::ExprAt>>(within); is::<language::ast::Block>(body); }
    language::ast::Item::Fault { name, binders, condition, body } => { is::<language::ast::Name>(name); is::<Vec<language::ast::Binder>>(binders); is::<Option<language::ast::ExprAt>>(condition); is::<language::ast::Block>(body); }
    language::ast::Item::Thread { name, stopped, body } => { is::<Option<language::ast::Name>>(name); is::<bool>(stopped); is::<language::ast::Block>(body); }
    language::ast::Item::OnNotice { name, value, body } => { is::<language::ast::Name>(name); is::<Option<language::ast::Name>>(value); is::<language::ast::Block>(body); }
    language::ast::Item::OnRestart { 0: x0 } => { is::<language::ast::Block>(x0); }
} } };
const _: () = { fn f() { implements!(language::ast::Item: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug + PartialEq + Eq); } };

use fencepost::{language::ast::Most as _};
const _: () = { fn f(x: &language::ast::Most) { match x {
    language::ast::Most::Ticks { 0: x0 } => { is::<language::ast::ExprAt>(x0); }
    language::ast::Most::Any => {}
} } };
const _: () = { fn f() { implements!(language::ast::Most: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug + PartialEq + Eq); } };

use fencepost::{language::ast::Name as _};
const _: () = { fn f(x: &language::ast::Name) { is::<language::ast::At<String>>(x); } };

use fencepost::{language::ast::Param as _};
const _: () = { fn f(x: &language::ast::Param) { match x { language::ast::Param { name, ty } => { is::<language::ast::Name>(name); is::<language::ast::At<language::ast::TypeExpr>>(ty); } } } };
const _: () = { fn f() { implements!(language::ast::Param: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug + PartialEq + Eq); } };

use fencepost::{language::ast::Pick as _};
const _: () = { fn f(x: &language::ast::Pick) { match x { language::ast::Pick { first, binder, over, condition } => { is::<bool>(first); is::<Option<language::ast::Name>>(binder); is::<language::ast::Domain>(over); is::<Option<language::ast::ExprAt>>(condition); } } } };
const _: () = { fn f() { implements!(language::ast::Pick: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug + PartialEq + Eq); } };

use fencepost::{language::ast::Span as _};
const _: () = { fn f(x: &language::ast::Span) { is::<std::ops::Range<usize>>(x); } };

use fencepost::{language::ast::StateKind as _};
const _: () = { fn f(x: &language::ast::StateKind) { match x {
    language::ast::StateKind::State => {}
    language::ast::StateKind::Volatile => {}
    language::ast::StateKind::Durable => {}
    language::ast::StateKind::Shared => {}
} } };
const _: () = { fn f() { implements!(language::ast::StateKind: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Copy + Debug + PartialEq + Eq); } };

use fencepost::{language::ast::StateWord as _};
const _: () = { fn f(x: &language::ast::StateWord) { match x {
    language::ast::StateWord::Running => {}
    language::ast::StateWord::Over => {}
    language::ast::StateWord::Stopped => {}
    language::ast::StateWord::Up => {}
    language::ast::StateWord::Down => {}
    language::ast::StateWord::Empty => {}
} } };
const _: () = { fn f() { implements!(language::ast::StateWord: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Copy + Debug + PartialEq + Eq); } };

use fencepost::{language::ast::Stmt as _};
// EXCEPTION language::ast::Stmt: gains `RetryEvery`, since `Retry` has no field for the interval.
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
    _ => {}
} } };
const _: () = { fn f() { implements!(language::ast::Stmt: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug + PartialEq + Eq); } };

use fencepost::{language::ast::TypeExpr as _};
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
    language::ast::TypeExpr::Data => {}
    language::ast::TypeExpr::Copy { 0: x0 } => { is::<Box<language::ast::ExprAt>>(x0); }
    language::ast::TypeExpr::Queue { 0: x0, 1: x1 } => { is::<Box<language::ast::At<language::ast::TypeExpr>>>(x0); is::<Option<Box<language::ast::ExprAt>>>(x1); }
    language::ast::TypeExpr::Set { 0: x0, 1: x1 } => { is::<Box<language::ast::At<language::ast::TypeExpr>>>(x0); is::<Option<Box<language::ast::ExprAt>>>(x1); }
    language::ast::TypeExpr::Named { 0: x0 } => { is::<String>(x0); }
    // EXCEPTION language::ast::TypeExpr: gains `SharedGrant`.
    language::ast::TypeExpr::SharedGrant { .. } => {}
} } };
const _: () = { fn f() { implements!(language::ast::TypeExpr: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug + PartialEq + Eq); } };

use fencepost::{language::ast::Whom as _};
const _: () = { fn f(x: &language::ast::Whom) { match x {
    language::ast::Whom::Unsaid => {}
    language::ast::Whom::At { 0: x0 } => { is::<Box<language::ast::ExprAt>>(x0); }
    language::ast::Whom::All => {}
    language::ast::Whom::Others => {}
    language::ast::Whom::To { 0: x0 } => { is::<Box<language::ast::ExprAt>>(x0); }
    language::ast::Whom::Those { 0: x0 } => { is::<Box<language::ast::ExprAt>>(x0); }
    language::ast::Whom::AnyOne => {}
} } };
const _: () = { fn f() { implements!(language::ast::Whom: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug + PartialEq + Eq); } };

use fencepost::{language::beginning as _};

use fencepost::{language::beginning::Home as _};
const _: () = { fn f(x: &language::beginning::Home) { match x {
    language::beginning::Home::Service { 0: x0 } => { is::<language::program::ServiceId>(x0); }
    language::beginning::Home::Server { 0: x0, 1: x1 } => { is::<language::program::ServiceId>(x0); is::<language::program::ServerId>(x1); }
    language::beginning::Home::Node { 0: x0 } => { is::<u8>(x0); }
    language::beginning::Home::Client { 0: x0 } => { is::<language::program::ClientId>(x0); }
} } };
const _: () = { fn f() { implements!(language::beginning::Home: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Copy + Debug + PartialEq + Eq); } };

use fencepost::{language::clocks as _};

use fencepost::{language::clocks::Beat as _};
const _: () = { fn f(x: &language::clocks::Beat) { match x { language::clocks::Beat { moves, next, rate } => { is::<u16>(moves); is::<u8>(next); is::<language::clocks::Rate>(rate); } } } };
const _: () = { fn f() { implements!(language::clocks::Beat: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Copy + Debug + PartialEq + Eq); } };

use fencepost::{language::clocks::Clock as _};
const _: () = { fn f(x: &language::clocks::Clock) { match x { language::clocks::Clock { of, name, beats, ahead, apart, is_read } => { is::<language::clocks::ClockOf>(of); is::<String>(name); is::<Vec<language::clocks::Beat>>(beats); is::<Vec<i16>>(ahead); is::<Option<u16>>(apart); is::<bool>(is_read); } } } };
const _: () = { fn f() { implements!(language::clocks::Clock: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug + PartialEq + Eq); } };

use fencepost::{language::clocks::ClockOf as _};
const _: () = { fn f(x: &language::clocks::ClockOf) { match x {
    language::clocks::ClockOf::Server { 0: x0, 1: x1 } => { is::<u8>(x0); is::<u8>(x1); }
    language::clocks::ClockOf::Shared { 0: x0 } => { is::<u8>(x0); }
    language::clocks::ClockOf::Node { 0: x0 } => { is::<u8>(x0); }
} } };
const _: () = { fn f(a: language::clocks::ClockOf, b: u8) -> bool { <language::clocks::ClockOf>::is_of(a, b) } };
const _: () = { fn f() { implements!(language::clocks::ClockOf: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Copy + Debug + PartialEq + Eq + PartialOrd + Ord); } };

use fencepost::{language::clocks::Clocks as _};
const _: () = { fn f(x: &language::clocks::Clocks) { match x { language::clocks::Clocks { all, jumps, relative } => { is::<Vec<language::clocks::Clock>>(all); is::<Vec<language::clocks::JumpRule>>(jumps); is::<bool>(relative); } } } };
const _: () = { fn f(a: &language::clocks::Clocks, b: language::clocks::ClockOf) -> Option<usize> { <language::clocks::Clocks>::of(a, b) } };
const _: () = { fn f(a: &language::clocks::Clocks) -> bool { <language::clocks::Clocks>::have_to_be_set(a) } };
const _: () = { fn f(a: &language::clocks::Clocks, b: &[i16]) -> bool { <language::clocks::Clocks>::go_together(a, b) } };
const _: () = { fn f(a: &language::clocks::Clocks, b: usize) -> bool { <language::clocks::Clocks>::keeps_time(a, b) } };
const _: () = { fn f<'s>(a: &'s language::clocks::Clocks, b: usize) -> impl Iterator<Item = &'s language::clocks::JumpRule> { <language::clocks::Clocks>::jumps_of(a, b) } };
const _: () = { fn f(a: &language::clocks::Clocks, b: language::clocks::ClockOf, c: language::clocks::ClockOf) -> bool { <language::clocks::Clocks>::are_alike(a, b, c) } };
const _: () = { fn f(a: &language::clocks::Clocks) -> u16 { <language::clocks::Clocks>::set_back(a) } };
const _: () = { fn f(a: &language::clocks::Clocks, b: usize) -> (i32, i32) { <language::clocks::Clocks>::range(a, b) } };
const _: () = { fn f() { implements!(language::clocks::Clocks: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug + Default + PartialEq + Eq); } };

use fencepost::{language::clocks::JumpRule as _};
const _: () = { fn f(x: &language::clocks::JumpRule) { match x { language::clocks::JumpRule { of, ahead, back, times } => { is::<Vec<u8>>(of); is::<u16>(ahead); is::<u16>(back); is::<Option<u16>>(times); } } } };
const _: () = { fn f() { implements!(language::clocks::JumpRule: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug + PartialEq + Eq); } };

use fencepost::{language::clocks::Rate as _};
const _: () = { fn f(x: &language::clocks::Rate) { match x { language::clocks::Rate { own, of } => { is::<u16>(own); is::<u16>(of); } } } };
const _: () = { fn f() { is::<language::clocks::Rate>(&<language::clocks::Rate>::TRUE); } };
const _: () = { fn f(a: language::clocks::Rate, b: u16) -> u16 { <language::clocks::Rate>::lasts(a, b) } };
const _: () = { fn f() { implements!(language::clocks::Rate: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Copy + Debug + PartialEq + Eq + std::hash::Hash + Display); } };

use fencepost::{language::clocks::beats as _};
const _: () = { fn f(a: &[language::clocks::Rate]) -> Vec<language::clocks::Beat> { language::clocks::beats(a) } };

use fencepost::{language::diagnostic as _};

use fencepost::{language::diagnostic::Diagnostic as _};
const _: () = { fn f(x: &language::diagnostic::Diagnostic) { match x { language::diagnostic::Diagnostic { span, title, label, notes, help } => { is::<language::ast::Span>(span); is::<String>(title); is::<String>(label); is::<Vec<String>>(notes); is::<Vec<String>>(help); } } } };
const _: () = { fn f(a: language::ast::Span, b: impl Into<String>, c: impl Into<String>) -> language::diagnostic::Diagnostic { <language::diagnostic::Diagnostic>::new(a, b, c) } };
const _: () = { fn f(a: language::diagnostic::Diagnostic, b: impl Into<String>) -> language::diagnostic::Diagnostic { <language::diagnostic::Diagnostic>::note(a, b) } };
const _: () = { fn f(a: language::diagnostic::Diagnostic, b: impl IntoIterator<Item = String>) -> language::diagnostic::Diagnostic { <language::diagnostic::Diagnostic>::help(a, b) } };
const _: () = { fn f() { implements!(language::diagnostic::Diagnostic: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug + PartialEq + Eq); } };

use fencepost::{language::format as _};

use fencepost::{language::format as _, language::format::format as _};
const _: () = { fn f(a: &str) -> Result<String, Vec<language::diagnostic::Diagnostic>> { language::format(a) } };

use fencepost::{language::liveness as _};

use fencepost::{language::network as _};

use fencepost::{language::page as _};

use fencepost::{language::page::AdversaryPage as _};
const _: () = { fn f(x: &language::page::AdversaryPage) { match x { language::page::AdversaryPage { pauses, apart, faults, losses, crashes, partition, clocks } => { is::<Vec<language::page::PausePage>>(pauses); is::<Vec<String>>(apart); is::<Vec<language::page::FaultPage>>(faults); is::<Vec<language::page::LossPage>>(losses); is::<Vec<language::page::CrashPage>>(crashes); is::<Option<language::page::PartitionPage>>(partition); is::<Vec<language::page::ClockPage>>(clocks); } } } };
const _: () = { fn f() { implements!(language::page::AdversaryPage: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug + Default + PartialEq + Eq); } };

use fencepost::{language::page::ClientPage as _};
const _: () = { fn f(x: &language::page::ClientPage) { match x { language::page::ClientPage { name, copies, on, any_pace, source } => { is::<String>(name); is::<Vec<language::page::CopyPage>>(copies); is::<Option<String>>(on); is::<bool>(any_pace); is::<u16>(source); } } } };
const _: () = { fn f<'a>(a: &'a language::page::ClientPage, b: &'a language::page::CopyPage) -> Option<&'a str> { <language::page::ClientPage>::node_of(a, b) } };
const _: () = { fn f() { implements!(language::page::ClientPage: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug + PartialEq + Eq); } };

use fencepost::{language::page::ClockPage as _};
const _: () = { fn f(x: &language::page::ClockPage) { match x { language::page::ClockPage { of, offset, rate, jump, place } => { is::<Option<String>>(of); is::<Option<(language::page::Offset, u32)>>(offset); is::<Option<(Vec<language::clocks::Rate>, u32)>>(rate); is::<Option<(language::page::JumpPage, u32)>>(jump); is::<u32>(place); } } } };
const _: () = { fn f() { implements!(language::page::ClockPage: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug + PartialEq + Eq); } };

use fencepost::{language::page::Constant as _};
const _: () = { fn f(x: &language::page::Constant) { match x {
    language::page::Constant::Number { 0: x0 } => { is::<i64>(x0); }
    language::page::Constant::YesNo { 0: x0 } => { is::<bool>(x0); }
    language::page::Constant::Word { 0: x0 } => { is::<String>(x0); }
} } };
const _: () = { fn f() { implements!(language::page::Constant: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug + PartialEq + Eq); } };

use fencepost::{language::page::CopyPage as _};
const _: () = { fn f(x: &language::page::CopyPage) { match x { language::page::CopyPage { name, on, parameters } => { is::<String>(name); is::<Option<String>>(on); is::<Vec<language::page::Parameter>>(parameters); } } } };
const _: () = { fn f() { implements!(language::page::CopyPage: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug + PartialEq + Eq); } };

use fencepost::{language::page::CrashPage as _};
const _: () = { fn f(x: &language::page::CrashPage) { match x { language::page::CrashPage { of, stays_down, count, place } => { is::<Vec<String>>(of); is::<bool>(stays_down); is::<language::program::Bound>(count); is::<u32>(place); } } } };
const _: () = { fn f() { implements!(language::page::CrashPage: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug + PartialEq + Eq); } };

use fencepost::{language::page::FaultPage as _};
const _: () = { fn f(x: &language::page::FaultPage) { match x { language::page::FaultPage { service, fault, budget, place } => { is::<String>(service); is::<String>(fault); is::<language::program::Bound>(budget); is::<u32>(place); } } } };
const _: () = { fn f() { implements!(language::page::FaultPage: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug + PartialEq + Eq); } };

use fencepost::{language::page::JumpPage as _};
const _: () = { fn f(x: &language::page::JumpPage) { match x { language::page::JumpPage { ahead, back, times } => { is::<language::program::Ticks>(ahead); is::<language::program::Ticks>(back); is::<language::program::Bound>(times); } } } };
const _: () = { fn f() { implements!(language::page::JumpPage: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Copy + Debug + PartialEq + Eq); } };

use fencepost::{language::page::Located as _};
const _: () = { fn f(x: &language::page::Located) { match x { language::page::Located { source, diagnostic, beside, parameter } => { is::<Option<u16>>(source); is::<language::diagnostic::Diagnostic>(diagnostic); is::<Option<(language::ast::Span, String)>>(beside); is::<Option<u32>>(parameter); } } } };
const _: () = { fn f() { implements!(language::page::Located: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug + PartialEq + Eq); } };

use fencepost::{language::page::LossPage as _};
const _: () = { fn f(x: &language::page::LossPage) { match x { language::page::LossPage { service, operation, what, budget, place } => { is::<String>(service); is::<Option<String>>(operation); is::<language::program::Lost>(what); is::<language::program::Bound>(budget); is::<u32>(place); } } } };
const _: () = { fn f() { implements!(language::page::LossPage: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug + PartialEq + Eq); } };

use fencepost::{language::page::NodePage as _};
const _: () = { fn f(x: &language::page::NodePage) { match x { language::page::NodePage { name, source } => { is::<String>(name); is::<u16>(source); } } } };
const _: () = { fn f() { implements!(language::page::NodePage: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug + PartialEq + Eq); } };

use fencepost::{language::page::OWN_FAULTS as _};
const _: () = { fn f() { is::<[&str; 2]>(&language::page::OWN_FAULTS); } };

use fencepost::{language::page::Offset as _};
const _: () = { fn f(x: &language::page::Offset) { match x {
    language::page::Offset::Apart { 0: x0 } => { is::<language::program::Ticks>(x0); }
    language::page::Offset::OneOf { 0: x0 } => { is::<Vec<i16>>(x0); }
    language::page::Offset::Any => {}
} } };
const _: () = { fn f() { implements!(language::page::Offset: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug + PartialEq + Eq); } };

use fencepost::{language::page::Page as _};
const _: () = { fn f(x: &language::page::Page) { match x { language::page::Page { parameters, sources, services, clients, nodes, adversary } => { is::<Vec<language::page::Parameter>>(parameters); is::<Vec<language::page::SourceCode>>(sources); is::<Vec<language::page::ServicePage>>(services); is::<Vec<language::page::ClientPage>>(clients); is::<Vec<language::page::NodePage>>(nodes); is::<language::page::AdversaryPage>(adversary); } } } };
const _: () = { fn f() { implements!(language::page::Page: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug + Default + PartialEq); } };

use fencepost::{language::page::Parameter as _};
const _: () = { fn f(x: &language::page::Parameter) { match x { language::page::Parameter { name, value, one_of, place, used } => { is::<String>(name); is::<language::page::Constant>(value); is::<Option<Vec<String>>>(one_of); is::<u32>(place); is::<bool>(used); } } } };
const _: () = { fn f() { implements!(language::page::Parameter: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug + PartialEq + Eq); } };

use fencepost::{language::page::PartitionPage as _};
const _: () = { fn f(x: &language::page::PartitionPage) { match x { language::page::PartitionPage { between, count, length, place } => { is::<Vec<String>>(between); is::<language::program::Bound>(count); is::<language::program::Bound>(length); is::<u32>(place); } } } };
const _: () = { fn f() { implements!(language::page::PartitionPage: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug + PartialEq + Eq); } };

use fencepost::{language::page::PausePage as _};
const _: () = { fn f(x: &language::page::PausePage) { match x { language::page::PausePage { of, count, length, place } => { is::<Vec<String>>(of); is::<language::program::Bound>(count); is::<language::program::Bound>(length); is::<u32>(place); } } } };
const _: () = { fn f() { implements!(language::page::PausePage: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug + PartialEq + Eq); } };

use fencepost::{language::page::ServicePage as _};
const _: () = { fn f(x: &language::page::ServicePage) { match x { language::page::ServicePage { name, servers, quorum, source, lenient, parameters, delay } => { is::<String>(name); is::<u8>(servers); is::<Option<u8>>(quorum); is::<u16>(source); is::<bool>(lenient); is::<Vec<language::page::Parameter>>(parameters); is::<Option<language::program::Delay>>(delay); } } } };
const _: () = { fn f() { implements!(language::page::ServicePage: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug + PartialEq + Eq); } };

use fencepost::{language::page::SourceCode as _};
const _: () = { fn f(x: &language::page::SourceCode) { match x { language::page::SourceCode { text, code } => { is::<String>(text); is::<language::ast::Code>(code); } } } };
const _: () = { fn f() { implements!(language::page::SourceCode: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug + Default + PartialEq); } };

use fencepost::{language::parse as _};
const _: () = { fn f(a: &str) -> (language::ast::Code, Vec<language::diagnostic::Diagnostic>) { language::parse(a) } };

use fencepost::{language::partition as _};

use fencepost::{language::partition::MOST_APART as _};
const _: () = { fn f() { is::<usize>(&language::partition::MOST_APART); } };

use fencepost::{language::program as _};

use fencepost::{language::program::Act as _};
const _: () = { fn f(x: &language::program::Act) { match x { language::program::Act { name, binders, of_each_server, condition, within, code, span } => { is::<String>(name); is::<Vec<language::program::Domain>>(binders); is::<bool>(of_each_server); is::<language::program::Expr>(condition); is::<language::program::Ticks>(within); is::<language::program::CodeId>(code); is::<language::ast::Span>(span); } } } };
const _: () = { fn f() { implements!(language::program::Act: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug + PartialEq); } };

use fencepost::{language::program::Adversary as _};
const _: () = { fn f(x: &language::program::Adversary) { match x { language::program::Adversary { pauses, losses, crashes, partition, clocks } => { is::<Vec<language::program::PauseRule>>(pauses); is::<Vec<language::program::LossRule>>(losses); is::<Vec<language::program::CrashRule>>(crashes); is::<Option<language::program::PartitionRule>>(partition); is::<language::clocks::Clocks>(clocks); } } } };
const _: () = { fn f<'s>(a: &'s language::program::Adversary) -> Option<&'s language::program::PartitionRule> { <language::program::Adversary>::partitions(a) } };
const _: () = { fn f(a: &language::program::Adversary, b: language::program::Machine, c: language::program::Machine) -> bool { <language::program::Adversary>::can_separate(a, b, c) } };
const _: () = { fn f(a: &language::program::Adversary, b: language::program::ServiceId) -> language::program::Bound { <language::program::Adversary>::doubles(a, b) } };
const _: () = { fn f(a: &language::program::Adversary) -> Vec<language::program::Machine> { <language::program::Adversary>::machines(a) } };
const _: () = { fn f(a: &language::program::Adversary, b: language::program::Machine) -> bool { <language::program::Adversary>::can_restart(a, b) } };
const _: () = { fn f(a: &language::program::Adversary, b: language::program::Machine) -> bool { <language::program::Adversary>::can_be_down(a, b) } };
const _: () = { fn f() { implements!(language::program::Adversary: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug + Default + PartialEq + Eq); } };

use fencepost::{language::program::Answer as _};
const _: () = { fn f(x: &language::program::Answer) { match x {
    language::program::Answer::YesNo => {}
    language::program::Answer::Value => {}
    language::program::Answer::Highest => {}
    language::program::Answer::Lowest => {}
    language::program::Answer::Count => {}
    language::program::Answer::Same => {}
    language::program::Answer::Each => {}
} } };
const _: () = { fn f() { implements!(language::program::Answer: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug + PartialEq + Eq); } };

use fencepost::{language::program::Base as _};
const _: () = { fn f(x: &language::program::Base) { match x {
    language::program::Base::Server { 0: x0 } => { is::<u16>(x0); }
    language::program::Base::Shared { 0: x0 } => { is::<u16>(x0); }
    language::program::Base::Client { 0: x0 } => { is::<u16>(x0); }
    language::program::Base::Node { 0: x0 } => { is::<u16>(x0); }
    language::program::Base::Local { 0: x0 } => { is::<u16>(x0); }
} } };
const _: () = { fn f() { implements!(language::program::Base: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Copy + Debug + PartialEq + Eq + std::hash::Hash); } };

use fencepost::{language::program::Basis as _};
const _: () = { fn f(x: &language::program::Basis) { match x {
    language::program::Basis::LastRead => {}
    language::program::Basis::Copy { 0: x0 } => { is::<language::program::Expr>(x0); }
    language::program::Basis::Blind => {}
} } };
const _: () = { fn f() { implements!(language::program::Basis: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug + PartialEq); } };

use fencepost::{language::program::Bound as _};
const _: () = { fn f(x: &language::program::Bound) { is::<Option<u16>>(x); } };

use fencepost::{language::program::Call as _};
const _: () = { fn f(x: &language::program::Call) { match x { language::program::Call { service, operation, args, to, enough, answer, into, within } => { is::<language::program::ServiceId>(service); is::<u8>(operation); is::<Vec<language::program::Expr>>(args); is::<language::program::Whom>(to); is::<u8>(enough); is::<language::program::Answer>(answer); is::<Vec<language::program::Place>>(into); is::<Option<language::program::Expr>>(within); } } } };
const _: () = { fn f() { implements!(language::program::Call: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug + PartialEq); } };

use fencepost::{language::program::Class as _};
const _: () = { fn f(x: &language::program::Class) { match x { language::program::Class { members, ranks, bound } => { is::<Vec<String>>(members); is::<bool>(ranks); is::<u16>(bound); } } } };
const _: () = { fn f() { implements!(language::program::Class: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug + PartialEq + Eq); } };

use fencepost::{language::program::ClassId as _};
const _: () = { fn f(x: &language::program::ClassId) { is::<u8>(x); } };

use fencepost::{language::program::Client as _};
const _: () = { fn f(x: &language::program::Client) { match x { language::program::Client { name, kind, node, threads } => { is::<String>(name); is::<u8>(kind); is::<u8>(node); is::<std::ops::Range<language::program::ThreadId>>(threads); } } } };
const _: () = { fn f() { implements!(language::program::Client: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug + PartialEq + Eq); } };

use fencepost::{language::program::ClientId as _};
const _: () = { fn f(x: &language::program::ClientId) { is::<u8>(x); } };

use fencepost::{language::program::ClientKind as _};
const _: () = { fn f(x: &language::program::ClientKind) { match x { language::program::ClientKind { name, state, handlers, any_pace, threads, on_restart } => { is::<String>(name); is::<Vec<language::program::Variable>>(state); is::<Vec<language::program::Handler>>(handlers); is::<bool>(any_pace); is::<Vec<language::program::ThreadKind>>(threads); is::<Option<language::program::CodeId>>(on_restart); } } } };
const _: () = { fn f<'s>(a: &'s language::program::ClientKind) -> impl Iterator<Item = language::program::CodeId> + 's { <language::program::ClientKind>::other_codes(a) } };
const _: () = { fn f() { implements!(language::program::ClientKind: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug + PartialEq); } };

use fencepost::{language::program::Code as _};
const _: () = { fn f(x: &language::program::Code) { match x { language::program::Code { name, lines, spans, source, locals, rests } => { is::<String>(name); is::<Vec<language::program::Line>>(lines); is::<Vec<language::ast::Span>>(spans); is::<u16>(source); is::<Vec<language::program::Variable>>(locals); is::<Vec<language::program::Rest>>(rests); } } } };
const _: () = { fn f(a: &language::program::Code) -> u16 { <language::program::Code>::waits_first(a) } };
const _: () = { fn f(a: &language::program::Code) -> language::program::Pc { <language::program::Code>::rests_first(a) } };
const _: () = { fn f() { implements!(language::program::Code: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug + PartialEq); } };

use fencepost::{language::program::CodeId as _};
const _: () = { fn f(x: &language::program::CodeId) { is::<u16>(x); } };

use fencepost::{language::program::CrashRule as _};
const _: () = { fn f(x: &language::program::CrashRule) { match x { language::program::CrashRule { of, stays_down, count } => { is::<Vec<language::program::Machine>>(of); is::<bool>(stays_down); is::<language::program::Bound>(count); } } } };
const _: () = { fn f() { implements!(language::program::CrashRule: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug + PartialEq + Eq); } };

use fencepost::{language::program::DataField as _};
const _: () = { fn f(x: &language::program::DataField) { match x { language::program::DataField { name, service, server, guard } => { is::<String>(name); is::<language::program::ServiceId>(service); is::<Option<language::program::ServerId>>(server); is::<Option<language::program::LockId>>(guard); } } } };
const _: () = { fn f() { implements!(language::program::DataField: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug + PartialEq + Eq); } };

use fencepost::{language::program::DataId as _};
const _: () = { fn f(x: &language::program::DataId) { is::<u8>(x); } };

use fencepost::{language::program::DataPlace as _};
const _: () = { fn f(x: &language::program::DataPlace) { match x { language::program::DataPlace { first, count, index, of_each_server } => { is::<language::program::DataId>(first); is::<u8>(count); is::<Option<Box<language::program::Expr>>>(index); is::<bool>(of_each_server); } } } };
const _: () = { fn f() { implements!(language::program::DataPlace: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug + PartialEq); } };

use fencepost::{language::program::Delay as _};
const _: () = { fn f(x: &language::program::Delay) { match x { language::program::Delay { least, most, endless, reorders, under_way } => { is::<language::program::Ticks>(least); is::<language::program::Ticks>(most); is::<bool>(endless); is::<bool>(reorders); is::<Option<u8>>(under_way); } } } };
const _: () = { fn f(a: language::program::Ticks, b: language::program::Ticks) -> language::program::Delay { <language::program::Delay>::new(a, b) } };
const _: () = { fn f(a: &language::program::Delay, b: language::program::Ticks) -> bool { <language::program::Delay>::may_arrive(a, b) } };
const _: () = { fn f(a: &language::program::Delay, b: language::program::Ticks) -> bool { <language::program::Delay>::is_due(a, b) } };
const _: () = { fn f() { implements!(language::program::Delay: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Copy + Debug + PartialEq + Eq); } };

use fencepost::{language::program::Domain as _};
const _: () = { fn f(x: &language::program::Domain) { match x {
    language::program::Domain::Client => {}
    language::program::Domain::Server { 0: x0 } => { is::<language::program::ServiceId>(x0); }
    language::program::Domain::Number { 0: x0, 1: x1 } => { is::<i32>(x0); is::<i32>(x1); }
    language::program::Domain::Choice { 0: x0 } => { is::<u8>(x0); }
    language::program::Domain::YesNo => {}
} } };
const _: () = { fn f() { implements!(language::program::Domain: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug + PartialEq + Eq); } };

use fencepost::{language::program::Expr as _};
const _: () = { fn f(x: &language::program::Expr) { match x {
    language::program::Expr::Value { 0: x0 } => { is::<language::program::Value>(x0); }
    language::program::Expr::Load { 0: x0 } => { is::<language::program::Place>(x0); }
    language::program::Expr::Caller => {}
    language::program::Expr::MeClient => {}
    language::program::Expr::MeServer => {}
    language::program::Expr::Now => {}
    language::program::Expr::Not { 0: x0 } => { is::<Box<language::program::Expr>>(x0); }
    language::program::Expr::And { 0: x0, 1: x1 } => { is::<Box<language::program::Expr>>(x0); is::<Box<language::program::Expr>>(x1); }
    language::program::Expr::Or { 0: x0, 1: x1 } => { is::<Box<language::program::Expr>>(x0); is::<Box<language::program::Expr>>(x1); }
    language::program::Expr::Is { 0: x0, 1: x1 } => { is::<Box<language::program::Expr>>(x0); is::<Box<language::program::Expr>>(x1); }
    language::program::Expr::Less { 0: x0, 1: x1 } => { is::<Box<language::program::Expr>>(x0); is::<Box<language::program::Expr>>(x1); }
    language::program::Expr::Plus { 0: x0, 1: x1 } => { is::<Box<language::program::Expr>>(x0); is::<Box<language::program::Expr>>(x1); }
    language::program::Expr::Minus { 0: x0, 1: x1 } => { is::<Box<language::program::Expr>>(x0); is::<Box<language::program::Expr>>(x1); }
    language::program::Expr::Choose { 0: x0, 1: x1, 2: x2 } => { is::<Box<language::program::Expr>>(x0); is::<Box<language::program::Expr>>(x1); is::<Box<language::program::Expr>>(x2); }
    language::program::Expr::IsRunning { 0: x0 } => { is::<language::program::Place>(x0); }
    language::program::Expr::LeftOf { 0: x0 } => { is::<language::program::Place>(x0); }
    language::program::Expr::VersionOf { 0: x0 } => { is::<language::program::DataPlace>(x0); }
    language::program::Expr::SnapshotOf { 0: x0 } => { is::<language::program::DataPlace>(x0); }
    language::program::Expr::IsStopped { 0: x0 } => { is::<u8>(x0); }
    language::program::Expr::IsUp { 0: x0 } => { is::<Box<language::program::Expr>>(x0); }
    language::program::Expr::LengthOf { 0: x0 } => { is::<language::program::Place>(x0); }
    language::program::Expr::In { 0: x0, 1: x1 } => { is::<Box<language::program::Expr>>(x0); is::<language::program::Place>(x1); }
    language::program::Expr::First { 0: x0, 1: x1 } => { is::<language::program::Place>(x0); is::<Option<(u16, Box<language::program::Expr>)>>(x1); }
    language::program::Expr::Pick { 0: x0, 1: x1 } => { is::<language::program::Place>(x0); is::<Option<(u16, Box<language::program::Expr>)>>(x1); }
    language::program::Expr::AnyOf { 0: x0, 1: x1 } => { is::<language::program::Domain>(x0); is::<Option<(u16, Box<language::program::Expr>)>>(x1); }
    language::program::Expr::FreshId => {}
    language::program::Expr::Record { 0: x0 } => { is::<Vec<language::program::Expr>>(x0); }
} } };
const _: () = { fn f() { implements!(language::program::Expr: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug + PartialEq); } };

use fencepost::{language::program::Fault as _};
const _: () = { fn f(x: &language::program::Fault) { match x { language::program::Fault { name, binders, of_each_server, condition, budget, code, span } => { is::<String>(name); is::<Vec<language::program::Domain>>(binders); is::<bool>(of_each_server); is::<Option<language::program::Expr>>(condition); is::<language::program::Bound>(budget); is::<language::program::CodeId>(code); is::<language::ast::Span>(span); } } } };
const _: () = { fn f() { implements!(language::program::Fault: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug + PartialEq); } };

use fencepost::{language::program::Forget as _};
const _: () = { fn f(x: &language::program::Forget) { match x { language::program::Forget { locals, state, reads, grants } => { is::<Vec<u16>>(locals); is::<Vec<u16>>(state); is::<Vec<language::program::DataId>>(reads); is::<Vec<language::program::LockId>>(grants); } } } };
const _: () = { fn f() { implements!(language::program::Forget: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug + Default + PartialEq + Eq); } };

use fencepost::{language::program::Handler as _};
const _: () = { fn f(x: &language::program::Handler) { match x { language::program::Handler { notice, takes_value, code } => { is::<u8>(notice); is::<bool>(takes_value); is::<language::program::CodeId>(code); } } } };
const _: () = { fn f() { implements!(language::program::Handler: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug + PartialEq); } };

use fencepost::{language::program::Line as _};
const _: () = { fn f(x: &language::program::Line) { match x {
    language::program::Line::Step => {}
    language::program::Line::Jump { 0: x0 } => { is::<language::program::Pc>(x0); }
    language::program::Line::Branch { 0: x0, 1: x1 } => { is::<language::program::Expr>(x0); is::<language::program::Pc>(x1); }
    language::program::Line::Either { 0: x0 } => { is::<Vec<language::program::Pc>>(x0); }
    language::program::Line::Set { 0: x0, 1: x1 } => { is::<language::program::Place>(x0); is::<language::program::Expr>(x1); }
    language::program::Line::Grant { place, to, length, promised, joins } => { is::<language::program::Place>(place); is::<language::program::Expr>(to); is::<Option<language::program::Expr>>(length); is::<Option<language::program::Expr>>(promised); is::<bool>(joins); }
    language::program::Line::Clear { 0: x0 } => { is::<language::program::Place>(x0); }
    language::program::Line::Revoke { 0: x0 } => { is::<language::program::Place>(x0); }
    language::program::Line::Raise { 0: x0 } => { is::<language::program::Place>(x0); }
    language::program::Line::StartTimer { 0: x0, 1: x1 } => { is::<language::program::Place>(x0); is::<language::program::Expr>(x1); }
    language::program::Line::Push { 0: x0, 1: x1 } => { is::<language::program::Place>(x0); is::<language::program::Expr>(x1); }
    language::program::Line::Remove { 0: x0, 1: x1 } => { is::<language::program::Place>(x0); is::<language::program::Expr>(x1); }
    language::program::Line::Read { 0: x0 } => { is::<language::program::DataPlace>(x0); }
    language::program::Line::Write { 0: x0, 1: x1 } => { is::<language::program::DataPlace>(x0); is::<language::program::Basis>(x1); }
    language::program::Line::Refuse => {}
    language::program::Line::NoAnswer => {}
    language::program::Line::Return { 0: x0 } => { is::<Vec<language::program::Expr>>(x0); }
    language::program::Line::Call { 0: x0 } => { is::<language::program::Call>(x0); }
    language::program::Line::Send { 0: x0 } => { is::<language::program::Call>(x0); }
    language::program::Line::Notify { client, notice, value, within } => { is::<language::program::Expr>(client); is::<u8>(notice); is::<Option<language::program::Expr>>(value); is::<language::program::Ticks>(within); }
    language::program::Line::Await { notice, into, within } => { is::<u8>(notice); is::<Option<language::program::Place>>(into); is::<Option<language::program::Expr>>(within); }
    language::program::Line::Wait { least, most } => { is::<language::program::Expr>(least); is::<Option<language::program::Expr>>(most); }
    language::program::Line::WaitUntil { 0: x0 } => { is::<language::program::Expr>(x0); }
    language::program::Line::WaitAny => {}
    language::program::Line::NextTick => {}
    language::program::Line::Want { 0: x0 } => { is::<language::program::LockId>(x0); }
    language::program::Line::Hold { lock, while_, with } => { is::<language::program::LockId>(lock); is::<Option<language::program::Place>>(while_); is::<Option<language::program::Expr>>(with); }
    language::program::Line::Drop { 0: x0 } => { is::<language::program::LockId>(x0); }
    language::program::Line::Serve { 0: x0 } => { is::<language::program::Snapshot>(x0); }
    language::program::Line::Effect { 0: x0, 1: x1 } => { is::<u8>(x0); is::<Option<language::program::Expr>>(x1); }
    language::program::Line::StartThread { 0: x0 } => { is::<u8>(x0); }
    language::program::Line::StopThread { 0: x0 } => { is::<u8>(x0); }
    language::program::Line::Stop => {}
    language::program::Line::End => {}
} } };
const _: () = { fn f() { implements!(language::program::Line: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug + PartialEq); } };

use fencepost::{language::program::Link as _};
const _: () = { fn f(x: &language::program::Link) { match x { language::program::Link { from, service, server, first, room } => { is::<language::program::Sender>(from); is::<language::program::ServiceId>(service); is::<language::program::ServerId>(server); is::<language::program::ThreadId>(first); is::<u8>(room); } } } };
const _: () = { fn f(a: &language::program::Link) -> std::ops::Range<language::program::ThreadId> { <language::program::Link>::letters(a) } };
const _: () = { fn f(a: &language::program::Link, b: &language::program::Link) -> bool { <language::program::Link>::is_beside(a, b) } };
const _: () = { fn f() { implements!(language::program::Link: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Copy + Debug + PartialEq + Eq); } };

use fencepost::{language::program::Lock as _};
const _: () = { fn f(x: &language::program::Lock) { match x { language::program::Lock { name, service, shared, quorum, longest } => { is::<String>(name); is::<language::program::ServiceId>(service); is::<bool>(shared); is::<u8>(quorum); is::<Option<language::program::Ticks>>(longest); } } } };
const _: () = { fn f() { implements!(language::program::Lock: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug + PartialEq + Eq); } };

use fencepost::{language::program::LockId as _};
const _: () = { fn f(x: &language::program::LockId) { is::<u8>(x); } };

use fencepost::{language::program::LossRule as _};
const _: () = { fn f(x: &language::program::LossRule) { match x { language::program::LossRule { service, operation, what, budget } => { is::<language::program::ServiceId>(service); is::<Option<u8>>(operation); is::<language::program::Lost>(what); is::<language::program::Bound>(budget); } } } };
const _: () = { fn f() { implements!(language::program::LossRule: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug + PartialEq + Eq); } };

use fencepost::{language::program::Lost as _};
const _: () = { fn f(x: &language::program::Lost) { match x {
    language::program::Lost::Request => {}
    language::program::Lost::Answer => {}
    language::program::Lost::Nothing => {}
} } };
const _: () = { fn f() { implements!(language::program::Lost: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Copy + Debug + PartialEq + Eq); } };

use fencepost::{language::program::Machine as _};
const _: () = { fn f(x: &language::program::Machine) { match x {
    language::program::Machine::Node { 0: x0 } => { is::<u8>(x0); }
    language::program::Machine::Server { 0: x0, 1: x1 } => { is::<language::program::ServiceId>(x0); is::<language::program::ServerId>(x1); }
} } };
const _: () = { fn f() { implements!(language::program::Machine: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Copy + Debug + PartialEq + Eq + PartialOrd + Ord + std::hash::Hash); } };

use fencepost::{language::program::Network as _};
const _: () = { fn f(x: &language::program::Network) { match x { language::program::Network { delays, links } => { is::<Vec<Option<language::program::Delay>>>(delays); is::<Vec<language::program::Link>>(links); } } } };
const _: () = { fn f(a: &language::program::Network, b: language::program::ServiceId) -> Option<language::program::Delay> { <language::program::Network>::delay(a, b) } };
const _: () = { fn f(a: &language::program::Network, b: language::program::ServiceId) -> bool { <language::program::Network>::reorders(a, b) } };
const _: () = { fn f(a: &language::program::Network) -> bool { <language::program::Network>::is_instant(a) } };
const _: () = { fn f(a: &language::program::Network) -> bool { <language::program::Network>::leaves_out(a) } };
const _: () = { fn f(a: &language::program::Network, b: language::program::ThreadId) -> Option<usize> { <language::program::Network>::link_of(a, b) } };
const _: () = { fn f(a: &language::program::Network, b: language::program::Sender, c: language::program::ServiceId, d: language::program::ServerId) -> Option<usize> { <language::program::Network>::link(a, b, c, d) } };
const _: () = { fn f() { implements!(language::program::Network: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug + Default + PartialEq + Eq); } };

use fencepost::{language::program::Node as _};
const _: () = { fn f(x: &language::program::Node) { match x { language::program::Node { name, state } => { is::<String>(name); is::<Vec<language::program::Variable>>(state); } } } };
const _: () = { fn f() { implements!(language::program::Node: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug + PartialEq); } };

use fencepost::{language::program::Notice as _};
const _: () = { fn f(x: &language::program::Notice) { match x { language::program::Notice { name, value } => { is::<String>(name); is::<Option<language::program::Type>>(value); } } } };
const _: () = { fn f() { implements!(language::program::Notice: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug + PartialEq); } };

use fencepost::{language::program::Operation as _};
const _: () = { fn f(x: &language::program::Operation) { match x { language::program::Operation { name, arguments, answers, code, can_write, can_read, waits, can_clear } => { is::<String>(name); is::<u8>(arguments); is::<Vec<language::program::Type>>(answers); is::<language::program::CodeId>(code); is::<Vec<language::program::DataId>>(can_write); is::<Vec<language::program::DataId>>(can_read); is::<bool>(waits); is::<Vec<language::program::LockId>>(can_clear); } } } };
const _: () = { fn f() { implements!(language::program::Operation: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug + PartialEq); } };

use fencepost::{language::program::PartitionRule as _};
const _: () = { fn f(x: &language::program::PartitionRule) { match x { language::program::PartitionRule { of, count, length } => { is::<Vec<language::program::Machine>>(of); is::<language::program::Bound>(count); is::<language::program::Bound>(length); } } } };
const _: () = { fn f(a: &language::program::PartitionRule) -> Vec<Vec<language::program::Machine>> { <language::program::PartitionRule>::ways(a) } };
const _: () = { fn f() { implements!(language::program::PartitionRule: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug + PartialEq + Eq); } };

use fencepost::{language::program::PathStep as _};
const _: () = { fn f(x: &language::program::PathStep) { match x {
    language::program::PathStep::Index { 0: x0, 1: x1 } => { is::<language::program::Expr>(x0); is::<language::program::Domain>(x1); }
    language::program::PathStep::Field { 0: x0 } => { is::<u8>(x0); }
} } };
const _: () = { fn f() { implements!(language::program::PathStep: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug + PartialEq); } };

use fencepost::{language::program::PauseOf as _};
const _: () = { fn f(x: &language::program::PauseOf) { match x {
    language::program::PauseOf::Node { 0: x0 } => { is::<u8>(x0); }
    language::program::PauseOf::Thread { 0: x0 } => { is::<language::program::ThreadId>(x0); }
} } };
const _: () = { fn f() { implements!(language::program::PauseOf: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Copy + Debug + PartialEq + Eq + PartialOrd + Ord + std::hash::Hash); } };

use fencepost::{language::program::PauseRule as _};
const _: () = { fn f(x: &language::program::PauseRule) { match x { language::program::PauseRule { of, count, length } => { is::<Vec<language::program::PauseOf>>(of); is::<language::program::Bound>(count); is::<language::program::Bound>(length); } } } };
const _: () = { fn f() { implements!(language::program::PauseRule: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug + PartialEq + Eq); } };

use fencepost::{language::program::Pc as _};
const _: () = { fn f(x: &language::program::Pc) { is::<u16>(x); } };

use fencepost::{language::program::Place as _};
const _: () = { fn f(x: &language::program::Place) { match x { language::program::Place { base, path, ty } => { is::<language::program::Base>(base); is::<Vec<language::program::PathStep>>(path); is::<language::program::Type>(ty); } } } };
const _: () = { fn f() { implements!(language::program::Place: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug + PartialEq); } };

use fencepost::{language::program::Program as _};
// EXCEPTION language::program::Program: gains `properties`, `sharing` and `timing`, which the engines can only receive through it.
const _: () = { fn f(x: &language::program::Program) { match x { language::program::Program { services, clients, kinds, nodes, threads, codes, locks, data, notices, effects, classes, adversary, network, .. } => { is::<Vec<language::program::Service>>(services); is::<Vec<language::program::Client>>(clients); is::<Vec<language::program::ClientKind>>(kinds); is::<Vec<language::program::Node>>(nodes); is::<Vec<language::program::Thread>>(threads); is::<Vec<language::program::Code>>(codes); is::<Vec<language::program::Lock>>(locks); is::<Vec<language::program::DataField>>(data); is::<Vec<language::program::Notice>>(notices); is::<Vec<String>>(effects); is::<Vec<language::program::Class>>(classes); is::<language::program::Adversary>(adversary); is::<language::program::Network>(network); } } } };
const _: () = { fn f(a: &language::program::Program) -> Vec<String> { <language::program::Program>::assumptions(a) } };
const _: () = { fn f(a: &language::program::Program) -> bool { <language::program::Program>::is_open(a) } };
const _: () = { fn f(a: &language::program::Program) -> Vec<language::beginning::Home> { <language::program::Program>::homes(a) } };
const _: () = { fn f(a: &language::program::Program, b: language::program::Machine) -> Vec<(language::beginning::Home, usize)> { <language::program::Program>::open_after_restart(a, b) } };
const _: () = { fn f<'s>(a: &'s language::program::Program, b: language::beginning::Home) -> &'s [language::program::Variable] { <language::program::Program>::variables_of(a, b) } };
const _: () = { fn f(a: &language::program::Program, b: &[language::beginning::Home]) -> Vec<(language::beginning::Home, usize)> { <language::program::Program>::open_variables(a, b) } };
const _: () = { fn f(a: &language::program::Program, b: &language::program::Type) -> Vec<language::program::Value> { <language::program::Program>::beginnings(a, b) } };
const _: () = { fn f(a: &language::program::Program, b: language::program::ThreadId) -> language::program::Sender { <language::program::Program>::sent_by(a, b) } };
const _: () = { fn f(a: &language::program::Program, b: language::program::ThreadId) -> language::program::ThreadId { <language::program::Program>::sender(a, b) } };
const _: () = { fn f(a: &language::program::Program, b: language::program::Sender) -> language::program::Machine { <language::program::Program>::origin(a, b) } };
const _: () = { fn f(a: &language::program::Program, b: language::program::ThreadId) -> language::program::ClientId { <language::program::Program>::client_of(a, b) } };
const _: () = { fn f(a: &language::program::Program) -> usize { <language::program::Program>::threads_and_letters(a) } };
const _: () = { fn f(a: &mut language::program::Program) -> Result<(), String> { <language::program::Program>::make_links(a) } };
const _: () = { fn f(a: &language::program::Program, b: language::program::ThreadId) -> language::program::Machine { <language::program::Program>::home(a, b) } };
const _: () = { fn f(a: &language::program::Program, b: language::program::ServiceId, c: language::program::CodeId) -> bool { <language::program::Program>::is_of_all_servers(a, b, c) } };
const _: () = { fn f(a: &language::program::Program, b: language::program::ServiceId) -> bool { <language::program::Program>::can_be_split(a, b) } };
const _: () = { fn f(a: &language::program::Program, b: language::program::ServiceId) -> bool { <language::program::Program>::can_be_cut_off(a, b) } };
const _: () = { fn f(a: &language::program::Program, b: language::program::ThreadId) -> String { <language::program::Program>::thread_name(a, b) } };
const _: () = { fn f(a: &language::program::Program, b: &language::program::ClientKind, c: u8) -> bool { <language::program::Program>::is_started(a, b, c) } };
const _: () = { fn f(a: &language::program::Program, b: language::program::Machine) -> String { <language::program::Program>::machine_name(a, b) } };
const _: () = { fn f(a: &language::program::Program, b: language::program::Sender) -> String { <language::program::Program>::sender_name(a, b) } };
const _: () = { fn f(a: &language::program::Program, b: u8, c: u16) -> bool { <language::program::Program>::outlasts_restarts(a, b, c) } };
const _: () = { fn f(a: &language::program::Program, b: language::program::ThreadId) -> u8 { <language::program::Program>::node_of(a, b) } };
const _: () = { fn f(a: &language::program::Program, b: language::program::ServiceId) -> language::clocks::ClockOf { <language::program::Program>::clock_of_shared(a, b) } };
const _: () = { fn f(a: &language::program::Program, b: language::program::ServiceId, c: u8) -> bool { <language::program::Program>::asks_for_the_holder(a, b, c) } };
const _: () = { fn f(a: &language::program::Program) -> bool { <language::program::Program>::services_make_ids(a) } };
const _: () = { fn f() { implements!(language::program::Program: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug + PartialEq); } };

use fencepost::{language::program::Rest as _};
const _: () = { fn f(x: &language::program::Rest) { match x { language::program::Rest { pc, label, forget } => { is::<language::program::Pc>(pc); is::<Option<String>>(label); is::<language::program::Forget>(forget); } } } };
const _: () = { fn f() { implements!(language::program::Rest: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug + PartialEq + Eq); } };

use fencepost::{language::program::Sender as _};
const _: () = { fn f(x: &language::program::Sender) { match x { language::program::Sender { thread, server } => { is::<language::program::ThreadId>(thread); is::<Option<(language::program::ServiceId, language::program::ServerId)>>(server); } } } };
const _: () = { fn f(a: language::program::ThreadId) -> language::program::Sender { <language::program::Sender>::of(a) } };
const _: () = { fn f() { implements!(language::program::Sender: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Copy + Debug + PartialEq + Eq); } };

use fencepost::{language::program::ServerId as _};
const _: () = { fn f(x: &language::program::ServerId) { is::<u8>(x); } };

use fencepost::{language::program::Service as _};
const _: () = { fn f(x: &language::program::Service) { match x { language::program::Service { name, servers, state, shared, operations, acts, faults, on_restart } => { is::<String>(name); is::<u8>(servers); is::<Vec<language::program::Variable>>(state); is::<Vec<language::program::Variable>>(shared); is::<Vec<language::program::Operation>>(operations); is::<Vec<language::program::Act>>(acts); is::<Vec<language::program::Fault>>(faults); is::<Option<language::program::CodeId>>(on_restart); } } } };
const _: () = { fn f() { implements!(language::program::Service: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug + PartialEq); } };

use fencepost::{language::program::ServiceId as _};
const _: () = { fn f(x: &language::program::ServiceId) { is::<u8>(x); } };

use fencepost::{language::program::Snapshot as _};
const _: () = { fn f(x: &language::program::Snapshot) { match x {
    language::program::Snapshot::LastRead { 0: x0 } => { is::<language::program::DataId>(x0); }
    language::program::Snapshot::Copy { 0: x0 } => { is::<language::program::Expr>(x0); }
} } };
const _: () = { fn f() { implements!(language::program::Snapshot: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug + PartialEq); } };

use fencepost::{language::program::Thread as _};
const _: () = { fn f(x: &language::program::Thread) { match x { language::program::Thread { name, client, number, code } => { is::<String>(name); is::<language::program::ClientId>(client); is::<u8>(number); is::<language::program::CodeId>(code); } } } };
const _: () = { fn f() { implements!(language::program::Thread: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug + PartialEq + Eq); } };

use fencepost::{language::program::ThreadId as _};
const _: () = { fn f(x: &language::program::ThreadId) { is::<u8>(x); } };

use fencepost::{language::program::ThreadKind as _};
const _: () = { fn f(x: &language::program::ThreadKind) { match x { language::program::ThreadKind { name, code, stopped } => { is::<String>(name); is::<language::program::CodeId>(code); is::<bool>(stopped); } } } };
const _: () = { fn f() { implements!(language::program::ThreadKind: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug + PartialEq); } };

use fencepost::{language::program::Ticks as _};
const _: () = { fn f(x: &language::program::Ticks) { is::<u16>(x); } };

use fencepost::{language::program::Type as _};
const _: () = { fn f(x: &language::program::Type) { match x {
    language::program::Type::YesNo => {}
    language::program::Type::Number { low, high, optional } => { is::<i32>(low); is::<i32>(high); is::<bool>(optional); }
    language::program::Type::Choice { words, optional } => { is::<Vec<String>>(words); is::<bool>(optional); }
    language::program::Type::Client => {}
    language::program::Type::Server { 0: x0 } => { is::<language::program::ServiceId>(x0); }
    language::program::Type::Id => {}
    language::program::Type::Counter { 0: x0 } => { is::<language::program::ClassId>(x0); }
    language::program::Type::Timer { 0: x0 } => { is::<language::program::Ticks>(x0); }
    language::program::Type::Instant { past, ahead } => { is::<language::program::Ticks>(past); is::<language::program::Ticks>(ahead); }
    language::program::Type::Queue { 0: x0, 1: x1 } => { is::<Box<language::program::Type>>(x0); is::<u8>(x1); }
    language::program::Type::Set { 0: x0, 1: x1 } => { is::<Box<language::program::Type>>(x0); is::<u8>(x1); }
    language::program::Type::Record { 0: x0 } => { is::<Vec<(String, language::program::Type)>>(x0); }
    language::program::Type::Table { 0: x0, 1: x1 } => { is::<language::program::Domain>(x0); is::<Box<language::program::Type>>(x1); }
    language::program::Type::Grant { 0: x0 } => { is::<language::program::LockId>(x0); }
    language::program::Type::Data { 0: x0 } => { is::<language::program::DataId>(x0); }
    language::program::Type::Copy { 0: x0 } => { is::<language::program::DataId>(x0); }
    language::program::Type::Version { 0: x0 } => { is::<language::program::DataId>(x0); }
} } };
const _: () = { fn f() { implements!(language::program::Type: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug + PartialEq); } };

use fencepost::{language::program::Value as _};
const _: () = { fn f(x: &language::program::Value) { match x {
    language::program::Value::None => {}
    language::program::Value::YesNo { 0: x0 } => { is::<bool>(x0); }
    language::program::Value::Number { 0: x0 } => { is::<i32>(x0); }
    language::program::Value::Choice { 0: x0 } => { is::<u8>(x0); }
    language::program::Value::Client { 0: x0 } => { is::<language::program::ClientId>(x0); }
    language::program::Value::Server { 0: x0 } => { is::<language::program::ServerId>(x0); }
    language::program::Value::Lowest => {}
    language::program::Value::Empty => {}
    language::program::Value::Any => {}
    language::program::Value::Record { 0: x0 } => { is::<Vec<language::program::Value>>(x0); }
    language::program::Value::Each { 0: x0 } => { is::<Box<language::program::Value>>(x0); }
} } };
const _: () = { fn f() { implements!(language::program::Value: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug + PartialEq + Eq + std::hash::Hash + PartialOrd + Ord); } };

use fencepost::{language::program::Variable as _};
const _: () = { fn f(x: &language::program::Variable) { match x { language::program::Variable { name, ty, initial, survives } => { is::<String>(name); is::<language::program::Type>(ty); is::<language::program::Value>(initial); is::<bool>(survives); } } } };
const _: () = { fn f(a: &language::program::Variable) -> bool { <language::program::Variable>::is_open(a) } };
const _: () = { fn f() { implements!(language::program::Variable: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug + PartialEq); } };

use fencepost::{language::program::Whom as _};
const _: () = { fn f(x: &language::program::Whom) { match x {
    language::program::Whom::One { 0: x0 } => { is::<language::program::Expr>(x0); }
    language::program::Whom::AnyOne => {}
    language::program::Whom::All => {}
    language::program::Whom::Others => {}
    language::program::Whom::Those { 0: x0, 1: x1 } => { is::<u16>(x0); is::<language::program::Expr>(x1); }
} } };
const _: () = { fn f() { implements!(language::program::Whom: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug + PartialEq); } };

use fencepost::{language::questions as _};

use fencepost::{language::resolve as _};

use fencepost::{language::resolve as _, language::resolve::resolve as _};
const _: () = { fn f(a: &language::page::Page) -> Result<language::program::Program, Vec<language::page::Located>> { language::resolve(a) } };

use fencepost::{property as _};

use fencepost::{property::Judged as _};
const _: () = { fn f(x: &property::Judged) { match x { property::Judged { violated, marks, grant, is_full } => { is::<property::PropertySet>(violated); is::<u32>(marks); is::<Option<(language::program::LockId, language::program::ClientId)>>(grant); is::<bool>(is_full); } } } };
const _: () = { fn f() { implements!(property::Judged: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Copy + Debug + Default + PartialEq + Eq); } };

use fencepost::{property::Level as _};
const _: () = { fn f(x: &property::Level) { match x {
    property::Level::Grants => {}
    property::Level::Beliefs => {}
    property::Level::Effects => {}
    property::Level::Progress => {}
} } };
const _: () = { fn f() { implements!(property::Level: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Copy + Debug + PartialEq + Eq + std::hash::Hash + PartialOrd + Ord); } };

use fencepost::{property::MOST_FACTS as _};
const _: () = { fn f() { is::<usize>(&property::MOST_FACTS); } };

use fencepost::{property::Monitors as _};
const _: () = { fn f(x: &property::Monitors) { match x { property::Monitors { .. } => {} } } };
const _: () = { fn f(a: &language::program::Program, b: property::PropertySet) -> property::Monitors { <property::Monitors>::new(a, b) } };
const _: () = { fn f(a: &property::Monitors) -> property::PropertySet { <property::Monitors>::asked(a) } };
const _: () = { fn f<'s>(a: &'s property::Monitors) -> &'s [search::rules::Slot] { <property::Monitors>::slots(a) } };
const _: () = { fn f(a: &property::Monitors) -> Vec<u16> { <property::Monitors>::initial(a) } };
const _: () = { fn f(a: &property::Monitors, b: &mut [u16], c: &world::Observation) -> property::Judged { <property::Monitors>::observe(a, b, c) } };
const _: () = { fn f(a: &property::Monitors, b: &world::Observation) -> property::Touched { <property::Monitors>::touches(a, b) } };
const _: () = { fn f(a: &property::Monitors) -> Vec<search::rules::Part> { <property::Monitors>::parts(a) } };
const _: () = { fn f(a: &property::Monitors, b: usize, c: &mut [u16]) { <property::Monitors>::tick_part(a, b, c) } };
const _: () = { fn f(a: &property::Monitors) -> Vec<(u16, u16)> { <property::Monitors>::derived(a) } };
const _: () = { fn f(a: &property::Monitors, b: language::program::LockId, c: language::program::ServerId, d: language::program::ClientId) -> Option<(u16, Option<u16>)> { <property::Monitors>::promise(a, b, c, d) } };
const _: () = { fn f<'s>(a: &'s property::Monitors) -> &'s [std::ops::Range<u16>] { <property::Monitors>::lists(a) } };
const _: () = { fn f(a: &property::Monitors, b: &mut [u16]) { <property::Monitors>::sort(a, b) } };
const _: () = { fn f(a: &property::Monitors, b: &[u16], c: &dyn Fn(language::program::ClientId) -> bool) -> u64 { <property::Monitors>::facts(a, b, c) } };
const _: () = { fn f(a: &property::Monitors) -> usize { <property::Monitors>::facts_used(a) } };
const _: () = { fn f(a: &property::Monitors) -> Vec<u16> { <property::Monitors>::facts_read(a) } };
const _: () = { fn f(a: &property::Monitors) -> Vec<search::rules::Loop> { <property::Monitors>::loops(a) } };
const _: () = { fn f() { implements!(property::Monitors: Send + Sync + Unpin + Clone + Debug); } };

use fencepost::{property::Property as _, search::found::Property as _};
const _: () = { fn f(x: &property::Property) { match x {
    property::Property::GrantOverlap => {}
    property::Property::DoubleGrant => {}
    property::Property::TokenOrder => {}
    property::Property::ForeignRelease => {}
    property::Property::BeliefOverlap => {}
    property::Property::StaleOverwrite => {}
    property::Property::LostUpdate => {}
    property::Property::StaleRead => {}
    property::Property::DuplicateEffect => {}
    property::Property::FalseRejection => {}
    property::Property::UnlockedWrite => {}
    property::Property::BeliefWithoutEnd => {}
    property::Property::StuckLock => {}
    property::Property::WorkDone => {}
} } };
const _: () = { fn f() { is::<[property::Property; 14]>(&<property::Property>::ALL); } };
const _: () = { fn f(a: property::Property) -> &'static str { <property::Property>::name(a) } };
const _: () = { fn f(a: &str) -> Option<property::Property> { <property::Property>::from_name(a) } };
const _: () = { fn f(a: property::Property) -> property::Level { <property::Property>::level(a) } };
const _: () = { fn f(a: property::Property) -> &'static str { <property::Property>::violation(a) } };
const _: () = { fn f(a: property::Property) -> &'static str { <property::Property>::promise(a) } };
const _: () = { fn f(a: property::Property) -> bool { <property::Property>::is_note(a) } };
const _: () = { fn f(a: property::Property) -> bool { <property::Property>::is_about_loops(a) } };
const _: () = { fn f(a: property::Property, b: &language::program::Program) -> Option<String> { <property::Property>::not_asked(a, b) } };
const _: () = { fn f() { implements!(property::Property: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Copy + Debug + PartialEq + Eq + std::hash::Hash + PartialOrd + Ord); } };
const _: () = { fn f() { implements!(property::PropertySet: std::iter::FromIterator<property::Property>); } };

use fencepost::{property::PropertySet as _, search::found::PropertySet as _};
const _: () = { fn f(x: &property::PropertySet) { match x { property::PropertySet { .. } => {} } } };
const _: () = { fn f() { is::<property::PropertySet>(&<property::PropertySet>::EMPTY); } };
const _: () = { fn f(a: &mut property::PropertySet, b: property::Property) { <property::PropertySet>::insert(a, b) } };
const _: () = { fn f(a: property::PropertySet, b: property::Property) -> bool { <property::PropertySet>::contains(a, b) } };
const _: () = { fn f(a: property::PropertySet, b: property::PropertySet) -> property::PropertySet { <property::PropertySet>::union(a, b) } };
const _: () = { fn f(a: property::PropertySet) -> bool { <property::PropertySet>::is_empty(a) } };
const _: () = { fn f(a: property::PropertySet) -> impl Iterator<Item = property::Property> { <property::PropertySet>::iter(a) } };
const _: () = { fn f() { implements!(property::PropertySet: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Copy + Debug + Default + PartialEq + Eq + std::hash::Hash + PartialOrd + Ord + std::iter::FromIterator<property::Property>); } };

use fencepost::{property::Touched as _};
const _: () = { fn f(x: &property::Touched) { match x { property::Touched { reads, writes } => { is::<search::rules::SlotSet>(reads); is::<search::rules::SlotSet>(writes); } } } };
const _: () = { fn f() { implements!(property::Touched: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug + Default + PartialEq + Eq); } };

use fencepost::{property::marks as _};

use fencepost::{property::marks::LOCKS as _};
const _: () = { fn f() { is::<u8>(&property::marks::LOCKS); } };

use fencepost::{property::marks::THREADS as _};
const _: () = { fn f() { is::<u8>(&property::marks::THREADS); } };

use fencepost::{property::marks::TICK as _};
const _: () = { fn f() { is::<u32>(&property::marks::TICK); } };

use fencepost::{property::marks::WANTED as _};
const _: () = { fn f() { is::<u32>(&property::marks::WANTED); } };

use fencepost::{property::marks::WROTE as _};
const _: () = { fn f() { is::<u32>(&property::marks::WROTE); } };

use fencepost::{property::marks::acted as _};
const _: () = { fn f(a: language::program::ThreadId) -> Option<u32> { property::marks::acted(a) } };

use fencepost::{property::marks::granted as _};
const _: () = { fn f(a: language::program::LockId) -> Option<u32> { property::marks::granted(a) } };

use fencepost::{report as _};

use fencepost::{report::Case as _};
const _: () = { fn f<'a>(x: &report::Case<'a>) { match x { report::Case { run, row, found, trace } => { is::<&'a check::Run>(run); is::<&'a check::Row>(row); is::<&'a search::Counterexample>(found); is::<trace::Trace>(trace); } } } };
const _: () = { fn f<'a>(a: &'a check::Run, b: &'a check::Row) -> Option<report::Case<'a>> { <report::Case<'a>>::of(a, b) } };
const _: () = { fn f<'a>(a: &'a [check::Run]) -> impl Iterator<Item = report::Case<'a>> { <report::Case<'a>>::all(a) } };
const _: () = { fn f<'a>(a: &report::Case<'a>) -> String { <report::Case<'a>>::explanation(a) } };
const _: () = { fn f<'a>(a: &report::Case<'a>, b: &report::Invocation) -> trace::About { <report::Case<'a>>::about(a, b) } };
const _: () = { fn f<'a>(x: report::Case<'a>) -> impl Send + Sync + Unpin + Debug { x } };

use fencepost::{report::Form as _};
const _: () = { fn f(x: &report::Form) { match x {
    report::Form::Timeline => {}
    report::Form::Svg => {}
    report::Form::Html => {}
    report::Form::Mermaid => {}
    report::Form::Itf => {}
    report::Form::Json => {}
} } };
const _: () = { fn f() { is::<[report::Form; 6]>(&<report::Form>::ALL); } };
const _: () = { fn f(a: report::Form) -> &'static str { <report::Form>::name(a) } };
const _: () = { fn f(a: report::Form) -> &'static str { <report::Form>::extension(a) } };
const _: () = { fn f(a: &str) -> Option<report::Form> { <report::Form>::from_name(a) } };
const _: () = { fn f(a: &str) -> Option<report::Form> { <report::Form>::of_file(a) } };
const _: () = { fn f() { implements!(report::Form: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Copy + Debug + PartialEq + Eq); } };

use fencepost::{report::Invocation as _};
const _: () = { fn f(x: &report::Invocation) { match x { report::Invocation { program, explorer } => { is::<String>(program); is::<std::net::SocketAddr>(explorer); } } } };
const _: () = { fn f(a: &report::Invocation, b: &check::Job, c: property::Property) -> String { <report::Invocation>::check(a, b, c) } };
const _: () = { fn f(a: &report::Invocation, b: &str, c: &[document::Override]) -> String { <report::Invocation>::check_all(a, b, c) } };
const _: () = { fn f(a: &report::Invocation, b: &check::Job) -> String { <report::Invocation>::explore(a, b) } };
const _: () = { fn f() { implements!(report::Invocation: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug); } };

use fencepost::{report::WIDTH as _};
const _: () = { fn f() { is::<usize>(&report::WIDTH); } };

use fencepost::{report::catalogue as _};

use fencepost::{report::catalogue::human as _};
const _: () = { fn f(a: &[spec::ModelFile]) -> String { report::catalogue::human(a) } };

use fencepost::{report::catalogue::json as _};
const _: () = { fn f(a: &[spec::ModelFile]) -> Result<String, serde_json::Error> { report::catalogue::json(a) } };

use fencepost::{report::catalogue::markdown as _};
const _: () = { fn f(a: &[spec::ModelFile]) -> String { report::catalogue::markdown(a) } };

use fencepost::{report::door as _};

use fencepost::{report::door::Shown as _};
const _: () = { fn f(x: &report::door::Shown) { match x { report::door::Shown { .. } => {} } } };
const _: () = { fn f(a: &str) -> report::door::Shown { <report::door::Shown>::plain(a) } };
const _: () = { fn f(a: bool, b: impl Fn(bool) -> String) -> report::door::Shown { <report::door::Shown>::painted(a, b) } };
const _: () = { fn f(a: &str) -> report::door::Shown { <report::door::Shown>::ours(a) } };
const _: () = { fn f(a: &str) -> report::door::Shown { <report::door::Shown>::json(a) } };
const _: () = { fn f(a: &str) -> report::door::Shown { <report::door::Shown>::annotations(a) } };
const _: () = { fn f<'s>(a: &'s report::door::Shown) -> &'s str { <report::door::Shown>::as_str(a) } };
const _: () = { fn f() { implements!(report::door::Shown: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug + PartialEq + Eq); } };
const _: () = { fn f<T>(x: report::door::Shown) -> impl From<&'static T> where T: std::convert::AsRef<str> + ?Sized { x } };

use fencepost::{report::files as _};

use fencepost::{report::files::File as _};
const _: () = { fn f(x: &report::files::File) { match x { report::files::File { name, content } => { is::<String>(name); is::<String>(content); } } } };
const _: () = { fn f() { implements!(report::files::File: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug + PartialEq + Eq); } };

use fencepost::{report::files::PAGE as _};
const _: () = { fn f() { is::<&str>(&report::files::PAGE); } };

use fencepost::{report::files::REPORT as _};
const _: () = { fn f() { is::<&str>(&report::files::REPORT); } };

use fencepost::{report::files::everything as _};
const _: () = { fn f(a: &[check::Run], b: check::Conclusion, c: &report::Invocation) -> serde_json::Result<Vec<report::files::File>> { report::files::everything(a, b, c) } };

use fencepost::{report::files::in_form as _};
const _: () = { fn f(a: report::Form, b: &[check::Run], c: &report::Invocation) -> serde_json::Result<Vec<report::files::File>> { report::files::in_form(a, b, c) } };

use fencepost::{report::files::place as _};
const _: () = { fn f(a: &std::path::Path) -> std::path::PathBuf { report::files::place(a) } };

use fencepost::{report::github as _};

use fencepost::{report::github::report as _};
const _: () = { fn f(a: &[check::Run], b: &std::path::Path, c: &report::Invocation) -> String { report::github::report(a, b, c) } };

use fencepost::{report::html as _};

use fencepost::{report::html::page as _};
const _: () = { fn f(a: &[check::Run], b: &report::Invocation) -> serde_json::Result<String> { report::html::page(a, b) } };

use fencepost::{report::human as _};

use fencepost::{report::human::Look as _};
const _: () = { fn f(x: &report::human::Look) { match x { report::human::Look { color, invocation } => { is::<bool>(color); is::<report::Invocation>(invocation); } } } };
const _: () = { fn f(a: report::Invocation) -> report::human::Look { <report::human::Look>::plain(a) } };
const _: () = { fn f() { implements!(report::human::Look: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug); } };

use fencepost::{report::human::exploring as _};
const _: () = { fn f(a: &check::Run, b: &report::human::Look) -> String { report::human::exploring(a, b) } };

use fencepost::{report::human::failure as _};
const _: () = { fn f(a: &search::Failure, b: &spec::Model) -> String { report::human::failure(a, b) } };

use fencepost::{report::human::model_heading as _};
const _: () = { fn f(a: &check::Run, b: &report::human::Look) -> String { report::human::model_heading(a, b) } };

use fencepost::{report::human::next_run as _};
const _: () = { fn f(a: &check::Run, b: Option<&check::Run>, c: &report::human::Look) -> String { report::human::next_run(a, b, c) } };

use fencepost::{report::human::report as _};
const _: () = { fn f(a: &[check::Run], b: &report::human::Look) -> String { report::human::report(a, b) } };

use fencepost::{report::human::run as _};
const _: () = { fn f(a: &check::Run, b: &report::human::Look) -> String { report::human::run(a, b) } };

use fencepost::{report::human::summary as _};
const _: () = { fn f(a: &[check::Run], b: &report::human::Look) -> String { report::human::summary(a, b) } };

use fencepost::{report::json as _};

use fencepost::{report::json::FORMAT as _};
const _: () = { fn f() { is::<u32>(&report::json::FORMAT); } };

use fencepost::{report::json::report as _};
const _: () = { fn f(a: &[check::Run], b: check::Conclusion, c: &report::Invocation) -> Result<String, serde_json::Error> { report::json::report(a, b, c) } };

use fencepost::{report::junit as _};

use fencepost::{report::junit::report as _};
const _: () = { fn f(a: &[check::Run], b: &report::Invocation) -> Result<String, quick_junit::SerializeError> { report::junit::report(a, b) } };

use fencepost::{report::schedule as _};

use fencepost::{report::schedule::run as _};
const _: () = { fn f(a: &str, b: &schedule::ScheduleFile, c: &str, d: &schedule::Ran, e: &report::human::Look) -> String { report::schedule::run(a, b, c, d, e) } };

use fencepost::{report::schedule::search as _};
const _: () = { fn f(a: &schedule::ScheduleFile, b: &[document::Override], c: &schedule::Ran, d: &report::Invocation) -> Result<String, document::SpecError> { report::schedule::search(a, b, c, d) } };

use fencepost::{schedule as _};

use fencepost::{schedule::Course as _};
const _: () = { fn f(x: &schedule::Course) { match x {
    schedule::Course::Away => {}
    schedule::Course::Free { 0: x0 } => { is::<schedule::Free>(x0); }
    schedule::Course::Steps { 0: x0 } => { is::<Vec<schedule::WrittenStep>>(x0); }
} } };
const _: () = { fn f() { implements!(schedule::Course: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug + PartialEq + Eq); } };

use fencepost::{schedule::Free as _};
const _: () = { fn f(x: &schedule::Free) { match x { schedule::Free { arrives, rounds, pauses } => { is::<u64>(arrives); is::<u16>(rounds); is::<Vec<schedule::Stop>>(pauses); } } } };
const _: () = { fn f() { implements!(schedule::Free: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug + PartialEq + Eq); } };

use fencepost::{schedule::Happening as _};
const _: () = { fn f(x: &schedule::Happening) { match x { schedule::Happening { tick, what } => { is::<u64>(tick); is::<String>(what); } } } };
const _: () = { fn f() { implements!(schedule::Happening: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug + PartialEq + Eq); } };

use fencepost::{schedule::Obstacle as _};
const _: () = { fn f(x: &schedule::Obstacle) { match x { schedule::Obstacle { client, tick, spot, .. } => { is::<language::program::ClientId>(client); is::<u64>(tick); is::<schedule::Spot>(spot); } } } };
const _: () = { fn f(a: &schedule::Obstacle, b: &spec::Model) -> String { <schedule::Obstacle>::title(a, b) } };
const _: () = { fn f() { implements!(schedule::Obstacle: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug + PartialEq + Eq + Display + std::error::Error); } };
const _: () = { fn f() { implements!(study::Untold: From<schedule::Obstacle>); } };

use fencepost::{schedule::Plan as _};
const _: () = { fn f(x: &schedule::Plan) { match x { schedule::Plan { order, courses, happens, until } => { is::<Vec<language::program::ClientId>>(order); is::<Vec<schedule::Course>>(courses); is::<Vec<schedule::Happening>>(happens); is::<Option<u64>>(until); } } } };
const _: () = { fn f() { implements!(schedule::Plan: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug + PartialEq + Eq); } };

use fencepost::{schedule::Ran as _};
const _: () = { fn f(x: &schedule::Ran) { match x { schedule::Ran { model, asked, trace } => { is::<spec::Model>(model); is::<property::PropertySet>(asked); is::<trace::Trace>(trace); } } } };
const _: () = { fn f(a: spec::Model, b: &schedule::Plan) -> Result<schedule::Ran, schedule::Obstacle> { <schedule::Ran>::of(a, b) } };
const _: () = { fn f(a: spec::Model, b: &schedule::Plan, c: impl IntoIterator<Item = property::Property>) -> Result<schedule::Ran, schedule::Obstacle> { <schedule::Ran>::watched(a, b, c) } };
const _: () = { fn f(a: &schedule::Ran) -> property::PropertySet { <schedule::Ran>::deciding_violations(a) } };
const _: () = { fn f(a: &schedule::Ran) -> property::PropertySet { <schedule::Ran>::violations(a) } };
const _: () = { fn f(a: &schedule::Ran, b: property::Property) -> Vec<u64> { <schedule::Ran>::violated_at(a, b) } };
const _: () = { fn f(a: &schedule::Ran) -> String { <schedule::Ran>::value(a) } };
const _: () = { fn f(a: &schedule::Ran, b: impl Fn(&world::Observation) -> bool) -> Option<u64> { <schedule::Ran>::first(a, b) } };
const _: () = { fn f(a: &schedule::Ran, b: language::program::ClientId) -> Option<u64> { <schedule::Ran>::asked_at(a, b) } };
const _: () = { fn f(a: &schedule::Ran, b: language::program::ClientId) -> Option<u64> { <schedule::Ran>::acquired_at(a, b) } };
const _: () = { fn f(a: &schedule::Ran, b: language::program::ClientId) -> Option<u64> { <schedule::Ran>::read_at(a, b) } };
const _: () = { fn f(a: &schedule::Ran, b: language::program::ClientId) -> Vec<(u64, bool)> { <schedule::Ran>::writes(a, b) } };
const _: () = { fn f(a: &schedule::Ran, b: language::program::ClientId) -> Option<(u64, bool)> { <schedule::Ran>::wrote_at(a, b) } };
const _: () = { fn f(a: &schedule::Ran, b: language::program::ClientId) -> Option<u64> { <schedule::Ran>::waited(a, b) } };
const _: () = { fn f(a: &schedule::Ran, b: language::program::ClientId) -> usize { <schedule::Ran>::denials(a, b) } };
const _: () = { fn f(a: &schedule::Ran, b: language::program::ClientId) -> Option<u16> { <schedule::Ran>::token(a, b) } };
const _: () = { fn f<'s>(a: &'s schedule::Ran, b: language::program::ClientId) -> Option<&'s trace::LeaseInterval> { <schedule::Ran>::lease(a, b) } };
const _: () = { fn f(a: &schedule::Ran, b: &str) -> Option<language::program::ClientId> { <schedule::Ran>::client(a, b) } };
const _: () = { fn f() { implements!(schedule::Ran: Send + Sync + Unpin + Clone + Debug); } };

use fencepost::{schedule::ScheduleFile as _};
const _: () = { fn f(x: &schedule::ScheduleFile) { match x { schedule::ScheduleFile { origin, summary, source, model, .. } => { is::<String>(origin); is::<Option<String>>(summary); is::<Option<String>>(source); is::<spec::ModelFile>(model); } } } };
const _: () = { fn f(a: &std::path::Path) -> Result<schedule::ScheduleFile, Vec<document::SpecError>> { <schedule::ScheduleFile>::read(a) } };
const _: () = { fn f(a: &str, b: &str, c: Option<&std::path::Path>) -> Result<schedule::ScheduleFile, Vec<document::SpecError>> { <schedule::ScheduleFile>::parse(a, b, c) } };
const _: () = { fn f(a: &schedule::ScheduleFile, b: &[document::Override]) -> Result<spec::Model, Vec<document::SpecError>> { <schedule::ScheduleFile>::in_model(a, b) } };
const _: () = { fn f(a: &schedule::ScheduleFile, b: &spec::Model) -> Result<schedule::Plan, Vec<document::SpecError>> { <schedule::ScheduleFile>::plan(a, b) } };
const _: () = { fn f(a: &schedule::ScheduleFile, b: &[document::Override]) -> Result<schedule::Ran, Vec<document::SpecError>> { <schedule::ScheduleFile>::run(a, b) } };
const _: () = { fn f(a: &schedule::ScheduleFile, b: &[document::Override]) -> Result<Vec<document::Override>, document::SpecError> { <schedule::ScheduleFile>::overrides(a, b) } };
const _: () = { fn f() { implements!(schedule::ScheduleFile: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug); } };

use fencepost::{schedule::Spot as _};
const _: () = { fn f(x: &schedule::Spot) { match x {
    schedule::Spot::Client => {}
    schedule::Spot::Pause { 0: x0 } => { is::<usize>(x0); }
    schedule::Spot::Step { 0: x0 } => { is::<usize>(x0); }
    schedule::Spot::Happening { 0: x0 } => { is::<usize>(x0); }
} } };
const _: () = { fn f() { implements!(schedule::Spot: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Copy + Debug + PartialEq + Eq); } };

use fencepost::{schedule::Stop as _};
const _: () = { fn f(x: &schedule::Stop) { match x { schedule::Stop { from, to } => { is::<u64>(from); is::<Option<u64>>(to); } } } };
const _: () = { fn f() { implements!(schedule::Stop: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Copy + Debug + PartialEq + Eq); } };

use fencepost::{schedule::WrittenStep as _};
const _: () = { fn f(x: &schedule::WrittenStep) { match x { schedule::WrittenStep { tick, step } => { is::<u64>(tick); is::<String>(step); } } } };
const _: () = { fn f() { implements!(schedule::WrittenStep: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug + PartialEq + Eq); } };

use fencepost::{schedule::catalogue as _};

use fencepost::{schedule::catalogue::entries as _};
const _: () = { fn f() -> &'static [(&'static str, &'static str)] { schedule::catalogue::entries() } };

use fencepost::{schedule::catalogue::resolve as _};
const _: () = { fn f(a: &str) -> Result<schedule::ScheduleFile, Vec<document::SpecError>> { schedule::catalogue::resolve(a) } };

use fencepost::{schedule::catalogue::resolve_built_in as _};
const _: () = { fn f(a: &str) -> Result<schedule::ScheduleFile, Vec<document::SpecError>> { schedule::catalogue::resolve_built_in(a) } };

use fencepost::{schedule::execute as _};
const _: () = { fn f(a: &spec::Model, b: &schedule::Plan) -> Result<Vec<world::Event>, schedule::Obstacle> { schedule::execute(a, b) } };

use fencepost::{search as _};

use fencepost::{search::Cause as _, search::outcome::Cause as _};
const _: () = { fn f(x: &search::Cause) { match x {
    search::Cause::Model => {}
    search::Cause::World => {}
    search::Cause::Start => {}
    search::Cause::Hosts => {}
    search::Cause::Absent => {}
    search::Cause::Stopped => {}
    search::Cause::Mismatch => {}
    search::Cause::Lost => {}
} } };
const _: () = { fn f() { implements!(search::Cause: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Copy + Debug + PartialEq + Eq); } };

use fencepost::{search::Counterexample as _, search::outcome::Counterexample as _};
const _: () = { fn f(x: &search::Counterexample) { match x { search::Counterexample { choices, loop_from } => { is::<Vec<usize>>(choices); is::<Option<usize>>(loop_from); } } } };
const _: () = { fn f() { implements!(search::Counterexample: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug + PartialEq + Eq); } };

use fencepost::{search::Coverage as _, search::coverage::Coverage as _};
const _: () = { fn f(x: &search::Coverage) { match x { search::Coverage { never, deeds } => { is::<Vec<search::coverage::Untaken>>(never); is::<std::collections::BTreeSet<search::coverage::Deed>>(deeds); } } } };
const _: () = { fn f(a: &language::program::Program, b: impl Fn(language::program::CodeId, language::program::Pc) -> (bool, bool, bool)) -> search::Coverage { <search::Coverage>::new(a, b) } };
const _: () = { fn f(a: &language::program::Program, b: &search::coverage::Taken) -> search::Coverage { <search::Coverage>::of(a, b) } };
const _: () = { fn f() { implements!(search::Coverage: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug + Default + PartialEq + Eq); } };

use fencepost::{search::Engine as _};
const _: () = { #[derive(Debug)] struct Own; impl search::Engine for Own {
    fn explore(self: &Self, task: &search::Task, limits: &search::Limits) -> Result<search::Outcome, search::Failure> { unreachable!() }
} };
const _: () = { #[derive(Debug)] struct Own; impl search::Engine for Own {
    fn explore(self: &Self, task: &search::Task, limits: &search::Limits) -> Result<search::Outcome, search::Failure> { unreachable!() }
    fn explore_and_rule_out(self: &Self, task: &search::Task, endless: property::PropertySet, limits: &search::Limits) -> Result<(search::Outcome, property::PropertySet), search::Failure> { unreachable!() }
} };
const _: () = { fn f(x: &dyn search::Engine) {} };

use fencepost::{search::Extent as _, search::outcome::Extent as _};
const _: () = { fn f(x: &search::Extent) { match x { search::Extent { states, depth, waiting } => { is::<usize>(states); is::<usize>(depth); is::<usize>(waiting); } } } };
const _: () = { fn f() { implements!(search::Extent: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Copy + Debug + Default + PartialEq + Eq); } };

use fencepost::{search::Failure as _, search::outcome::Failure as _};
const _: () = { fn f(x: &search::Failure) { match x { search::Failure { cause, message, choices } => { is::<search::Cause>(cause); is::<String>(message); is::<Vec<usize>>(choices); } } } };
const _: () = { fn f() { implements!(search::Failure: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug + PartialEq + Eq + Display + std::error::Error); } };
const _: () = { fn f() { implements!(study::Untold: From<search::Failure>); } };

use fencepost::{search::Fast as _, search::fast::Fast as _};
const _: () = { fn f(x: &search::Fast) { match x { search::Fast { threads, reductions } => { is::<usize>(threads); is::<search::fast::Reductions>(reductions); } } } };
const _: () = { fn f(a: &search::Fast, b: &search::Task, c: &search::Limits, d: &search::swift::cluster::Team) -> Result<search::Outcome, search::Failure> { <search::Fast>::explore_together(a, b, c, d) } };
const _: () = { fn f(a: &search::Fast, b: &search::Task, c: property::PropertySet, d: &search::Limits, e: &search::swift::cluster::Team) -> Result<search::Outcome, search::Failure> { <search::Fast>::rule_out_together(a, b, c, d, e) } };
const _: () = { fn f() { implements!(search::Fast: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Copy + Debug + PartialEq + Eq + Default + search::Engine); } };

use fencepost::{search::Limit as _, search::outcome::Limit as _};
const _: () = { fn f(x: &search::Limit) { match x {
    search::Limit::States { 0: x0 } => { is::<usize>(x0); }
    search::Limit::Memory { 0: x0 } => { is::<usize>(x0); }
    search::Limit::NoMemory => {}
    search::Limit::Time { 0: x0 } => { is::<std::time::Duration>(x0); }
    search::Limit::Interrupted => {}
} } };
const _: () = { fn f() { implements!(search::Limit: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Copy + Debug + PartialEq + Eq + serde::Serialize + Display); } };
const _: () = { fn f<'de>(x: search::Limit) -> impl serde::de::DeserializeOwned { x } };

use fencepost::{search::Limits as _, search::outcome::Limits as _};
const _: () = { fn f(x: &search::Limits) { match x { search::Limits { states, memory, time, interrupt, watch, spent } => { is::<Option<usize>>(states); is::<Option<usize>>(memory); is::<Option<std::time::Duration>>(time); is::<Option<std::sync::Arc<std::sync::atomic::AtomicBool>>>(interrupt); is::<Option<std::sync::Arc<search::Watch>>>(watch); is::<search::Spent>(spent); } } } };
const _: () = { fn f(a: &search::Limits) -> search::Limits { <search::Limits>::begun(a) } };
const _: () = { fn f() { implements!(search::Limits: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug + Default); } };

use fencepost::{search::Outcome as _, search::outcome::Outcome as _};
const _: () = { fn f(x: &search::Outcome) { match x { search::Outcome { asked, states, transitions, depth, cut_off, violations, cheapest, reduced, bounds, coverage, lagged, time } => { is::<property::PropertySet>(asked); is::<usize>(states); is::<usize>(transitions); is::<usize>(depth); is::<Option<search::Limit>>(cut_off); is::<std::collections::BTreeMap<property::Property, search::Counterexample>>(violations); is::<bool>(cheapest); is::<bool>(reduced); is::<Vec<String>>(bounds); is::<Option<search::Coverage>>(coverage); is::<Option<language::program::ClassId>>(lagged); is::<std::time::Duration>(time); } } } };
const _: () = { fn f(a: &search::Outcome) -> bool { <search::Outcome>::is_whole(a) } };
const _: () = { fn f(a: &search::Outcome, b: &spec::Model) -> Vec<String> { <search::Outcome>::bounds(a, b) } };
const _: () = { fn f(a: &search::Outcome, b: property::Property, c: &[String]) -> search::Verdict { <search::Outcome>::verdict(a, b, c) } };
const _: () = { fn f() { implements!(search::Outcome: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug + Default); } };

use fencepost::{search::Reference as _, search::reference::Reference as _};
const _: () = { fn f(x: &search::Reference) { match x { search::Reference => {} } } };
const _: () = { fn f() { implements!(search::Reference: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Copy + Debug + Default + search::Engine); } };

use fencepost::{search::Spent as _, search::outcome::Spent as _};
const _: () = { fn f(x: &search::Spent) { match x { search::Spent { since, states } => { is::<Option<std::time::Instant>>(since); is::<usize>(states); } } } };
const _: () = { fn f() { implements!(search::Spent: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Copy + Debug + Default + PartialEq + Eq); } };

use fencepost::{search::Stock as _, search::stock::Stock as _};
const _: () = { fn f(x: &search::Stock) { match x { search::Stock { threads } => { is::<usize>(threads); } } } };
const _: () = { fn f() { implements!(search::Stock: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Copy + Debug + search::Engine); } };

use fencepost::{search::Task as _};
const _: () = { fn f(x: &search::Task) { match x { search::Task { program, asked } => { is::<std::sync::Arc<language::program::Program>>(program); is::<property::PropertySet>(asked); } } } };
const _: () = { fn f() { implements!(search::Task: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug); } };

use fencepost::{search::Verdict as _, search::outcome::Verdict as _};
const _: () = { fn f(x: &search::Verdict) { match x {
    search::Verdict::Proved => {}
    search::Verdict::ProvedWithin { 0: x0 } => { is::<Vec<String>>(x0); }
    search::Verdict::Violated { 0: x0 } => { is::<search::Counterexample>(x0); }
    search::Verdict::Reached { 0: x0 } => { is::<search::Counterexample>(x0); }
    search::Verdict::Unknown { 0: x0 } => { is::<search::Limit>(x0); }
} } };
const _: () = { fn f(a: &search::Verdict) -> &'static str { <search::Verdict>::word(a) } };
const _: () = { fn f<'s>(a: &'s search::Verdict) -> Option<&'s search::Counterexample> { <search::Verdict>::counterexample(a) } };
const _: () = { fn f() { implements!(search::Verdict: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug + PartialEq + Eq); } };

use fencepost::{search::Watch as _, search::outcome::Watch as _};
const _: () = { fn f(x: &search::Watch) { match x { search::Watch { states, depth, waiting } => { is::<std::sync::atomic::AtomicUsize>(states); is::<std::sync::atomic::AtomicUsize>(depth); is::<std::sync::atomic::AtomicUsize>(waiting); } } } };
const _: () = { fn f() { implements!(search::Watch: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Debug + Default); } };

use fencepost::{search::coverage as _};

use fencepost::{search::coverage::Deed as _};
const _: () = { fn f(x: &search::coverage::Deed) { match x {
    search::coverage::Deed::Grant => {}
    search::coverage::Deed::Release => {}
    search::coverage::Deed::Hold => {}
    search::coverage::Deed::Token => {}
    search::coverage::Deed::Write => {}
    search::coverage::Deed::Serve => {}
    search::coverage::Deed::Effect => {}
    search::coverage::Deed::Want => {}
} } };
const _: () = { fn f() { implements!(search::coverage::Deed: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Copy + Debug + PartialEq + Eq + PartialOrd + Ord); } };

use fencepost::{search::coverage::Taken as _};
const _: () = { fn f(x: &search::coverage::Taken) { match x { search::coverage::Taken { .. } => {} } } };
const _: () = { fn f(a: &language::program::Program) -> search::coverage::Taken { <search::coverage::Taken>::of(a) } };
const _: () = { fn f(a: &search::coverage::Taken, b: &world::Event, c: &[(language::program::CodeId, language::program::Pc)], d: &[(language::program::CodeId, language::program::Pc, bool)]) { <search::coverage::Taken>::note(a, b, c, d) } };
const _: () = { fn f() { implements!(search::coverage::Taken: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Debug); } };

use fencepost::{search::coverage::Untaken as _};
const _: () = { fn f(x: &search::coverage::Untaken) { match x { search::coverage::Untaken { code, pc, what } => { is::<language::program::CodeId>(code); is::<language::program::Pc>(pc); is::<search::coverage::What>(what); } } } };
const _: () = { fn f() { implements!(search::coverage::Untaken: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug + PartialEq + Eq + PartialOrd + Ord); } };

use fencepost::{search::coverage::What as _};
const _: () = { fn f(x: &search::coverage::What) { match x {
    search::coverage::What::Code => {}
    search::coverage::What::Line => {}
    search::coverage::What::NeverSo => {}
    search::coverage::What::AlwaysSo => {}
} } };
const _: () = { fn f() { implements!(search::coverage::What: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug + PartialEq + Eq + PartialOrd + Ord); } };

use fencepost::{search::explore as _};
const _: () = { fn f(a: &(impl search::Engine + ?Sized), b: &spec::Model, c: property::PropertySet, d: &search::Limits) -> Result<search::Outcome, search::Failure> { search::explore(a, b, c, d) } };

use fencepost::{search::fast as _};

use fencepost::{search::fast::Reductions as _, search::swift::Reductions as _};
const _: () = { fn f(x: &search::fast::Reductions) { match x { search::fast::Reductions { servers, clients } => { is::<bool>(servers); is::<bool>(clients); } } } };
const _: () = { fn f() { is::<search::fast::Reductions>(&<search::fast::Reductions>::ALL); } };
const _: () = { fn f() { is::<search::fast::Reductions>(&<search::fast::Reductions>::NONE); } };
const _: () = { fn f() { implements!(search::fast::Reductions: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Copy + Debug + PartialEq + Eq + Default); } };

use fencepost::{search::found as _};

use fencepost::{search::found::Choices as _};
const _: () = { fn f(x: &search::found::Choices) { match x { search::found::Choices { choices, loop_from } => { is::<Vec<usize>>(choices); is::<Option<usize>>(loop_from); } } } };
const _: () = { fn f() { implements!(search::found::Choices: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug + Default + PartialEq + Eq); } };

use fencepost::{search::found::Found as _};
const _: () = { fn f(x: &search::found::Found) { match x { search::found::Found { asked, states, transitions, depth, cut_off, violations, cheapest, reduced, open, time } => { is::<property::PropertySet>(asked); is::<usize>(states); is::<usize>(transitions); is::<usize>(depth); is::<Option<search::Limit>>(cut_off); is::<std::collections::BTreeMap<property::Property, search::found::Choices>>(violations); is::<bool>(cheapest); is::<bool>(reduced); is::<property::PropertySet>(open); is::<std::time::Duration>(time); } } } };
const _: () = { fn f() { implements!(search::found::Found: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug); } };

use fencepost::{search::lasso as _};

use fencepost::{search::lasso::Edge as _};
const _: () = { fn f(x: &search::lasso::Edge) { match x { search::lasso::Edge { from, to, choice, marks } => { is::<usize>(from); is::<usize>(to); is::<usize>(choice); is::<u32>(marks); } } } };
const _: () = { fn f() { implements!(search::lasso::Edge: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Copy + Debug + PartialEq + Eq); } };

use fencepost::{search::lasso::Lasso as _};
const _: () = { fn f(x: &search::lasso::Lasso) { match x { search::lasso::Lasso { entry, choices } => { is::<usize>(entry); is::<Vec<usize>>(choices); } } } };
const _: () = { fn f() { implements!(search::lasso::Lasso: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug + PartialEq + Eq); } };

use fencepost::{search::lasso::find as _};
const _: () = { fn f(a: &[u64], b: &[search::lasso::Edge], c: &search::rules::Loop, d: impl Fn(Vec<usize>) -> Option<usize>) -> Option<search::lasso::Lasso> { search::lasso::find(a, b, c, d) } };

use fencepost::{search::memory as _};

use fencepost::{search::memory::resident as _};
const _: () = { fn f() -> Option<usize> { search::memory::resident() } };

use fencepost::{search::naive as _};

use fencepost::{search::naive::Transition as _};
const _: () = { fn f(x: &search::naive::Transition) { is::<(search::rules::Kind, Vec<u16>)>(x); } };

use fencepost::{search::naive::Walked as _};
const _: () = { fn f(x: &search::naive::Walked) { match x { search::naive::Walked { states, transitions, depth, violated, is_complete } => { is::<usize>(states); is::<usize>(transitions); is::<usize>(depth); is::<u16>(violated); is::<bool>(is_complete); } } } };
const _: () = { fn f() { implements!(search::naive::Walked: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug + Default + PartialEq + Eq); } };

use fencepost::{search::naive::each_transition as _};
const _: () = { fn f(a: &dyn search::rules::Rules, b: &search::rules::Slots) -> Vec<Result<search::naive::Transition, String>> { search::naive::each_transition(a, b) } };

use fencepost::{search::naive::rename as _};
const _: () = { fn f(a: &dyn search::rules::Rules, b: &mut search::rules::Slots) { search::naive::rename(a, b) } };

use fencepost::{search::naive::transitions as _};
const _: () = { fn f(a: &dyn search::rules::Rules, b: &search::rules::Slots) -> Result<Vec<search::naive::Transition>, String> { search::naive::transitions(a, b) } };

use fencepost::{search::naive::walk as _};
const _: () = { fn f(a: &dyn search::rules::Rules, b: usize) -> Result<search::naive::Walked, String> { search::naive::walk(a, b) } };

use fencepost::{search::outcome as _};

use fencepost::{search::plain as _};

use fencepost::{search::plain::Cost as _};
const _: () = { fn f(x: &search::plain::Cost) { match x { search::plain::Cost { faults, steps } => { is::<u32>(faults); is::<u32>(steps); } } } };
const _: () = { fn f(a: search::plain::Cost, b: u32) -> search::plain::Cost { <search::plain::Cost>::after_so_many(a, b) } };
const _: () = { fn f(a: search::plain::Cost, b: bool) -> search::plain::Cost { <search::plain::Cost>::after(a, b) } };
const _: () = { fn f() { implements!(search::plain::Cost: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Copy + Debug + Default + PartialEq + Eq + std::hash::Hash + PartialOrd + Ord + serde::Serialize); } };
const _: () = { fn f<'de>(x: search::plain::Cost) -> impl serde::de::DeserializeOwned { x } };

use fencepost::{search::plain::Explored as _};
const _: () = { fn f<S>(x: &search::plain::Explored<S>) { match x { search::plain::Explored { transitions, cut_off, .. } => { is::<usize>(transitions); is::<Option<search::Limit>>(cut_off); } } } };
const _: () = { fn f<'s, S>(a: &'s search::plain::Explored<S>, b: usize) -> &'s S where S: Eq + std::hash::Hash { <search::plain::Explored<S>>::state(a, b) } };
const _: () = { fn f<S>(a: &search::plain::Explored<S>) -> usize where S: Eq + std::hash::Hash { <search::plain::Explored<S>>::len(a) } };
const _: () = { fn f<S>(a: &search::plain::Explored<S>) -> bool where S: Eq + std::hash::Hash { <search::plain::Explored<S>>::is_empty(a) } };
const _: () = { fn f<S>(a: &search::plain::Explored<S>, b: &S) -> Option<usize> where S: Eq + std::hash::Hash { <search::plain::Explored<S>>::number(a, b) } };
const _: () = { fn f<S>(a: &search::plain::Explored<S>, b: usize) -> search::plain::Cost where S: Eq + std::hash::Hash { <search::plain::Explored<S>>::cost(a, b) } };
const _: () = { fn f<S>(a: &search::plain::Explored<S>, b: usize) -> Vec<usize> where S: Eq + std::hash::Hash { <search::plain::Explored<S>>::choices(a, b) } };
const _: () = { fn f<S>(a: &search::plain::Explored<S>, b: impl IntoIterator<Item = usize>) -> Option<usize> where S: Eq + std::hash::Hash { <search::plain::Explored<S>>::best(a, b) } };
const _: () = { fn f<S>(x: search::plain::Explored<S>) -> impl Send where S: Send { x } };
const _: () = { fn f<S>(x: search::plain::Explored<S>) -> impl Sync where S: Sync { x } };
const _: () = { fn f<S>(x: search::plain::Explored<S>) -> impl Unpin where S: Unpin { x } };
const _: () = { fn f<S>(x: search::plain::Explored<S>) -> impl UnwindSafe where S: std::panic::UnwindSafe { x } };
const _: () = { fn f<S>(x: search::plain::Explored<S>) -> impl RefUnwindSafe where S: std::panic::RefUnwindSafe { x } };
const _: () = { fn f<S>(x: search::plain::Explored<S>) -> impl Debug where S: std::fmt::Debug { x } };

use fencepost::{search::plain::Panicked as _};
const _: () = { fn f(x: &search::plain::Panicked) { match x { search::plain::Panicked { message, choices, is_mistake } => { is::<String>(message); is::<Vec<usize>>(choices); is::<bool>(is_mistake); } } } };
const _: () = { fn f() { implements!(search::plain::Panicked: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Debug); } };

use fencepost::{search::plain::cheapest_path as _};
const _: () = { fn f<S>(a: S, b: &S, c: impl FnMut(&S) -> Vec<(usize, bool, S)>) -> Option<Vec<usize>> where S: Eq + std::hash::Hash + Clone { search::plain::cheapest_path(a, b, c) } };

use fencepost::{search::plain::explore as _};
const _: () = { fn f<S>(a: &S, b: impl Fn(search::Extent) -> Option<search::Limit>) -> Result<search::plain::Explored<S::State>, search::plain::Panicked> where S: search::space::Space { search::plain::explore(a, b) } };

use fencepost::{search::reference as _};

use fencepost::{search::reference::walk as _};
const _: () = { fn f<S>(a: &S, b: property::PropertySet, c: &search::Limits) -> Result<search::Outcome, search::Failure> where S: search::space::Space { search::reference::walk(a, b, c) } };

use fencepost::{search::rules as _};

use fencepost::{search::rules::Group as _};
const _: () = { fn f(x: &search::rules::Group) { match x { search::rules::Group { label, reads, writes, needs } => { is::<String>(label); is::<search::rules::SlotSet>(reads); is::<search::rules::SlotSet>(writes); is::<Vec<(u16, u16)>>(needs); } } } };
const _: () = { fn f() { implements!(search::rules::Group: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug + PartialEq + Eq); } };

use fencepost::{search::rules::IDS_PER_POOL as _};
const _: () = { fn f() { is::<u16>(&search::rules::IDS_PER_POOL); } };

use fencepost::{search::rules::Kind as _};
const _: () = { fn f(x: &search::rules::Kind) { match x { search::rules::Kind { faults, marks } => { is::<u8>(faults); is::<u32>(marks); } } } };
const _: () = { fn f() { implements!(search::rules::Kind: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Copy + Debug + Default + PartialEq + Eq + std::hash::Hash); } };

use fencepost::{search::rules::Loop as _};
const _: () = { fn f(x: &search::rules::Loop) { match x { search::rules::Loop { property, with, without, never, each, fair } => { is::<property::Property>(property); is::<u64>(with); is::<u64>(without); is::<u32>(never); is::<Vec<u32>>(each); is::<Vec<(u32, u64)>>(fair); } } } };
const _: () = { fn f(a: &search::rules::Loop) -> bool { <search::rules::Loop>::needs_facts(a) } };
const _: () = { fn f() { implements!(search::rules::Loop: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug + PartialEq + Eq); } };

use fencepost::{search::rules::Meaning as _};
const _: () = { fn f(x: &search::rules::Meaning) { match x {
    search::rules::Meaning::Plain => {}
    search::rules::Meaning::Client { 0: x0 } => { is::<u16>(x0); }
    search::rules::Meaning::Server { 0: x0, 1: x1 } => { is::<u8>(x0); is::<u16>(x1); }
    search::rules::Meaning::Clients => {}
    search::rules::Meaning::Rank { 0: x0, 1: x1 } => { is::<u8>(x0); is::<u16>(x1); }
    search::rules::Meaning::WeakRank { 0: x0, 1: x1 } => { is::<u8>(x0); is::<u16>(x1); }
    search::rules::Meaning::Id { 0: x0 } => { is::<u16>(x0); }
    search::rules::Meaning::WeakId { 0: x0 } => { is::<u16>(x0); }
} } };
const _: () = { fn f() { implements!(search::rules::Meaning: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Copy + Debug + PartialEq + Eq + std::hash::Hash + PartialOrd + Ord); } };

use fencepost::{search::rules::Owner as _};
const _: () = { fn f(x: &search::rules::Owner) { match x {
    search::rules::Owner::World => {}
    search::rules::Owner::Server { 0: x0, 1: x1 } => { is::<u8>(x0); is::<u8>(x1); }
    search::rules::Owner::Client { 0: x0 } => { is::<u8>(x0); }
    search::rules::Owner::ServerOfClient { 0: x0, 1: x1, 2: x2 } => { is::<u8>(x0); is::<u8>(x1); is::<u8>(x2); }
    search::rules::Owner::Clients { 0: x0, 1: x1 } => { is::<u8>(x0); is::<u8>(x1); }
} } };
const _: () = { fn f() { implements!(search::rules::Owner: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Copy + Debug + PartialEq + Eq + std::hash::Hash + PartialOrd + Ord); } };

use fencepost::{search::rules::Part as _};
const _: () = { fn f(x: &search::rules::Part) { match x { search::rules::Part { label, slots } => { is::<String>(label); is::<search::rules::SlotSet>(slots); } } } };
const _: () = { fn f() { implements!(search::rules::Part: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug + PartialEq + Eq); } };

use fencepost::{search::rules::Rules as _};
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
    fn violated(self: &Self) -> Option<(u16, Vec<property::Property>)> { unreachable!() }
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
    fn violated(self: &Self) -> Option<(u16, Vec<property::Property>)> { unreachable!() }
    fn facts(self: &Self, state: &search::rules::Slots) -> u64 { unreachable!() }
    fn loops(self: &Self) -> &[search::rules::Loop] { unreachable!() }
    fn like_clients(self: &Self) -> &[Vec<u8>] { unreachable!() }
    fn like_servers(self: &Self) -> &[u8] { unreachable!() }
    fn derived(self: &Self) -> &[u16] { unreachable!() }
    fn derive(self: &Self, state: &mut search::rules::Slots) { unreachable!() }
    fn asked(self: &Self) -> property::PropertySet { unreachable!() }
    fn dues(self: &Self) -> &[search::rules::SlotSet] { unreachable!() }
    fn is_due(self: &Self, due: usize, state: &search::rules::Slots) -> bool { unreachable!() }
    fn fact_reads(self: &Self) -> search::rules::SlotSet { unreachable!() }
    fn lists(self: &Self) -> &[std::ops::Range<u16>] { unreachable!() }
    fn subject(self: &Self) -> String { unreachable!() }
    fn doubts(self: &Self) -> u64 { unreachable!() }
    fn doubt(self: &Self, _: u64) { unreachable!() }
    fn executed(self: &Self) -> Vec<u8> { unreachable!() }
    fn execute(self: &Self, _: &[u8]) { unreachable!() }
} };
const _: () = { fn f(x: &dyn search::rules::Rules) {} };

use fencepost::{search::rules::Slot as _};
const _: () = { fn f(x: &search::rules::Slot) { match x { search::rules::Slot { name, most, owner, meaning } => { is::<String>(name); is::<u16>(most); is::<search::rules::Owner>(owner); is::<search::rules::Meaning>(meaning); } } } };
const _: () = { fn f() { implements!(search::rules::Slot: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug + PartialEq + Eq); } };

use fencepost::{search::rules::SlotSet as _};
const _: () = { fn f(x: &search::rules::SlotSet) { is::<Vec<u16>>(x); } };

use fencepost::{search::rules::Slots as _};
const _: () = { fn f(x: &search::rules::Slots) { is::<[u16]>(x); } };

use fencepost::{search::space as _};

use fencepost::{search::space::Interpreted as _};
const _: () = { fn f(x: &search::space::Interpreted) { match x { search::space::Interpreted { checked, .. } => { is::<world::Checked>(checked); } } } };
const _: () = { fn f(a: world::Checked) -> search::space::Interpreted { <search::space::Interpreted>::new(a) } };
const _: () = { fn f<'s>(a: &'s search::space::Interpreted) -> &'s search::coverage::Taken { <search::space::Interpreted>::taken(a) } };
const _: () = { fn f() { implements!(search::space::Interpreted: Send + Sync + Unpin + Debug + search::space::Space); } };

use fencepost::{search::space::Laid as _};
const _: () = { fn f<'a>(x: &search::space::Laid<'a>) { match x { search::space::Laid { rules } => { is::<&'a dyn search::rules::Rules>(rules); } } } };
const _: () = { fn f<'a>(x: search::space::Laid<'a>) -> impl Send + Sync + Unpin + Clone + Copy + Debug { x } };
const _: () = { fn f() { implements!(search::space::Laid<'_>: search::space::Space); } };

use fencepost::{search::space::Space as _};
const _: () = { #[derive(Debug)] struct Own; impl search::space::Space for Own {
    type State = u8;
    fn initial(self: &Self) -> Self::State { unreachable!() }
    fn transitions(self: &Self, state: &Self::State) -> Vec<search::space::Transition<Self::State>> { unreachable!() }
    fn violated(self: &Self, state: &Self::State) -> property::PropertySet { unreachable!() }
    fn facts(self: &Self, state: &Self::State) -> u64 { unreachable!() }
    fn loops(self: &Self) -> Vec<search::rules::Loop> { unreachable!() }
    fn lagged(self: &Self) -> Option<language::program::ClassId> { unreachable!() }
} };

use fencepost::{search::space::Transition as _};
const _: () = { fn f<S>(x: &search::space::Transition<S>) { is::<Result<(search::rules::Kind, S), String>>(x); } };

use fencepost::{search::stock as _};

use fencepost::{search::stock::ToTheEnd as _};
const _: () = { fn f(x: &search::stock::ToTheEnd) { match x { search::stock::ToTheEnd { checked, property, .. } => { is::<world::Checked>(checked); is::<property::Property>(property); } } } };
const _: () = { fn f(a: world::Checked, b: property::Property) -> search::stock::ToTheEnd { <search::stock::ToTheEnd>::of(a, b) } };
const _: () = { fn f() { implements!(search::stock::ToTheEnd: Send + Sync + Unpin + Clone + Debug + stateright::Model); } };

use fencepost::{search::swift as _};

use fencepost::{search::swift::Swift as _};
const _: () = { fn f(x: &search::swift::Swift) { match x { search::swift::Swift { threads, reductions } => { is::<usize>(threads); is::<search::fast::Reductions>(reductions); } } } };
const _: () = { fn f(a: &search::swift::Swift, b: &std::sync::Arc<dyn search::rules::Rules>, c: &search::Limits, d: &search::swift::cluster::Team) -> Result<Option<search::found::Found>, search::Failure> { <search::swift::Swift>::explore_together(a, b, c, d) } };
const _: () = { fn f(a: &search::swift::Swift, b: &std::sync::Arc<dyn search::rules::Rules>, c: &search::Limits, d: &search::swift::cluster::Team) -> Result<Option<search::found::Found>, search::Failure> { <search::swift::Swift>::rule_out_together(a, b, c, d) } };
const _: () = { fn f(a: &search::swift::Swift, b: &std::sync::Arc<dyn search::rules::Rules>, c: &search::Limits) -> Result<search::found::Found, search::Failure> { <search::swift::Swift>::explore(a, b, c) } };
const _: () = { fn f(a: &search::swift::Swift, b: &std::sync::Arc<dyn search::rules::Rules>, c: &search::Limits) -> Result<search::found::Found, search::Failure> { <search::swift::Swift>::rule_out(a, b, c) } };
const _: () = { fn f() { implements!(search::swift::Swift: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Copy + Debug + PartialEq + Eq + Default); } };

use fencepost::{search::swift::cluster as _};

use fencepost::{search::swift::cluster::Cluster as _};
const _: () = { fn f(x: &search::swift::cluster::Cluster) { match x { search::swift::cluster::Cluster { hosts, process, patience } => { is::<Vec<String>>(hosts); is::<usize>(process); is::<std::time::Duration>(patience); } } } };
const _: () = { fn f(a: &str, b: usize) -> Result<search::swift::cluster::Cluster, search::Failure> { <search::swift::cluster::Cluster>::from_list(a, b) } };
const _: () = { fn f(a: &search::swift::cluster::Cluster, b: usize, c: &search::Limits, d: &dyn Fn(&str)) -> Result<search::swift::cluster::Team, search::Failure> { <search::swift::cluster::Cluster>::meet(a, b, c, d) } };
const _: () = { fn f() { implements!(search::swift::cluster::Cluster: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug + PartialEq + Eq); } };

use fencepost::{search::swift::cluster::Team as _};
const _: () = { fn f(x: &search::swift::cluster::Team) { match x { search::swift::cluster::Team { .. } => {} } } };
const _: () = { fn f(a: &search::swift::cluster::Team) -> bool { <search::swift::cluster::Team>::reports(a) } };
const _: () = { fn f(a: &search::swift::cluster::Team) -> String { <search::swift::cluster::Team>::name(a) } };
const _: () = { fn f(a: search::swift::cluster::Team, b: Option<u8>) -> Result<u8, search::Failure> { <search::swift::cluster::Team>::finish(a, b) } };
const _: () = { fn f() { implements!(search::swift::cluster::Team: Send + Sync + Unpin + Debug); } };

use fencepost::{search::walks as _};
const _: () = { fn f(a: property::PropertySet) -> Vec<property::PropertySet> { search::walks(a) } };

use fencepost::{spec as _};

use fencepost::{spec::Arrival as _};
const _: () = { fn f(x: &spec::Arrival) { match x {
    spec::Arrival::Any => {}
    spec::Arrival::At { 0: x0 } => { is::<u16>(x0); }
} } };
const _: () = { fn f() { implements!(spec::Arrival: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Copy + Debug + PartialEq + Eq); } };

use fencepost::{spec::Change as _};
const _: () = { fn f(x: &spec::Change) { match x { spec::Change { key, value } => { is::<String>(key); is::<Option<String>>(value); } } } };
const _: () = { fn f(a: &spec::Change) -> bool { <spec::Change>::is_of_faults(a) } };
const _: () = { fn f() { implements!(spec::Change: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug + PartialEq + Eq + PartialOrd + Ord + Display); } };

use fencepost::{spec::Expected as _};
const _: () = { fn f(x: &spec::Expected) { match x { spec::Expected { verdict, line, column } => { is::<spec::ExpectedVerdict>(verdict); is::<usize>(line); is::<usize>(column); } } } };
const _: () = { fn f() { implements!(spec::Expected: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Copy + Debug + PartialEq + Eq); } };

use fencepost::{spec::ExpectedVerdict as _};
const _: () = { fn f(x: &spec::ExpectedVerdict) { match x {
    spec::ExpectedVerdict::Proved => {}
    spec::ExpectedVerdict::ProvedWithinBounds => {}
    spec::ExpectedVerdict::Violated => {}
    spec::ExpectedVerdict::Reached => {}
} } };
const _: () = { fn f() { is::<[spec::ExpectedVerdict; 4]>(&<spec::ExpectedVerdict>::ALL); } };
const _: () = { fn f(a: spec::ExpectedVerdict) -> &'static str { <spec::ExpectedVerdict>::word(a) } };
const _: () = { fn f() { implements!(spec::ExpectedVerdict: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Copy + Debug + PartialEq + Eq + std::hash::Hash + PartialOrd + Ord); } };

use fencepost::{spec::Fencing as _};
const _: () = { fn f(x: &spec::Fencing) { match x {
    spec::Fencing::Off => {}
    spec::Fencing::On => {}
    spec::Fencing::Reads => {}
    spec::Fencing::Strict => {}
    spec::Fencing::Cas => {}
    spec::Fencing::Owner => {}
    spec::Fencing::Ask => {}
} } };
const _: () = { fn f() { is::<[spec::Fencing; 7]>(&<spec::Fencing>::ALL); } };
const _: () = { fn f(a: spec::Fencing) -> &'static str { <spec::Fencing>::name(a) } };
const _: () = { fn f(a: &str) -> Option<spec::Fencing> { <spec::Fencing>::named(a) } };
const _: () = { fn f(a: spec::Fencing) -> bool { <spec::Fencing>::compares_tokens(a) } };
const _: () = { fn f() { implements!(spec::Fencing: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Copy + Debug + PartialEq + Eq + std::hash::Hash + PartialOrd + Ord); } };

use fencepost::{spec::Model as _};
const _: () = { fn f(x: &spec::Model) { match x { spec::Model { program, sources, .. } => { is::<std::sync::Arc<language::program::Program>>(program); is::<std::sync::Arc<[spec::Source]>>(sources); } } } };
const _: () = { fn f(a: &spec::Model, b: property::Property) -> Option<String> { <spec::Model>::not_asked(a, b) } };
const _: () = { fn f(a: &spec::Model, b: property::Property) -> bool { <spec::Model>::notes(a, b) } };
const _: () = { fn f(a: &spec::Model, b: property::Property) -> bool { <spec::Model>::decides(a, b) } };
const _: () = { fn f(a: &spec::Model) -> Vec<String> { <spec::Model>::bounds(a) } };
const _: () = { fn f(a: &spec::Model) -> Option<spec::Fencing> { <spec::Model>::fencing(a) } };
const _: () = { fn f(a: &spec::Model) -> String { <spec::Model>::line(a) } };
const _: () = { fn f<'s>(a: &'s spec::Model, b: language::program::ClientId) -> &'s str { <spec::Model>::client_name(a, b) } };
const _: () = { fn f(a: &spec::Model, b: language::program::ClientId) -> spec::Arrival { <spec::Model>::arrives(a, b) } };
const _: () = { fn f(a: &spec::Model) -> bool { <spec::Model>::has_pauses(a) } };
const _: () = { fn f(a: &spec::Model, b: language::program::ClientId) -> bool { <spec::Model>::is_pausable(a, b) } };
const _: () = { fn f(a: &spec::Model) -> impl std::iter::DoubleEndedIterator<Item = language::program::ClientId> + use<> { <spec::Model>::client_ids(a) } };
const _: () = { fn f(a: &spec::Model) -> language::program::Ticks { <spec::Model>::ttl(a) } };
const _: () = { fn f(a: &spec::Model) -> u8 { <spec::Model>::servers(a) } };
const _: () = { fn f(a: &spec::Model) -> u8 { <spec::Model>::quorum(a) } };
const _: () = { fn f(a: &spec::Model) -> Option<language::program::Ticks> { <spec::Model>::longest_pause(a) } };
const _: () = { fn f(a: &spec::Model) -> Vec<(String, u16)> { <spec::Model>::numbers(a) } };
const _: () = { fn f() { implements!(spec::Model: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug); } };

use fencepost::{spec::ModelFile as _};
const _: () = { fn f(x: &spec::ModelFile) { match x { spec::ModelFile { origin, name, summary, source, variants, .. } => { is::<String>(origin); is::<String>(name); is::<String>(summary); is::<String>(source); is::<Vec<spec::Variant>>(variants); } } } };
const _: () = { fn f(a: &str, b: &str) -> Result<spec::ModelFile, Vec<document::SpecError>> { <spec::ModelFile>::parse(a, b) } };
const _: () = { fn f(a: &std::path::Path) -> Result<spec::ModelFile, Vec<document::SpecError>> { <spec::ModelFile>::read(a) } };
const _: () = { fn f<'s>(a: &'s spec::ModelFile) -> &'s str { <spec::ModelFile>::argument(a) } };
const _: () = { fn f(a: &spec::ModelFile, b: Option<&str>, c: &[document::Override]) -> Result<std::sync::Arc<language::program::Program>, Vec<document::SpecError>> { <spec::ModelFile>::program(a, b, c) } };
const _: () = { fn f(a: &spec::ModelFile, b: Option<&str>, c: &[document::Override]) -> Result<spec::Model, Vec<document::SpecError>> { <spec::ModelFile>::model(a, b, c) } };
const _: () = { fn f(a: &spec::ModelFile, b: Option<&str>, c: &[document::Override]) -> Result<spec::Settings, document::SpecError> { <spec::ModelFile>::settings(a, b, c) } };
const _: () = { fn f(a: &spec::ModelFile, b: Option<&str>, c: &[document::Override]) -> Result<String, Vec<document::SpecError>> { <spec::ModelFile>::expanded(a, b, c) } };
const _: () = { fn f(a: &spec::ModelFile) -> bool { <spec::ModelFile>::is_short(a) } };
const _: () = { fn f(a: &spec::ModelFile) -> Vec<String> { <spec::ModelFile>::parameters(a) } };
const _: () = { fn f<'s>(a: &'s spec::ModelFile, b: &str) -> Result<&'s spec::Variant, document::SpecError> { <spec::ModelFile>::variant(a, b) } };
const _: () = { fn f() { implements!(spec::ModelFile: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug); } };

use fencepost::{spec::Settings as _};
const _: () = { fn f(x: &spec::Settings) { match x { spec::Settings { .. } => {} } } };
const _: () = { fn f<'s>(a: &'s spec::Settings) -> impl Iterator<Item = (&'s str, &'s str)> { <spec::Settings>::faults(a) } };
const _: () = { fn f(a: &spec::Settings, b: &spec::Settings) -> Vec<spec::Change> { <spec::Settings>::changes_to(a, b) } };
const _: () = { fn f() { implements!(spec::Settings: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug + Default + PartialEq + Eq); } };

use fencepost::{spec::Source as _};
const _: () = { fn f(x: &spec::Source) { match x { spec::Source { .. } => {} } } };
const _: () = { fn f<'s>(a: &'s spec::Source) -> &'s str { <spec::Source>::origin(a) } };
const _: () = { fn f<'s>(a: &'s spec::Source) -> &'s str { <spec::Source>::code(a) } };
const _: () = { fn f(a: &spec::Source, b: &language::ast::Span) -> (usize, usize) { <spec::Source>::line_and_column(a, b) } };
const _: () = { fn f() { implements!(spec::Source: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug + PartialEq + Eq); } };

use fencepost::{spec::Variant as _};
const _: () = { fn f(x: &spec::Variant) { match x { spec::Variant { name, summary, expect, line, column, .. } => { is::<String>(name); is::<Option<String>>(summary); is::<std::collections::BTreeMap<property::Property, spec::Expected>>(expect); is::<usize>(line); is::<usize>(column); } } } };
const _: () = { fn f() { implements!(spec::Variant: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug); } };

use fencepost::{spec::catalogue as _};

use fencepost::{spec::catalogue::entries as _};
const _: () = { fn f() -> &'static [(&'static str, &'static str)] { spec::catalogue::entries() } };

use fencepost::{spec::catalogue::get as _};
const _: () = { fn f(a: &str) -> Option<spec::ModelFile> { spec::catalogue::get(a) } };

use fencepost::{spec::catalogue::models as _};
const _: () = { fn f() -> Vec<spec::ModelFile> { spec::catalogue::models() } };

use fencepost::{spec::catalogue::text as _};
const _: () = { fn f(a: &str) -> Result<&'static str, document::SpecError> { spec::catalogue::text(a) } };

use fencepost::{spec::first as _};
const _: () = { fn f(a: Vec<document::SpecError>) -> document::SpecError { spec::first(a) } };

use fencepost::{spec::formatted as _};

use fencepost::{spec::formatted::Difference as _};
const _: () = { fn f(x: &spec::formatted::Difference) { match x { spec::formatted::Difference { line, before, after } => { is::<usize>(line); is::<Option<String>>(before); is::<Option<String>>(after); } } } };
const _: () = { fn f() { implements!(spec::formatted::Difference: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug + PartialEq + Eq); } };

use fencepost::{spec::formatted::Formatted as _};
const _: () = { fn f(x: &spec::formatted::Formatted) { match x { spec::formatted::Formatted { origin, before, after } => { is::<String>(origin); is::<String>(before); is::<String>(after); } } } };
const _: () = { fn f(a: &std::path::Path) -> Result<spec::formatted::Formatted, Vec<document::SpecError>> { <spec::formatted::Formatted>::read(a) } };
const _: () = { fn f(a: &str, b: String) -> Result<spec::formatted::Formatted, Vec<document::SpecError>> { <spec::formatted::Formatted>::of_text(a, b) } };
const _: () = { fn f(a: &spec::formatted::Formatted) -> Option<spec::formatted::Difference> { <spec::formatted::Formatted>::difference(a) } };
const _: () = { fn f() { implements!(spec::formatted::Formatted: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug + PartialEq + Eq); } };

use fencepost::{spec::formatted::files as _};
const _: () = { fn f(a: &std::path::Path) -> Result<Vec<std::path::PathBuf>, document::SpecError> { spec::formatted::files(a) } };

use fencepost::{spec::resolve as _};
const _: () = { fn f(a: &str) -> Result<Vec<spec::ModelFile>, Vec<document::SpecError>> { spec::resolve(a) } };

use fencepost::{spec::schema as _};

use fencepost::{spec::schema::text as _};
const _: () = { fn f() -> Result<String, serde_json::Error> { spec::schema::text() } };

use fencepost::{spec::template as _};

use fencepost::{spec::template::text as _};
const _: () = { fn f(a: &str) -> String { spec::template::text(a) } };

use fencepost::{study as _};

use fencepost::{study::Effort as _};
const _: () = { fn f<'a>(x: &study::Effort<'a>) { match x { study::Effort { .. } => {} } } };
const _: () = { fn f<'a>(a: &'a dyn search::Engine, b: search::Limits) -> study::Effort<'a> { <study::Effort<'a>>::new(a, b) } };
const _: () = { fn f<'a>(x: study::Effort<'a>) -> impl Unpin { x } };

use fencepost::{study::Section as _};
const _: () = { fn f(x: &study::Section) { match x {
    study::Section::NoExpiry => {}
    study::Section::Corrupted => {}
    study::Section::Arithmetic => {}
    study::Section::Fenced => {}
    study::Section::Servers => {}
    study::Section::LeaseLengths => {}
    study::Section::Vanishing => {}
    study::Section::Recheck => {}
    study::Section::Strict => {}
    study::Section::Questions => {}
} } };
const _: () = { fn f() { is::<[study::Section; 10]>(&<study::Section>::ALL); } };
const _: () = { fn f(a: study::Section) -> &'static str { <study::Section>::number(a) } };
const _: () = { fn f(a: study::Section) -> &'static str { <study::Section>::title(a) } };
const _: () = { fn f(a: &str) -> Result<study::Section, study::UnknownSection> { <study::Section>::find(a) } };
const _: () = { fn f() { implements!(study::Section: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Copy + Debug + PartialEq + Eq + std::hash::Hash + PartialOrd + Ord); } };

use fencepost::{study::UnknownSection as _};
const _: () = { fn f(x: &study::UnknownSection) { match x { study::UnknownSection { .. } => {} } } };
const _: () = { fn f() { implements!(study::UnknownSection: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug + PartialEq + Eq + Display + std::error::Error); } };

use fencepost::{study::Untold as _};
const _: () = { fn f(x: &study::Untold) { match x {
    study::Untold::Defect { 0: x0 } => { is::<String>(x0); }
    study::Untold::CutOff { 0: x0 } => { is::<search::Limit>(x0); }
} } };
const _: () = { fn f() { implements!(study::Untold: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug + PartialEq + Eq + Display + std::error::Error + From<document::SpecError> + From<Vec<document::SpecError>> + From<schedule::Obstacle> + From<search::Failure>); } };

use fencepost::{study::grid as _};

use fencepost::{study::grid::Cell as _};
const _: () = { fn f(x: &study::grid::Cell) { match x { study::grid::Cell { ttl, pause, outcome } => { is::<u16>(ttl); is::<u16>(pause); is::<study::grid::Outcome>(outcome); } } } };
const _: () = { fn f() { implements!(study::grid::Cell: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Copy + Debug + PartialEq + Eq); } };

use fencepost::{study::grid::Outcome as _};
const _: () = { fn f(x: &study::grid::Outcome) { match x {
    study::grid::Outcome::Clean => {}
    study::grid::Outcome::LostUpdate => {}
    study::grid::Outcome::StaleOverwrite => {}
} } };
const _: () = { fn f() { implements!(study::grid::Outcome: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Copy + Debug + PartialEq + Eq); } };

use fencepost::{study::grid::PAUSES as _};
const _: () = { fn f() { is::<[u16; 14]>(&study::grid::PAUSES); } };

use fencepost::{study::grid::TTLS as _};
const _: () = { fn f() { is::<[u16; 10]>(&study::grid::TTLS); } };

use fencepost::{study::grid::b_comes as _};
const _: () = { fn f() -> Result<u64, study::Untold> { study::grid::b_comes() } };

use fencepost::{study::grid::can_be_stale as _};
const _: () = { fn f(a: u16, b: u16, c: u64) -> bool { study::grid::can_be_stale(a, b, c) } };

use fencepost::{study::grid::can_lose_update as _};
const _: () = { fn f(a: u16, b: u16, c: u64) -> bool { study::grid::can_lose_update(a, b, c) } };

use fencepost::{study::grid::count as _};
const _: () = { fn f(a: &[study::grid::Cell], b: study::grid::Outcome) -> usize { study::grid::count(a, b) } };

use fencepost::{study::grid::is_corrupt as _};
const _: () = { fn f(a: u16, b: u16, c: u64) -> bool { study::grid::is_corrupt(a, b, c) } };

use fencepost::{study::grid::run as _};
const _: () = { fn f(a: u16, b: u16, c: spec::Fencing) -> Result<schedule::Ran, study::Untold> { study::grid::run(a, b, c) } };

use fencepost::{study::grid::search as _};
const _: () = { fn f(a: u16, b: u16, c: spec::Fencing, d: &study::Effort<'_>) -> Result<study::grid::Outcome, study::Untold> { study::grid::search(a, b, c, d) } };

use fencepost::{study::grid::searched as _};
const _: () = { fn f(a: spec::Fencing, b: &study::Effort<'_>) -> Result<Vec<study::grid::Cell>, study::Untold> { study::grid::searched(a, b) } };

use fencepost::{study::grid::written as _};
const _: () = { fn f(a: spec::Fencing) -> Result<Vec<study::grid::Cell>, study::Untold> { study::grid::written(a) } };

use fencepost::{study::heading as _};
const _: () = { fn f(a: study::Section, b: &report::human::Look) -> String { study::heading(a, b) } };

use fencepost::{study::lab as _};

use fencepost::{study::lab::A as _};
const _: () = { fn f() { is::<language::program::ClientId>(&study::lab::A); } };

use fencepost::{study::lab::B as _};
const _: () = { fn f() { is::<language::program::ClientId>(&study::lab::B); } };

use fencepost::{study::lab::Experiment as _};
const _: () = { fn f(x: &study::lab::Experiment) { match x { study::lab::Experiment { .. } => {} } } };
const _: () = { fn f() -> Result<study::lab::Experiment, study::Untold> { <study::lab::Experiment>::guide() } };
const _: () = { fn f(a: study::lab::Experiment, b: &str, c: impl std::string::ToString) -> study::lab::Experiment { <study::lab::Experiment>::with(a, b, c) } };
const _: () = { fn f(a: study::lab::Experiment, b: &[(u64, Option<u64>)]) -> study::lab::Experiment { <study::lab::Experiment>::a_paused(a, b) } };
const _: () = { fn f(a: study::lab::Experiment, b: u16) -> study::lab::Experiment { <study::lab::Experiment>::a_rounds(a, b) } };
const _: () = { fn f(a: study::lab::Experiment, b: u64) -> study::lab::Experiment { <study::lab::Experiment>::b_arrives(a, b) } };
const _: () = { fn f(a: study::lab::Experiment) -> study::lab::Experiment { <study::lab::Experiment>::without_b(a) } };
const _: () = { fn f(a: study::lab::Experiment, b: u64) -> study::lab::Experiment { <study::lab::Experiment>::until(a, b) } };
const _: () = { fn f(a: &study::lab::Experiment) -> Result<(u64, u64), study::Untold> { <study::lab::Experiment>::pause_of_a(a) } };
const _: () = { fn f(a: &study::lab::Experiment) -> Result<spec::Model, study::Untold> { <study::lab::Experiment>::model(a) } };
const _: () = { fn f(a: &study::lab::Experiment) -> Result<schedule::Ran, study::Untold> { <study::lab::Experiment>::run(a) } };
const _: () = { fn f() { implements!(study::lab::Experiment: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug); } };

use fencepost::{study::tell as _};
const _: () = { fn f(a: study::Section, b: &report::human::Look, c: &study::Effort<'_>) -> Result<String, study::Untold> { study::tell(a, b, c) } };

use fencepost::{sweep as _};

use fencepost::{sweep::Axis as _};
const _: () = { fn f(x: &sweep::Axis) { match x { sweep::Axis { .. } => {} } } };
const _: () = { fn f(a: &str) -> bool { <sweep::Axis>::is_meant(a) } };
const _: () = { fn f(a: &str) -> Result<sweep::Axis, document::SpecError> { <sweep::Axis>::parse(a) } };
const _: () = { fn f(a: &str, b: &spec::ModelFile) -> Result<sweep::Axis, document::SpecError> { <sweep::Axis>::of_model(a, b) } };
const _: () = { fn f<'s>(a: &'s sweep::Axis) -> &'s str { <sweep::Axis>::key(a) } };
const _: () = { fn f<'s>(a: &'s sweep::Axis) -> &'s str { <sweep::Axis>::short(a) } };
const _: () = { fn f(a: &sweep::Axis) -> String { <sweep::Axis>::label(a) } };
const _: () = { fn f(a: &sweep::Axis) -> Option<&'static str> { <sweep::Axis>::unit(a) } };
const _: () = { fn f<'s>(a: &'s sweep::Axis) -> &'s [u16] { <sweep::Axis>::values(a) } };
const _: () = { fn f(a: &sweep::Axis) -> u16 { <sweep::Axis>::step(a) } };
const _: () = { fn f(a: &sweep::Axis) -> String { <sweep::Axis>::argument(a) } };
const _: () = { fn f() { implements!(sweep::Axis: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug); } };

use fencepost::{sweep::Cell as _};
const _: () = { fn f(x: &sweep::Cell) { match x { sweep::Cell { violated, proved, is_bounded, states, cut_off } => { is::<property::PropertySet>(violated); is::<property::PropertySet>(proved); is::<bool>(is_bounded); is::<usize>(states); is::<Option<search::Limit>>(cut_off); } } } };
const _: () = { fn f(a: &sweep::Cell, b: property::Property) -> Option<bool> { <sweep::Cell>::is_violated(a, b) } };
const _: () = { fn f(a: &sweep::Cell, b: property::PropertySet) -> Option<bool> { <sweep::Cell>::violates_any(a, b) } };
const _: () = { fn f(a: &sweep::Cell, b: property::Property) -> &'static str { <sweep::Cell>::word(a, b) } };
const _: () = { fn f() { implements!(sweep::Cell: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Copy + Debug + Default + PartialEq + Eq); } };

use fencepost::{sweep::CellFailure as _};
const _: () = { fn f(x: &sweep::CellFailure) { match x { sweep::CellFailure { failure, model, cell } => { is::<search::Failure>(failure); is::<Box<spec::Model>>(model); is::<String>(cell); } } } };
const _: () = { fn f() { implements!(sweep::CellFailure: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Debug); } };

use fencepost::{sweep::Comparison as _};
const _: () = { fn f(x: &sweep::Comparison) { match x { sweep::Comparison { formula, properties, differences, unknown } => { is::<String>(formula); is::<property::PropertySet>(properties); is::<Vec<_>>(differences); is::<usize>(unknown); } } } };
const _: () = { fn f() { implements!(sweep::Comparison: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug); } };

use fencepost::{sweep::DEFAULT_MODEL as _};
const _: () = { fn f() { is::<&str>(&sweep::DEFAULT_MODEL); } };

use fencepost::{sweep::Effort as _};
const _: () = { fn f<'a>(x: &sweep::Effort<'a>) { match x { sweep::Effort { engine, limits, threads, stop, on_cell } => { is::<&'a (dyn search::Engine + Sync)>(engine); is::<search::Limits>(limits); is::<Option<std::num::NonZeroUsize>>(threads); is::<&'a std::sync::atomic::AtomicBool>(stop); is::<&'a (dyn Fn() + Sync)>(on_cell); } } } };
const _: () = { fn f<'a>(x: sweep::Effort<'a>) -> impl Send + Sync + Unpin { x } };

use fencepost::{sweep::FORMAT as _};
const _: () = { fn f() { is::<u32>(&sweep::FORMAT); } };

use fencepost::{sweep::Formula as _, sweep::formula::Formula as _};
const _: () = { fn f(x: &sweep::Formula) { match x { sweep::Formula { .. } => {} } } };
const _: () = { fn f(a: &str, b: &[sweep::Axis]) -> Result<sweep::Formula, document::SpecError> { <sweep::Formula>::parse(a, b) } };
const _: () = { fn f(a: &sweep::Formula, b: &[u16]) -> Result<bool, document::SpecError> { <sweep::Formula>::holds(a, b) } };
const _: () = { fn f<'s>(a: &'s sweep::Formula) -> &'s str { <sweep::Formula>::argument(a) } };
const _: () = { fn f() { implements!(sweep::Formula: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug); } };

use fencepost::{sweep::Grid as _};
const _: () = { fn f(x: &sweep::Grid) { match x { sweep::Grid { .. } => {} } } };
const _: () = { fn f<'s>(a: &'s sweep::Grid) -> &'s [sweep::Axis] { <sweep::Grid>::axes(a) } };
const _: () = { fn f<'s>(a: &'s sweep::Grid) -> &'s sweep::Axis { <sweep::Grid>::across(a) } };
const _: () = { fn f<'s>(a: &'s sweep::Grid) -> Option<&'s sweep::Axis> { <sweep::Grid>::up(a) } };
const _: () = { fn f(a: &sweep::Grid) -> usize { <sweep::Grid>::columns(a) } };
const _: () = { fn f(a: &sweep::Grid) -> usize { <sweep::Grid>::rows(a) } };
const _: () = { fn f(a: &sweep::Grid) -> property::PropertySet { <sweep::Grid>::asked(a) } };
const _: () = { fn f(a: &sweep::Grid) -> property::PropertySet { <sweep::Grid>::topics(a) } };
const _: () = { fn f<'s>(a: &'s sweep::Grid) -> &'s [sweep::Cell] { <sweep::Grid>::cells(a) } };
const _: () = { fn f<'s>(a: &'s sweep::Grid) -> impl Iterator<Item = (Vec<u16>, &'s sweep::Cell)> { <sweep::Grid>::valued_cells(a) } };
const _: () = { fn f<'s>(a: &'s sweep::Grid, b: usize, c: usize) -> Option<&'s sweep::Cell> { <sweep::Grid>::cell(a, b, c) } };
const _: () = { fn f(a: &sweep::Grid, b: usize, c: usize) -> Option<sweep::Kind> { <sweep::Grid>::kind(a, b, c) } };
const _: () = { fn f(a: &sweep::Grid, b: &sweep::Cell) -> sweep::Kind { <sweep::Grid>::kind_of(a, b) } };
const _: () = { fn f(a: &sweep::Grid, b: sweep::Kind) -> usize { <sweep::Grid>::count(a, b) } };
const _: () = { fn f(a: &sweep::Grid) -> bool { <sweep::Grid>::is_complete(a) } };
const _: () = { fn f(a: &sweep::Grid) -> Option<search::Limit> { <sweep::Grid>::cut_off(a) } };
const _: () = { fn f(a: &sweep::Grid, b: sweep::Kind) -> String { <sweep::Grid>::meaning(a, b) } };
const _: () = { fn f(a: &sweep::Grid, b: sweep::Kind) -> String { <sweep::Grid>::legend_entry(a, b) } };
const _: () = { fn f(a: &sweep::Grid) -> String { <sweep::Grid>::title(a) } };
const _: () = { fn f(a: &sweep::Grid, b: usize, c: bool) -> String { <sweep::Grid>::draw_text(a, b, c) } };
const _: () = { fn f() { implements!(sweep::Grid: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug); } };

use fencepost::{sweep::Kind as _};
const _: () = { fn f(x: &sweep::Kind) { match x {
    sweep::Kind::Clean => {}
    sweep::Kind::LostUpdate => {}
    sweep::Kind::StaleOverwrite => {}
    sweep::Kind::Other => {}
    sweep::Kind::Unknown => {}
} } };
const _: () = { fn f() { is::<[sweep::Kind; 5]>(&<sweep::Kind>::ALL); } };
const _: () = { fn f(a: sweep::Kind) -> &'static str { <sweep::Kind>::name(a) } };
const _: () = { fn f() { implements!(sweep::Kind: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Copy + Debug + PartialEq + Eq + std::hash::Hash + PartialOrd + Ord); } };

use fencepost::{sweep::MOST_CELLS as _};
const _: () = { fn f() { is::<usize>(&sweep::MOST_CELLS); } };

use fencepost::{sweep::Measured as _};
const _: () = { fn f(x: &sweep::Measured) { match x { sweep::Measured { grid, comparison } => { is::<sweep::Grid>(grid); is::<Option<sweep::Comparison>>(comparison); } } } };
const _: () = { fn f(a: &sweep::Measured) -> check::Conclusion { <sweep::Measured>::conclusion(a) } };
const _: () = { fn f() { implements!(sweep::Measured: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug); } };

use fencepost::{sweep::Plan as _};
const _: () = { fn f(x: &sweep::Plan) { match x { sweep::Plan { .. } => {} } } };
const _: () = { fn f(a: &sweep::Plan, b: &sweep::Effort<'_>) -> Result<sweep::Grid, sweep::CellFailure> { <sweep::Plan>::compute(a, b) } };
const _: () = { fn f(a: &spec::ModelFile, b: Option<&str>, c: &[document::Override], d: Vec<sweep::Axis>, e: &[property::Property], f: &search::Limits) -> Result<sweep::Plan, check::PlanError> { <sweep::Plan>::new(a, b, c, d, e, f) } };
const _: () = { fn f(a: &sweep::Plan) -> usize { <sweep::Plan>::cells(a) } };
const _: () = { fn f<'s>(a: &'s sweep::Plan) -> &'s [sweep::Axis] { <sweep::Plan>::axes(a) } };
const _: () = { fn f() { implements!(sweep::Plan: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug); } };

use fencepost::{sweep::Prediction as _};
const _: () = { fn f(x: &sweep::Prediction) { match x { sweep::Prediction { .. } => {} } } };
const _: () = { fn f(a: &sweep::Formula, b: &sweep::Plan) -> Result<sweep::Prediction, document::SpecError> { <sweep::Prediction>::new(a, b) } };
const _: () = { fn f(a: &sweep::Prediction, b: &sweep::Grid) -> sweep::Comparison { <sweep::Prediction>::compare(a, b) } };
const _: () = { fn f() { implements!(sweep::Prediction: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug); } };

use fencepost::{sweep::Target as _};
const _: () = { fn f(x: &sweep::Target) { match x {
    sweep::Target::Standard => {}
    sweep::Target::File { 0: x0 } => { is::<std::path::PathBuf>(x0); }
} } };
const _: () = { fn f(a: &str) -> sweep::Target { <sweep::Target>::named(a) } };
const _: () = { fn f<'a>(a: impl IntoIterator<Item = &'a sweep::Target>) -> Result<(), sweep::TargetError> { <sweep::Target>::all_apart(a) } };
const _: () = { fn f(a: &sweep::Target) -> Result<(), sweep::TargetError> { <sweep::Target>::probe(a) } };
const _: () = { fn f(a: &sweep::Target, b: &[u8]) -> Result<(), sweep::TargetError> { <sweep::Target>::write(a, b) } };
const _: () = { fn f() { implements!(sweep::Target: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug + PartialEq + Eq); } };

use fencepost::{sweep::TargetError as _};
const _: () = { fn f(x: &sweep::TargetError) { match x { sweep::TargetError { .. } => {} } } };
const _: () = { fn f() { implements!(sweep::TargetError: Send + Sync + Unpin + Debug + Display + std::error::Error); } };

use fencepost::{sweep::boundary as _};

use fencepost::{sweep::boundary::Boundary as _};
const _: () = { fn f(x: &sweep::boundary::Boundary) { match x { sweep::boundary::Boundary { property, violated, known, shape } => { is::<property::Property>(property); is::<usize>(violated); is::<usize>(known); is::<sweep::boundary::Shape>(shape); } } } };
const _: () = { fn f() { implements!(sweep::boundary::Boundary: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug + PartialEq + Eq); } };

use fencepost::{sweep::boundary::Shape as _};
const _: () = { fn f(x: &sweep::boundary::Shape) { match x {
    sweep::boundary::Shape::Nowhere => {}
    sweep::boundary::Shape::Everywhere => {}
    sweep::boundary::Shape::Where { 0: x0 } => { is::<String>(x0); }
    sweep::boundary::Shape::Irregular => {}
} } };
const _: () = { fn f() { implements!(sweep::boundary::Shape: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug + PartialEq + Eq); } };

use fencepost::{sweep::boundary::boundaries as _};
const _: () = { fn f(a: &sweep::Grid) -> Vec<sweep::boundary::Boundary> { sweep::boundary::boundaries(a) } };

use fencepost::{sweep::boundary::boundary as _};
const _: () = { fn f(a: &sweep::Grid, b: property::Property) -> sweep::boundary::Boundary { sweep::boundary::boundary(a, b) } };

use fencepost::{sweep::csv as _};
const _: () = { fn f(a: &sweep::Grid) -> Result<String, csv::Error> { sweep::csv(a) } };

use fencepost::{sweep::formula as _};

use fencepost::{sweep::json as _};
const _: () = { fn f(a: &sweep::Measured) -> Result<String, serde_json::Error> { sweep::json(a) } };

use fencepost::{sweep::picture as _};

use fencepost::{sweep::picture::PictureError as _};
const _: () = { fn f(x: &sweep::picture::PictureError) { match x { sweep::picture::PictureError { .. } => {} } } };
const _: () = { fn f() { implements!(sweep::picture::PictureError: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Debug + Display + std::error::Error); } };

use fencepost::{sweep::picture::png as _};
const _: () = { fn f(a: &sweep::Grid) -> Result<Vec<u8>, sweep::picture::PictureError> { sweep::picture::png(a) } };

use fencepost::{sweep::picture::svg as _};
const _: () = { fn f(a: &sweep::Grid) -> Result<String, sweep::picture::PictureError> { sweep::picture::svg(a) } };

use fencepost::{sweep::report as _};
const _: () = { fn f(a: &sweep::Measured, b: bool) -> String { sweep::report(a, b) } };

use fencepost::{trace as _};

use fencepost::{trace::About as _};
const _: () = { fn f(x: &trace::About) { match x { trace::About { model, variant, set, world, property, verdict, explanation, faults, command } => { is::<String>(model); is::<Option<String>>(variant); is::<Vec<String>>(set); is::<String>(world); is::<&'static str>(property); is::<&'static str>(verdict); is::<String>(explanation); is::<String>(faults); is::<String>(command); } } } };
const _: () = { fn f() { implements!(trace::About: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug + serde::Serialize); } };

use fencepost::{trace::Faults as _};
const _: () = { fn f(x: &trace::Faults) { match x { trace::Faults { pauses, partial_attempts, lost_messages, doubled_requests, crashes, restarts, partitions, jumps, declared } => { is::<u64>(pauses); is::<u64>(partial_attempts); is::<u64>(lost_messages); is::<u64>(doubled_requests); is::<u64>(crashes); is::<u64>(restarts); is::<u64>(partitions); is::<u64>(jumps); is::<std::collections::BTreeMap<String, u64>>(declared); } } } };
const _: () = { fn f(a: &trace::Faults) -> u64 { <trace::Faults>::total(a) } };
const _: () = { fn f() { implements!(trace::Faults: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug + Default + PartialEq + Eq + Display); } };

use fencepost::{trace::Grant as _};
const _: () = { fn f(x: &trace::Grant) { match x { trace::Grant { lock, client, token, servers, step, tick } => { is::<language::program::LockId>(lock); is::<language::program::ClientId>(client); is::<Option<u16>>(token); is::<Vec<(language::program::ServerId, Option<u16>)>>(servers); is::<usize>(step); is::<u64>(tick); } } } };
const _: () = { fn f() { implements!(trace::Grant: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug + PartialEq + Eq); } };

use fencepost::{trace::LeaseEnd as _};
const _: () = { fn f(x: &trace::LeaseEnd) { match x {
    trace::LeaseEnd::Expired => {}
    trace::LeaseEnd::TooEarly { 0: x0 } => { is::<u64>(x0); }
    trace::LeaseEnd::Released => {}
    trace::LeaseEnd::Revoked => {}
    trace::LeaseEnd::FreedFor { 0: x0, 1: x1 } => { is::<language::program::ClientId>(x0); is::<u64>(x1); }
    trace::LeaseEnd::FreedLate { 0: x0 } => { is::<u64>(x0); }
    trace::LeaseEnd::GrantedOver { 0: x0, 1: x1 } => { is::<language::program::ClientId>(x0); is::<u64>(x1); }
    trace::LeaseEnd::Forgotten { 0: x0 } => { is::<u64>(x0); }
} } };
const _: () = { fn f() { implements!(trace::LeaseEnd: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Copy + Debug + PartialEq + Eq); } };

use fencepost::{trace::LeaseInterval as _};
const _: () = { fn f(x: &trace::LeaseInterval) { match x { trace::LeaseInterval { lock, server, client, token, start, end, at_first, promised, ended, is_copy } => { is::<language::program::LockId>(lock); is::<language::program::ServerId>(server); is::<language::program::ClientId>(client); is::<Option<u16>>(token); is::<u64>(start); is::<Option<u64>>(end); is::<Option<u64>>(at_first); is::<Option<u64>>(promised); is::<Option<trace::LeaseEnd>>(ended); is::<bool>(is_copy); } } } };
const _: () = { fn f(a: &trace::LeaseInterval, b: u64) -> bool { <trace::LeaseInterval>::covers(a, b) } };
const _: () = { fn f(a: &trace::LeaseInterval, b: &trace::LeaseInterval) -> bool { <trace::LeaseInterval>::overlaps(a, b) } };
const _: () = { fn f() { implements!(trace::LeaseInterval: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug + PartialEq + Eq); } };

use fencepost::{trace::Moment as _};
const _: () = { fn f(x: &trace::Moment) { match x { trace::Moment { node, values, memory, holders, tokens, believes, paused, clocks } => { is::<world::Node>(node); is::<Vec<trace::Value>>(values); is::<Vec<Vec<Option<trace::Value>>>>(memory); is::<Vec<Vec<Option<language::program::ClientId>>>>(holders); is::<Vec<Vec<Option<u16>>>>(tokens); is::<Vec<Vec<bool>>>(believes); is::<Vec<language::program::PauseOf>>(paused); is::<Vec<i64>>(clocks); } } } };
const _: () = { fn f(a: &trace::Moment, b: &language::program::Program, c: language::program::ClientId) -> bool { <trace::Moment>::is_paused(a, b, c) } };
const _: () = { fn f() { implements!(trace::Moment: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug); } };

use fencepost::{trace::Snapshot as _};
const _: () = { fn f(x: &trace::Snapshot) { match x { trace::Snapshot { tick, servers, clients, resource, variables } => { is::<u64>(tick); is::<Vec<_>>(servers); is::<Vec<_>>(clients); is::<_>(resource); is::<std::collections::BTreeMap<String, String>>(variables); } } } };
const _: () = { fn f() { implements!(trace::Snapshot: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug + PartialEq + Eq + serde::Serialize); } };

use fencepost::{trace::Step as _};
const _: () = { fn f(x: &trace::Step) { match x { trace::Step { tick, event, faults, seen, after, violated, began, lines } => { is::<u64>(tick); is::<world::Event>(event); is::<u32>(faults); is::<Vec<world::Observation>>(seen); is::<trace::Moment>(after); is::<property::PropertySet>(violated); is::<Vec<trace::Grant>>(began); is::<Vec<(language::program::CodeId, language::program::Pc)>>(lines); } } } };
const _: () = { fn f(a: &trace::Step) -> u64 { <trace::Step>::seen_at(a) } };
const _: () = { fn f(a: &trace::Step) -> Option<language::program::ThreadId> { <trace::Step>::thread(a) } };
const _: () = { fn f(a: &trace::Step, b: &language::program::Program) -> Option<language::program::ClientId> { <trace::Step>::client(a, b) } };
const _: () = { fn f(a: &trace::Step, b: &language::program::Program, c: language::program::ClientId) -> bool { <trace::Step>::is_step_of(a, b, c) } };
const _: () = { fn f() { implements!(trace::Step: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug); } };

use fencepost::{trace::Trace as _};
const _: () = { fn f(x: &trace::Trace) { match x { trace::Trace { model, initial, steps, loop_from, leases } => { is::<world::Checked>(model); is::<trace::Moment>(initial); is::<Vec<trace::Step>>(steps); is::<Option<usize>>(loop_from); is::<Vec<trace::LeaseInterval>>(leases); } } } };
const _: () = { fn f<'s>(a: &'s trace::Trace) -> &'s language::program::Program { <trace::Trace>::program(a) } };
const _: () = { fn f<'s>(a: &'s trace::Trace, b: usize) -> &'s trace::Moment { <trace::Trace>::before(a, b) } };
const _: () = { fn f<'s>(a: &'s trace::Trace, b: usize, c: language::program::DataId) -> &'s [language::program::ClientId] { <trace::Trace>::value_before(a, b, c) } };
const _: () = { fn f<'s>(a: &'s trace::Trace, b: usize, c: language::program::ThreadId, d: language::program::DataId) -> Option<&'s trace::Value> { <trace::Trace>::memory_before(a, b, c, d) } };
const _: () = { fn f(a: &trace::Trace, b: usize, c: language::program::ThreadId, d: language::program::DataId) -> trace::Value { <trace::Trace>::written(a, b, c, d) } };
const _: () = { fn f(a: &trace::Trace, b: property::Property) -> Option<usize> { <trace::Trace>::violation(a, b) } };
const _: () = { fn f(a: &trace::Trace) -> u64 { <trace::Trace>::last_tick(a) } };
const _: () = { fn f(a: &trace::Trace, b: language::program::LockId, c: u64) -> Vec<language::program::ClientId> { <trace::Trace>::holders_at(a, b, c) } };
const _: () = { fn f(a: &trace::Trace) -> bool { <trace::Trace>::leases_are_disjoint(a) } };
const _: () = { fn f<'s>(a: &'s trace::Trace) -> Option<(&'s trace::LeaseInterval, &'s trace::LeaseInterval)> { <trace::Trace>::overlapping_leases(a) } };
const _: () = { fn f(a: &trace::Trace) -> trace::Faults { <trace::Trace>::faults(a) } };
const _: () = { fn f(a: &world::Checked, b: &[world::Event], c: Option<usize>) -> Result<trace::Trace, world::ModelError> { <trace::Trace>::replay(a, b, c) } };
const _: () = { fn f(a: &world::Checked, b: &[usize], c: Option<usize>) -> trace::Trace { <trace::Trace>::of_choices(a, b, c) } };
const _: () = { fn f(a: &world::Checked) -> trace::Trace { <trace::Trace>::beginning(a) } };
const _: () = { fn f(a: &trace::Trace, b: usize) -> trace::Trace { <trace::Trace>::until(a, b) } };
const _: () = { fn f(a: &trace::Trace) -> impl Iterator<Item = trace::Snapshot> { <trace::Trace>::snapshots(a) } };
const _: () = { fn f(a: &trace::Trace, b: &[language::program::ClientId]) -> String { <trace::Trace>::show(a, b) } };
const _: () = { fn f() { implements!(trace::Trace: Send + Sync + Unpin + Clone + Debug); } };

use fencepost::{trace::Value as _};
const _: () = { fn f(x: &trace::Value) { is::<Vec<language::program::ClientId>>(x); } };

use fencepost::{trace::describe_event as _};
const _: () = { fn f(a: &trace::Trace, b: usize) -> String { trace::describe_event(a, b) } };

use fencepost::{trace::describe_node as _};
const _: () = { fn f(a: &trace::Trace, b: &trace::Moment) -> String { trace::describe_node(a, b) } };

use fencepost::{trace::itf as _};

use fencepost::{trace::itf::draw as _};
const _: () = { fn f(a: &trace::Trace, b: &trace::About) -> String { trace::itf::draw(a, b) } };

use fencepost::{trace::json as _};

use fencepost::{trace::json::FORMAT as _};
const _: () = { fn f() { is::<u32>(&trace::json::FORMAT); } };

use fencepost::{trace::json::draw as _};
const _: () = { fn f(a: &trace::Trace, b: &trace::About) -> serde_json::Result<String> { trace::json::draw(a, b) } };

use fencepost::{trace::mermaid as _};

use fencepost::{trace::mermaid::draw as _};
const _: () = { fn f(a: &trace::Trace, b: property::Property) -> String { trace::mermaid::draw(a, b) } };

use fencepost::{trace::svg as _};

use fencepost::{trace::svg::Picture as _};
const _: () = { fn f(x: &trace::svg::Picture) { match x { trace::svg::Picture { svg, width, places, lanes } => { is::<String>(svg); is::<f64>(width); is::<Vec<(f64, f64)>>(places); is::<(f64, f64)>(lanes); } } } };
const _: () = { fn f() { implements!(trace::svg::Picture: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug); } };

use fencepost::{trace::svg::draw as _};
const _: () = { fn f(a: &trace::Trace) -> String { trace::svg::draw(a) } };

use fencepost::{trace::svg::picture as _};
const _: () = { fn f(a: &trace::Trace, b: &str) -> trace::svg::Picture { trace::svg::picture(a, b) } };

use fencepost::{trace::timeline as _};

use fencepost::{trace::timeline::Style as _};
const _: () = { fn f(x: &trace::timeline::Style) { match x { trace::timeline::Style { width, color, legend } => { is::<usize>(width); is::<bool>(color); is::<bool>(legend); } } } };
const _: () = { fn f() { implements!(trace::timeline::Style: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Copy + Debug + PartialEq + Eq + Default); } };

use fencepost::{trace::timeline::draw as _};
const _: () = { fn f(a: &trace::Trace, b: property::Property, c: trace::timeline::Style) -> String { trace::timeline::draw(a, b, c) } };

use fencepost::{trace::timeline::draw_marked as _};
const _: () = { fn f(a: &trace::Trace, b: property::PropertySet, c: trace::timeline::Style) -> String { trace::timeline::draw_marked(a, b, c) } };

use fencepost::{trace::view as _};

use fencepost::{trace::view::LeaseView as _};
const _: () = { fn f(x: &trace::view::LeaseView) { match x { trace::view::LeaseView { server, client, token, lock, start, end } => { is::<u16>(server); is::<String>(client); is::<Option<u16>>(token); is::<String>(lock); is::<u64>(start); is::<Option<u64>>(end); } } } };
const _: () = { fn f() { implements!(trace::view::LeaseView: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug + serde::Serialize); } };

use fencepost::{trace::view::ObservationView as _};
const _: () = { fn f<'a>(x: &trace::view::ObservationView<'a>) { match x { trace::view::ObservationView { .. } => {} } } };
const _: () = { fn f<'a>(a: &'a language::program::Program, b: &world::Observation) -> trace::view::ObservationView<'a> { <trace::view::ObservationView<'a>>::of(a, b) } };
const _: () = { fn f<'a>(x: trace::view::ObservationView<'a>) -> impl Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug + Default + serde::Serialize { x } };

use fencepost::{trace::view::StepView as _};
const _: () = { fn f(x: &trace::view::StepView) { match x { trace::view::StepView { tick, event, value, violated } => { is::<u64>(tick); is::<String>(event); is::<String>(value); is::<Vec<&'static str>>(violated); } } } };
const _: () = { fn f() { implements!(trace::view::StepView: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug + serde::Serialize); } };

use fencepost::{trace::view::leases as _};
const _: () = { fn f(a: &trace::Trace) -> Vec<trace::view::LeaseView> { trace::view::leases(a) } };

use fencepost::{trace::view::steps as _};
const _: () = { fn f(a: &trace::Trace) -> Vec<trace::view::StepView> { trace::view::steps(a) } };

use fencepost::{trace::words as _};

use fencepost::{trace::words::explain as _};
const _: () = { fn f(a: &trace::Trace, b: property::Property) -> String { trace::words::explain(a, b) } };

use fencepost::{world as _};

use fencepost::{world::Answered as _, world::observation::Answered as _};
const _: () = { fn f(x: &world::Answered) { match x {
    world::Answered::Yes => {}
    world::Answered::No => {}
    world::Answered::Silence => {}
    world::Answered::Later => {}
} } };
const _: () = { fn f() { implements!(world::Answered: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Copy + Debug + PartialEq + Eq + std::hash::Hash); } };

use fencepost::{world::By as _, world::observation::By as _};
const _: () = { fn f(x: &world::By) { match x {
    world::By::Client { 0: x0 } => { is::<language::program::ClientId>(x0); }
    world::By::Contract => {}
    world::By::Nobody => {}
} } };
const _: () = { fn f() { implements!(world::By: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Copy + Debug + PartialEq + Eq + std::hash::Hash); } };

use fencepost::{world::CallState as _};
const _: () = { fn f(x: &world::CallState) { match x { world::CallState { replies } => { is::<Vec<(language::program::ServerId, world::Reply)>>(replies); } } } };
const _: () = { fn f() { implements!(world::CallState: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug + PartialEq + Eq + std::hash::Hash); } };

use fencepost::{world::Checked as _};
const _: () = { fn f(x: &world::Checked) { match x { world::Checked { world, asked, .. } => { is::<world::World>(world); is::<property::PropertySet>(asked); } } } };
const _: () = { fn f(a: &std::sync::Arc<language::program::Program>, b: property::PropertySet) -> world::Checked { <world::Checked>::new(a, b) } };
const _: () = { fn f(a: world::Checked) -> world::Checked { <world::Checked>::keeping_everything(a) } };
const _: () = { fn f<'s>(a: &'s world::Checked) -> &'s property::Monitors { <world::Checked>::monitors(a) } };
const _: () = { fn f(a: &world::Checked) -> world::Node { <world::Checked>::initial(a) } };
const _: () = { fn f(a: &world::Checked, b: &world::Node) -> Vec<world::Event> { <world::Checked>::events(a, b) } };
const _: () = { fn f(a: &world::Checked, b: &world::Node, c: &world::Event) -> Result<world::Node, world::ModelError> { <world::Checked>::step(a, b, c) } };
const _: () = { fn f(a: &world::Checked, b: &world::Node, c: &world::Event) -> Result<world::Told, world::ModelError> { <world::Checked>::told(a, b, c) } };
const _: () = { fn f(a: &world::Checked, b: &world::Node, c: &world::Event, d: &mut Vec<world::Observation>) -> Result<world::Told, world::ModelError> { <world::Checked>::step_for_people(a, b, c, d) } };
const _: () = { fn f(a: &world::Checked, b: &world::Node) -> u64 { <world::Checked>::facts(a, b) } };
const _: () = { fn f(a: &world::Checked) -> Vec<search::rules::Loop> { <world::Checked>::loops(a) } };
const _: () = { fn f() { implements!(world::Checked: Send + Sync + Unpin + Clone + Debug + stateright::Model); } };

use fencepost::{world::Choices as _, world::event::Choices as _};
const _: () = { fn f(x: &world::Choices) { is::<smallvec::SmallVec<[u8; 4]>>(x); } };

use fencepost::{world::ClientState as _};
const _: () = { fn f(x: &world::ClientState) { match x { world::ClientState { state, notices, holds } => { is::<Vec<world::Held>>(state); is::<Vec<Option<world::Coming>>>(notices); is::<Vec<Option<_>>>(holds); } } } };
const _: () = { fn f() { implements!(world::ClientState: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug + PartialEq + Eq + std::hash::Hash); } };

use fencepost::{world::ClockState as _};
const _: () = { fn f(x: &world::ClockState) { match x { world::ClockState { beat, ahead } => { is::<u8>(beat); is::<i32>(ahead); } } } };
const _: () = { fn f() { implements!(world::ClockState: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Copy + Debug + PartialEq + Eq + std::hash::Hash); } };

use fencepost::{world::ClocksState as _};
const _: () = { fn f(x: &world::ClocksState) { match x { world::ClocksState { all, jumps_left } => { is::<Vec<world::ClockState>>(all); is::<Vec<language::program::Bound>>(jumps_left); } } } };
const _: () = { fn f() { implements!(world::ClocksState: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug + PartialEq + Eq + std::hash::Hash); } };

use fencepost::{world::Coming as _};
const _: () = { fn f(x: &world::Coming) { match x { world::Coming { value, late } => { is::<world::Held>(value); is::<Option<language::program::Ticks>>(late); } } } };
const _: () = { fn f() { implements!(world::Coming: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug + PartialEq + Eq + std::hash::Hash); } };

use fencepost::{world::Event as _, world::event::Event as _};
const _: () = { fn f(x: &world::Event) { match x {
    world::Event::Resume { 0: x0 } => { is::<language::program::PauseOf>(x0); }
    world::Event::Act { thread, choices } => { is::<language::program::ThreadId>(thread); is::<world::Choices>(choices); }
    world::Event::Pause { 0: x0 } => { is::<language::program::PauseOf>(x0); }
    world::Event::Proceed { thread, server, choices } => { is::<language::program::ThreadId>(thread); is::<language::program::ServerId>(server); is::<world::Choices>(choices); }
    world::Event::Deliver { letter, choices } => { is::<language::program::ThreadId>(letter); is::<world::Choices>(choices); }
    world::Event::Handle { client, handler, choices } => { is::<u8>(client); is::<u8>(handler); is::<world::Choices>(choices); }
    world::Event::Arrive { client, notice } => { is::<u8>(client); is::<u8>(notice); }
    world::Event::Serve { service, server, act, bound, choices } => { is::<language::program::ServiceId>(service); is::<language::program::ServerId>(server); is::<u8>(act); is::<world::Choices>(bound); is::<world::Choices>(choices); }
    world::Event::Fault { service, server, fault, bound, choices } => { is::<language::program::ServiceId>(service); is::<language::program::ServerId>(server); is::<u8>(fault); is::<world::Choices>(bound); is::<world::Choices>(choices); }
    world::Event::Recover { machine, choices } => { is::<language::program::Machine>(machine); is::<world::Choices>(choices); }
    world::Event::Restart { machine, choices } => { is::<language::program::Machine>(machine); is::<world::Choices>(choices); }
    world::Event::Crash { 0: x0 } => { is::<language::program::Machine>(x0); }
    world::Event::Part { choices } => { is::<world::Choices>(choices); }
    world::Event::Heal => {}
    world::Event::Begin { choices } => { is::<world::Choices>(choices); }
    world::Event::Jump { rule, clock, choices } => { is::<u8>(rule); is::<u8>(clock); is::<world::Choices>(choices); }
    world::Event::Tick => {}
} } };
const _: () = { fn f<'s>(a: &'s world::Event) -> Option<&'s world::Choices> { <world::Event>::choices(a) } };
const _: () = { fn f() { implements!(world::Event: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug + PartialEq + Eq + std::hash::Hash); } };

use fencepost::{world::From as _, world::observation::From as _};
const _: () = { fn f(x: &world::From) { match x {
    world::From::LastRead => {}
    world::From::Kept { 0: x0 } => { is::<bool>(x0); }
    world::From::Nothing => {}
} } };
const _: () = { fn f() { implements!(world::From: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Copy + Debug + PartialEq + Eq + std::hash::Hash); } };

use fencepost::{world::Held as _};
const _: () = { fn f(x: &world::Held) { match x {
    world::Held::None => {}
    world::Held::YesNo { 0: x0 } => { is::<bool>(x0); }
    world::Held::Number { 0: x0 } => { is::<i32>(x0); }
    world::Held::Choice { 0: x0 } => { is::<u8>(x0); }
    world::Held::Client { 0: x0 } => { is::<language::program::ClientId>(x0); }
    world::Held::Server { 0: x0 } => { is::<language::program::ServerId>(x0); }
    world::Held::Id { pool, number } => { is::<u8>(pool); is::<u16>(number); }
    world::Held::Counter { 0: x0 } => { is::<u16>(x0); }
    world::Held::Timer { 0: x0 } => { is::<language::program::Ticks>(x0); }
    world::Held::Instant { 0: x0 } => { is::<i32>(x0); }
    world::Held::Snapshot { data, current } => { is::<language::program::DataId>(data); is::<bool>(current); }
    world::Held::List { 0: x0 } => { is::<Vec<world::Held>>(x0); }
    world::Held::Record { 0: x0 } => { is::<Vec<world::Held>>(x0); }
    world::Held::Table { 0: x0 } => { is::<Vec<world::Held>>(x0); }
    world::Held::Grant { to, left } => { is::<Option<language::program::ClientId>>(to); is::<Option<language::program::Ticks>>(left); }
    world::Held::Data => {}
} } };
const _: () = { fn f(a: &world::Held) -> world::Shown { <world::Held>::shown(a) } };
const _: () = { fn f() { implements!(world::Held: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug + PartialEq + Eq + std::hash::Hash + PartialOrd + Ord); } };

use fencepost::{world::Letter as _};
const _: () = { fn f(x: &world::Letter) { match x { world::Letter { operation, is_awaited, is_last, is_copy, turn, way } => { is::<u8>(operation); is::<bool>(is_awaited); is::<bool>(is_last); is::<bool>(is_copy); is::<u8>(turn); is::<world::Way>(way); } } } };
const _: () = { fn f() { implements!(world::Letter: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug + PartialEq + Eq + std::hash::Hash); } };

use fencepost::{world::ModelError as _};
const _: () = { fn f(x: &world::ModelError) { match x { world::ModelError { message, at, way_out } => { is::<String>(message); is::<Option<(language::program::CodeId, language::program::Pc)>>(at); is::<Option<&'static str>>(way_out); } } } };
const _: () = { fn f(a: &world::ModelError, b: &language::program::Program) -> Option<language::ast::Span> { <world::ModelError>::span(a, b) } };
const _: () = { fn f() { implements!(world::ModelError: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug + PartialEq + Eq + Display + std::error::Error); } };

use fencepost::{world::Node as _};
const _: () = { fn f(x: &world::Node) { match x { world::Node { state, memory, violated, is_mistake } => { is::<world::State>(state); is::<Vec<u16>>(memory); is::<property::PropertySet>(violated); is::<bool>(is_mistake); } } } };
const _: () = { fn f() { implements!(world::Node: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug + PartialEq + Eq + std::hash::Hash); } };

use fencepost::{world::Observation as _, world::observation::Observation as _};
const _: () = { fn f(x: &world::Observation) { match x {
    world::Observation::Wanted { 0: x0, 1: x1 } => { is::<language::program::ClientId>(x0); is::<language::program::LockId>(x1); }
    world::Observation::Rests { 0: x0 } => { is::<language::program::ClientId>(x0); }
    world::Observation::Called { thread, service, operation, server, args, answer, values, sent } => { is::<language::program::ThreadId>(thread); is::<language::program::ServiceId>(service); is::<u8>(operation); is::<language::program::ServerId>(server); is::<world::Values>(args); is::<world::Answered>(answer); is::<world::Values>(values); is::<bool>(sent); }
    world::Observation::Granted { lock, server, client, lease, thread } => { is::<language::program::LockId>(lock); is::<language::program::ServerId>(server); is::<language::program::ClientId>(client); is::<Option<language::program::Ticks>>(lease); is::<Option<language::program::ThreadId>>(thread); }
    world::Observation::Joined { lock, server, client } => { is::<language::program::LockId>(lock); is::<language::program::ServerId>(server); is::<language::program::ClientId>(client); }
    world::Observation::Cleared { lock, server, client, by, thread } => { is::<language::program::LockId>(lock); is::<language::program::ServerId>(server); is::<language::program::ClientId>(client); is::<world::By>(by); is::<Option<language::program::ThreadId>>(thread); }
    world::Observation::GivenBack { lock, server, client, thread } => { is::<language::program::LockId>(lock); is::<language::program::ServerId>(server); is::<language::program::ClientId>(client); is::<language::program::ThreadId>(thread); }
    world::Observation::Expired { lock, server, client } => { is::<language::program::LockId>(lock); is::<language::program::ServerId>(server); is::<language::program::ClientId>(client); }
    world::Observation::Held { client, lock, token, now } => { is::<language::program::ClientId>(client); is::<language::program::LockId>(lock); is::<Option<u16>>(token); is::<bool>(now); }
    world::Observation::Believes { client, lock, now } => { is::<language::program::ClientId>(client); is::<language::program::LockId>(lock); is::<bool>(now); }
    world::Observation::Dropped { 0: x0, 1: x1 } => { is::<language::program::ClientId>(x0); is::<language::program::LockId>(x1); }
    world::Observation::Idle { 0: x0, 1: x1 } => { is::<language::program::ClientId>(x0); is::<language::program::LockId>(x1); }
    world::Observation::Read { 0: x0, 1: x1 } => { is::<language::program::ThreadId>(x0); is::<language::program::DataId>(x1); }
    world::Observation::ReadRefused { 0: x0, 1: x1 } => { is::<language::program::ThreadId>(x0); is::<language::program::DataId>(x1); }
    world::Observation::Wrote { thread, data, from } => { is::<language::program::ThreadId>(thread); is::<language::program::DataId>(data); is::<world::From>(from); }
    world::Observation::WriteRefused { 0: x0, 1: x1 } => { is::<language::program::ThreadId>(x0); is::<language::program::DataId>(x1); }
    world::Observation::Forgot { 0: x0, 1: x1 } => { is::<language::program::ThreadId>(x0); is::<language::program::DataId>(x1); }
    world::Observation::Served { 0: x0, 1: x1, 2: x2 } => { is::<language::program::ThreadId>(x0); is::<language::program::DataId>(x1); is::<world::From>(x2); }
    world::Observation::Effect { thread, effect, job } => { is::<language::program::ThreadId>(thread); is::<u8>(effect); is::<world::Shown>(job); }
    world::Observation::Paused { 0: x0 } => { is::<language::program::PauseOf>(x0); }
    world::Observation::Resumed { 0: x0 } => { is::<language::program::PauseOf>(x0); }
    world::Observation::Crashed { 0: x0 } => { is::<language::program::Machine>(x0); }
    world::Observation::Restarted { 0: x0 } => { is::<language::program::Machine>(x0); }
    world::Observation::CutOff { 0: x0 } => { is::<language::program::Machine>(x0); }
    world::Observation::Rejoined { 0: x0 } => { is::<language::program::Machine>(x0); }
    world::Observation::Acted { service, server, act } => { is::<language::program::ServiceId>(service); is::<language::program::ServerId>(server); is::<u8>(act); }
    world::Observation::Faulted { service, server, fault } => { is::<language::program::ServiceId>(service); is::<language::program::ServerId>(server); is::<u8>(fault); }
    world::Observation::Lost { thread, server, answer } => { is::<language::program::ThreadId>(thread); is::<language::program::ServerId>(server); is::<bool>(answer); }
    world::Observation::Sent { letter, thread, service, operation, server, args, awaited } => { is::<language::program::ThreadId>(letter); is::<language::program::ThreadId>(thread); is::<language::program::ServiceId>(service); is::<u8>(operation); is::<language::program::ServerId>(server); is::<world::Values>(args); is::<bool>(awaited); }
    world::Observation::Heard { letter, thread } => { is::<language::program::ThreadId>(letter); is::<language::program::ThreadId>(thread); }
    world::Observation::Doubled { letter, copy } => { is::<language::program::ThreadId>(letter); is::<language::program::ThreadId>(copy); }
    world::Observation::Gone { 0: x0 } => { is::<language::program::ThreadId>(x0); }
    world::Observation::Renumbered { from, to } => { is::<language::program::ThreadId>(from); is::<language::program::ThreadId>(to); }
    world::Observation::LookedAtTimer { 0: x0, 1: x1 } => { is::<language::program::ThreadId>(x0); is::<bool>(x1); }
    world::Observation::ClockSet { clock, rate, ahead } => { is::<u8>(clock); is::<language::clocks::Rate>(rate); is::<i32>(ahead); }
    world::Observation::Jumped { clock, by } => { is::<u8>(clock); is::<i32>(by); }
    world::Observation::Notified { 0: x0, 1: x1 } => { is::<language::program::ClientId>(x0); is::<u8>(x1); }
    world::Observation::TookNotice { 0: x0, 1: x1 } => { is::<language::program::ClientId>(x0); is::<u8>(x1); }
    world::Observation::Started { 0: x0 } => { is::<language::program::ThreadId>(x0); }
    world::Observation::Stopped { 0: x0 } => { is::<language::program::ThreadId>(x0); }
    world::Observation::Ticked => {}
} } };
const _: () = { fn f() { implements!(world::Observation: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug + PartialEq + Eq + std::hash::Hash); } };

use fencepost::{world::Partition as _};
const _: () = { fn f(x: &world::Partition) { match x { world::Partition { cut_off, left } => { is::<Vec<language::program::Machine>>(cut_off); is::<Option<language::program::Ticks>>(left); } } } };
const _: () = { fn f() { implements!(world::Partition: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug + PartialEq + Eq + std::hash::Hash); } };

use fencepost::{world::PausedState as _};
const _: () = { fn f(x: &world::PausedState) { match x { world::PausedState { of, left } => { is::<language::program::PauseOf>(of); is::<Option<language::program::Ticks>>(left); } } } };
const _: () = { fn f() { implements!(world::PausedState: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Copy + Debug + PartialEq + Eq + std::hash::Hash + PartialOrd + Ord); } };

use fencepost::{world::Pending as _};
const _: () = { fn f(x: &world::Pending) { match x { world::Pending { pc, left, locals } => { is::<language::program::Pc>(pc); is::<language::program::Ticks>(left); is::<Vec<world::Held>>(locals); } } } };
const _: () = { fn f() { implements!(world::Pending: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug + PartialEq + Eq + std::hash::Hash); } };

use fencepost::{world::Reply as _};
const _: () = { fn f(x: &world::Reply) { match x {
    world::Reply::Yes { 0: x0 } => { is::<Vec<world::Held>>(x0); }
    world::Reply::No => {}
    world::Reply::Silence => {}
    world::Reply::Waits { 0: x0 } => { is::<world::Pending>(x0); }
} } };
const _: () = { fn f() { implements!(world::Reply: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug + PartialEq + Eq + std::hash::Hash); } };

use fencepost::{world::ServiceState as _};
const _: () = { fn f(x: &world::ServiceState) { match x { world::ServiceState { servers, shared, countdowns, faults_left } => { is::<Vec<Vec<world::Held>>>(servers); is::<Vec<world::Held>>(shared); is::<Vec<Option<language::program::Ticks>>>(countdowns); is::<Vec<language::program::Bound>>(faults_left); } } } };
const _: () = { fn f() { implements!(world::ServiceState: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug + PartialEq + Eq + std::hash::Hash); } };

use fencepost::{world::Shown as _, world::observation::Shown as _};
const _: () = { fn f(x: &world::Shown) { match x {
    world::Shown::None => {}
    world::Shown::YesNo { 0: x0 } => { is::<bool>(x0); }
    world::Shown::Number { 0: x0 } => { is::<i32>(x0); }
    world::Shown::Choice { 0: x0 } => { is::<u8>(x0); }
    world::Shown::Client { 0: x0 } => { is::<language::program::ClientId>(x0); }
    world::Shown::Server { 0: x0 } => { is::<language::program::ServerId>(x0); }
    world::Shown::Id { 0: x0 } => { is::<u16>(x0); }
    world::Shown::Counter { 0: x0 } => { is::<u16>(x0); }
    world::Shown::Timer { 0: x0 } => { is::<language::program::Ticks>(x0); }
    world::Shown::Snapshot { 0: x0 } => { is::<bool>(x0); }
    world::Shown::Whole => {}
} } };
const _: () = { fn f() { implements!(world::Shown: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Copy + Debug + PartialEq + Eq + std::hash::Hash); } };

use fencepost::{world::Stands as _};
const _: () = { fn f(x: &world::Stands) { match x {
    world::Stands::Away => {}
    world::Stands::Coming { 0: x0 } => { is::<language::program::Ticks>(x0); }
    world::Stands::Next { 0: x0 } => { is::<String>(x0); }
    world::Stands::Done => {}
} } };
const _: () = { fn f() { implements!(world::Stands: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug + PartialEq + Eq); } };

use fencepost::{world::State as _};
// EXCEPTION world::State: gains `timers`, for timed models.
const _: () = { fn f(x: &world::State) { match x { world::State { services, clients, nodes, threads, letters, paused, pauses_left, losses_left, down, crashes_left, partition, partitions_left, clocks, has_begun, .. } => { is::<Vec<world::ServiceState>>(services); is::<Vec<world::ClientState>>(clients); is::<Vec<Vec<world::Held>>>(nodes); is::<Vec<world::ThreadState>>(threads); is::<Vec<Vec<world::Letter>>>(letters); is::<Vec<world::PausedState>>(paused); is::<Vec<language::program::Bound>>(pauses_left); is::<Vec<language::program::Bound>>(losses_left); is::<Vec<language::program::Machine>>(down); is::<Vec<language::program::Bound>>(crashes_left); is::<Option<world::Partition>>(partition); is::<language::program::Bound>(partitions_left); is::<world::ClocksState>(clocks); is::<bool>(has_begun); } } } };
const _: () = { fn f(a: &world::State, b: language::program::Machine) -> bool { <world::State>::is_up(a, b) } };
const _: () = { fn f(a: &world::State, b: &language::program::Program, c: language::program::ThreadId) -> bool { <world::State>::is_due(a, b, c) } };
const _: () = { fn f(a: &world::State, b: &language::program::Program, c: language::program::Machine, d: language::program::Machine) -> bool { <world::State>::reaches(a, b, c, d) } };
const _: () = { fn f(a: &mut world::State, b: &language::program::Program, c: &mut [u16], d: &[search::rules::Meaning]) { <world::State>::rename(a, b, c, d) } };
const _: () = { fn f(a: &world::State, b: &language::program::Program, c: language::program::ThreadId) -> world::Stands { <world::State>::stands(a, b, c) } };
const _: () = { fn f(a: &world::State, b: &language::program::Program, c: language::program::ThreadId) -> Option<Option<language::program::Ticks>> { <world::State>::pause_of(a, b, c) } };
const _: () = { fn f<'s>(a: &'s world::State, b: language::beginning::Home) -> &'s [world::Held] { <world::State>::of(a, b) } };
const _: () = { fn f() { implements!(world::State: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug + PartialEq + Eq + std::hash::Hash); } };

use fencepost::{world::Stepped as _};
const _: () = { fn f(x: &world::Stepped) { match x { world::Stepped { state, faults, lagged, taken } => { is::<world::State>(state); is::<u32>(faults); is::<Option<language::program::ClassId>>(lagged); is::<world::Taken>(taken); } } } };
const _: () = { fn f() { implements!(world::Stepped: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug); } };

use fencepost::{world::Taken as _};
const _: () = { fn f(x: &world::Taken) { match x { world::Taken { lines, branches } => { is::<Vec<(language::program::CodeId, language::program::Pc)>>(lines); is::<Vec<(language::program::CodeId, language::program::Pc, bool)>>(branches); } } } };
const _: () = { fn f() { implements!(world::Taken: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug + Default + PartialEq + Eq); } };

use fencepost::{world::ThreadState as _};
const _: () = { fn f(x: &world::ThreadState) { match x { world::ThreadState { running, pc, left, acted, locals, call } => { is::<bool>(running); is::<language::program::Pc>(pc); is::<language::program::Ticks>(left); is::<bool>(acted); is::<Vec<world::Held>>(locals); is::<Option<world::CallState>>(call); } } } };
const _: () = { fn f() { implements!(world::ThreadState: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug + PartialEq + Eq + std::hash::Hash); } };

use fencepost::{world::Told as _};
const _: () = { fn f(x: &world::Told) { match x { world::Told { node, faults, marks, lagged, lines, branches } => { is::<world::Node>(node); is::<u32>(faults); is::<u32>(marks); is::<Option<language::program::ClassId>>(lagged); is::<Vec<(language::program::CodeId, language::program::Pc)>>(lines); is::<Vec<(language::program::CodeId, language::program::Pc, bool)>>(branches); } } } };
const _: () = { fn f() { implements!(world::Told: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug); } };

use fencepost::{world::Values as _, world::observation::Values as _};
const _: () = { fn f(x: &world::Values) { is::<smallvec::SmallVec<[world::Shown; 2]>>(x); } };

use fencepost::{world::Way as _};
const _: () = { fn f(x: &world::Way) { match x {
    world::Way::Asks { left, locals } => { is::<language::program::Ticks>(left); is::<Vec<world::Held>>(locals); }
    world::Way::Works { 0: x0 } => { is::<world::Pending>(x0); }
    world::Way::Answers { left, values } => { is::<language::program::Ticks>(left); is::<Option<Vec<world::Held>>>(values); }
    world::Way::Answered { 0: x0 } => { is::<Option<Vec<world::Held>>>(x0); }
    world::Way::Lost => {}
} } };
const _: () = { fn f() { implements!(world::Way: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug + PartialEq + Eq + std::hash::Hash); } };

use fencepost::{world::World as _};
const _: () = { fn f(x: &world::World) { match x { world::World { program, keeps_everything } => { is::<std::sync::Arc<language::program::Program>>(program); is::<bool>(keeps_everything); } } } };
const _: () = { fn f(a: &world::World) -> world::State { <world::World>::initial(a) } };
const _: () = { fn f(a: &world::World, b: &world::State, c: &[u16]) -> Vec<world::Event> { <world::World>::events(a, b, c) } };
const _: () = { fn f(a: &world::World, b: &world::State, c: &world::Event, d: &[u16], e: &mut Vec<world::Observation>) -> Result<world::Stepped, world::ModelError> { <world::World>::apply(a, b, c, d, e) } };
const _: () = { fn f(a: &std::sync::Arc<language::program::Program>) -> world::World { <world::World>::new(a) } };
const _: () = { fn f() { implements!(world::World: Send + Sync + Unpin + UnwindSafe + RefUnwindSafe + Clone + Debug); } };

use fencepost::{world::event as _};

use fencepost::{world::observation as _};
