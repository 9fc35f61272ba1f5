"""The sizes of benchmarks, like bench/size.inc."""
import os

TINY = bool(os.environ.get("BENCH_TINY"))


def pick(full, tiny):
    return tiny if TINY else full
