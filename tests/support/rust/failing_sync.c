// To be preloaded: the next sync of a file whose name ends with FAILS_AT fails where the file that FAILS_ONCE names is
// there, and removes that.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

static int fails(int fd) {
  char link[64], path[4096];
  snprintf(link, sizeof link, "/proc/self/fd/%d", fd);
  ssize_t length = readlink(link, path, sizeof path - 1);
  const char *trigger = getenv("FAILS_ONCE"), *end = getenv("FAILS_AT");
  if (!trigger || !end || length < (ssize_t)strlen(end)) return 0;
  return !memcmp(path + length - strlen(end), end, strlen(end)) && !unlink(trigger);
}

int fdatasync(int fd) {
  int (*real)(int) = dlsym(RTLD_NEXT, "fdatasync");
  return fails(fd) ? (errno = EIO, -1) : real(fd);
}

int fsync(int fd) {
  int (*real)(int) = dlsym(RTLD_NEXT, "fsync");
  return fails(fd) ? (errno = EIO, -1) : real(fd);
}
