//! Recursive-descent parser for statements and blocks, with error recovery at each line.

use super::block::{Tree, label_body_indent, trees};
use super::cursor::{Cursor, MAX_DEPTH, ParseResult};
use super::expr::{at, into_call};
use super::increment::{self, Increment};
use super::lookahead::begins_with_keyword;
use super::reserved::STATEMENTS;
use super::token::{Lexeme, Line, Token};
use crate::syntax::ast::{
    Basis, Binder, Block, DOUBLING, Expr, Formula, Guard, MaxWait, Span, Spanned, SpannedExpr, Stmt,
};
use crate::syntax::diagnostic::Diagnostic;
use crate::syntax::hints;

pub(super) struct Parser {
    pub(super) errors: Vec<Diagnostic>,
    /// Errors whose help needs all declarations.
    pub(super) increments: Vec<Increment>,
    depth: usize,
    /// The lines of the statement just parsed that end in `indefinitely`.
    marked: Vec<Spanned<Formula>>,
}

impl Parser {
    pub(super) fn new() -> Parser {
        Parser {
            errors: Vec::new(),
            increments: Vec::new(),
            depth: 0,
            marked: Vec::new(),
        }
    }

    pub(super) fn block(&mut self, lines: &[Line]) -> Block {
        let trees = trees(lines, &mut self.errors);
        self.statements(&trees)
    }

