//! Laws of the front end. The engines and the oracle all start from the resolved program, so their agreement says
//! nothing about it. These tests compare it with its text, or with a program that must behave the same.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use fencepost_language::program::{Code, Domain, Program, Type, Variable};
use fencepost_loader::Model;
use fencepost_search::Verdict;
use fencepost_semantics::interpreter::{Event, Product, ProductState};
use fencepost_test_support::effort::scale;
use fencepost_test_support::random_model::{self, text, timed};
use fencepost_test_support::rng::{Rng, each_seed, seeds};

use super::{search, unless_invalid};
use crate::tests::explore::asked;
use crate::tests::{assert_most_were_compared, model};

/// The lines of the file, from 0, at which the instructions of a routine start.
fn lines_of<'a>(model: &'a Model, code: &'a Code) -> impl Iterator<Item = usize> + 'a {
    let source = &model.sources[usize::from(code.source)];
    let spans = code.spans.iter().filter(|it| !it.is_empty());
    spans.map(|it| source.line_and_column(it).0 - 1)
}

/// The first word of the declaration that contains a line.
fn enclosing<'a>(lines: &[&'a str], line: usize) -> &'a str {
    let header = lines[..=line].iter().rfind(|it| !it.starts_with(' '));
    header.unwrap().split(' ').next().unwrap()
}

#[test]
#[ignore = "slow"]
fn every_reachable_statement_has_an_instruction() {
    // Blocks, jumps and calls of procedures need none.
    const EXEMPT: [&str; 11] = [
        "for",
        "loop",
        "repeat",
        "otherwise",
        "else",
        "or",
        "break",
        "continue",
        "rest",
        "turn",
        "",
    ];
    each_seed(seeds(32, 600), |seed| {
        for text in [text(seed), timed(seed)] {
            let model = model(&text)?;
            let codes = model.program.codes.iter();
            let emitted: BTreeSet<_> = codes.flat_map(|it| lines_of(&model, it)).collect();
            let lines: Vec<_> = text.lines().collect();
            for (at, line) in lines.iter().enumerate() {
                let is_statement = line.starts_with(' ')
                    && !["state", "volatile", "durable", "shared", "record"]
                        .contains(&enclosing(&lines, at))
                    && !EXEMPT.contains(&line.trim().split([' ', '(']).next().unwrap());
                if is_statement && !line.contains('#') && !emitted.contains(&at) {
                    return Err(format!("line {} is left out: {line}\n{text}", at + 1));
                }
            }
        }
        Ok(())
    });
}

/// A condition that reads a place of a type.
fn condition(place: &str, ty: &Type) -> String {
    match ty {
        Type::YesNo => place.to_owned(),
        Type::Timer(_) => format!("{place} is running"),
        Type::Queue(..) | Type::Set(..) => format!("{place} is empty"),
        Type::Record(fields) => condition(&format!("{place}.{}", fields[0].0), &fields[0].1),
        Type::Table(Domain::Number(low, _), entry) => condition(&format!("{place}[{low}]"), entry),
        Type::Table(Domain::Client, entry) => condition(&format!("{place}[any client]"), entry),
        Type::Table(_, entry) => condition(&format!("{place}[any server of lock]"), entry),
        Type::Data(_) => format!("version of {place} is none"),
        Type::Number { .. } | Type::Duration { .. } | Type::Choice { .. } => {
            format!("{place} is {place}")
        }
        _ => format!("{place} is none"),
    }
}

/// The declared variables that a routine can name.
fn globals<'a>(program: &'a Program, code: &Code) -> Vec<&'a Variable> {
    let is_own = |name: &str| code.name.starts_with(name);
    match program.services.iter().find(|it| is_own(&it.name)) {
        Some(service) => service.state.iter().chain(&service.shared).collect(),
        None => program.kinds[0]
            .state
            .iter()
            .chain(&program.nodes[0].state)
            .collect(),
    }
}

/// Makes each routine read each of its variables at a random line, in an `if` without a reachable body.
fn with_dead_reads(text: &str, model: &Model, rng: &mut Rng) -> String {
    let lines: Vec<_> = text.lines().collect();
    let mut reads = BTreeMap::<usize, Vec<String>>::new();
    for code in &model.program.codes {
        let own = lines_of(model, code)
            .filter(|it| lines[*it].starts_with(' ') && enclosing(&lines, *it) != "procedure");
        let mut own = Vec::from_iter(own.collect::<BTreeSet<_>>());
        // A `wait` at the start of a thread runs from time 0, which it would not do after a test.
        if own.first().is_some_and(|it| lines[*it].contains("wait")) {
            own.remove(0);
        }
        if own.is_empty() {
            continue;
        }
        // The name of a generated variable has spaces.
        let declared = globals(&model.program, code)
            .into_iter()
            .filter(|it| !it.name.contains(' '));
        for variable in declared {
            let condition = condition(&variable.name, &variable.ty);
            reads.entry(rng.one(&own)).or_default().push(condition);
        }
        // Temporaries and bound variables have no assignment in the text.
        for local in &code.locals {
            let assignment = format!(" {} = ", local.name);
            let later = own
                .iter()
                .skip_while(|it| !lines[**it].contains(&assignment))
                .skip(1);
            let later: Vec<_> = later.copied().collect();
            if !later.is_empty() {
                let condition = condition(&local.name, &local.ty);
                reads.entry(rng.one(&later)).or_default().push(condition);
            }
        }
    }
    let mut changed = String::new();
    for (at, line) in lines.iter().enumerate() {
        let indent = &line[..line.len() - line.trim_start().len()];
        for condition in reads.get(&at).into_iter().flatten() {
            changed +=
                &format!("{indent}if {condition}\n{indent}  if no\n{indent}    effect never\n");
        }
        changed += &format!("{line}\n");
    }
    changed
}

