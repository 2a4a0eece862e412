//! Random models execute every construct of a program and every kind of event.

use std::collections::BTreeSet;
use std::sync::Arc;

use fencepost_language::program::PauseTarget;
use fencepost_language::program::{
    Base, Basis, CallTarget, Expr, Instruction, LossKind, PathStep, Program, ReplyMode, Snapshot,
    Type,
};
use fencepost_semantics::interpreter::{Event, Product};
use fencepost_semantics::property::CheckSet;
use fencepost_test_support::random_model;
use fencepost_test_support::rng::Rng;

use super::load;

const LABEL_WITHOUT_TIME: &str = "a label that takes no time";

trait Variant {
    fn name(&self) -> &'static str;
}

/// Names the variants of enums, and lists them in `VARIANTS`. A variant that is left out does not compile.
macro_rules! variants {
    ($($ty:ident: $($variant:ident)*;)*) => {
        const VARIANTS: &[&str] = &[$($(concat!(stringify!($ty), "::", stringify!($variant)),)*)*];
        $(impl Variant for $ty {
            fn name(&self) -> &'static str {
                match self {
                    $($ty::$variant { .. } => concat!(stringify!($ty), "::", stringify!($variant)),)*
                }
            }
        })*
    };
}

variants! {
    Instruction: Step Jump Branch Either Set Grant Clear Revoke Raise StartTimer Push Remove Read Write Refuse
        NoAnswer Return Call Send Notify Await Wait WaitUntil WaitAny NextTick Want Under Hold Drop Serve Effect
        StartThread StopThread Stop End;
    Expr: Value Load Caller MeClient MeServer Now Not And Or Is Less Plus Minus Choose IsRunning LeftOf VersionOf
        SnapshotOf IsStopped IsUp LengthOf In First Pick AnyOf FreshId Record;
    Type: YesNo Number Duration Choice Client Server Id Counter Timer Instant Queue Set Record Table Grant Data Copy Version;
    Base: Server Shared Client Node Local;
    PathStep: Index Field;
    CallTarget: One AnyOne All Others Those;
    ReplyMode: YesNo Value Highest Lowest Count Same Each;
    Basis: LastRead Copy Blind;
    Snapshot: LastRead Copy;
    Event: Resume Act Pause Proceed Deliver Handle Arrive Serve Fault Recover Restart Crash Part Heal Begin Jump Tick Time;
    PauseTarget: Node Client Thread;
    LossKind: Request Answer Nothing;
}

fn of_instruction(instruction: &Instruction) -> Vec<&'static str> {
    let mut names = vec![instruction.name()];
    match instruction {
        Instruction::Call(call) | Instruction::Send(call) => {
            names.extend([call.to.name(), call.answer.name()]);
        }
        Instruction::Write(_, basis) => names.push(basis.name()),
        Instruction::Serve(snapshot) => names.push(snapshot.name()),
        _ => {}
    }
    for expr in instruction.expressions() {
        names.push(expr.name());
        if let Expr::Load(place) = expr {
            names.push(place.base.name());
            names.extend(place.path.iter().map(Variant::name));
        }
    }
    names
}

/// The types of the variables and the kinds of message faults.
fn declared(program: &Program) -> impl Iterator<Item = &'static str> {
    let of_services = program.services.iter().flat_map(|it| &it.state);
    let locals = program.codes.iter().flat_map(|it| &it.locals);
    let types = of_services.chain(locals).map(|it| it.ty.name());
    types.chain(program.adversary.losses.iter().map(|it| it.what.name()))
}

/// The events and constructs on one random walk.
fn executed(program: &Arc<Program>, rng: &mut Rng) -> Vec<&'static str> {
    let product = Product::new(program, CheckSet::EMPTY);
    let (mut state, mut names) = (product.initial(), Vec::new());
    for _ in 0..40 {
        let events = product.events(&state);
        if events.is_empty() {
            break;
        }
        let event = rng.one(&events);
        let Ok(step) = product.told(&state, &event) else {
            break;
        };
        names.push(event.name());
        if let Event::Pause(target) = &event {
            names.push(target.name());
        }
        if product.continues(&state, &event) {
            names.push(LABEL_WITHOUT_TIME);
        }
        for (code, pc) in step.lines {
            names.extend(of_instruction(&program.codes[code].lines[usize::from(pc)]));
        }
        state = step.node;
    }
    names
}

/// These seeds assign a local before a data flow that binds a variable.
#[test]
fn a_bound_variable_shadows_no_local() {
    for text in [random_model::text(618), random_model::timed(618)] {
        assert!(text.contains("retried = any") && text.contains("-found = any"));
        load(&text).expect(&text);
    }
}

#[test]
#[ignore = "slow"]
fn random_models_execute_every_construct() {
    let mut missing: BTreeSet<_> = VARIANTS
        .iter()
        .copied()
        // Timed programs are not compiled.
        .filter(|name| !["Type::Duration", "Event::Time"].contains(name))
        .chain([LABEL_WITHOUT_TIME])
        .collect();
    for seed in 0..300 {
        let text = random_model::text(seed);
        let program = load(&text).expect(&text);
        for name in declared(&program).chain(executed(&program, &mut Rng::new(seed))) {
            missing.remove(name);
        }
        if missing.is_empty() {
            return;
        }
    }
    panic!("no random model has {missing:?}");
}
