//! Counterexample formats: names, file extensions and dispatch to the renderers.

use fencepost_trace::{itf, json, rounding, svg, timeline};

use crate::counterexample::case::metadata;
use crate::counterexample::{explanation, finding};
use crate::{Invocation, Replayed, Results};

/// An output format for counterexamples.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum TraceFormat {
    /// The cause, and a text table with time running down.
    Timeline,
    /// An image with time running to the right.
    Svg,
    /// An interactive page with all counterexamples.
    Html,
    /// A Mermaid sequence diagram.
    Mermaid,
    /// The Informal Trace Format of Apalache and Quint.
    Itf,
    /// Every step and the whole state after it, documented and versioned.
    Json,
}

impl TraceFormat {
    /// All formats, in the order of `--help`.
    pub const ALL: [TraceFormat; 6] = [
        TraceFormat::Timeline,
        TraceFormat::Svg,
        TraceFormat::Html,
        TraceFormat::Mermaid,
        TraceFormat::Itf,
        TraceFormat::Json,
    ];

    /// The name that `--trace-format` accepts.
    #[must_use]
    pub fn name(self) -> &'static str {
        match self {
            TraceFormat::Timeline => "timeline",
            TraceFormat::Svg => "svg",
            TraceFormat::Html => "html",
            TraceFormat::Mermaid => "mermaid",
            TraceFormat::Itf => "itf",
            TraceFormat::Json => "json",
        }
    }

    /// The file extension, including the dot.
    #[must_use]
    pub fn extension(self) -> &'static str {
        match self {
            TraceFormat::Timeline => ".txt",
            TraceFormat::Svg => ".svg",
            TraceFormat::Html => ".html",
            TraceFormat::Mermaid => ".mmd",
            TraceFormat::Itf => ".itf.json",
            TraceFormat::Json => ".json",
        }
    }

    /// Looks up a format by name.
    #[must_use]
    pub fn from_name(name: &str) -> Option<TraceFormat> {
        TraceFormat::ALL
            .into_iter()
            .find(|format| format.name() == name)
    }

    /// Infers the format from a file name's extension.
    #[must_use]
    pub fn of_file(name: &str) -> Option<TraceFormat> {
        let name = name.to_ascii_lowercase();
        let ends = |format: &TraceFormat| name.ends_with(format.extension());
        // `ALL` lists `.itf.json` before `.json`, so the longer match wins.
        TraceFormat::ALL.into_iter().find(ends)
    }
}

/// Renders a replayed counterexample in a format. HTML shows the whole check, and the other formats show only this counterexample.
pub fn draw(
    format: TraceFormat,
    case: &Replayed<'_>,
    invocation: &Invocation,
) -> serde_json::Result<String> {
    let trace = &case.trace;
    Ok(match format {
        TraceFormat::Timeline => text(case, invocation),
        TraceFormat::Svg => {
            let notes = crate::html::notes(case.check);
            let trace = rounding::rounded(trace);
            let drawing = svg::Drawing::new(&trace, Some(case.row.check()), &notes);
            drawing.diagram("", svg::WIDTH).svg
        }
        TraceFormat::Html => crate::html::page::render(Results::of_model(case.check), invocation)?,
        TraceFormat::Mermaid => case.mermaid(),
        TraceFormat::Itf => itf::draw(trace, &metadata(case.row, trace, invocation))?,
        TraceFormat::Json => json::draw_with_parameters(
            trace,
            &metadata(case.row, trace, invocation),
            &case.row.plan.model.parameters,
        )?,
    })
}

fn text(case: &Replayed<'_>, invocation: &Invocation) -> String {
    let drawing = case.timeline(timeline::Style::default(), false);
    format!(
        "{}\n\n{}\nShow it again:  {}\n",
        finding::title(case.row, &case.trace),
        explanation::around(&drawing, case.row, &case.trace),
        invocation.recheck(&case.row.plan, case.row.id)
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn format_is_inferred_from_the_extension() {
        for format in TraceFormat::ALL {
            assert_eq!(
                TraceFormat::of_file(&format!("a.b{}", format.extension())),
                Some(format)
            );
            assert_eq!(TraceFormat::from_name(format.name()), Some(format));
        }
        assert_eq!(TraceFormat::of_file("A.SVG"), Some(TraceFormat::Svg));
        assert_eq!(TraceFormat::of_file("svg"), None);
    }
}
