//! The views must cover every state of real clients, and never hide a violation.

mod catalogue;
mod hidden;
mod limits;
mod random;
mod scope;
mod seeded;

use std::sync::Arc;

use fencepost_language::program::Program;
use fencepost_loader::{CLIENT_COUNT, ModelFile, Override};
use fencepost_semantics::property::{CheckSet, Property};

use super::cross_check::cross_check;
use super::{Family, PROPERTIES, ViewFindings, prove};
use crate::{Fast, Limits, Task};

/// A variant of a model, with any number of clients.
struct Subject {
    file: ModelFile,
    variant: Option<String>,
    settings: Vec<Override>,
}

/// The result of [`Subject::compare`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Comparison {
    OutOfScope,
    TooManyViews,
    /// Whether the states of three and of four clients were all checked.
    Checked([bool; 2]),
}

const EXHAUSTIVE: Comparison = Comparison::Checked([true; 2]);

impl Subject {
    fn new(text: &str) -> Result<Subject, String> {
        Ok(Subject {
            file: ModelFile::parse("test.toml", text).map_err(|it| it[0].to_string())?,
            variant: None,
            settings: Vec::new(),
        })
    }

    fn with(mut self, key: &str, value: &str) -> Subject {
        self.settings.push(Override::new(key, value));
        self
    }

    fn program(&self, clients: usize) -> Option<Arc<Program>> {
        let count = Override::new(CLIENT_COUNT, &clients.to_string());
        let settings = [self.settings.clone(), vec![count]].concat();
        self.file.program(self.variant.as_deref(), &settings).ok()
    }

    /// The properties in scope that apply.
    fn properties(&self) -> CheckSet {
        let program = self.program(2);
        let applies = |it: &Property| {
            program
                .as_ref()
                .is_none_or(|program| it.not_asked(program).is_none())
        };
        PROPERTIES.into_iter().filter(applies).collect()
    }

    fn prove(&self, asked: CheckSet) -> ViewFindings {
        prove(
            &|it| self.program(it),
            asked,
            &Limits::default(),
            &Default::default(),
        )
        .unwrap()
    }

    /// What an ordinary search finds violated.
    fn violated(&self, clients: usize) -> CheckSet {
        let task = Task {
            program: self.program(clients).unwrap(),
            asked: self.properties(),
        };
        let checked = crate::check(&Fast::default(), &task, &Limits::default()).unwrap();
        checked
            .findings
            .violations
            .into_keys()
            .collect::<CheckSet>()
    }

    /// Completes the closure whatever it violates, and checks it against three and four clients.
    fn compare(&self, asked: CheckSet, views: usize, states: usize) -> Result<Comparison, String> {
        let family = Family::new(&|it| self.program(it));
        let Ok((mut closure, [three, four])) = family.and_then(|it| it.compile(asked)) else {
            return Ok(Comparison::OutOfScope);
        };
        loop {
            match closure.advance() {
                Err(_) => return Ok(Comparison::OutOfScope),
                Ok(true) if closure.views.all.len() > views => return Ok(Comparison::TooManyViews),
                Ok(true) => {}
                Ok(false) => break,
            }
        }
        let three = cross_check(&mut closure, &three, states)?;
        Ok(Comparison::Checked([
            three,
            cross_check(&mut closure, &four, states)?,
        ]))
    }
}

fn set(properties: &[Property]) -> CheckSet {
    properties.iter().copied().collect()
}
