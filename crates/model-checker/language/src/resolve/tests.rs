//! Resolver tests: lowered programs, snapshots of diagnostics, and mutation fuzzing.

use std::assert_matches;

use super::resolve;
use crate::program::*;
use crate::resolve::declaration::*;

fn read(text: &str) -> SourceCode {
    let (code, errors) = crate::parse(text);
    assert_eq!(errors, [], "{text}");
    SourceCode {
        text: text.to_string(),
        code,
    }
}

fn number(name: &str, value: i64) -> Parameter {
    parameter(name, Constant::Number(value), None)
}

fn yes_no(name: &str, value: bool) -> Parameter {
    parameter(name, Constant::YesNo(value), None)
}

fn word(name: &str, value: &str, one_of: &[&str]) -> Parameter {
    let words = one_of.iter().map(ToString::to_string).collect();
    parameter(name, Constant::Word(value.to_string()), Some(words))
}

fn parameter(name: &str, value: Constant, one_of: Option<Vec<String>>) -> Parameter {
    // Any distinct key will do, so hash the name.
    let place = name.bytes().fold(7_u32, |key, byte| {
        key.wrapping_mul(31).wrapping_add(byte.into())
    });
    Parameter {
        name: name.to_string(),
        value,
        one_of,
        place,
        used: false,
    }
}

#[test]
fn rules_can_have_unique_names() {
    let with = |second: &str| {
        let service = format!(
            "state\n  x: yes/no\noperation set\n  x = yes\nrule reset, when x\n  x = no\n{second} when x within 1\n  x = no"
        );
        let client = "rule = yes\nif rule\n  s.set";
        resolve(&decl(
            Vec::new(),
            &[("s", 1, &service)],
            &[("c", &["A"], client)],
        ))
    };
    let program = with("rule late").unwrap();
    let rules = program.services[ServiceId(0)].acts.iter();
    let rules: Vec<_> = rules.map(|it| (it.given_name(), it.trigger())).collect();
    assert_eq!(
        rules,
        [(Some("reset"), "when x"), (Some("late"), "when x within 1")]
    );
    let errors = with("rule reset").unwrap_err();
    assert_eq!(
        errors[0].diagnostic.title,
        "two rules or actions are named `reset`"
    );
    assert_eq!(crate::parse("rule when x\n  x = no").1.len(), 1);
}

#[test]
fn a_local_that_is_always_none_is_rejected_where_a_value_is_needed() {
    for (statement, title) in [
        ("raise x", "`x` is always `none`"),
        ("start x for 2", "`x` is always `none`"),
        ("hold while x", "`x` is always `none`"),
        ("push 1 to x", "`x` is always `none`"),
        ("effect e for x.key", "`x` is always `none`"),
        ("wait x", "this is none, not a number"),
        (
            "hold with x",
            "this is none, but a fencing token must be a counter",
        ),
        ("serve x", "this is none, not a snapshot"),
    ] {
        let client = format!("x = none\ns.op\n{statement}");
        let service = "state\n  owner: grant\noperation op\n  owner = caller";
        let model = decl(Vec::new(), &[("s", 1, service)], &[("c", &["A"], &client)]);
        let errors = resolve(&model).unwrap_err();
        assert_eq!(errors[0].diagnostic.title, title, "{statement}");
    }
}

#[test]
fn a_reachable_statement_without_instructions_is_an_internal_error() {
    let client = "thread main\n  repeat 2\n    s.op";
    let mut model = decl(
        Vec::new(),
        &[("s", 1, "operation op\n  return")],
        &[("c", &["A"], client)],
    );
    // No text has this effect, so damage the syntax tree.
    let item = &mut model.sources[1].code.items[0].node;
    let crate::syntax::ast::Item::Thread { body, .. } = item else {
        panic!("{item:?}");
    };
    let crate::syntax::ast::Stmt::Repeat { body, .. } = &mut body[0].node else {
        panic!("{body:?}");
    };
    body[0].node = crate::syntax::ast::Stmt::If {
        arms: Vec::new(),
        otherwise: None,
    };
    let errors = resolve(&model).unwrap_err();
    assert!(errors[0].diagnostic.title.starts_with("internal error"));
}

/// A model of services (name, servers, code) and client kinds (name, copies, code).
fn decl(
    parameters: Vec<Parameter>,
    services: &[(&str, u8, &str)],
    clients: &[(&str, &[&str], &str)],
) -> ModelDecl {
    let mut decl = ModelDecl {
        parameters,
        ..ModelDecl::default()
    };
    for (name, servers, code) in services {
        decl.services.push(ServiceDecl {
            name: (*name).to_string(),
            servers: *servers,
            quorum: None,
            source: u16::try_from(decl.sources.len()).unwrap_or(0),
            lenient: false,
            parameters: Vec::new(),
            delay: None,
        });
        decl.sources.push(read(code));
    }
    for (name, copies, code) in clients {
        decl.clients.push(ClientDecl {
            name: (*name).to_string(),
            copies: copies
                .iter()
                .map(|name| CopyDecl {
                    name: (*name).to_string(),
                    on: None,
                    parameters: Vec::new(),
                })
                .collect(),
            on: None,
            any_pace: false,
            is_lockstep: false,
            source: u16::try_from(decl.sources.len()).unwrap_or(0),
        });
        decl.sources.push(read(code));
    }
    decl
}

