/* A simulated disk. A power cut loses or tears the writes that were not synced, and may undo the
   changes to the directory that were not synced. */
#ifndef ENR_SIM_DISK_H
#define ENR_SIM_DISK_H

#include "enr/dev/sim/sim.h"
#include "enr/platform/storage/disk.h"

typedef struct sim_Disk {
    node_Disk disk;
    bool is_full;             /* writes fail with ENOSPC */
    uint64_t operations_left; /* changes until the power fails, after which all changes fail */
    struct sim_File *files;
    uint32_t file_count;
    uint64_t last_inode;
} sim_Disk;

void sim_disk_init(sim_Disk *disk);
void sim_disk_free(sim_Disk *disk); /* leaves an empty disk */
/* Closes all files, decides which unsynced changes survive, and restores the power. */
void sim_disk_crash(sim_Disk *disk, sim_Random *random);
/* Flips a random bit of a file. Returns false if the file is missing or empty. */
bool sim_disk_flip_bit(sim_Disk *disk, const char *name, sim_Random *random);
/* Replaces the files of `to`, which must all be closed, with those of `from`. A block-level image
   (`is_image`) preserves the files' stamps, and a copy of the directory does not. */
void sim_disk_copy(sim_Disk *to, const sim_Disk *from, bool is_image);

#endif
