// The Mutex of redsync. The worker writes only if Extend succeeds just before.
package main

import (
	"context"

	"github.com/go-redsync/redsync/v4"
	"github.com/go-redsync/redsync/v4/redis/redigo"
	"github.com/gomodule/redigo/redis"
)

func main() {
	job := NewJob()
	dial := func() (redis.Conn, error) { return redis.Dial("tcp", job.Servers[0]) }
	pool := redigo.NewPool(&redis.Pool{MaxIdle: 1, Dial: dial})
	mutex := redsync.New(pool).NewMutex("job", redsync.WithExpiry(job.Lease), redsync.WithTries(1_000_000))
	write := job.Write
	job.Write = func(held context.Context, value string) error {
		if extended, err := mutex.Extend(); !extended {
			return err
		}
		return write(held, value)
	}
	job.Serve(func(wanted context.Context) error {
		if err := mutex.LockContext(wanted); err != nil {
			return err
		}
		defer mutex.Unlock()
		return job.Run(wanted)
	})
}