fn program(decl: &ModelDecl) -> Program {
    match resolve(decl) {
        Ok(program) => program,
        Err(found) => panic!("{}", shown(decl, &found)),
    }
}

fn shown(decl: &ModelDecl, found: &[LocatedDiagnostic]) -> String {
    let mut text = String::new();
    for one in found {
        let diagnostic = &one.diagnostic;
        text += &format!("error: {}\n", diagnostic.title);
        if let Some(source) = one.source {
            let code = &decl.sources[usize::from(source)].text;
            let words = |span: &std::ops::Range<usize>| code.get(span.clone()).unwrap_or("?");
            text += &format!("  at `{}` {}\n", words(&diagnostic.span), diagnostic.label);
            if let Some((span, label)) = &one.beside {
                text += &format!("  beside `{}` {label}\n", words(span));
            }
        }
        if let Some(place) = one.parameter {
            let known = decl.parameters.iter().find(|one| one.place == place);
            text += &format!("  at parameter {:?}\n", known.map(|one| &one.name));
        }
        diagnostic
            .notes
            .iter()
            .for_each(|note| text += &format!("  note: {note}\n"));
        diagnostic
            .help
            .iter()
            .for_each(|help| text += &format!("  help: {}\n", help.text));
    }
    text
}

fn piece<'f>(file: &'f str, section: &str) -> &'f str {
    let start = file.find(section).map_or(0, |at| at + section.len());
    let code = file[start..]
        .find("code = '''\n")
        .map_or(start, |at| start + at + 11);
    let end = file[code..].find("'''").map_or(file.len(), |at| code + at);
    &file[code..end]
}

const READING_ROOM: &str = include_str!("tests/reading-room.toml");
const SHORT_MOORING: &str = include_str!("tests/short-mooring.toml");
const LATE_PAPER: &str = include_str!("tests/late-paper.toml");
const TAXI_RANK: &str = include_str!("tests/taxi-rank.toml");
const NIGHT_WATCH: &str = include_str!("tests/night-watch.toml");

fn reading_room(looks_at: &str) -> ModelDecl {
    decl(
        vec![
            number("evening", 10),
            word("looks-at", looks_at, &["nothing", "entries", "everything"]),
        ],
        &[
            ("porter", 5, piece(READING_ROOM, "[service.porter]")),
            ("archive", 1, piece(READING_ROOM, "[service.archive]")),
        ],
        &[(
            "reader",
            &["A", "B"],
            piece(READING_ROOM, "[client.reader]"),
        )],
    )
}

fn yield_point<'p>(program: &'p Program, thread: usize, label: &str) -> &'p YieldPoint {
    let code = &program.codes[program.threads[ThreadId::from(thread)].code];
    let found = code.rests.iter().find(|point| {
        point.label.as_deref() == Some(label)
            && code.lines[usize::from(point.pc)] == Instruction::Step
    });
    found.unwrap_or_else(|| panic!("no yield point {label}: {:?}", code.rests))
}

#[test]
fn token_and_snapshot_are_dead_after_the_write() {
    for looks_at in ["nothing", "entries", "everything"] {
        let program = program(&reading_room(looks_at));
        let (read, write, release) = (
            yield_point(&program, 0, "open"),
            yield_point(&program, 0, "enter"),
            yield_point(&program, 0, "leave"),
        );
        assert!(
            read.forget.state.is_empty(),
            "the token is shown by the read"
        );
        assert_eq!(
            read.forget.reads,
            [DataId(0)],
            "the read replaces what was read"
        );
        assert!(write.forget.state.is_empty());
        assert!(write.forget.reads.is_empty());
        assert!(write.forget.grants.is_empty());
        assert_eq!(release.forget.state, [0]);
        assert_eq!(release.forget.reads, [DataId(0)]);
        assert_eq!(release.forget.grants, [LockId(0)]);
    }
}

#[test]
fn parameters_are_folded_and_compared_counters_share_a_class() {
    let off = program(&reading_room("nothing"));
    assert_eq!(
        off.codes[CodeId(2)].lines.len(),
        2,
        "{:?}",
        off.codes[CodeId(2)].lines
    );
    assert_eq!(off.classes.len(), 2);
    let reads = program(&reading_room("everything"));
    assert_eq!(
        reads.codes[CodeId(2)].lines.len(),
        5,
        "{:?}",
        reads.codes[CodeId(2)].lines
    );
    assert_eq!(reads.classes.len(), 1);
    assert_eq!(
        reads.classes[ClassId(0)].members,
        [
            "porter.number",
            "archive.newest",
            "archive.ticket",
            "reader.ticket"
        ]
    );
    assert_eq!(reads.locks[LockId(0)].quorum, 3);
    assert_eq!(reads.locks[LockId(0)].longest, Some(10));
    assert_eq!(reads.data[DataId(0)].name, "archive.page");
    assert_eq!(reads.data[DataId(0)].guard, Some(LockId(0)));
}

