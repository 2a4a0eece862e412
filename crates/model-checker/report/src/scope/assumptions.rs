//! The assumptions behind every verdict of a run, including the defaults that a model file leaves out.
//!
//! - A *tick* is the unit of time of a model without real durations. A model with real durations has `program.timing`.
//! - The *pace* of a client says how soon a thread that is ready takes its next step.
//! - A service is on the *instant network* if its messages do not have a delay.
//! - *Fairness* is the assumption that rules out executions in which, for example, a ready thread never runs.
//! - The *rules* are the rules of the model language that leave out some behaviour of real systems (see `semantic_rules.rs`).

use std::fmt;

use fencepost_check::plan::faults;
use fencepost_check::{CheckResult, PropertyResult};
use fencepost_document::duration;
use fencepost_document::wording::counted;
use fencepost_language::failed_calls::lossy_calls;
use fencepost_language::program::{Delay, Instruction, LossKind, Program, ServiceId};
use fencepost_loader::Model;
use fencepost_semantics::property::PropertyId;
use serde::Serialize;

use crate::scope::semantic_rules;

/// What a verdict assumes. `docs/report.schema.json` describes the fields.
#[derive(Serialize)]
pub(crate) struct Assumptions {
    clients: usize,
    /// Whether some verdicts are about other numbers of clients.
    #[serde(skip)]
    clients_vary: bool,
    pace: String,
    message_delays: String,
    #[serde(skip_serializing_if = "Option::is_none")]
    time: Option<String>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    rules: Vec<String>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    atomic_steps: Vec<String>,
    pub faults_off: Vec<String>,
    fairness: &'static str,
}

impl Assumptions {
    /// Returns the assumptions of a whole check. All its searches have the same assumptions, except that the search for `starvation`
    /// can have more.
    pub(crate) fn of_configuration(check: &CheckResult) -> Assumptions {
        let starvation = check.properties.get(&PropertyId::Starvation);
        let mut all = Assumptions::of(starvation.map_or(&check.plan.model, PropertyResult::model));
        all.pace = paces(&fencepost_search::Steps::Faster.of(&check.plan.model.program));
        if let Some(any) = check.any_clients.as_ref() {
            all.clients_vary = true;
            all.rules.extend(any.views.assumptions.iter().cloned());
        }
        all
    }

    fn of(model: &Model) -> Assumptions {
        let program = &*model.program;
        let delays = program.services.iter_enumerated().map(|(id, service)| {
            (
                service.name.as_str(),
                delay(program, program.network.delay(id)) + &instant_rules(program, id),
            )
        });
        Assumptions {
            clients: program.clients.len(),
            clients_vary: false,
            pace: paces(program),
            time: program.timing.as_ref().map(|_| continuous_time(program)),
            message_delays: grouped(delays),
            rules: semantic_rules::rules(model),
            atomic_steps: semantic_rules::atomic_steps(model),
            faults_off: faults::off(program),
            fairness: match program.checks_starvation() && program.sharing.fair_polling {
                true => {
                    "time advances and every runnable thread eventually steps; for starvation, a \
                     client that keeps polling eventually gets a lock that becomes free again and \
                     again"
                }
                false if program.clients.is_empty() => "time advances",
                false => "time advances and every runnable thread eventually steps",
            },
        }
    }
}

/// The assumptions that most often decide a verdict: "2 clients; no message delay; faults: pauses".
pub(crate) fn in_brief(check: &CheckResult) -> String {
    main_phrases(check).join("; ")
}

/// The parts of [`in_brief`].
pub(crate) fn main_phrases(check: &CheckResult) -> Vec<String> {
    let (model, program) = (&check.plan.model, &*check.plan.model.program);
    let mut clients = counted(program.clients.len(), "client");
    if check.any_clients.is_some() {
        clients += " unless a verdict says otherwise";
    }
    let services = program.services.iter_enumerated();
    let delays =
        services.map(|(id, it)| (it.name.as_str(), delay(program, program.network.delay(id))));
    let mut phrases = if program.clients.is_empty() {
        Vec::new()
    } else {
        vec![clients, grouped(delays)]
    };
    phrases.extend(
        program
            .has_actions()
            .then(|| semantic_rules::ACTIONS.to_owned()),
    );
    phrases.extend(faults::are_relevant(program).then(|| faults::allowed(program)));
    let steps = semantic_rules::atomic_steps(model).join(", ");
    if !steps.is_empty() {
        phrases.push(format!(
            "checking the time and acting on it are one atomic step in {steps}"
        ));
    }
    if program.sharing.fair_polling && check.properties.contains_key(&PropertyId::Starvation) {
        phrases.push(
            "a client that keeps polling eventually gets a lock that becomes free again and again"
                .to_owned(),
        );
    }
    phrases.retain(|it| !it.is_empty());
    phrases
}

