"""An agent with a scripted model: agent.py NODES blocking|async. It answers each line THREAD: TEXT with one line."""

import asyncio
import sys
import uuid
from typing import Any

from langchain_core.language_models import BaseChatModel
from langchain_core.messages import AIMessage, BaseMessage, ToolMessage
from langchain_core.outputs import ChatGeneration, ChatResult
from langchain_core.tools import tool
from langgraph.config import get_store
from langgraph.graph import START, MessagesState, StateGraph
from langgraph.prebuilt import ToolNode, tools_condition
from langgraph.types import Command, interrupt

from troupe import DatabaseClient
from troupe.langchain import TroupeVectorStore
from troupe.langgraph import TroupeSaver, TroupeStore

db = DatabaseClient(nodes=sys.argv[1], timeout=60)
manual = TroupeVectorStore(db, "manual")


class Scripted(BaseChatModel):
    """Calls the tool that the first word names, and repeats its answer. For "history" it repeats the user's lines."""

    _llm_type = "scripted"

    def _generate(self, messages: list[BaseMessage], *args: Any, **kwargs: Any) -> ChatResult:
        verb, _, text = messages[-1].text.partition(" ")
        if isinstance(messages[-1], ToolMessage):
            answer = AIMessage(messages[-1].text)
        elif verb == "history":
            answer = AIMessage(" | ".join(one.text for one in messages[:-1] if one.type == "human"))
        else:
            answer = AIMessage("", tool_calls=[{"name": verb, "args": {"text": text}, "id": str(uuid.uuid4())}])
        return ChatResult(generations=[ChatGeneration(message=answer)])


@tool
def remember(text: str) -> str:
    """Keeps a fact about the user."""
    get_store().put(("users", "ada"), text, {"fact": text})
    return "noted"


@tool
def recall(text: str) -> str:
    """Finds a fact about the user."""
    return "".join(item.value["fact"] for item in get_store().search(("users", "ada"), query=text, limit=1))


@tool
def consult(text: str) -> str:
    """Searches the manual."""
    return "".join(document.page_content for document in manual.as_retriever(search_kwargs={"k": 1}).invoke(text))


@tool
def order(text: str) -> str:
    """Orders something when the user has agreed."""
    return f"{text}: {interrupt('sure?')}"


def main() -> None:
    builder = StateGraph(MessagesState)
    builder.add_node("model", (lambda state: state["messages"]) | Scripted() | (lambda answer: {"messages": [answer]}))
    builder.add_node("tools", ToolNode([remember, recall, consult, order]))
    builder.add_edge(START, "model").add_conditional_edges("model", tools_condition).add_edge("tools", "model")
    graph = builder.compile(TroupeSaver(db, ttl="1h"), store=TroupeStore(db, index={"fields": ["fact"]}))
    for line in sys.stdin:
        thread, _, text = line.strip().partition(": ")
        given = Command(resume=text) if text == "yes" else {"messages": [("user", text)]}
        call = (given, {"configurable": {"thread_id": thread}})
        state = asyncio.run(graph.ainvoke(*call)) if sys.argv[2] == "async" else graph.invoke(*call)
        print(state["__interrupt__"][0].value if "__interrupt__" in state else state["messages"][-1].text, flush=True)


if __name__ == "__main__":
    main()
