/* A preloaded library that counts and delays the flushes of a process. It can also hang its writes, and send its
 * connections to one port through a relay.
 * FLUSH_CONTROL names a file with the structure below, which FlushControl.java also maps. */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <netinet/in.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

static struct {
  _Atomic int64_t delay_ms;
  _Atomic int64_t flushes;
  _Atomic int64_t hung;
  _Atomic int64_t relayed_port;
  _Atomic int64_t relay_port;
} *control;

static int (*real_fsync)(int);
static int (*real_fdatasync)(int);
static int (*real_msync)(void *, size_t, int);
static __typeof__(write) *real_write;
static __typeof__(pwrite64) *real_pwrite64;
static __typeof__(connect) *real_connect;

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
  real_write = dlsym(RTLD_NEXT, "write");
  real_pwrite64 = dlsym(RTLD_NEXT, "pwrite64");
  real_connect = dlsym(RTLD_NEXT, "connect");
}

static void count_and_delay(void) {
  control->flushes++;
  while (control->hung) usleep(10000);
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

/* The standard streams are exempt, as if the process logged to another disk. */
static void wait_while_hung(int fd) {
  struct stat file;
  while (control->hung && fd > 2 && fstat(fd, &file) == 0 && S_ISREG(file.st_mode)) usleep(10000);
}

ssize_t write(int fd, const void *bytes, size_t count) {
  wait_while_hung(fd);
  return real_write(fd, bytes, count);
}

ssize_t pwrite64(int fd, const void *bytes, size_t count, off64_t position) {
  wait_while_hung(fd);
  return real_pwrite64(fd, bytes, count, position);
}

int connect(int fd, __CONST_SOCKADDR_ARG target, socklen_t length) {
  int family = target.__sockaddr__->sa_family;
  struct sockaddr_in6 relay; /* An IPv4 address has its port at the same offset. */
  if ((family != AF_INET && family != AF_INET6) || length > sizeof relay) return real_connect(fd, target, length);
  memcpy(&relay, target.__sockaddr__, length);
  if (ntohs(relay.sin6_port) == control->relayed_port) relay.sin6_port = htons(control->relay_port);
  return real_connect(fd, (struct sockaddr *) &relay, length);
}
