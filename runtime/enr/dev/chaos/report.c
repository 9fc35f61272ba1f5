/* Writes the results of enr dev chaos as JSON and as JUnit XML. */
#include "enr/cli/cli.h"
#include "enr/cli/json_writer.h"
#include "enr/dev/chaos/runner.h"

#include <inttypes.h>

static void put_xml(FILE *out, const char *text)
{
    for (; *text; text++)
        switch (*text) {
        case '<': fputs("&lt;", out); break;
        case '&': fputs("&amp;", out); break;
        case '"': fputs("&quot;", out); break;
        default: putc(*text, out); break;
        }
}

/* `lines` has one JSON value per line. A last line without a newline was truncated, and is
   omitted. */
static void put_findings(jw_Writer *w, const char *lines)
{
    jw_begin_array(w, "findings");
    for (const char *end; (end = strchr(lines, '\n')) != NULL; lines = end + 1)
        jw_raw(w, NULL, lines, (size_t)(end - lines));
    jw_end_array(w);
}

static void put_run(jw_Writer *w, const scenario_Info *scenario, const scenario_Result *result)
{
    char hash[17];
    snprintf(hash, sizeof hash, "%016" PRIx64, result->hash);
    jw_begin_object(w, NULL);
    jw_u64(w, "seed", result->seed);
    jw_string(w, "state", hash);
    jw_begin_array(w, "seen_after_ms");
    for (uint32_t i = 0; i < scenario->expectation_count; i++) {
        if (result->taken[i] < 0)
            jw_null(w, NULL);
        else
            jw_u64(w, NULL, (uint64_t)result->taken[i]);
    }
    jw_end_array(w);
    jw_bool(w, "lost_majority", result->lost_quorum);
    put_findings(w, result->text);
    jw_end_object(w);
}

static void put_scenario(jw_Writer *w, const scenario_Info *scenario,
                         const scenario_Result *results, uint64_t seeds)
{
    jw_begin_object(w, NULL);
    jw_string(w, "name", scenario->name);
    jw_begin_array(w, "behaviours");
    for (uint32_t i = 0; i < scenario->expectation_count; i++) {
        jw_begin_object(w, NULL);
        jw_string(w, "description", scenario->expectations[i]);
        jw_u64(w, "limit_ms", scenario->within[i]);
        jw_end_object(w);
    }
    jw_end_array(w);
    jw_begin_array(w, "runs");
    for (uint64_t i = 0; i < seeds; i++)
        put_run(w, scenario, &results[i]);
    jw_end_array(w);
    jw_end_object(w);
}

void report_json(FILE *out, const scenario_Info *scenarios, uint32_t count,
                 const scenario_Result *results, uint64_t seeds)
{
    jw_Writer w = {.out = out};
    jw_begin_object(&w, NULL);
    jw_begin_array(&w, "scenarios");
    for (uint32_t i = 0; i < count; i++)
        put_scenario(&w, &scenarios[i], &results[i * seeds], seeds);
    jw_end_array(&w);
    jw_end_object(&w);
}

void report_junit(FILE *out, const scenario_Info *scenarios, uint32_t count,
                  const scenario_Result *results, uint64_t seeds)
{
    fputs("<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n<testsuites>\n", out);
    for (uint32_t i = 0; i < count; i++) {
        uint64_t failures = 0;
        for (uint64_t k = 0; k < seeds; k++)
            failures += results[i * seeds + k].findings != 0;
        fputs("  <testsuite name=\"", out);
        put_xml(out, scenarios[i].name);
        fprintf(out, "\" tests=\"%" PRIu64 "\" failures=\"%" PRIu64 "\">\n", seeds, failures);
        for (uint64_t k = 0; k < seeds; k++) {
            const scenario_Result *result = &results[i * seeds + k];
            fputs("    <testcase classname=\"", out);
            put_xml(out, scenarios[i].name);
            fprintf(out, "\" name=\"seed %" PRIu64 "\"", result->seed);
            if (result->findings) {
                fputs("><failure message=\"enr dev chaos ", out);
                put_xml(out, scenarios[i].argument);
                fprintf(out, " --seed %" PRIu64 "\">", result->seed);
                put_xml(out, result->text);
                fputs("</failure></testcase>\n", out);
            } else {
                fputs("/>\n", out);
            }
        }
        fputs("  </testsuite>\n", out);
    }
    fputs("</testsuites>\n", out);
}
