//! Memory probes: resident size, allocator limits, and free memory of the machine and cgroup.
//!
//! A failed allocation or the OOM killer would end the process, so a search checks before it grows
//! and stops with a partial result.

use std::fs;
use std::hint::black_box;
use std::path::Path;
use std::sync::atomic::{AtomicUsize, Ordering};

use super::Limit;

/// Bytes kept free for rebuilding counterexamples and reporting.
const RESERVE: usize = 64 << 20;

/// Tables double when full, so resident size divided by this may be needed between two checks.
const HEADROOM_DIVISOR: usize = 4;

/// Resident set size in bytes, if the system reports it.
#[cfg(not(any(target_os = "linux", target_arch = "wasm32")))]
#[must_use]
pub fn resident() -> Option<usize> {
    memory_stats::memory_stats().map(|it| it.physical_mem)
}

/// The size of the module's memory, which never shrinks.
#[cfg(target_arch = "wasm32")]
#[must_use]
pub fn resident() -> Option<usize> {
    std::arch::wasm32::memory_size::<0>().checked_mul(64 << 10)
}

/// Resident set size in bytes, if `/proc` is mounted.
#[cfg(target_os = "linux")]
#[must_use]
pub fn resident() -> Option<usize> {
    let status = fs::read_to_string("/proc/self/status").ok()?;
    number(&status, "VmRSS:")
}

/// Whether `bytes` more, plus headroom, are available.
pub(crate) fn can_allocate(bytes: usize) -> bool {
    let taken = resident().unwrap_or(0);
    let wanted = bytes.saturating_add(RESERVE + taken / HEADROOM_DIVISOR);
    is_granted(wanted) && available().is_none_or(|left| left >= wanted)
}

/// Allocates and frees `bytes` without touching them, which detects limits such as `ulimit -v`.
fn is_granted(bytes: usize) -> bool {
    // There a probe would count as used for good.
    if cfg!(target_arch = "wasm32") {
        return isize::try_from(bytes).is_ok();
    }
    let mut probe: Vec<u8> = Vec::new();
    // Keeps the allocation from being optimised away.
    black_box(&mut probe).try_reserve_exact(bytes).is_ok()
}

/// Free memory of the machine and cgroups. With overcommit, a successful allocation proves nothing.
pub(crate) fn available() -> Option<usize> {
    let machine = fs::read_to_string("/proc/meminfo").ok();
    let machine = machine.and_then(|text| number(&text, "MemAvailable:"));
    let own = fs::read_to_string("/proc/self/cgroup").ok();
    let groups = own.and_then(|own| left_in_groups(Path::new("/sys/fs/cgroup"), &own));
    machine.into_iter().chain(groups).min()
}

/// The least free memory among a cgroup and its ancestors. `own` is the text of
/// `/proc/self/cgroup`.
fn left_in_groups(root: &Path, own: &str) -> Option<usize> {
    let group = own.lines().find_map(|line| line.strip_prefix("0::/"))?;
    let groups = Path::new(group).ancestors();
    groups.filter_map(|group| left_in(&root.join(group))).min()
}

fn left_in(group: &Path) -> Option<usize> {
    let read = |file| fs::read_to_string(group.join(file)).ok();
    let max: usize = read("memory.max")?.trim().parse().ok()?; // Or "max", for no limit.
    let taken: usize = read("memory.current")?.trim().parse().ok()?;
    // The page cache is reclaimable.
    let files = read("memory.stat").and_then(|stat| number(&stat, "file"));
    Some(max.saturating_sub(taken.saturating_sub(files.unwrap_or(0))))
}

/// Parses the line `NAME VALUE [kB]` into bytes.
fn number(text: &str, name: &str) -> Option<usize> {
    let mut lines = text.lines().map(str::split_whitespace);
    let mut words = lines.find_map(|mut words| (words.next() == Some(name)).then_some(words))?;
    let number: usize = words.next()?.parse().ok()?;
    match words.next() {
        Some("kB") => number.checked_mul(1024),
        _ => Some(number),
    }
}

/// A periodic free-memory check for searches that do not track their allocations.
#[derive(Debug, Default)]
pub struct MemoryGuard {
    calls: AtomicUsize,
}

/// States between checks; they take a few megabytes.
const PROBE_INTERVAL: usize = 256;

impl MemoryGuard {
    /// Call once per explored state. `at_once` gives the largest single allocation to expect.
    pub fn limit(&self, at_once: impl FnOnce() -> usize) -> Option<Limit> {
        let calls = self.calls.fetch_add(1, Ordering::Relaxed) + 1;
        let is_due = calls.is_multiple_of(PROBE_INTERVAL);
        (is_due && !can_allocate(at_once())).then_some(Limit::NoMemory)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_impossible_allocation_is_refused() {
        assert!(can_allocate(1 << 20));
        assert!(!can_allocate(1 << 60), "no machine has that");
    }

    #[test]
    fn touched_memory_is_resident() {
        // Other tests free memory concurrently, so only the total has a reliable lower bound.
        let block = black_box(vec![1_u8; 256 << 20]);
        let total = resident().unwrap();
        assert!(total >= 256 << 20, "{total} of {}", black_box(&block).len());
    }

    /// As the kernel documents them (cgroup-v2, "Memory Interface Files").
    #[test]
    fn the_tightest_group_counts() {
        let root = tempfile::tempdir().unwrap();
        let group = |name: &str, max: &str, current: &str, files: &str| {
            let group = root.path().join(name);
            fs::create_dir_all(&group).unwrap();
            fs::write(group.join("memory.max"), max).unwrap();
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
