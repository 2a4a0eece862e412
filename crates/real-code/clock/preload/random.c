/* Randomness: SplitMix64, so that tokens and jitter are the same in each run. */

#include "shared.h"

#include <sys/random.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>

ssize_t getrandom(void *buffer, size_t length, unsigned flags) {
    if (page() == nullptr || page()->random_state == 0) {
        return KERNEL(SYS_getrandom, (long)buffer, (long)length, flags);
    }
    for (size_t index = 0; index < length; index++) {
        uint64_t bits = atomic_fetch_add(&page()->random_state, UINT64_C(0x9e3779b97f4a7c15));
        bits = (bits ^ (bits >> 30)) * UINT64_C(0xbf58476d1ce4e5b9);
        bits = (bits ^ (bits >> 27)) * UINT64_C(0x94d049bb133111eb);
        ((unsigned char *)buffer)[index] = (unsigned char)(bits >> 56);
    }
    return (ssize_t)length;
}

int getentropy(void *buffer, size_t length) {
    return getrandom(buffer, length, 0) < 0 ? -1 : 0;
}

void arc4random_buf(void *buffer, size_t length) {
    getentropy(buffer, length);
}

uint32_t arc4random(void) {
    uint32_t bits = 0;
    arc4random_buf(&bits, sizeof bits);
    return bits;
}

uint32_t arc4random_uniform(uint32_t bound) {
    uint64_t bits = 0;
    arc4random_buf(&bits, sizeof bits);
    return bound == 0 ? 0 : (uint32_t)(bits % bound);
}

/* Whether the file is /dev/random or /dev/urandom, in a process with a seed. */
bool is_seeded_device(int file) {
    struct stat status;
    return page() != nullptr && page()->random_state != 0 && fstat(file, &status) == 0 && S_ISCHR(status.st_mode) &&
           (status.st_rdev == makedev(1, 8) || status.st_rdev == makedev(1, 9));
}
