/* The program under the library in tests.rs. It runs one command per line, and prints three times
 * in nanoseconds: the true clock, the result of the command, and the true clock again. */

#define _GNU_SOURCE
#include <errno.h>
#include <linux/futex.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <time.h>
#include <unistd.h>

constexpr int BILLION = 1'000'000'000;
constexpr int WAIT_NS = 20'000'000;

static long true_ns(clockid_t id) {
    struct timespec now;
    syscall(SYS_clock_gettime, id, &now);
    return now.tv_sec * BILLION + now.tv_nsec;
}

static long shown_ns(clockid_t id) {
    struct timespec now;
    clock_gettime(id, &now);
    return now.tv_sec * BILLION + now.tv_nsec;
}

/* Like jemalloc, this reads the clock before the library's constructor has run. */
static void early() { shown_ns(CLOCK_MONOTONIC_RAW); }
[[gnu::used, gnu::section(".preinit_array")]] static void (*run_early)() = early;

/* Reads a clock for ever, and aborts if the raw one is behind any thread's earlier reading. */
static void *poll_clock(void *argument) {
    static _Atomic long latest;
    clockid_t id = (clockid_t)(long)argument;
    for (;; usleep(100)) {
        for (int i = 0; i < 1000; i++) {
            long before = latest, now = shown_ns(id);
            if (id == CLOCK_MONOTONIC_RAW && (latest = now) < before) abort();
        }
    }
    return nullptr;
}

/* Returns the deadline that it waited for. */
static long wait_briefly(const char *how, clockid_t id) {
    long deadline = shown_ns(id) + WAIT_NS;
    struct timespec at = {deadline / BILLION, deadline % BILLION};
    pthread_mutex_t mutex = PTHREAD_MUTEX_INITIALIZER;
    pthread_condattr_t attributes;
    pthread_cond_t condition;
    pthread_condattr_init(&attributes);
    pthread_condattr_setclock(&attributes, id);
    pthread_cond_init(&condition, &attributes);
    pthread_mutex_lock(&mutex);
    if (!strcmp(how, "timedwait")) {
        while (pthread_cond_timedwait(&condition, &mutex, &at) != ETIMEDOUT) {}
    } else if (!strcmp(how, "clockwait")) {
        while (pthread_cond_clockwait(&condition, &mutex, id, &at) != ETIMEDOUT) {}
    } else {
        int word = 0, flag = id == CLOCK_REALTIME ? FUTEX_CLOCK_REALTIME : 0;
        while (!syscall(SYS_futex, &word, FUTEX_WAIT_BITSET_PRIVATE | flag, 0, &at, nullptr, -1)) {}
        if (errno != ETIMEDOUT) abort();
    }
    return deadline;
}

static long run(const char *command, clockid_t id) {
    pthread_t thread;
    struct timeval now;
    if (!strcmp(command, "read")) return shown_ns(id);
    if (!strcmp(command, "time")) return time(nullptr) * BILLION;
    if (!strcmp(command, "poll")) {
        return pthread_create(&thread, nullptr, poll_clock, (void *)(long)id);
    }
    if (strcmp(command, "gettimeofday")) return wait_briefly(command, id);
    gettimeofday(&now, nullptr);
    return now.tv_sec * BILLION + now.tv_usec * 1000;
}

int main() {
    char command[16];
    clockid_t id;
    /* A wait that lasts as long as the offset fails the test. */
    alarm(1200);
    while (scanf("%15s %d", command, &id) == 2) {
        long before = true_ns(id), result = run(command, id);
        printf("%ld %ld %ld\n", before, result, true_ns(id));
        fflush(stdout);
    }
}
