//! Shared grants, variable lock indices, locks without a grant, and starvation.

use fencepost_compiler::lockstep::{all, lockstep, whole};
use fencepost_loader::Model;
use fencepost_search::{Cause, Engine, Fast, Limits, Plain};
use fencepost_semantics::property::{CheckId, CheckSet, PropertyId};
use fencepost_test_support::effort::scale;
use fencepost_test_support::random_sharing;
use fencepost_test_support::rng::{each_seed, seeds};

use super::explore::compare;
use super::{assert_most_were_compared, effort, model, with_code};
use super::{check_program, confirm_all};

const READ_WRITE: &str = "state
  writer: grant
  readers: shared grant excluding writer
  value: data
operation share
  refuse unless writer is nobody
  push caller to readers
operation take
  refuse unless writer is nobody and length of readers is (1 if caller in readers else 0)
  writer = caller
operation save
  write value blind
operation leave
  remove caller from readers
  if writer is caller
    writer = nobody";
const READ: &str = "r: want s.readers\nretry s.share\nhold s.readers\n";
const WRITE: &str = "w: want s.writer\nretry s.take\nhold s.writer\nsave: s.save\n";
const LEAVE: &str = "out: drop s.readers\ndrop s.writer\ns.leave\n";

const SEMAPHORE: &str = "state
  holders: shared grant at most 2
operation take
  refuse if length of holders is 2
  push caller to holders
operation leave
  remove caller from holders";
const TAKE: &str = "t: want\nretry s.take\nhold\n";
const GIVE: &str = "out: drop\ns.leave\n";

/// A client that repeats these parts, and may idle in between.
fn rounds(parts: &[&str]) -> String {
    format!(
        "loop\n  wait any\n  {}",
        parts.concat().replace('\n', "\n  ")
    )
}

fn system(settings: &str, service: &str, clients: &[&str]) -> Model {
    let mut text =
        format!("name = 'm'\n{settings}\n[service.s]\ncode = \"\"\"\n{service}\n\"\"\"\n");
    for (name, code) in ('A'..).zip(clients) {
        text += &format!("[client.{name}]\ncopies = ['{name}']\ncode = \"\"\"\n{code}\n\"\"\"\n");
    }
    model(&text).unwrap_or_else(|error| panic!("{error}"))
}

/// Asserts that each of the properties has the verdict, and confirms the counterexamples.
#[track_caller]
fn expect(model: &Model, verdict: &str, properties: &str) {
    for name in properties.split(' ') {
        let id = PropertyId::from_name(name);
        let program = id
            .select(&model.program)
            .unwrap_or_else(|| model.program.clone());
        let property = CheckId::of(&program, name.into());
        let found = id.not_asked(&program).map_or_else(
            || {
                let asked = CheckSet::from_iter([property]);
                let (findings, program) =
                    check_program(&Fast::default(), &program, asked, &Limits::default()).unwrap();
                assert_eq!(confirm_all(&program, &findings), Ok(()));
                findings.verdict(property, &[]).word()
            },
            |_| "not asked",
        );
        assert_eq!(found, verdict, "{name}");
    }
}

const OVERLAPS: &str = "grant-overlap double-grant belief-overlap";

#[test]
fn readers_exclude_writers_but_not_each_other() {
    let (reader, writer) = (rounds(&[READ, LEAVE]), rounds(&[WRITE, LEAVE]));
    let correct = system("", READ_WRITE, &[&reader, &reader, &writer]);
    expect(&correct, "proved", OVERLAPS);
    expect(&correct, "proved", "stuck-lock unlocked-write");
    expect(&correct, "not asked", "foreign-release");
    for (check, defect) in [
        ("  refuse unless writer is nobody\n", ""),
        ("is (1 if caller in readers else 0)", "< 2"),
    ] {
        expect(
            &system("", &READ_WRITE.replace(check, defect), &[&reader, &writer]),
            "violated",
            OVERLAPS,
        );
    }
}

