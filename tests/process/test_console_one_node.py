"""The scenarios of tests/javascript/browser/console that need a new node each."""

import pytest
from support.console import console_browser
from support.deadline import wait_until
from support.embedding_endpoint import Endpoint

pytestmark = pytest.mark.extended


@pytest.fixture(scope="module")
def play():
    with console_browser() as run:
        yield run


def test_a_node_without_a_model_searches_by_words(play, make_cluster):
    play("withoutModel", on=make_cluster(size=1).start())


def test_an_edit_keeps_the_vector_of_a_client(play, make_cluster):
    own = make_cluster(size=1, settings={"embedding": {"provider": "client", "name": "mine", "dimension": 2}}).start()
    own.wait_feature_level(13)
    wait_until(lambda: own.nodes[0].status()["search"].get("model"), 30, "the cluster has its model")
    play("editKeepsVector", on=own)
    play("anyWayThroughTheEditorKeepsAll", on=own)


@pytest.mark.parametrize("scenario", ("similarValues", "renameKeepsAllVectors", "droppingVectorsIsConfirmed"))
def test_the_console_finds_keeps_and_drops_vectors_of_collections(play, make_cluster, scenario):
    with Endpoint() as endpoint:
        models = {f"embedding.models.{name}": endpoint.settings(name=name)["embedding"] for name in ("near", "far")}
        own = make_cluster(size=1, settings=models).start()
        own.wait_feature_level(22)
        play(scenario, on=own)


@pytest.mark.parametrize(
    "scenario", ("places", "boostsAndPins", "largeFacets", "facetsCountTheHits", "settingsSurvive"))
def test_the_console_handles_geo_search_boosts_facets_and_settings(play, make_cluster, scenario):
    own = make_cluster(size=1).start()
    own.wait_feature_level(21)
    play(scenario, on=own)


@pytest.mark.parametrize("scenario", ("editorKeepsBytes", "newJsonIsJson", "largeHits", "largeValueAsCode",
                                      "backKeepsFacets", "secondLiveLink", "manyLiveTabs"))
def test_the_console_handles_unusual_values_and_several_live_views(play, make_cluster, scenario):
    play(scenario, on=make_cluster(size=1).start())


@pytest.mark.parametrize("scenario", ("fileToFacets", "sampleOnAPhone", "exportsKeepValuesAndMakeNoFormulas",
                                      "copyRenameAndDelete", "treeFollowsChanges", "leasesAndLocks",
                                      "importNeedsItsCount", "fieldsWithSignsInTheirNames"))
def test_the_console_imports_exports_and_manages_many_keys(play, make_cluster, scenario):
    own = make_cluster(size=1).start()
    own.wait_feature_level(16)
    play(scenario, on=own)


@pytest.mark.parametrize("scenario", ("hitsShowEachFieldOnce", "dropKeepsAnEdit", "importOffers", "tablesOfAnArchive",
                                      "syncDeletesWhatItShowed", "newerAndNearer", "groups", "cutTotals",
                                      "patchAndDeleteByFilter", "aTableWorksWithTheDefaults"))
def test_the_console_imports_browses_and_edits_a_catalogue(play, make_cluster, scenario):
    own = make_cluster(size=1).start()
    own.wait_feature_level(21)
    play(scenario, on=own)


@pytest.mark.parametrize("scenario", ("changesTouchOnlyTheResults", "laterValuesAreNotDeleted", "renamesDoWhatIsMeant",
                                      "formsOverwriteNoUnseenChange", "aSecondEnterOverwritesNothing",
                                      "signingOutEndsIt", "aSecondFileContinuesTheFirst",
                                      "rowNumbersOverwriteOnlyOnRequest", "anEncodingIsChosenByItsPreview",
                                      "anExportedCsvImportsToTheSameRecords", "aSyncLeavesLaterChangesAlone",
                                      "aSyncRemovesATtlOnlyOnRequest"))
def test_the_console_does_only_what_it_has_shown(play, make_cluster, scenario):
    own = make_cluster(size=1).start()
    own.wait_feature_level(26)
    play(scenario, on=own)


@pytest.mark.parametrize("scenario", ("rangesByMouseAndKeyboard", "barsFitTheNumbers", "barsFitTheTimes",
                                      "anExportGoesOnToTheLastMatch", "aJsonPatchChangesTheResultsThatItFits",
                                      "anInterruptedJsonPatchAppliesOnce"))
def test_the_console_draws_histograms_and_exports_and_patches_all_results(play, make_cluster, scenario):
    own = make_cluster(size=1).start()
    own.wait_feature_level(30)
    play(scenario, on=own)
