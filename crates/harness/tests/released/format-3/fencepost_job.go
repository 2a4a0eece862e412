// The worker contract of `fencepost test`: rounds, retries, the work, a lost lock, cancellation and shutdown.

package main

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"log"
	"math/rand"
	"net"
	"os"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"
)

const fence = `if tonumber(redis.call('GET', 'fence') or 0) > tonumber(ARGV[1]) then return {err = 'stale token'} end
redis.call('SET', 'fence', ARGV[1]) return redis.call(unpack(ARGV, 2))`

// Job appends the worker's name to the data under the lock.
type Job struct {
	Name, StoreAddress string
	Servers            []string
	Lease              time.Duration
	// Token is the fencing token of the next Run, if any. The store refuses one that is older than another.
	Token string
	// Read and Write can be replaced, for another store.
	Read  func(context.Context) (string, error)
	Write func(context.Context, string) error
	// OnShutdown stops a library that then reports the loss of its lock. The work ends at the latest when it returns.
	OnShutdown func()

	cancel, drop            atomic.Value
	isRoundUsed, isShutDown atomic.Bool
}

// NewJob reads what the test tells a worker.
func NewJob() *Job {
	const host = "127.0.0.1:"
	// Makes a library's jitter the same in each run.
	rand.Seed(must(strconv.ParseInt(setting("SEED"), 10, 64)))
	job := &Job{
		Name:         setting("NAME"),
		StoreAddress: host + setting("DATA_PORT"),
		Servers:      strings.Split(host+strings.ReplaceAll(setting("PORTS"), ",", ","+host), ","),
		Lease:        duration("LEASE_MS"),
		OnShutdown:   func() {},
	}
	job.Read = func(context.Context) (string, error) { return job.store("GET", "data") }
	job.Write = func(_ context.Context, value string) error {
		_, err := job.store("SET", "data", value)
		return err
	}
	return job
}

// Serve calls useLock, which acquires, calls Run and releases, until it has held once in each round.
// The context ends if the acquisition is cancelled, so the release needs another.
func (job *Job) Serve(useLock func(context.Context) error) {
	go job.obey()
	fmt.Println("accept shutdown")
	for round := 0; round < must(strconv.Atoi(setting("ROUNDS"))) && !job.isShutDown.Load(); round++ {
		if round > 0 {
			time.Sleep(duration("REST_MS"))
		}
		wanted, cancel := context.WithCancel(context.Background())
		job.cancel.Store(cancel)
		job.isRoundUsed.Store(false)
		fmt.Println("accept cancel")
		for !job.isRoundUsed.Load() {
			if err := useLock(wanted); err != nil {
				log.Print(err)
			}
			if !job.isRoundUsed.Load() {
				time.Sleep(job.Lease / 8)
			}
		}
	}
	// A service lives on, and so does whatever its library has left running.
	time.Sleep(duration("LINGER_MS"))
}

// Run acts as holder until the work is done, held ends, or Drop is called.
func (job *Job) Run(held context.Context) error {
	if deadline, ok := held.Deadline(); ok && time.Until(deadline) <= 0 {
		return context.DeadlineExceeded
	}
	if held.Err() != nil || job.isRoundUsed.Swap(true) {
		return held.Err()
	}
	held, stop := context.WithCancel(held)
	var once sync.Once
	drop := func() {
		stop()
		once.Do(func() { fmt.Println("drop") })
	}
	fmt.Println(strings.TrimSpace("hold " + job.Token))
	job.drop.Store(drop)
	defer drop()
	go func() {
		<-held.Done()
		drop()
	}()
	value, err := job.Read(held)
	if err != nil {
		return err
	}
	select {
	case <-held.Done():
	case <-time.After(duration("WORK_MS")):
		// After a pause, several timers are due at once. The library's go first.
		time.Sleep(time.Millisecond)
	}
	if held.Err() != nil {
		return held.Err()
	}
	return job.Write(held, value+job.Name)
}

// Drop stops acting as holder. It suits a library that reports a lost lock by a callback.
func (job *Job) Drop() {
	if drop, ok := job.drop.Load().(func()); ok {
		drop()
	}
}

func (job *Job) obey() {
	commands := bufio.NewScanner(must(os.Open(setting("COMMANDS"))))
	for commands.Scan() {
		if commands.Text() == "cancel" {
			job.isRoundUsed.Store(true)
			job.cancel.Load().(context.CancelFunc)()
		} else {
			job.isShutDown.Store(true)
			job.OnShutdown()
			job.Drop()
		}
	}
}

func (job *Job) store(command ...string) (string, error) {
	if job.Token != "" {
		command = append([]string{"EVAL", fence, "0", job.Token}, command...)
	}
	return callRedis(job.StoreAddress, command...)
}

// callRedis sends Redis a command whose answer is one line. A missing value is empty.
func callRedis(address string, words ...string) (string, error) {
	connection, err := net.Dial("tcp", address)
	if err != nil {
		return "", err
	}
	defer connection.Close()
	request := fmt.Sprintf("*%d\r\n", len(words))
	for _, word := range words {
		request += fmt.Sprintf("$%d\r\n%s\r\n", len(word), word)
	}
	if _, err := connection.Write([]byte(request)); err != nil {
		return "", err
	}
	reader := bufio.NewReader(connection)
	line, err := reader.ReadString('\n')
	switch {
	case err != nil || line == "$-1\r\n":
		return "", err
	case line[0] == '-':
		return "", errors.New(line)
	case line[0] == '$':
		line, err = reader.ReadString('\n')
		return strings.TrimSpace(line), err
	}
	return strings.TrimSpace(line[1:]), nil
}

func setting(name string) string {
	return os.Getenv("FENCEPOST_" + name)
}

func duration(name string) time.Duration {
	return must(time.ParseDuration(setting(name) + "ms"))
}

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}
