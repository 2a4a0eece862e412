//! Generates randomly formatted programs that are syntactically valid but need not type-check.

use fencepost_test_support::rng::Rng;

/// How a program is written.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Style {
    /// With any spaces that the language allows, blank lines and comments.
    Any,
    /// Without comments and blank lines, and with a single space behind every colon.
    PlainColons,
}

/// The program of one seed, formatted according to another.
pub(crate) fn text(program: u64, style: u64, kind: Style) -> String {
    let items = Generator(Rng::new(program)).items();
    let mut printer = Printer {
        rng: Rng::new(style),
        kind,
        lines: Vec::new(),
    };
    let margin = printer.rng.below(2) * printer.rng.below(5);
    printer.block(&items, margin);
    let line_end = if printer.rng.below(8) == 0 {
        "\r\n"
    } else {
        "\n"
    };
    let line_end = if kind == Style::Any { line_end } else { "\n" };
    printer.lines.join(line_end)
}

/// A line and its nested block.
enum Node {
    /// Tokens with a space between any two.
    Line(String),
    /// A line with a block below it.
    Block(String, Vec<Node>),
    /// A label with its first statement behind it, and the others below that.
    Label(String, Vec<Node>),
}

const FIELDS: [&str; 8] = [
    "owner : grant",
    "a : 0 .. ttl - 1 per client = 3",
    "is-it : yes / no per 1 .. 2",
    "line : queue of client at most 2",
    "value : data guarded by cache . overlap",
    "mine : copy of store . value",
    "state : waiting or running or done",
    "primary : server = any",
];

const HEADS: [&str; 8] = [
    "operation set ( v : id , rest-of : 0 .. ttl )",
    "operation get",
    "procedure settle",
    "when silent is over and ( x or not ( y ) ) within 1",
    "for any client c , when silent [ c ] is over and alive [ c ] within 1",
    "fault evict when owner is not nobody",
    "thread heart , stopped",
    "on notice lost with v",
];

const STATEMENTS: [&str; 28] = [
    "x = a + b * - 1",
    "x = - ( a - b ) / 2",
    "x = a-b - c-d",
    "x = 1 if a <= b else ( c )",
    "who , seen = api . get ( a , b ) from majority within timeout - 1",
    "token = highest of lock . acquire ( - 1 , f ( x ) ) from majority",
    "seen = each of redis . get from all within 3",
    "jobs [ c ] . owner = first p in line where p is not me",
    "x = any server that is up",
    "x = job ( name : v , done : no )",
    "x = record job with name = v , done = no",
    "owner = caller for ttl promised ttl - drift",
    "owner = copy of caller for rest-of",
    "store . write ( token )",
    "send redis . del to those where seen is mine",
    "send to ( v ) to others",
    "retry epoch = lock . acquire",
    "refuse unless owner is nobody or ( a > b and c < d )",
    "no answer while silent is running",
    "return record , version",
    "notify holder of granted fence [ holder ] within 2",
    "wait 1 .. ttl - 1",
    "wait until copies >= wait-for",
    "wait any",
    "hold cache . overlap while heard with token",
    "write value from x",
    "x = count of line + length of line",
    "drop",
];

const WORDS: [&str; 6] = ["a", "load", "acquire", "hand-over", "x_1", "until"];

/// Generates the tokens and the block structure.
struct Generator(Rng);

impl Generator {
    fn items(&mut self) -> Vec<Node> {
        let mut items = Vec::new();
        if self.0.below(3) == 0 {
            items.extend(self.statements(3));
        }
        for _ in 0..1 + self.0.below(4) {
            let item = match self.0.below(3) {
                0 => Node::Block("volatile state".into(), self.fields()),
                1 => Node::Block("record job".into(), self.fields()),
                _ => Node::Block(self.0.one(&HEADS).into(), self.statements(4)),
            };
            items.push(item);
        }
        items
    }

    fn fields(&mut self) -> Vec<Node> {
        let fields = 1 + self.0.below(3);
        let field = |_| Node::Line(self.0.one(&FIELDS).into());
        (0..fields).map(field).collect()
    }

    fn statements(&mut self, depth: usize) -> Vec<Node> {
        let mut statements = Vec::new();
        for _ in 0..1 + self.0.below(4) {
            self.statement(depth, &mut statements);
        }
        statements
    }

