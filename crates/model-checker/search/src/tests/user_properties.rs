//! All engines agree on random user properties.

use std::sync::Arc;

use fencepost_compiler::lockstep::{lockstep, whole};
use fencepost_language::program::Program;
use fencepost_loader::ModelFile;
use fencepost_semantics::property::{CheckSet, PropertyId};
use fencepost_test_support::random_property;
use fencepost_test_support::rng::{each_seed, seeds};

use super::engines::agree_on;

/// Whether the program was small enough to compare.
fn agree(program: &Arc<Program>) -> Result<bool, String> {
    let asked = CheckSet::selected_in(program);
    lockstep(program, asked, whole(), 100)?;
    Ok(agree_on(program, asked, 600)? > 1)
}

#[test]
#[ignore = "slow"]
fn all_engines_agree_on_random_properties() {
    let compared = each_seed(seeds(2, 7), |seed| {
        let text = random_property::text(seed);
        let file = ModelFile::parse("random.toml", &text).map_err(|it| it[0].to_string())?;
        let program = file.program(None, &[]).unwrap();
        PropertyId::stated_in(&program)
            .iter()
            .map(|id| {
                agree(&id.select(&program).unwrap()).map_err(|why| format!("{id}: {why}\n{text}"))
            })
            .collect::<Result<Vec<_>, _>>()
    })
    .concat();
    let count = compared.iter().filter(|it| **it).count();
    assert!(4 * count > compared.len(), "{count} of {}", compared.len());
}
