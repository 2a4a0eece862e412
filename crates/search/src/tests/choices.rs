//! A choice has the same number on every target. `.ci/platforms` compiles the checker with a 32-bit `usize`.

use fencepost_loader::{ModelFile, Override};
use fencepost_semantics::interpreter::{Event, Product, TimeEvent};
use fencepost_semantics::property::PropertySet;
use fencepost_test_support::catalogue;

#[test]
fn a_choice_holds_a_delay_of_more_than_32_bits() {
    let file = ModelFile::parse("test", catalogue::text("redis-single")).unwrap();
    let model = file.model(Some("defaults"), &[Override::new("time.step", "6s")]);
    let product = Product::new(&model.unwrap().program, PropertySet::EMPTY);
    let mut node = product.initial();
    if !node.state.has_begun {
        node = product.step(&node, &product.events(&node)[0]).unwrap();
    }
    let delay = Event::from(TimeEvent::Delay(5_000_000_000));
    assert_eq!(product.choice(&node, &delay), Some(5_001_000_000));
    assert_eq!(product.event(&node, 5_001_000_000), Some(delay));
    // No step takes 7 s, and the low half of a choice is no index.
    assert_eq!(product.event(&node, 7_001_000_000), None);
    assert_eq!(product.event(&node, 1 << 40), None);
}
