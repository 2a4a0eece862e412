// rueidis 1.0.43 and 1.0.44, with the options of its README.
package main

import (
	"context"

	"github.com/redis/rueidis"
	"github.com/redis/rueidis/rueidislock"
)

func main() {
	job := NewJob()
	locker := must(rueidislock.NewLocker(rueidislock.LockerOption{
		ClientOption: rueidis.ClientOption{InitAddress: job.Servers}, KeyValidity: job.Lease, KeyMajority: 1, NoLoopTracking: true}))
	job.Serve(func(wanted context.Context) error {
		held, release, err := locker.WithContext(wanted, "job")
		if err != nil {
			return err
		}
		defer release()
		return job.Run(held)
	})
}
