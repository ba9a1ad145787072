# troupe::client is the library, and troupe the command line.

troupe_unit(variants variants)
troupe_unit(actors node_connection store_actor watching)
troupe_library(client FOLDERS . PRECOMPILED caf LINKS troupe::messages troupe::middleman)

troupe_library(follow FOLDERS follow PRECOMPILED values
  LINKS troupe::client troupe::formats PostgreSQL::PostgreSQL absl::cleanup absl::str_format absl::strings)

file(GLOB cli_sources CONFIGURE_DEPENDS cli/*.cpp import/*.cpp)
troupe_unit(transfer cli/backup* cli/bulk_file cli/follow cli/import* cli/loader cli/restore* cli/verify import/*)
troupe_program(troupe SOURCES ${cli_sources} PRECOMPILED values
  LINKS troupe::client troupe::command_line troupe::etcd_schema troupe::follow troupe::formats troupe::jwt
    troupe::secrets troupe::curl)
target_compile_definitions(troupe PRIVATE TROUPE_VERSION="${TROUPE_VERSION}")
