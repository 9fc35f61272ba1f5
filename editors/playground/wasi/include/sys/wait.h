/* WASI has no processes, so `dolc test --watch` reports that it cannot start one. */
#define fork() (errno = ENOSYS, -1)
#define waitpid(child, status, options) (-1)
