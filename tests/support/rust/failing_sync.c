// To be preloaded: the next sync of a file whose path matches FAILS_AT fails where the file that FAILS_ONCE names is
// there, and removes that. Every sync first takes as many milliseconds as the file that SLOW_BY names has bytes.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <fnmatch.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

static int fails(int fd) {
  struct stat slow;
  if (getenv("SLOW_BY") && !stat(getenv("SLOW_BY"), &slow)) usleep(slow.st_size * 1000);
  char link[64], path[4096];
  snprintf(link, sizeof link, "/proc/self/fd/%d", fd);
  ssize_t length = readlink(link, path, sizeof path - 1);
  const char *trigger = getenv("FAILS_ONCE"), *pattern = getenv("FAILS_AT");
  if (!trigger || !pattern || length < 0) return 0;
  path[length] = 0;
  return !fnmatch(pattern, path, 0) && !unlink(trigger);
}

int fdatasync(int fd) {
  int (*real)(int) = dlsym(RTLD_NEXT, "fdatasync");
  return fails(fd) ? (errno = EIO, -1) : real(fd);
}

int fsync(int fd) {
  int (*real)(int) = dlsym(RTLD_NEXT, "fsync");
  return fails(fd) ? (errno = EIO, -1) : real(fd);
}
