/* Small programs for src/runner/worker/tests.rs. The first argument selects one.
 * A wait lasts 100 s, and checks that its call reports a timeout. */

#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <linux/futex.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <pthread.h>
#include <semaphore.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/prctl.h>
#include <sys/random.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <sys/timerfd.h>
#include <sys/uio.h>
#include <sys/wait.h>
#include <threads.h>
#include <unistd.h>

#define SECONDS 100
#define CASE(label, expression) if (strcmp(name, label) == 0) return (expression)
#define FAILS(call, error) ((call) == -1 && errno == (error))

static long now(clockid_t clock) {
    struct timespec time;
    clock_gettime(clock, &time);
    return time.tv_sec * 1000000000 + time.tv_nsec;
}

static const struct timespec *deadline(clockid_t clock) {
    static struct timespec time;
    if (clock == CLOCK_REALTIME) {
        timespec_get(&time, TIME_UTC);
    } else {
        clock_gettime(clock, &time);
    }
    time.tv_sec += SECONDS;
    return &time;
}

static int silent_socket(int option) {
    int pair[2];
    socketpair(AF_UNIX, SOCK_STREAM, 0, pair);
    setsockopt(pair[0], SOL_SOCKET, option, &(struct timeval){SECONDS, 0}, sizeof(struct timeval));
    return pair[0];
}

static void do_nothing(int number) {
    (void)number;
}

/* A child sends the signal after 30 s. Returns the seconds that were left when the sleep was interrupted. */
static long sleep_through(int number, void (*handler)(int)) {
    signal(number, handler);
    if (fork() == 0) {
        sleep(30);
        _exit(kill(getppid(), number));
    }
    struct timespec left = {0, 0};
    return nanosleep(&(struct timespec){SECONDS, 0}, &left) == 0 ? 0 : left.tv_sec;
}

static void *sleep_in_thread(void *result) {
    sleep(SECONDS);
    return result;
}

static void *set_after_short_sleep(void *flag) {
    usleep(1);
    *(_Atomic bool *)flag = true;
    return nullptr;
}

/* Like a handshake in HotSpot. The library is a copy of this file. */
static bool spin_for_sleeping_thread(void) {
    _Atomic bool is_done = false;
    pthread_t thread;
    if (dlopen("libjvm.so", RTLD_NOW) == nullptr || pthread_create(&thread, nullptr, set_after_short_sleep, &is_done)) {
        return false;
    }
    while (!is_done) {
        sched_yield();
    }
    return true;
}

