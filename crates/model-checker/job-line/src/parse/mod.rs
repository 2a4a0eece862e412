//! Parses jobs from their one-line form, such as `on request: lock; read row; write row; unlock`.
//!
//! The parser ignores letter case and extra spaces, and accepts a line break in place of `;`.
//!
//! A line begins with its *trigger*, which says what starts the job. A *step* is one operation, or several operations that `and`
//! joins into a transaction. A *clause* is an optional phrase such as `with token`. A *unit of work* is one request, message or
//! scheduled run. An *omission* is something that a valid line leaves unsaid, and that keeps its check from passing.

pub(crate) mod help;

use std::ops::Range;

use fencepost_document::wording::quoted;

use crate::job::{Job, Step};
use crate::operation::Operation;
use crate::place::Place;
use crate::rules::{self, MAX_OPERATIONS, Violation};
use crate::trigger::Trigger;
use help::{FORMS, Form};

const MAX_NAME_LEN: usize = 40;

/// The words that cannot be used as names, because they would make a line ambiguous.
const RESERVED: [&str; 4] = ["and", "from", "if", "with"];

/// An error in the line of a job.
#[derive(Debug)]
pub struct LineError {
    /// The index of the line.
    pub line: usize,
    /// The position of the error in that line, as a range of bytes.
    pub span: Range<usize>,
    pub title: String,
    pub help: String,
}

/// Reads one job from each line.
///
/// # Errors
/// If a line is malformed, or a step has no meaning where it stands.
pub fn parse(lines: &[&str]) -> Result<Vec<Job>, LineError> {
    let parsed = Lines::of(lines)?;
    match rules::first_violation(&parsed.jobs) {
        Some(found) => Err(parsed.locate(found)),
        None => Ok(parsed.jobs),
    }
}

/// Finds what is missing from lines that [`parse`] accepts, and must be added before their check can pass.
pub fn omissions(lines: &[&str]) -> Vec<LineError> {
    located(lines, crate::omissions::all)
}

/// Finds the words that probably do not mean what their author intended, in lines that [`parse`] accepts.
pub fn ambiguities(lines: &[&str]) -> Vec<LineError> {
    located(lines, crate::omissions::ambiguities)
}

fn located(lines: &[&str], find: fn(&[Job]) -> Vec<Violation>) -> Vec<LineError> {
    let of_lines = |parsed: Lines| {
        let found = find(&parsed.jobs).into_iter();
        found.map(|omission| parsed.locate(omission)).collect()
    };
    Lines::of(lines).map(of_lines).unwrap_or_default()
}

struct Lines {
    jobs: Vec<Job>,
    /// For each job, the byte range of each of its operations in the job's line.
    spans: Vec<Vec<Range<usize>>>,
}

impl Lines {
    fn of(lines: &[&str]) -> Parsed<Lines> {
        let (mut jobs, mut spans) = (Vec::new(), Vec::new());
        for (line, text) in lines.iter().enumerate() {
            let mut parser = Parser {
                line,
                tokens: tokens(text),
                next: 0,
                spans: Vec::new(),
                earlier_operations: spans.iter().map(Vec::len).sum(),
            };
            jobs.push(parser.job()?);
            spans.push(parser.spans);
        }
        Ok(Lines { jobs, spans })
    }

    /// Turns a problem of an operation into an error that points to the operation's text.
    fn locate(&self, found: Violation) -> LineError {
        let earlier = self.jobs[found.job].positions();
        let index = earlier.take_while(|other| *other < found.position).count();
        LineError {
            line: found.job,
            span: self.spans[found.job][index].clone(),
            title: found.problem.title,
            help: found.problem.help,
        }
    }
}

/// A word in lower case, or one other character.
struct Token {
    text: String,
    span: Range<usize>,
    starts_line: bool,
}

fn is_verb(word: &str) -> bool {
    FORMS.iter().any(|form| form.verb == word)
}

fn is_in_name(character: char) -> bool {
    character.is_alphanumeric() || "_-.".contains(character)
}

fn is_name(word: &str) -> bool {
    word.starts_with(is_in_name) && word != "." && !RESERVED.contains(&word)
}

