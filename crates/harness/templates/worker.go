// A worker for `fencepost test`. Replace the lock with your own, and keep the lines that print.
package main

import (
	"bufio"
	"errors"
	"fmt"
	"math/rand"
	"net"
	"os"
	"strconv"
	"strings"
	"time"
)

const release = "return redis.call('GET', KEYS[1]) == ARGV[1] and redis.call('DEL', KEYS[1])"

func main() {
	// Makes a library's jitter the same in each run.
	rand.Seed(must(strconv.ParseInt(setting("SEED"), 10, 64)))
	job := lock{port: strings.Split(setting("PORTS"), ",")[0], lease: duration("LEASE_MS")}
	store := setting("DATA_PORT")
	for round := 0; round < must(strconv.Atoi(setting("ROUNDS"))); round++ {
		if round > 0 {
			time.Sleep(duration("REST_MS"))
		}
		job.acquire()
		// With a fencing token, fmt.Println("hold", token).
		fmt.Println("hold")
		value := must(call(store, "GET", "data"))
		time.Sleep(duration("WORK_MS"))
		// If your library can report a lost lock, print "drop" as soon as it does, and skip the write.
		must(call(store, "SET", "data", value+setting("NAME")))
		fmt.Println("drop")
		job.release()
	}
	// A service lives on, and so does whatever its library has left running.
	time.Sleep(duration("LINGER_MS"))
}

type lock struct {
	port, owner string
	lease       time.Duration
}

func (l *lock) acquire() {
	l.owner = fmt.Sprintf("%x", rand.Uint64())
	for {
		asked := time.Now()
		reply, err := call(l.port, "SET", "job", l.owner, "NX", "PX", fmt.Sprint(l.lease.Milliseconds()))
		// A reply that comes late may be for a lease that has ended.
		if err == nil && reply == "OK" && time.Since(asked) < l.lease/2 {
			return
		}
		if err != nil {
			fmt.Fprintln(os.Stderr, "acquire failed:", err)
		}
		time.Sleep(l.lease / 8)
	}
}

func (l *lock) release() {
	if _, err := call(l.port, "EVAL", release, "1", "job", l.owner); err != nil {
		fmt.Fprintln(os.Stderr, "release failed:", err)
	}
}

// call sends Redis a command whose answer is one line. A missing value is empty.
func call(port string, words ...string) (string, error) {
	connection, err := net.Dial("tcp", "127.0.0.1:"+port)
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
