//! Lists what a proof assumes about which threads do *work* under a lock, that is, which threads are in its critical section.
//!
//! A model says this with annotations. `want` asks for the lock, `hold` begins the critical section, `drop` ends it, and `under` says
//! that a thread works under the lock that its client has acquired. A thread can also *inherit* the work of the code that starts it.
//! Where the annotations leave room for doubt, the checker makes an assumption, which the report must state.
//!
//! A *handler* is code that runs when a client gets a notification. A *permit* is one of the places of a lock that allows several
//! holders. A *site* is a tuple of a block of code, the index of an instruction in it, and a lock.

use fencepost_language::analysis::work::workers;
use fencepost_language::program::work::{Change, Unclear};
use fencepost_language::program::{ClientKind, CodeId, Instruction, LockId, Program};
use fencepost_loader::Model;
use fencepost_loader::threads::Declaration;
use indexmap::IndexSet;

use crate::hints::evidence::line_of;

/// One phrase for each assumption that applies.
pub(crate) fn of(model: &Model) -> impl Iterator<Item = String> {
    let program = &*model.program;
    let mut phrases = IndexSet::new();
    phrases.extend(background(program));
    phrases.extend(unclear(model));
    phrases.extend(own_sections(program));
    let rules = [
        (
            has_managing_handler(program),
            "a request by which a handler manages the lock does no other work",
        ),
        (
            has_timed_hold(program),
            "a client believes that it holds the lock only until its timer ends",
        ),
        (
            shares_permit(program),
            "the threads of a client share one permit",
        ),
        (
            has_threads_with_different_locks(program),
            "a thread works only under the locks that it names or inherits",
        ),
        (
            program.annotations.requests.exist(),
            "a `serve` responds to a request that began at its thread's last start, wait or loop",
        ),
    ];
    for (applies, phrase) in rules {
        phrases.extend(applies.then(|| phrase.to_owned()));
    }
    phrases.into_iter()
}

fn background(program: &Program) -> Option<String> {
    let mut names = IndexSet::new();
    for thread in &program.threads {
        if program.annotations.work.background.contains(&thread.code) {
            names.insert(format!("`{}`", thread.name));
        }
    }
    let names = Vec::from_iter(names);
    Some(match names.split_last()? {
        (only, []) => format!("the background thread {only} does no work under the lock"),
        (last, others) => format!(
            "the background threads {} and {last} do no work under the lock",
            others.join(", ")
        ),
    })
}

/// Returns a phrase for each site at which code may work under a lock without counting as being in the critical section.
fn unclear(model: &Model) -> impl Iterator<Item = String> {
    let program = &model.program;
    let all = program.annotations.work.unclear.iter();
    all.map(|(&(code, pc, lock), why)| {
        if let (Unclear::Unstated, Some(thread)) = (why, Declaration::of(model, code)) {
            let lock = &program.locks[lock].name;
            return format!("the thread `{}` does no work under `{lock}`", thread.name);
        }
        let line = line_of(model, code, pc);
        format!("the `under` at line {line} does not start any work under the lock")
    })
}

/// Returns a phrase for each thread whose `want` ends the work that the thread has inherited, or has begun by `under`.
fn own_sections(program: &Program) -> impl Iterator<Item = String> {
    let work = &program.annotations.work;
    let threads = program.kinds.iter().flat_map(|it| &it.threads);
    // Each entry of `work.workers` is a block of code and a lock. Pair each thread with the locks of its code.
    let pairs = threads.flat_map(|thread| {
        let own = work.workers.iter().filter(|it| it.0 == thread.code);
        own.map(move |it| (thread, it.1))
    });
    pairs.filter_map(|(thread, lock)| {
        let has = |change| work.changes_of(thread.code, lock).any(|it| it == change);
        let asks = has(Change::Asks) || has(Change::JoinsIfHeld);
        let has_outer_work = thread.stopped || has(Change::Joins { is_outer: true });
        (asks && has_outer_work && !has(Change::Resumes)).then(|| {
            format!(
                "after its `want`, the thread `{}` works only from `hold` to `drop`",
                thread.name
            )
        })
    })
}

/// Whether a handler makes a request, and has an `under` that begins no work.
fn has_managing_handler(program: &Program) -> bool {
    let annotations = &program.annotations;
    annotations.under.iter().any(|site @ &(code, ..)| {
        let mut handlers = program.kinds.iter().flat_map(ClientKind::other_codes);
        let mut lines = program.codes[code].lines.iter();
        handlers.any(|it| it == code)
            && !annotations.work.changes.contains_key(site)
            && lines.any(|it| it.request().is_some())
    })
}

fn has_timed_hold(program: &Program) -> bool {
    let mut lines = program.reachable_lines();
    lines.any(|it| {
        matches!(
            it,
            Instruction::Hold {
                while_: Some(_),
                ..
            }
        )
    })
}

/// Whether several threads work for one client on a lock with a limited number of permits.
fn shares_permit(program: &Program) -> bool {
    let mut seen = IndexSet::new();
    workers(program).any(|it| {
        (2..usize::MAX).contains(&program.sharing.permits(it.lock))
            && !seen.insert((it.holder, it.lock))
    })
}

fn has_threads_with_different_locks(program: &Program) -> bool {
    let locks = |code: CodeId| {
        let lines = &program.codes[code].lines;
        let all = program.locks.keys();
        Vec::from_iter(all.filter(|lock: &LockId| lines.iter().any(|it| it.holds(*lock))))
    };
    program.kinds.iter().any(|kind| {
        let held = kind.threads.iter().map(|it| locks(it.code));
        IndexSet::<_>::from_iter(held.filter(|it| !it.is_empty())).len() > 1
    })
}
