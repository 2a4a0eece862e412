-- Follows the tutorial in headless Neovim, with the shipped settings. See .ci/parts/editors.

local api = vim.api

local function wait(what, condition)
  assert(vim.wait(30000, condition, 10), "timed out waiting for " .. what)
end

local function equal(found, expected)
  assert(vim.deep_equal(found, expected), vim.inspect(found) .. " is not " .. vim.inspect(expected))
end

local function text()
  return table.concat(api.nvim_buf_get_lines(0, 0, -1, true), "\n") .. "\n"
end

local function client()
  return (vim.lsp.get_clients or vim.lsp.get_active_clients)()[1]
end

local function open(name, content, line_break)
  local file = assert(io.open(name, "wb"))
  file:write((content:gsub("\n", line_break or "\n")))
  file:close()
  vim.cmd("edit " .. name)
  wait("the server", function()
    return client() and client().initialized and vim.lsp.buf_is_attached(0, client().id)
  end)
end

local function go_to(pattern)
  assert(vim.fn.search(pattern, "cw") > 0, "there is no " .. pattern)
end

local function ask(method)
  local params = vim.lsp.util.make_position_params(0, "utf-16")
  local answer = vim.lsp.buf_request_sync(0, "textDocument/" .. method, params, 30000)[client().id]
  equal(answer.error or answer.err, nil)
  return answer.result ~= vim.NIL and answer.result or nil
end

-- Waits until the diagnostics underline these texts.
local function underlined(expected)
  wait("diagnostics at " .. vim.inspect(expected), function()
    local found = vim.tbl_map(function(it)
      return vim.fn.getline(it.lnum + 1):sub(it.col + 1, it.end_col)
    end, vim.diagnostic.get(0))
    return vim.deep_equal(found, expected)
  end)
end

local function quick_fix(title)
  local before = text()
  vim.ui.select = function(items, options, choose)
    equal(options.format_item(items[1]):sub(1, #title), title)
    choose(items[1], 1)
  end
  vim.lsp.buf.code_action()
  wait(title, function()
    return text() ~= before
  end)
end

local function first_model(model)
  open("first.toml", model:gsub("the current holder", "der Träger 🔒"), "\r\n")
  equal(vim.bo.fileformat, "dos")
  local saved = text()

  vim.cmd("%s/retry lock.acquire/retry lock.aquire/ | %s/wait any/wait any;/")
  underlined({ ";", "aquire" })
  go_to("aquire")
  quick_fix("Write `acquire`")
  underlined({ ";" })
  go_to(";")
  quick_fix("Remove `;`")
  underlined({})
  equal(text(), saved)

  go_to([[unless \zsowner]])
  assert(ask("hover").contents.value:find("owner: grant +# der Träger 🔒"))
  go_to([[^ *\zshold]])
  assert(ask("hover").contents.value:find("believes that it holds the lock"))

  go_to([[store\.\zswrite]])
  equal(vim.tbl_map(function(it)
    return it.label
  end, ask("completion")), { "read", "write" })
  vim.lsp.buf.definition()
  wait("the definition", function()
    return api.nvim_get_current_line() == "operation write"
  end)

  vim.cmd("%s/owner = nobody/owner=nobody/")
  local format = vim.lsp.buf.format or vim.lsp.buf.formatting_sync
  format()
  wait("formatting", function()
    return text() == saved
  end)

  assert(#ask("semanticTokens/full").data > 0)
  if vim.lsp.semantic_tokens then
    go_to([[^ *\zsrefuse]])
    wait("highlighting", function()
      return ((vim.lsp.semantic_tokens.get_at_pos() or {})[1] or {}).type == "keyword"
    end)
  end
end

-- The verdicts that the quick fix finds are those of the tutorial's finished file.
local function second_model(model)
  open("second.toml", model:match("^(.*)%[variant.expect%]"))
  underlined({ "[[variant]]" })
  go_to([["unfenced"]])
  quick_fix("Check the variant")
  equal(text(), model)
  underlined({})
end

local function code_file(model)
  local before, code, after = model:match("^(.-)code = '''\n(.-)'''(.*)$")
  open("split.toml", before .. 'file = "service.lock"' .. after)
  underlined({ '"service.lock"' })
  open("service.lock", code:gsub("for ttl", "for tll"), "\n")
  underlined({ "tll" })
  go_to("tll")
  quick_fix("Write `ttl`")
  vim.cmd("buffer split.toml")
  underlined({})
end

local function other_files()
  open("Cargo.toml", '[package]\nname = "x\n')
  equal(ask("hover"), nil)
  equal(vim.diagnostic.get(0), {})
end

-- Neovim counts bytes, and the protocol UTF-16 code units.
local function wide_characters()
  open("wide.toml", [[
format = 4
name = "wide"
service.s.code = "# é🔒\noperation x\n  wait pause"
client.c.code = "s.x"
]])
  underlined({ "pause" })
end

local ok, failure = xpcall(function()
  local tutorial = table.concat(vim.fn.readfile(vim.env.TUTORIAL), "\n")
  first_model(tutorial:match("```toml\n(.-)```"))
  local finished = vim.fn.fnamemodify(vim.env.TUTORIAL, ":h:h") .. "/examples/second.toml"
  local second = table.concat(vim.fn.readfile(finished), "\n") .. "\n"
  second_model(second)
  code_file(second)
  other_files()
  wide_characters()
end, debug.traceback)
io.stderr:write("\n", ok and "passed" or failure, "\n")
vim.cmd(ok and "qall!" or "cquit!")