/// Splits a line into tokens. The last token is empty, and marks the end of the line.
fn tokens(text: &str) -> Vec<Token> {
    let (mut tokens, mut end) = (Vec::new(), 0);
    loop {
        let rest = text[end..].trim_start();
        let (start, first) = (text.len() - rest.len(), rest.chars().next());
        let word = &rest[..rest.len() - rest.trim_start_matches(is_in_name).len()];
        // A name can contain dots, but a dot at its end is a separate token.
        let word = word.trim_end_matches('.').len();
        let length = word.max(first.map_or(0, char::len_utf8));
        let starts_line = text[end..start].contains('\n');
        // An error at the end points to the last character.
        let span = first.map_or(end.saturating_sub(1)..end, |_| start..start + length);
        tokens.push(Token {
            text: rest[..length].to_lowercase(),
            span,
            starts_line,
        });
        if first.is_none() {
            return tokens;
        }
        end = start + length;
    }
}

struct Parser {
    line: usize,
    tokens: Vec<Token>,
    next: usize,
    /// The byte range of each operation that has been parsed so far.
    spans: Vec<Range<usize>>,
    /// The number of operations in the lines before this line.
    earlier_operations: usize,
}

type Parsed<T> = Result<T, LineError>;

impl Parser {
    fn peek(&self) -> &Token {
        &self.tokens[self.next]
    }

    /// Consumes the next token if it is this word, and returns whether it was.
    fn take(&mut self, word: &str) -> bool {
        let is_next = self.peek().text == word;
        self.next += usize::from(is_next);
        is_next
    }

    fn is_at_end(&self) -> bool {
        self.peek().text.is_empty()
    }

    fn is_at_step(&self) -> bool {
        is_verb(&self.peek().text)
    }

    fn error(&self, title: impl Into<String>, help: impl Into<String>) -> LineError {
        LineError {
            line: self.line,
            span: self.peek().span.clone(),
            title: title.into(),
            help: help.into(),
        }
    }

    fn job(&mut self) -> Parsed<Job> {
        let mut job = Job {
            trigger: self.trigger()?,
            steps: Vec::new(),
        };
        loop {
            while self.take(";") {}
            if self.is_at_end() && !job.steps.is_empty() {
                return Ok(job);
            }
            let mut step = self.step()?;
            if let Operation::Unlock { key, is_bare: true } = &mut step.operations[0] {
                job.implied_key(job.steps.len()).clone_into(key);
            }
            job.steps.push(step);
        }
    }

    fn trigger(&mut self) -> Parsed<Trigger> {
        let has_on = self.take("on");
        let mut plain = [Trigger::Request, Trigger::Message, Trigger::Schedule].into_iter();
        let Some(mut trigger) = plain.find(|trigger| has_on && self.take(trigger.words())) else {
            let title = if has_on {
                format!("there is no trigger {}", quoted(&self.peek().text))
            } else {
                "a job must say what starts it, because that changes the verdict".to_owned()
            };
            return Err(self.error(
                title,
                "begin with `on request:` (one attempt), `on message:` (retried) or `on schedule:` (as with cron)",
            ));
        };
        if trigger == Trigger::Schedule && self.clause("with", "retry")? {
            trigger = Trigger::ScheduleWithRetry;
        }
        if !self.take(":") {
            let help = format!("write `on {}:`", trigger.words());
            return Err(self.error("a `:` is missing", help));
        }
        Ok(trigger)
    }

    fn step(&mut self) -> Parsed<Step> {
        let mut operations = Vec::new();
        while operations.is_empty() || self.take("and") {
            let (start, count) = (
                self.peek().span.start,
                self.earlier_operations + self.spans.len() + 1,
            );
            if let Some(problem) = rules::beyond(count, MAX_OPERATIONS, "steps") {
                return Err(self.error(problem.title, problem.help));
            }
            operations.push(self.operation(operations.last())?);
            self.spans.push(start..self.tokens[self.next - 1].span.end);
        }
        let step = Step { operations };
        if self.is_at_end() || self.peek().starts_line || self.peek().text == ";" {
            return Ok(step);
        }
        let last = &step.operations[step.operations.len() - 1];
        let next = self.peek().text.as_str();
        let help = if self.is_at_step() || next == "," || last.rows().any(|row| is_verb(row)) {
            "separate the steps with `;`"
        } else {
            help::after(last, next)
        };
        let title = format!("{} cannot follow `{last}`", quoted(&self.peek().text));
        Err(self.error(title, help))
    }

