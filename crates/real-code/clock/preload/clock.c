/* The virtual clock: a library that is preloaded into workers and servers.
 *
 * The time is a word in a file that the harness shares with the process (src/lib.rs has the other side).
 * A timed wait publishes its deadline in that file and blocks without a timeout. When the deadline has come, the
 * harness marks the timer as expired and interrupts the thread with a signal. */

#include "shared.h"

#include <fcntl.h>
#include <limits.h>
#include <link.h>
#include <poll.h>
#include <pthread.h>
#include <sched.h>
#include <semaphore.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/select.h>
#include <sys/time.h>
#include <sys/timerfd.h>
#include <threads.h>

#define MICROSECOND INT64_C(1000)
#define MILLISECOND INT64_C(1000000)
#define SECOND INT64_C(1000000000)
#define REALTIME_ORIGIN (1800000000 * SECOND)
#define MONOTONIC_ORIGIN (100000 * SECOND)
/* Longer times are cut to this many seconds, so that sums of nanoseconds fit in 64 bits. */
#define NEVER INT64_C(4000000000)
#define WAKE_SIGNAL SIGSTKFLT

static struct page *shared_page;

/* Allocators read the clock before constructors run, so this maps the page on first use, and does not allocate. */
struct page *page(void) {
    if (shared_page == nullptr) {
        const char *path = getenv("FENCEPOST_CLOCK");
        long file = path == nullptr ? -1 : KERNEL(SYS_openat, AT_FDCWD, (long)path, O_RDWR);
        if (file >= 0) {
            void *memory = mmap(nullptr, sizeof(struct page), PROT_READ | PROT_WRITE, MAP_SHARED, (int)file, 0);
            KERNEL(SYS_close, file);
            shared_page = memory == MAP_FAILED ? nullptr : memory;
        }
    }
    return shared_page;
}

/* Waits with a zero timeout. src/tracer/zero_waits.rs has the same rule, and explains it. */

#define REPEATS_PER_BLOCK 64
#define NANOSECOND_BLOCKS 256
#define MILLISECOND_BLOCKS 5000
#define NO_TIMER INT64_C(-1)

/* Other models of thread-local storage may allocate. */
static thread_local struct zero_waits {
    bool has_read_clock;
    int repeats, blocks;
    int64_t until;
} zero_waits __attribute__((tls_model("initial-exec")));

void note_call(enum call call) {
    if (page() != nullptr && !(page()->calls & 1U << call)) {
        page()->calls |= 1U << call;
    }
}

/* The duration of the timer for a wait with this timeout, or NO_TIMER if the wait returns at once. */
static int64_t timer_for(enum call call, int64_t timeout) {
    if (timeout > 0) {
        zero_waits.repeats = 0;
        return timeout;
    }
    note_call(call);
    if (page()->is_server || !zero_waits.has_read_clock) {
        return NO_TIMER;
    }
    zero_waits.has_read_clock = false;
    if (page()->now > zero_waits.until) {
        zero_waits = (struct zero_waits){.until = page()->now};
    }
    if (zero_waits.blocks == NANOSECOND_BLOCKS + MILLISECOND_BLOCKS || ++zero_waits.repeats < REPEATS_PER_BLOCK) {
        return NO_TIMER;
    }
    int64_t duration = zero_waits.blocks++ < NANOSECOND_BLOCKS ? 0 : MILLISECOND;
    zero_waits.repeats = 0;
    zero_waits.until = page()->now + duration;
    return duration;
}

int sched_yield(void) {
    note_call(CALL_YIELD);
    return (int)KERNEL(SYS_sched_yield, 0);
}

/* Processes */

static void die_with_parent(void) {
    if (page() != nullptr) {
        prctl(PR_SET_PDEATHSIG, page()->death_signal);
    }
}

static pid_t forking_process;

static void before_fork(void) {
    forking_process = (pid_t)KERNEL(SYS_getpid, 0);
}

/* The parent may have ended before the child first runs. */
static void after_fork_in_child(void) {
    zero_waits = (struct zero_waits){0};
    die_with_parent();
    if (getppid() != forking_process) {
        raise((int)page()->death_signal);
    }
}

/* A child of vfork runs no fork handler, and its parent may end before the next program's constructors run. The harness
 * kills such a child with its process group, unless it leaves that. */
pid_t setsid(void) {
    die_with_parent();
    return (pid_t)KERNEL(SYS_setsid, 0);
}

