//! Size limits of programs, documented in `docs/reference/limits.md`.
//!
//! They bound the recursion depth of later passes, and keep counts within the 8- and 16-bit indexes of
//! a resolved program.
//!
//! In the messages, a *routine* is the code of one thread, handler or operation. A *protected value* is a `data` variable, whose
//! reads and writes the built-in properties track. A *node* is a machine on which clients run.

use fencepost_document::wording::grouped;

use crate::syntax::ast::Span;
use crate::syntax::diagnostic::Diagnostic;

/// An inclusive upper bound, with the text of its error.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Limit {
    pub max: usize,
    /// What is counted. It completes the title of the error, which begins with "more than" and the maximum.
    what: &'static str,
    help: &'static str,
}

impl Limit {
    /// Fails if `count` is above the limit.
    pub(crate) fn check(self, count: usize, span: &Span) -> Result<(), Diagnostic> {
        if count <= self.max {
            Ok(())
        } else {
            Err(self.error(span))
        }
    }

    pub(crate) fn error(self, span: &Span) -> Diagnostic {
        let title = format!("more than {} {}", grouped(self.max), self.what);
        Diagnostic::new(span.clone(), title, "limit exceeded here")
            .note("the limits are listed in docs/reference/limits.md")
            .help([self.help.into()])
    }
}

const INLINE_LESS: &str = "the code of procedures, `repeat` and `for each` is copied for each call or iteration, so \
     nest fewer of them";

pub(crate) const OPERANDS: Limit = Limit {
    max: 3_500,
    what: "operands in one chain of operators",
    help: "assign parts of the expression to variables",
};

pub(crate) const EXPRESSION_DEPTH: Limit = Limit {
    max: 256,
    what: "levels of operators, indexes and fields in one expression",
    help: "assign parts of the expression to variables",
};

pub(crate) const INLINED_DEPTH: Limit = Limit {
    max: 3_500,
    what: "nested blocks and procedure calls",
    help: "use fewer procedures that call each other",
};

pub(crate) const EXPANSIONS: Limit = Limit {
    max: 5_000,
    what: "procedure calls and unrolled iterations in one routine",
    help: INLINE_LESS,
};

pub(crate) const INSTRUCTIONS_BEFORE_EXPANSION: Limit = Limit {
    max: 20_000,
    what: "instructions before a procedure call or unrolled iteration",
    help: INLINE_LESS,
};

pub(crate) const INSTRUCTIONS: Limit = Limit {
    max: 60_000,
    what: "instructions or branch targets in one routine",
    help: "shorten the code, for example by looking values up in a table instead of using many \
           branches",
};

pub(crate) const GENERATED_INSTRUCTIONS: Limit = Limit {
    max: 65_533,
    what: "instructions in one routine, with those that track protected values",
    help: "read, write and return protected values in fewer places",
};

pub(crate) const LABELS: Limit = Limit {
    max: 10_000,
    what: "labels in one routine",
    help: "use `loop` instead of repeating steps",
};

pub(crate) const CODE_SIZE: Limit = Limit {
    max: 1_000_000,
    what: "statements and expression nodes after inlining",
    help: INLINE_LESS,
};

pub(crate) const TYPE_SIZE: Limit = Limit {
    max: 60_000,
    what: "values in one variable",
    help: "use smaller tables, queues, sets or records",
};

pub(crate) const STATE_SIZE: Limit = Limit {
    max: 60_000,
    what: "values in the state of the model",
    help: "use smaller variables, or fewer servers, clients or messages in flight",
};

/// The loader has a lower limit of its own on the number of services.
pub(crate) const SERVICES: Limit = Limit {
    max: 64,
    what: "services",
    help: "merge some services",
};

pub(crate) const THREADS: Limit = Limit {
    max: 64,
    what: "threads of all clients",
    help: "use fewer threads, or fewer copies of the client",
};

pub(crate) const NODES: Limit = Limit {
    max: 64,
    what: "nodes",
    help: "remove the nodes that no client names with `on`",
};

pub(crate) const CLOCKS: Limit = Limit {
    max: 256,
    what: "clocks with a rate, an offset or jumps",
    help: "use fewer servers, or set this only for some clocks, in `[clock.NAME]`",
};

/// Each message in flight is identified by a thread id, so threads and messages share the range of that one-byte id.
pub(crate) const IN_FLIGHT: Limit = Limit {
    max: 255,
    what: "threads and messages in flight, together",
    help: "shorten the delay, lower `under-way`, or use fewer servers or clients",
};

pub(crate) const LOCKS: Limit = Limit {
    max: 254,
    what: "locks",
    help: "use fewer grants or a smaller `per` range, because each entry of a table counts as a \
           lock",
};

pub(crate) const PROTECTED_VALUES: Limit = Limit {
    max: 254,
    what: "protected values",
    help: "use fewer `data` variables, a smaller `per` range or fewer servers, because each \
           entry on each server counts as a value",
};

/// A promise is one server's lease of one lock to one client. The property checks keep at least one value for each promise.
pub(crate) const PROMISES: Limit = Limit {
    max: 65_535,
    what: "combinations of a lock, a server and a client",
    help: "use fewer locks, servers or clients",
};

pub(crate) const COUNTERS: Limit = Limit {
    max: 256,
    what: "counters",
    help: "use a table of counters, which counts as one counter; each `data` variable that is \
           used with `version of` also counts as a counter",
};

pub(crate) const DIMENSIONS: Limit = Limit {
    max: 256,
    what: "`per` clauses on one variable",
    help: "use fewer `per` clauses",
};

pub(crate) const RECORD_DEPTH: Limit = Limit {
    max: 16,
    what: "records nested through queues and sets",
    help: "make sure that the record does not contain itself",
};

pub(crate) const FIELDS: Limit = Limit {
    max: 256,
    what: "fields in one record",
    help: "split the record",
};

pub(crate) const WORDS: Limit = Limit {
    max: 255,
    what: "words in one choice",
    help: "use a range of numbers instead",
};

pub(crate) const ARGUMENTS: Limit = Limit {
    max: 254,
    what: "arguments of one operation",
    help: "group the arguments in a record",
};

pub(crate) const DECLARATIONS: Limit = Limit {
    max: 254,
    what: "operations, rules and actions, or faults (each) in one service",
    help: "merge similar declarations by adding an argument or `for any`",
};

pub(crate) const NAMES: Limit = Limit {
    max: 254,
    what: "effects or notices (each) in the model",
    help: "use fewer names, and pass a value to distinguish the cases",
};

pub(crate) const BINDINGS: Limit = Limit {
    max: 65_536,
    what: "combinations of `for any` values in one rule",
    help: "use fewer or smaller ranges",
};

/// An event of the search stores the position of each `for any` value in one byte.
pub(crate) const BINDER_VALUES: Limit = Limit {
    max: 256,
    what: "values of one `for any` variable",
    help: "use a smaller range, or two variables",
};

pub(crate) const QUANTIFIED: Limit = Limit {
    max: 5_000,
    what: "values of quantifiers in one condition or routine",
    help: "the condition of `all`, `some` or `count` is copied for each value, so nest fewer of \
           them or use smaller ranges",
};

pub(crate) const INSTANCES: Limit = Limit {
    max: 20,
    what: "values of `for-each`",
    help: "split the range over several properties",
};

pub(crate) const PROPERTIES: Limit = Limit {
    max: 254,
    what: "`[property]` tables",
    help: "combine several `always` conditions with `and`",
};
