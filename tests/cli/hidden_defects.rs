//! Defects that a pass must not hide, each beside correct designs that must stay silent.

use fencepost_analyses::margin;
use fencepost_loader::ModelFile;
use fencepost_report::ReportOptions;

use super::fixtures::named;
use crate::process::{check_text, directory_with, run_in, shows};
use crate::runs::{invocation, session};

/// The model with these replacements, each of which must apply.
#[track_caller]
fn edited(name: &str, edits: &[(&str, &str)]) -> String {
    edits.iter().fold(named(name), |text, (old, new)| {
        assert!(text.contains(old), "no {old:?} in {name}");
        text.replace(old, new)
    })
}

/// Asserts a pass without warnings, whose report lacks a phrase.
#[track_caller]
fn assert_silent(text: &str, options: &[&str], phrase: &str) {
    let options = [options, &["--deny-warnings"]].concat();
    let report = shows(&check_text(text, &options), 0, &[]);
    let flat = Vec::from_iter(report.split_whitespace()).join(" ");
    assert!(!flat.contains(phrase), "{report}");
}

#[test]
fn a_write_that_is_refused_for_ever_is_failing_work_whoever_sends_it() {
    let late = (
        "  save:  db.save-result\n  free:  drop",
        "  free:  drop\n  save:  db.save-result",
    );
    let sent = ("save:  db.save-result", "save:  send db.save-result");
    for edits in [&[][..], &[late], &[sent]] {
        let text = edited("status-first", edits);
        let cause = "calls `save-result` again and again, and that write always fails";
        shows(&check_text(&text, &[]), 1, &["work-done; vacuous"]);
        shows(&check_text(&text, &["--property=work-done"]), 1, &[cause]);
        assert_silent(&text, &["--set", "ttl=9"], "work-done");
    }
}

#[test]
fn a_client_without_a_hold_can_have_failing_work() {
    let helper = "[client.helper]\ncode = '''\nloop\n  help: db.save-result\n'''";
    let text = edited("status-first", &[("  save:  db.save-result\n", "")]) + helper;
    shows(
        &check_text(&text, &["--set", "ttl=9"]),
        1,
        &["helper calls `save-result`"],
    );
}

#[test]
fn a_positive_answer_is_never_failing_work() {
    let early = (
        "  if not created\n    created = yes\n    write header blind",
        "  if created\n    return exists\n  created = yes\n  write header blind\n  return made",
    );
    let sent = ("setup: db.", "setup: send db.");
    for text in [
        named("create-if-absent"),
        edited("create-if-absent", &[early]),
        edited("create-if-absent", &[sent]),
        named("reconcile"),
        named("reconcile") + "[network]\ndb.delay = 1",
    ] {
        assert_silent(&text, &[], "work-done");
    }
}

#[test]
fn a_positive_answer_excuses_no_refusal() {
    let refuses = (
        "  if not created\n",
        "  refuse if created\n  if not created\n",
    );
    let sent = ("setup: db.", "setup: send db.");
    let same_value = [
        ("  header:  data\n", ""),
        ("write header blind", "write row blind"),
        (
            "operation update\n",
            "operation update\n  refuse if created\n",
        ),
        (
            "  row:     data\n",
            "  row:     data\n  status: data\n\noperation report\n  write status blind\n",
        ),
        ("  free:  drop", "  tell:  db.report\n  free:  drop"),
    ];
    for edits in [&[refuses][..], &[refuses, sent], &same_value] {
        let text = edited("create-if-absent", edits);
        shows(
            &check_text(&text, &["--property", "work-done"]),
            1,
            &["violated: work-done"],
        );
    }
}

#[test]
fn a_write_that_never_runs_is_named() {
    let effect = (
        "operation save\n  write result",
        "operation save\n  effect mail for caller",
    );
    let in_store = [
        (
            "operation save\n",
            "operation save(in-time: yes/no)\n  if not in-time\n    return\n",
        ),
        (
            "if spare is running\n           save: db.save",
            "save: db.save(spare is running)",
        ),
    ];
    let without_effect = check_text(&edited("never-saves", &[effect]), &[]);
    shows(&without_effect, 3, &["no `effect` is ever reached"]);
    for (text, statement) in [
        (named("never-saves"), "write result"),
        (edited("never-saves", &in_store), "write result"),
        (named("refused-begin"), "write row blind"),
    ] {
        let block = format!("no holder ever reaches `{statement}` (model.toml:");
        shows(&check_text(&text, &[]), 3, &[&block]);
    }
    assert_silent(&named("never-saves"), &["--set", "budget=9"], "vacuous");
    assert_silent(&named("refused-begin"), &["--set", "fixed=true"], "vacuous");
}