int setpgid(pid_t process, pid_t group) {
    die_with_parent();
    return (int)KERNEL(SYS_setpgid, process, group);
}

__attribute__((constructor)) static void attach(void) {
    if (page() != nullptr) {
        die_with_parent();
        pthread_atfork(before_fork, nullptr, after_fork_in_child);
    }
}

void *next_definition(const char *name) {
    /* Two functions have an older version, which dlsym prefers before glibc 2.36. */
    void *function = strcmp(name, "pthread_cond_timedwait") == 0 ? dlvsym(RTLD_NEXT, name, "GLIBC_2.3.2")
                     : strcmp(name, "timer_settime") == 0        ? dlvsym(RTLD_NEXT, name, "GLIBC_2.3.3")
                                                                 : nullptr;
    return function != nullptr ? function : dlsym(RTLD_NEXT, name);
}

/* Reading the time */

static int64_t nanoseconds(const struct timespec *time) {
    return time->tv_sec >= NEVER ? NEVER * SECOND : time->tv_sec * SECOND + time->tv_nsec;
}

static int64_t nanoseconds_of_timeval(const struct timeval *time) {
    return nanoseconds(&(struct timespec){time->tv_sec, time->tv_usec * MICROSECOND});
}

static struct timeval timeval_of(int64_t time) {
    return (struct timeval){time / SECOND, time % SECOND / MICROSECOND};
}

static int64_t origin(clockid_t clock) {
    bool is_realtime = clock == CLOCK_REALTIME || clock == CLOCK_REALTIME_COARSE || clock == CLOCK_TAI;
    return (is_realtime ? REALTIME_ORIGIN + page()->wall_offset : MONOTONIC_ORIGIN) + page()->lead;
}

/* The time until an absolute deadline. A condition variable does not tell its clock, but the origins are far apart. */
static int64_t time_until(const struct timespec *deadline) {
    int64_t time = nanoseconds(deadline);
    return time - origin(time > REALTIME_ORIGIN / 2 ? CLOCK_REALTIME : CLOCK_MONOTONIC) - page()->now;
}

int clock_gettime(clockid_t clock, struct timespec *time) {
    if (page() == nullptr || clock < 0 || clock == CLOCK_PROCESS_CPUTIME_ID || clock == CLOCK_THREAD_CPUTIME_ID) {
        return (int)KERNEL(SYS_clock_gettime, clock, (long)time);
    }
    note_call(CALL_CLOCK);
    zero_waits.has_read_clock = true;
    int64_t now = origin(clock) + page()->now;
    *time = (struct timespec){now / SECOND, now % SECOND};
    return 0;
}

int gettimeofday(struct timeval *restrict time, void *restrict zone) {
    struct timespec now;
    clock_gettime(CLOCK_REALTIME, &now);
    *time = timeval_of(nanoseconds(&now));
    if (zone != nullptr) {
        *(struct timezone *)zone = (struct timezone){0, 0};
    }
    return 0;
}

time_t time(time_t *result) {
    struct timespec now;
    clock_gettime(CLOCK_REALTIME, &now);
    if (result != nullptr) {
        *result = now.tv_sec;
    }
    return now.tv_sec;
}

int timespec_get(struct timespec *time, int base) {
    return base == TIME_UTC && clock_gettime(CLOCK_REALTIME, time) == 0 ? base : 0;
}

/* Timers */

static struct timer *claim_timer(int64_t thread, int64_t duration, int signal) {
    for (struct timer *timer = page()->timers; timer < page()->timers + TIMERS; timer++) {
        int64_t nobody = 0;
        if (atomic_compare_exchange_strong(&timer->thread, &nobody, thread)) {
            timer->deadline = page()->now + duration;
            timer->signal = signal;
            timer->timeout = (struct timespec){NEVER, 0};
            return timer;
        }
    }
    page()->ran_out_of_timers = true;
    abort();
}

static void interrupt_wait(int signal) {
    (void)signal;
}

/* Runtimes reset handlers and block signals as they like, so each wait sets up its signal again. */
static struct timer *start_timer(int64_t duration) {
    sigaction(WAKE_SIGNAL, &(struct sigaction){.sa_handler = interrupt_wait}, nullptr);
    sigset_t signals;
    sigemptyset(&signals);
    sigaddset(&signals, WAKE_SIGNAL);
    pthread_sigmask(SIG_UNBLOCK, &signals, nullptr);
    return claim_timer(KERNEL(SYS_gettid, 0), duration, WAKE_SIGNAL);
}

