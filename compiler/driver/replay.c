#include "driver/replay.h"

#include "util/fs.h"
#include "util/process.h"
#include "driver/emit_tests.h"
#include "driver/output.h"

#include <stdlib.h>
#include <string.h>

static void put_text(Out *o, const char *text)
{
    if (text)
        out_quoted(o, text, '"');
    else
        out_str(o, "NULL");
}

/* Writes the C program that replays the unconfirmed counterexamples: an array with one call for
   each, followed by the template code that runs the calls. Returns the number of calls. */
static uint32_t write_calls(const Proof *proof, Out *o)
{
    uint32_t n = 0;
    out_str(o, "\n#include <stdio.h>\n\n"
               "typedef struct Call {\n    const char *function, *state, *args;\n} Call;\n"
               "static const Call calls[] = {\n");
    for (uint32_t i = 0; i < proof->properties.len; i++) {
        const Property *c = &proof->properties.data[i];
        if (!property_is_unconfirmed(c))
            continue;
        out_str(o, "    {");
        put_text(o, c->call.function);
        out_str(o, ", ");
        put_text(o, c->call.state);
        out_str(o, ", ");
        put_text(o, c->call.args);
        out_str(o, "},\n");
        n++;
    }
    out_printf(o, "};\nenum { CALLS = %u };\n", (unsigned)n);
    template_write(o, TEMPLATE_REPLAY);
    return n;
}

/* Compiles the program to C with all functions exported, because a counterexample may be a call of
 * a private function. */
static bool emit(Build *b, const char *program, EmitFiles *files)
{
    HProgram *p = lower_program(b->program);
    for (uint32_t i = 0; i < p->funcs.len; i++) {
        HFunc *f = p->funcs.data[i];
        if (f->kind == HF_FUN || f->kind == HF_METHOD || f->kind == HF_SYSTEM)
            f->is_pub = true;
    }
    const EmitOptions options = {.with_main = true, .program = program};
    return hir_run_passes(p, NULL) && emit_find("c")->emit(p, &options, files);
}

/* Compiles and runs the replay program. Returns its output, whose first line is "compiled", or an
   empty string on failure. */
static Out run(Arena *a, const EmitFiles *files)
{
    static char shell[] = "sh", option[] = "-c", name[] = "replay";
    static char script[] =
        "cd \"$1\" && ${CC:-cc} -std=c11 -O0 -w -ffp-contract=off -I. $(find . -name '*.c') "
        "-o replay ${DOLC_LIBDOL:-$(pkg-config --cflags --libs libdol)} && echo compiled && "
        "./replay; rm -rf \"$1\"";
    enum { REPLAY_TIMEOUT_MS = 120000 };
    Out answer = {.arena = a}, none = {0};
    /* The shell removes the directory, so there must be one. */
    bool has_shell = process_run((char *const[]){shell, NULL}, &none, &answer, REPLAY_TIMEOUT_MS) ==
                     PROCESS_FINE;
    char *folder = has_shell ? fs_temporary_directory(a, "dolc-replay-") : NULL;
    char *const argv[] = {shell, option, script, name, folder, NULL};
    if (!folder)
        return answer;
    for (uint32_t i = 0; i < files->len; i++) {
        const EmitFile *f = &files->data[i];
        const char *path = path_join(a, folder, f->path), *slash = strrchr(path, '/');
        fs_mkdirs(arena_strndup(a, path, (size_t)(slash - path)));
        fs_write_output(path, f->bytes, f->len); /* a write error makes the compilation fail */
    }
    process_run(argv, &none, &answer, REPLAY_TIMEOUT_MS);
    return answer;
}

/* Compares a counterexample's outcome in compiled C (the `n` bytes at `end`) with the trap that the
 * evaluator reported. If they match, the counterexample is confirmed. If they differ, the verdict
 * becomes unknown. If the C program could not make the call at all, the verdict is left
 * unchanged. */
static void judge(Proof *proof, Property *c, const char *end, size_t n)
{
    static const char *const unable[] = {"?", "input", "host", "out_of_memory"};
    c->call.is_confirmed = strlen(c->call.trap) == n && memcmp(c->call.trap, end, n) == 0;
    for (size_t i = 0; i < sizeof unable / sizeof *unable; i++)
        if (strlen(unable[i]) == n && memcmp(unable[i], end, n) == 0)
            return;
    if (c->call.is_confirmed)
        return;
    proof_set_verdict(proof, c, VERDICT_UNKNOWN);
    c->reason = "compiled C does not reproduce the counterexample: please report this bug";
}

void replay_confirm(void *user, Proof *proof)
{
    Replay *r = user;
    Arena *a = r->build->session->arena;
    Out program = {.arena = a};
    EmitFiles files = {0};
    if (!write_calls(proof, &program) || !emit(r->build, program.data, &files))
        return;
    Out answer = run(a, &files);
    const char *at = answer.data ? strchr(answer.data, '\n') : NULL;
    r->missing = !at;
    for (uint32_t i = 0; at && i < proof->properties.len; i++) {
        Property *c = &proof->properties.data[i];
        const char *end = property_is_unconfirmed(c) ? strchr(at + 1, '\n') : at;
        if (end && end != at)
            judge(proof, c, at + 1, (size_t)(end - at - 1));
        at = end;
    }
}
