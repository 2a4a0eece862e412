//! Marks the counterexamples that the tests of `fencepost-replay` reproduce on real servers, and those that the tests of
//! `fencepost-harness` confirm on real libraries.
//!
//! The data comes from `models/replayed.csv` and `models/confirmed.csv`, whose first lines are
//! headings. In a row, `variant` is the variant of the model that has the violation, and `repair`
//! is the variant that prevents it. In `confirmed.csv`, either can be empty.

use fencepost_catalogue::{CONFIRMED, REPLAYED};

use super::cell::wrapped;

/// One paragraph for each reproduced or confirmed counterexample of a model.
pub(super) fn paragraphs(model: &str) -> String {
    let paragraph = |row: &str| match row.split(',').collect::<Vec<_>>()[..] {
        [name, variant, property, repair, server] if name == model => Some(format!(
            "[**Reproduced**](../docs/internals/replay.md) on {server}: `{property}` in \
             `{variant}`. With `{repair}`, the same steps no longer cause the violation.\n\n"
        )),
        _ => None,
    };
    let confirmed = CONFIRMED
        .lines()
        .skip(1)
        .filter_map(|row| confirmation(model, row));
    REPLAYED
        .lines()
        .skip(1)
        .filter_map(paragraph)
        .chain(confirmed)
        .map(|it| wrapped(&it, "", ""))
        .collect()
}

fn confirmation(model: &str, row: &str) -> Option<String> {
    let [name, variant, property, repair, library, ..] = row.split(',').collect::<Vec<_>>()[..]
    else {
        return None;
    };
    let claim = match (variant, repair) {
        ("", _) => format!(
            "as in `{repair}`, fencing prevents the `{property}` that happens to a program \
             without fencing."
        ),
        (_, "") => format!("`{property}` in `{variant}`."),
        _ => format!(
            "`{property}` in `{variant}`. If it is used as in `{repair}`, the same fault does not \
             cause the violation."
        ),
    };
    let link = "../docs/results/libraries.md#the-catalogue-on-real-code";
    (name == model).then(|| format!("[**Confirmed**]({link}) on {library}: {claim}\n\n"))
}
