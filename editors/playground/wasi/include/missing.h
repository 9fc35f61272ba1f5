/* Declares the functions of ../libc.c. The build includes this header before every source. */
unsigned umask(unsigned mask);
int fchmod(int fd, unsigned mode);
int mkstemp(char *path);
char *realpath(const char *path, char *real);
_Noreturn void __stack_chk_fail(void);