#[test]
fn a_read_lock_does_not_cover_writes() {
    let model = system(
        "",
        READ_WRITE,
        &[&rounds(&[READ, "save: s.save\n", LEAVE]), WRITE],
    );
    expect(&model, "reached", "unlocked-write");
}

#[test]
fn two_upgrades_deadlock_but_one_may_wait_for_a_healthy_reader() {
    let upgrader = rounds(&[READ, WRITE, LEAVE]);
    let both = system("", READ_WRITE, &[&upgrader, &upgrader]);
    expect(&both, "proved", OVERLAPS);
    expect(&both, "violated", "stuck-lock work-done");
    let reader = [READ, "wait any indefinitely\n", LEAVE].concat();
    expect(
        &system("", READ_WRITE, &[&upgrader, &reader]),
        "proved",
        "stuck-lock work-done",
    );
    expect(
        &system("", READ_WRITE, &[&upgrader, READ]),
        "violated",
        "stuck-lock",
    );
}

#[test]
fn holders_that_take_turns_waiting_for_replies_are_healthy() {
    let holder = format!("wait any\n{TAKE}loop indefinitely\n  again: s.ping");
    let service = format!("{SEMAPHORE}\noperation ping\n  wait 2");
    let text = format!(
        "name = 'm'\nservice.s.code = '''{service}'''\n[client.c]\ncopies = 3\ncode = '''{holder}'''"
    );
    expect(&model(&text).unwrap(), "proved", "stuck-lock");
}

#[test]
fn a_semaphore_admits_as_many_clients_as_it_has_permits() {
    let worker = rounds(&[TAKE, GIVE]);
    let with = |old, new| {
        system(
            "",
            &SEMAPHORE.replace(old, new),
            &[&worker, &worker, &worker],
        )
    };
    expect(&with("", ""), "proved", OVERLAPS);
    expect(&with("is 2", "is 3"), "violated", OVERLAPS);
    expect(
        &with("remove caller", "c = any p in holders\n  remove c"),
        "violated",
        "foreign-release",
    );
    let leased = with("to holders", "to holders for 1");
    expect(&leased, "proved", "grant-overlap double-grant");
    expect(&leased, "violated", "belief-overlap");
}

#[test]
fn removing_a_client_without_a_permit_does_not_end_the_promise_of_the_caller() {
    let service = format!(
        "{SEMAPHORE}\noperation evict\n  for each c in client\n    if c is not caller\n      remove c from holders"
    );
    let model = system(
        "",
        &service,
        &[&format!("{TAKE}e: s.evict\nwait any\n{GIVE}"), "wait any"],
    );
    expect(&model, "proved", "belief-without-end");
}

#[test]
fn holders_of_a_semaphore_write_in_any_order() {
    let service = format!(
        "{SEMAPHORE}\nstate\n  value: data\noperation load\n  read value\noperation save\n  write value"
    );
    let worker = [TAKE, "l: s.load\nw: s.save\n", GIVE].concat();
    let model = system("", &service, &[&worker, &worker]);
    expect(&model, "not asked", "stale-overwrite");
    expect(&model, "proved", "unlocked-write");
    expect(&model, "violated", "lost-update");
}

#[test]
fn tables_of_read_write_locks_are_paired_by_index() {
    let service = "state\n  r: shared grant excluding w per 1..2\n  w: grant per 1..2\n\
        operation share(i: 1..2)\n  push caller to r[i] for 2\noperation take(i: 1..2)\n  w[i] = caller";
    for (index, verdict) in [(1, "proved"), (2, "violated")] {
        let writer = format!("i = {index}\ns.take(i)\nhold s.w[i]");
        expect(
            &system("", service, &["s.share(2)\nhold s.r[2]", &writer]),
            verdict,
            OVERLAPS,
        );
    }
}

#[test]
fn a_lock_is_indexed_by_any_domain() {
    let service = "state\n  o: grant per client per red or blue";
    let any = "c = any client\nhold s.o[c][blue]";
    expect(
        &system("", service, &[any, "hold s.o[me][red]"]),
        "proved",
        "belief-overlap",
    );
    expect(
        &system("", service, &[any, "hold s.o[me][blue]"]),
        "violated",
        "belief-overlap",
    );
}