/* Returns whether the timer has expired. */
static bool stop_timer(struct timer *timer) {
    bool has_expired = *(volatile time_t *)&timer->timeout.tv_sec == 0;
    timer->thread = 0;
    return has_expired;
}

static const sigset_t *allow_wake_signal(const sigset_t *mask, sigset_t *copy) {
    if (mask == nullptr) {
        return nullptr;
    }
    *copy = *mask;
    sigdelset(copy, WAKE_SIGNAL);
    return copy;
}

/* Sleeping */

static int is_jvm(struct dl_phdr_info *library, size_t size, void *data) {
    (void)size;
    (void)data;
    return strstr(library->dlpi_name, "/libjvm.so") != nullptr;
}

int clock_nanosleep(clockid_t clock, int flags, const struct timespec *time, struct timespec *remaining) {
    REAL(clock_nanosleep)
    if (page() == nullptr) {
        return real(clock, flags, time, remaining);
    }
    int64_t duration = timer_for(CALL_SLEEP, flags & TIMER_ABSTIME ? time_until(time) : nanoseconds(time));
    /* A short sleep of a server or a JVM waits for another thread, which may spin meanwhile, as at a safepoint. Java's
     * own sleeps use condition variables. In other programs a short sleep may well wait for the clock. */
    if (duration == NO_TIMER || (duration < MILLISECOND && (page()->is_server || dl_iterate_phdr(is_jvm, nullptr)))) {
        KERNEL(SYS_sched_yield, 0);
        return 0;
    }
    int64_t deadline = page()->now + duration;
    struct timer *timer = start_timer(duration);
    pause();
    if (stop_timer(timer) || deadline <= page()->now) {
        return 0;
    }
    if (remaining != nullptr && !(flags & TIMER_ABSTIME)) {
        int64_t left = deadline - page()->now;
        *remaining = (struct timespec){left / SECOND, left % SECOND};
    }
    return EINTR;
}

int nanosleep(const struct timespec *duration, struct timespec *remaining) {
    int error = clock_nanosleep(CLOCK_MONOTONIC, 0, duration, remaining);
    if (error != 0) {
        errno = error;
        return -1;
    }
    return 0;
}

int usleep(useconds_t microseconds) {
    int64_t duration = microseconds * MICROSECOND;
    return nanosleep(&(struct timespec){duration / SECOND, duration % SECOND}, nullptr);
}

unsigned sleep(unsigned seconds) {
    struct timespec remaining = {0, 0};
    return nanosleep(&(struct timespec){seconds, 0}, &remaining) == 0 ? 0 : (unsigned)remaining.tv_sec;
}

/* Waiting for file descriptors */

static struct timespec *timespec_of_milliseconds(int milliseconds, struct timespec *time) {
    *time = (struct timespec){milliseconds / 1000, milliseconds % 1000 * MILLISECOND};
    return milliseconds < 0 ? nullptr : time;
}

/* A wait without a timeout needs no timer either. */
static int64_t timer_for_files(enum call call, const struct timespec *timeout) {
    if (page() == nullptr || timeout == nullptr) {
        zero_waits.repeats = 0;
        return NO_TIMER;
    }
    return timer_for(call, nanoseconds(timeout));
}

int ppoll(struct pollfd *files, nfds_t count, const struct timespec *timeout, const sigset_t *mask) {
    REAL(ppoll)
    int64_t duration = timer_for_files(CALL_POLL, timeout);
    if (duration == NO_TIMER) {
        return real(files, count, timeout, mask);
    }
    sigset_t copy;
    struct timer *timer = start_timer(duration);
    int result = real(files, count, nullptr, allow_wake_signal(mask, &copy));
    return stop_timer(timer) && result < 0 ? 0 : result;
}

int poll(struct pollfd *files, nfds_t count, int milliseconds) {
    struct timespec timeout;
    return ppoll(files, count, timespec_of_milliseconds(milliseconds, &timeout), nullptr);
}

/* What `poll` becomes in a program that is compiled with _FORTIFY_SOURCE. */
int __poll_chk(struct pollfd *files, nfds_t count, int milliseconds, size_t size) {
    if (size / sizeof *files < count) {
        abort();
    }
    return poll(files, count, milliseconds);
}

