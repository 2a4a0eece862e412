"""Random lines of jobs. The checker rejects some of them, and gives most of the others a fix that passes."""

from random import Random

TRIGGERS = ["request", "request", "message", "message", "schedule", "schedule with retry"]
LOCKS = ["lock", "lock", "try lock", "lock in database", "lock in database", "try lock in database"]
READS = ["read {}"] * 5 + ["read pending {}", "read pending {}", "read {} from replica"]
CHANGES = ["write {}", "write {}", "insert {}", "insert {}", "increment {}", "set {}", "delete {}", "ensure {}"]
CALLS = ["call x with key", "publish x with key", "call y", "call y at least once", "call y at most once"]


def random_job(random: Random, size: int) -> str:
    trigger = random.choice(TRIGGERS)
    lock = random.choice(LOCKS) if random.random() < 0.5 else None
    steps: list[str] = []
    can_join = False
    own_row = f"c per {trigger}" if trigger in ("request", "message") else "b"
    names = random.choice([["a", "a", "a", "b", "b", "a, b"]] * 4 + [["a", own_row], ["a", "d in redis"]])
    for index in range(size):
        rows, kind = random.choice(names), random.random()
        is_in_database = True
        if kind < (0.6 if index == 0 else 0.15):
            operation = random.choice(READS).format(rows)
            is_in_database = "replica" not in operation
        elif kind < 0.75 or trigger == "request" and kind < 0.88:
            operation = random.choice(CHANGES).format(rows)
        elif kind < 0.88:
            operation = random.choice(["claim", "claim", "skip if done", "mark done"])
        else:
            operation, is_in_database = random.choice([*CALLS, "fill cache", "delete cache"]), False
        if operation.startswith("write") and any(f"read {rows}" in step for step in steps) and random.random() < 0.5:
            operation += " if unchanged"
        if lock and is_in_database and operation.startswith(("read", "write")) and random.random() < 0.15:
            operation += " with token"
        if can_join and is_in_database and random.random() < 0.55:
            steps[-1] += f" and {operation}"
        else:
            steps.append(operation)
        can_join = is_in_database
    if random.random() < 0.12:
        steps.append("commit")
    if lock:
        steps.insert(random.choice([0, 0, 0, 1]), lock)
        steps.append("unlock")
    return f"on {trigger}: {'; '.join(steps)}"


def random_jobs(seed: int) -> list[str]:
    random = Random(seed)
    return [random_job(random, size) for size in random.choice([[2], [3], [4], [2, 1], [2, 2], [3, 1], [3, 2]])]
