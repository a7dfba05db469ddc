"""Downloads openai/whisper-tiny and writes it in the file format of whisper.cpp: `convert.py OUT`."""

import json
import struct
import sys
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import numpy as np
from huggingface_hub import hf_hub_download

MODEL = "openai/whisper-tiny"
MAGIC = 0x67676D6C
# The header, in the order in which whisper.cpp reads it.
SIZES = (
    "vocab_size",
    "max_source_positions",
    "d_model",
    "encoder_attention_heads",
    "encoder_layers",
    "max_target_positions",
    "d_model",
    "decoder_attention_heads",
    "decoder_layers",
    "num_mel_bins",
)
# Parts of tensor names in Transformers, and in OpenAI's checkpoints, whose names whisper.cpp expects. The order matters.
RENAMES = (
    ("model.", ""),
    (".layers.", ".blocks."),
    ("self_attn_layer_norm", "attn_ln"),
    ("encoder_attn_layer_norm", "cross_attn_ln"),
    ("final_layer_norm", "mlp_ln"),
    ("encoder.layer_norm", "encoder.ln_post"),
    ("decoder.layer_norm", "decoder.ln"),
    ("self_attn", "attn"),
    ("encoder_attn", "cross_attn"),
    ("q_proj", "query"),
    ("k_proj", "key"),
    ("v_proj", "value"),
    ("out_proj", "out"),
    ("fc1", "mlp.0"),
    ("fc2", "mlp.2"),
    ("embed_positions.weight", "positional_embedding"),
    ("embed_tokens", "token_embedding"),
)


def download(name: str) -> bytes:
    return Path(hf_hub_download(MODEL, name)).read_bytes()


def integers(*values: int) -> bytes:
    return struct.pack(f"<{len(values)}i", *values)


def tokens() -> list[bytes]:
    """The vocabulary by id. Its file spells each unprintable byte as a character from U+0100 on."""
    printable = [*range(33, 127), *range(161, 173), *range(174, 256)]
    byte_of = {chr(byte): byte for byte in printable}
    byte_of |= {chr(256 + n): byte for n, byte in enumerate(sorted(set(range(256)) - set(printable)))}
    ids: dict[str, int] = json.loads(download("vocab.json"))
    return [bytes(byte_of[it] for it in token) for token in sorted(ids, key=ids.__getitem__)]


def tensors() -> Iterator[tuple[str, Any]]:
    """A safetensors file is the length of its index, the index as JSON, and the values."""
    file = download("model.safetensors")
    start = 8 + int.from_bytes(file[:8], "little")
    for name, entry in json.loads(file[8:start]).items():
        if name.startswith("model."):
            first, last = entry["data_offsets"]
            yield name, np.frombuffer(file[start + first : start + last], "<f4").reshape(entry["shape"])


def parts() -> Iterator[bytes]:
    config = json.loads(download("config.json"))
    yield integers(MAGIC, *(config[key] for key in SIZES), 1)
    filters = np.array(json.loads(download("preprocessor_config.json"))["mel_filters"], "<f4")
    yield integers(*filters.shape) + filters.tobytes()
    vocabulary = tokens()
    yield integers(len(vocabulary)) + b"".join(integers(len(it)) + it for it in vocabulary)
    for name, values in tensors():
        for old, new in RENAMES:
            name = name.replace(old, new)
        half = values.ndim > 1 and "positional" not in name
        shape = (len(values), 1) if "conv" in name and values.ndim == 1 else values.shape
        yield integers(len(shape), len(name), half, *reversed(shape)) + name.encode()
        yield values.astype("<f2" if half else "<f4").tobytes()


if __name__ == "__main__":
    Path(sys.argv[1]).write_bytes(b"".join(parts()))
