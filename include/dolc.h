/* libdolc: the DOL compiler as a library. No function prints, exits or keeps global state. Handles
   are independent of each other. Different threads may use different handles at the same time, but
   only one thread may use a handle at a time. */
#ifndef DOLC_H
#define DOLC_H

#include <stddef.h>
#include <stdint.h>

#ifdef __cplusplus
extern "C" {
#endif

#if defined __GNUC__
#define DOLC_API __attribute__((visibility("default")))
#else
#define DOLC_API
#endif

/* Returns the version of the loaded library: "0.1.0". */
DOLC_API const char *dolc_version(void);

/* ---- sources -------------------------------------------------------------------------------- */

/* A set of sources and settings, with the results of the latest check. */
typedef struct Dolc Dolc;

DOLC_API Dolc *dolc_new(void); /* returns NULL if there is no memory */
DOLC_API void dolc_free(Dolc *d);

/* The following functions copy the strings that they receive. */

/* Adds a file or a folder. A folder stands for every .dol file below it, or for the files that its
   dol.toml names. */
DOLC_API void dolc_add_source(Dolc *d, const char *path);
/* Adds a directory in which imported modules are looked for. Directories are searched in the order
   in which they were added, and the standard library last. */
DOLC_API void dolc_add_search(Dolc *d, const char *directory);
/* Sets the directory of the standard library. NULL, the default, stands for the environment
   variable DOLC_STDLIB, or if that is not set, for the one that was installed with this library. */
DOLC_API void dolc_set_stdlib(Dolc *d, const char *directory);
/* Sets unsaved text that is read instead of the file at this path, which need not exist. With NULL,
   the file itself is read again. Paths are compared as they are given. */
DOLC_API void dolc_set_text(Dolc *d, const char *path, const char *text, size_t length);
/* Switches a warning on ("name") or off ("no-name"), or makes it an error ("error=name"; "error"
   does so for all). Returns 0, or -1 if there is no warning of this name. */
DOLC_API int dolc_set_warning(Dolc *d, const char *flag);

/* ---- checking ------------------------------------------------------------------------------- */

typedef enum DolcStatus {
    DOLC_OK,
    DOLC_ERRORS, /* there is at least one diagnostic of severity error */
    DOLC_CANCELLED,
    DOLC_NO_MEMORY /* the handle stays valid; checking fewer sources may succeed */
} DolcStatus;

/* Reads and checks all sources again. This invalidates everything that earlier calls have returned
   for this handle. */
DOLC_API DolcStatus dolc_check(Dolc *d);
/* Cancels the running check, or if there is none, the next one. It may be called at any time, from
   other threads and from signal handlers. */
DOLC_API void dolc_cancel(Dolc *d);

typedef struct DolcPosition {
    uint32_t line, column; /* counted from 1; columns are code points */
    uint32_t offset;       /* counted from 0, in bytes of the file */
} DolcPosition;

typedef struct DolcPlace {
    const char *path; /* NULL if there is no place */
    DolcPosition start, end;
} DolcPlace;

typedef enum DolcSeverity { DOLC_NOTE, DOLC_WARNING, DOLC_ERROR } DolcSeverity;

/* The strings are valid until the next dolc_check or dolc_free. */
typedef struct DolcDiagnostic {
    const char *code;  /* "E0301" */
    const char *group; /* the name of a warning for dolc_set_warning, else "" */
    const char *message;
    DolcSeverity severity;
    DolcPlace place;
} DolcDiagnostic;

/* Return the number of diagnostics of the latest check, and the one at `index`. They are in the
   order of files and places. */
DOLC_API size_t dolc_diagnostic_count(const Dolc *d);
DOLC_API DolcDiagnostic dolc_diagnostic(const Dolc *d, size_t index);
/* Returns all diagnostics with labels, notes and fixes. The format is "text", "json", "sarif" or
   "github". The caller frees the text with dolc_string_free. Returns NULL if the format is unknown
   or nothing has been checked yet. */
DOLC_API char *dolc_diagnostics_text(Dolc *d, const char *format);

/* ---- checking data -------------------------------------------------------------------------- */

/* Checks JSON texts against a type of the sources. It belongs to the Dolc that it was made with:
   the next dolc_check or dolc_free frees it, and only one thread at a time may use either of
   them. */
typedef struct DolcValidator DolcValidator;

/* Makes a validator for "shop.Order", for "Order" if only one module has a gene of this name, or
   for a type made of genes, such as "List<shop.Order>". dolc_check must have returned DOLC_OK.
   Returns NULL if there is no such type or no memory, or if the sources have an error that
   dolc_check does not look for; then there is a diagnostic of severity error. Where LLVM is
   installed, the rules of the type are compiled, which takes some hundredths of a second. */
DOLC_API DolcValidator *dolc_validator(Dolc *d, const char *type);
/* Returns DOLC_OK if the text is a value of the type and meets all its constraints, else
   DOLC_ERRORS or DOLC_NO_MEMORY. The text needs no NUL at its end and is not used after the
   call. */
DOLC_API DolcStatus dolc_validate(DolcValidator *v, const char *json, size_t length);
/* Return the diagnostics of the latest text, as for sources. The path of their places is "<data>".
   They are valid until the next text is checked. */
DOLC_API size_t dolc_validator_diagnostic_count(const DolcValidator *v);
DOLC_API DolcDiagnostic dolc_validator_diagnostic(DolcValidator *v, size_t index);
/* Does the same as dolc_diagnostics_text. Returns NULL also if the latest text was valid. */
DOLC_API char *dolc_validator_text(DolcValidator *v, const char *format);

/* ---- names ---------------------------------------------------------------------------------- */

/* Finds the declaration to which the name at this byte of the file refers. Returns 0 if there is
   none. */
DOLC_API int dolc_definition(Dolc *d, const char *path, uint32_t offset, DolcPlace *place);
/* Finds all places where that declaration is used, beginning with the declaration itself. Writes at
   most `capacity` places and returns the number of all. */
DOLC_API size_t dolc_references(Dolc *d, const char *path, uint32_t offset, DolcPlace *places,
                                size_t capacity);

DOLC_API void dolc_string_free(char *text);

#ifdef __cplusplus
}
#endif
#endif
