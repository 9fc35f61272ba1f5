#include "driver/driver.h"
#include "lsp/server.h"
#include "util/process.h"

#include <unistd.h>

/* Runs the language server. Standard output carries the protocol, so nothing else may be written to
 * it. */
int cmd_LSP(Driver *d)
{
    if (d->options.args.len)
        return driver_error(d, "lsp takes no files: the editor says what is open");
    process_ignore_broken_pipes();
    return lsp_serve(&d->options, STDIN_FILENO, STDOUT_FILENO);
}
