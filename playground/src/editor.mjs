// The editor, which is CodeMirror.

/** @import { ModelError } from "./protocol.mjs" */
import { defaultKeymap, history, historyKeymap, indentWithTab } from "@codemirror/commands";
import { lintGutter, setDiagnostics } from "@codemirror/lint";
import { searchKeymap } from "@codemirror/search";
import { EditorState } from "@codemirror/state";
import { EditorView, highlightSpecialChars, keymap, lineNumbers } from "@codemirror/view";
import { byId, element } from "./dom.mjs";
import { highlighting } from "./highlighting.mjs";

/**
 * @param {string[]} keywords
 * @param {(text: string, isReplaced: boolean) => void} onEdit `isReplaced` if the edit has kept none of the old text.
 */
export function createEditor(keywords, onEdit) {
  const extensions = [
    lineNumbers(),
    lintGutter(),
    history(),
    EditorView.lineWrapping,
    highlightSpecialChars(),
    highlighting(keywords),
    // The page handles Mod-Enter.
    keymap.of([...defaultKeymap.filter((it) => it.key !== "Mod-Enter"), ...historyKeymap, ...searchKeymap, indentWithTab]),
    EditorView.contentAttributes.of({ "aria-label": "Model text", tabindex: "0" }),
    // Opening a model must not scroll the page, where the editor may be below the result.
    EditorView.scrollHandler.of((editor, { head }, { y }) => {
      if (y !== "start" || editor.hasFocus) return false;
      editor.scrollDOM.scrollTop = editor.lineBlockAt(head).top;
      return true;
    }),
    EditorView.darkTheme.of(matchMedia("(prefers-color-scheme: dark)").matches),
    EditorView.updateListener.of(({ docChanged, changes, state }) => {
      if (!docChanged) return;
      let keptLength = 0;
      changes.iterGaps((_before, _after, length) => (keptLength += length));
      onEdit(state.doc.toString(), keptLength === 0);
    }),
  ];
  const view = new EditorView({ parent: byId("editor") });

  /** @param {ModelError} error */
  function listed({ from, message }) {
    const onclick = () => {
      view.dispatch({ selection: { anchor: Math.min(from, view.state.doc.length) }, scrollIntoView: true });
      view.focus();
    };
    return element("button", { onclick }, `Line ${view.state.doc.lineAt(from).number}: ${message}`);
  }

  return {
    /**
     * Returns the text with the editor's line endings.
     * @param {string} doc
     * @param {boolean} skipsHeader Whether to scroll past the comments at the top.
     */
    open(doc, skipsHeader) {
      view.setState(EditorState.create({ doc, extensions }));
      const anchor = skipsHeader ? Math.max(0, view.state.doc.toString().search(/^[^#\n]/m)) : 0;
      view.dispatch({ selection: { anchor }, effects: EditorView.scrollIntoView(anchor, { y: "start" }) });
      return view.state.doc.toString();
    },
    /** @param {ModelError[]} errors */
    showErrors(errors) {
      view.dispatch(setDiagnostics(view.state, errors.map((it) => ({ ...it, severity: "error" }))));
      byId("errors").replaceChildren(...errors.map(listed));
    },
  };
}