impl fmt::Display for Assumptions {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.clients == 0 {
            f.write_str("no clients")?;
        } else {
            f.write_str(&counted(self.clients, "client"))?;
            if self.clients_vary {
                f.write_str(" unless a verdict says otherwise")?;
            }
            write!(f, "; {}; {}", self.pace, self.message_delays)?;
        }
        for rule in self.time.iter().chain(&self.rules) {
            write!(f, "; {rule}")?;
        }
        if !self.atomic_steps.is_empty() {
            let steps = self.atomic_steps.join(", ");
            write!(
                f,
                "; checking the time and acting on it are one atomic step in {steps}"
            )?;
        }
        if !self.faults_off.is_empty() {
            write!(f, "; faults off: {}", self.faults_off.join(", "))?;
        }
        write!(f, "; fairness: {}", self.fairness)
    }
}

/// Takes pairs of a name and a phrase. Lists each distinct phrase with the names that it applies to, or alone if it applies to all.
fn grouped<'a>(phrases: impl Iterator<Item = (&'a str, String)>) -> String {
    let mut groups = indexmap::IndexMap::<String, Vec<&str>>::new();
    for (name, phrase) in phrases {
        groups.entry(phrase).or_default().push(name);
    }
    let described = groups.iter().map(|(phrase, names)| match groups.len() {
        1 => phrase.clone(),
        _ => format!("{phrase} ({})", names.join(", ")),
    });
    described.collect::<Vec<_>>().join(", ")
}

/// Describes the pace of each client.
fn paces(program: &Program) -> String {
    let step = program.timing.as_ref().map(|it| duration::format(it.step));
    grouped(program.clients.iter().map(|client| {
        let kind = &program.kinds[usize::from(client.kind)];
        let has_prompt_handlers = !kind.handlers.is_empty() && !program.mode.has_slow_handlers;
        let pace = match (kind.any_pace, &step) {
            (true, _) if !has_prompt_handlers => "steps at any pace".to_string(),
            (true, None) => "steps at any pace, but handlers run immediately".to_string(),
            (true, Some(step)) => format!("steps at any pace, but handlers run within {step}"),
            (false, None) if program.can_step_again(client.threads.start, None) => {
                "at least one step per tick".to_string()
            }
            (false, None) => "one step per tick".to_string(),
            (false, Some(step)) => {
                format!(
                    "a thread that is ready takes its next step within {step}, also after a pause"
                )
            }
        };
        (client.name.as_str(), pace)
    }))
}

/// Describes the assumptions about time in a model with real durations.
fn continuous_time(program: &Program) -> String {
    let order = "events at the same instant happen in any order, but leases expire first";
    // A clock with several phases in `beats` can drift.
    if program
        .adversary
        .clocks
        .all
        .iter()
        .any(|it| it.beats.len() > 1)
    {
        format!("{order}; clock rates anywhere in their range")
    } else {
        order.to_string()
    }
}

fn delay(program: &Program, delay: Option<Delay>) -> String {
    let Some(delay) = delay else {
        return "no message delay".to_string();
    };
    let length = if delay.endless {
        "any length".to_string()
    } else if delay.least == delay.most {
        program.describe_time(delay.most)
    } else if program.timing.is_some() {
        format!(
            "{} to {}",
            program.describe_time(delay.least),
            program.describe_time(delay.most)
        )
    } else {
        format!("{} to {} ticks", delay.least, delay.most)
    };
    format!("message delay of {length}")
}

