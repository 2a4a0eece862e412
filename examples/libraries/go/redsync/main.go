// The Mutex of redsync. The worker stops at Until, unless it has the argument `ignore-loss`.
package main

import (
	"context"
	"math"
	"time"

	"github.com/go-redsync/redsync/v4"
	"github.com/go-redsync/redsync/v4/redis"
	"github.com/go-redsync/redsync/v4/redis/redigo"
	client "github.com/gomodule/redigo/redis"

	"workers/job"
)

func main() {
	var pools []redis.Pool
	for _, address := range job.Servers {
		dial := func() (client.Conn, error) { return client.Dial("tcp", address) }
		pools = append(pools, redigo.NewPool(&client.Pool{MaxIdle: 1, Dial: dial}))
	}
	mutex := redsync.New(pools...).NewMutex("job", redsync.WithExpiry(job.Lease), redsync.WithTries(math.MaxInt))
	job.Serve(func() error {
		if err := mutex.Lock(); err != nil {
			return err
		}
		defer mutex.Unlock()
		held, lose := context.WithCancel(context.Background())
		defer lose()
		if !job.Has("ignore-loss") {
			time.AfterFunc(time.Until(mutex.Until()), lose)
		}
		return job.Run(held, job.Redis{})
	})
}
