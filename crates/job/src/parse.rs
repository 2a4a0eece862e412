//! Reads the lines of jobs. Letter case and spaces make no difference, and a line break can stand for `;`.

use std::ops::Range;

use fencepost_document::wording::{nearest, quoted};

use crate::job::{Job, Operation, Step, Trigger};
use crate::rules;

const MAX_NAME_LEN: usize = 40;

/// They would make a line ambiguous as names.
const RESERVED: [&str; 4] = ["and", "from", "if", "with"];

/// The first word of a step, and how the step is written.
const FORMS: [Form; 11] = [
    form("lock", "lock", &["acquire", "take", "obtain"]),
    form("unlock", "unlock", &["release", "free"]),
    form("read", "read ROWS", &["select", "get", "load", "fetch"]),
    form(
        "write",
        "write ROWS",
        &["update", "insert", "save", "set", "put", "store", "commit"],
    ),
    form("skip", "skip if done", &["check", "if", "return"]),
    form("mark", "mark done", &["record", "done", "complete"]),
    form("claim", "claim", &[]),
    form("call", "call NAME", &["send", "pay", "charge", "post"]),
    form("publish", "publish NAME", &["emit", "produce"]),
    form("fill", "fill cache", &["cache"]),
    form("delete", "delete cache", &["evict", "invalidate", "clear"]),
];

struct Form {
    verb: &'static str,
    usage: &'static str,
    /// Words that users may try instead.
    synonyms: &'static [&'static str],
}

const fn form(verb: &'static str, usage: &'static str, synonyms: &'static [&'static str]) -> Form {
    Form {
        verb,
        usage,
        synonyms,
    }
}

/// The first mistake in the lines.
#[derive(Debug)]
pub struct LineError {
    /// The index of the line.
    pub line: usize,
    /// The bytes in it.
    pub span: Range<usize>,
    pub title: String,
    pub help: String,
}