#[test]
fn a_lease_shorter_than_the_work_resolves() {
    let decl = decl(
        vec![number("stay", 3), number("hours", 6)],
        &[("quay", 1, piece(SHORT_MOORING, "[service.quay]"))],
        &[("ship", &["A", "B"], piece(SHORT_MOORING, "[client.ship]"))],
    );
    let program = program(&decl);
    let sign = yield_point(&program, 0, "sign");
    assert!(sign.forget.reads.is_empty());
    // A read that cannot fail kills the previous one, even if its reply is ignored.
    assert_eq!(
        yield_point(&program, 0, "inspect").forget.reads,
        [DataId(0)]
    );
    assert_eq!(yield_point(&program, 0, "leave").forget.reads, [DataId(0)]);
}

#[test]
fn an_in_flight_write_resolves() {
    for checked in [false, true] {
        let decl = decl(
            vec![number("days", 5), yes_no("recheck", checked)],
            &[
                ("office", 1, piece(LATE_PAPER, "[service.office]")),
                ("press", 1, piece(LATE_PAPER, "[service.press]")),
            ],
            &[("editor", &["A", "B"], piece(LATE_PAPER, "[client.editor]"))],
        );
        let program = program(&decl);
        let print = &program.services[ServiceId(1)].operations[1];
        assert!(print.waits);
        let code = &program.codes[print.code];
        let waiting = &code.rests[0];
        assert_matches!(
            code.lines[usize::from(waiting.pc)],
            Instruction::Wait { most: None, .. }
        );
        // The serial is read again only with `recheck`.
        assert_eq!(waiting.forget.locals.is_empty(), checked);
        let thread = &program.codes[program.threads[ThreadId(0)].code];
        let pending = thread
            .rests
            .iter()
            .find(|point| matches!(thread.lines[usize::from(point.pc)], Instruction::Call(_)));
        assert_eq!(
            pending.and_then(|point| point.label.as_deref()),
            Some("order")
        );
    }
}

#[test]
fn examples_with_message_delays_also_resolve_on_the_instant_network() {
    let taxi_rank = decl(
        vec![
            number("patience", 6),
            word("trusts", "the-radio", &["the-radio", "nothing"]),
            yes_no("meter-looks", false),
        ],
        &[("rank", 1, piece(TAXI_RANK, "[service.rank]"))],
        &[("driver", &["A", "B"], piece(TAXI_RANK, "[client.driver]"))],
    );
    let program = program(&taxi_rank);
    assert_eq!(
        program.notices.len(),
        8,
        "two notices, each with a queue of four"
    );
    assert_eq!(
        program.services[ServiceId(0)].acts[0].name,
        "for any client car, when on-duty[car] and quiet[car] is over within 1"
    );
    assert!(!program.services[ServiceId(0)].acts[0].of_each_server);
}

#[test]
fn a_client_with_renewal_and_worker_threads_resolves() {
    let decl = decl(
        vec![number("watch", 6), number("faith", 4), number("turn", 1)],
        &[
            ("board", 1, piece(NIGHT_WATCH, "[service.board]")),
            ("gate", 1, STORE),
        ],
        &[("guard", &["A", "B"], piece(NIGHT_WATCH, "[client.guard]"))],
    );
    let program = program(&decl);
    let kind = &program.kinds[0];
    let names: Vec<&str> = kind.state.iter().map(|one| one.name.as_str()).collect();
    assert_eq!(names, ["last", "chalk", "glass", "sure", "ink"]);
    assert_eq!(kind.state[2].ty, Type::Timer(6));
    assert_eq!(
        kind.state[3].ty,
        Type::Timer(4),
        "copied from another timer"
    );
    assert!(kind.threads[1].stopped);
    // The first thread's belief depends on this timer, so it stays live.
    let read = yield_point(&program, 0, "read");
    assert!(!read.forget.state.contains(&3));
    assert_eq!(read.forget.state, [4], "an attempt is measured anew");
    // The second thread can be restarted, and reads the same timer.
    assert!(!yield_point(&program, 1, "open").forget.state.contains(&3));
    let locals = &program.codes[program.threads[ThreadId(0)].code].locals;
    let locals: Vec<&str> = locals.iter().map(|one| one.name.as_str()).collect();
    assert_eq!(locals, ["new", "who"]);
}

