/* The library that is preloaded into real stores to alter their clocks.
 *
 * In: settings that the tester writes to shared memory (control.rs). Out: altered readings, and
 * evidence of them in the same memory. Invariants:
 * - The wall clock is off by the current setting's offset.
 * - CLOCK_MONOTONIC_RAW runs at the current setting's rate. It is continuous and never decreases.
 * - It also misses the pauses that the tester adds to `stopped_ns` while the process is paused.
 * - CLOCK_MONOTONIC is unchanged, because the kernel compares most deadlines with it.
 * - Only the constructor looks up symbols, and nothing else can allocate or lock: jemalloc reads
 *   the clock while it initialises, possibly before the constructor has run.
 * - No C library is linked. Symbols come from the store's, so a build for musl works with glibc. */

/* TiKV's platforms. Elsewhere the library is empty, and the tester rejects clock faults. */
#if defined(__LP64__) && (defined(__x86_64__) || defined(__aarch64__))

#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <pthread.h>
#include <stdarg.h>
#include <stdatomic.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/select.h>
#include <sys/syscall.h>
#include <time.h>

/* musl has no dlvsym, and before glibc 2.34 a wrapper script's shell may have neither. */
void *dlvsym(void *, const char *, const char *);
#pragma weak dlvsym
#pragma weak dlsym

constexpr int MILLION = 1'000'000;
constexpr int BILLION = 1'000'000'000;
/* musl-gcc does not see the kernel's headers. */
enum { FUTEX_WAIT_BITSET = 9, FUTEX_PRIVATE_FLAG = 128, FUTEX_CLOCK_REALTIME = 256 };

constexpr uint64_t MAGIC = 0x6a74636c6f636b31;

struct setting {
    int64_t offset_ms;
    int32_t drift_ppm;
    _Atomic uint8_t was_read;
};

struct control {
    uint64_t magic;
    _Atomic int64_t lead_ms;
    _Atomic uint8_t current;
    _Atomic uint8_t is_loaded;
    _Atomic int64_t stopped_ns;
    _Atomic int64_t missed_ns;
    struct setting settings[256];
};

static_assert(offsetof(struct control, settings) == 40 && sizeof(struct setting) == 16,
              "control.rs has the same layout");

/* A period in which the raw clock has one rate. It is immutable once published. */
struct segment {
    int64_t start_ns;
    int64_t lead_ns;
    int32_t drift_ppm;
    uint8_t setting;
};

/* An entry is reused only after hundreds of faults, when no call can still be reading it. */
constexpr unsigned SEGMENTS = 16384;
static struct segment segments[SEGMENTS];
static _Atomic unsigned current_segment, last_segment;
static _Atomic int64_t latest_raw_ns;

static struct control unattached;
static struct control *control = &unattached;
static int (*next_gettime)(clockid_t, struct timespec *);
static int (*next_timedwait)(pthread_cond_t *, pthread_mutex_t *, const struct timespec *);
static int (*next_clockwait)(pthread_cond_t *, pthread_mutex_t *, clockid_t,
                             const struct timespec *);

static long kernel(long number, long a, long b, long c, long d, long e, long f) {
    long result;
#ifdef __x86_64__
    register long r10 __asm__("r10") = d, r8 __asm__("r8") = e, r9 __asm__("r9") = f;
    __asm__ volatile("syscall"
                     : "=a"(result)
                     : "a"(number), "D"(a), "S"(b), "d"(c), "r"(r10), "r"(r8), "r"(r9)
                     : "rcx", "r11", "memory");
#else
    register long x8 __asm__("x8") = number, x0 __asm__("x0") = a, x1 __asm__("x1") = b;
    register long x2 __asm__("x2") = c, x3 __asm__("x3") = d;
    register long x4 __asm__("x4") = e, x5 __asm__("x5") = f;
    __asm__ volatile("svc 0"
                     : "+r"(x0)
                     : "r"(x8), "r"(x1), "r"(x2), "r"(x3), "r"(x4), "r"(x5)
                     : "memory");
    result = x0;
#endif
    if (result >= 0 || result < -4095) return result;
    errno = (int)-result;
    return -1;
}

