/* The state of a download, which download.c and sources.c share. */
#ifndef ENR_FILES_DOWNLOAD_H
#define ENR_FILES_DOWNLOAD_H

#include "enr/files/inner.h"
#include "enr/files/partial.h"

enum {
    FILES_MAX_SOURCES = 8,
    FILES_PIPELINE = 3 /* the requests that one source may have open */
};

/* A chunk or a manifest that has arrived and is not verified yet. */
typedef struct files_Piece {
    struct files_Piece *next;
    node_Peer *from;
    uint32_t request;
    node_Bytes data;
} files_Piece;

typedef struct files_Source {
    struct files_Download *download;
    node_Peer *peer;         /* NULL if the slot is free */
    node_ByteStream *stream; /* NULL between attempts */
    bool is_greeted;         /* the file's hash has been sent */
    uint32_t requests[FILES_PIPELINE];
    unsigned request_count;
    node_Bytes data;    /* of requests[0] */
    uint64_t active_ms; /* of the last progress or failure */
} files_Source;

typedef enum files_ChunkState {
    FILES_CHUNK_MISSING,
    FILES_CHUNK_ARRIVED,
    FILES_CHUNK_STORED
} files_ChunkState;

typedef struct files_Download {
    struct files_Download *next;
    files_Files *files;
    files_Content content;
    bool is_repair, is_cancelled, is_open, has_manifest;
    uint8_t *states;        /* a files_ChunkState for each chunk */
    uint32_t checked;       /* the leading chunks that have been looked for on disk */
    uint32_t first_missing; /* no earlier chunk is missing */
    uint64_t stored_bytes;
    files_Source sources[FILES_MAX_SOURCES];
    unsigned turn;       /* the source that reads first */
    unsigned attempts;   /* rotates the holders, if there are more of them than sources */
    files_Piece *pieces; /* oldest first */
    /* While the job is pending, only its thread uses the remaining fields. */
    files_Job job;
    files_Partial partial;
    files_Piece *piece;
    files_Verdict verdict;
    int error;
} files_Download;

/* download.c: starts the next job, unless one is pending. */
void files_work(files_Download *download);

/* sources.c */
void files_set_sources(files_Download *download, dol_List_enr_types_NodeId nodes);
void files_pump_sources(files_Download *download);
/* Stops using the sender of a wrong piece, and tells it and the core. */
void files_drop_liar(files_Download *download, const files_Piece *piece);

#endif
