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

/* Returns the version of the loaded library: "0.2.0". */
DOLC_API const char *dolc_version(void);

/* ---- sources -------------------------------------------------------------------------------- */

/* A set of sources and settings, with the results of the most recent check. */
typedef struct Dolc Dolc;

DOLC_API Dolc *dolc_new(void); /* returns NULL if out of memory */
DOLC_API void dolc_free(Dolc *d);

/* The following functions copy their string arguments. */

/* Adds a file or a directory. A directory adds every .dol file below it, or the files that its
   dol.toml lists. */
DOLC_API void dolc_add_source(Dolc *d, const char *path);
/* Adds a directory to the search path for imported modules. Directories are searched in the order
   in which they were added; the standard library is searched last. */
DOLC_API void dolc_add_search(Dolc *d, const char *directory);
/* Sets the directory of the standard library. NULL, the default, selects the environment variable
   DOLC_STDLIB or, if that is not set, the standard library installed with libdolc. */
DOLC_API void dolc_set_stdlib(Dolc *d, const char *directory);
/* Supplies in-memory contents (such as an unsaved editor buffer) for `path`, which need not exist
   on disk. If `text` is NULL, the file on disk is used again. Paths are compared literally. */
DOLC_API void dolc_set_text(Dolc *d, const char *path, const char *text, size_t length);
/* Enables a warning ("name"), disables it ("no-name"), or makes it an error ("error=name"; "error"
   makes all warnings errors). Returns 0, or -1 if the warning name is unknown. */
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
/* Cancels the running check, or the next check if none is running. Thread-safe and
   async-signal-safe. */
DOLC_API void dolc_cancel(Dolc *d);

typedef struct DolcPosition {
    uint32_t line, column; /* 1-based; columns count code points */
    uint32_t offset;       /* 0-based byte offset in the file */
} DolcPosition;

typedef struct DolcPlace {
    const char *path; /* NULL if there is no source location */
    DolcPosition start, end;
} DolcPlace;

typedef enum DolcSeverity { DOLC_NOTE, DOLC_WARNING, DOLC_ERROR } DolcSeverity;

/* The strings are valid until the next dolc_check or dolc_free. */
typedef struct DolcDiagnostic {
    const char *code;  /* "E0301" */
    const char *group; /* the warning's name for dolc_set_warning, or "" */
    const char *message;
    DolcSeverity severity;
    DolcPlace place;
} DolcDiagnostic;

/* These two functions return the number of diagnostics from the last check, and the diagnostic at
   `index`. Diagnostics are sorted by file and position. */
DOLC_API size_t dolc_diagnostic_count(const Dolc *d);
DOLC_API DolcDiagnostic dolc_diagnostic(const Dolc *d, size_t index);
/* Returns all diagnostics with labels, notes and fixes. The format is "text", "json", "sarif" or
   "github". The caller frees the string with dolc_string_free. Returns NULL if the format is
   unknown or nothing has been checked yet. */
DOLC_API char *dolc_diagnostics_text(Dolc *d, const char *format);

/* ---- checking data -------------------------------------------------------------------------- */

/* Validates JSON documents against a DOL type. A validator is owned by the Dolc handle that created
   it: the next dolc_check or dolc_free frees it, and the two must not be used from different
   threads at the same time. */
typedef struct DolcValidator DolcValidator;

/* Creates a validator for `type`, which is a qualified name ("shop.Order"), an unambiguous plain
   name ("Order"), or a compound type ("List<shop.Order>"). dolc_check must have returned DOLC_OK.
   If LLVM is installed, the type's constraints are compiled to native code, which takes tens of
   milliseconds.

   Returns NULL and adds an error diagnostic if the type does not exist or memory runs out. The same
   happens if this call finds an error in the sources that dolc_check does not detect. */
DOLC_API DolcValidator *dolc_validator(Dolc *d, const char *type);
/* Returns DOLC_OK if `json` is a value of the type and satisfies all its constraints, otherwise
   DOLC_ERRORS or DOLC_NO_MEMORY. `json` need not be NUL-terminated and is not used after the
   call. */
DOLC_API DolcStatus dolc_validate(DolcValidator *v, const char *json, size_t length);
/* These two functions return the diagnostics of the last validated document. The document's path is
   reported as "<data>". The diagnostics are valid until the next call of dolc_validate. */
DOLC_API size_t dolc_validator_diagnostic_count(const DolcValidator *v);
DOLC_API DolcDiagnostic dolc_validator_diagnostic(DolcValidator *v, size_t index);
/* Like dolc_diagnostics_text, for the last validated document. Also returns NULL if that document
   was valid. */
DOLC_API char *dolc_validator_text(DolcValidator *v, const char *format);

/* ---- names ---------------------------------------------------------------------------------- */

/* Finds the declaration of the name at byte `offset` of the file. Returns 0 if there is none. */
DOLC_API int dolc_definition(Dolc *d, const char *path, uint32_t offset, DolcPlace *place);
/* Finds all references to the declaration of the name at byte `offset`, starting with the
   declaration itself. Writes at most `capacity` locations and returns the total number. */
DOLC_API size_t dolc_references(Dolc *d, const char *path, uint32_t offset, DolcPlace *places,
                                size_t capacity);

DOLC_API void dolc_string_free(char *text);

#ifdef __cplusplus
}
#endif
#endif