static bool wait_by(const char *name) {
    static char bytes[1 << 24];
    struct timespec span = {SECONDS, 0};
    struct timeval interval = {SECONDS, 0};
    struct itimerspec once = {.it_value = span};
    struct iovec part = {bytes, 1};
    struct msghdr message = {.msg_iov = &part, .msg_iovlen = 1};
    struct epoll_event event;
    int word = 0, input = silent_socket(SO_RCVTIMEO), epoll = epoll_create1(0);
    pthread_cond_t condition = PTHREAD_COND_INITIALIZER;
    pthread_mutex_t mutex = PTHREAD_MUTEX_INITIALIZER;
    pthread_t thread;
    timer_t timer;
    sem_t semaphore;
    sigset_t all;
    fd_set files;
    pthread_mutex_lock(&mutex);
    sem_init(&semaphore, 0, 0);
    sigfillset(&all);
    FD_ZERO(&files);
    FD_SET(input, &files);
    signal(SIGALRM, do_nothing);

    CASE("sleep", sleep(SECONDS) == 0);
    CASE("usleep", usleep(SECONDS * 1000000) == 0);
    CASE("nanosleep", nanosleep(&span, nullptr) == 0);
    CASE("until-monotonic", clock_nanosleep(CLOCK_MONOTONIC, TIMER_ABSTIME, deadline(CLOCK_MONOTONIC), nullptr) == 0);
    CASE("until-realtime", clock_nanosleep(CLOCK_REALTIME, TIMER_ABSTIME, deadline(CLOCK_REALTIME), nullptr) == 0);
    CASE("thrd_sleep", thrd_sleep(&span, nullptr) == 0);
    CASE("poll", poll(nullptr, 0, SECONDS * 1000) == 0);
    CASE("ppoll", ppoll(nullptr, 0, &span, &all) == 0);
    CASE("select",
         !select(input + 1, &files, nullptr, nullptr, &interval) && !FD_ISSET(input, &files) && !interval.tv_sec);
    CASE("pselect", pselect(input + 1, &files, nullptr, nullptr, &span, &all) == 0 && !FD_ISSET(input, &files));
    CASE("epoll_wait", epoll_wait(epoll, &event, 1, SECONDS * 1000) == 0);
    CASE("epoll_pwait", epoll_pwait(epoll, &event, 1, SECONDS * 1000, &all) == 0);
    CASE("cond_timedwait", pthread_cond_timedwait(&condition, &mutex, deadline(CLOCK_REALTIME)) == ETIMEDOUT);
    CASE("cnd_timedwait",
         cnd_timedwait((cnd_t *)&condition, (mtx_t *)&mutex, deadline(CLOCK_REALTIME)) == thrd_timedout);
    CASE("cond_clockwait",
         pthread_cond_clockwait(&condition, &mutex, CLOCK_MONOTONIC, deadline(CLOCK_MONOTONIC)) == ETIMEDOUT);
    CASE("mutex_timedlock", pthread_mutex_timedlock(&mutex, deadline(CLOCK_REALTIME)) == ETIMEDOUT);
    CASE("sem_timedwait", FAILS(sem_timedwait(&semaphore, deadline(CLOCK_REALTIME)), ETIMEDOUT));
    CASE("sigtimedwait", FAILS(sigtimedwait(&all, nullptr, &span), EAGAIN));
    CASE("futex", FAILS(syscall(SYS_futex, &word, FUTEX_WAIT_PRIVATE, 0, &span), ETIMEDOUT));
    CASE("futex-until",
         FAILS(syscall(SYS_futex, &word, FUTEX_WAIT_BITSET, 0, deadline(CLOCK_MONOTONIC), nullptr, -1), ETIMEDOUT));
    CASE("syscall-nanosleep", syscall(SYS_nanosleep, &span, nullptr) == 0);
    CASE("syscall-ppoll", syscall(SYS_ppoll, nullptr, 0, &span, nullptr, 0) == 0);
    CASE("read", FAILS(read(input, bytes, 1), EAGAIN));
    CASE("readv", FAILS(readv(input, &part, 1), EAGAIN));
    CASE("recv", FAILS(recv(input, bytes, 1, MSG_DONTWAIT), EAGAIN) && FAILS(recv(input, bytes, 1, 0), EAGAIN));
    CASE("recvfrom", FAILS(recvfrom(dup(input), bytes, 1, 0, nullptr, nullptr), EAGAIN));
    CASE("recvmsg", FAILS(recvmsg(input, &message, 0), EAGAIN));
    CASE("fgetc", FAILS(fgetc(fdopen(input, "r")), EAGAIN));
    CASE("send", send(silent_socket(SO_SNDTIMEO), bytes, sizeof bytes, 0) > 0);
    CASE("alarm", alarm(7) == 0 && alarm(SECONDS) == 7 && FAILS(pause(), EINTR));
    CASE("setitimer", !setitimer(ITIMER_REAL, &(struct itimerval){.it_value = interval}, nullptr) && pause());
    CASE("repeating", !setitimer(ITIMER_REAL, &(struct itimerval){interval, interval}, nullptr) && pause());
    CASE("timerfd", !timerfd_settime(timerfd_create(CLOCK_MONOTONIC, 0), 0, &once, nullptr) && pause());
    CASE("timer",
         !timer_create(CLOCK_MONOTONIC, nullptr, &timer) && !timer_settime(timer, 0, &once, nullptr) && pause());
    CASE("blocked-signals", sigprocmask(SIG_BLOCK, &all, nullptr) == 0 && sleep(SECONDS) == 0);
    CASE("ignored-signal", sleep_through(SIGUSR1, SIG_IGN) == 0);
    CASE("handled-signal", sleep_through(SIGRTMIN, do_nothing) == 70 && sleep(70) == 0);
    CASE("thread", !pthread_create(&thread, nullptr, sleep_in_thread, nullptr) && !pthread_join(thread, nullptr));
    CASE("jvm-handshake", spin_for_sleeping_thread() && sleep(SECONDS) == 0);
    CASE("short-sleep", usleep(1) == 0 && usleep(SECONDS * 1000000 - 1000) == 0);
    CASE("child", system("sleep 100") == 0);
    abort();
}

static bool wait_for_no_time(const char *name, int epoll) {
    struct epoll_event event;
    struct timespec zero = {0, 0};
    int word = 0;
    sem_t semaphore;
    sem_init(&semaphore, 0, 0);
    CASE("poll", poll(nullptr, 0, 0) == 0);
    CASE("select", select(0, nullptr, nullptr, nullptr, &(struct timeval){0, 0}) == 0);
    CASE("epoll_wait", epoll_wait(epoll, &event, 1, 0) == 0);
    CASE("epoll_pwait", epoll_pwait(epoll, &event, 1, 0, nullptr) == 0);
    /* With a second of timer slack, the harness is sure to see a sleep that reaches the kernel. */
    CASE("nanosleep", prctl(PR_SET_TIMERSLACK, 1000000000UL) == 0 && nanosleep(&zero, nullptr) == 0);
    CASE("sem_timedwait", FAILS(sem_timedwait(&semaphore, &zero), ETIMEDOUT));
    CASE("futex", FAILS(syscall(SYS_futex, &word, FUTEX_WAIT_PRIVATE, 0, &zero), ETIMEDOUT));
    abort();
}

