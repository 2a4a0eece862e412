"""Runs the top-level imports of a Python worker once, then forks the worker for each schedule.

Usage: python fork_server.py SCRIPT [ARGUMENT...]

Standard input is a socket. Each byte that arrives starts the worker, and its exit status is sent back as a line.
This file must run on Python 3.6.
"""

import ast
import atexit
import contextlib
import functools
import gc
import os
import sys
import threading
import types


def run_imports(module: ast.Module, script: str) -> None:
    """Executes the imports at the start of the script, up to its first other statement."""
    for statement in module.body[1 if ast.get_docstring(module) is not None else 0 :]:
        if not isinstance(statement, (ast.Import, ast.ImportFrom)):
            return
        # The worker runs the import again, and reports its failure.
        with contextlib.suppress(Exception):
            exec(compile(ast.Module(body=[statement], type_ignores=[]), script, "exec"), {})


def warm_up() -> None:
    """Does once what clients do on their first connection: load the codec for host names, and look up their version."""
    "localhost".encode("idna")
    metadata = sys.modules.get("importlib.metadata")
    if metadata:
        version = vars(metadata)["version"] = functools.lru_cache(maxsize=None)(metadata.version)
        for name in [name for name, it in sys.modules.copy().items() if "." not in name and hasattr(it, "__path__")]:
            with contextlib.suppress(Exception):
                version(name)


def serve() -> None:
    """Returns in each child."""
    while os.read(0, 1):
        child = os.fork()
        if child == 0:
            os.dup2(os.open(os.devnull, os.O_RDONLY), 0)
            return
        os.write(0, b"%d\n" % os.waitpid(child, 0)[1])
    sys.exit()


class Worker:
    """The script as the main module of a child."""

    def __init__(self, script: str) -> None:
        self.module = types.ModuleType("__main__")
        self.module.__file__ = os.path.abspath(script)
        self.has_returned = False

    def run(self, code: types.CodeType) -> None:
        sys.modules["__main__"] = self.module
        exec(code, vars(self.module))
        self.has_returned = True

    def skip_teardown(self) -> None:
        """Runs the script's destructors. Unloading all other modules would take longer than most workers."""
        if self.has_returned:
            vars(self.module).clear()
            gc.collect()
            os._exit(0)


def main() -> None:
    del sys.argv[0]
    script = sys.argv[0]
    sys.path[0] = os.path.dirname(os.path.realpath(script))
    with open(script, "rb") as file:
        module = ast.parse(file.read(), script)
    code = compile(module, script, "exec", dont_inherit=True)
    worker = Worker(script)
    # The first handler runs last, after the script's threads have ended.
    atexit.register(worker.skip_teardown)
    run_imports(module, script)
    warm_up()
    if threading.active_count() > 1:
        sys.exit("An import starts a thread, which a fork would lose. Leave out --fork.")
    # Keeps the garbage collector from copying the pages of the imported modules.
    if hasattr(gc, "freeze"):
        gc.freeze()
    serve()
    worker.run(code)


if __name__ == "__main__":
    main()
