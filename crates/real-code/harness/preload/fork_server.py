"""Runs the top-level imports of a Python worker once, then forks the worker for each schedule.

Usage: python fork_server.py SCRIPT [ARGUMENT...]
       python fork_server.py -m MODULE [ARGUMENT...]

If FENCEPOST_IMPORT_LOG names a file, each child adds the installed modules that it imports. A later server gets them in
FENCEPOST_IMPORTS, and imports them too.

Standard input is a socket. Each byte that arrives starts the worker, and its exit status is sent back as a line.
"""

import ast
import atexit
import contextlib
import functools
import gc
import importlib.util
import os
import sys
import threading
import types


def run_imports(module: ast.Module, main: types.ModuleType) -> None:
    """Executes the imports at the start of the script, up to its first other statement."""
    for statement in module.body[1 if ast.get_docstring(module) is not None else 0 :]:
        if not isinstance(statement, (ast.Import, ast.ImportFrom)):
            return
        # The worker runs the import again, and reports its failure.
        with contextlib.suppress(Exception):
            code = compile(ast.Module(body=[statement], type_ignores=[]), str(main.__file__), "exec")
            exec(code, vars(main).copy())


def run_late_imports() -> None:
    names = os.environ.pop("FENCEPOST_IMPORTS", "").split()
    # These must patch the standard library before other modules use it.
    if "gevent.monkey" not in names and "eventlet.patcher" not in names:
        for name in names:
            with contextlib.suppress(Exception):
                importlib.import_module(name)


class ImportLog:
    """A finder that only logs. It leaves out the project's own modules, which often act when they are imported."""

    def __init__(self, path: str) -> None:
        self.path = path
        self.known = set(sys.modules)

    def find_spec(self, *_: object, **__: object) -> None:
        new = [name for name in list(sys.modules) if name not in self.known]
        self.known.update(new)
        with open(self.path, "a") as log:
            log.writelines(name + "\n" for name in new if self.is_installed(name))

    @staticmethod
    def is_installed(name: str) -> bool:
        file = str(getattr(sys.modules.get(name), "__dict__", {}).get("__file__"))
        places = (os.path.dirname(os.__file__) + "/", "/site-packages/", "/dist-packages/")
        return any(it in file for it in places) and not name.endswith("__main__")


def warm_up() -> None:
    """Does once what clients do on their first connection: load the codec for host names, and look up their version."""
    "localhost".encode("idna")
    metadata = sys.modules.get("importlib.metadata")
    if metadata:
        version = vars(metadata)["version"] = functools.cache(metadata.version)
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

    def __init__(self, module: types.ModuleType) -> None:
        self.module = module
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


def find_script() -> types.ModuleType:
    """Returns the empty main module, and sets `sys.path` and `sys.argv` as Python would."""
    module = types.ModuleType("__main__")
    module.__file__ = os.path.abspath(sys.argv[0])
    sys.path[0] = os.path.dirname(os.path.realpath(sys.argv[0]))
    return module


def find_module() -> types.ModuleType:
    """The same for `-m`."""
    name = sys.argv.pop(1)
    sys.path[0] = os.getcwd()
    spec = importlib.util.find_spec(name)
    if spec and spec.submodule_search_locations is not None:
        spec = importlib.util.find_spec(name + ".__main__")
    if not (spec and spec.origin and spec.origin.endswith(".py")):
        sys.exit(f"No module named {name} has a source file to run.")
    module = importlib.util.module_from_spec(spec)
    module.__name__, sys.argv[0] = "__main__", spec.origin
    return module


def main() -> None:
    del sys.argv[0]
    log = os.environ.pop("FENCEPOST_IMPORT_LOG", None)
    worker = Worker(find_module() if sys.argv[0] == "-m" else find_script())
    script = sys.argv[0]
    with open(script, "rb") as file:
        module = ast.parse(file.read(), script)
    code = compile(module, script, "exec", dont_inherit=True)
    # The first handler runs last, after the script's threads have ended.
    atexit.register(worker.skip_teardown)
    run_imports(module, worker.module)
    run_late_imports()
    warm_up()
    if threading.active_count() > 1:
        sys.exit("An import starts a thread, which a fork would lose. Leave out --fork.")
    # Keeps the garbage collector from copying the pages of the imported modules.
    gc.freeze()
    if log:
        sys.meta_path.insert(0, ImportLog(log))
    serve()
    worker.run(code)


if __name__ == "__main__":
    main()
