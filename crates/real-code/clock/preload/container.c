/* The process ids and the host name of a simulated container. src/container.rs explains them. */

#include "shared.h"

#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/utsname.h>

#define FIRST_PROCESS_ID (1 << 22)
#define LOOPBACK_ADDRESS INT64_C(0x7f000001)

static bool is_in_container(void) {
    return page() != nullptr && page()->container != 0;
}

pid_t getpid(void) {
    int64_t real = KERNEL(SYS_getpid, 0);
    for (int index = 0; is_in_container() && index < PROCESSES; index++) {
        int64_t known = 0;
        if (atomic_compare_exchange_strong(&page()->processes[index], &known, real) || known == real) {
            return FIRST_PROCESS_ID + index;
        }
    }
    return (pid_t)real;
}

/* The id of a main thread is that of its process. */
pid_t gettid(void) {
    long real = KERNEL(SYS_gettid, 0);
    return real == KERNEL(SYS_getpid, 0) ? getpid() : (pid_t)real;
}

pid_t real_process_id(pid_t id) {
    bool is_simulated = is_in_container() && id >= FIRST_PROCESS_ID && id < FIRST_PROCESS_ID + PROCESSES;
    int64_t real = is_simulated ? page()->processes[id - FIRST_PROCESS_ID] : 0;
    return real != 0 ? (pid_t)real : id;
}

int kill(pid_t process, int signal) {
    return (int)KERNEL(SYS_kill, real_process_id(process), signal);
}

static int write_host_name(char *name, size_t size) {
    if (snprintf(name, size, "%#lx", LOOPBACK_ADDRESS + page()->container) >= (long)size) {
        errno = ENAMETOOLONG;
        return -1;
    }
    return 0;
}

int gethostname(char *name, size_t size) {
    REAL(gethostname)
    return is_in_container() ? write_host_name(name, size) : real(name, size);
}

bool is_simulated_host_file(const char *path) {
    bool has_host_name = strcmp(path, "/etc/hostname") == 0 || strcmp(path, "/proc/sys/kernel/hostname") == 0;
    return has_host_name && is_in_container();
}

/* Returns the descriptor of a new file whose only line is the container's host name. */
int open_host_file(void) {
    char line[32];
    write_host_name(line, sizeof line - 1);
    strcat(line, "\n");
    int file = memfd_create("hostname", MFD_CLOEXEC);
    KERNEL(SYS_pwrite64, file, (long)line, (long)strlen(line), 0);
    return file;
}

int uname(struct utsname *names) {
    int result = (int)KERNEL(SYS_uname, (long)names);
    return result == 0 && is_in_container() ? write_host_name(names->nodename, sizeof names->nodename) : result;
}
