/* Writes metrics in the Prometheus text exposition format, version 0.0.4. */
#ifndef ENR_HTTP_METRICS_H
#define ENR_HTTP_METRICS_H

#include "enr/platform/http/server.h"

/* Zero-initialise before use. */
typedef struct http_Metrics {
    node_Bytes text;
    const char *family; /* the name given to the latest http_metric_family */
} http_Metrics;

typedef enum http_MetricType { HTTP_COUNTER, HTTP_GAUGE } http_MetricType;

/* Writes a metric without labels. The name of a counter must end in "_total". `help` is one line
   without backslashes. */
void http_metric(http_Metrics *metrics, http_MetricType type, const char *name, const char *help,
                 double value);
/* Starts a metric with labels. Its samples follow through http_metric_sample. */
void http_metric_family(http_Metrics *metrics, http_MetricType type, const char *name,
                        const char *help);
void http_metric_sample(http_Metrics *metrics, const char *label, dol_String label_value,
                        double value);
/* Responds with the metrics and frees their buffer. */
void http_respond_metrics(http_Request *request, http_Metrics *metrics);

#endif