#[test]
fn hold_keeps_the_timer_that_its_index_selected() {
    for (index, verdict) in [
        ("1", "proved"),
        ("i", "proved"),
        ("2", "violated"),
        ("i + 1", "violated"),
    ] {
        let first = format!(
            "state\n  t: timer per 1..2\n  i: 1..2\nstart t[i] for 2\nstart t[2] for 6\nhold while t[{index}]\ni = 2\nwait 9\ndrop"
        );
        expect(
            &system("", "state\n  o: grant", &[&first, "wait 3\nhold"]),
            verdict,
            "belief-overlap",
        );
    }
}

#[test]
fn an_invalid_lock_index_is_a_model_error() {
    for client in ["i = 1\ni = 2\nhold s.o[i]", "i = s.pick\nhold s.o[i]"] {
        let model = with_code(
            "state\n  o: grant per 0..1\noperation pick\n  refuse if o[0] is nobody\n  return 1",
            client,
        )
        .unwrap();
        for engine in [&Fast::default() as &dyn Engine, &Plain] {
            let failure =
                check_program(engine, &model.program, all(), &Limits::default()).unwrap_err();
            assert_eq!(failure.cause, Cause::Model);
            assert!(failure.message.contains("index"), "{}", failure.message);
        }
    }
}

#[test]
fn without_a_grant_the_holders_are_those_that_say_so() {
    let flag = "state\n  taken: yes/no\noperation take\n  refuse if taken\n  taken = yes\noperation leave\n  taken = no";
    let worker = rounds(&[TAKE, "wait any indefinitely\n", GIVE]);
    let model = system("", flag, &[&worker, &worker]);
    expect(&model, "proved", "belief-overlap stuck-lock");
    expect(
        &model,
        "not asked",
        "grant-overlap double-grant belief-without-end",
    );
    expect(&model, "violated", "starvation");
    expect(
        &system("fair-polling = true", flag, &[&worker, &worker]),
        "proved",
        "starvation",
    );
    expect(
        &system("adversary.A.crash = 1", flag, &[&worker, &worker]),
        "violated",
        "stuck-lock",
    );
}

#[test]
fn fair_polling_helps_only_if_the_lock_becomes_free() {
    let (reader, writer) = (rounds(&[READ, LEAVE]), rounds(&[WRITE, LEAVE]));
    let fair = "fair-polling = true";
    expect(
        &system("", READ_WRITE, &[&reader, &writer]),
        "violated",
        "starvation",
    );
    expect(
        &system(fair, READ_WRITE, &[&reader, &writer]),
        "proved",
        "starvation",
    );
    expect(
        &system(fair, READ_WRITE, &[&reader, &reader, &writer]),
        "violated",
        "starvation",
    );
}

#[test]
fn fair_polling_does_not_excuse_a_lost_wakeup() {
    let service = format!("{SEMAPHORE}\noperation join\n  wait 0..any");
    let model = system(
        "fair-polling = true",
        &service,
        &[&rounds(&[TAKE, GIVE]), "want\ns.join\nhold"],
    );
    expect(&model, "violated", "starvation");
}

#[test]
fn a_client_that_is_paused_or_waits_for_one_holder_does_not_starve() {
    let worker = rounds(&[TAKE, GIVE]);
    let slow = rounds(&["want\n", TAKE, GIVE]);
    expect(
        &system("adversary.pauses = 'any'", SEMAPHORE, &[&worker, &slow]),
        "proved",
        "starvation",
    );
    expect(
        &system("", READ_WRITE, &[WRITE, WRITE]),
        "proved",
        "starvation",
    );
}

#[test]
fn an_operation_for_both_modes_asks_only_for_the_wanted_one() {
    let service = format!(
        "{READ_WRITE}\noperation lock(w: yes/no)\n  refuse unless writer is nobody\n  if w\n    writer = caller\n  else\n    push caller to readers"
    );
    let reader = rounds(&[&READ.replace("share", "lock(no)"), LEAVE]);
    let model = system(
        "fair-polling = true",
        &service,
        &[&reader, &rounds(&[WRITE, LEAVE])],
    );
    expect(&model, "proved", "starvation");
}

