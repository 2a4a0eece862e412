-- Starts `fencepost lsp` for TOML and code files. The server decides which of them belong to a model.
-- Copy this file to ~/.config/nvim/plugin/. It needs Neovim 0.7, and 0.9 for highlighting.

local config = { name = "fencepost", cmd = { "fencepost", "lsp" } }

---@type integer?
local client

---@param event { buf: integer }
local function attach(event)
  if vim.fn.executable(config.cmd[1]) == 0 then
    vim.notify_once("fencepost is not on the PATH, so models get no language server", vim.log.levels.WARN)
  elseif client and vim.lsp.get_client_by_id(client) then
    vim.lsp.buf_attach_client(event.buf, client)
  elseif vim.lsp.start then
    client = vim.lsp.start(config, { bufnr = event.buf })
  else
    client = vim.lsp.start_client(config)
    vim.lsp.buf_attach_client(event.buf, client)
  end
end

vim.api.nvim_create_autocmd({ "BufReadPost", "BufNewFile" }, {
  group = vim.api.nvim_create_augroup("fencepost", {}),
  pattern = { "*.toml", "*.lock" },
  callback = attach,
})
