//! Threads, on machines that may refuse them.

use std::panic::{AssertUnwindSafe, catch_unwind, resume_unwind};
use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::{Mutex, PoisonError, RwLock, mpsc};
use std::thread;

use super::cancel::Deadline;
use super::{Cause, Failure};

/// The most threads that were seen to run at once.
static SEEN: AtomicUsize = AtomicUsize::new(1);

/// How much memory each has to get, so that it can begin to work.
const SHARE: usize = 8 << 20;

/// Makes sure that so many threads can run at once, and each gets memory. Who starts them one by one
/// finds out when some of them wait for the others already.
///
/// # Errors
/// If the machine refuses that.
pub(crate) fn check(count: usize) -> Result<(), Failure> {
    if count <= SEEN.load(Ordering::Relaxed) {
        return Ok(());
    }
    let gate = RwLock::new(());
    let all_run = thread::scope(|scope| {
        let closed = gate.write();
        let (tell, told) = mpsc::channel();
        // One after another: a thread that finds no memory at all as it begins could not even say so.
        let start = |_| {
            let tell = tell.clone();
            let wait = || {
                let share = reserve(SHARE);
                let _ = tell.send(share.is_some());
                drop(gate.read());
                drop((share, tell));
            };
            let has_room = reserve(2 * SHARE).is_some();
            has_room
                && thread::Builder::new().spawn_scoped(scope, wait).is_ok()
                && told.recv() == Ok(true)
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

/// So much memory, if there is.
fn reserve(bytes: usize) -> Option<Vec<u8>> {
    let mut memory = Vec::new();
    let reserved = std::hint::black_box(&mut memory).try_reserve_exact(bytes);
    reserved.ok().map(|()| memory)
}

/// What there is to say where threads cannot be started.
pub(crate) fn refused(count: usize) -> Failure {
    let what = match count {
        1 => "the thread that searches".to_string(),
        count => format!("{count} threads"),
    };
    let message = format!(
        "the system does not let {what} run: there is a limit of memory, or of threads\n\n\
         Search with fewer (--threads), or raise the limit (`ulimit -a` shows it)."
    );
    Failure::new(Cause::Start, message)
}

/// What each of these comes to, worked out at the same time. A machine that refuses another thread is
/// served by those there are.
pub(crate) fn each<T: Send, R: Send>(
    items: impl IntoIterator<Item = T>,
    work: impl Fn(T) -> R + Sync,
) -> Vec<R> {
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
    thread::scope(|scope| {
        let start = |_| thread::Builder::new().spawn_scoped(scope, help).ok();
        let _helpers: Vec<_> = (1..places.len()).map_while(start).collect();
        help();
    });
    let done = places.into_iter().map(|(_, done)| done.into_inner());
    done.filter_map(|result| result.unwrap_or_else(PoisonError::into_inner))
        .map(|result| result.unwrap_or_else(|panic| resume_unwind(panic)))
        .collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_item_is_worked_on_once_and_in_its_place() {
        let squares = each(0..100_u32, |number| number * number);
        assert!(
            squares
                .into_iter()
                .eq((0..100).map(|number| number * number))
        );
        assert!(each(Vec::<u32>::new(), |number| number).is_empty());
    }

    #[test]
    fn what_panicked_says_why() {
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