    /// Parses one operation. `joined` is the operation before the `and`, if there is one, and only affects the help of an error.
    fn operation(&mut self, joined: Option<&Operation>) -> Parsed<Operation> {
        let Some(form) = FORMS.iter().find(|form| self.take(form.verb)) else {
            return Err(self.unknown_step(joined));
        };
        Ok(match form.verb {
            "try" if !self.take("lock") => {
                return Err(self.error(
                    "only `lock` can follow `try`",
                    "write `try lock`; other steps do not need `try`, because they can always fail",
                ));
            }
            "try" | "lock" => Operation::Lock {
                key: self.key()?,
                is_try: form.verb == "try",
                in_database: self.clause("in", "database")?,
            },
            "unlock" => {
                let key = self.key()?;
                self.clause("in", "database")?;
                Operation::Unlock {
                    is_bare: key.is_empty(),
                    key,
                }
            }
            "read" => {
                // If no name follows it, `pending` is itself the name of a row.
                let is_pending = self.is_before_name() && self.take("pending");
                let (rows, place) = (self.rows(form)?, self.place()?);
                let has_token = self.clause("with", "token")?;
                Operation::Read {
                    rows,
                    place,
                    is_pending,
                    from_replica: self.clause("from", "replica")?,
                    with_token: has_token || self.clause("with", "token")?,
                }
            }
            "write" => {
                let (rows, place) = (self.rows(form)?, self.place()?);
                let has_token = self.clause("with", "token")?;
                Operation::Write {
                    rows,
                    place,
                    if_unchanged: self.clause("if", "unchanged")?,
                    with_token: has_token || self.clause("with", "token")?,
                }
            }
            "call" | "publish" => self.call(form)?,
            "skip" => self.rest_of(Operation::SkipIfDone)?,
            "mark" => self.rest_of(Operation::MarkDone)?,
            "fill" => {
                self.rest_of(Operation::FillCache { with_ttl: false })?;
                let with_ttl = self.clause("with", "ttl")?;
                Operation::FillCache { with_ttl }
            }
            "commit" => Operation::Commit,
            "claim" => Operation::Claim,
            "delete" if self.take("cache") => Operation::DeleteCache,
            verb => Operation::Change {
                verb,
                rows: self.rows(form)?,
                place: self.place()?,
            },
        })
    }

    /// Parses the rest of a `call` or `publish`: the receiver, and then clauses such as `with key`, in any order.
    fn call(&mut self, form: &Form) -> Parsed<Operation> {
        let receiver = self.name(form.usage)?;
        let (mut with_key, mut at_least_once, mut at_most_once) = (false, false, false);
        loop {
            if self.clause("with", "key")? {
                with_key = true;
            } else if !self.take("at") {
                return Ok(Operation::Call {
                    verb: form.verb,
                    receiver,
                    with_key,
                    at_least_once,
                    at_most_once,
                });
            } else if self.clause("least", "once")? {
                at_least_once = true;
            } else if self.clause("most", "once")? {
                at_most_once = true;
            } else {
                return Err(self.error(
                    "only `least` or `most` can follow `at`",
                    "write `at least once` or `at most once`",
                ));
            }
        }
    }

    /// The phrases `per message` and `in STORE`, in either order.
    fn place(&mut self) -> Parsed<Place> {
        let mut place = Place::default();
        loop {
            if place.per.is_none() && self.take("per") {
                place.per =
                    Some(self.unit("for a row that several units of work share, leave `per` out")?);
            } else if place.store.is_none() && self.take("in") {
                if ["replica", "cache", "transaction"].contains(&self.peek().text.as_str()) {
                    return Err(self.error(
                        "only the name of a store, such as `s3`, can follow `in`",
                        "for a replica, write `from replica`; for a cache, `fill cache`; for a transaction, `and` or `commit`",
                    ));
                }
                place.store = Some(self.name("ROWS in STORE")?);
            } else {
                return Ok(place);
            }
        }
    }

