#include "enr/platform/http/metrics.h"

#include <assert.h>
#include <stdio.h>
#include <string.h>

static void append(http_Metrics *metrics, const char *text)
{
    node_bytes_append(&metrics->text, text, strlen(text));
}

static void append_value(http_Metrics *metrics, double value)
{
    char text[32];
    snprintf(text, sizeof text, " %.16g\n", value); /* exact for integers up to 2^53 */
    append(metrics, text);
}

void http_metric_family(http_Metrics *metrics, http_MetricType type, const char *name,
                        const char *help)
{
    assert(!strpbrk(help, "\\\n"));
    assert(type != HTTP_COUNTER || (strrchr(name, '_') && !strcmp(strrchr(name, '_'), "_total")));
    const char *type_name = type == HTTP_COUNTER ? "counter" : "gauge";
    const char *parts[] = {"# HELP ", name, " ", help, "\n# TYPE ", name, " ", type_name, "\n"};
    for (size_t i = 0; i < DOL_COUNT(parts); i++)
        append(metrics, parts[i]);
    metrics->family = name;
}

void http_metric(http_Metrics *metrics, http_MetricType type, const char *name, const char *help,
                 double value)
{
    http_metric_family(metrics, type, name, help);
    append(metrics, name);
    append_value(metrics, value);
}

void http_metric_sample(http_Metrics *metrics, const char *label, dol_String label_value,
                        double value)
{
    assert(metrics->family);
    append(metrics, metrics->family);
    append(metrics, "{");
    append(metrics, label);
    append(metrics, "=\"");
    for (size_t i = 0; i < label_value.len; i++) {
        char c = label_value.data[i];
        if (c == '\\' || c == '"' || c == '\n')
            append(metrics, "\\");
        node_bytes_append(&metrics->text, c == '\n' ? "n" : &c, 1);
    }
    append(metrics, "\"}");
    append_value(metrics, value);
}

void http_respond_metrics(http_Request *request, http_Metrics *metrics)
{
    http_respond(request, 200, "text/plain; version=0.0.4", metrics->text.data, metrics->text.len);
    node_bytes_free(&metrics->text);
}
