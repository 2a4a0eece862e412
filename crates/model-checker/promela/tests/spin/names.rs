//! The names of exported variables.

#[path = "../../src/identifiers.rs"]
mod identifiers;

use identifiers::Identifiers;

#[test]
fn identifiers_are_unique_and_not_reserved() {
    let mut identifiers = Identifiers::default();
    for (description, expected) in [
        ("lock[2].owner", "lock_2_owner"),
        ("lock 2 owner", "lock_2_owner_2"),
        ("if", "v_if"),
        ("d: step", "v_d_step"),
        ("CHECK.ALL", "v_CHECK_ALL"),
        ("7 up", "v_7_up"),
    ] {
        assert_eq!(identifiers.add(description), expected);
    }
}
