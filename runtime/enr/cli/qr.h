/* QR codes for terminals. */
#ifndef ENR_CLI_QR_H
#define ENR_CLI_QR_H

#include <stdio.h>

/* Draws the code of `text`. In a build without the library, says what to install instead. */
void qr_print(FILE *terminal, const char *text);

#endif
