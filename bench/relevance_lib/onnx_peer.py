"""Runs all-MiniLM-L6-v2 in ONNX Runtime on one thread. Needs the environment that speed.py makes.

onnx_peer.py prepare MODEL_DIR WORK TEXTS...    writes the graphs, and drops texts that need more than one passage
onnx_peer.py run MODEL_DIR GRAPH TEXTS VECTORS  prints the CPU time for a text, tokenizer included
"""

import json
import sys
import time
from pathlib import Path
from statistics import mean
from typing import Any

import numpy  # type: ignore[import]
import onnx  # type: ignore[import]
import onnxruntime  # type: ignore[import]
import tokenizers  # type: ignore[import]
from onnxruntime.quantization import quantize_dynamic  # type: ignore[import]


def read_tensors(path: Path) -> dict[str, Any]:
    data = path.read_bytes()
    start = 8 + int.from_bytes(data[:8], "little")
    tensors = {}
    for name, entry in json.loads(data[8:start]).items():
        if entry.get("dtype") == "F16":
            begin, end = (start + offset for offset in entry["data_offsets"])
            tensors[name] = numpy.frombuffer(data[begin:end], "<f2").reshape(entry["shape"]).astype("f4")
    return tensors


def graph_of(model: Path) -> Any:
    """Made of the fused operators that ONNX Runtime's optimiser for transformers puts into an exported BERT."""
    config, tensors = json.loads((model / "config.json").read_text()), read_tensors(model / "model.safetensors")
    nodes: list[Any] = []
    constants: list[Any] = []

    def name_of(value: Any) -> str:
        if not isinstance(value, str):
            constants.append(onnx.numpy_helper.from_array(numpy.ascontiguousarray(value), f"constant{len(constants)}"))
        return value if isinstance(value, str) else str(constants[-1].name)

    def apply(operator: str, *inputs: Any, outputs: int = 1, **attributes: Any) -> str:
        names = [f"value{len(nodes)}_{number}" for number in range(outputs)]
        domain = "" if operator == "MatMul" else "com.microsoft"
        nodes.append(
            onnx.helper.make_node(
                operator, [name_of(one) for one in inputs], names, f"node{len(nodes)}", domain=domain, **attributes
            )
        )
        return names[0]

    def add_and_normalise(value: str, skipped: str, name: str) -> str:
        product = apply("MatMul", value, tensors[f"{name}.dense.weight"].T)
        others = (tensors[f"{name}.{part}"] for part in ("LayerNorm.weight", "LayerNorm.bias", "dense.bias"))
        return apply("SkipLayerNormalization", product, skipped, *others, epsilon=config["layer_norm_eps"])

    parts = (
        "word_embeddings.weight",
        "position_embeddings.weight",
        "token_type_embeddings.weight",
        "LayerNorm.weight",
        "LayerNorm.bias",
    )
    state = apply(
        "EmbedLayerNormalization",
        "ids",
        "types",
        *(tensors[f"embeddings.{part}"] for part in parts),
        outputs=2,
        epsilon=config["layer_norm_eps"],
    )
    for number in range(config["num_hidden_layers"]):
        layer = f"encoder.layer.{number}"
        weights, bias = (
            numpy.concatenate([tensors[f"{layer}.attention.self.{name}.{part}"] for name in ("query", "key", "value")])
            for part in ("weight", "bias")
        )
        attended = apply("Attention", state, weights.T, bias, num_heads=config["num_attention_heads"])
        state = add_and_normalise(attended, state, f"{layer}.attention.output")
        expanded = apply("MatMul", state, tensors[f"{layer}.intermediate.dense.weight"].T)
        state = add_and_normalise(
            apply("BiasGelu", expanded, tensors[f"{layer}.intermediate.dense.bias"]), state, f"{layer}.output"
        )
    inputs = [
        onnx.helper.make_tensor_value_info(name, onnx.TensorProto.INT32, [1, "tokens"]) for name in ("ids", "types")
    ]
    output = onnx.helper.make_tensor_value_info(state, onnx.TensorProto.FLOAT, [1, "tokens", config["hidden_size"]])
    versions = [onnx.helper.make_opsetid("", 17), onnx.helper.make_opsetid("com.microsoft", 1)]
    return onnx.helper.make_model(
        onnx.helper.make_graph(nodes, "bert", inputs, [output], constants), opset_imports=versions, ir_version=9
    )


def tokenizer_of(model: Path) -> Any:
    tokenizer = tokenizers.Tokenizer.from_file(str(model / "tokenizer.json"))
    tokenizer.no_padding()
    tokenizer.no_truncation()
    return tokenizer


def prepare(model: Path, work: Path, *files: Path) -> dict[str, Any]:
    onnx.save(graph_of(model), work / "fp32.onnx")
    quantize_dynamic(
        work / "fp32.onnx",
        work / "int8.onnx",
        op_types_to_quantize=["MatMul", "Attention"],
        per_channel=True,
        extra_options={"DefaultTensorType": onnx.TensorProto.FLOAT},
    )
    tokenizer, most = (
        tokenizer_of(model),
        json.loads((model / "sentence_bert_config.json").read_text())["max_seq_length"],
    )
    tokens = []
    for path in files:
        counted = [(text, len(tokenizer.encode(text).ids)) for text in path.read_text(encoding="utf-8").splitlines()]
        kept = [(text, count) for text, count in counted if 2 < count <= most]
        path.write_text("".join(f"{text}\n" for text, _ in kept), encoding="utf-8")
        tokens.append(mean(count for _, count in kept))
    return {"version": onnxruntime.__version__, "tokens": tokens}


def run(model: Path, graph: Path, texts: Path, out: Path) -> dict[str, Any]:
    options = onnxruntime.SessionOptions()
    options.intra_op_num_threads = options.inter_op_num_threads = 1
    session = onnxruntime.InferenceSession(graph, options, providers=["CPUExecutionProvider"])
    tokenizer = tokenizer_of(model)

    def embed(text: str) -> Any:
        ids = numpy.array([tokenizer.encode(text).ids], "i4")
        pooled = session.run(None, {"ids": ids, "types": numpy.zeros_like(ids)})[0][0].mean(axis=0)
        return pooled / numpy.linalg.norm(pooled)

    lines = texts.read_text(encoding="utf-8").splitlines()
    embed(lines[0])  # warms up
    began = time.process_time()
    vectors = [embed(line) for line in lines]
    took = time.process_time() - began
    numpy.array(vectors, "f4").tofile(out)
    return {"cpu_ms": 1000 * took / len(lines)}


if __name__ == "__main__":
    paths = [Path(argument) for argument in sys.argv[2:]]
    print(json.dumps(prepare(*paths) if sys.argv[1] == "prepare" else run(*paths)))