/// `guarded-save` with other operations and another end of the section, and the variables that they use.
fn guarded_save(operations: &str, section: &str) -> String {
    let (save, call) = ("operation save\n  write extra blind\n", "  save: db.save\n");
    let mut edits = vec![(save, operations), (call, section)];
    if operations.contains("flag") {
        edits.push(("extra: data\n", "extra: data\n  flag: yes/no\n"));
    }
    if section.contains("spare") {
        edits.push(("loop\n", "state\n  spare: timer\nloop\n"));
    } else if section.contains("if ok") {
        edits.push(("loop\n", "state\n  ok: yes/no\nloop\n"));
    }
    edited("guarded-save", &edits)
}

const SAVE: &str = "operation save\n  write extra blind\n";
const IF_READY: &str = "  ask: if db.ready\n    save: db.save\n";

#[test]
fn a_write_that_runs_only_without_the_lock_is_named() {
    let seed = "[client.seed]\ncode = 'seed: db.save'";
    let late = "  start spare for 1\n  wait 2\n  if spare is running\n    save: db.save\n";
    let ready = format!("{SAVE}operation ready\n  refuse unless flag\n");
    for text in [
        guarded_save(SAVE, late) + seed,
        guarded_save(&ready, IF_READY) + seed,
        guarded_save(SAVE, late).replace("loop\n", "seed: db.save\nloop\n"),
    ] {
        shows(
            &check_text(&text, &["--accept", "unlocked-write"]),
            3,
            &["no holder ever reaches `write extra blind`"],
        );
    }
}

#[test]
fn a_write_behind_a_flag_that_nobody_sets_is_named() {
    let (call, if_ok) = ("  save: db.save\n", "  if ok\n    save: db.save\n");
    let in_store = "operation save\n  if flag\n    write extra blind\n";
    let argument = "operation save(wanted: yes/no)\n  if wanted\n    write extra blind\n";
    let ready = |body| format!("{SAVE}operation ready\n  {body}\n");
    for text in [
        guarded_save(SAVE, if_ok),
        guarded_save(SAVE, &format!("  ok = no\n{if_ok}")),
        guarded_save(SAVE, "  local = no\n  if local\n    save: db.save\n"),
        guarded_save(SAVE, &format!("  wait work\n{if_ok}")) + "[parameter]\nwork = 1",
        guarded_save(in_store, call),
        guarded_save(argument, "  save: db.save(no)\n"),
        guarded_save(&ready("return flag"), IF_READY),
        guarded_save(&ready("return no"), IF_READY),
    ] {
        shows(
            &check_text(&text, &[]),
            3,
            &["no holder ever reaches `write extra blind`"],
        );
    }
}

#[test]
fn a_parameter_can_turn_off_a_write_through_an_answer_or_a_flag() {
    let ready = |body| format!("{SAVE}operation ready\n  {body}\n");
    let timed = IF_READY.replace("db.ready", "db.ready within 2");
    let if_ok = "  if ok\n    save: db.save\n";
    for text in [
        guarded_save(&ready("refuse unless fixed"), IF_READY),
        guarded_save(&ready("refuse unless fixed"), &timed),
        guarded_save(&ready("return fixed"), IF_READY),
        guarded_save(&ready("return fixed"), &timed),
        guarded_save(
            &ready("return not fixed"),
            &IF_READY.replace("if", "if not"),
        ),
        guarded_save(&ready("refuse unless flag"), IF_READY)
            .replace("flag: yes/no", "flag: yes/no = fixed"),
        guarded_save(SAVE, &format!("  ok = fixed\n{if_ok}")),
        guarded_save(SAVE, &format!("  if fixed\n    ok = yes\n{if_ok}")),
    ] {
        let text = text + "[parameter]\nfixed = false";
        for options in [&[][..], &["--set", "fixed=true"]] {
            let report = shows(&check_text(&text, options), 0, &[]);
            assert!(!report.contains("NEVER"), "{text}\n{report}");
        }
    }
}

