/* The playground has none of the optional libraries. local.mk defines PACKAGE_VERSION. */
#define HAVE_BINARYEN 1 /* so that there is a target "wasm": see typescript.c */
