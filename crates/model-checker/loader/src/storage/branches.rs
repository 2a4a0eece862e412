//! Evaluates the conditions `if storage is …` and `if work is unbounded` before names are resolved.
//!
//! That is necessary because each storage has different operations, and unbounded work does not have a parameter. The library has
//! further conditions of this kind: for its [`Answers`], for the keys `unlock` and `only-fault`, and for the proof for unique
//! tokens.

use fencepost_language::syntax::ast::{BinaryOp, Block, Code, Expr, Item, Name, Stmt};

use super::kinds::Storage;

/// The word for the model's own store.
const OWN: &str = "own";

/// The settings that decide the conditions.
#[derive(Clone, Copy)]
pub(crate) struct Chosen {
    pub storage: Option<Storage>,
    pub has_unbounded_work: bool,
    pub unlocks_early: bool,
    pub has_slow_start_up: bool,
    pub assumes_unique_tokens: bool,
    /// What the storage's operations return. It is present only for code of the library.
    pub library: Option<Answers>,
}

/// What the operations of a storage answer.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Answers {
    /// A write answers yes or no.
    Plain,
    /// A write returns the new version.
    WithVersion,
    /// A write answers yes or no, and the client sends the id of its job, because an earlier write may have got no response.
    WithJob,
    /// The client sends the id of its job, as with `WithJob`, and the store also recognises jobs that are older than the last job.
    WithAllJobs,
}

impl Answers {
    fn has_job_ids(self) -> bool {
        matches!(self, Answers::WithJob | Answers::WithAllJobs)
    }
}

impl Chosen {
    /// Whether the library uses its variable, argument or procedure of this name.
    fn uses(self, name: &str) -> bool {
        self.library.is_none_or(|answers| match name {
            "job-id" | "last-job" | "finish-storage-job" => answers.has_job_ids(),
            "previous-job" | "job-series" | "last-series" => answers == Answers::WithAllJobs,
            "reader" => self.assumes_unique_tokens,
            "awaits-storage" => self.has_slow_start_up,
            _ => true,
        })
    }
}

/// Keeps only the branches that apply, and the declarations that they use. The library's code begins
/// at `library_start`.
pub(crate) fn select(code: &mut Code, chosen: Chosen, library_start: usize) {
    let is_used = |name: &Name| name.span.start < library_start || chosen.uses(&name.node);
    code.items
        .retain(|item| !matches!(&item.node, Item::Procedure { name, .. } if !is_used(name)));
    for item in &mut code.items {
        match &mut item.node {
            Item::State { fields, .. } => fields.retain(|field| is_used(&field.name)),
            Item::Operation { params, .. } => params.retain(|param| is_used(&param.name)),
            _ => {}
        }
        if let Item::Thread { body, .. }
        | Item::Procedure { body, .. }
        | Item::Operation { body, .. } = &mut item.node
        {
            select_in(body, chosen);
        }
    }
}

fn select_in(block: &mut Block, chosen: Chosen) {
    for mut statement in std::mem::take(block) {
        for inner in blocks(&mut statement.node) {
            select_in(inner, chosen);
        }
        if let Stmt::If { arms, otherwise } = &mut statement.node {
            for (condition, body) in std::mem::take(arms) {
                match decide(&condition.node, chosen) {
                    None => arms.push((condition, body)),
                    Some(false) => {}
                    Some(true) => {
                        *otherwise = Some(body);
                        break;
                    }
                }
            }
            if arms.is_empty() {
                block.extend(otherwise.take().unwrap_or_default());
                continue;
            }
        }
        block.push(statement);
    }
}

fn blocks(statement: &mut Stmt) -> Vec<&mut Block> {
    match statement {
        Stmt::Label { body, .. } | Stmt::Loop(body) | Stmt::ForEach { body, .. } => vec![body],
        Stmt::If { arms, otherwise } => arms
            .iter_mut()
            .map(|(_, body)| body)
            .chain(otherwise)
            .collect(),
        Stmt::Repeat {
            body, otherwise, ..
        } => [body].into_iter().chain(otherwise).collect(),
        Stmt::Either(bodies) => bodies.iter_mut().collect(),
        _ => Vec::new(),
    }
}

/// Evaluates one of the special conditions. Returns `None` for any other condition. That includes a condition with a misspelt
/// storage, which the resolver rejects later.
fn decide(condition: &Expr, chosen: Chosen) -> Option<bool> {
    let Expr::Binary(left, operator, right) = condition else {
        return None;
    };
    let (Expr::Name(name), Expr::Name(word)) = (&left.node, &right.node) else {
        return None;
    };
    let is_known = word == OWN || Storage::ALL.iter().any(|known| known.name() == word);
    let is_equal = match name.as_str() {
        "storage" if is_known => word == chosen.storage.map_or(OWN, Storage::name),
        "work" if word == "unbounded" => chosen.has_unbounded_work,
        "answer" if word == "certain" => !chosen.library?.has_job_ids(),
        "job-record" if word == "whole" => chosen.library? == Answers::WithAllJobs,
        "start-up" if word == "slow" => chosen.library.map(|_| chosen.has_slow_start_up)?,
        "storage-unlock" if word == "early" => chosen.library.map(|_| chosen.unlocks_early)?,
        "tokens" if word == "assumed-unique" => {
            chosen.library.map(|_| chosen.assumes_unique_tokens)?
        }
        "result" if word == "wanted" => chosen.library? == Answers::WithVersion,
        _ => return None,
    };
    match operator.node {
        BinaryOp::Is => Some(is_equal),
        BinaryOp::IsNot => Some(!is_equal),
        _ => None,
    }
}
