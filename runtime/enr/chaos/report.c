/* Writes the results of enr chaos for other programs: as JSON, and as JUnit XML for build
   servers. */
#include "enr/cli/cli.h"
#include "enr/chaos/runner.h"

#include <errno.h>
#include <inttypes.h>

static void put_json(FILE *out, const char *text)
{
    putc('"', out);
    for (; *text; text++) {
        if (*text == '"' || *text == '\\')
            putc('\\', out);
        if ((unsigned char)*text < ' ')
            fprintf(out, "\\u%04x", (unsigned)*text);
        else
            putc(*text, out);
    }
    putc('"', out);
}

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

/* Writes findings, which are JSON texts on a line each. */
static void put_findings(FILE *out, const char *text)
{
    putc('[', out);
    for (const char *comma = ""; *text; comma = ", ") {
        const char *end = text;
        while (*end && *end != '\n')
            end++;
        fprintf(out, "%s%.*s", comma, (int)(end - text), text);
        text = end + (*end == '\n');
    }
    putc(']', out);
}

static void put_run(FILE *out, const trial_Scenario *scenario, const trial_Result *result)
{
    fprintf(out, "        {\"seed\": %" PRIu64 ", \"state\": \"%016" PRIx64 "\", ", result->seed,
            result->hash);
    fputs("\"seen_after_ms\": [", out);
    for (uint32_t i = 0; i < scenario->sight_count; i++) {
        fputs(i ? ", " : "", out);
        if (result->taken[i] < 0)
            fputs("null", out);
        else
            fprintf(out, "%" PRId64, result->taken[i]);
    }
    fprintf(out, "], \"lost_majority\": %s, \"findings\": ", result->stuck ? "true" : "false");
    put_findings(out, result->text);
    putc('}', out);
}

void report_json(FILE *out, const trial_Scenario *scenarios, uint32_t count,
                 const trial_Result *results, uint64_t seeds)
{
    fputs("{\"scenarios\": [\n", out);
    for (uint32_t i = 0; i < count; i++) {
        const trial_Scenario *scenario = &scenarios[i];
        fputs("    {\"name\": ", out);
        put_json(out, scenario->name);
        fputs(",\n     \"behaviours\": [\n", out);
        for (uint32_t k = 0; k < scenario->sight_count; k++) {
            fputs("        {\"description\": ", out);
            put_json(out, scenario->sights[k]);
            fprintf(out, ", \"limit_ms\": %" PRIu64 "}%s\n", scenario->within[k],
                    k + 1 < scenario->sight_count ? "," : "");
        }
        fputs("     ],\n     \"runs\": [\n", out);
        for (uint64_t k = 0; k < seeds; k++) {
            put_run(out, scenario, &results[i * seeds + k]);
            fputs(k + 1 < seeds ? ",\n" : "\n", out);
        }
        fprintf(out, "     ]}%s\n", i + 1 < count ? "," : "");
    }
    fputs("]}\n", out);
}

void report_junit(FILE *out, const trial_Scenario *scenarios, uint32_t count,
                  const trial_Result *results, uint64_t seeds)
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
            const trial_Result *result = &results[i * seeds + k];
            fputs("    <testcase classname=\"", out);
            put_xml(out, scenarios[i].name);
            fprintf(out, "\" name=\"seed %" PRIu64 "\"", result->seed);
            if (result->findings) {
                fputs("><failure message=\"enr chaos ", out);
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
