//! The whole text.

use std::fmt::Write;

use fencepost_language::program::Program;
use fencepost_semantics::property::PropertySet;

use super::groups::{Group, Groups};
use super::shape::{Scalar, What};
use super::text::{Block, Stmt, any, has_choice, size, tidy, write};
use super::watch::sorted;
use super::world::{Decl, FRESH_IDS, Maker};
use super::{Head, Unsupported};

pub(super) fn export(
    program: &Program,
    asked: PropertySet,
    head: &Head,
) -> Result<String, Unsupported> {
    let mut maker = Maker::new(program, asked)?;
    let groups = maker.groups()?;
    let text = Text {
        none: none(&maker),
        maker,
        groups,
    };
    Ok(text.write(head))
}

/// A number that nothing else is.
fn none(maker: &Maker<'_>) -> i32 {
    let mut numbers = maker.decls.iter().flat_map(|decl| &decl.numbers);
    let is_large = |scalar: &Scalar| scalar.none && highest(maker, scalar) >= 255;
    if numbers.any(is_large) { 32_767 } else { 255 }
}

/// The highest number that a variable holds, during a transition too.
fn highest(maker: &Maker<'_>, scalar: &Scalar) -> i32 {
    let count = |count: usize| i32::try_from(count).unwrap_or(i32::MAX);
    match scalar.what {
        What::Counter(class) if maker.program.classes[usize::from(class)].ranks => {
            count(maker.fresh_counter(class)) + RAISED_AGAIN
        }
        What::Counter(class) => maker.program.classes[usize::from(class)].bound.into(),
        What::Id => pool(maker) * count(maker.program.clients.len()),
        _ => scalar.high,
    }
}

/// How many numbers a pool of ids has.
fn pool(maker: &Maker<'_>) -> i32 {
    i32::try_from(maker.id_places()).unwrap_or(i32::MAX) + FRESH_IDS + 2
}

/// So often can a counter be raised in one step after the first time.
const RAISED_AGAIN: i32 = 7;

/// SPIN takes no more than 2,048 statements in one `d_step`; renaming and judging need some of them.
const LONGEST_STEP: usize = 1_000;

struct Text<'a> {
    maker: Maker<'a>,
    groups: Groups,
    none: i32,
}

