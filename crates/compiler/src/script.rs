//! Free choices: one transition after another, each by its choices, depth first.

/// The choices of one transition: a path in the tree of all.
#[derive(Clone, Debug, Default)]
pub(super) struct Script {
    /// What is chosen, and among how many.
    path: Vec<(u16, u16)>,
    at: usize,
}

/// So many ways a free choice has at most: choices are written as bytes.
const MOST_WAYS: usize = 256;

impl Script {
    /// The next choice: what the path says, or else the first of so many. `None` if these are too many.
    pub(super) fn choose(&mut self, ways: usize) -> Option<usize> {
        if ways > MOST_WAYS {
            return None;
        }
        let at = self.at;
        self.at += 1;
        if at == self.path.len() {
            self.path.push((0, u16::try_from(ways).ok()?));
        }
        Some(self.path[at].0.into())
    }

    /// Goes on to the next path, if there is one.
    pub(super) fn next(&mut self) -> bool {
        self.path.truncate(self.at);
        self.at = 0;
        while let Some((chosen, ways)) = self.path.pop() {
            if chosen + 1 < ways {
                self.path.push((chosen + 1, ways));
                return true;
            }
        }
        false
    }
}

#[cfg(test)]
mod tests {
    use super::Script;

    #[test]
    fn paths_come_depth_first_and_each_once() {
        let mut script = Script::default();
        let mut seen = Vec::new();
        loop {
            let first = script.choose(2).unwrap();
            // Only the second way has another choice behind it.
            let second = (first == 1).then(|| script.choose(3).unwrap());
            seen.push((first, second));
            if !script.next() {
                break;
            }
        }
        assert_eq!(seen, [(0, None), (1, Some(0)), (1, Some(1)), (1, Some(2))]);
    }
}
