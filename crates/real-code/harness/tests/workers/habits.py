"""A small Redis lock. Each argument switches on one habit."""

import os
import socket
import sys
import time

RELEASE = "return redis.call('get','job') == ARGV[1] and redis.call('del','job')"

on = set(sys.argv[1:])
env = {key.removeprefix("FENCEPOST_"): value for key, value in os.environ.items()}.get
name, lease, work = env("NAME"), int(env("LEASE_MS")), int(env("WORK_MS")) / 1000
out = sys.stderr if "stderr" in on else open(1, "w", closefd=False)


def say(word):
    line = f"INFO {word}" if "prefix" in on else word
    print(line, file=out, flush="unflushed" not in on)


def connect(port):
    sock = socket.socket()
    sock.connect(("127.0.0.1", int(env(port))))

    def call(*words):
        blank = "\r\n" if "blank-lines" in on else ""
        sock.sendall((f"{blank}*{len(words)}\r\n" + "".join(f"${len(str(w))}\r\n{w}\r\n" for w in words)).encode())
        return sock.recv(4096).decode().split("\r\n")[-2].replace("$-1", "")

    return call


lock, store = connect("PORTS"), connect("PORTS" if "one-port" in on else "DATA_PORT")
if "data-db1" in on:
    store("SELECT", 1)
if "probe" in on:
    lock("SET", "health", 1, "PX", 1)
while lock("SET", "job", name, "NX", "PX", lease) != "+OK":
    if "c-barges-in" in on and name == "C":
        break
    if "tries-once" in on:
        sys.exit()
    time.sleep(0.3)
if "label" in on:  # Says who works, for a dashboard.
    lock("SET", "current-worker", name, "PX", lease)
say("hold")
key = "app:data" if "key-prefix" in on else "data"
value = None if "no-write" in on else store("GET", key)
time.sleep(0 if "no-sleep" in on else work)
if value is not None:
    store("SET", key, value + name)
say("drop")
if "label" in on:
    lock("DEL", "current-worker")
lock("DEL", "job") if "blind-del" in on else lock("EVAL", RELEASE, 0, name)
out.flush()
