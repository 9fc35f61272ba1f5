/* Links shared libraries with the system linker. */
#ifndef DOLC_DRIVER_LINKER_H
#define DOLC_DRIVER_LINKER_H

#include <stdbool.h>

/* Links an object file into a shared library. The linker writes its messages to standard error.
   Returns false if it fails. *missing is true if no linker is installed. */
bool link_shared(const char *object, const char *library, bool *missing);

#endif
