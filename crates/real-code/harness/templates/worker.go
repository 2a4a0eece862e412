// A worker for `fencepost test`. Replace the lock with your own.
package main

import (
	"context"
	"fmt"
	"math/rand"
)

const release = "return redis.call('GET', KEYS[1]) == ARGV[1] and redis.call('DEL', KEYS[1])"

func main() {
	job := NewJob()
	job.IsTaken = func(error) bool { return false } // Whether an error of your library says that the lock is taken.
	job.Serve(func(wanted context.Context) error {
		// If your library renews the lock, give Run the context that ends when the lock is lost.
		held, stop := context.WithTimeout(wanted, job.Lease*9/10)
		defer stop()
		owner := fmt.Sprintf("%x", rand.Uint64())
		reply, err := callRedis(job.Servers[0], "SET", "job", owner, "NX", "PX", fmt.Sprint(job.Lease.Milliseconds()))
		if reply != "OK" {
			return err
		}
		defer callRedis(job.Servers[0], "EVAL", release, "1", "job", owner)
		return job.Run(held)
	})
}
