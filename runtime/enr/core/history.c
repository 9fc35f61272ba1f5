/* The history is in a file of its own, so that a test can replace it at link time. */
#include "enr/core/format.h"

#include <ledger/ledger.h>
#include <node/subsystems.h>

#define NEW_TYPE(format, type) {format, &type##_type, NULL, false, NULL},
#define NEW_FIELD(format, type, name) {format, &type##_type, name, false, NULL},
#define NEW_OPTIONAL_FIELD(format, type, name) {format, &type##_type, name, true, NULL},
#define NEW_CASE NEW_FIELD
#define NEW_OPTIONAL_CASE(format, type, name, other) {format, &type##_type, name, true, other},

core_History core_history(void)
{
    static const core_Change changes[] = {
#include "enr/core/history.def"
        {0}};
    return (core_History){mesh_formats_NEWEST_FORMAT, changes};
}
