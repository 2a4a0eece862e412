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
 * @param {(text: string) => void} onEdit
 */
export function createEditor(keywords, onEdit) {
  const extensions = [
    lineNumbers(),
    lintGutter(),
    history(),
    highlightSpecialChars(),
    highlighting(keywords),
    // The page handles Mod-Enter.
    keymap.of([...defaultKeymap.filter((it) => it.key !== "Mod-Enter"), ...historyKeymap, ...searchKeymap, indentWithTab]),
    EditorView.contentAttributes.of({ "aria-label": "Model text" }),
    EditorView.darkTheme.of(matchMedia("(prefers-color-scheme: dark)").matches),
    EditorView.updateListener.of((it) => it.docChanged && onEdit(it.state.doc.toString())),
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
     */
    open(doc) {
      view.setState(EditorState.create({ doc, extensions }));
      view.scrollDOM.scrollTo(0, 0);
      return view.state.doc.toString();
    },
    /** @param {ModelError[]} errors */
    showErrors(errors) {
      view.dispatch(setDiagnostics(view.state, errors.map((it) => ({ ...it, severity: "error" }))));
      byId("errors").replaceChildren(...errors.map(listed));
    },
  };
}
