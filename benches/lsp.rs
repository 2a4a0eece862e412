//! Measures how long `fencepost lsp` takes from a change of a catalogue file to its diagnostics, and prints a Markdown
//! table.
//!
//! `cargo bench --bench lsp -- [MODEL]...`; by default the largest file and the one with the most variants.

#![allow(
    clippy::print_stdout,
    reason = "a program that prints its measurements"
)]

mod command;

use std::io::BufReader;
use std::process::Stdio;
use std::time::Instant;

use fencepost_test_support::catalogue;
use lsp_server::{Message, Notification, Request};
use serde_json::json;

use command::{Fallible, Fencepost};

const CHANGES: usize = 21;
const URI: &str = "untitled:model.toml";

#[derive(clap::Parser)]
struct Options {
    /// Names from the catalogue
    models: Vec<String>,
    #[command(flatten)]
    fencepost: Fencepost,
}

fn main() -> Fallible<()> {
    let options: Options = command::options();
    let mut names = options.models;
    if names.is_empty() {
        let sizes: [fn(&str) -> usize; 2] = [str::len, |it| it.matches("[[variant]]").count()];
        let largest = sizes.map(|size| catalogue::entries().iter().max_by_key(|it| size(&it.1)));
        names.extend(largest.into_iter().flatten().map(|it| it.0.clone()));
        names.dedup();
    }
    println!("| Model | Bytes | Text | Median (ms) | Slowest (ms) |\n|---|--:|---|--:|--:|");
    for name in names {
        let valid = catalogue::text(&name);
        let cases = [
            ("valid", valid.to_owned()),
            (
                "syntax error",
                valid.replacen("\noperation ", "\noperation ?", 1),
            ),
            ("unknown name", valid.replacen("= nobody", "= nobdy", 1)),
        ];
        for (case, text) in cases {
            let times = measure(&options.fencepost, &text, text == valid)
                .map_err(|error| format!("{name}, {case}: {error}"))?;
            let (median, slowest) = (times[CHANGES / 2], times[CHANGES - 1]);
            println!(
                "| `{name}` | {} | {case} | {median:.0} | {slowest:.0} |",
                valid.len()
            );
        }
    }
    Ok(())
}

/// The sorted milliseconds of the changes. Only a valid text may give no error.
fn measure(fencepost: &Fencepost, text: &str, is_valid: bool) -> Fallible<Vec<f64>> {
    let mut server = fencepost
        .command(["lsp"])
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .spawn()?;
    let mut input = server.stdin.take().ok_or("no input")?;
    let mut output = BufReader::new(server.stdout.take().ok_or("no output")?);
    let mut exchange = move |message: Message| -> Fallible<Message> {
        message.write(&mut input)?;
        Ok(Message::read(&mut output)?.ok_or("the server ended")?)
    };
    exchange(Request::new(1.into(), "initialize".into(), json!({ "capabilities": {} })).into())?;
    let mut times = Vec::new();
    for version in 0..CHANGES {
        let text = format!("{text}# {version}\n");
        let document =
            json!({ "uri": URI, "version": version, "languageId": "toml", "text": text });
        let params = json!({ "textDocument": document, "contentChanges": [{ "text": text }] });
        let method = if version == 0 {
            "textDocument/didOpen"
        } else {
            "textDocument/didChange"
        };
        let start = Instant::now();
        let answer = exchange(Notification::new(method.into(), params).into())?;
        times.push(start.elapsed().as_secs_f64() * 1e3);
        let is_expected = |it: &Notification| {
            let found = it.params["diagnostics"].as_array();
            found.is_some_and(|it| it.iter().any(|it| it["severity"] == 1) != is_valid)
        };
        if !matches!(&answer, Message::Notification(it) if is_expected(it)) {
            return Err(format!("unexpected answer: {answer:?}").into());
        }
    }
    drop(exchange);
    server.wait()?;
    times.sort_by(f64::total_cmp);
    Ok(times)
}
