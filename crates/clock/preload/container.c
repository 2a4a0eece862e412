/* The process ids and the host name of a simulated container. src/container.rs explains them. */

#include "shared.h"

#include <signal.h>
#include <stdio.h>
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

int uname(struct utsname *names) {
    int result = (int)KERNEL(SYS_uname, (long)names);
    return result == 0 && is_in_container() ? write_host_name(names->nodename, sizeof names->nodename) : result;
}