/// Describes the rules that apply to a service because its messages have no delay. Each phrase begins with " and", so that the result
/// can follow "no message delay".
fn instant_rules(program: &Program, service: ServiceId) -> String {
    if program.network.delay(service).is_some() {
        return String::new();
    }
    let threads = || program.threads.keys();
    let calls_of = |thread| {
        program.lines_of(thread).filter_map(|line| match line {
            Instruction::Call(call) if call.service == service => Some(call),
            _ => None,
        })
    };
    let calls = || threads().flat_map(calls_of);
    let sends_read = threads().flat_map(|it| program.lines_of(it)).any(|line| matches!(line, Instruction::Send(call) if call.service == service && program.send_is_read(call)));
    let mut losses = program.adversary.losses.iter();
    // The service has several servers, and its messages can be lost.
    let spares_one = program.services[service].servers > 1
        && losses.any(|it| {
            it.service == service && it.what != LossKind::Nothing && it.budget != Some(0)
        });
    // A call waits if its operation can block at the server.
    let waits = |call| program.callee(call).waits;
    let cancels = threads().any(|it| calls_of(it).any(waits) && program.can_be_stopped(it));
    let is_lossy = |call: &_| lossy_calls(program).any(|lossy| std::ptr::eq(lossy, call));
    let has_lossy = calls().any(is_lossy);
    // Whether some call has a `within` that can time out (`can_fire`), or, otherwise, a `within` that has no effect at all.
    let has_timeout = |can_fire| {
        calls().any(|call| {
            call.within.is_some()
                && program.can_time_out(call) == can_fire
                && (can_fire || !is_lossy(call))
        })
    };
    let ends_early = calls().any(|it| waits(it) && program.can_reach_several_servers(it));
    let rules = [
        (
            ends_early,
            " and a call that ends cancels what still waits at other servers",
        ),
        (
            has_timeout(false) && !has_timeout(true) && !has_lossy,
            " and `within` on a call has no effect",
        ),
        (
            has_lossy,
            " and a lost call with `within` fails at any time up to its timeout",
        ),
        (has_timeout(true), " and a timeout cancels a waiting call"),
        (
            has_timeout(false) && (has_timeout(true) || has_lossy),
            " and `within` on any other call has no effect",
        ),
        (sends_read, " and `send` counts as a read"),
        (
            spares_one,
            " and no call to several servers is lost at all of them",
        ),
        (cancels, " and `stop` cancels a waiting call"),
    ];
    semantic_rules::applying(rules).concat()
}

#[cfg(test)]
mod tests {
    use super::Assumptions;
    use fencepost_loader::{ModelFile, template};

    /// The assumptions of the template model, with more tables.
    fn assumptions(tables: &str) -> Assumptions {
        let template = template::text("test");
        let (model, _) = template.split_once("[adversary]").unwrap();
        let file = ModelFile::parse("test.toml", &format!("{model}{tables}")).unwrap();
        Assumptions::of(&file.model(None, &[]).unwrap())
    }

    #[test]
    fn defaults_are_stated() {
        assert_eq!(
            assumptions("").to_string(),
            "2 clients; one step per tick; no message delay; faults off: pauses, crashes, restarts, \
             lost requests, lost answers, duplicates, reordering, partitions, clock offsets, clock drift, \
             clock jumps; fairness: time advances and every runnable thread eventually steps"
        );
    }

    #[test]
    fn rules_of_the_instant_network_are_stated_where_they_apply() {
        let found = assumptions(
            r#"
            [client.C]
            code = """
              thread main
                send cache.get to all
                cache.slow from all
              thread other
                stop main
            """
            [service.cache]
            servers = 2
            code = """
              shared
                value: data
              operation get
                read value
              operation slow
                wait 2
            """
            [network]
            cache.loss = 1
            "#,
        );
        assert_eq!(
            found.message_delays,
            "no message delay (lock, store), no message delay and a call that ends cancels what still waits at other servers and \
             `send` counts as a read and no call to \
             several servers is lost at all of them and `stop` cancels a waiting call (cache)"
        );
    }

    /// The assumptions of a model whose client has this code, and whose service `bell` notifies its caller.
    fn with_client(code: &str, tables: &str) -> Assumptions {
        let text = format!(
            "name = 'm'\n[client.C]\ncode = '''\nstate\n  valid: timer\n{code}'''\n\
             [service.bell]\ncode = '''\noperation ring\n  notify caller of rung\n'''\n{tables}"
        );
        let file = ModelFile::parse("test.toml", &text).unwrap();
        Assumptions::of(&file.model(None, &[]).unwrap())
    }

