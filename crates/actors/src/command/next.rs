//! Builds the command line that a report suggests to run after a check.

/// Turns the arguments of a `check` into a line for the shell. `words` begins with the name of the program. The subcommand `verb`
/// replaces `check`, the option `--junit` is left out, and `options` are appended.
pub(super) fn command(
    mut words: impl Iterator<Item = String>,
    verb: &str,
    options: &[&str],
) -> String {
    let mut line = Vec::from_iter(words.next());
    line.extend(words.by_ref().take_while(|word| word != "check"));
    line.push(verb.to_owned());
    while let Some(word) = words.next() {
        if word == "--junit" {
            words.next();
        } else if !word.starts_with("--junit=") {
            line.push(word);
        }
    }
    line.extend(options.iter().copied().map(str::to_owned));
    Vec::from_iter(line.into_iter().map(quoted)).join(" ")
}

/// Quotes a word for a POSIX shell, unless all of its characters are safe without quotes.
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
        command(words.map(str::to_owned), "explore", &[]),
        "./lock explore --property '<up>'"
    );
}