#[test]
fn a_check_of_all_variants_names_the_proofs_that_it_expects_to_be_vacuous() {
    let directory = directory_with(&[("m.toml", &named("never-saves"))]);
    shows(&run_in(&directory, "check m.toml --save-expect"), 0, &[]);
    let lines = ["without faults; vacuous: stale-overwrite, lost-update"];
    shows(&run_in(&directory, "check m.toml"), 0, &lines);
}

#[test]
fn a_write_that_a_parameter_turns_off_gets_no_remark() {
    let (parameter, test) = (
        ("budget = 3", "budget = 9\nsaves = false"),
        "if spare is running",
    );
    let argument = [
        (
            "operation save\n  write",
            "operation save(wanted: yes/no)\n  if wanted\n    write",
        ),
        ("save: db.save", "save: db.save(saves)"),
    ];
    let thread = [
        (
            "loop\n",
            "thread job, stopped\n  db.save\n\nthread main\n loop\n",
        ),
        ("save: db.save", "if saves\n             start job"),
    ];
    for edits in [
        &[(test, "if saves and spare is running")][..],
        &[(
            test,
            "wanted = saves\n         if wanted and spare is running",
        )],
        &[
            (test, "if wanted and spare is running"),
            ("  spare: timer", "  spare: timer\n  wanted: yes/no = saves"),
        ],
        &[(
            "operation save\n",
            "operation save\n  if not saves\n    return\n",
        )],
        &argument,
        &thread,
    ] {
        let text = edited("never-saves", &[&[parameter], edits].concat());
        let report = shows(&check_text(&text, &[]), 0, &[]);
        assert!(!report.contains("NEVER"), "{report}");
    }
}

#[test]
fn an_accepted_refusal_of_a_lone_client_gets_a_warning() {
    let (name, warning) = ("accepted-second-write", "also happens with only one client");
    let line = r#"accept  = ["stale-overwrite", "false-rejection"]"#;
    let accept = ["--accept", "stale-overwrite,false-rejection"];
    // Two clients that outlast their leases meet a refusal sooner than one does alone.
    let rival_first = [
        ("ttl = 8", "ttl = 4"),
        ("[adversary]\npauses = \"any\"", ""),
        (
            "  load: loaded = db.load\n",
            "  load: loaded = db.load\n        either\n          wait 4\n        or\n          wait 1\n",
        ),
        (
            "        if next is not none\n",
            "        if jobs < 3\n          jobs = jobs + 1\n        else if next is not none\n",
        ),
        ("loop\n", "state\n  jobs: 0..3\n\nloop\n"),
    ];
    for (text, options) in [
        (named(name), &[][..]),
        (edited(name, &[(line, "")]), &accept),
        (edited(name, &rival_first), &[]),
    ] {
        shows(&check_text(&text, options), 0, &[warning]);
        shows(
            &check_text(&text, &[options, &["--deny-warnings"]].concat()),
            1,
            &[warning],
        );
        assert_silent(
            &text,
            &[options, &["--set", "fixed=true"]].concat(),
            warning,
        );
    }
    // Without `accept`, only the refusal that needs a rival is harmless.
    let unaccepted = edited(name, &rival_first).replace(line, "");
    shows(&check_text(&unaccepted, &[]), 1, &[warning]);
    shows(&check_text(&unaccepted, &["--set", "fixed=true"]), 0, &[]);
}

#[test]
fn a_refusal_after_a_writer_without_the_lock_gets_no_warning() {
    let name = "accepted-second-write";
    let calm = ("[adversary]\npauses = \"any\"", "");
    let action = (
        "operation load",
        "action edit\n  raise version\n\noperation load",
    );
    let admin = "[client.admin]\ncode = '''\nload: loaded = db.load\nsave: db.save(loaded)\n'''";
    for text in [edited(name, &[calm, action]), edited(name, &[calm]) + admin] {
        assert_silent(
            &text,
            &["--set", "fixed=true", "--accept", "work-done"],
            "alone",
        );
    }
}

