//! Rejects input that would not fit in memory, before an allocation fails and aborts the process.

const MIB: usize = 1 << 20;
/// The limit without `--max-memory`, which is 8 GiB.
const DEFAULT_LIMIT: usize = MIB.saturating_mul(8 << 10);

/// An estimate of the memory that a history and its check need.
#[derive(Clone, Debug, Default)]
pub(crate) struct Memory {
    pub(crate) limit: Option<usize>,
    used: usize,
    /// The largest allocation that is known to succeed.
    available: usize,
    /// What the machine and the cgroups had left when the history was still small.
    free: Option<usize>,
}

impl Memory {
    /// Counts bytes that are needed until the audit ends.
    pub(crate) fn charge(&mut self, bytes: usize) -> Result<(), String> {
        self.used = self.used.saturating_add(bytes);
        self.require(0)
    }

    /// Checks that there is room for temporary bytes.
    pub(crate) fn require(&mut self, bytes: usize) -> Result<(), String> {
        let (needed, limit) = (
            self.used.saturating_add(bytes),
            self.limit.unwrap_or(DEFAULT_LIMIT),
        );
        let advice = "audit a shorter period, or one lock at a time";
        if needed > limit {
            let limit = limit / MIB;
            return Err(format!(
                "the history needs more than {limit} MiB of memory; raise `--max-memory`, or {advice}"
            ));
        }
        if needed > self.available.max(MIB) {
            // Try to allocate a quarter more than is needed, so that the test is repeated only when the need has grown by that much.
            // The pages are never touched, so this costs only address space.
            let (mut probe, size) = (Vec::<u8>::new(), needed.saturating_add(needed / 4));
            self.free = self.free.or_else(fencepost_memory::available);
            if self.free.is_some_and(|free| size > free) || probe.try_reserve_exact(size).is_err() {
                return Err(format!(
                    "the history needs more memory than the system allows; {advice}"
                ));
            }
            self.available = std::hint::black_box(probe).capacity();
        }
        Ok(())
    }
}