impl Text<'_> {
    fn write(&self, head: &Head) -> String {
        let mut text = String::new();
        self.write_head(&mut text, head);
        self.write_names(&mut text);
        for decl in &self.maker.decls {
            self.write_decl(&mut text, decl);
        }
        self.write_scratch(&mut text);
        for known in &self.groups.macros {
            let _ = writeln!(text, "#define {} {}", known.name, known.text);
        }
        text.push('\n');
        self.write_inlines(&mut text);
        text.push_str("init {\n  end: do\n");
        for group in self.groups.groups.iter().chain(&self.groups.tick) {
            self.write_group(&mut text, group);
        }
        text.push_str("  od\n}\n");
        text
    }

    fn write_head(&self, text: &mut String, head: &Head) {
        let asked = self.maker.asked.iter();
        let (loops, judged): (Vec<_>, Vec<_>) = asked.partition(|asked| asked.is_about_loops());
        let names = |of: &[fencepost_semantics::property::Property]| {
            let names: Vec<&str> = of.iter().map(|property| property.name()).collect();
            names.join(", ")
        };
        let name = head.name.replace("*/", "* /");
        let _ = writeln!(text, "/*\n * {name}: a Fencepost model in Promela");
        if !head.source.is_empty() {
            let _ = writeln!(text, " * from {}", head.source.replace("*/", "* /"));
        }
        text.push_str(
            " *\n\
             \x20* To count all states and transitions, and to see what is violated:\n\
             \x20*   spin -o2 -o3 -a model.pml\n\
             \x20*   cc -O2 -DSAFETY -DNOREDUCE -DPRINTF -o pan pan.c\n\
             \x20*   ./pan -m10000000 -w26\n\
             \x20* (-o2: what is only written is part of a state too; -o3: long steps are not merged.)\n\
             \x20* Each option of the loop is one transition. \"states, stored\" is the number of states;\n\
             \x20* \"transitions (= stored+matched)\" is the number of transitions and 1 more, for the way to\n\
             \x20* the first state. \"atomic steps\" are free choices within one transition.\n",
        );
        if let Some((states, transitions)) = head.counts {
            let _ = writeln!(
                text,
                " * Expected: {states} states, {transitions} transitions ({} for SPIN).",
                transitions + 1
            );
        }
        let _ = writeln!(
            text,
            " *\n * A state is that of the program, of what the asked properties remember, and of what the\n \
             * last transition has violated. Asked: {}.",
            names(&self.maker.asked.iter().collect::<Vec<_>>())
        );
        if let Some(first) = judged.first() {
            let _ = writeln!(
                text,
                " * A property that is violated is printed each time. For an execution that violates one,\n \
                 *   spin -o2 -o3 -DCHECK_{} -a model.pml    (likewise for the others)\n \
                 * makes it an assertion; compile with -DREACH and run ./pan -i for a short one, and then\n \
                 *   spin -DCHECK_{0} -t -p -g model.pml\n \
                 * tells it. -DCHECK_ALL asserts them all.",
                constant(first.name())
            );
        }
        if !loops.is_empty() {
            let _ = writeln!(
                text,
                " * Not judged here, since they are about infinite executions: {}.",
                names(&loops)
            );
        }
        if self.maker.can_be_cut {
            text.push_str(
                " * Counters end at bounds: what would leave them leads to one more state from which nothing\n\
                 \x20* goes on, and is a transition here.\n",
            );
        }
        self.write_who(text);
        text.push_str(" */\n\n");
    }

    fn write_who(&self, text: &mut String) {
        let program = self.maker.program;
        let clients: Vec<String> = program
            .clients
            .iter()
            .enumerate()
            .map(|(number, client)| format!("{number} is {}", client.name))
            .collect();
        let _ = writeln!(text, " *\n * Clients: {}.", clients.join(", "));
        for (number, thread) in (0u8..).zip(&program.threads) {
            let code = &program.codes[usize::from(thread.code)];
            let rests = code.rests.iter().enumerate().map(|(at, rest)| {
                let label = rest.label.clone();
                format!(
                    "{at} is {}",
                    label.unwrap_or_else(|| format!("line {}", rest.pc))
                )
            });
            let rests: Vec<String> = rests.collect();
            let _ = writeln!(
                text,
                " * Where {} is: {}; {} is stopped.",
                super::world::thread_words(program, number),
                rests.join(", "),
                rests.len()
            );
        }
    }

    fn write_names(&self, text: &mut String) {
        let _ = writeln!(text, "#define none {}", self.none);
        for (class, known) in (0u8..).zip(&self.maker.program.classes) {
            if known.ranks {
                let fresh = self.maker.fresh_counter(class);
                let _ = writeln!(
                    text,
                    "#define FRESH_{class}_ {fresh} /* a new number: higher than {} */",
                    known.members.join(", ")
                );
            }
        }
        if !self.maker.program.clients.is_empty() {
            let (ids, pool) = (self.maker.id_places(), pool(&self.maker));
            let _ = writeln!(
                text,
                "#define IDS_ {ids} /* in so many places can an id stand */"
            );
            let _ = writeln!(
                text,
                "#define POOL_ {pool} /* so many has each client for itself */"
            );
        }
        text.push('\n');
    }

    fn kind(&self, decl: &Decl) -> &'static str {
        let mut low = 0;
        let mut high = 0;
        for scalar in &decl.numbers {
            low = low.min(scalar.low);
            high = high.max(highest(&self.maker, scalar));
            if scalar.none {
                high = high.max(self.none);
            }
        }
        match (low, high) {
            (0, 0..=1) if decl.numbers.len() == 1 => "bit",
            (0, 0..=255) => "byte",
            (-32_768..=0, 0..=32_767) => "short",
            _ => "int",
        }
    }

    fn write_decl(&self, text: &mut String, decl: &Decl) {
        let kind = self.kind(decl);
        let name = &decl.name;
        let first = decl.initial.first().map_or("0", String::as_str);
        let words = decl.words.replace("*/", "* /");
        match decl.numbers.len() {
            1 => {
                let _ = writeln!(text, "{kind} {name} = {first}; /* {words} */");
            }
            count if decl.initial.iter().all(|value| value == first) => {
                let _ = writeln!(text, "{kind} {name}[{count}] = {first}; /* {words} */");
            }
            count => {
                let all = decl.initial.join(", ");
                let _ = writeln!(text, "{kind} {name}[{count}] = {{ {all} }}; /* {words} */");
            }
        }
    }

    /// What is 0 in every state.
    fn write_scratch(&self, text: &mut String) {
        text.push_str("\n/* 0 in every state */\n");
        for decl in &self.maker.scratch_decls {
            self.write_decl(text, decl);
        }
        if self.maker.most_temps > 0 {
            let _ = writeln!(text, "short temp_[{}];", self.maker.most_temps.max(2));
        }
        for (class, known) in self.maker.program.classes.iter().enumerate() {
            if known.ranks {
                let _ = writeln!(text, "byte highest_{class}_;");
            }
        }
        text.push_str("short rank_;\nshort swap_;\nbyte fresh_id_;\n");
        if self.maker.can_be_cut {
            text.push_str("/* a counter is at its bound */\nbit cut_off_;\n");
        }
        text.push('\n');
    }

    fn write_inlines(&self, text: &mut String) {
        let classes = (0u8..).zip(&self.maker.program.classes);
        for (class, _) in classes.filter(|(_, known)| known.ranks) {
            let (strong, weak) = self.maker.numbers_of(What::Counter(class));
            let all: Vec<&String> = strong.iter().chain(&weak).collect();
            let _ = writeln!(
                text,
                "inline look_at_{class}_() {{\n  highest_{class}_ = 0;"
            );
            for number in &all {
                let _ = writeln!(
                    text,
                    "  if :: ({number} != none && {number} > highest_{class}_) -> highest_{class}_ = {number} :: else fi;"
                );
            }
            text.push_str("}\n\n");
            let _ = writeln!(
                text,
                "/* numbers are renamed to their ranks: only their order matters */\ninline rank_{class}_() {{\n  highest_{class}_ = 0;"
            );
            write_ranking(
                text,
                &strong,
                &weak,
                "0",
                &format!("(FRESH_{class}_ + {RAISED_AGAIN})"),
            );
            text.push_str("}\n\n");
        }
        if self.maker.id_places() > 0 {
            let (strong, weak) = self.maker.numbers_of(What::Id);
            text.push_str("/* ids are renamed to their ranks, those of each client by themselves */\ninline rank_ids_() {\n");
            for client in 0..self.maker.program.clients.len() {
                write_ranking(
                    text,
                    &strong,
                    &weak,
                    &format!("{client} * POOL_"),
                    "POOL_ - 1",
                );
            }
            text.push_str("}\n\n");
        }
        let lists: Vec<&Decl> = self
            .maker
            .decls
            .iter()
            .filter(|decl| is_list(decl))
            .collect();
        if !lists.is_empty() {
            text.push_str("inline sort_() {\n");
            for list in lists {
                write(text, &sorted(&list.name), 1);
            }
            text.push_str("}\n\n");
        }
        if !self.groups.count_acts.is_empty() {
            text.push_str("/* acts that may be late */\ninline count_acts_() {\n");
            write(text, &self.groups.count_acts, 1);
            text.push_str("}\n\n");
        }
        self.write_judging(text);
        if self.maker.can_be_cut {
            text.push_str("/* nothing goes on from here */\ninline cut_() {\n");
            for decl in &self.maker.decls {
                for at in 0..decl.numbers.len() {
                    let _ = writeln!(text, "  {} = 0;", decl.number(at));
                }
            }
            text.push_str("}\n\n");
        }
    }

    fn write_judging(&self, text: &mut String) {
        let violated = &self.maker.books.violated;
        text.push_str("/* what a transition violates stands in the state that it leads to */\n");
        text.push_str("inline begin_() {\n  skip;\n");
        for name in violated.values() {
            let _ = writeln!(text, "  {name} = 0;");
        }
        text.push_str("}\n\n");
        for (property, name) in violated {
            let check = constant(property.name());
            let _ = writeln!(
                text,
                "#ifdef CHECK_ALL\n#define CHECK_{check}\n#endif\n#ifdef CHECK_{check}\n#define check_{name} assert(!{name})\n#else\n#define check_{name} skip\n#endif"
            );
        }
        text.push_str("inline judge_() {\n  skip;\n");
        for (property, name) in violated {
            let _ = writeln!(
                text,
                "  if :: {name} -> printf(\"violated: {}\\n\") :: else fi;\n  check_{name};",
                property.name()
            );
        }
        text.push_str("}\n\n");
    }

    fn write_group(&self, text: &mut String, group: &Group) {
        let mut block = vec![Stmt::Do("begin_()".to_owned())];
        let made = tidy(group.block.clone());
        let mut made_text = String::new();
        write(&mut made_text, &made, 0);
        let classes = (0u8..).zip(&self.maker.program.classes);
        let ranked = classes.filter(|(_, known)| known.ranks);
        for (class, _) in ranked.clone() {
            if made_text.contains(&format!("highest_{class}_")) {
                block.push(Stmt::Do(format!("look_at_{class}_()")));
            }
        }
        let is_atomic = has_choice(&made) || size(&made) > LONGEST_STEP;
        block.extend(made);
        let last = self.last(group.executes);
        let guard = match self.maker.can_be_cut {
            true => format!("(!cut_off_ && {})", group.guard),
            false => group.guard.clone(),
        };
        let label = group.label.replace("*/", "* /");
        let _ = writeln!(text, "  /* {label} */");
        match is_atomic {
            false => {
                let _ = writeln!(text, "  :: d_step {{ {guard} ->");
                block.extend(last);
                write(text, &block, 3);
                text.push_str("    }\n");
            }
            true => {
                let _ = writeln!(text, "  :: atomic {{ {guard} ->");
                write(text, &block, 3);
                text.push_str("      d_step {\n");
                write(text, &last, 4);
                text.push_str("      }\n    }\n");
            }
        }
    }

    /// How each transition ends.
    fn last(&self, is_step: bool) -> Block {
        let call = |name: &str| Stmt::Do(format!("{name}()"));
        let mut last = vec![Stmt::Do("skip".to_owned())];
        if !self.groups.count_acts.is_empty() {
            last.push(call("count_acts_"));
        }
        if is_step {
            let classes = (0u8..).zip(&self.maker.program.classes);
            let ranked = classes.filter(|(_, known)| known.ranks);
            for (class, _) in ranked.filter(|(class, _)| self.maker.fresh_counter(*class) > 1) {
                last.push(call(&format!("rank_{class}_")));
            }
            if self.maker.id_places() > 0 {
                last.push(call("rank_ids_"));
            }
            if self.maker.decls.iter().any(is_list) {
                last.push(call("sort_"));
            }
        }
        last.push(call("judge_"));
        if self.maker.can_be_cut {
            last.push(super::text::when("cut_off_", vec![call("cut_")]));
        }
        last
    }
}

