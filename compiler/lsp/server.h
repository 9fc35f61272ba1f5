/* Internals of the language server. The pump (pump.h) delivers messages, and a Document holds the
   content of an open file. A Workspace is a set of files that are checked together, and its
   Snapshot is the result of the latest check. Each LSP feature has its own source file of request
   handlers. */
#ifndef DOLC_LSP_SERVER_H
#define DOLC_LSP_SERVER_H

#include "driver/pipeline.h"
#include "lsp/pump.h"
#include "lsp/text.h"
#include "prove/prove.h"
#include "sema/describe.h"
#include "sema/tools.h"
#include "syntax/token.h"
#include "syntax/walk.h"

/* ---- open documents ------------------------------------------------------------------------ */

/* The tokens and the syntax tree of one text. This is enough for features that do not need name
   resolution. */
typedef struct Syntax {
    Session *session;
    SourceFile *file;
    SourceUnit *unit;
    Tokens tokens;
} Syntax;

typedef struct Document {
    char *uri;  /* exactly as the client writes it */
    char *path; /* the URI itself if it does not denote a file */
    char *text;
    uint32_t len;
    int64_t version;
    bool placed;          /* the document has been assigned to a workspace */
    bool is_toml;         /* the document is a dol.toml, so it is not checked as DOL */
    Lines lines;          /* index of the lines of `text` */
    Syntax *syntax;       /* parse of `text`, made on demand by document_syntax */
    char *tokens_id;      /* result id of the semantic tokens last sent to the client */
    uint32_t *token_data; /* the semantic tokens last sent to the client */
    uint32_t token_count;
} Document;

/* ---- workspaces and their snapshots -------------------------------------------------------- */

typedef struct Snapshot {
    Session *session;
    Inputs inputs;
    Build build;
    Program *program; /* build.program */
    bool good;        /* the check found no errors; cleared when report_workspace has run */
    Proof proof;      /* empty unless the `prove` setting is on */
    Lines *lines;     /* by SourceFile.id; filled in on demand by snapshot_lines */
    uint32_t line_count;
} Snapshot;

typedef enum WorkspaceKind {
    WORKSPACE_TOML,   /* the sources listed in the dol.toml of the directory `root` */
    WORKSPACE_FOLDER, /* all .dol files below `root` that are not listed in any dol.toml */
    WORKSPACE_FILE    /* a single file, whose path is `root` */
} WorkspaceKind;

typedef struct Report { /* diagnostics of one file */
    char *path;
    char *items; /* the diagnostics as a JSON array */
    uint32_t id; /* changes whenever the items change */
    bool seen;   /* the current check has reported on this file */
} Report;

typedef struct Workspace {
    WorkspaceKind kind;
    char *root;
    Snapshot *snapshot; /* may be NULL */
    bool stale;         /* a document has changed since the snapshot was made */
    bool unreported;    /* the diagnostics of the snapshot have not been reported yet */
    bool was_checked;   /* a check was started at least once */
    Report *reports;
    uint32_t report_count, report_cap;
    char *told; /* the text last logged for diagnostics without a source location, or NULL */
} Workspace;

/* ---- client and settings ------------------------------------------------------------------- */

typedef struct Client {
    bool pulls; /* the client pulls diagnostics, so none are pushed */
    bool progress, configuration, watches, document_changes, markdown, snippets, tree_symbols,
        related, link_support, refresh_tokens, refresh_hints, refresh_diagnostics,
        watches_configuration, insert_replace;
} Client;

typedef struct Settings {
    Arena *arena;
    Strings warnings, include;
    const char *stdlib, *diagnostics; /* `diagnostics` is "push", "pull" or "auto" */
    bool allow_unfinished, prove;
    bool hint_types, hint_parameters, hint_effects;
} Settings;

typedef enum ServerState { SERVER_NEW, SERVER_INITIALIZED, SERVER_SHUT_DOWN } ServerState;

typedef struct Server {
    Pump *pump;
    const Options *options; /* options of the command line */
    Arena *arena;           /* freed when the server ends, so it must only be used for small data */
    ServerState state;
    Encoding encoding;
    Client client;
    Settings settings;
    Document **documents;
    uint32_t document_count, document_cap;
    Workspace **workspaces;
    uint32_t workspace_count, workspace_cap;
    char **folders;
    uint32_t folder_count, folder_cap;
    uint32_t next_id; /* counter for the ids of server requests, progress tokens and results */
    uint32_t configuration_id; /* id of the pending request for the configuration, or 0 */
    uint32_t given_way;        /* consecutive checks interrupted by a new message */
    bool gone;                 /* the client has closed the connection */
    bool exited;
    int exit_code;
} Server;

