//! Compiles only while each name that the user docs show exists, in its own crate and in the root.

#![allow(dead_code, reason = "type-checked and never run")]

use std::fmt::Display;
use std::process::ExitCode;
use std::sync::Arc;
use std::sync::atomic::AtomicBool;
use std::time::Duration;

use stateright::actor::Id;

macro_rules! checker_names {
    ($($library:ident)::+) => {
        use $($library)::+::{
            Checker, Clients, Counterexample, Error, ErrorKind, Level, Property, PropertyId, Report,
            TraceFormat, Verdict,
        };

        use super::*;

        fn checker(flag: Arc<AtomicBool>) -> Result<Report, Error> {
            let _: Vec<&'static str> = Checker::catalogue().collect();
            let _: Checker = Checker::from_file("lock.toml")?;
            let _: Checker = Checker::from_toml("lock.toml", "")?;
            let checker = Checker::from_catalogue("study-guide")?
                .variant("fenced")
                .set("resource.fencing", "reads")
                .set("lock.ttl", 4)
                .clients(3)
                .clients(Clients::Exactly(3))
                .clients(Clients::Any)
                .property(Property::LostUpdate)
                .property("starvation")
                .threads(2)
                .max_states(1000)
                .max_memory(1000)
                .timeout(Duration::ZERO)
                .cancel_on(flag);
            let _: Vec<&str> = checker.variants().collect();
            let _: Vec<Report> = checker.run_variants()?;
            checker.run()
        }

        fn report(report: &Report, property: Property) -> Result<[String; 4], Error> {
            report.assert_proved(property);
            report.assert_holds("starvation");
            let _: Counterexample<'_> = report.assert_violated(property);
            report.assert_passed();
            let _: bool = report.passed();
            let _: Verdict = report.verdict(property);
            let _: Vec<(PropertyId, Verdict)> = report.verdicts().collect();
            let _: Option<Clients> = report.clients(property);
            let _: Option<Counterexample<'_>> = report.counterexample(property);
            let _: Option<&str> = report.variant();
            let _: [usize; 2] = [report.states(), report.transitions()];
            Ok([report.to_json()?, report.to_junit()?, report.to_html()?, report.to_string()])
        }

        fn counterexample(found: &Counterexample<'_>) -> Result<String, Error> {
            let _: Vec<String> = found.steps().collect();
            let _: Option<usize> = found.cycle_start();
            let _: [String; 3] = [found.faults(), found.explanation(), found.to_string()];
            found.render(TraceFormat::Svg)
        }

        fn verdicts(reason: &str) -> [bool; 8] {
            [
                Verdict::Proved,
                Verdict::ProvedWithin(vec![reason.to_owned()]),
                Verdict::Vacuous(reason.to_owned()),
                Verdict::Violated,
                Verdict::Reached,
                Verdict::Unreachable(vec![reason.to_owned()]),
                Verdict::Unknown(reason.to_owned()),
                Verdict::NotChecked(reason.to_owned()),
            ]
            .map(|verdict| verdict.holds())
        }

        fn error(error: Error) -> Box<dyn std::error::Error + Send + Sync> {
            use ErrorKind::{Input, Internal, NotApplicable, Runtime};
            let _ = [error.kind(), Input, NotApplicable, Runtime, Internal];
            error.into()
        }

        /// Programs may match on `Property` without a wildcard.
        fn level(property: Property) -> Level {
            use Property::*;
            match property {
                GrantOverlap | DoubleGrant | TokenOrder | ForeignRelease => Level::Grants,
                BeliefOverlap => Level::Beliefs,
                StaleOverwrite | LostUpdate | StaleRead | DuplicateEffect | StaleDecision => Level::Effects,
                FalseRejection | UnlockedWrite => property.level(),
                BeliefWithoutEnd | StuckLock | WorkDone => Level::Progress,
            }
        }

        fn properties() {
            for property in Property::ALL {
                let _: Option<Property> = Property::from_name(property.name());
                let _: [&str; 2] = [property.violation(), property.promise()];
                let _: [bool; 2] = [property.is_note(), property.is_about_loops()];
                let _: [&str; 6] = [
                    PropertyId::BuiltIn(property),
                    PropertyId::Starvation,
                    PropertyId::Assertions,
                    PropertyId::Named("exclusive"),
                    PropertyId::LEAKED_LOCK,
                    PropertyId::from_name("exclusive"),
                ]
                .map(PropertyId::name);
                let _: Option<Property> = PropertyId::from(property).built_in();
            }
        }

        fn trace_formats() -> bool {
            use TraceFormat::{Html, Itf, Json, Mermaid, Svg, Timeline};
            let _: [Option<TraceFormat>; 2] =
                [TraceFormat::from_name(Svg.name()), TraceFormat::of_file(Svg.extension())];
            TraceFormat::ALL == [Timeline, Svg, Html, Mermaid, Itf, Json]
        }
    };
}

