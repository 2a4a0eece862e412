//! A model file whose code is a tree of lines, and edits of that tree.

use std::fmt;

use fencepost_test_support::rng::Rng;

use super::program;

/// A line without its indentation and comment. A label is a line of its own, above its statements.
#[derive(Clone, PartialEq)]
pub(super) struct Line {
    pub(super) text: String,
    pub(super) below: Vec<Line>,
}

impl Line {
    pub(super) fn new(text: impl Into<String>, below: impl Into<Vec<Line>>) -> Line {
        Line {
            text: text.into(),
            below: below.into(),
        }
    }

    pub(super) fn first_word(&self) -> &str {
        self.text.split([' ', '(']).next().unwrap()
    }

    pub(super) fn is_label(&self) -> bool {
        self.text.ends_with(':')
    }

    pub(super) fn declares_variables(&self) -> bool {
        ["state", "volatile state", "durable state", "shared"].contains(&self.text.as_str())
    }

    /// Whether it belongs to the statement before it.
    pub(super) fn continues_statement(&self) -> bool {
        ["else", "or", "otherwise"].contains(&self.first_word())
    }

    /// Whether the text of this line, or of one below it, has a property.
    pub(super) fn any(&self, has: &dyn Fn(&str) -> bool) -> bool {
        has(&self.text) || self.below.iter().any(|it| it.any(has))
    }

    fn print(&self, indent: usize, to: &mut fmt::Formatter<'_>) -> fmt::Result {
        writeln!(to, "{:indent$}{}", "", self.text)?;
        self.below
            .iter()
            .try_for_each(|it| it.print(indent + 2, to))
    }
}

/// The code of a service, a client or a node.
#[derive(Clone, PartialEq)]
pub(super) struct Section {
    /// The text between the previous code and this one.
    before: String,
    pub(super) is_client: bool,
    pub(super) items: Vec<Line>,
}

#[derive(Clone, PartialEq)]
pub(super) struct Source {
    pub(super) sections: Vec<Section>,
    after: String,
}

/// A line in its context.
pub(super) struct Site<'a> {
    pub(super) source: &'a Source,
    pub(super) is_client: bool,
    /// The lines that it is below, outermost first.
    pub(super) above: Vec<&'a Line>,
    pub(super) before: &'a [Line],
    pub(super) line: &'a Line,
    pub(super) after: &'a [Line],
    /// A name that is not yet in use.
    pub(super) name: String,
}

/// Replaces some lines, of which the first is that of a site.
pub(super) struct Edit {
    pub(super) replaced: usize,
    pub(super) lines: Vec<Line>,
    pub(super) declaration: Option<Line>,
}

impl Edit {
    pub(super) fn of_line(lines: impl Into<Vec<Line>>) -> Edit {
        Edit {
            replaced: 1,
            lines: lines.into(),
            declaration: None,
        }
    }
}