/* ---- requests ------------------------------------------------------------------------------ */

enum {
    RPC_PARSE_ERROR = -32700,
    RPC_INVALID_REQUEST = -32600,
    RPC_METHOD_NOT_FOUND = -32601,
    RPC_INVALID_PARAMS = -32602,
    RPC_NOT_INITIALIZED = -32002,
    RPC_REQUEST_FAILED = -32803,
    RPC_CANCELLED = -32800
};

typedef struct Request {
    Server *server;
    Arena *arena; /* memory of the message */
    const JsonValue *params;
    Json *out; /* the handler of a request must write exactly one value, or fail */
    int error; /* 0 if there is none */
    const char *message;
} Request;

typedef void Handler(Request *r);

void request_fail(Request *r, int code, const char *fmt, ...) __attribute__((format(printf, 3, 4)));

/* The handlers of the methods in methods.def. */
#define METHOD(name, handler, kind) Handler lsp_##handler;
#include "lsp/methods.def"
#undef METHOD

/* --- server.c */
int lsp_serve(const Options *o, int in, int out); /* returns the exit code */
/* Sends a notification to the client. `params` must contain a complete JSON value, or be NULL. */
void send_notification(Server *srv, const char *method, const Json *params);
uint32_t send_request(Server *srv, const char *method, const Json *params); /* returns its id */

/* --- documents.c */
Document *document_find(Server *srv, const char *path);
Syntax *document_syntax(Document *d);
void documents_free(Server *srv);
bool is_project_file(const char *path); /* whether it is a dol.toml */
/* Returns the URI of a file: the client's own spelling if the file is open, otherwise a file:// URI
   built from the path. */
const char *uri_of(Server *srv, Arena *a, const char *path);
Syntax *syntax_new(const char *path, const char *text, uint32_t len);
void syntax_free(Syntax *x);

/* --- workspaces.c */
void workspaces_plan(Server *srv); /* rebuilds the list of workspaces */
void workspaces_free(Server *srv);
/* If the file is in a single-file workspace (WORKSPACE_FILE), clears that workspace's diagnostics
   and frees the workspace. */
void workspaces_close(Server *srv, const char *path);
/* Marks the workspaces that contain this file as stale, because its text has changed. */
void workspaces_touch(Server *srv, const char *path);
void workspaces_touch_all(Server *srv);
/* Returns the workspace's snapshot, rechecking it first if it is stale. Returns NULL if the check
   was cancelled. If `give_way` is true, any incoming message cancels it. */
Snapshot *workspace_snapshot(Server *srv, Workspace *p, bool give_way);
/* Returns the workspace that checks a file, and creates it if necessary. Returns NULL if
   cancelled. */
Workspace *workspace_of(Server *srv, const char *path, bool give_way);
/* Returns the workspace that has already read the file `path`, or NULL. Only directory and dol.toml
   workspaces are searched, not single-file workspaces. */
Workspace *workspace_reading(const Server *srv, const char *path);
/* Checks workspace `p`, using the `n` entries of `texts` in place of the corresponding files'
   contents. Returns a new snapshot, which the caller must free; p->snapshot is not changed. */
Snapshot *workspace_check(Server *srv, Workspace *p, const Overlay *texts, uint32_t n,
                          const volatile int *cancel);
void snapshot_free(Snapshot *s);

/* --- snapshot.c */
SourceFile *snapshot_file(const Snapshot *s, const char *path); /* returns NULL if the snapshot does
                                                                   not contain the file */
SourceUnit *snapshot_unit(const Snapshot *s, const SourceFile *f);
Module *snapshot_module(const Snapshot *s, const SourceUnit *u, uint32_t offset);
const Lines *snapshot_lines(Snapshot *s, const SourceFile *f);
/* Returns the use or declaration of a name at `offset`, or NULL. As in a Span, the offset is
   session-wide: SourceFile.base plus the offset in the file. */
const Ref *snapshot_ref(const Snapshot *s, uint32_t offset);
/* Whether `f` is one of the workspace's own sources, rather than a library module that they
   import. */