/* Repeats a wait with a zero timeout until more than `span` nanoseconds have passed. */
static void repeat(const char *name, long span) {
    int epoll = epoll_create1(0);
    long start = now(CLOCK_MONOTONIC), count = 0;
    while (now(CLOCK_MONOTONIC) - start <= span && wait_for_no_time(name, epoll)) {
        count++;
    }
    printf("%ld waits in %ld ns", count, now(CLOCK_MONOTONIC) - start);
}

static bool draw_by(const char *name, unsigned long *bits) {
    CASE("getrandom", getrandom(bits, sizeof *bits, 0) > 0);
    CASE("getentropy", getentropy(bits, sizeof *bits) == 0);
    CASE("syscall", syscall(SYS_getrandom, bits, sizeof *bits, 0) > 0);
    CASE("urandom", read(open("/dev/urandom", O_RDONLY), bits, sizeof *bits) > 0);
    CASE("time", (*bits = (unsigned long)now(CLOCK_MONOTONIC)) > 0);
    abort();
}

/* This file is also built as a library, which only the program's own search path finds. */
int connect_in_library(int file, const struct sockaddr *address, socklen_t length) {
    return connect(file, address, length);
}

static typeof(connect_in_library) *load(const char *library, const char *function) {
    return dlsym(dlopen(library, RTLD_NOW | RTLD_DEEPBIND), function);
}

static long connect_by(const char *name, int file, uint16_t port) {
    struct sockaddr_in local = {.sin_family = AF_INET, .sin_port = htons(port), .sin_addr = {htonl(INADDR_LOOPBACK)}};
    const struct sockaddr *address = (const struct sockaddr *)&local;
    CASE("connect", connect(file, address, sizeof local));
    CASE("syscall", syscall(SYS_connect, file, address, sizeof local));
    CASE("deepbind", load("probe.so", "connect_in_library")(file, address, sizeof local));
    CASE("glibc", load("libc.so.6", "connect")(file, address, sizeof local));
    CASE("fast-open", sendto(file, "", 1, MSG_FASTOPEN, address, sizeof local));
    abort();
}

/* Prints the host name and the ids of a child and its parent, if a process can signal itself. */
static void print_identity(void) {
    char host[256];
    int process = getpid(), status = 0;
    signal(SIGUSR1, SIG_IGN);
    if (gethostname(host, sizeof host) != 0 || kill(process, SIGUSR1) != 0 || raise(SIGUSR1) != 0) {
        abort();
    }
    if (fork() == 0) {
        printf("%s %d ", host, getpid());
        return;
    }
    wait(&status);
    printf("%d", process);
}

int main(int count, char **words) {
    if (count == 3 && strcmp(words[1], "wait") == 0) {
        long start = now(CLOCK_MONOTONIC);
        bool has_timed_out = wait_by(words[2]);
        long elapsed = now(CLOCK_MONOTONIC) - start;
        bool is_past_deadline = elapsed > SECONDS * 1000000000L;
        printf("%s %ld ms, at %ld", has_timed_out && is_past_deadline ? "waited" : "failed", elapsed / 1000000,
               time(nullptr));
    } else if (count == 3 && strcmp(words[1], "draw") == 0) {
        unsigned long bits = 0;
        if (draw_by(words[2], &bits)) {
            printf("%lx", bits);
        }
    } else if (count == 4 && strcmp(words[1], "repeat") == 0) {
        repeat(words[2], atol(words[3]));
    } else if (count == 3 && strcmp(words[1], "open") == 0) {
        printf("%s", open(words[2], O_RDONLY) >= 0 && open64(words[2], O_RDONLY) >= 0 ? "opened" : strerror(errno));
    } else if (count == 2 && strcmp(words[1], "identity") == 0) {
        print_identity();
    } else if (count == 4) {
        int file = socket(AF_INET, SOCK_STREAM, 0), has_no_delay = 0;
        long result = connect_by(words[2], file, (uint16_t)atoi(words[3]));
        getsockopt(file, IPPROTO_TCP, TCP_NODELAY, &has_no_delay, &(socklen_t){sizeof has_no_delay});
        printf("%s", result < 0 ? strerror(errno) : has_no_delay ? "connected" : "connected with delay");
    }
    return 0;
}