    fn statement(&mut self, depth: usize, into: &mut Vec<Node>) {
        let deeper = depth.saturating_sub(1);
        let kind = if depth == 0 { 9 } else { self.0.below(10) };
        match kind {
            0 => self.blocks(
                &["if not ( a or b )", "else if x in q", "else"],
                deeper,
                into,
            ),
            1 => self.blocks(&["either", "or", "or"], deeper, into),
            2 => self.blocks(&["repeat ( 3 ) + 1", "otherwise"], deeper, into),
            3 => self.blocks(&["loop"], deeper, into),
            4 => self.blocks(&["for each j in 0 .. 2"], deeper, into),
            5 | 6 => {
                let label = self.0.one(&WORDS).to_string();
                into.push(Node::Label(label, self.statements(deeper)));
            }
            7 => {
                let label = format!("{} :", self.0.one(&WORDS));
                into.push(Node::Block(label, self.statements(deeper)));
            }
            _ => into.push(Node::Line(self.0.one(&STATEMENTS).into())),
        }
    }

    fn blocks(&mut self, heads: &[&str], depth: usize, into: &mut Vec<Node>) {
        for head in heads {
            into.push(Node::Block((*head).into(), self.statements(depth)));
        }
    }
}

/// Chooses the whitespace and the comments.
struct Printer {
    rng: Rng,
    kind: Style,
    lines: Vec<String>,
}

impl Printer {
    fn block(&mut self, nodes: &[Node], indent: usize) {
        for node in nodes {
            self.between(indent);
            match node {
                Node::Line(tokens) => self.line(tokens, indent),
                Node::Block(head, block) => {
                    self.line(head, indent);
                    let deeper = indent + 1 + self.rng.below(4);
                    self.block(block, deeper);
                }
                Node::Label(label, block) => self.label(label, block, indent),
            }
        }
    }

    /// The first statement of the block is written behind the label.
    fn label(&mut self, label: &str, block: &[Node], indent: usize) {
        let plain = self.kind == Style::PlainColons;
        let gap = if plain { 1 } else { self.rng.below(4) };
        let column = indent + label.len() + 1 + gap;
        let first = self.lines.len();
        let kind = std::mem::replace(&mut self.kind, Style::PlainColons);
        let Some((head, rest)) = block.split_first() else {
            return;
        };
        self.block(std::slice::from_ref(head), column);
        self.kind = kind;
        self.lines[first].replace_range(..column, &format!("{:indent$}{label}:{:gap$}", "", ""));
        self.block(rest, column);
    }

    fn line(&mut self, tokens: &str, indent: usize) {
        let mut line = " ".repeat(indent);
        let mut last = ' ';
        for token in tokens.split(' ') {
            let first = token.chars().next().unwrap_or(' ');
            if last != ' ' {
                line += &" ".repeat(self.gap(last, first));
            }
            line += token;
            last = token.chars().last().unwrap_or(' ');
        }
        if self.kind == Style::Any {
            line += &" ".repeat(self.rng.below(3));
            if self.rng.below(4) == 0 {
                line += self
                    .rng
                    .one(&["# why", "#", "## no  heading", "# a: b # c"]);
                line += &" ".repeat(self.rng.below(3));
            }
        }
        self.lines.push(line);
    }

    /// The number of spaces between tokens with these adjacent characters.
    fn gap(&mut self, last: char, first: char) -> usize {
        if last == ':' && self.kind == Style::PlainColons {
            return 1;
        }
        let needs_one = |c: char| c.is_ascii_alphanumeric() || matches!(c, '-' | '_');
        let is_needed = (needs_one(last) && needs_one(first)) || (last == '.' && first == '.');
        usize::from(is_needed) + self.rng.below(3)
    }

    /// Blank lines and comments before a line.
    fn between(&mut self, indent: usize) {
        if self.kind == Style::PlainColons {
            return;
        }
        for _ in 0..self.rng.below(2) * self.rng.below(4) {
            let line = match self.rng.below(3) {
                0 => " ".repeat(self.rng.below(3)),
                1 => format!("{:indent$}# here", ""),
                _ => format!(
                    "{:width$}{}",
                    "",
                    self.rng.one(&["# anywhere", "## heading", "#"]),
                    width = self.rng.below(40)
                ),
            };
            self.lines.push(line);
        }
    }
}
