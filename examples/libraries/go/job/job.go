// Package job is the part of the worker contract that is the same for every library.
package job

import (
	"context"
	"errors"
	"fmt"
	"log"
	"math/rand"
	"os"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/gomodule/redigo/redis"
)

// What the test tells a worker.
var (
	Name         = setting("NAME")
	Lease        = duration("LEASE_MS")
	Servers      = strings.Split(host+strings.ReplaceAll(setting("PORTS"), ",", ","+host), ",")
	StoreAddress = host + setting("DATA_PORT")
)

const host = "127.0.0.1:"

// Store has the data.
type Store interface {
	Read(context.Context) (string, error)
	Write(context.Context, string) error
}

// Serve uses the lock in each round, and lives on, as a service does after an error too.
func Serve(useLock func() error) {
	rand.Seed(Must(strconv.ParseInt(setting("SEED"), 10, 64)))
	for round := range Must(strconv.Atoi(setting("ROUNDS"))) {
		if round > 0 {
			time.Sleep(duration("REST_MS"))
		}
		if err := useLock(); err != nil {
			log.Print(err)
		}
	}
	time.Sleep(duration("LINGER_MS"))
}

// Run acts as holder until its work is done or held ends.
func Run(held context.Context, store Store) error {
	if held.Err() != nil {
		return held.Err()
	}
	fmt.Println("hold")
	drop := sync.OnceFunc(func() { fmt.Println("drop") })
	defer drop()
	defer context.AfterFunc(held, drop)()
	value, err := store.Read(held)
	if err != nil {
		return err
	}
	select {
	case <-held.Done():
	case <-time.After(duration("WORK_MS")):
	}
	// After a pause, several timers are due at once. The library's go first.
	time.Sleep(time.Millisecond)
	if held.Err() != nil {
		return held.Err()
	}
	return store.Write(held, value+Name)
}

// Redis is the default store.
type Redis struct{}

func (Redis) Read(context.Context) (string, error) {
	value, err := redis.String(call("GET", "data"))
	if errors.Is(err, redis.ErrNil) {
		return "", nil
	}
	return value, err
}

func (Redis) Write(_ context.Context, value string) error {
	_, err := call("SET", "data", value)
	return err
}

func call(command string, arguments ...any) (any, error) {
	connection, err := redis.Dial("tcp", StoreAddress)
	if err != nil {
		return nil, err
	}
	defer connection.Close()
	return connection.Do(command, arguments...)
}

// Has reports whether the worker was given this argument.
func Has(word string) bool {
	return slices.Contains(os.Args[1:], word)
}

// Must panics on an error.
func Must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func setting(name string) string {
	return os.Getenv("FENCEPOST_" + name)
}

func duration(name string) time.Duration {
	return Must(time.ParseDuration(setting(name) + "ms"))
}
