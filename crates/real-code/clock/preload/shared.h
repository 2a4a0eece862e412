/* What the files of the preloaded library share. src/lib.rs has the same layout of the page. */

#pragma once
#undef _FORTIFY_SOURCE
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <stdatomic.h>
#include <stdint.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

#define PORTS 64
#define PROCESSES 64
#define SOCKETS 32
#define TIMERS 128

struct timer {
    _Atomic int64_t thread; /* 0 if the slot is free */
    int64_t deadline;
    int64_t signal; /* sent on expiry; nobody waits for a timer with SIGALRM */
    /* The timeout that glibc is given, and reads again after a signal. The harness sets it to zero on expiry. */
    struct timespec timeout;
};

/* The calls that a busy wait may repeat, as in src/busy_wait.rs. */
enum call { CALL_POLL, CALL_SELECT, CALL_EPOLL, CALL_SLEEP, CALL_FUTEX, CALL_YIELD, CALL_READ, CALL_RECV, CALL_CLOCK };

struct page {
    _Atomic int64_t now;
    _Atomic uint64_t random_state; /* 0 leaves randomness real */
    int64_t death_signal;
    int64_t is_server;
    int64_t refused_port;
    int64_t ran_out_of_timers;
    _Atomic int64_t wall_offset;
    _Atomic int64_t lead; /* nanoseconds that are added to each reading of the time */
    int64_t real_timer;   /* the system call that has set a timer of the kernel, or 0 */
    unsigned char refused_host[16]; /* as an address of IPv6 */
    _Atomic uint64_t calls;         /* a bit for each call since the harness cleared them */
    int64_t container;              /* its number, or 0 if the process ids and the host name are real */
    _Atomic int64_t processes[PROCESSES]; /* the real ids of the container's processes */
    int64_t ports[PORTS];
    int64_t closed_ports[PORTS]; /* given ports that refuse connections for now */
    uint64_t timed_sockets[2][SOCKETS]; /* inodes with a timeout for receiving and for sending, by descriptor */
    struct timer timers[TIMERS];
};

#pragma GCC visibility push(hidden)
/* nullptr if the process has no virtual clock. */
struct page *page(void);
void *next_definition(const char *name);
void note_call(enum call call);
long call_kernel(long number, const long arguments[6]);
long wait_for_futex(const long arguments[6], bool is_absolute);
bool is_seeded_device(int file);
pid_t real_process_id(pid_t id);
bool is_simulated_host_file(const char *path);
int open_host_file(void);
#pragma GCC visibility pop

/* A system call that this library does not intercept. */
#define KERNEL(number, ...) call_kernel(number, (const long[6]){__VA_ARGS__})

/* Declares `real`, the function that this one replaces. */
#define REAL(name)                                                                                                     \
    static typeof(name) *_Atomic real;                                                                                 \
    if (real == nullptr) {                                                                                             \
        real = (typeof(name) *)next_definition(#name);                                                                 \
    }