fn lines(client: &str) -> Vec<Instruction> {
    let code = unindented(client);
    let decl = decl(
        vec![],
        &[("lock", 3, LOCK), ("store", 1, STORE)],
        &[("worker", &["A", "B"], &code)],
    );
    let program = program(&decl);
    program.codes[program.threads[ThreadId(0)].code]
        .lines
        .clone()
}

#[test]
fn procedures_are_inlined_with_their_labels() {
    let decl = decl(
        vec![],
        &[("lock", 1, LOCK)],
        &[(
            "worker",
            &["A"],
            &unindented(
                "
                thread worker
                  loop
                    give-back(1)
                    give-back(2)
                procedure give-back(n: 0..3)
                  one: lock.release
                       if n is 2
                         go to two
                  two: wait n
                ",
            ),
        )],
    );
    let program = program(&decl);
    let code = &program.codes[program.threads[ThreadId(0)].code];
    let labels: Vec<&str> = code
        .rests
        .iter()
        .filter(|point| code.lines[usize::from(point.pc)] == Instruction::Step)
        .filter_map(|point| point.label.as_deref())
        .collect();
    assert_eq!(labels, ["one", "two", "one", "two"]);
    assert!(code.locals.is_empty(), "constants need no variable");
}

#[test]
fn repeat_is_unrolled_without_a_counter() {
    let lines = lines(
        "
        loop
          wait any
          repeat 2
            ask: ok = lock.acquire from majority
                 if ok
                   break
          otherwise
            stop
          work: lock.release at any server
        ",
    );
    let calls = lines
        .iter()
        .filter(|line| matches!(line, Instruction::Call(_)));
    assert_eq!(calls.count(), 3);
    assert_matches!(
        lines[1],
        Instruction::Step,
        "the first label follows at once: {lines:?}"
    );
    assert!(lines.contains(&Instruction::Stop));
}

#[test]
fn a_call_in_a_condition_is_hoisted() {
    let lines = lines(
        "
        state
          n: 0..3
        thread worker
          loop
            one: if n is 1 and not store.read
                   wait 1
        ",
    );
    // The call is short-circuited.
    assert_matches!(lines[1], Instruction::Branch(Expr::Is(..), 0), "{lines:?}");
    assert_matches!(lines[2], Instruction::Call(_));
    assert_matches!(lines[3], Instruction::Branch(Expr::Not(_), 0));
}

#[test]
fn a_reply_carries_a_snapshot_if_its_target_is_a_copy() {
    let decl = decl(
        vec![],
        &[(
            "store",
            1,
            "state\n  value: data\noperation read\n  read value\noperation write(x: copy of store.value)\n  write value from x\n",
        )],
        &[(
            "worker",
            &["A"],
            "state\n  x: copy of store.value\nthread worker\n  loop\n    read: x = store.read\n    show: serve x\n    write: store.write(x)\n    last: serve store.value\n",
        )],
    );
    let program = program(&decl);
    let read = &program.services[ServiceId(0)].operations[0];
    assert_eq!(read.answers, [Type::Copy(DataId(0))]);
    let code = &program.codes[read.code];
    assert_matches!(&code.lines[1], Instruction::Return(values) if matches!(values[..], [Expr::SnapshotOf(_)])
    );
    assert!(program.locks.is_empty());
    assert_eq!(program.data[DataId(0)].guard, None);
}

#[test]
fn collections_choices_and_several_locks_resolve() {
    let service = unindented(
        "
        record job
          who: client
          done: yes/no
        state
          phase: waiting or running = running
          line: queue of client at most 2
          jobs: set of job at most 2
          at: instant
          slot: grant per 0..1
          value: data per 0..1 guarded by slot
        operation enter(n: 0..1)
          if caller is not in line and line is not empty
            push caller to line
          p = first x in line where x is not caller
          refuse if p is nobody
          j = any y in jobs where not y.done
          refuse if j.done
          push record job with who = p, done = no to jobs
          for each q in line
            if q is caller
              remove q from line
          phase = waiting
          at = now + 3
          if at + 2 < now
            phase = running
          slot[n] = caller for 4
        operation save(n: 0..1)
          write value[n]
        fault lose when phase is running
          phase = waiting
        for any client c, when c in line within 2
          remove c from line
        ",
    );
    let client = unindented(
        "
        loop
          take: want s.slot[1]
                retry s.enter(1)
                hold s.slot[1]
          save: s.save(1)
                either
                  drop s.slot[1]
                or
                  stop
        ",
    );
    let mut decl = decl(
        vec![],
        &[("s", 1, &service)],
        &[("w", &["A", "B"], &client)],
    );
    decl.adversary.faults.push(FaultDecl {
        service: "s".to_string(),
        fault: "lose".to_string(),
        budget: Some(1),
        place: 0,
    });
    decl.adversary.pauses.push(PauseDecl {
        gap: 0,
        of: vec!["w".to_string()],
        count: Some(1),
        length: Some(3),
        place: 1,
    });
    let program = program(&decl);
    let names: Vec<&str> = program
        .locks
        .iter()
        .map(|lock| lock.name.as_str())
        .collect();
    assert_eq!(names, ["s.slot[0]", "s.slot[1]"]);
    assert_eq!(program.data[DataId(1)].guard, Some(LockId(1)));
    assert_eq!(
        program.services[ServiceId(0)].state[0].initial,
        Literal::Choice(1)
    );
    assert_eq!(
        program.services[ServiceId(0)].state[3].ty,
        Type::Instant { past: 5, ahead: 5 }
    );
    assert_eq!(program.services[ServiceId(0)].faults[0].budget, Some(1));
    assert_eq!(
        program.adversary.pauses[0].of,
        [PauseTarget::Node(0), PauseTarget::Node(1)]
    );
    assert_eq!(
        program.services[ServiceId(0)].operations[1].can_write,
        [DataId(0), DataId(1)]
    );
}

