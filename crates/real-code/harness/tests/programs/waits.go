// Waits for 100 s in five ways. In between, it spins until the scheduler preempts it, which must take no time.
package main

import (
	"context"
	"fmt"
	"os"
	"runtime"
	"sync/atomic"
	"syscall"
	"time"
)

const part = 20 * time.Second

func spinDuring(task func()) {
	var done atomic.Bool
	go func() {
		task()
		done.Store(true)
	}()
	for !done.Load() {
	}
}

func main() {
	start := time.Now()
	spinDuring(func() {})
	time.Sleep(part)
	spinDuring(runtime.GC)
	// Only the monitor thread takes the processor back from a goroutine that blocks in a system call.
	go syscall.Pause()
	<-time.After(part)
	<-time.NewTicker(part).C
	limited, cancel := context.WithTimeout(context.Background(), part)
	defer cancel()
	<-limited.Done()
	reader, writer, _ := os.Pipe()
	defer writer.Close()
	reader.SetReadDeadline(time.Now().Add(part))
	if _, err := reader.Read([]byte{0}); !os.IsTimeout(err) {
		panic(err)
	}
	fmt.Print(time.Since(start).Truncate(10 * time.Millisecond).Milliseconds())
}