int epoll_pwait(int epoll, struct epoll_event *events, int count, int milliseconds, const sigset_t *mask) {
    REAL(epoll_pwait)
    struct timespec timeout;
    int64_t duration = timer_for_files(CALL_EPOLL, timespec_of_milliseconds(milliseconds, &timeout));
    if (duration == NO_TIMER) {
        return real(epoll, events, count, milliseconds, mask);
    }
    sigset_t copy;
    struct timer *timer = start_timer(duration);
    int result = real(epoll, events, count, -1, allow_wake_signal(mask, &copy));
    return stop_timer(timer) && result < 0 ? 0 : result;
}

int epoll_wait(int epoll, struct epoll_event *events, int count, int milliseconds) {
    return epoll_pwait(epoll, events, count, milliseconds, nullptr);
}

int epoll_pwait2(int epoll, struct epoll_event *events, int count, const struct timespec *timeout,
                 const sigset_t *mask) {
    int64_t milliseconds = timeout == nullptr ? -1 : (nanoseconds(timeout) + MILLISECOND - 1) / MILLISECOND;
    return epoll_pwait(epoll, events, count, milliseconds > INT_MAX ? -1 : (int)milliseconds, mask);
}

int pselect(int count, fd_set *restrict reads, fd_set *restrict writes, fd_set *restrict errors,
            const struct timespec *restrict timeout, const sigset_t *restrict mask) {
    REAL(pselect)
    int64_t duration = timer_for_files(CALL_SELECT, timeout);
    if (duration == NO_TIMER) {
        return real(count, reads, writes, errors, timeout, mask);
    }
    sigset_t copy;
    struct timer *timer = start_timer(duration);
    int result = real(count, reads, writes, errors, nullptr, allow_wake_signal(mask, &copy));
    /* An interrupted call leaves the sets as they were; one without a wait clears them. */
    return stop_timer(timer) && result < 0 ? real(count, reads, writes, errors, &(struct timespec){0, 0}, mask) : result;
}

int select(int count, fd_set *restrict reads, fd_set *restrict writes, fd_set *restrict errors,
           struct timeval *restrict timeout) {
    REAL(select)
    if (page() == nullptr || timeout == nullptr) {
        return real(count, reads, writes, errors, timeout);
    }
    int64_t duration = nanoseconds_of_timeval(timeout);
    int64_t deadline = page()->now + duration;
    struct timespec limit = {duration / SECOND, duration % SECOND};
    int result = pselect(count, reads, writes, errors, &limit, nullptr);
    *timeout = timeval_of(deadline > page()->now ? deadline - page()->now : 0);
    return result;
}

/* Waiting for the disk. A server is killed, but its machine is not, so its writes survive without that. */

int fsync(int file) {
    return page() != nullptr && page()->is_server ? 0 : (int)KERNEL(SYS_fsync, file);
}

int fdatasync(int file) {
    return page() != nullptr && page()->is_server ? 0 : (int)KERNEL(SYS_fdatasync, file);
}

/* Waiting for other threads */

static const struct timespec long_ago;

/* Makes `call`, whose absolute timeout is the variable `deadline`. Returns its result at once if there is no virtual
 * wait, and otherwise declares `result` and `has_expired`. */
#define WAIT_UNTIL_DEADLINE(call)                                                                                      \
    if (page() == nullptr) {                                                                                           \
        return call;                                                                                                   \
    }                                                                                                                  \
    int64_t duration = timer_for(CALL_FUTEX, time_until(deadline));                                                    \
    if (duration == NO_TIMER) {                                                                                        \
        deadline = &long_ago;                                                                                          \
        return call;                                                                                                   \
    }                                                                                                                  \
    struct timer *timer = start_timer(duration);                                                                       \
    deadline = &timer->timeout;                                                                                        \
    int result = call;                                                                                                 \
    bool has_expired = stop_timer(timer);

int pthread_cond_timedwait(pthread_cond_t *restrict condition, pthread_mutex_t *restrict mutex,
                           const struct timespec *restrict deadline) {
    REAL(pthread_cond_timedwait)
    WAIT_UNTIL_DEADLINE(real(condition, mutex, deadline))
    return has_expired ? ETIMEDOUT : result;
}

int pthread_cond_clockwait(pthread_cond_t *restrict condition, pthread_mutex_t *restrict mutex, clockid_t clock,
                           const struct timespec *restrict deadline) {
    REAL(pthread_cond_clockwait)
    WAIT_UNTIL_DEADLINE(real(condition, mutex, clock, deadline))
    return has_expired ? ETIMEDOUT : result;
}

