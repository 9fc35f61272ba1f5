"""Writes a language model with random weights that llama.cpp can run: tiny.py FILE. Needs gguf (PyPI)."""
import string
import sys

import gguf
import numpy as np

WIDTH, HEADS, LAYERS, HIDDEN = 64, 4, 2, 128
BYTES = [f"<0x{i:02X}>" for i in range(256)]
WORDS = ["▁", *string.ascii_letters, *string.digits, ".", ",", "!"]
TOKENS = ["<unk>", "<s>", "</s>", *BYTES, *WORDS]
KINDS = [gguf.TokenType.UNKNOWN, gguf.TokenType.CONTROL, gguf.TokenType.CONTROL,
         *[gguf.TokenType.BYTE] * len(BYTES), *[gguf.TokenType.NORMAL] * len(WORDS)]

random = np.random.default_rng(1)
writer = gguf.GGUFWriter(sys.argv[1], "llama")
writer.add_name("tiny")
writer.add_context_length(512)
writer.add_embedding_length(WIDTH)
writer.add_block_count(LAYERS)
writer.add_feed_forward_length(HIDDEN)
writer.add_head_count(HEADS)
writer.add_head_count_kv(HEADS)
writer.add_layer_norm_rms_eps(1e-5)
writer.add_rope_dimension_count(WIDTH // HEADS)
writer.add_tokenizer_model("llama")
writer.add_token_list(TOKENS)
writer.add_token_scores([0.0] * len(TOKENS))
writer.add_token_types(KINDS)
writer.add_unk_token_id(0)
writer.add_bos_token_id(1)
writer.add_eos_token_id(2)


def add(name, *shape):
    values = np.ones(shape) if len(shape) == 1 else random.normal(0, 0.3, shape)
    if name == "output":
        values[:3 + len(BYTES)] = 0  # suppress byte tokens, which could be partial characters
    writer.add_tensor(name + ".weight", values.astype(np.float32))


add("token_embd", len(TOKENS), WIDTH)
for layer in range(LAYERS):
    block = f"blk.{layer}."
    add(block + "attn_norm", WIDTH)
    add(block + "ffn_norm", WIDTH)
    for part in ("attn_q", "attn_k", "attn_v", "attn_output"):
        add(block + part, WIDTH, WIDTH)
    add(block + "ffn_gate", HIDDEN, WIDTH)
    add(block + "ffn_up", HIDDEN, WIDTH)
    add(block + "ffn_down", WIDTH, HIDDEN)
add("output_norm", WIDTH)
add("output", len(TOKENS), WIDTH)
writer.write_header_to_file()
writer.write_kv_data_to_file()
writer.write_tensors_to_file()
writer.close()
