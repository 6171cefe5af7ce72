/*
 * A library for LD_PRELOAD that gives the devices in HARD_DISKS (decimal numbers) the timing of hard disks. Each serves
 * one request at a time, in the order of arrival, and transfers HARD_DISK_RATE bytes per second. An uncached read also
 * takes 10 ms, and a sync 20 ms. Each device has a simulated page cache that starts empty. Directories and inodes
 * count as cached.
 */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <pthread.h>
#include <stdint.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <sys/uio.h>
#include <time.h>
#include <unistd.h>

enum { MAX_DISKS = 16, PAGE = 4096, CACHED_PAGES = (64 << 20) / PAGE, MAX_READAHEAD = 1 << 20, FILES = 4096 };
enum { SECOND = 1000000000, SEEK_NANOS = 10000000, SYNC_NANOS = 20000000, CURRENT_POSITION = -1 };

/* "run" is the number of bytes that were read sequentially up to "end". */
struct file { int64_t end, run, dirty; };

static struct disk {
    dev_t device;
    pthread_mutex_t lock;
    int64_t busy_until;
    uint64_t pages[CACHED_PAGES];
    struct file files[FILES];
} disks[MAX_DISKS];

static int64_t rate;

[[gnu::constructor]] static void configure() {
    char *next = getenv("HARD_DISKS");
    rate = atoll(getenv("HARD_DISK_RATE"));
    for (int i = 0; i < MAX_DISKS && *next; i++) disks[i].device = strtoull(next, &next, 10);
}

static struct disk *lock_disk(int file, struct stat *status) {
    if (fstat(file, status) != 0) return nullptr;
    for (int i = 0; i < MAX_DISKS && disks[i].device; i++) {
        if (disks[i].device == status->st_dev) {
            pthread_mutex_lock(&disks[i].lock);
            return &disks[i];
        }
    }
    return nullptr;
}

/* Queues a request that takes the given time, unlocks the disk, and waits until the request is done. */
static void occupy(struct disk *disk, int64_t nanos) {
    struct timespec time;
    clock_gettime(CLOCK_MONOTONIC, &time);
    int64_t now = time.tv_sec * SECOND + time.tv_nsec;
    disk->busy_until = (disk->busy_until > now ? disk->busy_until : now) + nanos;
    time = (struct timespec){disk->busy_until / SECOND, disk->busy_until % SECOND};
    pthread_mutex_unlock(&disk->lock);
    while (nanos && clock_nanosleep(CLOCK_MONOTONIC, TIMER_ABSTIME, &time, nullptr) == EINTR) {}
}

/* Puts a range into the cache, and returns the number of bytes that were not there. */
static int64_t cache(struct disk *disk, struct stat *status, int64_t from, int64_t to) {
    int64_t missing = 0;
    for (int64_t page = from / PAGE; page * PAGE < to && page * PAGE < status->st_size; page++) {
        uint64_t tag = status->st_ino * 0x9E3779B97F4A7C15 + page;
        missing += disk->pages[tag % CACHED_PAGES] == tag ? 0 : PAGE;
        disk->pages[tag % CACHED_PAGES] = tag;
    }
    return missing;
}

static void after_read(int descriptor, int64_t at, ssize_t length) {
    struct stat status;
    struct disk *disk = length > 0 ? lock_disk(descriptor, &status) : nullptr;
    if (!disk) return;
    struct file *file = &disk->files[status.st_ino % FILES];
    int64_t from = at == CURRENT_POSITION ? lseek(descriptor, 0, SEEK_CUR) - length : at;
    file->run = from == file->end ? file->run + length : 0;
    file->end = from + length;
    int direct = fcntl(descriptor, F_GETFL) & O_DIRECT;
    int64_t missing = direct ? length : cache(disk, &status, from, file->end);
    if (missing && !direct) {
        int64_t ahead = 2 * file->run < MAX_READAHEAD ? 2 * file->run : MAX_READAHEAD;
        missing += cache(disk, &status, file->end, file->end + ahead);
    }
    occupy(disk, missing ? SEEK_NANOS + missing * SECOND / rate : 0);
}

static void after_write(int descriptor, int64_t at, ssize_t length) {
    struct stat status;
    struct disk *disk = length > 0 ? lock_disk(descriptor, &status) : nullptr;
    if (!disk) return;
    int64_t from = at == CURRENT_POSITION ? lseek(descriptor, 0, SEEK_CUR) - length : at;
    if (!(fcntl(descriptor, F_GETFL) & O_DIRECT)) cache(disk, &status, from, from + length);
    disk->files[status.st_ino % FILES].dirty += length;
    occupy(disk, 0);
}

static void after_sync(int descriptor) {
    struct stat status;
    struct disk *disk = lock_disk(descriptor, &status);
    if (!disk) return;
    struct file *file = &disk->files[status.st_ino % FILES];
    int64_t dirty = file->dirty;
    file->dirty = 0;
    occupy(disk, SYNC_NANOS + dirty * SECOND / rate);
}

#define WRAP(type, name, parameters, arguments, delay) \
    type name parameters { \
        static typeof(name) *real; \
        if (!real) real = dlsym(RTLD_NEXT, #name); \
        type result = real arguments; \
        if (result >= 0) delay; \
        return result; \
    }

WRAP(ssize_t, read, (int f, void *b, size_t n), (f, b, n), after_read(f, CURRENT_POSITION, result))
WRAP(ssize_t, readv, (int f, const struct iovec *v, int n), (f, v, n), after_read(f, CURRENT_POSITION, result))
WRAP(ssize_t, pread, (int f, void *b, size_t n, off_t at), (f, b, n, at), after_read(f, at, result))
WRAP(ssize_t, pread64, (int f, void *b, size_t n, off64_t at), (f, b, n, at), after_read(f, at, result))
WRAP(ssize_t, write, (int f, const void *b, size_t n), (f, b, n), after_write(f, CURRENT_POSITION, result))
WRAP(ssize_t, writev, (int f, const struct iovec *v, int n), (f, v, n), after_write(f, CURRENT_POSITION, result))
WRAP(ssize_t, pwrite, (int f, const void *b, size_t n, off_t at), (f, b, n, at), after_write(f, at, result))
WRAP(ssize_t, pwrite64, (int f, const void *b, size_t n, off64_t at), (f, b, n, at), after_write(f, at, result))
WRAP(int, fsync, (int f), (f), after_sync(f))
WRAP(int, fdatasync, (int f), (f), after_sync(f))