    #[test]
    fn a_time_test_in_the_step_of_an_action_is_listed_if_it_can_be_paused() {
        let code = |label| {
            format!(
                "begin: start valid for 2\n       bell.ring\n       await rung\n\
                 check: if valid is running\n         {label}effect pay\n"
            )
        };
        let pauses = "[adversary]\npauses = 'any'";
        assert_eq!(
            with_client(&code(""), pauses).atomic_steps,
            ["`check` (line 9)"]
        );
        assert!(with_client(&code("act: "), pauses).atomic_steps.is_empty());
        assert!(with_client(&code(""), "").atomic_steps.is_empty());
    }

    #[test]
    fn a_local_that_can_be_read_unassigned_is_listed_with_the_line() {
        let rules = |code: &str, tables: &str| {
            let code = format!("start valid for 2\nbell.ring\nawait rung\n{code}\n");
            with_client(&code, tables).rules.split_off(1)
        };
        assert_eq!(
            rules("if valid is over\n  x = 2\nassert x is 2", ""),
            [
                "`x` is the lowest value that any line assigns if line 11 reads it before it is assigned"
            ]
        );
        let assigned =
            "if valid is over\n  x = 2\nelse\n  x = any n in 0..2 where n > 1\nassert x is 2";
        assert!(rules(assigned, "").is_empty());
        let property = "[property.p]\nalways = 'C.x is 2'";
        assert_eq!(
            rules("if valid is over\n  x = 2\n  assert x is 2", property).len(),
            1
        );
    }

    #[test]
    fn rules_of_the_language_are_stated_where_they_apply() {
        let code = "on notice rung\n  send bell.ring\nthread first\n  start valid for 2\n  bell.ring\n\
                    thread second\n  wait until valid is running\n";
        assert_eq!(
            with_client(code, "").rules,
            ["only crashes and partitions lose notifications"]
        );
        assert_eq!(
            with_client(code, "[network]\ndelay = 1").rules,
            [
                "messages arrive at the start of a tick",
                "only crashes and partitions lose notifications",
                "handlers send on the connection of their client's first thread"
            ]
        );
        let code = "start valid for 2\nbell.ring\nawait rung within 2\nwait until valid is over\n";
        assert_eq!(
            with_client(code, "[adversary]\npauses = 'any'\ncrash = 1").rules,
            [
                "pauses end and machines recover at the start of a tick",
                "only crashes and partitions lose notifications",
                "a delayed `await` still receives a notification that arrives after its timeout"
            ]
        );
    }

    #[test]
    fn rules_about_writes_are_stated_where_they_apply() {
        let rules = |text| {
            Assumptions::of(
                &ModelFile::parse("test.toml", text)
                    .unwrap()
                    .model(None, &[])
                    .unwrap(),
            )
            .rules
        };
        assert_eq!(
            rules(include_str!(
                "../../../../../tests/soundness/deduplicated-write-answered.toml"
            )),
            [
                "a successful response without a write is not a rejection",
                "a repeated write counts as based on its first copy"
            ]
        );
        assert_eq!(
            rules(include_str!(
                "../../../../../tests/soundness/read-one-write-all.toml"
            )),
            ["replicas get the same write only from the same call"]
        );
        assert!(
            rules(include_str!(
                "../../../../../tests/soundness/table-write-accepted.toml"
            ))
            .is_empty()
        );
    }

    #[test]
    fn partial_assumptions_name_the_parts_they_apply_to() {
        let found = assumptions(
            r#"
            [client.C]
            pace = "any"
            code = "cache.get"
            [service.cache]
            code = """
              state
                empty: yes/no
              operation get
                refuse if empty
              fault evict
                empty = yes
            """
            [adversary]
            C.pauses = "any"
            restart = 1
            [network]
            store.delay = [1, 2]
            lock.acquire.loss = 1
            [clock.lock]
            rate = ["1", "2"]
            "#,
        );
        assert_eq!(found.clients, 3);
        assert_eq!(
            found.pace,
            "one step per tick (A, B), steps at any pace (C)"
        );
        assert_eq!(
            found.message_delays,
            "no message delay (lock, cache), message delay of 1 to 2 ticks (store)"
        );
        assert_eq!(
            found.faults_off,
            [
                "pauses (A, B)",
                "crashes",
                "lost requests (lock.release, store, cache)",
                "lost answers",
                "duplicates",
                "reordering",
                "partitions",
                "clock offsets",
                "clock drift (store, cache, A, B, C)",
                "clock jumps",
                "cache.evict"
            ]
        );
    }
}
