//! Marks the counterexamples that the tests of `fencepost-replay` reproduce on real servers.

const REPLAYED: &str = include_str!("../../../models/replayed.csv");

/// One paragraph for each reproduced counterexample of a model.
pub(super) fn paragraphs(model: &str) -> String {
    let paragraph = |row: &str| match row.split(',').collect::<Vec<_>>()[..] {
        [name, variant, property, repair, server] if name == model => Some(format!(
            "[**Reproduced**](../docs/replay.md) on {server}: `{property}` in `{variant}`. \
             With `{repair}`, the same schedule is refused.\n\n"
        )),
        _ => None,
    };
    REPLAYED.lines().skip(1).filter_map(paragraph).collect()
}