/// Whether any property was decided both with and without the reads.
fn compare_with_dead_reads(text: &str, seed: u64, max_states: usize) -> Result<bool, String> {
    let original = model(text)?;
    let text = with_dead_reads(text, &original, &mut Rng::new(seed));
    let changed = model(&text)?;
    let size = |it: &Model| {
        it.program
            .codes
            .iter()
            .map(|it| it.lines.len())
            .sum::<usize>()
    };
    assert!(
        size(&changed) > size(&original),
        "the reads are optimised away"
    );
    let with_text = |why| format!("{why}\n{text}");
    let Some(before) = unless_invalid(search(&original, max_states)).map_err(with_text)? else {
        return Ok(false);
    };
    // Live variables add states.
    let Some(after) = search(&changed, 3 * max_states).map_err(|it| with_text(it.message))? else {
        return Ok(false);
    };
    let mut is_compared = false;
    for property in before.asked.iter() {
        let verdicts = [&before, &after].map(|it| it.verdict(property, &[]));
        // A live variable can reach a cutoff that a dead one cannot.
        if verdicts
            .iter()
            .any(|it| matches!(it, Verdict::Unknown { .. }))
        {
            continue;
        }
        // It can also make ranks inexact, which bounds a proof.
        let [before, after] = verdicts.map(|it| if it.is_proof() { "proved" } else { it.word() });
        if before != after {
            return Err(with_text(format!(
                "{property:?} changes from {before} to {after}"
            )));
        }
        is_compared = true;
    }
    Ok(is_compared)
}

#[test]
#[ignore = "slow"]
fn dead_reads_change_no_verdict_of_a_tick_model() {
    assert_most_were_compared(&each_seed(seeds(12, 100), |seed| {
        // The quick run then has models whose verdict depends on the timer of a `hold while`.
        let seed = seed + 24;
        compare_with_dead_reads(&text(seed), seed, scale(4_000, 10_000))
    }));
}

#[test]
#[ignore = "slow"]
fn dead_reads_change_no_verdict_of_a_timed_model() {
    let compared = each_seed(seeds(16, 40), |seed| {
        compare_with_dead_reads(&timed(seed), seed, scale(300, 600))
    });
    let count = compared.iter().filter(|it| **it).count();
    assert!(5 * count >= compared.len(), "{count} of {}", compared.len());
}

/// What a step shows of itself, and the next state. `None` for a model error.
fn visible_step(
    product: &Product,
    state: &ProductState,
    event: &Event,
) -> Option<(String, ProductState)> {
    let step = product.told(state, event).ok()?;
    let mut observations = Vec::new();
    let program = &product.world.program;
    // Observations hold ranks of counters and ids, which depend on the values that are kept.
    if program.classes.is_empty() && !format!("{:?}", program.codes).contains("FreshId") {
        product
            .step_for_people(state, event, &mut observations)
            .ok()?;
    }
    let next = step.node;
    let visible = (
        step.lines,
        step.marks,
        observations,
        next.violated,
        product.facts(&next),
        product.events(&next),
    );
    Some((format!("{visible:?}"), next))
}

/// A missed use changes a verdict only in a few models, but it changes a step in most.
#[test]
#[ignore = "slow"]
fn resetting_dead_variables_changes_no_step() {
    let lengths = random_model::each(seeds(20, 600), |text| {
        let program = model(text)?.program;
        let mut keeping = Program::clone(&program);
        for point in keeping.codes.iter_mut().flat_map(|it| &mut it.rests) {
            point.forget.locals.clear();
            point.forget.state.clear();
        }
        let products = [&program, &Arc::new(keeping)].map(|it| Product::new(it, asked(&program)));
        let (mut rng, mut path) = (Rng::new(1), Vec::new());
        let mut states = products.each_ref().map(Product::initial);
        while path.len() < 100 {
            let events = products[0].events(&states[0]);
            if events.is_empty() {
                break;
            }
            path.push(rng.one(&events));
            match [0, 1].map(|it| visible_step(&products[it], &states[it], path.last().unwrap())) {
                [Some(reset), Some(kept)] if reset.0 == kept.0 => states = [reset.1, kept.1],
                [None, None] => break,
                steps => {
                    let [reset, kept] = steps.map(|it| it.map(|it| it.0));
                    return Err(format!(
                        "step {} differs\n{reset:?}\n{kept:?}\n{path:?}",
                        path.len()
                    ));
                }
            }
        }
        Ok(path.len())
    });
    assert!(lengths.iter().sum::<usize>() > 50 * lengths.len());
}