    /// The word after `per`.
    fn unit(&mut self, help: &str) -> Parsed<Trigger> {
        let found = [Trigger::Message, Trigger::Request]
            .into_iter()
            .find(|trigger| self.take(trigger.unit()));
        found.ok_or_else(|| self.error("only `message` or `request` can follow `per`", help))
    }

    fn unknown_step(&self, joined: Option<&Operation>) -> LineError {
        let word = self.peek().text.as_str();
        let help = help::instead_of(word, joined);
        if self.is_at_end() {
            self.error("a step is missing", help)
        } else {
            self.error(format!("there is no step {}", quoted(word)), help)
        }
    }

    /// Parses the remaining words of an operation that has a fixed text, such as `skip if done`, after its first word.
    fn rest_of(&mut self, operation: Operation) -> Parsed<Operation> {
        let usage = operation.to_string();
        if usage.split(' ').skip(1).all(|word| self.take(word)) {
            return Ok(operation);
        }
        let rest = self.tokens[self.next..]
            .iter()
            .map(|token| token.text.as_str());
        let help = help::for_other_words(&operation, rest.take_while(|word| *word != ";"));
        Err(self.error("this step is followed by unexpected words", help))
    }

    /// Parses an optional clause of two words, and returns whether it is there. The first word without the second is an error.
    fn clause(&mut self, first: &str, second: &str) -> Parsed<bool> {
        let is_there = self.take(first);
        if is_there && !self.take(second) {
            let title = format!("in this step, only `{second}` can follow `{first}`");
            return Err(self.error(title, format!("write `{first} {second}`")));
        }
        Ok(is_there)
    }

    /// Whether a name follows the next word, on the same line.
    fn is_before_name(&self) -> bool {
        let after = self.tokens.get(self.next + 1);
        after.is_some_and(|token| !token.starts_line && is_name(&token.text))
    }

    /// Parses the key after `lock` or `unlock`, and returns an empty key if there is none.
    ///
    /// A verb such as `read` can be a key too. It begins the next step instead if it is on a new line or a name follows it. Similarly,
    /// `in` before a name begins the clause `in database`. A word on the same line that is followed by `in` is always the key.
    fn key(&mut self) -> Parsed<String> {
        let word = self.peek().text.clone();
        let is_followed = self.is_before_name();
        if word == "per" && is_followed {
            self.next += 1;
            let help = "for a key that several units of work share, name it, as in `lock user`";
            return Ok(format!("per {}", self.unit(help)?.unit()));
        }
        let is_step = self.is_at_step() && (self.peek().starts_line || is_followed);
        let is_clause = word == "in" && is_followed;
        let is_key_in_database =
            !self.peek().starts_line && is_followed && self.tokens[self.next + 1].text == "in";
        if (is_step || is_clause) && !is_key_in_database || !is_name(&word) {
            return Ok(String::new());
        }
        self.name("lock KEY")
    }

    fn name(&mut self, usage: &str) -> Parsed<String> {
        if !is_name(&self.peek().text) {
            let help = format!("write `{usage}`; a name has letters, digits, `_`, `-` and `.`");
            return Err(self.error("a name is missing", help));
        }
        let name = self.peek().text.clone();
        if name.chars().count() > MAX_NAME_LEN {
            let title = format!("a name has at most {MAX_NAME_LEN} characters");
            return Err(self.error(title, "shorten it"));
        }
        self.next += 1;
        Ok(name)
    }

    fn rows(&mut self, form: &Form) -> Parsed<Vec<String>> {
        if ["from", "into"].contains(&self.peek().text.as_str()) && self.is_before_name() {
            return Err(self.error(
                format!(
                    "the names of the rows must come directly after `{}`",
                    form.verb
                ),
                format!("write `{}`", form.usage),
            ));
        }
        let mut rows = Vec::new();
        while rows.is_empty() || self.take(",") {
            if self.peek().text == "cache" {
                let help = "the steps for the cache are `fill cache` and `delete cache`. Reading the \
                     cache does not need a step";
                return Err(self.error("the cache is not a row", help));
            }
            rows.push(self.name(form.usage)?);
        }
        Ok(rows)
    }
}
