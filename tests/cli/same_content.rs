//! The terminal, Markdown, the HTML report and the Explorer show the same closing block and the same table of faults.
//!
//! The playground shows the HTML report.

use super::stateright::get;
use crate::process::{command, fencepost, field, stdout, words};
use crate::server::{Server, request};

const LABELS: [&str; 9] = [
    "FAILED", "PASSED", "Cause", "Fix", "Needs", "Or", "Replay", "Lock", "Scope",
];

/// What a format tells, without its markup.
#[derive(Debug, PartialEq)]
struct Content {
    /// The label and the text of each field of the closing block.
    block: Vec<[String; 2]>,
    /// The cells of each line that are not empty.
    table: Vec<Vec<String>>,
}

fn plain(text: &str) -> String {
    words(&text.replace('`', "").replace(" - ", " ")).join(" ")
}

fn cells<'a>(line: impl Iterator<Item = &'a str>) -> Vec<String> {
    line.map(plain).filter(|cell| !cell.is_empty()).collect()
}

fn block(text: &str) -> Vec<[String; 2]> {
    let labelled = |label: &str| Some([label.to_owned(), plain(&field(text, label)?)]);
    LABELS.into_iter().filter_map(labelled).collect()
}

fn of_terminal(report: &str) -> Content {
    let is_table = |paragraph: &&str| {
        let first = paragraph.trim_start();
        paragraph.starts_with("  ") && (first.starts_with("As it is") || first.starts_with("With "))
    };
    let table = report.split("\n\n").find(is_table).unwrap_or_default();
    Content {
        block: block(report),
        table: Vec::from_iter(table.lines().map(|line| cells(line.split("  ")))),
    }
}

fn of_markdown(report: &str) -> Content {
    let indented = report.lines().map_while(|line| line.strip_prefix("    "));
    let mut paragraphs = report.split("\n\n");
    let table = paragraphs.find(|paragraph| paragraph.starts_with("|  |"));
    let lines = table.unwrap_or_default().lines();
    let lines = lines.filter(|line| !line.starts_with("|---"));
    Content {
        block: block(&Vec::from_iter(indented).join("\n")),
        table: lines.map(|line| cells(line.split('|'))).collect(),
    }
}

fn of_page(html: &str) -> Content {
    let (start, end) = ("<header class=\"answer\">", "</header>");
    let header = &html[html.find(start).unwrap()..];
    let header = &header[..header.find(end).unwrap() + end.len()];
    let header = roxmltree::Document::parse(header).unwrap();
    let text = |node: roxmltree::Node<'_, '_>| {
        let texts = node.descendants().filter(roxmltree::Node::is_text);
        plain(&String::from_iter(texts.filter_map(|part| part.text())))
    };
    let (mut block, mut table) = (Vec::new(), Vec::new());
    for node in header.descendants() {
        match node.tag_name().name() {
            "dt" => block.push([text(node), String::new()]),
            "dd" => {
                let [_, items] = block.last_mut().unwrap();
                *items = plain(&format!("{items} {}", text(node)));
            }
            "tr" => {
                let all = Vec::from_iter(node.children().map(text));
                table.push(cells(all.iter().map(String::as_str)));
            }
            _ => {}
        }
    }
    Content { block, table }
}

/// Returns the content of the terminal's report.
fn assert_same_content(arguments: &[&str]) -> Content {
    let check = |option| stdout(&fencepost(&[&["check"], arguments, &[option]].concat()));
    let (brief, verbose) = (check("--format=human"), check("--verbose"));
    let (brief, verbose) = (of_terminal(&brief), of_terminal(&verbose));
    assert_eq!(of_markdown(&check("--format=markdown")), brief);
    assert_eq!(of_page(&check("--format=html")), verbose);
    assert_eq!(
        (&brief.block[0], &brief.table),
        (&verbose.block[0], &verbose.table)
    );

    let server = Server::launch(command(
        &[&["explore", "--addr=127.0.0.1:0"], arguments].concat(),
    ));
    assert_eq!(of_page(&request(server.addr, "GET", "/")), verbose);
    let entry = get(server.addr, "/.states");
    assert_eq!(of_page(entry[0]["svg"].as_str().unwrap()), verbose);
    brief
}

fn labels(content: &Content) -> Vec<&str> {
    content.block.iter().map(|[label, _]| &**label).collect()
}

#[test]
fn every_format_tells_the_same_about_a_model() {
    let content = assert_same_content(&["--fencing", "off"]);
    assert_eq!(
        labels(&content),
        ["FAILED", "Cause", "Fix", "Replay", "Scope"]
    );
    assert!(content.table.is_empty());
    let content = assert_same_content(&["--fencing", "off", "--set", "pause=0"]);
    assert_eq!(labels(&content), ["PASSED", "Scope"]);
}

#[test]
fn every_format_tells_the_same_about_a_storage() {
    let content = assert_same_content(&["lease", "--storage", "sql"]);
    assert_eq!(labels(&content), ["FAILED", "Cause", "Fix", "Scope"]);
    assert_eq!(content.table.len(), 8);
    assert_eq!(content.table[0], ["As it is", "With a version column"]);
    assert_eq!(
        content.table[2],
        ["The holder pauses", "loses an update", "safe"]
    );
    assert_eq!(
        content.table[5],
        ["The lock service restarts", "forgets nothing", "safe"]
    );
}

#[test]
fn every_format_tells_the_same_about_a_job() {
    let content = assert_same_content(&["--job", "on request: lock; read row; write row; unlock"]);
    assert_eq!(
        labels(&content),
        ["FAILED", "Cause", "Fix", "Needs", "Or", "Scope"]
    );
    assert_eq!(content.table[0], ["As it is", "With the fix"]);
    assert_eq!(content.table[1], ["The lock holds", "safe", "safe"]);
}

#[test]
#[ignore = "slow"]
fn a_page_about_several_locks_has_the_table_of_each() {
    let arguments = words("check lease redis-single --storage sql --format html");
    let page = stdout(&fencepost(&arguments));
    assert_eq!(page.matches(">With a version column</th>").count(), 2);
}