    fn statements(&mut self, trees: &[Tree<'_>]) -> Block {
        let mut block = Block::new();
        let mut next = 0;
        while next < trees.len() {
            let (statement, used) = self.statement(&trees[next..]);
            block.extend(self.marked.drain(..).map(|Spanned { node, span: line }| {
                let mark = Expr::Formula(Box::new(node));
                at(Stmt::Do(at(mark, line.clone())), line)
            }));
            block.extend(statement);
            next += used;
        }
        block
    }

    /// Parses one statement. Also returns the trees consumed, including `else`, `or` and
    /// `otherwise`.
    fn statement(&mut self, trees: &[Tree<'_>]) -> (Option<Spanned<Stmt>>, usize) {
        let tree = &trees[0];
        if self.depth >= MAX_DEPTH {
            let span = tree.lexemes[0].span.clone();
            let title = format!("blocks that are more than {MAX_DEPTH} levels deep");
            self.errors.push(
                Diagnostic::new(span, title, "too deep")
                    .help(["move part of it into a procedure".to_string()]),
            );
            return (None, 1);
        }
        self.depth += 1;
        let found = self.statement_here(trees);
        self.depth -= 1;
        found
    }

    fn statement_here(&mut self, trees: &[Tree<'_>]) -> (Option<Spanned<Stmt>>, usize) {
        let tree = &trees[0];
        if let Some(label) = self.label(tree) {
            return (Some(label), 1);
        }
        let mut line = Cursor::new(tree.lexemes);
        let start = line.start();
        match self.compound(&mut line, trees) {
            Ok(Some((statement, used))) => {
                let span = line.since(start);
                return (Some(at(statement, span)), used);
            }
            Ok(None) => {}
            Err(error) => {
                self.errors.push(error);
                return self.invalid(start..start, trees);
            }
        }
        if let Some(increment) = increment::find(tree.lexemes) {
            self.increments.push(increment);
            return self.invalid(line.since(start), trees);
        }
        let statement = line.simple().and_then(|statement| {
            self.marked.extend(line.take_indefinitely()?);
            line.end()?;
            Ok(statement)
        });
        let span = line.since(start);
        match statement {
            Ok(statement) => {
                self.reject_block(tree);
                (Some(at(statement, span)), 1)
            }
            Err(error) => {
                self.errors.push(error);
                self.invalid(span, trees)
            }
        }
    }

    /// Stands in for an invalid statement. Still checks its block for errors, and the branches that follow it, which
    /// probably belong to it.
    fn invalid(&mut self, span: Span, trees: &[Tree<'_>]) -> (Option<Spanned<Stmt>>, usize) {
        self.block(trees[0].below);
        let branches = trees[1..].iter().take_while(|tree| {
            let word = Cursor::new(tree.lexemes).peek_word();
            matches!(word, Some("else" | "or" | "otherwise"))
        });
        let used = 1 + branches.map(|tree| self.block(tree.below)).count();
        (Some(at(Stmt::Error, span)), used)
    }

    /// Reports a block under a statement that takes none.
    fn reject_block(&mut self, tree: &Tree<'_>) {
        if let Some(line) = tree.below.first() {
            let span = line.lexemes[0].span.clone();
            self.errors.push(
                Diagnostic::new(span, "unexpected indentation", "")
                    .note("`if`, `loop`, `repeat`, `either`, `for each` and labels take blocks"),
            );
            self.block(tree.below);
        }
    }

    fn label(&mut self, tree: &Tree<'_>) -> Option<Spanned<Stmt>> {
        let (Some(Token::Word(_)), Some(Token::Symbol(":"))) =
            (token(tree.lexemes, 0), token(tree.lexemes, 1))
        else {
            return None;
        };
        let mut line = Cursor::new(tree.lexemes);
        let start = line.start();
        let name = match line.name("a label") {
            Ok(name) => name,
            Err(mut error) => {
                if matches!(
                    line.peek_word(),
                    Some("loop" | "either" | "or" | "else" | "otherwise")
                ) {
                    error.help = vec!["leave out the colon".to_string()];
                }
                self.errors.push(error);
                Spanned {
                    node: String::new(),
                    span: line.here(),
                }
            }
        };
        let rest = &tree.lexemes[2..];
        let lines: Vec<Line> = match rest.first() {
            Some(_) => {
                let head = Line {
                    indent: label_body_indent(tree.indent, tree.lexemes, tree.below),
                    has_tabs: false,
                    lexemes: rest.to_vec(),
                };
                std::iter::once(head)
                    .chain(tree.below.iter().cloned())
                    .collect()
            }
            None => tree.below.to_vec(),
        };
        if lines.is_empty() {
            self.errors.push(
                Diagnostic::new(
                    name.span.clone(),
                    "a label without a statement",
                    "nothing follows",
                )
                .help(["write a statement after it, or a block below it".to_string()]),
            );
        }
        let body = self.block(&lines);
        let span = start..tree.lexemes.last().map_or(start, |lexeme| lexeme.span.end);
        Some(at(Stmt::Label { name, body }, span))
    }

    /// Parses a statement with a block; also returns the trees consumed.
    fn compound(
        &mut self,
        line: &mut Cursor<'_>,
        trees: &[Tree<'_>],
    ) -> ParseResult<Option<(Stmt, usize)>> {
        if line.take(&["if"]) {
            return self.if_(line, trees).map(Some);
        }
        if line.is_at(&["loop"]) && line.ends_after(1) {
            line.advance();
            let mark = line.take_indefinitely()?;
            let body = self.required_block(line, &trees[0], "`loop`");
            self.marked.extend(mark);
            return Ok(Some((Stmt::Loop(body), 1)));
        }
        if line.is_at(&["repeat"]) && !matches!(line.ahead(1), Some(Token::Symbol("="))) {
            line.advance();
            return self.repeat(line, trees).map(Some);
        }
        if line.is_at(&["either"]) && line.ahead(1).is_none() {
            line.advance();
            return Ok(Some(self.either(line, trees)));
        }
        if line.take(&["for", "each"]) {
            let name = line.name("a loop variable")?;
            line.expect(&["in"])?;
            let over = line.domain()?;
            line.end()?;
            let body = self.required_block(line, &trees[0], "`for each`");
            return Ok(Some((
                Stmt::ForEach {
                    binder: Binder { name, over },
                    body,
                },
                1,
            )));
        }
        for (word, of) in [
            ("else", "`if`"),
            ("or", "`either`"),
            ("otherwise", "`repeat`"),
        ] {
            if line.is_at(&[word]) {
                let title = format!("`{word}` without {of}");
                let label = format!("no preceding {of} at this indentation");
                return Err(Diagnostic::new(line.here(), title, label));
            }
        }
        Ok(None)
    }

    fn required_block(&mut self, line: &Cursor<'_>, tree: &Tree<'_>, of: &str) -> Block {
        if tree.below.is_empty() {
            let title = format!("{of} without a block");
            self.errors.push(
                Diagnostic::new(line.here(), title, "expected an indented block")
                    .help(["indent its body by two spaces".to_string()]),
            );
        }
        self.block(tree.below)
    }

    fn if_(&mut self, line: &mut Cursor<'_>, trees: &[Tree<'_>]) -> ParseResult<(Stmt, usize)> {
        let condition = line.or()?;
        let mut marked = Vec::from_iter(line.take_indefinitely()?);
        line.end()?;
        let mut arms = vec![(condition, self.required_block(line, &trees[0], "`if`"))];
        let mut otherwise = None;
        let mut used = 1;
        while let Some(tree) = trees.get(used) {
            let mut next = Cursor::new(tree.lexemes);
            if otherwise.is_some() || !next.take(&["else"]) {
                break;
            }
            used += 1;
            if next.take(&["if"]) {
                let condition = next.or().and_then(|condition| {
                    marked.extend(next.take_indefinitely()?);
                    Ok(condition)
                });
                match condition.and_then(|condition| next.end().map(|()| condition)) {
                    Ok(condition) => {
                        arms.push((condition, self.required_block(&next, tree, "`else if`")));
                    }
                    Err(error) => {
                        self.errors.push(error);
                        self.block(tree.below);
                    }
                }
            } else {
                if let Err(error) = next.end() {
                    self.errors.push(error);
                }
                otherwise = Some(self.required_block(&next, tree, "`else`"));
            }
        }
        self.marked.extend(marked);
        Ok((Stmt::If { arms, otherwise }, used))
    }

    fn repeat(&mut self, line: &mut Cursor<'_>, trees: &[Tree<'_>]) -> ParseResult<(Stmt, usize)> {
        let times = line.sum()?;
        line.end()?;
        let body = self.required_block(line, &trees[0], "`repeat`");
        let mut used = 1;
        let mut otherwise = None;
        if let Some(tree) = trees.get(1) {
            let mut next = Cursor::new(tree.lexemes);
            if next.take(&["otherwise"]) {
                if let Err(error) = next.end() {
                    self.errors.push(error);
                }
                otherwise = Some(self.required_block(&next, tree, "`otherwise`"));
                used = 2;
            }
        }
        Ok((
            Stmt::Repeat {
                times,
                body,
                otherwise,
            },
            used,
        ))
    }

    fn either(&mut self, line: &Cursor<'_>, trees: &[Tree<'_>]) -> (Stmt, usize) {
        let mut branches = vec![self.required_block(line, &trees[0], "`either`")];
        let mut used = 1;
        while let Some(tree) = trees.get(used) {
            let mut next = Cursor::new(tree.lexemes);
            if !next.take(&["or"]) {
                break;
            }
            self.errors.extend(next.end().err());
            branches.push(self.required_block(&next, tree, "`or`"));
            used += 1;
        }
        if branches.len() == 1 {
            let title = "`either` without `or`";
            self.errors.push(Diagnostic::new(
                line.here(),
                title,
                "there is nothing to choose",
            ));
        }
        (Stmt::Either(branches), used)
    }
}

fn token(lexemes: &[Lexeme], at: usize) -> Option<&Token> {
    lexemes.get(at).map(|lexeme| &lexeme.token)
}

impl Cursor<'_> {
    fn simple(&mut self) -> ParseResult<Stmt> {
        if let Some(assertion) = self.assertion()? {
            return Ok(assertion);
        }
        if let Some(statement) = self.by_keyword()? {
            return Ok(statement);
        }
        self.assignment_or_call()
    }

    fn by_keyword(&mut self) -> ParseResult<Option<Stmt>> {
        if !begins_with_keyword(self.rest()) {
            return Ok(None);
        }
        let statement = match self.peek_word() {
            Some("refuse") => {
                self.advance();
                Stmt::Refuse(self.guard()?)
            }
            Some("no") if self.word_ahead(1) == Some("answer") => {
                self.expect(&["no", "answer"])?;
                Stmt::NoAnswer(self.guard()?)
            }
            Some("return") => {
                self.advance();
                Stmt::Return(self.list_to_end()?)
            }
            Some("raise") => {
                self.advance();
                Stmt::Raise(self.place()?)
            }
            Some("start") => self.start_()?,
            Some("stop") => {
                self.advance();
                Stmt::Stop(self.optional_place()?)
            }
            Some("push") => self.push()?,
            Some("remove") => {
                self.advance();
                let value = self.sum_without_call()?;
                self.expect(&["from"])?;
                Stmt::Remove {
                    value,
                    from: self.place()?,
                }
            }
            Some("read") => {
                self.advance();
                Stmt::Read(self.place()?)
            }
            Some("write") => {
                self.advance();
                let data = self.place()?;
                Stmt::Write {
                    data,
                    basis: self.basis()?,
                }
            }
            Some("revoke") => {
                self.advance();
                Stmt::Revoke(self.place()?)
            }
            Some("send") => {
                self.advance();
                Stmt::Send(self.call()?)
            }
            Some("retry") => self.retry()?,
            Some("notify") => self.notify()?,
            Some("await") => self.await_(Vec::new())?,
            Some("break") => {
                self.advance();
                Stmt::Break
            }
            Some("continue") => {
                self.advance();
                Stmt::Continue
            }
            Some("go") => {
                self.expect(&["go", "to"])?;
                Stmt::GoTo(self.name("a label")?)
            }
            Some("wait") => self.wait()?,
            Some("want") => {
                self.advance();
                Stmt::Want(self.optional_place()?)
            }
            Some("drop") => {
                self.advance();
                Stmt::Drop(self.optional_place()?)
            }
            Some("hold") => self.hold()?,
            // Alone, the word is parsed as a call, since a procedure may have that name.
            Some("under") if !self.ends_after(1) => {
                let start = self.start();
                let mut call = into_call(at(Expr::Name("under".into()), self.here()))?;
                self.advance();
                call.args.push(self.place()?);
                Stmt::Do(at(Expr::Call(Box::new(call)), self.since(start)))
            }
            Some("serve") => {
                self.advance();
                Stmt::Serve(self.place()?)
            }
            Some("effect") => {
                self.advance();
                let name = self.name("the name of the effect")?;
                let job = if self.take(&["for"]) {
                    Some(self.or()?)
                } else {
                    None
                };
                Stmt::Effect { name, job }
            }
            _ => return Ok(None),
        };
        Ok(Some(statement))
    }

    fn guard(&mut self) -> ParseResult<Guard> {
        if self.is_at_end() {
            Ok(Guard::Always)
        } else if self.take(&["if"]) {
            Ok(Guard::If(self.or()?))
        } else if self.take(&["unless"]) {
            Ok(Guard::Unless(self.or()?))
        } else if self.take(&["while"]) {
            Ok(Guard::While(self.or()?))
        } else {
            Err(self.unexpected("`if`, `unless`, `while`, or the end of the line"))
        }
    }

    fn list_to_end(&mut self) -> ParseResult<Vec<SpannedExpr>> {
        let mut values = Vec::new();
        while !self.is_at_end() {
            values.push(self.expr()?);
            if !self.eat_symbol(",") {
                break;
            }
        }
        Ok(values)
    }

    fn start_(&mut self) -> ParseResult<Stmt> {
        self.advance();
        let place = self.place()?;
        if self.take(&["for"]) {
            return Ok(Stmt::StartTimer {
                timer: place,
                length: self.sum()?,
            });
        }
        match place.node {
            Expr::Name(name) => Ok(Stmt::StartThread(Spanned {
                node: name,
                span: place.span,
            })),
            _ => Err(self.unexpected("`for` and how long the timer runs")),
        }
    }

    /// An operand before `to` or `from`, which must not parse as call clauses.
    fn sum_without_call(&mut self) -> ParseResult<SpannedExpr> {
        self.with_before_clause(true, Cursor::place)
    }

    fn optional_place(&mut self) -> ParseResult<Option<SpannedExpr>> {
        if self.is_at_end() {
            Ok(None)
        } else {
            Ok(Some(self.place()?))
        }
    }

    fn basis(&mut self) -> ParseResult<Basis> {
        if self.take(&["blind"]) {
            Ok(Basis::Blind)
        } else if self.take(&["from"]) {
            Ok(Basis::Copy(self.place()?))
        } else {
            Ok(Basis::LastRead)
        }
    }

    fn retry(&mut self) -> ParseResult<Stmt> {
        self.advance();
        let mut targets = Vec::new();
        if self.has_symbol("=") {
            targets = self.targets()?;
            self.expect_symbol("=")?;
        }
        let call = into_call(self.or()?)?;
        if self.take(&["every"]) {
            let interval = self.interval()?;
            return Ok(Stmt::RetryEvery {
                targets,
                call,
                interval,
            });
        }
        Ok(Stmt::Retry { targets, call })
    }

    /// `200ms`, or `1s doubling to 16s`.
    fn interval(&mut self) -> ParseResult<SpannedExpr> {
        let first = self.expr()?;
        if !self.take(&["doubling"]) {
            return Ok(first);
        }
        self.expect(&["to"])?;
        let cap = self.expr()?;
        let span = first.span.start..cap.span.end;
        let mut call = into_call(at(Expr::Name(DOUBLING.to_string()), span.clone()))?;
        call.args = vec![first, cap];
        Ok(at(Expr::Call(Box::new(call)), span))
    }

    fn has_symbol(&self, symbol: &str) -> bool {
        self.rest()
            .iter()
            .any(|lexeme| matches!(&lexeme.token, Token::Symbol(it) if *it == symbol))
    }

    fn targets(&mut self) -> ParseResult<Vec<SpannedExpr>> {
        let mut targets = vec![self.place()?];
        while self.eat_symbol(",") {
            targets.push(self.place()?);
        }
        Ok(targets)
    }

    fn notify(&mut self) -> ParseResult<Stmt> {
        self.advance();
        let client = self.place()?;
        self.expect(&["of"])?;
        let notice = self.name("the name of a notice")?;
        let value = match self.is_at_end() || self.is_at(&["within"]) {
            true => None,
            false => Some(self.with_before_clause(true, Cursor::sum)?),
        };
        let within = if self.take(&["within"]) {
            Some(self.sum()?)
        } else {
            None
        };
        Ok(Stmt::Notify {
            client,
            notice,
            value,
            within,
        })
    }

    fn await_(&mut self, targets: Vec<SpannedExpr>) -> ParseResult<Stmt> {
        self.advance();
        let notice = self.name("the name of a notice")?;
        let within = if self.take(&["within"]) {
            Some(self.sum()?)
        } else {
            None
        };
        Ok(Stmt::Await {
            targets,
            notice,
            within,
        })
    }

    fn wait(&mut self) -> ParseResult<Stmt> {
        self.advance();
        if self.take(&["until"]) {
            return Ok(Stmt::WaitUntil(self.or()?));
        }
        if self.is_at(&["any"]) && self.ends_after(1) {
            self.advance();
            return Ok(Stmt::WaitAny);
        }
        let min = self.sum()?;
        let max = match self.eat_symbol("..") {
            false => None,
            true if self.take(&["any"]) => Some(MaxWait::Any),
            true => Some(MaxWait::Ticks(self.sum()?)),
        };
        Ok(Stmt::Wait {
            least: min,
            most: max,
        })
    }

    fn hold(&mut self) -> ParseResult<Stmt> {
        self.advance();
        let is_clause = |line: &Self| line.is_at(&["while"]) || line.is_at(&["with"]);
        let lock = match self.is_at_end() || is_clause(self) {
            true => None,
            false => Some(self.place()?),
        };
        let (mut while_, mut with) = (None, None);
        loop {
            if while_.is_none() && self.take(&["while"]) {
                while_ = Some(self.place()?);
            } else if with.is_none() && self.take(&["with"]) {
                with = Some(self.sum()?);
            } else {
                return Ok(Stmt::Hold { lock, while_, with });
            }
        }
    }

    fn assignment_or_call(&mut self) -> ParseResult<Stmt> {
        let begin = self.here();
        let first_word = self.peek_word().map(str::to_string);
        if !self.has_symbol("=") {
            let value = self.or();
            return match value {
                Ok(value) if is_call(&value) && self.ends_after(0) => Ok(Stmt::Do(value)),
                Ok(value) if self.is_at_end() => Err(Diagnostic::new(
                    value.span.clone(),
                    "this does nothing",
                    "expected a statement",
                )),
                Ok(Spanned {
                    node: Expr::Call(_) | Expr::Field(..),
                    ..
                }) => Err(self.unexpected("the end of the line")),
                Ok(_) | Err(_) => Err(self.not_a_statement(begin, first_word.as_deref())),
            };
        }
        let targets = self.targets()?;
        self.expect_symbol("=")?;
        if self.is_at(&["await"]) {
            return self.await_(targets);
        }
        if self.take(&["copy", "of"]) {
            return self.grant(targets, true);
        }
        let before = self.mark();
        let value = self.expr()?;
        if self.is_at(&["for"]) || self.is_at(&["promised"]) {
            self.rewind(before);
            return self.grant(targets, false);
        }
        Ok(Stmt::Assign { targets, value })
    }

    /// The rest of `owner = caller for ttl promised p`, after `=` or `copy of`.
    fn grant(&mut self, targets: Vec<SpannedExpr>, joins: bool) -> ParseResult<Stmt> {
        let Ok([target]) = <[SpannedExpr; 1]>::try_from(targets) else {
            return Err(self.unexpected("one lock to grant"));
        };
        let to = self.or()?;
        let (length, promised) = (self.lease_clause("for")?, self.lease_clause("promised")?);
        Ok(Stmt::Grant {
            target,
            to,
            joins,
            length,
            promised,
        })
    }

    fn lease_clause(&mut self, word: &'static str) -> ParseResult<Option<SpannedExpr>> {
        self.take(&[word]).then(|| self.sum()).transpose()
    }

    fn push(&mut self) -> ParseResult<Stmt> {
        self.advance();
        let joins = self.take(&["copy", "of"]);
        let value = self.sum_without_call()?;
        self.expect(&["to"])?;
        let target = self.place()?;
        let (length, promised) = (self.lease_clause("for")?, self.lease_clause("promised")?);
        Ok(match joins || length.is_some() || promised.is_some() {
            true => Stmt::Grant {
                target: Spanned {
                    span: target.span.clone(),
                    node: Expr::Index(Box::new(target), Box::new(value.clone())),
                },
                to: value,
                joins,
                length,
                promised,
            },
            false => Stmt::Push { value, to: target },
        })
    }

    fn not_a_statement(&self, span: std::ops::Range<usize>, word: Option<&str>) -> Diagnostic {
        let title = match word {
            Some(word) => format!("invalid statement starting with `{word}`"),
            None => "invalid statement".to_string(),
        };
        let near = word.and_then(|word| nearest(word, &STATEMENTS));
        let near = near.map(|near| format!("did you mean `{near}`?"));
        let foreign = word.and_then(hints::instead_of).map(str::to_string);
        Diagnostic::new(span, title, "not understood")
            .note("a line is a statement (refuse, return, write, wait, hold, …), an assignment, or a call")
            .help(foreign.or(near))
    }
}

fn is_call(value: &SpannedExpr) -> bool {
    matches!(value.node, Expr::Call(_) | Expr::Name(_) | Expr::Field(..))
}

fn nearest<'a>(written: &str, words: &[&'a str]) -> Option<&'a str> {
    let distance = |word: &&&str| strsim::damerau_levenshtein(written, word);
    let near = words.iter().min_by_key(distance)?;
    (distance(&near) <= 2 && written.len() > 2).then_some(*near)
}
