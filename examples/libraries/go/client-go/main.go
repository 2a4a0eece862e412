// The leader election of client-go, whose times have the usual ratio of 15, 10 and 2. The worker stops when its context
// is cancelled. With the argument `ignore-loss` it does not. `release` sets ReleaseOnCancel.
package main

import (
	"context"
	"os"

	meta "k8s.io/apimachinery/pkg/apis/meta/v1"
	coordination "k8s.io/client-go/kubernetes/typed/coordination/v1"
	"k8s.io/client-go/tools/clientcmd"
	"k8s.io/client-go/tools/leaderelection"
	"k8s.io/client-go/tools/leaderelection/resourcelock"

	"workers/job"
)

func main() {
	configuration := job.Must(clientcmd.BuildConfigFromFlags("", os.Getenv("KUBECONFIG")))
	lock := &resourcelock.LeaseLock{
		LeaseMeta:  meta.ObjectMeta{Namespace: "default", Name: "job"},
		Client:     coordination.NewForConfigOrDie(configuration),
		LockConfig: resourcelock.ResourceLockConfig{Identity: job.Name},
	}
	job.Serve(func() error {
		candidacy, resign := context.WithCancel(context.Background())
		defer resign()
		result := make(chan error, 1)
		lead := func(held context.Context) {
			if job.Has("ignore-loss") {
				held = context.Background()
			}
			result <- job.Run(held, job.Redis{})
			resign()
		}
		leaderelection.RunOrDie(candidacy, leaderelection.LeaderElectionConfig{
			Lock:            lock,
			LeaseDuration:   job.Lease,
			RenewDeadline:   job.Lease * 10 / 15,
			RetryPeriod:     job.Lease * 2 / 15,
			ReleaseOnCancel: job.Has("release"),
			Callbacks:       leaderelection.LeaderCallbacks{OnStartedLeading: lead, OnStoppedLeading: func() {}},
		})
		return <-result
	})
}
