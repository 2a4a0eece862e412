// The worker contract of `fencepost test`: rounds, retries, the work, a lost lock, cancellation and shutdown.

package main

import (
	"bufio"
	"context"
	"errors"
	"fmt"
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
	// IsTaken tells whether an error means "the lock is taken". Without a fault, any other fails the test.
	IsTaken func(error) bool

	cancel, drop            atomic.Value
	isRoundUsed, isShutDown atomic.Bool
	prefix                  string
	secondThread            sync.WaitGroup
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
	job.say("accept shutdown")
	job.say("fencepost reports errors")
	job.takeTurns(useLock)
	job.secondThread.Wait()
	// A service lives on, and so does whatever its library has left running.
	time.Sleep(duration("LINGER_MS"))
}

// ServeThreads is like Serve, but in some schedules two goroutines contend. Each must use the job that it is given.
func (job *Job) ServeThreads(useLock func(context.Context, *Job) error) {
	job.say("accept threads")
	if setting("SECOND_THREAD_MS") != "" {
		second := &Job{
			Name: job.Name, StoreAddress: job.StoreAddress, Servers: job.Servers, Lease: job.Lease,
			Write: job.Write, IsTaken: job.IsTaken, prefix: "fencepost second ",
		}
		second.Read = func(held context.Context) (string, error) {
			job.Token = second.Token // Read and Write are bound to the first job.
			return job.Read(held)
		}
		job.secondThread.Add(1)
		time.AfterFunc(duration("SECOND_THREAD_MS"), func() {
			defer job.secondThread.Done()
			second.takeTurns(func(wanted context.Context) error { return useLock(wanted, second) })
		})
	}
	job.Serve(func(wanted context.Context) error { return useLock(wanted, job) })
}

func (job *Job) takeTurns(useLock func(context.Context) error) {
	for round := 0; round < must(strconv.Atoi(setting("ROUNDS"))) && !job.isShutDown.Load(); round++ {
		if round > 0 {
			time.Sleep(duration("REST_MS"))
		}
		wanted, cancel := context.WithCancel(context.Background())
		job.cancel.Store(cancel)
		job.isRoundUsed.Store(false)
		job.say("accept cancel")
		for !job.isRoundUsed.Load() {
			if err := useLock(wanted); err != nil {
				job.report(err)
			}
			if !job.isRoundUsed.Load() {
				time.Sleep(job.Lease / 8)
			}
		}
	}
}

func (job *Job) report(err error) {
	kind := "acquire"
	switch {
	case job.isRoundUsed.Load() && errors.Is(err, context.Canceled):
		return
	case job.isRoundUsed.Load():
		kind = "release"
	case job.IsTaken == nil:
		kind = "undeclared"
	case job.IsTaken(err):
		return
	}
	job.say("fencepost error " + kind + " " + strings.ReplaceAll(err.Error(), "\n", " "))
}

func (job *Job) say(line string) {
	fmt.Println(job.prefix + line)
}

// Run runs the critical section until the work is done, held ends, or Drop is called.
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
		once.Do(func() { job.say("drop") })
	}
	job.say(strings.TrimSpace("hold " + job.Token))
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

// Drop leaves the critical section. It suits a library that reports a lost lock by a callback.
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