bool is_own_file(const Snapshot *s, const SourceFile *f);
/* Returns the file that contains `at`, or for derived code the file from which it was derived. */
const SourceFile *snapshot_origin_file(const Snapshot *s, Span at);

typedef struct Cursor { /* the position that a request refers to */
    Document *document;
    Workspace *workspace;
    Snapshot *snapshot;
    SourceFile *file;
    SourceUnit *unit;
    Module *module;
    uint32_t offset; /* session-wide offset: file->base plus the offset in the file */
} Cursor;

/* The request_* functions set an error in the request and return false on failure. request_document
   finds the document for params.textDocument.uri, which must be open. */
bool request_document(Request *r, Document **d);
/* Finds the document, and the byte offset of params.position in it. */
bool request_offset(Request *r, Document **d, uint32_t *offset);
/* Fills in *c for the request's document, with c->offset at the start of the file. */
bool request_file(Request *r, Cursor *c);
/* Fills in *c for the request's document, with c->offset at params.position. */
bool request_cursor(Request *r, Cursor *c);
/* Parses `v` as an LSP Position. */
bool request_position(Request *r, const JsonValue *v, Position *p);
/* Converts a range of the protocol to byte offsets in the document's text. */
bool request_range(Request *r, const Document *d, const JsonValue *v, uint32_t *lo, uint32_t *hi);
/* Like request_cursor, but takes the file and position from `item`. The item is a call hierarchy or
   type hierarchy item that the server returned earlier. */
bool request_item(Request *r, const JsonValue *item, Cursor *c);

void put_position(Json *j, const char *key, Position p);
void put_range(Json *j, const char *key, const Lines *l, uint32_t lo, uint32_t hi, Encoding e);
/* Writes the range of a span in the snapshot. The span must have a source location. */
void put_span(Server *srv, Json *j, const char *key, Snapshot *s, Span at);
void put_location(Server *srv, Arena *a, Json *j, Snapshot *s, Span at);

/* --- describe.c: descriptions of declarations that only editors need */
uint32_t def_symbol_kind(const Def *d); /* returns a SymbolKind of the protocol */
/* Returns a description of `d` as Markdown or plain text: its documentation, its constraints or
   contract, and its effects. The result is allocated in the arena. */
const char *def_documentation(Arena *a, const Program *p, const Def *d, bool markdown);

/* --- scope.c: the names in scope at an offset */
typedef void LocalFn(void *user, Sym name, Def *d);
/* Calls f for the locals that are visible at the offset, innermost first. */
void locals_at(const NodePath *path, uint32_t offset, LocalFn *f, void *user);
FunInfo *fun_at(const NodePath *path);
/* Returns the type that `this` and Self refer to, or NULL outside of a type. */
Def *owner_at(const NodePath *path);

/* --- diagnostics.c */
void report_workspace(Server *srv, Workspace *p);
/* Forgets what was reported about a file, so that it is reported again. */
void report_again(Workspace *p, const char *path);
void report_nothing(Server *srv, const char *path);
void reports_free(Workspace *p);

void put_diagnostic(Server *srv, Arena *a, Json *j, Snapshot *s, const Diag *d);

/* --- tokens.c: the semantic token legend, as NULL-terminated lists */
extern const char *const token_types[], *const token_modifiers[];

/* --- edits.c: writes a WorkspaceEdit; write each file's TextEdits between the calls that begin and
   end the file */
void workspace_edit_begin(Request *r, Json *j);
void workspace_edit_file(Request *r, Json *j, const char *path);
void workspace_edit_file_end(Request *r, Json *j);
void workspace_edit_end(Request *r, Json *j);

/* --- imports.c */
/* Sorts the imports of a text and allocates the new text in `a`. Returns false when they are sorted
   already or the text has syntax errors. */
bool sort_imports(Arena *a, const char *path, const char **text, size_t *len);

/* --- progress.c */
typedef struct Progress {
    Server *server;
    const JsonValue *token; /* the token that came with the client's request, or NULL */
    uint32_t own;           /* a token that the server created, or 0 */
} Progress;
Progress progress_begin(Server *srv, const JsonValue *token, const char *title);
void progress_end(Progress *p);

/* --- settings.c */
void settings_init(Server *srv);
void settings_apply(Server *srv, const JsonValue *v); /* `v` is a JSON object or null */
void settings_ask(Server *srv);
void settings_answer(Server *srv, const JsonValue *result);

#endif
