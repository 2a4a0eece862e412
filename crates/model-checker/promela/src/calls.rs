//! Analyses which procedures of the compiled model (the IR) call each other. The export to Promela, the language of the model
//! checker SPIN, needs to know which procedures make nondeterministic choices, and which are small enough to inline.
//!
//! Invariant: a recursive procedure is never inlined.

use fencepost_compiler::ir::{Procedure, Stmt, System};

/// A procedure is inlined if its extra copies have at most this many statements.
const INLINE_BUDGET: usize = 200;

#[derive(Clone, Default)]
struct Summary {
    /// The number of statements with all calls expanded; `usize::MAX` if that does not end.
    size: usize,
    chooses: bool,
}

pub(crate) struct CallGraph {
    /// The summary of each procedure, or `None` if no call of the procedure has been found.
    summaries: Vec<Option<Summary>>,
    /// For each procedure, the number of statements that call it.
    call_sites: Vec<usize>,
}

impl CallGraph {
    pub(crate) fn new(system: &System) -> CallGraph {
        let count = system.procedures.len();
        let mut graph = CallGraph {
            summaries: vec![None; count],
            call_sites: vec![0; count],
        };
        let bodies = system
            .commands
            .iter()
            .map(|it| &it.body)
            .chain(&system.tick);
        let queries = system
            .commands
            .iter()
            .map(|it| &it.guard)
            .chain(system.urgent.iter().map(|it| &it.condition));
        for block in bodies
            .flat_map(|it| &it.blocks)
            .chain(queries.map(|it| &it.prelude))
        {
            graph.add(system, block, &mut Summary::default());
        }
        graph
    }

    fn add(&mut self, system: &System, block: &[Stmt], total: &mut Summary) {
        for_each_stmt(block, &mut |stmt| {
            let Summary { size, chooses } = match stmt {
                Stmt::Call { procedure, .. } => self.call(system, *procedure),
                _ => Summary {
                    size: 1,
                    chooses: matches!(stmt, Stmt::Choose(..) | Stmt::Pick(..)),
                },
            };
            total.size = total.size.saturating_add(size);
            total.chooses |= chooses;
        });
    }

    fn call(&mut self, system: &System, procedure: usize) -> Summary {
        self.call_sites[procedure] += 1;
        if let Some(known) = &self.summaries[procedure] {
            return known.clone();
        }
        // Store the worst case first, so that a recursive call finds it and the analysis terminates.
        self.summaries[procedure] = Some(Summary {
            size: usize::MAX,
            chooses: true,
        });
        let mut summary = Summary::default();
        for block in &system.procedures[procedure].blocks {
            self.add(system, block, &mut summary);
        }
        self.summaries[procedure].insert(summary).clone()
    }

    fn summary(&self, procedure: usize) -> &Summary {
        self.summaries[procedure]
            .as_ref()
            .expect("every called procedure was analysed")
    }

    pub(crate) fn inlines(&self, procedure: usize) -> bool {
        let size = self.summary(procedure).size;
        size < usize::MAX && size.saturating_mul(self.call_sites[procedure] - 1) <= INLINE_BUDGET
    }

    /// Whether a procedure or one of its callees may make a choice.
    pub(crate) fn chooses(&self, procedure: &Procedure) -> bool {
        let mut chooses = false;
        for block in &procedure.blocks {
            for_each_stmt(block, &mut |stmt| match stmt {
                Stmt::Choose(..) | Stmt::Pick(..) => chooses = true,
                Stmt::Call { procedure, .. } => chooses |= self.summary(*procedure).chooses,
                _ => {}
            });
        }
        chooses
    }
}

fn for_each_stmt(block: &[Stmt], visit: &mut impl FnMut(&Stmt)) {
    for stmt in block {
        visit(stmt);
        match stmt {
            Stmt::If(_, then, otherwise) => {
                [then, otherwise]
                    .into_iter()
                    .for_each(|it| for_each_stmt(it, visit));
            }
            Stmt::Switch(_, cases) => cases.iter().for_each(|it| for_each_stmt(it, visit)),
            Stmt::While(_, body) => for_each_stmt(body, visit),
            _ => {}
        }
    }
}
