//! Reads memory figures from the system: the resident size, the limits of the allocator, and the free memory of the machine and
//! of the process's cgroups.
//!
//! The crate `sysinfo` is not suitable here, because it counts the page cache as used memory.

use std::fs;
use std::hint::black_box;
use std::path::Path;

/// Bytes kept free for rebuilding counterexamples and reporting.
const RESERVE: usize = 64 << 20;

/// Hash tables double when they are full, so the resident size divided by this number may be needed between two checks of the memory.
const HEADROOM_DIVISOR: usize = 4;

/// Resident set size in bytes, if the system reports it.
#[cfg(not(any(target_os = "linux", target_arch = "wasm32")))]
#[must_use]
pub fn resident() -> Option<usize> {
    memory_stats::memory_stats().map(|stats| stats.physical_mem)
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
#[must_use]
pub fn can_allocate(bytes: usize) -> bool {
    let taken = resident().unwrap_or(0);
    let wanted = bytes.saturating_add(RESERVE + taken / HEADROOM_DIVISOR);
    is_granted(wanted) && available().is_none_or(|left| left >= wanted)
}

/// Allocates and frees `bytes` without touching them, which detects limits such as `ulimit -v`.
fn is_granted(bytes: usize) -> bool {
    // In WebAssembly, the memory of a probe would permanently count as used.
    if cfg!(target_arch = "wasm32") {
        return isize::try_from(bytes).is_ok();
    }
    let mut probe: Vec<u8> = Vec::new();
    // Keeps the allocation from being optimised away.
    black_box(&mut probe).try_reserve_exact(bytes).is_ok()
}

/// The free memory of the machine and the cgroups, in bytes. This is needed because, with overcommit, a successful allocation proves
/// nothing.
#[must_use]
pub fn available() -> Option<usize> {
    let machine = fs::read_to_string("/proc/meminfo").ok();
    let machine = machine.and_then(|text| number(&text, "MemAvailable:"));
    let own = fs::read_to_string("/proc/self/cgroup").ok();
    let groups = own.and_then(|own| left_in_groups(Path::new("/sys/fs/cgroup"), &own));
    machine.into_iter().chain(groups).min()
}

/// Where one version of cgroups keeps its numbers.
struct Hierarchy {
    /// The name of the controller in `/proc/self/cgroup`, which is also the name of its directory in `/sys/fs/cgroup`.
    controller: &'static str,
    limit: &'static str,
    usage: &'static str,
    /// The line of `memory.stat` with the page cache.
    cache: &'static str,
    /// The line of `memory.stat` with the part of the page cache that is tmpfs and shared memory. Only the rest of the cache can
    /// be reclaimed without swap.
    shared: &'static str,
}

/// Version 1 of cgroups, and then version 2.
const HIERARCHIES: [Hierarchy; 2] = [
    Hierarchy {
        controller: "memory",
        limit: "memory.limit_in_bytes",
        usage: "memory.usage_in_bytes",
        cache: "total_cache",
        shared: "total_shmem",
    },
    Hierarchy {
        controller: "",
        limit: "memory.max",
        usage: "memory.current",
        cache: "file",
        shared: "shmem",
    },
];

/// For no limit, version 1 has a number above this, and version 2 has "max".
const UNLIMITED: u64 = 1 << 62;

/// The least free memory among the process's cgroups and their ancestors. `own` is the text of `/proc/self/cgroup`.
fn left_in_groups(root: &Path, own: &str) -> Option<usize> {
    let left = |line: &str| {
        let (_, line) = line.split_once(':')?;
        let (controllers, group) = line.split_once(":/")?;
        let is_named = |hierarchy: &&Hierarchy| {
            controllers
                .split(',')
                .any(|name| name == hierarchy.controller)
        };
        let hierarchy = HIERARCHIES.iter().find(is_named)?;
        let (root, groups) = (
            root.join(hierarchy.controller),
            Path::new(group).ancestors(),
        );
        groups
            .filter_map(|group| hierarchy.left_in(&root.join(group)))
            .min()
    };
    own.lines().filter_map(left).min()
}

impl Hierarchy {
    fn left_in(&self, group: &Path) -> Option<usize> {
        let read = |file| fs::read_to_string(group.join(file)).ok();
        let bytes = |file| read(file)?.trim().parse::<usize>().ok();
        let limit = bytes(self.limit).filter(|limit| (*limit as u64) < UNLIMITED)?;
        let statistics = read("memory.stat").unwrap_or_default();
        let amount = |name| number(&statistics, name).unwrap_or(0);
        let reclaimable = amount(self.cache).saturating_sub(amount(self.shared));
        Some(limit.saturating_sub(bytes(self.usage)?.saturating_sub(reclaimable)))
    }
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
        let block = black_box(vec![1_u8; 64 << 20]);
        let total = resident().unwrap();
        assert!(total >= 64 << 20, "{total} of {}", black_box(&block).len());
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
            let stat = format!("anon 5\nfile {files}\nfile_mapped 7\nshmem 30\n");
            fs::write(group.join("memory.stat"), stat).unwrap();
        };
        group("job", "1000\n", "600\n", "100");
        group("job/step", "max\n", "500\n", "100");
        let left = |own| left_in_groups(root.path(), own);
        assert_eq!(
            left("0::/job/step\n"),
            Some(470),
            "1000 - (600 - (100 - 30))"
        );
        assert_eq!(left("0::/\n"), None, "the outermost has no limit");
        assert_eq!(left("4:cpu:/job\n"), None, "another controller");
    }

    #[test]
    fn version_1_counts_too() {
        let root = tempfile::tempdir().unwrap();
        let group = |name: &str, limit: &str| {
            let group = root.path().join("memory").join(name);
            fs::create_dir_all(&group).unwrap();
            fs::write(group.join("memory.limit_in_bytes"), limit).unwrap();
            fs::write(group.join("memory.usage_in_bytes"), "600\n").unwrap();
            let stat = "cache 7\nshmem 2\ntotal_cache 100\ntotal_shmem 30\n";
            fs::write(group.join("memory.stat"), stat).unwrap();
        };
        let left = |own| left_in_groups(root.path(), own);
        group("", "9223372036854771712\n");
        group("job", "1000\n");
        assert_eq!(left("4:memory:/\n0::/\n"), None);
        assert_eq!(left("5:pids:/\n4:memory:/job/step\n0::/\n"), Some(470));
        // A container sees its group at the root, but under the name that the host uses.
        group("", "800\n");
        assert_eq!(left("4:hugetlb,memory:/docker/0a1b\n"), Some(270));
    }
}
