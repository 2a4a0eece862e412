//! Names from a model cannot inject markup, diagram syntax or terminal commands into a trace.

use fencepost_report::Results;
use fencepost_report::TraceFormat;
use fencepost_report::formats::{files, text};

use crate::runs::{HOSTILE, hostile, invocation};

fn drawn(trace_format: TraceFormat) -> Vec<files::File> {
    files::in_form(
        trace_format,
        Results::of_models(&[hostile()]),
        &invocation(),
    )
    .expect("a form")
}

/// Asserts that the text has no control character or bidirectional override.
fn assert_printable(text: &str) {
    let bad = |c: char| (c.is_control() && c != '\n') || c == '\u{202e}';
    let at = text
        .find(bad)
        .map(|at| text[..at].chars().rev().take(40).collect::<String>());
    assert_eq!(at, None, "what stands before it, from behind");
}

#[test]
#[ignore = "slow"]
fn text_formats_have_no_control_characters() {
    for trace_format in [
        TraceFormat::Timeline,
        TraceFormat::Svg,
        TraceFormat::Html,
        TraceFormat::Mermaid,
    ] {
        for file in drawn(trace_format) {
            assert_printable(&file.content);
        }
    }
    let options = fencepost_report::ReportOptions::plain(invocation());
    assert_printable(&text::report(
        Results::of_models(&[hostile()]),
        &options,
        true,
    ));
}

#[test]
fn names_are_escaped_in_svg() {
    for file in drawn(TraceFormat::Svg) {
        let document = roxmltree::Document::parse(&file.content).expect("XML");
        let elements = document.descendants().filter(roxmltree::Node::is_element);
        for element in elements {
            let name = element.tag_name().name();
            assert!(
                !["script", "img", "foreignObject"].contains(&name),
                "{name}"
            );
            assert!(
                element
                    .attributes()
                    .all(|attribute| !attribute.name().starts_with("on"))
            );
        }
    }
}

#[test]
fn names_are_escaped_in_html() {
    let page = &drawn(TraceFormat::Html)[0].content;
    assert!(!page.contains("<img") && !page.contains("<script>hacked"));
    assert_eq!(page.matches("<script").count(), 2, "the data and the code");
    assert_eq!(page.matches("</script").count(), 2);
    let markup = page.split("<script").next().unwrap_or_default();
    assert!(
        !markup.contains("' onmouseover=hacked=1 x=' "),
        "no attribute is left early"
    );
}

#[test]
fn names_are_escaped_in_mermaid() {
    for file in drawn(TraceFormat::Mermaid) {
        assert!(!file.content.contains("%%") && !file.content.contains("$$"));
        for line in file.content.lines() {
            // Every `;` ends an entity.
            let entities = line.split(';').rev().skip(1);
            for entity in entities {
                let digits = entity.rsplit('#').next().unwrap_or_default();
                assert!(digits.parse::<u32>().is_ok(), "{line}");
            }
        }
    }
}

#[test]
fn file_names_cannot_leave_the_directory() {
    let runs = [hostile(), hostile()];
    for file in
        files::in_form(TraceFormat::Svg, Results::of_models(&runs), &invocation()).expect("files")
    {
        let harmless = |c: char| c.is_ascii_alphanumeric() || c == '-' || c == '.';
        assert!(file.name.chars().all(harmless), "{}", file.name);
        assert!(!file.name.contains(".."));
    }
}

#[test]
fn json_keeps_names_unchanged() {
    for file in drawn(TraceFormat::Json) {
        let json: serde_json::Value = serde_json::from_str(&file.content).expect("JSON");
        assert_eq!(json["model"], HOSTILE);
        assert_eq!(
            json["initial"]["clients"][0]["client"],
            format!("A{HOSTILE}")
        );
    }
}
