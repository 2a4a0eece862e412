//! Chooses the facts that fit into an explanation, and puts them in order.

/// How much a fact explains, the most first.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Rank {
    /// How the lock was lost, a fault, or where a thread waits for ever.
    Cause,
    /// Why a client or server went on.
    Reason,
    /// What connects the other facts.
    Background,
    /// Where a value came from.
    Detail,
}

/// A statement that is true of the trace, whichever other facts are chosen.
pub(super) struct Fact {
    rank: Rank,
    /// The step that gives it its place in the paragraph.
    position: usize,
    /// A sentence without its full stop.
    text: String,
    /// The position of a cause whose sentence it can continue, and the conjunction.
    link: Option<(usize, &'static str)>,
}

impl Fact {
    pub(super) fn new(rank: Rank, position: usize, text: String) -> Fact {
        Fact {
            rank,
            position,
            text,
            link: None,
        }
    }

    /// Continues the sentence of the cause at this position, if no other fact comes between them.
    pub(super) fn linked(self, conjunction: &'static str, cause: Option<usize>) -> Fact {
        Fact {
            link: cause.map(|it| (it, conjunction)),
            ..self
        }
    }
}

pub(super) fn words(text: &str) -> usize {
    text.split_whitespace().count()
}

/// The sentences of the best facts that fit into `room` words, each followed by a space.
pub(super) fn paragraph(mut facts: Vec<Fact>, mut room: usize) -> String {
    facts.sort_by_key(|it| it.rank);
    let mut chosen: Vec<Fact> = Vec::new();
    for fact in facts {
        let length = words(&fact.text) + usize::from(fact.link.is_some());
        let is_repeated = |it: &Fact| {
            it.text == fact.text
                || (it.rank, fact.rank) == (Rank::Cause, Rank::Detail)
                    && it.position == fact.position
        };
        if length <= room && !chosen.iter().any(is_repeated) {
            room -= length;
            chosen.push(fact);
        }
    }
    chosen.sort_by_key(|it| it.position);
    let mut sentences: Vec<String> = Vec::new();
    // The position of the last sentence, if that is a single cause.
    let mut open = None;
    for fact in chosen {
        if let Some(((_, conjunction), last)) = fact
            .link
            .filter(|it| Some(it.0) == open)
            .zip(sentences.last_mut())
        {
            *last += &format!(", {conjunction} {}", fact.text);
            open = None;
        } else {
            open = (fact.rank == Rank::Cause).then_some(fact.position);
            sentences.push(fact.text);
        }
    }
    sentences.into_iter().map(|it| it + ". ").collect()
}
