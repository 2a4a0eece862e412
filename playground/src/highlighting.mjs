// Highlights TOML, and the code within its multi-line strings.

import { StreamLanguage, syntaxHighlighting } from "@codemirror/language";
import { toml } from "@codemirror/legacy-modes/mode/toml";
import { classHighlighter } from "@lezer/highlight";

/** @param {string[]} keywords */
export function highlighting(keywords) {
  const language = StreamLanguage.define({
    startState: (unit) => ({ isCode: false, toml: toml.startState?.(unit) }),
    copyState: (state) => structuredClone(state),
    token(stream, state) {
      if (stream.match(/^('''|""")/)) {
        state.isCode = !state.isCode;
        return "string";
      }
      if (!state.isCode) return toml.token(stream, state.toml);
      if (stream.match(/^#.*/)) return "comment";
      if (stream.match(/^\d[\w.]*/)) return "number";
      if (stream.match(/^[a-z_][\w-]*/i)) return keywords.includes(stream.current()) ? "keyword" : null;
      stream.next();
      return null;
    },
    languageData: { commentTokens: { line: "#" } },
  });
  return [language, syntaxHighlighting(classHighlighter)];
}