#[test]
fn copies_with_different_parameters_get_separate_kinds() {
    let mut decl = decl(
        vec![],
        &[],
        &[("w", &["A", "B", "C"], "loop\n  a: wait length\n")],
    );
    for (copy, length) in decl.clients[0].copies.iter_mut().zip([3, 3, 4]) {
        copy.parameters.push(number("length", length));
    }
    let program = program(&decl);
    let kinds: Vec<u8> = program.clients.iter().map(|client| client.kind).collect();
    assert_eq!(kinds, [0, 0, 1]);
    assert_eq!(program.codes.len(), 2);
}

const LOCK: &str = "\
state
  owner: grant
  last: counter

operation acquire
  refuse unless owner is nobody
  owner = caller for 5
  raise last
  return last

operation release
  if owner is caller
    owner = nobody
";

const STORE: &str = "\
state
  value: data

operation read
  read value

operation write
  write value
";

fn client_errors(code: &str) -> String {
    let code = unindented(code);
    let decl = decl(
        vec![],
        &[("lock", 1, LOCK), ("store", 1, STORE)],
        &[("worker", &["A", "B"], &code)],
    );
    errors(&decl)
}

fn service_errors(code: &str) -> String {
    let code = unindented(code);
    let decl = decl(
        vec![],
        &[("s", 1, &code)],
        &[("worker", &["A", "B"], "wait any\n")],
    );
    errors(&decl)
}

#[test]
fn instants_are_compared_with_the_clock_and_with_each_other() {
    let with = |condition: &str| {
        service_errors(&format!(
            "state\n  a: instant\n  b: instant\noperation x\n  a = now\n  b = now + 2\n  refuse if b is none or a is none or {condition}\n"
        ))
    };
    for fine in [
        "a < now",
        "now is b",
        "a + 2 >= now",
        "a is none",
        "a < b",
        "a is b",
        "a + 2 >= b",
    ] {
        assert_eq!(with(fine), "no errors\n", "{fine}");
    }
}

#[test]
fn only_finite_types_allow_any_initial_value() {
    let with = |declared: &str| {
        service_errors(&format!(
            "state\n  a: {declared} = any\noperation x\n  refuse if a is none\n"
        ))
    };
    for (declared, wrong) in [
        ("id", "an id cannot have the initial value `any`"),
        ("timer", "a timer cannot have the initial value `any`"),
        (
            "counter per client",
            "a counter cannot have the initial value `any`",
        ),
        ("grant", "a grant cannot have the initial value `any`"),
        ("0..255", "would choose among 256 values, which is too many"),
    ] {
        let found = with(declared);
        assert!(found.contains(wrong), "{declared}: {found}");
        assert_eq!(found.matches("error").count(), 1, "{found}");
    }
    let many = service_errors(
        "state\n  a: yes/no per 0..15 = any\n  b: client = any\noperation x\n  refuse if a[0] and b is caller\n",
    );
    assert!(
        many.contains("`b` gives the model more than 65536 initial states"),
        "{many}"
    );
}

fn errors(decl: &ModelDecl) -> String {
    match resolve(decl) {
        Ok(_) => "no errors\n".to_string(),
        Err(found) => shown(decl, &found),
    }
}

fn unindented(code: &str) -> String {
    let code = code.trim_start_matches('\n');
    let indent = code.len() - code.trim_start().len();
    let lines = code.lines().map(|line| line.get(indent..).unwrap_or(""));
    lines.map(|line| format!("{line}\n")).collect()
}

