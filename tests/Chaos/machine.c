// Loaded into the process of a node (LD_PRELOAD), this library changes what the process sees of its machine: the time
// of the wall clock, and disks that read slowly or whose syncs do not return. The monotonic clock stays true.
//
// The file MACHINE_STATE holds four 64-bit integers, which may change while the process runs:
//   the error of the wall clock in nanoseconds;
//   1 while syncs below the directory MACHINE_LOG hang, else 0;
//   1 while syncs below the directory MACHINE_DATA hang, else 0;
//   the microseconds that are added to each read of a job store's file.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <fcntl.h>
#include <limits.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/time.h>
#include <time.h>
#include <unistd.h>

enum { WALL_ERROR, LOG_HANGS, DATA_HANGS, READ_DELAY, COUNT };

static const int64_t nothing[COUNT];
static const volatile int64_t *state = nothing;
static int (*real_clock_gettime)(clockid_t, struct timespec *);
static int (*real_fsync)(int);
static int (*real_fdatasync)(int);
static ssize_t (*real_pread64)(int, void *, size_t, off64_t);

__attribute__((constructor)) static void begin(void)
{
    real_clock_gettime = dlsym(RTLD_NEXT, "clock_gettime");
    real_fsync = dlsym(RTLD_NEXT, "fsync");
    real_fdatasync = dlsym(RTLD_NEXT, "fdatasync");
    real_pread64 = dlsym(RTLD_NEXT, "pread64");
    const char *name = getenv("MACHINE_STATE");
    int file = name ? open(name, O_RDONLY | O_CLOEXEC) : -1;
    if (file < 0)
        return;
    void *mapped = mmap(NULL, sizeof nothing, PROT_READ, MAP_SHARED, file, 0);
    close(file);
    if (mapped != MAP_FAILED)
        state = mapped;
}

int clock_gettime(clockid_t clock, struct timespec *time)
{
    if (!real_clock_gettime)
        real_clock_gettime = dlsym(RTLD_NEXT, "clock_gettime");
    int result = real_clock_gettime(clock, time);
    if (result == 0 && (clock == CLOCK_REALTIME || clock == CLOCK_REALTIME_COARSE)) {
        int64_t now = time->tv_sec * INT64_C(1000000000) + time->tv_nsec + state[WALL_ERROR];
        time->tv_sec = now / 1000000000;
        time->tv_nsec = now % 1000000000;
    }
    return result;
}

int gettimeofday(struct timeval *restrict time, void *restrict zone)
{
    (void)zone;
    struct timespec now;
    int result = clock_gettime(CLOCK_REALTIME, &now);
    time->tv_sec = now.tv_sec;
    time->tv_usec = now.tv_nsec / 1000;
    return result;
}

time_t time(time_t *into)
{
    struct timespec now;
    clock_gettime(CLOCK_REALTIME, &now);
    if (into)
        *into = now.tv_sec;
    return now.tv_sec;
}

static int is_below(int file, const char *variable)
{
    char link[64], path[PATH_MAX];
    const char *directory = getenv(variable);
    snprintf(link, sizeof link, "/proc/self/fd/%d", file);
    ssize_t length = readlink(link, path, sizeof path - 1);
    return directory && length > 0 && strncmp(path, directory, strlen(directory)) == 0;
}

static void wait_for_disk(int file)
{
    const struct timespec pause = { .tv_nsec = 10 * 1000 * 1000 };
    while ((state[LOG_HANGS] && is_below(file, "MACHINE_LOG")) || (state[DATA_HANGS] && is_below(file, "MACHINE_DATA")))
        nanosleep(&pause, NULL);
}

int fsync(int file)
{
    wait_for_disk(file);
    return real_fsync(file);
}

int fdatasync(int file)
{
    wait_for_disk(file);
    return real_fdatasync(file);
}

static int is_of_store(int file)
{
    char link[64], path[PATH_MAX];
    snprintf(link, sizeof link, "/proc/self/fd/%d", file);
    ssize_t length = readlink(link, path, sizeof path);
    return length > 0 && memmem(path, length, "/store/", strlen("/store/"));
}

// Each read waits by itself, as on a network disk with a cold cache and no limit on concurrent reads.
ssize_t pread64(int file, void *buffer, size_t count, off64_t offset)
{
    if (state[READ_DELAY] && is_of_store(file))
        usleep(state[READ_DELAY]);
    return real_pread64(file, buffer, count, offset);
}
