//! The command that opens a failed check in the Explorer.

/// Turns the words of a `check`, with its program, into a line for the shell.
pub(super) fn explore(mut words: impl Iterator<Item = String>) -> String {
    let mut line = Vec::from_iter(words.next());
    line.extend(words.by_ref().take_while(|word| word != "check"));
    line.push("explore".to_owned());
    while let Some(word) = words.next() {
        if word == "--junit" {
            words.next();
        } else if !word.starts_with("--junit=") {
            line.push(word);
        }
    }
    Vec::from_iter(line.into_iter().map(quoted)).join(" ")
}

fn quoted(word: String) -> String {
    let is_plain = |letter: char| {
        letter.is_alphanumeric() || std::path::is_separator(letter) || "-_.,:=".contains(letter)
    };
    if !word.is_empty() && word.chars().all(is_plain) {
        word
    } else {
        format!("'{}'", word.replace('\'', r"'\''"))
    }
}

#[test]
fn the_options_stay_except_for_junit() {
    let words = "./lock check --junit a --property <up> --junit=b".split(' ');
    assert_eq!(
        explore(words.map(str::to_owned)),
        "./lock explore --property '<up>'"
    );
}
