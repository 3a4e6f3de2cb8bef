"""Uses a generated client against a node. The arguments are the URL and the token."""

import io
import json
import sys

from pleach_client import AuthenticatedClient, models
from pleach_client.api.attachments import attachment_get, attachment_put
from pleach_client.api.collections import collection_create
from pleach_client.api.databases import database_create
from pleach_client.api.documents import doc_aggregate, doc_count, doc_find, doc_insert
from pleach_client.api.members import database_members
from pleach_client.api.node import status
from pleach_client.types import File

client = AuthenticatedClient(base_url=sys.argv[1], token=sys.argv[2])
as_object = models.JsonObject.from_dict
DATABASE = "python"
TODOS = {"database": DATABASE, "collection": "todos"}
DOCUMENTS = [{"_id": n, "big": 2**62 + n, "title": "Zoë " * 10} for n in range(2000)]


def check_database() -> None:
    request = models.DatabaseCreateRequest(database_name=DATABASE, private=True)
    assert database_create.sync(client=client, body=request).role == models.Role.OWNER
    members = database_members.sync(client=client, body=models.DatabaseMembersRequest(DATABASE))
    assert members[0].devices[0].self_
    assert status.sync(client=client, body=models.StatusRequest()).memory.heap_max > 0


def check_documents() -> None:
    collection_create.sync(client=client, body=models.CollectionCreateRequest(**TODOS))
    assert doc_find.sync(client=client, body=models.DocFindRequest(**TODOS)) == []
    for document in (as_object(DOCUMENTS[0]), [as_object(one) for one in DOCUMENTS[1:]]):
        doc_insert.sync(client=client, body=models.DocInsertRequest(**TODOS, document=document))
    find = models.DocFindRequest(**TODOS, sort=as_object({"_id": 1}))
    assert [one.to_dict() for one in doc_find.sync(client=client, body=find)] == DOCUMENTS
    count = models.DocCountRequest(**TODOS, filter_=as_object({"big": 2**62 + 1}))
    assert doc_count.sync(client=client, body=count).count == 1


def aggregate_failing_at(position: int) -> object:
    quotient = {"$divide": [1, {"$subtract": ["$_id", position]}]}
    stages = [as_object({"$sort": {"_id": 1}}), as_object({"$set": {"quotient": quotient}})]
    request = models.DocAggregateRequest(**TODOS, stages=stages)
    return doc_aggregate.sync(client=client, body=request)


def check_failures() -> None:
    early = aggregate_failing_at(2)
    assert isinstance(early, models.ErrorResponse) and "$divide" in early.error, early
    try:
        aggregate_failing_at(len(DOCUMENTS) - 1)
    except json.JSONDecodeError as error:
        assert "$divide" in error.doc.splitlines()[-1]
    else:
        raise AssertionError("the client accepted an incomplete list")


def check_attachment() -> None:
    content = bytes(range(256))
    stored = attachment_put.sync(client=client, body=File(io.BytesIO(content)), type_="image/png")
    assert stored.attachment.length == len(content)
    read = attachment_get.sync(client=client, body=models.AttachmentGetRequest(stored))
    assert read.payload.read() == content


check_database()
check_documents()
check_failures()
check_attachment()
