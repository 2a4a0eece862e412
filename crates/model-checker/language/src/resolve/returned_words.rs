//! Finds the types of the words that operations return, as in `return busy`.
//!
//! Words that a declared choice contains have that type. All others of a service form one new choice, so that a caller
//! can keep the answers of several operations in one variable.
//!
//! A *choice* is an enumeration type, such as `waiting or done`, and its values are called *words*. An operation can return several
//! values, as in `return busy, none`, and the words are collected separately for each *position* in that list.

use std::collections::BTreeSet;

use super::diagnostics::Diagnostics;
use super::env::{self, Env};
use super::lower::{Context, Lower, Typed};
use crate::program::Type;
use crate::syntax::ast::{Block, Expr, SpannedExpr, Stmt};
use crate::syntax::limits;
use crate::syntax::parse::token::{self, Token};

/// Literals of other programming languages. They do not become new words, so that they get an error with the right spelling.
const FOREIGN_VALUES: [&str; 5] = ["true", "false", "null", "nil", "undefined"];

/// The names in an operation and the procedures that it calls.
#[derive(Default)]
struct Names<'p> {
    /// The names that are returned, grouped by their position in the response.
    returned: Vec<Vec<&'p str>>,
    /// The locals, arguments and loop variables.
    bound: BTreeSet<&'p str>,
    /// The procedures that have been visited already.
    procedures: BTreeSet<&'p str>,
}

/// What an operation returns at one position.
struct Returned<'p> {
    words: Vec<&'p str>,
    /// A declared choice that has all the words.
    declared: Option<Type>,
}

/// Sets [`words`](env::OperationEnv::words) for the operations of a service.
pub(super) fn declare(env: &mut Env<'_>, service: usize, report: &mut Diagnostics) {
    let operations = 0..env.services[service].operations.len();
    let returned: Vec<_> = operations.map(|it| returned(env, service, it)).collect();
    let mut new_words: Vec<String> = Vec::new();
    for it in returned.iter().flatten().filter(|it| it.declared.is_none()) {
        // A single word that no caller knows is more likely a misspelt variable.
        if it.words.len() > 1 || it.words.iter().any(|word| is_tested(env, word)) {
            let new = it.words.iter().map(ToString::to_string);
            let new: Vec<_> = new.filter(|it| !new_words.contains(it)).collect();
            new_words.extend(new);
        }
    }
    let service = &mut env.services[service];
    report.source = Some(service.text.source);
    let new_choice = Type::Choice {
        words: new_words.clone(),
        optional: false,
    };
    for (operation, returned) in service.operations.iter_mut().zip(returned) {
        report.within(limits::WORDS, new_words.len(), &operation.name.span);
        let choice = |it: Returned<'_>| match it.declared {
            _ if it.words.is_empty() => None,
            None => has_all(&new_choice, &it.words).then(|| new_choice.clone()),
            declared => declared,
        };
        operation.words = returned.into_iter().map(choice).collect();
    }
}

fn returned<'p>(env: &Env<'p>, service: usize, operation: usize) -> Vec<Returned<'p>> {
    let scope = &env.services[service];
    let operation = &scope.operations[operation];
    let mut names = Names::default();
    names.add_block(env, service, operation.body);
    let variable = |name: &str| {
        let mut variables = operation.params.iter().chain(env.fields(service));
        variables.find(|it| it.name == name)
    };
    let is_word = |name: &&str| {
        variable(name).is_none()
            && !names.bound.contains(name)
            && !scope.text.parameters.iter().any(|it| it.name == *name)
    };
    let at_position = |returned: &Vec<&'p str>| {
        let words: Vec<_> = returned.iter().copied().filter(is_word).collect();
        let mut beside = returned.iter().filter_map(|it| Some(&variable(it)?.ty));
        let declared = beside.find(|it| has_all(it, &words)).cloned();
        let declared = declared.or_else(|| choice_with(env, &words));
        let is_meant = |it: &&str| declared.is_some() || !FOREIGN_VALUES.contains(it);
        let words = words.into_iter().filter(is_meant).collect();
        Returned { words, declared }
    };
    names.returned.iter().map(at_position).collect()
}

/// The first choice of a variable, field or argument that has all these words.
pub(super) fn choice_with(env: &Env<'_>, words: &[&str]) -> Option<Type> {
    let variables = env::declared(env).into_iter().map(|it| it.2);
    let operations = env.services.iter().flat_map(|it| &it.operations);
    let mut all = variables.chain(operations.flat_map(|it| &it.params));
    all.find_map(|it| part_with(&it.ty, words)).cloned()
}

