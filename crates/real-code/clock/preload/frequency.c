/* Abseil, and so gRPC and Node, reads the frequency of the cycle counter from a file that few kernels have. Without the
 * file it sleeps until two measurements agree, which in virtual time takes from 3 to 255 ms, by chance. */

#include "shared.h"

#include <fcntl.h>
#include <stdarg.h>
#include <string.h>
#include <sys/mman.h>

#define FREQUENCY_FILE "/sys/devices/system/cpu/cpu0/tsc_freq_khz"
#define KILOHERTZ "2000000\n"

int open(const char *path, int flags, ...) {
    va_list arguments;
    va_start(arguments, flags);
    mode_t mode = flags & O_CREAT || (flags & O_TMPFILE) == O_TMPFILE ? va_arg(arguments, mode_t) : 0;
    va_end(arguments);
    if (is_simulated_host_file(path)) {
        return open_host_file();
    }
    /* Allocators open files while they start, so this must not look up a symbol. */
    int file = openat(AT_FDCWD, path, flags, mode);
    if (file < 0 && errno == ENOENT && strcmp(path, FREQUENCY_FILE) == 0 && page() != nullptr) {
        file = memfd_create("frequency", MFD_CLOEXEC);
        KERNEL(SYS_pwrite64, file, (long)KILOHERTZ, sizeof KILOHERTZ - 1, 0);
    }
    return file;
}

/* What `open` becomes in a program that is compiled for large files, as Node is. */
[[gnu::alias("open")]] typeof(open) open64;
