"""A checkpoint saver and a store for LangGraph."""

try:
    from .langgraph_saver import TroupeSaver
    from .langgraph_store import TroupeStore
except ImportError as error:
    raise ImportError(f"troupe.langgraph needs LangGraph: pip install 'langgraph>=1.1' ({error})") from error

__all__ = ["TroupeSaver", "TroupeStore"]
