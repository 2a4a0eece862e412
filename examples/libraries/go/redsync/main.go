// The Mutex of redsync. The worker stops at Until, unless it has the argument `ignore-loss`.
package main

import (
	"context"
	"math"
	"os"
	"slices"

	"github.com/go-redsync/redsync/v4"
	"github.com/go-redsync/redsync/v4/redis"
	"github.com/go-redsync/redsync/v4/redis/redigo"
	client "github.com/gomodule/redigo/redis"
)

func main() {
	job := NewJob()
	var pools []redis.Pool
	for _, address := range job.Servers {
		dial := func() (client.Conn, error) { return client.Dial("tcp", address) }
		pools = append(pools, redigo.NewPool(&client.Pool{MaxIdle: 1, Dial: dial}))
	}
	mutex := redsync.New(pools...).NewMutex("job", redsync.WithExpiry(job.Lease), redsync.WithTries(math.MaxInt))
	job.Serve(func(wanted context.Context) error {
		if err := mutex.LockContext(wanted); err != nil {
			return err
		}
		defer mutex.Unlock()
		if slices.Contains(os.Args, "ignore-loss") {
			return job.Run(wanted)
		}
		held, stop := context.WithDeadline(wanted, mutex.Until())
		defer stop()
		return job.Run(held)
	})
}
