# The mails that the service would deliver: each request without an idempotency key, and one for each key.
def key: .headers["idempotency-key"];

map(select(key == null)) + (map(select(key)) | unique_by(key))
| map(.path) | sort | join(" ")
