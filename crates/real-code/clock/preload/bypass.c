/* The ways in which a program that uses glibc gets past a preloaded function. */

#include "shared.h"

#include <linux/futex.h>
#include <stdarg.h>
#include <sys/random.h>
#include <sys/socket.h>

/* With RTLD_DEEPBIND, which PHP uses for extensions, a library would prefer glibc's functions to ours.
 * This must be a tail call: glibc finds the caller's search path by the return address. */
void *dlopen(const char *path, int flags) {
    REAL(dlopen)
    return real(path, flags & ~RTLD_DEEPBIND);
}

/* Allocators call `syscall` while they start, when it is too early to look up glibc's.
 * The fourth argument is cleared, so that the mark of a checked `connect` does not stay in its register. */
long call_kernel(long number, const long arguments[6]) {
#ifdef __x86_64__
    long result = number;
    register long r10 __asm__("r10") = arguments[3];
    register long r8 __asm__("r8") = arguments[4];
    register long r9 __asm__("r9") = arguments[5];
    __asm__ volatile("syscall; xor %%r10d, %%r10d"
                     : "+a"(result), "+r"(r10)
                     : "D"(arguments[0]), "S"(arguments[1]), "d"(arguments[2]), "r"(r8), "r"(r9)
                     : "rcx", "r11", "memory");
#else
    register long x8 __asm__("x8") = number;
    register long x0 __asm__("x0") = arguments[0];
    register long x1 __asm__("x1") = arguments[1];
    register long x2 __asm__("x2") = arguments[2];
    register long x3 __asm__("x3") = arguments[3];
    register long x4 __asm__("x4") = arguments[4];
    register long x5 __asm__("x5") = arguments[5];
    __asm__ volatile("svc 0; mov x3, 0" : "+r"(x0), "+r"(x3) : "r"(x8), "r"(x1), "r"(x2), "r"(x4), "r"(x5) : "memory");
    long result = x0;
#endif
    if (result < 0 && result > -4096) {
        errno = (int)-result;
        return -1;
    }
    return result;
}

/* Rust and C++ wait for futexes this way, and PHP gets its random numbers. */
long syscall(long number, ...) {
    long arguments[6];
    va_list list;
    va_start(list, number);
    for (int index = 0; index < 6; index++) {
        arguments[index] = va_arg(list, long);
    }
    va_end(list);
    switch (number) {
    case SYS_clock_gettime:
        return clock_gettime((clockid_t)arguments[0], (struct timespec *)arguments[1]);
    case SYS_nanosleep:
        return nanosleep((const struct timespec *)arguments[0], (struct timespec *)arguments[1]);
    case SYS_getrandom:
        return getrandom((void *)arguments[0], (size_t)arguments[1], (unsigned)arguments[2]);
    case SYS_getpid:
        return getpid();
    case SYS_gettid:
        return gettid();
    case SYS_tgkill:
        arguments[1] = real_process_id((pid_t)arguments[1]);
        [[fallthrough]];
    case SYS_kill:
    case SYS_tkill:
        arguments[0] = real_process_id((pid_t)arguments[0]);
        break;
    case SYS_connect:
        return connect((int)arguments[0], (const struct sockaddr *)arguments[1], (socklen_t)arguments[2]);
    case SYS_futex: {
        int operation = (int)arguments[1] & FUTEX_CMD_MASK;
        if ((operation == FUTEX_WAIT || operation == FUTEX_WAIT_BITSET) && arguments[3] != 0 && page() != nullptr) {
            return wait_for_futex(arguments, operation == FUTEX_WAIT_BITSET);
        }
    }
    }
    return call_kernel(number, arguments);
}
