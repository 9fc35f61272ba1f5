/* Writes the results of enr dev chaos as a self-contained HTML page. Each expected behaviour gets a
   time axis from 0 to its limit, with one dot per run. */
#include "enr/cli/cli.h"
#include "enr/dev/chaos/runner.h"

#include <inttypes.h>

enum { WIDTH = 420, HEIGHT = 26, DOT = 3 };

static const char head[] =
    "<!DOCTYPE html>\n<html lang=\"en\">\n<head>\n<meta charset=\"utf-8\">\n"
    "<meta name=\"viewport\" content=\"width=device-width\">\n<title>enr dev\n"
    "chaos</title>\n<style> :root { color-scheme: light dark; --good: #1a7f37; --bad: #cf222e;\n"
    "--line: #8b949e; }\n"
    "body { font: 15px/1.5 system-ui, sans-serif; max-width: 62em; margin: 2em auto; "
    "padding: 0 1em; }\n"
    "table { border-collapse: collapse; width: 100%; }\n"
    "td, th { text-align: left; padding: .2em .8em .2em 0; vertical-align: middle; }\n"
    "td.n, th.n { text-align: right; font-variant-numeric: tabular-nums; white-space: nowrap; }\n"
    ".good { color: var(--good); } .bad { color: var(--bad); }\n"
    "svg { display: block; overflow: visible; } line { stroke: var(--line); }\n"
    "circle { fill: var(--good); fill-opacity: .45; }\n"
    "code { font-size: .9em; }\n"
    "pre { white-space: pre-wrap; font-size: .85em; margin: .2em 0 1em; }\n"
    "</style>\n</head>\n<body>\n<h1>enr dev chaos</h1>\n";

static void put_text(FILE *out, const char *text)
{
    for (; *text; text++)
        switch (*text) {
        case '<': fputs("&lt;", out); break;
        case '&': fputs("&amp;", out); break;
        default: putc(*text, out); break;
        }
}

/* Draws one dot per run, at the time when the expectation was met. The dots are translucent, so
   overlapping dots look darker. */
static void put_plot(FILE *out, const scenario_Result *results, uint64_t seeds,
                     uint32_t expectation, uint64_t limit)
{
    fprintf(out,
            "<svg width=\"%d\" height=\"%d\" role=\"img\"><line x1=\"0\" x2=\"%d\" y1=\"%d\" "
            "y2=\"%d\"/><line x1=\"%d\" x2=\"%d\" y1=\"4\" y2=\"%d\"/>",
            WIDTH, HEIGHT, WIDTH, HEIGHT / 2, HEIGHT / 2, WIDTH, WIDTH, HEIGHT - 4);
    for (uint64_t i = 0; i < seeds; i++)
        if (results[i].taken[expectation] >= 0)
            fprintf(out,
                    "<circle cx=\"%.1f\" cy=\"%d\" r=\"%d\"><title>seed %" PRIu64
                    ": %.0f s</title></circle>",
                    (double)results[i].taken[expectation] * WIDTH / (double)limit, HEIGHT / 2, DOT,
                    results[i].seed, (double)results[i].taken[expectation] / 1000);
    fputs("</svg>", out);
}

static void put_behaviour(FILE *out, const scenario_Info *scenario, uint32_t expectation,
                          const scenario_Result *results, uint64_t seeds)
{
    uint64_t seen = 0;
    for (uint64_t i = 0; i < seeds; i++)
        seen += results[i].taken[expectation] >= 0;
    fputs("<tr><td>", out);
    put_text(out, scenario->expectations[expectation]);
    fputs("</td><td>", out);
    put_plot(out, results, seeds, expectation, scenario->within[expectation]);
    fprintf(
        out,
        "</td><td class=\"n\">%.0f s</td><td class=\"n %s\">%" PRIu64 " of %" PRIu64 "</td></tr>\n",
        (double)scenario->within[expectation] / 1000, seen == seeds ? "good" : "bad", seen, seeds);
}

void report_html(FILE *out, const scenario_Info *scenarios, uint32_t count,
                 const scenario_Result *results, uint64_t seeds)
{
    fputs(head, out);
    for (uint32_t i = 0; i < count; i++, results += seeds) {
        uint64_t ok = 0;
        for (uint64_t k = 0; k < seeds; k++)
            ok += !results[k].findings;
        fputs("<h2>", out);
        put_text(out, scenarios[i].name);
        fprintf(out,
                "</h2>\n<p class=\"%s\">%" PRIu64 " of %" PRIu64 " runs passed</p>\n<table>\n"
                "<tr><th>expected</th><th>seen after</th><th class=\"n\">limit</th>"
                "<th class=\"n\">runs</th></tr>\n",
                ok == seeds ? "good" : "bad", ok, seeds);
        for (uint32_t k = 0; k < scenarios[i].expectation_count; k++)
            put_behaviour(out, &scenarios[i], k, results, seeds);
        fputs("</table>\n", out);
        for (uint64_t k = 0; k < seeds; k++) {
            if (!results[k].findings)
                continue;
            fputs("<p class=\"bad\"><code>enr dev chaos ", out);
            put_text(out, scenarios[i].argument);
            fprintf(out, " --seed %" PRIu64 "</code></p>\n<pre>", results[k].seed);
            put_text(out, results[k].text);
            fputs("</pre>\n", out);
        }
    }
    fputs("</body>\n</html>\n", out);
}
