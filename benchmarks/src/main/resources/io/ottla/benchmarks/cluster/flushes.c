/* A preloaded library that counts and delays the flushes of a process. It does not intercept reads or writes.
 * FLUSH_CONTROL names a file with the structure below, which FlushControl.java also maps. */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <time.h>
#include <unistd.h>

static struct {
  _Atomic int64_t delay_ms;
  _Atomic int64_t flushes;
} *control;

static int (*real_fsync)(int);
static int (*real_fdatasync)(int);
static int (*real_msync)(void *, size_t, int);

__attribute__((constructor)) static void attach(void) {
  const char *path = getenv("FLUSH_CONTROL");
  int fd = path ? open(path, O_RDWR) : -1;
  control = mmap(NULL, sizeof *control, PROT_READ | PROT_WRITE, MAP_SHARED, fd, 0);
  if (control == MAP_FAILED) {
    perror("cannot map the file that FLUSH_CONTROL names");
    _exit(1);
  }
  close(fd);
  real_fsync = dlsym(RTLD_NEXT, "fsync");
  real_fdatasync = dlsym(RTLD_NEXT, "fdatasync");
  real_msync = dlsym(RTLD_NEXT, "msync");
}

static void count_and_delay(void) {
  control->flushes++;
  int64_t ms = control->delay_ms;
  struct timespec left = {ms / 1000, ms % 1000 * 1000000};
  while (ms > 0 && nanosleep(&left, &left) != 0 && errno == EINTR) {
  }
}

int fsync(int fd) {
  count_and_delay();
  return real_fsync(fd);
}

int fdatasync(int fd) {
  count_and_delay();
  return real_fdatasync(fd);
}

/* Kafka flushes its indexes with this call. */
int msync(void *address, size_t length, int flags) {
  if (flags & MS_SYNC) count_and_delay();
  return real_msync(address, length, flags);
}
