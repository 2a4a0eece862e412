//! Limits the number of initial states that `= any` declarations produce.

use super::diagnostics::Report;
use super::env::{Env, VariableEnv, beginnings, declared, members};
use super::size::owners;
use crate::document::wording::quoted;
use crate::program::{Literal, Type};

/// All initial states are explored.
const MOST_WAYS: usize = 65_536;

/// Reports the variable that exceeds the limit.
pub(super) fn too_many(env: &Env<'_>, report: &mut Report) {
    let mut ways = 1usize;
    for (source, variable, declared) in declared(env) {
        for _ in 0..owners(env, &variable) {
            ways = ways.saturating_mul(ways_of(env, &declared.ty, &declared.initial));
        }
        if ways > MOST_WAYS {
            report.source = Some(source);
            too_many_with(declared, report);
            return;
        }
    }
}

fn too_many_with(declared: &VariableEnv, report: &mut Report) {
    let title = format!(
        "with {} there are more than {MOST_WAYS} ways to begin",
        quoted(&declared.name)
    );
    report
        .error(&declared.span, title)
        .note("each is explored; every server and every client has its own variables")
        .help("let fewer variables begin with any value, or give them fewer values");
}

fn ways_of(env: &Env<'_>, ty: &Type, initial: &Literal) -> usize {
    match (ty, initial) {
        (Type::Table(domain, of), Literal::Each(each)) => {
            let exponent = u32::try_from(members(env, domain)).unwrap_or(u32::MAX);
            ways_of(env, of, each).saturating_pow(exponent)
        }
        (ty, Literal::Any) => beginnings(env, ty).unwrap_or(1),
        _ => 1,
    }
}
