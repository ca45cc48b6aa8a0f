/* Preloaded library that shifts a process's wall clock by the seconds stored in a file. Monotonic time is unchanged. */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <fcntl.h>
#include <stdint.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/time.h>
#include <time.h>
#include <unistd.h>

typedef int (*clock_function)(clockid_t, struct timespec *);

static const volatile int64_t *seconds;

__attribute__((constructor)) static void find_file(void) {
  const char *path = getenv("PANDO_WALL_CLOCK");
  int file = path ? open(path, O_RDONLY | O_CLOEXEC) : -1;
  if (file >= 0) {
    void *content = mmap(0, sizeof *seconds, PROT_READ, MAP_SHARED, file, 0);
    seconds = content == MAP_FAILED ? 0 : content;
    close(file);
  }
}

int clock_gettime(clockid_t clock, struct timespec *now) {
  static clock_function system_clock;
  if (!system_clock) {
    system_clock = (clock_function) dlsym(RTLD_NEXT, "clock_gettime");
  }
  int result = system_clock(clock, now);
  if (result == 0 && seconds && (clock == CLOCK_REALTIME || clock == CLOCK_REALTIME_COARSE)) {
    now->tv_sec += *seconds;
  }
  return result;
}

int gettimeofday(struct timeval *restrict now, void *restrict zone) {
  struct timespec precise;
  int result = clock_gettime(CLOCK_REALTIME, &precise);
  (void) zone;
  now->tv_sec = precise.tv_sec;
  now->tv_usec = precise.tv_nsec / 1000;
  return result;
}

time_t time(time_t *now) {
  struct timespec precise;
  clock_gettime(CLOCK_REALTIME, &precise);
  if (now) {
    *now = precise.tv_sec;
  }
  return precise.tv_sec;
}
