/* A WebAssembly interpreter as a state machine: a call stops at each host function and whenever its
   fuel is used up, and can then be resumed.

   A signature has one letter for each parameter, a colon, and one letter for each result: "i" for
   i32, "l" for i64 and "?" for any other type. Returned strings are valid until the next call. */
#ifndef ENR_WORKER_ENGINE_H
#define ENR_WORKER_ENGINE_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

enum { ENGINE_MAX_ARGS = 10 };

typedef struct Engine Engine;

typedef enum EngineState {
    ENGINE_DONE,
    ENGINE_HOST_CALL,
    ENGINE_NO_FUEL,
    ENGINE_FAILED
} EngineState;

typedef struct EngineStep {
    uint32_t state;                  /* an EngineState */
    uint32_t import;                 /* the index of the host function */
    int64_t values[ENGINE_MAX_ARGS]; /* its arguments, or the result of the call */
} EngineStep;

/* The engine lives until the process ends. `on_panic` reports a defect of it, and must not return.
 */
Engine *engine_new(void (*on_panic)(const char *why));
const char *engine_error(const Engine *engine); /* describes the latest failure */

/* Validates and translates a module. */
bool engine_load(Engine *engine, const uint8_t *bytes, size_t len);
/* Returns "MODULE NAME SIGNATURE", or NULL after the last import. */
const char *engine_import(Engine *engine, uint32_t index);
/* Returns "NAME SIGNATURE", or NULL after the last exported function. */
const char *engine_export(Engine *engine, uint32_t index);
/* Returns the text of a custom section, or "". */
const char *engine_section(Engine *engine, const char *name);

/* Replaces the instance by a new one without fuel. The remaining functions need an instance. */
bool engine_instantiate(Engine *engine, size_t max_memory_bytes);
void engine_drop_instance(Engine *engine);
uint64_t engine_fuel(const Engine *engine);
void engine_set_fuel(Engine *engine, uint64_t fuel);
/* Returns the exported memory, which moves whenever the module runs. */
uint8_t *engine_memory(Engine *engine, size_t *size);

EngineStep engine_start(Engine *engine, const char *name, const int64_t args[ENGINE_MAX_ARGS]);
/* `result` is that of the host function, and is ignored after ENGINE_NO_FUEL. */
EngineStep engine_resume(Engine *engine, int64_t result);
/* Like engine_start, but the call cannot be resumed, and leaves a stopped call as it is. */
EngineStep engine_call(Engine *engine, const char *name, const int64_t args[ENGINE_MAX_ARGS]);

#endif
