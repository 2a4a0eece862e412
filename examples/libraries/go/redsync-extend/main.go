// The Mutex of redsync. The worker writes only if Extend succeeds just before.
package main

import (
	"context"

	"github.com/go-redsync/redsync/v4"
	"github.com/go-redsync/redsync/v4/redis/redigo"
	"github.com/gomodule/redigo/redis"

	"workers/job"
)

type store struct {
	job.Redis
	mutex *redsync.Mutex
}

func (s store) Write(ctx context.Context, value string) error {
	if extended, err := s.mutex.Extend(); !extended {
		return err
	}
	return s.Redis.Write(ctx, value)
}

func main() {
	dial := func() (redis.Conn, error) { return redis.Dial("tcp", job.Servers[0]) }
	pool := redigo.NewPool(&redis.Pool{MaxIdle: 1, Dial: dial})
	mutex := redsync.New(pool).NewMutex("job", redsync.WithExpiry(job.Lease), redsync.WithTries(1_000_000))
	job.Serve(func() error {
		if err := mutex.Lock(); err != nil {
			return err
		}
		defer mutex.Unlock()
		return job.Run(context.Background(), store{mutex: mutex})
	})
}
