/*
 * Preloaded into the programs of a host on User Mode Linux, where reading the clock is a system call of 15 microseconds.
 * For a millisecond after such a call, the time comes from the processor's counter.
 */
#include <stdatomic.h>
#include <sys/resource.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <time.h>
#include <unistd.h>
#include <x86intrin.h>

/* More than any processor has, so that the estimate is never ahead of the kernel's clock. */
#define TICKS_PER_NS 6
#define VALID_TICKS 2000000
#define NS 1000000000LL

static __thread __attribute__((tls_model("initial-exec"))) struct { long long ticks, ns; } samples[2];
static _Atomic long long latest;

int clock_gettime(clockid_t clock, struct timespec *time) {
  if (clock == CLOCK_REALTIME_COARSE) clock = CLOCK_REALTIME;
  if (clock == CLOCK_MONOTONIC_COARSE) clock = CLOCK_MONOTONIC;
  if (clock != CLOCK_REALTIME && clock != CLOCK_MONOTONIC) return syscall(SYS_clock_gettime, clock, time);
  unsigned long long elapsed = __rdtsc() - samples[clock].ticks;
  if (elapsed > VALID_TICKS) {
    syscall(SYS_clock_gettime, clock, time);
    samples[clock].ns = time->tv_sec * NS + time->tv_nsec;
    samples[clock].ticks = __rdtsc();
    elapsed = 0;
  }
  long long ns = samples[clock].ns + elapsed / TICKS_PER_NS;
  if (clock == CLOCK_MONOTONIC) {
    /* No thread may see an earlier time than another one has. */
    long long seen = latest;
    while (seen < ns && !atomic_compare_exchange_weak(&latest, &seen, ns)) {}
    if (seen > ns) ns = seen;
  }
  *time = (struct timespec){ns / NS, ns % NS};
  return 0;
}

int gettimeofday(struct timeval *restrict time, void *restrict zone) {
  struct timespec now;
  clock_gettime(CLOCK_REALTIME, &now);
  *time = (struct timeval){now.tv_sec, now.tv_nsec / 1000};
  return 0;
}

/* The kernel counts all CPU time as its own. QEMU tunes the key derivation of LUKS by user time, and would never finish. */
int getrusage(int who, struct rusage *usage) {
  if (syscall(SYS_getrusage, who, usage) != 0) return -1;
  timeradd(&usage->ru_utime, &usage->ru_stime, &usage->ru_utime);
  timerclear(&usage->ru_stime);
  return 0;
}
