//! Puts the everyday commands and options first in the help. Man pages and shell completions are
//! not affected.

use clap::builder::PossibleValue;
use clap::{Arg, Command};

const EVERYDAY_COMMANDS: [&str; 8] = [
    "check", "explore", "test", "audit", "study", "models", "new", "explain",
];

/// Pairs of a command and the options that its `-h` shows, separated by spaces. A command that is
/// not listed has few options, and shows all of them.
const EVERYDAY_OPTIONS: [(&str, &str); 9] = [
    (
        "check",
        "job storage fencing clients set variant property try-faults verbose watch timeout format out",
    ),
    ("explore", "storage fencing clients set variant addr open"),
    (
        "test",
        "accept verbose format out server lease fork kinds schedule fail-fast timeout",
    ),
    (
        "audit",
        "skew ttl time-zone map profile accept verbose format out",
    ),
    ("study", "timeout"),
    ("models", "verbose expanded format"),
    (
        "margin",
        "set variant property from to tolerate verbose timeout",
    ),
    (
        "sweep",
        "fencing set variant property formula svg csv timeout",
    ),
    ("export", "fencing clients set variant property format out"),
];

/// Splits the list of commands into "Commands" and "More commands", and shortens the `-h` of each
/// command.
pub(super) fn arranged(program: Command) -> Command {
    let everyday = EVERYDAY_COMMANDS
        .iter()
        .filter_map(|it| program.find_subcommand(it));
    let others = program
        .get_subcommands()
        .filter(|it| !EVERYDAY_COMMANDS.contains(&it.get_name()));
    let header = program.get_styles().get_header();
    let template = format!(
        "{{about-with-newline}}\n{{usage-heading}} {{usage}}\n\n{}\n{}\n{header}Options:{header:#}\n{{options}}{{after-help}}",
        list("Commands", everyday)
            .disable_help_subcommand(true)
            .render_help()
            .ansi(),
        list("More commands", others).render_help().ansi(),
    );
    program
        .help_template(template)
        .mut_subcommands(with_short_help)
}

/// Builds a dummy command whose help is only this list. This is needed because clap has only one
/// heading for all subcommands.
fn list<'a>(heading: &'static str, commands: impl Iterator<Item = &'a Command>) -> Command {
    let commands = commands
        .enumerate()
        .map(|(place, it)| it.clone().display_order(place));
    Command::new("fencepost")
        .subcommands(commands)
        .subcommand_help_heading(heading)
        .disable_help_flag(true)
        .help_template("{all-args}")
}

/// Hides the less common options, and the examples that use them, from `-h`. `--help` still shows
/// them.
fn with_short_help(command: Command) -> Command {
    let Some((_, everyday)) = EVERYDAY_OPTIONS
        .iter()
        .find(|it| it.0 == command.get_name())
    else {
        return command;
    };
    let is_rare = |option: &str| !option.is_empty() && !everyday.split(' ').any(|it| it == option);
    let example = format!("  fencepost {} ", command.get_name());
    let is_rare_example = |line: &str| {
        let mut options = line.split(' ').filter_map(|it| it.strip_prefix("--"));
        line.starts_with(&example) && options.any(is_rare)
    };
    let text = command.get_after_help().cloned().unwrap_or_default();
    let long = command.get_after_long_help().unwrap_or(&text).clone();
    let text = text.to_string();
    let short = Vec::from_iter(text.lines().filter(|it| !is_rare_example(it))).join("\n");
    command
        .after_help(short)
        .after_long_help(long)
        .mut_args(|option| match option.get_long() {
            Some(name) if is_rare(name) => option.hide_short_help(true),
            Some("property") => with_values_in_long_help(option),
            _ => option,
        })
}

/// Moves the list of an option's possible values from `-h` to `--help`.
fn with_values_in_long_help(option: Arg) -> Arg {
    let values = option.get_possible_values();
    let names = Vec::from_iter(values.iter().map(PossibleValue::get_name)).join(", ");
    match option.get_long_help().or(option.get_help()) {
        Some(help) if !names.is_empty() => {
            let help = format!("{help}\n\n[possible values: {names}]");
            option.hide_possible_values(true).long_help(help)
        }
        _ => option,
    }
}
