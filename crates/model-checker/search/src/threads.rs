//! Utilities for threads, which also work on systems that limit threads or memory: a test of whether enough threads can start, a
//! parallel map, and locking that polls briefly before it sleeps.

use std::panic::{AssertUnwindSafe, catch_unwind, resume_unwind};
use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::{Mutex, MutexGuard, PoisonError, RwLock, mpsc};
use std::thread;
use std::time::Duration;

use web_time::Instant;

use super::cancel::Deadline;
use super::{Cause, Failure};

/// The largest thread count probed successfully.
static SEEN: AtomicUsize = AtomicUsize::new(1);

/// Bytes that each thread must be able to allocate.
const SHARE: usize = 8 << 20;

/// Checks that `count` threads can run and allocate at the same time. A failure while spawning the
/// real workers would leave the workers that had already started waiting.
pub(crate) fn check(count: usize) -> Result<(), Failure> {
    if count <= SEEN.load(Ordering::Relaxed) {
        return Ok(());
    }
    // Each test thread keeps its memory and waits at this lock until all threads have started.
    let gate = RwLock::new(());
    let all_run = thread::scope(|scope| {
        let closed = gate.write();
        let (sender, receiver) = mpsc::channel();
        // The threads start one at a time, because a thread that starts without memory could not report that.
        let start = |_| {
            let sender = sender.clone();
            let wait = || {
                let share = reserve(SHARE);
                let _ = sender.send(share.is_some());
                drop(gate.read());
                drop((share, sender));
            };
            let has_capacity = reserve(2 * SHARE).is_some();
            has_capacity
                && thread::Builder::new().spawn_scoped(scope, wait).is_ok()
                && receiver.recv() == Ok(true)
        };
        let all_run = (0..count).all(start);
        drop(closed);
        all_run
    });
    if !all_run {
        return Err(refused(count));
    }
    SEEN.fetch_max(count, Ordering::Relaxed);
    Ok(())
}

/// Allocates a buffer, or returns `None` if there is not enough memory.
fn reserve(bytes: usize) -> Option<Vec<u8>> {
    let mut memory = Vec::new();
    let reserved = std::hint::black_box(&mut memory).try_reserve_exact(bytes);
    reserved.ok().map(|()| memory)
}

/// The error for `count` threads that cannot be started.
pub(crate) fn refused(count: usize) -> Failure {
    let what = match count {
        1 => "the search thread".to_string(),
        count => format!("{count} threads"),
    };
    let message = format!(
        "cannot start {what}: the system's memory or thread limit was reached\n\n\
         Use fewer threads (--threads), or raise the limit (`ulimit -a` shows it)."
    );
    Failure::new(Cause::Start, message)
}

/// How long a thread polls before it sleeps. Waking a thread takes about as long as searching a
/// small level, which is the set of states at one distance from the initial state.
const BUSY_WAIT: Duration = Duration::from_millis(2);

/// Repeats an attempt for a short time, and lets other threads run in between.
pub(crate) fn poll<T>(mut attempt: impl FnMut() -> Option<T>) -> Option<T> {
    let mut begin = None;
    loop {
        let result = attempt();
        if result.is_some() || begin.get_or_insert_with(Instant::now).elapsed() > BUSY_WAIT {
            return result;
        }
        thread::yield_now();
    }
}

/// Takes a lock that will soon be free. A panic of its last holder is reported elsewhere.
pub(crate) fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    poll(|| mutex.try_lock().ok())
        .unwrap_or_else(|| mutex.lock().unwrap_or_else(PoisonError::into_inner))
}

/// Order-preserving parallel map, with a thread for each item. Uses fewer threads if spawning fails.
pub(crate) fn each<T: Send, R: Send>(
    items: impl IntoIterator<Item = T>,
    work: impl Fn(T) -> R + Sync,
) -> Vec<R> {
    map(usize::MAX, items, work)
}

/// Works like [`each`], but on at most this many threads, which take the items in order.
pub(crate) fn map<T: Send, R: Send>(
    threads: usize,
    items: impl IntoIterator<Item = T>,
    work: impl Fn(T) -> R + Sync,
) -> Vec<R> {
    // Each place holds an item until a thread takes it, and then the item's result.
    let places = items.into_iter();
    let places = places.map(|item| (Mutex::new(Some(item)), Mutex::new(None)));
    let places: Vec<_> = places.collect();
    let next = AtomicUsize::new(0);
    let deadline = Deadline::current();
    let help = || {
        let _scope = deadline.as_ref().map(Deadline::enter);
        while let Some((item, done)) = places.get(next.fetch_add(1, Ordering::Relaxed)) {
            let item = item.lock().unwrap_or_else(PoisonError::into_inner).take();
            let result = item.map(|item| catch_unwind(AssertUnwindSafe(|| work(item))));
            *done.lock().unwrap_or_else(PoisonError::into_inner) = result;
        }
    };
    run_on(places.len().min(threads), &help);
    let done = places.into_iter().map(|(_, done)| done.into_inner());
    done.filter_map(|result| result.unwrap_or_else(PoisonError::into_inner))
        .map(|result| result.unwrap_or_else(|panic| resume_unwind(panic)))
        .collect()
}

/// Runs `work` on this many threads, of which the caller is one.
fn run_on(threads: usize, work: &(dyn Fn() + Sync)) {
    thread::scope(|scope| {
        let start = |_| thread::Builder::new().spawn_scoped(scope, work).ok();
        let _helpers: Vec<_> = (1..threads).map_while(start).collect();
        work();
    });
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn parallel_map_preserves_order() {
        let squares = each(0..100_u32, |number| number * number);
        assert!(
            squares
                .into_iter()
                .eq((0..100).map(|number| number * number))
        );
        assert!(each(Vec::<u32>::new(), |number| number).is_empty());
    }

    #[test]
    fn a_panic_keeps_its_message() {
        let run = || each([1, 2, 3], |number| assert_ne!(number, 2, "no twos"));
        let panic = catch_unwind(run).unwrap_err();
        let message = panic.downcast_ref::<String>().unwrap();
        assert!(message.contains("no twos"), "{message}");
    }

    #[test]
    fn a_few_threads_run_everywhere() {
        assert_eq!(check(3), Ok(()));
    }
}
