//! How much memory this process has, and whether the system would give it more.
//!
//! A program that is refused memory ends on the spot, and so does one that takes the last of a machine.
//! So a search asks before it takes more, and stops with what it knows.

use std::fs;
use std::hint::black_box;
use std::path::Path;
use std::sync::atomic::{AtomicUsize, Ordering};

use super::Limit;

/// What a search leaves for all that comes after it: the way to a counterexample, and the report.
const RESERVE: usize = 64 << 20;

/// Tables double when they are full, and some are a large part of what there is: so much of it, as a
/// divisor, may be needed at once before anybody asks again.
const PART: usize = 4;

/// What this process has in memory, in bytes, where the system says so.
#[must_use]
pub fn resident() -> Option<usize> {
    let status = fs::read_to_string("/proc/self/status").ok()?;
    number(&status, "VmRSS:")
}

/// Whether there is room for so many bytes more, and for what is needed in any case.
pub(crate) fn has_room_for(bytes: usize) -> bool {
    let taken = resident().unwrap_or(0);
    let wanted = bytes.saturating_add(RESERVE + taken / PART);
    is_granted(wanted) && available().is_none_or(|left| left >= wanted)
}

/// Whether this process would be given so many bytes. It is, and hands them back without using them:
/// that takes no memory, and finds every limit that there may be (`ulimit -v` for one).
fn is_granted(bytes: usize) -> bool {
    let mut probe: Vec<u8> = Vec::new();
    // Or the compiler would leave out what nobody looks at.
    black_box(&mut probe).try_reserve_exact(bytes).is_ok()
}

/// What the machine has left, and the container, where they say so: systems promise more than they have,
/// and end a program that takes them at their word.
fn available() -> Option<usize> {
    let machine = fs::read_to_string("/proc/meminfo").ok();
    let machine = machine.and_then(|text| number(&text, "MemAvailable:"));
    let own = fs::read_to_string("/proc/self/cgroup").ok();
    let groups = own.and_then(|own| left_in_groups(Path::new("/sys/fs/cgroup"), &own));
    machine.into_iter().chain(groups).min()
}

/// What is left in the control groups that a process is in, by the text that the system has about them.
/// Each of them has a limit of its own, which holds for those inside it.
fn left_in_groups(root: &Path, own: &str) -> Option<usize> {
    let group = own.lines().find_map(|line| line.strip_prefix("0::/"))?;
    let groups = Path::new(group).ancestors();
    groups.filter_map(|group| left_in(&root.join(group))).min()
}

fn left_in(group: &Path) -> Option<usize> {
    let read = |file| fs::read_to_string(group.join(file)).ok();
    let most: usize = read("memory.max")?.trim().parse().ok()?; // Or "max", for no limit.
    let taken: usize = read("memory.current")?.trim().parse().ok()?;
    // What files have in memory is given up when it is needed.
    let files = read("memory.stat").and_then(|stat| number(&stat, "file"));
    Some(most.saturating_sub(taken.saturating_sub(files.unwrap_or(0))))
}

/// The number behind a name at the beginning of a line, in bytes.
fn number(text: &str, name: &str) -> Option<usize> {
    let mut lines = text.lines().map(str::split_whitespace);
    let mut words = lines.find_map(|mut words| (words.next() == Some(name)).then_some(words))?;
    let number: usize = words.next()?.parse().ok()?;
    match words.next() {
        Some("kB") => number.checked_mul(1024),
        _ => Some(number),
    }
}

/// Looks every now and then whether there is memory left, for searches that keep no account of it.
#[derive(Debug, Default)]
pub struct MemoryGuard {
    asked: AtomicUsize,
}

/// How many states are explored before it is looked again: they take some megabytes.
const EVERY: usize = 256;

impl MemoryGuard {
    /// Asked for each state that is explored. `at_once` says how much more may be needed in one piece.
    pub fn limit(&self, at_once: impl FnOnce() -> usize) -> Option<Limit> {
        let asked = self.asked.fetch_add(1, Ordering::Relaxed) + 1;
        let is_due = asked.is_multiple_of(EVERY);
        (is_due && !has_room_for(at_once())).then_some(Limit::NoMemory)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn nobody_gets_more_than_there_is() {
        assert!(has_room_for(1 << 20));
        assert!(!has_room_for(1 << 60), "no machine has that");
    }

    #[cfg(target_os = "linux")]
    #[test]
    fn what_was_used_is_resident() {
        let before = resident().unwrap();
        let block = black_box(vec![1_u8; 50 << 20]);
        let more = resident().unwrap() - before;
        assert!(more > 40 << 20, "{more} of {}", block.len());
    }

    /// As the kernel documents them (cgroup-v2, "Memory Interface Files").
    #[test]
    fn the_tightest_group_counts() {
        let root = tempfile::tempdir().unwrap();
        let group = |name: &str, most: &str, current: &str, files: &str| {
            let group = root.path().join(name);
            fs::create_dir_all(&group).unwrap();
            fs::write(group.join("memory.max"), most).unwrap();
            fs::write(group.join("memory.current"), current).unwrap();
            let stat = format!("anon 5\nfile {files}\nfile_mapped 7\n");
            fs::write(group.join("memory.stat"), stat).unwrap();
        };
        group("job", "1000\n", "600\n", "100");
        group("job/step", "max\n", "500\n", "100");
        let left = |own| left_in_groups(root.path(), own);
        assert_eq!(left("0::/job/step\n"), Some(500), "1000 - (600 - 100)");
        assert_eq!(left("0::/\n"), None, "the outermost has no limit");
        assert_eq!(left("4:memory:/job\n"), None, "another kind of group");
    }
}
