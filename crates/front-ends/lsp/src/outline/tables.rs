//! Builds the outline of a model from its TOML. The *outline* lists the model's *blocks* of code and the *symbols* (names) that it
//! declares, for completion and navigation. A *mention* is a key or a string outside the code that may refer to a symbol.

use fencepost_document::node::{Entry, Node, Value};
use fencepost_document::{Location, SourceText};
use fencepost_loader::draft::{self, Directory};
use fencepost_loader::{Source, Storage};

use super::{Block, Kind, Outline, Role, Symbol};

/// The TOML tables that contain code, each with the kind of its name and the role of its code.
const TABLES: [(&str, Kind, Role); 3] = [
    ("service", Kind::Service, Role::Program),
    ("client", Kind::Client, Role::Program),
    ("node", Kind::Node, Role::Node),
];

/// The keys of a property whose values are code.
const CONDITIONS: [&str; 5] = ["for-each", "always", "reachable", "whenever", "eventually"];

/// The keys whose values name nothing in the model.
const PROSE: [&str; 8] = [
    "name", "summary", "source", "reason", "bounds", "code", "file", "use",
];

impl Outline {
    pub(crate) fn of_model(root: &Node, directory: Option<&Directory>) -> Outline {
        let mut outline = Outline::default();
        for entry in below(root, "parameter") {
            outline.declare_key(entry, Kind::Parameter, None);
            for word in items(&entry.node, "one-of") {
                outline.declare_string(word, Kind::Word, None);
            }
        }
        for (key, kind, role) in TABLES {
            for entry in below(root, key) {
                let block = outline.add_block(entry, role, directory);
                outline.declare_key(entry, kind, block);
                outline.declare_copies(&entry.node, block);
            }
        }
        outline.add_work_on_storage();
        if let Some(table) = root.entry("storage") {
            outline.add_storages(&table.key_place);
        }
        for entry in below(root, "property") {
            outline.declare_key(entry, Kind::Property, None);
            let conditions = CONDITIONS.iter().filter_map(|it| entry.node.entry(it));
            let conditions = conditions.filter(|it| it.node.text().is_some());
            outline.blocks.extend(conditions.map(|it| Block {
                source: Source::of_string(&it.node.place),
                role: if it.key == "for-each" {
                    Role::Binder
                } else {
                    Role::Condition
                },
                owner: entry.key.clone(),
                included_at: None,
            }));
        }
        outline.add_mentions(root);
        outline.read_code();
        outline
    }

    fn add_block(
        &mut self,
        table: &Entry,
        role: Role,
        directory: Option<&Directory>,
    ) -> Option<usize> {
        let mut keys = ["code", "file", "use"].into_iter();
        let Entry { key, node, .. } = keys.find_map(|it| table.node.entry(it))?;
        let source = match (&**key, node.text()?) {
            ("code", _) => Source::of_string(&node.place),
            ("use", name) => draft::library(name)?,
            (_, name) => {
                let origin = directory?.path.join(name).display().to_string();
                Source::whole(&SourceText::file(origin, directory?.read(name).ok()?))
            }
        };
        self.blocks.push(Block {
            source,
            role,
            owner: table.key.clone(),
            included_at: (key != "code").then(|| node.place.clone()),
        });
        Some(self.blocks.len() - 1)
    }

    fn add_work_on_storage(&mut self) {
        let mut codes = self.blocks.iter().map(|block| block.source.code());
        let source = codes.find_map(draft::work_on_storage);
        self.blocks.extend(source.map(|source| Block {
            source,
            role: Role::Work,
            owner: String::new(),
            included_at: None,
        }));
    }

    /// The library components that `--storage` can put in the place of the service `store`.
    fn add_storages(&mut self, table: &Location) {
        let names = Storage::ALL.map(|storage| format!("library/{}", storage.name()));
        for (name, source) in names
            .iter()
            .filter_map(|name| Some((name, draft::library(name)?)))
        {
            let block = Some(self.blocks.len());
            self.declare_in_toml("store", &source.place(&(0..0)), Kind::Service, block);
            self.blocks.push(Block {
                source,
                role: Role::Storage,
                owner: name.clone(),
                included_at: Some(table.clone()),
            });
        }
    }

    /// The named copies of a client, and their parameters.
    fn declare_copies(&mut self, table: &Node, block: Option<usize>) {
        for copy in items(table, "copies") {
            self.declare_string(copy, Kind::Client, block);
            for entry in entries(copy) {
                match &*entry.key {
                    "name" => self.declare_string(&entry.node, Kind::Client, block),
                    "on" => {}
                    _ => self.declare_key(entry, Kind::Parameter, None),
                }
            }
        }
    }

    fn declare_key(&mut self, entry: &Entry, kind: Kind, block: Option<usize>) {
        self.declare_in_toml(&entry.key, &entry.key_place, kind, block);
    }

    fn declare_string(&mut self, node: &Node, kind: Kind, block: Option<usize>) {
        if let Some(name) = node.text() {
            self.declare_in_toml(name, &node.place, kind, block);
        }
    }

    fn declare_in_toml(&mut self, name: &str, place: &Location, kind: Kind, block: Option<usize>) {
        self.symbols.push(Symbol {
            name: name.to_owned(),
            kind,
            place: place.clone(),
            block,
            item: 0..0,
        });
    }

    fn add_mentions(&mut self, node: &Node) {
        match &node.value {
            Value::Text(_) => self.mentions.push(node.place.clone()),
            Value::List(items) => items.iter().for_each(|it| self.add_mentions(it)),
            _ => {
                for entry in entries(node).iter().filter(|it| !PROSE.contains(&&*it.key)) {
                    self.mentions.push(entry.key_place.clone());
                    self.add_mentions(&entry.node);
                }
            }
        }
    }
}

fn entries(table: &Node) -> &[Entry] {
    table.table().map_or(&[], |it| &it.entries)
}

fn below<'a>(table: &'a Node, key: &str) -> &'a [Entry] {
    table.entry(key).map_or(&[], |it| entries(&it.node))
}

fn items<'a>(table: &'a Node, key: &str) -> &'a [Node] {
    let list = table.entry(key).and_then(|it| it.node.list());
    list.unwrap_or_default()
}