/// Whether it is a sorted list.
fn is_list(decl: &Decl) -> bool {
    decl.is_weak && decl.numbers.len() > 1
}

/// Renames numbers above one to their ranks.
fn write_ranking(text: &mut String, strong: &[String], weak: &[String], above: &str, most: &str) {
    let value = match above {
        "0" => "rank_".to_owned(),
        above => format!("{above} + rank_"),
    };
    let is_here = |number: &str| match above {
        "0" => format!("{number} > 0 && {number} != none && {number} <= {most}"),
        above => format!("{number} > {above} && {number} != none && {number} <= {above} + {most}"),
    };
    for number in weak {
        let kept: Vec<String> = strong
            .iter()
            .map(|other| format!("{other} == {number}"))
            .collect();
        let _ = writeln!(
            text,
            "  if :: ({} && !({})) -> {number} = 0 :: else fi;",
            is_here(number),
            any(&kept)
        );
    }
    let there: Vec<String> = strong
        .iter()
        .map(|number| format!("{number} == {value}"))
        .collect();
    let mut closes = Vec::new();
    for number in strong.iter().chain(weak) {
        closes.push(super::text::when(
            format!("({} && {number} > {value})", is_here(number)),
            vec![Stmt::Do(format!("{number}--"))],
        ));
    }
    let _ = writeln!(text, "  rank_ = {most};\n  do\n  :: rank_ > 0 ->");
    let block = vec![
        Stmt::If(vec![(any(&there), vec![])], closes),
        Stmt::Do("rank_--".to_owned()),
    ];
    write(text, &block, 4);
    text.push_str("  :: else -> break\n  od;\n");
}

/// A name as a constant of the preprocessor.
fn constant(name: &str) -> String {
    name.to_uppercase().replace('-', "_")
}