#[test]
fn the_closing_block_names_a_blind_value_that_an_accepted_stale_write_can_hit() {
    let name = "accepted-cache";
    let blind = "can affect `cache.page`, which is written without being read first";
    let unconditional = format!("{blind} and whose writes are never rejected");
    shows(&check_text(&named(name), &[]), 0, &[&unconditional]);
    let table = [
        ("page: data", "page: data per 1..2"),
        ("write page blind", "write page[2] blind"),
    ];
    shows(
        &check_text(&edited(name, &table), &[]),
        0,
        &[&unconditional],
    );
    // The stamps follow the order of the writes, and not that of the grants.
    shows(
        &check_text(&named(name), &["--set", "fixed=true"]),
        0,
        &[&format!("{blind}, so")],
    );
    let fenced = [
        ("retry lock.acquire", "retry token = lock.acquire"),
        ("publish(stamp)", "publish(token)"),
    ];
    assert_silent(
        &edited(name, &fenced),
        &["--set", "fixed=true"],
        "cache.page",
    );
}

#[test]
fn data_that_no_two_clients_write_excuses_no_overlap() {
    let name = "own-rows";
    let argument = [
        ("operation note", "operation note(who: client)"),
        ("[caller]", "[who]"),
        ("db.note", "db.note(me)"),
    ];
    let numbered = [
        ("per client", "per 1..2"),
        ("operation note", "operation note(row: 1..2)"),
        ("[caller]", "[row]"),
        ("db.note", "db.note(own)"),
        (
            "copies = 2",
            "copies = [{ name = 'A', own = 1 }, { name = 'B', own = 2 }]",
        ),
    ];
    let beside_status = [
        ("per client", "per client\n  status: data"),
        ("  read ", "  write status blind\n  read "),
    ];
    let own_jobs = [
        ("state\n  progress: data per client\n", ""),
        (
            "operation note\n  read progress[caller]\n  write progress[caller]",
            "operation note(run: id)\n  effect report for run",
        ),
        ("db.note", "db.note(fresh id)"),
    ];
    for edits in [&[][..], &argument, &numbered, &beside_status, &own_jobs] {
        let text = edited(name, edits);
        shows(
            &check_text(&text, &[]),
            1,
            &["violated: belief-overlap", "--accept belief-overlap"],
        );
        shows(&check_text(&text, &["--accept", "belief-overlap"]), 0, &[]);
        shows(&check_text(&text, &["--set", "ttl=12"]), 0, &[]);
    }
    let one_row = edited(name, &[(" per client", ""), ("[caller]", "")]);
    shows(
        &check_text(&one_row, &[]),
        0,
        &["tolerated violations: belief-overlap"],
    );
}

#[test]
fn only_data_that_two_holders_write_excuses_an_overlap() {
    let shared = (
        "per client\n",
        "per client\n  total: data\n\noperation count\n  read total\n  write total\n\noperation reset\n  write total blind\n",
    );
    let with = |edit| edited("own-rows", &[shared, edit]);
    let others = |tables| edited("own-rows", &[shared]) + tables;
    let never =
        "  start spare for 1\n  wait 2\n  if spare is running\n    count: db.count\n  free:";
    let unreached = with(("  free:", never)).replace("loop\n", "state\n  spare: timer\nloop\n");
    for text in [
        others("[client.stats]\ncopies = 2\ncode = 'count: db.count'"),
        others("[client.stats]\ncode = 'count: db.count'\n[client.boot]\ncode = 'reset: db.reset'"),
        with(("loop\n", "count: db.count\nloop\n")),
        with(("loop\n", "loop\n  count: db.count\n")),
        with(("lock.release\n", "lock.release\n  count: db.count\n")),
    ] {
        let phrases = [
            "violated: belief-overlap",
            "no two holders in this model write the same value",
        ];
        let text = format!("accept = ['unlocked-write']\n{text}");
        shows(&check_text(&text, &[]), 1, &phrases);
        shows(&check_text(&text, &["--accept", "belief-overlap"]), 0, &[]);
        shows(&check_text(&text, &["--set", "ttl=14"]), 0, &[]);
    }
    for text in [
        unreached.clone(),
        unreached.replace("loop\n", "first: db.count\nloop\n"),
    ] {
        shows(
            &check_text(&text, &[]),
            3,
            &["no holder ever reaches `write total`"],
        );
    }
    let held = with(("  free:", "  count: db.count\n  free:"));
    shows(
        &check_text(&held, &[]),
        0,
        &["tolerated violations: belief-overlap"],
    );
}

