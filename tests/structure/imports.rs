//! Finds the files of a crate that import each other, directly or through others.
//!
//! A file imports the file that defines an item which it names, and each file that re-exports the
//! item on the way. A module may use the items of the modules that contain it, as when files divide
//! the methods of one type. Tests and method calls are left out.

use std::collections::{BTreeSet, HashMap};
use std::fs;
use std::path::{Path, PathBuf};

use proc_macro2::{Delimiter, Group, TokenStream, TokenTree};

/// The segments of `a::b::C`.
type ItemPath = Vec<String>;

#[derive(Default)]
struct Module {
    file: String,
    /// What `use` brings into scope, by its name there.
    names: HashMap<String, ItemPath>,
    /// Every path in its code, as it is written.
    paths: BTreeSet<ItemPath>,
}

#[derive(Default)]
struct Crate(HashMap<ItemPath, Module>);

/// Each import that is part of a cycle, as `a.rs imports super::b::B`. `source` is the directory of `lib.rs`.
pub(super) fn in_cycles(source: &Path) -> BTreeSet<String> {
    let mut all = Crate::default();
    let root = ["lib.rs", "main.rs"].map(|it| source.join(it));
    all.read_file(source, &[], &root);
    let mut imports = HashMap::<_, Vec<_>>::new();
    for (name, module) in &all.0 {
        for path in &module.paths {
            for visited in all.route(name, path) {
                let file = &all.0[&visited].file;
                if *file != module.file && !name.starts_with(&visited) {
                    imports.entry(&module.file).or_default().push((file, path));
                }
            }
        }
    }
    let reachable = |from| {
        let (mut seen, mut waiting) = (BTreeSet::new(), vec![from]);
        while let Some(file) = waiting.pop() {
            if seen.insert(file) {
                waiting.extend(
                    imports
                        .get(file)
                        .into_iter()
                        .flatten()
                        .map(|(next, _)| *next),
                );
            }
        }
        seen
    };
    let reachable: HashMap<_, _> = imports.keys().map(|it| (*it, reachable(*it))).collect();
    let leads_to = |from, to| reachable.get(from).is_some_and(|it| it.contains(to));
    let mut found = BTreeSet::new();
    for (file, imported) in &imports {
        for (_, path) in imported.iter().filter(|(other, _)| leads_to(*other, *file)) {
            found.insert(format!("{file} imports {}", path.join("::")));
        }
    }
    found
}

impl Crate {
    fn module(&mut self, name: &[String]) -> &mut Module {
        self.0.entry(name.into()).or_default()
    }

    fn read_file(&mut self, source: &Path, name: &[String], candidates: &[PathBuf]) {
        let file = candidates.iter().find(|it| it.is_file());
        let file = file.unwrap_or_else(|| panic!("none of {candidates:?} exists"));
        let text = fs::read_to_string(file).expect("a readable file");
        self.module(name).file = file.display().to_string();
        self.read(source, name, text.parse().expect("valid Rust"));
    }

    fn read(&mut self, source: &Path, name: &[String], code: TokenStream) {
        let mut tokens = code.into_iter().peekable();
        while let Some(token) = tokens.next() {
            match token {
                TokenTree::Group(it) if is_test_attribute(&it) => {
                    tokens.find(ends_item);
                }
                TokenTree::Group(it) => self.read(source, name, it.stream()),
                TokenTree::Ident(it) if it == "mod" => {
                    let child = [name, &[tokens.next().expect("a name").to_string()]].concat();
                    let stem = source.join(child.join("/"));
                    match tokens.next() {
                        Some(TokenTree::Group(it)) => {
                            self.module(&child).file = self.0[name].file.clone();
                            self.read(source, &child, it.stream());
                        }
                        _ => self.read_file(
                            source,
                            &child,
                            &[stem.with_extension("rs"), stem.join("mod.rs")],
                        ),
                    }
                }
                TokenTree::Ident(it)
                    if it == "use" && !tokens.peek().is_some_and(|it| is(it, '<')) =>
                {
                    self.module(name)
                        .add_use(&[], tokens.by_ref().take_while(|it| !is(it, ';')).collect());
                }
                TokenTree::Ident(it) => {
                    let mut path = vec![it.to_string()];
                    while (0..2).all(|_| tokens.next_if(|it| is(it, ':')).is_some()) {
                        path.extend(tokens.next().map(|it| it.to_string()));
                    }
                    if path.len() > 1 {
                        self.module(name).paths.insert(path);
                    }
                }
                _ => {}
            }
        }
    }

    /// The modules that re-export `path`, as it is written in `from`, and the one that defines it.
    /// For an item of another crate, that is `from`.
    fn route(&self, from: &[String], path: &[String]) -> Vec<ItemPath> {
        let here = vec![from.to_vec()];
        let Some((first, rest)) = path.split_first() else {
            return here;
        };
        let child = [from, &path[..1]].concat();
        match (first.as_str(), self.0[from].names.get(first)) {
            ("crate", _) => self.route(&[], rest),
            ("self", _) => self.route(from, rest),
            ("super", _) => self.route(&from[..from.len() - 1], rest),
            _ if self.0.contains_key(&child) => self.route(&child, rest),
            (_, Some(used)) if used[0] != *first => {
                [here, self.route(from, &[used, rest].concat())].concat()
            }
            _ => here,
        }
    }
}

impl Module {
    /// Adds a tree such as `a::{self, B as C}`.
    fn add_use(&mut self, prefix: &[String], tree: TokenStream) {
        for branch in Vec::from_iter(tree).split(|it| is(it, ',')) {
            let words = branch
                .iter()
                .filter(|it| matches!(it, TokenTree::Ident(it) if it != "self"));
            let words =
                Vec::from_iter(prefix.iter().cloned().chain(words.map(ToString::to_string)));
            let path = Vec::from_iter(words.iter().take_while(|it| *it != "as").cloned());
            match (branch.last(), words.last()) {
                (Some(TokenTree::Group(it)), _) => self.add_use(&path, it.stream()),
                (Some(TokenTree::Ident(_)), Some(name)) => {
                    self.names.insert(name.clone(), path.clone());
                    self.paths.insert(path);
                }
                (Some(_glob), _) => self.paths.extend([path]),
                (None, _) => {}
            }
        }
    }
}

fn is(token: &TokenTree, sign: char) -> bool {
    matches!(token, TokenTree::Punct(it) if it.as_char() == sign)
}

fn is_test_attribute(group: &Group) -> bool {
    let mut words = group.stream().into_iter().map(|it| it.to_string());
    group.delimiter() == Delimiter::Bracket
        && words.next().is_some_and(|it| it == "cfg")
        && words.any(|it| it == "(test)" || it.starts_with("(all (test ,"))
}

fn ends_item(token: &TokenTree) -> bool {
    is(token, ';') || matches!(token, TokenTree::Group(it) if it.delimiter() == Delimiter::Brace)
}