/// Reads one job from each line.
///
/// # Errors
/// If a line is malformed, or a step has no meaning where it stands.
pub fn parse(lines: &[&str]) -> Result<Vec<Job>, LineError> {
    let (mut jobs, mut spans) = (Vec::new(), Vec::new());
    for (line, text) in lines.iter().enumerate() {
        let mut parser = Parser {
            line,
            tokens: tokens(text),
            next: 0,
            spans: Vec::new(),
        };
        jobs.push(parser.job()?);
        spans.push(parser.spans);
    }
    let Some(found) = rules::first_violation(&jobs) else {
        return Ok(jobs);
    };
    let earlier = jobs[found.job].positions();
    let index = earlier.take_while(|other| *other < found.position).count();
    Err(LineError {
        line: found.job,
        span: spans[found.job][index].clone(),
        title: found.problem.title,
        help: found.problem.help,
    })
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

/// The last token is empty.
fn tokens(text: &str) -> Vec<Token> {
    let (mut tokens, mut end) = (Vec::new(), 0);
    loop {
        let rest = text[end..].trim_start();
        let (start, first) = (text.len() - rest.len(), rest.chars().next());
        let word = &rest[..rest.len() - rest.trim_start_matches(is_in_name).len()];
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
    /// Those of the operations so far.
    spans: Vec<Range<usize>>,
}

type Parsed<T> = Result<T, LineError>;

impl Parser {
    fn peek(&self) -> &Token {
        &self.tokens[self.next]
    }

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
        let (trigger, mut steps) = (self.trigger()?, Vec::new());
        loop {
            while self.take(";") {}
            if self.is_at_end() && !steps.is_empty() {
                return Ok(Job { trigger, steps });
            }
            steps.push(self.step()?);
        }
    }

    fn trigger(&mut self) -> Parsed<Trigger> {
        let has_on = self.take("on");
        let found = (Trigger::ALL.into_iter()).find(|trigger| has_on && self.take(trigger.word()));
        let Some(trigger) = found else {
            let title = if has_on {
                format!("there is no trigger {}", quoted(&self.peek().text))
            } else {
                "a job must say what starts it, because that changes the verdict".to_owned()
            };
            return Err(self.error(
                title,
                "begin with `on request:` (one attempt), `on message:` (retried) or `on schedule:` (all workers try the same work)",
            ));
        };
        if !self.take(":") {
            let help = format!("write `on {}:`", trigger.word());
            return Err(self.error("a `:` is missing", help));
        }
        Ok(trigger)
    }

    fn step(&mut self) -> Parsed<Step> {
        let mut operations = Vec::new();
        while operations.is_empty() || self.take("and") {
            let start = self.peek().span.start;
            operations.push(self.operation(operations.last())?);
            self.spans.push(start..self.tokens[self.next - 1].span.end);
        }
        let step = Step { operations };
        if self.is_at_end() || self.peek().starts_line || self.peek().text == ";" {
            return Ok(step);
        }
        let last = &step.operations[step.operations.len() - 1];
        let help = match last {
            _ if self.is_at_step()
                || self.peek().text == ","
                || last.rows().any(|row| is_verb(row)) =>
            {
                "separate the steps with `;`"
            }
            _ if self.peek().text == "." => "leave it out",
            Operation::Read { .. } => {
                "the step is `read a, b`, and then `from replica` or `with token`"
            }
            Operation::Write { .. } => {
                "the step is `write a, b`, and then `if unchanged` or `with token`"
            }
            Operation::Call { .. } => {
                "the step is `call NAME`, and then `with key`; a name is one word"
            }
            Operation::Lock { .. } | Operation::Unlock { .. } => {
                "each key is one word and has its own step, as in `lock a; lock b`"
            }
            _ => "end the step with `;`",
        };
        let title = format!("{} cannot follow `{last}`", quoted(&self.peek().text));
        Err(self.error(title, help))
    }

    fn operation(&mut self, joined: Option<&Operation>) -> Parsed<Operation> {
        let Some(form) = FORMS.iter().find(|form| self.take(form.verb)) else {
            return Err(self.unknown_step(joined));
        };
        Ok(match form.verb {
            "lock" => Operation::Lock { key: self.key()? },
            "unlock" => Operation::Unlock { key: self.key()? },
            "read" => {
                let (rows, has_token) = (self.rows(form)?, self.clause("with", "token")?);
                Operation::Read {
                    rows,
                    from_replica: self.clause("from", "replica")?,
                    with_token: has_token || self.clause("with", "token")?,
                }
            }
            "write" => {
                let (rows, has_token) = (self.rows(form)?, self.clause("with", "token")?);
                Operation::Write {
                    rows,
                    if_unchanged: self.clause("if", "unchanged")?,
                    with_token: has_token || self.clause("with", "token")?,
                }
            }
            "call" | "publish" => Operation::Call {
                verb: form.verb,
                receiver: self.name(form.usage)?,
                with_key: self.clause("with", "key")?,
            },
            "skip" => self.rest_of(Operation::SkipIfDone)?,
            "mark" => self.rest_of(Operation::MarkDone)?,
            "fill" => self.rest_of(Operation::FillCache)?,
            "delete" => self.rest_of(Operation::DeleteCache)?,
            _ => Operation::Claim,
        })
    }

    fn unknown_step(&self, joined: Option<&Operation>) -> LineError {
        let word = self.peek().text.as_str();
        let verb = nearest(word, FORMS.iter().map(|form| form.verb));
        let is_synonym = |form: &&Form| form.synonyms.contains(&word);
        let is_near = |form: &&Form| verb == Some(form.verb);
        let meant = (FORMS.iter().find(is_synonym)).or_else(|| FORMS.iter().find(is_near));
        let help = match meant {
            _ if word == "on" => {
                "give each job its own `--job`, or its own entry in `jobs`".to_owned()
            }
            Some(form) => format!("did you mean `{}`?", form.usage),
            None if joined.is_some_and(|operation| operation.rows().next().is_some()) => {
                "separate rows with commas, as in `write a, b`".to_owned()
            }
            None => {
                let all = Vec::from_iter(FORMS.iter().map(|form| format!("`{}`", form.usage)));
                format!("the steps are {}", all.join(", "))
            }
        };
        if self.is_at_end() {
            self.error("a step is missing", help)
        } else {
            self.error(format!("there is no step {}", quoted(word)), help)
        }
    }

    /// The words after the first, of an operation that has no name in it.
    fn rest_of(&mut self, operation: Operation) -> Parsed<Operation> {
        let usage = operation.to_string();
        if usage.split(' ').skip(1).all(|word| self.take(word)) {
            return Ok(operation);
        }
        let other = match operation {
            Operation::DeleteCache => "; to delete a row, write `write ROW`",
            _ => "",
        };
        Err(self.error(
            "the step has other words",
            format!("write `{usage}`{other}"),
        ))
    }

    fn clause(&mut self, first: &str, second: &str) -> Parsed<bool> {
        let is_there = self.take(first);
        if is_there && !self.take(second) {
            let title = format!("in this step, only `{second}` can follow `{first}`");
            return Err(self.error(title, format!("write `{first} {second}`")));
        }
        Ok(is_there)
    }

    fn is_at_name(&self) -> bool {
        let word = self.peek().text.as_str();
        word.starts_with(is_in_name) && word != "." && !RESERVED.contains(&word)
    }

    /// A step that follows without `;` is no key, unless it stands there alone.
    fn key(&mut self) -> Parsed<String> {
        let is_step = self.is_at_step() && {
            let after = &self.tokens[self.next + 1];
            self.peek().starts_line || !after.starts_line && after.text.starts_with(is_in_name)
        };
        if is_step || !self.is_at_name() {
            return Ok(String::new());
        }
        self.name("lock KEY")
    }

    fn name(&mut self, usage: &str) -> Parsed<String> {
        if !self.is_at_name() {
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
        let mut rows = Vec::new();
        while rows.is_empty() || self.take(",") {
            if self.peek().text == "cache" {
                let help = "its steps are `fill cache` and `delete cache`; its readers need none";
                return Err(self.error("the cache is no row", help));
            }
            rows.push(self.name(form.usage)?);
        }
        Ok(rows)
    }
}