int cnd_timedwait(cnd_t *restrict condition, mtx_t *restrict mutex, const struct timespec *restrict deadline) {
    REAL(cnd_timedwait)
    WAIT_UNTIL_DEADLINE(real(condition, mutex, deadline))
    return has_expired ? thrd_timedout : result;
}

int sem_clockwait(sem_t *restrict semaphore, clockid_t clock, const struct timespec *restrict deadline) {
    REAL(sem_clockwait)
    WAIT_UNTIL_DEADLINE(real(semaphore, clock, deadline))
    if (has_expired && result != 0) {
        errno = ETIMEDOUT;
    }
    return result;
}

int sem_timedwait(sem_t *restrict semaphore, const struct timespec *restrict deadline) {
    return sem_clockwait(semaphore, CLOCK_REALTIME, deadline);
}

int pthread_mutex_timedlock(pthread_mutex_t *restrict mutex, const struct timespec *restrict deadline) {
    REAL(pthread_mutex_timedlock)
    WAIT_UNTIL_DEADLINE(real(mutex, deadline))
    return has_expired && result != 0 ? ETIMEDOUT : result;
}

long wait_for_futex(const long arguments[6], bool is_absolute) {
    const struct timespec *timeout = (const struct timespec *)arguments[3];
    int64_t duration = timer_for(CALL_FUTEX, is_absolute ? time_until(timeout) : nanoseconds(timeout));
    if (duration == NO_TIMER) {
        return KERNEL(SYS_futex, arguments[0], arguments[1], arguments[2], (long)&long_ago, 0, arguments[5]);
    }
    struct timer *timer = start_timer(duration);
    long result = KERNEL(SYS_futex, arguments[0], arguments[1], arguments[2], (long)&timer->timeout, 0, arguments[5]);
    if (stop_timer(timer) && result != 0) {
        errno = ETIMEDOUT;
    }
    return result;
}

/* Alarms. One that repeats stays real, like the kernel's other timers, and the harness is told while it is set. */

static bool is_armed(const struct itimerspec *value) {
    return value != nullptr && nanoseconds(&value->it_value) > 0;
}

static void note_real_timer(int64_t call, bool is_set) {
    if (page() != nullptr && (is_set || page()->real_timer == call)) {
        page()->real_timer = is_set ? call : 0;
    }
}

int timerfd_settime(int file, int flags, const struct itimerspec *value, struct itimerspec *previous) {
    note_real_timer(SYS_timerfd_settime, is_armed(value));
    return (int)KERNEL(SYS_timerfd_settime, file, flags, (long)value, (long)previous);
}

int timer_settime(timer_t timer, int flags, const struct itimerspec *restrict value,
                  struct itimerspec *restrict previous) {
    REAL(timer_settime)
    note_real_timer(SYS_timer_settime, is_armed(value));
    return real(timer, flags, value, previous);
}

int setitimer(__itimer_which_t which, const struct itimerval *restrict value, struct itimerval *restrict previous) {
    REAL(setitimer)
    if (which == ITIMER_REAL && value != nullptr) {
        note_real_timer(SYS_setitimer, timerisset(&value->it_value) && timerisset(&value->it_interval));
    }
    if (page() == nullptr || which != ITIMER_REAL || value == nullptr || timerisset(&value->it_interval)) {
        return real(which, value, previous);
    }
    int result = real(which, &(struct itimerval){{0, 0}, {0, 0}}, previous);
    int64_t process = KERNEL(SYS_getpid, 0);
    for (struct timer *timer = page()->timers; timer < page()->timers + TIMERS; timer++) {
        if (timer->thread == process && timer->signal == SIGALRM) {
            if (previous != nullptr && timer->deadline > page()->now) {
                previous->it_value = timeval_of(timer->deadline - page()->now);
            }
            timer->thread = 0;
        }
    }
    if (timerisset(&value->it_value)) {
        claim_timer(process, nanoseconds_of_timeval(&value->it_value), SIGALRM);
    }
    return result;
}

unsigned alarm(unsigned seconds) {
    struct itimerval previous = {{0, 0}, {0, 0}};
    setitimer(ITIMER_REAL, &(struct itimerval){{0, 0}, {seconds, 0}}, &previous);
    return (unsigned)previous.it_value.tv_sec + (previous.it_value.tv_usec > 0);
}
