"""A lock that never renews, and whose waiters rely on keyspace events. It is a `key`, or a `field` of a hash."""

from common import FREE, Job

job = Job()
lock = job.redis(socket_timeout=None)
lease = job.ms // 2 if job.defect == "half-lease" else job.ms
take, free = ("SET", "job", job.name, "NX", "PX", lease), FREE
if "field" in job.words:
    take = ("HSETEX", "locks", "FNX", "PX", lease, "FIELDS", 1, "job", job.name)
    free = "return redis.call('hget','locks','job') == ARGV[1] and redis.call('hdel','locks','job')"
if "neighbour" in job.words:
    lock.hset("locks", "other", "never expires")
lock.config_set("notify-keyspace-events", "KA")
events = lock.pubsub(ignore_subscribe_messages=True)
events.psubscribe("__keyspace@0__:*")
for _ in job.rounds():
    while not lock.execute_command(*take):
        next(events.listen())
    job.run()
    lock.eval(free, 0, job.name)
