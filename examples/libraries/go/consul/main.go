// The Lock of Consul's own client. The worker stops when the lock's channel closes.
package main

import (
	"context"

	"github.com/hashicorp/consul/api"
)

func main() {
	job := NewJob()
	client := must(api.NewClient(&api.Config{Address: job.Servers[0]}))
	job.Serve(func(wanted context.Context) error {
		lock := must(client.LockOpts(&api.LockOptions{Key: "job", SessionTTL: job.Lease.String()}))
		lost, err := lock.Lock(wanted.Done())
		if lost == nil {
			return err
		}
		defer lock.Unlock()
		held, stop := context.WithCancel(wanted)
		go func() {
			<-lost
			stop()
		}()
		return job.Run(held)
	})
}
