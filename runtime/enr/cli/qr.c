#include "enr/cli/qr.h"

#ifdef ENR_QR
#include <qrcodegen/qrcodegen.h>

enum { QUIET_ZONE = 4 }; /* modules, as ISO/IEC 18004 requires */

/* A character holds two modules, which makes them square. The colours are fixed, because not every
   scanner reads a light code on a dark background. */
void qr_print(FILE *terminal, const char *text)
{
    static const char *const blocks[2][2] = {{" ", "▄"}, {"▀", "█"}};
    uint8_t code[qrcodegen_BUFFER_LEN_MAX], scratch[qrcodegen_BUFFER_LEN_MAX];
    if (!qrcodegen_encodeText(text, scratch, code, qrcodegen_Ecc_LOW, qrcodegen_VERSION_MIN,
                              qrcodegen_VERSION_MAX, qrcodegen_Mask_AUTO, true))
        return;
    int end = qrcodegen_getSize(code) + QUIET_ZONE;
    for (int y = -QUIET_ZONE; y < end; y += 2) {
        fputs("\033[38;5;16;48;5;231m", terminal);
        for (int x = -QUIET_ZONE; x < end; x++)
            fputs(blocks[qrcodegen_getModule(code, x, y)][qrcodegen_getModule(code, x, y + 1)],
                  terminal);
        fputs("\033[0m\n", terminal);
    }
}
#else
void qr_print(FILE *terminal, const char *text)
{
    (void)text;
    fputs("For a QR code, install libqrcodegen-dev and build enr again.\n", terminal);
}
#endif
