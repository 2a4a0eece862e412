// The leader election of client-go, whose times have the usual ratio of 15, 10 and 2. The worker stops when its context
// is cancelled. With the argument `ignore-loss` it does not. `release` sets ReleaseOnCancel.
package main

import (
	"context"
	"log"
	"os"
	"slices"

	meta "k8s.io/apimachinery/pkg/apis/meta/v1"
	coordination "k8s.io/client-go/kubernetes/typed/coordination/v1"
	"k8s.io/client-go/tools/clientcmd"
	"k8s.io/client-go/tools/leaderelection"
	"k8s.io/client-go/tools/leaderelection/resourcelock"
)

func main() {
	job := NewJob()
	configuration := must(clientcmd.BuildConfigFromFlags("", os.Getenv("KUBECONFIG")))
	lock := &resourcelock.LeaseLock{
		LeaseMeta:  meta.ObjectMeta{Namespace: "default", Name: "job"},
		Client:     coordination.NewForConfigOrDie(configuration),
		LockConfig: resourcelock.ResourceLockConfig{Identity: job.Name},
	}
	job.Serve(func(wanted context.Context) error {
		candidacy, resign := context.WithCancel(wanted)
		defer resign()
		lead := func(held context.Context) {
			defer resign()
			if slices.Contains(os.Args, "ignore-loss") {
				held = wanted
			}
			if err := job.Run(held); err != nil {
				log.Print(err)
			}
		}
		leaderelection.RunOrDie(candidacy, leaderelection.LeaderElectionConfig{
			Lock:            lock,
			LeaseDuration:   job.Lease,
			RenewDeadline:   job.Lease * 10 / 15,
			RetryPeriod:     job.Lease * 2 / 15,
			ReleaseOnCancel: slices.Contains(os.Args, "release"),
			Callbacks:       leaderelection.LeaderCallbacks{OnStartedLeading: lead, OnStoppedLeading: func() {}},
		})
		<-candidacy.Done()
		return nil
	})
}