fn part_with<'t>(ty: &'t Type, words: &[&str]) -> Option<&'t Type> {
    match ty {
        Type::Queue(member, _) | Type::Set(member, _) | Type::Table(_, member) => {
            part_with(member, words)
        }
        Type::Record(fields) => fields.iter().find_map(|it| part_with(&it.1, words)),
        _ => has_all(ty, words).then_some(ty),
    }
}

fn has_all(ty: &Type, wanted: &[&str]) -> bool {
    matches!(ty, Type::Choice { words, .. }
        if  wanted.iter().all(|word| words.iter().any(|it| it == word)))
}

/// Whether some client has `is WORD` or `is not WORD`.
fn is_tested(env: &Env<'_>, word: &str) -> bool {
    let [is, not, word] = ["is", "not", word].map(|it| Token::Word(it.to_string()));
    let clients = env.decl.clients.iter();
    let sources = clients.filter_map(|it| env.decl.sources.get(usize::from(it.source)));
    let mut lines = sources.flat_map(|it| token::lines(&it.text).0);
    lines.any(|line| {
        let tokens = line.lexemes.iter().map(|it| &it.token);
        let tokens: Vec<_> = tokens.filter(|it| **it != not).collect();
        tokens.windows(2).any(|it| it == [&is, &word])
    })
}

impl<'p> Names<'p> {
    fn add_block(&mut self, env: &Env<'p>, service: usize, block: &'p Block) {
        let mut blocks = vec![block.iter()];
        while let Some(rest) = blocks.last_mut() {
            let Some(statement) = rest.next() else {
                blocks.pop();
                continue;
            };
            let nested = self.add_statement(env, service, &statement.node);
            blocks.extend(nested.into_iter().rev().map(|it| it.iter()));
        }
    }

    /// Returns the blocks that the statement runs.
    fn add_statement(
        &mut self,
        env: &Env<'p>,
        service: usize,
        statement: &'p Stmt,
    ) -> Vec<&'p Block> {
        match statement {
            Stmt::Return(values) => {
                let count = self.returned.len().max(values.len());
                self.returned.resize(count, Vec::new());
                for (names, value) in self.returned.iter_mut().zip(values) {
                    add_names(value, names);
                }
            }
            Stmt::Assign { targets, .. } => self.bound.extend(targets.iter().filter_map(as_name)),
            Stmt::Do(call) => {
                let name = match &call.node {
                    Expr::Call(call) => Some(call.operation.node.as_str()),
                    _ => as_name(call),
                };
                let procedures = &env.services[service].text.procedures;
                if let Some(procedure) = name.and_then(|it| procedures.get(it))
                    && self.procedures.insert(&procedure.name.node)
                {
                    let arguments = procedure.params.iter().map(|it| it.name.node.as_str());
                    self.bound.extend(arguments);
                    return vec![procedure.body];
                }
            }
            Stmt::ForEach { binder, body } => {
                self.bound.insert(&binder.name.node);
                return vec![body];
            }
            Stmt::If { arms, otherwise } => {
                return arms.iter().map(|it| &it.1).chain(otherwise).collect();
            }
            Stmt::Repeat {
                body, otherwise, ..
            } => return [body].into_iter().chain(otherwise).collect(),
            Stmt::Either(blocks) => return blocks.iter().collect(),
            Stmt::Loop(body) => return vec![body],
            _ => {}
        }
        Vec::new()
    }
}

/// Returns the name that the expression consists of. Durations and fractions are parsed as names too, so names that begin with a
/// digit are excluded.
fn as_name(expr: &SpannedExpr) -> Option<&str> {
    match &expr.node {
        Expr::Name(name) if !name.starts_with(|it: char| it.is_ascii_digit()) => Some(name),
        _ => None,
    }
}

/// Adds the names that can be the value of an expression.
fn add_names<'p>(value: &'p SpannedExpr, names: &mut Vec<&'p str>) {
    match &value.node {
        Expr::Choose(yes, _, no) => {
            add_names(yes, names);
            add_names(no, names);
        }
        _ => names.extend(as_name(value).filter(|it| !names.contains(it))),
    }
}

impl Lower<'_, '_> {
    /// Lowers the operand of `return` at a position.
    pub(super) fn returned_value(&mut self, position: usize, value: &SpannedExpr) -> Typed {
        let Context::Operation(service, operation) = self.context else {
            return self.expr(value, None);
        };
        let words = &self.env.services[service].operations[operation].words;
        let choice = words.get(position).cloned().flatten();
        match as_name(value) {
            Some(name) if choice.is_none() && self.lookup(name).is_none() => {
                self.unknown_name(name, value, None).note(format!(
                    "if you mean to return this word itself, the operation must also return \
                     another word, or a caller must test `is {name}`"
                ));
                Typed::unknown()
            }
            _ => self.expr(value, choice.as_ref()),
        }
    }
}
