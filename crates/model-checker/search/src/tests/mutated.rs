//! Mutation fuzzing of model files: each is rejected or searched, without a panic.

use std::time::Duration;

use fencepost_loader::ModelFile;
use fencepost_semantics::property::{CheckSet, Property};
use fencepost_test_support::catalogue;
use fencepost_test_support::effort::{sample, scale};
use fencepost_test_support::rng::{Rng, each_seed, seeds};

use crate::{Cause, Fast, Limits};

/// The corpus: catalogue models, their expansions, and documentation samples.
fn texts() -> Vec<String> {
    let docs = std::path::Path::new(env!("CARGO_MANIFEST_DIR")).join("../../../docs");
    let read = |path| std::fs::read_to_string(path).expect("a readable file");
    let page = read(docs.join("start/tutorial.md")) + &read(docs.join("reference/language.md"));
    let samples = page.split("```toml").skip(1);
    let samples = samples.filter_map(|after| after.split_once('\n')?.1.split("```").next());
    let mut texts: Vec<String> = samples.map(str::to_owned).collect();
    let examples = std::fs::read_dir(docs.join("examples")).expect("a directory");
    texts.extend(examples.map(|entry| read(entry.expect("an entry").path())));
    texts.sort();
    for (name, text) in sample(catalogue::entries()) {
        let file = ModelFile::parse(name, catalogue::text(name)).expect("it is in the catalogue");
        texts.push((*text).to_owned());
        if file.is_short() {
            texts.push(file.expanded(None, &[]).expect("a valid model"));
        }
    }
    texts
}

/// Tokens with their byte offsets.
fn words(text: &str) -> Vec<(usize, &str)> {
    let mut words: Vec<(usize, &str)> = Vec::new();
    for (at, character) in text.char_indices() {
        let end = at + character.len_utf8();
        match words.last_mut() {
            Some((start, word))
                if character.is_alphanumeric()
                    && *start + word.len() == at
                    && word.ends_with(char::is_alphanumeric) =>
            {
                *word = &text[*start..end];
            }
            _ if character.is_whitespace() => {}
            _ => words.push((at, &text[at..end])),
        }
    }
    words
}

const NUMBERS: [&str; 9] = [
    "0",
    "1",
    "-1",
    "255",
    "256",
    "65535",
    "65536",
    "30000",
    "99999999999999999999",
];
const SYMBOLS: [&str; 12] = [
    "", "é", "'", "\"", " ", "\t", "\0", "(", ")", "..", "[", "=",
];

/// Changes one line, word, number or symbol.
fn mutate(text: &str, other: &str, rng: &mut Rng) -> String {
    let mut lines: Vec<&str> = text.lines().collect();
    let at = rng.below(lines.len().max(1));
    let words = words(text);
    match rng.below(8) {
        0 if !lines.is_empty() => drop(lines.remove(at)),
        1 if !lines.is_empty() => lines.insert(at, lines[rng.below(lines.len())]),
        2 => {
            let others: Vec<&str> = other.lines().collect();
            lines.insert(at.min(lines.len()), others[rng.below(others.len())]);
        }
        3 if !lines.is_empty() => lines[at] = lines[at].trim_start(),
        4 => {
            let symbol = SYMBOLS[rng.below(SYMBOLS.len())];
            let at = rng.below(text.len() + 1);
            let at = (0..=at)
                .rev()
                .find(|at| text.is_char_boundary(*at))
                .unwrap_or(0);
            return format!("{}{symbol}{}", &text[..at], &text[at..]);
        }
        kind if !words.is_empty() => {
            let is_number =
                |word: &&(usize, &str)| word.1.starts_with(|c: char| c.is_ascii_digit());
            let numbers: Vec<_> = words.iter().filter(is_number).collect();
            let (at, word) = match numbers.as_slice() {
                [_, ..] if kind == 5 => *numbers[rng.below(numbers.len())],
                _ => words[rng.below(words.len())],
            };
            let others = self::words(other);
            let new = match kind {
                5 => NUMBERS[rng.below(NUMBERS.len())],
                _ => others[rng.below(others.len())].1,
            };
            return format!("{}{new}{}", &text[..at], &text[at + word.len()..]);
        }
        _ => {}
    }
    lines.join("\n")
}

/// Returns whether the text loads, and if so explores its first states.
fn load_and_search(text: &str) -> Result<bool, String> {
    let Ok(file) = ModelFile::parse("mutated.toml", text) else {
        return Ok(false);
    };
    let Ok(model) = file.model(None, &[]) else {
        return Ok(false);
    };
    let limits = Limits {
        states: Some(100),
        time: Some(Duration::from_secs(5)),
        ..Limits::default()
    };
    let asked: CheckSet = Property::ALL.into_iter().collect();
    match super::findings(&Fast::default(), &model.program, asked, &limits) {
        Err(failure) if failure.cause != Cause::Model => Err(failure.to_string()),
        _ => Ok(true),
    }
}

#[test]
#[ignore = "slow"]
fn mutated_models_are_rejected_or_searched_without_a_panic() {
    let texts = texts();
    let read = each_seed(seeds(100, 1_500), |seed| {
        let mut rng = Rng::new(seed);
        let mut text = rng.one(&texts);
        for _ in 0..=rng.below(3) {
            text = mutate(&text, &texts[rng.below(texts.len())], &mut rng);
        }
        let read = std::panic::catch_unwind(|| load_and_search(&text));
        let read = read.unwrap_or_else(|_| Err("a panic".to_owned()));
        read.map_err(|what| format!("{what}\n{text}"))
    });
    let read = read.iter().filter(|read| **read).count();
    assert!(read > scale(6, 100), "only {read} could be read");
}
