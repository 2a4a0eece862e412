// Starts `fencepost lsp` for TOML and code files. The server decides which of them belong to a model.

const vscode = require("vscode");
const { LanguageClient } = require("vscode-languageclient/node");

const FILES = "**/*.{toml,lock}";

/** @type {LanguageClient | undefined} */
let client;

/**
 * @param {vscode.LogOutputChannel} outputChannel
 * @param {vscode.FileSystemWatcher} fileEvents
 * @returns {Promise<void>}
 */
async function restart(outputChannel, fileEvents) {
  await deactivate();
  const command = vscode.workspace.getConfiguration("fencepost").get("path", "fencepost");
  client = new LanguageClient(
    "fencepost",
    "Fencepost",
    { command, args: ["lsp"] },
    {
      documentSelector: [
        { scheme: "file", pattern: FILES },
        { scheme: "untitled", language: "toml" },
      ],
      synchronize: { fileEvents },
      outputChannel,
    },
  );
  try {
    await client.start();
  } catch {
    vscode.window.showErrorMessage(
      `Cannot run "${command} lsp". Install Fencepost, or set fencepost.path to the path of the command.`,
    );
  }
}

/**
 * @param {vscode.ExtensionContext} context
 * @returns {Promise<void>}
 */
function activate(context) {
  const outputChannel = vscode.window.createOutputChannel("Fencepost", { log: true });
  const fileEvents = vscode.workspace.createFileSystemWatcher(FILES);
  const start = () => restart(outputChannel, fileEvents);
  context.subscriptions.push(
    outputChannel,
    fileEvents,
    vscode.commands.registerCommand("fencepost.restart", start),
    vscode.workspace.onDidChangeConfiguration((event) => event.affectsConfiguration("fencepost.path") && start()),
  );
  return start();
}

/** @returns {Promise<void>} */
async function deactivate() {
  if (client?.isRunning()) {
    await client.stop();
  }
}

module.exports = { activate, deactivate };
