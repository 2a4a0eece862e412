//! The text of `fencepost explain`, which looks a name up in three sources.
//!
//! A *topic* is a property, a defect that `test` finds, or a fault. A *term* is an entry of the
//! glossary. A *recipe* shows the real code for a step of a job or for a storage rule. One name can
//! be in several sources.

mod glossary;
mod recipes;
mod spelling;
mod topics;

use fencepost_document::wording::{listed, nearest, quoted};
use fencepost_output::terminal::wrapped;

use topics::{COMMANDS, Kind, Topic};

const INDENT: &str = "         ";

/// Lists all names that `explain` knows, grouped by kind.
pub(crate) fn list() -> String {
    let topics = topics::all();
    let section = |topics: &[Topic]| {
        let names: Vec<_> = topics.iter().flat_map(Topic::names).collect();
        let (_, heading) = nouns(topics[0].kind);
        format!("{heading}\n{}\n\n", wrapped(&names.join(", "), "  ", "  "))
    };
    let sections: String = topics
        .chunk_by(|one, other| one.kind == other.kind)
        .map(section)
        .collect();
    let terms = Vec::from_iter(glossary::terms().into_iter().flat_map(|it| it.names));
    let terms = wrapped(&terms.join(", "), "  ", "  ");
    let recipes = String::from_iter(recipes::PAGES.iter().map(|page| {
        let names = Vec::from_iter(page.recipes().into_iter().flat_map(|recipe| recipe.names));
        let names = wrapped(&names.join(", "), "  ", "  ");
        format!("{}\n{names}\n\n", page.heading)
    }));
    format!(
        "{sections}{recipes}Terms\n{terms}\n\n`fencepost explain NAME` describes any of these names.\n"
    )
}

/// Describes everything that has this name. If nothing has exactly this name, other forms of the word match too, such as
/// its plural. If nothing matches, the error is the message for the user.
pub(crate) fn describe(words: &str) -> Result<String, String> {
    let (topics, terms) = (topics::all(), glossary::terms());
    let name = spelling::as_name(words);
    // The schedules of `test` write a fault that ends at an event as `pause-until-hold`. The stem,
    // `pause`, is then the name of the fault.
    let (stem, event) = name.split_once("-until-").unzip();
    let texts_of = |matches: &dyn Fn(&str) -> bool| {
        let topics = topics.iter().filter(|topic| {
            topic
                .names()
                .any(|it| matches(it) || Some(it) == stem && topic.kind == Kind::TestFault)
        });
        let terms = terms
            .iter()
            .filter(|term| term.names.iter().any(|it| matches(it)));
        Vec::from_iter(terms.map(definition).chain(topics.map(entry)))
    };
    let mut texts = texts_of(&|it| it == name);
    if texts.is_empty() {
        texts = texts_of(&|it| spelling::is_same_word(it, &name));
    }
    // Recipes are matched last, so that a recipe does not hide other forms of its name. For
    // example, `reads` is a storage rule and also the plural of a term.
    if let Some(recipe) = recipes::all().find(|recipe| recipe.names.contains(&name)) {
        texts.insert(0, recipe.text());
    }
    match event {
        _ if texts.is_empty() => Err(unknown(words, &topics)),
        Some(_) => Ok(texts.concat()
            + "\nWith the suffix `-until-EVENT`, a fault that lasts for some time ends at that \
                 event of another worker, such as its `hold`.\n"),
        None => Ok(texts.join("\n")),
    }
}

/// Returns the error for an unknown word. It suggests the names that contain the word, or else a name with a similar spelling.
fn unknown(word: &str, topics: &[Topic]) -> String {
    let terms = Vec::from_iter(glossary::terms().into_iter().flat_map(|it| it.names));
    let recipes = Vec::from_iter(recipes::all().flat_map(|recipe| recipe.names));
    let others = recipes.iter().chain(&terms).map(String::as_str);
    let names: indexmap::IndexSet<_> = topics.iter().flat_map(Topic::names).chain(others).collect();
    let has_word = |name: &&str| name.split('-').any(|it| it == word);
    let mut similar = Vec::from_iter(names.iter().copied().filter(has_word));
    if similar.is_empty() {
        similar.extend(nearest(word, names.iter().copied()));
    }
    let hint = if similar.is_empty() {
        String::new()
    } else {
        format!("; did you mean {}?", listed(similar, "or"))
    };
    format!(
        "error: {} is not a built-in property, defect, fault, step, storage rule or term{hint}\n\
         `fencepost explain` lists them all.",
        quoted(word)
    )
}

/// Returns the noun for one topic of this kind, and the heading for the list of all such topics.
fn nouns(kind: Kind) -> (&'static str, &'static str) {
    match kind {
        Kind::Property => ("a property", "Properties"),
        Kind::Defect => ("a defect that `test` finds", "Defects that `test` finds"),
        Kind::ModelFault => ("a fault of models", "Faults of models"),
        Kind::SeededFault => (
            "a `seeded-fault` of the short form",
            "Seeded faults of the short form",
        ),
        Kind::TestFault => ("a fault of `test`", "Faults of `test`"),
    }
}

fn entry(topic: &Topic) -> String {
    let mut noun = nouns(topic.kind).0.to_owned();
    let meaning = without_links(topic.field("meaning").trim_end_matches('.'));
    let meaning = match topic.kind {
        Kind::Property => {
            let commands = COMMANDS
                .into_iter()
                .filter(|it| !topic.field(it).is_empty());
            noun += &format!(" of {}", listed(commands, "and"));
            format!(
                "Violated when {}{}.",
                meaning[..1].to_lowercase(),
                &meaning[1..]
            )
        }
        Kind::Defect => format!("A worker {meaning}."),
        Kind::ModelFault => format!(
            "With {} in `[{}]`: {meaning}.",
            topic.field("label"),
            topic.field("section")
        ),
        Kind::TestFault if topic.field("length") == "long" => {
            meaning
                + ". In the test of an application, the fault lasts until another copy of \
                 the program can finish the work."
        }
        Kind::SeededFault | Kind::TestFault => meaning + ".",
    };
    let rows = [
        ("Meaning", meaning.as_str()),
        ("Example", topic.field("example")),
        ("Repair", topic.field("repair")),
        ("Manual", &topic.page()),
    ]
    .map(|(label, text)| wrapped(text, &format!("{label:0$}", INDENT.len()), INDENT));
    let names: Vec<_> = topic.names().collect();
    format!("{}: {noun}\n\n{}\n", names.join(", "), rows.join("\n"))
}

fn definition(term: &glossary::Term) -> String {
    let meaning = wrapped(
        &format!("{}.", without_links(&term.meaning)),
        "Meaning  ",
        INDENT,
    );
    // The command is not wrapped, so that the user can paste it into a shell.
    let command = match &term.command {
        Some(command) => format!("Try      {command}\n"),
        None => String::new(),
    };
    format!(
        "{}: a term\n\n{meaning}\n{command}Manual   {}\n",
        term.names.join(", "),
        term.page
    )
}

/// Replaces each `[text](target)` with its text.
fn without_links(markdown: &str) -> String {
    let link = markdown
        .split_once("](")
        .and_then(|(left, right)| left.rsplit_once('[').zip(right.split_once(')')));
    match link {
        Some(((before, text), (_, after))) => format!("{before}{text}{}", without_links(after)),
        None => markdown.to_owned(),
    }
}