[[gnu::constructor]] static void attach() {
    if (!dlsym) return;
    next_gettime = dlsym(RTLD_NEXT, "clock_gettime");
    next_clockwait = dlsym(RTLD_NEXT, "pthread_cond_clockwait");
    /* On x86-64, glibc also has a version for an obsolete layout of pthread_cond_t. */
    if (dlvsym) next_timedwait = dlvsym(RTLD_NEXT, "pthread_cond_timedwait", "GLIBC_2.3.2");
    if (!next_timedwait) next_timedwait = dlsym(RTLD_NEXT, "pthread_cond_timedwait");

    const char *digit = getenv("JEPSEN_CLOCK_FD");
    if (!digit) return;
    unsigned fd = 0;
    while (*digit) fd = fd * 10 + (unsigned)(*digit++ - '0');
    /* In a child process the number may belong to another file. */
    uint64_t magic = 0;
    kernel(SYS_pread64, fd, (long)&magic, sizeof magic, 0, 0, 0);
    if (magic != MAGIC) return;
    long address = kernel(SYS_mmap, 0, sizeof *control, PROT_READ | PROT_WRITE, MAP_SHARED, fd, 0);
    if (address == -1) return;
    control = (struct control *)address;
    control->is_loaded = 1;
}

static int true_time(clockid_t id, struct timespec *now) {
    if (next_gettime) return next_gettime(id, now);
    return (int)kernel(SYS_clock_gettime, id, (long)now, 0, 0, 0, 0);
}

static int64_t true_ns(clockid_t id) {
    struct timespec now = {};
    true_time(id, &now);
    return now.tv_sec * BILLION + now.tv_nsec;
}

/* The raw clock of a machine that stood still during some pauses. A thread that was paused between
 * two of these reads starts over, or it would see the clock jump. */
static int64_t running_ns() {
    for (;;) {
        int64_t stopped_ns = control->stopped_ns;
        int64_t now_ns = true_ns(CLOCK_MONOTONIC_RAW);
        if (stopped_ns != control->stopped_ns) continue;
        if (control->missed_ns < stopped_ns) control->missed_ns = stopped_ns;
        return now_ns - stopped_ns;
    }
}

static int64_t lead_at(const struct segment *segment, int64_t now_ns) {
    int64_t passed = now_ns - segment->start_ns, ppm = segment->drift_ppm;
    return segment->lead_ns + passed / MILLION * ppm + passed % MILLION * ppm / MILLION;
}

/* A reading is taken before its segment is confirmed as current, and the next segment starts after
 * the change was seen. So no delay of the tester or of a thread can cause a jump. */
static int64_t drifted_ns() {
    for (;;) {
        unsigned index = current_segment;
        const struct segment *segment = &segments[index];
        int64_t now_ns = running_ns();
        uint8_t setting = control->current;
        if (setting == segment->setting) {
            int64_t lead_ns = lead_at(segment, now_ns);
            if (control->lead_ms != lead_ns / MILLION) control->lead_ms = lead_ns / MILLION;
            return now_ns + lead_ns;
        }
        unsigned next = ++last_segment % SEGMENTS;
        now_ns = running_ns();
        segments[next] = (struct segment){now_ns, lead_at(segment, now_ns),
                                          control->settings[setting].drift_ppm, setting};
        atomic_compare_exchange_strong(&current_segment, &index, next);
    }
}

/* A CPU may read its counter slightly out of order, and TiKV panics on a negative duration. */
static int64_t raw_ns() {
    int64_t now_ns = drifted_ns(), latest_ns = latest_raw_ns;
    while (latest_ns < now_ns) {
        if (atomic_compare_exchange_weak(&latest_raw_ns, &latest_ns, now_ns)) return now_ns;
    }
    return latest_ns;
}

