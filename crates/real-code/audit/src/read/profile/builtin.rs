//! The profiles that are recognised without `--profile`. A *profile* is a set of rules that turn the lines of a library's own log
//! into the events of an audit.

use std::sync::LazyLock;

use super::Profile;

pub(super) static PROFILES: LazyLock<[Profile; 4]> = LazyLock::new(|| {
    [
        include_str!("../../../profiles/kubernetes-audit.toml"),
        include_str!("../../../profiles/client-go.toml"),
        include_str!("../../../profiles/patroni.toml"),
        include_str!("../../../profiles/shedlock.toml"),
    ]
    .map(|it| Profile::parse("built-in", it).expect("a valid profile"))
});