macro_rules! actor_names {
    ($($library:ident)::+) => {
        use $($library)::+::{
            Action, Checkable, Command, Error, Event, Limit, Observation, Report, State, System,
            Verdict,
        };

        use super::*;

        fn system<A: Checkable>(actors: Vec<A>, time: Duration) -> Result<Report, Error> {
            let _: System<A> = System::untimed();
            System::new(time)
                .actors(actors)
                .start_together()
                .late_starts([0])
                .deadlines(|_| true)
                .assume_no_real_clock()
                .pauses([0], 1, time)
                .delay(time)
                .losses(Limit::AtMost(1))
                .duplicates(Limit::Unlimited)
                .reordering()
                .crashes([0], 1)
                .drift([0], 1)
                .events(event)
                .quorum(2)
                .invariant("always", condition)
                .never_longer_than("briefly", time, condition)
                .sometimes("once", condition)
                .suggest_fix(["always"], "Renew the lease.")
                .skip(["token-order"])
                .boundary("small", condition)
                .interchangeable([0, 1])
                .lockstep([0, 1])
                .no_reductions()
                .max_states(1000)
                .max_memory(1000)
                .max_in_flight(4)
                .timeout(time)
                .check()
        }

        fn event<A: Checkable>(seen: Observation<'_, A>) -> Option<Event> {
            let _: (Id, Id, &A::State) = match seen {
                Observation::Received { src, dst, msg: _, state, .. }
                | Observation::Sent { src, dst, msg: _, state, .. } => (src, dst, state),
                Observation::Timeout { id, timer: _, state, .. } => (id, id, state),
                _ => return None,
            };
            None
        }

        fn events(server: Id, client: Id, lease: Duration) -> [Event; 11] {
            [
                Event::grant(server, client, lease),
                Event::renew(server, client, lease),
                Event::release(server, client),
                Event::token(client, 1),
                Event::start_work(client),
                Event::end_work(client),
                Event::read(server, client),
                Event::write(server, client),
                Event::blind_write(server, client),
                Event::versioned_read(server, client, 1),
                Event::versioned_write(server, client, 1, 2),
            ]
        }

        fn condition<A: Checkable>(state: &State<A>) -> bool {
            let _: Vec<&A::State> = state.actors().collect();
            let _: Option<&A::Storage> = state.storage(0);
            state.actor(0).is_some()
        }

        fn report(report: &Report) -> impl Display {
            use Verdict::{Proved, Unknown, Vacuous, Violated};
            report.assert_passed();
            report.assert_proved("always");
            report.assert_violated("always");
            let _: Vec<(&str, Verdict)> = report.verdicts().collect();
            let _: (usize, u8) = (report.states(), report.exit_code());
            let _ = [Proved, Violated, Vacuous, Unknown].map(Some).contains(&report.verdict("once"));
            report
        }

        fn commands<A: Checkable, O: clap::Args>(system: fn() -> System<A>) -> [ExitCode; 2] {
            let command: Command<O> = clap::Parser::parse();
            [system().main(), command.run(|_| system())]
        }

        fn model<A: Checkable>(
            system: System<A>,
        ) -> impl stateright::Model<State = State<A>, Action = Action> {
            system
        }

        fn error(error: Error) -> impl std::error::Error {
            error
        }
    };
}

mod checker {
    checker_names!(fencepost_checker);
}

mod checker_in_the_root {
    checker_names!(fencepost);
}

mod actors {
    actor_names!(fencepost_actors);
}

mod actors_in_the_root {
    actor_names!(fencepost::actors);
}
