//! Memory use of another process, on Linux.

/// Its peak resident size so far. `None` once it has ended.
#[must_use]
pub fn peak_bytes(process: u32) -> Option<usize> {
    let status = std::fs::read_to_string(format!("/proc/{process}/status")).ok()?;
    let line = status.lines().find_map(|it| it.strip_prefix("VmHWM:"))?;
    Some(1024 * line.trim_end_matches("kB").trim().parse::<usize>().ok()?)
}
