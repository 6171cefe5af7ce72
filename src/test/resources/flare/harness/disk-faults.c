/*
 * A library for LD_PRELOAD that makes the file operations on chosen devices fail or stall. FaultyDisks.java compiles it
 * and controls it through the file that DISK_FAULTS names, which holds an array of struct slot.
 */
#define _GNU_SOURCE
#include <dirent.h>
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <libgen.h>
#include <limits.h>
#include <stdarg.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/uio.h>
#include <unistd.h>

/* In the order of FaultyDisks.Fault. */
enum fault { READ_ERRORS, WRITE_ERRORS, READ_ONLY, SLOW, ABSENT, NO_SPACE };
enum access { READ, WRITE };
enum { SLOTS = 16, SLOW_MICROSECONDS = 300000 };

/* An unused slot has device 0. "hits" counts the operations that were failed or delayed. */
struct slot { uint64_t device, fault, hits; };

static volatile struct slot *slots;

[[gnu::constructor]] static void map_slots() {
    int file = syscall(SYS_openat, AT_FDCWD, getenv("DISK_FAULTS"), O_RDWR);
    slots = mmap(nullptr, SLOTS * sizeof *slots, PROT_READ | PROT_WRITE, MAP_SHARED, file, 0);
    if (slots == MAP_FAILED) abort();
    close(file);
}

static int error_of(enum fault fault, enum access access) {
    switch (fault) {
        case READ_ERRORS: return access == READ ? EIO : 0;
        case WRITE_ERRORS: return access == WRITE ? EIO : 0;
        case READ_ONLY: return access == WRITE ? EROFS : 0;
        case ABSENT: return EIO;
        default: return 0;
    }
}

/* Each of these three returns true and sets errno if the operation must fail. */
static bool device_fails(dev_t device, enum access access) {
    for (int i = 0; slots && device && i < SLOTS; i++) {
        if (slots[i].device != device) continue;
        enum fault fault = slots[i].fault;
        int error = error_of(fault, access);
        if (error || fault == SLOW) __sync_fetch_and_add(&slots[i].hits, 1);
        if (fault == SLOW) usleep(SLOW_MICROSECONDS);
        if (error) errno = error;
        return error != 0;
    }
    return false;
}

static bool file_fails(int file, enum access access) {
    struct stat status;
    return fstat(file, &status) == 0 && device_fails(status.st_dev, access);
}

static bool path_fails(const char *path, enum access access) {
    char copy[PATH_MAX];
    struct stat status;
    snprintf(copy, sizeof copy, "%s", path);
    return stat(dirname(copy), &status) == 0 && device_fails(status.st_dev, access);
}

#define FORWARD(name, arguments) \
    static typeof(name) *real; \
    if (!real) real = dlsym(RTLD_NEXT, #name); \
    return real arguments

#define WRAP(type, name, parameters, arguments, fails) \
    type name parameters { \
        if (fails) return -1; \
        FORWARD(name, arguments); \
    }

#define WRAP_OPEN(name) \
    int name(const char *path, int flags, ...) { \
        va_list rest; \
        va_start(rest, flags); \
        mode_t mode = __OPEN_NEEDS_MODE(flags) ? va_arg(rest, mode_t) : 0; \
        va_end(rest); \
        if ((flags & O_ACCMODE) != O_RDONLY && path_fails(path, WRITE)) return -1; \
        FORWARD(name, (path, flags, mode)); \
    }

WRAP_OPEN(open)
WRAP_OPEN(open64)
WRAP(ssize_t, read, (int f, void *b, size_t n), (f, b, n), file_fails(f, READ))
WRAP(ssize_t, readv, (int f, const struct iovec *v, int n), (f, v, n), file_fails(f, READ))
WRAP(ssize_t, pread, (int f, void *b, size_t n, off_t at), (f, b, n, at), file_fails(f, READ))
WRAP(ssize_t, pread64, (int f, void *b, size_t n, off64_t at), (f, b, n, at), file_fails(f, READ))
WRAP(ssize_t, write, (int f, const void *b, size_t n), (f, b, n), file_fails(f, WRITE))
WRAP(ssize_t, writev, (int f, const struct iovec *v, int n), (f, v, n), file_fails(f, WRITE))
WRAP(ssize_t, pwrite, (int f, const void *b, size_t n, off_t at), (f, b, n, at), file_fails(f, WRITE))
WRAP(ssize_t, pwrite64, (int f, const void *b, size_t n, off64_t at), (f, b, n, at), file_fails(f, WRITE))
WRAP(int, fsync, (int f), (f), file_fails(f, WRITE))
WRAP(int, fdatasync, (int f), (f), file_fails(f, WRITE))
WRAP(int, ftruncate, (int f, off_t n), (f, n), file_fails(f, WRITE))
WRAP(int, ftruncate64, (int f, off64_t n), (f, n), file_fails(f, WRITE))
WRAP(int, rename, (const char *from, const char *to), (from, to), path_fails(to, WRITE))
WRAP(int, link, (const char *from, const char *to), (from, to), path_fails(to, WRITE))
WRAP(int, unlink, (const char *path), (path), path_fails(path, WRITE))
WRAP(int, rmdir, (const char *path), (path), path_fails(path, WRITE))
WRAP(int, mkdir, (const char *path, mode_t mode), (path, mode), path_fails(path, WRITE))

struct dirent64 *readdir64(DIR *directory) {
    if (file_fails(dirfd(directory), READ)) return nullptr;
    FORWARD(readdir64, (directory));
}