const CLIENTS: &[(&str, &str)] = &[
    (
        "unknown name",
        "
        loop
          take: token = lock.acquire
                if tokne is none
                  wait 1
    ",
    ),
    (
        "unknown operation",
        "
        loop
          take: lock.aquire
    ",
    ),
    (
        "unknown service",
        "
        loop
          take: lok.acquire
    ",
    ),
    (
        "an operation without its service",
        "
        loop
          take: acquire
    ",
    ),
    (
        "wrong number of arguments",
        "
        loop
          take: lock.acquire(1)
    ",
    ),
    (
        "wrong number of targets",
        "
        loop
          take: a, b = lock.acquire
    ",
    ),
    (
        "unknown and double label",
        "
        loop
          take: lock.acquire
                go to realease
          release: lock.release
          take: wait 1
    ",
    ),
    (
        "break and continue outside a loop",
        "
        wait any
        break
        continue
    ",
    ),
    (
        "a loop without a step",
        "
        state
          x: 0..3
        thread worker
          loop
            if x is 2
              wait 1
            x = 1
    ",
    ),
    (
        "a loop without a step because of go to",
        "
        wait any
        again: wait 1
        loop
          break
        loop
          want
          drop
    ",
    ),
    (
        "two waiting calls in one step",
        "
        loop
          take: lock.acquire
                store.read
    ",
    ),
    (
        "two waiting calls on one path",
        "
        loop
          take: token = lock.acquire
                if token is none
                  lock.release
                  continue
                hold with token
          load: store.read
    ",
    ),
    (
        "a call after a retry",
        "
        loop
          take: retry token = lock.acquire
                store.read
    ",
    ),
    (
        "wrong types",
        "
        state
          token: counter
          n: 0..3
          t: timer
        thread worker
          loop
            take: n = lock.acquire
                  token = n
                  t = 3
                  if n
                    wait 1
                  if token < n
                    wait 1
                  start n for 3
                  token = token + 1
                  n = 9
    ",
    ),
    (
        "a value where yes or no is needed",
        "
        loop
          take: if lock.acquire
                  wait 1
    ",
    ),
    (
        "order on none",
        "
        loop
          take: token = lock.acquire
                if token < none
                  wait 1
    ",
    ),
    (
        "never none",
        "
        loop
          take: ok = store.write
                if ok is none
                  wait 1
    ",
    ),
    (
        "shadowing",
        "
        state
          token: counter
          store: 0..3
        thread worker
          loop
            take: token = lock.acquire
                  lock = 3
                  worker = 3
    ",
    ),
    (
        "recursion",
        "
        thread worker
          loop
            take: one
        procedure one
          wait 1
          two
        procedure two
          one
    ",
    ),
    (
        "an unknown procedure and one that nothing uses",
        "
        thread worker
          loop
            take: on
        procedure one
          wait 1
    ",
    ),
    (
        "a number that grows",
        "
        n = 0
        loop
          take: n = n + 1
    ",
    ),
    (
        "no remote eyes",
        "
        loop
          take: x = lock.owner
    ",
    ),
    (
        "what belongs to services",
        "
        loop
          take: refuse
                x = caller
                notify me of news
    ",
    ),
    (
        "wait for nothing",
        "
        loop
          take: wait 0
    ",
    ),
    (
        "threads",
        "
        thread a
          loop
            go: start b
                start a
                stop c
                if c is stopped
                  wait 1
        thread b, stopped
          stop
        thread b
          stop
    ",
    ),
    (
        "a notice that nobody sends",
        "
        loop
          take: await news
    ",
    ),
    (
        "a service that is down",
        "
        loop
          take: if store is down
                  wait 1
    ",
    ),
    (
        "assigning to nothing",
        "
        loop
          take: x = none < 3
                x
                store.read = 3
    ",
    ),
    (
        "division that has a remainder",
        "
        loop
          take: wait 7 / 2
    ",
    ),
    (
        "a token that is no counter",
        "
        loop
          take: hold with 3
    ",
    ),
    (
        "several mistakes at once",
        "
        loop
          take: lock.aquire
          load: store.red
          save: wait tll
    ",
    ),
    (
        "an answer that nothing reads",
        "
        loop
          take: retry ticket = lock.acquire
    ",
    ),
    (
        "threads that mean the same variable",
        "
        thread worker
          loop
            take: leading = yes
                  if leading
                    wait 1
        thread heart
          loop
            beat: leading = no
    ",
    ),
    (
        "a token held as if it were a lock",
        "
        loop
          take: retry token = lock.acquire
                hold token
    ",
    ),
    (
        "a return in a thread, and a minus without spaces",
        "
        state
          rest: 0..3
        thread worker
          loop
            take: wait rest-1
                  return
    ",
    ),
];

