troupe_unit(other assert compiled_format)
troupe_unit(all HOT *)
troupe_library(base FOLDERS . LINKS Boost::headers Boost::serialization)
# An object of its own, so that a fuzz target can replace it.
set_source_files_properties(assert.cpp PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
