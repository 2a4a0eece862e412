//! The profiles that are recognised without `--profile`.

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