const SERVICES: &[(&str, &str)] = &[
    (
        "missing bounds",
        "
        state
          line: queue of client
          n: number
          jobs: set of 0..3
    ",
    ),
    (
        "a queue of too many",
        "
        state
          line: queue of client at most 100
    ",
    ),
    (
        "an unknown type",
        "
        state
          n: cuonter
    ",
    ),
    (
        "reserved words and double names",
        "
        state
          n: 0..3
          n: yes/no
        operation grab(n: 0..3)
          return n
        operation grab
          n = 1
    ",
    ),
    (
        "bounds the wrong way round",
        "
        state
          n: 3..0
          m: 0..3 = 7
    ",
    ),
    (
        "a label and a waiting call in an operation",
        "
        state
          n: 0..3
        operation grab
          here: n = 1
          s.grab
          grab(1)
          send grab to others
    ",
    ),
    (
        "wait any and continue in an operation",
        "
        operation grab
          wait any
          loop
            wait 1
    ",
    ),
    (
        "an operation that loops",
        "
        operation grab
          loop
            continue
    ",
    ),
    (
        "data without a guard where there are several locks",
        "
        state
          one: grant
          two: grant
          value: data
    ",
    ),
    (
        "an unknown guard",
        "
        state
          one: grant
          two: grant
          value: data guarded by s.three
          other: data guarded by one
    ",
    ),
    (
        "a lock set for a time that is no lock",
        "
        state
          n: client
        operation grab
          n = caller for 3
          data = caller for 3
    ",
    ),
    (
        "more promised than kept",
        "
        state
          owner: grant
        operation grab
          owner = caller for 3 promised 4
    ",
    ),
    (
        "answers that differ",
        "
        state
          n: 0..3
        operation grab(x: client)
          if n is 1
            return n
          if n is 2
            return n, n
          if n is 3
            return x
    ",
    ),
    (
        "nobody calls an act",
        "
        state
          t: timer
          owner: grant
        when t is over
          owner = caller
          refuse
    ",
    ),
    (
        "a choice",
        "
        state
          phase: waiting or running or done
        operation grab
          if phase is dne
            phase = runing
          phase = 3
    ",
    ),
    (
        "fields of a record",
        "
        record job
          who: client
          done: yes/no
        state
          jobs: queue of job at most 2
        operation grab
          push record job with who = caller to jobs
          push record job with who = caller, dne = yes, done = no to jobs
          push caller to jobs
    ",
    ),
    (
        "data is not assigned",
        "
        state
          value: data
        operation grab
          value = 3
          read vale
    ",
    ),
    (
        "an operation is no value",
        "
        operation grab
          return grab
    ",
    ),
    (
        "indices",
        "
        state
          n: 0..3 per client
          m: 0..3
        operation grab
          n[3] = 1
          m[caller] = 1
          n = 1
    ",
    ),
    (
        "a name misspelt where it is assigned",
        "
        state
          owner: grant
        operation release
          if owner is caller
            onwer = nobody
    ",
    ),
    (
        "a variable that nothing reads",
        "
        state
          owner: grant
          value: data
          rounds: 0..3
          sent: timer
        operation grab
          owner = caller
          rounds = 2
          start sent for 3
          write value
    ",
    ),
    (
        "a fault that the adversary has of itself",
        "
        state
          owner: grant
        fault restart
          owner = nobody
    ",
    ),
    (
        "a promise for no time",
        "
        state
          owner: grant
        operation grab
          owner = caller for 0
    ",
    ),
    (
        "words of other languages",
        "
        state
          owner: grant
        operation grab
          if owner is null
            done = true
            return done
    ",
    ),
];

#[test]
fn client_diagnostics() {
    let texts = CLIENTS
        .iter()
        .map(|(name, code)| format!("== {name}\n{}\n", client_errors(code)));
    insta::assert_snapshot!(texts.collect::<String>());
}

#[test]
fn service_diagnostics() {
    let texts = SERVICES
        .iter()
        .map(|(name, code)| format!("== {name}\n{}\n", service_errors(code)));
    insta::assert_snapshot!(texts.collect::<String>());
}

#[test]
fn stop_accepts_a_timer_in_a_table() {
    let code = "state\n  quiet: timer per client\n\noperation ping\n  start quiet[caller] for 3\n\n\
                operation leave\n  stop quiet[caller]\n\noperation ask\n  refuse if quiet[caller] is over\n";
    assert_eq!(service_errors(code), "no errors\n");
}

#[test]
fn declaration_diagnostics() {
    let mut text = String::new();
    let mut unused = reading_room("nothing");
    unused.parameters.push(number("unused", 3));
    text += &format!("== a parameter that nothing uses\n{}\n", errors(&unused));
    let mut pauses = reading_room("nothing");
    pauses.adversary.pauses.push(PauseDecl {
        gap: 0,
        of: vec!["raeder".to_string(), "A".to_string()],
        count: None,
        length: None,
        place: 1,
    });
    pauses.adversary.faults.push(FaultDecl {
        service: "archive".to_string(),
        fault: "evict".to_string(),
        budget: Some(1),
        place: 2,
    });
    pauses.adversary.losses.push(LossDecl {
        service: "porte".to_string(),
        operation: None,
        what: LossKind::Request,
        budget: Some(1),
        place: 3,
    });
    pauses.adversary.losses.push(LossDecl {
        service: "porter".to_string(),
        operation: Some("lned".to_string()),
        what: LossKind::Request,
        budget: Some(1),
        place: 4,
    });
    text += &format!("== an adversary of unknown names\n{}\n", errors(&pauses));
    let several = decl(
        vec![],
        &[("one", 1, LOCK), ("two", 3, LOCK)],
        &[(
            "worker",
            &["A"],
            "loop\n  a: want\n  b: hold one.owner\n     drop two.owne\n     two.acquire\n",
        )],
    );
    text += &format!(
        "== which of several locks and servers\n{}\n",
        errors(&several)
    );
    let none = decl(vec![], &[], &[("worker", &["A"], "loop\n  a: want\n")]);
    text += &format!("== no lock at all\n{}\n", errors(&none));
    let slow = decl(
        vec![],
        &[("s", 1, "operation go\n  wait 0..any\n")],
        &[(
            "worker",
            &["A"],
            "loop\n  a: send s.go\n  b: s.go within 3\n",
        )],
    );
    text += &format!("== what needs messages\n{}\n", errors(&slow));
    insta::assert_snapshot!(text);
}