static struct timespec shifted(struct timespec at, int64_t by_ms) {
    int64_t ns = at.tv_nsec + by_ms % 1000 * MILLION + BILLION;
    return (struct timespec){at.tv_sec + by_ms / 1000 + ns / BILLION - 1, ns % BILLION};
}

static struct timespec wall_time(clockid_t id) {
    struct timespec now = {};
    true_time(id, &now);
    struct setting *setting = &control->settings[control->current];
    if (!setting->was_read) setting->was_read = 1;
    return shifted(now, setting->offset_ms);
}

int clock_gettime(clockid_t id, struct timespec *now) {
    if (id == CLOCK_REALTIME || id == CLOCK_REALTIME_COARSE) {
        *now = wall_time(id);
    } else if (id == CLOCK_MONOTONIC_RAW) {
        int64_t ns = raw_ns();
        *now = (struct timespec){ns / BILLION, ns % BILLION};
    } else {
        return true_time(id, now);
    }
    return 0;
}

int gettimeofday(struct timeval *result, void *zone) {
    struct timespec now = wall_time(CLOCK_REALTIME);
    if (result) *result = (struct timeval){now.tv_sec, now.tv_nsec / 1000};
    return zone ? (int)kernel(SYS_gettimeofday, 0, (long)zone, 0, 0, 0, 0) : 0;
}

time_t time(time_t *result) {
    time_t now = wall_time(CLOCK_REALTIME).tv_sec;
    if (result) *result = now;
    return now;
}

/* Converts a deadline on the altered wall clock for the kernel. Otherwise a wait of a millisecond
 * would last as long as the offset, or spin. A condition variable does not reveal its clock, so a
 * deadline belongs to the nearer of the wall clock and the monotonic one. */
static struct timespec true_deadline(struct timespec at) {
    int64_t offset_ms = control->settings[control->current].offset_ms;
    bool is_finite = at.tv_sec > INT64_MIN / 2 && at.tv_sec < INT64_MAX / 2;
    if (offset_ms == 0 || !is_finite || at.tv_nsec < 0 || at.tv_nsec >= BILLION) return at;
    struct timespec converted = shifted(at, -offset_ms);
    long from_wall_s = labs(converted.tv_sec - true_ns(CLOCK_REALTIME) / BILLION);
    long from_monotonic_s = labs(at.tv_sec - true_ns(CLOCK_MONOTONIC) / BILLION);
    return from_wall_s < from_monotonic_s ? converted : at;
}

int pthread_cond_timedwait(pthread_cond_t *condition, pthread_mutex_t *mutex,
                           const struct timespec *at) {
    struct timespec deadline = true_deadline(*at);
    return next_timedwait ? next_timedwait(condition, mutex, &deadline) : ETIMEDOUT;
}

int pthread_cond_clockwait(pthread_cond_t *condition, pthread_mutex_t *mutex, clockid_t id,
                           const struct timespec *at) {
    struct timespec deadline = id == CLOCK_REALTIME ? true_deadline(*at) : *at;
    return next_clockwait ? next_clockwait(condition, mutex, id, &deadline) : ETIMEDOUT;
}

/* gRPC's timers wait on a futex directly, through Abseil. */
long syscall(long number, ...) {
    long args[6];
    va_list list;
    va_start(list, number);
    for (int i = 0; i < 6; i++) args[i] = va_arg(list, long);
    va_end(list);
    struct timespec deadline;
    int operation = (int)args[1] & ~FUTEX_PRIVATE_FLAG;
    if (number == SYS_futex && operation == (FUTEX_WAIT_BITSET | FUTEX_CLOCK_REALTIME) && args[3]) {
        deadline = true_deadline(*(const struct timespec *)args[3]);
        args[3] = (long)&deadline;
    }
    return kernel(number, args[0], args[1], args[2], args[3], args[4], args[5]);
}

#endif
