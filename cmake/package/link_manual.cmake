# Run after the manual is installed from `source` into `installed`. It adds the files outside of docs/ that the manual
# links to. Any link that is still dead, as in those files, becomes plain text.

function(mend_links page may_copy)
  file(READ ${installed}/${page} text)
  string(REPLACE "](" "LINK(" marked "${text}") # a list cannot hold single brackets
  string(REGEX MATCHALL "LINK\\([A-Za-z0-9_./-]+[#)]" links "${marked}")
  list(TRANSFORM links REPLACE "LINK\\((.*).$" "\\1")
  foreach(link IN LISTS links)
    cmake_path(SET target NORMALIZE "${page}/../${link}")
    cmake_path(GET target PARENT_PATH directory)
    if(target MATCHES "^examples(/|$)" OR NOT (may_copy OR EXISTS ${installed}/${target})) # the archive moves examples/
      string(REGEX REPLACE "!?\\[([^][]*)\\]\\(${link}(#[^)]*)?\\)" "\\1" text "${text}")
    elseif(may_copy AND NOT target MATCHES "^docs/")
      file(COPY ${source}/${target} DESTINATION ${installed}/${directory} NO_SOURCE_PERMISSIONS)
      if(target MATCHES "\\.md$")
        mend_links(${target} FALSE)
      endif()
    endif()
  endforeach()
  file(WRITE ${installed}/${page} "${text}")
endfunction()

file(GLOB_RECURSE pages RELATIVE ${source} ${source}/docs/*.md)
foreach(page IN LISTS pages)
  mend_links(${page} TRUE)
endforeach()
# Debian's policy wants a package's changelog under this name.
execute_process(COMMAND gzip --best --no-name --stdout ${source}/CHANGELOG.md OUTPUT_FILE ${installed}/changelog.gz
  COMMAND_ERROR_IS_FATAL ANY)
