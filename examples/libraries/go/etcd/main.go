// The Mutex of etcd's package concurrency, with the data in etcd. The worker stops when its session is done.
// With the argument `ignore-loss` it does not. With `is-owner`, the write's transaction checks the lock.
package main

import (
	"context"
	"os"
	"slices"

	etcd "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/concurrency"
)

func main() {
	job := NewJob()
	locks := must(etcd.New(etcd.Config{Endpoints: job.Servers}))
	store := must(etcd.New(etcd.Config{Endpoints: []string{job.StoreAddress}}))
	var guards []etcd.Cmp
	job.Read = func(held context.Context) (string, error) {
		found, err := store.Get(held, "data")
		if err != nil || len(found.Kvs) == 0 {
			return "", err
		}
		return string(found.Kvs[0].Value), nil
	}
	job.Write = func(held context.Context, value string) error {
		_, err := store.Txn(held).If(guards...).Then(etcd.OpPut("data", value)).Commit()
		return err
	}
	job.Serve(func(wanted context.Context) error {
		session, err := concurrency.NewSession(locks, concurrency.WithTTL(int(job.Lease.Seconds())))
		if err != nil {
			return err
		}
		// A failed Lock can leave its key behind.
		defer session.Close()
		mutex := concurrency.NewMutex(session, "/job")
		if err := mutex.Lock(wanted); err != nil {
			return err
		}
		defer mutex.Unlock(context.Background())
		if slices.Contains(os.Args, "is-owner") {
			guards = []etcd.Cmp{mutex.IsOwner()}
		}
		if slices.Contains(os.Args, "ignore-loss") {
			return job.Run(wanted)
		}
		return job.Run(session.Ctx())
	})
}