#[test]
fn starvation_is_unknown_if_its_marks_do_not_fit() {
    for (last, verdict) in [(12, "proved"), (13, "unknown")] {
        let service = "state\n  o: grant per 1..5";
        let all = "for each i in 1..5\n  want s.o[i]\nloop\n  wait 1";
        let rest = all.replace('5', &(last - 10).to_string());
        expect(
            &system("", service, &[all, all, &rest]),
            verdict,
            "starvation",
        );
    }
}

#[test]
fn misuse_of_a_shared_grant_is_one_error() {
    let declarations = [
        ("r: shared grant", "needs `at most` or `excluding`"),
        (
            "r: shared grant at most 0",
            "cannot be limited to 0 holders",
        ),
        ("r: shared grant excluding r", "cannot exclude itself"),
        ("r: shared grant excluding w", "`w` is not a lock"),
        (
            "r: shared grant excluding w\n  w: shared grant excluding r",
            "already exclude",
        ),
        (
            "r: shared grant excluding w\n  w: grant per client",
            "different `per`",
        ),
        (
            "r: shared grant excluding w\nshared\n  w: grant",
            "stored on each server",
        ),
        (
            "r: queue of shared grant at most 2 at most 2",
            "only a variable",
        ),
    ];
    let statements = [
        ("r = caller", "cannot be assigned"),
        ("r[caller] = caller for 2", "cannot be assigned"),
        ("refuse if r is nobody", "cannot be used as one value"),
        ("revoke r", "must say which holder"),
        (
            "push caller to w for 2",
            "only grant a lease on a shared grant",
        ),
        ("push caller to r for 0", "0 ticks"),
        ("w = first of r", "does not have a first member"),
        ("for each c in r\n    w = c", "cannot loop"),
    ];
    let locks = "w: grant\n  r: shared grant excluding w\n  t: grant per client";
    let clients = [
        ("hold s.r[me]", "fewer indexes"),
        ("hold s.t[any client]", "a choice with `any`"),
        ("hold s.t", "a table of locks"),
    ];
    let check = |service: &str, client: &str, expected| {
        let service = format!("state\n  {service}");
        let text = format!(
            "name = 'm'\nservice.s.code = '''{service}'''\n[client.c]\ncopies = 2\ncode = '''{client}'''"
        );
        let file = fencepost_loader::ModelFile::parse("m.toml", &text);
        let errors = file.and_then(|it| it.model(None, &[])).unwrap_err();
        assert!(
            errors.len() == 1 && errors[0].to_string().contains(expected),
            "{expected}: {}",
            errors[0]
        );
    };
    for (declaration, error) in declarations {
        check(declaration, "wait 1", error);
    }
    for (statement, error) in statements {
        check(
            &format!("{locks}\noperation op\n  {statement}"),
            "s.op",
            error,
        );
    }
    for (client, error) in clients {
        check(locks, client, error);
    }
}

#[test]
fn the_new_words_are_still_names() {
    let service = "state\n  excluding: shared or exclusive\n  copy: client\n  q: set of client at most 1\n\
        operation op\n  refuse if excluding is shared or q is empty\n  push copy to q";
    assert_eq!(with_code(service, "s.op").err(), None);
}

#[test]
fn the_oracle_and_the_compiler_agree_on_random_shared_locks() {
    assert_most_were_compared(&each_seed(seeds(2, 80), |seed| {
        let text = random_sharing::text(seed);
        let with_source = |why| format!("{why}\n{text}");
        let program = model(&text)?.program;
        lockstep(&program, all(), whole(), scale(100, 300)).map_err(with_source)?;
        compare(&PropertyId::Starvation.select(&program).unwrap(), effort())
            .map_err(with_source)?;
        Ok(compare(&program, effort()).map_err(with_source)?.is_some())
    }));
}
