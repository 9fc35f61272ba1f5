/* enr file: adds, fetches, lists and removes the network's files. */
#include "enr/cli/file_import.h"
#include "enr/cli/json_writer.h"
#include "enr/base/os/files.h"

#include <files/registry.h>
#include <files/status.h>
#include <fleet/status.h>

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <inttypes.h>
#include <signal.h>
#include <string.h>
#include <unistd.h>

static const char usage[] =
    "usage: enr file add SOURCE [--name NAME] [--copies N]\n"
    "       enr file get FILE [--output PATH]\n"
    "       enr file list\n"
    "       enr file remove FILE [--purge]\n"
    "       enr file restore FILE [--name NAME]\n"
    "\n"
    "The nodes keep several copies of each file, and replace lost ones. 'get' fetches a file from\n"
    "all nodes that have it, and prints the path of this node's copy. An interrupted download\n"
    "continues when you repeat the command. Only an admin can add and remove files.\n"
    "A removed file keeps its copies for 30 days, during which 'restore' brings it back.\n"
    "\n"
    "FILE is a name or sha256:HEX. SOURCE is one of:\n"
    "  PATH                  a file on this machine\n"
    "  https://...           a URL; http:// also works\n"
    "  hf:OWNER/REPO/FILE    a file on Hugging Face; uses $HF_TOKEN and $HF_ENDPOINT.\n"
    "                        Write REPO@REVISION for another revision than main\n"
    "  ollama:MODEL[:TAG]    the weights of a model that Ollama has pulled; uses $OLLAMA_MODELS\n"
    "\n"
    "options:\n"
    "      --name NAME       the file's name (default: the last part of SOURCE)\n"
    "      --copies N        how many nodes keep the file (default: 3)\n"
    "      --purge           delete the copies now, also of a file that is already removed\n"
    "  -o, --output PATH     also copy the file to PATH\n"
    "  -c, --config FILE     configuration (default: $ENR_CONFIG or ~/.enr/enr.toml)\n"
    "  -j, --json            print the result as JSON, and no progress\n"
    "  -h, --help            show this help\n"
    "\n"
    "Exit status: 0 on success, 2 on an error, 3 if the node has not responded.\n";

typedef struct Command {
    enr_Request request;
    Arena *arena;
    const char *argument, *name, *output;
    uint64_t copies;
    bool purges;
} Command;

static void print_json(const enr_File *file)
{
    jw_Writer writer = {.out = stdout};
    jw_begin_object(&writer, NULL);
    jw_string(&writer, "name", file->name);
    jw_string(&writer, "sha256", file->hash.hex);
    jw_u64(&writer, "size", file->size);
    jw_string(&writer, "path", file->path);
    jw_end_object(&writer);
}

static int add_source(Command *command, enr_File *file)
{
    return enr_add_file(&command->request, command->argument, command->name, command->copies, file);
}

/* Adding a file again is how a user repairs it, so an existing copy is verified. */
static int add(Command *command)
{
    enr_File file;
    char size[ENR_SIZE_BYTES];
    bool is_intact = true;
    int code = add_source(command, &file);
    if (!code && !file.is_new_copy)
        code = enr_verify_file(&command->request, &file, &is_intact);
    if (!code && !is_intact)
        code = add_source(command, &file);
    if (!code && command->request.json)
        print_json(&file);
    else if (!code)
        printf("Added %s (%s), sha256:%s\n", file.name, enr_show_size(file.size, size),
               file.hash.hex);
    return code;
}

static int copy_out(const Command *command, const enr_File *file)
{
    const char *temporary =
        arena_printf(command->arena, "%s.%ld.part", command->output, (long)getpid());
    signal(SIGXFSZ, SIG_IGN);
    int from = open(file->path, O_RDONLY | O_CLOEXEC);
    int to = from < 0 ? -1 : open(temporary, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0666);
    int error = to < 0 ? errno : enr_copy_file(from, to, file->size, command->request.json);
    if (to >= 0) {
        if (!os_finish_file(temporary, command->output, !error && os_sync(to)) && !error)
            error = errno;
        close(to);
    }
    if (from >= 0)
        close(from);
    return error
               ? enr_error("cannot copy %s to %s: %s", file->path, command->output, strerror(error))
               : ENR_EXIT_OK;
}

static int get(Command *command)
{
    enr_File file;
    bool is_intact = true;
    int code = enr_get_file(&command->request, command->argument, &file);
    if (!code && command->output)
        code = enr_verify_file(&command->request, &file, &is_intact);
    if (!code && !is_intact)
        code = enr_get_file(&command->request, command->argument, &file);
    if (code || (command->output && (code = copy_out(command, &file))))
        return code;
    if (command->output)
        snprintf(file.path, sizeof file.path, "%s", command->output);
    if (command->request.json)
        print_json(&file);
    else
        puts(file.path);
    return ENR_EXIT_OK;
}

static dol_String abbreviate(dol_String hash)
{
    return (dol_String){hash.data, hash.len < 12 ? hash.len : 12};
}

static void add_row(enr_Table *table, const files_status_FileStatus *file)
{
    char text[ENR_SIZE_BYTES];
    enr_text_cell(table, file->name);
    enr_text_cell(table, abbreviate(file->sha256));
    enr_cell(table, enr_show_size(file->size, text));
    enr_cellf(table, "%" PRIu32 "/%" PRIu64, file->holders.len, file->copies);
    if (file->transfer.some && file->size)
        enr_cellf(table, "%" PRIu64 "%%", file->transfer.value.received * 100 / file->size);
    else
        enr_cell(table, file->path.len ? "yes" : "no");
    enr_list_cell(table, file->holders, "none is reachable");
}

