troupe_library(config FOLDERS . PRECOMPILED values LINKS troupe::command Boost::url)
# Debian builds libtomlplusplus with exceptions; the header alone works without, as errors that are values want.
target_compile_definitions(troupe_config PRIVATE TOML_HEADER_ONLY=1 TOML_EXCEPTIONS=0)
