//! Limits the number of initial states that `= any` declarations produce.
//!
//! A variable that is declared with `= any` can start with any value of its type, and the search begins from every combination of
//! these values. Each server or client that *owns* a copy of the variable multiplies the number of combinations.

use fencepost_document::wording::quoted;

use super::diagnostics::Diagnostics;
use super::env::{Env, VariableEnv, declared, initial_value_count, members};
use super::size::owners;
use crate::program::{Literal, Type};

/// The most initial states that a model can have. There is a limit because the search explores all of them.
const MAX_INITIAL_STATES: usize = 65_536;

/// Reports an error at the first variable with which the number of initial states exceeds the limit.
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
        .note(
            "Fencepost explores every combination of initial values, and each server and each \
             client has its own copy of its variables",
        )
        .help("use `= any` on fewer variables, or give them fewer values");
}

/// The number of values with which one copy of a variable can start. The entries of a table start independently of each other.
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
