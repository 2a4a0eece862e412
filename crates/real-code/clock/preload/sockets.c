/* The connection guard, and the timeouts of sockets. */

#include "shared.h"

#include <fcntl.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <stdlib.h>
#include <sys/random.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/time.h>
#include <sys/uio.h>

/* The filter in src/filter.rs refuses a `connect` without this fourth argument. */
#define CHECKED 0x66656e6365

static bool is_among(const int64_t *ports, int64_t port) {
    for (int index = 0; index < PORTS; index++) {
        if (ports[index] == port) {
            return true;
        }
    }
    return false;
}

/* A worker may connect only to the harness: one that used a default port would run each schedule on somebody's data.
 * A server may connect only to loopback. */
int connect(int socket, __CONST_SOCKADDR_ARG argument, socklen_t length) {
    const struct sockaddr *address = argument.__sockaddr__;
    int type = 0;
    getsockopt(socket, SOL_SOCKET, SO_TYPE, &type, &(socklen_t){sizeof type});
    if (page() == nullptr) {
        return (int)KERNEL(SYS_connect, socket, (long)address, length);
    }
    if (type != SOCK_STREAM || (address->sa_family != AF_INET && address->sa_family != AF_INET6)) {
        return (int)KERNEL(SYS_connect, socket, (long)address, length, CHECKED);
    }
    const struct sockaddr_in *v4 = argument.__sockaddr_in__;
    const struct sockaddr_in6 *v6 = argument.__sockaddr_in6__;
    bool is_v4 = address->sa_family == AF_INET;
    int64_t port = ntohs(is_v4 ? v4->sin_port : v6->sin6_port);
    bool is_loopback = is_v4 ? v4->sin_addr.s_addr == htonl(INADDR_LOOPBACK)
                             : IN6_IS_ADDR_V4MAPPED(&v6->sin6_addr) && v6->sin6_addr.s6_addr32[3] == htonl(INADDR_LOOPBACK);
    bool is_given = is_among(page()->ports, port);
    bool is_allowed = page()->is_server ? is_loopback || (!is_v4 && IN6_IS_ADDR_LOOPBACK(&v6->sin6_addr))
                                        : is_loopback && is_given && !is_among(page()->closed_ports, port);
    if (!is_allowed) {
        /* A client of `localhost` may try ::1 first. */
        if (!is_given || !(is_loopback || (!is_v4 && IN6_IS_ADDR_LOOPBACK(&v6->sin6_addr)))) {
            struct in6_addr host = is_v4 ? (struct in6_addr){.s6_addr32 = {0, 0, htonl(0xffff), v4->sin_addr.s_addr}}
                                         : v6->sin6_addr;
            for (size_t index = 0; index < sizeof host; index++) {
                page()->refused_host[index] = host.s6_addr[index];
            }
            page()->refused_port = port;
        }
        errno = ECONNREFUSED;
        return -1;
    }
    /* Nagle's algorithm would hold back a second write until a timer of the kernel sends an acknowledgement. */
    setsockopt(socket, IPPROTO_TCP, TCP_NODELAY, &(int){1}, sizeof(int));
    return (int)KERNEL(SYS_connect, socket, (long)address, length, CHECKED);
}

/* Accepted connections inherit the option. */
int listen(int socket, int backlog) {
    if (page() != nullptr) {
        setsockopt(socket, IPPROTO_TCP, TCP_NODELAY, &(int){1}, sizeof(int));
    }
    return (int)KERNEL(SYS_listen, socket, backlog);
}

/* Lets the harness recognise a call that blocks in the kernel with a socket's timeout. */
int setsockopt(int file, int level, int option, const void *value, socklen_t length) {
    int result = (int)KERNEL(SYS_setsockopt, file, level, option, (long)value, length);
    bool is_timeout = level == SOL_SOCKET && (option == SO_RCVTIMEO || option == SO_SNDTIMEO);
    struct stat status;
    if (result == 0 && is_timeout && page() != nullptr && fstat(file, &status) == 0) {
        const struct timeval *timeout = value;
        page()->timed_sockets[option == SO_SNDTIMEO][file % SOCKETS] = timerisset(timeout) ? status.st_ino : 0;
    }
    return result;
}

/* Spends a socket's SO_RCVTIMEO in virtual time. Returns false, with errno set, if the call must fail. */
static bool wait_for_input(enum call call, int file, int flags) {
    note_call(call);
    if (page() == nullptr || page()->is_server || flags & (MSG_DONTWAIT | MSG_ERRQUEUE | MSG_OOB)) {
        return true;
    }
    int previous_error = errno;
    struct timeval timeout = {0, 0};
    getsockopt(file, SOL_SOCKET, SO_RCVTIMEO, &timeout, &(socklen_t){sizeof timeout});
    errno = previous_error;
    if (!timerisset(&timeout) || fcntl(file, F_GETFL) & O_NONBLOCK) {
        return true;
    }
    struct timespec duration;
    TIMEVAL_TO_TIMESPEC(&timeout, &duration);
    int ready = ppoll(&(struct pollfd){file, POLLIN, 0}, 1, &duration, nullptr);
    if (ready == 0) {
        errno = EAGAIN;
    }
    return ready > 0;
}

ssize_t read(int file, void *buffer, size_t length) {
    REAL(read)
    if (is_seeded_device(file)) {
        return getrandom(buffer, length, 0);
    }
    return length == 0 || wait_for_input(CALL_READ, file, 0) ? real(file, buffer, length) : -1;
}

ssize_t readv(int file, const struct iovec *parts, int count) {
    REAL(readv)
    return wait_for_input(CALL_READ, file, 0) ? real(file, parts, count) : -1;
}

ssize_t recv(int file, void *buffer, size_t length, int flags) {
    REAL(recv)
    return wait_for_input(CALL_RECV, file, flags) ? real(file, buffer, length, flags) : -1;
}

ssize_t recvfrom(int file, void *restrict buffer, size_t length, int flags, __SOCKADDR_ARG sender,
                 socklen_t *restrict size) {
    REAL(recvfrom)
    return wait_for_input(CALL_RECV, file, flags) ? real(file, buffer, length, flags, sender, size) : -1;
}

ssize_t recvmsg(int file, struct msghdr *message, int flags) {
    REAL(recvmsg)
    return wait_for_input(CALL_RECV, file, flags) ? real(file, message, flags) : -1;
}

/* What `read` and `recv` become in a program that is compiled with _FORTIFY_SOURCE. */

ssize_t __read_chk(int file, void *buffer, size_t length, size_t size) {
    if (size < length) {
        abort();
    }
    return read(file, buffer, length);
}

ssize_t __recv_chk(int file, void *buffer, size_t length, size_t size, int flags) {
    if (size < length) {
        abort();
    }
    return recv(file, buffer, length, flags);
}