static void print_trash(const files_status_FileList *list)
{
    enum { DAY_MS = 86400000 };
    char size[ENR_SIZE_BYTES];
    if (list->trash.len)
        puts("\nRemoved, and kept for 'enr file restore':");
    ENR_EACH (files_status_RemovedFile, file, list->trash) {
        uint64_t days = (file->remaining_ms + DAY_MS - 1) / DAY_MS;
        printf("  %.*s  %.*s  %s, for %" PRIu64 " more %s\n", ENR_TEXT(file->name),
               ENR_TEXT(abbreviate(file->sha256)), enr_show_size(file->size, size), days,
               NODE_PLURAL(days, "day"));
    }
}

static int list(Command *command)
{
    char used[ENR_SIZE_BYTES], budget[ENR_SIZE_BYTES];
    files_status_FileList list;
    int code = enr_request(&command->request, "GET", "/v1/files");
    if (code || enr_print_json(&command->request) ||
        (code = enr_decode(&command->request, &files_status_FileList_type, &list)))
        return code;
    if (!list.files.len) {
        puts("The network has no files. 'enr file add SOURCE' adds one.");
        print_trash(&list);
        return ENR_EXIT_OK;
    }
    enr_Table table = enr_table("NAME|SHA-256|>SIZE|>COPIES|HERE|HOLDERS");
    ENR_EACH (files_status_FileStatus, file, list.files)
        add_row(&table, file);
    enr_print_table(&table);
    print_trash(&list);
    printf("\nThis node uses %s of its disk budget of %s.\n", enr_show_size(list.used, used),
           enr_show_size(list.budget, budget));
    return ENR_EXIT_OK;
}

/* Sets *content to the "sha256:HEX" that the removal would delete, or to NULL if it keeps a name.
 */
static int find_deleted_content(Command *command, const char **content)
{
    files_status_FileList list;
    int code = enr_ask(&command->request, "GET", "/v1/files", &files_status_FileList_type, &list);
    const files_status_FileStatus *named =
        ENR_FIND(files_status_FileStatus, list.files, name, dol_str(command->argument));
    *content = named ? arena_printf(command->arena, "sha256:%.*s", ENR_TEXT(named->sha256))
                     : command->argument;
    ENR_EACH (files_status_FileStatus, file, list.files)
        if (named && file != named && dol_string_equal(file->sha256, named->sha256))
            *content = NULL;
    return code;
}

/* A model would keep running without its file, and fail only at its next start. */
static int check_unused(Command *command)
{
    const char *content;
    fleet_status_FleetStatus fleet;
    int code = find_deleted_content(command, &content);
    if (code || !content ||
        (code = enr_ask(&command->request, "GET", "/v1/fleet", &fleet_status_FleetStatus_type,
                        &fleet)))
        return code;
    ENR_EACH (fleet_status_FleetModel, model, fleet.models)
        ENR_EACH (dol_String, file, model->files)
            if (enr_is(*file, content))
                return enr_error("the model %.*s needs %s; remove the model first, "
                                 "with 'enr apply' or 'enr run --stop'",
                                 ENR_TEXT(model->name), command->argument);
    return ENR_EXIT_OK;
}

static int remove_file(Command *command)
{
    int code = check_unused(command);
    if (code)
        return code;
    code = enr_request(&command->request, "POST",
                       arena_printf(command->arena, "/v1/files/remove?purge=%s&%s",
                                    command->purges ? "true" : "false",
                                    enr_parameter(command->arena, "file", command->argument)));
    if (code || enr_print_json(&command->request))
        return code;
    if (command->purges)
        printf("Removed %s. Each node deletes its copy when it learns of that.\n",
               command->argument);
    else
        printf("Removed %s. Its copies stay for 30 days, so that 'enr file restore' can bring it\n"
               "back. To free the space now, repeat the command with --purge.\n",
               command->argument);
    return code;
}

static int restore(Command *command)
{
    Arena *arena = command->arena;
    files_status_FileStatus file;
    int code =
        enr_request(&command->request, "POST",
                    arena_printf(arena, "/v1/files/restore?%s&%s",
                                 enr_parameter(arena, "file", command->argument),
                                 enr_parameter(arena, "name", command->name ? command->name : "")));
    if (!code && !enr_print_json(&command->request) &&
        !(code = enr_decode(&command->request, &files_status_FileStatus_type, &file)))
        printf("Restored %.*s.\n", ENR_TEXT(file.name));
    return code;
}

/* Returns false if the command must exit at once, with the exit status in *code. */

static int run(Command *command, int argc, char **argv)
{
    static const struct {
        enr_Syntax syntax;
        int (*run)(Command *command);
    } subcommands[] = {{{"add", 1, 1, " name copies "}, add},
                       {{"get", 1, 1, " output "}, get},
                       {{"list", 0, 0, ""}, list},
                       {{"remove", 1, 1, " purge "}, remove_file},
                       {{"restore", 1, 1, " name "}, restore}};
    enr_Args *args = &command->request.args;
    if (!enr_parse_request(argc, argv, usage, 0, INT_MAX, &command->request))
        return args->code;
    int i = ENR_SUBCOMMAND(args, subcommands);
    if (i < 0 ||
        !enr_number_option(args, "copies", 1, files_registry_MAX_COPIES, &command->copies) ||
        !enr_read_config(args, &command->request.config))
        return ENR_EXIT_ERROR;
    command->argument = *args->words;
    command->name = enr_option(args, "name");
    command->output = enr_option(args, "output");
    command->purges = enr_option(args, "purge");
    return subcommands[i].run(command);
}

int cmd_file(int argc, char **argv)
{
    Command command = {.arena = arena_new(0, NULL, NULL)};
    if (!command.arena)
        return enr_error("out of memory");
    int code = run(&command, argc, argv);
    enr_end(&command.request);
    arena_free(command.arena);
    return code;
}
