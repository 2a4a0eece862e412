//! A choice has the same number on every target. `.ci/parts/platforms` compiles the checker with a 32-bit `usize`.

use fencepost_loader::ModelFile;
use fencepost_semantics::interpreter::{Event, Product, TimeEvent};
use fencepost_semantics::property::CheckSet;
use fencepost_test_support::catalogue;

#[test]
fn a_choice_holds_a_delay_of_more_than_32_bits() {
    let file = ModelFile::parse("test", catalogue::text("redis-single")).unwrap();
    let model = file.model(Some("defaults"), &[]);
    let product = Product::new(&model.unwrap().program, CheckSet::EMPTY);
    let mut node = product.initial();
    if !node.state.has_begun {
        node = product.step(&node, &product.events(&node)[0]).unwrap();
    }
    // No client has started, so any time can pass.
    let delay = Event::Time(TimeEvent::Delay(5_000_000_000));
    assert_eq!(product.choice(&node, &delay), Some(5_001_000_000));
    assert_eq!(product.event(&node, 5_001_000_000), Some(delay));
    // The low 32 bits of this choice would be the index of the first event.
    let long = TimeEvent::Delay((1 << 40) - 1_000_000);
    assert_eq!(product.event(&node, 1 << 40), Some(Event::Time(long)));
}
