"""Three stopped nodes with the data of basic_data.py, whose feature level is held."""

from . import basic_data
from .recording import troupe

DIRECTORY = "held-cluster"
NODES = 3
OPENINGS = ("data-directory",)


def write(call, leader, tokens):
    troupe(leader.build, "--endpoints", f"127.0.0.1:{leader.peer_port}", "upgrade", "--hold")
    basic_data.write(call, leader, tokens)


def ask_everything(call, opening):
    basic_data.read_without_writing(call)
