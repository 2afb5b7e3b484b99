// Loaded into the process of a node (LD_PRELOAD), this library changes what the process sees of its machine: the time
// of its clocks, and disks that are slow or whose syncs do not return.
//
// The file MACHINE_STATE holds seven 64-bit integers, which may change while the process runs:
//   the error of the wall clock in nanoseconds;
//   1 while syncs below the directory MACHINE_LOG hang, else 0;
//   1 while syncs below the directory MACHINE_DATA hang, else 0;
//   the microseconds that are added to each read of a job store's file;
//   the age in nanoseconds, which is added to the wall clock and to the monotonic clocks. It must never fall;
//   the microseconds that are added to each sync below MACHINE_LOG;
//   the microseconds that are added to each sync below MACHINE_DATA.
// A wait that began before a step of a clock keeps its real length.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <fcntl.h>
#include <limits.h>
#include <pthread.h>
#include <semaphore.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/time.h>
#include <time.h>
#include <unistd.h>

enum { WALL_ERROR, LOG_HANGS, DATA_HANGS, READ_DELAY, AGE, LOG_SYNC_DELAY, DATA_SYNC_DELAY, COUNT };

#define NS_PER_SECOND INT64_C(1000000000)

// Declares "next" as the function that this library hides.
#define NEXT(function) \
    static __typeof__(function) *next; \
    if (!next) \
        next = dlsym(RTLD_NEXT, #function)

static const int64_t nothing[COUNT];
static const volatile int64_t *state = nothing;
static int (*real_fsync)(int);
static int (*real_fdatasync)(int);
static ssize_t (*real_pread64)(int, void *, size_t, off64_t);

__attribute__((constructor)) static void begin(void)
{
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

static int64_t offset_of(clockid_t clock)
{
    switch (clock) {
    case CLOCK_REALTIME:
    case CLOCK_REALTIME_COARSE:
        return state[AGE] + state[WALL_ERROR];
    case CLOCK_MONOTONIC:
    case CLOCK_MONOTONIC_COARSE:
    case CLOCK_MONOTONIC_RAW:
    case CLOCK_BOOTTIME:
        return state[AGE];
    default:
        return 0;
    }
}

static struct timespec add(struct timespec time, int64_t ns)
{
    __int128 sum = (__int128)time.tv_sec * NS_PER_SECOND + time.tv_nsec + ns;
    if (sum < 0)
        sum = 0;
    return (struct timespec){ .tv_sec = sum / NS_PER_SECOND, .tv_nsec = sum % NS_PER_SECOND };
}

int clock_gettime(clockid_t clock, struct timespec *time)
{
    NEXT(clock_gettime);
    int result = next(clock, time);
    if (result == 0)
        *time = add(*time, offset_of(clock));
    return result;
}

// The kernel needs a deadline by its own clock.
int pthread_cond_clockwait(
    pthread_cond_t *condition, pthread_mutex_t *mutex, clockid_t clock, const struct timespec *end)
{
    NEXT(pthread_cond_clockwait);
    struct timespec kernel_end = add(*end, -offset_of(clock));
    return next(condition, mutex, clock, &kernel_end);
}

// A condition variable's clock cannot be queried. The two clocks are decades apart, so this picks the nearer one.
int pthread_cond_timedwait(pthread_cond_t *condition, pthread_mutex_t *mutex, const struct timespec *end)
{
    struct timespec wall, monotonic;
    clock_gettime(CLOCK_REALTIME, &wall);
    clock_gettime(CLOCK_MONOTONIC, &monotonic);
    int is_wall = end->tv_sec > (wall.tv_sec + monotonic.tv_sec) / 2;
    return pthread_cond_clockwait(condition, mutex, is_wall ? CLOCK_REALTIME : CLOCK_MONOTONIC, end);
}

int sem_clockwait(sem_t *semaphore, clockid_t clock, const struct timespec *end)
{
    NEXT(sem_clockwait);
    struct timespec kernel_end = add(*end, -offset_of(clock));
    return next(semaphore, clock, &kernel_end);
}

int sem_timedwait(sem_t *semaphore, const struct timespec *end)
{
    return sem_clockwait(semaphore, CLOCK_REALTIME, end);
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
    if (state[LOG_SYNC_DELAY] && is_below(file, "MACHINE_LOG"))
        usleep(state[LOG_SYNC_DELAY]);
    if (state[DATA_SYNC_DELAY] && is_below(file, "MACHINE_DATA"))
        usleep(state[DATA_SYNC_DELAY]);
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
