// The editors of the model and of the jobs, which are CodeMirror.

/** @import { Extension } from "@codemirror/state" */
/** @import { ModelError } from "./protocol.mjs" */
import { defaultKeymap, history, historyKeymap, indentWithTab } from "@codemirror/commands";
import { lintGutter, setDiagnostics } from "@codemirror/lint";
import { searchKeymap } from "@codemirror/search";
import { EditorState } from "@codemirror/state";
import { EditorView, highlightSpecialChars, keymap, lineNumbers, placeholder } from "@codemirror/view";
import { byId, element } from "./dom.mjs";
import { highlighting } from "./highlighting.mjs";

/** @typedef {(text: string, isReplaced: boolean) => void} OnEdit `isReplaced` if the edit has kept none of the old text. */

/**
 * @param {string[]} keywords
 * @param {OnEdit} onEdit
 */
export function createModelEditor(keywords, onEdit) {
  return createEditor(byId("editor"), byId("errors"), onEdit, [
    lineNumbers(),
    lintGutter(),
    highlighting(keywords),
    keymap.of([...searchKeymap, indentWithTab]),
    EditorView.contentAttributes.of({ "aria-label": "Model text" }),
  ]);
}

/**
 * @param {OnEdit} onEdit
 * @param {(text: string) => boolean} onPaste Returns true if it has taken the text.
 */
export function createJobEditor(onEdit, onPaste) {
  return createEditor(byId("job-editor"), byId("job-errors"), onEdit, [
    placeholder("on request: lock; read row; write row; unlock"),
    EditorView.domEventHandlers({ paste: ({ clipboardData }) => onPaste(clipboardData?.getData("text/plain") ?? "") }),
    EditorView.contentAttributes.of({ "aria-label": "Jobs" }),
  ]);
}

/**
 * @param {HTMLElement} parent
 * @param {HTMLElement} errorList
 * @param {OnEdit} onEdit
 * @param {Extension[]} own
 */
function createEditor(parent, errorList, onEdit, own) {
  const extensions = [
    history(),
    EditorView.lineWrapping,
    highlightSpecialChars(),
    // The page handles Mod-Enter.
    keymap.of([...defaultKeymap.filter((it) => it.key !== "Mod-Enter"), ...historyKeymap]),
    own,
    EditorView.contentAttributes.of({ tabindex: "0" }),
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
  const view = new EditorView({ parent, extensions });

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
     * Keeps the cursor and the editor's own undo, if it has this text already.
     * @param {string} doc
     * @param {boolean} [skipsHeader] Whether to scroll past the comments at the top.
     */
    show(doc, skipsHeader) {
      if (doc === view.state.doc.toString()) return;
      view.setState(EditorState.create({ doc, extensions }));
      errorList.replaceChildren();
      const anchor = skipsHeader ? Math.max(0, doc.search(/^[^#\n]/m)) : 0;
      view.dispatch({ selection: { anchor }, effects: EditorView.scrollIntoView(anchor, { y: "start" }) });
    },
    /** @param {string} line */
    addLine(line) {
      const { doc } = view.state;
      const insert = doc.line(doc.lines).length ? `\n${line}` : line;
      view.dispatch({ changes: { from: doc.length, insert }, selection: { anchor: doc.length + insert.length }, scrollIntoView: true });
      view.focus();
    },
    /** @param {ModelError[]} errors */
    showErrors(errors) {
      view.dispatch(setDiagnostics(view.state, errors.map((it) => ({ ...it, severity: "error" }))));
      errorList.replaceChildren(...errors.map(listed));
    },
  };
}
