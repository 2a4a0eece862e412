//! Limits the number of initial states that `= any` declarations produce.

use fencepost_document::wording::quoted;

use super::diagnostics::Diagnostics;
use super::env::{Env, VariableEnv, declared, initial_value_count, members};
use super::size::owners;
use crate::program::{Literal, Type};

/// All initial states are explored.
const MAX_INITIAL_STATES: usize = 65_536;

/// Reports the variable that exceeds the limit.
pub(super) fn too_many(env: &Env<'_>, report: &mut Diagnostics) {
    let mut count = 1usize;
    for (source, variable, declared) in declared(env) {
        for _ in 0..owners(env, &variable) {
            count = count.saturating_mul(initial_states(env, &declared.ty, &declared.initial));
        }
        if count > MAX_INITIAL_STATES {
            report.source = Some(source);
            too_many_with(declared, report);
            return;
        }
    }
}

fn too_many_with(declared: &VariableEnv, report: &mut Diagnostics) {
    let title = format!(
        "{} gives the model more than {MAX_INITIAL_STATES} initial states",
        quoted(&declared.name)
    );
    report
        .error(&declared.span, title)
        .note("Fencepost explores every combination of initial values, and each server and each \
             client has its own copy of its variables")
        .help("use `= any` on fewer variables, or give them fewer values");
}

fn initial_states(env: &Env<'_>, ty: &Type, initial: &Literal) -> usize {
    match (ty, initial) {
        (Type::Table(domain, of), Literal::Each(each)) => {
            let exponent = u32::try_from(members(env, domain)).unwrap_or(u32::MAX);
            initial_states(env, of, each).saturating_pow(exponent)
        }
        (ty, Literal::Any) => initial_value_count(env, ty).unwrap_or(1),
        _ => 1,
    }
}
