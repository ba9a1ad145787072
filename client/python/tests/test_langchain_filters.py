"""The queries that dictionary filters become. tests/integrations shows what they find."""

from troupe.langchain_filters import filter_of


def test_the_strings_of_a_list_are_sent_as_they_are_spelt():
    """A node of 0.6.0 compares their bytes, so it would not find another normalization form."""
    query = filter_of({"city": {"$in": ["Zu\u0308rich", "Z\u00fcrich"]}}, "metadata").query
    assert '"Zu\u0308rich"' in query and '"Z\u00fcrich"' in query