/// An xorshift generator.
fn next(seed: &mut u64) -> usize {
    *seed ^= *seed << 13;
    *seed ^= *seed >> 7;
    *seed ^= *seed << 17;
    usize::try_from(*seed >> 33).unwrap_or(0)
}

fn mutated(text: &str, seed: &mut u64) -> String {
    let mut lines: Vec<Vec<&str>> = text.lines().map(|line| line.split(' ').collect()).collect();
    let words: Vec<&str> = text.split_whitespace().collect();
    for _ in 0..=next(seed) % 3 {
        let line = next(seed) % lines.len();
        let word = next(seed) % lines[line].len();
        let other = words[next(seed) % words.len()];
        match next(seed) % 5 {
            0 => lines[line][word] = other,
            1 => lines[line].insert(word, other),
            2 if lines[line].len() > 1 => {
                lines[line].remove(word);
            }
            3 => {
                let line = lines[line].clone();
                let at = next(seed) % lines.len();
                lines.insert(at, line);
            }
            _ => {
                if lines.len() > 1 {
                    lines.remove(line);
                }
            }
        }
    }
    let lines: Vec<String> = lines.iter().map(|line| line.join(" ")).collect();
    lines.join("\n")
}

fn mutated_model(file: &str, seed: &mut u64) -> ModelDecl {
    let mut made = ModelDecl {
        parameters: vec![
            number("evening", 10),
            word(
                "looks-at",
                "everything",
                &["nothing", "entries", "everything"],
            ),
            number("stay", 3),
            number("hours", 6),
            number("days", 5),
            yes_no("recheck", true),
            number("patience", 6),
            word("trusts", "the-radio", &["the-radio", "nothing"]),
            yes_no("meter-looks", false),
            number("watch", 6),
            number("faith", 4),
            number("turn", 1),
        ],
        ..ModelDecl::default()
    };
    made.parameters.iter_mut().for_each(|one| one.used = true);
    for section in file.split("\n[").skip(1) {
        let Some((head, code)) = section.split_once("code = '''\n") else {
            continue;
        };
        let text = mutated(code.split("'''").next().unwrap_or(""), seed);
        let head = head.split(']').next().unwrap_or("");
        let (sort, name) = head.split_once('.').unwrap_or(("", ""));
        let mut other = match sort {
            "service" => decl(vec![], &[(name, 3, "")], &[]),
            _ => decl(vec![], &[], &[(name, &["A", "B"], "")]),
        };
        let source = u16::try_from(made.sources.len()).unwrap_or(0);
        other
            .services
            .iter_mut()
            .for_each(|one| one.source = source);
        other.clients.iter_mut().for_each(|one| one.source = source);
        let code = crate::parse(&text).0;
        made.sources.push(SourceCode { text, code });
        made.services.append(&mut other.services);
        made.clients.append(&mut other.clients);
    }
    made
}

/// Mutated code is refused or becomes a program; it never panics. More with `MUTANTS=100000`.
#[test]
#[ignore = "slow"]
fn mutated_code_causes_no_panic_and_no_internal_error() {
    let count = std::env::var("MUTANTS")
        .ok()
        .and_then(|count| count.parse().ok());
    let mut seed = 88_172_645_463_325_252;
    let files = [
        READING_ROOM,
        SHORT_MOORING,
        LATE_PAPER,
        TAXI_RANK,
        NIGHT_WATCH,
    ];
    let mut programs = 0;
    let count = count.unwrap_or(500);
    for number in 0..count {
        let made = mutated_model(files[number % files.len()], &mut seed);
        match resolve(&made) {
            Ok(_) => programs += 1,
            Err(found) => {
                for one in found {
                    let title = &one.diagnostic.title;
                    assert!(
                        !title.starts_with("internal error"),
                        "{one:?}\n{:?}",
                        one.source.map(|it| &made.sources[usize::from(it)].text)
                    );
                    let code = one
                        .source
                        .map(|source| &made.sources[usize::from(source)].text);
                    let span = one.diagnostic.span;
                    assert!(code.is_none_or(|code| code.get(span.clone()).is_some()));
                }
            }
        }
    }
    assert!(programs < count);
}
