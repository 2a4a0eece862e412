//! The measured configurations, as arguments of `fencepost check`.
//!
//! They set `copies` instead of `--clients`, so that older versions accept them.

/// Millions of states when searched for safety.
pub(crate) const SAFETY: [&str; 8] = [
    "redis-single --variant as-documented --set ttl=120",
    "redis-single --variant as-documented --set ttl=10 --set client.worker.copies=3",
    "redlock --variant as-specified --set client.worker.copies=3",
    "etcd-mutex --variant pauses --set ttl=12",
    "zookeeper --variant pauses --set session=12",
    "chubby --variant pauses --set lease=16 --set client.worker.copies=3",
    "kubernetes-lease --variant pauses --set lease-duration=15 --set renew-deadline=10 --set retry-period=2",
    "kubernetes-lease --variant as-documented --set lease-duration=30 --set renew-deadline=20 --set client.candidate.copies=3",
];

/// Three of those.
pub(crate) const THREADS: [&str; 3] = [SAFETY[0], SAFETY[3], SAFETY[4]];

/// Algorithms that others have specified, at their published sizes.
pub(crate) const PUBLISHED: [&str; 3] = [
    "lamport-mutex --variant as-published --set processes=3 --property mutex",
    "filter-lock --variant as-published --set processes=4 --property mutex",
    "mcs-lock --variant as-published --set processes=4 --property mutex",
];

/// One command that reads the whole state. The compiler can split the first, but not the second.
pub(crate) const ONE_COMMAND: [&str; 2] = [
    "benches/search/one-action.toml --property mutex",
    "benches/search/unsplittable.toml --property bounded",
];

/// So many states that they take most of the memory.
pub(crate) const LARGE: [&str; 5] = [
    "redis-single --variant as-documented --set ttl=200",
    "redis-single --variant as-documented --set ttl=14 --set client.worker.copies=3",
    "etcd-mutex --variant pauses --set ttl=18",
    "zookeeper --variant pauses --set session=21",
    "kubernetes-lease --variant pauses --set lease-duration=21 --set renew-deadline=14 --set retry-period=2",
];

/// Millions of states with the monitors of all properties.
pub(crate) const ALL_PROPERTIES: [&str; 3] = [
    "redis-single --variant as-documented --set ttl=40",
    "etcd-mutex --variant pauses --set ttl=6",
    "kubernetes-lease --variant pauses --set lease-duration=9 --set renew-deadline=6 --set retry-period=2",
];

/// Large proofs: one with pauses in lockstep, and one without pauses at both paces.
pub(crate) const CLUSTER: [&str; 2] = [
    "redis-single --variant as-documented --set ttl=450 --set client.*.pace=lockstep",
    "kubernetes-lease --variant as-documented --set lease-duration=450 --set renew-deadline=300",
];
