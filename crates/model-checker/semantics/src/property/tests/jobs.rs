//! Tests that `duplicate-effect` tracks every value of a job expression, or reports that it cannot.

use fencepost_language::program::{Base, ClassId, Expr, Literal, ServiceId, Type};

use super::*;
use crate::interpreter::ObservedValue as Job;
use crate::property::fixtures::{Small, binary, load, number, place, range, unknown};

fn paying_for(jobs: &[Expr]) -> Program {
    let worker = jobs
        .iter()
        .map(|it| Instruction::Effect(0, Some(it.clone())))
        .collect();
    Small {
        worker,
        ..Small::default()
    }
    .program()
}

fn is_tracked(program: &Program, job: Job) -> bool {
    let paid = Observation::Effect {
        thread: thread_of(A),
        effect: 0,
        job,
    };
    violated_in(program, &[paid.clone(), paid]) == ["duplicate-effect"]
}

fn choice(word: &str, optional: bool) -> Type {
    Type::Choice {
        words: vec![word.into()],
        optional,
    }
}

#[test]
fn every_form_of_job_is_tracked() {
    let queue = || place(Base::Local(0), Type::Queue(range(1, 2).into(), 3));
    let cases = [
        (Expr::Value(Literal::None), Job::None),
        (Expr::Value(Literal::YesNo(true)), Job::YesNo(true)),
        (Expr::Value(Literal::Choice(2)), Job::Choice(2)),
        (Expr::Value(Literal::Client(B)), Job::Client(B)),
        (Expr::MeClient, Job::Client(A)),
        (unknown(), Job::YesNo(false)),
        (
            Expr::Choose(unknown().into(), number(3).into(), number(7).into()),
            Job::Number(7),
        ),
        (Expr::First(queue(), None), Job::Number(2)),
        (Expr::Pick(queue(), None), Job::None),
        (Expr::LengthOf(queue()), Job::Number(3)),
        (
            binary(Expr::Plus, load(range(2, 4)), number(3)),
            Job::Number(7),
        ),
        (
            binary(Expr::Minus, number(1), load(range(2, 4))),
            Job::Number(-3),
        ),
        (load(range(0, 1023)), Job::Number(1023)),
        (
            load(Type::Number {
                low: 0,
                high: 1,
                optional: true,
            }),
            Job::None,
        ),
        (load(choice("red", true)), Job::None),
    ];
    for (expr, job) in cases {
        let program = paying_for(&[expr]);
        assert!(!Property::has_untracked_jobs(&program), "{job:?}");
        assert!(is_tracked(&program, job), "{job:?}");
    }
    assert!(Property::has_untracked_jobs(&paying_for(&[load(range(
        0, 1024
    ))])));
}

#[test]
fn values_of_different_types_are_distinct_jobs() {
    for (one, same, other, job) in [
        (
            choice("red", false),
            choice("red", true),
            choice("blue", false),
            Job::Choice(0),
        ),
        (
            Type::Server(ServiceId(0)),
            Type::Server(ServiceId(0)),
            Type::Server(ServiceId(1)),
            Job::Server(0),
        ),
        (
            Type::Counter(ClassId(0)),
            Type::Counter(ClassId(0)),
            Type::Counter(ClassId(1)),
            Job::Counter(1),
        ),
    ] {
        let uniform = paying_for(&[load(one.clone()), load(same)]);
        assert!(is_tracked(&uniform, job) && !Property::has_untracked_jobs(&uniform));
        let mixed = paying_for(&[load(other), load(one)]);
        assert!(!is_tracked(&mixed, job) && Property::has_untracked_jobs(&mixed));
    }
}

#[test]
fn none_no_and_yes_are_distinct_jobs() {
    let program = paying_for(&[Expr::Value(Literal::None), unknown()]);
    let monitors = Monitors::new(&program, [Property::DuplicateEffect].into_iter().collect());
    let mut memory = monitors.initial();
    for job in [Job::None, Job::YesNo(false), Job::YesNo(true)] {
        let paid = Observation::Effect {
            thread: thread_of(A),
            effect: 0,
            job,
        };
        assert!(monitors.observe(&mut memory, &paid).violated.is_empty());
    }
}
