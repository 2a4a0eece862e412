// What the server tells: `/way/3/1` is the path of these choices, what can happen next, and a drawing.

/** The most paths that are remembered. Each has a drawing. */
const REMEMBERED = 200;
const remembered = new Map();

/** What the server knows of a path: the promise of `{ account, moves, drawing }`, or of null. */
function ask(choices) {
  const path = ["way", ...choices].join("/");
  if (!remembered.has(path)) {
    const answer = fetchPath(path);
    answer.catch(() => remembered.delete(path));
    remembered.set(path, answer);
    if (remembered.size > REMEMBERED) {
      remembered.delete(remembered.keys().next().value);
    }
  }
  return remembered.get(path);
}

async function fetchPath(path) {
  const response = await fetch(path);
  if (!response.ok && response.status !== 404) {
    throw new Error(await response.text());
  }
  return response.status === 404 ? null : response.json();
}

/** How many of the choices lead somewhere, and how many moves there are where they end. */
async function longestPath(choices) {
  let good = 0;
  let bad = choices.length;
  while (bad - good > 1) {
    const middle = Math.floor((good + bad) / 2);
    if (await ask(choices.slice(0, middle))) {
      good = middle;
    } else {
      bad = middle;
    }
  }
  return { good, moves: (await ask(choices.slice(0, good))).moves.length };
}

