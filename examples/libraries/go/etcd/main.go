// The Mutex of etcd's package concurrency, with the data in etcd. The worker stops when its session is done.
// With the argument `ignore-loss` it does not. With `is-owner`, the write's transaction checks the lock.
package main

import (
	"context"
	"log"
	"time"

	etcd "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/concurrency"

	"workers/job"
)

type store struct {
	client *etcd.Client
	guards []etcd.Cmp
}

func (s store) Read(ctx context.Context) (string, error) {
	found, err := s.client.Get(ctx, "data")
	if err != nil || len(found.Kvs) == 0 {
		return "", err
	}
	return string(found.Kvs[0].Value), nil
}

func (s store) Write(ctx context.Context, value string) error {
	_, err := s.client.Txn(ctx).If(s.guards...).Then(etcd.OpPut("data", value)).Commit()
	return err
}

func acquire(client *etcd.Client) (*concurrency.Session, *concurrency.Mutex) {
	for {
		session, err := concurrency.NewSession(client, concurrency.WithTTL(int(job.Lease.Seconds())))
		if err == nil {
			mutex := concurrency.NewMutex(session, "/job")
			if err = mutex.Lock(context.Background()); err == nil {
				return session, mutex
			}
			// A failed Lock can leave its key behind.
			session.Close()
		}
		log.Print(err)
		time.Sleep(job.Lease / 8)
	}
}

func main() {
	locks := job.Must(etcd.New(etcd.Config{Endpoints: job.Servers}))
	data := store{client: job.Must(etcd.New(etcd.Config{Endpoints: []string{job.StoreAddress}}))}
	job.Serve(func() error {
		session, mutex := acquire(locks)
		defer session.Close()
		defer mutex.Unlock(context.Background())
		if job.Has("is-owner") {
			data.guards = []etcd.Cmp{mutex.IsOwner()}
		}
		if job.Has("ignore-loss") {
			return job.Run(context.Background(), data)
		}
		return job.Run(session.Ctx(), data)
	})
}
