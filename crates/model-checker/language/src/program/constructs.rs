//! [`Construct`]: the parts of the language, and the faults, that a program uses.
//!
//! An *abstraction* is a simpler version of a model that is cheaper to search, such as the model without its timing. It is *sound*
//! if a proof for the simpler version also holds for the model. A *grant* is a server's record that a client has a lock, and a *rule*
//! is a `when` block that a server runs by itself. The *adversary* is the list of the faults that the model allows.
//!
//! An abstraction is sound only for the constructs that its argument covers, so each abstraction lists the constructs
//! that it accepts. The patterns in this file name every variant and every field. A new instruction, expression, fault
//! or setting therefore does not compile until it is classified here, and a new construct does not compile until every
//! abstraction accepts or refuses it. Do not add a wildcard arm or `..` to these patterns.

use std::collections::BTreeSet;

use crate::program::faults::FaultKind;
use crate::program::{
    Adversary, Call, CallTarget, ClientKind, CodeId, Delay, Expr, Instruction, InternalAction,
    Literal, Program, Service, Type,
};

/// Defines the enum together with the list of its variants, so that the list cannot miss a variant.
macro_rules! constructs {
    ($($(#[$doc:meta])* $name:ident,)*) => {
        /// A feature of a model that an abstraction has to preserve. Assignments, arithmetic, collections and control
        /// flow are not constructs, because they take no time and every abstraction keeps them.
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
        pub enum Construct {
            $($(#[$doc])* $name,)*
        }

        impl Construct {
            /// Every construct.
            pub const ALL: &[Construct] = &[$(Construct::$name),*];
        }
    };
}

constructs! {
    /// `either`, or `any` in an expression.
    Choice,
    /// `raise` or `fresh id`, whose values the search renames.
    RenamedValue,
    /// A read, write, snapshot or version of protected data.
    DataAccess,
    /// `effect`.
    Effect,

    /// A grant that lasts until it is released.
    GrantWithoutLease,
    /// A grant with `for`.
    Lease,
    /// A lease with `promised`.
    ShorterPromise,
    /// A grant with `copy of`.
    ReplicatedGrant,
    /// `revoke`, or the assignment of `nobody` to a grant.
    Release,
    /// `want`, `hold`, `drop` or `under`.
    Hold,
    /// `hold while`.
    TimedHold,
    /// Several threads of one client compete for a lock.
    Contenders,

    /// The start of a timer, or a test of whether it runs.
    Timer,
    /// The assignment of a timer to another timer that is long enough for it.
    TimerCopy,
    /// Any other use of a timer as a value, for example as an argument.
    TimerValue,
    /// `left of`.
    TimeLeft,
    /// `now`.
    ClockReading,
    /// A duration that is not a constant.
    ComputedDuration,

    /// `wait d` or `wait a..b` in a thread.
    BoundedWait,
    /// `wait any` or `wait a..any` in a thread.
    UnboundedWait,
    /// `wait until` in a thread.
    WaitUntil,
    /// The start or stop of another thread, or a test of whether it runs.
    ThreadControl,
    /// `pace = "any"`.
    AnyPace,
    /// `pace = "lockstep"`.
    LockstepPace,
    /// Several clients on one node.
    SharedNode,

    /// A call that waits for its answer.
    Call,
    /// A call with `within`.
    Timeout,
    /// `call timed out` or `call was refused`.
    FailureTest,
    /// A call or `send` that can address several servers.
    Broadcast,
    /// `send` in a client.
    Send,
    /// `send` in an operation.
    ServerSend,
    /// `no answer`.
    NoAnswer,
    /// `wait` with a duration in an operation.
    OperationWait,
    /// `wait until` in an operation.
    OperationWaitUntil,
    /// An operation that both waits and has a loop.
    WaitingLoop,

    /// `notify`.
    Notice,
    /// `notify` with `within`.
    DelayedNotice,
    /// `await`.
    Await,
    /// `await` with `within`.
    AwaitTimeout,
    /// `on notice`.
    Handler,
    /// A call or `send` in a handler.
    HandlerCall,

    /// A `when` rule without `within`.
    UrgentRule,
    /// A `when` rule with `within`.
    RuleWithDeadline,
    /// A rule that reads a timer.
    TimerInRule,
    /// Rules that may keep enabling each other forever, and so may prevent time from passing.
    RuleCycle,
    /// `action`.
    Action,
    /// `is up` or `is down`.
    FailureDetector,
    /// `shared` variables.
    SharedState,
    /// `on restart`.
    RestartHandler,

    /// A `fault` block that the adversary enables.
    DeclaredFault,
    /// A pause.
    Pause,
    /// A pause with a `length`.
    BoundedPause,
    /// A machine that stays down for a while.
    Crash,
    /// A machine that restarts, immediately or after a crash.
    Restart,
    /// A partition.
    Partition,
    /// A partition with a `length`.
    BoundedPartition,
    /// A lost request.
    LostRequest,
    /// A lost answer.
    LostAnswer,
    /// A request that is delivered twice.
    Duplicate,
    /// A message delay.
    MessageDelay,
    /// `delay = "any"`.
    UnboundedDelay,
    /// Requests that overtake each other.
    Reordering,
    /// `under-way`, which limits the number of messages in flight on a connection.
    InFlightBound,
    /// A machine whose clock can differ from true time in any way.
    SeparateClock,
    /// A clock with an offset.
    ClockOffset,
    /// A clock with a rate.
    ClockDrift,
    /// A clock that jumps.
    ClockJump,
}

/// A set of constructs.
pub type Constructs = BTreeSet<Construct>;

/// Whether an abstraction accepts a construct in a program that uses the given set of constructs.
pub type Accepts = fn(Construct, &Constructs) -> bool;

/// Whether an abstraction accepts a program that uses these constructs.
#[must_use]
pub fn accepts_all(accepts: Accepts, used: &Constructs) -> bool {
    used.iter().all(|construct| accepts(*construct, used))
}

impl Program {
    /// The constructs that the program uses.
    #[must_use]
    pub fn constructs(&self) -> Constructs {
        let Program {
            services,
            clients,
            kinds,
            nodes,
            codes,
            adversary,
            network,
            annotations,
            // These fields describe what the instructions refer to.
            threads: _,
            locks: _,
            sharing: _,
            data: _,
            notices: _,
            effects: _,
            classes: _,
            // These fields describe the search and its report, so each abstraction examines them itself.
            timing: _,
            properties: _,
            mode: _,
            parameter_uses: _,
            storage: _,
        } = self;
        let mut used = Collector::default();
        let in_services = BTreeSet::<CodeId>::from_iter(services.iter().flat_map(Service::codes));
        for (id, code) in codes.iter_enumerated() {
            for line in &code.lines {
                used.line(line, in_services.contains(&id));
            }
        }
        services.iter().for_each(|service| used.service(service));
        kinds.iter().for_each(|kind| used.client(kind));
        used.adversary(adversary);
        for delay in network.delays.iter().flatten() {
            used.delay(delay);
        }
        for (kind, targets) in self.faults() {
            used.add_if(targets.iter().any(|target| target.is_on), of_fault(kind));
        }
        used.add_if(nodes.len() < clients.len(), Construct::SharedNode);
        used.add_if(!annotations.contenders.is_empty(), Construct::Contenders);
        used.add_if(self.has_call_in_handler(), Construct::HandlerCall);
        used.add_if(self.has_waiting_loop(), Construct::WaitingLoop);
        used.add_if(self.rules_read_timer(), Construct::TimerInRule);
        used.add_if(!self.rules_terminate(), Construct::RuleCycle);
        used.0
    }
}

fn of_fault(kind: FaultKind) -> Construct {
    match kind {
        FaultKind::Declared => Construct::DeclaredFault,
        FaultKind::Pause => Construct::Pause,
        FaultKind::Crash => Construct::Crash,
        FaultKind::Restart => Construct::Restart,
        FaultKind::Partition => Construct::Partition,
        FaultKind::Duplicate => Construct::Duplicate,
        FaultKind::LostAnswer => Construct::LostAnswer,
        FaultKind::LostRequest => Construct::LostRequest,
        FaultKind::ClockJump => Construct::ClockJump,
        FaultKind::Reordering => Construct::Reordering,
        FaultKind::ClockOffset => Construct::ClockOffset,
        FaultKind::ClockDrift => Construct::ClockDrift,
        FaultKind::MessageDelay => Construct::MessageDelay,
    }
}

/// The constructs that have been found so far.
#[derive(Default)]
struct Collector(Constructs);

impl Collector {
    fn add(&mut self, construct: Construct) {
        self.0.insert(construct);
    }

    fn add_if(&mut self, is_used: bool, construct: Construct) {
        self.0.extend(is_used.then_some(construct));
    }

    fn durations<'a>(&mut self, durations: impl IntoIterator<Item = &'a Expr>) {
        for duration in durations {
            let is_constant = matches!(duration, Expr::Value(Literal::Number(_)));
            self.add_if(!is_constant, Construct::ComputedDuration);
        }
    }

    fn line(&mut self, line: &Instruction, is_in_service: bool) {
        let copied = copied_timer(line);
        for expr in line.expressions() {
            match copied {
                Some(timer) if std::ptr::eq(timer, expr) => self.add(Construct::TimerCopy),
                Some(_) | None => self.expression(expr),
            }
        }
        match line {
            Instruction::Step
            | Instruction::Jump(_)
            | Instruction::Branch(_, _)
            | Instruction::Push(_, _)
            | Instruction::Remove(_, _)
            | Instruction::Refuse
            | Instruction::Return(_)
            | Instruction::NextTick
            | Instruction::Stop
            | Instruction::End => {}
            Instruction::Set(place, _) => {
                let is_grant = matches!(place.ty, Type::Grant(_));
                self.add_if(is_grant, Construct::GrantWithoutLease);
            }
            Instruction::Grant {
                place: _,
                to: _,
                length,
                promised,
                joins,
            } => {
                self.add_if(length.is_none(), Construct::GrantWithoutLease);
                self.add_if(length.is_some(), Construct::Lease);
                self.add_if(promised.is_some(), Construct::ShorterPromise);
                self.add_if(*joins, Construct::ReplicatedGrant);
                self.durations(length.iter().chain(promised));
            }
            Instruction::Clear(_) | Instruction::Revoke(_) => self.add(Construct::Release),
            Instruction::Either(_) => self.add(Construct::Choice),
            Instruction::Raise(_) => self.add(Construct::RenamedValue),
            Instruction::Read(_) | Instruction::Write(_, _) | Instruction::Serve(_) => {
                self.add(Construct::DataAccess);
            }
            Instruction::Effect(_, _) => self.add(Construct::Effect),
            Instruction::NoAnswer => self.add(Construct::NoAnswer),
            Instruction::StartTimer(_, length) => {
                self.add(Construct::Timer);
                self.durations([length]);
            }
            Instruction::Call(call) => self.call(Construct::Call, call),
            Instruction::Send(call) if is_in_service => self.call(Construct::ServerSend, call),
            Instruction::Send(call) => self.call(Construct::Send, call),
            Instruction::Notify {
                client: _,
                notice: _,
                value: _,
                within,
            } => {
                self.add(Construct::Notice);
                self.add_if(*within > 0, Construct::DelayedNotice);
            }
            Instruction::Await {
                notice: _,
                into: _,
                within,
            } => {
                self.add(Construct::Await);
                self.add_if(within.is_some(), Construct::AwaitTimeout);
                self.durations(within);
            }
            Instruction::Wait { least, most } => {
                self.add(match most {
                    _ if is_in_service => Construct::OperationWait,
                    Some(_) => Construct::BoundedWait,
                    None => Construct::UnboundedWait,
                });
                self.durations([least].into_iter().chain(most));
            }
            Instruction::WaitAny if is_in_service => self.add(Construct::OperationWait),
            Instruction::WaitAny => self.add(Construct::UnboundedWait),
            Instruction::WaitUntil(_) if is_in_service => self.add(Construct::OperationWaitUntil),
            Instruction::WaitUntil(_) => self.add(Construct::WaitUntil),
            Instruction::Want(_) | Instruction::Under(_) | Instruction::Drop(_) => {
                self.add(Construct::Hold);
            }
            Instruction::Hold {
                lock: _,
                while_,
                with: _,
            } => {
                self.add(Construct::Hold);
                self.add_if(while_.is_some(), Construct::TimedHold);
            }
            Instruction::StartThread(_) | Instruction::StopThread(_) => {
                self.add(Construct::ThreadControl);
            }
        }
    }

    fn call(&mut self, construct: Construct, call: &Call) {
        let Call {
            service: _,
            operation: _,
            args: _,
            to,
            enough: _,
            answer: _,
            results: _,
            failure,
            within,
        } = call;
        self.add(construct);
        match to {
            CallTarget::One(_) => {}
            CallTarget::AnyOne => self.add(Construct::Choice),
            CallTarget::All | CallTarget::Others | CallTarget::Those(_, _) => {
                self.add(Construct::Broadcast);
            }
        }
        self.add_if(failure.is_some(), Construct::FailureTest);
        self.add_if(within.is_some(), Construct::Timeout);
        self.durations(within);
    }

    /// Classifies an expression without its subexpressions.
    fn expression(&mut self, expr: &Expr) {
        match expr {
            Expr::IsRunning(_) => return self.add(Construct::Timer),
            Expr::LeftOf(_) => return self.add(Construct::TimeLeft),
            Expr::Now => self.add(Construct::ClockReading),
            Expr::VersionOf(_) | Expr::SnapshotOf(_) => self.add(Construct::DataAccess),
            Expr::IsStopped(_) => self.add(Construct::ThreadControl),
            Expr::IsUp(_) => self.add(Construct::FailureDetector),
            Expr::Pick(_, _) | Expr::AnyOf(_, _) => self.add(Construct::Choice),
            Expr::FreshId => self.add(Construct::RenamedValue),
            Expr::Value(_)
            | Expr::Load(_)
            | Expr::Caller
            | Expr::MeClient
            | Expr::MeServer
            | Expr::Not(_)
            | Expr::And(_, _)
            | Expr::Or(_, _)
            | Expr::Is(_, _)
            | Expr::Less(_, _)
            | Expr::Plus(_, _)
            | Expr::Minus(_, _)
            | Expr::Choose(_, _, _)
            | Expr::LengthOf(_)
            | Expr::In(_, _)
            | Expr::First(_, _)
            | Expr::Record(_) => {}
        }
        self.add_if(expr.takes_timer(), Construct::TimerValue);
    }

    fn condition(&mut self, condition: &Expr) {
        for expr in condition.subexpressions() {
            self.expression(expr);
        }
    }

    fn service(&mut self, service: &Service) {
        let Service {
            name: _,
            servers: _,
            state: _,
            shared,
            operations: _,
            acts,
            faults,
            on_restart,
        } = service;
        self.add_if(!shared.is_empty(), Construct::SharedState);
        self.add_if(on_restart.is_some(), Construct::RestartHandler);
        for condition in faults.iter().filter_map(|fault| fault.condition.as_ref()) {
            self.condition(condition);
        }
        for action in acts {
            let InternalAction {
                name: _,
                binders: _,
                of_each_server: _,
                is_optional,
                condition,
                within,
                code: _,
                span: _,
            } = action;
            self.add(match within {
                _ if *is_optional => Construct::Action,
                0 => Construct::UrgentRule,
                1.. => Construct::RuleWithDeadline,
            });
            self.condition(condition);
        }
    }

    fn client(&mut self, kind: &ClientKind) {
        let ClientKind {
            name: _,
            state: _,
            handlers,
            any_pace,
            is_lockstep,
            threads: _,
            on_restart,
        } = kind;
        self.add_if(!handlers.is_empty(), Construct::Handler);
        self.add_if(*any_pace, Construct::AnyPace);
        self.add_if(*is_lockstep, Construct::LockstepPace);
        self.add_if(on_restart.is_some(), Construct::RestartHandler);
    }

    /// Adds the details that the list of [faults](Program::faults) does not have.
    fn adversary(&mut self, adversary: &Adversary) {
        let Adversary {
            pauses,
            losses: _,
            crashes: _,
            partition: _,
            clocks,
        } = adversary;
        let has_bounded_pause = pauses.iter().any(|rule| rule.length.is_some());
        self.add_if(has_bounded_pause, Construct::BoundedPause);
        let partition = adversary.partitions();
        let has_bounded_partition = partition.is_some_and(|rule| rule.length.is_some());
        self.add_if(has_bounded_partition, Construct::BoundedPartition);
        self.add_if(!clocks.all.is_empty(), Construct::SeparateClock);
    }

    fn delay(&mut self, delay: &Delay) {
        let Delay {
            least: _,
            most: _,
            endless,
            reorders: _,
            under_way,
        } = delay;
        self.add_if(*endless, Construct::UnboundedDelay);
        self.add_if(under_way.is_some(), Construct::InFlightBound);
    }
}

/// If a line assigns one timer to another, returns the assigned expression, unless the source timer can be too long for the target.
fn copied_timer(line: &Instruction) -> Option<&Expr> {
    let Instruction::Set(target, value @ Expr::Load(source)) = line else {
        return None;
    };
    matches!((&source.ty, &target.ty), (Type::Timer(longest), Type::Timer(room)) if longest <= room)
        .then_some(value)
}