#[test]
fn margin_and_sweep_do_not_pass_if_the_shared_write_never_runs() {
    let shared = (
        "per client\n",
        "per client\n  total: data\n\noperation count\n  read total\n  write total\n",
    );
    let late = "  start spare for 1\n  wait 2\n  if spare is running\n    count: db.count\n  free:";
    let spare = ("loop\n", "state\n  spare: timer\nloop\n");
    let unreached = [shared, ("  free:", late), spare];
    let seconds = [
        ("ttl   = 4", "ttl = '9s'"),
        ("wait 6", "wait 6s"),
        ("for 1", "for 1s"),
        ("wait 2", "wait 2s"),
    ];
    let timed = edited("own-rows", &[&unreached[..], &seconds].concat()) + "[time]\nstep = '10ms'";
    let reached = edited(
        "own-rows",
        &[shared, ("  free:", "  count: db.count\n  free:")],
    );
    let directory = directory_with(&[
        ("ticks.toml", &edited("own-rows", &unreached)),
        ("timed.toml", &timed),
        ("reached.toml", &reached),
    ]);
    for (line, code, phrase) in [
        ("margin ticks.toml ttl", 3, "vacuous at 1"),
        (
            "sweep ticks.toml ttl=7..10",
            3,
            "In 4 cells a proof is vacuous",
        ),
        ("margin timed.toml pause", 3, "vacuous up to"),
        ("margin reached.toml ttl --from 4 --to 4", 0, "safe at 4"),
        (
            "sweep reached.toml ttl=4..5",
            0,
            "no checked property fails (2 cells)",
        ),
    ] {
        shows(&run_in(&directory, line), code, &[phrase]);
    }
    let file = ModelFile::parse("m.toml", &edited("own-rows", &unreached)).unwrap();
    let plan = margin::Plan::new(&file, None, &[], "ttl", &[]).unwrap();
    let range = plan.range(None, None, None).unwrap();
    let mut session = session();
    let margin = plan.bisect(range, |plan| {
        session
            .check_and_decide(plan, None)
            .map(|check| Some(check.into()))
    });
    let text = margin::text(&margin.unwrap(), &ReportOptions::plain(invocation()), true);
    assert!(text.contains("no holder ever reaches"), "{text}");
}

#[test]
fn the_first_line_names_the_targets_that_an_option_misses() {
    let text = named("bystander");
    let own_length = edited(
        "bystander",
        &[
            ("copies = 2", "copies = [{ name = 'A', work = 1 }, 'B']"),
            ("  save: db.save", "        wait work\n  save: db.save"),
        ],
    ) + "[parameter]\nwork = 1";
    for (text, option, remark) in [
        (
            text.clone(),
            "pause=100",
            "`pause` is NOT applied to worker, where `adversary.worker.pauses` takes precedence",
        ),
        (
            text.clone() + "[network]\ndb.delay = 'none'",
            "network.delay=1",
            "NOT applied to db, where `network.db.delay` takes precedence",
        ),
        (
            text.clone() + "[clock]\ndb.drift = '0%'",
            "drift=25%",
            "NOT applied to db, where `clock.db.drift` takes precedence",
        ),
        (
            text.clone() + "worker.restart = 0",
            "adversary.restart=1",
            "NOT applied to worker, where `adversary.worker.restart` takes precedence",
        ),
        (
            own_length,
            "work=2",
            "NOT applied to A, where `client.worker.copies.A.work` takes precedence",
        ),
    ] {
        let options = [
            "--set",
            option,
            "--property",
            "unlocked-write",
            "--deny-warnings",
        ];
        shows(&check_text(&text, &options), 0, &[remark]);
    }
    for option in ["pause=2", "adversary.worker.pauses.length=3", "lock.ttl=9"] {
        assert_silent(&text, &["--set", option], "NOT applied to");
    }
    let lossy = text.clone() + "[network]\ndb.loss = 1";
    assert_silent(
        &lossy,
        &["--set", "network.loss=any", "--property", "grant-overlap"],
        "NOT applied to",
    );
    let directory = directory_with(&[("m.toml", &text)]);
    for line in [
        "margin m.toml pause --to 3",
        "margin m.toml lock.ttl --from 8 --to 9 --set pause=3",
    ] {
        let report = shows(&run_in(&directory, line), 0, &[]);
        assert!(
            report
                .lines()
                .next()
                .unwrap()
                .contains("NOT applied to worker"),
            "{report}"
        );
    }
}
