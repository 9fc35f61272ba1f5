# Sources of data/: add each .c and .h here, sorted.
libdolc_sources += \
    compiler/data/data.c compiler/data/data.h \
    compiler/data/format.def \
    compiler/data/lines.c \
    compiler/data/report.c \
    compiler/data/type_name.c \
    compiler/data/yaml.c \
    compiler/data/yaml_scalar.c compiler/data/yaml_scalar.h
