//! Tests of the control-flow analyses on short instruction sequences.

use fencepost_language::program::Instruction::*;
use fencepost_language::program::{Expr, LockId, PathStep, Place};

use super::*;
use crate::property::control_flow::can_clear_others;
use crate::property::fixtures::{binary, code, grant, owner, owner_is, unknown};

fn is_want(line: &Instruction) -> bool {
    *line == Want(LockId(0))
}

#[test]
fn an_instruction_executes_twice_only_if_one_path_has_both() {
    let twice = |lines| can_execute_twice(&code("", lines), is_want);
    assert!(twice(vec![
        Want(LockId(0)),
        Either(vec![2, 3]),
        End,
        Want(LockId(0))
    ]));
    assert!(!twice(vec![
        Either(vec![1, 3]),
        Want(LockId(0)),
        End,
        Want(LockId(0))
    ]));
}

fn is_unchecked(lines: Vec<Instruction>) -> bool {
    can_clear_others(&code("", lines), Uses::cleared)
}

#[test]
fn an_owner_check_protects_only_the_branch_that_implies_it() {
    let owns = || owner_is(Expr::Caller);
    let lacks = || Expr::Not(owns().into());
    // Each condition, with the result that implies ownership.
    for (condition, safe) in [
        (owns(), Some(true)),
        (lacks(), Some(false)),
        (
            binary(Expr::Is, Expr::Caller, Expr::Load(owner())),
            Some(true),
        ),
        (binary(Expr::And, unknown(), owns()), Some(true)),
        (binary(Expr::Or, unknown(), lacks()), Some(false)),
        (binary(Expr::Or, unknown(), owns()), None),
        (owner_is(unknown()), None),
        (binary(Expr::Is, Expr::Caller, unknown()), None),
    ] {
        let branch = || Branch(condition.clone(), 3);
        assert_eq!(
            is_unchecked(vec![branch(), Clear(owner()), End, End]),
            safe != Some(true),
            "{condition:?}"
        );
        assert_eq!(
            is_unchecked(vec![branch(), Step, End, Clear(owner())]),
            safe != Some(false),
            "{condition:?}"
        );
    }
}

#[test]
fn an_owner_check_can_be_ineffective() {
    let check = |otherwise| Branch(owner_is(Expr::Caller), otherwise);
    assert!(
        is_unchecked(vec![check(1), Clear(owner())]),
        "an empty body"
    );
    assert!(is_unchecked(vec![check(3), grant(), Clear(owner()), End]));
    assert!(!is_unchecked(vec![
        check(2),
        fixtures::grant_to(unknown()),
        End
    ]));
    let part = Place {
        path: vec![PathStep::Field(0)],
        ..owner()
    };
    let owns_part = binary(Expr::Is, Expr::Load(part.clone()), Expr::Caller);
    assert!(is_unchecked(vec![Branch(owns_part, 2), Clear(part), End]));
}
