/* Replaces the kernel's vDSO in a traced Go program, so that reading the clock does not stop it. x86-64 only.
 * src/vdso.rs installs it, and keeps its variables current. */

#include <stdint.h>
#include <sys/syscall.h>
#include <time.h>

#define SECOND 1000000000

/* Nanoseconds, for CLOCK_REALTIME and CLOCK_MONOTONIC. */
extern const volatile int64_t times[2] __attribute__((visibility("hidden")));
/* Whether the tracer wants to answer instead. */
extern const volatile char is_suspended __attribute__((visibility("hidden")));

long __vdso_clock_gettime(clockid_t clock, struct timespec *out) {
    long result = 0;
    if (is_suspended || (clock != CLOCK_REALTIME && clock != CLOCK_MONOTONIC)) {
        __asm__ volatile("syscall" : "=a"(result) : "a"(SYS_clock_gettime), "D"(clock), "S"(out) : "rcx", "r11", "memory");
    } else {
        out->tv_sec = times[clock] / SECOND;
        out->tv_nsec = times[clock] % SECOND;
    }
    return result;
}
