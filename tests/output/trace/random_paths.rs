//! Rendering random paths never panics, exceeds the line width or produces invalid XML.

use std::sync::Arc;

use fencepost_loader::Model;
use fencepost_trace::explanation::explain;
use fencepost_trace::timeline::{Style, draw};
use fencepost_trace::{Trace, describe_event, describe_node, svg};
use proptest::prelude::*;
use textwrap::core::display_width;

use super::fixtures::*;
use crate::common::effort::cases;
use crate::common::{any_model, any_symmetric_model, applicable, models_of_the_catalogue};

fn names() -> impl Strategy<Value = Option<String>> {
    prop::option::weighted(0.2, "[a-z]{2,9}|\\S{1,12}|漢字漢字|[<&>\"']{3}")
}

/// Any variant of the catalogue.
fn catalogue_model() -> impl Strategy<Value = Model> {
    let models = models_of_the_catalogue()
        .into_iter()
        .map(|(_, model)| model);
    prop::sample::select(models.collect::<Vec<_>>())
}

prop_compose! {
    fn models()(
        mut model in prop_oneof![any_model(), any_symmetric_model(), catalogue_model()],
        names in prop::collection::vec(names(), 8),
    ) -> Model {
        let program = Arc::make_mut(&mut model.program);
        for (client, name) in program.clients.iter_mut().zip(names) {
            client.name = name.unwrap_or(client.name.clone());
        }
        model
    }
}

fn narrow_enough(text: &str, width: usize) -> Result<(), TestCaseError> {
    for line in text.lines() {
        prop_assert!(display_width(line) <= width, "{line:?} in\n{text}");
    }
    Ok(())
}

proptest! {
    #![proptest_config(cases(12, 256))]

    #[test]
    #[ignore = "slow"]
    fn every_path_can_be_drawn_and_explained(
        model in models(),
        choices in prop::collection::vec(any::<u8>(), 0..150),
        loop_from in prop::option::of(0..150usize),
    ) {
        let asked = applicable(&model);
        let model = checked(&model);
        let events = path_of(&model, &choices);
        let trace = Trace::replay(&model, &events, loop_from).expect("the path is valid");
        for property in asked {
            let text = draw(&trace, property, Style::default());
            narrow_enough(&text, 80)?;
            narrow_enough(&draw(&trace, property, Style { width: 60, ..Style::default() }), 60)?;
            let explanation = explain(&trace, property);
            prop_assert!(explanation.ends_with('.') && !explanation.contains("  "), "{}", explanation);
            prop_assert!(!explanation.contains("does not confirm"), "{}", explanation);
        }
        for (position, step) in trace.steps.iter().enumerate() {
            prop_assert!(!describe_event(&trace, position).is_empty());
            prop_assert!(!describe_node(&trace, &step.after).is_empty());
        }
        let drawing = svg::Drawing::new(&trace, None, &[]);
        let diagrams = [svg::WIDTH, 380.0].map(|it| drawing.diagram("", it).svg);
        for picture in diagrams.into_iter().chain(drawing.strip("", 380.0)) {
            let parsed = roxmltree::Document::parse(&picture);
            prop_assert!(parsed.is_ok(), "{:?} in {}", parsed.err(), picture);
        }
    }
}
