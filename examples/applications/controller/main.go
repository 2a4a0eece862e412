// A controller that keeps one child ConfigMap for a parent, under leader election at the default timings.
// The argument selects a version.
//
//	generated  is wrong: the server chooses the child's name, so a second request creates a second child
//	named      is correct: the name follows from the parent, so the server refuses a second request
package main

import (
	"context"
	"crypto/rand"
	"log"
	"os"
	"time"

	core "k8s.io/api/core/v1"
	meta "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/wait"
	coordination "k8s.io/client-go/kubernetes/typed/coordination/v1"
	coreclient "k8s.io/client-go/kubernetes/typed/core/v1"
	"k8s.io/client-go/tools/clientcmd"
	"k8s.io/client-go/tools/leaderelection"
	"k8s.io/client-go/tools/leaderelection/resourcelock"
)

const (
	namespace = "default"
	parent    = "shop"
	period    = 10 * time.Second
)

func reconcile(ctx context.Context, maps coreclient.ConfigMapInterface, version string) error {
	children, err := maps.List(ctx, meta.ListOptions{LabelSelector: "parent=" + parent})
	if err != nil || len(children.Items) > 0 {
		return err
	}
	child := meta.ObjectMeta{Labels: map[string]string{"parent": parent}}
	if version == "named" {
		child.Name = parent + "-child"
	} else {
		child.GenerateName = parent + "-"
	}
	_, err = maps.Create(ctx, &core.ConfigMap{ObjectMeta: child}, meta.CreateOptions{})
	return err
}

func main() {
	if len(os.Args) != 2 || os.Args[1] != "generated" && os.Args[1] != "named" {
		log.Fatal("usage: controller generated|named")
	}
	config, err := clientcmd.BuildConfigFromFlags("", os.Getenv("KUBECONFIG"))
	if err != nil {
		log.Fatal(err)
	}
	maps := coreclient.NewForConfigOrDie(config).ConfigMaps(namespace)
	work := func(ctx context.Context) {
		if err := reconcile(ctx, maps, os.Args[1]); err != nil {
			log.Print(err)
		}
	}

	leaderelection.RunOrDie(context.Background(), leaderelection.LeaderElectionConfig{
		Lock: &resourcelock.LeaseLock{
			LeaseMeta:  meta.ObjectMeta{Namespace: namespace, Name: parent},
			Client:     coordination.NewForConfigOrDie(config),
			LockConfig: resourcelock.ResourceLockConfig{Identity: rand.Text()},
		},
		LeaseDuration: 15 * time.Second,
		RenewDeadline: 10 * time.Second,
		RetryPeriod:   2 * time.Second,
		Callbacks: leaderelection.LeaderCallbacks{
			OnStartedLeading: func(ctx context.Context) { wait.UntilWithContext(ctx, work, period) },
			OnStoppedLeading: func() { log.Fatal("leader election lost") },
		},
	})
}