/// Proposes edits of a site. A rule knows no types or scopes, so the first edit that gives a valid model is made.
pub(super) type Rule = fn(&Site<'_>, &mut Rng) -> Vec<Edit>;

/// The index of a section, and then that of a line at each level.
type Path = Vec<usize>;

impl Source {
    pub(super) fn parse(text: &str) -> Source {
        let (mut sections, mut before, mut is_client) = (Vec::new(), String::new(), false);
        let mut lines = text.lines().filter(|it| !it.starts_with('#'));
        while let Some(line) = lines.next() {
            if let Some(quotes) = line.strip_prefix("code = ") {
                let code: Vec<_> = lines.by_ref().take_while(|it| *it != quotes).collect();
                sections.push(Section {
                    before: std::mem::take(&mut before),
                    is_client,
                    items: items(&code.join("\n"), is_client),
                });
            } else {
                is_client = line.starts_with("[client.") || is_client && !line.starts_with('[');
                before += &format!("{line}\n");
            }
        }
        Source {
            sections,
            after: before,
        }
    }

    /// Applies a rule at up to `most` random sites.
    pub(super) fn rewrite(&mut self, rule: Rule, most: usize, rng: &mut Rng) {
        let mut paths = Vec::new();
        for (at, section) in self.sections.iter().enumerate() {
            add_paths(&section.items, &[at], &mut paths);
        }
        paths.retain(|it| !rule(&self.site(it, String::new()), rng).is_empty());
        while paths.len() > most {
            paths.remove(rng.below(paths.len()));
        }
        // An edit changes only the paths after its own.
        for path in paths.iter().rev() {
            let name = format!("new-{}", rng.below(1 << 20));
            let edits = rule(&self.site(path, name), rng);
            let mut edited = edits.into_iter().map(|it| self.edited(path, it));
            if let Some(valid) = edited.find(|it| program(&it.to_string(), &[]).is_ok()) {
                *self = valid;
            }
        }
    }

    fn site(&self, path: &[usize], name: String) -> Site<'_> {
        let (section, at) = (&self.sections[path[0]], path[path.len() - 1]);
        let (mut block, mut above) = (&section.items, Vec::new());
        for at in &path[1..path.len() - 1] {
            above.push(&block[*at]);
            block = &block[*at].below;
        }
        Site {
            source: self,
            is_client: section.is_client,
            above,
            before: &block[..at],
            line: &block[at],
            after: &block[at + 1..],
            name,
        }
    }

    fn edited(&self, path: &[usize], edit: Edit) -> Source {
        let mut source = self.clone();
        let mut block = &mut source.sections[path[0]].items;
        block.extend(edit.declaration);
        for at in &path[1..path.len() - 1] {
            block = &mut block[*at].below;
        }
        let at = path[path.len() - 1];
        block.splice(at..at + edit.replaced, edit.lines);
        source
    }
}

impl fmt::Display for Source {
    fn fmt(&self, to: &mut fmt::Formatter<'_>) -> fmt::Result {
        for section in &self.sections {
            writeln!(to, "{}code = '''", section.before)?;
            section.items.iter().try_for_each(|it| it.print(0, to))?;
            writeln!(to, "'''")?;
        }
        write!(to, "{}", self.after)
    }
}

/// Adds the paths of all lines but the declarations of variables and fields, in the order of the text.
fn add_paths(block: &[Line], parent: &[usize], paths: &mut Vec<Path>) {
    for (at, line) in block.iter().enumerate() {
        if !line.declares_variables() && line.first_word() != "record" {
            let path = [parent, &[at]].concat();
            paths.push(path.clone());
            add_paths(&line.below, &path, paths);
        }
    }
}

/// The declarations in some code. A thread without a name gets one.
fn items(code: &str, is_client: bool) -> Vec<Line> {
    // The formatter aligns the lines under a label with its first statement.
    let code = fencepost_language::format(code).unwrap();
    let (mut rows, mut has_fields) = (Vec::new(), false);
    for line in code
        .lines()
        .map(|it| it.split('#').next().unwrap().trim_end())
    {
        let mut text = line.trim_start();
        if text == line && !text.is_empty() {
            let line = Line::new(text, []);
            has_fields = line.declares_variables() || line.first_word() == "record";
        }
        while let Some((label, rest)) = text.split_once(": ")
            && !has_fields
            && !label.contains([' ', '('])
        {
            rows.push((line.len() - text.len(), &text[..=label.len()]));
            text = rest.trim_start();
        }
        rows.extend((!text.is_empty()).then_some((line.len() - text.len(), text)));
    }
    let is_declaration = |it: &Line| {
        !is_client
            || it.declares_variables()
            || ["record", "procedure", "thread", "on"].contains(&it.first_word())
    };
    let (mut items, statements): (Vec<_>, Vec<_>) =
        block(&rows).into_iter().partition(is_declaration);
    items.extend((!statements.is_empty()).then(|| Line::new("thread main", statements)));
    items
}

/// The trees of some lines, each with its indentation.
fn block(mut rows: &[(usize, &str)]) -> Vec<Line> {
    let mut lines = Vec::new();
    while let [(indent, text), rest @ ..] = rows {
        let below;
        (below, rows) = rest.split_at(rest.iter().take_while(|it| it.0 > *indent).count());
        lines.push(Line::new(*text, block(below)));
    }
    lines
}
