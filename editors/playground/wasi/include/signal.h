/* WASI has no signals. */
#define signal(number, handler) ((void)0)
